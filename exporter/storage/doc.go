// Package storage implements engine.Store. It keeps the data that must survive a restart in one directory, which one process locks:
//
//   - The newest three checkpoints, called generations. Each holds the complete KPI state and its stream position
//     (checkpoint_format.go). A new checkpoint is written to a temporary file and renamed once it is durable, so a crash or a full or
//     failing disk loses at most the newest checkpoint.
//   - The scrape watermark, which is the stream position of the last scrape (scrape_watermark.go). It is usually ahead of the
//     checkpoints, and it prevents the engine from serving lower counters after a crash.
//   - The finished days of the report history, in a subdirectory (history.go). Package history defines their format.
//   - The pseudonymization key (pseudonymization_key.go), which is created once and replaced only on request.
//   - The name of the NATS consumer (consumer_name.go), so that the next process can delete a consumer that a killed process left
//     behind.
//   - The flags that have configured the stream (stream_flags.go), so that the next process can tell which flags have changed.
//
// The hard invariant is that a Store never returns damaged data, so every byte of a checkpoint is covered by a checksum. The package
// must not interpret the sections of a checkpoint or decide whether a checkpoint matches the stream or the configuration. It must not
// read a clock, start goroutines or log either. It reports problems through errors, Config.Rejected and Config.Warn.
package storage
