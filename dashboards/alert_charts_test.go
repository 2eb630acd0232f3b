package dashboards

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

func loadBoard(t *testing.T, settings string) *board {
	t.Helper()
	cfg, _, err := Load(strings.NewReader(settings))
	require.NoError(t, err)
	return newBoard(cfg, chatsModule(), nil)
}

func TestAlertChartUsesTheSettingsOfTheSelectedBot(t *testing.T) {
	chart := loadBoard(t, `
rules:
  alerts: {BotFallbackRateHigh: {above: 0.25}}
  overrides: [{bot: hr, alerts: {BotFallbackRateHigh: {above: 0.5, windows: [2h]}}}]
`).alertChart("Fallbacks", "BotFallbackRateHigh")
	var history promtest.History
	for bot, fallbacks := range map[string]int{"shop": 1, "hr": 4} {
		labels := fmt.Sprintf(`job="j",bot=%q,channel="web"`, bot)
		history.Load(t, time.Minute, "bot_chats_started_total{"+labels+"} 0+1x180")
		history.Load(t, time.Minute, `bot_messages_total{sender="bot",`+labels+"} 0+10x180")
		history.Load(t, time.Minute, fmt.Sprintf("bot_fallbacks_total{%s} 0+%dx180", labels, fallbacks))
	}
	end := time.Unix(0, 0).Add(3 * time.Hour)
	for bot, want := range map[string]map[string]float64{
		"shop": {"last 1h": 0.1, "threshold": 0.25},
		"hr":   {"last 2h (hr)": 0.4, "threshold (hr)": 0.5},
	} {
		t.Run(bot, func(t *testing.T) {
			got := map[string]float64{}
			for _, q := range chart.Queries() {
				for _, s := range history.At(t, View{Range: time.Hour, Step: time.Minute, End: end}.Fill(strings.ReplaceAll(q.Expr, "$bot", bot)), end) {
					got[*q.LegendFormat] = s.F
				}
			}
			require.InDeltaMapValues(t, want, got, 1e-9)
		})
	}
}

func TestSegmentChartHasALineWhileOnlyTheIncidentRuleFires(t *testing.T) {
	var history promtest.History
	for _, segment := range []string{"acme", "globex"} {
		labels := fmt.Sprintf(`job="j",bot="shop",channel="web",segment=%q`, segment)
		history.Load(t, time.Minute, `bot_segment_chats_total{outcome="contained",`+labels+"} 0+3x180")
		history.Load(t, time.Minute, `bot_segment_chats_total{outcome="abandoned",`+labels+"} 0+1x180")
	}
	history.Load(t, time.Minute, `ALERTS{module="segments",window="now",segment="acme",outcome="abandoned"} 1x180`)
	boards := allDashboards(t)
	panels := boards[slices.IndexFunc(boards, func(d Dashboard) bool { return d.UID == "bot-segments" })].Panels
	chart := panels[slices.IndexFunc(panels, func(p Panel) bool { return *p.Title == "Segments with an alert" })]

	end := time.Unix(0, 0).Add(3 * time.Hour)
	got := map[string]float64{}
	for _, q := range chart.Queries() {
		for _, s := range history.At(t, View{Range: time.Hour, Step: time.Minute, End: end}.Fill(q.Expr), end) {
			got[s.Metric.Get("segment")] = s.F
		}
	}
	require.InDeltaMapValues(t, map[string]float64{"acme": 0.25}, got, 0.01)
}

func TestDisabledAlertHasNoChart(t *testing.T) {
	b := loadBoard(t, "rules: {alerts: {BotFallbackRateHigh: {disabled: true}}}")
	chatsBoard(b)
	require.False(t, slices.ContainsFunc(b.Panels, func(p Panel) bool { return *p.Title == "Fallback rate vs. threshold" }))
	require.True(t, slices.ContainsFunc(b.Panels, func(p Panel) bool { return *p.Title == "User messages and replies" }))
}

func TestCriticalAlertsAreListedOnEveryDashboard(t *testing.T) {
	var history promtest.History
	for name, severity := range map[string]string{"BotSilent": "critical", "BotAnswersSlow": "warning"} {
		labels := fmt.Sprintf(`alertname=%q,severity=%q,module="chats",job="j",bot="shop",channel="web"`, name, severity)
		history.Load(t, time.Minute, `ALERTS{alertstate="firing",`+labels+"} 1")
		history.Load(t, time.Minute, "ALERTS_FOR_STATE{"+labels+"} 1")
	}
	for _, d := range allDashboards(t) {
		t.Run(d.UID, func(t *testing.T) {
			list := d.Panels[slices.IndexFunc(d.Panels, func(p Panel) bool { return *p.Title == "Firing alerts" })]
			var got []string
			for _, s := range history.At(t, view.Fill(list.Queries()[0].Expr), time.Unix(0, 0)) {
				got = append(got, s.Metric.Get(alertName.Name))
			}
			want := []string{"BotSilent"}
			if d.UID == overviewUID || d.UID == "bot-chats" {
				want = append(want, "BotAnswersSlow")
			}
			require.ElementsMatch(t, want, got)
		})
	}
}
