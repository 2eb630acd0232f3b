# Generated from the metric definitions; do not edit. For settings, see ../README.md.
groups:
  - name: bot-llm.alerts
    interval: 1m
    rules:
      # Fires if the LLM error rate is higher than usual.
      - alert: BotModelErrorsHigh
        expr: |-
          (
            max without (direction, instance, kpi, partition, pod) (bot_incident_worsening_deviation{kpi="llm_errors"} or bot_baseline_deviation{kpi="llm_errors"})
            or last_over_time(
              max without (direction, instance, kpi, partition, pod) (bot_incident_worsening_deviation{kpi="llm_errors"} or bot_baseline_deviation{kpi="llm_errors"})[6h:1m]
            )
          ) >= 1
        keep_firing_for: 10m
        labels:
          baseline: learned
          module: llm
          severity: warning
        annotations:
          summary: >-
            {{ $subject := printf `cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,kpi="llm_errors"` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}
            {{- range $k, $v := $labels }}{{ if match `^[a-z]\w*$` $k }}{{ $subject = reReplaceAll `[[:punct:]]` `\$0` $v | printf `%s|` | printf `%s,%s=~%q`
            $subject $k }}{{ end }}{{ end }}Bot {{ $labels.bot }} on {{ $labels.channel }}: {{ if index $labels "worsened" }}much worse now: {{ end }}
            {{- range printf `min(bot_incident_start_timestamp_seconds{%s} > 0)` $subject | query }}
            {{- $total := printf `sum(max without (instance, pod) (bot_incident_observations{%s}))` $subject | query | first | value | printf "%.0f" }}
            {{- $count := printf `sum(max without (instance, pod) (bot_incident_observed{%s}))` $subject | query | first | value | printf "%.0f" }}
            {{- $usual := printf `sum(max without (instance, pod) (bot_incident_expected{%s}))` $subject | query | first | value | printf "%.0f are" | reReplaceAll "^1 are" "1 is" }}
            {{- $count }} of {{ $total }} LLM calls failed since {{ (toTime .Value).Format "Jan 2 15:04" }} UTC, where {{ $usual }} usual
            {{- else }}the LLM error rate is higher than usual{{ end }}.
          description: >-
            A high percentage of the bot's LLM calls fail.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            {{- $subject := printf `cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}
            {{- range $k, $v := $labels }}{{ if match `^[a-z]\w*$` $k }}{{ $subject = reReplaceAll `[[:punct:]]` `\$0` $v | printf `%s|` | printf `%s,%s=~%q` $subject $k }}{{ end }}{{ end }}
            {{- with printf `topk(1, sum by (model) (increase(bot_llm_calls_total{%s,error!=""}[3h])) - (sum by (model) (increase(bot_llm_calls_total{%[1]s,error!=""}[3h] offset 1d))
            or 0 * sum by (model) (increase(bot_llm_calls_total{%[1]s,error!=""}[3h]))) > 0)` $subject | query }}
            {{- with . | first | label "model" }} Compared with yesterday, errors increased most for the model "{{ . }}".{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotModelErrorsHigh --bot={{ urlquery $labels.bot }} --channel={{ urlquery $labels.channel }}
            {{- range printf `min(bot_incident_start_timestamp_seconds{cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,kpi="llm_errors"} > 0)`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel | query }} --from={{ (toTime .Value).Format "2006-01-02T15:04:05Z" }}{{ end }}
          dashboard_url: >-
            http://localhost:3000/d/bot-llm?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=
            {{- range printf `min(bot_incident_start_timestamp_seconds{cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,kpi="llm_errors"} > 0) - 10800`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel | query }}{{ printf "%.0f" .Value }}000&var-incident=llm_errors
            {{- else }}now-1d{{ end }}&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotModelErrorsHigh.md
      # Fires if the LLM error rate among at least 50 LLM calls in the last 15m or 6h is above 10%, and keeps firing until its recent value is below 8.5%.
      # The threshold does not apply to a detected incident, or if very few chats raise the rate.
      - alert: BotModelErrorsHigh
        expr: |-
          (
            sum without (error, model, operation, partition, provider) (max without (instance, pod) (increase(bot_llm_calls_total{error!=""}[15m])))
            / (sum without (error, model, operation, partition, provider) (max without (instance, pod) (increase(bot_llm_calls_total[15m]))) >= 50) > 0.1
            or sum without (error, model, operation, partition, provider) (
              max without (instance, pod) (
                increase(bot_llm_calls_total{error!=""}[6h])
                or sum_over_time(avg without (instance, pod) (bot_llm_calls_total{error!=""} - bot_llm_calls_total offset 5m >= 0)[6h:5m])
                and ignoring (instance, pod) (present_over_time(bot_llm_calls_total{error!=""}[6h:5m]) unless bot_llm_calls_total)
              )
            )
            / (
              sum without (error, model, operation, partition, provider) (
                max without (instance, pod) (
                  increase(bot_llm_calls_total[6h])
                  or sum_over_time(avg without (instance, pod) (bot_llm_calls_total - bot_llm_calls_total offset 5m >= 0)[6h:5m])
                  and ignoring (instance, pod) (present_over_time(bot_llm_calls_total[6h:5m]) unless bot_llm_calls_total)
                )
              ) >= 50
            ) > 0.1
          )
          unless ignoring (instance, kpi, partition, pod) last_over_time(bot_threshold_applies{kpi="llm_errors"}[6h]) == 0
          or max without (instance, kpi, partition, pod) (bot_recent_rate{kpi="llm_errors"}) > 0.085
          and on (cluster, namespace, job, bot, channel) (
            last_over_time(ALERTS{alertname="BotModelErrorsHigh",alertstate="firing",baseline="fixed"}[1h])
            or max without (cluster) (ALERTS{alertname="BotModelErrorsHigh",alertstate="firing",baseline="fixed"} unless on (cluster) bot_exporter_ready)
          )
        for: 5m
        keep_firing_for: 10m
        labels:
          baseline: fixed
          module: llm
          severity: warning
        annotations:
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the LLM error rate is {{ $value | printf "%.2g" | humanizePercentage }} (threshold 10%).'
          description: >-
            A high percentage of the bot's LLM calls fail.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            {{- $subject := printf `cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}
            {{- range $k, $v := $labels }}{{ if match `^[a-z]\w*$` $k }}{{ $subject = reReplaceAll `[[:punct:]]` `\$0` $v | printf `%s|` | printf `%s,%s=~%q` $subject $k }}{{ end }}{{ end }}
            {{- with printf `topk(1, sum by (model) (increase(bot_llm_calls_total{%s,error!=""}[15m])) - (sum by (model) (increase(bot_llm_calls_total{%[1]s,error!=""}[15m] offset 1d))
            or 0 * sum by (model) (increase(bot_llm_calls_total{%[1]s,error!=""}[15m]))) > 0)` $subject | query }}
            {{- with . | first | label "model" }} Compared with yesterday, errors increased most for the model "{{ . }}".{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotModelErrorsHigh --bot={{ urlquery $labels.bot }} --channel={{ urlquery $labels.channel }}
            --from=6h
          dashboard_url: http://localhost:3000/d/bot-llm?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-6h&var-smoothing=1h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotModelErrorsHigh.md
      # Fires if the LLM cost in the last 1d is unusually high.
      - alert: BotModelCostHigh
        expr: |-
          sum without (model, partition, provider) (
            max without (instance, pod) (
              increase(bot_llm_cost_total[1d])
              or sum_over_time(avg without (instance, pod) (bot_llm_cost_total - bot_llm_cost_total offset 15m >= 0)[1d:15m])
              and ignoring (instance, pod) (present_over_time(bot_llm_cost_total[1d:1h]) unless bot_llm_cost_total)
            )
          )
          > 2 * sum without (model, partition, provider) (
            max without (instance, pod) (
              increase(bot_llm_cost_total[1d] offset 7d)
              or sum_over_time(avg without (instance, pod) (bot_llm_cost_total - bot_llm_cost_total offset 15m >= 0)[1d:15m] offset 7d)
              and ignoring (instance, pod) (present_over_time(bot_llm_cost_total[1d:1h] offset 7d) unless bot_llm_cost_total offset 7d)
            )
          ) + 5
          > 2 * sum without (model, partition, provider) (max without (instance, pod) (increase(bot_llm_cost_total[7d:1h] offset 1d)))
          / ignoring (currency) group_left () (
            sum without (initiator, partition) (max without (instance, pod) (increase(bot_chats_started_total[7d:1h] offset 1d)))
            / sum without (initiator, partition) (
              max without (instance, pod) (
                increase(bot_chats_started_total[1d])
                or sum_over_time(avg without (instance, pod) (bot_chats_started_total - bot_chats_started_total offset 15m >= 0)[1d:15m])
                and ignoring (instance, pod) (present_over_time(bot_chats_started_total[1d:1h]) unless bot_chats_started_total)
              )
            ) < 7
            or 7 * group without (error, instance, model, operation, partition, pod, provider) (bot_llm_calls_total)
          ) + 5
          and ignoring (currency) sum without (error, model, operation, partition, provider) (
            max without (instance, pod) (
              increase(bot_llm_calls_total[1d])
              or sum_over_time(avg without (instance, pod) (bot_llm_calls_total - bot_llm_calls_total offset 15m >= 0)[1d:15m])
              and ignoring (instance, pod) (present_over_time(bot_llm_calls_total[1d:1h]) unless bot_llm_calls_total)
            )
          ) >= 100
        for: 30m
        keep_firing_for: 10m
        labels:
          module: llm
          severity: warning
        annotations:
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: LLM calls cost {{ $value | printf "%.2f" }} {{ $labels.currency }} in the last day, more than 2 times the usual cost.'
          description: >-
            The threshold is 2 times the usual cost, plus 5 {{ $labels.currency }}. The bot may be making more LLM calls, or using more tokens per call.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            {{- $subject := printf `cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}
            {{- range $k, $v := $labels }}{{ if match `^[a-z]\w*$` $k }}{{ $subject = reReplaceAll `[[:punct:]]` `\$0` $v | printf `%s|` | printf `%s,%s=~%q` $subject $k }}{{ end }}{{ end }}
            {{- with printf `topk(1, sum by (model) (increase(bot_llm_cost_total{%s}[1d])) - (sum by (model) (increase(bot_llm_cost_total{%[1]s}[1d] offset 1d))
            or 0 * sum by (model) (increase(bot_llm_cost_total{%[1]s}[1d]))) > 0)` $subject | query }}
            {{- with . | first | label "model" }} Compared with yesterday, the cost increased most for the model "{{ . }}".{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotModelCostHigh --bot={{ urlquery $labels.bot }} --channel={{ urlquery $labels.channel }}
            --from=2d
          dashboard_url: http://localhost:3000/d/bot-llm?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-2d&var-smoothing=1d&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotModelCostHigh.md
      # Fires if hardly any LLM calls have been reported, unless another incident explains it.
      - alert: BotEventsMissing
        expr: |-
          (
            max without (direction, instance, kpi, partition, pod) (bot_baseline_deviation{kpi="llm_calls"})
            or last_over_time(max without (direction, instance, kpi, partition, pod) (bot_baseline_deviation{kpi="llm_calls"})[6h:1m])
          ) >= 1
        for: 15m
        keep_firing_for: 10m
        labels:
          baseline: learned
          module: llm
          severity: warning
        annotations:
          summary: >-
            {{ $subject := printf `cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,kpi="llm_calls"` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}
            {{- range $k, $v := $labels }}{{ if match `^[a-z]\w*$` $k }}{{ $subject = reReplaceAll `[[:punct:]]` `\$0` $v | printf `%s|` | printf `%s,%s=~%q`
            $subject $k }}{{ end }}{{ end }}Bot {{ $labels.bot }} on {{ $labels.channel }}: hardly any LLM calls have been reported
            {{- range printf `min(bot_incident_start_timestamp_seconds{%s} > 0)` $subject | query }}
            {{- $usual := printf `sum(max without (instance, pod) (bot_incident_expected{%s}))` $subject | query | first | value | printf "%.0f" }}
            since {{ (toTime .Value).Format "Jan 2 15:04" }} UTC, where {{ $usual }} are usual{{ end }}.
          description: >-
            Users may be getting answers without the LLM. If the answers are normal, only its errors and costs go unreported.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-llm?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-1d&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotEventsMissing.md
