package dashboards

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// botChannel lists the labels for grouping a KPI by bot and channel.
var botChannel = []metric.Label{metric.Bot, metric.Channel}

// countAll returns a KPI that sums all series of a metric.
func countAll(d *metric.Def) collectors.KPI { return count(collectors.All(d)) }

// count wraps a count in an unnamed KPI, so that it can be passed to the panel builders.
func count(c collectors.Count) collectors.KPI { return collectors.Number("", "", c) }

// mean returns a KPI for the average of a histogram of seconds.
func mean(d *metric.Def) collectors.KPI {
	return collectors.Mean("", "", collectors.UnitSeconds, collectors.All(d))
}

// share returns a ratio KPI whose numerator is a subset of its denominator.
func share(name string, part, whole collectors.Count) collectors.KPI {
	k := collectors.Ratio(name, "", part, whole)
	k.MissingIsZero = true
	return k
}

// total evaluates a KPI over the selected time range.
func (b *board) total(k collectors.KPI, by ...metric.Label) promql.Expr {
	return b.scope.KPI(k, promql.Range, "", by...)
}

// perStep evaluates a KPI over each step of a chart.
func (b *board) perStep(k collectors.KPI, by ...metric.Label) promql.Expr {
	return b.chartScope().KPI(k, promql.Interval, "", by...)
}

// chartScope returns the scope for charts, which hides ratios of fewer than five events. Otherwise
// a single failed call at night would show as a peak of 100%.
func (b *board) chartScope() promql.Scope {
	s := b.scope
	s.MinCount = 5
	return s
}

// windowSuffix returns the title suffix for a KPI that is counted in a rolling window, and "" for
// other KPIs.
func windowSuffix(k collectors.KPI) string {
	if k.Windowed() {
		return userWindowSuffix
	}
	return ""
}

// multiStat shows several KPIs in one panel.
func (b *board) multiStat(title, description string, list ...collectors.KPI) *panel {
	p := b.stat(title, description)
	for i := range list {
		p.instant(lowerFirst(list[i].Name), b.total(list[i]), units[list[i].Unit]...)
	}
	return p
}

// lowerFirst converts the first letter of a name to lower case, unless the name starts with an
// acronym.
func lowerFirst(name string) string {
	if len(name) > 1 && name[1] >= 'a' {
		return strings.ToLower(name[:1]) + name[1:]
	}
	return name
}

// trend charts a KPI, its values in the comparison period, and its threshold.
func (b *board) trend(k collectors.KPI) *panel {
	title, description := k.Name+" over time"+windowSuffix(k), k.Description
	p := b.bars
	if k.Unit != collectors.UnitCount || k.Windowed() {
		p = b.lines
	}
	if k.Windowed() {
		description += rollingWindowNote
	}
	built := p(title, description).series(lowerFirst(k.Name), b.perStep(k), color(primary)).withComparison(k).set(units[k.Unit]...)
	if k.Denominator.Series != nil {
		built.emptyReason = fmt.Sprintf("Too few %s to chart (under %v per step)", sampleNoun(k), b.chartScope().MinCount)
	}
	if k.Optional {
		built.emptyReason = "Not reported, or " + lowerFirst(built.emptyReason)
		*built.Description += optionalNote
	}
	for _, l := range b.limits(k) {
		if b.alertLimits[k.Name].Quantile > 0 { // the threshold applies to a percentile, but the chart shows the average
			continue
		}
		built.limitLine(l)
		if k.Unit == collectors.UnitRatio && k.LowIsBad {
			// Such a rate is normally high, so an axis from 0 would flatten its changes.
			built.set(anyMinimum()).chart(func(c *timeseries.FieldConfig) { c.AxisSoftMin = new(0.9 * l.Critical) })
		}
		threshold := "critical"
		if len(l.alerts) > 0 {
			threshold = "alert"
		}
		*built.Description += "\n\nThe dashed orange line is the " + threshold + " threshold."
	}
	if k.Bounds != nil && k.Unit != collectors.UnitRatio {
		built.set(axisMin(k.Bounds[0]), axisMax(k.Bounds[1]))
	}
	return built
}

