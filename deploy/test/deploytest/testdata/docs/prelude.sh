# This script runs before the shell blocks of each page. See TestDocsWorkAsPasted.

# Stops the background jobs whose command matches $1. By default, these are the exporter and Prometheus.
stop() {
  local pids
  pids=$(jobs -l | awk -v pattern="${1:-bot-exporter|prometheus}" '$0 ~ pattern {print $2}')
  kill $pids
  wait $pids || true
}

# Waits until the exporter is ready.
ready() { until bot-exporter health; do sleep 0.1; done; }

# Simulates traffic that started $1 hours ago. Further arguments are passed to the simulator.
traffic() { bot-exporter simulate --start="$(date -ud "$1 hours ago" +%FT%TZ)" --speed=30000 "${@:2}"; }

# Starts Prometheus in the background, with prometheus.yml from the current directory.
start_prometheus() {
  prometheus --config.file=prometheus.yml --storage.tsdb.path=prometheus --web.listen-address=127.0.0.1:9090 2> prometheus.log &
}

bot-exporter --nats.embedded --receive &
ready
