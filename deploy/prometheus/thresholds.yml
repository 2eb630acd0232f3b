# All settings for rules and alerts, with the values that were used to generate the files in this directory.
# This file is generated; do not edit. To change a setting, copy it into your own configuration file,
# and pass that file to "bot-dashboards generate --config.file". README.md links to the steps.
rules:
  installation_labels: [cluster, namespace, job] # Target labels that identify an installation. Alerts fire separately for each installation and keep these labels, except replica_labels. They always keep job.
  replica_labels: [] # Target labels that differ between replicas, such as [instance]. If set, replicas are counted once.
  anchored: false # Use exact counts instead of estimates. Needs the Prometheus feature promql-extended-range-selectors.
  grafana_url: http://localhost:3000 # URL at which users open Grafana. Used for the dashboard_url annotation.
  conversations_url: "" # URL of your bot platform's chat list, for the conversations_url annotation. May contain {bot}, {channel}, and the times {from} and {to} (Unix milliseconds).
  runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks # Base URL of the runbooks. Used for the runbook_url annotation.
  datasource: prometheus # UID of the Prometheus data source that Grafana-managed alerts query.
  namespace: "" # Namespace of the PrometheusRule. If empty, kubectl uses its current namespace.
  labels: {app.kubernetes.io/name: bot-exporter} # Labels of the PrometheusRule. They must match the ruleSelector of your Prometheus.
  optional_recording_rules: true # Include the recording rules that no alert or dashboard uses. Set to false unless your own queries use them.
  windows: [1h, 6h, 1d, 7d] # Time windows for recorded increases and ratios.
  confidence: 0.95 # Confidence level of the recorded ratio_lower, ratio_upper and mean_upper series.
  held_above: 1000 # Deprecated since 0.2.0 and has no effect. Alertmanager inhibits KPI alerts while the exporter lags.
  keep_firing: 10m # How long KPI alerts keep firing after their condition ends. Prevents flapping during restarts.
  budgets: [] # LLM budgets per calendar month, such as [{bot: shop, amount: 500, currency: USD}].
  alerts:
    # Users ask for a human agent in a high percentage of chats.
    # Fires as warning if the chat handover rate is worse than usual in any window, unless that window overlaps a reported incident or LLM errors explain it, and then until it has recovered.
    # Fires as warning if the chat handover rate among at least 50 chats in the last 1h or 1d is above 30%, unless the bot reaches 24% on ordinary days, and then until it is certainly below 22.5% or has stayed below the threshold for 7d.
    # Fires as warning if the sensitivity of BotHandoverRateHigh is off and the chat handover rate in the last 1h is above 30%. That period must have at least 50 chats.
    # Fires as warning if the sensitivity of BotHandoverRateHigh is off and the chat handover rate in the last 1d is above 30%. That period must have at least 50 chats. The alert resolves early if the rate in the last 6h is no longer above the threshold.
    BotHandoverRateHigh:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 10m # How long the condition must be true before the alert fires.
      windows: [1h, 1d] # Time windows to evaluate.
      above: 0.3 # Threshold for the rate, from 0 to 1 (0.3 means 30%).
      min_count: 50 # Minimum sample size in the window, such as the number of chats or calls.
      sensitivity: auto # Comparison with usual values: normal, low or off. With auto, it is off if you changed a threshold or window.
    # Users ask for a human agent in a much higher percentage of chats than in the previous week.
    # Fires as warning if the sensitivity of BotHandoverRateHigh is off and the chat handover rate in the last 6h is unusually high. The threshold is 1.5 times the rate of the previous week, plus 5 percentage points. Each period must have at least 200 chats.
    BotHandoverRateAboveLastWeek:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 30m # How long the condition must be true before the alert fires.
      window: 6h # Time window to evaluate.
      factor: 1.5 # Threshold, as a multiple of the previous week's rate.
      points: 0.05 # Margin added to the threshold, from 0 to 1 (0.05 means 5 percentage points).
      min_count: 200 # Minimum sample size, both in the window and in the previous week.
    # Users ask for a human agent far less often than usual. The handover feature may be broken.
    # Fires as warning if the chat handover rate is clearly below 33% of its usual value for longer than a change of the clocks can explain, and then until it is above half of that value.
    # Fires as warning if you have changed a threshold or window, and the percentage of chats with a handover request in the last 2h is unusually low. It must be below 33% of the rate at the same time yesterday. If last week's data exists, the rate must also be below 33% of the rate at the same time last week. At least 20 chats must have had a handover request in the same period yesterday. Yesterday's rate must also predict at least 20 such chats today.
    BotHandoverFell:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 15m # How long the condition must be true before the alert fires.
      window: 2h # Time window to evaluate.
      factor: 0.33 # Threshold, as a fraction of yesterday's and last week's rates.
      min_count: 20 # Minimum number of chats with a handover request, both yesterday and expected today.
    # Users wait a long time before a human agent accepts their handover request.
    # Fires as warning if the p75 handover wait time in the last 1h is above 5m. That period must have at least 20 accepted handover requests.
    BotHandoverWaitLong:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 20m # How long the condition must be true before the alert fires.
      window: 1h # Time window to evaluate.
      quantile: 0.75 # Quantile to check, such as 0.9 for the 90th percentile (p90).
      above: 5m # Threshold for the quantile, as a duration.
      min_count: 20 # Minimum number of observations in the window.
    # Users are waiting for a human agent right now, and no human agent is accepting handover requests.
    # Fires as warning if a user has waited longer than 10m for a human agent. Only requests from the last hour are considered. There must have been at least 5 requests in the last 30m, and no human agent accepted any request in that time. To avoid alerts outside working hours, human agents must have accepted requests in the last 6h. They must also have done so at this time yesterday and, if the data exists, last week.
    BotHandoverWaitingNow:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 2m # How long the condition must be true before the alert fires.
      above: 10m # Threshold, as a duration.
    # Many users ask for a human agent, but their chats close before a human agent accepts the request.
    # Fires as warning if the missed handover rate in the last 1d is above 50%. That period must have at least 50 handover requests. The alert resolves early if the rate in the last 6h is no longer above the threshold.
    BotHandoverUnanswered:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 15m # How long the condition must be true before the alert fires.
      windows: [1d] # Time windows to evaluate.
      above: 0.5 # Threshold for the rate, from 0 to 1 (0.3 means 30%).
      min_count: 50 # Minimum sample size in the window, such as the number of chats or calls.
    # Users send messages, but the bot does not respond to any of them.
    # Fires as critical if the bot has not responded for 10m. In that period, users must have sent at least 20 messages and started 3 or more chats. The bot must also have responded at some time in the last 1d.
    # Fires as critical if the bot has not responded for 45m. In that period, users must have sent at least 15 messages and started 3 or more chats. The bot must also have responded at some time in the last 1d.
    # Fires as warning if the bot has not responded for 1d. In that period, users must have sent at least 5 messages and started 1 or more chats. The bot must also have responded at some time in the last 7d.
    BotSilent:
      disabled: false # Set to true to turn the alert off.
      severity: critical # One of critical, warning or info.
      for: 0s # How long the condition must be true before the alert fires.
      window: 10m # How long the bot must send no responses.
      min_count: 20 # Minimum number of user messages during the window.
      long_window: 45m # Like window, for low-traffic bots.
      long_min_count: 15 # Minimum number of user messages during long_window.
      quiet_window: 1d # Like window, for bots with few chats a day. Fires with the next lower severity.
      quiet_min_count: 5 # Minimum number of user messages during quiet_window.
    # The bot takes a long time to respond to user messages.
    # Fires as warning if the p90 response time in the last 10m is above 10s. That period must have at least 30 responses.
    BotAnswersSlow:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 15m # How long the condition must be true before the alert fires.
      window: 10m # Time window to evaluate.
      quantile: 0.9 # Quantile to check, such as 0.9 for the 90th percentile (p90).
      above: 10s # Threshold for the quantile, as a duration.
      min_count: 30 # Minimum number of observations in the window.
    # A high percentage of the bot's messages are fallbacks, which the bot sends when it does not understand the user.
    # Fires as warning if the fallback rate is worse than usual in any window, unless that window overlaps a reported incident or LLM errors explain it, and then until it has recovered.
    # Fires as warning if the fallback rate among at least 100 bot messages in the last 1h is above 20%, unless very few chats cause it, and then until it is certainly below 15% or has stayed below the threshold for 7d.
    # Fires as warning if the sensitivity of BotFallbackRateHigh is off and the fallback rate in the last 1h is above 20%. That period must have at least 100 bot messages.
    BotFallbackRateHigh:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 10m # How long the condition must be true before the alert fires.
      windows: [1h] # Time windows to evaluate.
      above: 0.2 # Threshold for the rate, from 0 to 1 (0.3 means 30%).
      min_count: 100 # Minimum sample size in the window, such as the number of chats or calls.
      sensitivity: auto # Comparison with usual values: normal, low or off. With auto, it is off if you changed a threshold or window.
    # A high percentage of chats end with an unanswered user message, or right after the bot failed to understand the user. Only engaged chats (chats with a user message or a handover) are included.
    # Fires as warning if the abandonment rate is worse than usual in any window, unless that window overlaps a reported incident or LLM errors explain it, and then until it has recovered.
    # Fires as warning if the abandonment rate among at least 60 engaged chats in the last 6h is above 30%, and then until it is certainly below 22.5% or has stayed below the threshold for 7d.
    # Fires as warning if the sensitivity of BotChatsAbandoned is off and the abandonment rate in the last 6h is above 30%. That period must have at least 60 engaged chats. The alert resolves early if the rate in the last 90m is no longer above the threshold.
    BotChatsAbandoned:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 15m # How long the condition must be true before the alert fires.
      windows: [6h] # Time windows to evaluate.
      above: 0.3 # Threshold for the rate, from 0 to 1 (0.3 means 30%).
      min_count: 60 # Minimum sample size in the window, such as the number of chats or calls.
      sensitivity: auto # Comparison with usual values: normal, low or off. With auto, it is off if you changed a threshold or window.
    # One segment (a customer, plan or region) has far more handovers or abandoned chats than usual.
    # Fires as warning if a segment's escalation or abandonment rate is worse than usual in any window, unless that window overlaps a reported incident or LLM errors explain it, and then until it has recovered.
    # Fires as warning if the sensitivity of BotSegmentUnhealthy is off and a segment's escalation or abandonment rate among its n engaged chats in the last 1h is above (√b + √(0.15² + 9/n))². The baseline b is the segment's rate in the 7d that ended 1d ago, with 3 affected chats added.
    # Fires as warning if the sensitivity of BotSegmentUnhealthy is off and a segment's escalation or abandonment rate among its n engaged chats in the last 12h is above (√b + √(0.15² + 9/n))². The baseline b is the segment's rate in the 7d that ended 1d ago, with 3 affected chats added.
    # Fires as warning if the sensitivity of BotSegmentUnhealthy is off and a segment's escalation or abandonment rate among its n engaged chats in the last 3d is above (√b + √(0.15² + 9/n))². The baseline b is the segment's rate in the 7d that ended 3d ago, with 3 affected chats added.
    BotSegmentUnhealthy:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 15m # How long the condition must be true before the alert fires.
      sensitivity: auto # Comparison with usual values: normal, low or off. With auto, it is off if you changed a threshold or window.
      windows: [1h, 12h, 3d] # Time windows to compare with the previous week. Longer windows cover the segments with fewer chats.
      margin: 0.15 # Tolerated rise in the square root of a rate. With 0.15, a rate of 10% may rise to 22%.
      min_count: 9 # Minimum number of affected chats. A higher value raises the threshold for small samples.
    # A high percentage of the feedback ratings for the bot's responses are negative (thumbs down).
    # Fires as warning if the negative feedback rate is worse than usual in any window, unless that window overlaps a reported incident or LLM errors explain it, and then until it has recovered.
    # Fires as warning if the negative feedback rate among at least 100 feedback ratings in the last 1d is above 40%, unless very few chats cause it, and then until it is certainly below 30% or has stayed below the threshold for 7d.
    # Fires as warning if the sensitivity of BotNegativeFeedbackHigh is off and the negative feedback rate in the last 1d is above 40%. That period must have at least 100 feedback ratings. The alert resolves early if the rate in the last 6h is no longer above the threshold.
    BotNegativeFeedbackHigh:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 30m # How long the condition must be true before the alert fires.
      windows: [1d] # Time windows to evaluate.
      above: 0.4 # Threshold for the rate, from 0 to 1 (0.3 means 30%).
      min_count: 100 # Minimum sample size in the window, such as the number of chats or calls.
      sensitivity: auto # Comparison with usual values: normal, low or off. With auto, it is off if you changed a threshold or window.
    # The average rating in customer satisfaction (CSAT) surveys is low.
    # Fires as warning if the average CSAT rating in the last 7d is below 3.5, and then until it is clearly above that. The period must have at least 50 ratings.
    BotCSATLow:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 1h # How long the condition must be true before the alert fires.
      window: 7d # Time window to evaluate.
      below: 3.5 # Threshold for the average rating, from 1 to 5.
      min_count: 50 # Minimum number of CSAT ratings in the window.
    # The average rating in customer satisfaction (CSAT) surveys is lower than usual.
    # Fires as warning if the average CSAT rating is worse than usual in any window, unless that window overlaps a reported incident or LLM errors explain it, and then until it has recovered.
    # Fires as warning if the exporter is too old to learn usual values, and the average CSAT rating in the last 7d is more than 0.4 points lower than in the 7d before. Each period must have at least 200 ratings.
    # Fires as warning if the sensitivity of BotCSATDropped is off and the average CSAT rating in the last 7d is more than 0.4 points lower than in the 7d before. Each period must have at least 200 ratings.
    BotCSATDropped:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 1h # How long the condition must be true before the alert fires.
      sensitivity: auto # Comparison with usual values: normal, low or off. With auto, it is off if you changed a threshold or window.
      window: 7d # Time window to compare with the previous window.
      before: 2 # Deprecated since 0.2.0 and has no effect. The alert always compares with the previous window.
      points: 0.4 # Threshold for the drop between the windows, in points on the scale from 1 to 5.
      min_count: 200 # Minimum number of CSAT ratings in each of the two periods.
    # Users answer a much lower percentage of satisfaction surveys than before. The survey may be broken.
    # Fires as warning if the survey response rate in the last 1d is below 50% of the rate in the 7d before. At least 100 surveys must have been shown in each period.
    BotCSATResponseCollapsed:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 1h # How long the condition must be true before the alert fires.
      window: 1d # Time window to evaluate.
      before: 7d # Length of the previous period, which the window is compared with.
      factor: 0.5 # Threshold, as a fraction of the previous period's rate.
      min_count: 100 # Minimum number of surveys shown in each of the two periods.
    # The bot receives no user messages at a time when it usually receives some.
    # Fires as critical if there were no user messages for 8m at a time that usually has some, and then until they return, for up to 7d. At this time yesterday or last week, the bot must have received more than 500 messages per hour. The bot must also have had traffic earlier in the day. If it had less than half that rate at this time two weeks ago, it must have reached the rate in the hour before the silence.
    # Fires as critical if there were no user messages for 50m at a time that usually has some, and then until they return, for up to 7d. At this time yesterday or last week, the bot must have received more than 50 messages per hour. The bot must also have had traffic earlier in the day. If it had less than half that rate at this time two weeks ago, it must have reached the rate in the hour before the silence.
    # Fires as warning if there were no user messages for 3h at a time that usually has some, and then until they return, for up to 7d. At this time yesterday or last week, the bot must have received more than 15 messages per hour.
    # Fires as warning if there were no user messages for 3d at a time that usually has some, and then until they return, for up to 7d. On the same weekdays a week earlier, the bot must have received more than 4 messages per day.
    BotTrafficStopped:
      disabled: false # Set to true to turn the alert off.
      severity: critical # One of critical, warning or info.
      for: 1m # How long the condition must be true before the alert fires.
      window: 50m # How long the bot must receive no user messages.
      above: 50 # window applies to bots that usually get more user messages per hour than this.
      busy_window: 8m # Like window, for busy bots.
      busy_above: 500 # busy_window applies to bots that usually get more user messages per hour than this.
      small_window: 3h # Like window, for low-traffic bots. Fires with the next lower severity.
      small_above: 15 # small_window applies to bots that usually get more user messages per hour than this.
      quiet_window: 3d # Like window, in days, for bots with few chats. Fires with the next lower severity.
      quiet_above: 4 # A day counts toward quiet_window if it had more messages than this a week earlier.
      low_volume: 100 # Deprecated since 0.2.0 and has no effect.
      weeks: 2 # Deprecated since 0.2.0 and has no effect. The alert looks back two weeks at most.
      mute_days: [] # Dates on which the alert does not fire, such as 2026-04-06, or 12-25 for every year.
      time_zone: UTC # IANA time zone for mute_days, such as Europe/Rome.
    # A high percentage of the bot's LLM calls fail.
    # Fires as warning if the LLM error rate is worse than usual in any window, unless that window overlaps a reported incident, and then until it has recovered.
    # Fires as warning if the LLM error rate among at least 50 LLM calls in the last 15m or 6h is above 10%, and then until it is certainly below 7.5% or has stayed below the threshold for 7d.
    # Fires as warning if the sensitivity of BotModelErrorsHigh is off and the LLM error rate in the last 15m is above 10%. That period must have at least 50 LLM calls.
    # Fires as warning if the sensitivity of BotModelErrorsHigh is off and the LLM error rate in the last 6h is above 10%. That period must have at least 50 LLM calls. The alert resolves early if the rate in the last 90m is no longer above the threshold.
    BotModelErrorsHigh:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 5m # How long the condition must be true before the alert fires.
      windows: [15m, 6h] # Time windows to evaluate.
      above: 0.1 # Threshold for the rate, from 0 to 1 (0.3 means 30%).
      min_count: 50 # Minimum sample size in the window, such as the number of chats or calls.
      sensitivity: auto # Comparison with usual values: normal, low or off. With auto, it is off if you changed a threshold or window.
    # LLM calls cost far more than they did a week ago.
    # Fires as warning if the LLM cost in the last 1d is unusually high. The threshold is 2 times the usual cost, plus 5 units of the currency. The period must have at least 100 LLM calls. The usual cost is the cost in the same period last week. If the current chats would have cost more at last week's cost per chat, that amount is used instead.
    BotModelCostHigh:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 30m # How long the condition must be true before the alert fires.
      window: 1d # Time window to evaluate.
      weeks: 2 # Deprecated since 0.2.0 and has no effect. The alert always compares with last week.
      factor: 2 # Threshold, as a multiple of the usual cost. Use 0 for a fixed threshold.
      above: 5 # Amount of money added to the threshold. If factor is 0, this amount is the threshold.
      min_count: 100 # Minimum number of LLM calls in the window.
    # A high percentage of the calls to one tool fail.
    # Fires as warning if the tool error rate is worse than usual in any window, unless that window overlaps a reported incident, and then until it has recovered.
    # Fires as warning if the tool error rate among at least 40 calls to the tool in the last 1h is above 20%, and then until it is certainly below 15% or has stayed below the threshold for 7d.
    # Fires as warning if the sensitivity of BotToolErrorsHigh is off and the tool error rate in the last 1h is above 20%. That period must have at least 40 calls to the tool.
    BotToolErrorsHigh:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 10m # How long the condition must be true before the alert fires.
      windows: [1h] # Time windows to evaluate.
      above: 0.2 # Threshold for the rate, from 0 to 1 (0.3 means 30%).
      min_count: 40 # Minimum sample size in the window, such as the number of chats or calls.
      sensitivity: auto # Comparison with usual values: normal, low or off. With auto, it is off if you changed a threshold or window.
    # Guardrails (the bot's safety checks) block a much higher percentage of messages than in the previous week.
    # Fires as warning if the guardrail block rate in the last 1h is unusually high. The threshold is 2 times the rate of the previous week, plus 5 percentage points. Each period must have at least 100 guardrail checks.
    BotBlocksAboveLastWeek:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 15m # How long the condition must be true before the alert fires.
      window: 1h # Time window to evaluate.
      factor: 2 # Threshold, as a multiple of the previous week's rate.
      points: 0.05 # Margin added to the threshold, from 0 to 1 (0.05 means 5 percentage points).
      min_count: 100 # Minimum sample size, both in the window and in the previous week.
    # An evaluator (a person or program that scores the bot's responses) gives clearly different scores than in the previous period.
    # Fires as warning if the average score has changed sharply in the last 1d, or has been lower for 4d. A change is sharp if the average of n scores is more than √(0.01 + 3.5/n) above or below the average in the 7d before. Otherwise, the averages of the last 1d and 4d must both be more than 0.1 lower than in the 7d before those 4d. Each period must have at least 50 scores.
    # Fires as warning if the sensitivity of BotEvaluationScoreDropped is off and the average score in the last 1d is more than 0.1 lower than in the 7d before. Each period must have at least 50 scores.
    BotEvaluationScoreDropped:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 1h # How long the condition must be true before the alert fires.
      sensitivity: auto # Comparison with usual values: normal, low or off. With auto, it is off if you changed a threshold or window.
      window: 1d # Time window to evaluate.
      before: 7d # Length of the previous period, which the window is compared with.
      points: 0.1 # Threshold for the change in the average score, from 0 to 1.
      min_count: 50 # Minimum number of scores in each of the two periods.
    # Events reach the NATS stream long after they happen, so the KPIs are out of date.
    # Fires as warning if the p90 event delay in the last 15m is above 15m. That period must have at least 20 events.
    BotEventsLate:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 30m # How long the condition must be true before the alert fires.
      window: 15m # Time window to evaluate.
      quantile: 0.9 # Quantile to check, such as 0.9 for the 90th percentile (p90).
      above: 15m # Threshold for the quantile, as a duration.
      min_count: 20 # Minimum number of observations in the window.
    # The monthly LLM budget is at risk. Either spending is on course to exceed the budget, or the forecast is unreliable because many LLM calls have no price or their cost is in another currency.
    # Fires as warning if the budget will run out before the end of the month at the current rate of spending, measured over the last 7 days. This rule does not fire in the first 7 days of a month.
    # Fires as info if more than 20% of the LLM calls in the last 7d have no price.
    # Fires as info if calls that a budget selects have a cost in another currency this month, and no other budget covers that cost.
    BotBudgetRunningOut:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 1h # How long the condition must be true before the alert fires.
    # The LLM cost in the current calendar month has exceeded the budget.
    # Fires as warning if the LLM cost since the start of the calendar month is above the budget.
    BotBudgetExceeded:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 0s # How long the condition must be true before the alert fires.
    # The exporter rejects every message on the NATS stream, so no events are counted.
    # Fires as critical if the exporter rejected more than 20 messages in the last 10m and counted no events.
    BotEventsAllRejected:
      disabled: false # Set to true to turn the alert off.
      severity: critical # One of critical, warning or info.
      for: 10m # How long the condition must be true before the alert fires.
      window: 10m # Time window to evaluate.
      above: 20 # Threshold for the count in the window.
    # The exporter rejects a high percentage of the events of one type, because they are invalid.
    # Fires as warning if the rejection rate in the last 30m is above 10%. That period must have at least 10 rejected events.
    BotEventsRejectedHigh:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 5m # How long the condition must be true before the alert fires.
      windows: [30m] # Time windows to evaluate.
      above: 0.1 # Threshold for the rate, from 0 to 1 (0.3 means 30%).
      min_count: 10 # Minimum sample size in the window, such as the number of chats or calls.
    # The NATS stream deleted messages before the exporter read them. Their events are permanently missing from the KPIs.
    # Fires as critical if the number of messages lost in the last 1h is above 100.
    # Fires as warning if the number of messages lost in the last 1h is above 0, but not above 100.
    BotEventsLost:
      disabled: false # Set to true to turn the alert off.
      severity: critical # One of critical, warning or info.
      for: 0s # How long the condition must be true before the alert fires.
      window: 1h # Time window to evaluate.
      above: 0 # Threshold for the count in the window.
      many: 100 # Up to this count, the alert fires with the next lower severity.
    # A label has reached its cardinality limit, so new label values are counted together as `__other__`.
    # Fires as info if label values were replaced by `__other__` more than 0 times in the last 1d.
    BotLabelOverflow:
      disabled: false # Set to true to turn the alert off.
      severity: info # One of critical, warning or info.
      for: 0s # How long the condition must be true before the alert fires.
      window: 1d # Time window to evaluate.
      above: 0 # Threshold for the count in the window.
    # Prometheus cannot scrape any exporter of a job, so KPIs are missing and KPI alerts cannot fire.
    # Fires as critical if none of a job's exporters could be scraped for most of the last 10m. Only jobs that had an exporter in the last 1d are checked. The alert also fires if Prometheus scraped no exporter at all in the last 1d.
    BotExporterDown:
      disabled: false # Set to true to turn the alert off.
      severity: critical # One of critical, warning or info.
      for: 5m # How long the condition must be true before the alert fires.
      lookback: 1d # How much history the alert examines.
    # The exporters of a job are running, but none of them is ready. KPIs are missing or not updating.
    # Fires as critical if none of a job's exporters is ready. If the events are split into partitions, each partition is checked separately.
    BotExporterNotReady:
      disabled: false # Set to true to turn the alert off.
      severity: critical # One of critical, warning or info.
      for: 10m # How long the condition must be true before the alert fires.
    # The receiver, which accepts events over HTTP, is down or cannot store events in NATS. The alert also warns before the embedded NATS server runs out of storage.
    # Fires as critical if none of a job's standalone receivers could be scraped for most of the last 10m. The alert also fires if every attempt by a job's receivers to store events failed in the last 5m.
    # Fires as warning if the embedded NATS server has used more than 80% of its storage.
    BotReceiverDown:
      disabled: false # Set to true to turn the alert off.
      severity: critical # One of critical, warning or info.
      for: 5m # How long the condition must be true before the alert fires.
      lookback: 1d # How much history the alert examines.
    # The events are split into partitions, and at least one partition has no ready exporter. KPIs are too low.
    # Fires as critical if at least one of the configured partitions has no ready exporter.
    BotPartitionMissing:
      disabled: false # Set to true to turn the alert off.
      severity: critical # One of critical, warning or info.
      for: 10m # How long the condition must be true before the alert fires.
    # The exporters of one job disagree on the number of partitions, so events may be missed or counted twice.
    # Fires as warning if the exporters of a job report different numbers of partitions.
    BotPartitionsMixed:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 10m # How long the condition must be true before the alert fires.
    # Events arrive in the wrong partition, so some users and chats may be counted twice.
    # Fires as warning if more than 0 events arrived in the wrong partition in the last 1h.
    BotEventsMisplaced:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 0s # How long the condition must be true before the alert fires.
      window: 1h # Time window to evaluate.
      above: 0 # Threshold for the count in the window.
    # KPIs are too high, because several targets count the same events and the rules and dashboards add up their values.
    # Fires as warning if targets of one installation and partition have the same first event, or differ only in `instance` and `pod`. Targets that `replica_labels` merges count as one.
    BotCountedTwice:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 5m # How long the condition must be true before the alert fires.
    # An exporter lost its saved counters and recounted a stream that no longer contains all earlier events. Totals may be far too high for time ranges that include the recount.
    # Fires as warning if the timestamp of the first event that an exporter counted changed in the last 1d. That timestamp normally never changes.
    BotCountedAnew:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 0s # How long the condition must be true before the alert fires.
      lookback: 1d # How much history the alert examines.
    # The NATS stream no longer matches the exporter's checkpoint (its saved counters and stream position). The stream was probably deleted, replaced, restored or rolled back.
    # Fires as critical if an exporter reports that the NATS stream no longer matches its saved position.
    BotStreamIdentityBroken:
      disabled: false # Set to true to turn the alert off.
      severity: critical # One of critical, warning or info.
      for: 1m # How long the condition must be true before the alert fires.
    # The NATS server lost the newest messages in the stream, usually in a power failure. The exporter has resumed counting automatically.
    # Fires as warning if NATS lost more than 0 messages in the last 1h. Only messages that the exporter had already counted are included.
    BotBrokerLostMessages:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 0s # How long the condition must be true before the alert fires.
      window: 1h # Time window to evaluate.
      above: 0 # Threshold for the count in the window.
    # The exporter has a backlog of unprocessed messages, so the KPIs are out of date.
    # Fires as warning if the backlog is above 10000 messages. A smaller backlog also triggers the alert if the exporter has made no progress for 15m.
    BotExporterLagging:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 10m # How long the condition must be true before the alert fires.
      above: 10000 # Threshold for the number of unprocessed messages.
      stuck: 15m # If the exporter makes no progress for this long, any backlog triggers the alert.
    # The exporter is not writing checkpoints, which save its counters and stream position to disk.
    # Fires as warning if the exporter last saved its counters to disk more than 5m ago.
    BotCheckpointStale:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 5m # How long the condition must be true before the alert fires.
      above: 5m # Threshold, as a duration.
    # Two replicas processed the same messages with the same configuration, but got different results.
    # Fires as warning if replicas report different hashes of their state at the same position in the stream.
    BotReplicasDiverged:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 0s # How long the condition must be true before the alert fires.
    # The exporter failed to reload its configuration file, and is still using the previous configuration.
    # Fires as warning if the last configuration reload failed.
    BotConfigReloadFailed:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 5m # How long the condition must be true before the alert fires.
    # The clock of the NATS server or the exporter is wrong. The alert also fires after a NATS server's clock that was ahead has been set back.
    # Fires as warning if the clocks of the NATS server and the exporter differ by more than 1m.
    # Fires as warning if the NATS server's clock was ahead and has been set back. The exporter must have processed a message whose timestamp is still more than 1m in the future.
    BotBrokerClockOff:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 10m # How long the condition must be true before the alert fires.
      above: 1m # Threshold, as a duration.
    # Published events do not reach the exporter. The stream may not be configured to store the NATS subjects that the exporter reads. If the stream copies its messages from another stream, the copying may have stopped or be skipping messages.
    # Fires as critical if an exporter reports that the stream does not store the expected subjects, or fails to copy messages from another stream.
    BotStreamUnread:
      disabled: false # Set to true to turn the alert off.
      severity: critical # One of critical, warning or info.
      for: 5m # How long the condition must be true before the alert fires.
    # The number of KPI series is close to the exporter's series limit. At the limit, new label values are counted together as `__other__`.
    # Fires as warning if the number of KPI series is above 90% of the limit in `limits.series`.
    # Fires as warning if Prometheus has the exporter's counters, but not the classic series of its histograms.
    BotSeriesNearLimit:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 15m # How long the condition must be true before the alert fires.
      above: 0.9 # Threshold, as a fraction of the series limit, from 0 to 1.
    # The receivers have a backlog of spans, so the chats that are derived from traces are counted late.
    # Fires as warning if the oldest span that no receiver has processed was stored more than 2m ago.
    BotReceiverLagging:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 10m # How long the condition must be true before the alert fires.
      above: 2m # Threshold, as a duration.
    # The span stream deleted spans before a receiver processed them, or the spans were unreadable. Their chats are permanently missing from the KPIs.
    # Fires as warning if a job's receivers lost more than 0 spans in the last 1h.
    BotReceiverLostSpans:
      disabled: false # Set to true to turn the alert off.
      severity: warning # One of critical, warning or info.
      for: 0s # How long the condition must be true before the alert fires.
      window: 1h # Time window to evaluate.
      above: 0 # Threshold for the count in the window.
  overrides: [] # Alert settings for a specific bot, channel or both. For each alert, the first matching entry that changes it applies.
