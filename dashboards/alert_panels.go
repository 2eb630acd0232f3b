package dashboards

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	v2 "github.com/grafana/grafana-foundation-sdk/go/dashboardv2"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
	"github.com/grafana/grafana-foundation-sdk/go/table"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

// The series that Prometheus writes for pending and firing alerts, and their labels.
var (
	alertName   = metric.Label{Name: "alertname"}
	alertState  = metric.OneOf("alertstate", "pending", "firing")
	severity    = metric.OneOf("severity", "critical", "warning", "info")
	alertModule = metric.Label{Name: "module"} // our rules set this label to the UID of the alert's dashboard, without "bot-"
	// alertWindow and alertBaseline tell the rules of one alert apart.
	alertWindow, alertBaseline = metric.Label{Name: "window"}, metric.Label{Name: "baseline"}
	// alertSegment and alertTool say what an alert is about, if that is less than a whole bot.
	alertSegment, alertTool = metric.Label{Name: "segment"}, metric.Label{Name: "tool"}

	alertLabels = []metric.Label{
		alertName, alertState, severity, alertModule, alertWindow, alertBaseline, metric.Bot, metric.Channel, alertSegment, alertTool,
	}
	alerts            = &metric.Def{Name: "ALERTS", Type: metric.TypeGauge, Labels: alertLabels}
	alertsActiveSince = &metric.Def{Name: "ALERTS_FOR_STATE", Type: metric.TypeGauge, Labels: alertLabels} // the value is a Unix time
	// rulesEvaluated is one of our recorded series. Its presence shows that Prometheus evaluates
	// our rules.
	rulesEvaluated = &metric.Def{Name: promql.Job.Name + ":" + self.Ready.Name + ":min", Type: metric.TypeGauge}
)

// learnedRule is the value of alertBaseline for the rules that compare with usual values.
const learnedRule = "learned"

// infoSortedLast replaces the severity "info" in queries, because Grafana sorts a table by its unmapped texts.
const infoSortedLast = "z_info"

// severityMapping gives severities their names and colors.
var severityMapping = dashboard.ValueMapping{ValueMap: &dashboard.ValueMap{Type: dashboard.MappingTypeValueToText,
	Options: map[string]dashboard.ValueMappingResult{
		"critical":     {Text: new("critical"), Color: new(negative)},
		"warning":      {Text: new("warning"), Color: new(warning)},
		infoSortedLast: {Text: new("info")},
	}}}

// firingAlerts selects our firing alerts that match the dashboard's variables. Exporter alerts have no
// bot label, so the matchers also accept empty values. Another team's alert has no module label.
func (b *board) firingAlerts() promql.Selector {
	matchers := []string{promql.SelectedOrEmpty(promql.Job)}
	if b.UID != healthUID {
		matchers = append(matchers, promql.SelectedOrEmpty(metric.Bot), promql.SelectedOrEmpty(metric.Channel))
	}
	return promql.Scope{Target: matchers}.Of(alerts).Is(alertState, "firing").Like(alertName, "Bot.+").Not(alertModule, "")
}

// alertCount shows the number of firing alerts by severity. If Prometheus does not evaluate our
// rules, it shows no value instead of 0.
func (b *board) alertCount() *panel {
	rulesRun := promql.Scope{}.Of(rulesEvaluated).EachOver("last_over_time", promql.For(day)).Aggregate("count")
	alerts := b.firingAlerts().Each().Max(alertName, severity, metric.Bot, metric.Channel, alertSegment, alertTool)
	p := b.stat("Alert count", "Number of firing alerts for the selected bots and channels, plus alerts about the exporter itself.\n\n"+
		"Alerts that Grafana evaluates are not counted. Click the number to see them.").
		instant("{{"+severity.Name+"}}", alerts.Aggregate("count", severity).OrElse(promql.Number(0).Mul(rulesRun))).
		override("byName", "critical", color(negative)).override("byName", "warning", color(warning)).
		set(color(neutral), linked(linkTo("All alerts", "/alerting/list"))).
		noValue("Alert rules are not loaded").atPresent()
	o := options[stat.Options](p)
	o.ColorMode = common.BigValueColorModeBackgroundSolid
	o.Orientation = common.VizOrientationVertical // the tile has room for one line
	o.Text.ValueSize = new(14.0)
	return p
}

