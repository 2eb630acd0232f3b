# Generated from the metric definitions; do not edit. For settings, see ../README.md.
groups:
  - name: bot-chats.alerts
    interval: 1m
    rules:
      # Fires if the bot has not responded for 10m.
      - alert: BotSilent
        expr: |-
          sum without (partition, sender) (max without (instance, pod) (increase(bot_messages_total{sender="user"}[10m]))) >= 20
          and (
            sum without (initiator, partition) (max without (instance, pod) (increase(bot_chats_started_total[10m]))) >= 3
            or sum without (partition) (max without (instance, pod) (increase(bot_questions_total[10m])))
            - sum without (partition) (max without (instance, pod) (increase(bot_csat_score_count[10m]))) >= 20
          )
          and sum without (by, partition, sender) (
            max without (instance, pod) (increase(bot_response_seconds_count{sender="bot"}[10m]))
            or max without (instance, pod) (increase(bot_responses_untimed_total{by="bot"}[10m]))
          ) == 0
          and sum without (by, partition, sender) (
            max without (instance, pod) (
              increase(bot_response_seconds_count{sender="bot"}[1d])
              or sum_over_time(avg without (instance, pod) (bot_response_seconds_count{sender="bot"} - bot_response_seconds_count offset 15m >= 0)[1d:15m])
              and ignoring (instance, pod) (present_over_time(bot_response_seconds_count{sender="bot"}[1d:1h]) unless bot_response_seconds_count)
            )
            or max without (instance, pod) (
              increase(bot_responses_untimed_total{by="bot"}[1d])
              or sum_over_time(avg without (instance, pod) (bot_responses_untimed_total{by="bot"} - bot_responses_untimed_total offset 15m >= 0)[1d:15m])
              and ignoring (instance, pod) (present_over_time(bot_responses_untimed_total{by="bot"}[1d:1h]) unless bot_responses_untimed_total)
            )
          ) > 0
          unless sum without (by, partition, sender) (
            max without (instance, pod) (increase(bot_response_seconds_count[10m]))
            or max without (instance, pod) (increase(bot_responses_untimed_total[10m]))
          )
          > 0.5 * sum without (partition) (max without (instance, pod) (increase(bot_questions_total[10m])))
        keep_firing_for: 10m
        labels:
          module: chats
          severity: critical
          window: 10m
        annotations:
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: no responses for 10 minutes, although users sent {{ $value | printf "%.0f" }} messages.'
          description: >-
            In the last 10 minutes, users wrote, but the bot did not respond to any message. The threshold is 20 user messages.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotSilent --bot={{ urlquery $labels.bot }} --channel={{ urlquery $labels.channel }}
            --from=3h
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-3h&var-smoothing=1h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSilent.md
      # Fires if the bot has not responded for 45m.
      - alert: BotSilent
        expr: |-
          sum without (partition, sender) (max without (instance, pod) (increase(bot_messages_total{sender="user"}[45m]))) >= 15
          and (
            sum without (initiator, partition) (max without (instance, pod) (increase(bot_chats_started_total[45m]))) >= 3
            or sum without (partition) (max without (instance, pod) (increase(bot_questions_total[45m])))
            - sum without (partition) (max without (instance, pod) (increase(bot_csat_score_count[45m]))) >= 15
          )
          and sum without (by, partition, sender) (
            max without (instance, pod) (increase(bot_response_seconds_count{sender="bot"}[45m]))
            or max without (instance, pod) (increase(bot_responses_untimed_total{by="bot"}[45m]))
          ) == 0
          and sum without (by, partition, sender) (
            max without (instance, pod) (
              increase(bot_response_seconds_count{sender="bot"}[1d])
              or sum_over_time(avg without (instance, pod) (bot_response_seconds_count{sender="bot"} - bot_response_seconds_count offset 15m >= 0)[1d:15m])
              and ignoring (instance, pod) (present_over_time(bot_response_seconds_count{sender="bot"}[1d:1h]) unless bot_response_seconds_count)
            )
            or max without (instance, pod) (
              increase(bot_responses_untimed_total{by="bot"}[1d])
              or sum_over_time(avg without (instance, pod) (bot_responses_untimed_total{by="bot"} - bot_responses_untimed_total offset 15m >= 0)[1d:15m])
              and ignoring (instance, pod) (present_over_time(bot_responses_untimed_total{by="bot"}[1d:1h]) unless bot_responses_untimed_total)
            )
          ) > 0
          unless sum without (by, partition, sender) (
            max without (instance, pod) (increase(bot_response_seconds_count[45m]))
            or max without (instance, pod) (increase(bot_responses_untimed_total[45m]))
          )
          > 0.5 * sum without (partition) (max without (instance, pod) (increase(bot_questions_total[45m])))
        keep_firing_for: 10m
        labels:
          module: chats
          severity: critical
          window: 45m
        annotations:
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: no responses for 45 minutes, although users sent {{ $value | printf "%.0f" }} messages.'
          description: >-
            In the last 45 minutes, users wrote, but the bot did not respond to any message. The threshold is 15 user messages.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotSilent --bot={{ urlquery $labels.bot }} --channel={{ urlquery $labels.channel }}
            --from=3h
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-3h&var-smoothing=1h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSilent.md
      # Fires if the bot has not responded for 1d.
      - alert: BotSilent
        expr: |-
          sum without (partition, sender) (
            max without (instance, pod) (
              increase(bot_messages_total{sender="user"}[1d])
              or sum_over_time(avg without (instance, pod) (bot_messages_total{sender="user"} - bot_messages_total offset 15m >= 0)[1d:15m])
              and ignoring (instance, pod) (present_over_time(bot_messages_total{sender="user"}[1d:1h]) unless bot_messages_total)
            )
          ) >= 5
          and sum without (initiator, partition) (
            max without (instance, pod) (
              increase(bot_chats_started_total[1d])
              or sum_over_time(avg without (instance, pod) (bot_chats_started_total - bot_chats_started_total offset 15m >= 0)[1d:15m])
              and ignoring (instance, pod) (present_over_time(bot_chats_started_total[1d:1h]) unless bot_chats_started_total)
            )
          ) >= 1
          and sum without (by, partition, sender) (
            max without (instance, pod) (
              increase(bot_response_seconds_count{sender="bot"}[1d])
              or sum_over_time(avg without (instance, pod) (bot_response_seconds_count{sender="bot"} - bot_response_seconds_count offset 15m >= 0)[1d:15m])
              and ignoring (instance, pod) (present_over_time(bot_response_seconds_count{sender="bot"}[1d:1h]) unless bot_response_seconds_count)
            )
            or max without (instance, pod) (
              increase(bot_responses_untimed_total{by="bot"}[1d])
              or sum_over_time(avg without (instance, pod) (bot_responses_untimed_total{by="bot"} - bot_responses_untimed_total offset 15m >= 0)[1d:15m])
              and ignoring (instance, pod) (present_over_time(bot_responses_untimed_total{by="bot"}[1d:1h]) unless bot_responses_untimed_total)
            )
          ) == 0
          and sum without (by, partition, sender) (
            max without (instance, pod) (
              increase(bot_response_seconds_count{sender="bot"}[7d])
              or sum_over_time(avg without (instance, pod) (bot_response_seconds_count{sender="bot"} - bot_response_seconds_count offset 15m >= 0)[7d:15m])
              and ignoring (instance, pod) (present_over_time(bot_response_seconds_count{sender="bot"}[7d:1h]) unless bot_response_seconds_count)
            )
            or max without (instance, pod) (
              increase(bot_responses_untimed_total{by="bot"}[7d])
              or sum_over_time(avg without (instance, pod) (bot_responses_untimed_total{by="bot"} - bot_responses_untimed_total offset 15m >= 0)[7d:15m])
              and ignoring (instance, pod) (present_over_time(bot_responses_untimed_total{by="bot"}[7d:1h]) unless bot_responses_untimed_total)
            )
          ) > 0
          unless sum without (by, partition, sender) (
            max without (instance, pod) (
              increase(bot_response_seconds_count[1d])
              or sum_over_time(avg without (instance, pod) (bot_response_seconds_count - bot_response_seconds_count offset 15m >= 0)[1d:15m])
              and ignoring (instance, pod) (present_over_time(bot_response_seconds_count[1d:1h]) unless bot_response_seconds_count)
            )
            or max without (instance, pod) (
              increase(bot_responses_untimed_total[1d])
              or sum_over_time(avg without (instance, pod) (bot_responses_untimed_total - bot_responses_untimed_total offset 15m >= 0)[1d:15m])
              and ignoring (instance, pod) (present_over_time(bot_responses_untimed_total[1d:1h]) unless bot_responses_untimed_total)
            )
          )
          > 0.5 * sum without (partition) (
            max without (instance, pod) (
              increase(bot_questions_total[1d])
              or sum_over_time(avg without (instance, pod) (bot_questions_total - bot_questions_total offset 15m >= 0)[1d:15m])
              and ignoring (instance, pod) (present_over_time(bot_questions_total[1d:1h]) unless bot_questions_total)
            )
          )
        keep_firing_for: 10m
        labels:
          module: chats
          severity: warning
          window: 1d
        annotations:
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: no responses for 1 day, although users sent {{ $value | printf "%.0f" }} messages.'
          description: >-
            In the last day, users wrote, but the bot did not respond to any message. The threshold is 5 user messages.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotSilent --bot={{ urlquery $labels.bot }} --channel={{ urlquery $labels.channel }}
            --from=2d
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-2d&var-smoothing=1d&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSilent.md
      # Fires if the p90 response time in the last 10m is above 10s.
      - alert: BotAnswersSlow
        expr: |-
          histogram_quantile(0.9, sum without (partition, sender) (max without (instance, pod) (increase(bot_response_seconds_bucket{sender="bot"}[10m])))) > 10
          and sum without (partition, sender) (max without (instance, pod) (increase(bot_response_seconds_count{sender="bot"}[10m]))) >= 30
        for: 15m
        keep_firing_for: 10m
        labels:
          module: chats
          severity: warning
        annotations:
          summary: >-
            Bot {{ $labels.bot }} on {{ $labels.channel }}: the p90 response time was {{ if ge $value 60.0 }}at least {{ end }}{{ $value | humanizeDuration }} in
            the last 10 minutes (threshold 10 seconds).
          description: >-
            Users are waiting too long for the bot to respond. About 10% of the responses took even longer.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotAnswersSlow --bot={{ urlquery $labels.bot }} --channel={{ urlquery $labels.channel }}
            --from=3h
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-3h&var-smoothing=1h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotAnswersSlow.md
      # Fires if the fallback rate is higher than usual, unless LLM errors explain it.
      - alert: BotFallbackRateHigh
        expr: |-
          (
            max without (direction, instance, kpi, partition, pod) (bot_incident_worsening_deviation{kpi="fallback"} or bot_baseline_deviation{kpi="fallback"})
            or last_over_time(
              max without (direction, instance, kpi, partition, pod) (bot_incident_worsening_deviation{kpi="fallback"} or bot_baseline_deviation{kpi="fallback"})[6h:1m]
            )
          ) >= 1
        keep_firing_for: 10m
        labels:
          baseline: learned
          module: chats
          severity: warning
        annotations:
          summary: >-
            {{ $subject := printf `cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,kpi="fallback"` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}
            {{- range $k, $v := $labels }}{{ if match `^[a-z]\w*$` $k }}{{ $subject = reReplaceAll `[[:punct:]]` `\$0` $v | printf `%s|` | printf `%s,%s=~%q`
            $subject $k }}{{ end }}{{ end }}Bot {{ $labels.bot }} on {{ $labels.channel }}: {{ if index $labels "worsened" }}much worse now: {{ end }}
            {{- range printf `min(bot_incident_start_timestamp_seconds{%s} > 0)` $subject | query }}
            {{- $total := printf `sum(max without (instance, pod) (bot_incident_observations{%s}))` $subject | query | first | value | printf "%.0f" }}
            {{- $count := printf `sum(max without (instance, pod) (bot_incident_observed{%s}))` $subject | query | first | value | printf "%.0f" }}
            {{- $usual := printf `sum(max without (instance, pod) (bot_incident_expected{%s}))` $subject | query | first | value | printf "%.0f are" | reReplaceAll "^1 are" "1 is" }}
            {{- $count }} of {{ $total }} bot messages were fallbacks since {{ (toTime .Value).Format "Jan 2 15:04" }} UTC, where {{ $usual }} usual
            {{- else }}the fallback rate is higher than usual{{ end }}.
            {{- with printf `bot_incident_cause_info{%s}` $subject | query }}
            {{- $cause := "" }}
            {{- range sortByLabel "cause" . }}{{ $cause = label "cause" . }}{{ end }}
            {{- with $cause }} Likely cause: {{ . }}.{{ else }} No single cause stands out so far.{{ end }}{{ end }}
          description: >-
            A high percentage of the bot's messages are fallbacks, which the bot sends when it does not understand the user.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotFallbackRateHigh --bot={{ urlquery $labels.bot }}
            {{- range printf `min(bot_incident_start_timestamp_seconds{cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,kpi="fallback"} > 0)`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel | query }} --from={{ (toTime .Value).Format "2006-01-02T15:04:05Z" }}{{ end }}
          dashboard_url: >-
            http://localhost:3000/d/bot-chats?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=
            {{- range printf `min(bot_incident_start_timestamp_seconds{cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,kpi="fallback"} > 0) - 10800`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel | query }}{{ printf "%.0f" .Value }}000&var-incident=fallback
            {{- else }}now-1d{{ end }}&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotFallbackRateHigh.md
      # Fires if the fallback rate among at least 100 bot messages in the last 1h is above 20%, and keeps firing until its recent value is below 17%.
      # The threshold does not apply to a detected incident, or if very few chats raise the rate.
      - alert: BotFallbackRateHigh
        expr: |-
          sum without (partition) (
            max without (instance, pod) (
              increase(bot_fallbacks_total[1h])
              or sum_over_time(avg without (instance, pod) (bot_fallbacks_total - bot_fallbacks_total offset 5m >= 0)[1h:5m])
              and ignoring (instance, pod) (present_over_time(bot_fallbacks_total[1h:5m]) unless bot_fallbacks_total)
            )
          )
          / (
            sum without (partition, sender) (
              max without (instance, pod) (
                increase(bot_messages_total{sender="bot"}[1h])
                or sum_over_time(avg without (instance, pod) (bot_messages_total{sender="bot"} - bot_messages_total offset 5m >= 0)[1h:5m])
                and ignoring (instance, pod) (present_over_time(bot_messages_total{sender="bot"}[1h:5m]) unless bot_messages_total)
              )
              or -1 * max without (instance, pod) (
                increase(bot_proactive_messages_total[1h])
                or sum_over_time(avg without (instance, pod) (bot_proactive_messages_total - bot_proactive_messages_total offset 5m >= 0)[1h:5m])
                and ignoring (instance, pod) (present_over_time(bot_proactive_messages_total[1h:5m]) unless bot_proactive_messages_total)
              )
            ) >= 100
          ) > 0.2
          unless ignoring (instance, kpi, partition, pod) last_over_time(bot_threshold_applies{kpi="fallback"}[1h]) == 0
          or max without (instance, kpi, partition, pod) (bot_recent_rate{kpi="fallback"}) > 0.17
          and on (cluster, namespace, job, bot, channel) (
            last_over_time(ALERTS{alertname="BotFallbackRateHigh",alertstate="firing",baseline="fixed"}[1h])
            or max without (cluster) (ALERTS{alertname="BotFallbackRateHigh",alertstate="firing",baseline="fixed"} unless on (cluster) bot_exporter_ready)
          )
        for: 10m
        keep_firing_for: 10m
        labels:
          baseline: fixed
          module: chats
          severity: warning
        annotations:
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the fallback rate is {{ $value | printf "%.2g" | humanizePercentage }} (threshold 20%).'
          description: >-
            A high percentage of the bot's messages are fallbacks, which the bot sends when it does not understand the user.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotFallbackRateHigh --bot={{ urlquery $labels.bot }} --from=3h
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-3h&var-smoothing=1h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotFallbackRateHigh.md
      # Fires if the abandonment rate is higher than usual, unless LLM errors explain it.
      - alert: BotChatsAbandoned
        expr: |-
          (
            max without (direction, instance, kpi, partition, pod) (bot_incident_worsening_deviation{kpi="abandonment"} or bot_baseline_deviation{kpi="abandonment"})
            or last_over_time(
              max without (direction, instance, kpi, partition, pod) (bot_incident_worsening_deviation{kpi="abandonment"} or bot_baseline_deviation{kpi="abandonment"})[6h:1m]
            )
          ) >= 1
        keep_firing_for: 10m
        labels:
          baseline: learned
          module: chats
          severity: warning
        annotations:
          summary: >-
            {{ $subject := printf `cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,kpi="abandonment"` $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}
            {{- range $k, $v := $labels }}{{ if match `^[a-z]\w*$` $k }}{{ $subject = reReplaceAll `[[:punct:]]` `\$0` $v | printf `%s|` | printf `%s,%s=~%q`
            $subject $k }}{{ end }}{{ end }}Bot {{ $labels.bot }} on {{ $labels.channel }}: {{ if index $labels "worsened" }}much worse now: {{ end }}
            {{- range printf `min(bot_incident_start_timestamp_seconds{%s} > 0)` $subject | query }}
            {{- $total := printf `sum(max without (instance, pod) (bot_incident_observations{%s}))` $subject | query | first | value | printf "%.0f" }}
            {{- $count := printf `sum(max without (instance, pod) (bot_incident_observed{%s}))` $subject | query | first | value | printf "%.0f" }}
            {{- $usual := printf `sum(max without (instance, pod) (bot_incident_expected{%s}))` $subject | query | first | value | printf "%.0f are" | reReplaceAll "^1 are" "1 is" }}
            {{- $count }} of {{ $total }} engaged chats were abandoned since {{ (toTime .Value).Format "Jan 2 15:04" }} UTC, where {{ $usual }} usual
            {{- else }}the abandonment rate is higher than usual{{ end }}.
            {{- with printf `bot_incident_cause_info{%s}` $subject | query }}
            {{- $cause := "" }}
            {{- range sortByLabel "cause" . }}{{ $cause = label "cause" . }}{{ end }}
            {{- with $cause }} Likely cause: {{ . }}.{{ else }} No single cause stands out so far.{{ end }}{{ end }}
          description: >-
            A high percentage of chats end with an unanswered user message, or right after the bot failed to understand the user. Only engaged chats (chats with a
            user message or a handover) are included.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotChatsAbandoned --bot={{ urlquery $labels.bot }}
            {{- range printf `min(bot_incident_start_timestamp_seconds{cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,kpi="abandonment"} > 0)`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel | query }} --from={{ (toTime .Value).Format "2006-01-02T15:04:05Z" }}{{ end }}
          dashboard_url: >-
            http://localhost:3000/d/bot-chats?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=
            {{- range printf `min(bot_incident_start_timestamp_seconds{cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,kpi="abandonment"} > 0) - 10800`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel | query }}{{ printf "%.0f" .Value }}000&var-incident=abandonment
            {{- else }}now-1d{{ end }}&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotChatsAbandoned.md
      # Fires if the abandonment rate among at least 60 engaged chats in the last 6h is above 30%, and keeps firing until its recent value is below 25.5%.
      # The threshold does not apply to a detected incident.
      - alert: BotChatsAbandoned
        expr: |-
          sum without (outcome, partition) (
            max without (instance, pod) (
              increase(bot_chats_outcome_total{outcome="abandoned"}[6h])
              or sum_over_time(avg without (instance, pod) (bot_chats_outcome_total{outcome="abandoned"} - bot_chats_outcome_total offset 5m >= 0)[6h:5m])
              and ignoring (instance, pod) (present_over_time(bot_chats_outcome_total{outcome="abandoned"}[6h:5m]) unless bot_chats_outcome_total)
            )
          )
          / (
            sum without (outcome, partition) (
              max without (instance, pod) (
                increase(bot_chats_outcome_total{outcome!="unengaged"}[6h])
                or sum_over_time(avg without (instance, pod) (bot_chats_outcome_total{outcome!="unengaged"} - bot_chats_outcome_total offset 5m >= 0)[6h:5m])
                and ignoring (instance, pod) (present_over_time(bot_chats_outcome_total{outcome!="unengaged"}[6h:5m]) unless bot_chats_outcome_total)
              )
            ) >= 60
          ) > 0.3
          unless ignoring (instance, kpi, partition, pod) last_over_time(bot_threshold_applies{kpi="abandonment"}[6h]) == 0
          or max without (instance, kpi, partition, pod) (bot_recent_rate{kpi="abandonment"}) > 0.255
          and on (cluster, namespace, job, bot, channel) (
            last_over_time(ALERTS{alertname="BotChatsAbandoned",alertstate="firing",baseline="fixed"}[1h])
            or max without (cluster) (ALERTS{alertname="BotChatsAbandoned",alertstate="firing",baseline="fixed"} unless on (cluster) bot_exporter_ready)
          )
        for: 15m
        keep_firing_for: 10m
        labels:
          baseline: fixed
          module: chats
          severity: warning
        annotations:
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the abandonment rate is {{ $value | printf "%.2g" | humanizePercentage }} (threshold 30%).'
          description: >-
            A high percentage of chats end with an unanswered user message, or right after the bot failed to understand the user. Only engaged chats (chats with a
            user message or a handover) are included.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotChatsAbandoned --bot={{ urlquery $labels.bot }} --from=12h
          dashboard_url: http://localhost:3000/d/bot-chats?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-12h&var-smoothing=6h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotChatsAbandoned.md
