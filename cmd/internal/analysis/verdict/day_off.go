package verdict

import (
	"fmt"
	"slices"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/lookback"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/report/calendar"
	"github.com/bot-exporter/bot-exporter/exporter/timetext"
)

// findWeekend sets the days off of all periods. Only the baseline counts, so that a bad release cannot pass for a day off.
func (p *periods) findWeekend() {
	daysOff := calendar.FindWeekend(calendarDays(p.baseline))
	for _, period := range append(p.all(), p.earlier...) {
		period.daysOff = daysOff
		period.weekend = daysOff.Share(period.TimeRange)
	}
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

// possibleDayOff returns the period one week before the new period if the baseline has that weekday only once, and both periods
// are as quiet as days off. Otherwise it returns nil.
func (p *periods) possibleDayOff() *period {
	sameWeekday := slices.DeleteFunc(slices.Clone(p.baseline), func(b *period) bool { return b.days%7 != 0 })
	if p.canary || len(sameWeekday) != 1 {
		return nil
	}
	daysOff := calendar.FindWeekend(calendarDays(p.all()))
	middle := p.new.From.Add(p.new.Length() / 2)
	if !daysOff.IsQuiet(middle) || !calendar.SameKind(daysOff.Share(p.new.TimeRange), 1) {
		return nil
	}
	return sameWeekday[0]
}

// reviewDayOff turns a worse KPI into a doubt if it was similar on the possible day off, because one earlier week cannot tell
// a day off from a repeated failure. The function retest compares the new period with a single earlier period.
func (c *comparer) reviewDayOff(k *kpi, t *test, retest func(*period) (test, bool)) {
	if t.Assessment != Worse || k.isBeyondDayOff(t) {
		return
	}
	day := c.possibleDayOff()
	if day == nil {
		return
	}
	again, ok := retest(day)
	differs := again.Assessment == Worse || again.Assessment == Better || again.suspect || again.undecided
	if !ok || differs {
		return
	}
	t.Assessment = Changed
	t.readings = fmt.Sprintf("%s went from %s to %s, but was %s one week earlier, which had little traffic too. "+
		"Either this weekday is a day off, or that day had an outage and the release is worse.",
		k.Name, k.format(t.Old), k.format(t.New), k.format(again.Old))
}

// isBeyondDayOff reports whether a change is too large for a day off. The number of chats has no limit, because a bot can be closed.
func (k *kpi) isBeyondDayOff(t *test) bool {
	factor := t.New / t.Old
	if k.Unit == collectors.UnitRatio {
		factor *= (1 - t.Old) / (1 - t.New) // the ratio of the odds
	}
	return k.Name != volumeName && max(factor, 1/factor) >= calendar.MaxFactor(true)
}