var (
	// alertRule is a label with an alert's name, baseline and window, which identify one of its rules, followed by incidentView.
	// Its hidden column displays the length of the time range that the link of a firing alert opens.
	alertRule = metric.Label{Name: "rule"}
	// incidentView is a label with an index of [rules.IncidentViews].
	incidentView = metric.Label{Name: "view"}
)

// rangeMappings maps the values of alertRule to the length of a link's time range, followed by its trailing window.
// A threshold rule has its own view until the alert is too old for that view's range.
func (b *board) rangeMappings() (list []dashboard.ValueMapping) {
	views := map[string]rules.View{}
	for _, a := range b.alertRules {
		kind := a.Labels[alertBaseline.Name]
		rule := a.Name + " " + kind + " " + a.Window
		isDefault := a.View() == rules.View{Range: rules.IncidentRange}
		if kind != learnedRule && !isDefault && a.View().Range > views[rule].Range {
			views[rule] = a.View()
		}
	}
	rulesByView := map[string][]string{}
	for _, rule := range slices.Sorted(maps.Keys(views)) {
		view := views[rule].String()
		rulesByView[view] = append(rulesByView[view], rule)
	}
	for _, view := range slices.Sorted(maps.Keys(rulesByView)) {
		names := rulesByView[view]
		pattern := anyOf(names) + " " + anyOf(incidentViewsUpTo(views[names[0]].Range))
		list = append(list, regexMapping(pattern, view))
	}
	for i, view := range rules.IncidentViews() {
		rule := ".+"
		if view.Range == rules.IncidentRange {
			rule = ".+ " + learnedRule + " [a-z]*"
		}
		list = append(list, regexMapping(rule+" "+strconv.Itoa(i), view.String()))
	}
	return append(list, anyTextAs(rules.IncidentRange.String()))
}

// anyOf returns a regular expression that matches any of the patterns.
func anyOf(patterns []string) string { return "(" + strings.Join(patterns, "|") + ")" }

// incidentViewsUpTo returns the values of incidentView whose time range has at most the given length.
func incidentViewsUpTo(length rules.Duration) (indexes []string) {
	for i, view := range rules.IncidentViews() {
		if view.Range <= length {
			indexes = append(indexes, strconv.Itoa(i))
		}
	}
	return indexes
}

// withIncidentView adds the label incidentView for the age of each alert. A learned alert is as old as its subject's
// open incident, or as that incident's recovery. If there are several, the latest decides, so that no link flattens a change.
func (b *board) withIncidentView(e promql.Expr) promql.Expr {
	subject := []metric.Label{metric.Bot, metric.Channel, alertSegment, alertTool}
	alert := append([]metric.Label{alertName, alertBaseline}, subject...)
	recovery := b.ofJob(collectors.IncidentRecovery).Each().Where(">", 0)
	lastChange := recovery.Or(b.ofJob(collectors.IncidentStart).Each().Where(">", 0)).Max(subject...)
	isLearned := promql.Scope{}.Of(alerts).Is(alertBaseline, learnedRule).Each().Max(alert...)
	activeSince := promql.Scope{}.Of(alertsActiveSince).Each().Min(alert...)
	start := isLearned.MulCopying(nil, lastChange, subject...).Or(activeSince)

	views := rules.IncidentViews()
	age := promql.Time().Sub(start).Div(promql.Number(time.Duration(views[0].Window).Seconds()))
	index := age.Func("clamp", 1, math.Exp2(float64(len(views)-1))).Func("log2").Func("floor")
	return e.MulCopying([]metric.Label{incidentView}, index.CountValues(incidentView, alert...), alert...)
}

// ofJob selects a metric with no variable but the job. It keeps a query short if a join with the firing alerts applies the others.
func (b *board) ofJob(d *metric.Def) promql.Selector {
	return promql.Scope{Target: promql.Dashboard(b.cfg.matchers()...).Target}.Of(d)
}

// anyTextAs displays the same text in place of every value.
func anyTextAs(text string) dashboard.ValueMapping { return regexMapping(".+", text) }

// The title and the path of the link from a row of an alert table to the alert's dashboard.
const alertLinkTitle, alertLinkPath = "Open the dashboard for this alert", "/d/bot-${__data.fields.module}"

