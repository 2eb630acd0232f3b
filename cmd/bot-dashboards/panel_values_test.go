package main

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	prom "github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/dashboards/grafanatest"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// The test renders every panel and recorded series after a simulated day, including units and
// thresholds, and compares the result with testdata/numbers.txt.
func TestPanelValuesMatchGoldenFile(t *testing.T) {
	testutil.Slow(t)
	end := time.Date(2026, 3, 3, 2, 0, 0, 0, time.UTC) // the time range includes a midnight
	past, expected := simulateHistory(end)
	requireIncreasesMatchTotals(t, past, expected, end)
	addEarlierChats(past)
	cfg := dashboards.Defaults()
	records, alerts, err := rules.Rules(cfg.Rules)
	require.NoError(t, err)
	for _, a := range alerts {
		// No alert may fire on healthy data. BotHandoverWaitLong is exempt, because the simulator
		// has no human agents at night.
		if text, err := a.Expr.PromQL(); assert.NoError(t, err) && a.Name != "BotHandoverWaitLong" {
			assert.Empty(t, past.At(t, text, end), "%s fires on healthy data", a.Name)
		}
	}
	past = append(past, firingAlertSeries(end, "shop")...)
	released := prom.Series{Metric: labels.FromStrings(model.MetricNameLabel, collectors.CustomEvents.Name, "job", "bot-exporter", "bot", "shop", "channel", "web",
		collectors.CustomKey.Name, "release")}
	for i := range 2 {
		released.Floats = append(released.Floats, prom.FPoint{T: end.Add(time.Duration(i-1) * scrapeStep).UnixMilli(), F: float64(i)})
	}
	past = append(past, released)
	var text strings.Builder
	seen := map[string]bool{}
	all, err := dashboards.All(cfg)
	require.NoError(t, err)
	for _, d := range all {
		newRenderer(t, d, past, end).Render(&text, seen)
	}
	bad := badDayHistory(end)
	for _, d := range all {
		if d.Title == "Exporter health" || d.UID == "bot-llm" {
			d.Panels = slices.DeleteFunc(slices.Clone(d.Panels), func(p dashboards.Panel) bool { return d.UID == "bot-llm" && *p.Title != "LLM cost" })
			text.WriteString("On a bad day:\n")
			newRenderer(t, d, bad, end).Render(&text, seen)
		}
	}
	assertVariablesSelectOneBot(t, all, bad, end)
	text.WriteString("# Recorded series\n")
	for _, r := range records {
		series := past.Over(t, r.Expr, end.Add(-25*time.Hour), end, time.Hour)
		for i := range series {
			series[i].Metric = labels.NewBuilder(series[i].Metric).Set(model.MetricNameLabel, r.Name).Labels()
		}
		past = append(past, series...)
		if values := grafanatest.FormatVector(past.At(t, r.Name, end), func(base labels.Labels, v float64) string {
			return fmt.Sprintf("%s: %.4g", labelValuesOf(base), math.Round(1e6*v)/1e6)
		}); values != "" {
			fmt.Fprintf(&text, "%s\n\t%s\n", r.Name, values)
		}
		for side, violation := range map[string]string{"_lower": "> 1e-9", "_upper": "< -1e-9"} {
			if base := strings.Replace(r.Name, side, "", 1); base != r.Name {
				require.NotEmpty(t, past.At(t, base, end), base)
				require.Empty(t, past.At(t, r.Name+" - "+base+violation, end), r.Name)
			}
		}
	}
	golden.File(t, "testdata/numbers.txt", palette.Replace(text.String()))
}

// addEarlierChats makes the bot look established, because the panels hide the containment rate of a new bot on a messenger.
func addEarlierChats(past promtest.History) {
	for _, s := range past {
		if s.Metric.Get(model.MetricNameLabel) != collectors.ChatUserMessages.Name+"_count" {
			continue
		}
		for i := range s.Floats {
			s.Floats[i].F += 10_000
		}
	}
}

var palette = strings.NewReplacer("#009B70", "green", "#DB6100", "red", "#C48700", "orange", "#8C9196", "gray", "#3D95CF", "blue", "#C972A2", "purple", "#A1960D",
	"yellow")

// firingAlertSeries returns the series that Prometheus would write for firing alerts on two
// channels of a bot and on the exporter.
func firingAlertSeries(end time.Time, bot string) (past promtest.History) {
	for _, a := range []struct {
		name, severity, module, bot, channel string
		since                                time.Duration
	}{
		{"BotHandoverRateHigh", "warning", "handover", bot, "web", time.Hour},
		{"BotHandoverRateHigh", "warning", "handover", bot, "voice", 2 * time.Hour},
		{"BotSilent", "critical", "chats", bot, "voice", 20 * time.Minute},
		{"BotExporterLagging", "warning", "exporter", "", "", 30 * time.Minute},
	} {
		for name, value := range map[string]float64{"ALERTS": 1, "ALERTS_FOR_STATE": float64(end.Add(-a.since).Unix())} {
			s := prom.Series{Metric: labels.FromStrings(model.MetricNameLabel, name, "alertname", a.name, "severity", a.severity,
				"job", "bot-exporter", "module", a.module, "bot", a.bot, "channel", a.channel).WithoutEmpty()}
			if name == "ALERTS" {
				s.Metric = labels.NewBuilder(s.Metric).Set("alertstate", "firing").Labels()
			}
			for at := end.Add(-a.since); !at.After(end); at = at.Add(scrapeStep) {
				s.Floats = append(s.Floats, prom.FPoint{T: at.UnixMilli(), F: value})
			}
			past = append(past, s)
		}
	}
	return past
}

