package jetstream

import (
	"context"
	"errors"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// seqBeforeLast returns the sequence number after which the last n messages of the stream follow, not
// counting ticks. After a quiet night, the last messages would otherwise be nothing but ticks.
func (s *Source) seqBeforeLast(ctx context.Context, info stream.Info, n uint64) (uint64, error) {
	stored := info.Last - min(info.Last, max(info.First, 1)-1)
	if n == 0 || n >= stored {
		return info.Last - min(info.Last, n), nil
	}
	for window := n; ; window = min(4*window, stored) {
		ticks, err := s.ticksAfter(ctx, info.Last-window, info.Last)
		if err != nil {
			return 0, err
		}
		if window < stored && window < n+uint64(len(ticks)) {
			continue
		}
		before := info.Last - n
		for _, seq := range slices.Backward(ticks) {
			if seq > before && before > 0 {
				before--
			}
		}
		return before, nil
	}
}

// ticksAfter returns the sequence numbers of the ticks that follow the message after, up to the
// message last.
func (s *Source) ticksAfter(ctx context.Context, after, last uint64) (ticks []uint64, err error) {
	info, err := s.Open(ctx, stream.Position{Applied: stream.Applied{Seq: after}})
	if err != nil {
		return nil, err
	}
	for left := info.Pending; left > 0; {
		batchCtx, cancel := context.WithTimeout(ctx, s.timing.silence())
		b, err := s.Next(batchCtx)
		cancel()
		if errors.Is(err, context.DeadlineExceeded) {
			return ticks, ctx.Err() // the remaining messages were deleted
		}
		if err != nil {
			return nil, err
		}
		for _, m := range b.Messages {
			if m.Seq > last {
				return ticks, nil
			}
			if _, isTick := m.Header[event.TickHeader]; isTick && len(m.Data) == 0 {
				ticks = append(ticks, m.Seq)
			}
		}
		left = b.Pending
	}
	return ticks, nil
}
