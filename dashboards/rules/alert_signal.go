package rules

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// Signal is the value that an alerting rule watches, together with its threshold. The rule and its
// chart are built from the same Signal, so they always agree.
type Signal struct {
	Unit  collectors.Unit
	Limit Duration // the threshold, if it is a fixed duration
	// Value and Reference are the names of the two lines in a chart's legend. Reference defaults to
	// "threshold".
	Value, Reference string
	Per              []metric.Label // labels other than bot and channel for which the rule fires separately

	window   Duration // period that the value covers
	operands func(selection) (value, threshold promql.Expr)
	rule     selection
}

// crossed returns the signal's value for each bot and channel where it compares with the threshold
// as op says.
func (sel selection) crossed(s Signal, op string) promql.Expr {
	value, threshold := s.operands(sel)
	return value.Compare(op, threshold)
}

// chartedRule declares an alert that has one rule with the given texts. The function returns the
// rule's condition and its signal.
func chartedRule[S settings](key string, defaults S, form func(selection, S) (promql.Expr, Signal), texts Alert) alertSpec {
	return alert(key, defaults, func(sel selection, s S) {
		a := texts
		a.Expr, a.Signal = form(sel, s)
		sel.addAlert(a)
	})
}

// lastWindow returns the legend of a value that covers a rolling window, such as "last 1h".
func lastWindow(w Duration) string { return "last " + w.String() }

// Queries returns the queries that chart the signal in a dashboard's scope, up to the latest scrape.
// They combine the selected bots and channels, except that they group by the given labels. If
// overrides exempt all of the selected bots and channels from the rule, the queries have no result.
// The function adapt is applied to both, for example to convert their unit.
func (s Signal) Queries(scope promql.Scope, adapt func(promql.Expr) promql.Expr, by ...metric.Label) (value, threshold promql.Expr) {
	sel := s.rule
	scope.BotChannel = slices.Concat(scope.BotChannel, sel.scope.BotChannel) // the rule's own matchers select its override
	sel.scope, sel.by, sel.charting = scope, by, true
	value, threshold = s.operands(sel)
	// The last point is exactly what the rule computes. The others only sample long windows.
	sel.sampling = true
	sampledValue, sampledThreshold := s.operands(sel)
	value = adapt(value).AtEndOr(adapt(sampledValue))

	covered := sel.withoutOverridden(scope.Of(collectors.ChatsStarted).Now())
	if len(threshold.Defs()) == 0 {
		threshold = adapt(threshold.Func("vector")).AndAny(covered)
	} else if threshold = adapt(threshold).AtEndOr(adapt(sampledThreshold)); len(sel.except) > 0 {
		threshold = threshold.AndAny(covered)
	}
	if len(sel.except) > 0 {
		value = value.AndAny(covered)
	}
	return value, threshold
}

// Range returns the time range that a link to the alert's dashboard opens. It covers two of the
// rule's windows, so that a chart also shows the time before the problem began.
func (a *Alert) Range() Duration { return max(IncidentRange, 2*a.Signal.window) }

// minChartSample is the smallest denominator for which a chart shows a ratio.
const minChartSample = 5

// chartWindow returns the window over which a chart reads a count. A chart evaluates its window at
// every step, so reading every sample of a long window would be expensive.
func (sel selection) chartWindow(w Duration) promql.Window {
	if !sel.sampling || w < day {
		return w.window()
	}
	const samples = 48
	return w.window() + ":" + (w / samples / minute * minute).window()
}
