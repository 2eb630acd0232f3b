package collectors

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/reference"
)

func init() {
	unlistedKPIs["handover"] = []KPI{Takeovers}
	chatsWithSignals["handover"] = []event.Event{inSegment("gold"), plainReply, handover, chatEnd}
}

func TestHandoverCauseIsInferred(t *testing.T) {
	fallback := ev(2, "message.bot", `"fallback":true`)
	help := ev(3, "element.clicked", `"element":"quick_reply","operator":true`)
	ask := ev(9, "handover.requested", "")
	tests := map[string]struct {
		lines []string
		want  string
	}{
		"nothing before":              {[]string{ask}, "direct"},
		"fallback":                    {[]string{fallback, ask}, "after_fallback"},
		"button":                      {[]string{fallback, help, ask}, "operator_button"},
		"button, then its echo":       {[]string{help, ev(4, "message.user", `"user":"u","input":"button"`), ask}, "operator_button"},
		"echo alone":                  {[]string{ev(4, "message.user", `"user":"u","input":"button"`), ask}, "direct"},
		"fallback and buttons":        {[]string{fallback, ev(4, "message.bot", ""), ask}, "after_fallback"},
		"fallback, then text":         {[]string{fallback, userSays(4, "u"), ask}, "after_fallback"},
		"notice":                      {[]string{fallback, userSays(4, "u"), ev(5, "message.bot", ""), ev(15, "handover.requested", "")}, "after_fallback"},
		"another answer":              {[]string{fallback, userSays(4, "u"), ev(5, "message.bot", ""), ev(15.1, "handover.requested", "")}, "direct"},
		"another answer, then text":   {[]string{fallback, userSays(4, "u"), ev(5, "message.bot", ""), userSays(6, "u"), ask}, "direct"},
		"proactive fallback":          {[]string{ev(4, "message.bot", `"proactive":true,"fallback":true`), ask}, "direct"},
		"button, then text":           {[]string{help, userSays(4, "u"), ask}, "direct"},
		"button, then a link":         {[]string{help, ev(4, "element.clicked", `"element":"link"`), ask}, "direct"},
		"button, then an answer":      {[]string{help, ev(4, "message.bot", ""), ask}, "operator_button"},
		"button in the previous chat": {[]string{help, ev(4, "chat.ended", ""), ask}, "direct"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			got := nonZero(applyAndCompare(t, nil, test.lines...), "bot_handover_requests_total")
			assert.Equal(t, []string{`bot_handover_requests_total{cause="` + test.want + `",via="takeover"} 1`}, got)
		})
	}
}

