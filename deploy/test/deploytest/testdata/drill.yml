# Settings of bot-dashboards for the alert drill: windows so short that minutes of made-up traffic fill them. All other
# alerts keep their defaults, and must stay quiet.
rules:
  keep_firing: 20s
  alerts:
    # BotModelErrorsHigh would inhibit these two alerts if they were not critical.
    BotCSATDropped: {severity: critical}
    BotHandoverRateHigh: {severity: critical, for: 15s, windows: [1m], above: 0.3, min_count: 20, sensitivity: off}
    # BotCSATDropped would inhibit this alert if it were not critical.
    BotCSATLow: {severity: critical, for: 15s, window: 1m, below: 3.5, min_count: 10}
    BotSilent: {window: 1m, min_count: 20}
    # This alert fires through its rule on usual values. BotSilent would inhibit it if it were not critical.
    BotChatsAbandoned: {severity: critical}
    BotModelErrorsHigh: {for: 15s, windows: [1m], above: 0.2, min_count: 20, sensitivity: off}
