package turns

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

func TestPauseFromWhichASpanStartsTheNextTurn(t *testing.T) {
	call := spantest.Merged(inChat, llmCall)
	for name, c := range map[string]struct {
		first, second attrMap
		pause         uint64 // in milliseconds
	}{
		"title":                    {inChat, inChat.With("name", "title"), 1000},
		"retry":                    {call.With("failed", true), call, 1000},
		"tool loop":                {spantest.Merged(inChat, toolRequest), call, 180_000},
		"result as a user message": {spantest.Merged(inChat, toolRequest), call.With("gen_ai.prompt.0.role", "user"), 1000},
		"other instrumentation":    {inChat, inChat.With("scope", "other"), 1000},
	} {
		for pause, want := range map[uint64]int{c.pause - 1: 1, c.pause: 2} {
			done := complete(NewAssembler(), testSpan{"sdk/1", 0, 500, c.first}, testSpan{"sdk/2", 500 + pause, 900 + pause, c.second})
			require.Len(t, done.Turns(), want, "%s after %d ms", name, pause)
		}
	}
}

func TestCallWithAMissingParentJoinsItsSiblingWithinASecond(t *testing.T) {
	for start, want := range map[uint64]bool{1499: true, 1500: false} {
		a := NewAssembler()
		a.Add(decode(testSpan{"sdk/2<1", 0, 500, spantest.Merged(inChat, llmCall)}, testSpan{"sdk/3<1", start, 2000, llmCall}), span.Path{}, 0)
		done := a.Complete(int64(MaxParentWait), HandoverToolMatcher(nil))
		require.Equal(t, want, done.Steps[1].Turn() != nil, start)
	}
}

func TestRepliesAreRankedByKindToolsHistoryAndStreaming(t *testing.T) {
	ascending := []attrMap{
		{}, llmCall, llmCall.With("ai.response.msToFirstChunk", 1), llmCall.With("gen_ai.prompt.0.role", "user"),
		llmCall.With("gen_ai.prompt.0.role", "user", "answer began", 1), toolRequest, agentRun,
	}
	for i, better := range ascending[1:] {
		reply := spantest.Merged(inChat, better).With("name", "reply")
		title := spantest.Merged(inChat, ascending[i])
		for _, titleStart := range []uint64{0, 200} {
			done := complete(NewAssembler(), testSpan{"sdk/1", titleStart, 900, title}, testSpan{"sdk/2", 100, 500, reply})
			continuesToolLoop := titleStart > 0 && better["finish_reason"] != nil
			if !continuesToolLoop {
				require.Equal(t, spantest.StartSecond*1e9+500e6, done.Exchanges[0].AnsweredAt, "%v, title at %d", better, titleStart)
			}
		}
	}
}

func TestCallsThatEndWithinASecondShareTheirOutput(t *testing.T) {
	output := func(start, end uint64, produced bool) lastOutput {
		return lastOutput{span.Interval{Start: start * 1e6, End: end * 1e6}, produced}
	}
	for _, c := range []struct{ first, next, want lastOutput }{
		{output(0, 0, true), output(0, 0, false), output(0, 0, true)},
		{output(0, 0, false), output(0, 0, true), output(0, 0, true)},
		{output(1, 5000, true), output(5000, 5001, false), output(5000, 5001, false)},
		{output(1, 5000, true), output(2, 6001, false), output(2, 6001, false)},
		{output(1, 5000, true), output(2, 6000, false), output(1, 6000, true)},
		{output(1, 5000, false), output(2, 4000, true), output(1, 5000, true)},
		{output(1, 5000, false), output(2, 3999, true), output(1, 5000, false)},
	} {
		got := c.first
		got.add(c.next)
		require.Equal(t, c.want, got, c)
	}
}

func TestAgentAdoptsTheConversationOfItsCallAndTheToolBesideIt(t *testing.T) {
	done := complete(NewAssembler(), testSpan{"sdk/1", 0, 900, agentRun}, testSpan{"sdk/2<1", 100, 200, spantest.Merged(inChat, llmCall)},
		testSpan{"sdk/3", 300, 400, toolCall}, testSpan{"sdk/4", 500, 600, toolCall.With("bot.id", "bank")})
	require.Equal(t, 900*time.Millisecond, done.Turns()[0].Duration)
	require.Same(t, done.Exchanges[0].Turn, done.Steps[2].Turn())
	require.Nil(t, done.Steps[3].Turn(), "the tool belongs to another bot")
}

