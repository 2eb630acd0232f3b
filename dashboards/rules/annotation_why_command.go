package rules

import (
	"fmt"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// whyCommand returns an annotation template with a ready-to-paste "bot-exporter why" command for
// the alert's period. The command filters by the same labels as the dashboard link.
// Their values come from events and could contain a shell command, so they are URL-encoded. The command decodes them.
func (a *Alert) whyCommand(cfg Config) string {
	if !a.suggestsWhy {
		return ""
	}
	text := " To find the cause, run: bot-exporter why " + a.Name
	filters := perBot
	if len(a.Dashboard) > len(perBot) {
		filters = a.Dashboard
	}
	for _, l := range filters {
		isJob := l.Name == promql.Job.Name // not a field of events
		if isJob || a.allChannels && l.Name == metric.Channel.Name {
			continue
		}
		text += " --" + l.Name + "={{ urlquery $labels." + l.Name + " }}"
	}
	switch {
	case a.whyStart != "":
		text += a.whyStart + timeFlag("from")
	case a.period > 0:
		text += a.firstWindowStart(cfg) + timeFlag("from")
	}
	return text + `{{ range query "vector(time())" }}` + timeFlag("to")
}

// timeFlag ends a template block that has queried a Unix time with a flag for that time.
func timeFlag(name string) string {
	return " --" + name + `={{ (toTime .Value).Format "2006-01-02T15:04:05Z" }}{{ end }}`
}

// whyStart returns the start of a template block that finds the start of the alert's incident.
func (i incidentAlert) whyStart(b *builder) string {
	matchers, arguments := i.timeMatchers(b)
	scope := printfScope(b.scope)
	scope.BotChannel = []string{matchers}
	return "{{ range printf `" + mustPromQL(earliest(scope, collectors.IncidentStart)) + "` " + arguments + " | query }}"
}

// firstWindowStart is like whyStart for a rule without an incident. It finds the start of the window in which the alert became
// active. The latest window would not do, because the command compares it with earlier hours, which may be just as bad.
func (a *Alert) firstWindowStart(cfg Config) string {
	window := a.period
	if a.shortest > 0 && a.shortest < a.period { // the period is half of the longest window
		window *= 2
	}
	subject := append(cfg.InstallationLabels(), metric.Bot, metric.Channel, collectors.Tool, collectors.Segment)
	subject = slices.DeleteFunc(subject, func(l metric.Label) bool { return !slices.Contains(a.Expr.Labels(), l.Name) })
	hasCluster := slices.ContainsFunc(subject, isCluster)
	matchers, arguments := subjectMatchers(slices.DeleteFunc(subject, isCluster), fmt.Sprintf("alertname=%q", a.Name))
	starts := "ALERTS_FOR_STATE{" + matchers + "}"
	if hasCluster { // A matcher would not do, because Thanos Ruler adds its own cluster to the series, but not to $labels.
		starts += " unless on (cluster) " + self.Ready.Name + "{cluster!=%q}"
		arguments += " $labels.cluster"
	}
	return fmt.Sprintf("{{ range printf `min(%s or vector(time())) - %.0f` %s | query }}", starts, window.seconds(), arguments)
}
