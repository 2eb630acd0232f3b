# Generated from the metric definitions; do not edit. To change thresholds, see ../README.md.
groups:
  - name: bot-handover.alerts.handover
    interval: 1m
    rules:
      # The sample size in each window. Short windows suit busy bots, and long windows small bots.
      - record: window:bot_baseline:observations
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(increase(bot_baseline_observations_total{kpi="handover"}[20m]), "window", "20m", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="handover"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="handover"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="handover"}[8h:10m]), "window", "8h", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="handover"}[1d:30m]), "window", "1d", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="handover"}[3d:1h]), "window", "3d", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="handover"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: handover
      # The observed total: the number of affected chats, messages or calls, or the sum of the ratings.
      - record: window:bot_baseline:observed
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(increase(bot_baseline_observed_total{kpi="handover"}[20m]), "window", "20m", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="handover"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="handover"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="handover"}[8h:10m]), "window", "8h", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="handover"}[1d:30m]), "window", "1d", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="handover"}[3d:1h]), "window", "3d", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="handover"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: handover
      # The usual total, which the exporter learns for each hour of the week. A lasting change is usual after three weeks.
      - record: window:bot_baseline:expected
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(increase(bot_baseline_expected_total{kpi="handover"}[20m]), "window", "20m", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="handover"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="handover"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="handover"}[8h:10m]), "window", "8h", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="handover"}[1d:30m]), "window", "1d", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="handover"}[3d:1h]), "window", "3d", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="handover"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: handover
      # The variance that chance causes in the total. Short windows get more, because they have more chances to fire.
      - record: window:bot_baseline:variance
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(1.3 * increase(bot_baseline_variance_total{kpi="handover"}[20m]), "window", "20m", "", "")
            or label_replace(1.3 * increase(bot_baseline_variance_total{kpi="handover"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_variance_total{kpi="handover"}[3h]), "window", "3h", "", "")
            or label_replace(0.9 * increase(bot_baseline_variance_total{kpi="handover"}[8h:10m]), "window", "8h", "", "")
            or label_replace(0.7 * increase(bot_baseline_variance_total{kpi="handover"}[1d:30m]), "window", "1d", "", "")
            or label_replace(0.4 * increase(bot_baseline_variance_total{kpi="handover"}[3d:1h]), "window", "3d", "", "")
            or label_replace(0.3 * increase(bot_baseline_variance_total{kpi="handover"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: handover
      # How much worse the total is on an ordinary bad day. Such days even out in long windows.
      - record: window:bot_baseline:tolerance
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(1.2 * increase(bot_baseline_tolerance_total{kpi="handover"}[20m]), "window", "20m", "", "")
            or label_replace(1.2 * increase(bot_baseline_tolerance_total{kpi="handover"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_tolerance_total{kpi="handover"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_tolerance_total{kpi="handover"}[8h:10m]), "window", "8h", "", "")
            or label_replace(0.9 * increase(bot_baseline_tolerance_total{kpi="handover"}[1d:30m]), "window", "1d", "", "")
            or label_replace(0.75 * increase(bot_baseline_tolerance_total{kpi="handover"}[3d:1h]), "window", "3d", "", "")
            or label_replace(0.75 * increase(bot_baseline_tolerance_total{kpi="handover"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: handover
      # How much worse than usual each window is. Above 1, chance (4 standard deviations, plus 3 for small samples)
      # and an ordinary bad day cannot explain the difference. The longest windows wait for three days of data.
      - record: window:bot_baseline:deviation
        expr: |-
          (window:bot_baseline:observed{kpi="handover"} - window:bot_baseline:expected{kpi="handover"})
          / (
            3 + sqrt(
              4 ^ 2 * window:bot_baseline:variance{kpi="handover"}
              + window:bot_baseline:tolerance{kpi="handover"} ^ 2
            )
          )
          unless (
            window:bot_baseline:observations{kpi="handover",window=~"3d|7d"}
            unless on (cluster, namespace, job, bot, channel) bot_baseline_observations_total{kpi="handover"} offset 3d
            unless on (namespace, job, bot, channel) bot_baseline_observations_total{kpi="handover",cluster=""} offset 3d
          )
        labels:
          kpi: handover
      # The share of each window in which an alert was firing. A window without the alert has no series.
      - record: window:bot_alert:fired_ratio
        expr: |-
          max by (cluster, namespace, job, bot, channel, alertname, baseline, severity, window) (
            label_replace(count_over_time(ALERTS{alertname="BotHandoverRateHigh",alertstate="firing",baseline!=""}[20m:5m]) / 4, "window", "20m", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotHandoverRateHigh",alertstate="firing",baseline!=""}[1h:5m]) / 12, "window", "1h", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotHandoverRateHigh",alertstate="firing",baseline!=""}[3h:5m]) / 36, "window", "3h", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotHandoverRateHigh",alertstate="firing",baseline!=""}[8h:5m]) / 96, "window", "8h", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotHandoverRateHigh",alertstate="firing",baseline!=""}[1d:5m]) / 288, "window", "1d", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotHandoverRateHigh",alertstate="firing",baseline!=""}[3d:5m]) / 864, "window", "3d", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotHandoverRateHigh",alertstate="firing",baseline!=""}[7d:5m]) / 2016, "window", "7d", "", "")
          )
        labels:
          alertname: BotHandoverRateHigh
          kpi: handover
      # While the alert fires, how far the KPI is from its usual value, in the window that shows it most clearly.
      - record: kpi:bot_incident:size
        expr: |-
          max by (cluster, namespace, job, bot, channel) (
            (window:bot_baseline:observed{kpi="handover"} - window:bot_baseline:expected{kpi="handover"})
            / window:bot_baseline:observations{kpi="handover"}
            and topk by (cluster, namespace, job, bot, channel) (1, window:bot_baseline:deviation{kpi="handover"} > 0.5)
            and on (cluster, namespace, job, bot, channel) ALERTS{alertname="BotHandoverRateHigh",alertstate="firing",baseline="learned"}
          )
        labels:
          kpi: handover
      # 1 while the alert has to continue, and 0 after a week without observations or after a recovery. A recovery is a window
      # since the alert began that is close to usual, and that is still better than the incident if we add a margin for luck.
      # The last line supplies the 0.
      - record: kpi:bot_incident:ongoing
        expr: |-
          max by (cluster, namespace, job, bot, channel) (
            ALERTS{alertname="BotHandoverRateHigh",alertstate="firing",baseline="learned"}
            and on (cluster, namespace, job, bot, channel) (
              window:bot_baseline:observations{kpi="handover"} > 0
              and on (cluster, namespace, job, bot, channel) avg_over_time(kpi:bot_incident:size{kpi="handover"}[7d])
            )
            unless on (cluster, namespace, job, bot, channel) (
              window:bot_baseline:deviation{kpi="handover"} < 0.5
              and (
                window:bot_baseline:observed{kpi="handover"} - window:bot_baseline:expected{kpi="handover"}
                + 5 * (1 + sqrt(window:bot_baseline:variance{kpi="handover"}))
              )
              / window:bot_baseline:observations{kpi="handover"}
              < on (cluster, namespace, job, bot, channel) group_left () avg_over_time(kpi:bot_incident:size{kpi="handover"}[7d])
              and on (cluster, namespace, job, bot, channel, window) window:bot_alert:fired_ratio{kpi="handover",alertname="BotHandoverRateHigh",baseline="learned"} > 0.9
            )
            or 0 * ALERTS{alertname="BotHandoverRateHigh",alertstate="firing",baseline="learned"}
          )
        labels:
          alertname: BotHandoverRateHigh
          kpi: handover
      # The windows in which reported LLM errors explain the part of the deviation that is above 1. This needs bot-llm.yml.
      - record: window:bot_baseline:explained_by_llm
        expr: |-
          (1 - 1 / (window:bot_baseline:deviation{kpi="handover"} > 1))
          * (window:bot_baseline:observed{kpi="handover"} - window:bot_baseline:expected{kpi="handover"})
          / window:bot_baseline:observations{kpi="handover"}
          < on (cluster, namespace, job, bot, window) group_left () max_over_time(window:bot_llm_errors:impact{kpi="llm_errors"}[1h])
        labels:
          kpi: handover
      # Fires if the chat handover rate is worse than usual, unless LLM errors explain it.
      - alert: BotHandoverRateHigh
        expr: |-
          group by (cluster, namespace, job, bot, channel) (
            window:bot_baseline:deviation{kpi="handover"} > 1
            unless on (cluster, namespace, job, bot, channel, window) window:bot_alert:fired_ratio{kpi="handover",alertname="BotHandoverRateHigh",baseline="fixed"}
            unless window:bot_baseline:explained_by_llm{kpi="handover"}
            unless on (cluster, namespace, job, bot, channel, window) window:bot_alert:fired_ratio{kpi="handover",alertname="BotHandoverRateHigh",baseline="learned"}
            or last_over_time(kpi:bot_incident:ongoing{kpi="handover",alertname="BotHandoverRateHigh"}[1d]) == 1
          )
        for: 1m
        keep_firing_for: 10m
        labels:
          baseline: learned
          module: handover
          severity: warning
        annotations:
          dashboard_url: |-
            http://localhost:3000/d/bot-handover?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}{{ with query (printf `bottomk by () (1, window:bot_baseline:observations{%[1]s,kpi="handover"}
            and (window:bot_baseline:deviation{%[1]s,kpi="handover"} > 1
            or topk(1, window:bot_baseline:deviation{%[1]s,kpi="handover"} > 0.5)))
            or on () window:bot_baseline:observations{%[1]s,kpi="handover",window="1d"} > 0` $bot) }}{{ $window := . | first | label "window" }}{{ with query (printf "1000 * (time() - clamp_min(vector(2 * %f), 10800))" (parseDuration $window)) }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing={{ $window }}{{ else }}{{ with query "1000 * vector(time() + -604800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ end }}&to=now
          description: |-
            Users ask for a human agent in a high percentage of chats.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }}{{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` (or (and (query (printf `bot_exporter_ready{cluster=%q}` $labels.cluster)) $labels.cluster) ``) $labels.namespace $labels.job $labels.bot $labels.channel }}{{ with query (printf `topk(1, sum by (topic) (increase(bot_topic_chats_total{%[1]s,outcome="escalated"}[3h]))
            - (sum by (topic) (increase(bot_topic_chats_total{%[1]s,outcome="escalated"}[3h] offset 1d))
            or 0 * sum by (topic) (increase(bot_topic_chats_total{%[1]s,outcome="escalated"}[3h]))) > 0)` $bot) }}{{ with . | first | label "topic" }} Compared with yesterday, the number of such chats increased most for the topic "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotHandoverRateHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotHandoverRateHigh.md
          summary: |-
            {{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}Bot {{ $labels.bot }} on {{ $labels.channel }}: {{ with query (printf `bottomk by () (1, window:bot_baseline:observations{%[1]s,kpi="handover"}
            and (window:bot_baseline:deviation{%[1]s,kpi="handover"} > 1
            or topk(1, window:bot_baseline:deviation{%[1]s,kpi="handover"} > 0.5)))
            or on () window:bot_baseline:observations{%[1]s,kpi="handover",window="1d"} > 0` $bot) }}{{ $window := . | first | label "window" }}{{ with query (printf `window:bot_baseline:observed{%[1]s,window=%[2]q,kpi="handover"}` $bot $window) }}{{ . | first | value | printf "%.0f" }}{{ end }} of {{ . | first | value | printf "%.0f" }} chats had a handover in the last {{ $window }}, where {{ with query (printf `window:bot_baseline:expected{%[1]s,window=%[2]q,kpi="handover"}` $bot $window) }}{{ . | first | value | printf "%.0f are" | reReplaceAll "^1 are" "1 is" }}{{ end }} usual{{ else }}the last day has no data that could show a recovery{{ end }}.
      # The chat handover rate, if it is above 30% in a window that has enough chats.
      # A window of several hours does not count if its last quarter, or a shorter window, shows a recovery.
      - record: kpi:bot_rate:high
        expr: |-
          sum by (cluster, namespace, job, bot, channel) (increase(bot_handover_chats_total[1h]))
          / sum by (cluster, namespace, job, bot, channel) (increase(bot_chats_started_total[1h])) > 0.3
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_chats_started_total[1h])) >= 50
          or sum by (cluster, namespace, job, bot, channel) (increase(bot_handover_chats_total[1d]))
          / sum by (cluster, namespace, job, bot, channel) (increase(bot_chats_started_total[1d])) > 0.3
          unless sum by (cluster, namespace, job, bot, channel) (increase(bot_handover_chats_total[6h]))
          / sum by (cluster, namespace, job, bot, channel) (increase(bot_chats_started_total[6h])) <= 0.3
          and sum by (cluster, namespace, job, bot, channel) (last_over_time(bot_chats_started_total[1h] offset 1d))
          unless (
            sum by (cluster, namespace, job, bot, channel) (increase(bot_handover_chats_total[1h]))
            / sum by (cluster, namespace, job, bot, channel) (increase(bot_chats_started_total[1h])) <= 0.3
            and sum by (cluster, namespace, job, bot, channel) (increase(bot_chats_started_total[1h])) >= 12.5
          )
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_chats_started_total[1d])) >= 50
        labels:
          kpi: handover
      # The same rate, unless the bot reaches 24% on ordinary days.
      # In its first week, a bot needs a usual rate of at least half the threshold for that exception.
      - record: kpi:bot_rate:above_default_threshold
        expr: |-
          kpi:bot_rate:high{kpi="handover"}
          unless on (cluster, namespace, job, bot, channel) (
            window:bot_baseline:expected{kpi="handover",window=~"1h|1d"}
            + window:bot_baseline:tolerance{kpi="handover",window=~"1h|1d"} / 2
            >= 0.24 * window:bot_baseline:observations{kpi="handover",window=~"1h|1d"}
            unless (
              window:bot_baseline:expected{kpi="handover",window=~"1h|1d"}
              < 0.15 * window:bot_baseline:observations{kpi="handover",window=~"1h|1d"}
              unless on (cluster, namespace, job, bot, channel) bot_baseline_observations_total{kpi="handover"} offset 7d
              unless on (namespace, job, bot, channel) bot_baseline_observations_total{kpi="handover",cluster=""} offset 7d
            )
          )
        labels:
          kpi: handover
      # The highest plausible rate in each window since the fixed threshold began to fire.
      - record: window:bot_rate:upper_bound
        expr: |-
          (
            window:bot_baseline:observed{kpi="handover"}
            + 4 * sqrt(window:bot_baseline:observed{kpi="handover"} + 4)
          )
          / window:bot_baseline:observations{kpi="handover"}
          and on (cluster, namespace, job, bot, channel, window) window:bot_alert:fired_ratio{kpi="handover",alertname="BotHandoverRateHigh",baseline="fixed"} > 0.9
        labels:
          kpi: handover
      # Fires if the chat handover rate among at least 50 chats in the last 1h or 1d is above 30%, unless the bot reaches 24% on ordinary days, and keeps firing until it is certainly below 22.5% or has stayed below the threshold for 7d.
      - alert: BotHandoverRateHigh
        expr: |-
          group by (cluster, namespace, job, bot, channel) (
            kpi:bot_rate:above_default_threshold{kpi="handover"}
            unless on (cluster, namespace, job, bot, channel) present_over_time(ALERTS{alertname="BotHandoverRateHigh",alertstate="firing",baseline="learned"}[1d])
            unless on (cluster, namespace, job, bot) max_over_time(window:bot_llm_errors:impact{kpi="llm_errors",window="1h"}[1h]) > 0.15
            or ALERTS{alertname="BotHandoverRateHigh",alertstate="firing",baseline="fixed"}
            and on (cluster, namespace, job, bot, channel) window:bot_baseline:observations{kpi="handover"} > 0
            unless on (cluster, namespace, job, bot, channel) window:bot_rate:upper_bound{kpi="handover"} < 0.225
            and on (cluster, namespace, job, bot, channel) present_over_time(kpi:bot_rate:above_default_threshold{kpi="handover"}[7d:10m])
          )
        for: 10m
        keep_firing_for: 10m
        labels:
          baseline: fixed
          module: handover
          severity: warning
        annotations:
          dashboard_url: |-
            http://localhost:3000/d/bot-handover?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` (or (and (query (printf `bot_exporter_ready{cluster=%q}` $labels.cluster)) $labels.cluster) ``) $labels.namespace $labels.job $labels.bot $labels.channel }}{{ with query (printf `sum by (cluster, namespace, job, bot, channel) (increase(bot_handover_chats_total{%[1]s}[1h]))
            / sum by (cluster, namespace, job, bot, channel) (increase(bot_chats_started_total{%[1]s}[1h])) > 0.3
            and sum by (cluster, namespace, job, bot, channel) (increase(bot_chats_started_total{%[1]s}[1h])) >= 50` $bot) }}{{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing=1h{{ else }}{{ with query "1000 * vector(time() + -172800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing=1d{{ end }}&to=now
          description: |-
            Users ask for a human agent in a high percentage of chats.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }}{{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` (or (and (query (printf `bot_exporter_ready{cluster=%q}` $labels.cluster)) $labels.cluster) ``) $labels.namespace $labels.job $labels.bot $labels.channel }}{{ with query (printf `topk(1, sum by (topic) (increase(bot_topic_chats_total{%[1]s,outcome="escalated"}[1h]))
            - (sum by (topic) (increase(bot_topic_chats_total{%[1]s,outcome="escalated"}[1h] offset 1d))
            or 0 * sum by (topic) (increase(bot_topic_chats_total{%[1]s,outcome="escalated"}[1h]))) > 0)` $bot) }}{{ with . | first | label "topic" }} Compared with yesterday, the number of such chats increased most for the topic "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotHandoverRateHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotHandoverRateHigh.md
          summary: '{{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` (or (and (query (printf `bot_exporter_ready{cluster=%q}` $labels.cluster)) $labels.cluster) ``) $labels.namespace $labels.job $labels.bot $labels.channel }}Bot {{ $labels.bot }} on {{ $labels.channel }}: the chat handover rate rose above 30%.{{ with query (printf `sum(increase(bot_chats_started_total{%[1]s}[1h])) > 0` $bot) }} In the last hour, {{ with query (printf `sum(increase(bot_handover_chats_total{%[1]s}[1h]))` $bot) }}{{ . | first | value | printf "%.0f" }}{{ end }} of {{ . | first | value | printf "%.0f" }} chats had a handover.{{ end }}{{ with query (printf `sum(increase(bot_chats_started_total{%[1]s}[1d])) > 0` $bot) }} In the last day, {{ with query (printf `sum(increase(bot_handover_chats_total{%[1]s}[1d]))` $bot) }}{{ . | first | value | printf "%.0f" }}{{ end }} of {{ . | first | value | printf "%.0f" }} chats had a handover.{{ end }}'
      # The windows that have less than 33% of the usual handovers, minus 3 for chance.
      # That share is lower for a bot whose rate varies much from day to day.
      - record: window:bot_baseline:far_below_usual
        expr: |-
          window:bot_baseline:observed{kpi="handover"}
          < clamp_max(
            window:bot_baseline:expected{kpi="handover"}
            / (window:bot_baseline:expected{kpi="handover"} + window:bot_baseline:tolerance{kpi="handover"}) / 2, 0.33
          )
          * window:bot_baseline:expected{kpi="handover"} - 3
        labels:
          kpi: handover
      # The same test for the last 2 hours, if handovers are usually frequent throughout them.
      # It counts as the next longer window.
      - record: kpi:bot_baseline:sudden_fall
        expr: |-
          sum by (cluster, namespace, job, bot, channel) (increase(bot_baseline_observed_total{kpi="handover"}[2h]))
          < clamp_max(
            sum by (cluster, namespace, job, bot, channel) (increase(bot_baseline_expected_total{kpi="handover"}[2h]))
            / (
              sum by (cluster, namespace, job, bot, channel) (increase(bot_baseline_expected_total{kpi="handover"}[2h]))
              + sum by (cluster, namespace, job, bot, channel) (increase(bot_baseline_tolerance_total{kpi="handover"}[2h]))
            ) / 2, 0.33
          )
          * sum by (cluster, namespace, job, bot, channel) (increase(bot_baseline_expected_total{kpi="handover"}[2h])) - 3
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_baseline_expected_total{kpi="handover"}[2h])) >= 20
          and max_over_time(sum by (cluster, namespace, job, bot, channel) (increase(bot_baseline_expected_total{kpi="handover"}[20m]))[2h:10m])
          < 5 * min_over_time(sum by (cluster, namespace, job, bot, channel) (increase(bot_baseline_expected_total{kpi="handover"}[20m]))[2h:10m])
        labels:
          kpi: handover
          window: 3h
      # The share of each window in which an alert was firing. A window without the alert has no series.
      - record: window:bot_alert:fired_ratio
        expr: |-
          max by (cluster, namespace, job, bot, channel, alertname, baseline, severity, window) (
            label_replace(count_over_time(ALERTS{alertname="BotHandoverFell",alertstate="firing",baseline!=""}[20m:5m]) / 4, "window", "20m", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotHandoverFell",alertstate="firing",baseline!=""}[1h:5m]) / 12, "window", "1h", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotHandoverFell",alertstate="firing",baseline!=""}[3h:5m]) / 36, "window", "3h", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotHandoverFell",alertstate="firing",baseline!=""}[8h:5m]) / 96, "window", "8h", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotHandoverFell",alertstate="firing",baseline!=""}[1d:5m]) / 288, "window", "1d", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotHandoverFell",alertstate="firing",baseline!=""}[3d:5m]) / 864, "window", "3d", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotHandoverFell",alertstate="firing",baseline!=""}[7d:5m]) / 2016, "window", "7d", "", "")
          )
        labels:
          alertname: BotHandoverFell
          kpi: handover
      # 1 while the alert has to continue, and 0 if hardly any handovers are expected or after a recovery.
      # A recovery is a window since the alert began that has clearly more than half of the usual handovers.
      - record: kpi:bot_incident:ongoing
        expr: |-
          max by (cluster, namespace, job, bot, channel) (
            ALERTS{alertname="BotHandoverFell",alertstate="firing",baseline="learned"}
            and on (cluster, namespace, job, bot, channel) window:bot_baseline:expected{kpi="handover"} > 10
            unless on (cluster, namespace, job, bot, channel) (
              window:bot_baseline:observed{kpi="handover"} > window:bot_baseline:expected{kpi="handover"} / 2 + 3
              and on (cluster, namespace, job, bot, channel, window) window:bot_alert:fired_ratio{kpi="handover",alertname="BotHandoverFell",baseline="learned"} > 0.9
            )
            or 0 * ALERTS{alertname="BotHandoverFell",alertstate="firing",baseline="learned"}
          )
        labels:
          alertname: BotHandoverFell
          kpi: handover
      # Fires if the chat handover rate is clearly below 33% of its usual value for longer than a change of the clocks can explain, and keeps firing until it is above half of that value.
      - alert: BotHandoverFell
        expr: |-
          group by (cluster, namespace, job, bot, channel) (
            (
              kpi:bot_baseline:sudden_fall{kpi="handover"}
              or window:bot_baseline:far_below_usual{kpi="handover",window=~"1h|3h|8h|1d|3d|7d"}
              and window:bot_baseline:far_below_usual{kpi="handover",window=~"1h|3h|8h|1d|3d|7d"} offset 100m
            )
            unless on (cluster, namespace, job, bot, channel, window) window:bot_alert:fired_ratio{kpi="handover",alertname="BotHandoverFell",baseline="learned"}
            or last_over_time(kpi:bot_incident:ongoing{kpi="handover",alertname="BotHandoverFell"}[1d]) == 1
          )
        for: 1m
        keep_firing_for: 10m
        labels:
          baseline: learned
          module: handover
          severity: warning
        annotations:
          dashboard_url: |-
            http://localhost:3000/d/bot-handover?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}{{ with query (printf `bottomk by () (1, window:bot_baseline:observations{%[1]s,kpi="handover"}
            and (window:bot_baseline:far_below_usual{%[1]s,kpi="handover",window=~"1h|3h|8h|1d|3d|7d"}
            or window:bot_baseline:observed{%[1]s,kpi="handover",window="1h"}
            and on () kpi:bot_baseline:sudden_fall{%[1]s,kpi="handover"}))
            or on () window:bot_baseline:observations{%[1]s,kpi="handover",window="1d"} > 0` $bot) }}{{ $window := . | first | label "window" }}{{ with query (printf "1000 * (time() - clamp_min(vector(2 * %f), 10800))" (parseDuration $window)) }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing={{ $window }}{{ else }}{{ with query "1000 * vector(time() + -604800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ end }}&to=now
          description: 'Users ask for a human agent far less often than usual. The handover feature may be broken.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotHandoverFell{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotHandoverFell.md
          summary: |-
            {{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}Bot {{ $labels.bot }} on {{ $labels.channel }}: {{ with query (printf `bottomk by () (1, window:bot_baseline:observations{%[1]s,kpi="handover"}
            and (window:bot_baseline:far_below_usual{%[1]s,kpi="handover",window=~"1h|3h|8h|1d|3d|7d"}
            or window:bot_baseline:observed{%[1]s,kpi="handover",window="1h"}
            and on () kpi:bot_baseline:sudden_fall{%[1]s,kpi="handover"}))
            or on () window:bot_baseline:observations{%[1]s,kpi="handover",window="1d"} > 0` $bot) }}{{ $window := . | first | label "window" }}{{ with query (printf `window:bot_baseline:observed{%[1]s,window=%[2]q,kpi="handover"}` $bot $window) }}{{ . | first | value | printf "%.0f" }}{{ end }} of {{ . | first | value | printf "%.0f" }} chats had a handover in the last {{ $window }}, where {{ with query (printf `window:bot_baseline:expected{%[1]s,window=%[2]q,kpi="handover"}` $bot $window) }}{{ . | first | value | printf "%.0f are" | reReplaceAll "^1 are" "1 is" }}{{ end }} usual{{ else }}the last day has no data that could show a recovery{{ end }}.
  - name: bot-handover.alerts
    interval: 1m
    rules:
      # Fires if the p75 handover wait time in the last 1h is above 5m.
      - alert: BotHandoverWaitLong
        expr: |-
          histogram_quantile(0.75, sum by (cluster, namespace, job, bot, channel, le) (increase(bot_handover_wait_seconds_bucket[1h]))) > 300
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_handover_wait_seconds_count[1h])) >= 20
        for: 20m
        keep_firing_for: 10m
        labels:
          module: handover
          severity: warning
        annotations:
          dashboard_url: http://localhost:3000/d/bot-handover?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing=1h&to=now
          description: 'Users are waiting too long for a human agent. In the last hour, the handover wait time was longer than {{ $value | humanizeDuration }} for about 25% of accepted handover requests.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotHandoverWaitLong{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotHandoverWaitLong.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the p75 handover wait time was {{ $value | humanizeDuration }} in the last hour (threshold 5 minutes).'
      # Fires if a user has waited longer than 10m for a human agent.
      - alert: BotHandoverWaitLong
        expr: |-
          max by (cluster, namespace, job, bot, channel) (bot_handover_oldest_recent_wait_seconds) > 600
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_handover_requests_total{via="takeover"}[30m])) >= 5
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_handover_wait_seconds_count[30m])) == 0
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_handover_wait_seconds_count[6h])) > 0
          and min_over_time(sum by (cluster, namespace, job, bot, channel) (increase(bot_handover_wait_seconds_count[30m]))[3h:30m] offset 1350m) >= 5
          unless min_over_time(sum by (cluster, namespace, job, bot, channel) (increase(bot_handover_wait_seconds_count[30m]))[3h:30m] offset 9990m) == 0
        for: 2m
        keep_firing_for: 10m
        labels:
          module: handover
          severity: warning
          window: now
        annotations:
          dashboard_url: http://localhost:3000/d/bot-handover?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&to=now
          description: 'No human agent has accepted a handover request from bot {{ $labels.bot }} on {{ $labels.channel }} in the last 30 minutes, although human agents are usually on duty at this time.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotHandoverWaitLong{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotHandoverWaitLong.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: a user has been waiting {{ $value | humanizeDuration }} for a human agent (threshold 10 minutes).'
      # Fires if the missed handover rate in the last 1d is above 50%.
      - alert: BotHandoverUnanswered
        expr: |-
          sum by (cluster, namespace, job, bot, channel) (increase(bot_handover_unanswered_total[1d]))
          / (sum by (cluster, namespace, job, bot, channel) (increase(bot_handover_wait_seconds_count[1d]))
          + sum by (cluster, namespace, job, bot, channel) (increase(bot_handover_unanswered_total[1d]))) > 0.5
          unless sum by (cluster, namespace, job, bot, channel) (increase(bot_handover_unanswered_total[6h]))
          / (sum by (cluster, namespace, job, bot, channel) (increase(bot_handover_wait_seconds_count[6h]))
          + sum by (cluster, namespace, job, bot, channel) (increase(bot_handover_unanswered_total[6h]))) <= 0.5
          and sum by (cluster, namespace, job, bot, channel) (last_over_time(bot_handover_wait_seconds_count[1h] offset 1d))
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_handover_wait_seconds_count[1d]))
          + sum by (cluster, namespace, job, bot, channel) (increase(bot_handover_unanswered_total[1d])) >= 50
        for: 15m
        keep_firing_for: 10m
        labels:
          module: handover
          severity: warning
          window: 1d
        annotations:
          dashboard_url: http://localhost:3000/d/bot-handover?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -172800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing=1d&to=now
          description: 'In the last day, {{ $value | printf "%.2g" | humanizePercentage }} of handover requests were missed, which means that the chat closed before a human agent joined. The rate over the last 6 hours shows no recovery.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotHandoverUnanswered{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotHandoverUnanswered.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the missed handover rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last day (threshold 50%).'
