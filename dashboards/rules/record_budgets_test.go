package rules

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestBudgetSeriesHoldAmountCostAndForecast(t *testing.T) {
	cfg, err := decodeConfig(`budgets: [{bot: shop, amount: 500}, {match: 'provider=~"openai$"', amount: 90, currency: EUR},
		{bot: new, amount: 7}]`)
	require.NoError(t, err)
	list, _, err := Rules(cfg)
	require.NoError(t, err)
	var past history
	past.spend(t, "m", "USD", "1970-03-01", "1970-04-01", 20)
	past.spend(t, "m", "EUR", "1970-03-01", "1970-04-01", 2)
	recorded := func(name string, day int) map[string]float64 {
		values := map[string]float64{}
		for _, r := range list {
			if r.Name == name {
				for _, s := range past.At(t, r.Expr, time.Date(1970, time.March, day, 0, 0, 0, 0, time.UTC)) {
					values[s.Metric.Get("budget")+"/"+s.Metric.Get("bot")+"/"+s.Metric.Get("currency")] = s.F
				}
			}
		}
		return values
	}
	const shop, openai = "shop USD/shop/USD", `provider=~"openai$" EUR//EUR`
	require.Equal(t, map[string]float64{shop: 500, openai: 90, "new USD/new/USD": 7}, recorded(BudgetAmount.Name, 11))
	require.InDeltaMapValues(t, map[string]float64{shop: 10 * 20, openai: 10 * 2}, recorded(BudgetSpent.Name, 11), 0.01)
	require.InDeltaMapValues(t, map[string]float64{shop: 31 * 20, openai: 31 * 2}, recorded(BudgetForecast.Name, 11), 0.01)
	require.Empty(t, recorded(BudgetForecast.Name, 7), "a forecast needs a week of data from the same month")
}

// The file of recording rules is optional, but the dashboard needs the budget series.
func TestBudgetSeriesShipWithTheAlerts(t *testing.T) {
	files, err := allFiles()
	require.NoError(t, err)
	require.Contains(t, string(files[rulesDir+"bot-llm.yml"]), "record: "+BudgetForecast.Name)
	require.NotContains(t, string(files[OptionalFile]), "record: budget:")
}
