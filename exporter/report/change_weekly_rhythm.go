package report

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/report/calendar"
)

// Long timeouts give the abandonment rate a strong weekly rhythm, and so does Monday's backlog to the wait for a human agent. The search
// for incidents then finds only that rhythm. This file finds a dead bot or help desk in it, by comparing single days.

// worstDayDespiteRhythm returns the worst day on which such a KPI was several times as bad as on comparable days, or nil.
func (r *Report) worstDayDespiteRhythm(s *kpiSeries, tests int) (worst *change) {
	t := &r.timeline
	if t.step != Day {
		return nil
	}
	_, delay := r.slowChannels(s.bot())
	isLateAbandonment := s.kpi.Name == collectors.AbandonedChats.Name && delay > 0
	for step := range t.steps {
		earlier := t.counterparts[step]
		hasCounterpart := earlier >= 0 && s.spans[earlier].cases > 0
		var c *change
		switch {
		case hasCounterpart:
			c = t.compareDay(s, step, []int{earlier})
		case isLateAbandonment:
			c = t.compareDay(s, step, slices.Delete(t.stepIndexes(), step, step+1))
		default:
			continue
		}
		if !isLateAbandonment && !c.isWaitOfHours() {
			continue
		}
		isExtreme := s.matters(c.now, c.before) && s.factor(c.now, c.before) >= calendar.MaxFactor(false)
		isWorse := isExtreme && -c.significance >= threshold(tests*t.steps)
		if !isWorse || r.isDueToEarlierTraffic(c, tests) {
			continue
		}
		if worst == nil || c.significance < worst.significance {
			worst = c
		}
	}
	return worst
}

// compareDay returns the change of a step from the sum of other spans, whether it is significant or not.
func (t *timeline) compareDay(s *kpiSeries, step int, others []int) *change {
	day := *s
	day.swing = rhythmSwing // The estimated swing includes the rhythm.
	day.usual = observation{}
	day.usualSpans = nil
	for _, i := range others {
		if s.spans[i].cases > 0 {
			day.usual = day.usual.plus(s.spans[i])
			day.usualSpans = append(day.usualSpans, t.spans[i])
		}
	}
	c := &change{Row: s.row, series: &day, steps: stepRange{step, step + 1}, now: s.spans[step], before: day.usual}
	c.Value = s.shown(c.now)
	c.Previous = s.shown(c.before)
	c.significance = day.improvement(c.now, c.before)
	c.when = t.describe(c.steps)
	return c
}
