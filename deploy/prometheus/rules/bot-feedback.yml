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
