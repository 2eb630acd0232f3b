package dashboards

import (
	"errors"
	"fmt"
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

// Dashboard is a finished dashboard together with information about its panels.
type Dashboard struct {
	UID     string
	Title   string
	Panels  []Panel // includes the panels in collapsed rows
	Classic *classic
}

// classic is the dashboard schema that every Grafana version can read, including from provisioned
// files.
type classic = dashboard.Dashboard //nolint:staticcheck // the newer schemas require newer Grafana versions

// board is a dashboard under construction. Panels are laid out line by line, from left to right.
type board struct {
	Dashboard
	cfg             Config
	scope           promql.Scope
	quantileWindow  promql.Window       // window for quantiles over the selected time range
	trendResolution promql.Window       // time between the samples that trends read, and their shortest step
	y, id           uint32              // y is the vertical position of the next panel; id is the last temporary panel ID
	collapsed       *dashboard.RowPanel // the collapsed row that receives new panels, or nil
	queries         strings.Builder     // text of all queries and legends, used to find unused variables
	errs            []error

	alertLimits map[string]rules.Limit // keyed by KPI name
	alertRules  []*rules.Alert
	modules     []module // can contribute shared panels
}

// gridWidth is the number of columns in Grafana's layout grid.
const gridWidth = 24

// noDataLinkTitle is the title of the link to the troubleshooting guide.
const noDataLinkTitle = "No data?"

func newBoard(cfg Config, m module, limits map[string]rules.Limit, alertRules []*rules.Alert) *board {
	const tag = "virtual-assistant"                   // the dashboard menu lists all dashboards with this tag
	builder := dashboard.NewDashboardBuilder(m.title) //nolint:staticcheck // see classic
	built, err := builder.Uid(m.uid).Description(m.description).Tags([]string{tag}).Readonly().Version(1).
		Tooltip(dashboard.DashboardCursorSyncCrosshair).Time("now-24h", "now").WeekStart("monday").Build()
	built.Refresh = new("") // a dashboard that is left open on a long time range would keep Prometheus busy
	built.Timepicker = timePicker()
	help := strings.TrimSuffix(rules.Defaults().RunbookURL, "runbooks") + "docs/how-to/troubleshooting.md#metrics-are-missing-or-wrong"
	built.Links = []dashboard.DashboardLink{{
		Title: "Virtual assistant", Type: dashboard.DashboardLinkTypeDashboards, Tags: []string{tag}, AsDropdown: true, IncludeVars: true,
		KeepTime: true,
	}, {
		Title: noDataLinkTitle, Type: dashboard.DashboardLinkTypeLink, Icon: "question", Tags: []string{}, Url: &help, TargetBlank: true,
	}}
	b := &board{
		Dashboard: Dashboard{UID: m.uid, Title: m.title, Classic: &built}, cfg: cfg,
		scope: promql.Dashboard(cfg.matchers()...), quantileWindow: promql.Range, errs: []error{err}, alertLimits: limits,
		alertRules: alertRules, trendResolution: "5m",
	}
	b.scope.UserWindow = string(userWindow)
	b.scope.Replicas = cfg.Rules.ReplicaLabels()
	b.scope.Anchored = cfg.Rules.Anchored
	b.addVariable(dashboard.VariableModel{Type: dashboard.VariableTypeDatasource, Name: "datasource", Label: new("Data source"),
		Query: stringQuery("prometheus"), Current: option("default", "default")})
	b.variable(promql.Job, "Job", self.BuildInfo)
	if m.uid == healthUID {
		b.scope = b.processScope()
	} else {
		b.addBotChannelVariables()
	}
	return b
}

// of selects a metric within the dashboard's scope.
func (b *board) of(d *metric.Def) promql.Selector { return b.scope.Of(d) }

// row starts a section with a heading.
func (b *board) row(title string) *dashboard.RowPanel {
	row := &dashboard.RowPanel{Type: "row", Title: &title, Panels: []dashboard.Panel{},
		GridPos: &dashboard.GridPos{Y: b.y, W: gridWidth, H: 1}}
	b.Classic.Panels = append(b.Classic.Panels, dashboard.PanelOrRowPanel{RowPanel: row})
	b.y++
	b.collapsed = nil
	return row
}

// collapsedRow starts a collapsed section. Its panels run no queries until a user expands it.
func (b *board) collapsedRow(title string) {
	b.collapsed = b.row(title)
	b.collapsed.Collapsed = true
}

// line places panels side by side. Panels without an explicit width share the remaining space.
func (b *board) line(height uint32, panels ...*panel) {
	remaining := uint32(gridWidth)
	flexible := uint32(0)
	for _, p := range panels {
		remaining -= p.width
		if p.width == 0 {
			flexible++
		}
	}
	x := uint32(0)
	for _, p := range panels {
		if p.width == 0 {
			p.width = (remaining + flexible - 1) / flexible
			remaining -= p.width
			flexible--
		}
		b.place(p, x, b.y, height)
		x += p.width
	}
	b.y += height
}

func (b *board) place(p *panel, x, y, height uint32) {
	p.finish()
	p.GridPos = &dashboard.GridPos{X: x, Y: y, W: p.width, H: height}
	if p.err != nil {
		b.errs = append(b.errs, fmt.Errorf("panel %q: %w", *p.Title, p.err))
	}
	for _, q := range p.Queries() {
		b.queries.WriteString(q.Expr + *q.LegendFormat)
	}
	b.Panels = append(b.Panels, p.Panel)
	if b.collapsed != nil {
		b.collapsed.Panels = append(b.collapsed.Panels, p.Panel.Panel)
	} else {
		b.Classic.Panels = append(b.Classic.Panels, dashboard.PanelOrRowPanel{Panel: &p.Panel.Panel})
	}
}

func (b *board) build() (Dashboard, error) {
	if b.UID != healthUID {
		b.addUserWindowVariable()
		b.addCompareVariables()
	}
	b.addWindowVariables()
	b.addAnnotations()
	b.assignIDs()
	if err := errors.Join(b.errs...); err != nil {
		return Dashboard{}, fmt.Errorf("dashboard %s: %w", b.UID, err)
	}
	return b.Dashboard, nil
}
