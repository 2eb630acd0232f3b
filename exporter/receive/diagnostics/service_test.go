package diagnostics

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

var epoch = time.Unix(1_800_000_000, 0)

// history returns the results of a check, oldest first, with x for a failure and a period for a pass.
func history(s *service, name tracesummary.Check) string {
	e := s.snapshot().Evidence[name]
	bits := fmt.Sprintf("%064b", e.Failures)
	return strings.NewReplacer("1", "x", "0", ".").Replace(bits[64-e.Results:])
}

func TestSummaryHasAllCountsAndNames(t *testing.T) {
	const vote = "gen_ai.evaluation.name=user_feedback gen_ai.evaluation.score.value=1"
	s := newSimulation(t)
	s.send(shopChats+" service.version=2 bot.segment=eu",
		turn("a", "u", toolRequest, tool("transfer_to_human"), parent(call.attributes+" gen_ai.usage.cost=1"), parent(vote)),
		turn("b", "", toolRequest, parent(vote+" gen_ai.evaluation.score.max=4")),
		cannedTurn,
		testSpan{attributes: goodTurn.attributes, failed: true},
		parent("room_id=1 visitor_id=2", callNoTokens, callNoTokens, parent("gen_ai.operation.name=rerank gen_ai.request.model=r")))
	s.wait(warningDeadline)
	got := s.Reports()[0]
	require.Equal(t, tracesummary.Counts{
		Spans: 14, Translated: 14, Chats: 3, Users: 1, UserMessages: 4, BotMessages: 3, Handovers: 1, Ratings: 2, Calls: 6, PricedCalls: 1,
		InputTokens: 300, OutputTokens: 60, ToolCalls: 1, CallsOutsideTurns: 2, UncountedTools: 1, InstantReplies: 1,
	}, got.Counts)
	require.Equal(t, tracesummary.Names{
		Conversation: []string{"gen_ai.conversation.id"}, User: []string{"user.id"}, Version: []string{"service.version"},
		Segment: []string{"bot.segment"}, UnreadConversation: []string{"room_id"}, UnreadUser: []string{"visitor_id"},
		Instrumentations: []string{"library"}, ModelsNoTokens: []string{"m"},
	}, got.Names)
	require.Equal(t, epoch.Add(3*time.Second).UnixMilli(), got.FirstSeen)
	require.Equal(t, epoch.Add(20*time.Second).UnixMilli(), got.LastSeen)
}

func TestChatModeFollowsTheLatestSpan(t *testing.T) {
	s := newSimulation(t)
	modeAfter := func(resource string) tracesummary.ChatMode {
		s.send(resource, goodTurn)
		return s.Reports()[0].ChatMode
	}
	require.Equal(t, tracesummary.ChatsDisabled, modeAfter(shop+" bot.chats=false"))
	require.Equal(t, []string{"user.id"}, s.Reports()[0].Names.User)
	require.Equal(t, tracesummary.ChatsUnset, modeAfter(shop))
	require.Equal(t, tracesummary.ChatsEnabled, modeAfter(shopChats))
}

func TestReaderReportsServicesThatAnotherReceiverHasAccepted(t *testing.T) {
	s := newSimulation(t)
	s.send(shopChats, goodTurn)
	clear(s.services)
	s.wait(turns.GracePeriod)
	s.Waiting(map[string]turns.Wait{"bank": {Traces: 2}})
	reports := s.Reports()
	require.Len(t, reports, 2)
	require.Equal(t, tracesummary.Counts{Waiting: 2}, reports[0].Counts)
	for _, r := range reports {
		require.Equal(t, tracesummary.ChatsEnabled, r.ChatMode, r.Service)
	}
}