func TestAcceptancesAreMatchedWithRequests(t *testing.T) {
	start := ev(0, "chat.started", `"user":"u"`)
	end := ev(20_000, "chat.ended", "")
	wait := func(n, seconds, unanswered float64) []string {
		return []string{
			fmt.Sprintf(`bot_handover_wait_seconds_count %v`, n), fmt.Sprintf(`bot_handover_wait_seconds_sum %v`, seconds),
			fmt.Sprintf(`bot_handover_unanswered_total %v`, unanswered),
		}
	}
	tests := map[string]struct {
		lines []string
		want  []string
	}{
		"request arrives 10 s after its acceptance": {[]string{start, ev(5, "handover.accepted", ""), withTime(3, ev(15, "handover.requested", "")), end}, wait(1, 2, 0)},
		"request and acceptance have the same time": {[]string{start, ev(5, "handover.accepted", ""), withTime(5, ev(6, "handover.requested", "")), end}, wait(1, 0, 0)},
		"request arrives minutes late":              {[]string{start, ev(5, "handover.accepted", ""), withTime(3, ev(600, "handover.requested", "")), end}, wait(1, 2, 0)},
		"request records a takeover":                {[]string{start, ev(5, "handover.accepted", ""), ev(10.001, "handover.requested", ""), end}, wait(0, 0, 0)},
		"request in the turn of the start":          {[]string{start, ev(5, "handover.accepted", ""), ev(10, "handover.requested", ""), end}, wait(0, 0, 1)},
		"acceptance predates the request":           {[]string{start, withTime(4.999, ev(5, "handover.accepted", "")), withTime(5, ev(6, "handover.requested", "")), end}, wait(0, 0, 1)},
		"early acceptance matches one request":      {[]string{start, ev(5, "handover.accepted", ""), withTime(3, ev(6, "handover.requested", "")), withTime(4, ev(6, "handover.requested", "")), end}, wait(1, 2, 0)},
		"acceptance was already matched":            {[]string{start, ev(1, "handover.requested", ""), ev(5, "handover.accepted", ""), withTime(3, ev(6, "handover.requested", "")), end}, wait(1, 4, 0)},
		"new request after the bot answers":         {[]string{start, ev(1, "handover.requested", ""), ev(5, "handover.accepted", ""), userSays(6, "u"), ev(7, "message.bot", ""), ev(8, "handover.requested", ""), end}, wait(1, 4, 1)},
		"bot message without a question":            {[]string{start, ev(1, "handover.requested", ""), ev(5, "message.operator", ""), ev(7, "message.bot", ""), ev(8, "handover.requested", ""), end}, wait(1, 4, 0)},
		"further message part is not an answer":     {[]string{userSays(0, "u"), ev(5, "message.bot", `"message":"a"`), ev(6, "handover.requested", ""), ev(7, "message.operator", ""), withTime(4, userSays(8, "u")), ev(9, "message.bot", `"message":"a"`), ev(9, "handover.requested", ""), end}, wait(1, 1, 0)},
		"early message accepts the request":         {[]string{start, ev(5, "message.operator", ""), withTime(3, ev(6, "handover.requested", "")), ev(9, "handover.requested", ""), end}, append(wait(1, 2, 0), `bot_handover_first_response_seconds_sum 2`)},
		"first of two early events accepts":         {[]string{start, ev(5, "message.operator", ""), ev(6, "handover.accepted", ""), withTime(3, ev(7, "handover.requested", "")), ev(9, "message.operator", ""), end}, append(wait(1, 2, 0), `bot_handover_first_response_seconds_sum 2`)},
		"tickets are not accepted":                  {[]string{start, ev(5, "handover.accepted", ""), withTime(3, ev(6, "handover.requested", `"via":"ticket"`)), end}, wait(0, 0, 0)},
		"wait starts at the first request":          {[]string{ev(1, "handover.requested", ""), ev(5, "handover.requested", ""), ev(9, "handover.accepted", ""), end}, wait(1, 8, 0)},
		"negative wait counts as zero":              {[]string{ev(9, "handover.requested", ""), withTime(5, ev(9, "handover.accepted", "")), end}, wait(1, 0, 0)},
		"acceptance without an open chat":           {[]string{ev(5, "handover.accepted", ""), withTime(3, ev(6, "handover.requested", "")), end}, wait(1, 2, 0)},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) { assertSeries(t, applyAndCompare(t, nil, test.lines...), test.want) })
	}
}

func TestFirstResponseAndCurrentWaitsAreMeasured(t *testing.T) {
	other := func(line string) string { return inChat("d", line) }
	got := applyAndCompare(t, nil,
		ev(0, "chat.started", `"user":"u"`), ev(10, "handover.requested", `"via":"ticket"`), ev(20, "handover.requested", ""),
		ev(25, "handover.requested", ""), ev(50, "message.operator", ""), ev(60, "message.operator", ""),
		other(ev(30, "handover.requested", "")), other(ev(90, "handover.requested", "")),
		inChat("e", ev(30, "handover.requested", `"via":"ticket"`)),
		evOn("voice", 10, "handover.requested", ""), evOn("voice", 12, "handover.accepted", ""), evOn("voice", 13, "message.user", `"user":"u"`),
		evOn("voice", 14, "message.bot", ""), evOn("voice", 60, "handover.requested", ""), ev(100, "csat.offered", ""))
	assertSeries(t, got, []string{
		`bot_handover_first_response_seconds_count 1`, `bot_handover_first_response_seconds_sum 30`,
		`bot_handover_waiting 1`, `bot_handover_oldest_wait_seconds 70`, `bot_handover_oldest_wait_seconds{channel="voice"} 40`, `bot_handover_chats_total{via="ticket"} 2`, `bot_handover_chats_total{via="takeover"} 1`,
	})
}

func TestTakeoverWithoutRequestCountsOneHandoverAndNoWait(t *testing.T) {
	const fields = `"user":"u","topic":"billing","device":"mobile"`
	takeover := []string{ev(0, "message.user", fields), ev(2, "message.bot", ""), ev(1500, "message.operator", ""), ev(1600, "message.operator", "")}
	for name, lines := range map[string][]string{
		"no request":                takeover,
		"request that records it":   append(slices.Clone(takeover), ev(1630, "handover.requested", ""), ev(1700, "message.operator", "")),
		"agent's event comes first": {ev(60, "message.operator", ""), withTime(0, ev(61, "message.user", fields)), withTime(2, ev(61, "message.bot", ""))},
	} {
		t.Run(name, func(t *testing.T) {
			got := applyAndCompare(t, nil, append(lines, ev(1800, "chat.ended", ""))...)
			assert.Equal(t, 1-total(got, "bot_handover_requests_total"), total(got, "bot_handover_unrequested_total"))
			assertSeries(t, got, []string{
				`bot_handover_chats_total{via="takeover"} 1`,
				`bot_handover_users_active{window="1d"} 1`, `bot_user_returns_total 0`, `bot_handover_wait_seconds_count 0`,
				`bot_handover_first_response_seconds_count 0`, `bot_handover_unanswered_total 0`,
			})
			if _, ok := moduleOf("topics"); ok { // TestDelete removes the module
				assertSeries(t, got, []string{`bot_topic_handovers_total{topic="billing"} 1`})
			}
		})
	}
}

