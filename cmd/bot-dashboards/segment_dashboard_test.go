package main

import (
	"fmt"
	"math/rand/v2"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	prom "github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/dashboards/grafanatest"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/report/promsource"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

const segmentTable = "Segments, worst first"

// dashboardPanel returns a default dashboard and its panel with the given title.
func dashboardPanel(t *testing.T, uid, title string) (dashboards.Dashboard, *dashboards.Panel) {
	t.Helper()
	all, err := botTableDashboards()
	require.NoError(t, err)
	d := all[slices.IndexFunc(all, func(d dashboards.Dashboard) bool { return d.UID == uid })]
	i := slices.IndexFunc(d.Panels, func(p dashboards.Panel) bool { return *p.Title == title })
	require.GreaterOrEqual(t, i, 0, "%s has no panel %q", uid, title)
	return d, &d.Panels[i]
}

// tenant describes the chats of one segment. The chats that are not counted here are contained.
type tenant struct {
	name                                   string
	chats, escalated, abandoned, unengaged int
	ratings                                []uint8  // of the last chats
	currencies                             []string // each chat costs 0.25 in each of these
}

// chat returns the events of the tenant's i-th chat. Only the first event names the segment.
func (c tenant) chat(i int, at time.Time) (events []event.Event) {
	add := func(kind event.Kind) *event.Event {
		id := fmt.Sprint(c.name, "/", i)
		e := event.New(kind, "/shop", fmt.Sprint(id, "/", len(events)), at)
		e.Bot, e.Channel, e.Chat, e.User, e.Message = "shop", "web", id, id, e.ID
		events = append(events, e)
		return &events[len(events)-1]
	}
	add(event.ChatStarted).Segment = c.name
	switch {
	case i < c.unengaged:
	case i < c.unengaged+c.abandoned:
		add(event.MessageUser)
	case i < c.unengaged+c.abandoned+c.escalated:
		add(event.MessageUser)
		add(event.HandoverRequested).Via = event.ViaTakeover
	default:
		add(event.MessageUser)
		add(event.MessageBot)
	}
	for _, currency := range c.currencies {
		e := add(event.LLMCalled)
		e.Provider, e.Model, e.Cost, e.HasCost, e.Currency = "openai", "gpt", 250_000_000, true, currency
	}
	if last := c.chats - 1 - i; last < len(c.ratings) {
		e := add(event.CSATSubmitted)
		e.Score, e.Scale = c.ratings[last], 5
	}
	add(event.ChatEnded)
	return events
}

// writeTenants writes the scrapes of an exporter that counted the tenants' chats in the hours before
// scenarioEnd, one tenant after the other in each step.
func writeTenants(t *testing.T, data string, cfg collectors.Config, tenants []tenant) {
	t.Helper()
	const steps = 60
	set, scraped, start := collectors.New(cfg), seriesSet{}, scenarioEnd.Add(-steps*scrapeStep)
	for step := range steps {
		at := start.Add(time.Duration(step) * scrapeStep)
		for _, c := range tenants {
			for i := step; i < c.chats; i += steps {
				for _, e := range c.chat(i, at) {
					set.Apply(at.UnixNano(), &e, nil)
				}
			}
		}
		for _, s := range scrapeSamples(set, at.Add(scrapeStep), at, start.Unix(), 1) {
			if scraped[s.Metric.Hash()] == nil {
				scraped.add(s.Metric, at, 0) // the exporter exposes a new counter as 0 in its first scrape
			}
			scraped.add(s.Metric, at.Add(scrapeStep), s.F)
		}
	}
	scraped.write(t, data)
}

// The test counts the events of 20 tenants, and reads the table from a real Prometheus. Set $STATES
// to keep the data for viewing the dashboard, as in TestStates.
func TestSegmentTableShowsTheBrokenTenantFirst(t *testing.T) {
	program := proctest.Tool(t, "PROMETHEUS")
	const broken = `O'Neil "Big" (EU), $bot & co.+\1`
	tenants := []tenant{
		{name: broken, chats: 44, escalated: 18, abandoned: 8, unengaged: 4, ratings: []uint8{1, 2, 2, 4}, currencies: []string{"USD"}},
		{name: "half of two", chats: 2, abandoned: 1},
		{name: "one of one", chats: 1, escalated: 1},
		{name: "007", chats: 100, escalated: 15, abandoned: 5, ratings: []uint8{5, 4}, currencies: []string{"EUR", "USD"}},
	}
	for i := 1; len(tenants) < 20; i++ {
		n := 3000 / (i * i)
		tenants = append(tenants, tenant{name: fmt.Sprint("tenant-", i), chats: n, escalated: n / 5, abandoned: n / 10})
	}
	cfg := collectors.Defaults()
	cfg.MaxSegments = 19
	dir := t.TempDir()
	data := filepath.Join(dir, "data")
	if root := os.Getenv("STATES"); root != "" {
		data = filepath.Join(root, "tenants", "data")
		require.NoError(t, os.RemoveAll(data))
	}
	writeTenants(t, data, cfg, tenants)
	api := startPrometheus(t, program, dir, data).api(t)
	board, table := dashboardPanel(t, "bot-segments", segmentTable)

	// shown returns the table's rows for the selected values of the variables.
	shown := func(selected map[string]string) grafanatest.Grid {
		s := grafanatest.Renderer{T: t, Board: board}
		return s.TableOf(table, func(expr string) prom.Vector {
			return instantQuery(t, api, grafanatest.SelectValues(view, expr, selected), scenarioEnd)
		})
	}
	lines := func(g grafanatest.Grid) (list []string) {
		for _, row := range g.Rows {
			var cells []string
			for _, c := range []string{"Segment", "Chats", "Escalation rate", "Abandonment rate", "CSAT", "Votes", "Cost", "Currency"} {
				style := grafanatest.StyleOf(table, "", c)
				cells = append(cells, style.Format(row[c]))
			}
			list = append(list, strings.Join(cells, " | "))
		}
		return list
	}

	all := shown(nil)
	require.Len(t, all.Rows, 21, "expected one row for each segment, and one more for a second currency")
	assert.Equal(t, broken+" | 44 | 45.0 % | 20.0 % | 2.25 | 4 | 11.00 | USD", lines(all)[0])
	assert.InDelta(t, (26+30*0.3)/(40+30), all.Rows[0]["Not contained (adj.)"], 0.001)
	assert.Subset(t, lines(all), []string{
		"007 | 100 | 15.0 % | 5.0 % | 4.50 | 2 | 25.00 | EUR", "007 | 100 | 15.0 % | 5.0 % | 4.50 | 2 | 25.00 | USD",
		"tenant-1 | 3000 | 20.0 % | 10.0 % | – | – | – | –", "(all others) | 11 | 18.2 % | 9.1 % | – | – | – | –",
	})
	assert.Subset(t, lines(all)[19:], []string{
		"half of two | 2 | 0.0 % | 50.0 % | – | – | – | –", "one of one | 1 | 100.0 % | 0.0 % | – | – | – | –",
	}, "tiny segments must come last")

	for _, row := range all.Rows {
		t.Run(fmt.Sprint("link of ", row["Segment"]), func(t *testing.T) {
			link := (&grafanatest.Renderer{T: t, Board: board}).ResolveLink(table, grafanatest.StyleOf(table, "", "Segment").Links[0], "Segment", row)
			_, parameter, _ := strings.Cut(link, "&var-segment=")
			name, err := url.PathUnescape(parameter)
			require.NoError(t, err)
			selected := shown(map[string]string{"segment": name}).Rows
			require.NotEmpty(t, selected)
			for _, other := range selected {
				assert.Equal(t, row["Segment"], other["Segment"])
			}
		})
	}
}

// In a calm period, the differences between segments are due to chance, so two ways to rank them would
// disagree.
func TestDashboardAndReportRankSegmentsAlike(t *testing.T) {
	program := proctest.Tool(t, "PROMETHEUS")
	random := rand.New(rand.NewPCG(1, 1))
	tenants := []tenant{{name: "tiny", chats: 3, escalated: 3}, {name: "perfect", chats: 20}}
	for i := 1; i <= 18; i++ {
		c := tenant{name: fmt.Sprint("tenant-", i), chats: 10 + 2000/(i*i)}
		for range c.chats {
			if random.Float64() < 0.1 {
				c.escalated++
			} else if random.Float64() < 0.1 {
				c.abandoned++
			}
		}
		tenants = append(tenants, c)
	}
	dir := t.TempDir()
	data := filepath.Join(dir, "data")
	writeTenants(t, data, collectors.Defaults(), tenants)
	api := startPrometheus(t, program, dir, data).api(t)

	board, table := dashboardPanel(t, "bot-segments", segmentTable)
	s := grafanatest.Renderer{T: t, Board: board}
	var shown []string
	for _, row := range s.TableOf(table, func(expr string) prom.Vector { return instantQuery(t, api, view.Fill(expr), scenarioEnd) }).Rows {
		shown = append(shown, row["Segment"].(string))
	}

	date := scenarioEnd.Format(time.DateOnly)
	period, err := report.ParsePeriod(date, date, scenarioEnd.Add(oneWeek), time.UTC)
	require.NoError(t, err)
	r, err := report.Make(t.Context(), &promsource.Source{API: api, Writer: promql.Rules()}, report.Options{Period: period})
	require.NoError(t, err)
	var reported []string
	for _, row := range r.Tables[slices.IndexFunc(r.Tables, func(t report.Table) bool { return t.WorstFirst })].Rows {
		reported = append(reported, row[0].Text)
	}
	require.Len(t, reported, len(tenants))
	require.Equal(t, reported, shown)
}

// Segments have from 1 to 5,000 chats, of which 25% fail at random. The broken segment has the given
// size and share of failed chats.
func TestSegmentTableRanksABrokenSegmentFirstAtAnySize(t *testing.T) {
	testutil.Slow(t)
	board, table := dashboardPanel(t, "bot-segments", segmentTable)
	for _, c := range []struct{ segments, chats, failed int }{
		{20, 2000, 1000}, {20, 200, 90}, {20, 20, 13}, {200, 20_000, 10_000}, {200, 200, 110}, {200, 30, 21},
	} {
		t.Run(fmt.Sprintf("%d of %d chats among %d segments", c.failed, c.chats, c.segments), func(t *testing.T) {
			for seed := range uint64(10) {
				random := rand.New(rand.NewPCG(seed, 0))
				var past promtest.History
				add := func(name string, chats, failed int) {
					for outcome, n := range map[string]int{"escalated": failed / 2, "abandoned": failed - failed/2, "contained": chats - failed} {
						past.Load(t, window/2, fmt.Sprintf(`bot_segment_chats_total{segment=%q,outcome=%q} _ 0 %d`, name, outcome, n))
					}
				}
				add("broken", c.chats, c.failed)
				for i := 1; i < c.segments; i++ {
					chats, failed := 1+5000/(i*i)+random.IntN(4), 0
					for range chats {
						if random.Float64() < 0.25 {
							failed++
						}
					}
					add(fmt.Sprint("healthy-", i), chats, failed)
				}
				s := newRenderer(t, board, past, time.Unix(0, 0).Add(window))
				assert.Equal(t, "broken", s.TableOf(table, s.Query).Rows[0]["Segment"], "seed %d", seed)
			}
		})
	}
}

func TestOnlyTheSegmentsDashboardNeedsSegments(t *testing.T) {
	all, err := botTableDashboards()
	require.NoError(t, err)
	var explained []string
	for _, d := range all {
		for _, p := range d.Panels {
			for _, m := range p.Metrics {
				assert.True(t, d.UID == "bot-segments" || !strings.HasPrefix(m.Name, "bot_segment_"), "%s: %s", d.UID, *p.Title)
			}
			if strings.Contains(*p.FieldConfig.Defaults.NoValue, "data.segment") {
				explained = append(explained, *p.Title)
			}
		}
	}
	assert.Equal(t, []string{segmentTable}, explained, "exactly one panel must explain how to report segments")
}
