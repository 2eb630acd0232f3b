// Package web serves the exporter's HTTP endpoints: /metrics, health checks, the status page,
// current KPIs, state digests and configuration reloads. A separate debug server
// provides Go profiles and recently rejected events. Package statuspage renders the status page and
// the current KPIs, and package reportpage serves /report.
//
// Handler routes each request, gatherer provides a snapshot of the engine's state that concurrent
// requests can share, and package expose renders the snapshot into the response. This package
// imports the engine, but the engine does not import it.
//
// A scraper must never see a counter decrease, so the scrape watermark is persisted before a
// snapshot is served. Slow clients must not be able to block the engine or use unbounded memory.
package web
