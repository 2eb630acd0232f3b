// Package jetstream reads a NATS JetStream stream for the exporter. It connects to NATS, verifies that the stream matches the
// checkpoint, and delivers the messages in order, each with its sequence number and the time at which the server stored it.
//
// An event travels from the broker to /metrics as follows:
//
//  1. The puller receives the message and parses the sequence number and timestamp from its reply subject (pull.go).
//  2. Source.Next returns the message as part of a batch (source.go).
//  3. engine.Engine takes its lock once per batch and passes each decoded event to collectors.Set.Apply.
//  4. The KPI modules count the event in their tables.
//  5. During a scrape, package expose copies the values from the tables and renders the response.
//
// Before the first message, Source.Open verifies the stream (verify_stream_identity.go) or creates it (create_stream.go), and creates
// an ephemeral consumer (create_consumer.go). The read position is kept in the exporter's checkpoint, never in acknowledgements. While
// messages flow, Source.Check inspects the stream for configuration changes and risky settings (inspect_stream_config.go,
// inspect_upstream_streams.go).
//
// A list of streams has one Source for each stream, and merges their messages by stored time (stream_list.go, merge*.go).
//
// The hard invariant is that the package never silently skips or repeats a message, or reads from a stream that was replaced. If it
// cannot be sure, it returns an error, and the engine decides when to retry. Apart from the tick header, the package knows nothing
// about events, KPIs or metrics, and it persists no state.
package jetstream
