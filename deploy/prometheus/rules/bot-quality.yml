# Generated from the metric definitions; do not edit. To change thresholds, see ../README.md.
groups:
  - name: bot-quality.alerts
    interval: 1m
    rules:
      # Fires if the guardrail block rate in the last 1h is unusually high.
      - alert: BotBlocksAboveLastWeek
        expr: |-
          sum by (cluster, namespace, job, bot, channel) (increase(bot_guardrail_checks_total{result="blocked"}[1h]))
          / sum by (cluster, namespace, job, bot, channel) (increase(bot_guardrail_checks_total[1h]))
          > 2 * (sum by (cluster, namespace, job, bot, channel) (increase(bot_guardrail_checks_total{result="blocked"}[7d:1h] offset 1h))
          or 0 * sum by (cluster, namespace, job, bot, channel) (bot_guardrail_checks_total))
          / sum by (cluster, namespace, job, bot, channel) (increase(bot_guardrail_checks_total[7d:1h] offset 1h)) + 0.05
          unless 12 * sum by (cluster, namespace, job, bot, channel) (increase(bot_guardrail_checks_total{result="blocked"}[10m]))
          < sum by (cluster, namespace, job, bot, channel) (increase(bot_guardrail_checks_total{result="blocked"}[1h]))
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_guardrail_checks_total[1h])) >= 100
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_guardrail_checks_total[7d:1h] offset 1h)) >= 100
        for: 15m
        keep_firing_for: 10m
        labels:
          module: quality
          severity: warning
          window: last week
        annotations:
          dashboard_url: http://localhost:3000/d/bot-quality?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing=1h&to=now
          description: 'In the last hour, {{ $value | printf "%.2g" | humanizePercentage }} of guardrail checks blocked a message. The threshold is 2 times the rate of the previous week, plus 5 percentage points.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotBlocksAboveLastWeek{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotBlocksAboveLastWeek.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the guardrail block rate rose to {{ $value | printf "%.2g" | humanizePercentage }}, more than 2 times the rate of the previous week.'
      # Fires if the average score has changed sharply in the last 1d, or has been lower for 4d.
      - alert: BotEvaluationScoreDropped
        expr: |-
          sum by (cluster, namespace, job, bot, channel, evaluator) (increase(bot_evaluation_score_sum[1d]))
          / sum by (cluster, namespace, job, bot, channel, evaluator) (increase(bot_evaluation_score_count[1d]))
          and (
            abs(
              sum by (cluster, namespace, job, bot, channel, evaluator) (increase(bot_evaluation_score_sum[1d]))
              / sum by (cluster, namespace, job, bot, channel, evaluator) (increase(bot_evaluation_score_count[1d]))
              - sum by (cluster, namespace, job, bot, channel, evaluator) (increase(bot_evaluation_score_sum[7d:1h] offset 1d))
              / (sum by (cluster, namespace, job, bot, channel, evaluator) (increase(bot_evaluation_score_count[7d:1h] offset 1d)) >= 50)
            )
            > sqrt(0.01 + 3.5 / (sum by (cluster, namespace, job, bot, channel, evaluator) (increase(bot_evaluation_score_count[1d])) >= 50))
            or sum by (cluster, namespace, job, bot, channel, evaluator) (increase(bot_evaluation_score_sum[7d:1h] offset 4d))
            / (sum by (cluster, namespace, job, bot, channel, evaluator) (increase(bot_evaluation_score_count[7d:1h] offset 4d)) >= 50)
            - sum by (cluster, namespace, job, bot, channel, evaluator) (increase(bot_evaluation_score_sum[4d:1h]))
            / (sum by (cluster, namespace, job, bot, channel, evaluator) (increase(bot_evaluation_score_count[4d:1h])) >= 50) > 0.1
            and sum by (cluster, namespace, job, bot, channel, evaluator) (increase(bot_evaluation_score_sum[7d:1h] offset 4d))
            / (sum by (cluster, namespace, job, bot, channel, evaluator) (increase(bot_evaluation_score_count[7d:1h] offset 4d)) >= 50)
            - sum by (cluster, namespace, job, bot, channel, evaluator) (increase(bot_evaluation_score_sum[1d:1h]))
            / (sum by (cluster, namespace, job, bot, channel, evaluator) (increase(bot_evaluation_score_count[1d:1h])) >= 50) > 0.1
            or sum by (cluster, namespace, job, bot, channel, evaluator) (increase(bot_evaluation_score_sum[7d:1h] offset 4d))
            / (sum by (cluster, namespace, job, bot, channel, evaluator) (increase(bot_evaluation_score_count[7d:1h] offset 4d)) >= 50)
            - sum by (cluster, namespace, job, bot, channel, evaluator) (increase(bot_evaluation_score_sum[1d:1h]))
            / (sum by (cluster, namespace, job, bot, channel, evaluator) (increase(bot_evaluation_score_count[1d:1h])) >= 1) > 0.05
            and on (cluster, namespace, job, bot, channel, evaluator) (
              group without (cluster) (
                ALERTS{alertname="BotEvaluationScoreDropped",alertstate="firing"}
                unless on (cluster) last_over_time(bot_exporter_ready[1d])
              )
              and on (cluster, namespace, job) last_over_time(bot_exporter_ready[1d])
              or ignoring (cluster) ALERTS{alertname="BotEvaluationScoreDropped",alertstate="firing"}
            )
          )
        for: 1h
        keep_firing_for: 10m
        labels:
          module: quality
          severity: warning
        annotations:
          dashboard_url: http://localhost:3000/d/bot-quality?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -172800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing=1d&to=now
          description: 'The alert compares the last day with an earlier period of 7 days. Scores range from 0 to 1, and the evaluator decides whether a high score is good. Either the responses of bot {{ $labels.bot }} on {{ $labels.channel }} changed, or the evaluator now scores them differently.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotEvaluationScoreDropped{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotEvaluationScoreDropped.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the average score from evaluator {{ $labels.evaluator }} changed by more than 0.1, to {{ $value | printf "%.2f" }}.'
