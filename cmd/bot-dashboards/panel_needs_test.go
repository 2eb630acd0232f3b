package main

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/check/emptypanels"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

//go:generate go test -count=1 -run ^TestEmptyPanelListIsUpToDate$ -generate .

const needsFile = "../internal/check/emptypanels/needs.json"

// This test generates needs.json, which lists the panels that depend on each event kind and
// optional field. It removes each kind and field in turn from a day of simulated traffic, and
// records which panels lose data. This keeps the file in sync with the definitions of metrics and
// panels.
func TestEmptyPanelListIsUpToDate(t *testing.T) {
	testutil.Slow(t)
	day := simulatedDay()
	full, panels := day.without(emptypanels.Need{}), allPanels(t)
	var needs []emptypanels.Need
	for _, n := range candidates() {
		before := full
		if n.OtherKind != "" { // the panels that need only the other kind are listed there
			before = day.without(emptypanels.Need{Kind: n.OtherKind})
		}
		if n.Dashboards = degradedPanels(panels, before, day.without(n)); len(n.Dashboards) > 0 {
			needs = append(needs, n)
		}
	}
	text, err := json.MarshalIndent(needs, "", " ")
	require.NoError(t, err)
	golden.Generated(t, needsFile, string(text)+"\n")
}

// alternatives maps a field or an event kind to another from which it can be derived.
var alternatives = map[string]string{"device": "user_agent", "browser": "user_agent", "handover.accepted": "message.operator"}

// candidates returns everything that the test removes: each event kind followed by its optional
// fields, and then the fields that are optional in all kinds.
func candidates() []emptypanels.Need {
	var list, common []emptypanels.Need
	for _, k := range event.Kinds() {
		list = append(list, emptypanels.Need{Kind: k.String(), OtherKind: alternatives[k.String()]})
		for _, f := range event.Fields() {
			path, ok := strings.CutPrefix(f.Path(), "data.")
			// This test looks for panels that become empty, so it skips the field "scale", which is
			// the number of scores in a CSAT survey. Removing "scale" makes ratings wrong instead:
			// a 4 out of 10 would be read as a 4 out of 5.
			if !ok || !f.On(k) || f.Required(k) || path == "scale" {
				continue
			}
			if !slices.ContainsFunc(event.Kinds(), func(k event.Kind) bool { return !f.On(k) || f.Required(k) }) {
				if k == event.ChatStarted {
					common = append(common, emptypanels.Need{Field: path, Alternative: alternatives[path]})
				}
				continue
			}
			list = append(list, emptypanels.Need{Kind: k.String(), Field: path})
		}
	}
	return append(list, common...)
}

// simulatedTraffic holds simulated events and the times at which they were stored.
type simulatedTraffic struct {
	stored []int64
	events []event.Event
}

func simulatedDay() simulatedTraffic {
	start := time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)
	sim := simulate.New(simulate.Config{Seed: 1, Start: start, ChatsPerHour: 50})
	var d simulatedTraffic
	// Remember each chat's topic and segment, and copy them to the chat's later events, so that
	// removing one event kind or another field does not remove them.
	topics, segments := map[string]string{}, map[string]string{}
	for {
		at, e := sim.Next()
		if at.Sub(start) >= 24*time.Hour {
			return d
		}
		d.stored, d.events = append(d.stored, at.UnixNano()), append(d.events, *e)
		if e.Topic != "" {
			topics[e.Chat] = e.Topic
		}
		if e.Segment != "" {
			segments[e.Chat] = e.Segment
		}
		last := &d.events[len(d.events)-1]
		last.Topic, last.Segment = topics[e.Chat], segments[e.Chat]
	}
}

// visibleValues records which {label name, label value} combinations of each metric had a nonzero
// sample. The key {"", ""} means that any series of the metric was nonzero.
type visibleValues map[*metric.Def]map[[2]string]bool

// without replays the traffic with one event kind or field removed, as specified by n. It returns
// the metrics and label values that were nonzero at any point.
func (d simulatedTraffic) without(n emptypanels.Need) visibleValues {
	set, all := collectors.New(collectors.Defaults()), visibleValues{}
	decoder := event.NewDecoder(event.Config{})
	for i := range d.events {
		e := d.events[i]
		if n.Field == "" && (n.Kind == e.Kind.String() || n.OtherKind == e.Kind.String()) {
			continue
		}
		if n.Field != "" && (n.Kind == "" || n.Kind == e.Kind.String()) {
			text := e.AppendJSON(nil, "")
			for _, path := range []string{n.Field, n.Alternative} {
				key := `"` + path[strings.LastIndexByte(path, '.')+1:] + `":`
				text = bytes.Replace(text, []byte(key), []byte(`"no `+key[1:]), 1)
			}
			if decoder.Decode(nil, text, &e) != nil {
				continue // drop events that become invalid, such as an evaluation left with neither label nor score
			}
		}
		set.Apply(d.stored[i], &e, nil)
		if i%4096 == 0 {
			all.observe(set)
		}
	}
	var tick event.Event
	for range 2 { // advance the clock by two days, to close all chats and end the day
		set.Apply(set.Clock()+int64(24*time.Hour), &tick, nil)
	}
	all.observe(set)
	return all
}

func (s visibleValues) observe(set *collectors.Set) {
	for _, f := range set.Families() {
		d := f.Def()
		if d == collectors.ProactiveMessages { // it is only subtracted, so no panel needs it
			continue
		}
		if s[d] == nil {
			s[d] = map[[2]string]bool{}
		}
		for i, n := range counts(f, set.Clock()) {
			if n == 0 {
				continue
			}
			s[d][[2]string{}] = true
			for l, value := range f.Labels(nil, i) {
				switch label := d.Labels[l]; {
				case label.Name == metric.Bot.Name || label.Name == metric.Channel.Name:
				case len(label.Values) > 0:
					s[d][[2]string{label.Name, value}] = true
				case value != "" && value != "unknown":
					s[d][[2]string{label.Name}] = true // for a free-form label, record only that it had some value
				}
			}
		}
	}
}

