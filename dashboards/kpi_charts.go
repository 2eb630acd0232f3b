package dashboards

import (
	"slices"
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// Every point of a chart of counts covers one whole step, so no part of the time range is left out, however
// long the range is.

// chartHeight is the height of the first line of charts, which ends with a laptop's first screen.
const chartHeight = 7

// alertCharts places three or more panels in two lines. They fill the first screen below the status line, so
// the link of any alert opens with its chart in view.
func (b *board) alertCharts(charts ...*panel) {
	b.line(chartHeight, charts[:2]...)
	for _, p := range ofType(charts[2:], "timeseries") {
		options[timeseries.Options](p).Legend.Placement = common.LegendPlacementRight // leaves more height for the lines
	}
	b.line(5, charts[2:]...)
}

// perStep evaluates a KPI over each step of a chart.
func (b *board) perStep(k collectors.KPI, by ...metric.Label) promql.Expr {
	return b.scope.KPI(k, promql.Interval, "", by...)
}

// lastInStep returns the last value that a query of gauges had in each step of a chart.
func lastInStep(e promql.Expr) promql.Expr { return e.Over("last_over_time", promql.Interval, "1m") }

// withTrailingSteps makes each point of a chart cover the step before it, so that the last point is no partial count.
func (p *panel) withTrailingSteps() *panel {
	*p.Description += "\n\nEach point covers the step before it. The large dot covers one step up to the end of the time range."
	p.trailing = true
	return p
}

// latestStep starts the legend of the dot that ends a line of trailing steps.
const latestStep = "latest, "

// trailingLine adds a line of trailing steps. It saves the query for a dot, which suits a chart's secondary values.
func (p *panel) trailingLine(name string, e promql.Expr, fields ...field) *panel {
	return p.query(name, false, "", e.Trailing(), fields...)
}

// trailingSeries adds a line of trailing steps, and a dot for the newest data that the line omits.
func (p *panel) trailingSeries(name string, e promql.Expr, fields ...field) *panel {
	p.trailingLine(name, e, fields...)
	if !e.LooksAhead() {
		return p // the comparison period needs no dot
	}
	return p.latest(latestStep+name, e.Trailing(), append(slices.Clone(fields), notInLegend())...)
}

// countTrend charts a count, and its values in the comparison period.
func (b *board) countTrend(k collectors.KPI) *panel {
	return b.bars(k.Name+" over time", k.Description).series(lowerFirst(k.Name), b.perStep(k), color(primary)).withComparison(k)
}

// countBars draws a series as bars on a second axis, in a chart of lines with another unit.
func countBars(c string) []field {
	return []field{
		color(c), unit(unitCount), decimals(0), fromZero(),
		custom("drawStyle", common.GraphDrawStyleBars),
		custom("barAlignment", common.BarAlignmentBefore),
		custom("barWidthFactor", 0.9),
		custom("fillOpacity", 20),
		custom("lineWidth", 0),
		custom("showPoints", common.VisibilityModeNever),
		custom("axisPlacement", common.AxisPlacementRight),
		custom("axisSoftMax", 10),
		custom("thresholdsStyle", common.GraphThresholdsStyleConfig{Mode: common.GraphThresholdsStyleModeOff}),
	}
}

// axisScale is the size of one unit on a chart's axis, such as 60 for minutes.
type axisScale float64

func (s axisScale) apply(e promql.Expr) promql.Expr {
	if s == 1 {
		return e
	}
	return e.Div(promql.Number(float64(s)))
}

// percentileAxis marks the last bucket in a chart of a histogram's percentiles, and sets the unit. That is minutes if the threshold
// is two minutes or more, because Grafana puts axis ticks at round numbers of seconds, which gives labels such as 16.7 minutes.
func (p *panel) percentileAxis(histogram *metric.Def, thresholdSeconds float64) axisScale {
	*p.Description += estimateNote + ` The highest value that a line can reach means "` + overLastBound(histogram) + `".`
	if thresholdSeconds < 120 {
		p.set(unit(unitSeconds), markLastBucket(histogram, 1))
		return 1
	}
	p.set(unit(unitMinutes), markLastBucket(histogram, 60))
	return 60
}

// withThresholds draws a KPI's thresholds, and ties its alerts to the chart.
func (p *panel) withThresholds(k collectors.KPI) *panel { return p.withScaledThresholds(k, 1) }

func (p *panel) withScaledThresholds(k collectors.KPI, scale axisScale) *panel {
	l, ok := p.board.limitOf(k)
	p.watchedBy(l.alerts...)
	if !ok || l.noLine {
		return p
	}
	l.Critical /= float64(scale)
	p.limitLine(l)
	if l.colorOnly {
		*p.Description += "\n\nThe dashed orange line is the critical threshold."
	} else {
		*p.Description += alertThresholdNote
	}
	return p.withOverriddenThresholds(l, scale)
}

// withOverriddenThresholds draws the thresholds that overrides set for some bots.
func (p *panel) withOverriddenThresholds(l limit, scale axisScale) *panel {
	for _, o := range l.overrides {
		// The line appears only if a bot of the override is selected.
		s := p.board.scope
		s.BotChannel = slices.Concat(s.BotChannel, o.Matchers)
		threshold := promql.Number(o.At / float64(scale)).Func("vector").AndAny(s.Of(collectors.ChatsStarted).Each())
		p.series("threshold for "+plainText(o.Name), threshold, dashedIn(warning)...)
	}
	return p
}

// plainText removes the characters with which a name from the configuration could refer to a
// Grafana variable or a label.
var plainText = strings.NewReplacer("$", "", "{", "", "}", "", "[[", "[").Replace

// withComparison adds a dashed line with the KPI's values in the comparison period.
func (p *panel) withComparison(k collectors.KPI) *panel {
	*p.Description += comparisonLineNote
	return p.series(comparedWith, p.board.scope.KPI(k, promql.Interval, compareOffset), dashed()...)
}

// partsOver charts a KPI with one series for each value of a label.
func (p *panel) partsOver(k collectors.KPI, l metric.Label, styles ...labelStyle) *panel {
	return p.series(legendOf(l), p.board.perStep(k, l)).styled(styles)
}

// seriesName is the label from which Grafana names a series internally.
var seriesName = metric.Label{Name: "__name__"}

// colorByName gives a name the same color in every chart. Each series needs its legend in the label seriesName, because
// Grafana before 11.3 derives the color from that label, and would draw all series in one color.
func colorByName() field { return colorMode(dashboard.FieldColorModeIdPaletteClassicByName) }

// topLegend is the legend of [panel.topSeries]. Each series has only one of the labels.
const topLegend = "{{__name__}}{{rest}}"

// topSeries charts the seven label values with the largest totals in the selected time range, and one
// more series with the sum of all others. The same seven are shown at every step, so their colors
// stay fixed.
func (p *panel) topSeries(d *metric.Def, l metric.Label) *panel {
	*p.Description += "\n\nThe top seven are shown separately, and the rest are summed as \"others\"."
	each := p.board.of(d).In(promql.Interval, l)
	top := p.board.of(d).AtEnd().In(promql.Range, l).Top(7)
	// A single query ranks the values only once. The rest has its own label, so that it comes last.
	rest := metric.Label{Name: "rest"}
	named := each.And(top).JoinLabels(seriesName, l).Or(each) // "or" ignores seriesName
	return p.series(topLegend, named.ReplaceLabel(seriesName, rest, "", "others").Sum(seriesName, rest)).
		override("byName", "others", color(neutral)).
		override("byName", metric.Other, displayName(allOthers))
}

// withRankedLegend shows the legend as a table with Grafana's calculations, such as "max". The table is sorted by the
// column with the given heading, largest first.
func (p *panel) withRankedLegend(heading string, calculations ...string) *panel {
	options[timeseries.Options](p).Legend = common.VizLegendOptions{
		ShowLegend: true, DisplayMode: common.LegendDisplayModeTable, Placement: common.LegendPlacementRight,
		Calcs: calculations, SortBy: &heading, SortDesc: new(true),
	}
	return p
}

// legendOf returns a legend that lists the values of the labels.
func legendOf(labels ...metric.Label) string {
	names := make([]string, len(labels))
	for i, l := range labels {
		names[i] = "{{" + l.Name + "}}"
	}
	return strings.Join(names, " ")
}

// withoutFill leaves the area below the lines empty, because many overlapping areas hide the lines.
func withoutFill(c *timeseries.FieldConfig) { c.FillOpacity = new(0.0) }
