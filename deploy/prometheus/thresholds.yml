# All settings of rules and alerts with their defaults. Generated: copy what you want to change into your own file, see README.md.
rules:
  replica_labels: [] # merges replicas: labels of targets, beside instance and pod, in which they differ; [instance] if there is no other
  anchored: false # whole numbers instead of estimates; Prometheus needs the feature promql-extended-range-selectors
  grafana_url: http://localhost:3000 # where people reach Grafana; for dashboard_url
  conversations_url: "" # list of conversations of your platform, with {bot}, {channel}, {from} and {to} in Unix milliseconds; for conversations_url
  runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks # folder of the runbooks; for runbook_url
  datasource: prometheus # uid of the Prometheus data source, for alerts that Grafana manages
  namespace: "" # namespace of the PrometheusRule; empty: that of kubectl
  labels:
    app.kubernetes.io/name: bot-exporter
  windows: [1h, 6h, 1d, 7d] # windows of recorded increases and ratios
  confidence: 0.95 # of the recorded series ratio_lower, ratio_upper and mean_upper
  held_above: 1000 # deprecated since 0.2.0, has no effect: Alertmanager holds alerts back while the exporter lags
  keep_firing: 10m # KPI alerts fire this much longer than their condition holds, so that restarts do not make them flap
  budgets: [] # what language models may cost in a calendar month, such as {bot: shop, amount: 500, currency: USD}
  alerts:
    # An unusual share of chats ask for a human.
    # Fires when: more than 30% of at least 50 chats in 1h; or more than 30% of at least 50 chats in 1d, and the last 6 hours are no better
    BotHandoverRateHigh:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 10m # how long the condition must hold
      windows: [1h, 1d] # one alert for each
      above: 0.3 # limit of the share, 0 to 1
      min_count: 50 # least size of the whole in the window
    # The handover rate is well above that of the week before.
    # Fires when: in 6h, more than 1.5 times the rate of the week before and 5 percentage points, with at least 200 chats
    BotHandoverRateAboveLastWeek:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 30m # how long the condition must hold
      window: 6h
      factor: 1.5 # limit: this many times the share of the week before
      points: 0.05 # and this much more, 0 to 1
      min_count: 200 # least size of the whole in the window, and in the week before
    # Far fewer chats ask for a human than at the same time yesterday and last week.
    # Fires when: in 2h, below 33% of the rate of yesterday, and of last week where that is known, if that is at least 20 chats on both days
    BotHandoverFell:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 5m # how long the condition must hold
      window: 2h
      factor: 0.33 # limit: this part of the share of yesterday, and of last week where that is known
      min_count: 20 # fewest chats with a request yesterday, and today if the rate were the same
    # Operators accept requests late.
    # Fires when: p75 of at least 20 waits in 1h above 5m
    BotHandoverWaitLong:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 10m # how long the condition must hold
      window: 1h
      quantile: 0.75 # 0.9 for p90: one in ten takes longer
      above: 5m # limit of the quantile
      min_count: 20 # fewest observations in the window
    # Users are waiting for an operator right now, and nobody comes.
    # Fires when: a wait longer than 10m in the last hour, and none of at least 5 requests in 30m accepted, though some were in the last 6h, and at the same time yesterday and last week
    BotHandoverWaitingNow:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 2m # how long the condition must hold
      above: 10m # limit
    # Chats close before an operator accepts the request.
    # Fires when: more than 50% of at least 50 requests for an operator in 1d, and the last 6 hours are no better
    BotHandoverUnanswered:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 15m # how long the condition must hold
      windows: [1d] # one alert for each
      above: 0.5 # limit of the share, 0 to 1
      min_count: 50 # least size of the whole in the window
    # Users write, and the bot does not answer.
    # Fires when: no answer of the bot in 10m, and at least 20 of users; or no answer of the bot in 45m, and at least 15 of users; or as warning: no answer of the bot in 1d, and at least 5 of users
    BotSilent:
      disabled: false # true removes the alert
      severity: critical # critical, warning or info
      for: 0s # how long the condition must hold
      window: 10m # how long the bot answered nothing
      min_count: 20 # fewest messages of users in that time
      long_window: 45m # the same for small bots
      long_min_count: 15
      quiet_window: 1d # the same for bots with few chats a day, with the severity one lower
      quiet_min_count: 5
    # The bot answers slowly.
    # Fires when: p90 of at least 30 answers in 10m above 10s
    BotAnswersSlow:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 15m # how long the condition must hold
      window: 10m
      quantile: 0.9 # 0.9 for p90: one in ten takes longer
      above: 10s # limit of the quantile
      min_count: 30 # fewest observations in the window
    # An unusual share of the bot's messages are fallbacks.
    # Fires when: more than 20% of at least 100 bot messages in 1h
    BotFallbackRateHigh:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 10m # how long the condition must hold
      windows: [1h] # one alert for each
      above: 0.2 # limit of the share, 0 to 1
      min_count: 100 # least size of the whole in the window
    # Chats end after a user message without an answer, or after a fallback.
    # Fires when: more than 30% of at least 60 chats with a user message in 6h, and the last 90 minutes are no better
    BotChatsAbandoned:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 15m # how long the condition must hold
      windows: [6h] # one alert for each
      above: 0.3 # limit of the share, 0 to 1
      min_count: 60 # least size of the whole in the window
    # An unusual share of the ratings of responses is negative.
    # Fires when: more than 40% of at least 100 ratings in 1d, and the last 6 hours are no better
    BotNegativeFeedbackHigh:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 30m # how long the condition must hold
      windows: [1d] # one alert for each
      above: 0.4 # limit of the share, 0 to 1
      min_count: 100 # least size of the whole in the window
    # The average CSAT vote is low.
    # Fires when: average below 3.5 of at least 50 votes in 7d
    BotCSATLow:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 1h # how long the condition must hold
      window: 7d
      below: 3.5 # limit of the average, 1 to 5
      min_count: 50 # fewest votes in the window
    # The average CSAT vote fell compared with the time before.
    # Fires when: in 7d, more than 0.4 points below the average of the 7d before, with at least 200 votes in both
    BotCSATDropped:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 1h # how long the condition must hold
      window: 7d
      before: 2 # deprecated since 0.2.0, has no effect: the window before this one counts
      points: 0.4 # limit of the fall, in points of 1 to 5
      min_count: 200 # fewest votes in each of the two windows
    # Users answer far fewer of the satisfaction surveys than before.
    # Fires when: below 50% of the response rate of the 7d before, with at least 100 surveys in 1d
    BotCSATResponseCollapsed:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 1h # how long the condition must hold
      window: 1d
      before: 7d # the earlier window to compare with
      factor: 0.5 # limit: this part of the earlier share
      min_count: 100 # fewest surveys in each of the two windows
    # No user messages, although there usually are some at this time.
    # Fires when: none in 8m, where more than 500 in an hour are usual; or none in 50m, where more than 50 in an hour are usual; or as warning: none in 3h, where more than 15 in an hour are usual; or as warning: none in 3d, where all these days usually have more than 4
    BotTrafficStopped:
      disabled: false # true removes the alert
      severity: critical # critical, warning or info
      for: 1m # how long the condition must hold
      window: 50m # how long there were no messages
      above: 50 # usually there are more messages than this in an hour
      busy_window: 8m # the same for busy bots
      busy_above: 500
      small_window: 3h # the same for small bots, with the severity one lower
      small_above: 15
      quiet_window: 3d # for bots with few chats a day: usually active days without messages, with the severity one lower
      quiet_above: 4 # an active day has more messages than this
      low_volume: 100 # deprecated since 0.2.0, has no effect
      weeks: 2 # deprecated since 0.2.0, has no effect: last week counts
      mute_days: [] # days without alerts, such as 2026-04-06, or 12-25 for every year
      time_zone: UTC # IANA zone of mute_days, such as Europe/Rome
    # An unusual share of the calls of language models fails.
    # Fires when: more than 10% of at least 50 calls of language models in 15m; or more than 10% of at least 50 calls of language models in 6h, and the last 90 minutes are no better
    BotModelErrorsHigh:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 5m # how long the condition must hold
      windows: [15m, 6h] # one alert for each
      above: 0.1 # limit of the share, 0 to 1
      min_count: 50 # least size of the whole in the window
    # Language models cost far more than a week ago.
    # Fires when: in 1d, more than 2 times the cost of the same time last week, and of as many chats since then, and 5 more, in units of the currency, with at least 100 calls
    BotModelCostHigh:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 30m # how long the condition must hold
      window: 1d
      weeks: 2 # deprecated since 0.2.0, has no effect: last week counts
      factor: 2 # limit: this many times the cost of last week; 0 makes above a fixed limit
      above: 5 # and this much more, in units of the currency
      min_count: 100 # fewest calls in the window
    # An unusual share of the calls of one tool fails.
    # Fires when: more than 20% of at least 40 calls in 1h
    BotToolErrorsHigh:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 10m # how long the condition must hold
      windows: [1h] # one alert for each
      above: 0.2 # limit of the share, 0 to 1
      min_count: 40 # least size of the whole in the window
    # Guardrails block a far larger share than in the week before.
    # Fires when: in 1h, more than 2 times the rate of the week before and 5 percentage points, with at least 100 checked messages
    BotBlocksAboveLastWeek:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 15m # how long the condition must hold
      window: 1h
      factor: 2 # limit: this many times the share of the week before
      points: 0.05 # and this much more, 0 to 1
      min_count: 100 # least size of the whole in the window, and in the week before
    # The average score of an evaluator fell compared with the days before.
    # Fires when: in 1d, more than 0.1 below the average of the 7d before, with at least 50 scores in both
    BotEvaluationScoreDropped:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 1h # how long the condition must hold
      window: 1d
      before: 7d # the earlier window to compare with
      points: 0.1 # limit of the fall, 0 to 1
      min_count: 50 # fewest scores in each of the two windows
    # Events reach the stream long after they happened.
    # Fires when: p90 of at least 20 events in 15m above 15m
    BotEventsLate:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 30m # how long the condition must hold
      window: 15m
      quantile: 0.9 # 0.9 for p90: one in ten takes longer
      above: 15m # limit of the quantile
      min_count: 20 # fewest observations in the window
    # At this rate, language models will cost more than the budget of the month.
    # Fires when: at the rate of the last 7 days, a budget ends before the month; from the 8th on; or as info: more than 20% of the calls in 7d have no price
    BotBudgetRunningOut:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 1h # how long the condition must hold
    # Language models cost more than the budget of the month.
    # Fires when: in a calendar month, more than the budget
    BotBudgetExceeded:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 0s # how long the condition must hold
    # Every message on the stream is rejected.
    # Fires when: more than 20 rejected and none applied in 10m
    BotEventsAllRejected:
      disabled: false # true removes the alert
      severity: critical # critical, warning or info
      for: 10m # how long the condition must hold
      window: 10m
      above: 20 # limit of the number in the window
    # Part of the events of one kind are rejected.
    # Fires when: more than 10% of at least 10 events in 30m
    BotEventsRejectedHigh:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 5m # how long the condition must hold
      windows: [30m] # one alert for each
      above: 0.1 # limit of the share, 0 to 1
      min_count: 10 # least size of the whole in the window
    # The stream dropped messages that the exporter had not read.
    # Fires when: more than 100 in 1h; or as warning: more than 0
    BotEventsLost:
      disabled: false # true removes the alert
      severity: critical # critical, warning or info
      for: 0s # how long the condition must hold
      window: 1h
      above: 0 # limit of the number in the window
      many: 100 # up to this number, the severity is one lower
    # A label has reached its limit, so new values are counted together.
    # Fires when: more than 0 increments beyond the limit of a label in 1d
    BotLabelOverflow:
      disabled: false # true removes the alert
      severity: info # critical, warning or info
      for: 0s # how long the condition must hold
      window: 1d
      above: 0 # limit of the number in the window
    # Prometheus cannot scrape any exporter of a job.
    # Fires when: no exporter in most of the last 10 minutes
    BotExporterDown:
      disabled: false # true removes the alert
      severity: critical # critical, warning or info
      for: 5m # how long the condition must hold
      lookback: 1d # how far back to look
    # No replica follows the stream.
    # Fires when: no replica is ready
    BotExporterNotReady:
      disabled: false # true removes the alert
      severity: critical # critical, warning or info
      for: 10m # how long the condition must hold
    # Bots cannot send events over HTTP.
    # Fires when: no receiver in most of the last 10 minutes, or one that stores nothing of what it gets
    BotReceiverDown:
      disabled: false # true removes the alert
      severity: critical # critical, warning or info
      for: 5m # how long the condition must hold
      lookback: 1d # how far back to look
    # Fewer partitions are counted than there are.
    # Fires when: a partition has no exporter that is ready
    BotPartitionMissing:
      disabled: false # true removes the alert
      severity: critical # critical, warning or info
      for: 10m # how long the condition must hold
    # Exporters of one job expect different numbers of partitions.
    # Fires when: exporters of one job expect different numbers of partitions
    BotPartitionsMixed:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 10m # how long the condition must hold
    # Events are in another partition than the one where they belong.
    # Fires when: more than 0 in 1h
    BotEventsMisplaced:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 0s # how long the condition must hold
      window: 1h
      above: 0 # limit of the number in the window
    # Replicas are counted as often as there are.
    # Fires when: more than one exporter with the same target labels
    BotCountedTwice:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 5m # how long the condition must hold
    # The state was lost, and the stream no longer holds all that was counted.
    # Fires when: counters began anew in 1d
    BotCountedAnew:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 0s # how long the condition must hold
      lookback: 1d # how far back to look
    # The stream was deleted, replaced, restored or rewound.
    # Fires when: the stream is another one than the one counted
    BotStreamIdentityBroken:
      disabled: false # true removes the alert
      severity: critical # critical, warning or info
      for: 1m # how long the condition must hold
    # The stream lost its last messages, and the exporter resumed after the last one that both have.
    # Fires when: more than 0 in 1h
    BotBrokerLostMessages:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 0s # how long the condition must hold
      window: 1h
      above: 0 # limit of the number in the window
    # Messages on the stream wait to be counted.
    # Fires when: more than 10000 messages, or any without progress in 15m
    BotExporterLagging:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 10m # how long the condition must hold
      above: 10000 # limit of the number of messages
      stuck: 15m # any lag counts if nothing was applied for this long
    # Checkpoints are not being written.
    # Fires when: older than 5m
    BotCheckpointStale:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 5m # how long the condition must hold
      above: 5m # limit
    # Two replicas that should have the same state do not.
    # Fires when: two digests of one sequence
    BotReplicasDiverged:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 0s # how long the condition must hold
    # The configuration file could not be reloaded.
    # Fires when: the last reload failed
    BotConfigReloadFailed:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 5m # how long the condition must hold
    # The clock of the NATS server or of the exporter is wrong, or was.
    # Fires when: more than 1m apart; or at once when its times go back, and are more than 1m behind
    BotBrokerClockOff:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 10m # how long the condition must hold
      above: 1m # limit
    # The stream has no messages on the subjects that the exporter reads, or does not copy all of its origin.
    # Fires when: the stream does not get what the exporter is to read
    BotStreamUnread:
      disabled: false # true removes the alert
      severity: critical # critical, warning or info
      for: 5m # how long the condition must hold
    # The KPIs have nearly as many samples as they may.
    # Fires when: more than 90% of `limits.series`
    BotSeriesNearLimit:
      disabled: false # true removes the alert
      severity: warning # critical, warning or info
      for: 15m # how long the condition must hold
      above: 0.9 # part of the limit, 0 to 1
  overrides: [] # other alert settings for one bot, one channel or both; the first that matches counts
