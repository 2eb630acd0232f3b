package report

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/report/calendar"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// outlierDeviations is the number of standard deviations by which an earlier incident is worse than a typical day.
const outlierDeviations = 3

// findWeekend sets the days off of a series, given the chats of its bot.
func (t *timeline) findWeekend(s, chats *kpiSeries) {
	var days []calendar.Day
	add := func(span timetext.TimeRange, traffic, o observation) {
		day := calendar.Day{Weekday: span.From.Weekday(), Traffic: traffic.sum}
		if o.cases > 0 {
			day.FailureRate = math.Exp(s.badDirections()[0] * s.scale.level(o))
		}
		if traffic.cases > 0 {
			days = append(days, day)
		}
	}
	for _, i := range t.days {
		add(t.spans[i], chats.spans[i], s.spans[i])
	}
	period := t.spanOf(stepRange{0, t.steps})
	// The last day of a file ends with its last event.
	isAlmostWholeDay := isMidnight(period.From) && period.To.Day() == period.From.Day() && period.Length() >= 22*time.Hour
	if t.step == hour && (isWholeDays(period) || isAlmostWholeDay) {
		add(period, chats.now, s.now)
	}
	s.weekend = calendar.FindWeekend(days)
	if daysIn(period) < 6 { // In a longer period, a holiday has little weight.
		t.findHolidays(s, chats)
	}
}

// findHolidays marks the days of the previous period that were quiet, although the same weekday has ordinary traffic now.
func (t *timeline) findHolidays(s, chats *kpiSeries) {
	var now, before [7]float64 // the chats of each weekday, in the hours that the period covers
	for step, counterpart := range t.counterparts {
		if counterpart >= 0 {
			weekday := t.spans[step].From.Weekday()
			now[weekday] += chats.spans[step].sum
			before[weekday] += chats.spans[counterpart].sum
		}
	}
	var days []calendar.Day
	var daysOff observation
	for _, i := range t.earlier {
		if t.isDayOff(s, i) && !t.spans[i].From.Before(t.previous.To) {
			daysOff = daysOff.plus(s.spans[i])
		}
		days = append(days, calendar.Day{Weekday: t.spans[i].From.Weekday(), Traffic: chats.spans[i].sum})
	}
	for n, day := range days {
		if s.withMinSwing().improvement(s.spans[t.earlier[n]], daysOff) >= outlierDeviations { // A failure may have begun since.
			continue
		}
		day.Traffic *= now[day.Weekday] / max(1, before[day.Weekday])
		s.weekend = s.weekend.WithoutHoliday(days, day)
	}
}

func (t *timeline) isDayOff(s *kpiSeries, span int) bool {
	return t.isDay(span) && s.weekend.Contains(t.spans[span].From)
}

// findUsual sets the usual value of a series. Without earlier cases, it sets only the outliers among the steps.
func (t *timeline) findUsual(s *kpiSeries) {
	s.usual = s.before
	s.usualSpans = []timetext.TimeRange{t.previous}
	if s.before.cases > 0 || t.sameHours != nil {
		t.improveUsual(s)
	}
	if s.usual.cases == 0 {
		t.findOutliers(s, t.stepIndexes())
	}
}

// improveUsual adds similar days to the value of the previous period. It uses all ordinary spans since that period began instead if
// that period had an incident, or if there are still too few cases for a test and no rhythm can explain the change.
func (t *timeline) improveUsual(s *kpiSeries) {
	ordinary := t.findOutliers(s, t.earlier)
	if !s.hasOutlierIn(t.previous) {
		t.addSimilarDays(s)
		isRush := t.sameHours != nil && s.usual.cases < s.now.cases/2
		hasFewCases := s.usual.cases < collectors.MinSampleSize || isRush
		isTooSmall := hasFewCases && !s.isTraffic() && !isDistortedIn(t.step, s.kpi.Name)
		isExtreme := s.factor(s.now, ordinary) >= calendar.MaxFactor(s.weekend.Share(t.previous) > 0)
		if !isTooSmall || !isExtreme {
			return
		}
	}
	s.usual = ordinary
	s.usualSpans = s.withoutOutliers(timetext.TimeRange{From: t.previous.From, To: t.spans[0].From})
	if s.isTraffic() {
		s.usual = ordinary.scaledTo(s.before.cases)
	}
}

// findOutliers sets the outliers among some spans, and returns the sum of the other spans.
func (t *timeline) findOutliers(s *kpiSeries, spans []int) (ordinary observation) {
	s.outliers = nil
	isHoliday := func(span int) bool { return s.weekend.HadHoliday(t.spans[span].From) }
	if slices.ContainsFunc(spans, isHoliday) && s.weekend.Share(t.previous) == 0 { // Only working days can stand in for it.
		spans = slices.DeleteFunc(slices.Clone(spans), func(span int) bool { return t.isDayOff(s, span) })
	}
	typical := s.typical(spans)
	if rest := t.outsideLongIncident(s, spans, typical); rest != nil {
		typical = s.typical(rest)
	}
	for _, i := range spans {
		if t.isOutlier(s, i, typical) {
			s.outliers = append(s.outliers, t.spans[i])
		} else {
			ordinary = ordinary.plus(s.spans[i])
		}
	}
	return ordinary
}

