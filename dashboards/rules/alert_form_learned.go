package rules

import (
	"fmt"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/baseline"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// Values of the label baseline, which tells the two rules of an alert apart.
const (
	learned = "learned"
	fixed   = "fixed"
)

// incidentAlert describes the rule that fires while the exporter reports an incident.
type incidentAlert struct {
	baseline *collectors.Baseline
	test     baseline.Test // 0 for all tests of the baseline
	prefix   string        // starts the summary, and names its subject
	problem  string        // a clause such as "the fallback rate is higher than usual"
	sample   string        // follows the number of observations, such as "chats had a handover"
}

// matchers select the alert's part of the exporter's gauges.
func (i incidentAlert) matchers() []string {
	list := []string{fmt.Sprintf("%s=%q", collectors.BaselineKPI.Name, i.baseline.Name)}
	if i.test != 0 && len(i.baseline.Tests) > 1 {
		list = append(list, fmt.Sprintf("%s=%q", collectors.Direction.Name, i.baseline.Direction(i.test)))
	}
	return list
}

func (i incidentAlert) series(scope promql.Scope, d *metric.Def) promql.Selector {
	scope.BotChannel = slices.Concat(scope.BotChannel, i.matchers())
	return scope.Of(d).Lacking(otherItems(i.baseline)...)
}

// ofBaseline selects a baseline's series of a gauge.
func ofBaseline(scope promql.Scope, d *metric.Def, b *collectors.Baseline) promql.Selector {
	return scope.Of(d).Is(collectors.BaselineKPI, b.Name).Lacking(otherItems(b)...)
}

// otherItems returns the labels that only the series of other baselines have.
func otherItems(b *collectors.Baseline) []metric.Label {
	items := []metric.Label{collectors.Tool, collectors.Evaluator, collectors.Segment, segmentOutcome}
	return slices.DeleteFunc(items, func(item metric.Label) bool {
		return slices.ContainsFunc(b.Per, func(l metric.Label) bool { return l.Name == item.Name })
	})
}

func (i incidentAlert) canWorsen() bool { return i.test != baseline.Collapse }

// worsenings returns the deviations of the worsenings, which have no direction.
func (i incidentAlert) worsenings(scope promql.Scope) promql.Expr {
	return ofBaseline(scope, collectors.IncidentWorsening, i.baseline).Each()
}

// rule completes a with the rule's query and texts.
func (i incidentAlert) rule(sel selection, a Alert) Alert {
	a.Module = moduleOfBaseline(i.baseline)
	a.Threshold = i.problem
	gauges := i.series(sel.scope, collectors.BaselineDeviation).Each()
	subject := sel.perBot(i.baseline.Per...)
	switch common := sel.settings.common(); {
	case len(i.baseline.Causes) == 0:
	case common.Standalone || common.Severity == critical:
		gauges = i.series(sel.scope, collectors.IncidentExplained).Each().Where(">", 0).Or(gauges)
	case len(i.baseline.Causes) == 1:
		a.Threshold += ", unless LLM errors explain it"
	default:
		a.Threshold += ", unless another incident explains it"
	}
	if i.canWorsen() { // its label makes a worsening a new alert
		gauges = i.worsenings(sel.scope).Or(gauges)
		subject = append(subject, collectors.Worsened)
	}
	// The subquery lags by up to a minute. If the rule matched after the incident's end, its annotations would lose their figures.
	current := gauges.Max(subject...)
	a.Expr = current.Or(lastKnown(current)).Where(">=", minDeviation(sel.settings))

	// The gauge already allows for chance, so the rule waits only if the user asked for it.
	if sel.settings.common().For == sel.spec.defaults.common().For {
		a.pending = new(Duration(0))
	}
	a.Suffix = learned
	a.Labels = map[string]string{alertBaseline.Name: learned}
	a.period = 12 * hour
	a.Description = a.Meaning + a.Description
	if i.canWorsen() {
		i.prefix += `{{ if index $labels "worsened" }}much worse now: {{ end }}`
	}
	a.Summary = i.prefix + i.problem + "."
	if i.hasCause() {
		a.CauseKPI = i.baseline.Name
	}
	a.whyStart = i.whyStart(sel.builder)
	a.facts = i.facts(sel.builder)
	a.linkStart = i.linkStart(sel.builder, a.Range())
	return a
}
