package dashboards

import (
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"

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
func (b *board) addCompareVariable() {
	const (
		// A week in which the clocks go back has 3600 seconds more.
		days       = `count_values("option", 7 * clamp_min(ceil(vector(($__range_s - 3600) / 604800)), 1))`
		wholeWeeks = `label_replace(` + days + `, "option", "${1}d=$1 days earlier", "option", "(.+)")`
		previous   = `label_replace(vector(1), "option", "$__range=previous period", "", "")`
	)
	v := queryVariable(variableName(compareOffset), "query_result("+wholeWeeks+" or "+previous+")")
	v.Label = new("Compare with")
	v.Regex = new(`/"(?<value>\w+)=(?<text>.+)"/`)
	v.Current = option("7 days earlier", "7d")
	b.addOptionalVariable(v)
}

// By default, trends have a window of three hours in a day, and of six hours in a week. That evens out
// chance at 1,000 chats a day, and keeps an outage of an hour visible.
const (
	minAutoSmoothing = 3 * time.Hour
	windowsPerRange  = 28
)

// addSmoothingVariable adds the variable for the trailing window of trends, which the links of alerts set.
func (b *board) addSmoothingVariable() {
	const windows = "20m,1h,3h,8h,1d,3d,7d"
	name := variableName(smoothing)
	b.addVariable(dashboard.VariableModel{
		Type: dashboard.VariableTypeInterval, Name: name, Label: new("Smoothing"), Query: stringQuery(windows),
		Auto: new(true), AutoMin: new(rules.Duration(minAutoSmoothing).String()), AutoCount: new(int32(windowsPerRange)),
		Current: option("auto", "$__auto_interval_"+name), Refresh: new(dashboard.VariableRefreshOnTimeRangeChanged),
	})
}
