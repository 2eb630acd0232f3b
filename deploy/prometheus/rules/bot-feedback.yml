# Generated from the metric definitions; do not edit. For settings, see ../README.md.
groups:
  - name: bot-feedback.alerts
    interval: 1m
    rules:
      # Fires if the negative feedback rate is higher than usual, unless LLM errors explain it.
      - alert: BotNegativeFeedbackHigh
        expr: |-
          (
            max without (direction, instance, kpi, partition, pod) (
              bot_incident_worsening_deviation{kpi="negative_feedback"}
              or bot_baseline_deviation{kpi="negative_feedback"}
            )
            or last_over_time(
              max without (direction, instance, kpi, partition, pod) (
                bot_incident_worsening_deviation{kpi="negative_feedback"}
                or bot_baseline_deviation{kpi="negative_feedback"}
              )[6h:1m]
            )
          ) >= 1
        keep_firing_for: 10m
        labels:
          baseline: learned
          module: feedback
          severity: warning
        annotations:
          summary: >-
            {{ $subject := printf `cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,kpi="negative_feedback"`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel }}
            {{- range $k, $v := $labels }}{{ if match `^[a-z]\w*$` $k }}{{ $subject = reReplaceAll `[[:punct:]]` `\$0` $v | printf `%s|` | printf `%s,%s=~%q`
            $subject $k }}{{ end }}{{ end }}Bot {{ $labels.bot }} on {{ $labels.channel }}: {{ if index $labels "worsened" }}much worse now: {{ end }}
            {{- range printf `min(bot_incident_start_timestamp_seconds{%s} > 0)` $subject | query }}
            {{- $total := printf `sum(max without (instance, pod) (bot_incident_observations{%s}))` $subject | query | first | value | printf "%.0f" }}
            {{- $count := printf `sum(max without (instance, pod) (bot_incident_observed{%s}))` $subject | query | first | value | printf "%.0f" }}
            {{- $usual := printf `sum(max without (instance, pod) (bot_incident_expected{%s}))` $subject | query | first | value | printf "%.0f are" | reReplaceAll "^1 are" "1 is" }}
            {{- $count }} of {{ $total }} feedback ratings were negative since {{ (toTime .Value).Format "Jan 2 15:04" }} UTC, where {{ $usual }} usual
            {{- else }}the negative feedback rate is higher than usual{{ end }}.
            {{- with printf `bot_incident_cause_info{%s}` $subject | query }}
            {{- $cause := "" }}
            {{- range sortByLabel "cause" . }}{{ $cause = label "cause" . }}{{ end }}
            {{- with $cause }} Likely cause: {{ . }}.{{ else }} No single cause stands out so far.{{ end }}{{ end }}
          description: >-
            A high percentage of the feedback ratings for the bot's responses are negative (thumbs down).
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotNegativeFeedbackHigh --bot={{ urlquery $labels.bot }}
            {{- range printf `min(bot_incident_start_timestamp_seconds{cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,kpi="negative_feedback"} > 0)`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel | query }} --from={{ (toTime .Value).Format "2006-01-02T15:04:05Z" }}{{ end }}
          dashboard_url: >-
            http://localhost:3000/d/bot-feedback?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=
            {{- range printf `min(bot_incident_start_timestamp_seconds{cluster=~"\\Q%s\\E|",namespace=%q,job=%q,bot=%q,channel=%q,kpi="negative_feedback"} > 0) - 10800`
            $labels.cluster $labels.namespace $labels.job $labels.bot $labels.channel | query }}{{ printf "%.0f" .Value }}000&var-incident=negative_feedback
            {{- else }}now-1d{{ end }}&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotNegativeFeedbackHigh.md
      # Fires if the negative feedback rate among at least 100 feedback ratings in the last 1d is above 40%, and keeps firing until its recent value is below 34%.
      # The threshold does not apply to a detected incident, or if very few chats raise the rate.
      - alert: BotNegativeFeedbackHigh
        expr: |-
          sum without (partition, rating) (
            max without (instance, pod) (
              delta(bot_feedback_ratings{rating="negative"}[1d])
              or sum_over_time(avg without (instance, pod) (bot_feedback_ratings{rating="negative"} - bot_feedback_ratings offset 15m)[1d:15m])
              and ignoring (instance, pod) (present_over_time(bot_feedback_ratings{rating="negative"}[1d:1h]) unless bot_feedback_ratings)
            )
          )
          / (
            sum without (partition, rating) (
              max without (instance, pod) (
                delta(bot_feedback_ratings{rating=~"positive|negative"}[1d])
                or sum_over_time(avg without (instance, pod) (bot_feedback_ratings{rating=~"positive|negative"} - bot_feedback_ratings offset 15m)[1d:15m])
                and ignoring (instance, pod) (present_over_time(bot_feedback_ratings{rating=~"positive|negative"}[1d:1h]) unless bot_feedback_ratings)
              )
            ) >= 100
          ) > 0.4
          unless ignoring (instance, kpi, partition, pod) last_over_time(bot_threshold_applies{kpi="negative_feedback"}[1d]) == 0
          or max without (instance, kpi, partition, pod) (bot_recent_rate{kpi="negative_feedback"}) > 0.34
          and on (cluster, namespace, job, bot, channel) (
            last_over_time(ALERTS{alertname="BotNegativeFeedbackHigh",alertstate="firing",baseline="fixed"}[1h])
            or max without (cluster) (ALERTS{alertname="BotNegativeFeedbackHigh",alertstate="firing",baseline="fixed"} unless on (cluster) bot_exporter_ready)
          )
        for: 30m
        keep_firing_for: 10m
        labels:
          baseline: fixed
          module: feedback
          severity: warning
        annotations:
          summary: 'Bot {{ $labels.bot }} on {{ $labels.channel }}: the negative feedback rate is {{ $value | printf "%.2g" | humanizePercentage }} (threshold 40%).'
          description: >-
            A high percentage of the feedback ratings for the bot's responses are negative (thumbs down).
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
            To find the cause, run: bot-exporter why BotNegativeFeedbackHigh --bot={{ urlquery $labels.bot }} --from=2d
          dashboard_url: http://localhost:3000/d/bot-feedback?var-job={{ urlquery $labels.job }}&var-bot={{ urlquery $labels.bot }}&var-channel={{ urlquery $labels.channel }}&from=now-2d&var-smoothing=1d&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotNegativeFeedbackHigh.md
