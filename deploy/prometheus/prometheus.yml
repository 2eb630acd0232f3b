# Example configuration for Prometheus 3.8 or later. For earlier versions, use prometheus-2x.yml.
# It scrapes bot-exporter and loads the rules from the rules/ directory next to this file.
# The Docker Compose setup (../compose.yaml) uses this file.
# For an explanation of the settings, see ../docs/how-to/collect-metrics.md.
global:
  scrape_interval: 1m   # KPIs change slowly, and a shorter interval slows down queries that cover weeks.
  evaluation_interval: 1m

rule_files: [rules/*.yml]

alerting:
  alertmanagers:
    - static_configs: [{targets: ["alertmanager:9093"]}]

scrape_configs:
  - job_name: bot-exporter
    # Keep the exporter's labels, such as channel or version, even if the target has labels with the same names.
    honor_labels: true
    # Prefer the protobuf format, which includes native histograms and the start times of counters.
    scrape_protocols: [PrometheusProto, OpenMetricsText1.0.0, PrometheusText0.0.4]
    scrape_native_histograms: true
    always_scrape_classic_histograms: true   # The dashboards and rules query the classic buckets.
    # The sample limit is the exporter's limits.series setting plus room for its other metrics.
    # For the size of a scrape response, see ../docs/reference/capacity.md.
    sample_limit: 600000
    body_size_limit: 100MB
    # List each replica as a separate target. Do not scrape through a load balancer.
    static_configs: [{targets: ["bot-exporter:9850"]}]
    # Discover the optional replica and partitions of ../compose.yaml through DNS. If they are not running, no
    # targets are added. Outside Docker Compose, you can remove dns_sd_configs and relabel_configs.
    # The partitions get their own job label, because they count different events from the exporter above.
    # The instance label is set to the DNS name, because a container's IP address can change when it restarts.
    dns_sd_configs: [{names: [replica, partition-0, partition-1, partition-2, partition-3], type: A, port: 9850}]
    relabel_configs:
      - {source_labels: [__meta_dns_name], regex: partition-.*, target_label: job, replacement: bot-partitions}
      - {source_labels: [__meta_dns_name], regex: (replica|partition-.*), target_label: instance}
    # If you enabled TLS or authentication with the exporter's --web.config.file flag, uncomment and adapt these lines:
    # scheme: https
    # tls_config: {ca_file: ca.pem, cert_file: prometheus.pem, key_file: prometheus-key.pem}
    # basic_auth: {username: prometheus, password_file: password}

  # Scrape the separate receiver (bot-exporter receive) of ../compose.yaml. If it is not running, this job has no targets.
  # To scrape your own receiver, replace the authorization and dns_sd_configs lines with the following lines.
  # The authorization line is needed only if the receiver uses --receive.tokens-file. Save one of its tokens in receiver-token.
  #   authorization: {credentials_file: receiver-token}
  #   static_configs: [{targets: ["bot-exporter-receive:4318"]}]
  - job_name: bot-exporter-receive
    authorization: {credentials: only-on-this-machine}
    dns_sd_configs: [{names: [receive], type: A, port: 4318}]

  - job_name: prometheus
    static_configs: [{targets: ["localhost:9090"]}]
  - job_name: alertmanager
    static_configs: [{targets: ["alertmanager:9093"]}]
