# Generated from the metric definitions; do not edit. For settings, see ../README.md.
groups:
  - name: bot-quality.alerts
    interval: 1m
    rules:
      # Fires if the guardrail block rate in the last 1h is unusually high.
      - alert: BotBlocksAboveLastWeek
        expr: |-
          sum without (guardrail, partition, result, source) (
            max without (instance, pod) (
              increase(bot_guardrail_checks_total{result="blocked"}[1h])
              or sum_over_time(avg without (instance, pod) (bot_guardrail_checks_total{result="blocked"} - bot_guardrail_checks_total offset 5m >= 0)[1h:5m])
              and ignoring (instance, pod) (present_over_time(bot_guardrail_checks_total{result="blocked"}[1h:5m]) unless bot_guardrail_checks_total)
            )
          )
          / (
            sum without (guardrail, partition, result, source) (
              max without (instance, pod) (
                increase(bot_guardrail_checks_total[1h])
                or sum_over_time(avg without (instance, pod) (bot_guardrail_checks_total - bot_guardrail_checks_total offset 5m >= 0)[1h:5m])
                and ignoring (instance, pod) (present_over_time(bot_guardrail_checks_total[1h:5m]) unless bot_guardrail_checks_total)
              )
            ) >= 100
          )
          > 2 * sum without (guardrail, partition, result, source) (
            max without (instance, pod) (increase(bot_guardrail_checks_total{result="blocked"}[7d:1h] offset 1h))
            or 0 * max without (instance, pod) (bot_guardrail_checks_total{result="blocked"})
          )
          / (sum without (guardrail, partition, result, source) (max without (instance, pod) (increase(bot_guardrail_checks_total[7d:1h] offset 1h))) >= 100) + 0.05
          unless sum without (guardrail, instance, partition, pod, result, source) (
            2 * rate(bot_guardrail_checks_total{result="blocked"}[10m])
            - rate(bot_guardrail_checks_total{result="blocked"}[1h])
          ) < 0
        for: 15m
        keep_firing_for: 10m
        labels:
          module: quality
          severity: warning
          window: last week
        annotations:
          summary: >-
            Bot {{ $labels.bot }} on {{ $labels.channel }}: the guardrail block rate rose to {{ $value | printf "%.2g" | humanizePercentage }}, more than 2 times
            the rate of the previous week.
          description: >-
            In the last hour, {{ $value | printf "%.2g" | humanizePercentage }} of guardrail checks blocked a message. The threshold is 2 times the rate of the
            previous week, plus 5 percentage points.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotBlocksAboveLastWeek --bot={{ urlquery $labels.bot }} --channel={{ urlquery $labels.channel }}
            --from=3h
          dashboard_url: http://localhost:3000/d/bot-quality?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-3h&var-smoothing=1h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotBlocksAboveLastWeek.md
      # Fires if the average score is higher or lower than usual, unless LLM errors explain it.
      - alert: BotEvaluationScoreDropped
        expr: |-
          (
            max without (direction, instance, kpi, partition, pod) (
              bot_incident_worsening_deviation{kpi="evaluation_score"}
              or bot_baseline_deviation{kpi="evaluation_score"}
            )
            or last_over_time(
              max without (direction, instance, kpi, partition, pod) (
                bot_incident_worsening_deviation{kpi="evaluation_score"}
                or bot_baseline_deviation{kpi="evaluation_score"}
              )[6h:1m]
            )
          ) >= 1
        keep_firing_for: 10m
        labels:
          baseline: learned
          module: quality
          severity: warning
        annotations:
          summary: >-
            {{ $subject := printf `cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,evaluator=%q,kpi="evaluation_score"`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel $labels.evaluator }}
            {{- range $k, $v := $labels }}{{ if match `^[a-z]\w*$` $k }}{{ $subject = reReplaceAll `[[:punct:]]` `\$0` $v | printf `%s|` | printf `%s,%s=~%q`
            $subject $k }}{{ end }}{{ end }}Evaluator {{ $labels.evaluator }} of bot {{ $labels.bot }} on {{ $labels.channel }}: {{ if index $labels "worsened" }}much
            worse now: {{ end }}
            {{- range printf `min(bot_incident_start_timestamp_seconds{%s} > 0)` $subject | query }}
            {{- $total := printf `sum(max without (instance, pod) (bot_incident_observations{%s}))` $subject | query | first | value | printf "%.0f" }}
            {{- $mean := printf `sum(max without (instance, pod) (bot_incident_observed{%s})) / sum(max without (instance, pod) (bot_incident_observations{%[1]s}))`
            $subject | query | first | value | printf "%.2f" }}
            {{- $usual := printf `sum(max without (instance, pod) (bot_incident_expected{%s})) / sum(max without (instance, pod) (bot_incident_observations{%[1]s}))`
            $subject | query | first | value | printf "%.2f" }}
            {{- $total }} scores averaged {{ $mean }} since {{ (toTime .Value).Format "Jan 2 15:04" }} UTC, where {{ $usual }} is usual
            {{- else }}the average score is higher or lower than usual{{ end }}.
          description: >-
            An evaluator (a person or program that scores the bot's responses) gives clearly different scores than before. Scores range from 0 to 1, and the
            evaluator decides whether a high score is good. Either the responses changed, or the evaluator now scores them differently.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotEvaluationScoreDropped --bot={{ urlquery $labels.bot }} --channel={{ urlquery $labels.channel }}
            {{- range printf `min(bot_incident_start_timestamp_seconds{cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,evaluator=%q,kpi="evaluation_score"} > 0)`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel $labels.evaluator | query }} --from={{ (toTime .Value).Format "2006-01-02T15:04:05Z" }}{{ end }}
          dashboard_url: >-
            http://localhost:3000/d/bot-quality?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=
            {{- range printf `min(bot_incident_start_timestamp_seconds{cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,evaluator=%q,kpi="evaluation_score"} > 0) - 10800`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel $labels.evaluator | query }}{{ printf "%.0f" .Value }}000&var-incident=evaluation_score
            {{- else }}now-1d{{ end }}&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotEvaluationScoreDropped.md
