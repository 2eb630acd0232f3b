package spanlog

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/publish"
)

const (
	// markRecheck is how long a reader publishes events before it rereads the newest progress mark,
	// to see whether another receiver has already published the rest.
	markRecheck = time.Second
	// maxMarkConflicts is how many times commit retries writing its progress mark if another
	// receiver wrote one first. After that, commit continues without writing a mark.
	maxMarkConflicts = 100
)

// commit publishes the events that the messages up to seq produced, and then writes a progress
// mark. It retries until the events are stored or the context ends.
//
// JetStream and the exporter deduplicate events only for a limited time, so they cannot stop a
// receiver that was disconnected or paused from repeating another receiver's work. Every attempt
// therefore first reads the newest mark and drops the events that it covers.
func (r *spanReader) commit(ctx context.Context, out *output, seq uint64) error {
	if len(out.events)+len(out.rejects) == 0 {
		return nil
	}
	// During shutdown, allow a grace period to write the progress mark. Events that are stored
	// without a mark would be published again at the next start.
	attempt, cancel := withGrace(ctx, stopGrace)
	defer cancel()
	for conflicts := 0; ; conflicts++ {
		last, err := r.publishUnmarked(ctx, attempt, out)
		if err != nil || r.done >= seq {
			return err
		}
		err = r.marks.append(attempt, mark{Done: seq, From: r.points.from()}, last)
		if errors.Is(err, errMarkOutdated) && conflicts < maxMarkConflicts {
			continue
		}
		// Continue without the mark, because a span stream that rejects writes must not keep the
		// reader from processing the spans that it already holds.
		r.marked(err)
		// Rejections have no ID to deduplicate by. To count them once, count only those that no
		// other receiver's progress mark has covered.
		for _, reject := range out.rejects {
			r.host.Rejected(reject.value)
		}
		return nil
	}
}

// publishUnmarked publishes the events that no progress mark records as stored, and returns the
// newest mark. It retries until ctx ends. Each NATS request uses the "attempt" context, which
// outlives ctx by a grace period.
func (r *spanReader) publishUnmarked(ctx, attempt context.Context, out *output) (mark, error) {
	for {
		last, err := r.marks.last(attempt)
		if err == nil {
			r.done = max(r.done, last.Done)
			out.dropThrough(r.done)
			err = r.publish(attempt, out)
		}
		switch {
		case err == nil && len(out.events) == 0:
			return last, nil
		case err == nil:
		case ctx.Err() != nil:
			return mark{}, ctx.Err()
		default:
			r.failed(publishFailed, err)
			sleep(ctx, retryDelay)
		}
	}
}

// publish sends pending events to JetStream and removes the acknowledged ones from out.events. It
// stops sending after markRecheck, so some events may remain.
func (r *spanReader) publish(ctx context.Context, out *output) error {
	if len(out.events) == 0 {
		return nil
	}
	// Compare wall clocks, because the monotonic clock stops while a machine is suspended.
	start := time.Now().Round(0)
	sent := 0
	oversized, err := r.host.Publisher.Publish(ctx, func(yield func(*nats.Msg) bool) {
		for _, e := range out.events {
			if sent > 0 && time.Since(start) > markRecheck {
				return
			}
			sent++
			if !yield(e.value) {
				return
			}
		}
	})
	if err != nil {
		sent = publish.SettledBefore(err)
	}
	stored := 0
	for _, e := range out.events[:sent] {
		if slices.Contains(oversized, e.value) {
			out.rejects = append(out.rejects, sequenced[event.Reject]{seq: e.seq, value: event.Reject{Reason: event.TooLarge}})
		} else {
			stored++
		}
	}
	r.host.Published(stored)
	out.events = out.events[sent:]
	return err
}

// flush publishes the turns whose root span has arrived, without a progress mark. It is needed if
// the span stream cannot take the mark whose timestamp would complete them. It retries until the
// context ends, and returns the number of events that it could not publish.
func (r *spanReader) flush(ctx context.Context) (unpublished int) {
	var out output
	r.turns.flush(r.position.Seq, &out)
	for len(out.events) > 0 && ctx.Err() == nil {
		if err := r.publish(ctx, &out); err != nil {
			r.failed(publishFailed, err)
			sleep(ctx, retryDelay)
		}
	}
	for _, reject := range out.rejects {
		r.host.Rejected(reject.value)
	}
	return len(out.events)
}

const publishFailed = "failed to store chat events derived from traces; retrying"

// marked records the result of an attempt to write a progress mark.
func (r *spanReader) marked(err error) {
	r.markedAt = time.Now()
	r.unmarked = err != nil
	if r.markFailure.Changed(err) {
		r.host.Log.Warn("failed to save progress in the span stream; retrying later", "stream", r.stream.Name, "err", err)
	}
}

// writeMark writes a progress mark if processed spans are not covered by one yet.
func (r *spanReader) writeMark(ctx context.Context) error {
	if !r.unmarked {
		return nil
	}
	last, err := r.marks.last(ctx)
	if err == nil && last.Done < r.done {
		err = r.marks.append(ctx, mark{Done: r.done, From: r.points.from()}, last)
	}
	r.unmarked = err != nil
	if errors.Is(err, errMarkOutdated) { // another reader is making progress
		return nil
	}
	return err
}

// withGrace returns a context that is canceled a grace period after its parent.
func withGrace(parent context.Context, grace time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(parent))
	stop := context.AfterFunc(parent, func() {
		sleep(ctx, grace)
		cancel()
	})
	return ctx, func() {
		stop()
		cancel()
	}
}
