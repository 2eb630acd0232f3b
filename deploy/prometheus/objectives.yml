# Example objectives for all channels of one bot. Prometheus does not load this file by default.
# Copy it, and change the bot and the numbers. To write unit tests for your copy, adapt objectives_test.yml.
# The queries of most other KPIs are in deploy/docs/reference/kpis.md.
groups:
  - name: shop.objectives
    rules:
      # The minimum of 100 chats keeps a few handovers on a quiet day from firing the alert.
      - alert: ShopHandoverRateAboveObjective
        expr: |-
          sum by (bot) (increase(bot_handover_chats_total{bot="shop"}[1d]))
          / (sum by (bot) (increase(bot_chats_started_total{bot="shop"}[1d])) >= 100) > 0.25
        for: 30m
        labels: {severity: warning}
        annotations: {summary: "Bot {{ $labels.bot }}: {{ $value | humanizePercentage }} of the last day's chats had a handover."}

      # These two metrics are gauges, because users can change their ratings.
      - alert: ShopCSATBelowObjective
        expr: |-
          sum by (bot) (delta(bot_csat_points{bot="shop"}[7d]))
          / (sum by (bot) (delta(bot_csat_votes{bot="shop"}[7d])) >= 50) < 4.2
        for: 30m
        labels: {severity: warning}
        annotations: {summary: "Bot {{ $labels.bot }}: the last week's CSAT score is {{ $value | printf \"%.2f\" }}."}
