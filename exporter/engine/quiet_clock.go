package engine

import (
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// advanceQuietClock is called after the leader has confirmed that no message follows the position. It is the only
// way in which the state of a live engine changes outside of a batch.
func (e *Engine) advanceQuietClock(at stream.Position, info stream.Info) {
	e.applying.Lock()
	defer e.applying.Unlock()
	e.mu.Lock()
	defer e.mu.Unlock()
	isCurrent := e.position.Seq == at.Seq && e.status.Phase == PhaseLive
	if isCurrent && !e.settingsPending {
		e.followLeaderClock(info)
	}
}

// followLeaderClock counts what is due before the earliest time at which the next message can be stored. The caller must hold e.mu.
func (e *Engine) followLeaderClock(info stream.Info) {
	// The monotonic clock is used, because an embedded server's clock jumps together with the exporter's.
	now := e.appliedAt.Add(time.Since(e.appliedAt))
	clock := e.set.Clock()
	finishedDays := len(e.recorder.Finished())
	e.set.AdvanceTo(info.QuietUntil(now))
	if e.set.Clock() != clock {
		e.checkpointer.forced.Store(true) // so that the next regular checkpoint is not skipped
	}
	e.saveFinishedDays(finishedDays)
}

// quietClock returns the stream time if it has advanced since the last message, and otherwise 0.
func (e *Engine) quietClock() int64 {
	if e.set.Clock() == e.set.MessageClock() {
		return 0
	}
	return e.set.Clock()
}