func TestBackgroundReplyPrefersItsOwnConversationToTheIDOfItsRequest(t *testing.T) {
	for want, call := range map[string]attrMap{"hook": llmCall, "c": spantest.Merged(inChat, llmCall)} {
		a := NewAssembler()
		complete(a, testSpan{"http/1", 0, 9, post.With("chat_id", "hook")})
		done := complete(a, testSpan{"app/2<1", 10, 900, nil}, testSpan{"sdk/3<2", 20, 800, call})
		require.Equal(t, want, done.Turns()[0].Conversation)
	}
}

func TestToolResultAsAUserMessageContinuesTheTurnOnceTheRequestHasEnded(t *testing.T) {
	request := spantest.Merged(inChat, toolRequest).With("gen_ai.prompt.0.role", "user")
	result := spantest.Merged(inChat, llmCall).With("gen_ai.prompt.0.role", "user", "gen_ai.prompt.1.role", "user")
	for start, want := range map[uint64]int{499: 2, 500: 1, 1499: 1, 1500: 2} {
		done := complete(NewAssembler(), testSpan{"sdk/1", 0, 500, request}, testSpan{"sdk/2", start, 2000, result})
		require.Len(t, done.Turns(), want, "start at %d ms", start)
	}
}

func TestRequestJoinsTheTurnOfAnAgentThatWasCountedEarlier(t *testing.T) {
	a := NewAssembler()
	onFastClock := testSpan{"sdk/2<1", 20_000, 21_000, spantest.Merged(inChat, agentRun).With("remote", true)}
	first := complete(a, onFastClock)
	second := complete(a, testSpan{"sdk/1", 0, 9000, spantest.Merged(inChat, post)})
	require.Same(t, first.Exchanges[0].Turn, second.Steps[0].Turn())
}

func TestRequestFailsIfTheCallThatEndsLastHasFailed(t *testing.T) {
	failed := llmCall.With("failed", true)
	for name, c := range map[string]struct {
		long, short attrMap
		answered    bool
	}{
		"last call failed":             {failed, llmCall, false},
		"earlier call failed":          {llmCall, failed, true},
		"a tool is not the reply":      {toolCall.With("failed", true), llmCall, true},
		"an agent outranks later call": {failed, agentRun, true},
	} {
		t.Run(name, func(t *testing.T) {
			done := complete(NewAssembler(), testSpan{"app/1", 0, 900, spantest.Merged(inChat, post)},
				testSpan{"sdk/2<1", 0, 800, c.long}, testSpan{"sdk/3<1", 600, 700, c.short})
			require.Equal(t, c.answered, done.Turns()[0].Answered)
			done = complete(NewAssembler(), testSpan{"app/1", 0, 900, spantest.Merged(inChat, post)},
				testSpan{"sdk/2<1", 0, 700, c.short}, testSpan{"sdk/3<1", 100, 800, c.long})
			require.Equal(t, c.answered, done.Turns()[0].Answered, "the call that ends last also starts last")
		})
	}
}

func TestPauseAfterAToolRequestDoesNotSplitAnAgentRun(t *testing.T) {
	call := spantest.Merged(inChat, llmCall)
	done := complete(NewAssembler(), testSpan{"sdk/1", 0, 9000, agentRun}, testSpan{"sdk/2<1", 0, 100, call},
		testSpan{"sdk/3<1", 200, 300, spantest.Merged(inChat, toolRequest)}, testSpan{"sdk/4<1", 5000, 5100, call})
	require.Len(t, done.Turns(), 1)
	require.Equal(t, 9*time.Second, done.Turns()[0].Duration)
}

