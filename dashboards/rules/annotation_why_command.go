package rules

import (
	"fmt"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// whyCommand returns an annotation template with a ready-to-paste "bot-exporter why" command for
// the alert's period. The command filters by the same labels as the dashboard link.
// Their values come from events and could contain a shell command, so the template omits values with
// characters other than letters, digits, dots, hyphens and underscores.
func (a *Alert) whyCommand() string {
	if !a.suggestsWhy {
		return ""
	}
	text := " To find the cause, run: bot-exporter why " + a.Name
	filters := perBot
	if len(a.Dashboard) > len(perBot) {
		filters = a.Dashboard
	}
	for _, l := range filters {
		if l.Name == promql.Job.Name { // not a field of events
			continue
		}
		text += "{{ if match `^[\\w.-]+$` $labels." + l.Name + " }} --" + l.Name + "={{ $labels." + l.Name + " }}{{ end }}"
	}
	switch {
	case a.whyStart != "":
		text += timeFlag("from", a.whyStart+" | query")
	case a.period > 0:
		text += timeFlag("from", a.firstWindowStart()+" | query")
	}
	return text + timeFlag("to", `query "vector(time())"`)
}

// timeFlag returns a template for a flag with the Unix time that a pipeline has queried. It omits the flag if there is no result.
func timeFlag(name, pipeline string) string {
	return "{{ with " + pipeline + " }} --" + name + `={{ (first . | value | toTime).Format "2006-01-02T15:04:05Z" }}{{ end }}`
}

// whyStart returns a template command for the text of a query that finds the start of the alert's incident.
func (i incidentAlert) whyStart(b *builder) string {
	labels := slices.DeleteFunc(b.perBot(i.baseline.Per...), isCluster) // for brevity; the command corrects a start that is too early
	matchers, arguments := subjectMatchers(labels, i.matchers()...)
	scope := printfScope(b.scope)
	scope.BotChannel = []string{matchers}
	return "printf `" + mustPromQL(incidentStart(scope)) + "` " + arguments
}

// firstWindowStart is like whyStart for a rule without an incident. It finds the start of the window in which the alert became
// active. The latest window would not do, because the command compares it with earlier hours, which may be just as bad.
func (a *Alert) firstWindowStart() string {
	window := a.period
	if a.shortest > 0 && a.shortest < a.period { // the period is half of the longest window
		window *= 2
	}
	subject := slices.DeleteFunc([]metric.Label{metric.Bot, metric.Channel, collectors.Tool, collectors.Segment}, func(l metric.Label) bool {
		return !slices.Contains(a.Expr.Labels(), l.Name)
	})
	matchers, arguments := subjectMatchers(subject, fmt.Sprintf("alertname=%q", a.Name))
	return fmt.Sprintf("printf `min(ALERTS_FOR_STATE{%s} or vector(time())) - %.0f` %s", matchers, window.seconds(), arguments)
}
