package dashboards

import (
	"fmt"
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// verdictArgs is a synthetic label for the chart annotations that mark bot releases. It holds the
// arguments of the suggested command, such as "verdict --bot=shop".
var verdictArgs = metric.Label{Name: "verdict"}

// addAnnotations marks firing alerts, exporter starts, bot releases and incidents on all charts. Grafana shows
// the annotation names above the charts, so the names double as a legend. Labels that can be missing
// belong in the tags, because Grafana would print their names in a title or text.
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
	firing := b.firingAlerts().EachOver("max_over_time", promql.Interval).Max(alertName, metric.Bot, metric.Channel)
	// One alert would shade every chart, including the healthy ones, so users have to switch these on.
	add("Alerts (orange)", firing, negative, "Firing alert", "{{alertname}}", "bot,channel").Enable = false
	started := add("Exporter starts (blue)", promql.Expr{}, primary, "{{instance}} started", "version {{version}}", "")
	inStep := func(d *metric.Def) string {
		return fmt.Sprintf("last_over_time(%s{%s}[%s]%s)", d.Name, strings.Join(b.scope.Target, ","), promql.Interval, promql.NextStep)
	}
	started.UseValueForTime = new(true)
	// Other targets, such as the kubelet, expose several start times under one job and instance.
	started.Expr = new(fmt.Sprintf("1000 * max by (job, instance) (%s) * on (job, instance) group_right () %s",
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
	if b.UID == healthUID {
		return
	}
	markTimes := func(name string, times promql.Expr, color, title string) *dashboard.AnnotationQuery {
		subject := []metric.Label{collectors.BaselineKPI, metric.Bot, metric.Channel, collectors.Tool, collectors.Segment, collectors.Evaluator}
		millis := promql.Number(1000).Mul(times.Where(">", 0).Max(subject...))
		mark := add(name, millis, color, title, "{{bot}} {{channel}}", "tool,segment,evaluator")
		mark.UseValueForTime = new(true)
		return mark
	}
	starts := b.markedIncidents(collectors.IncidentStart).EachOver("max_over_time", promql.Interval)
	markTimes("Incidents (yellow)", starts, third, "Incident began: {{kpi}}")
	// The exporter withdraws a recovery after a relapse, so only the end of the time range counts. The mark is too rare for a switch.
	recoveries := b.markedIncidents(collectors.IncidentRecovery).AtEnd().Each()
	markTimes("Recoveries (green)", recoveries, positive, "Probably back to usual: {{kpi}}").Hide = new(true)
}

// markedIncidents selects a gauge for the incidents of a dashboard's own baselines, or of all baselines if it has none.
func (b *board) markedIncidents(d *metric.Def) promql.Selector {
	var own []string
	for _, m := range sharedCatalog() {
		for _, baseline := range m.Baselines {
			if m.Dashboard == b.UID && baseline.TwinOf == "" {
				own = append(own, baseline.Name)
			}
		}
	}
	if len(own) == 0 {
		return b.of(d)
	}
	return b.of(d).Is(collectors.BaselineKPI, own...)
}
