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
