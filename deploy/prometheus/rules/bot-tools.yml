# Generated from the metric definitions; do not edit. To change thresholds, see ../README.md.
groups:
  - name: bot-tools.alerts
    interval: 1m
    rules:
      - alert: BotToolErrorsHigh
        expr: |-
          sum by (job, bot, channel, tool) (increase(bot_tool_calls_total{error!=""}[1h]))
          / sum by (job, bot, channel, tool) (increase(bot_tool_calls_total[1h])) > 0.2
          and sum by (job, bot, channel, tool) (increase(bot_tool_calls_total[1h])) >= 40
        for: 10m
        keep_firing_for: 10m
        labels:
          module: llm
          severity: warning
          window: 1h
        annotations:
          dashboard_url: http://localhost:3000/d/bot-llm?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'In the last hour, {{ $value | printf "%.2g" | humanizePercentage }} of calls to the tool failed, so the bot may be unable to complete tasks that need this tool. To find out what the affected chats have in common, run: bot-exporter why BotToolErrorsHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotToolErrorsHigh.md
          summary: 'Tool {{ $labels.tool }} of bot {{ $labels.bot }} on {{ $labels.channel }}: the tool error rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last hour (threshold 20%).'
      - alert: BotToolErrorsHigh
        expr: |-
          sum by (job, bot, channel, tool) (increase(bot_tool_calls_total{error!=""}[30m]))
          / sum by (job, bot, channel, tool) (increase(bot_tool_calls_total[30m]))
          > clamp_min(max_over_time(((sum by (job, bot, channel, tool) (increase(bot_tool_calls_total{error!=""}[2h:5m])) + 2.6)
          / (sum by (job, bot, channel, tool) (increase(bot_tool_calls_total[2h:5m])) + 20)
          and group by (job, bot, channel, tool) (bot_tool_calls_total offset 150m))[150m:30m] offset 166h)
          or 0.13 * group by (job, bot, channel, tool) (bot_tool_calls_total), 0.03)
          * (1.6 + 40 / (sum by (job, bot, channel, tool) (increase(bot_tool_calls_total{error!=""}[30m])) >= 5))
        for: 1m
        keep_firing_for: 10m
        labels:
          baseline: usual
          module: llm
          severity: warning
          window: 30m
        annotations:
          dashboard_url: http://localhost:3000/d/bot-llm?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'In the last 30 minutes, {{ $value | printf "%.2g" | humanizePercentage }} of calls to the tool failed, so the bot may be unable to complete tasks that need this tool. To find out what the affected chats have in common, run: bot-exporter why BotToolErrorsHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotToolErrorsHigh.md
          summary: 'Tool {{ $labels.tool }} of bot {{ $labels.bot }} on {{ $labels.channel }}: the tool error rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last 30 minutes, which is unusually high.'
      - alert: BotToolErrorsHigh
        expr: |-
          sum by (job, bot, channel, tool) (increase(bot_tool_calls_total{error!=""}[3h]))
          / sum by (job, bot, channel, tool) (increase(bot_tool_calls_total[3h]))
          > clamp_min(max_over_time(((sum by (job, bot, channel, tool) (increase(bot_tool_calls_total{error!=""}[6h:15m])) + 2.6)
          / (sum by (job, bot, channel, tool) (increase(bot_tool_calls_total[6h:15m])) + 20)
          and group by (job, bot, channel, tool) (bot_tool_calls_total offset 9h))[5h:1h] offset 164h)
          or 0.13 * group by (job, bot, channel, tool) (bot_tool_calls_total), 0.03)
          * (1.6 + 32 / (sum by (job, bot, channel, tool) (increase(bot_tool_calls_total{error!=""}[3h])) >= 5))
          unless sum by (job, bot, channel, tool) (increase(bot_tool_calls_total{error!=""}[1h]))
          / (sum by (job, bot, channel, tool) (increase(bot_tool_calls_total[1h])) > 30) < 0.04
        for: 1m
        keep_firing_for: 1h
        labels:
          baseline: usual
          module: llm
          severity: warning
          window: 3h
        annotations:
          dashboard_url: http://localhost:3000/d/bot-llm?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -21600)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'In the last 3 hours, {{ $value | printf "%.2g" | humanizePercentage }} of calls to the tool failed, so the bot may be unable to complete tasks that need this tool. To find out what the affected chats have in common, run: bot-exporter why BotToolErrorsHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotToolErrorsHigh.md
          summary: 'Tool {{ $labels.tool }} of bot {{ $labels.bot }} on {{ $labels.channel }}: the tool error rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last 3 hours, which is unusually high.'
      - alert: BotToolErrorsHigh
        expr: |-
          sum by (job, bot, channel, tool) (increase(bot_tool_calls_total{error!=""}[1d]))
          / (sum by (job, bot, channel, tool) (increase(bot_tool_calls_total[1d])) < 500)
          > clamp_min(max_over_time(((sum by (job, bot, channel, tool) (increase(bot_tool_calls_total{error!=""}[2d:2h])) + 2.6)
          / (sum by (job, bot, channel, tool) (increase(bot_tool_calls_total[2d:2h])) + 20)
          and group by (job, bot, channel, tool) (bot_tool_calls_total offset 3d))[30h:6h] offset 6d)
          or 0.13 * group by (job, bot, channel, tool) (bot_tool_calls_total offset 1d), 0.03)
          * (1.6 + 24 / (sum by (job, bot, channel, tool) (increase(bot_tool_calls_total{error!=""}[1d])) >= 5))
        for: 1m
        keep_firing_for: 4h
        labels:
          baseline: usual
          module: llm
          severity: warning
          window: 1d
        annotations:
          dashboard_url: http://localhost:3000/d/bot-llm?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -172800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'In the last day, {{ $value | printf "%.2g" | humanizePercentage }} of calls to the tool failed, so the bot may be unable to complete tasks that need this tool. To find out what the affected chats have in common, run: bot-exporter why BotToolErrorsHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotToolErrorsHigh.md
          summary: 'Tool {{ $labels.tool }} of bot {{ $labels.bot }} on {{ $labels.channel }}: the tool error rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last day, which is unusually high.'
      - alert: BotToolErrorsHigh
        expr: |-
          group by (job, bot, channel, tool) (ALERTS{alertname="BotToolErrorsHigh",alertstate="firing",window!="now"})
          or group by (job, bot, channel, tool) (ALERTS{alertname="BotToolErrorsHigh",window="now"})
          and (sum by (job, bot, channel, tool) (increase(bot_tool_calls_total{error!=""}[3h]))
          / sum by (job, bot, channel, tool) (increase(bot_tool_calls_total[3h]))
          > 1.3 * clamp_min(sum by (job, bot, channel, tool) (increase(bot_tool_calls_total{error!=""}[6h] offset 165h))
          / sum by (job, bot, channel, tool) (increase(bot_tool_calls_total[6h] offset 165h)), 0.03)
          unless sum by (job, bot, channel, tool) (increase(bot_tool_calls_total{error!=""}[1h]))
          / (sum by (job, bot, channel, tool) (increase(bot_tool_calls_total[1h])) > 30) < 0.04)
        keep_firing_for: 10m
        labels:
          module: llm
          severity: warning
          window: now
        annotations:
          dashboard_url: http://localhost:3000/d/bot-llm?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query (printf `ALERTS{job=%[1]q,bot=%[2]q,channel=%[3]q,tool=%[4]q,alertname="BotToolErrorsHigh",alertstate="firing",window!="now"}` $labels.job $labels.bot $labels.channel $labels.tool) }}{{ $window := . | first | label "window" }}{{ with query (printf "1000 * (time() - clamp_min(vector(2 * %f), 10800))" (parseDuration $window)) }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ else }}{{ with query "1000 * vector(time() + -86400)" }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ end }}&to=now
          description: |-
            A high percentage of the calls to one tool fail.{{ with query (printf `sum(increase(bot_tool_calls_total{job=%[1]q,bot=%[2]q,channel=%[3]q,tool=%[4]q,error!=""}[7d:1h] offset 1d))
            / (sum(increase(bot_tool_calls_total{job=%[1]q,bot=%[2]q,channel=%[3]q,tool=%[4]q}[7d:1h] offset 1d)) > 0)` $labels.job $labels.bot $labels.channel $labels.tool) }} In the previous week, the value was {{ . | first | value | printf "%.2g" | humanizePercentage }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotToolErrorsHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotToolErrorsHigh.md
          summary: |-
            Tool {{ $labels.tool }} of bot {{ $labels.bot }} on {{ $labels.channel }}: the tool error rate is too high{{ with query (printf `ALERTS{job=%[1]q,bot=%[2]q,channel=%[3]q,tool=%[4]q,alertname="BotToolErrorsHigh",alertstate="firing",window!="now"}` $labels.job $labels.bot $labels.channel $labels.tool) }}{{ $window := . | first | label "window" }}{{ with query (printf `sum(increase(bot_tool_calls_total{job=%[1]q,bot=%[2]q,channel=%[3]q,tool=%[4]q,error!=""}[%[5]s]))
            / (sum(increase(bot_tool_calls_total{job=%[1]q,bot=%[2]q,channel=%[3]q,tool=%[4]q}[%[5]s])) > 0)` $labels.job $labels.bot $labels.channel $labels.tool $window) }}: {{ . | first | value | printf "%.2g" | humanizePercentage }} in the last {{ $window }}{{ end }}{{ end }}.
