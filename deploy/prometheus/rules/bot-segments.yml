# Generated from the metric definitions; do not edit. For settings, see ../README.md.
groups:
  - name: bot-segments.alerts
    interval: 1m
    rules:
      # Fires if a segment's escalation or abandonment rate is higher than usual, unless another incident explains it.
      # The gauges stay at 1 or more until a recovery, or for 3 weeks.
      - alert: BotSegmentUnhealthy
        expr: |-
          (
            max by (cluster, namespace, job, bot, channel, segment, outcome, worsened) (bot_incident_worsening_deviation{kpi="segment_outcome"} or bot_baseline_deviation{kpi="segment_outcome"})
            or last_over_time(max by (cluster, namespace, job, bot, channel, segment, outcome, worsened) (bot_incident_worsening_deviation{kpi="segment_outcome"} or bot_baseline_deviation{kpi="segment_outcome"})[6h:1m])
          ) >= 1
        keep_firing_for: 10m
        labels:
          baseline: learned
          module: segments
          severity: warning
        annotations:
          dashboard_url: http://localhost:3000/d/bot-segments?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&var-segment={{ urlquery $labels.segment }}&from={{ with printf `min(bot_incident_start_timestamp_seconds{namespace=%q,job=%q,bot=%q,channel=%q,segment=%q,outcome=%q,kpi="segment_outcome"} > 0)` $labels.namespace $labels.job $labels.bot $labels.channel $labels.segment $labels.outcome | printf `count_values("from", %[1]s - 10800) * scalar(clamp_max(900 * 2 ^ floor(log2(clamp_min((time() - %[1]s) / 900, 1))), 86400))` | query }}{{ first . | label "from" }}000&var-smoothing={{ first . | value | humanizeDuration | reReplaceAll " .*" "" }}{{ else }}now-1d{{ end }}&to=now
          description: 'One segment (a customer, plan or region) has far more handovers or abandoned chats than usual.{{ with index $labels "cluster" }} Cluster: {{ . }}.{{ end }}{{ with index $labels "namespace" }} Namespace: {{ . }}.{{ end }} To find the cause, run: bot-exporter why BotSegmentUnhealthy{{ if match `^[\w.-]+$` $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match `^[\w.-]+$` $labels.channel }} --channel={{ $labels.channel }}{{ end }}{{ if match `^[\w.-]+$` $labels.segment }} --segment={{ $labels.segment }}{{ end }}{{ with printf `min(bot_incident_start_timestamp_seconds{namespace=%q,job=%q,bot=%q,channel=%q,segment=%q,outcome=%q,kpi="segment_outcome"} > 0)` $labels.namespace $labels.job $labels.bot $labels.channel $labels.segment $labels.outcome | query }} --from={{ (first . | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}{{ with query "vector(time())" }} --to={{ (first . | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSegmentUnhealthy.md
          summary: '{{ $subject := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q,segment=%q,outcome=%q,kpi="segment_outcome"` (or (and (query (printf `bot_exporter_ready{cluster=%q}` $labels.cluster)) $labels.cluster) ``) $labels.namespace $labels.job $labels.bot $labels.channel $labels.segment $labels.outcome }}Segment {{ $labels.segment }} of bot {{ $labels.bot }} on {{ $labels.channel }}: {{ if index $labels "worsened" }}much worse now: {{ end }}{{ with printf `min(bot_incident_start_timestamp_seconds{%[1]s} > 0)` $subject | query }}{{ printf `sum(bot_incident_observed{%[1]s})` $subject | query | first | value | printf "%.0f" }} of {{ printf `sum(bot_incident_observations{%[1]s})` $subject | query | first | value | printf "%.0f" }} engaged chats {{ if eq $labels.outcome "abandoned" }}were abandoned{{ else }}had a handover{{ end }} since {{ (first . | value | toTime).UTC.Format "Jan 2 15:04" }} UTC, where {{ printf `sum(bot_incident_expected{%[1]s})` $subject | query | first | value | printf "%.0f are" | reReplaceAll "^1 are" "1 is" }} usual{{ else }}the {{ if eq $labels.outcome "abandoned" }}abandonment{{ else }}escalation{{ end }} rate is higher than usual{{ end }}.'
