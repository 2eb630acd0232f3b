# Generated from the metric definitions; do not edit. To change thresholds, see ../README.md.
groups:
  - name: bot-segments.alerts
    interval: 2m
    rules:
      - alert: BotSegmentUnhealthy
        expr: |-
          sum by (job, bot, channel, segment, outcome) (increase(bot_segment_chats_total{outcome=~"escalated|abandoned"}[30m]))
          > clamp_min((sum by (job, bot, channel, segment, outcome) (increase(bot_segment_chats_total{outcome=~"escalated|abandoned"}[8d:1d] offset 1d)
          or 0 * bot_segment_chats_total) + 3)
          / ignoring (outcome) group_left () sum by (job, bot, channel, segment) (increase(bot_segment_chats_total{outcome=~"contained|resolved|transferred"}[8d:1d] offset 1d)), 0.05)
          * ignoring (outcome) group_left () (sum by (job, bot, channel, segment) (increase(bot_segment_chats_total{outcome=~"contained|resolved|transferred",segment!="__other__"}[30m])) + 25)
          * (2.5 + 80 / (sum by (job, bot, channel, segment, outcome) (increase(bot_segment_chats_total{outcome=~"escalated|abandoned"}[30m])) >= 20))
        for: 1m
        keep_firing_for: 10m
        labels:
          baseline: usual
          module: segments
          severity: warning
          window: 30m
        annotations:
          dashboard_url: http://localhost:3000/d/bot-segments?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&var-segment={{ $labels.segment | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: |-
            In the last 30 minutes, {{ $value | printf "%.0f" }} chats of segment {{ $labels.segment }} {{ if eq $labels.outcome "abandoned" }}were abandoned{{ else }}had a handover{{ end }}. That is far more than usual for this segment.{{ with query (printf `(sum(increase(bot_segment_chats_total{job=%[1]q,bot=%[2]q,channel=%[3]q,segment=%[4]q,outcome=%[5]q}[7d:1h] offset 1d)) or vector(0))
            / (sum(increase(bot_segment_chats_total{job=%[1]q,bot=%[2]q,channel=%[3]q,segment=%[4]q,outcome!="unengaged"}[7d:1h] offset 1d)) > 0)` $labels.job $labels.bot $labels.channel $labels.segment $labels.outcome) }} In the week before, the rate was {{ . | first | value | printf "%.2g" | humanizePercentage }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotSegmentUnhealthy{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.segment }} --segment={{ $labels.segment }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSegmentUnhealthy.md
          summary: 'Segment {{ $labels.segment }} of bot {{ $labels.bot }} on {{ $labels.channel }}: {{ $value | printf "%.0f" }} chats {{ if eq $labels.outcome "abandoned" }}were abandoned{{ else }}had a handover{{ end }} in the last 30 minutes, which is unusually many.'
      - alert: BotSegmentUnhealthy
        expr: |-
          sum by (job, bot, channel, segment, outcome) (increase(bot_segment_chats_total{outcome=~"escalated|abandoned"}[2h]))
          > clamp_min((sum by (job, bot, channel, segment, outcome) (increase(bot_segment_chats_total{outcome=~"escalated|abandoned"}[8d:1d] offset 1d)
          or 0 * bot_segment_chats_total) + 3)
          / ignoring (outcome) group_left () sum by (job, bot, channel, segment) (increase(bot_segment_chats_total{outcome=~"contained|resolved|transferred"}[8d:1d] offset 1d)), 0.05)
          * ignoring (outcome) group_left () (sum by (job, bot, channel, segment) (increase(bot_segment_chats_total{outcome=~"contained|resolved|transferred",segment!="__other__"}[2h])) + 25)
          * (2.5 + 80 / (sum by (job, bot, channel, segment, outcome) (increase(bot_segment_chats_total{outcome=~"escalated|abandoned"}[2h])) >= 20))
        for: 1m
        keep_firing_for: 10m
        labels:
          baseline: usual
          module: segments
          severity: warning
          window: 2h
        annotations:
          dashboard_url: http://localhost:3000/d/bot-segments?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&var-segment={{ $labels.segment | urlquery }}&from={{ with query "1000 * vector(time() + -14400)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: |-
            In the last 2 hours, {{ $value | printf "%.0f" }} chats of segment {{ $labels.segment }} {{ if eq $labels.outcome "abandoned" }}were abandoned{{ else }}had a handover{{ end }}. That is far more than usual for this segment.{{ with query (printf `(sum(increase(bot_segment_chats_total{job=%[1]q,bot=%[2]q,channel=%[3]q,segment=%[4]q,outcome=%[5]q}[7d:1h] offset 1d)) or vector(0))
            / (sum(increase(bot_segment_chats_total{job=%[1]q,bot=%[2]q,channel=%[3]q,segment=%[4]q,outcome!="unengaged"}[7d:1h] offset 1d)) > 0)` $labels.job $labels.bot $labels.channel $labels.segment $labels.outcome) }} In the week before, the rate was {{ . | first | value | printf "%.2g" | humanizePercentage }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotSegmentUnhealthy{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.segment }} --segment={{ $labels.segment }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSegmentUnhealthy.md
          summary: 'Segment {{ $labels.segment }} of bot {{ $labels.bot }} on {{ $labels.channel }}: {{ $value | printf "%.0f" }} chats {{ if eq $labels.outcome "abandoned" }}were abandoned{{ else }}had a handover{{ end }} in the last 2 hours, which is unusually many.'
      - alert: BotSegmentUnhealthy
        expr: |-
          sum by (job, bot, channel, segment, outcome) (increase(bot_segment_chats_total{outcome=~"escalated|abandoned"}[8h]))
          > clamp_min((sum by (job, bot, channel, segment, outcome) (increase(bot_segment_chats_total{outcome=~"escalated|abandoned"}[8d:1d] offset 1d)
          or 0 * bot_segment_chats_total) + 3)
          / ignoring (outcome) group_left () sum by (job, bot, channel, segment) (increase(bot_segment_chats_total{outcome=~"contained|resolved|transferred"}[8d:1d] offset 1d)), 0.05)
          * ignoring (outcome) group_left () (sum by (job, bot, channel, segment) (increase(bot_segment_chats_total{outcome=~"contained|resolved|transferred",segment!="__other__"}[8h])) + 25)
          * (2.5 + 80 / (sum by (job, bot, channel, segment, outcome) (increase(bot_segment_chats_total{outcome=~"escalated|abandoned"}[8h])) >= 20))
        for: 1m
        keep_firing_for: 10m
        labels:
          baseline: usual
          module: segments
          severity: warning
          window: 8h
        annotations:
          dashboard_url: http://localhost:3000/d/bot-segments?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&var-segment={{ $labels.segment | urlquery }}&from={{ with query "1000 * vector(time() + -57600)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: |-
            In the last 8 hours, {{ $value | printf "%.0f" }} chats of segment {{ $labels.segment }} {{ if eq $labels.outcome "abandoned" }}were abandoned{{ else }}had a handover{{ end }}. That is far more than usual for this segment.{{ with query (printf `(sum(increase(bot_segment_chats_total{job=%[1]q,bot=%[2]q,channel=%[3]q,segment=%[4]q,outcome=%[5]q}[7d:1h] offset 1d)) or vector(0))
            / (sum(increase(bot_segment_chats_total{job=%[1]q,bot=%[2]q,channel=%[3]q,segment=%[4]q,outcome!="unengaged"}[7d:1h] offset 1d)) > 0)` $labels.job $labels.bot $labels.channel $labels.segment $labels.outcome) }} In the week before, the rate was {{ . | first | value | printf "%.2g" | humanizePercentage }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotSegmentUnhealthy{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.segment }} --segment={{ $labels.segment }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSegmentUnhealthy.md
          summary: 'Segment {{ $labels.segment }} of bot {{ $labels.bot }} on {{ $labels.channel }}: {{ $value | printf "%.0f" }} chats {{ if eq $labels.outcome "abandoned" }}were abandoned{{ else }}had a handover{{ end }} in the last 8 hours, which is unusually many.'
      - alert: BotSegmentUnhealthy
        expr: |-
          sum by (job, bot, channel, segment, outcome) (increase(bot_segment_chats_total{outcome=~"escalated|abandoned"}[3d]))
          > clamp_min((sum by (job, bot, channel, segment, outcome) (increase(bot_segment_chats_total{outcome=~"escalated|abandoned"}[8d:1d] offset 3d)
          or 0 * bot_segment_chats_total) + 3)
          / ignoring (outcome) group_left () sum by (job, bot, channel, segment) (increase(bot_segment_chats_total{outcome=~"contained|resolved|transferred"}[8d:1d] offset 3d)), 0.05)
          * ignoring (outcome) group_left () (sum by (job, bot, channel, segment) (increase(bot_segment_chats_total{outcome=~"contained|resolved|transferred",segment!="__other__"}[3d])) + 25)
          * (2.2 + 80 / (sum by (job, bot, channel, segment, outcome) (increase(bot_segment_chats_total{outcome=~"escalated|abandoned"}[3d])) >= 20))
        for: 1m
        keep_firing_for: 10m
        labels:
          baseline: usual
          module: segments
          severity: warning
          window: 3d
        annotations:
          dashboard_url: http://localhost:3000/d/bot-segments?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&var-segment={{ $labels.segment | urlquery }}&from={{ with query "1000 * vector(time() + -518400)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: |-
            In the last 3 days, {{ $value | printf "%.0f" }} chats of segment {{ $labels.segment }} {{ if eq $labels.outcome "abandoned" }}were abandoned{{ else }}had a handover{{ end }}. That is far more than usual for this segment.{{ with query (printf `(sum(increase(bot_segment_chats_total{job=%[1]q,bot=%[2]q,channel=%[3]q,segment=%[4]q,outcome=%[5]q}[7d:1h] offset 3d)) or vector(0))
            / (sum(increase(bot_segment_chats_total{job=%[1]q,bot=%[2]q,channel=%[3]q,segment=%[4]q,outcome!="unengaged"}[7d:1h] offset 3d)) > 0)` $labels.job $labels.bot $labels.channel $labels.segment $labels.outcome) }} In the week before, the rate was {{ . | first | value | printf "%.2g" | humanizePercentage }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotSegmentUnhealthy{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.segment }} --segment={{ $labels.segment }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSegmentUnhealthy.md
          summary: 'Segment {{ $labels.segment }} of bot {{ $labels.bot }} on {{ $labels.channel }}: {{ $value | printf "%.0f" }} chats {{ if eq $labels.outcome "abandoned" }}were abandoned{{ else }}had a handover{{ end }} in the last 3 days, which is unusually many.'
      - alert: BotSegmentUnhealthy
        expr: |-
          group by (job, bot, channel, segment, outcome) (ALERTS{alertname="BotSegmentUnhealthy",alertstate="firing",window!="now"})
          or group by (job, bot, channel, segment, outcome) (ALERTS{alertname="BotSegmentUnhealthy",window="now"})
          and sum by (job, bot, channel, segment, outcome) (increase(bot_segment_chats_total{outcome=~"escalated|abandoned"}[1d]))
          > 2 * sum by (job, bot, channel, segment, outcome) (increase(bot_segment_chats_total{outcome=~"escalated|abandoned"}[1d] offset 7d))
        keep_firing_for: 10m
        labels:
          module: segments
          severity: warning
          window: now
        annotations:
          dashboard_url: http://localhost:3000/d/bot-segments?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&var-segment={{ $labels.segment | urlquery }}&from={{ with query (printf `ALERTS{job=%[1]q,bot=%[2]q,channel=%[3]q,segment=%[4]q,outcome=%[5]q,alertname="BotSegmentUnhealthy",alertstate="firing",window!="now"}` $labels.job $labels.bot $labels.channel $labels.segment $labels.outcome) }}{{ $window := . | first | label "window" }}{{ with query (printf "1000 * (time() - clamp_min(vector(2 * %f), 10800))" (parseDuration $window)) }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ else }}{{ with query "1000 * vector(time() + -86400)" }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ end }}&to=now
          description: |-
            One segment (a customer, plan or region) has far more handovers or abandoned chats than usual.{{ with query (printf `(sum(increase(bot_segment_chats_total{job=%[1]q,bot=%[2]q,channel=%[3]q,segment=%[4]q,outcome=%[5]q}[7d:1h] offset 1d)) or vector(0))
            / (sum(increase(bot_segment_chats_total{job=%[1]q,bot=%[2]q,channel=%[3]q,segment=%[4]q,outcome!="unengaged"}[7d:1h] offset 1d)) > 0)` $labels.job $labels.bot $labels.channel $labels.segment $labels.outcome) }} In the previous week, the value was {{ . | first | value | printf "%.2g" | humanizePercentage }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotSegmentUnhealthy{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.segment }} --segment={{ $labels.segment }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSegmentUnhealthy.md
          summary: |-
            Segment {{ $labels.segment }} of bot {{ $labels.bot }} on {{ $labels.channel }}: the {{ if eq $labels.outcome "abandoned" }}abandonment{{ else }}escalation{{ end }} rate is unusually high{{ with query (printf `ALERTS{job=%[1]q,bot=%[2]q,channel=%[3]q,segment=%[4]q,outcome=%[5]q,alertname="BotSegmentUnhealthy",alertstate="firing",window!="now"}` $labels.job $labels.bot $labels.channel $labels.segment $labels.outcome) }}{{ $window := . | first | label "window" }}{{ with query (printf `(sum(increase(bot_segment_chats_total{job=%[1]q,bot=%[2]q,channel=%[3]q,segment=%[4]q,outcome=%[5]q}[%[6]s])) or vector(0))
            / (sum(increase(bot_segment_chats_total{job=%[1]q,bot=%[2]q,channel=%[3]q,segment=%[4]q,outcome!="unengaged"}[%[6]s])) > 0)` $labels.job $labels.bot $labels.channel $labels.segment $labels.outcome $window) }}: {{ . | first | value | printf "%.2g" | humanizePercentage }} in the last {{ $window }}{{ end }}{{ end }}.
