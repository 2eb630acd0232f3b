package rules

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// Values of the label baseline, which tells the two rules of an alert apart.
const (
	learned = "learned"
	fixed   = "fixed"
)

// usualAlert describes the rule that fires if a KPI is worse than usual.
type usualAlert struct {
	baseline   *collectors.Baseline
	name       string   // name of the KPI in the documentation
	problem    string   // summary for Grafana, in which $value is the KPI's value
	facts      facts    // summary for Prometheus
	causes     []string // alerts whose incidents include those of this alert
	followsLLM bool     // an LLM outage makes the KPI worse
	margin     float64  // added to the deviation of 1 at which the rule fires
	// covered optionally returns further windows that cannot start the alert, because another rule has reported them.
	covered func(comparison) promql.Expr
}

// addWorseThanUsual completes a with the rule's queries and summaries, and adds it.
func (sel selection) addWorseThanUsual(u usualAlert, s Adaptive, a Alert) {
	c := comparison{sel, u.baseline}
	all := c.forAllBots()
	deviationRule, sizeRule, ongoingRule := all.recordIncident()
	firedRule := all.recordFired(append([]string{sel.spec.key}, u.causes...)...)
	a.records = append(all.recordSums(), deviationRule, firedRule, sizeRule, ongoingRule)
	if u.baseline == collectors.LLMErrorBaseline {
		a.records = append(a.records, all.recordLLMImpact())
	}

	threshold := round((1 + u.margin) * s.tolerance())
	starts := c.series(deviationSeries).Each().Where(">", threshold)
	a.Threshold = u.name + " is worse than usual"
	if u.covered != nil {
		starts = starts.Unless(u.covered(c), c.subject(alertWindow)...)
	}
	pages := a.Settings.common().Severity == critical
	if u.followsLLM && !pages {
		a.records = append(a.records, all.recordLLMEffect())
		starts = starts.Unless(c.series(llmEffectSeries).Each())
		a.Threshold += ", unless LLM errors explain it"
	}
	if len(u.causes) > 0 && !pages {
		starts = starts.Unless(c.fired(learned, u.causes...), c.perBot(alertWindow)...)
	}
	a.Stateful = c.untilRecovered(starts)
	a.Expr = c.worseWithoutState(threshold)

	a.Summary = u.facts.prefix + u.problem
	a.facts, a.linkStart = u.facts.templates(c, comparison.unusualWindows)
	c.addLearned(a)
}

// addLearned adds a rule that compares with a learned baseline.
func (c comparison) addLearned(a Alert) {
	// The condition already allows for chance, so the rule waits only if the user asked for it.
	if c.settings.common().For == c.spec.defaults.common().For {
		a.pending = new(minute)
	}
	a.Suffix = learned
	a.Labels = map[string]string{alertBaseline.Name: learned}
	a.group = c.baseline.Name
	a.period = 12 * hour
	a.Description = a.Meaning + a.Description
	c.addAlert(a)
}

// untilRecovered returns a condition that starts with one of the given windows, and lasts while the incident is
// ongoing. A window that overlaps the previous incident cannot start another.
func (c comparison) untilRecovered(starts promql.Expr) promql.Expr {
	starts = starts.Unless(c.fired(learned, c.spec.key), c.subject(alertWindow)...)
	// Unlike ALERTS, the last recorded value outlasts a downtime of Prometheus.
	ongoing := c.series(ongoingSeries).Is(alertName, c.spec.key).EachOver("last_over_time", day.window())
	return starts.Or(ongoing.Where("==", 1)).Aggregate("group", c.subject()...)
}

// maxSlowSample is the sample size above which a rule without state ignores the windows of more than a few hours.
const maxSlowSample = 2000

// worseWithoutState returns the KPI's value in the shortest window that is worse than usual. A long window holds an
// incident long after its end, so it counts only for small bots, and only while the next shorter window agrees.
func (c comparison) worseWithoutState(threshold float64) promql.Expr {
	var list []promql.Expr
	for i, w := range usualWindows {
		s := c.inlined(w)
		sample := s.observations.Where(">", 0)
		if w.step > 0 {
			sample = sample.Where("<", maxSlowSample)
		}
		worse := s.observed.Div(sample).And(c.deviation(s).Where(">", threshold))
		if w.step > 0 {
			worse = worse.And(c.deviation(c.inlined(usualWindows[i-1])).Where(">", calmDeviation))
		}
		if w.length >= severalDays {
			worse = worse.And(c.olderThan(severalDays).Each(), c.subject()...)
		}
		list = append(list, worse)
	}
	return promql.Union(list...)
}

// windowOf returns the shortest window that is at least as long as the given duration, or else the longest window.
func windowOf(length Duration) usualWindow {
	return usualWindows[slices.IndexFunc(usualWindows, func(w usualWindow) bool { return w.length >= min(length, week) })]
}

// windowsFrom returns the windows that are at least as long as the given duration.
func windowsFrom(length Duration) (list []Duration) {
	for _, w := range usualWindows {
		if w.length >= length {
			list = append(list, w.length)
		}
	}
	return list
}
