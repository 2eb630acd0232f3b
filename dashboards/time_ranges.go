package dashboards

import (
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"

	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

// timePicker offers only ranges that end now or earlier. Grafana's own "Today" and "This week" end in
// the future, where instant queries find no samples, and compare part of a period with a whole period.
func timePicker() *dashboard.TimePickerConfig {
	return &dashboard.TimePickerConfig{QuickRanges: []dashboard.TimeOption{
		{Display: "Last 1 hour", From: "now-1h", To: "now"},
		{Display: "Last 6 hours", From: "now-6h", To: "now"},
		{Display: "Last 24 hours", From: "now-24h", To: "now"},
		{Display: "Last 7 days", From: "now-7d", To: "now"},
		{Display: "Last 30 days", From: "now-30d", To: "now"},
		{Display: "Today so far", From: "now/d", To: "now"},
		{Display: "This week so far", From: "now/w", To: "now"},
		{Display: "This month so far", From: "now/M", To: "now"},
		{Display: "Yesterday", From: "now-1d/d", To: "now-1d/d"},
		{Display: "Previous week", From: "now-1w/w", To: "now-1w/w"},
		{Display: "Previous month", From: "now-1M/M", To: "now-1M/M"},
	}}
}

// atPresent makes a panel show the current state in any relative time range, because bookmarks and older
// Grafana versions can still select "Today". Grafana ignores this setting in an absolute range.
func (p *panel) atPresent() *panel {
	p.TimeFrom = new(rules.IncidentRange.String())
	p.HideTimeOverride = new(true)
	return p
}

// autoCompare is the value of the option "auto" under "Compare with". It is a valid duration, because links also
// pass it to users' own dashboards, and it is spelled so that it differs from a fixed week.
const autoCompare = "1w0d"

// addCompareVariables adds the menu "Compare with", and the hidden offset that panels use. The menu is not a query
// variable, because every refresh would then reset a value that is not among its options.
func (b *board) addCompareVariables() {
	menu := customVariable("compare", "Compare with", autoCompare,
		option("auto", autoCompare), option("last week", string(week)), option("previous period", string(promql.Range)))
	offset := offsetVariable()
	b.addOptionalVariable(menu, b.uses(offset.Name))
	if b.uses(offset.Name) {
		b.addVariable(offset)
	}
}

// offsetVariable returns a variable that repeats the choice under "Compare with". For "auto", it has the length of the
// time range, rounded up to whole weeks, so that both periods have the same weekdays and do not overlap.
func offsetVariable() dashboard.VariableModel {
	const (
		// A week in which the clocks go back has 3600 seconds more.
		weeks = `count_values("o", clamp_min(ceil(vector(($__range_s - 3600) / 604800)), 1))`
		auto  = `label_replace(` + weeks + `, "o", "${1}w=${1}w earlier", "o", "(.+)")`
		// The result is like "7d=last week;5w=5w earlier". Unlike label_replace, label_join keeps the $ in $__range.
		chosenAndAuto = `label_join(` + auto + `, "o", "$compare=${compare:text};", "none", "o")`
	)
	v := queryVariable(variableName(compareOffset), "query_result("+chosenAndAuto+")")
	v.Regex = new(`/"(?:` + autoCompare + `=.*;)?(?<value>[^=]+)=(?<text>[^;"]+)/`)
	v.Hide = new(dashboard.VariableHideHideVariable)
	v.Current = option("1w earlier", "1w")
	v.SkipUrlSync = new(true) // a value from a link would override the query's result
	return v
}

// autoWindow is a trailing window that grows with the time range.
type autoWindow struct {
	variable promql.Window
	shortest time.Duration
	perRange int32
}

var (
	// autoSmoothing is three hours in a day, and a day in a week, where a shorter window would make each quiet night stand out.
	autoSmoothing = autoWindow{"$proportional", 3 * time.Hour, 6}
	// autoDays is a day, or a week in a range of a year.
	autoDays = autoWindow{wholeDays, day, maxPoints}
	// autoPeak is two hours in ranges of up to a week, and about two steps of a trend in longer ranges.
	autoPeak = autoWindow{peakWindow, 2 * time.Hour, trendPoints / 2}
	// autoOutage is 30 minutes in a day, and three hours in a week.
	autoOutage = autoWindow{outageWindow, 20 * time.Minute, maxPoints}
)

// in returns the window that Grafana calculates for a time range of the given length.
func (w autoWindow) in(length time.Duration) time.Duration {
	return max(w.shortest, roundStep(length/time.Duration(w.perRange)))
}

func (w autoWindow) model() dashboard.VariableModel {
	name := variableName(w.variable)
	return dashboard.VariableModel{
		Type: dashboard.VariableTypeInterval, Name: name, Query: stringQuery("20m,1h,3h,8h,1d,3d,7d"),
		Auto: new(true), AutoMin: new(rules.Duration(w.shortest).String()), AutoCount: &w.perRange,
		Current: option("auto", "$__auto_interval_"+name), Refresh: new(dashboard.VariableRefreshOnTimeRangeChanged),
		Hide: new(dashboard.VariableHideHideVariable),
	}
}

// addWindowVariables adds the variables for the trailing windows that the panels use.
func (b *board) addWindowVariables() {
	if b.uses(variableName(smoothing)) {
		b.addSmoothingVariables()
	}
	for _, w := range []autoWindow{autoDays, autoPeak, autoOutage} {
		if v := w.model(); b.uses(v.Name) {
			b.addVariable(v)
		}
	}
}
