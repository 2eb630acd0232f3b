// Package dashboards builds the Grafana dashboards for the KPIs, with one file per KPI module. The
// command bot-dashboards writes the result to disk. The package does no I/O and does not depend on
// the exporter's engine.
//
// Queries refer to metrics through their definitions and never contain a metric name as a string. A
// module's file holds all panels that read the module's metrics, including the panels that it
// contributes to other dashboards. Those dashboards must not refer to the module, so that it can be
// removed by deleting its files and its line in the list of modules.
package dashboards

import (
	"errors"
	"fmt"
	"slices"

	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

//go:generate go test -count=1 -run ^TestEveryPanelHasAnID$ -generate .
//go:generate go run ../cmd/bot-dashboards generate --output ../deploy

// module describes a KPI module's dashboard and the panels that the module contributes to other
// dashboards.
type module struct {
	uid, title, description string // identify and describe the module's dashboard

	fill func(*board) // adds the panels; nil if the module has no dashboard of its own
	// breakdown holds the titles of the links to this dashboard, if it shows which part of a bot has a problem.
	// It is keyed by the UID of the dashboard that has the link.
	breakdown map[string]string
	// headlines builds the module's panels for the overview.
	headlines func(*board) headlines
	// sharedPanels builds panels for other dashboards. It is keyed by dashboard UID.
	sharedPanels map[string]func(*board) []*panel
	// releases builds a query that is positive when a new version of a bot was released. All charts
	// are annotated with these times.
	releases func(promql.Scope) promql.Expr
}

// headlines holds a module's panels on the overview. Each panel links to the module's dashboard.
type headlines struct {
	numbers []*panel
	trends  []*panel // time series charts
	leads   bool     // whether the trends come first, because most problems change them
	// explains is the name of an earlier module's KPI that this module breaks down. The panels of that
	// KPI link to this module's dashboard too.
	explains string
}

// modules returns all modules in display order.
func modules() []module {
	return []module{
		overviewModule(),
		usersModule(),
		messagesModule(),
		chatsModule(),
		handoverModule(),
		engagementModule(),
		feedbackModule(),
		satisfactionModule(),
		trafficModule(),
		clicksModule(),
		agentsModule(),
		customModule(),
		topicsModule(),
		segmentsModule(),
		llmModule(),
		valueModule(),
		toolsModule(),
		qualityModule(),
		healthModule(),
	}
}

// sharedPanelsFor returns the panels that other modules contribute to b. The caller must place all of them.
func sharedPanelsFor(b *board) (panels []*panel) {
	for _, m := range b.modules {
		if build := m.sharedPanels[b.UID]; build != nil {
			panels = append(panels, build(b)...)
		}
	}
	return panels
}

// checkSharedPanels returns an error for each shared panel that its dashboard does not show.
func checkSharedPanels(modules []module, boards map[string]*board) (errs []error) {
	for _, m := range modules {
		for uid, build := range m.sharedPanels {
			b := boards[uid]
			if b == nil {
				errs = append(errs, fmt.Errorf("shared panels are meant for the unknown dashboard %s", uid))
				continue
			}
			for _, p := range build(b) {
				if !slices.ContainsFunc(b.Panels, func(placed Panel) bool { return *placed.Title == *p.Title && placed.Type == p.Type }) {
					errs = append(errs, fmt.Errorf("dashboard %s does not place the shared panel %q", uid, *p.Title))
				}
			}
		}
	}
	return errs
}

// All builds all dashboards.
func All(cfg Config) ([]Dashboard, error) { return buildModules(cfg, modules()) }

func buildModules(cfg Config, modules []module) ([]Dashboard, error) {
	var all []Dashboard
	boards := map[string]*board{}
	_, alertRules, err := rules.Rules(cfg.Rules) // also validates the rule settings
	errs := []error{err}
	limits := rules.Limits(cfg.Rules)
	for _, m := range modules {
		if m.fill == nil {
			continue
		}
		b := newBoard(cfg, m, limits, alertRules)
		b.modules = modules
		boards[m.uid] = b
		m.fill(b)
		d, err := b.build()
		all = append(all, d)
		errs = append(errs, err)
	}
	errs = append(errs, checkSharedPanels(modules, boards)...)
	return all, errors.Join(errs...)
}
