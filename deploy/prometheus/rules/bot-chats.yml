# Generated from the metric definitions; do not edit. To change thresholds, see ../README.md.
groups:
  - name: bot-chats.alerts
    interval: 1m
    rules:
      - alert: BotSilent
        expr: |-
          sum by (job, bot, channel) (increase(bot_messages_total{sender="user"}[10m])) >= 20
          and sum by (job, bot, channel) (increase(bot_chats_started_total[10m])) >= 3
          and sum by (job, bot, channel) (increase(bot_response_seconds_count{sender="bot"}[10m])) == 0
          and sum by (job, bot, channel) (increase(bot_response_seconds_count{sender="bot"}[1d])) > 0
        keep_firing_for: 10m
        labels:
          module: chats
          severity: critical
          window: 10m
        annotations:
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'In the last 10 minutes, users started new chats with bot {{ $labels.bot }} on {{ $labels.channel }}, but the bot did not respond to any message. The threshold is 20 user messages. To find out what the affected chats have in common, run: bot-exporter why BotSilent{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSilent.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: no responses for 10 minutes, although users sent {{ $value | printf "%.0f" }} messages.'
      - alert: BotSilent
        expr: |-
          sum by (job, bot, channel) (increase(bot_messages_total{sender="user"}[45m])) >= 15
          and sum by (job, bot, channel) (increase(bot_chats_started_total[45m])) >= 3
          and sum by (job, bot, channel) (increase(bot_response_seconds_count{sender="bot"}[45m])) == 0
          and sum by (job, bot, channel) (increase(bot_response_seconds_count{sender="bot"}[1d])) > 0
        keep_firing_for: 10m
        labels:
          module: chats
          severity: critical
          window: 45m
        annotations:
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'In the last 45 minutes, users started new chats with bot {{ $labels.bot }} on {{ $labels.channel }}, but the bot did not respond to any message. The threshold is 15 user messages. To find out what the affected chats have in common, run: bot-exporter why BotSilent{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSilent.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: no responses for 45 minutes, although users sent {{ $value | printf "%.0f" }} messages.'
      - alert: BotSilent
        expr: |-
          sum by (job, bot, channel) (increase(bot_messages_total{sender="user"}[1d])) >= 5
          and sum by (job, bot, channel) (increase(bot_chats_started_total[1d])) >= 1
          and sum by (job, bot, channel) (increase(bot_response_seconds_count{sender="bot"}[1d])) == 0
          and sum by (job, bot, channel) (increase(bot_response_seconds_count{sender="bot"}[7d])) > 0
        keep_firing_for: 10m
        labels:
          module: chats
          severity: warning
          window: 1d
        annotations:
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -172800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'In the last day, users started new chats with bot {{ $labels.bot }} on {{ $labels.channel }}, but the bot did not respond to any message. The threshold is 5 user messages. To find out what the affected chats have in common, run: bot-exporter why BotSilent{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSilent.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: no responses for 1 day, although users sent {{ $value | printf "%.0f" }} messages.'
      - alert: BotAnswersSlow
        expr: |-
          histogram_quantile(0.9, sum by (job, bot, channel, le) (increase(bot_response_seconds_bucket{sender="bot"}[10m]))) > 10
          and sum by (job, bot, channel) (increase(bot_response_seconds_count{sender="bot"}[10m])) >= 30
        for: 15m
        keep_firing_for: 10m
        labels:
          module: chats
          severity: warning
        annotations:
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'Users are waiting too long for the bot to respond. In the last 10 minutes, the response time was longer than {{ $value | humanizeDuration }} for about 10% of responses. To find out what the affected chats have in common, run: bot-exporter why BotAnswersSlow{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotAnswersSlow.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the p90 response time was {{ $value | humanizeDuration }} in the last 10 minutes (threshold 10 seconds).'
      - alert: BotFallbackRateHigh
        expr: |-
          sum by (job, bot, channel) (increase(bot_fallbacks_total[1h]))
          / sum by (job, bot, channel) (increase(bot_messages_total{sender="bot"}[1h])) > 0.2
          and sum by (job, bot, channel) (increase(bot_messages_total{sender="bot"}[1h])) >= 100
        for: 10m
        keep_firing_for: 10m
        labels:
          module: chats
          severity: warning
          window: 1h
        annotations:
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'In the last hour, {{ $value | printf "%.2g" | humanizePercentage }} of bot messages were fallbacks, which the bot sends when it does not understand the user. To find out what the affected chats have in common, run: bot-exporter why BotFallbackRateHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotFallbackRateHigh.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the fallback rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last hour (threshold 20%).'
      - alert: BotFallbackRateHigh
        expr: |-
          sum by (job, bot, channel) (increase(bot_fallbacks_total[30m]))
          / sum by (job, bot, channel) (increase(bot_messages_total{sender="bot"}[30m]))
          > clamp_min(max_over_time(((sum by (job, bot, channel) (increase(bot_fallbacks_total[2h:5m])) + 2.6)
          / (sum by (job, bot, channel) (increase(bot_messages_total{sender="bot"}[2h:5m])) + 20)
          and group by (job, bot, channel) (bot_messages_total offset 150m))[150m:30m] offset 166h)
          or 0.13 * group by (job, bot, channel) (bot_messages_total), 0.03)
          * (1.6 + 40 / (sum by (job, bot, channel) (increase(bot_fallbacks_total[30m])) >= 5))
        for: 1m
        keep_firing_for: 10m
        labels:
          baseline: usual
          module: chats
          severity: warning
          window: 30m
        annotations:
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'In the last 30 minutes, {{ $value | printf "%.2g" | humanizePercentage }} of bot messages were fallbacks, which the bot sends when it does not understand the user. To find out what the affected chats have in common, run: bot-exporter why BotFallbackRateHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotFallbackRateHigh.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the fallback rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last 30 minutes, which is unusually high.'
      - alert: BotFallbackRateHigh
        expr: |-
          sum by (job, bot, channel) (increase(bot_fallbacks_total[3h]))
          / sum by (job, bot, channel) (increase(bot_messages_total{sender="bot"}[3h]))
          > clamp_min(max_over_time(((sum by (job, bot, channel) (increase(bot_fallbacks_total[6h:15m])) + 2.6)
          / (sum by (job, bot, channel) (increase(bot_messages_total{sender="bot"}[6h:15m])) + 20)
          and group by (job, bot, channel) (bot_messages_total offset 9h))[5h:1h] offset 164h)
          or 0.13 * group by (job, bot, channel) (bot_messages_total), 0.03)
          * (1.6 + 32 / (sum by (job, bot, channel) (increase(bot_fallbacks_total[3h])) >= 5))
        for: 1m
        keep_firing_for: 1h
        labels:
          baseline: usual
          module: chats
          severity: warning
          window: 3h
        annotations:
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -21600)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'In the last 3 hours, {{ $value | printf "%.2g" | humanizePercentage }} of bot messages were fallbacks, which the bot sends when it does not understand the user. To find out what the affected chats have in common, run: bot-exporter why BotFallbackRateHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotFallbackRateHigh.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the fallback rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last 3 hours, which is unusually high.'
      - alert: BotFallbackRateHigh
        expr: |-
          sum by (job, bot, channel) (increase(bot_fallbacks_total[1d]))
          / (sum by (job, bot, channel) (increase(bot_messages_total{sender="bot"}[1d])) < 2000)
          > clamp_min(max_over_time(((sum by (job, bot, channel) (increase(bot_fallbacks_total[2d:2h])) + 2.6)
          / (sum by (job, bot, channel) (increase(bot_messages_total{sender="bot"}[2d:2h])) + 20)
          and group by (job, bot, channel) (bot_messages_total offset 3d))[30h:6h] offset 6d)
          or 0.13 * group by (job, bot, channel) (bot_messages_total offset 1d), 0.03)
          * (1.6 + 24 / (sum by (job, bot, channel) (increase(bot_fallbacks_total[1d])) >= 5))
        for: 1m
        keep_firing_for: 4h
        labels:
          baseline: usual
          module: chats
          severity: warning
          window: 1d
        annotations:
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -172800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'In the last day, {{ $value | printf "%.2g" | humanizePercentage }} of bot messages were fallbacks, which the bot sends when it does not understand the user. To find out what the affected chats have in common, run: bot-exporter why BotFallbackRateHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotFallbackRateHigh.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the fallback rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last day, which is unusually high.'
      - alert: BotFallbackRateHigh
        expr: |-
          group by (job, bot, channel) (ALERTS{alertname="BotFallbackRateHigh",alertstate="firing",window!="now"})
          or group by (job, bot, channel) (ALERTS{alertname="BotFallbackRateHigh",window="now"})
          and sum by (job, bot, channel) (increase(bot_fallbacks_total[3h]))
          / sum by (job, bot, channel) (increase(bot_messages_total{sender="bot"}[3h]))
          > 1.3 * clamp_min(sum by (job, bot, channel) (increase(bot_fallbacks_total[6h] offset 165h))
          / sum by (job, bot, channel) (increase(bot_messages_total{sender="bot"}[6h] offset 165h)), 0.03)
        keep_firing_for: 10m
        labels:
          module: chats
          severity: warning
          window: now
        annotations:
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query (printf `ALERTS{job=%[1]q,bot=%[2]q,channel=%[3]q,alertname="BotFallbackRateHigh",alertstate="firing",window!="now"}` $labels.job $labels.bot $labels.channel) }}{{ $window := . | first | label "window" }}{{ with query (printf "1000 * (time() - clamp_min(vector(2 * %f), 10800))" (parseDuration $window)) }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ else }}{{ with query "1000 * vector(time() + -86400)" }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ end }}&to=now
          description: |-
            A high percentage of the bot's messages are fallbacks, which the bot sends when it does not understand the user.{{ with query (printf `sum(increase(bot_fallbacks_total{job=%[1]q,bot=%[2]q,channel=%[3]q}[7d:1h] offset 1d))
            / (sum(increase(bot_messages_total{job=%[1]q,bot=%[2]q,channel=%[3]q,sender="bot"}[7d:1h] offset 1d)) > 0)` $labels.job $labels.bot $labels.channel) }} In the previous week, the value was {{ . | first | value | printf "%.2g" | humanizePercentage }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotFallbackRateHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotFallbackRateHigh.md
          summary: |-
            Bot {{ $labels.bot }} on {{ $labels.channel }}: the fallback rate is too high{{ with query (printf `ALERTS{job=%[1]q,bot=%[2]q,channel=%[3]q,alertname="BotFallbackRateHigh",alertstate="firing",window!="now"}` $labels.job $labels.bot $labels.channel) }}{{ $window := . | first | label "window" }}{{ with query (printf `sum(increase(bot_fallbacks_total{job=%[1]q,bot=%[2]q,channel=%[3]q}[%[4]s]))
            / (sum(increase(bot_messages_total{job=%[1]q,bot=%[2]q,channel=%[3]q,sender="bot"}[%[4]s])) > 0)` $labels.job $labels.bot $labels.channel $window) }}: {{ . | first | value | printf "%.2g" | humanizePercentage }} in the last {{ $window }}{{ end }}{{ end }}.
      - alert: BotChatsAbandoned
        expr: |-
          sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome="abandoned"}[6h]))
          / sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome!="unengaged"}[6h])) > 0.3
          and sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome="abandoned"}[90m]))
          / sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome!="unengaged"}[90m])) > 0.3
          and sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome!="unengaged"}[90m])) >= 15
          and sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome!="unengaged"}[6h])) >= 60
        for: 15m
        keep_firing_for: 10m
        labels:
          module: chats
          severity: warning
          window: 6h
        annotations:
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -43200)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: |-
            In the last 6 hours, {{ $value | printf "%.2g" | humanizePercentage }} of engaged chats ended with an unanswered user message or with a fallback. The rate over the last 90 minutes shows no recovery.{{ with query (printf `topk(1, sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="abandoned"}[6h]))
            - (sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="abandoned"}[6h] offset 1d))
            or 0 * sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="abandoned"}[6h]))) > 0)` $labels.bot $labels.channel) }}{{ with . | first | label "topic" }} Compared with yesterday, the number of such chats increased most for the topic "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotChatsAbandoned{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotChatsAbandoned.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the abandonment rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last 6 hours (threshold 30%).'
      - alert: BotChatsAbandoned
        expr: |-
          sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome="abandoned"}[30m]))
          / sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome!="unengaged"}[30m]))
          > clamp_min(max_over_time(((sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome="abandoned"}[2h:5m])) + 3.8)
          / (sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome!="unengaged"}[2h:5m])) + 20)
          and group by (job, bot, channel) (bot_chats_outcome_total offset 150m))[150m:30m] offset 166h)
          or 0.19 * group by (job, bot, channel) (bot_chats_outcome_total), 0.03)
          * (1.6 + 40 / (sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome="abandoned"}[30m])) >= 5))
        for: 1m
        keep_firing_for: 10m
        labels:
          baseline: usual
          module: chats
          severity: warning
          window: 30m
        annotations:
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: |-
            In the last 30 minutes, {{ $value | printf "%.2g" | humanizePercentage }} of engaged chats ended with an unanswered user message or with a fallback.{{ with query (printf `topk(1, sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="abandoned"}[30m]))
            - (sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="abandoned"}[30m] offset 1d))
            or 0 * sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="abandoned"}[30m]))) > 0)` $labels.bot $labels.channel) }}{{ with . | first | label "topic" }} Compared with yesterday, the number of such chats increased most for the topic "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotChatsAbandoned{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotChatsAbandoned.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the abandonment rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last 30 minutes, which is unusually high.'
      - alert: BotChatsAbandoned
        expr: |-
          sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome="abandoned"}[3h]))
          / sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome!="unengaged"}[3h]))
          > clamp_min(max_over_time(((sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome="abandoned"}[6h:15m])) + 3.8)
          / (sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome!="unengaged"}[6h:15m])) + 20)
          and group by (job, bot, channel) (bot_chats_outcome_total offset 9h))[5h:1h] offset 164h)
          or 0.19 * group by (job, bot, channel) (bot_chats_outcome_total), 0.03)
          * (1.6 + 32 / (sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome="abandoned"}[3h])) >= 5))
        for: 1m
        keep_firing_for: 1h
        labels:
          baseline: usual
          module: chats
          severity: warning
          window: 3h
        annotations:
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -21600)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: |-
            In the last 3 hours, {{ $value | printf "%.2g" | humanizePercentage }} of engaged chats ended with an unanswered user message or with a fallback.{{ with query (printf `topk(1, sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="abandoned"}[3h]))
            - (sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="abandoned"}[3h] offset 1d))
            or 0 * sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="abandoned"}[3h]))) > 0)` $labels.bot $labels.channel) }}{{ with . | first | label "topic" }} Compared with yesterday, the number of such chats increased most for the topic "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotChatsAbandoned{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotChatsAbandoned.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the abandonment rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last 3 hours, which is unusually high.'
      - alert: BotChatsAbandoned
        expr: |-
          sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome="abandoned"}[1d]))
          / (sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome!="unengaged"}[1d])) < 2000)
          > clamp_min(max_over_time(((sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome="abandoned"}[2d:2h])) + 3.8)
          / (sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome!="unengaged"}[2d:2h])) + 20)
          and group by (job, bot, channel) (bot_chats_outcome_total offset 3d))[30h:6h] offset 6d)
          or 0.19 * group by (job, bot, channel) (bot_chats_outcome_total offset 1d), 0.03)
          * (1.6 + 24 / (sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome="abandoned"}[1d])) >= 5))
        for: 1m
        keep_firing_for: 4h
        labels:
          baseline: usual
          module: chats
          severity: warning
          window: 1d
        annotations:
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -172800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: |-
            In the last day, {{ $value | printf "%.2g" | humanizePercentage }} of engaged chats ended with an unanswered user message or with a fallback.{{ with query (printf `topk(1, sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="abandoned"}[1d]))
            - (sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="abandoned"}[1d] offset 1d))
            or 0 * sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="abandoned"}[1d]))) > 0)` $labels.bot $labels.channel) }}{{ with . | first | label "topic" }} Compared with yesterday, the number of such chats increased most for the topic "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotChatsAbandoned{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotChatsAbandoned.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the abandonment rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last day, which is unusually high.'
      - alert: BotChatsAbandoned
        expr: |-
          group by (job, bot, channel) (ALERTS{alertname="BotChatsAbandoned",alertstate="firing",window!="now"})
          or group by (job, bot, channel) (ALERTS{alertname="BotChatsAbandoned",window="now"})
          and sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome="abandoned"}[3h]))
          / sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome!="unengaged"}[3h]))
          > 1.3 * clamp_min(sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome="abandoned"}[6h] offset 165h))
          / sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome!="unengaged"}[6h] offset 165h)), 0.03)
        keep_firing_for: 10m
        labels:
          module: chats
          severity: warning
          window: now
        annotations:
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query (printf `ALERTS{job=%[1]q,bot=%[2]q,channel=%[3]q,alertname="BotChatsAbandoned",alertstate="firing",window!="now"}` $labels.job $labels.bot $labels.channel) }}{{ $window := . | first | label "window" }}{{ with query (printf "1000 * (time() - clamp_min(vector(2 * %f), 10800))" (parseDuration $window)) }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ else }}{{ with query "1000 * vector(time() + -86400)" }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ end }}&to=now
          description: |-
            A high percentage of chats end with an unanswered user message, or right after the bot failed to understand the user. Only engaged chats (chats with a user message or a handover) are included.{{ with query (printf `sum(increase(bot_chats_outcome_total{job=%[1]q,bot=%[2]q,channel=%[3]q,outcome="abandoned"}[7d:1h] offset 1d))
            / (sum(increase(bot_chats_outcome_total{job=%[1]q,bot=%[2]q,channel=%[3]q,outcome!="unengaged"}[7d:1h] offset 1d)) > 0)` $labels.job $labels.bot $labels.channel) }} In the previous week, the value was {{ . | first | value | printf "%.2g" | humanizePercentage }}.{{ end }}{{ with query (printf `topk(1, sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="abandoned"}[3h]))
            - (sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="abandoned"}[3h] offset 1d))
            or 0 * sum by (topic) (increase(bot_topic_chats_total{bot=%[1]q,channel=%[2]q,outcome="abandoned"}[3h]))) > 0)` $labels.bot $labels.channel) }}{{ with . | first | label "topic" }} Compared with yesterday, the number of such chats increased most for the topic "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotChatsAbandoned{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotChatsAbandoned.md
          summary: |-
            Bot {{ $labels.bot }} on {{ $labels.channel }}: the abandonment rate is too high{{ with query (printf `ALERTS{job=%[1]q,bot=%[2]q,channel=%[3]q,alertname="BotChatsAbandoned",alertstate="firing",window!="now"}` $labels.job $labels.bot $labels.channel) }}{{ $window := . | first | label "window" }}{{ with query (printf `sum(increase(bot_chats_outcome_total{job=%[1]q,bot=%[2]q,channel=%[3]q,outcome="abandoned"}[%[4]s]))
            / (sum(increase(bot_chats_outcome_total{job=%[1]q,bot=%[2]q,channel=%[3]q,outcome!="unengaged"}[%[4]s])) > 0)` $labels.job $labels.bot $labels.channel $window) }}: {{ . | first | value | printf "%.2g" | humanizePercentage }} in the last {{ $window }}{{ end }}{{ end }}.
