package rules

import (
	"strings"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// spend adds the cost series of a model with a constant daily cost between two dates, as an
// exporter in UTC would expose them.
func (h *history) spend(t *testing.T, model, currency, from, until string, daily float64) {
	t.Helper()
	date := func(text string) time.Time {
		at, err := time.Parse(time.DateOnly, text)
		require.NoError(t, err)
		return at
	}
	series := map[*metric.Def][]promql.FPoint{}
	for at, total, month := date(from), 0.0, 0.0; at.Before(date(until)); at = at.Add(time.Hour) {
		if at.Day() == 1 && at.Hour() == 0 {
			month = 0
		}
		series[collectors.LLMCost] = append(series[collectors.LLMCost], promql.FPoint{T: at.UnixMilli(), F: total})
		series[collectors.LLMMonthCost] = append(series[collectors.LLMMonthCost], promql.FPoint{T: at.UnixMilli(), F: month})
		total, month = total+daily/24, month+daily/24
	}
	for def, points := range series {
		h.History = append(h.History, promql.Series{Floats: points, Metric: labels.FromStrings("__name__", def.Name,
			"job", "j", "instance", "i", "bot", "shop", "channel", "web", "provider", "openai", "model", model, "currency", currency)})
	}
}

// Each case has a monthly budget of 500, and lists the days on which each alert is firing at noon.
func TestBudgetAlertsFireOnTheExpectedDays(t *testing.T) {
	type costs = func(*history)
	steady := func(currency, from, until string, daily float64) costs {
		return func(h *history) { h.spend(t, "m", currency, from, until, daily) }
	}
	for name, c := range testutil.SampleMap(3, map[string]struct {
		budget               string
		spend                []costs
		runningOut, exceeded string
	}{
		"too much, over the turn of a year": {"bot: shop", []costs{steady("USD", "1970-11-01", "1971-02-10", 20)},
			"1970-11-08..1970-11-25 1970-12-08..1970-12-25 1971-01-08..1971-01-25 1971-02-08..1971-02-09",
			"1970-11-26..1970-11-30 1970-12-26..1970-12-31 1971-01-26..1971-01-31"},
		"enough for 28 days":     {"bot: shop", []costs{steady("USD", "1971-01-20", "1971-03-01", 17.7)}, "", ""},
		"but not for a leap day": {"bot: shop", []costs{steady("USD", "1972-01-20", "1972-03-01", 17.7)}, "1972-02-08..1972-02-28", "1972-02-29"},
		"a new bot":              {"bot: shop", []costs{steady("USD", "1970-03-10", "1970-04-01", 30)}, "1970-03-17..1970-03-26", "1970-03-27..1970-03-31"},
		"the end of a month was expensive": {"bot: shop", []costs{steady("USD", "1970-03-01", "1970-05-01", 9),
			func(h *history) { h.spend(t, "l", "USD", "1970-03-27", "1970-04-01", 40) }}, "", ""},
		"two currencies":         {"bot: shop, currency: EUR", []costs{steady("USD", "1970-03-01", "1970-04-01", 90), steady("EUR", "1970-03-01", "1970-04-01", 15)}, "1970-03-01..1970-03-31", ""},
		"budget for a provider":  {`match: 'provider="openai"'`, []costs{steady("USD", "1970-03-01", "1970-04-01", 20)}, "1970-03-08..1970-03-25", "1970-03-26..1970-03-31"},
		"budget for all bots":    {"currency: USD", []costs{steady("USD", "1970-03-01", "1970-04-01", 20)}, "1970-03-08..1970-03-25", "1970-03-26..1970-03-31"},
		"budget for another bot": {"bot: bank", []costs{steady("USD", "1970-03-01", "1970-04-01", 20)}, "", ""},
	}) {
		t.Run(name, func(t *testing.T) {
			cfg, err := decodeConfig("budgets: [{amount: 500, " + c.budget + "}]")
			require.NoError(t, err)
			_, alerts, err := Rules(cfg)
			require.NoError(t, err)
			var past history
			for _, add := range c.spend {
				add(&past)
			}
			points := past.History[0].Floats
			until, days := time.Duration(points[len(points)-1].T)*time.Millisecond, map[string]string{}
			for _, a := range alerts {
				if !strings.HasPrefix(a.Name, "BotBudget") {
					continue
				}
				firing, before := past.fires(t, a.prometheusRule(cfg), time.Hour, until), ""
				for at := 12 * time.Hour; at <= until; at += 24 * time.Hour {
					if len(firing[at]) == 0 {
						before = ""
						continue
					}
					date := time.Unix(0, 0).UTC().Add(at).Format(time.DateOnly)
					if before == "" {
						days[a.Name] += " " + date
					} else {
						days[a.Name] = strings.TrimSuffix(days[a.Name], ".."+before) + ".." + date
					}
					before = date
				}
			}
			require.Equal(t, c.runningOut, strings.TrimSpace(days["BotBudgetRunningOut"]))
			require.Equal(t, c.exceeded, strings.TrimSpace(days["BotBudgetExceeded"]))
		})
	}
}

// The bot shop spends 240 USD per day with the provider openai.
func TestBudgetAlertFiresForCostThatNoBudgetCovers(t *testing.T) {
	const euros = "{bot: shop, amount: 500, currency: EUR}"
	for budgets, want := range map[string][]string{
		euros:                              {"shop EUR"},
		euros + ", {bot: bank, amount: 9}": {"shop EUR"},
		euros + ", {bot: shop, amount: 9}": nil,
		euros + ", {amount: 9}":            nil,
		euros + `, {match: 'provider="openai"', amount: 9}`:  nil,
		euros + `, {match: 'provider="mistral"', amount: 9}`: {"shop EUR"},
		"{amount: 500, currency: EUR}":                       {"all bots EUR"},
		"{bot: shop, amount: 500}":                           nil,
		"{bot: bank, amount: 500, currency: EUR}":            nil,
	} {
		t.Run(budgets, func(t *testing.T) {
			cfg, err := decodeConfig("budgets: [" + budgets + "]")
			require.NoError(t, err)
			_, alerts, err := Rules(cfg)
			require.NoError(t, err)
			var past history
			past.spend(t, "m", "USD", "1970-01-01", "1970-01-12", 240)
			var firing []string
			const at = 240 * time.Hour
			for _, a := range alerts {
				if a.Window == "month" && len(past.fires(t, a.prometheusRule(cfg), time.Hour, at)[at]) > 0 {
					firing = append(firing, a.Labels[BudgetName.Name])
				}
			}
			require.Equal(t, want, firing)
		})
	}
}
