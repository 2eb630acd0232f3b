package why

import (
	"math"
	"time"
)

// The cycles with which a pattern can recur, in seconds.
const (
	day  = 24 * 60 * 60
	week = 7 * day
)

const (
	// A rise is usual if the same hours of earlier days account for at least mostlyUsual of it. It is also usual if they account for
	// partlyUsual of it and the evidence for the remainder (see excessScore) is below minUnusualScore.
	mostlyUsual, partlyUsual = 2.0 / 3, 0.25
	minUnusualScore          = 6.5
	// minPatternScore is the evidence required that the same hours of earlier days were worse than the other hours.
	minPatternScore = 2
	// maxUsualGrowth is the factor by which an attribute's share of the traffic can exceed its share in the same hours of earlier days
	// without counting as growth.
	maxUsualGrowth = 2
)

// Pattern is a rise in failures that recurs at the same local time, such as a service desk that closes every evening.
type Pattern struct {
	Values Attributes // as in Cause
	Since  time.Time
	Weekly bool  // the rise recurs every week rather than every day
	Now    Share // the matching cases since the rise
	Usual  Share // the matching cases in the same hours of earlier days or weeks
}

// pattern is a candidate whose rise recurs.
type pattern struct {
	candidate
	hourComparison
	since int64 // Unix nanoseconds
}

// clockHours is a period of local time that repeats with a cycle. All fields are in seconds.
type clockHours struct{ start, length, cycle int64 }

// occurrences returns how often the period contains the same time of the day or the week as the given local time.
func (h clockHours) occurrences(local uint32) int64 {
	n := h.length / h.cycle
	if offset := (int64(local) - h.start%h.cycle + h.cycle) % h.cycle; offset < h.length%h.cycle {
		n++
	}
	return n
}

// hourComparison compares the failures of a candidate in one period with its failures in the same hours of other days or weeks.
type hourComparison struct {
	clockHours
	now, usual Share
	excess     float64 // evidence that the period is worse than the same hours
	explained  float64 // how much of the rise above the other hours also occurs in the same hours; 0 if they are not clearly worse
}

func (h hourComparison) isUsual() bool {
	return h.explained >= mostlyUsual || h.cycle == day && h.explained >= partlyUsual && h.excess < minUnusualScore
}

// localTimes returns the local time of each case in seconds since 1970. Daily patterns follow the local clock across a change to or from
// daylight saving time.
func (s *sample) localTimes() []uint32 {
	if s.local == nil {
		s.local = make([]uint32, len(s.cases))
		for i := range s.cases {
			t := time.Unix(0, s.cases[i].at).In(s.zone)
			_, offset := t.Zone()
			s.local[i] = uint32(t.Unix() + int64(offset))
		}
	}
	return s.local
}

// compareHours compares s.cases[from:to] with the cases at the same local times in the rest of s.cases[:history].
func (s *sample) compareHours(c candidate, from, to, history int, cycle int64, keep func(*judgedCase) bool) (h hourComparison) {
	if from >= to {
		return h
	}
	local := s.localTimes()
	start := int64(local[from])
	h.clockHours = clockHours{start, max(0, int64(local[to-1])-start) + 1, cycle}
	type counts struct{ matching, all tally }
	var now, same, other counts
	add := func(sum *counts, i int, weight float64) {
		one := s.tallyOf(i)
		one = tally{one.all * weight, one.bad * weight}
		if sum.all = sum.all.plus(one); c.matches(&s.cases[i]) {
			sum.matching = sum.matching.plus(one)
		}
	}
	// A period that is longer than the cycle contains some hours more often than others, so the hours are weighted accordingly.
	most := float64((h.length + cycle - 1) / cycle)
	for i := range max(to, history) {
		in := &s.cases[i]
		if i >= history && i < from || !keep(in) {
			continue
		}
		shown, weight := &h.now, 1.0
		if from <= i && i < to {
			add(&now, i, 1)
		} else {
			shown, weight = &h.usual, float64(h.occurrences(local[i]))/most
			add(&same, i, weight)
			add(&other, i, 1-weight)
		}
		if weight > 0 && c.matches(in) {
			shown.add(in.bad)
		}
	}
	// Relate the candidate's failures to all traffic, so that both a higher failure rate and a larger share of the traffic count.
	failures := func(n counts) tally { return tally{n.all.all, n.matching.bad} }
	h.explained = explainedPart(failures(now), failures(same), failures(other))
	h.excess = excessScore(minOddsRatio, now.matching, same.matching, now.all, same.all)
	gotWorse := other.matching.all >= minCases && now.matching.odds() > minOddsRatio*other.matching.odds()
	if gotWorse && now.matching.all*same.all.all < maxUsualGrowth*same.matching.all*now.all.all {
		// The candidate's own failure rate rose, so its share of the traffic can explain only part of the rise.
		h.explained = max(min(h.explained, partlyUsual), explainedPart(now.matching, same.matching, other.matching))
		h.excess = excessScore(minOddsRatio, now.matching, same.matching, now.matching, same.matching)
	}
	if c.factors != nil { // The candidate is the best of many attributes.
		h.excess -= math.Log(float64(len(s.values)))
	}
	return h
}

// explainedPart returns how much of the rise in the failure rate from other to now is also present in same. It returns 0 unless same
// clearly differs from other.
func explainedPart(now, same, other tally) float64 {
	if now.rate() <= other.rate() || differenceScore(same, other) < minPatternScore {
		return 0
	}
	return (same.rate() - other.rate()) / (now.rate() - other.rate())
}

// findPattern reports whether the suspected cause c fails in s.cases[from:] about as it did in the same hours of earlier days or weeks.
func (s *sample) findPattern(c candidate, from int, keep func(*judgedCase) bool) (pattern, bool) {
	for _, cycle := range []int64{day, week} {
		if h := s.compareHours(c, from, len(s.cases), from, cycle, keep); h.isUsual() {
			return pattern{c, h, s.cases[from].at}, true
		}
	}
	return pattern{}, false
}

// skipUsualHours returns the index at which an incident began if it directly follows a daily pattern that began at the given index.
// For example, a holiday without human agents follows the night, in which the service desk is always closed. If there is no such
// incident, the result is the given index.
func (s *sample) skipUsualHours(c candidate, from int) int {
	const step = 30 * time.Minute
	excessFrom := func(i int) float64 { return s.compareHours(c, i, len(s.cases), from, day, keepAll).excess }
	start := time.Unix(0, s.cases[from].at)
	best, at := max(minUnusualScore, excessFrom(from)), from
	for t := start.Truncate(step).Add(step); t.Sub(start) < 24*time.Hour; t = t.Add(step) {
		i := s.index(t.UnixNano())
		if len(s.cases)-i < minCases {
			break
		}
		if excess := excessFrom(i); excess > best && s.compareHours(c, from, i, from, day, keepAll).isUsual() {
			best, at = excess, i
		}
	}
	return at
}

// without returns a copy of the sample without the cases that belong to the pattern, on any day.
func (s *sample) without(p pattern) *sample {
	rest := *s
	rest.cases, rest.weight, rest.local = make([]judgedCase, 0, len(s.cases)), make([]float64, 0, len(s.cases)), nil
	for i, local := range s.localTimes() {
		if p.occurrences(local) == 0 || !p.matches(&s.cases[i]) {
			rest.cases, rest.weight = append(rest.cases, s.cases[i]), append(rest.weight, s.weight[i])
		}
	}
	return &rest
}
