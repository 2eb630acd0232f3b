package dashboards

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/dashboards/rules"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// llmHistoryEnd is the time of the last sample of an llmSeries.
var llmHistoryEnd = time.Unix(0, 0).Add(9 * day)

// llmSeries returns a series of the bot shop that grows by the first amount every minute, and by the
// second amount during the final period.
func llmSeries(name string, usual, recent float64, final time.Duration, more ...string) promql.Series {
	s := promql.Series{Metric: labels.FromStrings(append([]string{"__name__", name, "job", "j", "bot", "shop", "channel", "web"}, more...)...)}
	total := 0.0
	for at := time.Unix(0, 0); !at.After(llmHistoryEnd); at = at.Add(time.Minute) {
		if llmHistoryEnd.Sub(at) < final {
			total += recent
		} else {
			total += usual
		}
		s.Floats = append(s.Floats, promql.FPoint{T: at.UnixMilli(), F: total})
	}
	return s
}

func llmPanels(t *testing.T) []Panel {
	t.Helper()
	boards := allDashboards(t)
	return boards[slices.IndexFunc(boards, func(d Dashboard) bool { return d.UID == "bot-llm" })].Panels
}

// latestLLMValues returns the last point of each line in a chart, keyed by its legend. It opens the chart
// like an alert with a window of 15 minutes.
func latestLLMValues(t *testing.T, title string, data promtest.History) map[string]float64 {
	t.Helper()
	values := map[string]float64{}
	chart := findPanel(t, allDashboards(t), "bot-llm", title)
	v, err := chart.View(3*time.Hour, llmHistoryEnd.Add(-time.Second))
	require.NoError(t, err)
	v.Smoothing = 15 * time.Minute
	lines := linesInView(t, chart, data, v, ".*")
	delete(lines, thresholdLine)
	for name, points := range lines {
		if dot, ok := lines[latestStep+name]; ok {
			points = dot
		}
		values[strings.TrimPrefix(name, latestStep)] = points[len(points)-1]
	}
	return values
}

const llmErrorChart = "Error rate by bot and model"

func TestLLMDashboardNamesTheFailingProvider(t *testing.T) {
	const calls, outage = "bot_llm_calls_total", 25 * time.Minute
	data := promtest.History{
		llmSeries(calls, 10, 1, outage, "provider", "openai", "model", "m"),
		llmSeries(calls, 0, 9, outage, "provider", "openai", "model", "m", "error", "503"),
		llmSeries(calls, 10, 10, outage, "provider", "azure", "model", "m"),
	}
	want := map[string]float64{"shop openai m": 0.9, "shop openai m" + outageSuffix: 0.9, latestPoint + ", shop openai m": 0.9}
	require.InDeltaMapValues(t, want, latestLLMValues(t, llmErrorChart, data), 0.01)
}

// All calls fail for an hour, at each position within a step of three hours.
func TestWeekOfLLMErrorsShowsAnOutageOfAnHour(t *testing.T) {
	chart := findPanel(t, allDashboards(t), "bot-llm", llmErrorChart)
	for start := 4 * 24 * 60; start < 4*24*60+180; start += 30 {
		var h promtest.History
		rest := 9*24*60 - start - 60
		h.Load(t, time.Minute, fmt.Sprintf(`bot_llm_calls_total{bot="shop",provider="p",model="m"} 0+1x%d %dx59 %[2]d+1x%d`, start-1, start, rest))
		h.Load(t, time.Minute, fmt.Sprintf(`bot_llm_calls_total{bot="shop",provider="p",model="m",error="503"} 0x%d 0+1x59 60x%d`, start-1, rest))
		lines := chartLines(t, chart, h, 7*day, llmHistoryEnd, ".*")
		require.InDelta(t, 1.0/24, slices.Max(requireLine(t, chart, lines, "shop p m")), 0.001, "the outage begins in minute %d", start)
		require.Greater(t, slices.Max(requireLine(t, chart, lines, "shop p m"+outageSuffix)), 0.3, "the outage begins in minute %d", start)
	}
}

