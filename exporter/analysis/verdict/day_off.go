package verdict

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/lookback"
	"github.com/bot-exporter/bot-exporter/exporter/report/calendar"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// findWeekend sets the days off of all periods. The new period can only remove a day off, so that a bad release cannot pass for one.
func (p *periods) findWeekend() {
	daysOff := calendar.FindWeekend(calendarDays(p.baseline))
	daysOff = lookback.WithoutHolidays(daysOff, p.new.TimeRange, p.trafficIn)
	for _, period := range append(p.all(), p.earlier...) {
		period.daysOff = daysOff
		period.weekend = daysOff.Share(period.TimeRange)
	}
}

// trafficIn returns the number of chats in some hours of one day, or false if no period covers them.
func (p *periods) trafficIn(hours timetext.TimeRange) (chats float64, ok bool) {
	for _, period := range p.all() {
		if !hours.From.Before(period.From) && !hours.To.After(period.To) {
			chats += period.calendarDay(hours).Traffic
			ok = true
		}
	}
	return chats, ok
}

// calendarDays describes each day of some periods.
func calendarDays(list []*period) (days []calendar.Day) {
	for _, p := range list {
		for _, hours := range lookback.ComparableDays([]timetext.TimeRange{p.TimeRange}) {
			days = append(days, p.calendarDay(hours))
		}
	}
	return days
}

// calendarDay counts the chats that started in some hours of one day. The abandoned chats are the failures.
func (p *period) calendarDay(hours timetext.TimeRange) calendar.Day {
	from := hours.From.UnixNano()
	to := hours.To.UnixNano()
	var all, abandoned float64
	for i := range p.samples {
		if s := &p.samples[i]; engaged(s) && from <= s.Start && s.Start < to {
			all++
			abandoned += oneIf(s.End.Outcome == session.Abandoned)
		}
	}
	return calendar.Day{Weekday: hours.From.Weekday(), Traffic: all, FailureRate: abandoned / max(1, all)}
}

func (p *period) middle() time.Time { return p.From.Add(p.Length() / 2) }

// baselineWhere returns the periods of the baseline that match.
func (p *periods) baselineWhere(matches func(*period) bool) []*period {
	return slices.DeleteFunc(slices.Clone(p.baseline), func(b *period) bool { return !matches(b) })
}

func isSameWeekday(p *period) bool { return p.days%7 == 0 }

func isOnWorkingDays(p *period) bool { return calendar.SameKind(p.weekend, 0) }

// testAgainst tests a KPI against some periods of the baseline, without an adjustment for the mix.
func (c *comparer) testAgainst(earlier []*period, k *kpi, alpha float64) (test, bool) {
	return c.within(&periods{new: c.new, baseline: earlier}).testKPI(k, nil, 0, alpha)
}

// possibleDayOff returns the period one week before the new period if the baseline has that weekday only once, and both periods
// are as quiet as days off. Otherwise it returns nil.
func (p *periods) possibleDayOff() *period {
	sameWeekday := p.baselineWhere(isSameWeekday)
	if p.canary || len(sameWeekday) != 1 {
		return nil
	}
	daysOff := calendar.FindWeekend(calendarDays(p.all()))
	if !daysOff.IsQuiet(p.new.middle()) || !calendar.SameKind(daysOff.Share(p.new.TimeRange), 1) {
		return nil
	}
	return sameWeekday[0]
}

// reviewPossibleDayOff turns a worse KPI into a doubt if it was about as bad on the possible day off, because one earlier week cannot
// tell a day off from a repeated failure. The function retest compares the new period with a single earlier period.
func (c *comparer) reviewPossibleDayOff(k *kpi, t *test, retest func(*period) (test, bool)) {
	if t.Assessment != Worse || k.isBeyondDayOff(t.Old, t.New) {
		return
	}
	day := c.possibleDayOff()
	if day == nil {
		return
	}
	again, ok := retest(day)
	if !ok || again.Assessment == Worse || again.suspect || k.isBeyondDayOff(t.Old, again.Old) {
		return
	}
	t.Assessment = Changed
	t.readings = fmt.Sprintf("%s went from %s to %s, but was %s one week earlier, which had little traffic too. "+
		"Either this weekday is a day off, or that day had an outage and the release is worse.",
		k.Name, k.format(t.Old), k.format(t.New), k.format(again.Old))
}

// reviewAgainstWorkingDays limits what earlier days off excuse, because they may have had an outage. It returns the test that counts.
func (c *comparer) reviewAgainstWorkingDays(k *kpi, t test, alpha float64) test {
	if c.canary || !k.isMain || t.Assessment == Worse || !calendar.SameKind(c.new.weekend, 1) {
		return t
	}
	plain, ok := c.testAgainst(c.baselineWhere(isOnWorkingDays), k, alpha)
	if !ok || plain.Assessment != Worse {
		return t
	}
	isFailure := k.isBeyondDayOff(plain.Old, plain.New) && math.Abs(plain.Difference) > collapseFactor*k.scale.severe(plain.Old)
	recursEachWeek := len(c.baselineWhere(isSameWeekday)) > 1
	isOnlyGuessed := !recursEachWeek && c.new.daysOff.IsOnlyBad(c.new.middle())
	switch {
	case isFailure && !recursEachWeek:
		return plain
	case t.readings == "" && (isFailure || isOnlyGuessed):
		plain.Assessment = Changed
		plain.readings = fmt.Sprintf("%s is %s, compared with %s on working days. Either that is usual on this day of the week, "+
			"or the earlier days off had an outage and the release is worse.", k.Name, k.format(plain.New), k.format(plain.Old))
		return plain
	default:
		return t
	}
}

// isBeyondDayOff reports whether a value is too far from the usual value for a day off. The number of chats has no limit, because
// a bot can be closed.
func (k *kpi) isBeyondDayOff(usual, value float64) bool {
	factor := value / usual
	switch s := k.scale.(type) {
	case frequency:
		return false
	case proportion:
		factor = s.odds(value) / s.odds(usual)
	}
	return max(factor, 1/factor) >= calendar.MaxFactor(true)
}