func TestWarningWaitsForTheSpansThatCouldDisproveIt(t *testing.T) {
	for name, c := range map[string]struct {
		mistake trial
		delay   time.Duration
	}{
		"call":                     {sends(shop, callNoTokens), 7 * time.Second},
		"call in a turn":           {sends(shopChats, turn("c", "u", callNoTokens)), 7 * time.Second},
		"second call":              {sends(shop, callNoTokens, callNoTokens), 4 * time.Second},
		"whole turn without calls": {sends(shop, request("")), 12 * time.Second},
		"agent without calls":      {sends(shop, withheld(parent("", agent()))), 12 * time.Second},
		"part of a turn":           {sends(shop, withheld(parent("", outgoingPost))), time.Minute},
		"first anonymous message":  {sends(shopChats, turn("c", "", call)), time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSimulation(t)
			c.mistake(s)
			s.wait(c.delay - time.Second)
			require.Empty(t, s.Reports()[0].Warnings)
			s.now = s.now.Add(time.Second)
			require.Len(t, s.Reports()[0].Warnings, 1)
		})
	}
}

func TestWhichWaitsShowAMissingParent(t *testing.T) {
	long := turns.Wait{Traces: 1, Longest: 5 * time.Minute}
	for name, c := range map[string]struct {
		wait         turns.Wait
		prompt, late time.Time
		want         string
	}{
		"slow turn":                     {wait: turns.Wait{Traces: 2, Longest: 5*time.Minute - 1}, want: "."},
		"five minutes":                  {wait: long, want: "x"},
		"three brief waits":             {wait: turns.Wait{Traces: 3, Longest: time.Minute - 1}, want: "."},
		"three long waits":              {wait: turns.Wait{Traces: 3, Longest: time.Minute}, want: "x"},
		"user wrote again":              {wait: turns.Wait{Traces: 2, Repeated: true}, want: "x"},
		"after a complete turn":         {wait: long, prompt: epoch.Add(-time.Hour), want: "."},
		"timeout since then":            {long, epoch.Add(-5 * time.Minute), epoch, "x"},
		"complete turn during the wait": {long, epoch.Add(-5*time.Minute + 1), epoch, "."},
	} {
		t.Run(name, func(t *testing.T) {
			s := newService("r", "shop", epoch)
			s.promptTurnAt = c.prompt
			s.lateTurnAt = c.late
			s.observeWait(c.wait, epoch)
			require.Equal(t, c.want, history(s, tracesummary.MissingParent))
			require.True(t, s.changed)
		})
	}
}

func TestParentsThatStopArrivingAreReportedAfterATimeout(t *testing.T) {
	s := newSimulation(t)
	orphan := withheld(parent("", goodTurn))
	s.send(shopChats, goodTurn, orphan)
	s.wait(turns.ParentTimeout)
	require.Empty(t, s.warnings())
	s.send(shopChats, orphan, orphan)
	s.wait(warningDeadline)
	require.Contains(t, s.report(), "parent span does not arrive")
}

func TestMessagesFromWhichAConversationSeemsShared(t *testing.T) {
	for name, c := range map[string]struct {
		users     []uint64
		hadOthers bool
		want      int
	}{
		"several users":          {[]uint64{1, 2}, false, 3},
		"anonymous":              {[]uint64{0}, false, 10},
		"one user":               {[]uint64{0, 1}, false, 100},
		"group among others":     {[]uint64{1, 2}, true, 100},
		"anonymous among others": {[]uint64{0}, true, 100},
	} {
		var run conversationRun
		if c.hadOthers {
			run.add(8, 0)
		}
		for i := range c.want {
			require.Equal(t, i+1 == c.want, run.add(9, c.users[i%len(c.users)]), "%s, message %d", name, i+1)
		}
	}
}

func TestTurnWithoutCallsFailsFromThreeQuartersOfTheUsualTime(t *testing.T) {
	const limit = 1500 * time.Millisecond
	for last, want := range map[turns.Summary]string{
		{Asked: true, Answered: true, Duration: limit}:                     "....x",
		{Asked: true, Answered: true, Duration: limit - 1}:                 "....",
		{Asked: true, Answered: true, Duration: limit, HasOtherWork: true}: "....",
		{Asked: true, Answered: true, Duration: limit, Resumed: true}:      "....",
		{Asked: true, Duration: limit}:                                     "....",
		{Answered: true, Duration: limit}:                                  "....",
	} {
		s := newService("r", "shop", epoch)
		for _, summary := range []turns.Summary{
			{Answered: true}, // a greeting, which the first call excuses
			{HasCalls: true, Answered: true, Duration: time.Second},
			{HasCalls: true, Answered: true, Duration: 5 * time.Second}, // raises the average to 2 s
			{HasCalls: true, Answered: true, Duration: time.Hour, ToolRequests: 1},
			{HasCalls: true, Duration: time.Hour},
			last,
		} {
			s.observeTurn(&summary, 1, 2, epoch)
		}
		require.Equal(t, want, history(s, tracesummary.TurnWithoutCalls), "%+v", last)
	}
}