func TestAnonymousRequestIsCreditedToNextUser(t *testing.T) {
	asked := func(lines ...string) float64 {
		return total(applyAndCompare(t, nil, lines...), "bot_handover_users_active") / 3
	}
	ask := ev(0, "handover.requested", "")
	assert.Equal(t, 0.0, asked(ask))
	assert.Equal(t, 1.0, asked(ask, userSays(1, "u"), userSays(2, "v")), "only the first user is credited")
	assert.Equal(t, 1.0, asked(ask, ev(1, "message.bot", `"user":"u"`), ev(2, "csat.submitted", `"score":1`)), "credited when the user is next seen")
	assert.Equal(t, 0.0, asked(ask, ev(1, "chat.ended", ""), userSays(2, "u")), "not credited in a later chat")
	assert.Equal(t, 2.0, asked(ask, userSays(1, "u"), ev(2, "handover.requested", `"user":"v"`)))
	assert.InDelta(t, 2.0/3, asked(ev(0, "handover.requested", `"user":"u"`), advanceTo(oneDay)), 1e-9, "the request has left the 1d window")
}

func TestHandoverBaselineObservesTheFirstRequestAtOnce(t *testing.T) {
	request := event.Event{Kind: event.HandoverRequested, Via: event.ViaTakeover}
	r := newBaselineRun(Defaults())
	r.train(userMessage, request)
	r.send("not started", botMessage)
	r.send("c", userMessage, userMessage)
	assert.Equal(t, "0 of 1", r.observed("handover"))
	r.send("c", request, request)
	assert.Equal(t, "1 of 1", r.observed("handover"))
	r.send("starts with a request", request, chatEnd)
	assert.Equal(t, "2 of 2", r.observed("handover"))
}

func TestTakeoversWithoutRequestsAreHandoversButNoAcceptances(t *testing.T) {
	request := event.Event{Kind: event.HandoverRequested, Via: event.ViaTakeover}
	agent := event.Event{Kind: event.MessageOperator}
	r := newBaselineRun(Defaults())
	r.train(userMessage, request, agent)
	acceptances := r.observed("acceptances")
	r.send("c", userMessage, agent, agent)
	assert.Equal(t, "1 of 1", r.observed("handover"))
	r.stored += int64(time.Minute)
	r.send("c", request, chatEnd)
	assert.Equal(t, "1 of 1", r.observed("handover"))
	assert.Equal(t, acceptances, r.observed("acceptances"), "a request that records a takeover expects no acceptance")
}

func TestEmptyChatsNeitherHideARiseInHandoversNorCauseAFall(t *testing.T) {
	crawler := event.Event{Kind: event.ChatStarted}
	r := newBaselineRun(Defaults())
	run := func(hours, percent, crawlers int) {
		for range hours {
			r.chat(crawlers, 0, crawler)
			r.mix(time.Hour, percent, []event.Event{userMessage, handover, chatEnd}, []event.Event{userMessage, botMessage, chatEnd})
		}
	}
	run(9*24, 10, 0)
	run(12, 10, 600)
	require.Empty(t, r.alerting())

	observations := baselineValues(r.set, BaselineObservations)["handover"]
	run(3, 60, 600)
	require.Equal(t, []string{"handover up"}, r.alerting())
	require.InDelta(t, 0.6, r.gauge(IncidentObserved, 0)["handover up"]/r.gauge(IncidentObservations, 0)["handover up"], 0.05)
	require.Equal(t, observations+3*630, baselineValues(r.set, BaselineObservations)["handover"], "the counters have all chats")

	result, err := r.set.Relearn(BaselineFilter{Bot: "b", KPI: "handover"})
	require.NoError(t, err)
	require.Equal(t, Relearned{Baselines: 1, Incidents: 1, Channels: []string{"web"}, KPIs: []string{"handover"}}, result)
	require.Empty(t, r.alerting())
}

