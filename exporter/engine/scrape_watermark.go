package engine

import (
	"sync"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// scrapeWatermark is the persisted stream position of the last scrape. It is usually ahead of the
// last checkpoint. After a crash, the engine withholds KPIs until it reaches the watermark, so that
// no counter appears to decrease, no matter where the broker says the stream ends.
type scrapeWatermark struct {
	mu sync.Mutex // held while the watermark is being written
	at stream.Position
	// countEstimated is true if at.Count had to be estimated, because an earlier release stored
	// only the sequence number. The estimate is too high if the sequence numbers have gaps.
	countEstimated bool
}

// RecordScrape persists the position of a scrape response that is about to be sent, so that no
// counter appears to decrease after a crash. If that fails, the response should still be sent,
// because serving no metrics is worse than serving metrics that might decrease after a crash.
func (e *Engine) RecordScrape(at stream.Position) {
	e.watermark.mu.Lock()
	defer e.watermark.mu.Unlock()
	last := e.watermark.at
	covered := last.SameStream(at) && at.Seq <= last.Seq
	if at.Epoch < last.Epoch || covered {
		return
	}
	if err := e.store.SetWatermark(at); err != nil {
		e.metrics.watermarkFailures.Inc()
		e.log.Warn("failed to save the position of the last scrape; counters may decrease after a crash", "err", err)
		return
	}
	e.watermark.at = at
	e.watermark.countEstimated = false
}

// restoreWatermark loads the scrape watermark of the previous process. The state must already have
// been restored.
func (e *Engine) restoreWatermark() {
	at, err := e.store.Watermark()
	if err != nil {
		e.log.Error("failed to read the position of the last scrape; counters may decrease", "err", err)
	}
	switch {
	case err == nil && at.Stream == "": // there was no scrape, or an administrator deleted the watermark to avoid waiting
		e.requiredCount = 0
	case e.set.Clock() == 0: // the state is empty, so do not wait for the old counts; Prometheus sees a counter reset
		at.Count = 0
	case at.Count == 0:
		e.watermark.countEstimated = true
		at.Count = e.position.Count + max(at.Seq, e.position.Seq) - e.position.Seq
	}
	e.watermark.at = at
	e.requiredCount = max(e.requiredCount, e.watermarkIn(e.position).Count)
}

// behindWatermark returns how many more messages must be applied before the counters are as high as
// in earlier scrapes. After a crash, these are normally the messages that follow the checkpoint. If
// the stream no longer has those messages, the same number of new events must arrive instead.
func (e *Engine) behindWatermark() uint64 {
	return max(e.requiredCount, e.position.Count) - e.position.Count
}

// hasReplayed reports whether no message after seq was included in a scrape. With a mapping, it does not wait for the events that
// make up for lost messages, because the checkpoint's mapping and filter may never yield another event.
func (e *Engine) hasReplayed(seq uint64) bool {
	if e.behindWatermark() == 0 {
		return true
	}
	return e.active.Mapping != nil && e.status.watermarkSeq > 0 && seq >= e.status.watermarkSeq
}

// stopWaitingForIgnored ends the wait for scraped messages that the stream has deleted if no event is missing, as happens when the
// mapping has ignored them. The stream must have no unread message up to seq.
func (e *Engine) stopWaitingForIgnored(seq uint64) {
	if e.behindWatermark() == 0 || !e.hasReplayed(seq) {
		return
	}
	scrape := e.watermarkIn(e.position)
	isFromOlderRelease := scrape.Time == 0
	if isFromOlderRelease || e.total(collectors.Events) < scrape.Events {
		return
	}
	e.requiredCount = 0
	if scrape.Time > max(e.position.Time, e.set.Clock()) { // the deleted messages may have ended idle chats
		e.set.Apply(scrape.Time, &event.Event{HasTime: true, Time: scrape.Time}, nil)
	}
}

// watermarkIn returns the position of the last scrape, provided that the
// scrape was in the same stream and epoch as the given position. Otherwise it returns zero.
func (e *Engine) watermarkIn(at stream.Position) stream.Position {
	e.watermark.mu.Lock()
	defer e.watermark.mu.Unlock()
	if e.watermark.at.SameStream(at) {
		return e.watermark.at
	}
	return stream.Position{}
}

// dropEstimatedCount stops the engine from waiting for messages that its subject filter excludes.
// Older releases saved only the sequence number of the last scrape, so the number of scraped
// messages has to be estimated from it. With a filter, that estimate is too high and is discarded.
// The engine still catches up to the saved sequence number.
func (e *Engine) dropEstimatedCount(at stream.Position) {
	e.watermark.mu.Lock()
	defer e.watermark.mu.Unlock()
	if e.watermark.countEstimated && e.watermark.at.SameStream(at) {
		e.watermark.at.Count = 0
		e.requiredCount = 0 // e.requiredCount came from a checkpoint of the same old release, so it is too high as well
	}
}

// dropForeignWatermark resets the scrape watermark if it belongs to a different stream or epoch
// than the given position.
//
// This matters after the checkpoints have been deleted, because the engine then starts again at
// epoch 0. A watermark from a later epoch would prevent new watermarks from being stored. It would
// also be mistaken for a valid watermark once the engine reached that epoch.
func (e *Engine) dropForeignWatermark(at stream.Position) {
	e.watermark.mu.Lock()
	defer e.watermark.mu.Unlock()
	if !e.watermark.at.SameStream(at) {
		e.watermark.at = stream.Position{Stream: at.Stream, Created: at.Created, Epoch: at.Epoch}
	}
}