func TestSpanAdoptsTheConversationOfAToolLoopThatFillsIt(t *testing.T) {
	for _, c := range []struct{ start, end, want uint64 }{{1, 2999, 2998}, {0, 2999, 1000}, {1, 3000, 1000}} {
		done := complete(NewAssembler(), testSpan{"app/1", c.start, c.end, nil},
			testSpan{"sdk/2<1", 1000, 2000, spantest.Merged(inChat, llmCall)}, testSpan{"sdk/3<1", 1500, 1600, toolCall})
		require.EqualValues(t, c.want, done.Turns()[0].Duration.Milliseconds(), c)
	}
}

func TestTurnRecoversOnlyIfACallEndsAfterItsFailedStep(t *testing.T) {
	for end, want := range map[uint64]bool{500: false, 501: true} {
		done := complete(NewAssembler(), testSpan{"app/1", 0, 900, inChat},
			testSpan{"app/2<1", 0, 500, attrMap{"failed": true}}, testSpan{"sdk/3<1", 100, end, llmCall})
		require.Equal(t, want, done.Turns()[0].Answered, end)
	}
}

func TestBackgroundReplyTakesOnlyTheIDOfItsOwnRequest(t *testing.T) {
	for name, c := range map[string]struct {
		reply testSpan
		turns int
	}{
		"within a second":         {testSpan{"sdk/3<1", 1008, 2000, llmCall}, 1},
		"after a second":          {testSpan{"sdk/3<1", 1009, 2000, llmCall}, 0},
		"request with another ID": {testSpan{"sdk/3<2", 20, 2000, llmCall}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			a := NewAssembler()
			complete(a, testSpan{"http/1", 0, 9, post.With("chat_id", "first")}, testSpan{"http/2", 10, 19, post.With("chat_id", "second")})
			require.Len(t, complete(a, c.reply).Turns(), c.turns)
		})
	}
}

func TestSearchResultAfterANewUserMessageStartsATurn(t *testing.T) {
	call := spantest.Merged(inChat, llmCall)
	oneMessage := call.With("gen_ai.prompt.0.role", "user")
	for secondRole, want := range map[string]int{"assistant": 1, "user": 2} {
		withResult := oneMessage.With("gen_ai.prompt.1.role", secondRole, "gen_ai.prompt.2.role", "tool")
		done := complete(NewAssembler(), testSpan{"sdk/1", 0, 500, oneMessage},
			testSpan{"sdk/2", 5000, 5500, call}, testSpan{"http/3<2", 5100, 5400, withResult})
		require.Len(t, done.Turns(), want, secondRole)
	}
}

func TestLateToolRequestCountsOnlyIfItOverlapsTheLastCall(t *testing.T) {
	for end, want := range map[uint64]bool{500: false, 501: true} {
		a := NewAssembler()
		done := complete(a, testSpan{"app/1", 0, 900, inChat}, testSpan{"sdk/2<1", 500, 800, llmCall})
		complete(a, testSpan{"sdk/3<1", 100, end, toolRequest})
		require.Equal(t, want, done.Exchanges[0].wantsTool, end)
	}
}

func TestAgentWithAStreamedCallIsPreferredAsTheReply(t *testing.T) {
	agent := spantest.Merged(inChat, agentRun)
	done := complete(NewAssembler(),
		testSpan{"sdk/1", 0, 900, agent}, testSpan{"sdk/2<1", 10, 800, llmCall},
		testSpan{"sdk/3", 100, 500, agent.With("name", "reply")},
		testSpan{"sdk/4<3", 110, 200, llmCall.With("ai.response.msToFirstChunk", 1)}, testSpan{"sdk/5<3", 210, 400, llmCall})
	require.Len(t, done.Exchanges, 1)
	require.Equal(t, spantest.StartSecond*1e9+500e6, done.Exchanges[0].AnsweredAt)
}

func TestEarlierSpanMovesTheStartOfATurnOnlyUntilItsMessageIsCounted(t *testing.T) {
	a := NewAssembler()
	a.Add(decode(testSpan{"sdk/1", 0, 900, inChat}), span.Path{}, 0)
	earlier := a.deadlines[0]
	later := earlier.Start() + 1
	for counted, want := range map[bool]uint64{false: earlier.Start(), true: later} {
		turn := &Turn{start: later}
		turn.exchange = &Exchange{Turn: turn, lateAnswer: counted}
		turn.include(earlier)
		require.Equal(t, want, turn.start, "counted: %t", counted)
	}
}
