package engine

import (
	"context"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// drainedSection is an optional checkpoint section that says up to where a filtered stream had no unread message. Without it, a restart
// would report a possible loss whenever the bots have been quiet for longer than the stream's retention.
const drainedSection = "drained_to"

var possibleLoss = stream.Advice{Setting: self.AdviceSubjectFilter, Reason: stream.PossibleLoss}

// warnIfOvertaken reports a possible loss if the start of a filtered stream has moved past unread messages.
func (e *Engine) warnIfOvertaken(first uint64) {
	if len(e.status.stream.Subjects) == 0 || first <= max(e.readToSeq(), e.drainedAtStart)+1 {
		return
	}
	if time.Since(e.possibleLossAt) >= stream.PossibleLossShownFor {
		e.log.Warn("events may have been lost", "reason", possibleLoss.Reason, "after_sequence", e.readToSeq(), "first_sequence", first)
	}
	e.possibleLossAt = time.Now()
}

// checkFilteredBatch finds out whether the stream has dropped messages that the batch skips. With a subject filter, a
// consumer skips dropped messages and messages with other subjects alike, so only the start of the stream reveals a loss.
func (e *Engine) checkFilteredBatch(ctx context.Context, b stream.Batch) {
	if !e.mayHideLoss(b) {
		return
	}
	e.querying.Lock()
	defer e.querying.Unlock()
	_, info, err := e.source.Peek(ctx, e.Position())
	if err != nil {
		e.log.Debug("failed to query the stream leader for dropped messages", "err", err)
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.status.firstSeq = info.First
}

// mayHideLoss reports whether a filtered batch skips messages during a pause that is long enough for a gap in the history.
func (e *Engine) mayHideLoss(b stream.Batch) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.status.stream.Subjects) == 0 {
		return false
	}
	seq := e.readToSeq()
	clock := e.set.Clock()
	for i := range b.Messages {
		m := &b.Messages[i]
		followsPause := clock != 0 && m.Time-clock > int64(history.Resolution)
		if followsPause && m.Seq > seq+1 {
			return true
		}
		seq = max(seq, m.Seq)
		clock = max(clock, m.Time)
	}
	return false
}

// readToSeq returns the sequence number up to which the stream is known to have no unread message.
func (e *Engine) readToSeq() uint64 { return max(e.position.Seq, e.status.drainedToSeq) }

// noteDropped leaves a gap in the report history if the messages before first, which the stream has dropped, may include
// unread messages. It does not count them as lost, because they may have had other subjects.
func (e *Engine) noteDropped(first uint64) {
	if first > e.readToSeq()+1 {
		e.recorder.Interrupt()
		e.warnIfOvertaken(first)
	}
}

// noteDrained records that the stream leader has found nothing left to read.
func (e *Engine) noteDrained(info stream.Info) {
	e.noteDropped(info.First)
	if info.Last > e.readToSeq() {
		e.checkpointer.forced.Store(true) // so that the next regular checkpoint is not skipped
	}
	e.status.drainedToSeq = max(e.status.drainedToSeq, info.Last)
}
