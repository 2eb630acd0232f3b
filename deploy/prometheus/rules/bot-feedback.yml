# Generated from the metric definitions; do not edit. To change thresholds, see ../README.md.
groups:
  - name: bot-feedback.alerts
    interval: 1m
    rules:
      - alert: BotNegativeFeedbackHigh
        expr: |-
          sum by (job, bot, channel) (delta(bot_feedback_ratings{rating="negative"}[1d]))
          / sum by (job, bot, channel) (delta(bot_feedback_ratings{rating=~"positive|negative"}[1d])) > 0.4
          unless sum by (job, bot, channel) (delta(bot_feedback_ratings{rating="negative"}[6h]))
          / sum by (job, bot, channel) (delta(bot_feedback_ratings{rating=~"positive|negative"}[6h])) <= 0.4
          and sum by (job, bot, channel) (last_over_time(bot_feedback_ratings{rating=~"positive|negative"}[1h] offset 1d))
          and sum by (job, bot, channel) (delta(bot_feedback_ratings{rating=~"positive|negative"}[1d])) >= 100
        for: 30m
        keep_firing_for: 10m
        labels:
          module: feedback
          severity: warning
          window: 1d
        annotations:
          dashboard_url: http://localhost:3000/d/bot-feedback?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -172800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'In the last day, {{ $value | printf "%.2g" | humanizePercentage }} of feedback ratings were negative (thumbs down). The rate over the last 6 hours shows no recovery. To find out what the affected chats have in common, run: bot-exporter why BotNegativeFeedbackHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotNegativeFeedbackHigh.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the negative feedback rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last day (threshold 40%).'
      - alert: BotNegativeFeedbackHigh
        expr: |-
          sum by (job, bot, channel) (increase(bot_feedback_total{rating="negative"}[30m]))
          / sum by (job, bot, channel) (increase(bot_feedback_total{rating=~"positive|negative"}[30m]))
          > clamp_min(max_over_time(((sum by (job, bot, channel) (increase(bot_feedback_total{rating="negative"}[2h:5m])) + 5)
          / (sum by (job, bot, channel) (increase(bot_feedback_total{rating=~"positive|negative"}[2h:5m])) + 20)
          and group by (job, bot, channel) (bot_feedback_total offset 150m))[150m:30m] offset 166h)
          or 0.25 * group by (job, bot, channel) (bot_feedback_total), 0.03)
          * (1.6 + 40 / (sum by (job, bot, channel) (increase(bot_feedback_total{rating="negative"}[30m])) >= 5))
        for: 1m
        keep_firing_for: 10m
        labels:
          baseline: usual
          module: feedback
          severity: warning
          window: 30m
        annotations:
          dashboard_url: http://localhost:3000/d/bot-feedback?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'In the last 30 minutes, {{ $value | printf "%.2g" | humanizePercentage }} of feedback ratings were negative (thumbs down). To find out what the affected chats have in common, run: bot-exporter why BotNegativeFeedbackHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotNegativeFeedbackHigh.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the negative feedback rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last 30 minutes, which is unusually high.'
      - alert: BotNegativeFeedbackHigh
        expr: |-
          sum by (job, bot, channel) (increase(bot_feedback_total{rating="negative"}[3h]))
          / sum by (job, bot, channel) (increase(bot_feedback_total{rating=~"positive|negative"}[3h]))
          > clamp_min(max_over_time(((sum by (job, bot, channel) (increase(bot_feedback_total{rating="negative"}[6h:15m])) + 5)
          / (sum by (job, bot, channel) (increase(bot_feedback_total{rating=~"positive|negative"}[6h:15m])) + 20)
          and group by (job, bot, channel) (bot_feedback_total offset 9h))[5h:1h] offset 164h)
          or 0.25 * group by (job, bot, channel) (bot_feedback_total), 0.03)
          * (1.6 + 32 / (sum by (job, bot, channel) (increase(bot_feedback_total{rating="negative"}[3h])) >= 5))
        for: 1m
        keep_firing_for: 1h
        labels:
          baseline: usual
          module: feedback
          severity: warning
          window: 3h
        annotations:
          dashboard_url: http://localhost:3000/d/bot-feedback?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -21600)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'In the last 3 hours, {{ $value | printf "%.2g" | humanizePercentage }} of feedback ratings were negative (thumbs down). To find out what the affected chats have in common, run: bot-exporter why BotNegativeFeedbackHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotNegativeFeedbackHigh.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the negative feedback rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last 3 hours, which is unusually high.'
      - alert: BotNegativeFeedbackHigh
        expr: |-
          sum by (job, bot, channel) (increase(bot_feedback_total{rating="negative"}[1d]))
          / (sum by (job, bot, channel) (increase(bot_feedback_total{rating=~"positive|negative"}[1d])) < 2000)
          > clamp_min(max_over_time(((sum by (job, bot, channel) (increase(bot_feedback_total{rating="negative"}[2d:2h])) + 5)
          / (sum by (job, bot, channel) (increase(bot_feedback_total{rating=~"positive|negative"}[2d:2h])) + 20)
          and group by (job, bot, channel) (bot_feedback_total offset 3d))[30h:6h] offset 6d)
          or 0.25 * group by (job, bot, channel) (bot_feedback_total offset 1d), 0.03)
          * (1.6 + 24 / (sum by (job, bot, channel) (increase(bot_feedback_total{rating="negative"}[1d])) >= 5))
        for: 1m
        keep_firing_for: 4h
        labels:
          baseline: usual
          module: feedback
          severity: warning
          window: 1d
        annotations:
          dashboard_url: http://localhost:3000/d/bot-feedback?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -172800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'In the last day, {{ $value | printf "%.2g" | humanizePercentage }} of feedback ratings were negative (thumbs down). To find out what the affected chats have in common, run: bot-exporter why BotNegativeFeedbackHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotNegativeFeedbackHigh.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the negative feedback rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last day, which is unusually high.'
      - alert: BotNegativeFeedbackHigh
        expr: |-
          group by (job, bot, channel) (ALERTS{alertname="BotNegativeFeedbackHigh",alertstate="firing",window!="now"})
          or group by (job, bot, channel) (ALERTS{alertname="BotNegativeFeedbackHigh",window="now"})
          and sum by (job, bot, channel) (increase(bot_feedback_total{rating="negative"}[3h]))
          / sum by (job, bot, channel) (increase(bot_feedback_total{rating=~"positive|negative"}[3h]))
          > 1.3 * clamp_min(sum by (job, bot, channel) (increase(bot_feedback_total{rating="negative"}[6h] offset 165h))
          / sum by (job, bot, channel) (increase(bot_feedback_total{rating=~"positive|negative"}[6h] offset 165h)), 0.03)
        keep_firing_for: 10m
        labels:
          module: feedback
          severity: warning
          window: now
        annotations:
          dashboard_url: http://localhost:3000/d/bot-feedback?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query (printf `ALERTS{job=%[1]q,bot=%[2]q,channel=%[3]q,alertname="BotNegativeFeedbackHigh",alertstate="firing",window!="now"}` $labels.job $labels.bot $labels.channel) }}{{ $window := . | first | label "window" }}{{ with query (printf "1000 * (time() - clamp_min(vector(2 * %f), 10800))" (parseDuration $window)) }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ else }}{{ with query "1000 * vector(time() + -86400)" }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ end }}&to=now
          description: |-
            A high percentage of the feedback ratings for the bot's responses are negative (thumbs down).{{ with query (printf `sum(increase(bot_feedback_total{job=%[1]q,bot=%[2]q,channel=%[3]q,rating="negative"}[7d:1h] offset 1d))
            / (sum(increase(bot_feedback_total{job=%[1]q,bot=%[2]q,channel=%[3]q,rating=~"positive|negative"}[7d:1h] offset 1d)) > 0)` $labels.job $labels.bot $labels.channel) }} In the previous week, the value was {{ . | first | value | printf "%.2g" | humanizePercentage }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotNegativeFeedbackHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotNegativeFeedbackHigh.md
          summary: |-
            Bot {{ $labels.bot }} on {{ $labels.channel }}: the negative feedback rate is too high{{ with query (printf `ALERTS{job=%[1]q,bot=%[2]q,channel=%[3]q,alertname="BotNegativeFeedbackHigh",alertstate="firing",window!="now"}` $labels.job $labels.bot $labels.channel) }}{{ $window := . | first | label "window" }}{{ with query (printf `sum(increase(bot_feedback_total{job=%[1]q,bot=%[2]q,channel=%[3]q,rating="negative"}[%[4]s]))
            / (sum(increase(bot_feedback_total{job=%[1]q,bot=%[2]q,channel=%[3]q,rating=~"positive|negative"}[%[4]s])) > 0)` $labels.job $labels.bot $labels.channel $window) }}: {{ . | first | value | printf "%.2g" | humanizePercentage }} in the last {{ $window }}{{ end }}{{ end }}.
