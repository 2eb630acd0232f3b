# Generated from the metric definitions; do not edit. To change thresholds, see ../README.md.
groups:
  - name: bot-satisfaction.alerts
    interval: 1m
    rules:
      # Fires if the average CSAT rating in the last 7d is below 3.5, and keeps firing until it is clearly above that.
      - alert: BotCSATLow
        expr: |-
          sum by (cluster, namespace, job, bot, channel) (increase(bot_csat_score_sum[7d]))
          / (sum by (cluster, namespace, job, bot, channel) (increase(bot_csat_score_count[7d])) >= 50) < 3.5
          and (
            sum by (cluster, namespace, job, bot, channel) (last_over_time(bot_csat_score_count[1h] offset 7d))
            or sum by (cluster, namespace, job, bot, channel) (increase(bot_csat_score_sum[7d:1h]))
            / (sum by (cluster, namespace, job, bot, channel) (increase(bot_csat_score_count[7d:1h])) >= 1)
            + 3 / sqrt(sum by (cluster, namespace, job, bot, channel) (increase(bot_csat_score_count[7d:1h]))) < 3.5
          )
          unless on (cluster, namespace, job, bot, channel) (
            group without (cluster) (
              count_over_time(ALERTS{alertname="BotCSATDropped",alertstate="firing",severity!="info"}[1d:10m])
              unless on (cluster) last_over_time(bot_exporter_ready[1d])
            )
            and on (cluster, namespace, job) last_over_time(bot_exporter_ready[1d])
            or ignoring (cluster) count_over_time(ALERTS{alertname="BotCSATDropped",alertstate="firing",severity!="info"}[1d:10m])
            or (
              group without (cluster) (
                count_over_time(ALERTS{alertname="BotCSATDropped",alertstate="firing",severity!="info"}[7d:10m])
                unless on (cluster) last_over_time(bot_exporter_ready[1d])
              )
              and on (cluster, namespace, job) last_over_time(bot_exporter_ready[1d])
              or ignoring (cluster) count_over_time(ALERTS{alertname="BotCSATDropped",alertstate="firing",severity!="info"}[7d:10m])
            )
            unless on (cluster, namespace, job, bot, channel) sum by (cluster, namespace, job, bot, channel) (increase(bot_csat_score_sum[1d:1h]))
            / (sum by (cluster, namespace, job, bot, channel) (increase(bot_csat_score_count[1d:1h])) >= 1)
            + 3 / sqrt(sum by (cluster, namespace, job, bot, channel) (increase(bot_csat_score_count[1d:1h]))) < 3.5
          )
          or sum by (cluster, namespace, job, bot, channel) (increase(bot_csat_score_sum[7d:1h]))
          / (sum by (cluster, namespace, job, bot, channel) (increase(bot_csat_score_count[7d:1h])) >= 1)
          < 3.5 + clamp(3 / sqrt(sum by (cluster, namespace, job, bot, channel) (increase(bot_csat_score_count[7d:1h]))), 0.05, 0.3)
          and on (cluster, namespace, job, bot, channel) (
            group without (cluster) (ALERTS{alertname="BotCSATLow",alertstate="firing"} unless on (cluster) last_over_time(bot_exporter_ready[1d]))
            and on (cluster, namespace, job) last_over_time(bot_exporter_ready[1d])
            or ignoring (cluster) ALERTS{alertname="BotCSATLow",alertstate="firing"}
          )
        for: 1h
        keep_firing_for: 10m
        labels:
          module: satisfaction
          severity: warning
        annotations:
          dashboard_url: http://localhost:3000/d/bot-satisfaction?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -1.2096e+06)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing=7d&to=now
          description: 'In the last 7 days, users of bot {{ $labels.bot }} on {{ $labels.channel }} gave an average rating of {{ $value | printf "%.2f" }} out of 5 in customer satisfaction (CSAT) surveys.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotCSATLow{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotCSATLow.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the average CSAT rating is {{ $value | printf "%.2f" }} out of 5 (threshold 3.5).'
      # Fires if the exporter is too old to learn usual values, and the average CSAT rating in the last 7d is more than 0.4 points lower than in the 7d before.
      - alert: BotCSATDropped
        expr: |-
          sum by (cluster, namespace, job, bot, channel) (increase(bot_csat_score_sum[7d:1h] offset 7d))
          / (sum by (cluster, namespace, job, bot, channel) (increase(bot_csat_score_count[7d:1h] offset 7d)) >= 200)
          - sum by (cluster, namespace, job, bot, channel) (increase(bot_csat_score_sum[7d:1h]))
          / (sum by (cluster, namespace, job, bot, channel) (increase(bot_csat_score_count[7d:1h])) >= 200) > 0.4
          unless sum by (cluster, namespace, job, bot, channel) (increase(bot_baseline_observations_total{kpi="csat"}[7d:2h]))
        for: 1h
        keep_firing_for: 10m
        labels:
          module: satisfaction
          severity: warning
        annotations:
          dashboard_url: http://localhost:3000/d/bot-satisfaction?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -1.2096e+06)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing=7d&to=now
          description: 'In the last 7 days, the average customer satisfaction (CSAT) rating of bot {{ $labels.bot }} on {{ $labels.channel }} was {{ $value | printf "%.2f" }} points lower than in the previous 7 days. Ratings range from 1 to 5.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotCSATDropped{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotCSATDropped.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the average CSAT rating fell by {{ $value | printf "%.2f" }} points (threshold 0.4).'
      # Fires if the survey response rate in the last 1d is below 50% of the rate in the 7d before.
      - alert: BotCSATResponseCollapsed
        expr: |-
          sum by (cluster, namespace, job, bot, channel) (increase(bot_csat_score_count[1d]))
          / sum by (cluster, namespace, job, bot, channel) (increase(bot_csat_offered_total[1d]))
          < 0.5 * sum by (cluster, namespace, job, bot, channel) (increase(bot_csat_score_count[7d:1h] offset 1d))
          / sum by (cluster, namespace, job, bot, channel) (increase(bot_csat_offered_total[7d:1h] offset 1d))
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_csat_offered_total[1d])) >= 100
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_csat_offered_total[7d:1h] offset 1d)) >= 100
        for: 1h
        keep_firing_for: 10m
        labels:
          module: satisfaction
          severity: warning
        annotations:
          dashboard_url: http://localhost:3000/d/bot-satisfaction?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -172800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing=1d&to=now
          description: 'In the last day, users of bot {{ $labels.bot }} on {{ $labels.channel }} answered {{ $value | printf "%.2g" | humanizePercentage }} of the satisfaction surveys that they were shown. That is far less than in the previous 7 days, so the survey may be broken.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotCSATResponseCollapsed{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotCSATResponseCollapsed.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the survey response rate fell to {{ $value | printf "%.2g" | humanizePercentage }}, which is less than 50% of its earlier value.'
  - name: bot-satisfaction.alerts.csat
    interval: 1m
    rules:
      # The sample size in each window. Short windows suit busy bots, and long windows small bots.
      - record: window:bot_baseline:observations
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(increase(bot_baseline_observations_total{kpi="csat"}[20m]), "window", "20m", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="csat"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="csat"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="csat"}[8h:10m]), "window", "8h", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="csat"}[1d:30m]), "window", "1d", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="csat"}[3d:1h]), "window", "3d", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="csat"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: csat
      # The observed total: the number of affected chats, messages or calls, or the sum of the ratings.
      - record: window:bot_baseline:observed
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(increase(bot_baseline_observed_total{kpi="csat"}[20m]), "window", "20m", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="csat"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="csat"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="csat"}[8h:10m]), "window", "8h", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="csat"}[1d:30m]), "window", "1d", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="csat"}[3d:1h]), "window", "3d", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="csat"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: csat
      # The usual total, which the exporter learns for each hour of the week. A lasting change is usual after three weeks.
      - record: window:bot_baseline:expected
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(increase(bot_baseline_expected_total{kpi="csat"}[20m]), "window", "20m", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="csat"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="csat"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="csat"}[8h:10m]), "window", "8h", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="csat"}[1d:30m]), "window", "1d", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="csat"}[3d:1h]), "window", "3d", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="csat"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: csat
      # The variance that chance causes in the total. Short windows get more, because they have more chances to fire.
      - record: window:bot_baseline:variance
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(1.3 * increase(bot_baseline_variance_total{kpi="csat"}[20m]), "window", "20m", "", "")
            or label_replace(1.3 * increase(bot_baseline_variance_total{kpi="csat"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_variance_total{kpi="csat"}[3h]), "window", "3h", "", "")
            or label_replace(0.9 * increase(bot_baseline_variance_total{kpi="csat"}[8h:10m]), "window", "8h", "", "")
            or label_replace(0.7 * increase(bot_baseline_variance_total{kpi="csat"}[1d:30m]), "window", "1d", "", "")
            or label_replace(0.4 * increase(bot_baseline_variance_total{kpi="csat"}[3d:1h]), "window", "3d", "", "")
            or label_replace(0.3 * increase(bot_baseline_variance_total{kpi="csat"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: csat
      # How much worse the total is on an ordinary bad day. Such days even out in long windows.
      - record: window:bot_baseline:tolerance
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(1.2 * increase(bot_baseline_tolerance_total{kpi="csat"}[20m]), "window", "20m", "", "")
            or label_replace(1.2 * increase(bot_baseline_tolerance_total{kpi="csat"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_tolerance_total{kpi="csat"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_tolerance_total{kpi="csat"}[8h:10m]), "window", "8h", "", "")
            or label_replace(0.9 * increase(bot_baseline_tolerance_total{kpi="csat"}[1d:30m]), "window", "1d", "", "")
            or label_replace(0.75 * increase(bot_baseline_tolerance_total{kpi="csat"}[3d:1h]), "window", "3d", "", "")
            or label_replace(0.75 * increase(bot_baseline_tolerance_total{kpi="csat"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: csat
      # How much worse than usual each window is. Above 1, chance (4 standard deviations, plus 5 for small samples)
      # and an ordinary bad day cannot explain the difference. The longest windows wait for three days of data.
      - record: window:bot_baseline:deviation
        expr: |-
          (window:bot_baseline:expected{kpi="csat"} - window:bot_baseline:observed{kpi="csat"})
          / (5 + sqrt(4 ^ 2 * window:bot_baseline:variance{kpi="csat"} + window:bot_baseline:tolerance{kpi="csat"} ^ 2))
          unless (
            window:bot_baseline:observations{kpi="csat",window=~"3d|7d"}
            unless on (cluster, namespace, job, bot, channel) bot_baseline_observations_total{kpi="csat"} offset 3d
            unless on (namespace, job, bot, channel) bot_baseline_observations_total{kpi="csat",cluster=""} offset 3d
          )
        labels:
          kpi: csat
      # The share of each window in which an alert was firing. A window without the alert has no series.
      - record: window:bot_alert:fired_ratio
        expr: |-
          max by (cluster, namespace, job, bot, channel, alertname, baseline, severity, window) (
            label_replace(count_over_time(ALERTS{alertname="BotCSATDropped",alertstate="firing",baseline!=""}[20m:5m]) / 4, "window", "20m", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotCSATDropped",alertstate="firing",baseline!=""}[1h:5m]) / 12, "window", "1h", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotCSATDropped",alertstate="firing",baseline!=""}[3h:5m]) / 36, "window", "3h", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotCSATDropped",alertstate="firing",baseline!=""}[8h:5m]) / 96, "window", "8h", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotCSATDropped",alertstate="firing",baseline!=""}[1d:5m]) / 288, "window", "1d", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotCSATDropped",alertstate="firing",baseline!=""}[3d:5m]) / 864, "window", "3d", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotCSATDropped",alertstate="firing",baseline!=""}[7d:5m]) / 2016, "window", "7d", "", "")
          )
        labels:
          alertname: BotCSATDropped
          kpi: csat
      # While the alert fires, how far the KPI is from its usual value, in the window that shows it most clearly.
      - record: kpi:bot_incident:size
        expr: |-
          max by (cluster, namespace, job, bot, channel) (
            (window:bot_baseline:expected{kpi="csat"} - window:bot_baseline:observed{kpi="csat"})
            / window:bot_baseline:observations{kpi="csat"}
            and topk by (cluster, namespace, job, bot, channel) (1, window:bot_baseline:deviation{kpi="csat"} > 0.5)
            and on (cluster, namespace, job, bot, channel) ALERTS{alertname="BotCSATDropped",alertstate="firing",baseline="learned"}
          )
        labels:
          kpi: csat
      # 1 while the alert has to continue, and 0 after a week without observations or after a recovery. A recovery is a window
      # since the alert began that is close to usual, and that is still better than the incident if we add a margin for luck.
      # The last line supplies the 0.
      - record: kpi:bot_incident:ongoing
        expr: |-
          max by (cluster, namespace, job, bot, channel) (
            ALERTS{alertname="BotCSATDropped",alertstate="firing",baseline="learned"}
            and on (cluster, namespace, job, bot, channel) (window:bot_baseline:observations{kpi="csat"} > 0 and on (cluster, namespace, job, bot, channel) avg_over_time(kpi:bot_incident:size{kpi="csat"}[7d]))
            unless on (cluster, namespace, job, bot, channel) (
              window:bot_baseline:deviation{kpi="csat"} < 0.5
              and (
                window:bot_baseline:expected{kpi="csat"} - window:bot_baseline:observed{kpi="csat"}
                + 5 * (1 + sqrt(window:bot_baseline:variance{kpi="csat"}))
              )
              / window:bot_baseline:observations{kpi="csat"}
              < on (cluster, namespace, job, bot, channel) group_left () avg_over_time(kpi:bot_incident:size{kpi="csat"}[7d])
              and on (cluster, namespace, job, bot, channel, window) window:bot_alert:fired_ratio{kpi="csat",alertname="BotCSATDropped",baseline="learned"} > 0.9
            )
            or 0 * ALERTS{alertname="BotCSATDropped",alertstate="firing",baseline="learned"}
          )
        labels:
          alertname: BotCSATDropped
          kpi: csat
      # The windows in which reported LLM errors explain the part of the deviation that is above 1. This needs bot-llm.yml.
      - record: window:bot_baseline:explained_by_llm
        expr: |-
          (1 - 1 / (window:bot_baseline:deviation{kpi="csat"} > 1))
          * (window:bot_baseline:expected{kpi="csat"} - window:bot_baseline:observed{kpi="csat"})
          / window:bot_baseline:observations{kpi="csat"} / 4
          < on (cluster, namespace, job, bot, window) group_left () max_over_time(window:bot_llm_errors:impact{kpi="llm_errors"}[1h])
        labels:
          kpi: csat
      # Fires if the average CSAT rating is worse than usual, unless LLM errors explain it.
      - alert: BotCSATDropped
        expr: |-
          group by (cluster, namespace, job, bot, channel) (
            window:bot_baseline:deviation{kpi="csat"} > 1 unless window:bot_baseline:explained_by_llm{kpi="csat"}
            unless on (cluster, namespace, job, bot, channel, window) window:bot_alert:fired_ratio{kpi="csat",alertname="BotCSATDropped",baseline="learned"}
            or last_over_time(kpi:bot_incident:ongoing{kpi="csat",alertname="BotCSATDropped"}[1d]) == 1
          )
        for: 1m
        keep_firing_for: 10m
        labels:
          baseline: learned
          module: satisfaction
          severity: warning
        annotations:
          dashboard_url: |-
            http://localhost:3000/d/bot-satisfaction?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}{{ with query (printf `bottomk by () (1, window:bot_baseline:observations{%[1]s,kpi="csat"}
            and (window:bot_baseline:deviation{%[1]s,kpi="csat"} > 1
            or topk(1, window:bot_baseline:deviation{%[1]s,kpi="csat"} > 0.5)))
            or on () window:bot_baseline:observations{%[1]s,kpi="csat",window="1d"} > 0` $bot) }}{{ $window := . | first | label "window" }}{{ with query (printf "1000 * (time() - clamp_min(vector(2 * %f), 10800))" (parseDuration $window)) }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing={{ $window }}{{ else }}{{ with query "1000 * vector(time() + -604800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ end }}&to=now
          description: 'The average rating in customer satisfaction (CSAT) surveys is lower than usual.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotCSATDropped{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotCSATDropped.md
          summary: |-
            {{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}Bot {{ $labels.bot }} on {{ $labels.channel }}: {{ with query (printf `bottomk by () (1, window:bot_baseline:observations{%[1]s,kpi="csat"}
            and (window:bot_baseline:deviation{%[1]s,kpi="csat"} > 1
            or topk(1, window:bot_baseline:deviation{%[1]s,kpi="csat"} > 0.5)))
            or on () window:bot_baseline:observations{%[1]s,kpi="csat",window="1d"} > 0` $bot) }}{{ $window := . | first | label "window" }}{{ . | first | value | printf "%.0f" }} CSAT ratings averaged {{ with query (printf `window:bot_baseline:observed{%[1]s,window=%[2]q,kpi="csat"}
            / window:bot_baseline:observations{%[1]s,window=%[2]q,kpi="csat"}` $bot $window) }}{{ . | first | value | printf "%.2f" }}{{ end }} in the last {{ $window }}, where {{ with query (printf `window:bot_baseline:expected{%[1]s,window=%[2]q,kpi="csat"}
            / window:bot_baseline:observations{%[1]s,window=%[2]q,kpi="csat"}` $bot $window) }}{{ . | first | value | printf "%.2f" }}{{ end }} is usual{{ else }}the last day has no data that could show a recovery{{ end }}.
