package dashboards

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// The bot "partial" reports no human agents, and "tickets" has no takeovers either. The help desk of "stopped" last accepted a request
// before the range, and that of "elsewhere" only on another channel. An agent of "writes" once wrote unasked.
func TestMissedAndWaitingUsersAreUnknownWithoutHumanAgents(t *testing.T) {
	growth := map[string]float64{}
	for bot, missed := range map[string]float64{"full": 1, "partial": 1, "stopped": 1, "writes": 1, "elsewhere": 1, "tickets": 0} {
		for _, name := range []string{"unanswered_total", "waiting_recent", "oldest_recent_wait_seconds"} {
			growth[`bot_handover_`+name+`{bot="`+bot+`"}`] = missed
		}
		growth[`bot_handover_wait_seconds_count{bot="`+bot+`"}`] = 0
		growth[`bot_messages_total{sender="user",bot="`+bot+`"}`] = 10
	}
	growth[`bot_handover_wait_seconds_count{bot="full"}`] = 9
	delete(growth, `bot_handover_wait_seconds_count{bot="stopped"}`)
	h, end := hourlyHistory(t, 3, growth)
	h.Load(t, time.Hour, `bot_handover_wait_seconds_count{job="j",channel="web",bot="stopped"} 0 1x71`)
	h.Load(t, time.Hour, `bot_handover_wait_seconds_count{job="j",channel="voice",bot="elsewhere"} 0 1x71`)
	h.Load(t, time.Hour, `bot_messages_total{job="j",channel="web",bot="writes",sender="operator"} 0 1x71`)
	boards := allDashboards(t)
	shown := func(title, bots string) map[string]float64 {
		p := findPanel(t, boards, "bot-handover", title)
		lines := map[string]float64{}
		for _, q := range p.Queries() {
			query := strings.ReplaceAll(selectBots(q.Expr, bots), "${channel:regex}", "web")
			for _, s := range h.At(t, View{Range: day, Step: 3 * time.Hour, End: end}.Fill(query), end) {
				lines[*q.LegendFormat] = s.F
			}
		}
		return lines
	}
	for bots, want := range map[string]struct{ rate, bots float64 }{
		"full": {0.1, 1}, "full|partial": {0.1, 1}, "stopped": {1, 1}, "writes": {1, 1}, ".*": {0.25, 3},
	} {
		tile := map[string]float64{thisPeriod: want.rate, "missed handovers": 24 * want.bots}
		assert.InDeltaMapValues(t, tile, shown("Missed handover rate", bots), 1e-9, bots)
		assert.Equal(t, map[string]float64{"users": 72 * want.bots, "longest wait": 72}, shown("Waiting (asked in the last hour)", bots), bots)
	}
	for _, title := range []string{
		"Missed handover rate", "Waiting (asked in the last hour)", "Handover queue", "Accepted and missed handovers", "Bots and channels",
	} {
		assert.Empty(t, shown(title, "partial|tickets|elsewhere"), title)
		assert.NotEmpty(t, shown(title, "stopped"), title)
	}
}

