# Generated from the metric definitions; do not edit. To change thresholds, see ../README.md.
groups:
  - name: bot-segments.alerts
    interval: 1m
    rules:
      # Fires if a segment's escalation or abandonment rate is higher than usual, unless an incident of the whole bot explains it.
      # The gauge is 1 or more from when chance and an ordinary bad day cannot explain that, until a recovery.
      - alert: BotSegmentUnhealthy
        expr: max by (cluster, namespace, job, bot, channel, segment, outcome) (bot_baseline_deviation{kpi="segment_outcome"}) >= 1
        keep_firing_for: 10m
        labels:
          baseline: learned
          module: segments
          severity: warning
        annotations:
          dashboard_url: http://localhost:3000/d/bot-segments?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&var-segment={{ $labels.segment | urlquery }}&from={{ $subject := printf `namespace=%q,job=%q,bot=%q,channel=%q,segment=%q,outcome=%q,kpi="segment_outcome"` $labels.namespace $labels.job $labels.bot $labels.channel $labels.segment $labels.outcome }}{{ with printf `min(bot_incident_start_timestamp_seconds{%[1]s} > 0) - 10800` $subject | query }}{{ . | first | value | printf "%.0f" }}000{{ else }}now-1d{{ end }}&to=now
          description: 'One segment (a customer, plan or region) has far more handovers or abandoned chats than usual.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To see what the affected chats share, run: bot-exporter why BotSegmentUnhealthy{{ if match `^[\w.-]+$` $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match `^[\w.-]+$` $labels.channel }} --channel={{ $labels.channel }}{{ end }}{{ if match `^[\w.-]+$` $labels.segment }} --segment={{ $labels.segment }}{{ end }}{{ with query "vector(time())" }} --to={{ (first . | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSegmentUnhealthy.md
          summary: '{{ $subject := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q,segment=%q,outcome=%q,kpi="segment_outcome"` (or (and (query (printf `bot_exporter_ready{cluster=%q}` $labels.cluster)) $labels.cluster) ``) $labels.namespace $labels.job $labels.bot $labels.channel $labels.segment $labels.outcome }}Segment {{ $labels.segment }} of bot {{ $labels.bot }} on {{ $labels.channel }}: {{ with printf `min(bot_incident_start_timestamp_seconds{%[1]s} > 0)` $subject | query }}{{ printf `sum(bot_incident_observed{%[1]s})` $subject | query | first | value | printf "%.0f" }} of {{ printf `sum(bot_incident_observations{%[1]s})` $subject | query | first | value | printf "%.0f" }} engaged chats {{ if eq $labels.outcome "abandoned" }}were abandoned{{ else }}had a handover{{ end }} since {{ (first . | value | toTime).UTC.Format "Jan 2 15:04" }} UTC, where {{ printf `sum(bot_incident_expected{%[1]s})` $subject | query | first | value | printf "%.0f are" | reReplaceAll "^1 are" "1 is" }} usual{{ else }}the {{ if eq $labels.outcome "abandoned" }}abandonment{{ else }}escalation{{ end }} rate is higher than usual{{ end }}.'
