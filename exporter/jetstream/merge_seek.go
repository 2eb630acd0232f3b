package jetstream

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// bounds says where the merged stream began and ended when it was measured.
type bounds struct {
	start, end cut
	history    stream.Cursor // says which times the streams cover
}

// cut is the position before the messages that were stored at a time or later. Its sequence number is the sum of the streams' numbers.
// The merger remembers its cuts, because callers pass only that number back.
type cut struct {
	stream.Applied
	time int64
}

// locate completes a position that has only a sequence number. A zero position is the start of the history.
func (m *merger) locate(ctx context.Context, at stream.Position) (stream.Position, error) {
	isSingle := !at.Created.IsZero() && !at.IsMerged()
	if isSingle || at.IsMerged() && at.Cursor != nil {
		return at, nil
	}
	located := stream.Position{Stream: m.opts.Stream, Created: stream.MergedCreated, Subjects: m.opts.Subjects, Applied: at.Applied}
	if at.Cursor != nil {
		return located, nil
	}
	if m.bounds == nil || m.isLive() {
		if err := m.measure(ctx); err != nil {
			return at, err
		}
	}
	if at.Seq == 0 {
		located.Applied = m.bounds.start.Applied
		return located, nil
	}
	i := slices.IndexFunc(m.cuts, func(c cut) bool { return c.Seq == at.Seq })
	if i < 0 {
		return at, fmt.Errorf("BUG: %d is no position in the streams %s", at.Seq, m.opts.Stream)
	}
	located.Applied = m.cuts[i].Applied
	return located, nil
}

// measure finds the bounds of the merged stream, and forgets the earlier cuts.
func (m *merger) measure(ctx context.Context) error {
	var ends []stream.Part
	for _, in := range m.inputs {
		in.subjects = m.opts.Subjects
		if err := in.surveyFrom(ctx, stream.Part{Joined: math.MaxUint64}); err != nil {
			return in.blame(err)
		}
		state := &in.leader.State
		ends = append(ends, stream.Part{
			Stream: in.opts.Stream, Created: in.leader.Created, Seq: max(in.end, max(state.FirstSeq, 1)-1), Joined: state.LastSeq,
		})
	}
	start, history, err := m.findHistory(ctx)
	if err != nil {
		return err
	}
	m.cuts = nil
	m.bounds = &bounds{history: history}
	m.bounds.end = m.addCut(math.MaxInt64, ends)
	if m.bounds.start, err = m.cutAt(ctx, start); err != nil {
		m.bounds = nil
		return err
	}
	m.bounds.start.Cursor.First = m.bounds.start.Seq + 1
	return nil
}

func (m *merger) cutAt(ctx context.Context, t int64) (cut, error) {
	var parts []stream.Part
	for i, in := range m.inputs {
		part, err := in.partAfter(ctx, t-1)
		if err != nil {
			return cut{}, in.blame(err)
		}
		part.Seq = min(part.Seq, m.bounds.end.Cursor.Parts[i].Seq)
		parts = append(parts, part)
	}
	return m.addCut(t, parts), nil
}

func (m *merger) addCut(t int64, parts []stream.Part) cut {
	c := cut{time: t}
	c.Cursor = m.bounds.history.Clone()
	c.Cursor.Parts = parts
	c.Cursor.First = m.bounds.start.Seq + 1
	for _, part := range parts {
		c.Seq += part.Seq
	}
	i, _ := slices.BinarySearchFunc(m.cuts, t, func(c cut, t int64) int { return cmp.Compare(c.time, t) })
	m.cuts = slices.Insert(m.cuts, i, c)
	return c
}

// passCuts moves the cursor past the cuts that precede a stored time, and returns how many sequence numbers that skips. A cut includes
// deleted and filtered messages that the cursor has yet to pass, so a later message could otherwise get a lower number than the cut.
func (m *merger) passCuts(cursor *stream.Cursor, stored int64) (skipped uint64) {
	for ; len(m.cutsDue) > 0 && m.cutsDue[0].time <= stored; m.cutsDue = m.cutsDue[1:] {
		for i, in := range m.inputs {
			to := m.cutsDue[0].Cursor.Parts[i].Seq
			if len(in.queue) > 0 {
				to = min(to, in.queue[0].Seq-1) // in case its stored times go back
			}
			part := &cursor.Parts[i]
			skipped += to - min(to, part.Seq)
			part.SkipTo(to)
		}
	}
	return skipped
}

// SeqBefore implements stream.Seeker. It disregards the messages that were stored after the last Check or Extent.
func (m *merger) SeqBefore(ctx context.Context, t time.Time) (uint64, error) {
	if m.bounds == nil {
		if err := m.measure(ctx); err != nil {
			return 0, err
		}
	}
	if !t.After(time.Unix(0, m.bounds.start.time)) {
		return m.bounds.start.Seq, nil
	}
	c, err := m.cutAt(ctx, t.UnixNano())
	return c.Seq, err
}

// Extent implements Reader.
func (m *merger) Extent(ctx context.Context) (stream.Extent, error) {
	if err := m.measure(ctx); err != nil {
		return stream.Extent{}, err
	}
	start := m.bounds.start
	end := m.bounds.end
	all := stream.Extent{Created: stream.MergedCreated, From: time.Unix(0, start.time), First: start.Seq + 1, Last: end.Seq}
	for i, in := range m.inputs {
		e, err := in.Extent(ctx)
		if err != nil {
			return all, in.blame(err)
		}
		all.Messages += min(e.Messages, end.Cursor.Parts[i].Seq-start.Cursor.Parts[i].Seq)
		all.Now = e.Now
		if e.To.After(all.To) {
			all.To = e.To
		}
	}
	return all, nil
}

// seqBeforeLast implements Reader.
func (m *merger) seqBeforeLast(ctx context.Context, info stream.Info, n uint64) (uint64, error) {
	switch {
	case n == 0:
		return m.bounds.end.Seq, nil
	case n >= info.Pending:
		return m.bounds.start.Seq, nil
	}
	var times []int64
	for _, in := range m.inputs {
		if err := in.readLast(ctx, n, 0, func(next stream.Message) { times = append(times, next.Time) }); err != nil {
			return 0, in.blame(err)
		}
	}
	if uint64(len(times)) < n {
		return m.bounds.start.Seq, nil
	}
	slices.Sort(times)
	return m.SeqBefore(ctx, time.Unix(0, times[uint64(len(times))-n]))
}
