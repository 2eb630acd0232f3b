package rules

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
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

// firing selects the firing alerts with a name. They have only the target labels of their installation.
func (sel selection) firing(name string) promql.Selector {
	scope := promql.Scope{BotChannel: sel.scope.BotChannel, Installation: sel.scope.Installation}
	return scope.Of(alertSeries).Is(alertName, name).Is(alertState, "firing")
}

// wasFiring returns the alerts of a selector that fired in the last hour. Unlike the current value of ALERTS, they
// outlast a restart of Prometheus.
func (sel selection) wasFiring(alerts promql.Selector) promql.Expr {
	e := alerts.EachOver("last_over_time", hour.window())
	if !slices.ContainsFunc(sel.scope.Installation, isCluster) {
		return e
	}
	// vmalert and Thanos Ruler add their external labels to ALERTS, so its cluster may be one that no exporter has.
	external := alerts.Each().Unless(sel.scope.Of(self.Ready).Each(), cluster)
	return e.Or(external.Without("max", cluster))
}

// ReadsOwnState reports whether the alert has a lower threshold while it fires, which a backtest cannot reproduce.
func (a *Alert) ReadsOwnState() bool { return slices.Contains(a.Expr.Defs(), alertSeries) }
