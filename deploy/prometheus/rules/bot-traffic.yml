# Generated from the metric definitions; do not edit. To change thresholds, see ../README.md.
groups:
  - name: bot-traffic.alerts
    interval: 1m
    rules:
      # Fires if there were no user messages for 8m at a time that usually has some, and keeps firing until they return.
      - alert: BotTrafficStopped
        expr: |-
          sum by (cluster, namespace, job, bot, channel) (bot_silence_usual_hourly_messages{onset="busy"}) > 500
          and min by (cluster, namespace, job, bot, channel) (bot_silence_seconds) >= 480
          unless sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[8m])) > 0
          and on (cluster, namespace, job) bot_exporter_ready == 1
          and on (cluster, namespace, job) last_over_time(bot_exporter_ready[1h] offset 8m) == 1
        for: 1m
        keep_firing_for: 10m
        labels:
          module: traffic
          severity: critical
          window: 8m
        annotations:
          dashboard_url: http://localhost:3000/d/bot-traffic?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-3h&var-smoothing=15m&to=now
          description: 'Either users cannot reach the bot, or its events are not reaching the exporter.{{ with index $labels "cluster" }} Cluster: {{ . }}.{{ end }}{{ with index $labels "namespace" }} Namespace: {{ . }}.{{ end }} To find the cause, run: bot-exporter why BotTrafficStopped{{ if match `^[\w.-]+$` $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match `^[\w.-]+$` $labels.channel }} --channel={{ $labels.channel }}{{ end }}{{ with query "vector(time())" }} --to={{ (first . | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotTrafficStopped.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: no user messages for 8 minutes or more, although it usually gets at least {{ $value | printf "%.0f" }} per hour at such a time.'
      # Fires if there were no user messages for 50m at a time that usually has some, and keeps firing until they return.
      - alert: BotTrafficStopped
        expr: |-
          sum by (cluster, namespace, job, bot, channel) (bot_silence_usual_hourly_messages{onset="sudden"}) > 50
          and min by (cluster, namespace, job, bot, channel) (bot_silence_seconds) >= 3000
          unless sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[50m])) > 0
          and on (cluster, namespace, job) bot_exporter_ready == 1
          and on (cluster, namespace, job) last_over_time(bot_exporter_ready[1h] offset 50m) == 1
        for: 1m
        keep_firing_for: 10m
        labels:
          module: traffic
          severity: critical
          window: 50m
        annotations:
          dashboard_url: http://localhost:3000/d/bot-traffic?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-3h&var-smoothing=50m&to=now
          description: 'Either users cannot reach the bot, or its events are not reaching the exporter.{{ with index $labels "cluster" }} Cluster: {{ . }}.{{ end }}{{ with index $labels "namespace" }} Namespace: {{ . }}.{{ end }} To find the cause, run: bot-exporter why BotTrafficStopped{{ if match `^[\w.-]+$` $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match `^[\w.-]+$` $labels.channel }} --channel={{ $labels.channel }}{{ end }}{{ with query "vector(time())" }} --to={{ (first . | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotTrafficStopped.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: no user messages for 50 minutes or more, although it usually gets at least {{ $value | printf "%.0f" }} per hour at such a time.'
      # Fires if there were no user messages for 3h at a time that usually has some, and keeps firing until they return.
      - alert: BotTrafficStopped
        expr: |-
          sum by (cluster, namespace, job, bot, channel) (bot_silence_usual_hourly_messages{onset="any"}) > 15
          and min by (cluster, namespace, job, bot, channel) (bot_silence_seconds) >= 10800
          unless sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[3h])) > 0
          and on (cluster, namespace, job) bot_exporter_ready == 1
          and on (cluster, namespace, job) last_over_time(bot_exporter_ready[1h] offset 3h) == 1
        for: 1m
        keep_firing_for: 10m
        labels:
          module: traffic
          severity: warning
          window: 3h
        annotations:
          dashboard_url: http://localhost:3000/d/bot-traffic?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-6h&var-smoothing=3h&to=now
          description: 'Either users cannot reach the bot, or its events are not reaching the exporter.{{ with index $labels "cluster" }} Cluster: {{ . }}.{{ end }}{{ with index $labels "namespace" }} Namespace: {{ . }}.{{ end }} To find the cause, run: bot-exporter why BotTrafficStopped{{ if match `^[\w.-]+$` $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match `^[\w.-]+$` $labels.channel }} --channel={{ $labels.channel }}{{ end }}{{ with query "vector(time())" }} --to={{ (first . | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotTrafficStopped.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: no user messages for 3 hours or more, although it usually gets at least {{ $value | printf "%.0f" }} per hour at such a time.'
      # Fires if there were no user messages for 3d at a time that usually has some, and keeps firing until they return.
      - alert: BotTrafficStopped
        expr: |-
          count_over_time(
            (
              sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[1d] offset 7d)) > 4
              unless sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[1d])) > 0
            )[5d:1d]
          ) >= 3
          unless min by (cluster, namespace, job, bot, channel) (bot_silence_seconds) >= 604800
          and min by (cluster, namespace, job, bot, channel) (bot_silence_seconds) >= 259200
        for: 1m
        keep_firing_for: 10m
        labels:
          module: traffic
          severity: warning
          window: 3d
        annotations:
          dashboard_url: http://localhost:3000/d/bot-traffic?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-6d&var-smoothing=3d&to=now
          description: 'Either users cannot reach the bot, or its events are not reaching the exporter.{{ with index $labels "cluster" }} Cluster: {{ . }}.{{ end }}{{ with index $labels "namespace" }} Namespace: {{ . }}.{{ end }} To find the cause, run: bot-exporter why BotTrafficStopped{{ if match `^[\w.-]+$` $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match `^[\w.-]+$` $labels.channel }} --channel={{ $labels.channel }}{{ end }}{{ with query "vector(time())" }} --to={{ (first . | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotTrafficStopped.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: no user messages for 3 days or more, although it got messages on {{ $value }} of the same weekdays a week earlier.'
