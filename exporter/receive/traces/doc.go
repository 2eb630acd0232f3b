// Package traces derives bot events from OpenTelemetry spans. The receiver calls it for every OTLP
// request; the package itself uses neither HTTP nor NATS.
//
// Each span passes through four stages. It is decoded (decode*.go), classified according to the
// convention of its instrumentation (recognize.go, convention*.go), deduplicated against other
// spans (dedup*.go), and translated into events (translate*.go). If a service has opted in to chat
// metrics, [TurnAssembler] first assembles its spans into conversation turns.
//
// The hard part is to count each LLM call exactly once, although several instrumentations may
// report it and their spans may arrive in any order and in different requests. Event IDs derive
// from span IDs, so that a retried request produces the same events.
package traces
