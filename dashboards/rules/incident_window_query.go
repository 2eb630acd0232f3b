package rules

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// IncidentWindows returns a query with the value 1 for each alert that fires because a KPI differs from its usual value.
// Its label window has the shortest unusual window, to which the alert's notification also refers.
func IncidentWindows() promql.Expr {
	each := func(d *metric.Def) promql.Expr { return promql.Scope{}.Of(d).Each() }
	subject := []metric.Label{
		promql.Job, metric.Bot, metric.Channel, collectors.Tool, collectors.Segment, segmentOutcome, collectors.BaselineKPI,
	}
	unusual := each(deviationSeries).Where(">", 1).Or(each(lowSeries))
	shortest := each(increaseOf(collectors.BaselineObservations)).And(unusual).Lowest(subject...)
	windows := each(ongoingSeries).MulCopying([]metric.Label{alertWindow}, shortest, subject...)
	return windows.Aggregate("group", append(subject, alertName, alertWindow)...)
}

// IncidentWindowViews maps each window of [IncidentWindows] to the view that a link should open.
func IncidentWindowViews() map[string]View {
	views := map[string]View{}
	for _, w := range usualWindows {
		views[w.length.String()] = View{rangeFor(w.length), w.length}
	}
	return views
}
