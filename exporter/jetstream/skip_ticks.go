package jetstream

import (
	"context"
	"errors"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// seqBeforeLast returns the sequence number after which the last n wanted messages of the stream follow. The last messages of the
// whole stream may be nothing but ticks after a quiet night, or may belong to other applications.
func (s *Source) seqBeforeLast(ctx context.Context, info stream.Info, n uint64) (uint64, error) {
	stored := info.Last - min(info.Last, max(info.First, 1)-1)
	if n == 0 || n >= stored {
		return info.Last - min(info.Last, n), nil
	}
	for window := n; ; window = min(4*window, stored) {
		wanted, err := s.lastWanted(ctx, info.Last-window, info.Last, n)
		switch {
		case err != nil:
			return 0, err
		case uint64(len(wanted)) == n:
			return wanted[0] - 1, nil
		case window == stored:
			return info.Last - stored, nil
		}
	}
}

// lastWanted returns the sequence numbers of the last n messages that match the subjects and are not ticks. It considers the messages
// that follow the message after, up to the message last.
func (s *Source) lastWanted(ctx context.Context, after, last, n uint64) (wanted []uint64, err error) {
	info, err := s.Open(ctx, stream.Position{Applied: stream.Applied{Seq: after}})
	if err != nil {
		return nil, err
	}
	for left := info.Pending; left > 0; {
		batchCtx, cancel := context.WithTimeout(ctx, s.timing.silence())
		b, err := s.Next(batchCtx)
		cancel()
		if errors.Is(err, context.DeadlineExceeded) {
			return wanted, ctx.Err() // the remaining messages were deleted
		}
		if err != nil {
			return nil, err
		}
		for _, m := range b.Messages {
			if m.Seq > last {
				return wanted, nil
			}
			isTick := len(m.Header[event.TickHeader]) > 0 && len(m.Data) == 0
			if !isTick && !m.Skip {
				wanted = append(wanted, m.Seq)
			}
			if uint64(len(wanted)) > n {
				wanted = wanted[1:]
			}
		}
		left = b.Pending
	}
	return wanted, nil
}
