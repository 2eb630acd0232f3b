package promql

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/prometheus/model/labels"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
)

// Definitions for querying alert history. Prometheus writes the ALERTS series for every pending or
// firing alert. One of our recording rules writes rulesEvaluated, so its presence shows that our
// rules are loaded.
var (
	alertName      = metric.Label{Name: "alertname"}
	alertState     = metric.OneOf("alertstate", "pending", "firing")
	alertModule    = metric.Label{Name: "module"}
	alertLabels    = []metric.Label{alertName, alertState, alertModule, metric.Bot}
	alerts         = &metric.Def{Name: "ALERTS", Type: metric.TypeGauge, Labels: alertLabels}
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
	s = Scope{Target: s.Target, Installation: Location}
	ofRules := Scope{Target: ifLabelExists(s.Target), Installation: Location}
	own := func(series Selector) Expr {
		e := withoutForeignAlerts(series)
		if len(s.Target) == 0 {
			return e
		}
		// The alerts of older rules have only the label job.
		e = e.Unless(s.unselected(self.Ready, Location...), Location...)
		e = e.Unless(s.unselected(self.Ready, Job), Job)
		return s.withoutOtherBudgets(e)
	}
	firing := ofRules.Of(alerts).Is(alertState, "firing").Like(alertName, "Bot.+")
	weight := Number(300)
	fired := own(firing).Max(alertName, metric.Bot)
	if countStarts {
		fired = fired.Unless(own(firing.Ago(step)).Max(alertName, metric.Bot))
		weight = Number(1)
	}
	rules := Number(0).Mul(ofRules.Of(rulesEvaluated).EachOver("last_over_time", For(length)).Aggregate("count"))
	return weight.Mul(fired.Over("count_over_time", For(length), step)).Or(rules).PromQL()
}

// withoutForeignAlerts drops other teams' alerts. The alerts that release 0.1.0 stored have no module, but an exporter's job.
func withoutForeignAlerts(series Selector) Expr {
	exporters := Scope{}.Of(self.Ready).EachOver("last_over_time", "1d")
	ofFirstRelease := series.Is(alertModule, "").Each().And(exporters, Job)
	return series.Is(alertModule, alertModules()...).Each().Or(ofFirstRelease)
}

// alertModules returns the values that the label module has in our alerts. Another team's alert can have the same prefix and label.
func alertModules() (names []string) {
	for _, m := range collectors.Catalog() {
		names = append(names, strings.TrimPrefix(m.Dashboard, "bot-"))
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// ifLabelExists returns matchers that also accept the series without their label, because rules drop most target labels.
func ifLabelExists(target []string) (list []string) {
	matchers, err := ParseMatchers(strings.Join(target, ","))
	if err != nil {
		return target // the server may accept a dialect, such as MetricsQL
	}
	for _, m := range matchers {
		switch {
		case m.Matches(""):
			list = append(list, m.String())
		case m.Type == labels.MatchEqual:
			list = append(list, EqualOrMissing(m.Name, m.Value))
		case m.Type == labels.MatchRegexp:
			list = append(list, labelSyntax(m.Name)+"=~"+quote(m.Value+"|"))
		}
	}
	return list
}

// EqualOrMissing returns a matcher for the series that have a label's value, or lack the label.
func EqualOrMissing(name, value string) string {
	return labelSyntax(name) + "=~" + quote(regexp.QuoteMeta(value)+"|")
}

// withoutOtherBudgets removes the budget alerts of unselected clusters, namespaces and bots. These alerts have no job
// label, so only they match a group without one.
func (s Scope) withoutOtherBudgets(e Expr) Expr {
	places := s.unselected(self.Ready, Location[:len(Location)-1]...)
	// An alert without these labels can cover several places.
	places = places.match("unless", Number(1).Func("vector"), precAnd, nil)
	e = e.match("unless on (cluster, namespace, job)", places, precAnd, nil)
	return e.match("unless on (job, bot)", s.unselected(collectors.LLMMonthCost, metric.Bot), precAnd, nil)
}

// unselected returns the groups of series of which the scope selects none. It looks back a day, as BotExporterDown does.
func (s Scope) unselected(d *metric.Def, by ...metric.Label) Expr {
	groups := func(s Scope) Expr {
		return s.Of(d).Each().Aggregate("group", by...).Over("last_over_time", "1d", "5m")
	}
	return groups(Scope{Installation: s.Installation}).Unless(groups(s))
}
