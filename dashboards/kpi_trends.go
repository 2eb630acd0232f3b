package dashboards

import (
	"fmt"
	"slices"

	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// A trend is a chart of a KPI over a trailing window, as alerts calculate it. Each point reads only
// earlier samples and stays level until the next point, so a change never appears before its cause.

const (
	trendPoints = 144 // gives steps of 10 minutes in a day, and of an hour in a week
	// minTrendSample is the fewest events in a window for which a trend draws a ratio. Otherwise a single
	// failed call at night would show as a peak of 100%.
	minTrendSample = 5
)

// Names of the series in a trend.
const latestPoint, usualLine = "last $smoothing", "usual"

// Sentences for the descriptions of trends.
const (
	trailingNote = "\n\nEach point covers the $smoothing before it (see \"Smoothing\")."
	usualNote    = "\n\nThe dashed green line is the usual value at that time, once the exporter has learned it. " +
		"Vertical purple lines mark releases."
)

func minSampleNote(size int, k collectors.KPI) string {
	return fmt.Sprintf(" The line needs %v %s in that time.", size, sampleNoun(k))
}

// trend creates a line chart for values over a trailing window.
func (b *board) trend(title, description string) *panel {
	return b.overTime(title, description, timeseries.NewPanelBuilder().MaxDataPoints(trendPoints).Interval(string(b.trendResolution)).
		DrawStyle(common.GraphDrawStyleLine).LineInterpolation(common.LineInterpolationStepAfter).LineWidth(2))
}

// trailingWindow returns the window of a trend's lines. It is a subquery, because overlapping windows
// would otherwise read every sample many times.
func (b *board) trailingWindow() promql.Window { return smoothing + ":" + b.trendResolution }

// trailing evaluates a KPI over the trailing window. The parameter "ago" is an optional offset into the past.
func (b *board) trailing(k collectors.KPI, ago promql.Window, by ...metric.Label) promql.Expr {
	s := b.scope
	s.MinCount = minTrendSample
	return s.KPI(k, b.trailingWindow(), ago, by...)
}

// usual returns the value that a baseline expected in the trailing window.
func (b *board) usual(baseline *collectors.Baseline, by ...metric.Label) promql.Expr {
	sum := func(d *metric.Def) promql.Expr {
		return b.of(d).Is(collectors.BaselineKPI, baseline.Name).In(b.trailingWindow(), by...)
	}
	return sum(collectors.BaselineExpected).Per(sum(collectors.BaselineObservations))
}

// withUsual adds a line with a KPI's usual value.
func (p *panel) withUsual(e promql.Expr) *panel {
	*p.Description += usualNote
	return p.series(usualLine, e, color(positive), dashes())
}

// latest adds a dot at the very end of the time range. Grafana rounds that end down to a whole step, so
// a line alone would omit the newest data.
func (p *panel) latest(name string, e promql.Expr, fields ...field) *panel {
	dot := []field{custom("drawStyle", common.GraphDrawStylePoints), custom("pointSize", 8)}
	return p.instant(name, e, slices.Concat([]field{color(plain)}, fields, dot)...)
}

// faint draws the comparison period behind a trend.
func faint() []field { return []field{color(neutral), custom("lineWidth", 0.5)} }

// kpiTrend charts a ratio or an average, and its values in the comparison period.
func (b *board) kpiTrend(title, description, legend string, k collectors.KPI) *panel {
	p := b.trend(title, description+trailingNote+minSampleNote(minTrendSample, k)+comparisonLineNote)
	if b.UID != overviewUID {
		options[timeseries.Options](p).Legend.Calcs = []string{"last"} // the values that a notification quotes
	}
	return p.series(legend, b.trailing(k, ""), color(primary), custom("fillOpacity", 10)).
		latest(latestPoint, b.scope.KPI(k, smoothing, "")).
		series(comparedWith, b.trailing(k, compareOffset), faint()...)
}

// rateTrend charts a ratio with its threshold.
func (b *board) rateTrend(k collectors.KPI) *panel {
	p := b.kpiTrend(k.Name+" over time", k.Description, "rate", k).set(unit(unitShare)).withThresholds(k)
	if k.Optional {
		*p.Description += optionalNote
	}
	if l, ok := b.limitOf(k); ok && k.LowIsBad {
		// Such a rate is normally high, so an axis from 0 would flatten its changes.
		p.set(anyMinimum()).chart(func(c *timeseries.FieldConfig) { c.AxisSoftMin = new(0.9 * l.Critical) })
	}
	return p
}

// quantileTrend charts the percentile that an alert watches of the durations that k averages, with
// their median, the comparison period and the threshold.
func (b *board) quantileTrend(title, what string, k collectors.KPI) *panel {
	alert := b.alertLimits[k.Name]
	histogram := k.Numerator.Series[0]
	histogram.Read = collectors.ReadValue
	times := b.scope.Series(histogram)
	name := percentileName(alert.Quantile)

	p := b.trend(title, "Median and "+name+" of "+what+". The alert watches the "+name+"."+trailingNote+estimateNote+comparisonLineNote)
	scale := p.durationAxis(alert.At)
	line := func(q float64, s promql.Selector) promql.Expr {
		return scale.apply(chartQuantile(q, s, b.trailingWindow()))
	}
	return p.series(name, line(alert.Quantile, times), color(primary)).
		latest(latestPoint, scale.apply(chartQuantile(alert.Quantile, times, smoothing))).
		series("median", line(0.5, times), color(second)).
		series(name+", "+comparedWith, line(alert.Quantile, times.Ago(compareOffset)), faint()...).
		withScaledThresholds(k, scale)
}
