package dashboards

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	v2 "github.com/grafana/grafana-foundation-sdk/go/dashboardv2beta1"
	"github.com/grafana/grafana-foundation-sdk/go/table"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

// The series that Prometheus writes for pending and firing alerts, and their labels.
var (
	alertName         = metric.Label{Name: "alertname"}
	alertState        = metric.OneOf("alertstate", "pending", "firing")
	severity          = metric.OneOf("severity", "critical", "warning", "info")
	alertModule       = metric.Label{Name: "module"} // our rules set this label to the UID of the alert's dashboard, without "bot-"
	alertLabels       = []metric.Label{alertName, severity, alertModule, metric.Bot, metric.Channel, promql.Job}
	alerts            = &metric.Def{Name: "ALERTS", Type: metric.TypeGauge, Labels: append([]metric.Label{alertState}, alertLabels...)}
	alertsActiveSince = &metric.Def{Name: "ALERTS_FOR_STATE", Type: metric.TypeGauge, Labels: alertLabels} // the value is a Unix time
	// rulesEvaluated is one of our recorded series. Its presence shows that Prometheus evaluates
	// our rules.
	rulesEvaluated = &metric.Def{Name: promql.Job.Name + ":" + self.Ready.Name + ":min", Type: metric.TypeGauge}
)

// severityMapping gives severities their colors and their sort order.
var severityMapping = dashboard.ValueMapping{ValueMap: &dashboard.ValueMap{Type: dashboard.MappingTypeValueToText,
	Options: map[string]dashboard.ValueMappingResult{
		"critical": {Text: new("critical"), Color: new(negative), Index: new(int32(0))},
		"warning":  {Text: new("warning"), Color: new(warning), Index: new(int32(1))},
	}}}

// alertNameMappings displays alert names as words, for example BotTrafficStopped as "Traffic
// Stopped". It uses a regular expression so that adding an alert does not change unrelated
// dashboards.
var alertNameMappings = []dashboard.ValueMapping{
	valueMapping("BotSilent", "Not Responding", "BotCountedAnew", "State Lost"),
	{RegexMap: &dashboard.RegexMap{Type: dashboard.MappingTypeRegexToText, Options: dashboard.DashboardRegexMapOptions{
		Pattern: `/(?:^Bot)?([A-Z](?:[a-z]+|[A-Z]+(?![a-z])))/g`, Result: dashboard.ValueMappingResult{Text: new("$1 ")},
	}}},
}

// firingAlerts returns our firing alerts that match the dashboard's variables. Every dashboard shows
// the critical alerts. A module's dashboard also shows the module's own alerts, and the exporter and
// traffic alerts because those affect every KPI.
func (b *board) firingAlerts() promql.Expr {
	own := b.alertSelector().Now()
	if b.UID == overviewUID {
		return own
	}
	return own.Or(b.selectedAlerts().Is(severity, "critical").Now())
}

// selectedAlerts selects the firing alerts of all modules that match the dashboard's variables.
// Exporter alerts have no bot label, so the matchers also accept empty values.
func (b *board) selectedAlerts() promql.Selector {
	s := promql.Scope{}.Of(alerts).Is(alertState, "firing").Like(alertName, "Bot.+").Like(promql.Job, "$job|")
	if b.UID == healthUID {
		return s
	}
	return s.Like(metric.Bot, "$bot|").Like(metric.Channel, "$channel|")
}

// alertSelector selects the firing alerts of the modules that affect the dashboard.
func (b *board) alertSelector() promql.Selector {
	switch b.UID {
	case overviewUID:
		return b.selectedAlerts()
	case healthUID:
		return b.selectedAlerts().Is(alertModule, moduleOf(healthUID))
	}
	modules := slices.Sorted(slices.Values([]string{moduleOf(b.UID), moduleOf(healthUID), "traffic"}))
	return b.selectedAlerts().Is(alertModule, slices.Compact(modules)...)
}

// moduleOf returns the value of the module label for alerts that belong to the given dashboard.
func moduleOf(uid string) string { return strings.TrimPrefix(uid, "bot-") }

// alertCount shows the number of firing alerts by severity. If Prometheus does not evaluate our
// rules, it shows no value instead of 0.
func (b *board) alertCount() *panel {
	rulesRun := promql.Scope{}.Of(rulesEvaluated).EachOver("last_over_time", promql.For(day)).Aggregate("count")
	alerts := b.firingAlerts().Max(alertName, severity, metric.Bot)
	return b.stat("Alert count", "Number of firing alerts for the selected bots and channels, plus alerts about the exporter itself. "+
		"An alert that fires on several channels of a bot is counted once.\n\n"+
		"Alerts that Grafana evaluates are not counted. Click the number to see them.").
		instant("{{"+severity.Name+"}}", alerts.Aggregate("count", severity).Or(promql.Number(0).Mul(rulesRun).UnlessAny(alerts))).
		override("byName", "critical", color(negative)).override("byName", "warning", color(warning)).
		set(linked(linkTo("All alerts", "/alerting/list"))).
		noValue("Alert rules are not loaded")
}

