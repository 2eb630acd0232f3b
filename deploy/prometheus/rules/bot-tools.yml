# Generated from the metric definitions; do not edit. For settings, see ../README.md.
groups:
  - name: bot-tools.alerts
    interval: 1m
    rules:
      # Fires if the tool error rate is higher than usual.
      - alert: BotToolErrorsHigh
        expr: |-
          (
            max without (direction, instance, kpi, partition, pod) (bot_incident_worsening_deviation{kpi="tool_errors"} or bot_baseline_deviation{kpi="tool_errors"})
            or last_over_time(
              max without (direction, instance, kpi, partition, pod) (bot_incident_worsening_deviation{kpi="tool_errors"} or bot_baseline_deviation{kpi="tool_errors"})[6h:1m]
            )
          ) >= 1
        keep_firing_for: 10m
        labels:
          baseline: learned
          module: llm
          severity: warning
        annotations:
          summary: >-
            {{ $subject := printf `cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,tool=%q,kpi="tool_errors"`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel $labels.tool }}
            {{- range $k, $v := $labels }}{{ if match `^[a-z]\w*$` $k }}{{ $subject = reReplaceAll `[[:punct:]]` `\$0` $v | printf `%s|` | printf `%s,%s=~%q`
            $subject $k }}{{ end }}{{ end }}Tool {{ $labels.tool }} of bot {{ $labels.bot }} on {{ $labels.channel }}: {{ if index $labels "worsened" }}much worse
            now: {{ end }}
            {{- range printf `min(bot_incident_start_timestamp_seconds{%s} > 0)` $subject | query }}
            {{- $total := printf `sum(max without (instance, pod) (bot_incident_observations{%s}))` $subject | query | first | value | printf "%.0f" }}
            {{- $count := printf `sum(max without (instance, pod) (bot_incident_observed{%s}))` $subject | query | first | value | printf "%.0f" }}
            {{- $usual := printf `sum(max without (instance, pod) (bot_incident_expected{%s}))` $subject | query | first | value | printf "%.0f are" | reReplaceAll "^1 are" "1 is" }}
            {{- $count }} of {{ $total }} calls failed since {{ (toTime .Value).Format "Jan 2 15:04" }} UTC, where {{ $usual }} usual
            {{- else }}the tool error rate is higher than usual{{ end }}.
          description: >-
            A high percentage of the calls to one tool fail.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotToolErrorsHigh --bot={{ urlquery $labels.bot }}
            {{- range printf `min(bot_incident_start_timestamp_seconds{cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,tool=%q,kpi="tool_errors"} > 0)`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel $labels.tool | query }} --from={{ (toTime .Value).Format "2006-01-02T15:04:05Z" }}{{ end }}
          dashboard_url: >-
            http://localhost:3000/d/bot-llm?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=
            {{- range printf `min(bot_incident_start_timestamp_seconds{cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,tool=%q,kpi="tool_errors"} > 0) - 10800`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel $labels.tool | query }}{{ printf "%.0f" .Value }}000&var-incident=tool_errors
            {{- else }}now-1d{{ end }}&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotToolErrorsHigh.md
      # Fires if the tool error rate among at least 40 calls to the tool in the last 1h is above 20%, and keeps firing until its recent value is below 17%.
      # The threshold does not apply to a detected incident, or if very few chats raise the rate.
      - alert: BotToolErrorsHigh
        expr: |-
          sum without (error, partition) (
            max without (instance, pod) (
              increase(bot_tool_calls_total{error!=""}[1h])
              or sum_over_time(avg without (instance, pod) (bot_tool_calls_total{error!=""} - bot_tool_calls_total offset 5m >= 0)[1h:5m])
              and ignoring (instance, pod) (present_over_time(bot_tool_calls_total{error!=""}[1h:5m]) unless bot_tool_calls_total)
            )
          )
          / (
            sum without (error, partition) (
              max without (instance, pod) (
                increase(bot_tool_calls_total[1h])
                or sum_over_time(avg without (instance, pod) (bot_tool_calls_total - bot_tool_calls_total offset 5m >= 0)[1h:5m])
                and ignoring (instance, pod) (present_over_time(bot_tool_calls_total[1h:5m]) unless bot_tool_calls_total)
              )
            ) >= 40
          ) > 0.2
          unless ignoring (instance, kpi, partition, pod) last_over_time(bot_threshold_applies{kpi="tool_errors"}[1h]) == 0
          or max without (instance, kpi, partition, pod) (bot_recent_rate{kpi="tool_errors"}) > 0.17
          and on (cluster, namespace, job, bot, channel, tool) (
            last_over_time(ALERTS{alertname="BotToolErrorsHigh",alertstate="firing",baseline="fixed"}[1h])
            or max without (cluster) (ALERTS{alertname="BotToolErrorsHigh",alertstate="firing",baseline="fixed"} unless on (cluster) bot_exporter_ready)
          )
        for: 10m
        keep_firing_for: 10m
        labels:
          baseline: fixed
          module: llm
          severity: warning
        annotations:
          summary: 'Tool {{ $labels.tool }} of bot {{ $labels.bot }} on {{ $labels.channel }}: the tool error rate is {{ $value | printf "%.2g" | humanizePercentage }} (threshold 20%).'
          description: >-
            A high percentage of the calls to one tool fail.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotToolErrorsHigh --bot={{ urlquery $labels.bot }} --from=3h
          dashboard_url: http://localhost:3000/d/bot-llm?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-3h&var-smoothing=1h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotToolErrorsHigh.md
