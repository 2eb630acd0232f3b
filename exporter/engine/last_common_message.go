package engine

import (
	"context"
	"errors"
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
	applied []stream.Applied // the engine's sample of the applied messages, oldest first
	info    stream.Info      // the most recently fetched stream information
	common  stream.Applied   // the last applied message that is also in the stream
}

// lost returns how many applied messages the stream has lost. These are the messages that were
// applied after the last message that is still in the stream (d.common).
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

// find looks for the last applied message that is still unchanged in the stream, and stores it in
// d.common. It can use a binary search, because all applied messages match the stream up to some
// point, and none match after that point.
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

// reaches reports whether the stream matches the applied messages at least up to k. If it does,
// d.common is the last message that matches.
func (d *divergenceSearch) reaches(ctx context.Context, k stream.Applied) (bool, error) {
	err := d.find(ctx)
	if errors.As(err, new(unrelatedStreamError)) {
		return false, nil
	}
	return err == nil && d.common.Count >= k.Count, err
}

// probe performs one step of the binary search. It compares the message in the middle of
// d.applied[lo+1:hi] with the stream, and returns its index and the result. If that message has
// been deleted from the stream, probe tries the nearest neighbors instead.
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

// compareNewest finds the newest message in d.applied that has not been deleted from the stream,
// and compares it with the stream's message at the same sequence number. If the stream has deleted
// all of them, the comparison result is "gone".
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

// resolveGap finishes the binary search and sets d.common. d.applied[lo] is the last message known
// to match the stream, and d.applied[hi] is the first message known to differ. Because d.applied is
// only a sample, the last matching message may lie between the two.
func (d *divergenceSearch) resolveGap(ctx context.Context, lo, hi int) error {
	if lo < 0 {
		return unrelatedStreamError{fmt.Errorf("the stream contains none of the messages recorded in the checkpoint (%d checked)",
			len(d.applied))}
	}
	d.common = d.applied[lo]
	if hi == len(d.applied) || d.applied[hi].Count-d.common.Count == uint64(hi-lo) {
		return nil // every message between lo and hi was sampled and has been deleted, so none is left to search
	}
	return d.bisectByTime(ctx, d.common, d.applied[hi])
}

// bisectByTime finds the last applied message that is still in the stream, somewhere between the
// messages lo and hi. The engine has no record of the messages in that range, so the search uses
// their stored times. A message that was stored later than the newest applied message must be new.
// This rule fails if the broker's clock went backwards, so bisectByTime returns an error when it
// detects that.
func (d *divergenceSearch) bisectByTime(ctx context.Context, lo, hi stream.Applied) error {
	newest := d.applied[len(d.applied)-1].Time
	clockError := func(m *stream.Message) error {
		return unrelatedStreamError{fmt.Errorf("the NATS server's clock went backwards between messages %d and %d (message %d was stored at %s)",
			lo.Seq, hi.Seq, m.Seq,
			time.Unix(0, m.Time).UTC())}
	}
	m, err := d.next(ctx, hi.Seq-1)
	switch {
	case err != nil:
		return err
	case m != nil && m.Time <= newest:
		return clockError(m)
	}
	// Binary search over sequence numbers. The lower bound, "common", is always a message that was
	// applied. The upper bound, "end", is always a sequence number whose message was not applied or
	// does not exist.
	common := lo
	end := hi.Seq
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