// quantile estimates a quantile of a histogram over a window. For charts, it drops the NaN results
// of steps without observations, because Grafana would draw a line across them.
func quantile(q float64, s promql.Selector, w promql.Window, by ...metric.Label) promql.Expr {
	e := s.Buckets().Increase(w).Sum(append([]metric.Label{promql.LE}, by...)...).Quantile(q)
	if w == promql.Interval {
		return e.Where(">=", 0)
	}
	return e
}

// percentileName returns the display name of a quantile, such as "p95" or "median".
func percentileName(q float64) string {
	if q == 0.5 {
		return "median"
	}
	return fmt.Sprintf("p%g", 100*q)
}

// limit holds the thresholds at which a value changes color. If the value has an alert, they equal
// the alert's threshold.
type limit struct {
	Limit
	lowIsBad bool
	alerts   []string
	minCount float64 // smallest sample size for which a ratio is meaningful
}

// upperLimit returns a limit that a value should stay below. It has no separate warning level, so
// the color changes only at the alert's threshold.
func upperLimit(critical float64, alerts ...string) limit {
	return limit{Limit: Limit{critical, critical}, alerts: alerts}
}

// limits returns a slice with the KPI's limit, or nil if it has none.
func (b *board) limits(k collectors.KPI) []limit {
	l := b.limitOf(k)
	// Treat a threshold of NaN or infinity as no limit, because JSON cannot encode it.
	if sum := l.Warning + l.Critical; l.Critical == 0 || math.IsNaN(sum) || math.IsInf(sum, 0) {
		return nil
	}
	return []limit{l}
}

// limitOf returns the limit of a KPI. Its critical value is 0 if the KPI has no limit.
func (b *board) limitOf(k collectors.KPI) limit {
	alert := b.alertLimits[k.Name]
	l := limit{Limit{alert.At, alert.At}, k.LowIsBad, alert.Alerts, max(alert.MinCount, minSampleSize)}
	switch k.Name {
	case collectors.PositiveShare.Name: // the alert's threshold applies to the negative share, so invert it
		negative := b.alertLimits[collectors.NegativeShare.Name]
		l.Limit, l.alerts, l.minCount = Limit{1 - negative.At, 1 - negative.At}, negative.Alerts, negative.MinCount
	case collectors.Containment.Name:
		l.Limit = b.cfg.Thresholds.Containment
	case collectors.ResponseRate.Name:
		l.Limit = b.cfg.Thresholds.CSATResponseRate
	}
	return l
}

// fields returns the settings that color a value by its thresholds. Healthy values are not colored
// green, because they would stay green when the exporter is down.
func (l limit) fields() []field {
	switch {
	case l.lowIsBad && l.Warning == l.Critical:
		return thresholds(negative, thresholdStep{l.Critical, plain})
	case l.lowIsBad:
		return thresholds(negative, thresholdStep{l.Critical, warning}, thresholdStep{l.Warning, plain})
	}
	return thresholds(plain, thresholdStep{l.Critical, negative})
}

// inMinutes converts seconds to minutes. Grafana puts axis ticks at round numbers of seconds, which
// gives labels such as 16.7 minutes.
func inMinutes(e promql.Expr) promql.Expr { return e.Div(promql.Number(60)) }

// units maps each KPI unit to its display settings.
var units = map[collectors.Unit][]field{
	collectors.UnitCount:   {unit(unitCount), decimals(0)},
	collectors.UnitRatio:   {unit(unitShare), decimals(1)},
	collectors.UnitMean:    {unit(unitPlain), decimals(1)},
	collectors.UnitSeconds: {unit(unitSeconds), decimals(1)},
	collectors.UnitScore:   {unit(unitPlain), decimals(2)},
	collectors.UnitMoney:   {unit(unitCount), decimals(2), mapped(noCostMapping(), smallCostMapping())},
}

// labelStyle holds the display name and color of a label value.
type labelStyle struct{ value, name, color string }

