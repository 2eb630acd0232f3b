package engine

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// leaderGracePeriod is how long the engine waits for the newest messages of a replicated stream to
// reappear before it treats them as lost. A newly elected leader may not yet have all the messages
// that the old leader delivered.
const leaderGracePeriod = 30 * time.Second

// unrelatedStreamError means that the stream is not a continuation of the messages that were
// counted, so an administrator must decide how to proceed.
type unrelatedStreamError struct{ error }

func (u unrelatedStreamError) Unwrap() error { return u.error }

// resolveMismatch handles a stream that does not match the state, and reopens the source.
//
// The Rebase and Reset policies are used only if the stream is not a continuation of the counted
// messages. An administrator may leave one of these policies configured, and the broker may later
// lose just its newest messages. Rebase would then count the surviving messages twice, and Reset
// would discard the totals.
func (e *Engine) resolveMismatch(ctx context.Context, m *stream.Mismatch) (stream.Info, error) {
	err := e.reconcile(ctx, m)
	mayStartOver := e.cfg.OnMismatch == config.Rebase || e.cfg.OnMismatch == config.Reset
	if mayStartOver && errors.As(err, new(unrelatedStreamError)) {
		e.startOver(m)
		err = nil
	}
	if err != nil {
		return stream.Info{}, err
	}
	return e.source.Open(ctx, e.Position())
}

// reconcile moves the position to the point where the stream continues from the counted messages.
// If nothing has been counted yet, it accepts any stream, so that users can correct a setting or
// recreate the stream after a first start without clearing the storage.
func (e *Engine) reconcile(ctx context.Context, m *stream.Mismatch) error {
	switch {
	case e.set.Clock() == 0:
		e.startOver(m)
		return nil
	case m.Resume != nil || m.IsUnrelated || e.position.IsMerged():
		return e.reconcileList(m)
	case m.Field == "created":
		return e.adoptRestoredStream(ctx, m)
	case e.cfg.OnMismatch == config.Halt:
		return m
	case m.MatchesNothing && e.keepsMapping(): // a forgotten mapping has changed the default subjects
		return m
	case m.Field == "last_sequence", m.Field == "anchor":
		return e.resumeAfterLostTail(ctx, m)
	}
	return unrelatedStreamError{m}
}

