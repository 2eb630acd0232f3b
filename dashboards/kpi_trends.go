package dashboards

import (
	"fmt"
	"math"
	"slices"
	"time"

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

// minSampleOf returns the smallest denominator for which a trend draws a KPI. It is larger for events of which a single
// chat can have several.
func minSampleOf(k collectors.KPI) int {
	switch sampleNoun(k) {
	case "messages", "checks":
		return 4 * minTrendSample
	}
	return minTrendSample
}

// Names of the series in a trend.
const latestPoint, usualLine = "last $trailing", "usual"

// nameWithWindow returns the name of a series over a trailing window, such as "rate (1h)".
func nameWithWindow(name string, w promql.Window) string { return name + " (" + string(w) + ")" }

// trailingNote is a sentence for the descriptions of trends.
const trailingNote = "\n\nEach point covers the $trailing before it (see \"Smoothing\")."

// shortRange is the longest time range in which a trend over whole days also has a line for the window under "Smoothing".
const shortRange = 12 * time.Hour

// windowNotes explains each window that a trend's line can have.
var windowNotes = map[promql.Window]string{
	smoothing: trailingNote,
	wholeDays: "\n\nThe thick line covers the $days before each point. Escalated chats can close hours later than others, so a " +
		"shorter window looks worse every night. In time ranges of up to 12 hours, a thin line covers $trailing (see \"Smoothing\").",
}

func minSampleNote(size int, k collectors.KPI) string {
	return fmt.Sprintf(" The line needs %v %s in that time.", size, sampleNoun(k))
}

// trend creates a line chart for values over a trailing window.
func (b *board) trend(title, description string) *panel {
	return b.overTime(title, description, timeseries.NewPanelBuilder().MaxDataPoints(trendPoints).Interval(string(b.trendResolution)).
		DrawStyle(common.GraphDrawStyleLine).LineInterpolation(common.LineInterpolationStepAfter).LineWidth(2))
}

// sampled returns a trend's window as a subquery, because overlapping windows would otherwise read every sample many times.
func (b *board) sampled(w promql.Window) promql.Window { return w + ":" + b.trendResolution }

// trailing evaluates a KPI over a trailing window. The parameter "ago" is an optional offset into the past.
func (b *board) trailing(k collectors.KPI, w, ago promql.Window, by ...metric.Label) promql.Expr {
	s := b.scope
	s.MinCount = float64(minSampleOf(k))
	return s.KPI(k, b.sampled(w), ago, by...)
}

// trailingWithIncidents is like trailing, but needs no minimum sample during the incidents of a baseline, which may be nil.
func (b *board) trailingWithIncidents(baseline *collectors.Baseline, k collectors.KPI, w promql.Window, by ...metric.Label) promql.Expr {
	s := b.scope
	s.MinCount = float64(minSampleOf(k))
	if baseline != nil {
		s.AnyCountIn = new(b.duringIncident(baseline, by...))
	}
	return s.KPI(k, b.sampled(w), "", by...)
}

// latest adds a dot at the very end of the time range. Grafana rounds that end down to a whole step, so
// a line alone would omit the newest data.
func (p *panel) latest(name string, e promql.Expr, fields ...field) *panel {
	dot := []field{custom("drawStyle", common.GraphDrawStylePoints), custom("pointSize", 8)}
	return p.instant(name, e, slices.Concat([]field{color(plain)}, fields, dot)...)
}

// withShortWindow adds a thin line over the window under "Smoothing" to a trend over whole days. It appears only in
// a short time range, such as an alert's, where a line over whole days would hide what has just changed.
func (p *panel) withShortWindow(name string, e promql.Expr, c string) *panel {
	return p.series(name, e.InRangesUpTo(shortRange), color(c), custom("lineWidth", 1))
}

// faint draws the comparison period behind a trend.
func faint() []field {
	return []field{color(neutral), custom("lineWidth", 0.5)}
}

// kpiTrend charts a ratio or an average over a trailing window, and its values in the comparison period.
// The baseline is nil if the KPI has no usual value.
func (b *board) kpiTrend(title, description, legend string, k collectors.KPI, baseline *collectors.Baseline, w promql.Window) *panel {
	description += windowNotes[w] + minSampleNote(minSampleOf(k), k)
	if b.UID == overviewUID {
		baseline = nil // no alert links to the overview, whose queries must stay cheap
	}
	if baseline != nil {
		description += anySampleNote
	}
	p := b.trend(title, description+comparisonLineNote)
	if b.UID != overviewUID {
		options[timeseries.Options](p).Legend.Calcs = []string{"last"} // the values that a notification quotes
	}
	// The dot stands for the line in the legend, because the line's last value is up to a step older.
	return p.series(legend, b.trailingWithIncidents(baseline, k, w), color(primary), custom("fillOpacity", 10), notInLegend()).
		latest(nameWithWindow(legend, w), b.scope.KPI(k, w, ""), color(primary)).
		series(comparedWith, b.trailing(k, w, compareOffset), faint()...)
}

// rateTrend charts a ratio with its threshold and its peaks.
func (b *board) rateTrend(k collectors.KPI, baseline *collectors.Baseline) *panel {
	return b.rateTrendOver(k, baseline, smoothing).withPeaks(peakLine, "the rate", overWholeDays, b.ratePeaks(k))
}

// rateTrendOver charts a ratio over a trailing window, with its threshold, and with its usual value unless the baseline is nil.
func (b *board) rateTrendOver(k collectors.KPI, baseline *collectors.Baseline, w promql.Window) *panel {
	p := b.kpiTrend(k.Name+" over time", k.Description, "rate", k, baseline, w).set(unit(unitShare))
	if baseline == nil {
		p.withThresholds(k)
	} else {
		p.withUsual(k, baseline)
	}
	*p.Description += requiresNote(k)
	// An axis from 0 would flatten a rate that is normally high, and an axis that fits the data would make chance look like an incident.
	switch l, ok := b.limitOf(k); {
	case ok && k.LowIsBad && !l.noLine:
		p.set(anyMinimum()).softAxis(0.9*l.Critical, min(1, 1.1*l.Warning)) // keeps the threshold visible if the rate is 0
	case k.Name == collectors.Containment.Name:
		p.set(anyMinimum()).softAxis(0.6, 1)
	}
	return p
}

// quantileTrend charts the percentile that an alert watches of the durations that k averages, with
// their median, the comparison period, the threshold and the peaks.
func (b *board) quantileTrend(title, what string, k collectors.KPI) *panel {
	alert := b.alertLimits[k.Name]
	histogram := k.Numerator.Series[0]
	histogram.Read = collectors.ReadValue
	times := b.scope.Series(histogram)
	name := percentileName(alert.Quantile)
	// In a smaller sample, the longest duration alone would decide the percentile.
	minSample := max(minTrendSample, int(math.Round(1/(1-alert.Quantile)))+1)

	p := b.trend(title, "Median and "+name+" of "+what+". The alert watches the "+name+"."+trailingNote+minSampleNote(minSample, k)+
		comparisonLineNote)
	scale := p.percentileAxis(histogram.Metric, alert.At)
	line := func(q float64, s promql.Selector, w promql.Window, minSample float64) promql.Expr {
		return quantile(q, s, b.sampled(w)).And(s.Count().In(b.sampled(w)).Where(">=", minSample))
	}
	smoothed := func(q float64, s promql.Selector) promql.Expr {
		return scale.apply(line(q, s, smoothing, float64(minSample)))
	}
	p.series(name, smoothed(alert.Quantile, times), color(primary)).
		latest(latestPoint, scale.apply(chartQuantile(alert.Quantile, times, smoothing)), color(primary), notInLegend()).
		series("median", smoothed(0.5, times), color(second)).
		series(name+", "+comparedWith, smoothed(alert.Quantile, times.Ago(compareOffset)), faint()...).
		withScaledThresholds(k, scale)
	if l, ok := b.limitOf(k); ok {
		*p.Description += "\n\nOrange points show the " + name + " over only " + string(peakWindow) + ", where that exceeds the threshold."
		peaks := line(alert.Quantile, times, peakWindow, max(l.minCount, float64(minSample))).Where(">", l.Critical)
		p.series(peakLine, scale.apply(peaks), peakStyle()...)
	}
	return p
}
