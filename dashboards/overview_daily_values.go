package dashboards

import (
	"fmt"
	"math"
	"strconv"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"

	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// dailySuffix ends the text of each cell whose value covers a day instead of an hour.
const dailySuffix = " (24 h)"

// dailyTag is added to a rounded value to identify it as a daily value. It is too small to affect
// the value's threshold color or its position in a sorted column.
const dailyTag = 0.0001

// dailyScale marks the daily values in a column that also has hourly values. Grafana cannot format
// a cell depending on the query that it came from. The query therefore rounds a daily value to one
// of a few steps and adds dailyTag, and a value mapping displays each step with dailySuffix.
type dailyScale struct {
	step  float64
	steps int // larger values are displayed as the last step
	text  func(step int) string
}

var (
	dailyPercent = dailyScale{0.01, 100, func(percent int) string { return fmt.Sprintf("%d%%", percent) }}
	dailyMinutes = dailyScale{60, 60, func(minutes int) string {
		switch minutes {
		case 0:
			return "< 1 min"
		case 60:
			return "≥ 1 hour"
		}
		return fmt.Sprintf("%d min", minutes)
	}}
)

// tagged returns a query whose results are the values that the scale's mapping recognizes. The
// second rounding removes the floating-point error of the addition.
func (s dailyScale) tagged(e promql.Expr) promql.Expr {
	return e.Func("clamp_max", s.step*float64(s.steps)).Func("round", s.step).Add(promql.Number(dailyTag)).Func("round", dailyTag)
}

// mapping returns the value mapping that displays the results of tagged.
func (s dailyScale) mapping() dashboard.ValueMapping {
	texts := map[string]dashboard.ValueMappingResult{}
	for i := range s.steps + 1 {
		value := strconv.FormatFloat(s.step*float64(i)+dailyTag, 'f', -int(math.Round(math.Log10(dailyTag))), 64)
		texts[value] = dashboard.ValueMappingResult{Text: new(s.text(i) + dailySuffix)}
	}
	return dashboard.ValueMapping{ValueMap: &dashboard.ValueMap{Type: dashboard.MappingTypeValueToText, Options: texts}}
}
