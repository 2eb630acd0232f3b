package rules

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// The series that Prometheus writes for each alert, and its labels.
var (
	alertName     = metric.Label{Name: "alertname"}
	alertState    = metric.OneOf("alertstate", "pending", "firing")
	alertWindow   = metric.Label{Name: "window"}
	alertBaseline = metric.Label{Name: "baseline"}
	alertSeverity = metric.Label{Name: "severity"}
	alertSeries   = &metric.Def{Name: "ALERTS", Type: metric.TypeGauge, Labels: []metric.Label{
		metric.Bot, metric.Channel, alertName, alertState, alertWindow, alertBaseline, alertSeverity,
		collectors.Tool, collectors.Evaluator, collectors.Segment, segmentOutcome,
	}}
)

// ruleOutput selects a series that rules write. Such a series has only the target labels of its installation.
func (sel selection) ruleOutput(d *metric.Def) promql.Selector {
	return promql.Scope{BotChannel: sel.scope.BotChannel, Installation: sel.scope.Installation}.Of(d)
}

// firing selects the firing alerts with the given names.
func (sel selection) firing(names ...string) promql.Selector {
	return sel.ruleOutput(alertSeries).Is(alertName, names...).Is(alertState, "firing")
}
