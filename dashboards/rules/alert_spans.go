package rules

import (
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// spanAlerts returns the alerts on the span stream, from which receivers derive chats. Their
// dashboard links have no job filter, because the dashboard lists only exporter jobs.
func spanAlerts() []alertSpec {
	return []alertSpec{
		// Every receiver measures the lag of the whole span stream, even if it is not the active reader.
		singleRule("BotReceiverLagging", Age{
			Common: Common{Severity: warning, For: 10 * minute}, Above: 2 * minute,
		}, func(sel selection, s Age) promql.Expr {
			return sel.last(self.SpanLag).Max(sel.perInstallation()...).Where(">", s.Above.seconds())
		}, Alert{
			Dashboard: []metric.Label{},
			Summary: "Job {{ $labels.job }}: the oldest unprocessed span is {{ $value | humanizeDuration }} old " +
				"(threshold {above:amount}), so chats from traces are counted late.",
			Description: "The receivers of job {{ $labels.job }} have stored spans in NATS, but the receiver that derives chats from them " +
				"is overloaded or stuck. If the span stream deletes these spans before they are processed, their chats are lost.",
			Meaning:   "The receivers have a backlog of spans, so the chats that are derived from traces are counted late.",
			Threshold: "the oldest span that no receiver has processed was stored more than {above} ago",
		}),
		singleRule("BotReceiverLostSpans", Count{
			Common: Common{Severity: warning}, Window: hour, Above: 0,
		}, func(sel selection, s Count) promql.Expr {
			return sel.increaseFromZero(self.LostSpans, s.Window).Sum(sel.perInstallation()...).Where(">", s.Above)
		}, Alert{
			Dashboard: []metric.Label{},
			Summary:   "Job {{ $labels.job }}: accepted spans were lost, so chats from traces are missing from the KPIs.",
			Description: "The receivers of job {{ $labels.job }} lost messages from the span stream (about {{ $value | printf \"%.0f\" }} " +
				"in the last {window:words}). Each message can hold several spans. The KPIs for this period will stay too low.",
			Meaning: "The span stream deleted spans before a receiver processed them, or the spans were unreadable. Their chats are " +
				"permanently missing from the KPIs.",
			Threshold: "a job's receivers lost more than {above} spans in the last {window}",
		}),
	}
}

// increaseFromZero returns each process's total increase of a counter that starts at 0 with the
// process. PromQL's increase misses whatever is counted before the first scrape, so the result is
// the counter's whole value if the process started within the window.
func (sel selection) increaseFromZero(d *metric.Def, w Duration) promql.Expr {
	perProcess := func(function string) promql.Expr {
		return sel.scope.Of(d).EachOver(function, w.window()).Without("sum", d.Labels...)
	}
	started := sel.scope.Of(self.StartTime).EachOver("last_over_time", w.window()).
		Compare(">", promql.Time().Sub(promql.Number(w.seconds())))
	return perProcess("last_over_time").Where(">", 0).And(started).Or(perProcess("increase"))
}