func TestInstantRepliesTakeLessThan50Milliseconds(t *testing.T) {
	s := newService("r", "shop", epoch)
	for _, summary := range []turns.Summary{{}, {Answered: true, Duration: 50*time.Millisecond - 1}, {Answered: true, Duration: 50 * time.Millisecond}} {
		s.observeTurn(&summary, 1, 2, epoch)
	}
	require.EqualValues(t, 1, s.Counts.InstantReplies)
	require.Equal(t, "xx", history(s, tracesummary.AnswerWithoutMessage))
	require.Empty(t, history(s, tracesummary.NoUser))
}

func TestOnlyTheFirstPassAfterAPauseDiscardsFailures(t *testing.T) {
	for pause, want := range map[time.Duration]string{15 * time.Second: ".x.", 14 * time.Second: "xx.x."} {
		s := newService("r", "shop", epoch)
		for i, result := range "xx.x." {
			s.compare(tracesummary.UncountedTool, result == 'x', epoch.Add(time.Duration(i)*pause))
		}
		require.Equal(t, want, history(s, tracesummary.UncountedTool), pause)
	}
}

func TestConfirmedToolRetractsOneRequestOfThePreviousTurn(t *testing.T) {
	s := newService("r", "shop", epoch)
	s.observeTurn(&turns.Summary{Answered: true, ToolRequests: 3, UncountedRequests: 2}, 1, 2, epoch)
	for range 2 {
		s.observeTurn(&turns.Summary{Answered: true, ExtraTools: true}, 1, 2, epoch)
	}
	require.Equal(t, "x..", history(s, tracesummary.UncountedTool))
	require.EqualValues(t, 1, s.Counts.UncountedTools)
}

func TestFirstTracesOfEachMinuteAreAwaited(t *testing.T) {
	var a awaitedTraces
	for i := range uint64(100) {
		a.add(i/2, epoch)
	}
	a.add(98, epoch.Add(time.Minute-1))
	require.Equal(t, []uint64{30, 31}, a.hashes[30:])
	a.add(99, epoch.Add(time.Minute))
	require.Equal(t, []uint64{99}, a.hashes)
}

func TestInspectionIsLimitedPerFlushExceptInFiles(t *testing.T) {
	s := newSimulation(t)
	spans, err := span.ReadAll([]byte(receivetest.TurnTrace("shop")), true)
	require.NoError(t, err)
	s.Received(times(maxInspected-1, spans[0]), span.Path{}, false)
	s.Received(spans[:1], span.Path{}, true)
	s.Received(spans[:1], span.Path{}, false)
	require.Equal(t, tracesummary.ChatsEnabled, s.Reports()[0].ChatMode)
	fileObserver{s.Tracker}.Received(spans, span.Path{}, false)
	require.Equal(t, tracesummary.ChatsUnset, s.Reports()[0].ChatMode)
	s.wait(time.Second)
	s.Received(spans, span.Path{}, true)
	require.Equal(t, tracesummary.ChatsEnabled, s.Reports()[0].ChatMode)
}

func TestSideWorkOfAnotherServicesTurnKeepsEarlierFailures(t *testing.T) {
	s := newSimulation(t)
	s.send(shopChats, call, request("", parent("bot.id=bank "+goodTurn.attributes+" "+call.attributes), call))
	s.wait(warningDeadline)
	require.Equal(t, "x", history(s.services["shop"], tracesummary.CallOutsideTurn))
}
