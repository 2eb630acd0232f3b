// Package backfill reconstructs what /metrics would have shown in the past, and writes it in formats that Prometheus and compatible
// databases can import. It samples every KPI at regular steps of stream time.
//
//  1. A Recorder watches a collectors.Set while events are applied, and records the series that changed at each step (recorder.go).
//  2. It groups consecutive steps into windows (window_values.go) and appends them to a Recording (recording_temp_file.go).
//  3. The Recording is reconciled with the samples that Prometheus already has (reconcile.go, join_existing_series.go,
//     double_counting.go, read_prometheus_data.go).
//  4. The Recording is written as OpenMetrics text (openmetrics.go), as TSDB blocks (tsdb_blocks.go) or by remote write (remote_write.go).
//
// The package does not depend on individual KPIs. Its main invariant is that live scrapes continue the backfilled series seamlessly.
// The labels must match exactly, and the transition must not look like an extra increase or counter reset.
package backfill
