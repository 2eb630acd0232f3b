# Generated from the metric definitions; do not edit. To change thresholds, see ../README.md.
groups:
  - name: bot-segments.alerts
    interval: 2m
    rules:
      - alert: BotSegmentUnhealthy
        expr: |-
          sum by (job, bot, channel, segment, outcome) (increase(bot_segment_chats_total{outcome=~"escalated|abandoned",segment!="__other__"}[1h]))
          / ignoring (outcome) group_left () sum by (job, bot, channel, segment) (increase(bot_segment_chats_total{outcome!="unengaged"}[1h]))
          > (sqrt((sum by (job, bot, channel, segment, outcome) (increase(bot_segment_chats_total{outcome=~"escalated|abandoned"}[7d:1h] offset 1d)
          or 0 * bot_segment_chats_total{outcome=~"escalated|abandoned"}) + 3)
          / ignoring (outcome) group_left () sum by (job, bot, channel, segment) (increase(bot_segment_chats_total{outcome!="unengaged"}[7d:1h] offset 1d)))
          + ignoring (outcome) group_left () sqrt(0.0225 + 9 / sum by (job, bot, channel, segment) (increase(bot_segment_chats_total{outcome!="unengaged"}[1h])))) ^ 2
        for: 15m
        keep_firing_for: 10m
        labels:
          module: segments
          severity: warning
          window: 1h
        annotations:
          dashboard_url: http://localhost:3000/d/bot-segments?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&var-segment={{ $labels.segment | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: |-
            In the last hour, {{ $value | printf "%.2g" | humanizePercentage }} of the engaged chats of segment {{ $labels.segment }} {{ if eq $labels.outcome "abandoned" }}were abandoned{{ else }}had a handover{{ end }}. That is far more than usual for this segment.{{ with query (printf `(sum(increase(bot_segment_chats_total{job=%[1]q,bot=%[2]q,channel=%[3]q,segment=%[4]q,outcome=%[5]q}[7d:1h] offset 1d)) or vector(0))
            / (sum(increase(bot_segment_chats_total{job=%[1]q,bot=%[2]q,channel=%[3]q,segment=%[4]q,outcome!="unengaged"}[7d:1h] offset 1d)) > 0)` $labels.job $labels.bot $labels.channel $labels.segment $labels.outcome) }} In the week before, the rate was {{ . | first | value | printf "%.2g" | humanizePercentage }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotSegmentUnhealthy{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.segment }} --segment={{ $labels.segment }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSegmentUnhealthy.md
          summary: 'Segment {{ $labels.segment }} of bot {{ $labels.bot }} on {{ $labels.channel }}: the {{ if eq $labels.outcome "abandoned" }}abandonment{{ else }}escalation{{ end }} rate rose to {{ $value | printf "%.2g" | humanizePercentage }} in the last hour.'
      - alert: BotSegmentUnhealthy
        expr: |-
          sum by (job, bot, channel, segment, outcome) (increase(bot_segment_chats_total{outcome=~"escalated|abandoned",segment!="__other__"}[12h]))
          / ignoring (outcome) group_left () sum by (job, bot, channel, segment) (increase(bot_segment_chats_total{outcome!="unengaged"}[12h]))
          > (sqrt((sum by (job, bot, channel, segment, outcome) (increase(bot_segment_chats_total{outcome=~"escalated|abandoned"}[7d:1h] offset 1d)
          or 0 * bot_segment_chats_total{outcome=~"escalated|abandoned"}) + 3)
          / ignoring (outcome) group_left () sum by (job, bot, channel, segment) (increase(bot_segment_chats_total{outcome!="unengaged"}[7d:1h] offset 1d)))
          + ignoring (outcome) group_left () sqrt(0.0225 + 9 / sum by (job, bot, channel, segment) (increase(bot_segment_chats_total{outcome!="unengaged"}[12h])))) ^ 2
        for: 15m
        keep_firing_for: 10m
        labels:
          module: segments
          severity: warning
          window: 12h
        annotations:
          dashboard_url: http://localhost:3000/d/bot-segments?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&var-segment={{ $labels.segment | urlquery }}&from={{ with query "1000 * vector(time() + -86400)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: |-
            In the last 12 hours, {{ $value | printf "%.2g" | humanizePercentage }} of the engaged chats of segment {{ $labels.segment }} {{ if eq $labels.outcome "abandoned" }}were abandoned{{ else }}had a handover{{ end }}. That is far more than usual for this segment.{{ with query (printf `(sum(increase(bot_segment_chats_total{job=%[1]q,bot=%[2]q,channel=%[3]q,segment=%[4]q,outcome=%[5]q}[7d:1h] offset 1d)) or vector(0))
            / (sum(increase(bot_segment_chats_total{job=%[1]q,bot=%[2]q,channel=%[3]q,segment=%[4]q,outcome!="unengaged"}[7d:1h] offset 1d)) > 0)` $labels.job $labels.bot $labels.channel $labels.segment $labels.outcome) }} In the week before, the rate was {{ . | first | value | printf "%.2g" | humanizePercentage }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotSegmentUnhealthy{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.segment }} --segment={{ $labels.segment }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSegmentUnhealthy.md
          summary: 'Segment {{ $labels.segment }} of bot {{ $labels.bot }} on {{ $labels.channel }}: the {{ if eq $labels.outcome "abandoned" }}abandonment{{ else }}escalation{{ end }} rate rose to {{ $value | printf "%.2g" | humanizePercentage }} in the last 12 hours.'
      - alert: BotSegmentUnhealthy
        expr: |-
          sum by (job, bot, channel, segment, outcome) (increase(bot_segment_chats_total{outcome=~"escalated|abandoned",segment!="__other__"}[3d]))
          / ignoring (outcome) group_left () sum by (job, bot, channel, segment) (increase(bot_segment_chats_total{outcome!="unengaged"}[3d]))
          > (sqrt((sum by (job, bot, channel, segment, outcome) (increase(bot_segment_chats_total{outcome=~"escalated|abandoned"}[7d:1h] offset 3d)
          or 0 * bot_segment_chats_total{outcome=~"escalated|abandoned"}) + 3)
          / ignoring (outcome) group_left () sum by (job, bot, channel, segment) (increase(bot_segment_chats_total{outcome!="unengaged"}[7d:1h] offset 3d)))
          + ignoring (outcome) group_left () sqrt(0.0225 + 9 / sum by (job, bot, channel, segment) (increase(bot_segment_chats_total{outcome!="unengaged"}[3d])))) ^ 2
        for: 15m
        keep_firing_for: 10m
        labels:
          module: segments
          severity: warning
          window: 3d
        annotations:
          dashboard_url: http://localhost:3000/d/bot-segments?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&var-segment={{ $labels.segment | urlquery }}&from={{ with query "1000 * vector(time() + -518400)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: |-
            In the last 3 days, {{ $value | printf "%.2g" | humanizePercentage }} of the engaged chats of segment {{ $labels.segment }} {{ if eq $labels.outcome "abandoned" }}were abandoned{{ else }}had a handover{{ end }}. That is far more than usual for this segment.{{ with query (printf `(sum(increase(bot_segment_chats_total{job=%[1]q,bot=%[2]q,channel=%[3]q,segment=%[4]q,outcome=%[5]q}[7d:1h] offset 3d)) or vector(0))
            / (sum(increase(bot_segment_chats_total{job=%[1]q,bot=%[2]q,channel=%[3]q,segment=%[4]q,outcome!="unengaged"}[7d:1h] offset 3d)) > 0)` $labels.job $labels.bot $labels.channel $labels.segment $labels.outcome) }} In the week before, the rate was {{ . | first | value | printf "%.2g" | humanizePercentage }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotSegmentUnhealthy{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.segment }} --segment={{ $labels.segment }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSegmentUnhealthy.md
          summary: 'Segment {{ $labels.segment }} of bot {{ $labels.bot }} on {{ $labels.channel }}: the {{ if eq $labels.outcome "abandoned" }}abandonment{{ else }}escalation{{ end }} rate rose to {{ $value | printf "%.2g" | humanizePercentage }} in the last 3 days.'
