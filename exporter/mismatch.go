package exporter

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// leaderPatience is how long a replicated stream may end too early before its tail counts as lost: a new leader may not
// yet have applied what the old one delivered.
const leaderPatience = 30 * time.Second

// unrelated says that the stream does not go on from what was counted, so that only a person can tell what to do.
type unrelated struct{ error }

func (u unrelated) Unwrap() error { return u.error }

// resolve continues with a stream that differs from the one of the state. Rebase and Reset are for an unrelated stream only:
// they may still be set when the broker loses its last messages, and would then count the others twice or forget them.
func (e *Engine) resolve(ctx context.Context, m *stream.Mismatch) (stream.Info, error) {
	err := e.reconcile(ctx, m)
	if policy := e.cfg.OnMismatch; errors.As(err, new(unrelated)) && (policy == config.Rebase || policy == config.Reset) {
		e.startOver(m)
		err = nil
	}
	if err != nil {
		return stream.Info{}, err
	}
	return e.source.Open(ctx, e.Position())
}

// reconcile moves to where the stream goes on from what was counted. Before the first message there is nothing to protect:
// whoever corrects a setting after a first start, or makes the stream anew, need not care for the storage.
func (e *Engine) reconcile(ctx context.Context, m *stream.Mismatch) error {
	switch {
	case e.set.Clock() == 0:
		e.startOver(m)
		return nil
	case e.cfg.OnMismatch == config.Halt:
		return m
	case m.Field == "created":
		return e.adopt(ctx, m)
	case m.Field == "last_sequence", m.Field == "anchor":
		return e.resume(ctx, m)
	}
	return unrelated{m}
}

// adopt continues with a stream that was created anew but holds the same messages, as a restored backup does. While the
// server restores it, messages are missing at the end, and it must not pass for one that lost them.
func (e *Engine) adopt(ctx context.Context, m *stream.Mismatch) error {
	e.mu.Lock()
	at, applied := e.position, e.history.list()
	e.mu.Unlock()
	d := divergence{source: e.source, at: at, applied: applied}
	d.at.Created = time.Time{}
	_, v, err := d.newest(ctx)
	if err != nil {
		return fmt.Errorf("%w; cannot compare messages: %w", m, err)
	}
	if v != same || d.info.Last < max(at.Seq, e.shownTo(at).Seq) {
		return unrelated{m}
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.log.Warn("stream was created anew with the same messages, as from a backup; continuing", "created", d.info.Created, "sequence", at.Seq)
	at.Created = d.info.Created
	at.Epoch++
	e.restartAt(at)
	e.checkpointer.trigger()
	return nil
}

// startOver continues with another stream from its first message.
func (e *Engine) startOver(m *stream.Mismatch) {
	e.mu.Lock()
	defer e.mu.Unlock()
	to := stream.Position{Epoch: e.position.Epoch}
	if e.set.Clock() != 0 {
		to.Epoch++
	}
	e.log.Warn("switching to another stream", "field", m.Field, "have", m.Have, "want", m.Want)
	if e.cfg.OnMismatch == config.Reset {
		e.countBy(e.cfg)
		e.set, e.changing, e.kept, e.lost, e.gate = collectors.New(e.cfg.KPIs), false, true, 0, 0
	}
	e.history, e.status.ShownBefore = history{}, 0
	e.restartAt(to)
}

// restartAt moves to a position in another stream, or in another history of the same stream.
func (e *Engine) restartAt(at stream.Position) {
	e.gate = at.Count + e.owed()
	e.position = at
	e.digests.reset()
	e.status.CaughtUp, e.status.target, e.status.emptyTo = false, 0, 0
}

// holdsShown returns a *Mismatch when the stream ends before what pages showed: then it lost its tail, though it may have all
// that was applied.
func holdsShown(info stream.Info, shown uint64) error {
	if info.Last < shown {
		return &stream.Mismatch{Field: "last_sequence", Want: fmt.Sprintf("%d or more", shown), Have: fmt.Sprint(info.Last)}
	}
	return nil
}

// verifyHistory compares the newest known message that the stream still has. It is for when the message of the position
// itself is gone.
func (e *Engine) verifyHistory(ctx context.Context, info stream.Info) error {
	e.mu.Lock()
	d := divergence{source: e.source, at: e.position, applied: e.history.list(), info: info}
	e.mu.Unlock()
	switch k, v, err := d.newest(ctx); {
	case err != nil:
		return err
	case v == different:
		return &stream.Mismatch{Field: "anchor", Want: fmt.Sprintf("message %d stored %s", k.Seq, time.Unix(0, k.Time).UTC()), Have: "another message"}
	}
	return nil
}

// resume goes back to the last message that the state and a stream without its old tail have in common. What was counted
// after it stays counted, since it happened. What the stream holds after it is new.
func (e *Engine) resume(ctx context.Context, m *stream.Mismatch) error {
	e.mu.Lock()
	at := e.position
	d := divergence{source: e.source, at: at, applied: e.history.list()}
	e.mu.Unlock()
	shown := e.shownTo(at)
	if err := d.find(ctx); err != nil {
		return fmt.Errorf("%w; cannot resume: %w", m, err)
	}
	switch {
	case d.common.Seq == at.Seq && d.info.Last >= max(at.Seq, shown.Seq): // the tail came back
		return nil
	case d.info.Replicas > 1 && d.info.Last < max(at.Seq, shown.Seq):
		if e.shortSince.IsZero() {
			e.shortSince = time.Now()
		}
		if time.Since(e.shortSince) < leaderPatience {
			return m
		}
	}
	e.shortSince = time.Time{}

	lost := d.lost()
	switch { // what was shown and is in no checkpoint is lost, too
	case d.common.Seq < at.Seq:
		lost += max(at.Count, shown.Count) - at.Count
	case shown.Seq > d.info.Last:
		lost += shown.Seq - max(at.Seq, d.info.Last)
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.log.Warn("NATS lost its last messages; resuming after the last common one", "sequence", d.common.Seq,
		"stored", time.Unix(0, d.common.Time).UTC(), "lost", lost, "field", m.Field, "have", m.Have, "want", m.Want)
	e.history.cut(d.common)
	e.lost += lost
	e.restartAt(stream.Position{Stream: at.Stream, Created: at.Created, Subjects: at.Subjects, Epoch: at.Epoch + 1, Applied: d.common})
	e.checkpointer.trigger()
	return nil
}