// runbookLabel is a label that holds a copy of the alert name, for building runbook links in alert
// tables. The links cannot use the Alert column, because Grafana would insert its displayed text
// ("Traffic Stopped") instead of the name (BotTrafficStopped).
var runbookLabel = metric.Label{Name: "runbook"}

// rangeLabel is a label that holds a copy of the alert name. Its hidden column displays the length
// of the time range that the alert's link opens.
var rangeLabel = metric.Label{Name: "range"}

// rangeMappings maps alert names to time ranges. If an alert has several rules, the shortest range
// applies, because a row of the table does not say which rule fires.
func (b *board) rangeMappings() []dashboard.ValueMapping {
	ranges := map[string]rules.Duration{}
	for _, a := range b.alertRules {
		ranges[a.Name] = min(cmp.Or(ranges[a.Name], a.Range()), a.Range())
	}
	var longer []string
	for _, name := range slices.Sorted(maps.Keys(ranges)) {
		if ranges[name] > rules.IncidentRange {
			longer = append(longer, name, ranges[name].String())
		}
	}
	return []dashboard.ValueMapping{valueMapping(longer...), anyTextAs(rules.IncidentRange.String())}
}

// anyTextAs displays the same text in place of every value.
func anyTextAs(text string) dashboard.ValueMapping {
	return dashboard.ValueMapping{RegexMap: &dashboard.RegexMap{Type: dashboard.MappingTypeRegexToText,
		Options: dashboard.DashboardRegexMapOptions{Pattern: "/^.+$/", Result: dashboard.ValueMappingResult{Text: &text}}}}
}

// The title and the path of the link from a row of an alert table to the alert's dashboard.
const alertLinkTitle, alertLinkPath = "Open the dashboard for this alert", "/d/bot-${__data.fields.module}"

// alertKeys adds the first columns of an alert table, with the given link to each alert's dashboard
// and a link to its runbook.
func (p *panel) alertKeys(toDashboard v2.DataLink) *panel {
	p.key("Alert", alertName, minWidth(190), mapped(alertNameMappings...), linked(toDashboard)).
		key("Bot", metric.Bot, minWidth(80)).
		key(alertModule.Name, alertModule, hide()...)
	runbookDir := p.board.cfg.Rules.RunbookURL
	if strings.Contains(runbookDir, "{{") { // omit the Runbook column, because Grafana cannot expand a Prometheus template
		return p
	}
	link := linkTo("Open the runbook", strings.TrimSuffix(runbookDir, "/")+"/${__value.raw}.md")
	link.TargetBlank = new(true)
	return p.key("Runbook", runbookLabel, cellWidth(100), linked(link), mapped(anyTextAs("Runbook")))
}

// alertList shows the firing alerts, most severe first, with one row per alert and bot. A row's
// link selects one of its channels, because the sum of several channels could hide the problem.
func (b *board) alertList(title string) *panel {
	linkedChannel := metric.Label{Name: "linked_channel"}
	p := b.table(title, "Critical alerts and other firing alerts that affect this dashboard, most severe first.\n\n"+
		"Click an alert name to see its chart for that bot and its first channel, or \"Runbook\" for steps to fix the problem.").
		alertKeys(linkToLast("${__data.fields."+rangeLabel.Name+"}", alertLinkTitle, alertLinkPath, rowVariables...)).
		key("Channels", metric.Channel, minWidth(70)).key("Channel", linkedChannel, hide()...).
		key("Severity", severity, cellWidth(100), coloredText(), mapped(severityMapping)).
		key(rangeLabel.Name, rangeLabel, append(hide(), mapped(b.rangeMappings()...))...)
	since := promql.Scope{}.Of(alertsActiveSince).Now().And(b.firingAlerts(), alertLabels...).
		Min(alertName, severity, metric.Bot, metric.Channel, alertModule)
	// In a link, Grafana reads "All" as the option that selects every value of a variable.
	p.column("Since", promql.Number(1000).Mul(since).DefaultLabel(metric.Bot, "All").DefaultLabel(metric.Channel, "All").
		CopyLabel(alertName, runbookLabel).CopyLabel(alertName, rangeLabel).CopyLabel(metric.Channel, linkedChannel),
		unit("time:[since] MMM D, HH:mm"), minWidth(150)).mergeRowsBy(metric.Channel, linkedChannel).
		noValue("No alerts are firing for this dashboard")
	o := options[table.Options](p)
	o.ShowHeader = false // leaves room for another alert
	o.SortBy = []common.TableSortByFieldState{{DisplayName: "Severity", Desc: new(false)}, {DisplayName: "Since", Desc: new(false)}}
	return p
}

