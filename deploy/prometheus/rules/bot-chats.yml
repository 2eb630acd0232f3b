# Generated from the metric definitions; do not edit. To change thresholds, see ../README.md.
groups:
  - name: bot-chats.alerts
    interval: 1m
    rules:
      # Fires if the bot has not responded for 10m.
      - alert: BotSilent
        expr: |-
          sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[10m])) >= 20
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_chats_started_total[10m])) >= 3
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_response_seconds_count{sender="bot"}[10m])) == 0
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_response_seconds_count{sender="bot"}[1d])) > 0
        keep_firing_for: 10m
        labels:
          module: chats
          severity: critical
          window: 10m
        annotations:
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing=15m&to=now
          description: 'In the last 10 minutes, users started new chats with bot {{ $labels.bot }} on {{ $labels.channel }}, but the bot did not respond to any message. The threshold is 20 user messages.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotSilent{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSilent.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: no responses for 10 minutes, although users sent {{ $value | printf "%.0f" }} messages.'
      # Fires if the bot has not responded for 45m.
      - alert: BotSilent
        expr: |-
          sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[45m])) >= 15
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_chats_started_total[45m])) >= 3
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_response_seconds_count{sender="bot"}[45m])) == 0
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_response_seconds_count{sender="bot"}[1d])) > 0
        keep_firing_for: 10m
        labels:
          module: chats
          severity: critical
          window: 45m
        annotations:
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing=45m&to=now
          description: 'In the last 45 minutes, users started new chats with bot {{ $labels.bot }} on {{ $labels.channel }}, but the bot did not respond to any message. The threshold is 15 user messages.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotSilent{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSilent.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: no responses for 45 minutes, although users sent {{ $value | printf "%.0f" }} messages.'
      # Fires if the bot has not responded for 1d.
      - alert: BotSilent
        expr: |-
          sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="user"}[1d])) >= 5
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_chats_started_total[1d])) >= 1
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_response_seconds_count{sender="bot"}[1d])) == 0
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_response_seconds_count{sender="bot"}[7d])) > 0
        keep_firing_for: 10m
        labels:
          module: chats
          severity: warning
          window: 1d
        annotations:
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -172800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing=1d&to=now
          description: 'In the last day, users started new chats with bot {{ $labels.bot }} on {{ $labels.channel }}, but the bot did not respond to any message. The threshold is 5 user messages.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotSilent{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSilent.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: no responses for 1 day, although users sent {{ $value | printf "%.0f" }} messages.'
      # Fires if the p90 response time in the last 10m is above 10s.
      - alert: BotAnswersSlow
        expr: |-
          histogram_quantile(0.9, sum by (cluster, namespace, job, bot, channel, le) (increase(bot_response_seconds_bucket{sender="bot"}[10m]))) > 10
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_response_seconds_count{sender="bot"}[10m])) >= 30
        for: 15m
        keep_firing_for: 10m
        labels:
          module: chats
          severity: warning
        annotations:
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing=15m&to=now
          description: 'Users are waiting too long for the bot to respond. In the last 10 minutes, the response time was longer than {{ $value | humanizeDuration }} for about 10% of responses.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotAnswersSlow{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotAnswersSlow.md
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the p90 response time was {{ $value | humanizeDuration }} in the last 10 minutes (threshold 10 seconds).'
  - name: bot-chats.alerts.fallback
    interval: 1m
    rules:
      # The sample size in each window. Short windows suit busy bots, and long windows small bots.
      - record: window:bot_baseline:observations
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(increase(bot_baseline_observations_total{kpi="fallback"}[20m]), "window", "20m", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="fallback"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="fallback"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="fallback"}[8h:10m]), "window", "8h", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="fallback"}[1d:30m]), "window", "1d", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="fallback"}[3d:1h]), "window", "3d", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="fallback"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: fallback
      # The observed total: the number of affected chats, messages or calls, or the sum of the ratings.
      - record: window:bot_baseline:observed
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(increase(bot_baseline_observed_total{kpi="fallback"}[20m]), "window", "20m", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="fallback"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="fallback"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="fallback"}[8h:10m]), "window", "8h", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="fallback"}[1d:30m]), "window", "1d", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="fallback"}[3d:1h]), "window", "3d", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="fallback"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: fallback
      # The usual total, which the exporter learns for each hour of the week. A lasting change is usual after three weeks.
      - record: window:bot_baseline:expected
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(increase(bot_baseline_expected_total{kpi="fallback"}[20m]), "window", "20m", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="fallback"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="fallback"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="fallback"}[8h:10m]), "window", "8h", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="fallback"}[1d:30m]), "window", "1d", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="fallback"}[3d:1h]), "window", "3d", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="fallback"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: fallback
      # The variance that chance causes in the total. Short windows get more, because they have more chances to fire.
      - record: window:bot_baseline:variance
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(1.3 * increase(bot_baseline_variance_total{kpi="fallback"}[20m]), "window", "20m", "", "")
            or label_replace(1.3 * increase(bot_baseline_variance_total{kpi="fallback"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_variance_total{kpi="fallback"}[3h]), "window", "3h", "", "")
            or label_replace(0.9 * increase(bot_baseline_variance_total{kpi="fallback"}[8h:10m]), "window", "8h", "", "")
            or label_replace(0.7 * increase(bot_baseline_variance_total{kpi="fallback"}[1d:30m]), "window", "1d", "", "")
            or label_replace(0.4 * increase(bot_baseline_variance_total{kpi="fallback"}[3d:1h]), "window", "3d", "", "")
            or label_replace(0.3 * increase(bot_baseline_variance_total{kpi="fallback"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: fallback
      # How much worse the total is on an ordinary bad day. Such days even out in long windows.
      - record: window:bot_baseline:tolerance
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(1.2 * increase(bot_baseline_tolerance_total{kpi="fallback"}[20m]), "window", "20m", "", "")
            or label_replace(1.2 * increase(bot_baseline_tolerance_total{kpi="fallback"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_tolerance_total{kpi="fallback"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_tolerance_total{kpi="fallback"}[8h:10m]), "window", "8h", "", "")
            or label_replace(0.9 * increase(bot_baseline_tolerance_total{kpi="fallback"}[1d:30m]), "window", "1d", "", "")
            or label_replace(0.75 * increase(bot_baseline_tolerance_total{kpi="fallback"}[3d:1h]), "window", "3d", "", "")
            or label_replace(0.75 * increase(bot_baseline_tolerance_total{kpi="fallback"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: fallback
      # How much worse than usual each window is. Above 1, chance (4 standard deviations, plus 3 for small samples)
      # and an ordinary bad day cannot explain the difference. The longest windows wait for three days of data.
      - record: window:bot_baseline:deviation
        expr: |-
          (window:bot_baseline:observed{kpi="fallback"} - window:bot_baseline:expected{kpi="fallback"})
          / (
            3 + sqrt(
              4 ^ 2 * window:bot_baseline:variance{kpi="fallback"}
              + window:bot_baseline:tolerance{kpi="fallback"} ^ 2
            )
          )
          unless (
            window:bot_baseline:observations{kpi="fallback",window=~"3d|7d"}
            unless on (cluster, namespace, job, bot, channel) bot_baseline_observations_total{kpi="fallback"} offset 3d
            unless on (namespace, job, bot, channel) bot_baseline_observations_total{kpi="fallback",cluster=""} offset 3d
          )
        labels:
          kpi: fallback
      # The share of each window in which an alert was firing. A window without the alert has no series.
      - record: window:bot_alert:fired_ratio
        expr: |-
          max by (cluster, namespace, job, bot, channel, alertname, baseline, severity, window) (
            label_replace(count_over_time(ALERTS{alertname="BotFallbackRateHigh",alertstate="firing",baseline!=""}[20m:5m]) / 4, "window", "20m", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotFallbackRateHigh",alertstate="firing",baseline!=""}[1h:5m]) / 12, "window", "1h", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotFallbackRateHigh",alertstate="firing",baseline!=""}[3h:5m]) / 36, "window", "3h", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotFallbackRateHigh",alertstate="firing",baseline!=""}[8h:5m]) / 96, "window", "8h", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotFallbackRateHigh",alertstate="firing",baseline!=""}[1d:5m]) / 288, "window", "1d", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotFallbackRateHigh",alertstate="firing",baseline!=""}[3d:5m]) / 864, "window", "3d", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotFallbackRateHigh",alertstate="firing",baseline!=""}[7d:5m]) / 2016, "window", "7d", "", "")
          )
        labels:
          alertname: BotFallbackRateHigh
          kpi: fallback
      # While the alert fires, how far the KPI is from its usual value, in the window that shows it most clearly.
      - record: kpi:bot_incident:size
        expr: |-
          max by (cluster, namespace, job, bot, channel) (
            (window:bot_baseline:observed{kpi="fallback"} - window:bot_baseline:expected{kpi="fallback"})
            / window:bot_baseline:observations{kpi="fallback"}
            and topk by (cluster, namespace, job, bot, channel) (1, window:bot_baseline:deviation{kpi="fallback"} > 0.5)
            and on (cluster, namespace, job, bot, channel) ALERTS{alertname="BotFallbackRateHigh",alertstate="firing",baseline="learned"}
          )
        labels:
          kpi: fallback
      # 1 while the alert has to continue, and 0 after a week without observations or after a recovery. A recovery is a window
      # since the alert began that is close to usual, and that is still better than the incident if we add a margin for luck.
      # The last line supplies the 0.
      - record: kpi:bot_incident:ongoing
        expr: |-
          max by (cluster, namespace, job, bot, channel) (
            ALERTS{alertname="BotFallbackRateHigh",alertstate="firing",baseline="learned"}
            and on (cluster, namespace, job, bot, channel) (
              window:bot_baseline:observations{kpi="fallback"} > 0
              and on (cluster, namespace, job, bot, channel) avg_over_time(kpi:bot_incident:size{kpi="fallback"}[7d])
            )
            unless on (cluster, namespace, job, bot, channel) (
              window:bot_baseline:deviation{kpi="fallback"} < 0.5
              and (
                window:bot_baseline:observed{kpi="fallback"} - window:bot_baseline:expected{kpi="fallback"}
                + 5 * (1 + sqrt(window:bot_baseline:variance{kpi="fallback"}))
              )
              / window:bot_baseline:observations{kpi="fallback"}
              < on (cluster, namespace, job, bot, channel) group_left () avg_over_time(kpi:bot_incident:size{kpi="fallback"}[7d])
              and on (cluster, namespace, job, bot, channel, window) window:bot_alert:fired_ratio{kpi="fallback",alertname="BotFallbackRateHigh",baseline="learned"} > 0.9
            )
            or 0 * ALERTS{alertname="BotFallbackRateHigh",alertstate="firing",baseline="learned"}
          )
        labels:
          alertname: BotFallbackRateHigh
          kpi: fallback
      # The windows in which reported LLM errors explain the part of the deviation that is above 1. This needs bot-llm.yml.
      - record: window:bot_baseline:explained_by_llm
        expr: |-
          (1 - 1 / (window:bot_baseline:deviation{kpi="fallback"} > 1))
          * (window:bot_baseline:observed{kpi="fallback"} - window:bot_baseline:expected{kpi="fallback"})
          / window:bot_baseline:observations{kpi="fallback"}
          < on (cluster, namespace, job, bot, window) group_left () max_over_time(window:bot_llm_errors:impact{kpi="llm_errors"}[1h])
        labels:
          kpi: fallback
      # Fires if the fallback rate is worse than usual, unless LLM errors explain it.
      - alert: BotFallbackRateHigh
        expr: |-
          group by (cluster, namespace, job, bot, channel) (
            window:bot_baseline:deviation{kpi="fallback"} > 1
            unless on (cluster, namespace, job, bot, channel, window) (
              window:bot_alert:fired_ratio{kpi="fallback",alertname="BotFallbackRateHigh",baseline="fixed"}
              unless on (cluster, namespace, job, bot, channel) window:bot_baseline:expected{kpi="fallback",window="1d"}
              + window:bot_baseline:tolerance{kpi="fallback",window="1d"} / 2
              >= 0.16 * window:bot_baseline:observations{kpi="fallback",window="1d"}
            )
            unless window:bot_baseline:explained_by_llm{kpi="fallback"}
            unless on (cluster, namespace, job, bot, channel, window) window:bot_alert:fired_ratio{kpi="fallback",alertname="BotFallbackRateHigh",baseline="learned"}
            or last_over_time(kpi:bot_incident:ongoing{kpi="fallback",alertname="BotFallbackRateHigh"}[1d]) == 1
          )
        for: 1m
        keep_firing_for: 10m
        labels:
          baseline: learned
          module: chats
          severity: warning
        annotations:
          dashboard_url: |-
            http://localhost:3000/d/bot-chats?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}{{ with query (printf `bottomk by () (1, window:bot_baseline:observations{%[1]s,kpi="fallback"}
            and (window:bot_baseline:deviation{%[1]s,kpi="fallback"} > 1
            or topk(1, window:bot_baseline:deviation{%[1]s,kpi="fallback"} > 0.5)))
            or on () window:bot_baseline:observations{%[1]s,kpi="fallback",window="1d"} > 0` $bot) }}{{ $window := . | first | label "window" }}{{ with query (printf "1000 * (time() - clamp_min(vector(2 * %f), 10800))" (parseDuration $window)) }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing={{ $window }}{{ else }}{{ with query "1000 * vector(time() + -604800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ end }}&to=now
          description: 'A high percentage of the bot''s messages are fallbacks, which the bot sends when it does not understand the user. The figures leave out the rest of a chat after 2 such events.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotFallbackRateHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotFallbackRateHigh.md
          summary: |-
            {{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}Bot {{ $labels.bot }} on {{ $labels.channel }}: {{ with query (printf `bottomk by () (1, window:bot_baseline:observations{%[1]s,kpi="fallback"}
            and (window:bot_baseline:deviation{%[1]s,kpi="fallback"} > 1
            or topk(1, window:bot_baseline:deviation{%[1]s,kpi="fallback"} > 0.5)))
            or on () window:bot_baseline:observations{%[1]s,kpi="fallback",window="1d"} > 0` $bot) }}{{ $window := . | first | label "window" }}{{ with query (printf `window:bot_baseline:observed{%[1]s,window=%[2]q,kpi="fallback"}` $bot $window) }}{{ . | first | value | printf "%.0f" }}{{ end }} of {{ . | first | value | printf "%.0f" }} bot messages were fallbacks in the last {{ $window }}, where {{ with query (printf `window:bot_baseline:expected{%[1]s,window=%[2]q,kpi="fallback"}` $bot $window) }}{{ . | first | value | printf "%.0f are" | reReplaceAll "^1 are" "1 is" }}{{ end }} usual{{ else }}the last day has no data that could show a recovery{{ end }}.
      # The fallback rate, if it is above 20% in a window that has enough bot messages.
      # A window of several hours does not count if its last quarter, or a shorter window, shows a recovery.
      - record: kpi:bot_rate:high
        expr: |-
          sum by (cluster, namespace, job, bot, channel) (increase(bot_fallbacks_total[1h]))
          / sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="bot"}[1h])) > 0.2
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_messages_total{sender="bot"}[1h])) >= 100
        labels:
          kpi: fallback
      # The same rate, unless very few chats cause it.
      - record: kpi:bot_rate:above_default_threshold
        expr: |-
          kpi:bot_rate:high{kpi="fallback"}
          unless on (cluster, namespace, job, bot, channel) window:bot_baseline:observed{kpi="fallback",window="1h"}
          < 0.12 * window:bot_baseline:observations{kpi="fallback",window="1h"}
        labels:
          kpi: fallback
      # The highest plausible rate in each window since the fixed threshold began to fire.
      - record: window:bot_rate:upper_bound
        expr: |-
          (
            window:bot_baseline:observed{kpi="fallback"}
            + 4 * sqrt(window:bot_baseline:observed{kpi="fallback"} + 4)
          )
          / window:bot_baseline:observations{kpi="fallback"}
          and on (cluster, namespace, job, bot, channel, window) window:bot_alert:fired_ratio{kpi="fallback",alertname="BotFallbackRateHigh",baseline="fixed"} > 0.9
        labels:
          kpi: fallback
      # Fires if the fallback rate among at least 100 bot messages in the last 1h is above 20%, unless very few chats cause it, and keeps firing until it is certainly below 15% or has stayed below the threshold for 7d.
      - alert: BotFallbackRateHigh
        expr: |-
          group by (cluster, namespace, job, bot, channel) (
            kpi:bot_rate:above_default_threshold{kpi="fallback"}
            unless on (cluster, namespace, job, bot, channel) present_over_time(ALERTS{alertname="BotFallbackRateHigh",alertstate="firing",baseline="learned"}[1h])
            unless on (cluster, namespace, job, bot) max_over_time(window:bot_llm_errors:impact{kpi="llm_errors",window="1h"}[1h]) > 0.1
            or ALERTS{alertname="BotFallbackRateHigh",alertstate="firing",baseline="fixed"}
            and on (cluster, namespace, job, bot, channel) window:bot_baseline:observations{kpi="fallback"} > 0
            unless on (cluster, namespace, job, bot, channel) window:bot_rate:upper_bound{kpi="fallback"} < 0.15
            and on (cluster, namespace, job, bot, channel) present_over_time(kpi:bot_rate:above_default_threshold{kpi="fallback"}[7d:10m])
          )
        for: 10m
        keep_firing_for: 10m
        labels:
          baseline: fixed
          module: chats
          severity: warning
        annotations:
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -10800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing=1h&to=now
          description: 'A high percentage of the bot''s messages are fallbacks, which the bot sends when it does not understand the user.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotFallbackRateHigh{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}'
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotFallbackRateHigh.md
          summary: '{{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` (or (and (query (printf `bot_exporter_ready{cluster=%q}` $labels.cluster)) $labels.cluster) ``) $labels.namespace $labels.job $labels.bot $labels.channel }}Bot {{ $labels.bot }} on {{ $labels.channel }}: the fallback rate rose above 20%.{{ with query (printf `sum(increase(bot_messages_total{%[1]s,sender="bot"}[1h])) > 0` $bot) }} In the last hour, {{ with query (printf `sum(increase(bot_fallbacks_total{%[1]s}[1h]))` $bot) }}{{ . | first | value | printf "%.0f" }}{{ end }} of {{ . | first | value | printf "%.0f" }} bot messages were fallbacks.{{ end }}'
  - name: bot-chats.alerts.abandonment
    interval: 1m
    rules:
      # The sample size in each window. Short windows suit busy bots, and long windows small bots.
      - record: window:bot_baseline:observations
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(increase(bot_baseline_observations_total{kpi="abandonment"}[20m]), "window", "20m", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="abandonment"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="abandonment"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="abandonment"}[8h:10m]), "window", "8h", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="abandonment"}[1d:30m]), "window", "1d", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="abandonment"}[3d:1h]), "window", "3d", "", "")
            or label_replace(increase(bot_baseline_observations_total{kpi="abandonment"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: abandonment
      # The observed total: the number of affected chats, messages or calls, or the sum of the ratings.
      - record: window:bot_baseline:observed
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(increase(bot_baseline_observed_total{kpi="abandonment"}[20m]), "window", "20m", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="abandonment"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="abandonment"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="abandonment"}[8h:10m]), "window", "8h", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="abandonment"}[1d:30m]), "window", "1d", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="abandonment"}[3d:1h]), "window", "3d", "", "")
            or label_replace(increase(bot_baseline_observed_total{kpi="abandonment"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: abandonment
      # The usual total, which the exporter learns for each hour of the week. A lasting change is usual after three weeks.
      - record: window:bot_baseline:expected
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(increase(bot_baseline_expected_total{kpi="abandonment"}[20m]), "window", "20m", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="abandonment"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="abandonment"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="abandonment"}[8h:10m]), "window", "8h", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="abandonment"}[1d:30m]), "window", "1d", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="abandonment"}[3d:1h]), "window", "3d", "", "")
            or label_replace(increase(bot_baseline_expected_total{kpi="abandonment"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: abandonment
      # The variance that chance causes in the total. Short windows get more, because they have more chances to fire.
      - record: window:bot_baseline:variance
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(1.3 * increase(bot_baseline_variance_total{kpi="abandonment"}[20m]), "window", "20m", "", "")
            or label_replace(1.3 * increase(bot_baseline_variance_total{kpi="abandonment"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_variance_total{kpi="abandonment"}[3h]), "window", "3h", "", "")
            or label_replace(0.9 * increase(bot_baseline_variance_total{kpi="abandonment"}[8h:10m]), "window", "8h", "", "")
            or label_replace(0.7 * increase(bot_baseline_variance_total{kpi="abandonment"}[1d:30m]), "window", "1d", "", "")
            or label_replace(0.4 * increase(bot_baseline_variance_total{kpi="abandonment"}[3d:1h]), "window", "3d", "", "")
            or label_replace(0.3 * increase(bot_baseline_variance_total{kpi="abandonment"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: abandonment
      # How much worse the total is on an ordinary bad day. Such days even out in long windows.
      - record: window:bot_baseline:tolerance
        expr: |-
          sum by (cluster, namespace, job, bot, channel, window) (
            label_replace(1.2 * increase(bot_baseline_tolerance_total{kpi="abandonment"}[20m]), "window", "20m", "", "")
            or label_replace(1.2 * increase(bot_baseline_tolerance_total{kpi="abandonment"}[1h]), "window", "1h", "", "")
            or label_replace(increase(bot_baseline_tolerance_total{kpi="abandonment"}[3h]), "window", "3h", "", "")
            or label_replace(increase(bot_baseline_tolerance_total{kpi="abandonment"}[8h:10m]), "window", "8h", "", "")
            or label_replace(0.9 * increase(bot_baseline_tolerance_total{kpi="abandonment"}[1d:30m]), "window", "1d", "", "")
            or label_replace(0.75 * increase(bot_baseline_tolerance_total{kpi="abandonment"}[3d:1h]), "window", "3d", "", "")
            or label_replace(0.75 * increase(bot_baseline_tolerance_total{kpi="abandonment"}[7d:2h]), "window", "7d", "", "")
          )
        labels:
          kpi: abandonment
      # How much worse than usual each window is. Above 1, chance (4 standard deviations, plus 3 for small samples)
      # and an ordinary bad day cannot explain the difference. The longest windows wait for three days of data.
      - record: window:bot_baseline:deviation
        expr: |-
          (window:bot_baseline:observed{kpi="abandonment"} - window:bot_baseline:expected{kpi="abandonment"})
          / (
            3 + sqrt(
              4 ^ 2 * window:bot_baseline:variance{kpi="abandonment"}
              + window:bot_baseline:tolerance{kpi="abandonment"} ^ 2
            )
          )
          unless (
            window:bot_baseline:observations{kpi="abandonment",window=~"3d|7d"}
            unless on (cluster, namespace, job, bot, channel) bot_baseline_observations_total{kpi="abandonment"} offset 3d
            unless on (namespace, job, bot, channel) bot_baseline_observations_total{kpi="abandonment",cluster=""} offset 3d
          )
        labels:
          kpi: abandonment
      # The share of each window in which an alert was firing. A window without the alert has no series.
      - record: window:bot_alert:fired_ratio
        expr: |-
          max by (cluster, namespace, job, bot, channel, alertname, baseline, severity, window) (
            label_replace(count_over_time(ALERTS{alertname="BotChatsAbandoned",alertstate="firing",baseline!=""}[20m:5m]) / 4, "window", "20m", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotChatsAbandoned",alertstate="firing",baseline!=""}[1h:5m]) / 12, "window", "1h", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotChatsAbandoned",alertstate="firing",baseline!=""}[3h:5m]) / 36, "window", "3h", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotChatsAbandoned",alertstate="firing",baseline!=""}[8h:5m]) / 96, "window", "8h", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotChatsAbandoned",alertstate="firing",baseline!=""}[1d:5m]) / 288, "window", "1d", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotChatsAbandoned",alertstate="firing",baseline!=""}[3d:5m]) / 864, "window", "3d", "", "")
            or label_replace(count_over_time(ALERTS{alertname="BotChatsAbandoned",alertstate="firing",baseline!=""}[7d:5m]) / 2016, "window", "7d", "", "")
          )
        labels:
          alertname: BotChatsAbandoned
          kpi: abandonment
      # While the alert fires, how far the KPI is from its usual value, in the window that shows it most clearly.
      - record: kpi:bot_incident:size
        expr: |-
          max by (cluster, namespace, job, bot, channel) (
            (window:bot_baseline:observed{kpi="abandonment"} - window:bot_baseline:expected{kpi="abandonment"})
            / window:bot_baseline:observations{kpi="abandonment"}
            and topk by (cluster, namespace, job, bot, channel) (1, window:bot_baseline:deviation{kpi="abandonment"} > 0.5)
            and on (cluster, namespace, job, bot, channel) ALERTS{alertname="BotChatsAbandoned",alertstate="firing",baseline="learned"}
          )
        labels:
          kpi: abandonment
      # 1 while the alert has to continue, and 0 after a week without observations or after a recovery. A recovery is a window
      # since the alert began that is close to usual, and that is still better than the incident if we add a margin for luck.
      # The last line supplies the 0.
      - record: kpi:bot_incident:ongoing
        expr: |-
          max by (cluster, namespace, job, bot, channel) (
            ALERTS{alertname="BotChatsAbandoned",alertstate="firing",baseline="learned"}
            and on (cluster, namespace, job, bot, channel) (
              window:bot_baseline:observations{kpi="abandonment"} > 0
              and on (cluster, namespace, job, bot, channel) avg_over_time(kpi:bot_incident:size{kpi="abandonment"}[7d])
            )
            unless on (cluster, namespace, job, bot, channel) (
              window:bot_baseline:deviation{kpi="abandonment"} < 0.5
              and (
                window:bot_baseline:observed{kpi="abandonment"} - window:bot_baseline:expected{kpi="abandonment"}
                + 5 * (1 + sqrt(window:bot_baseline:variance{kpi="abandonment"}))
              )
              / window:bot_baseline:observations{kpi="abandonment"}
              < on (cluster, namespace, job, bot, channel) group_left () avg_over_time(kpi:bot_incident:size{kpi="abandonment"}[7d])
              and on (cluster, namespace, job, bot, channel, window) window:bot_alert:fired_ratio{kpi="abandonment",alertname="BotChatsAbandoned",baseline="learned"} > 0.9
            )
            or 0 * ALERTS{alertname="BotChatsAbandoned",alertstate="firing",baseline="learned"}
          )
        labels:
          alertname: BotChatsAbandoned
          kpi: abandonment
      # The windows in which reported LLM errors explain the part of the deviation that is above 1. This needs bot-llm.yml.
      - record: window:bot_baseline:explained_by_llm
        expr: |-
          (1 - 1 / (window:bot_baseline:deviation{kpi="abandonment"} > 1))
          * (window:bot_baseline:observed{kpi="abandonment"} - window:bot_baseline:expected{kpi="abandonment"})
          / window:bot_baseline:observations{kpi="abandonment"}
          < on (cluster, namespace, job, bot, window) group_left () max_over_time(window:bot_llm_errors:impact{kpi="llm_errors"}[1h])
        labels:
          kpi: abandonment
      # Fires if the abandonment rate is worse than usual, unless LLM errors explain it.
      - alert: BotChatsAbandoned
        expr: |-
          group by (cluster, namespace, job, bot, channel) (
            window:bot_baseline:deviation{kpi="abandonment"} > 1
            unless on (cluster, namespace, job, bot, channel, window) (
              window:bot_alert:fired_ratio{kpi="abandonment",alertname="BotChatsAbandoned",baseline="fixed"}
              unless on (cluster, namespace, job, bot, channel) window:bot_baseline:expected{kpi="abandonment",window="1d"}
              + window:bot_baseline:tolerance{kpi="abandonment",window="1d"} / 2
              >= 0.24 * window:bot_baseline:observations{kpi="abandonment",window="1d"}
            )
            unless window:bot_baseline:explained_by_llm{kpi="abandonment"}
            unless on (cluster, namespace, job, bot, channel, window) window:bot_alert:fired_ratio{kpi="abandonment",alertname="BotChatsAbandoned",baseline="learned"}
            or last_over_time(kpi:bot_incident:ongoing{kpi="abandonment",alertname="BotChatsAbandoned"}[1d]) == 1
          )
        for: 1m
        keep_firing_for: 10m
        labels:
          baseline: learned
          module: chats
          severity: warning
        annotations:
          dashboard_url: |-
            http://localhost:3000/d/bot-chats?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}{{ with query (printf `bottomk by () (1, window:bot_baseline:observations{%[1]s,kpi="abandonment"}
            and (window:bot_baseline:deviation{%[1]s,kpi="abandonment"} > 1
            or topk(1, window:bot_baseline:deviation{%[1]s,kpi="abandonment"} > 0.5)))
            or on () window:bot_baseline:observations{%[1]s,kpi="abandonment",window="1d"} > 0` $bot) }}{{ $window := . | first | label "window" }}{{ with query (printf "1000 * (time() - clamp_min(vector(2 * %f), 10800))" (parseDuration $window)) }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing={{ $window }}{{ else }}{{ with query "1000 * vector(time() + -604800)" }}{{ . | first | value | printf "%.0f" }}{{ end }}{{ end }}&to=now
          description: |-
            A high percentage of chats end with an unanswered user message, or right after the bot failed to understand the user. Only engaged chats (chats with a user message or a handover) are included.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }}{{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` (or (and (query (printf `bot_exporter_ready{cluster=%q}` $labels.cluster)) $labels.cluster) ``) $labels.namespace $labels.job $labels.bot $labels.channel }}{{ with query (printf `topk(1, sum by (topic) (increase(bot_topic_chats_total{%[1]s,outcome="abandoned"}[3h]))
            - (sum by (topic) (increase(bot_topic_chats_total{%[1]s,outcome="abandoned"}[3h] offset 1d))
            or 0 * sum by (topic) (increase(bot_topic_chats_total{%[1]s,outcome="abandoned"}[3h]))) > 0)` $bot) }}{{ with . | first | label "topic" }} Compared with yesterday, the number of such chats increased most for the topic "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotChatsAbandoned{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotChatsAbandoned.md
          summary: |-
            {{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}Bot {{ $labels.bot }} on {{ $labels.channel }}: {{ with query (printf `bottomk by () (1, window:bot_baseline:observations{%[1]s,kpi="abandonment"}
            and (window:bot_baseline:deviation{%[1]s,kpi="abandonment"} > 1
            or topk(1, window:bot_baseline:deviation{%[1]s,kpi="abandonment"} > 0.5)))
            or on () window:bot_baseline:observations{%[1]s,kpi="abandonment",window="1d"} > 0` $bot) }}{{ $window := . | first | label "window" }}{{ with query (printf `window:bot_baseline:observed{%[1]s,window=%[2]q,kpi="abandonment"}` $bot $window) }}{{ . | first | value | printf "%.0f" }}{{ end }} of {{ . | first | value | printf "%.0f" }} engaged chats were abandoned in the last {{ $window }}, where {{ with query (printf `window:bot_baseline:expected{%[1]s,window=%[2]q,kpi="abandonment"}` $bot $window) }}{{ . | first | value | printf "%.0f are" | reReplaceAll "^1 are" "1 is" }}{{ end }} usual{{ else }}the last day has no data that could show a recovery{{ end }}.
      # The abandonment rate, if it is above 30% in a window that has enough engaged chats.
      # A window of several hours does not count if its last quarter, or a shorter window, shows a recovery.
      - record: kpi:bot_rate:above_default_threshold
        expr: |-
          sum by (cluster, namespace, job, bot, channel) (increase(bot_chats_outcome_total{outcome="abandoned"}[6h]))
          / sum by (cluster, namespace, job, bot, channel) (increase(bot_chats_outcome_total{outcome!="unengaged"}[6h])) > 0.3
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_chats_outcome_total{outcome="abandoned"}[90m]))
          / sum by (cluster, namespace, job, bot, channel) (increase(bot_chats_outcome_total{outcome!="unengaged"}[90m])) > 0.3
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_chats_outcome_total{outcome!="unengaged"}[90m])) >= 15
          and sum by (cluster, namespace, job, bot, channel) (increase(bot_chats_outcome_total{outcome!="unengaged"}[6h])) >= 60
        labels:
          kpi: abandonment
      # The highest plausible rate in each window since the fixed threshold began to fire.
      - record: window:bot_rate:upper_bound
        expr: |-
          (
            window:bot_baseline:observed{kpi="abandonment"}
            + 4 * sqrt(window:bot_baseline:observed{kpi="abandonment"} + 4)
          )
          / window:bot_baseline:observations{kpi="abandonment"}
          and on (cluster, namespace, job, bot, channel, window) window:bot_alert:fired_ratio{kpi="abandonment",alertname="BotChatsAbandoned",baseline="fixed"} > 0.9
        labels:
          kpi: abandonment
      # Fires if the abandonment rate among at least 60 engaged chats in the last 6h is above 30%, and keeps firing until it is certainly below 22.5% or has stayed below the threshold for 7d.
      - alert: BotChatsAbandoned
        expr: |-
          group by (cluster, namespace, job, bot, channel) (
            kpi:bot_rate:above_default_threshold{kpi="abandonment"}
            unless on (cluster, namespace, job, bot, channel) present_over_time(ALERTS{alertname="BotChatsAbandoned",alertstate="firing",baseline="learned"}[6h])
            unless on (cluster, namespace, job, bot) max_over_time(window:bot_llm_errors:impact{kpi="llm_errors",window="8h"}[1h]) > 0.15
            or ALERTS{alertname="BotChatsAbandoned",alertstate="firing",baseline="fixed"}
            and on (cluster, namespace, job, bot, channel) window:bot_baseline:observations{kpi="abandonment"} > 0
            unless on (cluster, namespace, job, bot, channel) window:bot_rate:upper_bound{kpi="abandonment"} < 0.225
            and on (cluster, namespace, job, bot, channel) present_over_time(kpi:bot_rate:above_default_threshold{kpi="abandonment"}[7d:10m])
          )
        for: 15m
        keep_firing_for: 10m
        labels:
          baseline: fixed
          module: chats
          severity: warning
        annotations:
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ $labels.job | urlquery }}&var-bot={{ $labels.bot | urlquery }}&var-channel={{ $labels.channel | urlquery }}&from={{ with query "1000 * vector(time() + -43200)" }}{{ . | first | value | printf "%.0f" }}{{ end }}&var-smoothing=6h&to=now
          description: |-
            A high percentage of chats end with an unanswered user message, or right after the bot failed to understand the user. Only engaged chats (chats with a user message or a handover) are included.{{ with index $labels "cluster" }} The cluster is {{ . }}.{{ end }}{{ with index $labels "namespace" }} The namespace is {{ . }}.{{ end }}{{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` (or (and (query (printf `bot_exporter_ready{cluster=%q}` $labels.cluster)) $labels.cluster) ``) $labels.namespace $labels.job $labels.bot $labels.channel }}{{ with query (printf `topk(1, sum by (topic) (increase(bot_topic_chats_total{%[1]s,outcome="abandoned"}[6h]))
            - (sum by (topic) (increase(bot_topic_chats_total{%[1]s,outcome="abandoned"}[6h] offset 1d))
            or 0 * sum by (topic) (increase(bot_topic_chats_total{%[1]s,outcome="abandoned"}[6h]))) > 0)` $bot) }}{{ with . | first | label "topic" }} Compared with yesterday, the number of such chats increased most for the topic "{{ . }}".{{ end }}{{ end }} To find out what the affected chats have in common, run: bot-exporter why BotChatsAbandoned{{ if match "^[A-Za-z0-9._-]+$" $labels.bot }} --bot={{ $labels.bot }}{{ end }}{{ if match "^[A-Za-z0-9._-]+$" $labels.channel }} --channel={{ $labels.channel }}{{ end }} --to={{ with query "vector(time())" }}{{ (. | first | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotChatsAbandoned.md
          summary: '{{ $bot := printf `cluster=%q,namespace=%q,job=%q,bot=%q,channel=%q` (or (and (query (printf `bot_exporter_ready{cluster=%q}` $labels.cluster)) $labels.cluster) ``) $labels.namespace $labels.job $labels.bot $labels.channel }}Bot {{ $labels.bot }} on {{ $labels.channel }}: the abandonment rate rose above 30%.{{ with query (printf `sum(increase(bot_chats_outcome_total{%[1]s,outcome!="unengaged"}[6h])) > 0` $bot) }} In the last 6 hours, {{ with query (printf `sum(increase(bot_chats_outcome_total{%[1]s,outcome="abandoned"}[6h]))` $bot) }}{{ . | first | value | printf "%.0f" }}{{ end }} of {{ . | first | value | printf "%.0f" }} engaged chats were abandoned.{{ end }}'
