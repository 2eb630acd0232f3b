package dashboards

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// hourlyHistory returns series that start at 0 and grow by the given amounts per hour for some days.
func hourlyHistory(t *testing.T, days int, growth map[string]float64) (h promtest.History, end time.Time) {
	t.Helper()
	for series, hourly := range growth {
		h.Load(t, time.Hour, fmt.Sprintf("%s 0+%vx%d", strings.Replace(series, "{", `{job="j",channel="web",`, 1), hourly, 24*days))
	}
	return h, time.Unix(0, 0).Add(time.Duration(days) * day)
}

// shownLines runs a panel's queries for the selected bots, and returns their results by legend.
func shownLines(t *testing.T, p *panel, h promtest.History, end time.Time, bots string) map[string]float64 {
	t.Helper()
	require.NoError(t, p.err)
	lines := map[string]float64{}
	for _, q := range p.Queries() {
		for _, s := range h.At(t, View{Range: day, Step: time.Hour, End: end}.Fill(selectBots(q.Expr, bots)), end) {
			lines[*q.LegendFormat] = s.F
		}
	}
	return lines
}

func TestBotThatNeverSentAFallbackHasNoFallbackRate(t *testing.T) {
	h, end := hourlyHistory(t, 2, map[string]float64{
		`bot_messages_total{bot="shop",sender="bot"}`: 100, `bot_fallbacks_total{bot="shop"}`: 10,
		`bot_messages_total{bot="traced",sender="bot"}`: 900, `bot_fallbacks_total{bot="traced"}`: 0,
		`bot_messages_total{bot="fixed",sender="bot"}`: 100,
	})
	h.Load(t, time.Hour, `bot_fallbacks_total{job="j",channel="web",bot="fixed"} 0 5x47`)
	b, k := newBoard(Defaults(), chatsModule(), nil, nil), collectors.FallbackRate
	for bots, want := range map[string]map[string]float64{
		"traced": {}, "fixed": {thisPeriod: 0}, "shop": {thisPeriod: 10}, "shop|traced": {thisPeriod: 10},
	} {
		require.InDeltaMapValues(t, want, shownLines(t, b.kpi(k), h, end, bots), 1e-9, bots)
	}
	for bot, want := range map[string]map[string]float64{"traced": {}, "fixed": {"Rate": 0}, "shop": {"Rate": 0.1}} {
		require.InDeltaMapValues(t, want, shownLines(t, b.botChannelTable("", "").kpi("Rate", k), h, end, bot), 1e-9, bot)
	}
	require.Empty(t, chartLines(t, &b.rateTrend(k, nil).Panel, h, 14*day, end, "traced"))
	require.Len(t, chartLines(t, &b.rateTrend(k, nil).Panel, h, 14*day, end, "shop"), 2)
}

func TestSmallSampleShowsItsValueAndSize(t *testing.T) {
	p := newBoard(Defaults(), chatsModule(), nil, nil).kpi(collectors.AverageCSAT)
	for _, days := range []int{2, 10} { // without and with an earlier period
		h, end := hourlyHistory(t, days, map[string]float64{collectors.CSATVotes.Name + `{score="4"}`: 1, collectors.CSATPoints.Name + `{}`: 4.1})
		require.InDeltaMapValues(t, map[string]float64{thisPeriod: 4.1, smallSample: 24}, shownLines(t, p, h, end, ".*"), 1e-9)
	}
	require.Equal(t, "votes", sampleNoun(collectors.AverageCSAT))
}

func TestIncompleteEarlierPeriodIsNotCompared(t *testing.T) {
	b := newBoard(Defaults(), chatsModule(), nil, nil)
	for _, c := range []struct {
		k            collectors.KPI
		series       string
		completeFrom int // the first day on which the earlier period is complete
	}{
		{collectors.Chats, collectors.ChatsStarted.Name + "{}", 8},
		{collectors.Cost, `bot_llm_cost_total{currency="USD"}`, 8},
		{collectors.Containment, collectors.ChatsOutcome.Name + `{outcome="contained"}`, 8},
		{collectors.UniqueUsers, collectors.UsersActive.Name + `{window="7d"}`, 14},
	} {
		h, _ := hourlyHistory(t, 15, map[string]float64{c.series: 10})
		complete := time.Unix(0, 0).Add(time.Duration(c.completeFrom) * day)
		require.Contains(t, shownLines(t, b.kpi(c.k), h, complete, ".*"), comparedPeriod, c.k.Name)
		lines := shownLines(t, b.kpi(c.k), h, complete.Add(-6*time.Hour), ".*")
		require.Contains(t, lines, thisPeriod, c.k.Name)
		require.Len(t, lines, 1, c.k.Name)
	}
}

func TestFiguresPerUserNeedSamplesOfTheWholeWindow(t *testing.T) {
	h, _ := hourlyHistory(t, 8, map[string]float64{`bot_chats_started_total{}`: 10, `bot_messages_total{sender="user"}`: 30})
	h.Load(t, time.Hour, `bot_users_active{window="7d"} 840x192`)
	for _, c := range []struct {
		uid, title, line string
		want             float64
	}{{"bot-chats", "Chat frequency and duration", "chats per user", 2}, {"bot-messages", "Messages per user", "messages per user", 6}} {
		tile := findPanel(t, allDashboards(t), c.uid, c.title)
		after := func(age time.Duration) []float64 {
			return chartLines(t, tile, h, day, time.Unix(0, 0).Add(age), ".*")[c.line+userWindowSuffix]
		}
		require.Empty(t, after(7*day-time.Hour), c.title)
		require.InDeltaSlice(t, []float64{c.want}, after(7*day), 1e-9, c.title)
	}
}

func TestOutcomesAreMarkedAsIncompleteInLessThanADay(t *testing.T) {
	needsAllModules(t)
	h, end := hourlyHistory(t, 2, map[string]float64{
		`bot_chats_outcome_total{outcome="contained"}`: 10, `bot_chats_outcome_total{outcome="abandoned"}`: 1,
		`bot_topic_chats_total{topic="a"}`: 10, `bot_segment_chats_total{segment="a"}`: 10,
	})
	for _, c := range []struct{ uid, title, mark string }{
		{overviewUID, "Containment rate", incomplete},
		{"bot-chats", "Containment rate", incomplete},
		{"bot-chats", "Abandonment rate", incomplete},
		{"bot-chats", "Bots and channels", incomplete},
		{"bot-topics", "Topics, worst first", incomplete},
		{"bot-segments", "Segments, worst first", incomplete},
		{"bot-quality", "Resolution and containment", "outcomes"},
	} {
		p := findPanel(t, allDashboards(t), c.uid, c.title)
		short := chartLines(t, p, h, 5*time.Hour, end, ".*")
		yesterday := chartLines(t, p, h, day-time.Second, end, ".*")
		require.Equal(t, []float64{1}, short[c.mark], c.title)
		require.NotContains(t, yesterday, c.mark, c.title)
		require.Subset(t, slices.Collect(maps.Keys(short)), slices.Collect(maps.Keys(yesterday)), "%s must keep its values", c.title)
	}
}