// alertVariables holds the URL parameters that select the subject of a row's alert.
var alertVariables = append(slices.Clone(rowVariables), "var-segment=${__data.fields.Segment:percentencode}")

// linkNumberColumn returns the settings for a hidden column that holds a whole number for links.
func linkNumberColumn() []field { return append(hide(), unit(unitPlain), decimals(0)) }

// everything is the label value with which a link selects all values of a variable.
const everything = "All"

// causeMappings introduce a likely cause. The warning that a release only coincides with the incident comes first, because a laptop
// has no room for it after the name. Wrapping the text would push the next alert out of view.
var causeMappings = []dashboard.ValueMapping{
	regexMapping(`(.+) \(released at .*\)`, "Released around then: $1"),
	regexMapping("(.+)", "Likely cause: $1"),
}

// alertList shows the firing alerts, most severe first. Several rules of an alert can fire at once, so
// each row shows the rule that has been active for longest.
func (b *board) alertList() *panel {
	toDashboard := linkToLast("${__data.fields.Range}", alertLinkTitle, alertLinkPath, alertVariables...)
	p := b.table("Firing alerts", "Firing alerts for the selected bots and channels and for the exporter, most severe first, and then "+
		"newest first. Alerts that Grafana evaluates are not listed.\n\n"+
		"Click an alert name to see its chart, or \"Runbook\" for steps to fix the problem.").
		labelColumn("Alert", alertName, minWidth(220), linked(toDashboard)).
		labelColumn("Bot", metric.Bot, minWidth(80)).
		labelColumn("Channel", metric.Channel).
		labelColumn("Segment", alertSegment, minWidth(100)).
		labelColumn("Tool", alertTool, minWidth(100)).
		labelColumn("Likely cause", collectors.Cause, minWidth(292), mapped(causeMappings...)).
		labelColumn("Severity", severity, cellWidth(80), coloredText(), mapped(severityMapping)).
		addColumn(alertModule.Name, alertModule.Name, hide()).
		addColumn(alertRule.Name, "Range", append(hide(), mapped(b.rangeMappings()...))).
		addColumn(incidentView.Name, "Runbook", b.runbookCell())

	subject := []metric.Label{alertName, metric.Bot, metric.Channel, alertSegment, alertTool}
	starts := promql.Scope{}.Of(alertsActiveSince).Each().AndIgnoring(b.firingAlerts().Each(), alertState)
	oldest := b.withIncidentView(starts.Lowest(subject...))
	since := oldest.JoinLabels(alertRule, alertName, alertBaseline, alertWindow, incidentView).
		Min(append(subject, severity, alertModule, alertRule, incidentView)...)
	since = b.withLikelyCause(since)
	since = withBotAndChannel(promql.Number(1000).Mul(since)).ReplaceLabel(severity, severity, "info", infoSortedLast)
	p.column("Since", since, unit("time:[since] MMM D, HH:mm"), cellWidth(148))

	o := options[table.Options](p)
	o.ShowHeader = false // leaves room for another alert
	o.SortBy = []common.TableSortByFieldState{{DisplayName: "Severity", Desc: new(false)}, {DisplayName: "Since", Desc: new(true)}}
	return p.noValue("No Prometheus alerts are firing").atPresent()
}

// withLikelyCause adds the label cause to the alerts for which an exporter has named a cause. Without any, the table has no such column.
// A second query would be simpler, but Grafana 12.4 would then show an empty grid instead of the text for no alerts.
func (b *board) withLikelyCause(e promql.Expr) promql.Expr {
	names := map[string]string{}
	for _, a := range b.alertRules {
		if a.CauseKPI != "" {
			names[a.CauseKPI] = a.Name
		}
	}
	if len(names) == 0 {
		return e
	}
	named := b.ofJob(collectors.IncidentCause).Not(collectors.Cause, "").Each()
	for _, kpi := range slices.Sorted(maps.Keys(names)) {
		named = named.ReplaceLabel(collectors.CauseKPI, alertName, kpi, names[kpi])
	}
	alert := []metric.Label{alertName, metric.Bot, metric.Channel}
	onePerAlert := named.OrOn(promql.Scope{}.Of(alerts).Each(), alert...).Lowest(alert...) // replicas and partitions may disagree
	return e.MulCopying([]metric.Label{collectors.Cause}, onePerAlert, alert...)
}