// parts adds an instant query that shows a KPI separately for each value of a label. The values
// are in the order of their styles. Without styles, the largest value comes first.
func (p *panel) parts(k collectors.KPI, l metric.Label, styles ...labelStyle) *panel {
	legend, e := "{{"+l.Name+"}}", p.board.total(k, l)
	if len(styles) == 0 {
		return p.instant(legend, e.Func("sort_desc"))
	}
	order := map[string]int{"Time": 0}
	for i, s := range styles {
		order[s.value] = i + 1
	}
	return p.instant(legend, e).styled(styles).transform("joinByField", object{"byField": "Time", "mode": "outer"}).
		transform("organize", object{"excludeByName": object{}, "indexByName": order, "renameByName": object{}})
}

// partsOver adds a range query that charts a KPI with one series for each value of a label.
func (p *panel) partsOver(k collectors.KPI, l metric.Label, styles ...labelStyle) *panel {
	return p.series("{{"+l.Name+"}}", p.board.perStep(k, l)).styled(styles)
}

// nameMapping returns a mapping from label values to their display names.
func nameMapping(styles []labelStyle) dashboard.ValueMapping {
	var words []string
	for _, v := range styles {
		words = append(words, v.value, v.name)
	}
	return valueMapping(words...)
}

// styled applies display names and colors to the series that are named after the label values.
func (p *panel) styled(styles []labelStyle) *panel {
	for _, v := range styles {
		p.override("byName", v.value, displayName(v.name), color(v.color))
	}
	return p
}

// topSeries charts the seven series with the largest totals in the selected time range, and one
// more series with the sum of all others. The same seven are shown at every step, so their colors
// stay fixed. When grouping by a single label, a hidden dashboard variable selects the seven, which
// makes the queries cheaper.
func (p *panel) topSeries(s promql.Selector, by ...metric.Label) *panel {
	if len(by) != 1 {
		return p.topSeriesInQuery(s, by...)
	}
	p.board.addTopSevenVariable(s, by[0])
	return p.series(legendOf(by), s.Like(by[0], string(topSevenVariable)).In(promql.Interval, by...)).
		series("others", s.NotLike(by[0], string(topSevenVariable)).In(promql.Interval), color(neutral))
}

// topSeriesInQuery is like topSeries, but its queries always select the seven series themselves. No
// label value becomes part of a query, so the values may contain any character.
func (p *panel) topSeriesInQuery(s promql.Selector, by ...metric.Label) *panel {
	each, top := s.In(promql.Interval, by...), s.AtEnd().In(promql.Range, by...).Top(7)
	return p.series(legendOf(by), each.And(top)).series("others", each.Unless(top).Sum(), color(neutral))
}

// withComparison adds a dashed line with the KPI's values in the comparison period.
func (p *panel) withComparison(k collectors.KPI) *panel {
	*p.Description += comparisonLineNote
	return p.series(comparedWith, p.board.chartScope().KPI(k, promql.Interval, compareOffset), dashed()...)
}

// distribution shows the share of a histogram's observations in each bucket. The callback returns a
// bucket's display name from its bounds. The query uses Grafana's heatmap format, which sorts the
// buckets and makes them non-cumulative.
func (p *panel) distribution(d *metric.Def, name func(from, to float64) string) *panel {
	s := p.board.of(d)
	in := s.Buckets().Increase(promql.Range).Sum(promql.LE).Per(s.Count().Increase(promql.Range).Sum())
	p.query("{{"+promql.LE.Name+"}}", true, prometheus.PromQueryFormatHeatmap, in).set(unit(unitShare), decimals(1))
	from := math.Inf(-1)
	for _, to := range append(slices.Clone(d.Buckets), math.Inf(1)) {
		bound := fmt.Sprintf(`%v(\.0)?`, to) // match both forms of the le label, because Prometheus 3 stores 5 as 5.0
		if math.IsInf(to, 1) {
			bound = `\+Inf`
		}
		p.override("byRegexp", bound, displayName(name(from, to)))
		from = to
	}
	return p
}
