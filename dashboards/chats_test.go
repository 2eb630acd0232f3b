package dashboards

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// The repeat contact rate is the share of contained chats whose user returned. It never exceeds
// 100%, although its numerator and denominator cover different days.
func TestRepeatContactRateCountsReturningUsers(t *testing.T) {
	query := newBoard(Defaults(), chatsModule(), nil, nil).repeatContactRate().Queries()[0].Expr
	for repeatsPerHour, want := range map[int]float64{0: 0, 2: 0.2, 15: 1} {
		t.Run(fmt.Sprint(repeatsPerHour), func(t *testing.T) {
			var history promtest.History
			for name, hourly := range map[string]int{"started": 10, "outcome": 10, "recontacted": repeatsPerHour} {
				history.Load(t, time.Hour, fmt.Sprintf(`bot_chats_%s_total{job="j",bot="shop",channel="web",outcome="contained"} 0+%dx264`, name, hourly))
			}
			got := history.At(t, view.Fill(query), time.Unix(0, 0).Add(264*time.Hour))
			require.Len(t, got, 1)
			require.InDelta(t, want, got[0].F, 0.005)
		})
	}
}

// A new bot's repeat contacts would be divided by the chats of only a few days.
func TestRepeatContactRateNeedsTenDaysOfTheSelectedBot(t *testing.T) {
	var history promtest.History
	for _, name := range []string{"started", "outcome", "recontacted"} {
		history.Load(t, time.Hour, fmt.Sprintf(`bot_chats_%s_total{bot="old",outcome="contained"} 0+10x264`, name))
		history.Load(t, time.Hour, fmt.Sprintf(`bot_chats_%s_total{bot="new",outcome="contained"} _x144 0+10x120`, name))
	}
	query := newBoard(Defaults(), chatsModule(), nil, nil).repeatContactRate().Queries()[0].Expr
	end := time.Unix(0, 0).Add(264 * time.Hour)
	require.Len(t, history.At(t, view.Fill(selectBots(query, "old")), end), 1)
	require.Empty(t, history.At(t, view.Fill(selectBots(query, "new")), end))
}

// newBot returns the counters of a bot with 100 chats an hour. The help desk ends the escalated chats at once, and the others time out.
func newBot(t *testing.T, hours, contained, abandoned, timeout int) (h promtest.History, end time.Time) {
	t.Helper()
	values := map[string]string{}
	for hour := range hours + 1 {
		closed := 0
		for outcome, chats := range map[string]int{
			"contained": contained * max(hour-timeout, 0),
			"abandoned": abandoned * max(hour-min(timeout, 24), 0),
			"escalated": (100 - contained - abandoned) * hour,
		} {
			values[`bot_chats_outcome_total{outcome="`+outcome+`",`] += fmt.Sprint(" ", chats)
			closed += chats
		}
		values["bot_chat_user_messages_count{"] += fmt.Sprint(" ", closed)
		values["bot_chats_open{"] += fmt.Sprint(" ", 100*hour-closed)
	}
	for series, samples := range values {
		h.Load(t, time.Hour, series+`job="j",bot="shop",channel="web"}`+samples)
	}
	return h, time.Unix(0, 0).Add(time.Duration(hours) * time.Hour)
}

func TestContainmentOfANewBotIsUnknownOrAboutRight(t *testing.T) {
	tile := newBoard(Defaults(), chatsModule(), nil, nil).kpi(collectors.Containment)
	for name, c := range map[string]struct{ contained, abandoned, timeout, knownAfter int }{
		"web":                    {70, 10, 1, 8},
		"messenger":              {70, 10, 24, 48},
		"email":                  {70, 10, 72, 96},
		"dead web bot":           {0, 100, 1, 10},
		"dead email bot":         {0, 100, 72, 48},
		"only handovers":         {0, 0, 72, 2},
		"handovers and silences": {0, 50, 24, 48},
	} {
		t.Run(name, func(t *testing.T) {
			for _, hours := range []int{2, 4, 12, 26, 36, 74, 84, c.knownAfter} {
				h, end := newBot(t, hours, c.contained, c.abandoned, c.timeout)
				percent, isShown := shownLines(t, tile, h, end, "shop")[thisPeriod]
				if hours >= c.knownAfter {
					require.True(t, isShown, "after %d hours", hours)
				}
				if isShown {
					require.InDelta(t, c.contained, percent, 4, "after %d hours", hours)
				}
			}
		})
	}
}

// "broken" contained chats only before the time range.
func TestRouterHasNoContainmentRateButItsFailuresCountInTheTotal(t *testing.T) {
	growth := map[string]float64{}
	for bot, hourly := range map[string]struct{ contained, transferred, escalated float64 }{"router": {0, 10, 2}, "billing": {6, 1, 4}} {
		growth[`bot_chats_outcome_total{outcome="contained",bot="`+bot+`"}`] = hourly.contained
		growth[`bot_chats_outcome_total{outcome="transferred",bot="`+bot+`"}`] = hourly.transferred
		growth[`bot_chats_outcome_total{outcome="escalated",bot="`+bot+`"}`] = hourly.escalated
	}
	growth[`bot_chats_outcome_total{outcome="abandoned",bot="broken"}`] = 5
	growth[`bot_chats_outcome_total{outcome="transferred",bot="broken"}`] = 1
	h, end := hourlyHistory(t, 2, growth)
	h.Load(t, time.Hour, `bot_chats_outcome_total{job="j",channel="web",bot="broken",outcome="contained"} 0 1x47`)
	tile := newBoard(Defaults(), chatsModule(), nil, nil).kpi(collectors.Containment)
	for bots, percent := range map[string]float64{"billing": 60, "router|billing": 50, "broken": 0} {
		require.InDeltaMapValues(t, map[string]float64{thisPeriod: percent}, shownLines(t, tile, h, end, bots), 1e-9, bots)
	}
	require.Empty(t, shownLines(t, tile, h, end, "router"))
}
