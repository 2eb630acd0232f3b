# Generated from the metric definitions; do not edit. To change thresholds, see ../README.md.
groups:
  - name: bot-satisfaction.alerts
    interval: 1m
    rules:
      - alert: BotCSATLow
        expr: |-
          sum by (job, bot, channel) (delta(bot_csat_points[7d]))
          / sum by (job, bot, channel) (delta(bot_csat_votes[7d])) < 3.5
          and sum by (job, bot, channel) (delta(bot_csat_votes[7d])) >= 50
        for: 1h
        keep_firing_for: 10m
        labels:
          module: satisfaction
          severity: warning
        annotations:
          dashboard_url: http://localhost:3000/d/bot-satisfaction?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -1.2096e+06)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'In the last 7 days, users of bot {{ $labels.bot }} on {{ $labels.channel }} gave an average rating of {{ $value | printf "%.2f" }} out of 5 in customer satisfaction (CSAT) surveys. To find out what the affected chats have in common, run: bot-exporter why BotCSATLow{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotCSATLow.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the average CSAT rating is {{ $value | printf "%.2f" }} out of 5, below the threshold of 3.5.'
      - alert: BotCSATDropped
        expr: |-
          sum by (job, bot, channel) (delta(bot_csat_points[7d] offset 7d))
          / sum by (job, bot, channel) (delta(bot_csat_votes[7d] offset 7d))
          - sum by (job, bot, channel) (delta(bot_csat_points[7d]))
          / sum by (job, bot, channel) (delta(bot_csat_votes[7d])) > 0.4
          and sum by (job, bot, channel) (delta(bot_csat_votes[7d])) >= 200
          and sum by (job, bot, channel) (delta(bot_csat_votes[7d] offset 7d)) >= 200
        for: 1h
        keep_firing_for: 10m
        labels:
          module: satisfaction
          severity: warning
        annotations:
          dashboard_url: http://localhost:3000/d/bot-satisfaction?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -1.2096e+06)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'In the last 7 days, the average customer satisfaction (CSAT) rating of bot {{ $labels.bot }} on {{ $labels.channel }} was {{ $value | printf "%.2f" }} points lower than in the previous 7 days. Ratings range from 1 to 5. To find out what the affected chats have in common, run: bot-exporter why BotCSATDropped{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotCSATDropped.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the average CSAT rating fell by {{ $value | printf "%.2f" }} points (threshold 0.4).'
      - alert: BotCSATResponseCollapsed
        expr: |-
          sum by (job, bot, channel) (increase(bot_csat_score_count[1d]))
          / sum by (job, bot, channel) (increase(bot_csat_offered_total[1d]))
          < 0.5 * sum by (job, bot, channel) (increase(bot_csat_score_count[7d] offset 1d))
          / sum by (job, bot, channel) (increase(bot_csat_offered_total[7d] offset 1d))
          and sum by (job, bot, channel) (increase(bot_csat_offered_total[1d])) >= 100
          and sum by (job, bot, channel) (increase(bot_csat_offered_total[7d] offset 1d)) >= 100
        for: 1h
        keep_firing_for: 10m
        labels:
          module: satisfaction
          severity: warning
        annotations:
          dashboard_url: http://localhost:3000/d/bot-satisfaction?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -172800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: In the last day, users of bot {{ $labels.bot }} on {{ $labels.channel }} answered {{ $value | printf "%.2g" | humanizePercentage }} of the satisfaction surveys that they were shown. That is far less than in the previous 7 days, so the survey may be broken.
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotCSATResponseCollapsed.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the survey response rate fell to {{ $value | printf "%.2g" | humanizePercentage }}, which is less than 50% of its earlier value.'