// One user leaves the queue unnoticed in the first hour. In the last 40 minutes, the help desk accepts no request on either channel.
func TestQueueShowsThatTheHelpDeskHasStopped(t *testing.T) {
	var h promtest.History
	h.Load(t, time.Minute, `bot_handover_wait_seconds_count{bot="shop",channel="web"} 5x182`)
	h.Load(t, time.Minute, `bot_handover_wait_seconds_count{bot="shop",channel="app"} 5x182`)
	h.Load(t, time.Minute, `bot_handover_waiting_recent{bot="shop",channel="web"} 1x59 0x79 0+1x42`)
	h.Load(t, time.Minute, `bot_handover_waiting_recent{bot="shop",channel="app"} 0x159 2x22`)
	chart := findPanel(t, allDashboards(t), "bot-handover", "Handover queue")
	v := View{Range: 3 * time.Hour, Step: 30 * time.Minute, End: time.Unix(0, 0).Add(182 * time.Minute)}
	lines := linesInView(t, chart, h, v, ".*")
	assert.Equal(t, []float64{1, 1, 1, 0, 0, 10, 42}, lines["users waiting"])
	assert.Equal(t, []float64{44}, lines["latest"])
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

func TestTotalsLeaveOutTheBotsThatNeverSendTheEvents(t *testing.T) {
	h, end := hourlyHistory(t, 2, map[string]float64{
		`bot_csat_offered_total{bot="full"}`: 10, `bot_csat_score_count{bot="full"}`: 3,
		`bot_csat_offered_total{bot="a"}`: 0, `bot_csat_score_count{bot="a"}`: 5,
		`bot_csat_offered_total{bot="b"}`: 7, `bot_csat_score_count{bot="b"}`: 0,
		`bot_reviewable_responses_total{bot="full"}`: 2.25, `bot_feedback_ratings{bot="full"}`: 1,
		`bot_reviewable_responses_total{bot="a"}`: 0, `bot_feedback_ratings{bot="a"}`: 1,
	})
	b := newBoard(Defaults(), chatsModule(), nil, nil)
	for _, k := range []collectors.KPI{collectors.ResponseRate, collectors.NoFeedback} {
		t.Run(k.Name, func(t *testing.T) {
			require.InDeltaMapValues(t, map[string]float64{thisPeriod: 30}, shownLines(t, b.kpi(k), h, end, ".*"), 1e-9)
			require.Empty(t, shownLines(t, b.kpi(k), h, end, "a|b"))
		})
	}
}

// supportAndFAQ returns two days in which "support" hands over 20% of its chats as usual. The other bots have never sent a request.
func supportAndFAQ(t *testing.T) (promtest.History, time.Time) {
	growth := map[string]float64{
		`bot_baseline_observations_total{bot="support",kpi="handover"}`: 10, `bot_baseline_expected_total{bot="support",kpi="handover"}`: 2,
		`bot_baseline_tolerance_total{bot="support",kpi="handover"}`: 1, `bot_baseline_variance_total{bot="support",kpi="handover"}`: 0,
	}
	for bot, hourly := range map[string]struct{ chats, requests float64 }{"support": {10, 2}, "faq": {39, 0}, "small": {1, 0}} {
		growth[`bot_chats_started_total{bot="`+bot+`"}`] = hourly.chats
		growth[`bot_handover_chats_total{bot="`+bot+`"}`] = hourly.requests
		growth[`bot_users_active{window="7d",bot="`+bot+`"}`] = hourly.chats
		growth[`bot_handover_users_active{window="7d",bot="`+bot+`"}`] = hourly.requests
	}
	var h promtest.History
	for series, hourly := range growth {
		series = strings.Replace(series, "{", `{job="j",channel="web",`, 1)
		h.Load(t, 5*time.Minute, fmt.Sprintf("%s 0+%vx%d", series, hourly/12, 2*24*12))
	}
	return h, time.Unix(0, 0).Add(2 * day)
}

func TestHandoverRateCoversAllSelectedBots(t *testing.T) {
	h, end := supportAndFAQ(t)
	b := newBoard(Defaults(), handoverModule(), nil, nil)
	for _, k := range []collectors.KPI{collectors.ChatsHandoverRate, collectors.UsersHandoverRate} {
		t.Run(k.Name, func(t *testing.T) {
			require.InDeltaMapValues(t, map[string]float64{thisPeriod: 4}, shownLines(t, b.kpi(k), h, end, ".*"), 1e-9)
			require.InDeltaMapValues(t, map[string]float64{thisPeriod: 20}, shownLines(t, b.kpi(k), h, end, "support"), 1e-9)
			require.Empty(t, shownLines(t, b.kpi(k), h, end, "faq|small"))
			require.Empty(t, shownLines(t, b.kpi(k), h, end, "small"), "an unknown rate has no caption")
		})
	}
}

func TestUsualHandoverRateCoversTheSameBotsAsTheRate(t *testing.T) {
	h, end := supportAndFAQ(t)
	chart := findPanel(t, allDashboards(t), "bot-handover", "Chat handover rate over time")
	for bots, rate := range map[string]float64{".*": 0.04, "support": 0.2} {
		lines := chartLines(t, chart, h, day, end, bots)
		for line, want := range map[string]float64{"rate": rate, usualLine: rate, badDayLine: 1.5 * rate} {
			require.NotEmpty(t, lines[line], "%s of %s", line, bots)
			assert.InDelta(t, want, lines[line][0], 1e-9, "%s of %s", line, bots)
		}
	}
	assert.Empty(t, chartLines(t, chart, h, day, end, "faq"))
}

// Prometheus can store the bound as "300" or as "300.0". The bot "partial" reports no human agents, "stopped" accepted
// requests only before the range, and "native" has no classic histogram.
func TestServiceLevelCountsSlowAndMissedHandoversAsLate(t *testing.T) {
	growth := map[string]float64{`bot_handover_unanswered_total{bot="native"}`: 1, `bot_messages_total{sender="operator",bot="native"}`: 1}
	for bot, hourly := range map[string]struct {
		bound                    string
		inTime, accepted, missed float64
	}{
		"v2": {"300", 6, 9, 1}, "v3": {"300.0", 8, 10, 0}, "slow": {"300.0", 0, 10, 0}, "partial": {"300.0", 0, 0, 10}, "tickets": {"300.0", 0, 0, 0},
	} {
		growth[`bot_handover_wait_seconds_bucket{le="`+hourly.bound+`",bot="`+bot+`"}`] = hourly.inTime
		growth[`bot_handover_wait_seconds_bucket{le="3600.0",bot="`+bot+`"}`] = hourly.accepted
		growth[`bot_handover_wait_seconds_count{bot="`+bot+`"}`] = hourly.accepted
		growth[`bot_handover_unanswered_total{bot="`+bot+`"}`] = hourly.missed
	}
	growth[`bot_handover_unanswered_total{bot="stopped"}`] = 10
	h, end := hourlyHistory(t, 2, growth)
	h.Load(t, time.Hour, `bot_handover_wait_seconds_count{job="j",channel="web",bot="stopped"} 0 1x47`)
	h.Load(t, time.Hour, `bot_handover_wait_seconds_bucket{job="j",channel="web",bot="stopped",le="300.0"} 0 1x47`)
	tile := newBoard(Defaults(), handoverModule(), nil, nil).kpi(collectors.ServiceLevel)
	for bots, percent := range map[string]float64{"v2": 60, "v3": 80, "v2|v3|partial|tickets": 70, "slow": 0, "stopped": 0} {
		assert.InDeltaMapValues(t, map[string]float64{thisPeriod: percent}, shownLines(t, tile, h, end, bots), 1e-9, bots)
	}
	for _, bot := range []string{"partial", "tickets", "native"} {
		assert.Empty(t, shownLines(t, tile, h, end, bot), bot)
	}
}

// The bot "old" runs a release without the counter of late answers. The backlog of "monday" was missed before the time range.
func TestLateAnswersTakeMissesBack(t *testing.T) {
	growth := map[string]float64{}
	for bot, hourly := range map[string]struct{ accepted, missed, late float64 }{"new": {9, 4, 3}, "old": {6, 4, 0}, "monday": {19, 1, 10}} {
		growth[`bot_handover_wait_seconds_count{bot="`+bot+`"}`] = hourly.accepted
		growth[`bot_handover_unanswered_total{bot="`+bot+`"}`] = hourly.missed
		if bot != "old" {
			growth[`bot_handover_late_total{wait="long",bot="`+bot+`"}`] = hourly.late
		}
	}
	h, end := hourlyHistory(t, 2, growth)
	tile := newBoard(Defaults(), handoverModule(), nil, nil).missedHandovers()
	for bots, rate := range map[string]float64{"new": 0.1, "old": 0.4, "new|old": 0.25, "monday": 0} {
		lines := shownLines(t, tile, h, end, bots)
		require.Contains(t, lines, thisPeriod, bots)
		assert.InDelta(t, rate, lines[thisPeriod], 1e-9, bots)
	}
}

func TestHandoverKPIsLeaveOutOnlyTheChannelsThatLackTheirEvents(t *testing.T) {
	// The desk of "app" reports nothing, and the acceptances on "sms" have no times.
	desks := []string{
		`bot_handover_wait_seconds_count{bot="shop",channel="web"} 0+2`, `bot_handover_unanswered_total{bot="shop",channel="web"} 0`,
		`bot_handover_wait_seconds_bucket{bot="shop",channel="web",le="300"} 0+2`,
		`bot_handover_wait_seconds_count{bot="shop",channel="app"} 0`, `bot_handover_unanswered_total{bot="shop",channel="app"} 0+2`,
		`bot_handover_wait_seconds_count{bot="shop",channel="sms"} 0`, `bot_handover_unanswered_total{bot="shop",channel="sms"} 0+1`,
		`bot_handover_untimed_total{bot="shop",channel="sms",by="message"} 0+5`,
	}
	assert.InDelta(t, 0.125, dailyTotal(t, collectors.UnansweredRequests, desks), 1e-9)
	assert.InDelta(t, 1, dailyTotal(t, collectors.ServiceLevel, desks), 1e-9)
}
