package exporter

import (
	"sync"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// lastPage is the position of the last page, as it is stored. It is kept beside the checkpoints, which are older, so that after
// a crash no counter is shown lower, whatever the broker says.
type lastPage struct {
	mu      sync.Mutex // held while it is written
	at      stream.Position
	guessed bool // an earlier release kept only the sequence: the count is right if every message up to it is read
}

// Showing stores the position of a page that is about to be sent, so that after a crash no counter is shown lower. If that
// fails the page is sent all the same: no numbers are worse than numbers that might go down after a crash.
func (e *Engine) Showing(at stream.Position) {
	e.shown.mu.Lock()
	defer e.shown.mu.Unlock()
	if last := e.shown.at; at.Epoch < last.Epoch || last.SameStream(at) && at.Seq <= last.Seq {
		return
	}
	if err := e.store.SetShown(at); err != nil {
		e.metrics.markFailures.Inc()
		e.log.Warn("cannot store what scrapes returned; counters may go down after a crash", "err", err)
		return
	}
	e.shown.at, e.shown.guessed = at, false
}

// restoreShown reads what pages showed before the start, once the state is restored.
func (e *Engine) restoreShown() {
	at, err := e.store.Shown()
	if err != nil {
		e.log.Error("cannot read what scrapes returned; counters may go down", "err", err)
	}
	switch {
	case err == nil && at.Stream == "": // no page was ever sent, or the operator does not want to wait for events
		e.gate = 0
	case e.set.Clock() == 0: // counters begin at zero, and that is what Prometheus expects of a restart
		at.Count = 0
	case at.Count == 0:
		e.shown.guessed = true
		at.Count = e.position.Count + max(at.Seq, e.position.Seq) - e.position.Seq
	}
	e.shown.at = at
	e.gate = max(e.gate, e.shownTo(e.position).Count)
}

// owed returns how many messages more pages showed than the state has. After a crash these are stored after the checkpoint,
// unless the stream has dropped or lost them: then as many new ones take their place, so that no total goes down.
func (e *Engine) owed() uint64 { return max(e.gate, e.position.Count) - e.position.Count }

// shownTo returns the last message that a page showed, in the stream of the position: its sequence and count.
func (e *Engine) shownTo(at stream.Position) stream.Applied {
	e.shown.mu.Lock()
	defer e.shown.mu.Unlock()
	if e.shown.at.SameStream(at) {
		return e.shown.at.Applied
	}
	return stream.Applied{}
}

// filterShown drops a guess that took the messages of others for events. The sequence remains, and the engine catches up with it.
func (e *Engine) filterShown(at stream.Position) {
	e.shown.mu.Lock()
	defer e.shown.mu.Unlock()
	if e.shown.guessed && e.shown.at.SameStream(at) {
		e.shown.at.Count, e.gate = 0, 0 // the gate of a checkpoint is as old as the mark
	}
}

// forgetShown drops what was shown of another stream or history. One of a later epoch, left by checkpoints that are gone,
// would keep all new ones from being stored, and would be taken for this history once it reached that epoch.
func (e *Engine) forgetShown(at stream.Position) {
	e.shown.mu.Lock()
	defer e.shown.mu.Unlock()
	if !e.shown.at.SameStream(at) {
		e.shown.at = stream.Position{Stream: at.Stream, Created: at.Created, Epoch: at.Epoch}
	}
}
