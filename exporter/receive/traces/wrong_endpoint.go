package traces

import "strings"

// misroutedHints maps the top-level JSON key of each request type to a message that tells the
// sender which endpoint to use.
var misroutedHints = map[string]string{
	"specversion": "this is a CloudEvent: send it by POST to /",
	"resourceSpans": "these are traces of OpenTelemetry: send them to /v1/traces or /BOT/CHANNEL/v1/traces; " +
		"OTEL_EXPORTER_OTLP_TRACES_ENDPOINT needs the path, too",
	"resourceLogs": "these are logs of OpenTelemetry: send them to /v1/logs or /BOT/CHANNEL/v1/logs; OTEL_EXPORTER_OTLP_LOGS_ENDPOINT " +
		"needs the path, too",
	"resourceMetrics": "these are metrics of OpenTelemetry, which are not taken: set OTEL_METRICS_EXPORTER=none, or send them elsewhere by " +
		"OTEL_EXPORTER_OTLP_METRICS_ENDPOINT",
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
