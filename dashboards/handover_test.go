package dashboards

import (
	"slices"
	"testing"
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// If all of a bot's handover requests are tickets, as with events derived from traces, the number
// of waiting users is unknown. No panel may show it as 0.
func TestWaitingNowIsUnknownWithOnlyTickets(t *testing.T) {
	boards := allDashboards(t)
	panels := boards[slices.IndexFunc(boards, func(d Dashboard) bool { return d.UID == "bot-handover" })].Panels
	waiting := panels[slices.IndexFunc(panels, func(p Panel) bool { return *p.Title == "Waiting for a human agent" })]
	table := panels[slices.IndexFunc(panels, func(p Panel) bool { return *p.Title == "Bots and channels" })]
	for via, want := range map[string][]float64{"takeover": {0}, "ticket": nil} {
		t.Run(via, func(t *testing.T) {
			var data promtest.History
			for name, value := range map[string]float64{"bot_handover_requests_total": 5, "bot_handover_waiting_recent": 0, "bot_handover_oldest_recent_wait_seconds": 0} {
				set := []string{"__name__", name, "job", "x", "bot", "shop", "channel", "web"}
				if value > 0 {
					set = append(set, "cause", "direct", "via", via)
				}
				data = append(data, promql.Series{Metric: labels.FromStrings(set...), Floats: []promql.FPoint{{T: 0, F: value}}})
			}
			shown := func(query string) (values []float64) {
				for _, s := range data.At(t, view.Fill(query), time.Unix(1, 0)) {
					values = append(values, s.F)
				}
				return values
			}
			for _, q := range waiting.Queries() {
				require.Equal(t, want, shown(q.Expr), "%s: %s", via, q.Expr)
			}
			column := slices.IndexFunc(table.Queries(), func(q *prometheus.Dataquery) bool { return *q.LegendFormat == "Waiting now" })
			require.Equal(t, want, shown(table.Queries()[column].Expr), via)
		})
	}
}

func TestOverviewShowsKPIsAlertsAndTwoTrendsOnTheFirstScreen(t *testing.T) {
	withMoneySaved := Defaults()
	withMoneySaved.Value.Amount = 4
	for name, cfg := range map[string]Config{"default": Defaults(), "with money saved": withMoneySaved} {
		t.Run(name, func(t *testing.T) {
			all, err := All(cfg)
			require.NoError(t, err)
			assert.Zero(t, overviewPanel(t, all, "Containment rate").GridPos.Y)
			alerts := overviewPanel(t, all, "Firing alerts").GridPos
			assert.LessOrEqual(t, int(alerts.Y+alerts.H), firstScreenLines)
			for i, title := range []string{"Chat handover rate over time", "CSAT score over time"} {
				want := dashboard.GridPos{X: 12 * uint32(i), Y: firstScreenLines - chartHeight, W: 12, H: chartHeight}
				assert.Equal(t, want, *overviewPanel(t, all, title).GridPos, title)
			}
		})
	}
}

// The help desk takes 80% of the chats from 08:00 to 18:00. In one night, the bot hands over all chats for an hour.
func TestOpeningHoursOfAHelpDeskAreNoPeak(t *testing.T) {
	usual := func(hour int) float64 {
		if hour%24 >= 8 && hour%24 < 18 {
			return 48
		}
		return 0
	}
	outage := onlyIn(5*24+2, 60)
	chats := hourlyCounter(func(int) float64 { return 60 })
	var h promtest.History
	h.Load(t, 10*time.Minute, `bot_chats_started_total`+chats)
	h.Load(t, 10*time.Minute, `bot_handover_chats_total`+hourlyCounter(func(i int) float64 { return usual(i) + outage(i) }))
	h.Load(t, 10*time.Minute, `bot_baseline_observations_total{kpi="handover"}`+chats)
	h.Load(t, 10*time.Minute, `bot_baseline_expected_total{kpi="handover"}`+hourlyCounter(usual))
	chart := findPanel(t, allDashboards(t), "bot-handover", "Chat handover rate over time")
	peaks := chartLines(t, chart, h, 7*day, time.Unix(0, 0).Add(9*day), ".*")[peakLine]
	require.NotEmpty(t, peaks)
	assert.LessOrEqual(t, len(peaks), 2, "only two windows include the outage")
}

func TestBadDayLiesAboveTheUsualHandoverRate(t *testing.T) {
	chart := findPanel(t, allDashboards(t), "bot-handover", "Chat handover rate over time")
	assertBadDay(t, chart, "handover", 10, 4, 0.14)
}
