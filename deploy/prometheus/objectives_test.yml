# Tests for objectives.yml. Run them with "promtool test rules objectives_test.yml".
rule_files: [objectives.yml]
evaluation_interval: 10m
tests:
  - name: The handover rate of all channels together is too high
    interval: 10m
    input_series:
      - {series: 'bot_chats_started_total{bot="shop",channel="web"}', values: 0+8x144}
      - {series: 'bot_chats_started_total{bot="shop",channel="app"}', values: 0+2x144}
      - {series: 'bot_handover_chats_total{bot="shop",channel="web"}', values: 0+3x144}
      - {series: 'bot_handover_chats_total{bot="shop",channel="app"}', values: 0+0x144}
    alert_rule_test:
      - alertname: ShopHandoverRateAboveObjective
        eval_time: 1d
        exp_alerts:
          - exp_labels: {bot: shop, severity: warning}
            exp_annotations: {summary: "Bot shop: 30% of the last day's chats had a handover."}

  - name: Only a small channel and another bot have many handovers
    interval: 10m
    input_series:
      - {series: 'bot_chats_started_total{bot="shop",channel="web"}', values: 0+8x144}
      - {series: 'bot_chats_started_total{bot="shop",channel="app"}', values: 0+2x144}
      - {series: 'bot_chats_started_total{bot="faq",channel="web"}', values: 0+10x144}
      - {series: 'bot_handover_chats_total{bot="shop",channel="web"}', values: 0+1x144}
      - {series: 'bot_handover_chats_total{bot="shop",channel="app"}', values: 0+1x144}
      - {series: 'bot_handover_chats_total{bot="faq",channel="web"}', values: 0+9x144}
    alert_rule_test:
      - alertname: ShopHandoverRateAboveObjective
        eval_time: 1d
        exp_alerts: []

  - name: There are too few chats
    interval: 10m
    input_series:
      - {series: 'bot_chats_started_total{bot="shop",channel="web"}', values: 0+0.5x144}
      - {series: 'bot_handover_chats_total{bot="shop",channel="web"}', values: 0+0.5x144}
    alert_rule_test:
      - alertname: ShopHandoverRateAboveObjective
        eval_time: 1d
        exp_alerts: []

  - name: The CSAT score of all channels together is too low
    interval: 10m
    input_series:
      - {series: 'bot_csat_votes{bot="shop",channel="web"}', values: 0+3x144}
      - {series: 'bot_csat_votes{bot="shop",channel="app"}', values: 0+1x144}
      - {series: 'bot_csat_points{bot="shop",channel="web"}', values: 0+13x144}
      - {series: 'bot_csat_points{bot="shop",channel="app"}', values: 0+3x144}
    alert_rule_test:
      - alertname: ShopCSATBelowObjective
        eval_time: 1d
        exp_alerts:
          - exp_labels: {bot: shop, severity: warning}
            exp_annotations: {summary: "Bot shop: the last week's CSAT score is 4.00."}

  - name: Only a small channel has a low CSAT score
    interval: 10m
    input_series:
      - {series: 'bot_csat_votes{bot="shop",channel="web"}', values: 0+3x144}
      - {series: 'bot_csat_votes{bot="shop",channel="app"}', values: 0+1x144}
      - {series: 'bot_csat_points{bot="shop",channel="web"}', values: 0+14x144}
      - {series: 'bot_csat_points{bot="shop",channel="app"}', values: 0+3x144}
    alert_rule_test:
      - alertname: ShopCSATBelowObjective
        eval_time: 1d
        exp_alerts: []

  - name: There are too few ratings
    interval: 10m
    input_series:
      - {series: 'bot_csat_votes{bot="shop",channel="web"}', values: 0+0.25x144}
      - {series: 'bot_csat_points{bot="shop",channel="web"}', values: 0+0.25x144}
    alert_rule_test:
      - alertname: ShopCSATBelowObjective
        eval_time: 1d
        exp_alerts: []
