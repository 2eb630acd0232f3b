# Generated from the metric definitions; do not edit. To change thresholds, see ../README.md.
groups:
  - name: bot-traffic.alerts
    interval: 1m
    rules:
      # Fires if there were no user messages for 8m at a time that usually has some, and keeps firing until they return, for up to 7d.
      - alert: BotTrafficStopped
        expr: |-
          (
            min_over_time(sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[1h]))[3h:30m] offset 9990m) > 500
            and max_over_time(sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[6h:30m]))[6h:1h]) > 1500
            or min_over_time(sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[1h]))[3h:30m] offset 1350m) > 500
            and sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[6h])) > 1500
          )
          unless (
            min_over_time(sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[1h]))[3h:30m] offset 20070m) < 250
            and sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[1h] offset 8m)) < 500
          )
          unless sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[8m])) > 0
          unless sum by (cluster, namespace, job, bot, channel) (bot_messages_total{sender="user"})
          > sum by (cluster, namespace, job, bot, channel) (bot_messages_total{sender="user"} offset 6m)
          and on (cluster, namespace, job) bot_exporter_ready == 1
          and on (cluster, namespace, job) bot_exporter_ready offset 6m == 1
          unless on (cluster, namespace, job, bot, channel) (
            group without (cluster) (
              count_over_time(ALERTS{alertname="BotTrafficStopped",alertstate="firing",window!="8m",severity="critical"}[8m])
              unless on (cluster) last_over_time(bot_exporter_ready[1d])
            )
            and on (cluster, namespace, job) last_over_time(bot_exporter_ready[1d])
            or ignoring (cluster) count_over_time(ALERTS{alertname="BotTrafficStopped",alertstate="firing",window!="8m",severity="critical"}[8m])
          )
          or group by (cluster, namespace, job, bot, channel) (
            group without (cluster) (
              ALERTS{alertname="BotTrafficStopped",alertstate="firing",window="8m",severity="critical"}
              unless on (cluster) last_over_time(bot_exporter_ready[1d])
            )
            and on (cluster, namespace, job) last_over_time(bot_exporter_ready[1d])
            or ignoring (cluster) ALERTS{alertname="BotTrafficStopped",alertstate="firing",window="8m",severity="critical"}
          )
          unless sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[18m])) > 0
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[7d:2h])) > 0
        for: 1m
        keep_firing_for: 10m
        labels:
          module: traffic
          severity: critical
          window: 8m
        annotations:
          dashboard_url: http://localhost:3000/d/bot-traffic?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing=15m&to=now
          description: 'Either users cannot reach bot {{ $labels.bot }} on {{ $labels.channel }}, or its events are not reaching the exporter.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotTrafficStopped{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotTrafficStopped.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: no user messages for 8 minutes or more{{ if gt $value 1.0 }}, although it usually gets at least {{ $value | printf "%.0f" }} per hour at this time{{ end }}.'
      # Fires if there were no user messages for 50m at a time that usually has some, and keeps firing until they return, for up to 7d.
      - alert: BotTrafficStopped
        expr: |-
          (
            min_over_time(sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[1h]))[3h:30m] offset 9990m) > 50
            and max_over_time(sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[6h:30m]))[6h:1h]) > 150
            or min_over_time(sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[1h]))[3h:30m] offset 1350m) > 50
            and sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[6h])) > 150
          )
          unless (
            min_over_time(sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[1h]))[3h:30m] offset 20070m) < 25
            and sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[1h] offset 50m)) < 50
          )
          unless sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[50m])) > 0
          unless sum by (cluster, namespace, job, bot, channel) (bot_messages_total{sender="user"})
          > sum by (cluster, namespace, job, bot, channel) (bot_messages_total{sender="user"} offset 48m)
          and on (cluster, namespace, job) bot_exporter_ready == 1
          and on (cluster, namespace, job) bot_exporter_ready offset 48m == 1
          unless on (cluster, namespace, job, bot, channel) (
            group without (cluster) (
              count_over_time(ALERTS{alertname="BotTrafficStopped",alertstate="firing",window!="50m",severity="critical"}[50m])
              unless on (cluster) last_over_time(bot_exporter_ready[1d])
            )
            and on (cluster, namespace, job) last_over_time(bot_exporter_ready[1d])
            or ignoring (cluster) count_over_time(ALERTS{alertname="BotTrafficStopped",alertstate="firing",window!="50m",severity="critical"}[50m])
          )
          or group by (cluster, namespace, job, bot, channel) (
            group without (cluster) (
              ALERTS{alertname="BotTrafficStopped",alertstate="firing",window="50m",severity="critical"}
              unless on (cluster) last_over_time(bot_exporter_ready[1d])
            )
            and on (cluster, namespace, job) last_over_time(bot_exporter_ready[1d])
            or ignoring (cluster) ALERTS{alertname="BotTrafficStopped",alertstate="firing",window="50m",severity="critical"}
          )
          unless sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[1h])) > 0
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[7d:2h])) > 0
        for: 1m
        keep_firing_for: 10m
        labels:
          module: traffic
          severity: critical
          window: 50m
        annotations:
          dashboard_url: http://localhost:3000/d/bot-traffic?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing=50m&to=now
          description: 'Either users cannot reach bot {{ $labels.bot }} on {{ $labels.channel }}, or its events are not reaching the exporter.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotTrafficStopped{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotTrafficStopped.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: no user messages for 50 minutes or more{{ if gt $value 1.0 }}, although it usually gets at least {{ $value | printf "%.0f" }} per hour at this time{{ end }}.'
      # Fires if there were no user messages for 3h at a time that usually has some, and keeps firing until they return, for up to 7d.
      - alert: BotTrafficStopped
        expr: |-
          (
            min_over_time(sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[1h]))[3h:30m] offset 9990m) > 15
            or min_over_time(sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[1h]))[3h:30m] offset 1350m) > 15
            and sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[6h])) > 15
          )
          unless sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[3h])) > 0
          unless sum by (cluster, namespace, job, bot, channel) (bot_messages_total{sender="user"})
          > sum by (cluster, namespace, job, bot, channel) (bot_messages_total{sender="user"} offset 178m)
          and on (cluster, namespace, job) bot_exporter_ready == 1
          and on (cluster, namespace, job) bot_exporter_ready offset 178m == 1
          unless on (cluster, namespace, job, bot, channel) (
            group without (cluster) (
              count_over_time(ALERTS{alertname="BotTrafficStopped",alertstate="firing",window!="3h"}[3h])
              unless on (cluster) last_over_time(bot_exporter_ready[1d])
            )
            and on (cluster, namespace, job) last_over_time(bot_exporter_ready[1d])
            or ignoring (cluster) count_over_time(ALERTS{alertname="BotTrafficStopped",alertstate="firing",window!="3h"}[3h])
          )
          or group by (cluster, namespace, job, bot, channel) (
            group without (cluster) (
              ALERTS{alertname="BotTrafficStopped",alertstate="firing",window="3h",severity="warning"}
              unless on (cluster) last_over_time(bot_exporter_ready[1d])
            )
            and on (cluster, namespace, job) last_over_time(bot_exporter_ready[1d])
            or ignoring (cluster) ALERTS{alertname="BotTrafficStopped",alertstate="firing",window="3h",severity="warning"}
          )
          unless sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[70m])) > 0
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[7d:2h])) > 0
        for: 1m
        keep_firing_for: 10m
        labels:
          module: traffic
          severity: warning
          window: 3h
        annotations:
          dashboard_url: http://localhost:3000/d/bot-traffic?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -21600)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing=3h&to=now
          description: 'Either users cannot reach bot {{ $labels.bot }} on {{ $labels.channel }}, or its events are not reaching the exporter.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotTrafficStopped{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotTrafficStopped.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: no user messages for 3 hours or more{{ if gt $value 1.0 }}, although it usually gets at least {{ $value | printf "%.0f" }} per hour at this time{{ end }}.'
      # Fires if there were no user messages for 3d at a time that usually has some, and keeps firing until they return, for up to 7d.
      - alert: BotTrafficStopped
        expr: |-
          count_over_time(
            (
              sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[1d] offset 7d)) > 4
              unless sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[1d])) > 0
            )[5d:1d]
          ) >= 3
          unless sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[3d])) > 0
          unless sum by (cluster, namespace, job, bot, channel) (bot_messages_total{sender="user"})
          > sum by (cluster, namespace, job, bot, channel) (bot_messages_total{sender="user"} offset 4318m)
          and on (cluster, namespace, job) bot_exporter_ready == 1
          and on (cluster, namespace, job) bot_exporter_ready offset 4318m == 1
          unless on (cluster, namespace, job, bot, channel) (
            group without (cluster) (
              count_over_time(ALERTS{alertname="BotTrafficStopped",alertstate="firing",window!="3d"}[4d:1h])
              unless on (cluster) last_over_time(bot_exporter_ready[1d])
            )
            and on (cluster, namespace, job) last_over_time(bot_exporter_ready[1d])
            or ignoring (cluster) count_over_time(ALERTS{alertname="BotTrafficStopped",alertstate="firing",window!="3d"}[4d:1h])
          )
          or group by (cluster, namespace, job, bot, channel) (
            group without (cluster) (
              ALERTS{alertname="BotTrafficStopped",alertstate="firing",window="3d",severity="warning"}
              unless on (cluster) last_over_time(bot_exporter_ready[1d])
            )
            and on (cluster, namespace, job) last_over_time(bot_exporter_ready[1d])
            or ignoring (cluster) ALERTS{alertname="BotTrafficStopped",alertstate="firing",window="3d",severity="warning"}
          )
          unless sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[70m])) > 0
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[7d:2h])) > 0
        for: 1m
        keep_firing_for: 10m
        labels:
          module: traffic
          severity: warning
          window: 3d
        annotations:
          dashboard_url: http://localhost:3000/d/bot-traffic?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -518400)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing=3d&to=now
          description: 'Either users cannot reach bot {{ $labels.bot }} on {{ $labels.channel }}, or its events are not reaching the exporter.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotTrafficStopped{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotTrafficStopped.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: no user messages for 3 days or more{{ if gt $value 1.0 }}, although it got messages on {{ $value }} of the same weekdays a week earlier{{ end }}.'
