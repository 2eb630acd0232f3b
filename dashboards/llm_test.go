package dashboards

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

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

// latestLLMValues returns the last point of each line in a chart, keyed by its legend.
func latestLLMValues(t *testing.T, title string, data promtest.History) map[string]float64 {
	t.Helper()
	panels, values := llmPanels(t), map[string]float64{}
	for _, q := range panels[slices.IndexFunc(panels, func(p Panel) bool { return *p.Title == title })].Queries() {
		for _, s := range data.At(t, view.Fill(q.Expr), llmHistoryEnd) {
			name := regexp.MustCompile(`{{\w+}}`).ReplaceAllStringFunc(*q.LegendFormat, func(l string) string {
				return s.Metric.Get(strings.Trim(l, "{}"))
			})
			values[name] = s.F
		}
	}
	return values
}

func TestLLMDashboardNamesTheFailingProvider(t *testing.T) {
	const calls, outage = "bot_llm_calls_total", 25 * time.Minute
	data := promtest.History{
		llmSeries(calls, 10, 1, outage, "provider", "openai", "model", "m"),
		llmSeries(calls, 0, 9, outage, "provider", "openai", "model", "m", "error", "503"),
		llmSeries(calls, 10, 10, outage, "provider", "azure", "model", "m"),
	}
	require.InDeltaMapValues(t, map[string]float64{"openai m": 0.9, "azure m": 0},
		latestLLMValues(t, "Error rate by provider and model", data), 0.01)
	require.InDelta(t, 0.45, latestLLMValues(t, "LLM error rate by bot", data)["shop web"], 0.01)
}

func TestLLMErrorRateOfAQuietBotUsesTheLongWindows(t *testing.T) {
	for name, c := range map[string]struct {
		good, failed float64 // calls per minute
		want         map[string]float64
	}{
		"half of the calls fail":          {0.1, 0.1, map[string]float64{"shop web, 3h": 0.5, "shop web, 6h": 0.5, "shop web, 1d": 0.5}},
		"unusual but below the threshold": {0.276, 0.024, map[string]float64{"shop web, 6h": 0.08, "shop web, 1d": 0.08}},
		"a low rate":                      {0.49, 0.01, map[string]float64{}},
		"a single failure in a day":       {0.002, 0.0007, map[string]float64{}},
	} {
		t.Run(name, func(t *testing.T) {
			data := promtest.History{
				llmSeries("bot_llm_calls_total", c.good, 0, 0, "provider", "openai", "model", "m"),
				llmSeries("bot_llm_calls_total", c.failed, 0, 0, "provider", "openai", "model", "m", "error", "503"),
			}
			require.InDeltaMapValues(t, c.want, latestLLMValues(t, "LLM error rate by bot", data), 0.01)
		})
	}
}

func TestRollingCostShowsItsThresholdOnceItIsNear(t *testing.T) {
	const perMinute = 10.0 / (24 * 60)
	cost := func(factor float64) map[string]float64 {
		return latestLLMValues(t, "Rolling LLM cost",
			promtest.History{llmSeries("bot_llm_cost_total", perMinute, factor*perMinute, day, "currency", "USD")})
	}
	require.InDeltaMapValues(t, map[string]float64{"shop web USD": 10}, cost(1), 0.01)
	require.InDeltaMapValues(t, map[string]float64{"shop web USD": 30, "threshold, shop web USD": 2*10 + 5}, cost(3), 0.01)
}

func TestMonthToDateCostShowsBudgetsOrElseTheTotal(t *testing.T) {
	const minutes = 9*24*60 + 1
	ending := func(name string, value float64, more ...string) promql.Series {
		return llmSeries(name, value/minutes, 0, 0, more...)
	}
	data := promtest.History{ending("bot_llm_month_cost", 180, "currency", "USD"), ending("bot_llm_month_cost", 7, "currency", "EUR")}
	require.InDeltaMapValues(t, map[string]float64{"spent, USD": 180, "spent, EUR": 7}, latestLLMValues(t, "Month-to-date cost", data), 0.01)

	for name, value := range map[string]float64{rules.BudgetSpent.Name: 180, rules.BudgetAmount.Name: 500, rules.BudgetForecast.Name: 620} {
		data = append(data, ending(name, value, "budget", "shop USD", "currency", "USD"))
	}
	require.InDeltaMapValues(t, map[string]float64{"spent, shop USD": 180, "budget, shop USD": 500, "forecast, shop USD": 620, "spent, EUR": 7},
		latestLLMValues(t, "Month-to-date cost", data), 0.01)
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
				require.Contains(t, q.Expr, `provider=~"$provider",model=~"$model"`, *p.Title)
			case strings.Contains(q.Expr, "bot_tool_"):
				require.NotContains(t, q.Expr, "$provider", *p.Title)
				require.Contains(t, *p.Description, "filters do not apply", *p.Title)
			}
		}
	}
}

func TestCostPanelsShowNoFalseZero(t *testing.T) {
	boards, err := All(Defaults())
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
