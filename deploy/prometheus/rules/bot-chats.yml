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
