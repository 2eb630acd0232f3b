package rules

import (
	"fmt"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/baseline"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// Template pipelines that format a number.
const (
	percentFormat = `printf "%.2g" | humanizePercentage`
	countFormat   = `printf "%.0f"`
	countWithVerb = `printf "%.0f are" | reReplaceAll "^1 are" "1 is"`
	averageFormat = `printf "%.2f"`
)

// facts returns a template for a summary such as "Bot shop on web: 41 of 120 chats had a handover since Jan 20 10:05 UTC,
// where 15 are usual." It names only the problem if its queries have no result, as in Grafana.
func (i incidentAlert) facts(b *builder) string {
	scope := printfScope(b.scope)
	total := func(d *metric.Def) promql.Expr { return scope.Of(d).Now().Sum() }
	value := func(e promql.Expr, format string) string {
		return "{{ " + subjectQuery(e) + " | query | first | value | " + format + " }}"
	}
	observations := total(collectors.IncidentObservations)
	observed := total(collectors.IncidentObserved)
	expected := total(collectors.IncidentExpected)

	sample := value(observations, countFormat) + " " + i.sample
	const since = `since {{ (first . | value | toTime).UTC.Format "Jan 2 15:04" }} UTC`
	start := declareSubject(b.perBot(i.baseline.Per...), i.matchers()...) + i.prefix
	ifOpen := withQuery(incidentStart(scope))
	var text string
	switch {
	case i.baseline.Presence:
		return fmt.Sprintf("%s%s%s %s, where %s are usual{{ end }}.", start, i.problem, ifOpen, since, value(expected, countFormat))
	case i.baseline.Volume:
		return fmt.Sprintf("%s%s%s %s{{ end }}.", start, i.problem, ifOpen, since)
	case i.baseline.Scale == baseline.Rate:
		text = fmt.Sprintf("%s of %s %s, where %s usual", value(observed, countFormat), sample, since, value(expected, countWithVerb))
	default:
		text = fmt.Sprintf("%s averaged %s %s, where %s is usual",
			sample, value(observed.Div(observations), averageFormat), since, value(expected.Div(observations), averageFormat))
	}
	return start + ifOpen + text + "{{ else }}" + i.problem + "{{ end }}."
}

// linkStart returns a template for the start of the dashboard link's time range, which is shortly before the incident began.
// Its trailing window is the window that [IncidentViews] has for the incident's age.
func (i incidentAlert) linkStart(b *builder, otherwise Duration) string {
	labels := slices.DeleteFunc(b.perBot(i.baseline.Per...), isCluster) // a dashboard shows all clusters together
	matchers, arguments := subjectMatchers(labels, i.matchers()...)
	scope := printfScope(b.scope)
	scope.BotChannel = []string{matchers}
	start := "printf `" + mustPromQL(incidentStart(scope)) + "` " + arguments
	// Templates cannot calculate, so the result holds one number in a label and the other in its value.
	doublings := fmt.Sprintf("floor(log2(clamp_min((time() - %%[1]s) / %v, 1)))", minChartWindow.seconds())
	both := fmt.Sprintf(`count_values("from", %%[1]s - %v) * scalar(clamp_max(%v * 2 ^ %s, %v))`,
		IncidentRange.seconds(), minChartWindow.seconds(), doublings, day.seconds())
	const window = `{{ first . | value | humanizeDuration | reReplaceAll " .*" "" }}` // turns "4h 0m 0s" into "4h"
	return "{{ with " + start + " | printf `" + both + "` | query }}" + `{{ first . | label "from" }}000` +
		windowParameter + window + "{{ else }}now-" + otherwise.String() + "{{ end }}"
}

func incidentStart(scope promql.Scope) promql.Expr {
	return scope.Of(collectors.IncidentStart).Each().Where(">", 0).Min()
}
