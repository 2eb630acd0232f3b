package rules

import (
	"fmt"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// incidentWindow is the window label of an incident rule. In the example Alertmanager configuration,
// this value inhibits all other windows of the alert.
const incidentWindow = "now"

const percentFormat = `printf "%.2g" | humanizePercentage`

// incident describes the notification for an alert that has several windows.
type incident struct {
	by      []metric.Label // labels for which the alert fires separately
	lasts   promql.Expr    // has a result while the KPI has not recovered
	until   string         // describes the recovery, and completes the sentence "It keeps firing until"
	value   valueQuery
	format  string // template pipeline that formats the value
	problem string // start of the summary, such as "Bot shop on web: the fallback rate is too high"
	meaning string
	cause   string // template that reports the likely cause
}

// lastingPeriod stands in for the window of an incident that has outlasted the alert's other rules.
const lastingPeriod = 12 * hour

// windowStartTemplate expands to the start of the time range that [Alert.Range] gives to a rule whose
// window is in the template variable $window.
var windowStartTemplate = `{{ with query (printf "1000 * (time() - clamp_min(vector(2 * %f), ` + fmt.Sprint(IncidentRange.seconds()) +
	`))" (parseDuration $window)) }}` + wholeResultTemplate + "{{ end }}"

// valueQuery returns the query for an alert's value in a window. The scope selects the alert's subject.
type valueQuery func(s promql.Scope, w, ago promql.Window) promql.Expr

func kpiValue(k collectors.KPI) valueQuery {
	return func(s promql.Scope, w, ago promql.Window) promql.Expr {
		return s.Count(k.Numerator, w, ago).Per(s.Count(k.Denominator, w, ago))
	}
}

// addIncidentRule adds a rule that starts firing with any rule that was added before it for the same
// alert and subject, and resolves once they have all resolved and the KPI has recovered.
//
// During an incident, the windows start and stop firing in any order, and at night none may have
// enough events to fire. This rule lasts for the whole incident and inhibits the others, so
// Alertmanager sends one notification.
func (sel selection) addIncidentRule(i incident) {
	if sel.settings.common().Disabled {
		return
	}
	last := sel.alerts[len(sel.alerts)-1]
	allRules := func(s promql.Scope) promql.Selector {
		s.Target = nil // alerts keep no target labels except job
		return s.Of(alertSeries).Is(alertName, last.Name)
	}
	firing := func(s promql.Scope) promql.Expr {
		return allRules(s).Is(alertState, "firing").Not(alertWindow, incidentWindow).Each()
	}
	itself := allRules(sel.scope).Is(alertWindow, incidentWindow).Each()

	// The templates find a window that fires, and then query the value in that window.
	scope := printfScope(sel.scope, i.by...)
	labels := labelArguments(i.by)
	value := "{{ . | first | value | " + i.format + " }}"
	window := promql.Window(fmt.Sprintf("%%[%d]s", len(i.by)+1))
	withWindow := withQuery(firing(scope), labels) + `{{ $window := . | first | label "window" }}`
	current := withWindow + withQuery(i.value(scope, window, ""), labels+" $window") + ": " + value +
		" in the last {{ $window }}{{ end }}{{ end }}"
	before := withQuery(i.value(scope, baselineWindow, day.window()), labels) + " In the previous week, the value was " + value + ".{{ end }}"

	sel.addAlert(Alert{
		Window: incidentWindow, Incident: true, pending: new(Duration(0)), Module: last.Module, Dashboard: last.Dashboard,
		period: lastingPeriod, linkStart: withWindow + windowStartTemplate + "{{ else }}" + timeTemplate(-2*lastingPeriod) + "{{ end }}",
		Expr:    firing(sel.scope).Aggregate("group", i.by...).Or(itself.Aggregate("group", i.by...).And(i.lasts)),
		Summary: i.problem + current + ".", Description: i.meaning, Cause: before + i.cause, Meaning: i.meaning,
		Threshold: "any other rule of this alert fires. It then keeps firing until " + i.until,
	})
}
