package report

import (
	"math"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// runawayNote explains why the findings can differ from the figures and charts.
const runawayNote = "The findings leave out the failures that a single chat repeated many times."

// runawayRow returns a series' count of runaway chats or of their failures, or nil.
func (r *Report) runawayRow(s *kpiSeries, unit string) *Row {
	item, ok := collectors.RunawayItem(s.kpi.Name, unit)
	i := slices.IndexFunc(r.perBot, func(k kpiByBot) bool { return k.Name == collectors.RunawayList.Name })
	if !ok || i < 0 {
		return nil
	}
	return r.perBot[i].samples[sampleID{s.bot(), item}]
}

// leaveOutRunaways removes the failures of a runaway chat from a series, so that the chat neither is a finding nor hides one. It keeps
// the failures if the period has several such chats, because the fault then keeps affecting users.
func (r *Report) leaveOutRunaways(s *kpiSeries) {
	row := r.runawayRow(s, collectors.UnitFailures)
	chats := r.runawayRow(s, collectors.UnitChats)
	if row == nil || chats != nil && math.Round(chats.Value) > 1 { // Prometheus estimates the count
		return
	}
	s.leaveOut(&s.now, row.Value)
	s.leaveOut(&s.before, row.Previous)
	for span := range s.spans {
		s.leaveOut(&s.spans[span], row.ChartValues[span])
	}
	if s.hasRunaways {
		s.row.Value = s.shown(s.now)
	}
}

// leaveOut removes failures from an observation. It keeps them if several chats had failures, and the remaining cases are bad but too
// few to be tested, as in the outage of a small bot.
func (s *kpiSeries) leaveOut(o *observation, failures float64) {
	const minShare = 0.1 // Fewer failures cause no finding, so the values can stay as the charts show them.
	const ofTwoChats = 2 * collectors.MaxFailuresPerChat
	failures = min(zeroIfUnknown(failures), o.sum)
	rest := observation{o.sum - failures, o.cases - failures, o.days}
	isOutage := rest.sum >= ofTwoChats && rest.cases < collectors.MinSampleSize && rest.value() > 1.0/3
	if failures > minShare*o.sum && !isOutage {
		*o = rest
		s.hasRunaways = true
	}
}
