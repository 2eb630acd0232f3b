# Generated from the metric definitions; do not edit. To change thresholds, see ../README.md.
groups:
  - name: bot-tools.alerts.tool_errors
    interval: 1m
    rules:
      # The sample size in each window. Short windows suit busy bots, and long windows small bots.
      - record: window:bot_baseline:observations
        expr: |-
          sum by (cluster, namespace, job, bot, channel, tool, window) (
            label_replace(increase(bot_baseline_observations_total{kpi="tool_errors"}[20m]), "window", "20m", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="tool_errors"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="tool_errors"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="tool_errors"}[8h:10m]), "window", "8h", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="tool_errors"}[1d:30m]), "window", "1d", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="tool_errors"}[3d:1h]), "window", "3d", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="tool_errors"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: tool_errors
      # The observed total: the number of affected chats, messages or calls, or the sum of the ratings.
      - record: window:bot_baseline:observed
        expr: |-
          sum by (cluster, namespace, job, bot, channel, tool, window) (
            label_replace(increase(bot_baseline_observed_total{kpi="tool_errors"}[20m]), "window", "20m", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="tool_errors"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="tool_errors"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="tool_errors"}[8h:10m]), "window", "8h", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="tool_errors"}[1d:30m]), "window", "1d", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="tool_errors"}[3d:1h]), "window", "3d", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="tool_errors"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: tool_errors
      # The usual total, which the exporter learns for each hour of the week. A lasting change is usual after three weeks.
      - record: window:bot_baseline:expected
        expr: |-
          sum by (cluster, namespace, job, bot, channel, tool, window) (
            label_replace(increase(bot_baseline_expected_total{kpi="tool_errors"}[20m]), "window", "20m", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="tool_errors"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="tool_errors"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="tool_errors"}[8h:10m]), "window", "8h", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="tool_errors"}[1d:30m]), "window", "1d", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="tool_errors"}[3d:1h]), "window", "3d", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="tool_errors"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: tool_errors
      # The variance that chance causes in the total. Short windows get more, because they have more chances to fire.
      - record: window:bot_baseline:variance
        expr: |-
          sum by (cluster, namespace, job, bot, channel, tool, window) (
            label_replace(1.3 * increase(bot_baseline_variance_total{kpi="tool_errors"}[20m]), "window", "20m", "", "")
            or label_replace(1.3 * increase(bot_baseline_variance_total{kpi="tool_errors"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_variance_total{kpi="tool_errors"}[3h]), "window", "3h", "", "")
            or label_replace(0.9 * increase(bot_baseline_variance_total{kpi="tool_errors"}[8h:10m]), "window", "8h", "", "")
            or label_replace(0.7 * increase(bot_baseline_variance_total{kpi="tool_errors"}[1d:30m]), "window", "1d", "", "")
            or label_replace(0.4 * increase(bot_baseline_variance_total{kpi="tool_errors"}[3d:1h]), "window", "3d", "", "")
            or label_replace(0.3 * increase(bot_baseline_variance_total{kpi="tool_errors"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: tool_errors
      # How much worse the total is on an ordinary bad day. Such days even out in long windows.
      - record: window:bot_baseline:tolerance
        expr: |-
          sum by (cluster, namespace, job, bot, channel, tool, window) (
            label_replace(1.2 * increase(bot_baseline_tolerance_total{kpi="tool_errors"}[20m]), "window", "20m", "", "")
            or label_replace(1.2 * increase(bot_baseline_tolerance_total{kpi="tool_errors"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_tolerance_total{kpi="tool_errors"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_tolerance_total{kpi="tool_errors"}[8h:10m]), "window", "8h", "", "")
            or label_replace(0.9 * increase(bot_baseline_tolerance_total{kpi="tool_errors"}[1d:30m]), "window", "1d", "", "")
            or label_replace(0.75 * increase(bot_baseline_tolerance_total{kpi="tool_errors"}[3d:1h]), "window", "3d", "", "")
            or label_replace(0.75 * increase(bot_baseline_tolerance_total{kpi="tool_errors"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: tool_errors
      # How much worse than usual each window is. Above 1, chance (4 standard deviations, plus 3 for small samples)
      # and an ordinary bad day cannot explain the difference. The longest windows wait for three days of data.
      - record: window:bot_baseline:deviation
        expr: |-
          (window:bot_baseline:observed{kpi="tool_errors"} - window:bot_baseline:expected{kpi="tool_errors"})
          / (
            3 + sqrt(
              4 ^ 2 * window:bot_baseline:variance{kpi="tool_errors"}
              + window:bot_baseline:tolerance{kpi="tool_errors"} ^ 2
            )
          )
          unless (
            window:bot_baseline:observations{kpi="tool_errors",window=~"3d|7d"}
            unless on (cluster, namespace, job, bot, channel, tool) bot_baseline_observations_total{kpi="tool_errors"} offset 3d
            unless on (namespace, job, bot, channel, tool) bot_baseline_observations_total{kpi="tool_errors",cluster=""} offset 3d
          )
        labels:
          kpi: tool_errors
      # The share of each window in which an alert was firing. A window without the alert has no series.
      - record: window:bot_alert:fired_ratio
        expr: |-
          max by (cluster, namespace, job, bot, channel, tool, alertname, baseline, severity, window) (
            label_replace(count_over_time(ALERTS{alertname="BotToolErrorsHigh",alertstate="firing",baseline!=""}[20m:5m]) / 4, "window", "20m", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotToolErrorsHigh",alertstate="firing",baseline!=""}[1h:5m]) / 12, "window", "1h", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotToolErrorsHigh",alertstate="firing",baseline!=""}[3h:5m]) / 36, "window", "3h", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotToolErrorsHigh",alertstate="firing",baseline!=""}[8h:5m]) / 96, "window", "8h", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotToolErrorsHigh",alertstate="firing",baseline!=""}[1d:5m]) / 288, "window", "1d", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotToolErrorsHigh",alertstate="firing",baseline!=""}[3d:5m]) / 864, "window", "3d", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotToolErrorsHigh",alertstate="firing",baseline!=""}[7d:5m]) / 2016, "window", "7d", "", "")
          )
        labels:
          alertname: BotToolErrorsHigh
          kpi: tool_errors
      # While the alert fires, how far the KPI is from its usual value, in the window that shows it most clearly.
      - record: kpi:bot_incident:size
        expr: |-
          max by (cluster, namespace, job, bot, channel, tool) (
            (window:bot_baseline:observed{kpi="tool_errors"} - window:bot_baseline:expected{kpi="tool_errors"})
            / window:bot_baseline:observations{kpi="tool_errors"}
            and topk by (cluster, namespace, job, bot, channel, tool) (1, window:bot_baseline:deviation{kpi="tool_errors"} > 0.5)
            and on (cluster, namespace, job, bot, channel, tool) ALERTS{alertname="BotToolErrorsHigh",alertstate="firing",baseline="learned"}
          )
        labels:
          kpi: tool_errors
      # 1 while the alert has to continue, and 0 after a week without observations or after a recovery. A recovery is a window
      # since the alert began that is close to usual, and that is still better than the incident if we add a margin for luck.
      # The last line supplies the 0.
      - record: kpi:bot_incident:ongoing
        expr: |-
          max by (cluster, namespace, job, bot, channel, tool) (
            ALERTS{alertname="BotToolErrorsHigh",alertstate="firing",baseline="learned"}
            and on (cluster, namespace, job, bot, channel, tool) (
              window:bot_baseline:observations{kpi="tool_errors"} > 0
              and on (cluster, namespace, job, bot, channel, tool) avg_over_time(kpi:bot_incident:size{kpi="tool_errors"}[7d])
            )
            unless on (cluster, namespace, job, bot, channel, tool) (
              window:bot_baseline:deviation{kpi="tool_errors"} < 0.5
              and (
                window:bot_baseline:observed{kpi="tool_errors"} - window:bot_baseline:expected{kpi="tool_errors"}
                + 5 * (1 + sqrt(window:bot_baseline:variance{kpi="tool_errors"}))
              )
              / window:bot_baseline:observations{kpi="tool_errors"}
              < on (cluster, namespace, job, bot, channel, tool) group_left () avg_over_time(kpi:bot_incident:size{kpi="tool_errors"}[7d])
              and on (cluster, namespace, job, bot, channel, tool, window) window:bot_alert:fired_ratio{kpi="tool_errors",alertname="BotToolErrorsHigh",baseline="learned"} > 0.9
            )
            or 0 * ALERTS{alertname="BotToolErrorsHigh",alertstate="firing",baseline="learned"}
          )
        labels:
          alertname: BotToolErrorsHigh
          kpi: tool_errors
      # Fires if the tool error rate is worse than usual.
      - alert: BotToolErrorsHigh
        expr: |-
          group by (cluster, namespace, job, bot, channel, tool) (
            window:bot_baseline:deviation{kpi="tool_errors"} > 1
            unless on (cluster, namespace, job, bot, channel, tool, window) (
              window:bot_alert:fired_ratio{kpi="tool_errors",alertname="BotToolErrorsHigh",baseline="fixed"}
              unless on (cluster, namespace, job, bot, channel, tool) window:bot_baseline:expected{kpi="tool_errors",window="1d"}
              + window:bot_baseline:tolerance{kpi="tool_errors",window="1d"} / 2
              >= 0.16 * window:bot_baseline:observations{kpi="tool_errors",window="1d"}
            )
            unless on (cluster, namespace, job, bot, channel, tool, window) window:bot_alert:fired_ratio{kpi="tool_errors",alertname="BotToolErrorsHigh",baseline="learned"}
            or last_over_time(kpi:bot_incident:ongoing{kpi="tool_errors",alertname="BotToolErrorsHigh"}[1d]) == 1
          )
        for: 1m
        keep_firing_for: 10m
        labels:
          baseline: learned
          module: llm
          severity: warning
        annotations:
          dashboard_url: |-
            http://localhost:3000/d/bot-llm?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}{{ with query (printf `bottomk by () (1, window:bot_baseline:observations{%[1]s,tool=%[2]q,kpi="tool_errors"}
            and (window:bot_baseline:deviation{%[1]s,tool=%[2]q,kpi="tool_errors"} > 1
            or topk(1, window:bot_baseline:deviation{%[1]s,tool=%[2]q,kpi="tool_errors"} > 0.5)))
            or on () window:bot_baseline:observations{%[1]s,tool=%[2]q,kpi="tool_errors",window="1d"} > 0` $bot $labels.tool) }}{{ $window := . | first | label "window" }}{{ with query (printf "1000 * (time() - clamp_min(vector(2 * %f), 10800))" (parseDuration $window)) }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing={{ $window }}{{ else }}{{ with query "1000 * vector(time() + -604800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ end }}&to=now
          description: 'A high percentage of the calls to one tool fail. The figures leave out the rest of a chat after 2 such events.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotToolErrorsHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotToolErrorsHigh.md
          summary: |-
            {{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}Tool {{ $labels.tool }} of bot {{ $labels.bot }} on {{ $labels.channel }}: {{ with query (printf `bottomk by () (1, window:bot_baseline:observations{%[1]s,tool=%[2]q,kpi="tool_errors"}
            and (window:bot_baseline:deviation{%[1]s,tool=%[2]q,kpi="tool_errors"} > 1
            or topk(1, window:bot_baseline:deviation{%[1]s,tool=%[2]q,kpi="tool_errors"} > 0.5)))
            or on () window:bot_baseline:observations{%[1]s,tool=%[2]q,kpi="tool_errors",window="1d"} > 0` $bot $labels.tool) }}{{ $window := . | first | label "window" }}{{ with query (printf `window:bot_baseline:observed{%[1]s,tool=%[2]q,window=%[3]q,kpi="tool_errors"}` $bot $labels.tool $window) }}{{ . | first | value | printf "%.0f" }}{{ end }} of {{ . | first | value | printf "%.0f" }} calls failed in the last {{ $window }}, where {{ with query (printf `window:bot_baseline:expected{%[1]s,tool=%[2]q,window=%[3]q,kpi="tool_errors"}` $bot $labels.tool $window) }}{{ . | first | value | printf "%.0f are" | reReplaceAll "^1 are" "1 is" }}{{ end }} usual{{ else }}the last day has no data that could show a recovery{{ end }}.
      # The tool error rate, if it is above 20% in a window that has enough calls to the tool.
      # A window of several hours does not count if its last quarter, or a shorter window, shows a recovery.
      - record: kpi:bot_rate:above_default_threshold
        expr: |-
          sum by (cluster, namespace, job, bot, channel, tool) (increase(bot_tool_calls_total{error!=""}[1h]))
          / sum by (cluster, namespace, job, bot, channel, tool) (increase(bot_tool_calls_total[1h])) > 0.2
          and sum by (cluster, namespace, job, bot, channel, tool) (increase(bot_tool_calls_total[1h])) >= 40
        labels:
          kpi: tool_errors
      # The highest plausible rate in each window since the fixed threshold began to fire.
      - record: window:bot_rate:upper_bound
        expr: |-
          (
            window:bot_baseline:observed{kpi="tool_errors"}
            + 4 * sqrt(window:bot_baseline:observed{kpi="tool_errors"} + 4)
          )
          / window:bot_baseline:observations{kpi="tool_errors"}
          and on (cluster, namespace, job, bot, channel, tool, window) window:bot_alert:fired_ratio{kpi="tool_errors",alertname="BotToolErrorsHigh",baseline="fixed"} > 0.9
        labels:
          kpi: tool_errors
      # Fires if the tool error rate among at least 40 calls to the tool in the last 1h is above 20%, and keeps firing until it is certainly below 15% or has stayed below the threshold for 7d.
      - alert: BotToolErrorsHigh
        expr: |-
          group by (cluster, namespace, job, bot, channel, tool) (
            kpi:bot_rate:above_default_threshold{kpi="tool_errors"}
            unless on (cluster, namespace, job, bot, channel, tool) present_over_time(ALERTS{alertname="BotToolErrorsHigh",alertstate="firing",baseline="learned"}[1h])
            or ALERTS{alertname="BotToolErrorsHigh",alertstate="firing",baseline="fixed"}
            and on (cluster, namespace, job, bot, channel, tool) window:bot_baseline:observations{kpi="tool_errors"} > 0
            unless on (cluster, namespace, job, bot, channel, tool) window:bot_rate:upper_bound{kpi="tool_errors"} < 0.15
            and on (cluster, namespace, job, bot, channel, tool) present_over_time(kpi:bot_rate:above_default_threshold{kpi="tool_errors"}[7d:10m])
          )
        for: 10m
        keep_firing_for: 10m
        labels:
          baseline: fixed
          module: llm
          severity: warning
        annotations:
          dashboard_url: http://localhost:3000/d/bot-llm?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing=1h&to=now
          description: 'A high percentage of the calls to one tool fail.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotToolErrorsHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotToolErrorsHigh.md
          summary: '{{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` (or (and (query (printf `bot_exporter_ready{cluster=%q}` $labels.cluster)) $labels.cluster) ``) $labels.namespace $labels.job $labels.bot $labels.channel }}Tool {{ $labels.tool }} of bot {{ $labels.bot }} on {{ $labels.channel }}: the tool error rate rose above 20%.{{ with query (printf `sum(increase(bot_tool_calls_total{%[1]s,tool=%[2]q}[1h])) > 0` $bot $labels.tool) }} In the last hour, {{ with query (printf `sum(increase(bot_tool_calls_total{%[1]s,tool=%[2]q,error!=""}[1h]))` $bot $labels.tool) }}{{ . | first | value | printf "%.0f" }}{{ end }} of {{ . | first | value | printf "%.0f" }} calls failed.{{ end }}'
