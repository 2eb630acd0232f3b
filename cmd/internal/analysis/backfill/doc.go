// Package backfill writes what /metrics would have shown in the past: the numbers of every KPI at each step of the fold
// clock, for Prometheus and what understands its formats.
//
//  1. A Recorder watches the counting and notes at each step which series have changed (record.go)
//  2. It passes them on in segments, runs of steps in the order of series (segment.go), to a History (history.go)
//  3. The History is fitted to what Prometheus has (fit.go, join.go, stored.go)
//  4. It is written as OpenMetrics text (openmetrics.go), blocks of Prometheus (blocks.go) or remote write (remote.go)
//
// The package knows no KPI. What it writes are the series that a scrape of the exporter continues.
package backfill
