# Generated from the metric definitions; do not edit. To change thresholds, see ../README.md.
groups:
  - name: bot-traffic.alerts
    interval: 1m
    rules:
      # Fires if there were no user messages in the last 8m.
      - alert: BotTrafficStopped
        expr: |-
          (min_over_time(sum by (job, bot, channel) (increase(bot_messages_total{sender="user"}[1h]))[3h:30m] offset 9990m) > 500
          and max_over_time(sum by (job, bot, channel) (increase(bot_messages_total{sender="user"}[6h]))[6h:1h]) > 1500
          or min_over_time(sum by (job, bot, channel) (increase(bot_messages_total{sender="user"}[1h]))[3h:30m] offset 1350m) > 500
          and sum by (job, bot, channel) (increase(bot_messages_total{sender="user"}[6h])) > 1500)
          unless sum by (job, bot, channel) (increase(bot_messages_total{sender="user"}[8m])) > 0
          and on (job) max by (job) (bot_exporter_ready) == 1
        for: 1m
        keep_firing_for: 10m
        labels:
          module: traffic
          severity: critical
          window: 8m
        annotations:
          dashboard_url: http://localhost:3000/d/bot-traffic?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'Either users cannot reach bot {{ $labels.bot }} on {{ $labels.channel }}, or its events are not reaching the exporter. To find out what the affected chats have in common, run: bot-exporter why BotTrafficStopped{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotTrafficStopped.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: no user messages for 8 minutes, although it usually gets at least {{ $value | printf "%.0f" }} per hour at this time.'
      # Fires if there were no user messages in the last 50m.
      - alert: BotTrafficStopped
        expr: |-
          (min_over_time(sum by (job, bot, channel) (increase(bot_messages_total{sender="user"}[1h]))[3h:30m] offset 9990m) > 50
          and max_over_time(sum by (job, bot, channel) (increase(bot_messages_total{sender="user"}[6h]))[6h:1h]) > 150
          or min_over_time(sum by (job, bot, channel) (increase(bot_messages_total{sender="user"}[1h]))[3h:30m] offset 1350m) > 50
          and sum by (job, bot, channel) (increase(bot_messages_total{sender="user"}[6h])) > 150)
          unless sum by (job, bot, channel) (increase(bot_messages_total{sender="user"}[50m])) > 0
          and on (job) max by (job) (bot_exporter_ready) == 1
        for: 1m
        keep_firing_for: 10m
        labels:
          module: traffic
          severity: critical
          window: 50m
        annotations:
          dashboard_url: http://localhost:3000/d/bot-traffic?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'Either users cannot reach bot {{ $labels.bot }} on {{ $labels.channel }}, or its events are not reaching the exporter. To find out what the affected chats have in common, run: bot-exporter why BotTrafficStopped{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotTrafficStopped.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: no user messages for 50 minutes, although it usually gets at least {{ $value | printf "%.0f" }} per hour at this time.'
      # Fires if there were no user messages in the last 3h.
      - alert: BotTrafficStopped
        expr: |-
          (min_over_time(sum by (job, bot, channel) (increase(bot_messages_total{sender="user"}[1h]))[3h:30m] offset 9990m) > 15
          or min_over_time(sum by (job, bot, channel) (increase(bot_messages_total{sender="user"}[1h]))[3h:30m] offset 1350m) > 15
          and sum by (job, bot, channel) (increase(bot_messages_total{sender="user"}[6h])) > 15)
          unless sum by (job, bot, channel) (increase(bot_messages_total{sender="user"}[3h])) > 0
          and on (job) max by (job) (bot_exporter_ready) == 1
        for: 1m
        keep_firing_for: 10m
        labels:
          module: traffic
          severity: warning
          window: 3h
        annotations:
          dashboard_url: http://localhost:3000/d/bot-traffic?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -21600)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'Either users cannot reach bot {{ $labels.bot }} on {{ $labels.channel }}, or its events are not reaching the exporter. To find out what the affected chats have in common, run: bot-exporter why BotTrafficStopped{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotTrafficStopped.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: no user messages for 3 hours, although it usually gets at least {{ $value | printf "%.0f" }} per hour at this time.'
      # Fires if there were no user messages in the last 3d.
      - alert: BotTrafficStopped
        expr: |-
          count_over_time((sum by (job, bot, channel) (increase(bot_messages_total{sender="user"}[1d] offset 7d)) > 4
          unless sum by (job, bot, channel) (increase(bot_messages_total{sender="user"}[1d])) > 0)[5d:1d]) >= 3
          unless sum by (job, bot, channel) (increase(bot_messages_total{sender="user"}[3d])) > 0
          and on (job) max by (job) (bot_exporter_ready) == 1
        for: 1m
        keep_firing_for: 10m
        labels:
          module: traffic
          severity: warning
          window: 3d
        annotations:
          dashboard_url: http://localhost:3000/d/bot-traffic?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -518400)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'Either users cannot reach bot {{ $labels.bot }} on {{ $labels.channel }}, or its events are not reaching the exporter. To find out what the affected chats have in common, run: bot-exporter why BotTrafficStopped{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotTrafficStopped.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: no user messages for 3 days, although it got messages on {{ $value }} of the same weekdays a week earlier.'
