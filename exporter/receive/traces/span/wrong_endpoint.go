package span

import "strings"

// misroutedHints maps the top-level JSON key of each request type to a message that tells the
// sender which endpoint to use.
var misroutedHints = map[string]string{
	"specversion": "wrong endpoint for CloudEvents: POST them to /",
	"resourceSpans": "wrong endpoint for OpenTelemetry traces: send them to /v1/traces or /BOT/CHANNEL/v1/traces; if you set " +
		"OTEL_EXPORTER_OTLP_TRACES_ENDPOINT, it must include this path",
	"resourceLogs": "wrong endpoint for OpenTelemetry logs: send them to /v1/logs or /BOT/CHANNEL/v1/logs; if you set " +
		"OTEL_EXPORTER_OTLP_LOGS_ENDPOINT, it must include this path",
	"resourceMetrics": "OpenTelemetry metrics are not supported: set OTEL_METRICS_EXPORTER=none, or set " +
		"OTEL_EXPORTER_OTLP_METRICS_ENDPOINT to send them to another backend",
}

// Misrouted returns an error if a top-level JSON key shows that the request was sent to the wrong
// endpoint.
func Misrouted(name string) error {
	for known, text := range misroutedHints {
		if sameName(name, known) {
			return malformed("%s", text)
		}
	}
	return nil
}

// sameName compares OTLP JSON keys. It also accepts the protobuf spelling, such as resource_spans,
// which some senders use.
func sameName(name, known string) bool {
	return name == known || strings.ReplaceAll(name, "_", "") == strings.ToLower(known)
}
