# Generated from the metric definitions; do not edit. To change thresholds, see ../README.md.
groups:
  - name: bot-llm.alerts.llm_errors
    interval: 1m
    rules:
      # The sample size in each window. Short windows suit busy bots, and long windows small bots.
      - record: window:bot_baseline:observations
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(increase(bot_baseline_observations_total{kpi="llm_errors"}[20m]), "window", "20m", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="llm_errors"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="llm_errors"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="llm_errors"}[8h:10m]), "window", "8h", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="llm_errors"}[1d:30m]), "window", "1d", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="llm_errors"}[3d:1h]), "window", "3d", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="llm_errors"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: llm_errors
      # The observed total: the number of affected chats, messages or calls, or the sum of the ratings.
      - record: window:bot_baseline:observed
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(increase(bot_baseline_observed_total{kpi="llm_errors"}[20m]), "window", "20m", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="llm_errors"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="llm_errors"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="llm_errors"}[8h:10m]), "window", "8h", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="llm_errors"}[1d:30m]), "window", "1d", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="llm_errors"}[3d:1h]), "window", "3d", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="llm_errors"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: llm_errors
      # The usual total, which the exporter learns for each hour of the week. A lasting change is usual after three weeks.
      - record: window:bot_baseline:expected
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(increase(bot_baseline_expected_total{kpi="llm_errors"}[20m]), "window", "20m", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="llm_errors"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="llm_errors"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="llm_errors"}[8h:10m]), "window", "8h", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="llm_errors"}[1d:30m]), "window", "1d", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="llm_errors"}[3d:1h]), "window", "3d", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="llm_errors"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: llm_errors
      # The variance that chance causes in the total. Short windows get more, because they have more chances to fire.
      - record: window:bot_baseline:variance
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(1.3 * increase(bot_baseline_variance_total{kpi="llm_errors"}[20m]), "window", "20m", "", "")
            or label_replace(1.3 * increase(bot_baseline_variance_total{kpi="llm_errors"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_variance_total{kpi="llm_errors"}[3h]), "window", "3h", "", "")
            or label_replace(0.9 * increase(bot_baseline_variance_total{kpi="llm_errors"}[8h:10m]), "window", "8h", "", "")
            or label_replace(0.7 * increase(bot_baseline_variance_total{kpi="llm_errors"}[1d:30m]), "window", "1d", "", "")
            or label_replace(0.4 * increase(bot_baseline_variance_total{kpi="llm_errors"}[3d:1h]), "window", "3d", "", "")
            or label_replace(0.3 * increase(bot_baseline_variance_total{kpi="llm_errors"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: llm_errors
      # How much worse the total is on an ordinary bad day. Such days even out in long windows.
      - record: window:bot_baseline:tolerance
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(1.2 * increase(bot_baseline_tolerance_total{kpi="llm_errors"}[20m]), "window", "20m", "", "")
            or label_replace(1.2 * increase(bot_baseline_tolerance_total{kpi="llm_errors"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_tolerance_total{kpi="llm_errors"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_tolerance_total{kpi="llm_errors"}[8h:10m]), "window", "8h", "", "")
            or label_replace(0.9 * increase(bot_baseline_tolerance_total{kpi="llm_errors"}[1d:30m]), "window", "1d", "", "")
            or label_replace(0.75 * increase(bot_baseline_tolerance_total{kpi="llm_errors"}[3d:1h]), "window", "3d", "", "")
            or label_replace(0.75 * increase(bot_baseline_tolerance_total{kpi="llm_errors"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: llm_errors
      # How much worse than usual each window is. Above 1, chance (4 standard deviations, plus 3 for small samples)
      # and an ordinary bad day cannot explain the difference. The longest windows wait for three days of data.
      - record: window:bot_baseline:deviation
        expr: |-
          (window:bot_baseline:observed{kpi="llm_errors"} - window:bot_baseline:expected{kpi="llm_errors"})
          / (
            3 + sqrt(
              4 ^ 2 * window:bot_baseline:variance{kpi="llm_errors"}
              + window:bot_baseline:tolerance{kpi="llm_errors"} ^ 2
            )
          )
          unless (
            window:bot_baseline:observations{kpi="llm_errors",window=~"3d|7d"}
            unless on (cluster, namespace, job, bot, channel) bot_baseline_observations_total{kpi="llm_errors"} offset 3d
            unless on (namespace, job, bot, channel) bot_baseline_observations_total{kpi="llm_errors",cluster=""} offset 3d
          )
        labels:
          kpi: llm_errors
      # The share of each window in which an alert was firing. A window without the alert has no series.
      - record: window:bot_alert:fired_ratio
        expr: |-
          max by (cluster, namespace, job, bot, channel, alertname, baseline, severity, window) (
            label_replace(count_over_time(ALERTS{alertname="BotModelErrorsHigh",alertstate="firing",baseline!=""}[20m:5m]) / 4, "window", "20m", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotModelErrorsHigh",alertstate="firing",baseline!=""}[1h:5m]) / 12, "window", "1h", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotModelErrorsHigh",alertstate="firing",baseline!=""}[3h:5m]) / 36, "window", "3h", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotModelErrorsHigh",alertstate="firing",baseline!=""}[8h:5m]) / 96, "window", "8h", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotModelErrorsHigh",alertstate="firing",baseline!=""}[1d:5m]) / 288, "window", "1d", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotModelErrorsHigh",alertstate="firing",baseline!=""}[3d:5m]) / 864, "window", "3d", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotModelErrorsHigh",alertstate="firing",baseline!=""}[7d:5m]) / 2016, "window", "7d", "", "")
          )
        labels:
          alertname: BotModelErrorsHigh
          kpi: llm_errors
      # While the alert fires, how far the KPI is from its usual value, in the window that shows it most clearly.
      - record: kpi:bot_incident:size
        expr: |-
          max by (cluster, namespace, job, bot, channel) (
            (window:bot_baseline:observed{kpi="llm_errors"} - window:bot_baseline:expected{kpi="llm_errors"})
            / window:bot_baseline:observations{kpi="llm_errors"}
            and topk by (cluster, namespace, job, bot, channel) (1, window:bot_baseline:deviation{kpi="llm_errors"} > 0.5)
            and on (cluster, namespace, job, bot, channel) ALERTS{alertname="BotModelErrorsHigh",alertstate="firing",baseline="learned"}
          )
        labels:
          kpi: llm_errors
      # 1 while the alert has to continue, and 0 after a week without observations or after a recovery. A recovery is a window
      # since the alert began that is close to usual, and that is still better than the incident if we add a margin for luck.
      # The last line supplies the 0.
      - record: kpi:bot_incident:ongoing
        expr: |-
          max by (cluster, namespace, job, bot, channel) (
            ALERTS{alertname="BotModelErrorsHigh",alertstate="firing",baseline="learned"}
            and on (cluster, namespace, job, bot, channel) (
              window:bot_baseline:observations{kpi="llm_errors"} > 0
              and on (cluster, namespace, job, bot, channel) avg_over_time(kpi:bot_incident:size{kpi="llm_errors"}[7d])
            )
            unless on (cluster, namespace, job, bot, channel) (
              window:bot_baseline:deviation{kpi="llm_errors"} < 0.5
              and (
                window:bot_baseline:observed{kpi="llm_errors"} - window:bot_baseline:expected{kpi="llm_errors"}
                + 5 * (1 + sqrt(window:bot_baseline:variance{kpi="llm_errors"}))
              )
              / window:bot_baseline:observations{kpi="llm_errors"}
              < on (cluster, namespace, job, bot, channel) group_left () avg_over_time(kpi:bot_incident:size{kpi="llm_errors"}[7d])
              and on (cluster, namespace, job, bot, channel, window) window:bot_alert:fired_ratio{kpi="llm_errors",alertname="BotModelErrorsHigh",baseline="learned"} > 0.9
            )
            or 0 * ALERTS{alertname="BotModelErrorsHigh",alertstate="firing",baseline="learned"}
          )
        labels:
          alertname: BotModelErrorsHigh
          kpi: llm_errors
      # The rise in other rates that reported LLM errors explain, which is 2 times their own rise. Other alerts read this series.
      - record: window:bot_llm_errors:impact
        expr: |-
          2 * sum by (cluster, namespace, job, bot, window) (window:bot_baseline:observed{kpi="llm_errors"} - window:bot_baseline:expected{kpi="llm_errors"})
          / (sum by (cluster, namespace, job, bot, window) (window:bot_baseline:observations{kpi="llm_errors"}) > 0)
          and on (cluster, namespace, job, bot) (
            window:bot_alert:fired_ratio{kpi="llm_errors",window="7d",severity!="info"}
            or ALERTS{alertname="BotModelErrorsHigh",severity!="info"}
          )
        labels:
          kpi: llm_errors
      # Fires if the LLM error rate is worse than usual.
      - alert: BotModelErrorsHigh
        expr: |-
          group by (cluster, namespace, job, bot, channel) (
            window:bot_baseline:deviation{kpi="llm_errors"} > 1
            unless on (cluster, namespace, job, bot, channel, window) (
              window:bot_alert:fired_ratio{kpi="llm_errors",alertname="BotModelErrorsHigh",baseline="fixed"}
              unless on (cluster, namespace, job, bot, channel) window:bot_baseline:expected{kpi="llm_errors",window="1d"}
              + window:bot_baseline:tolerance{kpi="llm_errors",window="1d"} / 2
              >= 0.08 * window:bot_baseline:observations{kpi="llm_errors",window="1d"}
            )
            unless on (cluster, namespace, job, bot, channel, window) window:bot_alert:fired_ratio{kpi="llm_errors",alertname="BotModelErrorsHigh",baseline="learned"}
            or last_over_time(kpi:bot_incident:ongoing{kpi="llm_errors",alertname="BotModelErrorsHigh"}[1d]) == 1
          )
        for: 1m
        keep_firing_for: 10m
        labels:
          baseline: learned
          module: llm
          severity: warning
        annotations:
          dashboard_url: |-
            http://localhost:3000/d/bot-llm?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}{{ with query (printf `bottomk by () (1, window:bot_baseline:observations{%[1]s,kpi="llm_errors"}
            and (window:bot_baseline:deviation{%[1]s,kpi="llm_errors"} > 1
            or topk(1, window:bot_baseline:deviation{%[1]s,kpi="llm_errors"} > 0.5)))
            or on () window:bot_baseline:observations{%[1]s,kpi="llm_errors",window="1d"} > 0` $bot) }}{{ $window := . | first | label "window" }}{{ with query (printf "1000 * (time() - clamp_min(vector(2 * %f), 10800))" (parseDuration $window)) }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing={{ $window }}{{ else }}{{ with query "1000 * vector(time() + -604800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ end }}&to=now
          description: |-
            A high percentage of the bot's LLM calls fail. The figures leave out the rest of a chat after 2 such events.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }}{{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` (or (and (query (printf `bot_exporter_ready{cluster=%q}` $labels.cluster)) $labels.cluster) ``) $labels.namespace $labels.job $labels.bot $labels.channel }}{{ with query (printf `topk(1, sum by (model) (increase(bot_llm_calls_total{%[1]s,error!=""}[3h]))
            - (sum by (model) (increase(bot_llm_calls_total{%[1]s,error!=""}[3h] offset 1d))
            or 0 * sum by (model) (increase(bot_llm_calls_total{%[1]s,error!=""}[3h]))) > 0)` $bot) }}{{ with . | first | label "model" }} Compared with yesterday, errors increased most for the model "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotModelErrorsHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotModelErrorsHigh.md
          summary: |-
            {{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}Bot {{ $labels.bot }} on {{ $labels.channel }}: {{ with query (printf `bottomk by () (1, window:bot_baseline:observations{%[1]s,kpi="llm_errors"}
            and (window:bot_baseline:deviation{%[1]s,kpi="llm_errors"} > 1
            or topk(1, window:bot_baseline:deviation{%[1]s,kpi="llm_errors"} > 0.5)))
            or on () window:bot_baseline:observations{%[1]s,kpi="llm_errors",window="1d"} > 0` $bot) }}{{ $window := . | first | label "window" }}{{ with query (printf `window:bot_baseline:observed{%[1]s,window=%[2]q,kpi="llm_errors"}` $bot $window) }}{{ . | first | value | printf "%.0f" }}{{ end }} of {{ . | first | value | printf "%.0f" }} LLM calls failed in the last {{ $window }}, where {{ with query (printf `window:bot_baseline:expected{%[1]s,window=%[2]q,kpi="llm_errors"}` $bot $window) }}{{ . | first | value | printf "%.0f are" | reReplaceAll "^1 are" "1 is" }}{{ end }} usual{{ else }}the last day has no data that could show a recovery{{ end }}.
      # The LLM error rate, if it is above 10% in a window that has enough LLM calls.
      # A window of several hours does not count if its last quarter, or a shorter window, shows a recovery.
      - record: kpi:bot_rate:above_default_threshold
        expr: |-
          sum by (cluster, namespace, job, bot, channel) (increase(bot_llm_calls_total{error!=""}[15m]))
          / sum by (cluster, namespace, job, bot, channel) (increase(bot_llm_calls_total[15m])) > 0.1
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_llm_calls_total[15m])) >= 50
          or sum by (cluster, namespace, job, bot, channel) (increase(bot_llm_calls_total{error!=""}[6h]))
          / sum by (cluster, namespace, job, bot, channel) (increase(bot_llm_calls_total[6h])) > 0.1
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_llm_calls_total{error!=""}[90m]))
          / sum by (cluster, namespace, job, bot, channel) (increase(bot_llm_calls_total[90m])) > 0.1
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_llm_calls_total[90m])) >= 12.5
          unless (
            sum by (cluster, namespace, job, bot, channel) (increase(bot_llm_calls_total{error!=""}[15m]))
            / sum by (cluster, namespace, job, bot, channel) (increase(bot_llm_calls_total[15m])) <= 0.1
            and sum by (cluster, namespace, job, bot, channel) (increase(bot_llm_calls_total[15m])) >= 12.5
          )
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_llm_calls_total[6h])) >= 50
        labels:
          kpi: llm_errors
      # The highest plausible rate in each window since the fixed threshold began to fire.
      - record: window:bot_rate:upper_bound
        expr: |-
          (
            window:bot_baseline:observed{kpi="llm_errors"}
            + 4 * sqrt(window:bot_baseline:observed{kpi="llm_errors"} + 4)
          )
          / window:bot_baseline:observations{kpi="llm_errors"}
          and on (cluster, namespace, job, bot, channel, window) window:bot_alert:fired_ratio{kpi="llm_errors",alertname="BotModelErrorsHigh",baseline="fixed"} > 0.9
        labels:
          kpi: llm_errors
      # Fires if the LLM error rate among at least 50 LLM calls in the last 15m or 6h is above 10%, and keeps firing until it is certainly below 7.5% or has stayed below the threshold for 7d.
      - alert: BotModelErrorsHigh
        expr: |-
          group by (cluster, namespace, job, bot, channel) (
            kpi:bot_rate:above_default_threshold{kpi="llm_errors"}
            unless on (cluster, namespace, job, bot, channel) present_over_time(ALERTS{alertname="BotModelErrorsHigh",alertstate="firing",baseline="learned"}[6h])
            or ALERTS{alertname="BotModelErrorsHigh",alertstate="firing",baseline="fixed"}
            and on (cluster, namespace, job, bot, channel) window:bot_baseline:observations{kpi="llm_errors"} > 0
            unless on (cluster, namespace, job, bot, channel) window:bot_rate:upper_bound{kpi="llm_errors"} < 0.075
            and on (cluster, namespace, job, bot, channel) present_over_time(kpi:bot_rate:above_default_threshold{kpi="llm_errors"}[7d:10m])
          )
        for: 5m
        keep_firing_for: 10m
        labels:
          baseline: fixed
          module: llm
          severity: warning
        annotations:
          dashboard_url: |-
            http://localhost:3000/d/bot-llm?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` (or (and (query (printf `bot_exporter_ready{cluster=%q}` $labels.cluster)) $labels.cluster) ``) $labels.namespace $labels.job $labels.bot $labels.channel }}{{ with query (printf `sum by (cluster, namespace, job, bot, channel) (increase(bot_llm_calls_total{%[1]s,error!=""}[15m]))
            / sum by (cluster, namespace, job, bot, channel) (increase(bot_llm_calls_total{%[1]s}[15m])) > 0.1
            and sum by (cluster, namespace, job, bot, channel) (increase(bot_llm_calls_total{%[1]s}[15m])) >= 50` $bot) }}{{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing=15m{{ else }}{{ with query "1000 * vector(time() + -43200)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing=6h{{ end }}&to=now
          description: |-
            A high percentage of the bot's LLM calls fail.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }}{{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` (or (and (query (printf `bot_exporter_ready{cluster=%q}` $labels.cluster)) $labels.cluster) ``) $labels.namespace $labels.job $labels.bot $labels.channel }}{{ with query (printf `topk(1, sum by (model) (increase(bot_llm_calls_total{%[1]s,error!=""}[15m]))
            - (sum by (model) (increase(bot_llm_calls_total{%[1]s,error!=""}[15m] offset 1d))
            or 0 * sum by (model) (increase(bot_llm_calls_total{%[1]s,error!=""}[15m]))) > 0)` $bot) }}{{ with . | first | label "model" }} Compared with yesterday, errors increased most for the model "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotModelErrorsHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotModelErrorsHigh.md
          summary: '{{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` (or (and (query (printf `bot_exporter_ready{cluster=%q}` $labels.cluster)) $labels.cluster) ``) $labels.namespace $labels.job $labels.bot $labels.channel }}Bot {{ $labels.bot }} on {{ $labels.channel }}: the LLM error rate rose above 10%.{{ with query (printf `sum(increase(bot_llm_calls_total{%[1]s}[15m])) > 0` $bot) }} In the last 15 minutes, {{ with query (printf `sum(increase(bot_llm_calls_total{%[1]s,error!=""}[15m]))` $bot) }}{{ . | first | value | printf "%.0f" }}{{ end }} of {{ . | first | value | printf "%.0f" }} LLM calls failed.{{ end }}{{ with query (printf `sum(increase(bot_llm_calls_total{%[1]s}[6h])) > 0` $bot) }} In the last 6 hours, {{ with query (printf `sum(increase(bot_llm_calls_total{%[1]s,error!=""}[6h]))` $bot) }}{{ . | first | value | printf "%.0f" }}{{ end }} of {{ . | first | value | printf "%.0f" }} LLM calls failed.{{ end }}'
  - name: bot-llm.alerts
    interval: 1m
    rules:
      # Fires if the LLM cost in the last 1d is unusually high.
      - alert: BotModelCostHigh
        expr: |-
          sum by (cluster, namespace, job, bot, channel, currency) (increase(bot_llm_cost_total[1d]))
          > 2 * sum by (cluster, namespace, job, bot, channel, currency) (increase(bot_llm_cost_total[1d] offset 7d)) + 5
          and sum by (cluster, namespace, job, bot, channel, currency) (increase(bot_llm_cost_total[1d]))
          > 2 * (sum by (cluster, namespace, job, bot, channel, currency) (increase(bot_llm_cost_total[7d:1h] offset 1d))
          / on (bot, channel, cluster, job, namespace) group_left () ((sum by (cluster, namespace, job, bot, channel) (increase(bot_chats_started_total[7d:1h] offset 1d))
          / sum by (cluster, namespace, job, bot, channel) (increase(bot_chats_started_total[1d])) < 7
          or 0 * sum by (cluster, namespace, job, bot, channel) (increase(bot_llm_calls_total[1d])) + 7) > 0)) + 5
          and on (cluster, namespace, job, bot, channel) sum by (cluster, namespace, job, bot, channel) (increase(bot_llm_calls_total[1d])) >= 100
        for: 30m
        keep_firing_for: 10m
        labels:
          module: llm
          severity: warning
        annotations:
          dashboard_url: http://localhost:3000/d/bot-llm?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -172800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing=1d&to=now
          description: |-
            The threshold for bot {{ $labels.bot }} on {{ $labels.channel }} is 2 times the usual cost, plus 5 {{ $labels.currency }}. The usual cost is the higher of two amounts: the cost in the same period last week, and last week's cost per chat times the current number of chats. The bot may be making more LLM calls, or using more tokens per call.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }}{{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` (or (and (query (printf `bot_exporter_ready{cluster=%q}` $labels.cluster)) $labels.cluster) ``) $labels.namespace $labels.job $labels.bot $labels.channel }}{{ with query (printf `topk(1, sum by (model) (increase(bot_llm_cost_total{%[1]s}[1d]))
            - (sum by (model) (increase(bot_llm_cost_total{%[1]s}[1d] offset 1d))
            or 0 * sum by (model) (increase(bot_llm_cost_total{%[1]s}[1d]))) > 0)` $bot) }}{{ with . | first | label "model" }} Compared with yesterday, the cost increased most for the model "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotModelCostHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotModelCostHigh.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: LLM calls cost {{ $value | printf "%.2f" }} {{ $labels.currency }} in the last day, more than 2 times the usual cost.'
