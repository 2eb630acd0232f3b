# Generated from the metric definitions; do not edit. To change thresholds, see ../README.md.
groups:
  - name: bot-handover.alerts
    interval: 1m
    rules:
      - alert: BotHandoverRateHigh
        expr: |-
          sum by (job, bot, channel) (increase(bot_handover_chats_total[1h]))
          / sum by (job, bot, channel) (increase(bot_chats_started_total[1h])) > 0.3
          and sum by (job, bot, channel) (increase(bot_chats_started_total[1h])) >= 50
        for: 10m
        keep_firing_for: 10m
        labels:
          module: handover
          severity: warning
          window: 1h
        annotations:
          dashboard_url: http://localhost:3000/d/bot-handover?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: |-
            In the last hour, {{ $value | printf "%.2g" | humanizePercentage }} of chats included a request for a human agent.{{ with query (printf `topk(1, sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="escalated"}[1h]))
            - (sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="escalated"}[1h] offset 1d))
            or 0 * sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="escalated"}[1h]))) > 0)` $labels.bot $labels.channel) }}{{ with . | first | label "topic" }} Compared with yesterday, the number of such chats increased most for the topic "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotHandoverRateHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotHandoverRateHigh.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the chat handover rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last hour (threshold 30%).'
      - alert: BotHandoverRateHigh
        expr: |-
          sum by (job, bot, channel) (increase(bot_handover_chats_total[1d]))
          / sum by (job, bot, channel) (increase(bot_chats_started_total[1d])) > 0.3
          unless sum by (job, bot, channel) (increase(bot_handover_chats_total[6h]))
          / sum by (job, bot, channel) (increase(bot_chats_started_total[6h])) <= 0.3
          and sum by (job, bot, channel) (last_over_time(bot_chats_started_total[1h] offset 1d))
          unless (sum by (job, bot, channel) (increase(bot_handover_chats_total[1h]))
          / sum by (job, bot, channel) (increase(bot_chats_started_total[1h])) <= 0.3
          and sum by (job, bot, channel) (increase(bot_chats_started_total[1h])) >= 12.5)
          and sum by (job, bot, channel) (increase(bot_chats_started_total[1d])) >= 50
        for: 10m
        keep_firing_for: 10m
        labels:
          module: handover
          severity: warning
          window: 1d
        annotations:
          dashboard_url: http://localhost:3000/d/bot-handover?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -172800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: |-
            In the last day, {{ $value | printf "%.2g" | humanizePercentage }} of chats included a request for a human agent. The rate over the last 6 hours shows no recovery.{{ with query (printf `topk(1, sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="escalated"}[1d]))
            - (sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="escalated"}[1d] offset 1d))
            or 0 * sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="escalated"}[1d]))) > 0)` $labels.bot $labels.channel) }}{{ with . | first | label "topic" }} Compared with yesterday, the number of such chats increased most for the topic "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotHandoverRateHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotHandoverRateHigh.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the chat handover rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last day (threshold 30%).'
      - alert: BotHandoverRateHigh
        expr: |-
          sum by (job, bot, channel) (increase(bot_handover_chats_total[30m]))
          / sum by (job, bot, channel) (increase(bot_chats_started_total[30m]))
          > clamp_min(max_over_time(((sum by (job, bot, channel) (increase(bot_handover_chats_total[2h:5m])) + 3.8)
          / (sum by (job, bot, channel) (increase(bot_chats_started_total[2h:5m])) + 20)
          and group by (job, bot, channel) (bot_chats_started_total offset 150m))[150m:30m] offset 166h)
          or 0.19 * group by (job, bot, channel) (bot_chats_started_total), 0.03)
          * (1.6 + 40 / (sum by (job, bot, channel) (increase(bot_handover_chats_total[30m])) >= 5))
        for: 1m
        keep_firing_for: 10m
        labels:
          baseline: usual
          module: handover
          severity: warning
          window: 30m
        annotations:
          dashboard_url: http://localhost:3000/d/bot-handover?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: |-
            In the last 30 minutes, {{ $value | printf "%.2g" | humanizePercentage }} of chats included a request for a human agent.{{ with query (printf `topk(1, sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="escalated"}[30m]))
            - (sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="escalated"}[30m] offset 1d))
            or 0 * sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="escalated"}[30m]))) > 0)` $labels.bot $labels.channel) }}{{ with . | first | label "topic" }} Compared with yesterday, the number of such chats increased most for the topic "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotHandoverRateHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotHandoverRateHigh.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the chat handover rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last 30 minutes, which is unusually high.'
      - alert: BotHandoverRateHigh
        expr: |-
          sum by (job, bot, channel) (increase(bot_handover_chats_total[3h]))
          / sum by (job, bot, channel) (increase(bot_chats_started_total[3h]))
          > clamp_min(max_over_time(((sum by (job, bot, channel) (increase(bot_handover_chats_total[6h:15m])) + 3.8)
          / (sum by (job, bot, channel) (increase(bot_chats_started_total[6h:15m])) + 20)
          and group by (job, bot, channel) (bot_chats_started_total offset 9h))[5h:1h] offset 164h)
          or 0.19 * group by (job, bot, channel) (bot_chats_started_total), 0.03)
          * (1.6 + 32 / (sum by (job, bot, channel) (increase(bot_handover_chats_total[3h])) >= 5))
        for: 1m
        keep_firing_for: 1h
        labels:
          baseline: usual
          module: handover
          severity: warning
          window: 3h
        annotations:
          dashboard_url: http://localhost:3000/d/bot-handover?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -21600)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: |-
            In the last 3 hours, {{ $value | printf "%.2g" | humanizePercentage }} of chats included a request for a human agent.{{ with query (printf `topk(1, sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="escalated"}[3h]))
            - (sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="escalated"}[3h] offset 1d))
            or 0 * sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="escalated"}[3h]))) > 0)` $labels.bot $labels.channel) }}{{ with . | first | label "topic" }} Compared with yesterday, the number of such chats increased most for the topic "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotHandoverRateHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotHandoverRateHigh.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the chat handover rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last 3 hours, which is unusually high.'
      - alert: BotHandoverRateHigh
        expr: |-
          sum by (job, bot, channel) (increase(bot_handover_chats_total[1d]))
          / (sum by (job, bot, channel) (increase(bot_chats_started_total[1d])) < 2000)
          > clamp_min(max_over_time(((sum by (job, bot, channel) (increase(bot_handover_chats_total[2d:2h])) + 3.8)
          / (sum by (job, bot, channel) (increase(bot_chats_started_total[2d:2h])) + 20)
          and group by (job, bot, channel) (bot_chats_started_total offset 3d))[30h:6h] offset 6d)
          or 0.19 * group by (job, bot, channel) (bot_chats_started_total offset 1d), 0.03)
          * (1.6 + 24 / (sum by (job, bot, channel) (increase(bot_handover_chats_total[1d])) >= 5))
        for: 1m
        keep_firing_for: 4h
        labels:
          baseline: usual
          module: handover
          severity: warning
          window: 1d
        annotations:
          dashboard_url: http://localhost:3000/d/bot-handover?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -172800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: |-
            In the last day, {{ $value | printf "%.2g" | humanizePercentage }} of chats included a request for a human agent.{{ with query (printf `topk(1, sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="escalated"}[1d]))
            - (sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="escalated"}[1d] offset 1d))
            or 0 * sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="escalated"}[1d]))) > 0)` $labels.bot $labels.channel) }}{{ with . | first | label "topic" }} Compared with yesterday, the number of such chats increased most for the topic "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotHandoverRateHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotHandoverRateHigh.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the chat handover rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last day, which is unusually high.'
      - alert: BotHandoverRateHigh
        expr: |-
          group by (job, bot, channel) (ALERTS{alertname="BotHandoverRateHigh",alertstate="firing",window!="now"})
          or group by (job, bot, channel) (ALERTS{alertname="BotHandoverRateHigh",window="now"})
          and sum by (job, bot, channel) (increase(bot_handover_chats_total[3h]))
          / sum by (job, bot, channel) (increase(bot_chats_started_total[3h]))
          > 1.3 * clamp_min(sum by (job, bot, channel) (increase(bot_handover_chats_total[6h] offset 165h))
          / sum by (job, bot, channel) (increase(bot_chats_started_total[6h] offset 165h)), 0.03)
        keep_firing_for: 10m
        labels:
          module: handover
          severity: warning
          window: now
        annotations:
          dashboard_url: http://localhost:3000/d/bot-handover?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query (printf `ALERTS{job=%[1]q,bot=%[2]q,channel=%[3]q,alertname="BotHandoverRateHigh",alertstate="firing",window!="now"}` $labels.job $labels.bot $labels.channel) }}{{ $window := . | first | label "window" }}{{ with query (printf "1000 * (time() - clamp_min(vector(2 * %f), 10800))" (parseDuration $window)) }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ else }}{{ with query "1000 * vector(time() + -86400)" }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ end }}&to=now
          description: |-
            Users ask for a human agent in a high percentage of chats.{{ with query (printf `sum(increase(bot_handover_chats_total{job=%[1]q,bot=%[2]q,channel=%[3]q}[7d:1h] offset 1d))
            / (sum(increase(bot_chats_started_total{job=%[1]q,bot=%[2]q,channel=%[3]q}[7d:1h] offset 1d)) > 0)` $labels.job $labels.bot $labels.channel) }} In the previous week, the value was {{ . | first | value | printf "%.2g" | humanizePercentage }}.{{ end }}{{ with query (printf `topk(1, sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="escalated"}[3h]))
            - (sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="escalated"}[3h] offset 1d))
            or 0 * sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="escalated"}[3h]))) > 0)` $labels.bot $labels.channel) }}{{ with . | first | label "topic" }} Compared with yesterday, the number of such chats increased most for the topic "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotHandoverRateHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotHandoverRateHigh.md
          summary: |-
            Bot {{ $labels.bot }} on {{ $labels.channel }}: the chat handover rate is too high{{ with query (printf `ALERTS{job=%[1]q,bot=%[2]q,channel=%[3]q,alertname="BotHandoverRateHigh",alertstate="firing",window!="now"}` $labels.job $labels.bot $labels.channel) }}{{ $window := . | first | label "window" }}{{ with query (printf `sum(increase(bot_handover_chats_total{job=%[1]q,bot=%[2]q,channel=%[3]q}[%[4]s]))
            / (sum(increase(bot_chats_started_total{job=%[1]q,bot=%[2]q,channel=%[3]q}[%[4]s])) > 0)` $labels.job $labels.bot $labels.channel $window) }}: {{ . | first | value | printf "%.2g" | humanizePercentage }} in the last {{ $window }}{{ end }}{{ end }}.
      - alert: BotHandoverFell
        expr: |-
          sum by (job, bot, channel) (increase(bot_handover_chats_total[2h]))
          < 0.33 * (sum by (job, bot, channel) (increase(bot_handover_chats_total[2h] offset 1d))
          / sum by (job, bot, channel) (increase(bot_chats_started_total[2h] offset 1d))
          * sum by (job, bot, channel) (increase(bot_chats_started_total[2h])) >= 20)
          unless sum by (job, bot, channel) (increase(bot_handover_chats_total[2h]))
          >= 0.33 * (sum by (job, bot, channel) (increase(bot_handover_chats_total[2h] offset 7d))
          / sum by (job, bot, channel) (increase(bot_chats_started_total[2h] offset 7d))
          * sum by (job, bot, channel) (increase(bot_chats_started_total[2h])))
          and sum by (job, bot, channel) (increase(bot_handover_chats_total[2h] offset 1d)) >= 20
        for: 15m
        keep_firing_for: 10m
        labels:
          module: handover
          severity: warning
        annotations:
          dashboard_url: http://localhost:3000/d/bot-handover?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -14400)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'Users of bot {{ $labels.bot }} on {{ $labels.channel }} may be unable to ask for a human agent. The expected number is the number of chats in the last 2 hours, multiplied by the chat handover rate at the same time yesterday. To find out what the affected chats have in common, run: bot-exporter why BotHandoverFell{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotHandoverFell.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the number of chats with a handover request fell to {{ $value | printf "%.0f" }} in the last 2 hours, less than 33% of the expected number.'
      - alert: BotHandoverWaitLong
        expr: |-
          histogram_quantile(0.75, sum by (job, bot, channel, le) (increase(bot_handover_wait_seconds_bucket[1h]))) > 300
          and sum by (job, bot, channel) (increase(bot_handover_wait_seconds_count[1h])) >= 20
        for: 20m
        keep_firing_for: 10m
        labels:
          module: handover
          severity: warning
        annotations:
          dashboard_url: http://localhost:3000/d/bot-handover?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'Users are waiting too long for a human agent. In the last hour, the handover wait time was longer than {{ $value | humanizeDuration }} for about 25% of accepted handover requests. To find out what the affected chats have in common, run: bot-exporter why BotHandoverWaitLong{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotHandoverWaitLong.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the p75 handover wait time was {{ $value | humanizeDuration }} in the last hour (threshold 5 minutes).'
      - alert: BotHandoverWaitLong
        expr: |-
          max by (job, bot, channel) (bot_handover_oldest_recent_wait_seconds) > 600
          and sum by (job, bot, channel) (increase(bot_handover_requests_total{via="takeover"}[30m])) >= 5
          and sum by (job, bot, channel) (increase(bot_handover_wait_seconds_count[30m])) == 0
          and sum by (job, bot, channel) (increase(bot_handover_wait_seconds_count[6h])) > 0
          and min_over_time(sum by (job, bot, channel) (increase(bot_handover_wait_seconds_count[30m]))[3h:30m] offset 1350m) >= 5
          unless min_over_time(sum by (job, bot, channel) (increase(bot_handover_wait_seconds_count[30m]))[3h:30m] offset 9990m) == 0
        for: 2m
        keep_firing_for: 10m
        labels:
          module: handover
          severity: warning
          window: now
        annotations:
          dashboard_url: http://localhost:3000/d/bot-handover?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'No human agent has accepted a handover request from bot {{ $labels.bot }} on {{ $labels.channel }} in the last 30 minutes, although human agents are usually on duty at this time. To find out what the affected chats have in common, run: bot-exporter why BotHandoverWaitLong{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotHandoverWaitLong.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: a user has been waiting {{ $value | humanizeDuration }} for a human agent (threshold 10 minutes).'
      - alert: BotHandoverUnanswered
        expr: |-
          sum by (job, bot, channel) (increase(bot_handover_unanswered_total[1d]))
          / (sum by (job, bot, channel) (increase(bot_handover_wait_seconds_count[1d]))
          + sum by (job, bot, channel) (increase(bot_handover_unanswered_total[1d]))) > 0.5
          unless sum by (job, bot, channel) (increase(bot_handover_unanswered_total[6h]))
          / (sum by (job, bot, channel) (increase(bot_handover_wait_seconds_count[6h]))
          + sum by (job, bot, channel) (increase(bot_handover_unanswered_total[6h]))) <= 0.5
          and sum by (job, bot, channel) (last_over_time(bot_handover_wait_seconds_count[1h] offset 1d))
          and sum by (job, bot, channel) (increase(bot_handover_wait_seconds_count[1d]))
          + sum by (job, bot, channel) (increase(bot_handover_unanswered_total[1d])) >= 50
        for: 15m
        keep_firing_for: 10m
        labels:
          module: handover
          severity: warning
          window: 1d
        annotations:
          dashboard_url: http://localhost:3000/d/bot-handover?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -172800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'In the last day, {{ $value | printf "%.2g" | humanizePercentage }} of handover requests were missed, which means that the chat closed before a human agent joined. The rate over the last 6 hours shows no recovery. To find out what the affected chats have in common, run: bot-exporter why BotHandoverUnanswered{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotHandoverUnanswered.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the missed handover rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last day (threshold 50%).'
