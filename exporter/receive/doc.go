// Package receive implements the HTTP receiver, which accepts CloudEvents and OpenTelemetry (OTLP)
// traces and logs, and publishes them to JetStream as events. The exporter computes the KPIs from
// that stream later.
//
// This package handles HTTP: authentication, size and concurrency limits, validation, pricing and
// responses. Package traces translates spans into events, internal/publish writes to JetStream, and
// internal/spanlog assembles chats from spans that arrive in separate requests.
//
// The receiver has no storage of its own. It must therefore report success only after JetStream has
// acknowledged the data. After any other failure the sender retries, so a repeated request must
// produce the same event IDs, which allows JetStream and the exporter to deduplicate the events.
package receive