func counts(f metric.Family, now int64) []float64 {
	if s, ok := f.(metric.Scalars); ok {
		return s.Read(nil, now)
	}
	var list []float64
	for i := range f.Len() {
		list = append(list, float64(f.(metric.Histograms).Count(i)))
	}
	return list
}

// panelInputs describes the data that a panel's queries read.
type panelInputs struct {
	board, title string
	metrics      []*metric.Def
	signals      []*collectors.Signal // the signals for whose senders the queries are filtered
	groups       []string             // labels that the queries group by
	selects      [][]string           // each entry is a label followed by the values that a matcher selects
}

var (
	groupingPattern = regexp.MustCompile(`by \(([^)]*)\)`)
	matcherPattern  = regexp.MustCompile(`\b([a-z_]+)=~?"([^"]+)"`)
	nonEmptyPattern = regexp.MustCompile(`\b([a-z_]+)!=""`)
)

var requiredSignals = collectors.RequiredSignals(collectors.Catalog())

// losesSignal reports whether all evidence for one of the panel's signals is missing.
func (p *panelInputs) losesSignal(part visibleValues) bool {
	isVisible := func(s collectors.Series) bool {
		if s.Where == nil {
			return part[s.Metric][[2]string{}]
		}
		return part[s.Metric][[2]string{s.Where[0].Label.Name, s.Where[0].Values[0]}]
	}
	has := func(s *collectors.Signal) bool { return slices.ContainsFunc(s.Evidence.Series, isVisible) }
	return slices.ContainsFunc(p.signals, func(s *collectors.Signal) bool { return !has(s) && (s.OnlyAfter == nil || has(s.OnlyAfter)) })
}

func (p *panelInputs) addQuery(query string) {
	query = strings.ReplaceAll(query, `{outcome="transferred"}) > 0`, ")") // it only hides router bots, so no panel needs it
	for _, s := range requiredSignals {
		showsAbsence := slices.ContainsFunc(requiredSignals, func(other *collectors.Signal) bool { return other.OnlyAfter == s })
		if !showsAbsence && strings.Contains(query, "max_over_time("+s.Evidence.Series[0].Metric.Name) {
			p.signals = append(p.signals, s)
		}
	}
	for _, m := range groupingPattern.FindAllStringSubmatch(query, -1) {
		p.groups = append(p.groups, strings.Split(m[1], ", ")...)
	}
	for _, m := range nonEmptyPattern.FindAllStringSubmatch(query, -1) {
		p.selects = append(p.selects, []string{m[1], ""}) // visibleValues records any value of a free-form label as empty
	}
	for _, m := range matcherPattern.FindAllStringSubmatch(query, -1) {
		p.selects = append(p.selects, append([]string{m[1]}, strings.Split(m[2], "|")...))
	}
}

func allPanels(t *testing.T) []panelInputs {
	t.Helper()
	all, err := dashboards.All(dashboards.Defaults())
	require.NoError(t, err)
	var list []panelInputs
	for _, d := range all {
		if d.UID == "bot-overview" || d.UID == "bot-exporter" { // the overview repeats other panels, and exporter health needs no events
			continue
		}
		for _, p := range d.Panels {
			if len(p.Metrics) > 0 && p.Metrics[0].Name == "ALERTS" {
				continue // such a panel is empty whenever all is well
			}
			// A chart loses no data without an incident.
			metrics := slices.DeleteFunc(slices.Clone(p.Metrics), func(m *metric.Def) bool { return m == collectors.IncidentStart })
			title := strings.NewReplacer(" (last $window)", "", " ($trailing)", "").Replace(*p.Title)
			inputs := panelInputs{board: d.Title, title: title, metrics: metrics}
			for _, q := range p.Queries() {
				inputs.addQuery(q.Expr)
			}
			list = append(list, inputs)
		}
	}
	return list
}

// lacks reports whether the panel loses data when an event kind or field is removed. The arguments
// are a metric's label values before and after the removal. The panel loses data if the whole
// metric disappears, or a value of a label that it groups by, or all values that one of its
// matchers selects.
func (p *panelInputs) lacks(full, part map[[2]string]bool) bool {
	gone := func(label string, values ...string) bool {
		was, is := false, false
		for _, v := range values {
			was, is = was || full[[2]string{label, v}], is || part[[2]string{label, v}]
		}
		return was && !is
	}
	if gone("", "") {
		return true
	}
	for pair := range full {
		if slices.Contains(p.groups, pair[0]) && gone(pair[0], pair[1]) {
			return true
		}
	}
	return slices.ContainsFunc(p.selects, func(s []string) bool { return gone(s[0], s[1:]...) })
}

// degradedPanels lists, by dashboard, the panels that lose data when an event kind or field is
// removed. The last two arguments are the metric values before and after the removal.
func degradedPanels(panels []panelInputs, full, part visibleValues) []emptypanels.Dashboard {
	var boards []emptypanels.Dashboard
	for i := range panels {
		p := &panels[i]
		if !p.losesSignal(part) && !slices.ContainsFunc(p.metrics, func(d *metric.Def) bool { return p.lacks(full[d], part[d]) }) {
			continue
		}
		if last := len(boards) - 1; last < 0 || boards[last].Title != p.board {
			boards = append(boards, emptypanels.Dashboard{Title: p.board})
		}
		last := &boards[len(boards)-1]
		last.Panels = append(last.Panels, p.title)
	}
	return boards
}
