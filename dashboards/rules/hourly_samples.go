package rules

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// hourlyCount is like count, but reads only one sample an hour if the window is a day or longer.
func (sel selection) hourlyCount(c collectors.Count, w, ago Duration, per ...metric.Label) promql.Expr {
	if w < day {
		return sel.count(c, w, ago, per...)
	}
	var offset promql.Window
	if ago > 0 {
		offset = ago.window()
	}
	return sel.scope.Count(c, w.window()+":1h", offset, groupLabels(sel.perInstallation(), c, per)...)
}

// hourlyMean returns a KPI's value from hourly samples, if its sample size is at least minCount.
func (sel selection) hourlyMean(k collectors.KPI, w, ago Duration, minCount float64, per ...metric.Label) promql.Expr {
	size := sel.hourlyCount(k.Denominator, w, ago, per...).Where(">=", minCount)
	return sel.hourlyCount(k.Numerator, w, ago, per...).Div(size)
}
