# Generated from the metric definitions; do not edit. For settings, see ../README.md.
groups:
  - name: bot-stream.alerts
    interval: 1m
    rules:
      # Fires if the p90 event delay in the last 15m is above 15m.
      - alert: BotEventsLate
        expr: |-
          histogram_quantile(0.9, sum without (partition) (max without (instance, pod) (increase(bot_event_delay_seconds_bucket[15m])))) > 900
          and sum without (partition) (max without (instance, pod) (increase(bot_event_delay_seconds_count[15m]))) >= 20
        for: 30m
        keep_firing_for: 10m
        labels:
          module: exporter
          severity: warning
        annotations:
          summary: >-
            Bot {{ $labels.bot }} on {{ $labels.channel }}: the p90 event delay was {{ if ge $value 86400.0 }}at least {{ end }}{{ $value | humanizeDuration }} in
            the last 15 minutes (threshold 15 minutes).
          description: >-
            Events reach the NATS stream long after they happen, so the KPIs are out of date. About 10% of the events took even longer.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-3h&var-smoothing=1h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotEventsLate.md
      # Fires if the exporter rejected more than 20 messages in the last 10m and counted no events.
      - alert: BotEventsAllRejected
        expr: |-
          sum without (kind, partition, reason) (max without (instance, pod) (increase(bot_events_rejected_total[10m]))) > 20
          unless sum without (kind, partition) (max without (instance, pod) (increase(bot_events_total[10m]))) > 0
        for: 10m
        keep_firing_for: 10m
        labels:
          module: exporter
          severity: critical
        annotations:
          summary: 'Job {{ $labels.job }}: the exporter rejected all {{ $value | printf "%.0f" }} messages in the last 10 minutes, so no events are being counted.'
          description: >-
            Messages are arriving on the NATS stream, but none of them is a valid event. The threshold is 20 rejected messages.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotEventsAllRejected.md
      # Fires if the rejection rate in the last 30m is above 10%.
      # The last part finds rare messages of unknown type, and leaves out bursts.
      - alert: BotEventsRejectedHigh
        expr: |-
          (sum without (partition, reason) (max without (instance, pod) (increase(bot_events_rejected_total[30m]))) >= 10)
          / (
            sum without (partition) (max without (instance, pod) (increase(bot_events_total[30m])))
            + sum without (partition, reason) (max without (instance, pod) (increase(bot_events_rejected_total[30m])))
            or sum without (partition, reason) (max without (instance, pod) (increase(bot_events_rejected_total[30m])))
            > ignoring (kind) group_left () 0.001 * sum without (kind, partition) (max without (instance, pod) (increase(bot_events_total[30m])))
          ) > 0.1
          or clamp_max(
            sum_over_time(clamp_max(sum without (kind, partition, reason) (max without (instance, pod) (increase(bot_events_rejected_total{kind=""}[30m]))) < 10, 2)[12h:30m]) >= 10
            > 0.001 * sum without (kind, partition) (
              max without (instance, pod) (
                increase(bot_events_total[12h])
                or sum_over_time(avg without (instance, pod) (bot_events_total - bot_events_total offset 5m >= 0)[12h:5m])
                and ignoring (instance, pod) (present_over_time(bot_events_total[12h:5m]) unless bot_events_total)
              )
            ), 1
          )
        for: 5m
        labels:
          module: exporter
          severity: warning
          window: 30m
        annotations:
          summary: >-
            Job {{ $labels.job }},
            {{ with index $labels "kind" }}event type {{ . }}{{ else }}unknown event type{{ end }}: the rejection rate was
            {{ $value | printf "%.2g" | humanizePercentage }}{{ if index $labels "kind" }} in the last 30 minutes{{ end }} (threshold 10%).
          description: >-
            {{ if index $labels "kind" }}In the last 30 minutes{{ else }}Recently{{ end }}, {{ $value | printf "%.2g" | humanizePercentage }} of events of this
            type were rejected as invalid and are missing from the KPIs.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&var-smoothing=1h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotEventsRejectedHigh.md
      # Fires if the number of messages lost in the last 1h is above 100.
      - alert: BotEventsLost
        expr: |-
          sum without (partition) (
            max without (instance, pod) (
              increase(bot_events_lost_total[1h])
              or sum_over_time(avg without (instance, pod) (bot_events_lost_total - bot_events_lost_total offset 5m >= 0)[1h:5m])
              and ignoring (instance, pod) (present_over_time(bot_events_lost_total[1h:5m]) unless bot_events_lost_total)
            )
          ) > 100
        labels:
          module: exporter
          severity: critical
        annotations:
          summary: 'Job {{ $labels.job }}: the NATS stream deleted messages before the exporter read them ({{ $value | printf "%.0f" }} in the last hour).'
          description: >-
            The events in the deleted messages cannot be counted, so the KPIs for this period will stay too low.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotEventsLost.md
      # Fires if the number of messages lost in the last 1h is above 0, but not above 100.
      - alert: BotEventsLost
        expr: |-
          sum without (partition) (
            max without (instance, pod) (
              increase(bot_events_lost_total[1h])
              or sum_over_time(avg without (instance, pod) (bot_events_lost_total - bot_events_lost_total offset 5m >= 0)[1h:5m])
              and ignoring (instance, pod) (present_over_time(bot_events_lost_total[1h:5m]) unless bot_events_lost_total)
            )
          ) > 0 <= 100
          or max without (instance, partition, pod, stream) (last_over_time(bot_exporter_stream_advice{setting="subject_filter"}[5m])) > 0
        labels:
          module: exporter
          severity: warning
        annotations:
          summary: >-
            Job {{ $labels.job }}: the NATS stream deleted messages before the exporter read them ({{ if index $labels "setting" }}possibly only on other subjects
            {{- else }}{{ $value | printf "%.0f" }} in the last hour{{ end }}).
          description: >-
            The events in the deleted messages cannot be counted, so the KPIs for this period will stay too low.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotEventsLost.md
      # Fires if label values were replaced by `__other__` more than 0 times in the last 1d.
      - alert: BotSeriesNearLimit
        expr: sum without (partition) (max without (instance, pod) (increase(bot_label_overflow_total[1d]))) > 0
        labels:
          module: exporter
          severity: info
        annotations:
          summary: 'Job {{ $labels.job }}: label {{ $labels.label }} of {{ $labels.metric }} has reached its cardinality limit, so new values get no series of their own.'
          description: >-
            The number of updates to {{ $labels.metric }} that exceeded the limit in the last day is {{ $value | printf "%.0f" }}. Totals are still exact, but
            breakdowns and alerts by this label miss the newest values.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSeriesNearLimit.md
