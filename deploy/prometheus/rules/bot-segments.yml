# Generated from the metric definitions; do not edit. To change thresholds, see ../README.md.
groups:
  - name: bot-segments.alerts.segment_outcome
    interval: 2m
    rules:
      # The sample size in each window. Short windows suit busy bots, and long windows small bots.
      - record: window:bot_baseline:observations
        expr: |-
          sum by (cluster, namespace, job, bot, channel, segment, outcome, window) (
            label_replace(increase(bot_baseline_observations_total{kpi="segment_outcome"}[20m]), "window", "20m", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="segment_outcome"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="segment_outcome"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="segment_outcome"}[8h:10m]), "window", "8h", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="segment_outcome"}[1d:30m]), "window", "1d", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="segment_outcome"}[3d:1h]), "window", "3d", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="segment_outcome"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: segment_outcome
      # The observed total: the number of affected chats, messages or calls, or the sum of the ratings.
      - record: window:bot_baseline:observed
        expr: |-
          sum by (cluster, namespace, job, bot, channel, segment, outcome, window) (
            label_replace(increase(bot_baseline_observed_total{kpi="segment_outcome"}[20m]), "window", "20m", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="segment_outcome"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="segment_outcome"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="segment_outcome"}[8h:10m]), "window", "8h", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="segment_outcome"}[1d:30m]), "window", "1d", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="segment_outcome"}[3d:1h]), "window", "3d", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="segment_outcome"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: segment_outcome
      # The usual total, which the exporter learns for each hour of the week. A lasting change is usual after three weeks.
      - record: window:bot_baseline:expected
        expr: |-
          sum by (cluster, namespace, job, bot, channel, segment, outcome, window) (
            label_replace(increase(bot_baseline_expected_total{kpi="segment_outcome"}[20m]), "window", "20m", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="segment_outcome"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="segment_outcome"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="segment_outcome"}[8h:10m]), "window", "8h", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="segment_outcome"}[1d:30m]), "window", "1d", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="segment_outcome"}[3d:1h]), "window", "3d", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="segment_outcome"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: segment_outcome
      # The variance that chance causes in the total. Short windows get more, because they have more chances to fire.
      - record: window:bot_baseline:variance
        expr: |-
          sum by (cluster, namespace, job, bot, channel, segment, outcome, window) (
            label_replace(1.3 * increase(bot_baseline_variance_total{kpi="segment_outcome"}[20m]), "window", "20m", "", "")
            or label_replace(1.3 * increase(bot_baseline_variance_total{kpi="segment_outcome"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_variance_total{kpi="segment_outcome"}[3h]), "window", "3h", "", "")
            or label_replace(0.9 * increase(bot_baseline_variance_total{kpi="segment_outcome"}[8h:10m]), "window", "8h", "", "")
            or label_replace(0.7 * increase(bot_baseline_variance_total{kpi="segment_outcome"}[1d:30m]), "window", "1d", "", "")
            or label_replace(0.4 * increase(bot_baseline_variance_total{kpi="segment_outcome"}[3d:1h]), "window", "3d", "", "")
            or label_replace(0.3 * increase(bot_baseline_variance_total{kpi="segment_outcome"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: segment_outcome
      # How much worse the total is on an ordinary bad day. Such days even out in long windows.
      - record: window:bot_baseline:tolerance
        expr: |-
          sum by (cluster, namespace, job, bot, channel, segment, outcome, window) (
            label_replace(1.2 * increase(bot_baseline_tolerance_total{kpi="segment_outcome"}[20m]), "window", "20m", "", "")
            or label_replace(1.2 * increase(bot_baseline_tolerance_total{kpi="segment_outcome"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_tolerance_total{kpi="segment_outcome"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_tolerance_total{kpi="segment_outcome"}[8h:10m]), "window", "8h", "", "")
            or label_replace(0.9 * increase(bot_baseline_tolerance_total{kpi="segment_outcome"}[1d:30m]), "window", "1d", "", "")
            or label_replace(0.75 * increase(bot_baseline_tolerance_total{kpi="segment_outcome"}[3d:1h]), "window", "3d", "", "")
            or label_replace(0.75 * increase(bot_baseline_tolerance_total{kpi="segment_outcome"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: segment_outcome
      # How much worse than usual each window is. Above 1, chance (4 standard deviations, plus 9 for small samples)
      # and an ordinary bad day cannot explain the difference. The longest windows wait for three days of data.
      - record: window:bot_baseline:deviation
        expr: |-
          (
            window:bot_baseline:observed{kpi="segment_outcome"}
            - window:bot_baseline:expected{kpi="segment_outcome"}
          )
          / (
            9 + sqrt(
              4 ^ 2 * window:bot_baseline:variance{kpi="segment_outcome"}
              + window:bot_baseline:tolerance{kpi="segment_outcome"} ^ 2
            )
          )
          unless (
            window:bot_baseline:observations{kpi="segment_outcome",window=~"3d|7d"}
            unless on (cluster, namespace, job, bot, channel, segment, outcome) bot_baseline_observations_total{kpi="segment_outcome"} offset 3d
            unless on (namespace, job, bot, channel, segment, outcome) bot_baseline_observations_total{kpi="segment_outcome",cluster=""} offset 3d
          )
        labels:
          kpi: segment_outcome
      # The share of each window in which an alert was firing. A window without the alert has no series.
      - record: window:bot_alert:fired_ratio
        expr: |-
          max by (cluster, namespace, job, bot, channel, segment, outcome, alertname, baseline, severity, window) (
            label_replace(count_over_time(ALERTS{alertname=~"BotSegmentUnhealthy|BotHandoverRateHigh|BotChatsAbandoned",alertstate="firing",baseline!=""}[20m:5m]) / 4, "window", "20m", "", "")
            or label_replace(count_over_time(ALERTS{alertname=~"BotSegmentUnhealthy|BotHandoverRateHigh|BotChatsAbandoned",alertstate="firing",baseline!=""}[1h:5m]) / 12, "window", "1h", "", "")
            or label_replace(count_over_time(ALERTS{alertname=~"BotSegmentUnhealthy|BotHandoverRateHigh|BotChatsAbandoned",alertstate="firing",baseline!=""}[3h:5m]) / 36, "window", "3h", "", "")
            or label_replace(count_over_time(ALERTS{alertname=~"BotSegmentUnhealthy|BotHandoverRateHigh|BotChatsAbandoned",alertstate="firing",baseline!=""}[8h:5m]) / 96, "window", "8h", "", "")
            or label_replace(count_over_time(ALERTS{alertname=~"BotSegmentUnhealthy|BotHandoverRateHigh|BotChatsAbandoned",alertstate="firing",baseline!=""}[1d:5m]) / 288, "window", "1d", "", "")
            or label_replace(count_over_time(ALERTS{alertname=~"BotSegmentUnhealthy|BotHandoverRateHigh|BotChatsAbandoned",alertstate="firing",baseline!=""}[3d:5m]) / 864, "window", "3d", "", "")
            or label_replace(count_over_time(ALERTS{alertname=~"BotSegmentUnhealthy|BotHandoverRateHigh|BotChatsAbandoned",alertstate="firing",baseline!=""}[7d:5m]) / 2016, "window", "7d", "", "")
          )
        labels:
          kpi: segment_outcome
      # While the alert fires, how far the KPI is from its usual value, in the window that shows it most clearly.
      - record: kpi:bot_incident:size
        expr: |-
          max by (cluster, namespace, job, bot, channel, segment, outcome) (
            (
              window:bot_baseline:observed{kpi="segment_outcome"}
              - window:bot_baseline:expected{kpi="segment_outcome"}
            )
            / window:bot_baseline:observations{kpi="segment_outcome"}
            and topk by (cluster, namespace, job, bot, channel, segment, outcome) (1, window:bot_baseline:deviation{kpi="segment_outcome"} > 0.5)
            and on (cluster, namespace, job, bot, channel, segment, outcome) ALERTS{alertname="BotSegmentUnhealthy",alertstate="firing",baseline="learned"}
          )
        labels:
          kpi: segment_outcome
      # 1 while the alert has to continue, and 0 after a week without observations or after a recovery. A recovery is a window
      # since the alert began that is close to usual, and that is still better than the incident if we add a margin for luck.
      # The last line supplies the 0.
      - record: kpi:bot_incident:ongoing
        expr: |-
          max by (cluster, namespace, job, bot, channel, segment, outcome) (
            ALERTS{alertname="BotSegmentUnhealthy",alertstate="firing",baseline="learned"}
            and on (cluster, namespace, job, bot, channel, segment, outcome) (
              window:bot_baseline:observations{kpi="segment_outcome"} > 0
              and on (cluster, namespace, job, bot, channel, segment, outcome) avg_over_time(kpi:bot_incident:size{kpi="segment_outcome"}[7d])
            )
            unless on (cluster, namespace, job, bot, channel, segment, outcome) (
              window:bot_baseline:deviation{kpi="segment_outcome"} < 0.5
              and (
                window:bot_baseline:observed{kpi="segment_outcome"}
                - window:bot_baseline:expected{kpi="segment_outcome"}
                + 5 * (1 + sqrt(window:bot_baseline:variance{kpi="segment_outcome"}))
              )
              / window:bot_baseline:observations{kpi="segment_outcome"}
              < on (cluster, namespace, job, bot, channel, segment, outcome) group_left () avg_over_time(kpi:bot_incident:size{kpi="segment_outcome"}[7d])
              and on (cluster, namespace, job, bot, channel, segment, outcome, window) window:bot_alert:fired_ratio{kpi="segment_outcome",alertname="BotSegmentUnhealthy",baseline="learned"} > 0.9
            )
            or 0 * ALERTS{alertname="BotSegmentUnhealthy",alertstate="firing",baseline="learned"}
          )
        labels:
          alertname: BotSegmentUnhealthy
          kpi: segment_outcome
      # The windows in which reported LLM errors explain the part of the deviation that is above 1. This needs bot-llm.yml.
      - record: window:bot_baseline:explained_by_llm
        expr: |-
          (1 - 1 / (window:bot_baseline:deviation{kpi="segment_outcome"} > 1))
          * (
            window:bot_baseline:observed{kpi="segment_outcome"}
            - window:bot_baseline:expected{kpi="segment_outcome"}
          )
          / window:bot_baseline:observations{kpi="segment_outcome"}
          < on (cluster, namespace, job, bot, window) group_left () max_over_time(window:bot_llm_errors:impact{kpi="llm_errors"}[1h])
        labels:
          kpi: segment_outcome
      # Fires if a segment's escalation or abandonment rate is worse than usual, unless LLM errors explain it.
      - alert: BotSegmentUnhealthy
        expr: |-
          group by (cluster, namespace, job, bot, channel, segment, outcome) (
            window:bot_baseline:deviation{kpi="segment_outcome"} > 1.3
            unless window:bot_baseline:explained_by_llm{kpi="segment_outcome"}
            unless on (cluster, namespace, job, bot, channel, window) window:bot_alert:fired_ratio{kpi="segment_outcome",alertname=~"BotHandoverRateHigh|BotChatsAbandoned",baseline="learned"}
            unless on (cluster, namespace, job, bot, channel, segment, outcome, window) window:bot_alert:fired_ratio{kpi="segment_outcome",alertname="BotSegmentUnhealthy",baseline="learned"}
            or last_over_time(kpi:bot_incident:ongoing{kpi="segment_outcome",alertname="BotSegmentUnhealthy"}[1d]) == 1
          )
        for: 1m
        keep_firing_for: 10m
        labels:
          baseline: learned
          module: segments
          severity: warning
        annotations:
          dashboard_url: |-
            http://localhost:3000/d/bot-segments?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&var-segment={{ $labels.segment | urlquery }}&from={{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}{{ with query (printf `bottomk by () (1, window:bot_baseline:observations{%[1]s,segment=%[2]q,outcome=%[3]q,kpi="segment_outcome"}
            and (window:bot_baseline:deviation{%[1]s,segment=%[2]q,outcome=%[3]q,kpi="segment_outcome"} > 1
            or topk(1, window:bot_baseline:deviation{%[1]s,segment=%[2]q,outcome=%[3]q,kpi="segment_outcome"} > 0.5)))
            or on () window:bot_baseline:observations{%[1]s,segment=%[2]q,outcome=%[3]q,kpi="segment_outcome",window="1d"} > 0` $bot $labels.segment $labels.outcome) }}{{ $window := . | first | label "window" }}{{ with query (printf "1000 * (time() - clamp_min(vector(2 * %f), 10800))" (parseDuration $window)) }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing={{ $window }}{{ else }}{{ with query "1000 * vector(time() + -604800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ end }}&to=now
          description: 'One segment (a customer, plan or region) has far more handovers or abandoned chats than usual.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotSegmentUnhealthy{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.segment }} --segment={{ $labels.segment }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSegmentUnhealthy.md
          summary: |-
            {{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}Segment {{ $labels.segment }} of bot {{ $labels.bot }} on {{ $labels.channel }}: {{ with query (printf `bottomk by () (1, window:bot_baseline:observations{%[1]s,segment=%[2]q,outcome=%[3]q,kpi="segment_outcome"}
            and (window:bot_baseline:deviation{%[1]s,segment=%[2]q,outcome=%[3]q,kpi="segment_outcome"} > 1
            or topk(1, window:bot_baseline:deviation{%[1]s,segment=%[2]q,outcome=%[3]q,kpi="segment_outcome"} > 0.5)))
            or on () window:bot_baseline:observations{%[1]s,segment=%[2]q,outcome=%[3]q,kpi="segment_outcome",window="1d"} > 0` $bot $labels.segment $labels.outcome) }}{{ $window := . | first | label "window" }}{{ with query (printf `window:bot_baseline:observed{%[1]s,segment=%[2]q,outcome=%[3]q,window=%[4]q,kpi="segment_outcome"}` $bot $labels.segment $labels.outcome $window) }}{{ . | first | value | printf "%.0f" }}{{ end }} of {{ . | first | value | printf "%.0f" }} engaged chats {{ if eq $labels.outcome "abandoned" }}were abandoned{{ else }}had a handover{{ end }} in the last {{ $window }}, where {{ with query (printf `window:bot_baseline:expected{%[1]s,segment=%[2]q,outcome=%[3]q,window=%[4]q,kpi="segment_outcome"}` $bot $labels.segment $labels.outcome $window) }}{{ . | first | value | printf "%.0f are" | reReplaceAll "^1 are" "1 is" }}{{ end }} usual{{ else }}the last day has no data that could show a recovery{{ end }}.
