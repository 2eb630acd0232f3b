package rules

import (
	"fmt"
	"strings"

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
	declare := func(name string, e promql.Expr, format string) string {
		return "{{ " + name + " := " + subjectQuery(e) + " | query | first | value | " + format + " }}"
	}
	observations := total(collectors.IncidentObservations)
	observed := total(collectors.IncidentObserved)
	expected := total(collectors.IncidentExpected)

	const since = ` since {{ (toTime .Value).Format "Jan 2 15:04" }} UTC`
	start := declareSubject(b.perBot(i.baseline.Per...), i.matchers()...) + i.prefix
	ifOpen := "{{ range " + subjectQuery(earliest(scope, collectors.IncidentStart)) + " | query }}"
	text := declare("$total", observations, countFormat)
	switch {
	case i.baseline.Presence:
		return start + i.problem + ifOpen + declare("$usual", expected, countFormat) + since + ", where {{ $usual }} are usual{{ end }}."
	case i.baseline.Volume:
		return start + i.problem + ifOpen + since + "{{ end }}."
	case i.baseline.Scale == baseline.Rate:
		text += declare("$count", observed, countFormat)
		text += declare("$usual", expected, countWithVerb)
		text += "{{ $count }} of {{ $total }} " + i.sample + since + ", where {{ $usual }} usual"
	default:
		text += declare("$mean", observed.Div(observations), averageFormat)
		text += declare("$usual", expected.Div(observations), averageFormat)
		text += "{{ $total }} " + i.sample + " averaged {{ $mean }}" + since + ", where {{ $usual }} is usual"
	}
	return start + ifOpen + text + "{{ else }}" + i.problem + "{{ end }}." + i.likelyCause(b)
}

// timeMatchers returns the format and the arguments for the matchers that select the timestamps of the alert's incident.
func (i incidentAlert) timeMatchers(b *builder) (format, arguments string) {
	format, arguments = subjectMatchers(b.perBot(i.baseline.Per...), i.matchers()...)
	// The empty alternative matches if the cluster is an external label. Unlike [declareCluster], it needs no query.
	return strings.Replace(format, "cluster=%q", `cluster=~"\\Q%s\\E|"`, 1), arguments
}

// linkStart returns a template for the start of the dashboard link's time range, which is shortly before the incident began.
// Its trailing window is the window that [IncidentViews] has for the age of the recovery, or else of the incident.
func (i incidentAlert) linkStart(b *builder, otherwise Duration) string {
	scope := printfScope(b.scope)
	start := mustPromQL(earliest(scope, collectors.IncidentStart))
	recovery := mustPromQL(earliest(scope, collectors.IncidentRecovery))
	// Templates cannot calculate, so the result holds one number in a label and the other in its value.
	doublings := fmt.Sprintf("floor(log2(clamp_min((time() - (%s or %s)) / %v, 1)))", recovery, start, minChartWindow.seconds())
	both := fmt.Sprintf(`count_values("from", %s - %v) * scalar(clamp_max(%v * 2 ^ %s, %v))`,
		start, IncidentRange.seconds(), minChartWindow.seconds(), doublings, day.seconds())
	const window = `{{ humanizeDuration .Value | reReplaceAll " .*" "" }}` // turns "4h 0m 0s" into "4h"
	matchers, arguments := i.timeMatchers(b)
	return "{{ range printf `" + both + "` (printf `" + matchers + "` " + arguments + ") | query }}{{ .Labels.from }}000" +
		windowParameter + window + "{{ else }}now-" + otherwise.String() + "{{ end }}"
}

func earliest(scope promql.Scope, timestamp *metric.Def) promql.Expr {
	return scope.Of(timestamp).Each().Where(">", 0).Min()
}
