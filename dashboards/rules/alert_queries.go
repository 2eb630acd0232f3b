package rules

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// perInstallation returns the labels that identify an installation, followed by the given labels.
func (b *builder) perInstallation(more ...metric.Label) []metric.Label {
	return slices.Concat(b.scope.Installation, more)
}

// perBot returns the labels that identify one channel of a bot, followed by the given labels.
func (b *builder) perBot(more ...metric.Label) []metric.Label {
	return append(b.perInstallation(metric.Bot, metric.Channel), more...)
}

// perLocation is like perBot, but has only the target labels of [promql.Location]. It is for matching the series ALERTS, to which
// vmalert and Thanos Ruler add their external labels, and for templates.
func (b *builder) perLocation(more ...metric.Label) []metric.Label {
	return slices.Concat(b.cfg.location(), []metric.Label{metric.Bot, metric.Channel}, more)
}

// groupLabels returns the labels that a count is grouped by. These are the target labels, then bot and channel if
// the metric has them, and then the given extra labels.
func groupLabels(target []metric.Label, c collectors.Count, per []metric.Label) []metric.Label {
	if c.Series[0].Metric.PerPair() {
		return slices.Concat(target, []metric.Label{metric.Bot, metric.Channel}, per)
	}
	return slices.Concat(target, per)
}

// baselineWindow is a week that is sampled hourly. A baseline needs no more precision, and a rule that
// read every sample of a week each minute would cost as much as all other rules together.
const baselineWindow promql.Window = "7d:1h"

// count returns a query for a count over a window. The parameter "ago" shifts the window into the
// past.
func (sel selection) count(c collectors.Count, w, ago Duration, per ...metric.Label) promql.Expr {
	var before promql.Window
	if ago > 0 {
		before = ago.window()
	}
	if ago > 0 && w == week {
		return sel.scope.Count(c, baselineWindow, before, groupLabels(sel.perInstallation(), c, per)...)
	}
	return sel.scope.Count(c, w.window(), before, groupLabels(sel.perInstallation(), c, per)...)
}

// withMinCount keeps an alert from firing on too few events. It keeps only the series for which the
// given count reaches minCount in the window.
func (sel selection) withMinCount(e promql.Expr, c collectors.Count, w, ago Duration, minCount float64) promql.Expr {
	return e.And(sel.count(c, w, ago).Where(">=", minCount))
}

// existedAgo returns a query that has a result if the count's series already existed the given time
// ago. Alerts use it to avoid treating a partly covered window as complete.
func (sel selection) existedAgo(c collectors.Count, ago Duration, per ...metric.Label) promql.Expr {
	var earlier []promql.Expr
	for i, series := range c.Series {
		if i == 0 || series.Optional && !series.Minus {
			earlier = append(earlier, sel.scope.Series(series).Ago(ago.window()).EachOver("last_over_time", hour.window()))
		}
	}
	return promql.Union(earlier...).Sum(groupLabels(sel.perInstallation(), c, per)...)
}

// minCountAround returns a query for how many events there were, at the least, around an earlier
// time, such as this time yesterday. It takes the smallest count among the windows that end within
// 90 minutes of that time. The margin is needed because daylight saving time shifts user activity
// by an hour.
func (sel selection) minCountAround(c collectors.Count, w, ago Duration) promql.Expr {
	return sel.count(c, w, 0).OverAgo("min_over_time", (3 * hour).window(), (30 * minute).window(), (ago - 90*minute).window())
}

// lastKnown fills the gaps in an expression, so that an outage of the exporter or of NATS does not resolve the alert. Series
// that are gone for good, as after a job was renamed, keep their alerts for just as long.
func lastKnown(e promql.Expr) promql.Expr {
	return e.Over("last_over_time", (6 * hour).window(), minute.window())
}

// countAbove returns an alert condition that is true if a count exceeds its threshold.
func countAbove(count collectors.Count, per ...metric.Label) func(selection, Count) promql.Expr {
	return func(sel selection, s Count) promql.Expr {
		sel.scope.Undivided = s.Above == 0
		return sel.count(count, s.Window, 0, per...).Where(">", s.Above)
	}
}

// The series that Prometheus writes for each alert, and its labels.
var (
	alertName     = metric.Label{Name: "alertname"}
	alertState    = metric.OneOf("alertstate", "pending", "firing")
	alertWindow   = metric.Label{Name: "window"}
	alertBaseline = metric.Label{Name: "baseline"}
	alertSeverity = metric.Label{Name: "severity"}
	alertModule   = metric.Label{Name: "module"}
	alertSeries   = &metric.Def{Name: "ALERTS", Type: metric.TypeGauge, Labels: []metric.Label{
		metric.Bot, metric.Channel, alertName, alertState, alertWindow, alertBaseline, alertSeverity, alertModule,
		collectors.Tool, collectors.Evaluator, collectors.Segment, segmentOutcome,
	}}
)

// firing selects the firing alerts with one of the names. Match them on [builder.perLocation].
func (sel selection) firing(names ...string) promql.Selector {
	scope := promql.Scope{BotChannel: sel.scope.BotChannel, Installation: sel.cfg.location()}
	return scope.Of(alertSeries).Is(alertName, names...).Is(alertState, "firing")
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

var cluster = metric.Label{Name: "cluster"}

func isCluster(l metric.Label) bool { return l.Name == cluster.Name }

// ReadsOwnState reports whether the alert has a lower threshold while it fires, which a backtest cannot reproduce.
func (a *Alert) ReadsOwnState() bool {
	readsOtherRule := a.Key == waitLong || a.Key == unanswered
	return !readsOtherRule && slices.Contains(a.Expr.Defs(), alertSeries)
}
