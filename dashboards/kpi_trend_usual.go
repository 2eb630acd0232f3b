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
	usualNote     = "\n\nThe dashed green line is the usual value at that time, once the exporter has learned it."
	markerNote    = "\n\nVertical lines mark releases (purple), the start of an incident (yellow), and its likely recovery (green)."
	badDayNote    = "\n\nThe green area is the range that chance and an ordinary bad day explain. It is wider if there are few " +
		"events, except during an incident, because the exporter has then ruled out chance."
	defaultThresholdNote = "\n\nThe alert's default threshold (dashed orange) appears only while there is no usual value, or if the " +
		"alert fires because of that threshold."
)

func (b *board) ofBaseline(d *metric.Def, baseline *collectors.Baseline) promql.Selector {
	return b.of(d).Is(collectors.BaselineKPI, baseline.Name)
}

func lowIsBad(baseline *collectors.Baseline) bool { return baseline.Scale.Worst < baseline.Scale.Best }

// usualOver returns the value that a baseline expected in a trailing window.
func (b *board) usualOver(baseline *collectors.Baseline, w promql.Window, by ...metric.Label) promql.Expr {
	ratio := *b
	ratio.scope = b.scope.Summed()
	expected := ratio.ofBaseline(collectors.BaselineExpected, baseline).In(b.sampled(w), by...)
	return expected.Div(ratio.usualCases(baseline, w, by...))
}

// ofKnownChannels returns the increase of a baseline's counter, without the channels for which its KPI is unknown.
func (b *board) ofKnownChannels(d *metric.Def, baseline *collectors.Baseline, w promql.Window, by ...metric.Label) promql.Expr {
	increase := b.ofBaseline(d, baseline).Increase(b.sampled(w))
	return b.scope.OfSenders(increase, baseline.Measures[0].KPI.RequiredPerBot(), b.sampled(w), "").Sum(by...)
}

// usualCases returns the denominator of a usual value. A baseline observes no bot that lacks its signal, but a KPI can include such bots.
func (b *board) usualCases(baseline *collectors.Baseline, w promql.Window, by ...metric.Label) promql.Expr {
	cases := b.ofKnownChannels(collectors.BaselineObservations, baseline, w, by...).Where(">", 0)
	if k := baseline.Measures[0].KPI; k.IncludesAllBots {
		return cases.Add(b.scope.CasesWithoutSignal(k, b.sampled(w)))
	}
	return cases
}

// badDay returns the worst value that chance and an ordinary bad day explain in the window under "Smoothing".
func (b *board) badDay(baseline *collectors.Baseline, minSample int) promql.Expr {
	const standardErrors = 3
	total := func(d *metric.Def) promql.Expr { return b.ofBaseline(d, baseline).In(b.sampled(smoothing)) }
	observations := total(collectors.BaselineObservations)
	// The range stops widening below the line's minimum sample. Otherwise it would fill the chart at night, and cover a total failure.
	shareOfMinSample := observations.Div(promql.Number(float64(minSample))).Func("clamp_max", 1)
	// During an incident, the exporter has ruled out chance with more events than one window holds.
	weight := promql.Number(0).Mul(b.whileWorseThanUsual(baseline)).Or(shareOfMinSample)
	chance := promql.Number(standardErrors).Squared().Mul(total(collectors.BaselineVariance)).Mul(weight)
	margin := b.ofKnownChannels(collectors.BaselineTolerance, baseline, smoothing).Squared().Add(chance).Func("sqrt")
	expected := total(collectors.BaselineExpected)
	if lowIsBad(baseline) {
		return expected.Sub(margin).Div(b.usualCases(baseline, smoothing)).Func("clamp_min", baseline.Scale.Worst)
	}
	return expected.Add(margin).Div(b.usualCases(baseline, smoothing)).Func("clamp_max", baseline.Scale.Worst)
}

// whileWorseThanUsual has a value from the start of an incident on a KPI's bad side until the exporter reports its recovery.
func (b *board) whileWorseThanUsual(baseline *collectors.Baseline) promql.Expr {
	worse := collectors.Up
	if lowIsBad(baseline) {
		worse = collectors.Down
	}
	start := b.ofBaseline(collectors.IncidentStart, baseline).Is(collectors.Direction, worse)
	recovery := b.ofBaseline(collectors.IncidentRecovery, baseline)
	return sinceStart(start).Unless(recovery.Each().Where(">", 0)).Max()
}

// duringIncident has a series for each subject at the times at which it had an incident.
func (b *board) duringIncident(baseline *collectors.Baseline, by ...metric.Label) promql.Expr {
	return sinceStart(b.ofBaseline(collectors.IncidentStart, baseline)).Max(by...)
}

// sinceStart has a series for each incident while it lasts. The exporter reports an incident only once it has detected it,
// so the start of the incident that is still open comes from the end of the time range.
func sinceStart(start promql.Selector) promql.Expr {
	stillOpen := start.AtEnd().Each().Where(">", 0).Compare("<=", promql.Time())
	return start.Each().Where(">", 0).Or(stillOpen)
}

// withUsual adds a line with a KPI's usual value, the range of an ordinary bad day, and the KPI's thresholds.
func (p *panel) withUsual(k collectors.KPI, baseline *collectors.Baseline) *panel {
	*p.Description += usualNote + markerNote
	usual := p.board.usualOver(baseline, smoothing)
	badDay := p.board.badDay(baseline, minSampleOf(k))
	if k.LowIsBad != lowIsBad(baseline) { // the chart shows the opposite share
		usual = promql.Number(1).Sub(usual)
		badDay = promql.Number(1).Sub(badDay)
	}
	p.series(usualLine, usual, color(positive), dashes())
	// The overview has no range, because its long windows and its totals over all bots would put real incidents inside it.
	if p.board.UID != overviewUID && p.board.thresholdGivesWay(k) {
		p.addBadDay(k, badDay)
	}
	return p.withApplicableThresholds(k, baseline)
}

// addBadDay fills the area between the usual line and the worst value of an ordinary bad day.
func (p *panel) addBadDay(k collectors.KPI, badDay promql.Expr) {
	*p.Description += badDayNote
	p.series(badDayLine, badDay, color(positive), custom("lineWidth", 0.5), custom("showPoints", common.VisibilityModeNever))
	upper, lower := badDayLine, usualLine
	if k.LowIsBad {
		upper, lower = lower, upper
	}
	p.override("byName", upper, custom("fillBelowTo", lower), custom("fillOpacity", 15))
}

// withApplicableThresholds draws a default threshold only while it applies. A threshold that the user chose is always drawn.
func (p *panel) withApplicableThresholds(k collectors.KPI, baseline *collectors.Baseline) *panel {
	b := p.board
	if !b.thresholdGivesWay(k) {
		return p.withThresholds(k)
	}
	*p.Description += defaultThresholdNote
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
