package promql

import (
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
)

// Definitions for querying alert history. Prometheus writes the ALERTS series for every pending or
// firing alert. One of our recording rules writes rulesEvaluated, so its presence shows that our
// rules are loaded.
var (
	alertName      = metric.Label{Name: "alertname"}
	alertState     = metric.OneOf("alertstate", "pending", "firing")
	alerts         = &metric.Def{Name: "ALERTS", Type: metric.TypeGauge, Labels: []metric.Label{alertName, alertState, metric.Bot}}
	rulesEvaluated = &metric.Def{Name: Job.Name + ":" + self.Ready.Name + ":min", Type: metric.TypeGauge}
)

// Alerts returns a query for how many seconds each of our alerts fired, with a resolution of five
// minutes. If countStarts is true, the query counts how often each alert started firing instead.
//
// The query covers the period of the given length that ends at the evaluation time. If Prometheus
// evaluates our rules, the result has an extra sample without an alert name. This distinguishes "no
// alert fired" from "no rules are loaded".
func (s Scope) Alerts(length time.Duration, countStarts bool) (string, error) {
	const step Window = "5m" // an alert that resolves and fires again within one step is counted once
	s = Scope{Target: s.Target}
	firing := s.Of(alerts).Is(alertState, "firing").Like(alertName, "Bot.+")
	weight := Number(300)
	fired := firing.Now().Max(alertName, metric.Bot)
	if countStarts {
		fired = fired.Unless(firing.Ago(step).Now().Max(alertName, metric.Bot))
		weight = Number(1)
	}
	rules := Number(0).Mul(s.Of(rulesEvaluated).EachOver("last_over_time", For(length)).Aggregate("count"))
	return weight.Mul(fired.Over("count_over_time", For(length), step)).Or(rules).PromQL()
}
