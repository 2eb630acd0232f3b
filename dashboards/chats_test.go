package dashboards

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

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
