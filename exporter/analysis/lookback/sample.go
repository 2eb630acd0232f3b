package lookback

import (
	"context"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

const (
	// minLeadIn is how long before a period reading starts, so that the chats that end in the period
	// are known from their first event. Few chats last longer.
	minLeadIn = 30 * time.Minute
	// minTail is how long after a period reading continues, for the events that complete a turn.
	minTail = 5 * time.Minute
	// minWidth is the shortest period that is worth its lead-in and tail. It is read even if that
	// exceeds the budget.
	minWidth = 15 * time.Minute
	// maxTrials limits the search for the longest periods, because each trial queries the server.
	maxTrials = 8
	// The search aims to use targetUse of the budget, and accepts a sample that uses at least minUse.
	minUse, targetUse = 0.85, 0.93
	// maxGrowth limits the factor by which the periods grow from one trial to the next.
	maxGrowth = 8
	// typicalPeriods is the number of periods that the first trial divides the budget by.
	typicalPeriods = 5
)

// Index finds positions in a stream.
type Index interface {
	SeqBefore(ctx context.Context, t time.Time) (uint64, error)
}

// Request describes an investigation of a problem.
type Request struct {
	From, To    time.Time      // when the problem began and up to when to analyze it; either may be zero
	IdleTimeout time.Duration  // how long a chat must be idle before its outcome is known
	Budget      uint64         // roughly how many messages may be read
	Zone        *time.Location // defines "the same hours" of another day
}

// Sample is the part of a stream that an investigation uses.
type Sample struct {
	// Periods are the times to analyze, in ascending order. A zero To is the end of the stream.
	Periods []timetext.TimeRange
	// Ranges are the times to read. They add a lead-in and a tail to the Periods, because a chat that
	// is cut off would look as if it had been abandoned.
	Ranges   []timetext.TimeRange
	Messages uint64 // estimated number of messages in the Ranges
}

// Choose returns the sample for an investigation, which is empty if the whole stream fits the budget.
//
// The sample consists of the latest hours up to r.To, and the same hours on three earlier days. If
// r.From is set, it also has the hours around r.From, and all the time since r.From if that takes at
// most half of the budget. The periods are as long as the budget allows.
func Choose(ctx context.Context, index Index, extent stream.Extent, r Request) (Sample, error) {
	if extent.Messages <= r.Budget {
		return Sample{}, nil
	}
	c := chooser{Request: r, index: index, extent: extent, seqs: map[int64]uint64{}}
	if c.To.IsZero() || c.To.After(extent.To) {
		c.To = extent.To
	}
	c.From = earlier(c.From, c.To).In(r.Zone)
	c.To = c.To.In(r.Zone)
	all, err := c.sampleOf(ctx, timetext.TimeRange{From: extent.From, To: c.To})
	if err != nil || all.Messages <= r.Budget {
		return all, err
	}
	if !c.From.IsZero() {
		asked, err := c.sampleOf(ctx, timetext.TimeRange{From: c.From, To: c.To})
		if err != nil {
			return Sample{}, err
		}
		c.whole = asked.Messages <= r.Budget/2
	}
	affordable := float64(c.To.Sub(extent.From)) * float64(r.Budget) / float64(all.Messages)
	return c.widest(ctx, time.Duration(affordable/typicalPeriods))
}

type chooser struct {
	Request
	index  Index
	extent stream.Extent
	whole  bool             // all the time from From to To is analyzed
	seqs   map[int64]uint64 // cache of index.SeqBefore, keyed by Unix nanoseconds
}

// widest searches for the longest periods that fit the budget, starting from an estimate of their length.
func (c *chooser) widest(ctx context.Context, width time.Duration) (best Sample, err error) {
	fits := time.Duration(0)
	tooWide := c.To.Sub(c.extent.From)
	for range maxTrials {
		width = max(width.Truncate(time.Minute), minWidth)
		s, err := c.sampleOf(ctx, c.periods(width)...)
		if err != nil {
			return Sample{}, err
		}
		used := float64(s.Messages) / float64(c.Budget)
		switch {
		case used >= minUse && used <= 1, used > 1 && width == minWidth:
			return s, nil
		case used > 1:
			tooWide = width
		default:
			fits = width
			best = s
		}
		// Assume even traffic, but bisect if an earlier trial contradicts that.
		width = time.Duration(float64(width) * min(maxGrowth, targetUse/used))
		if width <= fits || width >= tooWide {
			width = (fits + tooWide) / 2
		}
	}
	if fits == 0 {
		return c.sampleOf(ctx, c.periods(minWidth)...)
	}
	return best, nil
}

// periods returns the times to analyze if the basic period has the given length.
func (c *chooser) periods(width time.Duration) []timetext.TimeRange {
	latest := timetext.TimeRange{From: c.To.Add(-width), To: c.To}
	if c.From.IsZero() {
		return c.withEarlierDays(latest, 0)
	}
	onset := timetext.TimeRange{From: c.From, To: earlier(c.From.Add(width), c.To)}
	periods := append(c.withEarlierDays(onset, 0), timetext.TimeRange{From: c.From.Add(-width), To: c.From})
	latest.From = later(latest.From, c.From)
	if latest.From.After(onset.From) {
		periods = append(periods, c.withEarlierDays(latest, int(c.To.Sub(c.From)/day))...)
	}
	if c.whole {
		periods = append(periods, timetext.TimeRange{From: c.From, To: c.To})
	}
	return periods
}

// withEarlierDays returns a period and the same hours on three earlier days, after skipping some
// days. The third day is a week earlier, or as early as the stream allows, so that a problem that
// has lasted for days still has a healthy baseline.
func (c *chooser) withEarlierDays(r timetext.TimeRange, skip int) []timetext.TimeRange {
	oldest := min(max(int(r.From.Sub(c.extent.From)/day), skip+3), (skip/7+1)*7)
	periods := []timetext.TimeRange{r}
	for _, days := range []int{skip + 1, skip + 2, oldest} {
		periods = append(periods, DaysEarlier(r, days))
	}
	return periods
}

// sampleOf returns the sample that has the given periods, as far as the stream covers them.
func (c *chooser) sampleOf(ctx context.Context, periods ...timetext.TimeRange) (Sample, error) {
	periods = slices.Clone(periods)
	for i := range periods {
		periods[i].From = later(periods[i].From, c.extent.From)
	}
	periods = Merge(periods)
	if len(periods) == 0 { // The request is outside the stream, or has no length.
		periods = []timetext.TimeRange{{From: c.To, To: c.To}}
	}
	s := Sample{Periods: periods}
	s.Ranges = Pad(periods, max(minLeadIn, c.IdleTimeout), max(minTail, c.IdleTimeout+time.Minute), c.extent.To)
	if last := &periods[len(periods)-1]; last.To.Equal(c.extent.To) {
		last.To = time.Time{}
	}
	var seqs uint64
	for _, r := range s.Ranges {
		after, err := c.seqBefore(ctx, r.From)
		if err != nil {
			return Sample{}, err
		}
		last, err := c.seqBefore(ctx, r.To)
		if err != nil {
			return Sample{}, err
		}
		seqs += last - min(after, last)
	}
	// Deleted messages and those outside the subject filter are assumed to be spread evenly.
	s.Messages = uint64(float64(seqs) * float64(c.extent.Messages) / float64(c.extent.Last-c.extent.First+1))
	return s, nil
}

func (c *chooser) seqBefore(ctx context.Context, t time.Time) (seq uint64, err error) {
	if t.IsZero() {
		return c.extent.Last, nil
	}
	seq, known := c.seqs[t.UnixNano()]
	if !known {
		seq, err = c.index.SeqBefore(ctx, t)
		c.seqs[t.UnixNano()] = seq
	}
	return seq, err
}

// Gaps returns the times between the Periods.
func (s Sample) Gaps() (gaps []timetext.TimeRange) {
	for i := 1; i < len(s.Periods); i++ {
		gaps = append(gaps, timetext.TimeRange{From: s.Periods[i-1].To, To: s.Periods[i].From})
	}
	return gaps
}
