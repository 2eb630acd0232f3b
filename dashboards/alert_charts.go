package dashboards

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
	"github.com/prometheus/common/model"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

// alertChart charts the value that an alert watches, and its threshold. Both come from the alert's
// rules, including the rules for per-bot overrides. The key identifies the alert in the
// configuration. The result is nil if the alert is disabled.
func (b *board) alertChart(title, key string) *panel {
	list := b.rulesOf(key)
	if len(list) == 0 {
		return nil
	}
	// A dashboard without a bot variable shows the highest value of any bot, which a total would hide.
	worst := len(b.scope.BotChannel) == 0
	p := b.lines(title, describeAlert(list, worst)).watchedBy(key)
	p.Interval = new("5m") // the rules' windows already smooth the values

	p.set(units[list[0].Signal.Unit]...)
	scaled := func(e promql.Expr) promql.Expr { return e }
	limit := time.Duration(list[0].Signal.Limit).Seconds()
	if limit > 0 {
		scaled, limit = p.durationAxis(limit)
	}
	// A fixed duration needs no query, unless overrides make it depend on the selected bot.
	fixed := limit > 0 && len(list) == 1
	if fixed {
		p.limitLine(upperLimit(limit))
	}

	var drawn []string // the query and the legend of each line, because several rules can share a line
	draw := func(a *rules.Alert, name string, e promql.Expr, fields ...field) bool {
		text, _ := e.PromQL() // query reports the error
		legend := signalLegend(a, name)
		if slices.Contains(drawn, text) || slices.Contains(drawn, legend) {
			return false
		}
		drawn = append(drawn, text, legend)
		p.query(legend, false, "", e, fields...)
		return true
	}
	colors, values := []string{primary, second, third, positive}, 0
	for _, a := range list {
		value, threshold := a.Signal.Queries(b.scope, scaled)
		if worst {
			value, _ = a.Signal.Queries(b.scope, func(e promql.Expr) promql.Expr { return scaled(e.Max()) }, botChannel...)
		}
		var style []field
		if len(a.Signal.Per) == 0 { // otherwise each label value gets a color from the palette
			style = []field{color(colors[values%len(colors)])}
		}
		if draw(a, a.Signal.Value, value, style...) {
			values++
		}
		if !fixed {
			draw(a, cmp.Or(a.Signal.Reference, "threshold"), threshold, referenceStyle(a)...)
		}
	}
	if slices.ContainsFunc(list, comparesWithUsual) {
		p.chart(withoutFill)
	}
	if list[0].Signal.Unit == collectors.UnitScore {
		// A score moves too little to be legible on an axis that starts at 0.
		p.set(anyMinimum()).chart(func(c *timeseries.FieldConfig) { c.AxisSoftMin = nil })
	}
	return p.noValue("No data in this time range")
}

// rulesOf returns the rules of an alert, without the incident rule that combines them.
func (b *board) rulesOf(key string) []*rules.Alert {
	return slices.DeleteFunc(slices.Clone(b.alertRules), func(a *rules.Alert) bool { return a.Key != key || a.Incident })
}

// ruleWindows returns the distinct windows of an alert's rules, shortest first. The window label of
// each rule must be a duration.
func (b *board) ruleWindows(key string) []rules.Duration {
	var windows []rules.Duration
	for _, a := range b.rulesOf(key) {
		w, err := model.ParseDuration(a.Window)
		b.errs = append(b.errs, err)
		windows = append(windows, rules.Duration(w))
	}
	slices.Sort(windows)
	return slices.Compact(windows)
}

// comparesWithUsual reports whether a rule fires if its KPI is worse than usual.
func comparesWithUsual(a *rules.Alert) bool { return a.Labels["baseline"] == "usual" }

// referenceStyle returns the style of the line that a rule's value is compared with. A measured
// reference, such as the number of user messages, is as prominent as the value.
func referenceStyle(a *rules.Alert) []field {
	if comparesWithUsual(a) {
		return dashed() // gray, because the line is not a threshold
	}
	style := append(slices.DeleteFunc(dashed(), func(f field) bool { return f.Id == "color" }), color(negative))
	if a.Signal.Reference != "" {
		style = append(slices.DeleteFunc(style, func(f field) bool { return f.Id == "custom.lineWidth" }), custom("lineWidth", 2))
	}
	return style
}

// durationAxis sets the unit of a chart of durations, which is minutes if the threshold is two
// minutes or more. It returns a function that converts a query from seconds to that unit, and the
// threshold in that unit.
func (p *panel) durationAxis(thresholdSeconds float64) (scaled func(promql.Expr) promql.Expr, threshold float64) {
	if thresholdSeconds < 120 {
		p.set(unit(unitSeconds))
		return func(e promql.Expr) promql.Expr { return e }, thresholdSeconds
	}
	p.set(unit(unitMinutes))
	return inMinutes, thresholdSeconds / 60
}

// quantileTrend charts the median of the durations that k averages, and the percentile that their
// alert watches, with its threshold and its values in the comparison period.
func (b *board) quantileTrend(title, what string, k collectors.KPI) *panel {
	alert, histogram := b.alertLimits[k.Name], k.Numerator.Series[0]
	histogram.Read = collectors.ReadValue
	times, name := b.scope.Series(histogram), percentileName(alert.Quantile)
	p := b.lines(title, "Median and "+name+" of "+what+". The dashed orange line is the alert threshold for the "+name+"."+
		estimateNote+comparisonLineNote)
	scaled, threshold := p.durationAxis(alert.At)
	return p.series("median", scaled(quantile(0.5, times, promql.Interval)), color(primary)).
		series(name, scaled(quantile(alert.Quantile, times, promql.Interval)), color(second)).
		series(name+", "+comparedWith, scaled(quantile(alert.Quantile, times.Ago(compareOffset), promql.Interval)), dashed()...).
		limitLine(upperLimit(threshold, alert.Alerts...))
}

// signalLegend returns the legend of a line in an alert's chart.
func signalLegend(a *rules.Alert, name string) string {
	for _, l := range a.Signal.Per {
		name = "{{" + l.Name + "}}, " + name
	}
	if override := a.Labels["override"]; override != "" {
		name += " (" + plainText(override) + ")"
	}
	return name
}

// plainText removes the characters with which a name from the configuration could refer to a
// Grafana variable or a label.
var plainText = strings.NewReplacer("$", "", "{", "", "}", "", "[[", "[").Replace

// describeAlert returns the description of a chart for the rules of one alert.
func describeAlert(list []*rules.Alert, worst bool) string {
	text := "The value that the alert " + list[0].Name + " watches. " + list[0].Meaning + "\n\n"
	for _, a := range list {
		if a.Labels["override"] == "" && !comparesWithUsual(a) {
			text += "- It fires if " + a.Threshold + ".\n"
		}
	}
	if slices.ContainsFunc(list, comparesWithUsual) {
		text += "- It fires if the value is far worse than usual. The dashed gray line shows the same time last week. The fewer " +
			"events there are, the further from that line the value must be.\n"
	}
	text += "\nThe alert checks each bot and channel separately. "
	if worst {
		return text + "The chart shows the highest value of any bot and channel."
	}
	return text + "The chart combines the selected bots and channels, so select one of each to see exactly what the alert sees."
}
