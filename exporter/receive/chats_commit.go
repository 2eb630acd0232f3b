package receive

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter"
)

// markValidity is how long a reader publishes events before it reads the newest mark again.
const markValidity = time.Second

// commit stores the output of the messages up to seq and marks them as done. It retries until that succeeds or the context ends.
//
// JetStream and the exporter deduplicate events only for a limited time, so they cannot stop a receiver that was cut off or paused from
// repeating the work of another one. Every attempt therefore begins by reading the newest mark, and drops what that covers.
func (r *spanReader) commit(ctx context.Context, out *output, seq uint64) error {
	if len(out.events)+len(out.rejects) == 0 {
		return nil
	}
	// An attempt outlives the context, because events that are stored without their mark are published again at the next start.
	attempt, cancel := withGrace(ctx, stopGrace)
	defer cancel()
	for {
		committed, err := r.tryCommit(attempt, out, seq)
		switch {
		case committed:
			return nil
		case err == nil:
			continue
		case ctx.Err() != nil:
			return ctx.Err()
		}
		r.server.Log.Warn("failed to store the events of chats; retrying", "err", err)
		pause(ctx, retry)
	}
}

// tryCommit makes one attempt. It returns false without an error if the newest mark must be read again.
func (r *spanReader) tryCommit(ctx context.Context, out *output, seq uint64) (committed bool, err error) {
	last, err := r.marks.last(ctx)
	if err != nil {
		return false, err
	}
	if r.done = max(r.done, last.Done); r.done >= seq {
		return true, nil
	}
	out.dropThrough(r.done)
	if err := r.publish(ctx, out); err != nil || len(out.events) > 0 {
		return false, err
	}
	err = r.marks.append(ctx, mark{Done: seq, From: r.points.from()}, last)
	if errors.Is(err, errMarkOutdated) {
		return false, nil
	}
	if err != nil && !r.streamGone(ctx) {
		return false, err
	}
	// Rejections have no ID to deduplicate by, so only the receiver that wrote the mark counts them.
	for _, reject := range out.rejects {
		r.server.refuseSpan(reject.value)
	}
	return true, nil
}

// streamGone reports whether the span stream was deleted, so that no mark can be written to it.
func (r *spanReader) streamGone(ctx context.Context) bool {
	_, err := r.find(ctx)
	return errors.Is(err, exporter.ErrNoStream) || errors.Is(err, errOthers)
}

// publish stores events for at most markValidity, and removes those from out that JetStream has acknowledged.
func (r *spanReader) publish(ctx context.Context, out *output) error {
	if len(out.events) == 0 {
		return nil
	}
	// Compare wall clocks, because the monotonic clock stops while a machine is suspended.
	start, sent := time.Now().Round(0), 0
	never, err := r.server.store.put(ctx, func(yield func(*nats.Msg) bool) {
		for _, e := range out.events {
			if sent > 0 && time.Since(start) > markValidity {
				return
			}
			if sent++; !yield(e.value) {
				return
			}
		}
	})
	if err != nil {
		sent = acknowledged(err)
	}
	stored := 0
	for _, e := range out.events[:sent] {
		if slices.Contains(never, e.value) {
			out.rejects = append(out.rejects, caused[event.Reject]{e.seq, event.Reject{Reason: event.TooLarge}})
		} else {
			stored++
		}
	}
	r.server.taken.WithLabelValues("otlp").Add(float64(stored))
	out.events = out.events[sent:]
	return err
}

// withGrace returns a context that ends some time after its parent.
func withGrace(parent context.Context, grace time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(parent))
	stop := context.AfterFunc(parent, func() {
		pause(ctx, grace)
		cancel()
	})
	return ctx, func() {
		stop()
		cancel()
	}
}
