package rules

import (
	"fmt"
	"slices"

	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// Template pipelines that format a number.
const (
	percentFormat = `printf "%.2g" | humanizePercentage`
	countFormat   = `printf "%.0f"`
	countWithVerb = `printf "%.0f are" | reReplaceAll "^1 are" "1 is"`
	ratingFormat  = `printf "%.2f"`
)

// unusualWindows returns the windows that are worse than usual. If there are none, it returns the window that comes
// closest, because the window that started an alert is often just below its threshold when the notification is sent.
func (c comparison) unusualWindows() promql.Expr {
	deviation := c.series(deviationSeries).Each()
	return deviation.Where(">", 1).Or(deviation.Where(">", calmDeviation).Top(1))
}

// facts describes a summary such as "Bot shop on web: 41 of 120 chats had a handover in the last 3h, where 15 are usual."
type facts struct {
	prefix string // names the subject
	sample string // follows the sample size, such as "chats had a handover"
}

// templates returns the summary, and the start of the dashboard link's time range. Both refer to the shortest
// unusual window. If no window is unusual any longer, they refer to the last day.
func (f facts) templates(c comparison, unusual func(comparison) promql.Expr) (summary, linkStart string) {
	c.scope = printfScope(c.scope, c.baseline.Per...)
	shortest := c.recorded().observations.And(unusual(c)).Lowest()
	withWindow := withQuery(shortest.OrElse(c.recorded(day).observations.Where(">", 0)), labelArguments(c.baseline.Per...)) +
		`{{ $window := . | first | label "window" }}`

	c.scope = printfScope(c.scope, append(slices.Clone(c.baseline.Per), alertWindow)...)
	arguments := labelArguments(c.baseline.Per...) + " $window"
	s := c.recorded()
	sample := "{{ . | first | value | " + countFormat + " }} " + f.sample
	text := fmt.Sprintf("%s of %s in the last {{ $window }}, where %s usual",
		queriedValue(s.observed, arguments, countFormat), sample, queriedValue(s.expected, arguments, countWithVerb))
	if c.isRating() {
		text = fmt.Sprintf("%s averaged %s in the last {{ $window }}, where %s is usual", sample,
			queriedValue(s.observed.Div(s.observations), arguments, ratingFormat),
			queriedValue(s.expected.Div(s.observations), arguments, ratingFormat))
	}
	summary = f.prefix + withWindow + text + "{{ else }}the last day has no data that could show a recovery{{ end }}."
	return summary, withWindow + windowStartTemplate + windowParameter + "{{ $window }}{{ else }}" + timeTemplate(-week) + "{{ end }}"
}

// queriedValue returns a template for the first result of a query from a [printfScope].
func queriedValue(e promql.Expr, arguments, format string) string {
	return withQuery(e, arguments) + "{{ . | first | value | " + format + " }}{{ end }}"
}

// windowStartTemplate expands to the start of the time range that [Alert.Range] gives to a rule whose
// window is in the template variable $window.
var windowStartTemplate = `{{ with query (printf "1000 * (time() - clamp_min(vector(2 * %f), ` + fmt.Sprint(IncidentRange.seconds()) +
	`))" (parseDuration $window)) }}` + wholeResultTemplate + "{{ end }}"
