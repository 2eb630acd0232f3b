# Generated from the metric definitions; do not edit. To change thresholds, see ../README.md.
groups:
  - name: bot-satisfaction.alerts
    interval: 1m
    rules:
      - alert: BotCSATLow
        expr: |-
          sum by (job, bot, channel) (increase(bot_csat_score_sum[7d]))
          / sum by (job, bot, channel) (increase(bot_csat_score_count[7d])) < 3.5
          and sum by (job, bot, channel) (increase(bot_csat_score_count[7d])) >= 50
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
          sum by (job, bot, channel) (increase(bot_csat_score_sum[30m]))
          / sum by (job, bot, channel) (increase(bot_csat_score_count[30m]))
          < (min_over_time(((sum by (job, bot, channel) (increase(bot_csat_score_sum[2h:5m])) + 76)
          / (sum by (job, bot, channel) (increase(bot_csat_score_count[2h:5m])) + 20)
          and group by (job, bot, channel) (bot_csat_score_count offset 150m))[150m:30m] offset 166h)
          or (sum by (job, bot, channel) (increase(bot_csat_score_sum[8d:1d] offset 1d)) + 76)
          / (sum by (job, bot, channel) (increase(bot_csat_score_count[8d:1d] offset 1d)) + 20)
          or 3.8 * group by (job, bot, channel) (bot_csat_score_count))
          - sqrt(0.11 + 36 / (sum by (job, bot, channel) (increase(bot_csat_score_count[30m])) >= 5))
        for: 1m
        keep_firing_for: 10m
        labels:
          baseline: usual
          module: satisfaction
          severity: warning
          window: 30m
        annotations:
          dashboard_url: http://localhost:3000/d/bot-satisfaction?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'In the last 30 minutes, users of bot {{ $labels.bot }} on {{ $labels.channel }} gave an average rating of {{ $value | printf "%.2f" }} out of 5 in customer satisfaction (CSAT) surveys. To find out what the affected chats have in common, run: bot-exporter why BotCSATDropped{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotCSATDropped.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the average CSAT rating was {{ $value | printf "%.2f" }} in the last 30 minutes, which is unusually low.'
      - alert: BotCSATDropped
        expr: |-
          sum by (job, bot, channel) (increase(bot_csat_score_sum[3h]))
          / sum by (job, bot, channel) (increase(bot_csat_score_count[3h]))
          < (min_over_time(((sum by (job, bot, channel) (increase(bot_csat_score_sum[6h:15m])) + 76)
          / (sum by (job, bot, channel) (increase(bot_csat_score_count[6h:15m])) + 20)
          and group by (job, bot, channel) (bot_csat_score_count offset 9h))[5h:1h] offset 164h)
          or (sum by (job, bot, channel) (increase(bot_csat_score_sum[8d:1d] offset 1d)) + 76)
          / (sum by (job, bot, channel) (increase(bot_csat_score_count[8d:1d] offset 1d)) + 20)
          or 3.8 * group by (job, bot, channel) (bot_csat_score_count))
          - sqrt(0.11 + 28 / (sum by (job, bot, channel) (increase(bot_csat_score_count[3h])) >= 5))
        for: 1m
        keep_firing_for: 1h
        labels:
          baseline: usual
          module: satisfaction
          severity: warning
          window: 3h
        annotations:
          dashboard_url: http://localhost:3000/d/bot-satisfaction?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -21600)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'In the last 3 hours, users of bot {{ $labels.bot }} on {{ $labels.channel }} gave an average rating of {{ $value | printf "%.2f" }} out of 5 in customer satisfaction (CSAT) surveys. To find out what the affected chats have in common, run: bot-exporter why BotCSATDropped{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotCSATDropped.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the average CSAT rating was {{ $value | printf "%.2f" }} in the last 3 hours, which is unusually low.'
      - alert: BotCSATDropped
        expr: |-
          sum by (job, bot, channel) (increase(bot_csat_score_sum[1d]))
          / (sum by (job, bot, channel) (increase(bot_csat_score_count[1d])) < 2000)
          < (min_over_time(((sum by (job, bot, channel) (increase(bot_csat_score_sum[2d:2h])) + 76)
          / (sum by (job, bot, channel) (increase(bot_csat_score_count[2d:2h])) + 20)
          and group by (job, bot, channel) (bot_csat_score_count offset 3d))[30h:6h] offset 6d)
          or (sum by (job, bot, channel) (increase(bot_csat_score_sum[8d:1d] offset 1d)) + 76)
          / (sum by (job, bot, channel) (increase(bot_csat_score_count[8d:1d] offset 1d)) + 20)
          or 3.8 * group by (job, bot, channel) (bot_csat_score_count))
          - sqrt(0.04 + 23 / (sum by (job, bot, channel) (increase(bot_csat_score_count[1d])) >= 5))
        for: 1m
        keep_firing_for: 4h
        labels:
          baseline: usual
          module: satisfaction
          severity: warning
          window: 1d
        annotations:
          dashboard_url: http://localhost:3000/d/bot-satisfaction?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -172800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'In the last day, users of bot {{ $labels.bot }} on {{ $labels.channel }} gave an average rating of {{ $value | printf "%.2f" }} out of 5 in customer satisfaction (CSAT) surveys. To find out what the affected chats have in common, run: bot-exporter why BotCSATDropped{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotCSATDropped.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the average CSAT rating was {{ $value | printf "%.2f" }} in the last day, which is unusually low.'
      - alert: BotCSATDropped
        expr: |-
          group by (job, bot, channel) (ALERTS{alertname="BotCSATDropped",alertstate="firing",window!="now"})
          or group by (job, bot, channel) (ALERTS{alertname="BotCSATDropped",window="now"})
          and sum by (job, bot, channel) (increase(bot_csat_score_sum[3h]))
          / sum by (job, bot, channel) (increase(bot_csat_score_count[3h]))
          < sum by (job, bot, channel) (increase(bot_csat_score_sum[6h] offset 165h))
          / sum by (job, bot, channel) (increase(bot_csat_score_count[6h] offset 165h)) - 0.2
        keep_firing_for: 10m
        labels:
          module: satisfaction
          severity: warning
          window: now
        annotations:
          dashboard_url: http://localhost:3000/d/bot-satisfaction?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query (printf `ALERTS{job=%[1]q,bot=%[2]q,channel=%[3]q,alertname="BotCSATDropped",alertstate="firing",window!="now"}` $labels.job $labels.bot $labels.channel) }}{{ $window := . | first | label "window" }}{{ with query (printf "1000 * (time() - clamp_min(vector(2 * %f), 10800))" (parseDuration $window)) }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ else }}{{ with query "1000 * vector(time() + -86400)" }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ end }}&to=now
          description: |-
            The average rating in customer satisfaction (CSAT) surveys is lower than usual.{{ with query (printf `sum(increase(bot_csat_score_sum{job=%[1]q,bot=%[2]q,channel=%[3]q}[7d:1h] offset 1d))
            / (sum(increase(bot_csat_score_count{job=%[1]q,bot=%[2]q,channel=%[3]q}[7d:1h] offset 1d)) > 0)` $labels.job $labels.bot $labels.channel) }} In the previous week, the value was {{ . | first | value | printf "%.2f" }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotCSATDropped{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotCSATDropped.md
          summary: |-
            Bot {{ $labels.bot }} on {{ $labels.channel }}: the average CSAT rating is unusually low{{ with query (printf `ALERTS{job=%[1]q,bot=%[2]q,channel=%[3]q,alertname="BotCSATDropped",alertstate="firing",window!="now"}` $labels.job $labels.bot $labels.channel) }}{{ $window := . | first | label "window" }}{{ with query (printf `sum(increase(bot_csat_score_sum{job=%[1]q,bot=%[2]q,channel=%[3]q}[%[4]s]))
            / (sum(increase(bot_csat_score_count{job=%[1]q,bot=%[2]q,channel=%[3]q}[%[4]s])) > 0)` $labels.job $labels.bot $labels.channel $window) }}: {{ . | first | value | printf "%.2f" }} in the last {{ $window }}{{ end }}{{ end }}.
      - alert: BotCSATResponseCollapsed
        expr: |-
          sum by (job, bot, channel) (increase(bot_csat_score_count[1d]))
          / sum by (job, bot, channel) (increase(bot_csat_offered_total[1d]))
          < 0.5 * sum by (job, bot, channel) (increase(bot_csat_score_count[7d:1h] offset 1d))
          / sum by (job, bot, channel) (increase(bot_csat_offered_total[7d:1h] offset 1d))
          and sum by (job, bot, channel) (increase(bot_csat_offered_total[1d])) >= 100
          and sum by (job, bot, channel) (increase(bot_csat_offered_total[7d:1h] offset 1d)) >= 100
        for: 1h
        keep_firing_for: 10m
        labels:
          module: satisfaction
          severity: warning
        annotations:
          dashboard_url: http://localhost:3000/d/bot-satisfaction?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -172800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'In the last day, users of bot {{ $labels.bot }} on {{ $labels.channel }} answered {{ $value | printf "%.2g" | humanizePercentage }} of the satisfaction surveys that they were shown. That is far less than in the previous 7 days, so the survey may be broken. To find out what the affected chats have in common, run: bot-exporter why BotCSATResponseCollapsed{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotCSATResponseCollapsed.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the survey response rate fell to {{ $value | printf "%.2g" | humanizePercentage }}, which is less than 50% of its earlier value.'
