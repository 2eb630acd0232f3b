# Generated from the metric definitions; do not edit. For settings, see ../README.md.
groups:
  - name: bot-handover.alerts
    interval: 1m
    rules:
      # Fires if the chat handover rate is higher than usual, unless LLM errors explain it.
      - alert: BotHandoverRateHigh
        expr: |-
          (
            max without (direction, instance, kpi, partition, pod) (
              bot_incident_worsening_deviation{kpi="handover"}
              or bot_baseline_deviation{kpi="handover",direction="up"}
            )
            or last_over_time(
              max without (direction, instance, kpi, partition, pod) (
                bot_incident_worsening_deviation{kpi="handover"}
                or bot_baseline_deviation{kpi="handover",direction="up"}
              )[6h:1m]
            )
          ) >= 1
        keep_firing_for: 10m
        labels:
          baseline: learned
          module: handover
          severity: warning
        annotations:
          summary: >-
            {{ $subject := printf `cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,kpi="handover",direction="up"`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}
            {{- range $k, $v := $labels }}{{ if match `^[a-z]\w*$` $k }}{{ $subject = reReplaceAll `[[:punct:]]` `\$0` $v | printf `%s|` | printf `%s,%s=~%q`
            $subject $k }}{{ end }}{{ end }}Bot {{ $labels.bot }} on {{ $labels.channel }}: {{ if index $labels "worsened" }}much worse now: {{ end }}
            {{- range printf `min(bot_incident_start_timestamp_seconds{%s} > 0)` $subject | query }}
            {{- $total := printf `sum(max without (instance, pod) (bot_incident_observations{%s}))` $subject | query | first | value | printf "%.0f" }}
            {{- $count := printf `sum(max without (instance, pod) (bot_incident_observed{%s}))` $subject | query | first | value | printf "%.0f" }}
            {{- $usual := printf `sum(max without (instance, pod) (bot_incident_expected{%s}))` $subject | query | first | value | printf "%.0f are" | reReplaceAll "^1 are" "1 is" }}
            {{- $count }} of {{ $total }} chats had a handover since {{ (toTime .Value).Format "Jan 2 15:04" }} UTC, where {{ $usual }} usual
            {{- else }}the chat handover rate is higher than usual{{ end }}.
            {{- with printf `bot_incident_cause_info{%s}` $subject | query }}
            {{- $cause := "" }}
            {{- range sortByLabel "cause" . }}{{ $cause = label "cause" . }}{{ end }}
            {{- with $cause }} Likely cause: {{ . }}.{{ else }} No single cause stands out so far.{{ end }}{{ end }}
          description: >-
            Users ask for a human agent in a high percentage of chats.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotHandoverRateHigh --bot={{ urlquery $labels.bot }}
            {{- range printf `min(bot_incident_start_timestamp_seconds{cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,kpi="handover",direction="up"} > 0)`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel | query }} --from={{ (toTime .Value).Format "2006-01-02T15:04:05Z" }}{{ end }}
          dashboard_url: >-
            http://localhost:3000/d/bot-handover?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=
            {{- range printf `min(bot_incident_start_timestamp_seconds{cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,kpi="handover",direction="up"} > 0) - 10800`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel | query }}{{ printf "%.0f" .Value }}000&var-incident=handover
            {{- else }}now-1d{{ end }}&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotHandoverRateHigh.md
      # Fires if the chat handover rate among at least 50 chats in the last 1h or 1d is above 30%, and the count in 1h is beyond chance (20% of the chats plus 15).
      # The threshold does not apply to a detected incident, or to a bot that usually reaches 24% or is new and below 85%.
      - alert: BotHandoverRateHigh
        expr: |-
          (
            (
              sum without (partition, via) (
                max without (instance, pod) (
                  increase(bot_handover_chats_total[1h])
                  or sum_over_time(avg without (instance, pod) (bot_handover_chats_total - bot_handover_chats_total offset 5m >= 0)[1h:5m])
                  and ignoring (instance, pod) (present_over_time(bot_handover_chats_total[1h:5m]) unless bot_handover_chats_total)
                )
              )
              > 0.2 * sum without (initiator, partition) (
                max without (instance, pod) (
                  increase(bot_chats_started_total[1h])
                  or sum_over_time(avg without (instance, pod) (bot_chats_started_total - bot_chats_started_total offset 5m >= 0)[1h:5m])
                  and ignoring (instance, pod) (present_over_time(bot_chats_started_total[1h:5m]) unless bot_chats_started_total)
                )
              ) + 15
            )
            / (
              sum without (initiator, partition) (
                max without (instance, pod) (
                  increase(bot_chats_started_total[1h])
                  or sum_over_time(avg without (instance, pod) (bot_chats_started_total - bot_chats_started_total offset 5m >= 0)[1h:5m])
                  and ignoring (instance, pod) (present_over_time(bot_chats_started_total[1h:5m]) unless bot_chats_started_total)
                )
              ) >= 50
            ) > 0.3
            or sum without (partition, via) (
              max without (instance, pod) (
                increase(bot_handover_chats_total[1d])
                or sum_over_time(avg without (instance, pod) (bot_handover_chats_total - bot_handover_chats_total offset 15m >= 0)[1d:15m])
                and ignoring (instance, pod) (present_over_time(bot_handover_chats_total[1d:1h]) unless bot_handover_chats_total)
              )
            )
            / (
              sum without (initiator, partition) (
                max without (instance, pod) (
                  increase(bot_chats_started_total[1d])
                  or sum_over_time(avg without (instance, pod) (bot_chats_started_total - bot_chats_started_total offset 15m >= 0)[1d:15m])
                  and ignoring (instance, pod) (present_over_time(bot_chats_started_total[1d:1h]) unless bot_chats_started_total)
                )
              ) >= 50
            ) > 0.3
          )
          unless ignoring (instance, kpi, partition, pod) last_over_time(bot_threshold_applies{kpi="handover"}[1d]) == 0
        for: 10m
        keep_firing_for: 10m
        labels:
          baseline: fixed
          module: handover
          severity: warning
        annotations:
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the chat handover rate is {{ $value | printf "%.2g" | humanizePercentage }} (threshold 30%).'
          description: >-
            Users ask for a human agent in a high percentage of chats.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotHandoverRateHigh --bot={{ urlquery $labels.bot }} --from=1d
          dashboard_url: http://localhost:3000/d/bot-handover?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-1d&var-smoothing=1h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotHandoverRateHigh.md
      # Fires if handovers have almost stopped, unless LLM errors explain it.
      - alert: BotHandoverFell
        expr: |-
          (
            max without (direction, instance, kpi, partition, pod) (bot_baseline_deviation{kpi="handover",direction="down"})
            or last_over_time(max without (direction, instance, kpi, partition, pod) (bot_baseline_deviation{kpi="handover",direction="down"})[6h:1m])
          ) >= 1
        keep_firing_for: 10m
        labels:
          baseline: learned
          module: handover
          severity: warning
        annotations:
          summary: >-
            {{ $subject := printf `cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,kpi="handover",direction="down"`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}
            {{- range $k, $v := $labels }}{{ if match `^[a-z]\w*$` $k }}{{ $subject = reReplaceAll `[[:punct:]]` `\$0` $v | printf `%s|` | printf `%s,%s=~%q`
            $subject $k }}{{ end }}{{ end }}Bot {{ $labels.bot }} on {{ $labels.channel }}:
            {{ range printf `min(bot_incident_start_timestamp_seconds{%s} > 0)` $subject | query }}
            {{- $total := printf `sum(max without (instance, pod) (bot_incident_observations{%s}))` $subject | query | first | value | printf "%.0f" }}
            {{- $count := printf `sum(max without (instance, pod) (bot_incident_observed{%s}))` $subject | query | first | value | printf "%.0f" }}
            {{- $usual := printf `sum(max without (instance, pod) (bot_incident_expected{%s}))` $subject | query | first | value | printf "%.0f are" | reReplaceAll "^1 are" "1 is" }}
            {{- $count }} of {{ $total }} chats had a handover since {{ (toTime .Value).Format "Jan 2 15:04" }} UTC, where {{ $usual }} usual
            {{- else }}handovers have almost stopped{{ end }}.
          description: >-
            Users have almost stopped asking for a human agent. The handover feature may be broken.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotHandoverFell --bot={{ urlquery $labels.bot }} --channel={{ urlquery $labels.channel }}
            {{- range printf `min(bot_incident_start_timestamp_seconds{cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,kpi="handover",direction="down"} > 0)`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel | query }} --from={{ (toTime .Value).Format "2006-01-02T15:04:05Z" }}{{ end }}
          dashboard_url: >-
            http://localhost:3000/d/bot-handover?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=
            {{- range printf `min(bot_incident_start_timestamp_seconds{cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,kpi="handover",direction="down"} > 0) - 10800`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel | query }}{{ printf "%.0f" .Value }}000&var-incident=handover
            {{- else }}now-1d{{ end }}&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotHandoverFell.md
      # Fires if the p75 handover wait time in the last 1h is above 5m.
      # The longer window is for a desk with few acceptances. A known backlog does not count.
      - alert: BotHandoverWaitLong
        expr: |-
          histogram_quantile(
            0.75, sum without (partition, wait) (
              max without (instance, pod) (
                increase(bot_handover_wait_seconds_bucket[1h])
                or sum_over_time(avg without (instance, pod) (bot_handover_wait_seconds_bucket - bot_handover_wait_seconds_bucket offset 5m >= 0)[1h:5m])
                and ignoring (instance, pod) (present_over_time(bot_handover_wait_seconds_bucket[1h:5m]) unless bot_handover_wait_seconds_bucket)
              )
              or -1 * label_replace(
                max without (instance, pod) (
                  increase(bot_handover_late_total{wait="long"}[1h])
                  or sum_over_time(avg without (instance, pod) (bot_handover_late_total{wait="long"} - bot_handover_late_total offset 5m >= 0)[1h:5m])
                  and ignoring (instance, pod) (present_over_time(bot_handover_late_total{wait="long"}[1h:5m]) unless bot_handover_late_total)
                ), "le", "+Inf", "", ""
              )
            )
          ) > 300
          and (
            sum without (partition, wait) (
              max without (instance, pod) (
                increase(bot_handover_wait_seconds_count[1h])
                or sum_over_time(avg without (instance, pod) (bot_handover_wait_seconds_count - bot_handover_wait_seconds_count offset 5m >= 0)[1h:5m])
                and ignoring (instance, pod) (present_over_time(bot_handover_wait_seconds_count[1h:5m]) unless bot_handover_wait_seconds_count)
              )
              or -1 * max without (instance, pod) (
                increase(bot_handover_late_total{wait="long"}[1h])
                or sum_over_time(avg without (instance, pod) (bot_handover_late_total{wait="long"} - bot_handover_late_total offset 5m >= 0)[1h:5m])
                and ignoring (instance, pod) (present_over_time(bot_handover_late_total{wait="long"}[1h:5m]) unless bot_handover_late_total)
              )
            ) >= 20
            or histogram_quantile(
              0.6, sum without (partition, wait) (
                max without (instance, pod) (
                  increase(bot_handover_wait_seconds_bucket[4h])
                  or sum_over_time(avg without (instance, pod) (bot_handover_wait_seconds_bucket - bot_handover_wait_seconds_bucket offset 5m >= 0)[4h:5m])
                  and ignoring (instance, pod) (present_over_time(bot_handover_wait_seconds_bucket[4h:5m]) unless bot_handover_wait_seconds_bucket)
                )
                or -1 * label_replace(
                  max without (instance, pod) (
                    increase(bot_handover_late_total{wait="long"}[4h])
                    or sum_over_time(avg without (instance, pod) (bot_handover_late_total{wait="long"} - bot_handover_late_total offset 5m >= 0)[4h:5m])
                    and ignoring (instance, pod) (present_over_time(bot_handover_late_total{wait="long"}[4h:5m]) unless bot_handover_late_total)
                  ), "le", "+Inf", "", ""
                )
              )
            ) > 300
            and sum without (cause, partition, via) (
              max without (instance, pod) (
                increase(bot_handover_requests_total{via="takeover"}[4h])
                or sum_over_time(avg without (instance, pod) (bot_handover_requests_total{via="takeover"} - bot_handover_requests_total offset 5m >= 0)[4h:5m])
                and ignoring (instance, pod) (present_over_time(bot_handover_requests_total{via="takeover"}[4h:5m]) unless bot_handover_requests_total)
              )
            ) >= 20
            unless ignoring (instance, kpi, partition, pod) avg_over_time(bot_threshold_applies{kpi="acceptances"}[4h]) < 0.5
          )
          unless ignoring (instance, kpi, partition, pod) last_over_time(bot_threshold_applies{kpi="acceptances"}[1h]) == 0
          unless on (cluster, namespace, job, bot, channel) last_over_time(ALERTS{alertname="BotHandoverWaitLong",alertstate="firing",window="now",severity="warning"}[1h])
        for: 20m
        keep_firing_for: 1h
        labels:
          module: handover
          severity: warning
        annotations:
          summary: >-
            Bot {{ $labels.bot }} on {{ $labels.channel }}: the p75 handover wait time was {{ if ge $value 3600.0 }}at least {{ end }}{{ $value | humanizeDuration }}
            in the last hour (threshold 5 minutes).
          description: >-
            Users are waiting too long for a human agent. About 25% of the accepted handover requests took even longer.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotHandoverWaitLong --bot={{ urlquery $labels.bot }} --channel={{ urlquery $labels.channel }}
            --from=3h
          dashboard_url: http://localhost:3000/d/bot-handover?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-3h&var-smoothing=1h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotHandoverWaitLong.md
      # Fires if a user has waited longer than 10m for a human agent.
      # The offsets check that agents were on duty within 90 minutes of this time yesterday and last week.
      - alert: BotHandoverWaitLong
        expr: |-
          max without (instance, partition, pod) (bot_handover_oldest_recent_wait_seconds) > 600
          and sum without (cause, partition, via) (max without (instance, pod) (increase(bot_handover_requests_total{via="takeover"}[30m]))) >= 5
          unless sum without (partition, wait) (
            max without (instance, pod) (increase(bot_handover_wait_seconds_count[30m]))
            or -1 * max without (instance, pod) (increase(bot_handover_late_total{wait="long"}[30m]))
          ) > 0
          and sum without (partition, wait) (
            max without (instance, pod) (
              increase(bot_handover_wait_seconds_count[6h])
              or sum_over_time(avg without (instance, pod) (bot_handover_wait_seconds_count - bot_handover_wait_seconds_count offset 5m >= 0)[6h:5m])
              and ignoring (instance, pod) (present_over_time(bot_handover_wait_seconds_count[6h:5m]) unless bot_handover_wait_seconds_count)
            )
            or -1 * max without (instance, pod) (
              increase(bot_handover_late_total{wait="long"}[6h])
              or sum_over_time(avg without (instance, pod) (bot_handover_late_total{wait="long"} - bot_handover_late_total offset 5m >= 0)[6h:5m])
              and ignoring (instance, pod) (present_over_time(bot_handover_late_total{wait="long"}[6h:5m]) unless bot_handover_late_total)
            )
          ) > 0
          and min_over_time(
            sum without (partition, wait) (
              max without (instance, pod) (increase(bot_handover_wait_seconds_count[30m]))
              or -1 * max without (instance, pod) (increase(bot_handover_late_total{wait="long"}[30m]))
            )[3h:30m] offset 1350m
          ) > 0
          unless min_over_time(
            sum without (partition, wait) (
              max without (instance, pod) (increase(bot_handover_wait_seconds_count[30m]))
              or -1 * max without (instance, pod) (increase(bot_handover_late_total{wait="long"}[30m]))
            )[3h:30m] offset 9990m
          ) == 0
        for: 2m
        keep_firing_for: 1h
        labels:
          module: handover
          severity: warning
          window: now
        annotations:
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: a user has been waiting {{ $value | humanizeDuration }} for a human agent (threshold 10 minutes).'
          description: >-
            No human agent has accepted a handover request in the last 30 minutes, although human agents are usually on duty at this time.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotHandoverWaitLong --bot={{ urlquery $labels.bot }} --channel={{ urlquery $labels.channel }}
          dashboard_url: http://localhost:3000/d/bot-handover?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotHandoverWaitLong.md
      # Fires if the missed handover rate in the last 1d is above 50%.
      # A help desk that works now is exempt if it missed the requests while it was closed, or has had an alert.
      - alert: BotHandoverUnanswered
        expr: |-
          sum without (partition, wait) (
            max without (instance, pod) (
              increase(bot_handover_unanswered_total[1d])
              or sum_over_time(avg without (instance, pod) (bot_handover_unanswered_total - bot_handover_unanswered_total offset 15m >= 0)[1d:15m])
              and ignoring (instance, pod) (present_over_time(bot_handover_unanswered_total[1d:1h]) unless bot_handover_unanswered_total)
            )
            or -1 * max without (instance, pod) (
              increase(bot_handover_late_total{wait="short"}[1d])
              or sum_over_time(avg without (instance, pod) (bot_handover_late_total{wait="short"} - bot_handover_late_total offset 15m >= 0)[1d:15m])
              and ignoring (instance, pod) (present_over_time(bot_handover_late_total{wait="short"}[1d:1h]) unless bot_handover_late_total)
            )
          )
          / (
            sum without (by, partition) (
              max without (instance, pod) (
                increase(bot_handover_wait_seconds_count[1d])
                or sum_over_time(avg without (instance, pod) (bot_handover_wait_seconds_count - bot_handover_wait_seconds_count offset 15m >= 0)[1d:15m])
                and ignoring (instance, pod) (present_over_time(bot_handover_wait_seconds_count[1d:1h]) unless bot_handover_wait_seconds_count)
              )
              or max without (instance, pod) (
                increase(bot_handover_untimed_total[1d])
                or sum_over_time(avg without (instance, pod) (bot_handover_untimed_total - bot_handover_untimed_total offset 15m >= 0)[1d:15m])
                and ignoring (instance, pod) (present_over_time(bot_handover_untimed_total[1d:1h]) unless bot_handover_untimed_total)
              )
            )
            + sum without (partition, wait) (
              max without (instance, pod) (
                increase(bot_handover_unanswered_total[1d])
                or sum_over_time(avg without (instance, pod) (bot_handover_unanswered_total - bot_handover_unanswered_total offset 15m >= 0)[1d:15m])
                and ignoring (instance, pod) (present_over_time(bot_handover_unanswered_total[1d:1h]) unless bot_handover_unanswered_total)
              )
              or -1 * max without (instance, pod) (
                increase(bot_handover_late_total[1d])
                or sum_over_time(avg without (instance, pod) (bot_handover_late_total - bot_handover_late_total offset 15m >= 0)[1d:15m])
                and ignoring (instance, pod) (present_over_time(bot_handover_late_total[1d:1h]) unless bot_handover_late_total)
              )
            ) >= 50
          ) > 0.5
          unless sum without (partition, wait) (
            max without (instance, pod) (
              increase(bot_handover_unanswered_total[6h])
              or sum_over_time(avg without (instance, pod) (bot_handover_unanswered_total - bot_handover_unanswered_total offset 5m >= 0)[6h:5m])
              and ignoring (instance, pod) (present_over_time(bot_handover_unanswered_total[6h:5m]) unless bot_handover_unanswered_total)
            )
            or -1 * max without (instance, pod) (
              increase(bot_handover_late_total{wait="short"}[6h])
              or sum_over_time(avg without (instance, pod) (bot_handover_late_total{wait="short"} - bot_handover_late_total offset 5m >= 0)[6h:5m])
              and ignoring (instance, pod) (present_over_time(bot_handover_late_total{wait="short"}[6h:5m]) unless bot_handover_late_total)
            )
          )
          / (
            sum without (by, partition) (
              max without (instance, pod) (
                increase(bot_handover_wait_seconds_count[6h])
                or sum_over_time(avg without (instance, pod) (bot_handover_wait_seconds_count - bot_handover_wait_seconds_count offset 5m >= 0)[6h:5m])
                and ignoring (instance, pod) (present_over_time(bot_handover_wait_seconds_count[6h:5m]) unless bot_handover_wait_seconds_count)
              )
              or max without (instance, pod) (
                increase(bot_handover_untimed_total[6h])
                or sum_over_time(avg without (instance, pod) (bot_handover_untimed_total - bot_handover_untimed_total offset 5m >= 0)[6h:5m])
                and ignoring (instance, pod) (present_over_time(bot_handover_untimed_total[6h:5m]) unless bot_handover_untimed_total)
              )
            )
            + sum without (partition, wait) (
              max without (instance, pod) (
                increase(bot_handover_unanswered_total[6h])
                or sum_over_time(avg without (instance, pod) (bot_handover_unanswered_total - bot_handover_unanswered_total offset 5m >= 0)[6h:5m])
                and ignoring (instance, pod) (present_over_time(bot_handover_unanswered_total[6h:5m]) unless bot_handover_unanswered_total)
              )
              or -1 * max without (instance, pod) (
                increase(bot_handover_late_total[6h])
                or sum_over_time(avg without (instance, pod) (bot_handover_late_total - bot_handover_late_total offset 5m >= 0)[6h:5m])
                and ignoring (instance, pod) (present_over_time(bot_handover_late_total[6h:5m]) unless bot_handover_late_total)
              )
            )
          ) <= 0.5
          and sum without (by, instance, partition, pod) (
            last_over_time(bot_handover_wait_seconds_count[1h] offset 1d)
            or last_over_time(bot_handover_untimed_total[1h] offset 1d)
          ) > 0
          unless ignoring () (
            last_over_time(avg without (instance, kpi, partition, pod) (bot_recent_rate{kpi="acceptances"})[6h:1m]) > 0.575
            and on (cluster, namespace, job, bot, channel) (
              min_over_time(bot_threshold_applies{kpi="acceptances"}[2d]) == 0
              unless min_over_time(bot_recent_rate{kpi="acceptances"}[36h]) > 0 < 0.5
              or last_over_time(ALERTS{alertname=~"BotHandoverWaitLong|BotHandoverUnanswered|BotEventsMissing",alertstate="firing",module="handover",severity="warning"}[2d])
            )
          )
        for: 15m
        keep_firing_for: 10m
        labels:
          module: handover
          severity: warning
          window: 1d
        annotations:
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the missed handover rate was {{ $value | printf "%.2g" | humanizePercentage }} in the last day (threshold 50%).'
          description: >-
            In the last day, {{ $value | printf "%.2g" | humanizePercentage }} of handover requests were missed, which means that the chat closed before a human
            agent joined. The rate over the last 6 hours shows no recovery.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotHandoverUnanswered --bot={{ urlquery $labels.bot }} --channel={{ urlquery $labels.channel }}
            --from=2d
          dashboard_url: http://localhost:3000/d/bot-handover?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-2d&var-smoothing=1d&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotHandoverUnanswered.md
      # Fires if hardly any handovers have been accepted, unless another incident explains it.
      - alert: BotEventsMissing
        expr: |-
          (
            max without (direction, instance, kpi, partition, pod) (bot_baseline_deviation{kpi="acceptances"})
            or last_over_time(max without (direction, instance, kpi, partition, pod) (bot_baseline_deviation{kpi="acceptances"})[6h:1m])
          ) >= 1
        for: 15m
        keep_firing_for: 10m
        labels:
          baseline: learned
          module: handover
          severity: warning
        annotations:
          summary: >-
            {{ $subject := printf `cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,kpi="acceptances"` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}
            {{- range $k, $v := $labels }}{{ if match `^[a-z]\w*$` $k }}{{ $subject = reReplaceAll `[[:punct:]]` `\$0` $v | printf `%s|` | printf `%s,%s=~%q`
            $subject $k }}{{ end }}{{ end }}Bot {{ $labels.bot }} on {{ $labels.channel }}: hardly any handovers have been accepted
            {{- range printf `min(bot_incident_start_timestamp_seconds{%s} > 0)` $subject | query }}
            {{- $usual := printf `sum(max without (instance, pod) (bot_incident_expected{%s}))` $subject | query | first | value | printf "%.0f" }}
            since {{ (toTime .Value).Format "Jan 2 15:04" }} UTC, where {{ $usual }} are usual{{ end }}.
          description: >-
            Users who ask for a human agent are probably waiting in vain.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-handover?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-1d&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotEventsMissing.md
