package jetstream

import (
	"context"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// ReadLast calls f for the last n messages on the subjects in o. Ticks are passed to f too, but do not count
// toward n. It then keeps calling f for new messages, like tail -f, for the duration given by the
// follow argument. During that time it retries after errors, and fails only if the stream is still
// unavailable at the end.
//
// ReadLast is meant for interactive inspection, so it saves no position and leaves no consumer
// behind.
func ReadLast(ctx context.Context, nc *nats.Conn, o Options, n uint64, follow time.Duration, f func(stream.Message)) error {
	r, err := NewReader(ctx, nc, o)
	if err != nil {
		return err
	}
	return readLast(ctx, r, defaultTiming, n, follow, f)
}

func (s *Source) readLast(ctx context.Context, n uint64, follow time.Duration, f func(stream.Message)) error {
	return readLast(ctx, s, s.timing, n, follow, f)
}

func readLast(ctx context.Context, s Reader, t timing, n uint64, follow time.Duration, f func(stream.Message)) error {
	defer s.Close() //nolint:errcheck // the server deletes the consumer later
	info, err := s.Check(ctx, stream.Position{})
	if err != nil {
		return err
	}
	var at stream.Position
	if at.Seq, err = s.seqBeforeLast(ctx, info, n); err != nil {
		return err
	}
	if info, err = s.Open(ctx, at); err != nil {
		return err
	}
	left := info.Pending
	next := func(limit time.Duration) (timedOut bool, err error) {
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		b, err := s.Next(ctx)
		for _, m := range b.Messages {
			at.Seq = m.Seq
			at.Cursor = m.Cursor
			if !m.Skip {
				f(m)
			}
		}
		left = b.Pending
		return ctx.Err() != nil, err
	}
	for timedOut := false; left > 0 && !timedOut; { // a timeout means that the remaining messages were deleted
		timedOut, err = next(t.silence())
		if err != nil && !timedOut {
			return err
		}
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	var openErr error // error from the last attempt to reopen the stream
	for end := time.Now().Add(follow); time.Now().Before(end) && ctx.Err() == nil; {
		if openErr != nil {
			select {
			case <-ctx.Done():
				return openErr
			case <-time.After(t.poll()):
			}
		} else if timedOut, err := next(time.Until(end)); err == nil || timedOut {
			continue
		}
		_, openErr = s.Open(ctx, at)
	}
	return openErr
}
