package rules

import (
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// whyCommand returns an annotation template with a ready-to-paste "bot-exporter why" command for
// the alert's period. The command filters by the same labels as the dashboard link.
// Their values come from events and could contain a shell command, so they are URL-encoded. The command decodes them.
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
		isJob := l.Name == promql.Job.Name // not a field of events
		if isJob || a.allChannels && l.Name == metric.Channel.Name {
			continue
		}
		text += " --" + l.Name + "={{ urlquery $labels." + l.Name + " }}"
	}
	switch {
	case a.whyStart != "":
		text += a.whyStart
	case a.period > 0: // The rule's window would be too short, because somebody runs the command only later.
		text += " --from=" + a.Range().String()
	}
	return text
}

// whyStart returns a template for the flag that starts the command's period with the alert's incident.
func (i incidentAlert) whyStart(b *builder) string {
	return i.ifStarted(b, 0) + ` --from={{ (toTime .Value).Format "2006-01-02T15:04:05Z" }}{{ end }}`
}
