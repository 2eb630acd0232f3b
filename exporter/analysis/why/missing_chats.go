package why

import (
	"math"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/lookback"
	"github.com/bot-exporter/bot-exporter/exporter/report/calendar"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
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
	if best.Before.All > 0 || best.UsuallyClosed {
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
	count := func(spans ...timetext.TimeRange) []float64 {
		counts := make([]float64, len(c.Values))
		for _, span := range spans {
			for _, in := range s.during(span) {
				counts[0]++
				for _, id := range in.factors {
					counts[id]++
				}
			}
		}
		return counts
	}
	span := timetext.TimeRange{From: from.In(c.zone), To: until.In(c.zone)}
	var days [][]float64
	for _, same := range c.trafficBaseline(s, span) {
		parts := splitIntoDays(same)
		for i, part := range parts {
			parts[i] = c.replaceOutage(s, part, span)
		}
		days = append(days, count(parts...))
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
	a.UsuallyClosed = usual[0] == 0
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

// trafficBaseline returns the same hours of earlier days. Days off are compared with days off, once their weekday has been seen.
func (c *Cases) trafficBaseline(s *sample, span timetext.TimeRange) (periods []timetext.TimeRange) {
	hasSameWeekday := false
	var closed []timetext.TimeRange // the same weekdays without any chats
	for _, n := range lookback.BaselineDays(span) {
		same := lookback.DaysEarlier(span, n)
		switch {
		case !c.covers(same):
		case len(s.during(same)) > 0:
			periods = append(periods, same)
			hasSameWeekday = hasSameWeekday || n%week == 0
		case n%week == 0:
			closed = append(closed, same)
		}
	}
	// A day without any chats may be a gap in the data, unless it recurs each week with chats in between.
	if !hasSameWeekday && len(closed) > 1 && len(s.during(timetext.TimeRange{From: closed[1].To, To: closed[0].From})) > 0 {
		return closed
	}
	if len(periods) > 1 && periods[0].To.Equal(span.From) { // the loss may have begun in the adjacent period
		periods = periods[1:]
	}
	weekend := c.findWeekend(s, span.From)
	share := weekend.Share(span)
	if share == 0 || !hasSameWeekday {
		return periods
	}
	return slices.DeleteFunc(periods, func(p timetext.TimeRange) bool { return !calendar.SameKind(weekend.Share(p), share) })
}

func (s *sample) during(span timetext.TimeRange) []judgedCase {
	return s.cases[s.index(span.From.UnixNano()):s.index(span.To.UnixNano())]
}

func middle(span timetext.TimeRange) time.Time { return span.From.Add(span.Length() / 2) }

func splitIntoDays(span timetext.TimeRange) (parts []timetext.TimeRange) {
	for next := span.From.AddDate(0, 0, 1); next.Before(span.To); next = next.AddDate(0, 0, 1) {
		parts = append(parts, timetext.TimeRange{From: span.From, To: next})
		span.From = next
	}
	return append(parts, span)
}

// replaceOutage returns a part of the baseline, which is at most a day long, or the same hours of a similar day if the part had an outage.
// An outage has less than half the chats of both a typical day and the same day of another week, so a quiet weekend is not an outage.
func (c *Cases) replaceOutage(s *sample, part, examined timetext.TimeRange) timetext.TimeRange {
	const maxDistance = 4 * week
	size := func(span timetext.TimeRange) int { return len(s.during(span)) }
	bySize := func(a, b timetext.TimeRange) int { return size(a) - size(b) }
	days := []timetext.TimeRange{part}
	busiest := part // of the same weekday
	for n := -maxDistance; n <= maxDistance; n++ {
		other := lookback.DaysEarlier(part, n)
		if n == 0 || other.To.After(examined.To) || !c.covers(other) {
			continue
		}
		if n%week == 0 && size(other) > size(busiest) {
			busiest = other
		}
		if !other.To.After(examined.From) {
			days = append(days, other)
		}
	}
	slices.SortStableFunc(days, bySize)
	typical := days[2*len(days)/3] // ordinary even if an outage lasted for half of the time
	reference := slices.MinFunc([]timetext.TimeRange{typical, busiest}, bySize)
	isOutage := func(span timetext.TimeRange) bool {
		lost := Share{Bad: size(reference) - size(span), All: size(reference)}
		return isMissing(lost) && lost.Bad > size(span)
	}
	if !isOutage(part) {
		return part
	}
	var weekend calendar.Weekend // The default applies, because the outage itself could pass for days off.
	similar := slices.DeleteFunc(days, func(other timetext.TimeRange) bool {
		return isOutage(other) || weekend.Contains(middle(other)) != weekend.Contains(middle(part))
	})
	// Later days may already be part of the loss that is being examined.
	older := slices.DeleteFunc(slices.Clone(similar), func(other timetext.TimeRange) bool { return other.From.After(part.From) })
	switch {
	case len(older) > 0:
		return older[len(older)/2]
	case len(similar) > 0:
		return similar[len(similar)/2]
	}
	return reference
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
