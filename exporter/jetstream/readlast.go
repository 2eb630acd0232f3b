package jetstream

import (
	"context"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// ReadLast calls f with the last messages of a stream, at most n of them, and then for so long with those that come. It is for
// people who look at events: it keeps no position and leaves nothing behind. While it follows the stream, it retries after errors, and
// fails only if the stream is still unavailable at the end.
func ReadLast(ctx context.Context, nc *nats.Conn, o Options, n uint64, follow time.Duration, f func(stream.Message)) error {
	s, err := NewSource(nc, o)
	if err != nil {
		return err
	}
	defer s.Close() //nolint:errcheck // the server deletes the consumer later
	info, err := s.Check(ctx, stream.Position{})
	if err != nil {
		return err
	}
	at := stream.Position{Applied: stream.Applied{Seq: info.Last - min(info.Last, n)}}
	if info, err = s.Open(ctx, at); err != nil {
		return err
	}
	left := info.Pending
	next := func(limit time.Duration) (over bool, err error) {
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		b, err := s.Next(ctx)
		for _, m := range b.Messages {
			if at.Seq = m.Seq; !m.Skip {
				f(m)
			}
		}
		left = b.Pending
		return ctx.Err() != nil, err
	}
	for over := false; left > 0 && !over; { // or somebody has deleted the rest
		if over, err = next(s.timing.silence()); err != nil && !over {
			return err
		}
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	var broken error // why the stream could not be opened again
	for end := time.Now().Add(follow); time.Now().Before(end) && ctx.Err() == nil; {
		if broken != nil {
			select {
			case <-ctx.Done():
				return broken
			case <-time.After(s.timing.poll()):
			}
		} else if over, err := next(time.Until(end)); err == nil || over {
			continue
		}
		_, broken = s.Open(ctx, at)
	}
	return broken
}
