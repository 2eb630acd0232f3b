package rules

import (
	"fmt"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

func (c comparison) record(d *metric.Def, e promql.Expr, comment string) rule {
	labels := map[string]string{collectors.BaselineKPI.Name: c.baseline.Name}
	return rule{Record: d.Name, Expr: promql.Indent(mustPromQL(e)), Labels: labels, comment: comment}
}

// inEachWindow returns the results of a query for all windows, which the label window tells apart.
func inEachWindow(query func(usualWindow) promql.Expr) promql.Expr {
	var list []promql.Expr
	for _, w := range usualWindows {
		list = append(list, query(w).WithLabel(alertWindow, w.length.String()))
	}
	return promql.Union(list...)
}

// recordSums returns the recording rules behind [comparison.recorded].
func (c comparison) recordSums() []rule {
	record := func(counter *metric.Def, comment string) rule {
		increases := inEachWindow(func(w usualWindow) promql.Expr { return c.increase(counter, w) })
		return c.record(increaseOf(counter), increases.Sum(c.subject(alertWindow)...), comment)
	}
	return []rule{
		record(collectors.BaselineObservations, "The sample size in each window. Short windows suit busy bots, and long windows small bots."),
		record(collectors.BaselineObserved, "The observed total: the number of affected chats, messages or calls, or the sum of the ratings."),
		record(collectors.BaselineExpected,
			"The usual total, which the exporter learns for each hour of the week. A lasting change is usual after three weeks."),
		record(collectors.BaselineVariance,
			"The variance that chance causes in the total. Short windows get more, because they have more chances to fire."),
		record(collectors.BaselineTolerance, "How much worse the total is on an ordinary bad day. Such days even out in long windows."),
	}
}

// recordFired returns the recording rule behind [comparison.fired].
func (c comparison) recordFired(names ...string) rule {
	const step = 5 * minute
	shares := inEachWindow(func(w usualWindow) promql.Expr {
		steps := c.firing(names...).Not(alertBaseline, "").EachOver("count_over_time", w.length.window()+":"+step.window())
		return steps.Div(promql.Number(float64(w.length / step)))
	})
	r := c.record(firedSeries, shares.Max(c.subject(alertName, alertBaseline, alertSeverity, alertWindow)...),
		"The share of each window in which an alert was firing. A window without the alert has no series.")
	if len(names) == 1 {
		r.Labels[alertName.Name] = names[0] // promtool warns about two rules with the same name and labels
	}
	return r
}

// recordOngoing returns a recording rule whose value is 1 while the alert fires and has to continue, and 0 once it can resolve.
func (c comparison) recordOngoing(hasData, recovered promql.Expr, comment string) rule {
	firing := c.firing(c.spec.key).Is(alertBaseline, learned).Each()
	continues := firing.And(hasData, c.subject()...).Unless(c.duringAlert(recovered, learned), c.subject()...)
	r := c.record(ongoingSeries, continues.Or(promql.Number(0).Mul(firing)).Max(c.subject()...), comment)
	r.Labels[alertName.Name] = c.spec.key
	return r
}

// recordIncident returns the recording rules that say when a KPI is worse than usual, and when it has recovered.
func (c comparison) recordIncident() (deviationRule, sizeRule, ongoingRule rule) {
	s := c.recorded()
	deviation := c.series(deviationSeries).Each()
	tooEarly := c.unlessScraped(c.recorded(severalDays, week).observations, c.olderThan(severalDays), c.subject()...)
	deviationRule = c.record(deviationSeries, c.deviation(s).Unless(tooEarly), fmt.Sprintf(
		"How much worse than usual each window is. Above 1, chance (%v standard deviations, plus %v for small samples)\n"+
			"and an ordinary bad day cannot explain the difference. The longest windows wait for three days of data.", chanceFactor, c.spare()))

	firing := c.firing(c.spec.key).Is(alertBaseline, learned).Each()
	clearest := deviation.Where(">", calmDeviation).Highest(c.subject()...)
	size := c.excess(s).Div(s.observations).And(clearest).And(firing, c.subject()...)
	sizeRule = c.record(sizeSeries, size.Max(c.subject()...),
		"While the alert fires, how far the KPI is from its usual value, in the window that shows it most clearly.")

	incidentSize := c.series(sizeSeries).EachOver("avg_over_time", week.window())
	chance := promql.Number(recoveryFactor).Mul(promql.Number(1).Add(s.variance.Func("sqrt")))
	atWorst := c.excess(s).Add(chance).Div(s.observations)
	recovered := deviation.Where("<", calmDeviation).And(atWorst.CompareOn("<", incidentSize, c.subject()...))
	hasData := s.observations.Where(">", 0).And(incidentSize, c.subject()...)
	ongoingRule = c.recordOngoing(hasData, recovered,
		"1 while the alert has to continue, and 0 after a week without observations or after a recovery. A recovery is a window\n"+
			"since the alert began that is close to usual, and that is still better than the incident if we add a margin for luck.\n"+
			"The last line supplies the 0.")
	return deviationRule, sizeRule, ongoingRule
}
