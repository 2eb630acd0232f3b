package why

import (
	"math"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/lookback"
	"github.com/bot-exporter/bot-exporter/exporter/timetext"
)

const (
	minMissingShare    = 0.15 // of the expected chats
	minMissingEvidence = 3    // standard errors
)

// trafficWindows are the times before the end of the period at which a fall in traffic may have begun.
var trafficWindows = []time.Duration{15 * time.Minute, time.Hour, 3 * time.Hour, 12 * time.Hour, 24 * time.Hour, 72 * time.Hour}

// explainTraffic compares the number of chats with the same hours of earlier days. The cases of the answer are the chats that
// those days lead one to expect, and the bad cases are the chats that are missing.
func (c *Cases) explainTraffic(from, until time.Time) Answer {
	var best Answer
	if !from.IsZero() {
		best = c.compareTraffic(from, until)
	}
	if best.Before.All > 0 {
		return best
	}
	// Even if the start is given, only the latest hours of the earlier days may have been read.
	for _, window := range trafficWindows {
		if until.Add(-window).Before(from) {
			break
		}
		a := c.compareTraffic(until.Add(-window), until)
		if best.Before.All == 0 || missingEvidence(a.Now) > missingEvidence(best.Now) {
			best = a
		}
	}
	return best
}

func missingEvidence(s Share) float64 { return float64(s.Bad) / math.Sqrt(2*float64(max(1, s.All))) }

func isMissing(s Share) bool {
	return missingEvidence(s) >= minMissingEvidence && s.Percent() >= 100*minMissingShare
}

func (c *Cases) compareTraffic(from, until time.Time) Answer {
	s := newSample(c.judgedCases(until.UnixNano()), c.Values)
	// count returns the number of chats with each attribute. The element for the ID 0 counts all chats.
	count := func(span timetext.TimeRange) []float64 {
		counts := make([]float64, len(c.Values))
		for _, in := range s.cases[s.index(span.From.UnixNano()):s.index(span.To.UnixNano())] {
			counts[0]++
			for _, id := range in.factors {
				counts[id]++
			}
		}
		return counts
	}
	span := timetext.TimeRange{From: from.In(c.zone), To: until.In(c.zone)}
	var days [][]float64
	for _, n := range lookback.BaselineDays(span) {
		same := lookback.DaysEarlier(span, n)
		if counts := count(same); c.covers(same) && counts[0] > 0 { // a day without any chats may be a gap in the data
			days = append(days, counts)
		}
	}
	a := Answer{Question: c.question, Since: from, Until: until, Rejections: c.rejections.rise(c.set, until)}
	if days == nil {
		a.Now.All = len(s.cases)
		a.Overall = a.Now
		return a
	}
	slices.SortFunc(days, func(a, b []float64) int { return int(a[0] - b[0]) })
	now := count(span)
	usual := days[(len(days)-1)/2]
	missing := func(id int) Share { return Share{Bad: int(max(0, usual[id]-now[id])), All: int(usual[id])} }
	a.Now = missing(0)
	a.Before = Share{All: int(usual[0])}
	a.Overall = a.Now.Plus(a.Before)
	cause := Cause{Share: a.Now, Before: a.Before}
	for id := 1; id < len(c.Values); id++ {
		group := missing(id)
		rest := Share{Bad: a.Now.Bad - group.Bad, All: a.Now.All - group.All}
		if isMissing(group) && !isMissing(rest) && group.clearlyWorseThan(cause.Share) {
			cause = Cause{Values: Attributes{c.Values[id]}, Share: group, Before: Share{All: group.All}}
		}
	}
	if isMissing(cause.Share) {
		a.Causes = []Cause{cause}
	}
	return a
}

// covers reports whether the events of a span have been read. The span may start an hour before the first chat, because a
// quiet night may have no chats.
func (c *Cases) covers(span timetext.TimeRange) bool {
	if len(c.judged) == 0 || span.From.Add(time.Hour).UnixNano() < c.judged[0].at {
		return false
	}
	return c.Periods == nil || slices.ContainsFunc(c.Periods, func(p timetext.TimeRange) bool {
		return periodCovers(p, span.From, span.To)
	})
}