func TestBotWithoutMessagesHasHandoverIncidents(t *testing.T) {
	started := event.Event{Kind: event.ChatStarted}
	for percent, want := range map[int]string{60: "handover up", 0: "handover down"} {
		r := newBaselineRun(Defaults())
		r.mix(9*day, 10, []event.Event{started, handover}, []event.Event{started})
		r.mix(day, percent, []event.Event{started, handover}, []event.Event{started})
		require.Equal(t, []string{want}, r.alerting())
	}
}

func TestIdleHelpDeskIsAnIncidentOnlyInItsOpeningHours(t *testing.T) {
	takeover := event.Event{Kind: event.HandoverRequested, Via: event.ViaTakeover}
	r := newBaselineRun(Defaults())
	run := func(length time.Duration, agentsWork bool) {
		for range length / (10 * time.Minute) {
			at := time.Unix(0, r.stored).UTC()
			chat := []event.Event{takeover, chatEnd}
			if agentsWork && at.Weekday() != time.Saturday && at.Weekday() != time.Sunday && at.Hour() >= 8 && at.Hour() < 18 {
				chat = []event.Event{takeover, {Kind: event.HandoverAccepted}, chatEnd}
			}
			r.chat(1, 10*time.Minute, chat...)
		}
	}
	r.stored = time.Date(2026, time.January, 5, 9, 0, 0, 0, time.UTC).UnixNano() // a Monday
	run(22*day, true)
	require.NotContains(t, baselineValues(r.set, IncidentStart), "acceptances down", "there has never been an incident")

	for _, length := range []time.Duration{4 * time.Hour, 18 * time.Hour, 4 * day} {
		run(length, false)
		require.Equal(t, []string{"acceptances down"}, r.alerting(), "after %s more", length)
	}
	run(day+4*time.Hour, true)
	require.Empty(t, r.alerting())
}

// A small segment needs days to show the rise, so the estimate of its start can be days late.
func TestLastingRiseInHandoversExplainsItsSegmentsButNoLaterRise(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	r := newBaselineRun(Defaults())
	run := func(days int, rate, inLargestSegment float64) {
		for range days * 600 {
			segment := int(math.Pow(30, random.Float64()))
			chat := []event.Event{inSegment(strconv.Itoa(segment)), botMessage, handover, chatEnd}
			if random.Float64() >= map[bool]float64{false: rate, true: inLargestSegment}[segment == 1] {
				chat = slices.Delete(chat, 2, 3)
			}
			r.chat(1, day/600, chat...)
		}
	}
	run(21, 0.1, 0.1)
	for days := range 10 {
		run(1, 0.3, 0.3)
		require.Equal(t, []string{"handover up"}, r.alerting(), "after %d days", days+1)
	}
	run(1, 0.3, 0.8)
	require.Equal(t, []string{"handover up", "segment_outcome 1 escalated up"}, r.alerting())
}

// Expired cases are removed a few at each step, so the table lags by an amount that depends on the steps.
func TestCasesExpireOnTimeHoweverManyStepsTheClockTakes(t *testing.T) {
	const cases, closed, week = 100, 1, 7 * oneDay
	for _, test := range []struct {
		accepted float64
		want     float64
	}{{closed + week - 1, cases}, {closed + week, 0}} {
		var events []string
		send := func(seconds float64, kind string) {
			for chat := range cases { // The order changes, so that the last cases to be removed are read first.
				if kind == "handover.accepted" {
					chat = cases - 1 - chat
				}
				events = append(events, inChat(fmt.Sprint(chat), ev(seconds, kind, "")))
			}
		}
		send(0, "handover.requested")
		send(closed, "chat.ended")
		send(test.accepted, "handover.accepted")
		events = append(events, ev(test.accepted+oneDay, "custom", `"event":"the acceptances have timed out"`))
		want := applyAndCompare(t, nil, events...)
		require.Equal(t, test.want, total(want, "bot_handover_late_total"))

		for name, prepare := range map[string]func(s *Set, next int64){
			"no minutes":  func(s *Set, _ int64) { s.SkipMinutes() },
			"early steps": func(s *Set, next int64) { s.AdvanceTo(next - 1) },
		} {
			r := newReplayer(Defaults())
			r.apply([]byte(events[0]))
			for _, line := range events[1:] {
				prepare(r.set, reference.StoredTime([]byte(line), time.Time{}).UnixNano())
				r.apply([]byte(line))
			}
			require.Empty(t, differences(want, series(r.set, r.set.Clock())), name)
		}
	}
}
