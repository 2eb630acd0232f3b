# Generated from the metric definitions; do not edit. For settings, see ../README.md.
groups:
  - name: bot-satisfaction.alerts
    interval: 1m
    rules:
      # Fires if the average CSAT rating in the last 7d is below 3.5, and keeps firing until it reaches 3.6.
      # A changed rating counts with its latest score, as in reports, unless the exporter has lost its state.
      # The threshold does not apply during an incident and for a week after it, or to a new bot that may be below it by chance.
      - alert: BotCSATLow
        expr: |-
          sum without (partition) (
            max without (instance, pod) (
              delta(bot_csat_points[7d])
              or sum_over_time(avg without (instance, pod) (bot_csat_points - bot_csat_points offset 15m)[7d:15m])
              and ignoring (instance, pod) (present_over_time(bot_csat_points[7d:1h]) unless bot_csat_points)
            )
            unless ignoring (instance, partition, pod) resets(bot_csat_score_count[7d]) > 0
            or max without (instance, pod) (
              increase(bot_csat_score_sum[7d])
              or sum_over_time(avg without (instance, pod) (bot_csat_score_sum - bot_csat_score_sum offset 15m >= 0)[7d:15m])
              and ignoring (instance, pod) (present_over_time(bot_csat_score_sum[7d:1h]) unless bot_csat_score_sum)
            )
          )
          / (
            sum without (partition) (
              max without (instance, pod) (
                increase(bot_csat_score_count[7d])
                or sum_over_time(avg without (instance, pod) (bot_csat_score_count - bot_csat_score_count offset 15m >= 0)[7d:15m])
                and ignoring (instance, pod) (present_over_time(bot_csat_score_count[7d:1h]) unless bot_csat_score_count)
              )
            ) >= 50
          )
          < (
            3.6 * group without (instance, partition, pod) (last_over_time(bot_csat_score_count[7d:1h]))
            and on (cluster, namespace, job, bot, channel) (
              last_over_time(ALERTS{alertname="BotCSATLow",alertstate="firing"}[1h])
              or max without (cluster) (ALERTS{alertname="BotCSATLow",alertstate="firing"} unless on (cluster) bot_exporter_ready)
            )
            or 3.5 * group without (instance, partition, pod) (bot_csat_score_count)
            unless ignoring (instance, kpi, partition, pod) last_over_time(bot_threshold_applies{kpi="csat"}[1d]) == 0
          )
        for: 1h
        keep_firing_for: 10m
        labels:
          module: satisfaction
          severity: warning
        annotations:
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the average CSAT rating is {{ $value | printf "%.2f" }} out of 5 (threshold 3.5).'
          description: >-
            In the last 7 days, users gave an average rating of {{ $value | printf "%.2f" }} out of 5 in customer satisfaction (CSAT) surveys.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotCSATLow --bot={{ urlquery $labels.bot }} --channel={{ urlquery $labels.channel }}
            --from=14d
          dashboard_url: http://localhost:3000/d/bot-satisfaction?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-14d&var-smoothing=7d&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotCSATLow.md
      # Fires if the average CSAT rating is lower than usual, unless LLM errors explain it.
      - alert: BotCSATDropped
        expr: |-
          (
            max without (direction, instance, kpi, partition, pod) (bot_incident_worsening_deviation{kpi="csat"} or bot_baseline_deviation{kpi="csat"})
            or last_over_time(max without (direction, instance, kpi, partition, pod) (bot_incident_worsening_deviation{kpi="csat"} or bot_baseline_deviation{kpi="csat"})[6h:1m])
          ) >= 1
        keep_firing_for: 10m
        labels:
          baseline: learned
          module: satisfaction
          severity: warning
        annotations:
          summary: >-
            {{ $subject := printf `cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,kpi="csat"` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}
            {{- range $k, $v := $labels }}{{ if match `^[a-z]\w*$` $k }}{{ $subject = reReplaceAll `[[:punct:]]` `\$0` $v | printf `%s|` | printf `%s,%s=~%q`
            $subject $k }}{{ end }}{{ end }}Bot {{ $labels.bot }} on {{ $labels.channel }}: {{ if index $labels "worsened" }}much worse now: {{ end }}
            {{- range printf `min(bot_incident_start_timestamp_seconds{%s} > 0)` $subject | query }}
            {{- $total := printf `sum(max without (instance, pod) (bot_incident_observations{%s}))` $subject | query | first | value | printf "%.0f" }}
            {{- $mean := printf `sum(max without (instance, pod) (bot_incident_observed{%s})) / sum(max without (instance, pod) (bot_incident_observations{%[1]s}))`
            $subject | query | first | value | printf "%.2f" }}
            {{- $usual := printf `sum(max without (instance, pod) (bot_incident_expected{%s})) / sum(max without (instance, pod) (bot_incident_observations{%[1]s}))`
            $subject | query | first | value | printf "%.2f" }}
            {{- $total }} CSAT ratings averaged {{ $mean }} since {{ (toTime .Value).Format "Jan 2 15:04" }} UTC, where {{ $usual }} is usual
            {{- else }}the average CSAT rating is lower than usual{{ end }}.
            {{- with printf `bot_incident_cause_info{%s}` $subject | query }}
            {{- $cause := "" }}
            {{- range sortByLabel "cause" . }}{{ $cause = label "cause" . }}{{ end }}
            {{- with $cause }} Likely cause: {{ . }}.{{ else }} No single cause stands out so far.{{ end }}{{ end }}
          description: >-
            The average rating in customer satisfaction (CSAT) surveys is lower than usual.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotCSATDropped --bot={{ urlquery $labels.bot }}
            {{- range printf `min(bot_incident_start_timestamp_seconds{cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,kpi="csat"} > 0)`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel | query }} --from={{ (toTime .Value).Format "2006-01-02T15:04:05Z" }}{{ end }}
          dashboard_url: >-
            http://localhost:3000/d/bot-satisfaction?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=
            {{- range printf `min(bot_incident_start_timestamp_seconds{cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,kpi="csat"} > 0) - 10800`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel | query }}{{ printf "%.0f" .Value }}000&var-incident=csat
            {{- else }}now-1d{{ end }}&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotCSATDropped.md
      # Fires if the survey response rate in the last 1d is below 50% of the rate in the 7d before.
      # The threshold does not apply once missing ratings have returned.
      - alert: BotCSATResponseCollapsed
        expr: |-
          sum without (partition, stage) (
            max without (instance, pod) (
              increase(bot_csat_score_count[1d])
              or sum_over_time(avg without (instance, pod) (bot_csat_score_count - bot_csat_score_count offset 15m >= 0)[1d:15m])
              and ignoring (instance, pod) (present_over_time(bot_csat_score_count[1d:1h]) unless bot_csat_score_count)
            )
            or -1 * max without (instance, pod) (
              increase(bot_csat_unoffered_total{stage="rated"}[1d])
              or sum_over_time(avg without (instance, pod) (bot_csat_unoffered_total{stage="rated"} - bot_csat_unoffered_total offset 15m >= 0)[1d:15m])
              and ignoring (instance, pod) (present_over_time(bot_csat_unoffered_total{stage="rated"}[1d:1h]) unless bot_csat_unoffered_total)
            )
            or max without (instance, pod) (
              increase(bot_csat_unoffered_total{stage="offered_later"}[1d])
              or sum_over_time(avg without (instance, pod) (bot_csat_unoffered_total{stage="offered_later"} - bot_csat_unoffered_total offset 15m >= 0)[1d:15m])
              and ignoring (instance, pod) (present_over_time(bot_csat_unoffered_total{stage="offered_later"}[1d:1h]) unless bot_csat_unoffered_total)
            )
          )
          / sum without (partition) (
            max without (instance, pod) (
              increase(bot_csat_offered_total[1d])
              or sum_over_time(avg without (instance, pod) (bot_csat_offered_total - bot_csat_offered_total offset 15m >= 0)[1d:15m])
              and ignoring (instance, pod) (present_over_time(bot_csat_offered_total[1d:1h]) unless bot_csat_offered_total)
            )
          )
          < 0.5 * sum without (partition, stage) (
            max without (instance, pod) (increase(bot_csat_score_count[7d:1h] offset 1d))
            or -1 * max without (instance, pod) (increase(bot_csat_unoffered_total{stage="rated"}[7d:1h] offset 1d))
            or max without (instance, pod) (increase(bot_csat_unoffered_total{stage="offered_later"}[7d:1h] offset 1d))
          )
          / sum without (partition) (max without (instance, pod) (increase(bot_csat_offered_total[7d:1h] offset 1d)))
          and sum without (partition) (
            max without (instance, pod) (
              increase(bot_csat_offered_total[1d])
              or sum_over_time(avg without (instance, pod) (bot_csat_offered_total - bot_csat_offered_total offset 15m >= 0)[1d:15m])
              and ignoring (instance, pod) (present_over_time(bot_csat_offered_total[1d:1h]) unless bot_csat_offered_total)
            )
          ) >= 100
          and sum without (partition) (max without (instance, pod) (increase(bot_csat_offered_total[7d:1h] offset 1d))) >= 100
          unless ignoring (instance, kpi, partition, pod) last_over_time(bot_threshold_applies{kpi="ratings"}[1d]) == 0
        for: 1h
        keep_firing_for: 10m
        labels:
          module: satisfaction
          severity: warning
        annotations:
          summary: >-
            Bot {{ $labels.bot }} on {{ $labels.channel }}: the survey response rate fell to {{ $value | printf "%.2g" | humanizePercentage }}, which is less than
            50% of its earlier value.
          description: >-
            In the last day, users answered far fewer of the satisfaction surveys that they were shown than in the previous 7 days, so the survey may be broken.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotCSATResponseCollapsed --bot={{ urlquery $labels.bot }} --channel={{ urlquery $labels.channel }}
            --from=2d
          dashboard_url: http://localhost:3000/d/bot-satisfaction?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-2d&var-smoothing=1d&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotCSATResponseCollapsed.md
      # Fires if hardly any CSAT ratings have arrived, unless another incident explains it.
      - alert: BotEventsMissing
        expr: |-
          (
            max without (direction, instance, kpi, partition, pod) (bot_baseline_deviation{kpi="ratings"})
            or last_over_time(max without (direction, instance, kpi, partition, pod) (bot_baseline_deviation{kpi="ratings"})[6h:1m])
          ) >= 1
        for: 15m
        keep_firing_for: 10m
        labels:
          baseline: learned
          module: satisfaction
          severity: warning
        annotations:
          summary: >-
            {{ $subject := printf `cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,kpi="ratings"` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}
            {{- range $k, $v := $labels }}{{ if match `^[a-z]\w*$` $k }}{{ $subject = reReplaceAll `[[:punct:]]` `\$0` $v | printf `%s|` | printf `%s,%s=~%q`
            $subject $k }}{{ end }}{{ end }}Bot {{ $labels.bot }} on {{ $labels.channel }}: hardly any CSAT ratings have arrived
            {{- range printf `min(bot_incident_start_timestamp_seconds{%s} > 0)` $subject | query }}
            {{- $usual := printf `sum(max without (instance, pod) (bot_incident_expected{%s}))` $subject | query | first | value | printf "%.0f" }}
            since {{ (toTime .Value).Format "Jan 2 15:04" }} UTC, where {{ $usual }} are usual{{ end }}.
          description: >-
            Users can still chat, but they may not get the survey, or their ratings are lost.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-satisfaction?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-1d&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotEventsMissing.md