// Nine of ten calls fail for 25 minutes, at each position within a step.
func TestDayOfErrorsShowsABriefOutage(t *testing.T) {
	for _, c := range []struct{ title, series, legend string }{
		{llmErrorChart, `bot_llm_calls_total{bot="shop",provider="p",model="m"`, "shop p m"},
		{"Tool error rate (all models)", `bot_tool_calls_total{bot="shop",tool="search"`, "shop search"},
	} {
		chart := findPanel(t, allDashboards(t), "bot-llm", c.title)
		for start := 600; start < 610; start++ {
			var h promtest.History
			h.Load(t, time.Minute, fmt.Sprintf(`%s} 0+10x%d %d+1x24 %d+10x900`, c.series, start-1, 10*start, 10*start+25))
			h.Load(t, time.Minute, fmt.Sprintf(`%s,error="503"} 0x%d 0+9x24 225x900`, c.series, start-1))
			outage := c.legend + outageSuffix
			after := chartLines(t, chart, h, day, time.Unix(0, 0).Add(day), ".*")
			before := chartLines(t, chart, h, day, time.Unix(int64(60*start), 0), ".*")
			require.Greater(t, slices.Max(requireLine(t, chart, after, outage)), 0.65, "%s from minute %d", c.title, start)
			require.Empty(t, before[outage], "%s before minute %d", c.title, start)
		}
	}
}

func TestToolChartHasOneLineAndOneLegendEntryForEachTool(t *testing.T) {
	chart := findPanel(t, allDashboards(t), "bot-llm", "Tool error rate (all models)")
	var lines, legend []string
	characters := 0
	for _, q := range chart.Queries() {
		settings := overridesOf(chart, *q.RefId)
		if settings["custom.drawStyle"] != common.GraphDrawStylePoints {
			lines = append(lines, *q.LegendFormat)
		}
		if settings["custom.hideFrom"] == nil {
			legend = append(legend, *q.LegendFormat)
		}
		characters += queryLength(q.Expr)
	}
	require.Equal(t, []string{"{{bot}} {{tool}}", thresholdLine}, lines)
	require.Equal(t, []string{"{{bot}} {{tool}}"}, legend)
	require.LessOrEqual(t, characters, 1880, "users must be able to adapt the queries")
}

func TestToolErrorsAreNamedOnTheFirstScreen(t *testing.T) {
	const calls, outage = "bot_tool_calls_total", time.Hour
	data := promtest.History{llmSeries(calls, 10, 1, outage, "tool", "cards"), llmSeries(calls, 0, 9, outage, "tool", "cards", "error", "http_503")}
	chart := findPanel(t, allDashboards(t), "bot-llm", "Tool errors over time")
	require.LessOrEqual(t, int(chart.GridPos.Y+chart.GridPos.H), firstScreenLines)
	lines := chartLines(t, chart, data, 3*time.Hour, llmHistoryEnd, ".*")
	require.Equal(t, []string{"cards http_503"}, slices.Collect(maps.Keys(lines)))
}

func TestLLMErrorsOfAQuietBotAreShownAsADot(t *testing.T) {
	data := promtest.History{llmSeries("bot_llm_calls_total", 0, 0.3, time.Hour, "provider", "openai", "model", "m", "error", "503")}
	require.InDeltaMapValues(t, map[string]float64{latestPoint + ", shop openai m": 1}, latestLLMValues(t, llmErrorChart, data), 0.01)
}

func TestSingleFailedCallOfAQuietBotIsNotDrawn(t *testing.T) {
	data := promtest.History{llmSeries("bot_llm_calls_total", 0, 0.2, 6*time.Minute, "provider", "openai", "model", "m", "error", "503")}
	require.Empty(t, latestLLMValues(t, llmErrorChart, data))
}

