package exporter

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// divergenceSearch finds the point at which the stream stops matching the messages that the engine
// has applied.
type divergenceSearch struct {
	source  stream.Source
	at      stream.Position
	applied []stream.Applied // the applied messages that the history remembers, oldest first
	info    stream.Info      // the most recently fetched stream information
	common  stream.Applied   // the last applied message that is also in the stream
}

// lost returns the number of messages that were applied after the common message.
func (d *divergenceSearch) lost() uint64 {
	newest := d.applied[len(d.applied)-1]
	return newest.Count - min(newest.Count, d.common.Count)
}

// comparison is the result of comparing an applied message with the stream's message at the same
// sequence number.
type comparison int

const (
	same comparison = iota
	different
	gone // the message was deleted or dropped by the stream's limits, so the comparison is inconclusive
)

// find sets d.common. The old and new histories share a prefix and differ after it, so a binary
// search finds the last remembered message that the stream still has.
func (d *divergenceSearch) find(ctx context.Context) error {
	lo, hi := -1, len(d.applied) // messages up to index lo match, and messages from index hi on differ
	missing := map[int]bool{}
	for {
		i, v, err := d.probe(ctx, lo, hi, missing)
		switch {
		case err != nil:
			return err
		case v == gone:
			return d.resolveGap(ctx, lo, hi)
		case v == same:
			lo = i
		default:
			hi = i
		}
	}
}

// probe compares the remembered message that is closest to the midpoint of lo and hi, skipping
// messages that are gone.
func (d *divergenceSearch) probe(ctx context.Context, lo, hi int, missing map[int]bool) (int, comparison, error) {
	middle := (lo + hi) / 2
	for step := range hi - lo {
		for _, i := range []int{middle - step, middle + step} {
			if i <= lo || i >= hi || missing[i] {
				continue
			}
			v, err := d.compare(ctx, d.applied[i])
			if err != nil || v != gone {
				return i, v, err
			}
			missing[i] = true
		}
	}
	return 0, gone, nil
}

// compareNewest compares the newest remembered message that the stream still has. It returns gone
// if there is no such message.
func (d *divergenceSearch) compareNewest(ctx context.Context) (stream.Applied, comparison, error) {
	for _, k := range slices.Backward(d.applied) {
		if k.Seq < d.info.First { // all older messages have been dropped too
			break
		}
		if v, err := d.compare(ctx, k); err != nil || v != gone {
			return k, v, err
		}
	}
	return stream.Applied{}, gone, nil
}

func (d *divergenceSearch) compare(ctx context.Context, k stream.Applied) (comparison, error) {
	m, err := d.next(ctx, k.Seq-1)
	switch {
	case err != nil:
		return 0, err
	case m != nil && m.Seq == k.Seq && k.Is(m):
		return same, nil
	case m != nil && m.Seq == k.Seq, k.Seq > d.info.Last:
		return different, nil
	}
	return gone, nil
}

// next returns the first message after seq.
func (d *divergenceSearch) next(ctx context.Context, seq uint64) (m *stream.Message, err error) {
	at := d.at
	at.Seq = seq
	m, d.info, err = d.source.Peek(ctx, at)
	return m, err
}

// resolveGap sets d.common, given the indexes of the last remembered message that matches and the
// first that differs. The history may have omitted messages between those two.
func (d *divergenceSearch) resolveGap(ctx context.Context, lo, hi int) error {
	if lo < 0 {
		return unrelatedStreamError{fmt.Errorf("the stream has none of the %d messages that the checkpoint can identify", len(d.applied))}
	}
	d.common = d.applied[lo]
	if hi == len(d.applied) || d.applied[hi].Count-d.common.Count == uint64(hi-lo) {
		return nil // the history omits nothing between lo and hi, and all those messages are gone
	}
	return d.bisectByTime(ctx, d.common, d.applied[hi])
}

// bisectByTime finds the last common message between lo and hi by comparing stored times. A message
// that was stored after the newest applied message must be new. If the broker's clock went
// backwards, a new message would look old, so bisectByTime returns an error when it detects that.
func (d *divergenceSearch) bisectByTime(ctx context.Context, lo, hi stream.Applied) error {
	newest := d.applied[len(d.applied)-1].Time
	clockError := func(m *stream.Message) error {
		return unrelatedStreamError{fmt.Errorf("between messages %d and %d the stored times go back, at message %d to %s", lo.Seq, hi.Seq, m.Seq,
			time.Unix(0, m.Time).UTC())}
	}
	m, err := d.next(ctx, hi.Seq-1)
	switch {
	case err != nil:
		return err
	case m != nil && m.Time <= newest:
		return clockError(m)
	}
	common, end := lo, hi.Seq // common is an old message; the message at end is new or was never stored
	for end-common.Seq > 1 {
		middle := common.Seq + (end-common.Seq)/2
		m, err := d.next(ctx, middle-1)
		switch {
		case err != nil:
			return err
		case m == nil || m.Seq >= end || m.Time > newest:
			end = middle
		case m.Time < common.Time:
			return clockError(m)
		default:
			common = stream.NewApplied(m, lo.Count+m.Seq-lo.Seq)
		}
	}
	d.common = common
	return nil
}
