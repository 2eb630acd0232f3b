# Example configuration for Prometheus 2.42 to 3.7. It scrapes bot-exporter and loads the rules from the rules/
# directory next to this file. Unlike prometheus.yml, it uses no settings that were added in Prometheus 2.49 or later.
# For an explanation of the settings, see ../docs/how-to/collect-metrics.md.
global:
  scrape_interval: 1m
  evaluation_interval: 1m

rule_files: [rules/*.yml]

alerting:
  alertmanagers:
    - static_configs: [{targets: ["alertmanager:9093"]}]

scrape_configs:
  # The dashboards and rules query classic histograms. Prometheus stores them by default, unless you start it with
  # --enable-feature=native-histograms.
  - job_name: bot-exporter
    # Keep the exporter's labels, such as channel or version, even if the target has labels with the same names.
    honor_labels: true
    # The sample limit is the exporter's limits.series setting plus room for its other metrics.
    # For the size of a scrape response, see ../docs/reference/capacity.md.
    sample_limit: 600000
    body_size_limit: 100MB
    # List each replica as a separate target. Do not scrape through a load balancer.
    static_configs: [{targets: ["bot-exporter:9850"]}]

  # Uncomment this job if you run the receiver as a separate process (bot-exporter receive).
  # If the receiver uses --receive.tokens-file, save one of its tokens in the file receiver-token.
  # Otherwise, omit the authorization line.
  # - job_name: bot-exporter-receive
  #   authorization: {credentials_file: receiver-token}
  #   static_configs: [{targets: ["bot-exporter-receive:4318"]}]

  - job_name: prometheus
    static_configs: [{targets: ["localhost:9090"]}]
  - job_name: alertmanager
    static_configs: [{targets: ["alertmanager:9093"]}]
