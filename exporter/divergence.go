package exporter

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// divergence searches for the point where the stream departs from the messages applied.
type divergence struct {
	source  stream.Source
	at      stream.Position
	applied []stream.Applied // as far as they are known, oldest first
	info    stream.Info      // as last seen
	common  stream.Applied   // last message in both
}

// lost returns how many of the messages applied the stream no longer has.
func (d *divergence) lost() uint64 {
	newest := d.applied[len(d.applied)-1]
	return newest.Count - min(newest.Count, d.common.Count)
}

type verdict int

const (
	same verdict = iota
	different
	gone // deleted, or dropped by the stream's limits: proves nothing
)

// find sets common. Two histories share a beginning and differ from there on, so a binary search finds the last known
// message that the stream still has.
func (d *divergence) find(ctx context.Context) error {
	lo, hi := -1, len(d.applied) // same up to lo, different from hi on
	missing := map[int]bool{}
	for {
		i, v, err := d.probe(ctx, lo, hi, missing)
		switch {
		case err != nil:
			return err
		case v == gone:
			return d.settle(ctx, lo, hi)
		case v == same:
			lo = i
		default:
			hi = i
		}
	}
}

// probe compares the known message nearest to the middle between lo and hi that is not gone.
func (d *divergence) probe(ctx context.Context, lo, hi int, missing map[int]bool) (int, verdict, error) {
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

// newest compares the newest known message that the stream still has; the verdict is gone if there is none.
func (d *divergence) newest(ctx context.Context) (stream.Applied, verdict, error) {
	for _, k := range slices.Backward(d.applied) {
		if k.Seq < d.info.First { // and so are older ones
			break
		}
		if v, err := d.compare(ctx, k); err != nil || v != gone {
			return k, v, err
		}
	}
	return stream.Applied{}, gone, nil
}

func (d *divergence) compare(ctx context.Context, k stream.Applied) (verdict, error) {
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

// next returns the first message after a sequence.
func (d *divergence) next(ctx context.Context, seq uint64) (m *stream.Message, err error) {
	at := d.at
	at.Seq = seq
	m, d.info, err = d.source.Ahead(ctx, at)
	return m, err
}

// settle handles the messages between the last known one that is the same and the first that differs.
func (d *divergence) settle(ctx context.Context, lo, hi int) error {
	if lo < 0 {
		return unrelated{fmt.Errorf("the stream has none of the %d messages that the checkpoint can identify", len(d.applied))}
	}
	d.common = d.applied[lo]
	if hi == len(d.applied) || d.applied[hi].Count-d.common.Count == uint64(hi-lo) {
		return nil // everything applied in between is gone
	}
	return d.narrow(ctx, d.common, d.applied[hi])
}

// narrow finds the last common message between two known ones by stored time: anything stored later than every message
// applied is new. If the broker's clock went back, a new message would look old; where that can be seen, it is an error.
func (d *divergence) narrow(ctx context.Context, lo, hi stream.Applied) error {
	newest := d.applied[len(d.applied)-1].Time
	back := func(m *stream.Message) error {
		return unrelated{fmt.Errorf("between messages %d and %d the stored times go back, at message %d to %s", lo.Seq, hi.Seq, m.Seq,
			time.Unix(0, m.Time).UTC())}
	}
	m, err := d.next(ctx, hi.Seq-1)
	switch {
	case err != nil:
		return err
	case m != nil && m.Time <= newest:
		return back(m)
	}
	common, end := lo, hi.Seq // common is old; the message at end is new or was never stored
	for end-common.Seq > 1 {
		middle := common.Seq + (end-common.Seq)/2
		m, err := d.next(ctx, middle-1)
		switch {
		case err != nil:
			return err
		case m == nil || m.Seq >= end || m.Time > newest:
			end = middle
		case m.Time < common.Time:
			return back(m)
		default:
			common = stream.NewApplied(m, lo.Count+m.Seq-lo.Seq)
		}
	}
	d.common = common
	return nil
}