// typical returns the value of a typical span, with the cases of an average span. A third of the spans are better, so the result is
// ordinary even if an incident lasted for more than half of the time. A span with few cases counts for less.
func (s *kpiSeries) typical(spans []int) observation {
	var list []observation
	for _, i := range spans {
		if s.spans[i].cases > 0 {
			list = append(list, s.spans[i])
		}
	}
	direction := s.badDirections()[0]
	slices.SortStableFunc(list, func(a, b observation) int { return cmp.Compare(direction*a.value(), direction*b.value()) })

	meanCases := sumOf(list).cases / float64(len(list))
	total := 0.0
	for _, o := range list {
		total += min(o.cases, meanCases)
	}
	remaining := total / 3
	if s.kpi.NoDirection { // An incident can be on either side.
		remaining = total / 2
	}
	for _, o := range list {
		remaining -= min(o.cases, meanCases)
		if remaining < 0 {
			return o.scaledTo(meanCases)
		}
	}
	return observation{}
}

// outsideLongIncident returns the ordinary spans if even a typical span was part of an incident, and the period has only partly
// recovered. The period is then far better than a typical span, but far worse than some spans. Otherwise, it returns nil.
func (t *timeline) outsideLongIncident(s *kpiSeries, spans []int, typical observation) (rest []int) {
	const minFactor = 2
	calm := s.withMinSwing()
	isFarBetter := func(a, b observation) bool {
		return calm.improvement(a, b) >= outlierDeviations && s.factor(a, b) >= minFactor
	}
	if s.before.cases == 0 || s.isTraffic() || !isFarBetter(s.now, typical) {
		return nil
	}
	for _, i := range spans {
		if isFarBetter(s.spans[i], t.sameWeekdayOrPeriod(s, i)) {
			rest = append(rest, i)
		}
	}
	return rest
}

// isOutlier reports whether a span was much worse than a typical span, and the weekly rhythm does not explain that.
// A holiday is also an outlier if it was much better.
func (t *timeline) isOutlier(s *kpiSeries, span int, typical observation) bool {
	o := s.spans[span]
	isFarWorse := s.improvement(o, typical) <= -outlierDeviations
	onWeekend := t.isDayOff(s, span)
	if s.isTraffic() { // A bot can be closed on any day of the week, so only a one-off loss counts.
		isOneOff := isFarWorse && s.improvement(o, t.sameWeekdayOrPeriod(s, span)) <= -clearlyWorse
		hasSubstitute := !onWeekend || daysIn(t.previous) >= 7 // Working days cannot stand in for a quiet weekend alone.
		return isOneOff && hasSubstitute && isWholeDays(t.spans[span])
	}

	isOneOff := isFarWorse && s.improvement(o, t.sameWeekday(s, span)) <= -clearlyWorse
	calm := s.withMinSwing() // The estimated swing may be due to the very incidents that are sought.
	isExtreme := s.factor(o, typical) >= calendar.MaxFactor(onWeekend) && calm.improvement(o, typical) <= -outlierDeviations
	isHoliday := s.weekend.HadHoliday(t.spans[span].From) && math.Abs(calm.rise(o, typical)) >= outlierDeviations
	return isOneOff || isExtreme || isHoliday
}

// sameWeekday returns the sum of the period's steps that have the same weekday as a span. It is empty unless the span is a day.
func (t *timeline) sameWeekday(s *kpiSeries, span int) (sum observation) {
	hasLongSteps := t.step != Day && clockSteps[t.step] == 0
	if hasLongSteps || !t.isDay(span) {
		return observation{}
	}
	for i := range t.steps {
		if t.spans[i].From.Weekday() == t.spans[span].From.Weekday() {
			sum = sum.plus(s.spans[i])
		}
	}
	return sum
}

// sameWeekdayOrPeriod is like sameWeekday, but returns the whole period for a working day that the period lacks.
func (t *timeline) sameWeekdayOrPeriod(s *kpiSeries, span int) observation {
	same := t.sameWeekday(s, span)
	if same.cases == 0 && t.isDay(span) && !t.isDayOff(s, span) {
		return s.now
	}
	return same
}

// lacksSameTimes reports whether earlier incidents affected at least half of the steps' counterparts. The steps can then only be
// compared with other times of the week.
func (t *timeline) lacksSameTimes(s *kpiSeries, steps stepRange) bool {
	affected := 0
	for _, i := range t.counterparts[steps.first:steps.end] {
		if i >= 0 && s.hasOutlierIn(t.spans[i]) {
			affected++
		}
	}
	return 2*affected >= steps.end-steps.first
}

// factor returns the ratio between the odds or values of two observations, which is at least 1.
func (s *kpiSeries) factor(a, b observation) float64 {
	return math.Exp(math.Abs(s.scale.level(a) - s.scale.level(b)))
}

func (s *kpiSeries) hasOutlierIn(span timetext.TimeRange) bool {
	return slices.ContainsFunc(s.outliers, func(outlier timetext.TimeRange) bool {
		return outlier.From.Before(span.To) && span.From.Before(outlier.To)
	})
}

// withoutOutliers returns the parts of a time range that are ordinary.
func (s *kpiSeries) withoutOutliers(span timetext.TimeRange) (parts []timetext.TimeRange) {
	for _, outlier := range s.outliers {
		if !outlier.From.Before(span.To) {
			break
		}
		if span.From.Before(outlier.From) {
			parts = append(parts, timetext.TimeRange{From: span.From, To: outlier.From})
		}
		span.From = outlier.To
	}
	if span.From.Before(span.To) {
		parts = append(parts, span)
	}
	return parts
}
