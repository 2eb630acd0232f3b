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

// addCompareVariable adds the variable for the offset of the comparison period. Its default is the length of the time
// range, rounded up to whole weeks, so that both periods have the same weekdays and do not overlap.
//
// On every refresh, Grafana selects the first option if the selected option is gone. The default therefore sorts first,
// and its value is in weeks, so that it never equals a fixed option. The fixed options keep the values of bookmarks.
func (b *board) addCompareVariable() {
	const (
		// A week in which the clocks go back has 3600 seconds more.
		weeks      = `count_values("option", clamp_min(ceil(vector(($__range_s - 3600) / 604800)), 1))`
		wholeWeeks = `label_replace(` + weeks + `, "option", "${1}w=${1}w earlier", "option", "(.+)")`
		// This yields the text $__range. The escape stops Grafana from expanding it before a panel uses it.
		wholeRange = `$$\x5f_range`
	)
	query := wholeWeeks
	for _, fixed := range []string{"7d=last week", "1d=previous day", wholeRange + "=previous period"} {
		query += ` or label_replace(vector(1), "option", "` + fixed + `", "option", "")`
	}
	v := queryVariable(variableName(compareOffset), "query_result("+query+")")
	v.Label = new("Compare with")
	v.Regex = new(`/"(?<value>[^=]+)=(?<text>.+)"/`)
	v.Current = option("1w earlier", "1w")
	b.addOptionalVariable(v)
}

// autoWindow is a trailing window that grows with the time range.
type autoWindow struct {
	variable promql.Window
	shortest time.Duration
	perRange int32
}

var (
	// autoSmoothing is three hours in a day, and six hours in a week. That evens out chance at 1,000 chats a day.
	autoSmoothing = autoWindow{smoothing, 3 * time.Hour, 28}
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
	}
}

// addWindowVariables adds the variables for the trailing windows that the panels use. The links of alerts set "Smoothing".
func (b *board) addWindowVariables() {
	if v := autoSmoothing.model(); b.uses(v.Name) {
		v.Label = new("Smoothing")
		b.addVariable(v)
	}
	if v := autoOutage.model(); b.uses(v.Name) {
		v.Hide = new(dashboard.VariableHideHideVariable)
		b.addVariable(v)
	}
}
