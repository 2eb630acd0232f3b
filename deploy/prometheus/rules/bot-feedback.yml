# Generated from the metric definitions; do not edit. To change thresholds, see ../README.md.
groups:
  - name: bot-feedback.alerts.negative_feedback
    interval: 1m
    rules:
      # The sample size in each window. Short windows suit busy bots, and long windows small bots.
      - record: window:bot_baseline:observations
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(increase(bot_baseline_observations_total{kpi="negative_feedback"}[20m]), "window", "20m", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="negative_feedback"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="negative_feedback"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="negative_feedback"}[8h:10m]), "window", "8h", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="negative_feedback"}[1d:30m]), "window", "1d", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="negative_feedback"}[3d:1h]), "window", "3d", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="negative_feedback"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: negative_feedback
      # The observed total: the number of affected chats, messages or calls, or the sum of the ratings.
      - record: window:bot_baseline:observed
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(increase(bot_baseline_observed_total{kpi="negative_feedback"}[20m]), "window", "20m", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="negative_feedback"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="negative_feedback"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="negative_feedback"}[8h:10m]), "window", "8h", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="negative_feedback"}[1d:30m]), "window", "1d", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="negative_feedback"}[3d:1h]), "window", "3d", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="negative_feedback"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: negative_feedback
      # The usual total, which the exporter learns for each hour of the week. A lasting change is usual after three weeks.
      - record: window:bot_baseline:expected
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(increase(bot_baseline_expected_total{kpi="negative_feedback"}[20m]), "window", "20m", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="negative_feedback"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="negative_feedback"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="negative_feedback"}[8h:10m]), "window", "8h", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="negative_feedback"}[1d:30m]), "window", "1d", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="negative_feedback"}[3d:1h]), "window", "3d", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="negative_feedback"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: negative_feedback
      # The variance that chance causes in the total. Short windows get more, because they have more chances to fire.
      - record: window:bot_baseline:variance
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(1.3 * increase(bot_baseline_variance_total{kpi="negative_feedback"}[20m]), "window", "20m", "", "")
            or label_replace(1.3 * increase(bot_baseline_variance_total{kpi="negative_feedback"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_variance_total{kpi="negative_feedback"}[3h]), "window", "3h", "", "")
            or label_replace(0.9 * increase(bot_baseline_variance_total{kpi="negative_feedback"}[8h:10m]), "window", "8h", "", "")
            or label_replace(0.7 * increase(bot_baseline_variance_total{kpi="negative_feedback"}[1d:30m]), "window", "1d", "", "")
            or label_replace(0.4 * increase(bot_baseline_variance_total{kpi="negative_feedback"}[3d:1h]), "window", "3d", "", "")
            or label_replace(0.3 * increase(bot_baseline_variance_total{kpi="negative_feedback"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: negative_feedback
      # How much worse the total is on an ordinary bad day. Such days even out in long windows.
      - record: window:bot_baseline:tolerance
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(1.2 * increase(bot_baseline_tolerance_total{kpi="negative_feedback"}[20m]), "window", "20m", "", "")
            or label_replace(1.2 * increase(bot_baseline_tolerance_total{kpi="negative_feedback"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_tolerance_total{kpi="negative_feedback"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_tolerance_total{kpi="negative_feedback"}[8h:10m]), "window", "8h", "", "")
            or label_replace(0.9 * increase(bot_baseline_tolerance_total{kpi="negative_feedback"}[1d:30m]), "window", "1d", "", "")
            or label_replace(0.75 * increase(bot_baseline_tolerance_total{kpi="negative_feedback"}[3d:1h]), "window", "3d", "", "")
            or label_replace(0.75 * increase(bot_baseline_tolerance_total{kpi="negative_feedback"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: negative_feedback
      # How much worse than usual each window is. Above 1, chance (4 standard deviations, plus 3 for small samples)
      # and an ordinary bad day cannot explain the difference. The longest windows wait for three days of data.
      - record: window:bot_baseline:deviation
        expr: |-
          (
            window:bot_baseline:observed{kpi="negative_feedback"}
            - window:bot_baseline:expected{kpi="negative_feedback"}
          )
          / (
            3 + sqrt(
              4 ^ 2 * window:bot_baseline:variance{kpi="negative_feedback"}
              + window:bot_baseline:tolerance{kpi="negative_feedback"} ^ 2
            )
          )
          unless (
            window:bot_baseline:observations{kpi="negative_feedback",window=~"3d|7d"}
            unless on (cluster, namespace, job, bot, channel) bot_baseline_observations_total{kpi="negative_feedback"} offset 3d
            unless on (namespace, job, bot, channel) bot_baseline_observations_total{kpi="negative_feedback",cluster=""} offset 3d
          )
        labels:
          kpi: negative_feedback
      # The share of each window in which an alert was firing. A window without the alert has no series.
      - record: window:bot_alert:fired_ratio
        expr: |-
          max by (cluster, namespace, job, bot, channel, alertname, baseline, severity, window) (
            label_replace(count_over_time(ALERTS{alertname="BotNegativeFeedbackHigh",alertstate="firing",baseline!=""}[20m:5m]) / 4, "window", "20m", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotNegativeFeedbackHigh",alertstate="firing",baseline!=""}[1h:5m]) / 12, "window", "1h", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotNegativeFeedbackHigh",alertstate="firing",baseline!=""}[3h:5m]) / 36, "window", "3h", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotNegativeFeedbackHigh",alertstate="firing",baseline!=""}[8h:5m]) / 96, "window", "8h", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotNegativeFeedbackHigh",alertstate="firing",baseline!=""}[1d:5m]) / 288, "window", "1d", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotNegativeFeedbackHigh",alertstate="firing",baseline!=""}[3d:5m]) / 864, "window", "3d", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotNegativeFeedbackHigh",alertstate="firing",baseline!=""}[7d:5m]) / 2016, "window", "7d", "", "")
          )
        labels:
          alertname: BotNegativeFeedbackHigh
          kpi: negative_feedback
      # While the alert fires, how far the KPI is from its usual value, in the window that shows it most clearly.
      - record: kpi:bot_incident:size
        expr: |-
          max by (cluster, namespace, job, bot, channel) (
            (
              window:bot_baseline:observed{kpi="negative_feedback"}
              - window:bot_baseline:expected{kpi="negative_feedback"}
            )
            / window:bot_baseline:observations{kpi="negative_feedback"}
            and topk by (cluster, namespace, job, bot, channel) (1, window:bot_baseline:deviation{kpi="negative_feedback"} > 0.5)
            and on (cluster, namespace, job, bot, channel) ALERTS{alertname="BotNegativeFeedbackHigh",alertstate="firing",baseline="learned"}
          )
        labels:
          kpi: negative_feedback
      # 1 while the alert has to continue, and 0 after a week without observations or after a recovery. A recovery is a window
      # since the alert began that is close to usual, and that is still better than the incident if we add a margin for luck.
      # The last line supplies the 0.
      - record: kpi:bot_incident:ongoing
        expr: |-
          max by (cluster, namespace, job, bot, channel) (
            ALERTS{alertname="BotNegativeFeedbackHigh",alertstate="firing",baseline="learned"}
            and on (cluster, namespace, job, bot, channel) (
              window:bot_baseline:observations{kpi="negative_feedback"} > 0
              and on (cluster, namespace, job, bot, channel) avg_over_time(kpi:bot_incident:size{kpi="negative_feedback"}[7d])
            )
            unless on (cluster, namespace, job, bot, channel) (
              window:bot_baseline:deviation{kpi="negative_feedback"} < 0.5
              and (
                window:bot_baseline:observed{kpi="negative_feedback"}
                - window:bot_baseline:expected{kpi="negative_feedback"}
                + 5 * (1 + sqrt(window:bot_baseline:variance{kpi="negative_feedback"}))
              )
              / window:bot_baseline:observations{kpi="negative_feedback"}
              < on (cluster, namespace, job, bot, channel) group_left () avg_over_time(kpi:bot_incident:size{kpi="negative_feedback"}[7d])
              and on (cluster, namespace, job, bot, channel, window) window:bot_alert:fired_ratio{kpi="negative_feedback",alertname="BotNegativeFeedbackHigh",baseline="learned"} > 0.9
            )
            or 0 * ALERTS{alertname="BotNegativeFeedbackHigh",alertstate="firing",baseline="learned"}
          )
        labels:
          alertname: BotNegativeFeedbackHigh
          kpi: negative_feedback
      # The windows in which reported LLM errors explain the part of the deviation that is above 1. This needs bot-llm.yml.
      - record: window:bot_baseline:explained_by_llm
        expr: |-
          (1 - 1 / (window:bot_baseline:deviation{kpi="negative_feedback"} > 1))
          * (
            window:bot_baseline:observed{kpi="negative_feedback"}
            - window:bot_baseline:expected{kpi="negative_feedback"}
          )
          / window:bot_baseline:observations{kpi="negative_feedback"}
          < on (cluster, namespace, job, bot, window) group_left () max_over_time(window:bot_llm_errors:impact{kpi="llm_errors"}[1h])
        labels:
          kpi: negative_feedback
      # Fires if the negative feedback rate is worse than usual, unless LLM errors explain it.
      - alert: BotNegativeFeedbackHigh
        expr: |-
          group by (cluster, namespace, job, bot, channel) (
            window:bot_baseline:deviation{kpi="negative_feedback"} > 1
            unless on (cluster, namespace, job, bot, channel, window) (
              window:bot_alert:fired_ratio{kpi="negative_feedback",alertname="BotNegativeFeedbackHigh",baseline="fixed"}
              unless on (cluster, namespace, job, bot, channel) window:bot_baseline:expected{kpi="negative_feedback",window="1d"}
              + window:bot_baseline:tolerance{kpi="negative_feedback",window="1d"} / 2
              >= 0.32 * window:bot_baseline:observations{kpi="negative_feedback",window="1d"}
            )
            unless window:bot_baseline:explained_by_llm{kpi="negative_feedback"}
            unless on (cluster, namespace, job, bot, channel, window) window:bot_alert:fired_ratio{kpi="negative_feedback",alertname="BotNegativeFeedbackHigh",baseline="learned"}
            or last_over_time(kpi:bot_incident:ongoing{kpi="negative_feedback",alertname="BotNegativeFeedbackHigh"}[1d]) == 1
          )
        for: 1m
        keep_firing_for: 10m
        labels:
          baseline: learned
          module: feedback
          severity: warning
        annotations:
          dashboard_url: |-
            http://localhost:3000/d/bot-feedback?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}{{ with query (printf `bottomk by () (1, window:bot_baseline:observations{%[1]s,kpi="negative_feedback"}
            and (window:bot_baseline:deviation{%[1]s,kpi="negative_feedback"} > 1
            or topk(1, window:bot_baseline:deviation{%[1]s,kpi="negative_feedback"} > 0.5)))
            or on () window:bot_baseline:observations{%[1]s,kpi="negative_feedback",window="1d"} > 0` $bot) }}{{ $window := . | first | label "window" }}{{ with query (printf "1000 * (time() - clamp_min(vector(2 * %f), 10800))" (parseDuration $window)) }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing={{ $window }}{{ else }}{{ with query "1000 * vector(time() + -604800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ end }}&to=now
          description: 'A high percentage of the feedback ratings for the bot''s responses are negative (thumbs down). The figures leave out the rest of a chat after 2 such events.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotNegativeFeedbackHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotNegativeFeedbackHigh.md
          summary: |-
            {{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}Bot {{ $labels.bot }} on {{ $labels.channel }}: {{ with query (printf `bottomk by () (1, window:bot_baseline:observations{%[1]s,kpi="negative_feedback"}
            and (window:bot_baseline:deviation{%[1]s,kpi="negative_feedback"} > 1
            or topk(1, window:bot_baseline:deviation{%[1]s,kpi="negative_feedback"} > 0.5)))
            or on () window:bot_baseline:observations{%[1]s,kpi="negative_feedback",window="1d"} > 0` $bot) }}{{ $window := . | first | label "window" }}{{ with query (printf `window:bot_baseline:observed{%[1]s,window=%[2]q,kpi="negative_feedback"}` $bot $window) }}{{ . | first | value | printf "%.0f" }}{{ end }} of {{ . | first | value | printf "%.0f" }} feedback ratings were negative in the last {{ $window }}, where {{ with query (printf `window:bot_baseline:expected{%[1]s,window=%[2]q,kpi="negative_feedback"}` $bot $window) }}{{ . | first | value | printf "%.0f are" | reReplaceAll "^1 are" "1 is" }}{{ end }} usual{{ else }}the last day has no data that could show a recovery{{ end }}.
      # The negative feedback rate, if it is above 40% in a window that has enough feedback ratings.
      # A window of several hours does not count if its last quarter, or a shorter window, shows a recovery.
      - record: kpi:bot_rate:high
        expr: |-
          sum by (cluster, namespace, job, bot, channel) (delta(bot_feedback_ratings{rating="negative"}[1d]))
          / sum by (cluster, namespace, job, bot, channel) (delta(bot_feedback_ratings{rating=~"positive|negative"}[1d])) > 0.4
          unless sum by (cluster, namespace, job, bot, channel) (delta(bot_feedback_ratings{rating="negative"}[6h]))
          / sum by (cluster, namespace, job, bot, channel) (delta(bot_feedback_ratings{rating=~"positive|negative"}[6h])) <= 0.4
          and sum by (cluster, namespace, job, bot, channel) (last_over_time(bot_feedback_ratings{rating=~"positive|negative"}[1h] offset 1d))
          and sum by (cluster, namespace, job, bot, channel) (delta(bot_feedback_ratings{rating=~"positive|negative"}[1d])) >= 100
        labels:
          kpi: negative_feedback
      # The same rate, unless very few chats cause it.
      - record: kpi:bot_rate:above_default_threshold
        expr: |-
          kpi:bot_rate:high{kpi="negative_feedback"}
          unless on (cluster, namespace, job, bot, channel) window:bot_baseline:observed{kpi="negative_feedback",window="1d"}
          < 0.24 * window:bot_baseline:observations{kpi="negative_feedback",window="1d"}
        labels:
          kpi: negative_feedback
      # The highest plausible rate in each window since the fixed threshold began to fire.
      - record: window:bot_rate:upper_bound
        expr: |-
          (
            window:bot_baseline:observed{kpi="negative_feedback"}
            + 4 * sqrt(window:bot_baseline:observed{kpi="negative_feedback"} + 4)
          )
          / window:bot_baseline:observations{kpi="negative_feedback"}
          and on (cluster, namespace, job, bot, channel, window) window:bot_alert:fired_ratio{kpi="negative_feedback",alertname="BotNegativeFeedbackHigh",baseline="fixed"} > 0.9
        labels:
          kpi: negative_feedback
      # Fires if the negative feedback rate among at least 100 feedback ratings in the last 1d is above 40%, unless very few chats cause it, and keeps firing until it is certainly below 30% or has stayed below the threshold for 7d.
      - alert: BotNegativeFeedbackHigh
        expr: |-
          group by (cluster, namespace, job, bot, channel) (
            kpi:bot_rate:above_default_threshold{kpi="negative_feedback"}
            unless on (cluster, namespace, job, bot, channel) present_over_time(ALERTS{alertname="BotNegativeFeedbackHigh",alertstate="firing",baseline="learned"}[1d])
            unless on (cluster, namespace, job, bot) max_over_time(window:bot_llm_errors:impact{kpi="llm_errors",window="1d"}[1h]) > 0.2
            or ALERTS{alertname="BotNegativeFeedbackHigh",alertstate="firing",baseline="fixed"}
            and on (cluster, namespace, job, bot, channel) window:bot_baseline:observations{kpi="negative_feedback"} > 0
            unless on (cluster, namespace, job, bot, channel) window:bot_rate:upper_bound{kpi="negative_feedback"} < 0.3
            and on (cluster, namespace, job, bot, channel) present_over_time(kpi:bot_rate:above_default_threshold{kpi="negative_feedback"}[7d:10m])
          )
        for: 30m
        keep_firing_for: 10m
        labels:
          baseline: fixed
          module: feedback
          severity: warning
        annotations:
          dashboard_url: http://localhost:3000/d/bot-feedback?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -172800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing=1d&to=now
          description: 'A high percentage of the feedback ratings for the bot''s responses are negative (thumbs down).{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotNegativeFeedbackHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotNegativeFeedbackHigh.md
          summary: '{{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` (or (and (query (printf `bot_exporter_ready{cluster=%q}` $labels.cluster)) $labels.cluster) ``) $labels.namespace $labels.job $labels.bot $labels.channel }}Bot {{ $labels.bot }} on {{ $labels.channel }}: the negative feedback rate rose above 40%.{{ with query (printf `sum(delta(bot_feedback_ratings{%[1]s,rating=~"positive|negative"}[1d])) > 0` $bot) }} In the last day, {{ with query (printf `sum(delta(bot_feedback_ratings{%[1]s,rating="negative"}[1d]))` $bot) }}{{ . | first | value | printf "%.0f" }}{{ end }} of {{ . | first | value | printf "%.0f" }} feedback ratings were negative.{{ end }}'