// adoptRestoredStream continues with a stream that has another creation time but the same messages.
//
// It returns an unrelatedStreamError if the messages differ, or if the newest messages are missing.
// In the second case the restore may still be in progress, so the messages must not be treated as
// lost. Only ticks may be missing, because a receiver or an earlier release keeps publishing them after a backup.
func (e *Engine) adoptRestoredStream(ctx context.Context, m *stream.Mismatch) error {
	e.mu.Lock()
	at := e.position
	applied := e.applied.list()
	lastEvent := e.applied.lastEvent
	e.mu.Unlock()
	isCounted, info, err := stream.IsCounted(ctx, e.source, at, at.Time)
	d := divergenceSearch{source: e.source, at: at, applied: applied, info: info}
	d.at.Created = time.Time{}
	scraped := e.gate.watermarkIn(at).Seq
	complete := isCounted && info.Last >= scraped
	endsWithTicks := lastEvent.Count < at.Count && scraped <= at.Seq
	lacksOnlyTicks := false
	if err == nil && !isCounted && endsWithTicks {
		lacksOnlyTicks, err = d.reaches(ctx, lastEvent)
	}
	if err != nil {
		return fmt.Errorf("%w; failed to check whether the stream is a restored copy: %w", m, err)
	}
	if !complete && !lacksOnlyTicks {
		return unrelatedStreamError{m}
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if lacksOnlyTicks {
		e.applied.truncate(d.common)
		at.Applied = d.common
	}
	e.log.Warn("stream was recreated with the same messages, probably from a backup; resuming", "created", d.info.Created, "sequence", at.Seq)
	at.Created = d.info.Created
	at.Epoch++
	e.restartAt(at)
	e.checkpointer.trigger()
	return nil
}

// startOver switches to another stream and reads it from its first message.
func (e *Engine) startOver(m *stream.Mismatch) {
	e.mu.Lock()
	defer e.mu.Unlock()
	epoch := e.position.Epoch
	if e.set.Clock() != 0 {
		epoch++
	}
	e.log.Warn("switching to another stream", "field", m.Field, "have", m.Have, "want", m.Want)
	if e.cfg.OnMismatch == config.Reset {
		noteSettingsChange(&e.recorder.Recount, e.cfg.ChangesFrom(e.active), e.set.Clock()) // the report history stays
		e.activate(e.cfg)
		e.discardCounts(e.recorder.Restart(e.cfg.KPIs))
		e.settingsSaved = true
		e.lost = 0
	}
	e.recorder.Interrupt() // the old stream may have had further messages
	e.restartAtFirstMessage(epoch)
}

// restartAtFirstMessage forgets which messages were applied, so that the engine reads whichever stream it opens next from the start.
func (e *Engine) restartAtFirstMessage(epoch uint64) {
	e.applied = appliedHistory{}
	e.status.LastScrapeTime = 0
	e.restartAt(stream.Position{Epoch: epoch})
}

// discardCounts replaces the state with an empty one, whose counters need not reach the scraped values.
func (e *Engine) discardCounts(empty *collectors.Set) {
	e.set = empty
	e.gate.release()
}

// restartAt moves the position to another stream, or back to an earlier message after the broker
// lost messages. The engine then has to catch up again before it serves KPIs.
func (e *Engine) restartAt(at stream.Position) {
	e.gate.move(e.position, at)
	e.position = at
	e.digests.reset()
	e.status.CaughtUp = false
	e.status.target = 0
	e.status.firstSeq = 0
	e.status.drainedToSeq = 0
	e.drainedAtStart = 0
}

// checkCoversWatermark detects that the broker has lost messages that were already counted in a
// scrape. The watermarkSeq argument is the sequence number of the newest message that the last
// scrape included. If the stream now ends before that message, the function returns a
// *stream.Mismatch. Comparing the stream with the checkpoint is not enough, because the checkpoint
// is usually older than the last scrape.
func checkCoversWatermark(info stream.Info, watermarkSeq uint64) error {
	if info.Last < watermarkSeq {
		return &stream.Mismatch{Field: "last_sequence", Want: fmt.Sprintf("%d or more", watermarkSeq), Have: fmt.Sprint(info.Last)}
	}
	return nil
}

// verifyHistory checks that the stream still holds the messages that were counted. It is needed if
// the last applied message has been deleted from the stream and so cannot be compared. Instead, it
// compares the newest message in e.applied that the stream still has, and returns a
// *stream.Mismatch if that message differs.
func (e *Engine) verifyHistory(ctx context.Context, info stream.Info) error {
	e.mu.Lock()
	d := divergenceSearch{source: e.source, at: e.position, applied: e.applied.list(), info: info}
	e.mu.Unlock()
	switch k, v, err := d.compareNewest(ctx); {
	case err != nil:
		return err
	case v == different:
		return &stream.Mismatch{
			Field: "anchor", Want: fmt.Sprintf("message %d stored at %s", k.Seq, time.Unix(0, k.Time).UTC()), Have: "a different message",
		}
	}
	return nil
}

// resumeAfterLostTail recovers after the broker has lost its newest messages. It moves the position
// back to the last applied message that is still in the stream, and treats all later messages in
// the stream as new. The lost events stay counted, because they really happened.
func (e *Engine) resumeAfterLostTail(ctx context.Context, m *stream.Mismatch) error {
	e.mu.Lock()
	at := e.position
	d := divergenceSearch{source: e.source, at: at, applied: e.applied.list()}
	e.mu.Unlock()
	watermark := e.gate.watermarkIn(at)
	if err := d.find(ctx); err != nil {
		return fmt.Errorf("%w; failed to resume automatically: %w", m, err)
	}
	switch {
	case d.common.Seq == at.Seq && d.info.Last >= max(at.Seq, watermark.Seq): // the missing messages have reappeared
		return nil
	case d.info.Replicas > 1 && d.info.Last < max(at.Seq, watermark.Seq):
		if e.tailMissingSince.IsZero() {
			e.tailMissingSince = time.Now()
		}
		if time.Since(e.tailMissingSince) < leaderGracePeriod {
			return m
		}
	}
	e.tailMissingSince = time.Time{}

	lost := d.lost()
	// Also count the lost messages that the last scrape included but the restored state does not.
	switch {
	case d.common.Seq < at.Seq:
		lost += max(at.Count, watermark.Count) - at.Count
	case watermark.Seq > d.info.Last:
		lost += watermark.Seq - max(at.Seq, d.info.Last)
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.log.Warn("NATS lost its newest messages; resuming with the first uncounted message", "sequence", d.common.Seq,
		"stored", time.Unix(0, d.common.Time).UTC(), "lost", lost, "field", m.Field, "have", m.Have, "want", m.Want)
	e.applied.truncate(d.common)
	e.lost += lost
	e.recorder.Interrupt() // the lost messages may include unread messages
	e.restartAt(stream.Position{Stream: at.Stream, Created: at.Created, Subjects: at.Subjects, Epoch: at.Epoch + 1, Applied: d.common})
	e.checkpointer.trigger()
	return nil
}