func TestMonthToDateCostShowsBudgetsOrElseTheTotal(t *testing.T) {
	const minutes = 9*24*60 + 1
	ending := func(name string, value float64, more ...string) promql.Series {
		return llmSeries(name, value/minutes, 0, 0, more...)
	}
	data := promtest.History{ending("bot_llm_month_cost", 180, "currency", "USD"), ending("bot_llm_month_cost", 7, "currency", "EUR")}
	require.InDeltaMapValues(t, map[string]float64{"spent, USD": 180, "spent, EUR": 7}, latestLLMValues(t, "Month-to-date cost", data), 0.1)

	for name, value := range map[string]float64{rules.BudgetSpent.Name: 180, rules.BudgetAmount.Name: 500, rules.BudgetForecast.Name: 620} {
		data = append(data, ending(name, value, "budget", "shop USD", "currency", "USD"))
	}
	require.InDeltaMapValues(t, map[string]float64{"spent, shop USD": 180, "budget, shop USD": 500, "forecast, shop USD": 620, "spent, EUR": 7},
		latestLLMValues(t, "Month-to-date cost", data), 0.1)
}

func TestCostChartsWithoutDataMentionThePriceList(t *testing.T) {
	charts := 0
	for _, p := range llmPanels(t) {
		if p.Type == "timeseries" && strings.Contains(*p.Title, "cost") {
			require.Contains(t, *p.FieldConfig.Defaults.NoValue, "price list", *p.Title)
			charts++
		}
	}
	require.Positive(t, charts)
}

func TestLLMFiltersApplyUnlessThePanelSaysOtherwise(t *testing.T) {
	for _, p := range llmPanels(t) {
		for _, q := range p.Queries() {
			switch {
			case strings.Contains(q.Expr, "budget:"):
				require.Contains(t, *p.Description, "only the Bot filter applies", *p.Title)
			case strings.Contains(q.Expr, "bot_llm_"):
				require.Contains(t, q.Expr, "provider=~`${provider:regex}`,model=~`${model:regex}`", *p.Title)
			case strings.Contains(q.Expr, "bot_tool_"):
				require.NotContains(t, q.Expr, "provider", *p.Title)
				require.Contains(t, *p.Description, "filters do not apply", *p.Title)
			}
		}
	}
}

func TestCostPanelsShowNoFalseZero(t *testing.T) {
	boards, err := defaultDashboards()
	require.NoError(t, err)
	checked := 0
	for _, d := range boards {
		for i := range d.Panels {
			p := &d.Panels[i]
			if !slices.Contains([]string{"LLM cost", "Cost by model", "Cost by bot"}, *p.Title) {
				continue
			}
			checked++
			settings, err := json.Marshal(p.FieldConfig)
			require.NoError(t, err)
			want, err := json.Marshal([]any{noCostMapping(), smallCostMapping()})
			require.NoError(t, err)
			require.Contains(t, string(settings), strings.TrimSuffix(string(want), "]"), "%s: %s", d.UID, *p.Title)
		}
	}
	require.Equal(t, 4, checked, "expected two tiles and two tables")
}

// A new installation makes five calls seven minutes ago, which is after the last step of the tile's subquery.
func TestLatencyIncludesTheFirstCalls(t *testing.T) {
	var h promtest.History
	for _, series := range []string{`_bucket{le="2.0"}`, `_bucket{le="+Inf"}`, `_count`} {
		h.Load(t, time.Minute, "bot_llm_duration_seconds"+series+" _x120 0 5x7")
	}
	h.Load(t, time.Minute, `bot_llm_duration_seconds_bucket{le="1.0"} _x120 0x8`)
	tile := findPanel(t, allDashboards(t), "bot-llm", "LLM latency")
	end := time.Unix(0, 0).Add(128 * time.Minute)
	for _, length := range []time.Duration{time.Hour, day, 7 * day} {
		require.InDeltaSlice(t, []float64{1.95}, chartLines(t, tile, h, length, end, ".*")["duration, p95"], 1e-9, "range %s", length)
	}
	require.Empty(t, chartLines(t, tile, h, 5*time.Minute, end, ".*"), "the calls are before the time range")
}
