// Package spanlog derives chat events from OpenTelemetry spans for the receiver.
//
// The spans of one conversation turn can arrive in several requests, possibly at different
// receivers, so no receiver can assemble a turn from its own requests alone. Instead, receivers
// append the spans to a dedicated JetStream stream, the span stream, and every receiver consumes
// that whole stream. They all assemble the same turns and publish identical events, which JetStream
// and the exporter deduplicate. Turn assembly must therefore depend only on the stream's contents
// and timestamps, not on a receiver's own clock.
//
// Deduplication works only for a limited time. Receivers therefore write progress marks to the span
// stream, and a receiver that restarts or falls behind skips the events that the newest mark covers.
package spanlog
