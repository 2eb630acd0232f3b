package why

import (
	"math"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/lookback"
	"github.com/bot-exporter/bot-exporter/exporter/report/calendar"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// The cycles with which a pattern can recur, in days.
const (
	day  = 1
	week = 7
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
}

// hourComparison compares the failures of a candidate in one period with its failures in the same hours of other days or weeks.
type hourComparison struct {
	period     timetext.TimeRange // from the first case to the last case
	cycle      int
	now, usual Share
	excess     float64 // evidence that the period is worse than the same hours
	explained  float64 // how much of the rise above the other hours also occurs in the same hours; 0 if they are not clearly worse
}

func (h hourComparison) isUsual() bool {
	if h.explained >= mostlyUsual {
		return true
	}
	return h.cycle == day && h.explained >= partlyUsual && h.excess < minUnusualScore
}

func (s *sample) timeOf(i int) time.Time { return time.Unix(0, s.cases[i].at).In(s.zone) }

// occurrences returns, for each case, how often the period contains the same time of the day or the week.
func (s *sample) occurrences(period timetext.TimeRange, cycle int) []int16 {
	// The repetitions of a long period overlap, so mark only where each starts and ends, and then take the running sum.
	counts := make([]int16, len(s.cases)+1)
	laterDays := int(s.timeOf(len(s.cases)-1).Sub(period.From).Hours()/24) + 1
	for n := -laterDays / cycle; ; n++ {
		same := lookback.DaysEarlier(period, n*cycle)
		if same.To.Before(s.timeOf(0)) {
			break
		}
		counts[s.index(same.From.UnixNano())]++
		counts[s.index(same.To.UnixNano()+1)]--
	}
	for i := range s.cases {
		counts[i+1] += counts[i]
	}
	return counts[:len(s.cases)]
}

// compareHours compares s.cases[from:to] with the cases at the same local times in the rest of s.cases[:history].
func (s *sample) compareHours(c candidate, from, to, history, cycle int, keep func(*judgedCase) bool) (h hourComparison) {
	if from >= to {
		return h
	}
	h.period = timetext.TimeRange{From: s.timeOf(from), To: s.timeOf(to - 1)}
	h.cycle = cycle
	occurrences := s.occurrences(h.period, cycle)
	type counts struct{ matching, all tally }
	var now, same, other counts
	add := func(sum *counts, one tally, weight float64, matches bool) {
		one = tally{one.all * weight, one.bad * weight}
		sum.all = sum.all.plus(one)
		if matches {
			sum.matching = sum.matching.plus(one)
		}
	}
	// A period that is longer than the cycle contains some hours more often than others, so the hours are weighted accordingly.
	most := float64(slices.Max(occurrences))
	for i := range max(to, history) {
		in := &s.cases[i]
		inGap := i >= history && i < from
		if inGap || !keep(in) {
			continue
		}
		one := s.tallyOf(i)
		matches := c.matches(in)
		shown := &h.now
		weight := 1.0
		if from <= i && i < to {
			add(&now, one, 1, matches)
		} else {
			shown = &h.usual
			weight = float64(occurrences[i]) / most
			add(&same, one, weight, matches)
			add(&other, one, 1-weight, matches)
		}
		if weight > 0 && matches {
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
	if cycle == week && s.weekend.HadHoliday(s.timeOf((from+to)/2)) {
		h.explained = 0
	}
	if cycle == week && s.alwaysOpen {
		limit := s.weeklyLimit(from, to)
		if now.all.odds() > limit*other.all.odds() || gotWorse && now.matching.odds() > limit*other.matching.odds() {
			h.explained = 0
		}
	}
	if c.factors != nil { // The candidate is the best of many attributes.
		h.excess -= math.Log(float64(len(s.values)))
	}
	return h
}

// weeklyLimit returns the highest odds ratio that a weekly pattern in s.cases[from:to] can have.
func (s *sample) weeklyLimit(from, to int) float64 {
	onWeekend := 0
	for i := from; i < to; i++ {
		if s.weekend.Contains(s.timeOf(i)) {
			onWeekend++
		}
	}
	return calendar.MaxFactor(2*onWeekend > to-from)
}

// findWeekend returns the days off that the cases before a time show.
func (c *Cases) findWeekend(s *sample, until time.Time) calendar.Weekend {
	if len(s.cases) == 0 {
		return calendar.Weekend{}
	}
	read := slices.Clone(c.Periods)
	if read == nil {
		read = []timetext.TimeRange{{From: s.timeOf(0).Add(-time.Hour)}} // A quiet night may have no cases.
	}
	for i, r := range read {
		if r.To.IsZero() || r.To.After(until) {
			r.To = until
		}
		read[i] = timetext.TimeRange{From: r.From.In(c.zone), To: r.To.In(c.zone)}
	}
	var days []calendar.Day
	for _, hours := range lookback.ComparableDays(read) {
		_, cases := s.count(s.index(hours.From.UnixNano()), s.index(hours.To.UnixNano()), nil)
		days = append(days, calendar.Day{Weekday: hours.From.Weekday(), Traffic: cases.all, FailureRate: cases.bad / max(1, cases.all)})
	}
	lastDay := timetext.TimeRange{From: until.In(c.zone).AddDate(0, 0, -1), To: until.In(c.zone)}
	return lookback.WithoutHolidays(calendar.FindWeekend(days), lastDay, func(hours timetext.TimeRange) (float64, bool) {
		_, cases := s.count(s.index(hours.From.UnixNano()), s.index(hours.To.UnixNano()), nil)
		return cases.all, c.covers(hours)
	})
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
	for _, cycle := range []int{day, week} {
		if h := s.compareHours(c, from, len(s.cases), from, cycle, keep); h.isUsual() {
			return pattern{c, h}, true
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
	best := max(minUnusualScore, excessFrom(from))
	at := from
	for t := start.Truncate(step).Add(step); t.Sub(start) < 24*time.Hour; t = t.Add(step) {
		i := s.index(t.UnixNano())
		if len(s.cases)-i < minCases {
			break
		}
		if excess := excessFrom(i); excess > best && s.compareHours(c, from, i, from, day, keepAll).isUsual() {
			best = excess
			at = i
		}
	}
	return at
}

// without returns a copy of the sample without the cases that belong to the pattern, on any day.
func (s *sample) without(p pattern) *sample {
	occurrences := s.occurrences(p.period, p.cycle)
	return s.filter(func(i int) bool { return occurrences[i] == 0 || !p.matches(&s.cases[i]) })
}
