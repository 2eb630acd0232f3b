# Generated from the metric definitions; do not edit. To change thresholds, see ../README.md.
groups:
  - name: bot-llm.alerts
    interval: 1m
    rules:
      - alert: BotModelErrorsHigh
        expr: |-
          sum by (job, bot, channel) (increase(bot_llm_calls_total{error!=""}[15m]))
          / sum by (job, bot, channel) (increase(bot_llm_calls_total[15m])) > 0.1
          and sum by (job, bot, channel) (increase(bot_llm_calls_total[15m])) >= 50
        for: 5m
        keep_firing_for: 10m
        labels:
          module: llm
          severity: warning
          window: 15m
        annotations:
          dashboard_url: http://localhost:3000/d/bot-llm?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: |-
            In the last 15 minutes, {{ $value | printf "%.2g" | humanizePercentage }} of LLM calls failed.{{ with query (printf `topk(1, sum by (model) (increase(bot_llm_calls_total{bot=%[1]q,channel=%[2]q,error!=""}[15m]))
            - (sum by (model) (increase(bot_llm_calls_total{bot=%[1]q,channel=%[2]q,error!=""}[15m] offset 1d))
            or 0 * sum by (model) (increase(bot_llm_calls_total{bot=%[1]q,channel=%[2]q,error!=""}[15m]))) > 0)` $labels.bot $labels.channel) }}{{ with . | first | label "model" }} Compared with yesterday, errors increased most for the model "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotModelErrorsHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotModelErrorsHigh.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the LLM error rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last 15 minutes (threshold 10%).'
      - alert: BotModelErrorsHigh
        expr: |-
          sum by (job, bot, channel) (increase(bot_llm_calls_total{error!=""}[6h]))
          / sum by (job, bot, channel) (increase(bot_llm_calls_total[6h])) > 0.1
          and sum by (job, bot, channel) (increase(bot_llm_calls_total{error!=""}[90m]))
          / sum by (job, bot, channel) (increase(bot_llm_calls_total[90m])) > 0.1
          and sum by (job, bot, channel) (increase(bot_llm_calls_total[90m])) >= 12.5
          unless (sum by (job, bot, channel) (increase(bot_llm_calls_total{error!=""}[15m]))
          / sum by (job, bot, channel) (increase(bot_llm_calls_total[15m])) <= 0.1
          and sum by (job, bot, channel) (increase(bot_llm_calls_total[15m])) >= 12.5)
          and sum by (job, bot, channel) (increase(bot_llm_calls_total[6h])) >= 50
        for: 5m
        keep_firing_for: 10m
        labels:
          module: llm
          severity: warning
          window: 6h
        annotations:
          dashboard_url: http://localhost:3000/d/bot-llm?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -43200)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: |-
            In the last 6 hours, {{ $value | printf "%.2g" | humanizePercentage }} of LLM calls failed. The rate over the last 90 minutes shows no recovery.{{ with query (printf `topk(1, sum by (model) (increase(bot_llm_calls_total{bot=%[1]q,channel=%[2]q,error!=""}[6h]))
            - (sum by (model) (increase(bot_llm_calls_total{bot=%[1]q,channel=%[2]q,error!=""}[6h] offset 1d))
            or 0 * sum by (model) (increase(bot_llm_calls_total{bot=%[1]q,channel=%[2]q,error!=""}[6h]))) > 0)` $labels.bot $labels.channel) }}{{ with . | first | label "model" }} Compared with yesterday, errors increased most for the model "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotModelErrorsHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotModelErrorsHigh.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the LLM error rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last 6 hours (threshold 10%).'
      - alert: BotModelErrorsHigh
        expr: |-
          sum by (job, bot, channel) (increase(bot_llm_calls_total{error!=""}[30m]))
          / sum by (job, bot, channel) (increase(bot_llm_calls_total[30m]))
          > clamp_min(max_over_time(((sum by (job, bot, channel) (increase(bot_llm_calls_total{error!=""}[2h:5m])) + 1.4)
          / (sum by (job, bot, channel) (increase(bot_llm_calls_total[2h:5m])) + 20)
          and group by (job, bot, channel) (bot_llm_calls_total offset 150m))[150m:30m] offset 166h)
          or 0.07 * group by (job, bot, channel) (bot_llm_calls_total), 0.03)
          * (1.6 + 40 / (sum by (job, bot, channel) (increase(bot_llm_calls_total{error!=""}[30m])) >= 5))
        for: 1m
        keep_firing_for: 10m
        labels:
          baseline: usual
          module: llm
          severity: warning
          window: 30m
        annotations:
          dashboard_url: http://localhost:3000/d/bot-llm?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: |-
            In the last 30 minutes, {{ $value | printf "%.2g" | humanizePercentage }} of LLM calls failed.{{ with query (printf `topk(1, sum by (model) (increase(bot_llm_calls_total{bot=%[1]q,channel=%[2]q,error!=""}[30m]))
            - (sum by (model) (increase(bot_llm_calls_total{bot=%[1]q,channel=%[2]q,error!=""}[30m] offset 1d))
            or 0 * sum by (model) (increase(bot_llm_calls_total{bot=%[1]q,channel=%[2]q,error!=""}[30m]))) > 0)` $labels.bot $labels.channel) }}{{ with . | first | label "model" }} Compared with yesterday, errors increased most for the model "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotModelErrorsHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotModelErrorsHigh.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the LLM error rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last 30 minutes, which is unusually high.'
      - alert: BotModelErrorsHigh
        expr: |-
          sum by (job, bot, channel) (increase(bot_llm_calls_total{error!=""}[3h]))
          / sum by (job, bot, channel) (increase(bot_llm_calls_total[3h]))
          > clamp_min(max_over_time(((sum by (job, bot, channel) (increase(bot_llm_calls_total{error!=""}[6h:15m])) + 1.4)
          / (sum by (job, bot, channel) (increase(bot_llm_calls_total[6h:15m])) + 20)
          and group by (job, bot, channel) (bot_llm_calls_total offset 9h))[5h:1h] offset 164h)
          or 0.07 * group by (job, bot, channel) (bot_llm_calls_total), 0.03)
          * (1.6 + 32 / (sum by (job, bot, channel) (increase(bot_llm_calls_total{error!=""}[3h])) >= 5))
          unless sum by (job, bot, channel) (increase(bot_llm_calls_total{error!=""}[1h]))
          / (sum by (job, bot, channel) (increase(bot_llm_calls_total[1h])) > 30) < 0.04
        for: 1m
        keep_firing_for: 1h
        labels:
          baseline: usual
          module: llm
          severity: warning
          window: 3h
        annotations:
          dashboard_url: http://localhost:3000/d/bot-llm?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -21600)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: |-
            In the last 3 hours, {{ $value | printf "%.2g" | humanizePercentage }} of LLM calls failed.{{ with query (printf `topk(1, sum by (model) (increase(bot_llm_calls_total{bot=%[1]q,channel=%[2]q,error!=""}[3h]))
            - (sum by (model) (increase(bot_llm_calls_total{bot=%[1]q,channel=%[2]q,error!=""}[3h] offset 1d))
            or 0 * sum by (model) (increase(bot_llm_calls_total{bot=%[1]q,channel=%[2]q,error!=""}[3h]))) > 0)` $labels.bot $labels.channel) }}{{ with . | first | label "model" }} Compared with yesterday, errors increased most for the model "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotModelErrorsHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotModelErrorsHigh.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the LLM error rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last 3 hours, which is unusually high.'
      - alert: BotModelErrorsHigh
        expr: |-
          sum by (job, bot, channel) (increase(bot_llm_calls_total{error!=""}[1d]))
          / (sum by (job, bot, channel) (increase(bot_llm_calls_total[1d])) < 500)
          > clamp_min(max_over_time(((sum by (job, bot, channel) (increase(bot_llm_calls_total{error!=""}[2d:2h])) + 1.4)
          / (sum by (job, bot, channel) (increase(bot_llm_calls_total[2d:2h])) + 20)
          and group by (job, bot, channel) (bot_llm_calls_total offset 3d))[30h:6h] offset 6d)
          or 0.07 * group by (job, bot, channel) (bot_llm_calls_total offset 1d), 0.03)
          * (1.6 + 24 / (sum by (job, bot, channel) (increase(bot_llm_calls_total{error!=""}[1d])) >= 5))
        for: 1m
        keep_firing_for: 4h
        labels:
          baseline: usual
          module: llm
          severity: warning
          window: 1d
        annotations:
          dashboard_url: http://localhost:3000/d/bot-llm?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -172800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: |-
            In the last day, {{ $value | printf "%.2g" | humanizePercentage }} of LLM calls failed.{{ with query (printf `topk(1, sum by (model) (increase(bot_llm_calls_total{bot=%[1]q,channel=%[2]q,error!=""}[1d]))
            - (sum by (model) (increase(bot_llm_calls_total{bot=%[1]q,channel=%[2]q,error!=""}[1d] offset 1d))
            or 0 * sum by (model) (increase(bot_llm_calls_total{bot=%[1]q,channel=%[2]q,error!=""}[1d]))) > 0)` $labels.bot $labels.channel) }}{{ with . | first | label "model" }} Compared with yesterday, errors increased most for the model "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotModelErrorsHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotModelErrorsHigh.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the LLM error rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last day, which is unusually high.'
      - alert: BotModelErrorsHigh
        expr: |-
          group by (job, bot, channel) (ALERTS{alertname="BotModelErrorsHigh",alertstate="firing",window!="now"})
          or group by (job, bot, channel) (ALERTS{alertname="BotModelErrorsHigh",window="now"})
          and (sum by (job, bot, channel) (increase(bot_llm_calls_total{error!=""}[3h]))
          / sum by (job, bot, channel) (increase(bot_llm_calls_total[3h]))
          > 1.3 * clamp_min(sum by (job, bot, channel) (increase(bot_llm_calls_total{error!=""}[6h] offset 165h))
          / sum by (job, bot, channel) (increase(bot_llm_calls_total[6h] offset 165h)), 0.03)
          unless sum by (job, bot, channel) (increase(bot_llm_calls_total{error!=""}[1h]))
          / (sum by (job, bot, channel) (increase(bot_llm_calls_total[1h])) > 30) < 0.04)
        keep_firing_for: 10m
        labels:
          module: llm
          severity: warning
          window: now
        annotations:
          dashboard_url: http://localhost:3000/d/bot-llm?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query (printf `ALERTS{job=%[1]q,bot=%[2]q,channel=%[3]q,alertname="BotModelErrorsHigh",alertstate="firing",window!="now"}` $labels.job $labels.bot $labels.channel) }}{{ $window := . | first | label "window" }}{{ with query (printf "1000 * (time() - clamp_min(vector(2 * %f), 10800))" (parseDuration $window)) }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ else }}{{ with query "1000 * vector(time() + -86400)" }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ end }}&to=now
          description: |-
            A high percentage of the bot's LLM calls fail.{{ with query (printf `sum(increase(bot_llm_calls_total{job=%[1]q,bot=%[2]q,channel=%[3]q,error!=""}[7d:1h] offset 1d))
            / (sum(increase(bot_llm_calls_total{job=%[1]q,bot=%[2]q,channel=%[3]q}[7d:1h] offset 1d)) > 0)` $labels.job $labels.bot $labels.channel) }} In the previous week, the value was {{ . | first | value | printf "%.2g" | humanizePercentage }}.{{ end }}{{ with query (printf `topk(1, sum by (model) (increase(bot_llm_calls_total{bot=%[1]q,channel=%[2]q,error!=""}[3h]))
            - (sum by (model) (increase(bot_llm_calls_total{bot=%[1]q,channel=%[2]q,error!=""}[3h] offset 1d))
            or 0 * sum by (model) (increase(bot_llm_calls_total{bot=%[1]q,channel=%[2]q,error!=""}[3h]))) > 0)` $labels.bot $labels.channel) }}{{ with . | first | label "model" }} Compared with yesterday, errors increased most for the model "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotModelErrorsHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotModelErrorsHigh.md
          summary: |-
            Bot {{ $labels.bot }} on {{ $labels.channel }}: the LLM error rate is too high{{ with query (printf `ALERTS{job=%[1]q,bot=%[2]q,channel=%[3]q,alertname="BotModelErrorsHigh",alertstate="firing",window!="now"}` $labels.job $labels.bot $labels.channel) }}{{ $window := . | first | label "window" }}{{ with query (printf `sum(increase(bot_llm_calls_total{job=%[1]q,bot=%[2]q,channel=%[3]q,error!=""}[%[4]s]))
            / (sum(increase(bot_llm_calls_total{job=%[1]q,bot=%[2]q,channel=%[3]q}[%[4]s])) > 0)` $labels.job $labels.bot $labels.channel $window) }}: {{ . | first | value | printf "%.2g" | humanizePercentage }} in the last {{ $window }}{{ end }}{{ end }}.
      - alert: BotModelCostHigh
        expr: |-
          sum by (job, bot, channel, currency) (increase(bot_llm_cost_total[1d]))
          > 2 * sum by (job, bot, channel, currency) (increase(bot_llm_cost_total[1d] offset 7d)) + 5
          and sum by (job, bot, channel, currency) (increase(bot_llm_cost_total[1d]))
          > 2 * (sum by (job, bot, channel, currency) (increase(bot_llm_cost_total[7d:1h] offset 1d))
          / on (bot, channel, job) group_left () ((sum by (job, bot, channel) (increase(bot_chats_started_total[7d:1h] offset 1d))
          / sum by (job, bot, channel) (increase(bot_chats_started_total[1d])) < 7
          or 0 * sum by (job, bot, channel) (increase(bot_llm_calls_total[1d])) + 7) > 0)) + 5
          and on (job, bot, channel) sum by (job, bot, channel) (increase(bot_llm_calls_total[1d])) >= 100
        for: 30m
        keep_firing_for: 10m
        labels:
          module: llm
          severity: warning
        annotations:
          dashboard_url: http://localhost:3000/d/bot-llm?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -172800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: |-
            The threshold for bot {{ $labels.bot }} on {{ $labels.channel }} is 2 times the usual cost, plus 5 {{ $labels.currency }}. The usual cost is the higher of two amounts: the cost in the same period last week, and last week's cost per chat times the current number of chats. The bot may be making more LLM calls, or using more tokens per call.{{ with query (printf `topk(1, sum by (model) (increase(bot_llm_cost_total{bot=%[1]q,channel=%[2]q}[1d]))
            - (sum by (model) (increase(bot_llm_cost_total{bot=%[1]q,channel=%[2]q}[1d] offset 1d))
            or 0 * sum by (model) (increase(bot_llm_cost_total{bot=%[1]q,channel=%[2]q}[1d]))) > 0)` $labels.bot $labels.channel) }}{{ with . | first | label "model" }} Compared with yesterday, the cost increased most for the model "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotModelCostHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotModelCostHigh.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: LLM calls cost {{ $value | printf "%.2f" }} {{ $labels.currency }} in the last day, more than 2 times the usual cost.'
