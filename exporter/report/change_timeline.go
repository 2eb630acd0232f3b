package report

import (
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// maxEarlierDays is the number of days before the period that show how much the KPIs usually swing.
const maxEarlierDays = 14

// timeline holds the time spans that the summary reads in addition to the two periods.
type timeline struct {
	spans []timetext.TimeRange // the steps of the period, followed by earlier spans
	steps int
	step  Step

	previous    timetext.TimeRange // the previous period
	shift       float64            // the days from its start to the start of the period
	earlierStep Step               // the step of earlier

	escalationDelay time.Duration // the timeout of an escalated chat on the web

	// These lists hold indexes into spans.
	earlier      []int // the time from the start of the previous period to the start of the period
	days         []int // the whole days, oldest first
	sameHours    []int // for a period within one day, the same hours on each day since the previous period
	counterparts []int // for each step, the same time of the week before the period; -1 if that is not read
}

// newTimeline splits the period into steps. It adds no time before the previous period, which the sources do not read.
func newTimeline(p Period, by Step) timeline {
	t := timeline{escalationDelay: defaultEscalationDelay}
	t.spans, t.step = p.chartSpans(by)
	t.steps = len(t.spans)
	t.previous = p.Previous(p.TimeRange)
	earlier := timetext.TimeRange{From: t.previous.From, To: p.From}.Since(epoch)
	t.shift = daysIn(earlier)
	t.earlierStep = stepFor(earlier.Length())
	if p.resolution != 0 && t.earlierStep == fiveMinutes {
		t.earlierStep = quarterHour
	}
	for _, s := range (Period{TimeRange: earlier}).Split(t.earlierStep) {
		t.earlier = append(t.earlier, t.addEarlier(s))
	}
	isEarlier := func(s timetext.TimeRange) bool { return !s.From.Before(earlier.From) && !s.To.After(earlier.To) }
	for back := maxEarlierDays; back > 0; back-- {
		day := timetext.TimeRange{From: startOfDate(p.From, 0, -back), To: startOfDate(p.From, 0, 1-back)}
		if isEarlier(day) {
			t.days = append(t.days, t.addEarlier(day))
		}
	}
	isWithinOneDay := daysBetween(p.From, p.To.Add(-time.Nanosecond)) == 0
	for back := daysBetween(t.previous.From, p.From) - 1; back > 0 && isWithinOneDay; back-- {
		t.sameHours = append(t.sameHours, t.addEarlier(p.daysBefore(p.TimeRange, back)))
	}
	for i, s := range t.spans[:t.steps] {
		if t.step == Day && isWholeDays(s) {
			t.days = append(t.days, i)
		}
		back := 7 * (daysBetween(p.From, s.To.Add(-time.Nanosecond))/7 + 1)
		counterpart := p.daysBefore(s, back)
		t.counterparts = append(t.counterparts, -1)
		if isEarlier(counterpart) {
			t.counterparts[i] = t.addEarlier(counterpart)
		}
	}
	return t
}

// daysBefore returns the same hours as s on an earlier date.
func (p Period) daysBefore(s timetext.TimeRange, days int) timetext.TimeRange {
	return timetext.TimeRange{From: p.round(s.From.AddDate(0, 0, -days)), To: p.round(s.To.AddDate(0, 0, -days))}
}

// addEarlier returns the index of a span before the period, which it adds if necessary.
func (t *timeline) addEarlier(s timetext.TimeRange) int {
	i := slices.IndexFunc(t.spans[t.steps:], func(other timetext.TimeRange) bool { return spanKey(other) == spanKey(s) })
	if i >= 0 {
		return t.steps + i
	}
	t.spans = append(t.spans, s)
	return len(t.spans) - 1
}

func (t *timeline) stepIndexes() []int {
	list := make([]int, t.steps)
	for i := range list {
		list[i] = i
	}
	return list
}

// isDay reports whether a step or an element of earlier is a day. The first and the last day can be incomplete.
func (t *timeline) isDay(span int) bool {
	if span < t.steps {
		return t.step == Day
	}
	return t.earlierStep == Day
}

// stepRange is a range of consecutive steps of a timeline, which excludes the step end.
type stepRange struct{ first, end int }

func (r stepRange) length() int { return r.end - r.first }

func (t *timeline) spanOf(r stepRange) timetext.TimeRange {
	return timetext.TimeRange{From: t.spans[r.first].From, To: t.spans[r.end-1].To}
}

// describe returns a phrase such as "on Monday, 7 December" or "from 7 to 9 December".
func (t *timeline) describe(r stepRange) string {
	span := t.spanOf(r)
	last := span.To.Add(-time.Nanosecond)
	isClockStep := clockSteps[t.step] != 0
	switch {
	case r.end-r.first == 1:
		return t.step.describe(span.From)
	case isClockStep && daysBetween(span.From, last) == 0:
		return span.From.Format("from 15:04") + span.To.Format(" to 15:04") + last.Format(" on 2 January")
	case isClockStep:
		return span.From.Format("from 15:04 on 2 January") + span.To.Format(" to 15:04 on 2 January")
	case t.step != Day:
		return span.From.Format("from 2 January 2006") + last.Format(" to 2 January 2006")
	case span.From.Month() == last.Month():
		return span.From.Format("from 2") + last.Format(" to 2 January")
	default:
		return span.From.Format("from 2 January") + last.Format(" to 2 January")
	}
}

func daysIn(s timetext.TimeRange) float64 { return s.Length().Hours() / 24 }
