package rules

import "github.com/bot-exporter/bot-exporter/dashboards/promql"

// whyCommand returns an annotation template with a ready-to-paste "bot-exporter why" command for
// the time at which the alert fires. The command filters by the same labels as the dashboard link.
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
	return text + "{{ with query \"vector(time())\" }} --to={{ (first . | value | toTime).Format \"2006-01-02T15:04:05Z\" }}{{ end }}"
}
