package report

import (
	"context"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// step is an event of one user, on a day of November 2026.
type step struct {
	day  int
	chat string
	event.Event
}

// containedChat returns a chat that the bot handles alone, with further events before its end.
func containedChat(day int, chat string, during ...event.Event) []step {
	steps := []step{{day, chat, event.Event{Kind: event.MessageUser}}, {day, chat, event.Event{Kind: event.MessageBot}}}
	for i := range during {
		steps = append(steps, step{day, chat, during[i]})
	}
	return append(steps, step{day, chat, event.Event{Kind: event.ChatEnded}})
}

// replayOf returns a source whose data covers 1 to 20 November.
func replayOf(steps []step) *Events {
	start := time.Date(2026, 11, 1, 10, 0, 0, 0, time.UTC)
	return &Events{Config: collectors.Defaults(), Run: func(_ context.Context, set *collectors.Set) (time.Time, error) {
		all := append([]step{{1, "", event.Event{Kind: event.LLMCalled, Provider: "p", Model: "m"}}}, steps...)
		for i := range all {
			e, at := all[i].Event, start.AddDate(0, 0, all[i].day-1).Add(time.Duration(i)*time.Minute).UnixNano()
			e.Bot, e.Channel, e.User, e.Chat, e.ID, e.Source, e.Time, e.HasTime = "shop", "web", "u", all[i].chat, strconv.Itoa(i), "/", at, true
			set.Apply(at, &e, nil)
		}
		return start.AddDate(0, 0, 19), nil
	}}
}

// savingsText returns the money saved from 9 to 15 November, at 4 EUR per chat.
func savingsText(t *testing.T, from Source) string {
	t.Helper()
	return summaryText(t, from, "2026-11-09", "2026-11-15", ChatValue{4, "EUR"})["Money saved"]
}

func TestMoneySavedLeavesOutBadlyRatedChats(t *testing.T) {
	thumb := func(message string, r event.Rating) event.Event {
		return event.Event{Kind: event.FeedbackGiven, Message: message, Rating: r}
	}
	csat := func(score uint8) event.Event { return event.Event{Kind: event.CSATSubmitted, Score: score} }
	down := thumb("1", event.Negative)
	for name, c := range map[string]struct {
		steps []step
		want  string // the net savings in the period and in the previous period
	}{
		"no rating":           {containedChat(10, "a"), "4.00 | 0.00"},
		"thumbs down":         {containedChat(10, "a", down), "0.00 | 0.00"},
		"balanced thumbs":     {containedChat(10, "a", down, down, thumb("2", event.Positive)), "4.00 | 0.00"},
		"CSAT 2":              {containedChat(10, "a", csat(2)), "0.00 | 0.00"},
		"CSAT changed to 3":   {containedChat(10, "a", csat(1), csat(3)), "4.00 | 0.00"},
		"late thumbs down":    {append(containedChat(10, "a"), step{11, "a", down}), "0.00 | 0.00"},
		"late withdrawal":     {append(containedChat(10, "a", down), step{11, "a", thumb("1", event.Withdrawn)}), "4.00 | 0.00"},
		"CSAT in next period": {append(containedChat(8, "a"), step{9, "a", csat(1)}), "0.00 | 0.00"},
		"reused chat ID":      {append(containedChat(3, "a"), containedChat(10, "a", csat(1))...), "0.00 | 4.00"},
		"came back":           {append(containedChat(10, "a", down), containedChat(11, "b")...), "4.00 | 0.00"},
		"back in next period": {append(containedChat(8, "a", down), containedChat(9, "b")...), "4.00 | 0.00"},
		"escalated": {
			append(containedChat(10, "a", down, event.Event{Kind: event.HandoverRequested}), containedChat(15, "b")...), "4.00 | 0.00",
		},
	} {
		t.Run(name, func(t *testing.T) {
			require.Contains(t, savingsText(t, replayOf(c.steps)), "Net savings in EUR | "+c.want)
		})
	}
}

func TestMoneySavedShowsNoFalseZero(t *testing.T) {
	call := func(billionths uint64, currency string) event.Event {
		e := event.Event{Kind: event.LLMCalled, Provider: "p", Model: "m", Currency: currency}
		e.Cost, e.HasCost = billionths, true
		return e
	}
	for want, steps := range map[string][]step{
		"LLM cost of a chat without repeat contact | – | – |":              containedChat(10, "a"),
		"LLM cost of a chat without repeat contact in USD | 0.50 | – |":    containedChat(10, "a", call(5e8, "USD")),
		"LLM cost of a chat without repeat contact in USD | 0.00042 | – |": containedChat(10, "a", call(42e4, "USD")),
		"LLM cost in USD (not subtracted) | – | 0.50 |":                    containedChat(3, "a", call(5e8, "USD")),
		"Net savings in EUR | 0.00 | 3.50 |":                               containedChat(3, "a", call(5e8, "EUR")),
	} {
		t.Run(want, func(t *testing.T) { require.Contains(t, savingsText(t, replayOf(steps)), want) })
	}
}

// metricsOnly is a source that cannot link ratings to chats, like Prometheus.
type metricsOnly struct{ Source }

func (s metricsOnly) Read(ctx context.Context, q *Query) (*Result, error) {
	a, err := s.Source.Read(ctx, q)
	if err == nil {
		a.Summary.BadlyRated = nil
	}
	return a, err
}

func TestMoneySavedSaysIfItIncludesBadlyRatedChats(t *testing.T) {
	require.Contains(t, savingsText(t, metricsOnly{replayOf(containedChat(10, "a"))}), "Badly rated chats count too")
}

// ratedSource adds badly rated chats to the result of a Source.
type ratedSource struct {
	Source
	rated []BadlyRated
}

func (s ratedSource) Read(ctx context.Context, q *Query) (*Result, error) {
	result, err := s.Source.Read(ctx, q)
	if err == nil {
		result.Summary.BadlyRated = s.rated
	}
	return result, err
}

func TestMoneySavedHasExactValuesForBothPeriods(t *testing.T) {
	source := ratedSource{fixedSource{
		"Chats without repeat contact": {"shop": {10, 70}, "bank": {nan, 30}},
		"LLM cost by currency":         {"shop|EUR": {5, 12}, "bank|EUR": {nan, 8}, "shop|USD": {7, 0}, "shop|CHF": {0, 0}},
		"Unpriced LLM calls":           {"shop": {1, 0}},
	}, []BadlyRated{{Closed: 15, CameBack: 1}, {Closed: 30, CameBack: 4}}}
	o := Options{Period: weekReport(nil).Period, By: []string{"bot"}, Value: ChatValue{2.5, "EUR"}}
	assert.Equal(t, [][]string{
		{"Net savings in EUR", "165.00", "-5.00", "+3400%"}, // (100 - 30 + 4) * 2.50 - 20
		{"LLM cost in USD (not subtracted)", None, "7.00", ""},
		{"LLM cost of a chat without repeat contact in EUR", "0.20", "0.50", "-60%"},
		{"LLM cost of a chat without repeat contact in USD", None, "0.70", ""},
		{"Unpriced LLM calls", "0", "1", "-100%"},
		{"Badly rated chats (not counted)", "30", "15", "+100%"},
	}, cellTexts(mustMake(t, source, o).moneySaved()))
	assert.Equal(t, [][]string{
		{"Net savings in EUR", "165.00", None, ""},
		{"LLM cost of a chat without repeat contact in EUR", "0.20", None, ""},
		{"Badly rated chats (not counted)", "30", None, ""},
	}, cellTexts(mustMake(t, partialSource{source, decemberRanges(10, 30)}, o).moneySaved()))
}

func TestMoneySavedNamesTheConfiguredRecontactWindow(t *testing.T) {
	for minutes, want := range map[time.Duration]string{90: "90 minutes", 60: "1 hour", 36 * 60: "36 hours", 48 * 60: "2 days"} {
		o := Options{Period: weekReport(nil).Period, Value: ChatValue{1, "EUR"}, RecontactWindow: minutes * time.Minute}
		assert.Contains(t, mustMake(t, fixedSource{}, o).moneySaved().Note, "did not return within "+want+".")
	}
}

func TestBadRatingsCountInTheirSpanAndFilter(t *testing.T) {
	b := newEvaluator(nil, &Query{Filter: Pair{"shop", "web"}, Summary: &Query{BadlyRated: true, Spans: decemberRanges(1, 2, 2, 3)}}, nil)
	for day, chats := range map[float64]int64{1: 1, 1.5: 2, 2: 4, 2.5: -8, 3: 16, 3.5: 32} {
		for _, p := range []Pair{{"shop", "web"}, {"shop", "voice"}, {"bank", "web"}} {
			b.addBadlyRated(p, false, inDecember(day).UnixNano(), chats)
			b.addBadlyRated(p, true, inDecember(day).UnixNano(), 10*chats)
		}
	}
	require.Equal(t, []BadlyRated{{6, 60}, {8, 80}}, b.badlyRated)
}