func labelValuesOf(sampleLabels labels.Labels) string {
	var list []string
	sampleLabels.Range(func(l labels.Label) {
		if l.Name != model.MetricNameLabel {
			list = append(list, l.Value)
		}
	})
	return strings.Join(list, " ")
}

// requireIncreasesMatchTotals checks that the counter increases that PromQL computes are close to
// the true totals of the simulation.
func requireIncreasesMatchTotals(t *testing.T, past promtest.History, expected [3]metricTotals, end time.Time) {
	t.Helper()
	scope := promql.Rules()
	scope.Replicas = []string{"instance"} // the history includes lagging replicas
	for _, m := range collectors.Catalog() {
		for _, d := range m.Defs {
			if d.Type == metric.TypeGauge {
				continue
			}
			s := scope.Of(d)
			if d.Type == metric.TypeHistogram {
				s = s.Count()
			}
			for i, e := range []promql.Expr{s.Increase(promql.For(window)).Sum(), s.Ago(promql.For(window)).Increase(promql.For(window)).Sum()} {
				text, err := e.PromQL()
				require.NoError(t, err)
				got := 0.0
				for _, s := range past.At(t, text, end) {
					got = s.F
				}
				want := expected[i][d.Name] - expected[i+1][d.Name]
				require.InDelta(t, want, got, max(3, 0.05*want), "%s, %d windows ago", d.Name, i)
			}
		}
	}
}

// assertVariablesSelectOneBot checks that selecting a bot and a channel gives the same results as
// having data for only that bot and channel. Series without these labels, such as exporter alerts,
// stay visible.
func assertVariablesSelectOneBot(t *testing.T, all []dashboards.Dashboard, whole promtest.History, end time.Time) {
	t.Helper()
	whole = append(whole, firingAlertSeries(end, "shop1")...)
	var alone promtest.History
	for _, s := range whole {
		if seriesLabels := s.Metric; slices.Contains([]string{"", "shop1"}, seriesLabels.Get("bot")) && slices.Contains([]string{"", "web"}, seriesLabels.Get("channel")) {
			alone = append(alone, s)
		}
	}
	exact := func(seriesLabels labels.Labels, v float64) string { return fmt.Sprintf("%s %.9g", seriesLabels, v) }
	shown := 0
	for _, d := range all {
		for _, p := range d.Panels {
			for _, q := range p.Queries() {
				if text := grafanatest.SelectValues(view, q.Expr, map[string]string{"bot": "shop1", "channel": "web"}); text != view.Fill(q.Expr) {
					at := lastCompleteStep(q.Expr, end)
					want := alone.At(t, view.Fill(q.Expr), at)
					assert.Equal(t, grafanatest.FormatVector(want, exact), grafanatest.FormatVector(whole.At(t, text, at), exact), "%s: %s: %s", d.Title, *p.Title, text)
					shown += len(want)
				}
			}
		}
	}
	require.Greater(t, shown, 300)
}

func TestSuccessRateIsUnknownWithoutFinishedRuns(t *testing.T) {
	var past promtest.History
	for _, series := range []string{
		`bot_agent_views_total{kind="agent",agent="unfinished"}`, `bot_agent_views_total{kind="agent",agent="failing"}`,
		`bot_agent_outcomes_total{kind="agent",agent="failing",result="failed"}`,
	} {
		past.Load(t, window/2, series+" _ 0 10")
	}
	board, table := dashboardPanel(t, "bot-agents", "Most frequently triggered")
	s := newRenderer(t, board, past, time.Unix(0, 0).Add(window))
	style := grafanatest.StyleOf(table, "", "Success rate")
	shown := map[any]string{}
	for _, row := range s.TableOf(table, s.Query).Rows {
		shown[row["Agent or workflow"]] = style.Format(row["Success rate"])
	}
	require.Equal(t, map[any]string{"unfinished": "–", "failing": "0.0 %"}, shown)
}

// lastCompleteStep returns the time at which a query covers the data up to end.
func lastCompleteStep(expr string, end time.Time) time.Time {
	if strings.Contains(expr, promql.NextStep) {
		return end.Add(-view.Step)
	}
	return end
}

// newRenderer returns a renderer that evaluates queries with "All" selected in every variable. It also
// checks that each query returns nothing if there is no data.
func newRenderer(t *testing.T, board dashboards.Dashboard, past promtest.History, end time.Time) *grafanatest.Renderer {
	query := func(expr string) prom.Vector {
		t.Helper()
		at := lastCompleteStep(expr, end)
		expr = view.Fill(expr)
		require.Empty(t, promtest.History{}.At(t, expr, end), "the query returns a result without any data")
		return past.At(t, expr, at)
	}
	return &grafanatest.Renderer{T: t, Board: board, Query: query, End: end}
}
