package rules

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestCostFactorZeroIsAFixedDailyLimit(t *testing.T) {
	cfg, err := decodeConfig("alerts: {BotModelCostHigh: {factor: 0, above: 50}}")
	require.NoError(t, err)
	_, alerts, err := Rules(cfg)
	require.NoError(t, err)
	alert := alerts[slices.IndexFunc(alerts, func(a *Alert) bool { return a.Name == "BotModelCostHigh" })]

	const end = 240 * time.Hour
	for name, c := range map[string]struct {
		hourlyCost string
		fires      bool
	}{
		"a steady 72 a day fires":           {"0+3x240", true},
		"a steady 48 a day does not fire":   {"0+2x240", false},
		"a rise to 48 a day does not fire":  {"0+0.1x200 22+2x39", false},
		"a new bot with 72 a day fires too": {"_x200 0+3x40", true},
	} {
		t.Run(name, func(t *testing.T) {
			const labels = `job="j",instance="a",bot="shop",channel="web"`
			var past history
			past.Load(t, time.Hour, `bot_llm_calls_total{`+labels+`} 0+100x240`)
			past.Load(t, time.Hour, `bot_llm_cost_total{`+labels+`,currency="USD"} `+c.hourlyCost)
			require.Equal(t, c.fires, len(past.fires(t, alert.prometheusRule(cfg), time.Hour, end)[end]) > 0)
		})
	}
}
