// Package collectors computes the chatbot KPIs from events. Each KPI module has its own file, which
// defines the module's metrics and KPIs. A [Set] runs all modules. The exporter and the offline
// commands pass messages to [Set.Apply], and the dashboard generator reads the definitions from
// [Catalog]. deploy/docs/reference/kpis.md specifies what the metrics mean.
//
// Besides this one and migrate.go, the files that are not modules have a prefix: kpi_ for the types in which KPIs are declared, set_
// for the [Set] and its checkpoint, and baseline_ for learning the usual values of KPIs.
//
// The same messages must always produce the same metrics and the same checkpoint, even across
// restarts. A module therefore must not read a clock, start a goroutine, lock, log or do I/O. It
// only updates its metrics from a [session.Fact], which is an event together with what earlier
// events imply about it.
package collectors

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Module is a group of related metrics and KPIs. It is not safe for concurrent use, so the owner of
// the Set must serialize all calls.
type Module struct {
	Name      string // names the module's source file, its checkpoint section and usually its dashboard (see DashboardOf)
	Title     string // heading in reports and dashboards
	Dashboard string // UID of the Grafana dashboard that shows the module
	Defs      []*metric.Def
	KPIs      []KPI    // KPIs for reports and dashboards, in display order
	Headlines []KPI    // the module's most important KPIs
	Signals   []Signal // the data that the module's metrics depend on and that an input can lack, most important first

	Details     []KPI       // KPIs that only detailed reports show, after the other KPIs
	Breakdowns  []Breakdown // tables of detailed reports, in display order
	Releases    Count       // counts the releases of bots; empty in all modules but one
	ChatColumns []KPI       // further counts that have a [KPI.PerChat], for the table of chats
	UserGauges  []UserGauge // the gauges that count unique users in rolling windows
	Baselines   []*Baseline // the KPIs whose usual values are learned

	families  []metric.Family    // the module's metrics with their values; Defs is derived from this list
	optional  []metric.Family    // the families that older checkpoints lack; see optionalSuffix
	kinds     []event.Kind       // event kinds for which the count function is called
	field     string             // event field that the module needs, such as "data.topic"; empty if it only needs event kinds
	needs     []event.Kind       // the kinds without which the module has no data, if they are fewer than kinds
	itemLimit *metric.LabelLimit // limits the first label in [Baseline.Per]
	// count updates the module's metrics. It is called for the event kinds listed above, and also
	// when chats close or daily message counts are reported. It must not retain its argument, which
	// is reused.
	count func(*session.Fact)
}

// UserGauge says which users a gauge with the label window counts, so that reports can count them for any
// run of days instead. A gauge of several cohorts has the label cohort.
type UserGauge struct {
	Metric  *metric.Def
	Cohorts []session.Cohort
}

// ReleaseEvent is the name of the custom event with which a bot reports that a new version was deployed.
const ReleaseEvent = "release"

// Needs returns the input that a bot must send for the module to have data. The result is either a list of
// event kinds or the name of a single event field.
func (m *Module) Needs() []string {
	if m.field != "" {
		return []string{m.field}
	}
	kinds := m.needs
	if kinds == nil {
		kinds = m.kinds
	}
	names := make([]string, len(kinds))
	for i, k := range kinds {
		names[i] = k.String()
	}
	return names
}

// modules creates all modules, in display order.
func modules(d deps) []*Module {
	return []*Module{
		newUsers(d),
		newMessages(d),
		newChats(d),
		newTopics(d),
		newSegments(d),
		newHandover(d),
		newEngagement(d),
		newFeedback(d),
		newSatisfaction(d),
		newTraffic(d),
		newClicks(d),
		newAgents(d),
		newCustom(d),
		newLLM(d),
		newTools(d),
		newQuality(d),
		newStream(d),
	}
}

// deps holds the dependencies of the module constructors.
type deps struct {
	cfg      Config
	pairs    *metric.Pairs
	sessions *session.State // shared user and chat state, which modules must not modify
	overflow *metric.SparseCounterVec
	stream   streamCounters
}

func newDeps(cfg Config) deps {
	pairs := metric.NewPairs(cfg.MaxBots, cfg.MaxChannels)
	return deps{cfg, pairs, session.New(cfg.Session, pairs), metric.NewSparseCounterVec(LabelOverflow, pairs), newStreamCounters(pairs)}
}

// DashboardOf returns the UID of the dashboard that shows a module. Most modules have their own
// dashboard.
func DashboardOf(module string) string {
	switch module {
	case "stream": // shown with the exporter's own metrics
		return "bot-exporter"
	case "tools": // shown with the LLM calls
		return "bot-llm"
	}
	return "bot-" + module
}

// Catalog returns all modules with their metric definitions, in display order.
func Catalog() []*Module {
	list := New(Defaults()).modules
	for _, m := range list {
		m.Dashboard = DashboardOf(m.Name)
		for _, f := range m.families {
			m.Defs = append(m.Defs, f.Def())
			if f, ok := f.(interface{ userGauge() UserGauge }); ok {
				m.UserGauges = append(m.UserGauges, f.userGauge())
			}
		}
	}
	return list
}