// withBotAndChannel makes the links of an alert without a bot or a channel select all of them.
func withBotAndChannel(e promql.Expr) promql.Expr {
	return e.DefaultLabel(metric.Bot, everything).DefaultLabel(metric.Channel, everything)
}

// runbookCell returns the settings that turn any cell in an alert's row into a link to its runbook.
func (b *board) runbookCell() []field {
	dir := b.cfg.Rules.RunbookURL
	if strings.Contains(dir, "{{") { // Grafana cannot expand a Prometheus template
		return hide()
	}
	link := linkTo("Open the runbook", strings.TrimSuffix(dir, "/")+"/${__data.fields.Alert}.md")
	link.TargetBlank = new(true)
	return []field{cellWidth(90), linked(link), mapped(anyTextAs("Runbook"))}
}

// alertHistory shows which alerts fired in the last week, how often and for how long. Simultaneous
// alerts with the same name and bot are counted once.
func (b *board) alertHistory() *panel {
	const step promql.Window = "5m" // an alert that resolves and fires again within one step is counted once
	toDashboard := v2.DataLink{Title: alertLinkTitle,
		Url: alertLinkPath + "?from=${__data.fields.from}&to=${__data.fields.to}&" + strings.Join(rowVariables[:3], "&")}
	p := b.table("Alert history (last 7 days)", "Alerts that fired in the 7 days before the end of the selected time range.\n\n"+
		"- **Count**: how many times the alert started firing.\n"+
		"- **Duration**: how long it fired in total, accurate to 5 minutes.\n"+
		"- **Last fired**: the last time at which it was firing.\n\n"+
		"Click an alert name to open its dashboard for the period in which the alert fired.").
		key("Alert", alertName, minWidth(230), linked(toDashboard)).
		key("Bot", metric.Bot, minWidth(80)).
		key(alertModule.Name, alertModule, hide()...)

	fired := b.firingAlerts().Each().Max(p.keys...)
	began := fired.Unless(b.firingAlerts().Ago(step).Each().Max(p.keys...))
	inWeek := func(function string, e promql.Expr) promql.Expr {
		return e.Over(function, week, step).DefaultLabel(metric.Bot, everything)
	}
	// edge returns the first or last time at which the alert fired, plus a margin, in Unix milliseconds.
	edge := func(function string, margin time.Duration) promql.Expr {
		return promql.Number(1000).Mul(inWeek(function, fired.Func("timestamp")).Add(promql.Number(margin.Seconds())).NotInFuture())
	}
	digits := linkNumberColumn()
	return p.column("Count", inWeek("count_over_time", began), cellWidth(70)).
		column("Duration", promql.Number(300).Mul(inWeek("count_over_time", fired)), unit(unitSeconds), decimals(1), cellWidth(110)).
		column("Last fired", promql.Number(1000).Mul(inWeek("max_over_time", fired.Func("timestamp"))),
			unit("time:ddd MMM D, HH:mm"), cellWidth(170)).
		column("from", edge("min_over_time", -time.Duration(rules.IncidentRange)), digits...).
		column("to", edge("max_over_time", time.Hour), digits...).
		sortBy("Duration").noValue("No Prometheus alerts fired in these 7 days")
}

// PanelsOf maps [rules.Alert.PanelKey] to the panel that the alert's notifications link to. It prefers a panel
// that is tied to the alert by watchedBy. Otherwise it uses the first panel on the alert's dashboard
// that shows the alert's first metric.
func PanelsOf(all []Dashboard, alerts []*rules.Alert) map[string]rules.Panel {
	panels := map[string]rules.Panel{}
	for _, d := range all {
		for _, a := range alerts {
			if collectors.DashboardOf(a.Module) != d.UID {
				continue
			}
			i := slices.IndexFunc(d.Panels, func(p Panel) bool { return slices.Contains(p.Alerts, a.Key) })
			if i < 0 {
				i = slices.IndexFunc(d.Panels, func(p Panel) bool { return slices.Contains(p.Metrics, a.Expr.Defs()[0]) })
			}
			if i >= 0 {
				panels[a.PanelKey()] = rules.Panel{Dashboard: d.UID, ID: *d.Panels[i].Id}
			}
		}
	}
	return panels
}
