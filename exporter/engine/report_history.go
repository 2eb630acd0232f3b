package engine

import (
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/history"
)

// historySection returns the checkpoint's section of the report history, and reports whether it has one.
func (cp *Checkpoint) historySection() (collectors.RawSection, bool) {
	i := slices.IndexFunc(cp.Raw, func(s collectors.RawSection) bool { return s.Name == history.SectionName })
	if i < 0 {
		return collectors.RawSection{}, false
	}
	return cp.Raw[i], true
}

// restoreRecorder continues the report history of the checkpoint from which e.set was restored. If the checkpoint has
// no usable history, recording starts now, and the earlier days can be filled from the stream.
func (e *Engine) restoreRecorder(cp *Checkpoint) {
	zone := e.active.KPIs.Session.Location
	if section, ok := cp.historySection(); ok {
		var err error
		e.recorder, err = history.Restore(section, e.set, zone)
		if err == nil {
			return
		}
		e.log.Error("failed to restore the report history from the checkpoint; its newest day may be incomplete", "err", err)
	}
	e.recorder = history.NewRecorder(e.set, zone)
}

// storeDays writes finished days, which a durable checkpoint must already include, to their files. It returns the days
// that it could not write. They stay in the checkpoints, so a failure loses nothing and does not affect counting.
func (e *Engine) storeDays(days []history.File) (left []history.File) {
	for i, day := range days {
		if err := e.store.SaveDay(day); err != nil {
			e.log.Error("failed to write report history; will retry", "date", day.Date.String(), "err", err)
			return days[i:]
		}
		e.mu.Lock()
		e.recorder.Stored(day.Label)
		e.mu.Unlock()
	}
	return nil
}

// UnstoredHistory returns the days of the report history that may not be on disk yet, and the current status. The days
// reach up to now if the engine has applied every message, and otherwise up to its last message.
func (e *Engine) UnstoredHistory(now time.Time) ([]history.File, Status) {
	e.mu.Lock()
	defer e.mu.Unlock()
	status := e.statusLocked()
	until := now.UnixNano()
	if status.Phase != PhaseLive || status.Pending > 0 {
		until = 0
	}
	return e.recorder.Unstored(until), status
}

// UnstoredReleases returns the finished days that may not be on disk yet, and the releases of the open day. Unlike UnstoredHistory,
// it does not encode that day, so it is cheap enough for every request.
func (e *Engine) UnstoredReleases() ([]history.File, []history.Release) {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.recorder.Finished(), e.recorder.OpenReleases()
}

// HistoryMissedUntil returns the stream time up to which an earlier release counted events without recording
// the report history. It returns 0 if there is no such time, or after HistoryFilled.
func (e *Engine) HistoryMissedUntil() int64 {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.recorder.MissedUntil()
}

// HistoryFilled notes that the store has all the history before HistoryMissedUntil that the stream can provide.
func (e *Engine) HistoryFilled() {
	e.mu.Lock()
	e.recorder.Filled()
	e.mu.Unlock()
	e.checkpointer.force()
}