// alertHistory shows which alerts fired in the last week, how often and for how long. Simultaneous
// alerts with the same name and bot are counted once.
func (b *board) alertHistory() *panel {
	const step promql.Window = "5m" // an alert that resolves and fires again within one step is counted once
	p := b.table("Alert history (last 7 days)", "Alerts that fired in the 7 days before the end of the selected time range.\n\n"+
		"- **Count**: how many times the alert started firing.\n"+
		"- **Duration**: how long it fired in total, accurate to 5 minutes.\n\n"+
		"Click an alert name to open its dashboard at the time when the alert last fired.").
		alertKeys(v2.DataLink{Title: alertLinkTitle,
			Url: alertLinkPath + "?from=${__data.fields.from}&to=${__data.fields.to}&" + strings.Join(rowVariables[:3], "&")})
	keys := []metric.Label{alertName, metric.Bot, alertModule}
	fired := b.firingAlerts().Max(keys...)
	began := fired.Unless(b.alertSelector().Ago(step).Now().Max(keys...))
	inWeek := func(function string, e promql.Expr) promql.Expr {
		return e.Over(function, week, step).DefaultLabel(metric.Bot, "All").CopyLabel(alertName, runbookLabel)
	}
	counted := func(e promql.Expr) promql.Expr { return inWeek("count_over_time", e) }
	// lastTime returns the last time at which e had a result, plus a margin, in Unix milliseconds.
	lastTime := func(e promql.Expr, margin time.Duration) promql.Expr {
		return promql.Number(1000).Mul(inWeek("max_over_time", e.Func("timestamp")).Add(promql.Number(margin.Seconds())))
	}
	// An alert that began before these 7 days has no start in them, so its link opens all 7 days.
	from := lastTime(began, -time.Duration(rules.IncidentRange)).Or(lastTime(fired, -7*day))
	digits := append(hide(), unit(unitPlain), decimals(0))
	return p.column("Count", counted(began), cellWidth(70)).
		column("Duration", promql.Number(300).Mul(counted(fired)), unit(unitSeconds), decimals(0), cellWidth(90)).
		column("from", from, digits...).column("to", lastTime(fired, time.Hour), digits...).
		sortBy("Duration").noValue("No alerts fired in these 7 days")
}

// verdictArgs is a synthetic label for the chart annotations that mark bot releases. It holds the
// arguments of the suggested command, such as "verdict --bot=shop".
var verdictArgs = metric.Label{Name: "verdict"}

// addAnnotations marks firing alerts, exporter starts and bot releases on all charts. Grafana shows
// the annotation names above the charts, so the names double as a legend.
func (b *board) addAnnotations() {
	add := func(name string, e promql.Expr, color, title, text, tags string) *dashboard.AnnotationQuery {
		expr, err := e.PromQL()
		if err != nil {
			b.errs = append(b.errs, fmt.Errorf("%s: %w", name, err))
		}
		annotations := &b.Classic.Annotations.List
		*annotations = append(*annotations, dashboard.AnnotationQuery{
			Name: name, Datasource: &promDatasource, Enable: true, IconColor: color, Expr: &expr, Step: new("60s"),
			TitleFormat: &title, TextFormat: &text, TagKeys: &tags, UseValueForTime: new(false),
		})
		return &(*annotations)[len(*annotations)-1]
	}
	add("Alerts (orange)", b.firingAlerts().Max(alertName, metric.Bot, metric.Channel).UpToEnd(), negative, "{{alertname}}",
		"{{bot}} {{channel}}", "bot,channel")
	started := add("Exporter starts (blue)", promql.Expr{}, primary, "{{instance}} started", "version {{version}}", "")
	inStep := func(d *metric.Def) string {
		return fmt.Sprintf("last_over_time(%s{%s}[%s]%s)", d.Name, strings.Join(b.scope.Target, ","), promql.Interval, promql.NextStep)
	}
	started.UseValueForTime, started.Expr = new(true), new(fmt.Sprintf("1000 * %s * on (job, instance) group_right () %s",
		inStep(self.StartTime), inStep(self.BuildInfo)))
	for _, m := range modules() {
		if m.releases != nil && b.UID != healthUID {
			// Bot names come from events and could contain a shell command, so only safe names are
			// put into the suggested command line.
			released := m.releases(b.scope).WithLabel(verdictArgs, "verdict").
				ReplaceLabel(metric.Bot, verdictArgs, "([A-Za-z0-9._-]+)", "verdict --bot=$1")
			add("Bot releases (purple)", released, second, "Release of {{bot}}", "To check this release for regressions, run: bot-exporter "+
				"{{verdict}}", "bot")
		}
	}
}

// PanelsOf maps the key of each alert to the panel that its notifications link to. It prefers a panel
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
				panels[a.Key] = rules.Panel{Dashboard: d.UID, ID: *d.Panels[i].Id}
			}
		}
	}
	return panels
}
