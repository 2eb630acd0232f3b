package stream

import "context"

// IsCounted reports whether the source reads the stream that was counted up to the position, and has all of its counted messages that
// it has not deleted. No counted message was stored after the time newest. The creation times may differ, because they change when a
// stream is restored, and when some versions of NATS restart.
func IsCounted(ctx context.Context, source Source, at Position, newest int64) (bool, Info, error) {
	var info Info
	var err error
	after := func(seq uint64) (m *Message) {
		if err == nil {
			m, info, err = source.Peek(ctx, Position{Stream: at.Stream, Subjects: at.Subjects, Applied: Applied{Seq: seq}})
		}
		return m
	}
	last := after(at.Seq - min(at.Seq, 1))
	switch {
	case info.First > at.Seq+1 || info.Last < at.Seq:
		return false, info, err
	case last != nil && last.Seq == at.Seq && at.Time != 0:
		return at.Is(last), info, nil
	}

	// Without the last counted message, the position must divide the stream where the time newest does.
	first := after(0)
	next := after(at.Seq)
	beginsBefore := info.First == at.Seq+1 || first != nil && first.Seq <= at.Seq && first.Time <= newest
	if at.Seq == 0 {
		beginsBefore = beginsBefore && info.Created.UnixNano() <= newest
	}
	continuesAfter := next == nil || next.Time > newest
	return err == nil && beginsBefore && continuesAfter, info, err
}
