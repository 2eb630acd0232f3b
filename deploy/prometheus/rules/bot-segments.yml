# Generated from the metric definitions; do not edit. For settings, see ../README.md.
groups:
  - name: bot-segments.alerts
    interval: 1m
    rules:
      # Fires if a segment's escalation or abandonment rate is higher than usual, unless another incident explains it.
      - alert: BotSegmentUnhealthy
        expr: |-
          (
            max without (direction, instance, kpi, partition, pod) (
              bot_incident_worsening_deviation{kpi="segment_outcome"}
              or bot_baseline_deviation{kpi="segment_outcome"}
            )
            or last_over_time(
              max without (direction, instance, kpi, partition, pod) (
                bot_incident_worsening_deviation{kpi="segment_outcome"}
                or bot_baseline_deviation{kpi="segment_outcome"}
              )[6h:1m]
            )
          ) >= 1
        keep_firing_for: 10m
        labels:
          baseline: learned
          module: segments
          severity: warning
        annotations:
          summary: >-
            {{ $subject := printf `cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,segment=%q,outcome=%q,kpi="segment_outcome"`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel $labels.segment $labels.outcome }}
            {{- range $k, $v := $labels }}{{ if match `^[a-z]\w*$` $k }}{{ $subject = reReplaceAll `[[:punct:]]` `\$0` $v | printf `%s|` | printf `%s,%s=~%q`
            $subject $k }}{{ end }}{{ end }}Segment {{ $labels.segment }} of bot {{ $labels.bot }} on {{ $labels.channel }}: {{ if index $labels "worsened" }}much
            worse now: {{ end }}
            {{- range printf `min(bot_incident_start_timestamp_seconds{%s} > 0)` $subject | query }}
            {{- $total := printf `sum(max without (instance, pod) (bot_incident_observations{%s}))` $subject | query | first | value | printf "%.0f" }}
            {{- $count := printf `sum(max without (instance, pod) (bot_incident_observed{%s}))` $subject | query | first | value | printf "%.0f" }}
            {{- $usual := printf `sum(max without (instance, pod) (bot_incident_expected{%s}))` $subject | query | first | value | printf "%.0f are" | reReplaceAll "^1 are" "1 is" }}
            {{- $count }} of {{ $total }} engaged chats {{ if eq $labels.outcome "abandoned" }}were abandoned{{ else }}had a handover{{ end }} since
            {{ (toTime .Value).Format "Jan 2 15:04" }} UTC, where {{ $usual }} usual{{ else }}the {{ if eq $labels.outcome "abandoned" }}abandonment
            {{- else }}escalation{{ end }} rate is higher than usual{{ end }}.
          description: >-
            One segment (a customer, plan or region) has far more handovers or abandoned chats than usual.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotSegmentUnhealthy --bot={{ urlquery $labels.bot }} --channel={{ urlquery $labels.channel }}
            --segment={{ urlquery $labels.segment }}
            {{- range printf `min(bot_incident_start_timestamp_seconds{cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,segment=%q,outcome=%q,kpi="segment_outcome"} > 0)`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel $labels.segment $labels.outcome | query }}
            --from={{ (toTime .Value).Format "2006-01-02T15:04:05Z" }}{{ end }}
          dashboard_url: >-
            http://localhost:3000/d/bot-segments?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&var-segment={{ urlquery $labels.segment }}&from=
            {{- range printf `min(bot_incident_start_timestamp_seconds{cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,segment=%q,outcome=%q,kpi="segment_outcome"} > 0) - 10800`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel $labels.segment $labels.outcome | query }}{{ printf "%.0f" .Value }}000&var-incident=segment_outcome
            {{- else }}now-1d{{ end }}&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSegmentUnhealthy.md
