package engine

import (
	"log/slog"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// adoptCursor stores a list's new cursor in the position. The caller must hold e.mu.
func (e *Engine) adoptCursor(c *stream.Cursor) {
	if c != nil && c != e.position.Cursor {
		e.position.Cursor = c
		e.checkpointer.forced.Store(true) // so that the next regular checkpoint is not skipped
	}
}

// listOpened continues from the cursor of a list that has just been opened. It does nothing for a single stream.
func (e *Engine) listOpened(c *stream.Cursor) {
	if c == nil {
		return
	}
	if e.position.Cursor == nil {
		c.LogHistoryWarnings(e.log, timetext.TimeRange{}, e.cfg.KPIs.Session.Location)
	}
	if c.GapUntil > e.set.Clock() {
		e.recorder.Interrupt()
	}
	e.adoptCursor(c)
	e.recorder.SkipUntil(c.GapUntil)
}

// reconcileList is reconcile for a list of streams, where only the source can find the position at which to resume.
func (e *Engine) reconcileList(m *stream.Mismatch) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	resume := m.Resume
	switch policy := e.cfg.OnMismatch; {
	case e.total(collectors.Events) == 0: // as with a new mapping, the history is worth more than the rejections
		e.readFromStart()
		e.switchSettings(e.cfg)
		return nil
	case m.Field == stream.FieldStreams:
	case policy == config.Halt:
		return m
	case resume == nil && m.Field == "last_sequence": // a stream has lost messages between the checkpoint and the last scrape
		resume = new(e.position)
	case resume == nil || m.IsUnrelated && policy != config.Rebase:
		return unrelatedStreamError{m}
	}
	if m.Field == stream.FieldStreams {
		e.log.Info("switching to other streams; an added stream counts only from the last counted message on", "from", m.Want, "to", m.Have)
	} else {
		e.log.Warn("stream was re-created or has lost messages; resuming with its first uncounted message", "stream", m.Stream,
			"field", m.Field, "have", m.Have, "want", m.Want)
		e.recorder.Interrupt()
	}
	e.lost += rolledBack(e.position.Cursor, resume.Cursor)
	e.resumeAt(*resume)
	return nil
}

// rolledBack returns by how many messages the streams of a list have gone back between two cursors, which may be nil.
func rolledBack(from, to *stream.Cursor) (n uint64) {
	if from == nil || to == nil {
		return 0
	}
	for _, was := range from.Parts {
		for _, now := range to.Parts {
			if now.Stream == was.Stream && now.Created.Equal(was.Created) {
				n += was.Seq - min(was.Seq, now.Seq)
			}
		}
	}
	return n
}

// resumeAt continues with the same counts at a position whose sequence numbers are unrelated to the previous ones.
func (e *Engine) resumeAt(at stream.Position) {
	e.gate.renumber(e.position)
	at.Epoch = e.position.Epoch + 1
	e.applied = appliedHistory{}
	if at.Time != 0 {
		at.Count = max(at.Count, 1)
		e.applied.add(at.Applied)
	} else {
		at.Count = 0 // a checkpoint stores the count only with an applied message
	}
	e.restartAt(at)
	e.checkpointer.trigger() // after a crash, the old position could no longer be replayed
}

// withStream adds the name of one stream of a list to the log lines, unless it is empty.
func withStream(log *slog.Logger, name string) *slog.Logger {
	if name == "" {
		return log
	}
	return log.With("stream", name)
}
