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
	return scope.Of(d)
}

// rule completes a with the rule's query and texts.
func (i incidentAlert) rule(sel selection, a Alert) Alert {
	reaches := func(d *metric.Def) promql.Expr {
		return i.series(sel.scope, d).Each().Max(sel.perBot(i.baseline.Per...)...).Where(">=", minDeviation(sel.settings))
	}
	if a.Settings == nil {
		a.Settings = sel.settings
	}
	a.Module = moduleOf(i.baseline.Measures[0].KPI.Numerator.Series[0].Metric)
	a.Expr = reaches(collectors.BaselineDeviation)
	a.Threshold = i.problem
	a.comment = "If chance and a bad day cannot explain that, the gauge is 1 or more until a recovery, or for 3 weeks."
	switch common := a.Settings.common(); {
	case len(i.baseline.Causes) == 0:
	case common.Standalone || common.Severity == critical:
		a.Expr = a.Expr.Or(reaches(collectors.IncidentExplained))
	case len(i.baseline.Causes) == 1:
		a.Threshold += ", unless LLM errors explain it"
	default:
		a.Threshold += ", unless an incident of the whole bot explains it"
	}

	// The gauge already allows for chance, so the rule waits only if the user asked for it.
	if sel.settings.common().For == sel.spec.defaults.common().For {
		a.pending = new(Duration(0))
	}
	a.Suffix = learned
	a.Labels = map[string]string{alertBaseline.Name: learned}
	a.period = 12 * hour
	a.Description = a.Meaning + a.Description
	a.Summary = i.prefix + i.problem + "."
	a.facts = i.facts(sel.builder)
	a.linkStart = i.linkStart(sel.builder, a.Range())
	return a
}
