# Example scrape configuration for VictoriaMetrics or vmagent. Pass this file with -promscrape.config.
# For an explanation of the settings, see ../docs/how-to/collect-metrics.md.
#
# To evaluate the alerting rules, run vmalert in this directory:
#
#   vmalert -rule='rules/*.yml' -datasource.url=http://victoriametrics:8428 -remoteWrite.url=http://victoriametrics:8428 \
#     -remoteRead.url=http://victoriametrics:8428 -notifier.url=http://alertmanager:9093
global:
  scrape_interval: 1m   # KPIs change slowly, and a shorter interval slows down queries that cover weeks.

scrape_configs:
  - job_name: bot-exporter
    # Keep the exporter's labels, such as channel or version, even if the target has labels with the same names.
    honor_labels: true
    # The sample limit is the exporter's limits.series setting plus room for its other metrics.
    # For the size of a scrape response, see ../docs/reference/capacity.md.
    sample_limit: 600000
    max_scrape_size: 100MB   # By default, VictoriaMetrics rejects responses larger than 16 MiB.
    # List each replica as a separate target. Do not scrape through a load balancer.
    static_configs: [{targets: ["bot-exporter:9850"]}]

  # Uncomment this job if you run the receiver as a separate process (bot-exporter receive).
  # If the receiver uses --receive.tokens-file, save one of its tokens in the file receiver-token.
  # Otherwise, omit the authorization line.
  # - job_name: bot-exporter-receive
  #   authorization: {credentials_file: receiver-token}
  #   static_configs: [{targets: ["bot-exporter-receive:4318"]}]
