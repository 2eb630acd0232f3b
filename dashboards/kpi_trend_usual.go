package dashboards

import (
	"slices"

	"github.com/grafana/grafana-foundation-sdk/go/common"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

// Names of the series that a KPI with a usual value is compared with.
const badDayLine, thresholdLine = "ordinary bad day", "threshold"

// Sentences for the descriptions of trends with a usual value.
const (
	anySampleNote = " During an incident, it needs only one."
	usualNote     = "\n\nThe dashed green line is the usual value at that time, once the exporter has learned it. " +
		"Vertical purple lines mark releases. Vertical yellow lines mark the start of an incident."
	badDayNote = "\n\nThe green area is the range of an ordinary bad day. A small sample can exceed it by chance. The alert's default " +
		"threshold (dashed orange) appears only while there is no usual value, or if the alert fires because of that threshold."
)

func (b *board) ofBaseline(d *metric.Def, baseline *collectors.Baseline) promql.Selector {
	return b.of(d).Is(collectors.BaselineKPI, baseline.Name)
}

func lowIsBad(baseline *collectors.Baseline) bool { return baseline.Scale.Worst < baseline.Scale.Best }

// perObservation averages one of a baseline's counters over a trailing window.
func (b *board) perObservation(baseline *collectors.Baseline, total promql.Expr, w promql.Window, by ...metric.Label) promql.Expr {
	return total.Per(b.ofBaseline(collectors.BaselineObservations, baseline).In(b.sampled(w), by...))
}

// usualOver returns the value that a baseline expected in a trailing window.
func (b *board) usualOver(baseline *collectors.Baseline, w promql.Window, by ...metric.Label) promql.Expr {
	return b.perObservation(baseline, b.ofBaseline(collectors.BaselineExpected, baseline).In(b.sampled(w), by...), w, by...)
}

// badDay returns the worst value of an ordinary bad day in the window under "Smoothing".
func (b *board) badDay(baseline *collectors.Baseline, by ...metric.Label) promql.Expr {
	expected := b.ofBaseline(collectors.BaselineExpected, baseline).In(b.sampled(smoothing), by...)
	tolerance := b.ofBaseline(collectors.BaselineTolerance, baseline).In(b.sampled(smoothing), by...)
	if lowIsBad(baseline) {
		return b.perObservation(baseline, expected.Sub(tolerance), smoothing, by...)
	}
	return b.perObservation(baseline, expected.Add(tolerance), smoothing, by...)
}

// duringIncident has a series for each subject at the times at which it had an incident. The exporter reports an incident
// only once it has detected it, so the start of the incident that is still open comes from the end of the time range.
func (b *board) duringIncident(baseline *collectors.Baseline, by ...metric.Label) promql.Expr {
	start := b.ofBaseline(collectors.IncidentStart, baseline)
	stillOpen := start.AtEnd().Each().Where(">", 0).Compare("<=", promql.Time())
	return start.Each().Where(">", 0).Or(stillOpen).Max(by...)
}

// withUsual adds a line with a KPI's usual value, and the range of an ordinary bad day or the KPI's thresholds.
func (p *panel) withUsual(k collectors.KPI, baseline *collectors.Baseline) *panel {
	*p.Description += usualNote
	usual := p.board.usualOver(baseline, smoothing)
	badDay := p.board.badDay(baseline)
	if k.LowIsBad != lowIsBad(baseline) { // the chart shows the opposite share
		usual = promql.Number(1).Sub(usual)
		badDay = promql.Number(1).Sub(badDay)
	}
	p.series(usualLine, usual, color(positive), dashes())
	if !k.LowIsBad {
		return p.withBadDay(k, baseline, badDay, custom("fillBelowTo", usualLine))
	}
	p.withBadDay(k, baseline, badDay, custom("fillOpacity", 0))
	if p.board.thresholdGivesWay(k) {
		p.override("byName", usualLine, custom("fillBelowTo", badDayLine), custom("fillOpacity", badDayOpacity))
	}
	return p
}

const badDayOpacity = 15

// withBadDay draws the range of an ordinary bad day in place of a default threshold. A threshold that the user chose stays.
func (p *panel) withBadDay(k collectors.KPI, baseline *collectors.Baseline, badDay promql.Expr, fields ...field) *panel {
	b := p.board
	if !b.thresholdGivesWay(k) {
		return p.withThresholds(k)
	}
	*p.Description += badDayNote
	area := []field{
		color(positive), custom("lineWidth", 0.5), custom("fillOpacity", badDayOpacity), custom("showPoints", common.VisibilityModeNever),
	}
	p.series(badDayLine, badDay, slices.Concat(area, fields)...)

	l, _ := b.limitOf(k)
	learned := b.ofBaseline(collectors.BaselineObservations, baseline).AtEnd().Each().Where(">", 0)
	crossed := b.firingAlerts().Is(alertName, l.alerts...).Not(alertBaseline, learnedRule).AtEnd().Each()
	// Without the data, the line would replace the panel's text for missing data.
	hasData := b.scope.Series(k.Numerator.Series[0]).Each().Where(">", 0)
	threshold := promql.Number(l.Critical).Func("vector").AndAny(hasData.UnlessAny(learned).OrElse(crossed))
	p.series(thresholdLine, threshold, append(dashedIn(negative), notInLegend())...)
	return p.watchedBy(l.alerts...).withOverriddenThresholds(l, 1)
}

// thresholdGivesWay reports whether a KPI has a default threshold, which the exporter suspends in favor of usual values.
func (b *board) thresholdGivesWay(k collectors.KPI) bool {
	l, ok := b.limitOf(k)
	return ok && slices.ContainsFunc(b.alertRules, func(a *rules.Alert) bool {
		return slices.Contains(l.alerts, a.Key) && slices.Contains(a.Expr.Defs(), collectors.ThresholdApplies)
	})
}
