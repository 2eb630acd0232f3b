// Package traces derives bot events from OpenTelemetry spans. The receiver calls it for every OTLP
// request; the package itself uses neither HTTP nor NATS.
//
// A span passes through these packages. Each imports only the packages above it, and wraps their
// results instead of changing them:
//
//   - [span] decodes a span and classifies it as an LLM call, a tool call, an agent run or none of these.
//   - [dedup] finds the spans that report the same call.
//   - [turns] assembles spans into conversation turns, if their service has opted in to chat metrics.
//   - This package translates the results into events.
//
// Event IDs derive from span IDs, so that a retried request produces the same events.
package traces
