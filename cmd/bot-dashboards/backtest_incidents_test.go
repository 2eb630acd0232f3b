package main

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

func TestBacktestMergesRulesAndQuietNights(t *testing.T) {
	hours := func(from, until int64) firingPeriod { return firingPeriod{atMinute(60 * from), atMinute(60 * until)} }
	const (
		messages   = `bot_messages_total{job="j",bot="shop",channel="web",sender="user"} `
		calls      = `bot_llm_calls_total{job="j",bot="shop",channel="web"} `
		quietNight = "0+100x18 1805+5x14 1975+100x20"
	)
	one := []firingPeriod{hours(10, 40)}
	two := []firingPeriod{hours(10, 18), hours(34, 40)}
	for name, c := range map[string]struct {
		series  string
		lasting bool
		want    []firingPeriod
	}{
		"a quiet night":            {messages + quietNight, true, one},
		"no traffic":               {messages + "7x50", true, one},
		"a recovery":               {messages + "0+100x50", true, two},
		"a recovery in LLM calls":  {calls + "0+100x50", true, two},
		"an alert without a state": {messages + quietNight, false, two},
	} {
		t.Run(name, func(t *testing.T) {
			api := engineAPI{t: t, refused: "broken"}
			api.past.Load(t, time.Hour, c.series)
			api.past.Load(t, time.Hour, `bot_messages_total{job="j",bot="bank",channel="web",sender="user"} 0+9000x50`)
			h := &alertHistory{
				labels:  model.Metric{"job": "j", "bot": "shop", "channel": "web"},
				periods: []firingPeriod{hours(10, 15), hours(34, 40), hours(11, 12), hours(15, 18)},
				lasting: c.lasting,
			}
			got, err := (&checker{api: api}).incidents(t.Context(), rules.Config{}, h)
			require.NoError(t, err)
			require.Equal(t, c.want, got)
		})
	}
}

func TestBacktestSaysWhenTheGaugesBegin(t *testing.T) {
	api := engineAPI{t: t, refused: "broken"}
	api.past.Load(t, time.Minute, `bot_baseline_deviation{job="j"} _x100 0x100`)
	for span, want := range map[time.Duration]string{
		time.Hour: "",
		3 * time.Hour: "Prometheus has no bot_baseline_deviation gauges before " + atMinute(100).Format(timeLayout) +
			", so BotTrafficStopped and the comparisons with usual values were not tested for that time.\n",
	} {
		var out strings.Builder
		require.NoError(t, (&checker{api, atMinute(200), span}).reportMissingGauges(t.Context(), "", &out))
		require.Equal(t, want, out.String())
	}
}

// The alert fired with a threshold of 3.5, but an average of 3.25 would not have started it with a threshold of 3.2.
func TestBacktestIgnoresTheAlertsThatReallyFired(t *testing.T) {
	const bot = `job="j",bot="shop",channel="web"`
	api := engineAPI{t: t, refused: "broken"}
	for _, series := range []string{
		`bot_csat_score_count{` + bot + `} 0+4x200`, `bot_csat_score_sum{` + bot + `} 0+13x200`, `bot_csat_points{` + bot + `} 0+13x200`,
		`ALERTS{alertname="BotCSATLow",alertstate="firing",` + bot + `} 1x200`,
	} {
		api.past.Load(t, time.Minute, series)
	}
	for below, want := range map[string]int{"3.2": 0, "3.3": 1} {
		cfg, _, err := dashboards.Load(strings.NewReader("rules: {alerts: {BotCSATLow: {below: " + below + "}}}"))
		require.NoError(t, err)
		alerts := rules.AlertRules(cfg.Rules)
		csatLow := alerts[slices.IndexFunc(alerts, func(a *rules.Alert) bool { return a.Name == "BotCSATLow" })]
		found, err := (&checker{api, atMinute(200), 3 * time.Hour}).firings(t.Context(), csatLow)
		require.NoError(t, err)
		require.Len(t, found, want, "below %s", below)
	}
}
