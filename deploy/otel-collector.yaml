# An OpenTelemetry Collector configuration that sends traces to both a tracing backend and bot-exporter's receiver.
# See deploy/docs/how-to/send-traces.md#use-an-opentelemetry-collector.
#
# In Collector versions before 0.144, write otlphttp instead of otlp_http.

receivers:
  otlp:
    protocols:
      grpc:
        endpoint: 127.0.0.1:4317
      http:
        # The usual port, 4318, is taken if bot-exporter runs on the same host.
        endpoint: 127.0.0.1:4319

exporters:
  otlp_http/backend:
    # Replace this with the address of your tracing backend.
    endpoint: http://backend.example:4318
  otlp_http/bot_exporter:
    endpoint: http://127.0.0.1:4318
    # Remove the headers if the receiver has no token file.
    headers:
      Authorization: Bearer ${env:RECEIVER_TOKEN}
    # The receiver cannot accept traces while NATS is down. By default, the Collector drops them after five minutes of
    # retries, and 0s removes this limit. The Collector still loses traces if it restarts or if its queue is full. The
    # queue is in memory and holds 1,000 requests by default. To enlarge it or store it on disk, configure sending_queue:
    # https://github.com/open-telemetry/opentelemetry-collector/blob/main/exporter/exporterhelper/README.md
    retry_on_failure:
      max_elapsed_time: 0s

service:
  pipelines:
    traces:
      receivers: [otlp]
      exporters: [otlp_http/backend, otlp_http/bot_exporter]
