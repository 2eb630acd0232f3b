// Package engine reads messages from a stream, applies them to the KPI state, and saves the state
// and the stream position in checkpoints. It contains no HTTP handling and no KPI rules.
//
// A [stream.Source], implemented by package jetstream, delivers messages in batches. One goroutine
// decodes the next batch while another passes the events of the current batch to
// collectors.Set.Apply, whose modules count them. The engine holds a single mutex for the duration
// of a batch. Checkpoints and scrapes take the same mutex, so they always see the state between two
// batches. Package web reads the state through [Engine.Read], and package expose renders it.
//
// While no message arrives, the engine advances the clock of the Set to a minute before the time at which the stream's leader last
// confirmed that nothing is pending. The next message would take the same steps, so replicas and replays still agree.
//
// The engine guarantees that every message is counted exactly once and that no scraped counter ever
// decreases. Three rules ensure this:
//
//   - The state and the position are saved in the same checkpoint, so a restart continues right
//     after the last message in the state.
//   - KPIs are withheld from scrapes until the engine has caught up. It must have applied every
//     message that was in the stream at startup. It must also have reached the scrape watermark,
//     which is the persisted position of the last scrape. The type scrapeGate keeps track of that.
//   - Messages from a stream other than the checkpoint's stream are applied only if the
//     --on-stream-mismatch policy allows it.
package engine
