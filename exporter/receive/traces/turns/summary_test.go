package turns

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

var (
	inChat      = attrMap{"gen_ai.conversation.id": "c"}
	llmCall     = attrMap{"gen_ai.operation.name": "chat"}
	toolRequest = llmCall.With("finish_reason", "tool_calls")
	toolCall    = attrMap{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "search"}
	agentRun    = attrMap{"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": "clerk"}
	post        = attrMap{"server": true, "http.request.method": "POST"}
)

// complete adds spans, and returns what is counted after the grace period.
func complete(a *Assembler, spans ...testSpan) *Completed {
	a.Add(decode(spans...), span.Path{}, a.now)
	return a.Complete(a.now+int64(GracePeriod), HandoverToolMatcher(HandoverTools))
}

func TestSummaryDescribesTheWorkOfATurn(t *testing.T) {
	named := llmCall.With("gen_ai.completion.0.tool_calls.0.name", "search")
	result := llmCall.With("gen_ai.prompt.2.role", "tool")
	for name, c := range map[string]struct {
		work []attrMap
		want Summary
	}{
		"nothing":             {[]attrMap{{}, agentRun}, Summary{}},
		"agent with tokens":   {[]attrMap{agentRun.With("input_tokens", 1)}, Summary{HasCalls: true}},
		"button":              {[]attrMap{toolCall}, Summary{HasOtherWork: true, ExtraTools: true}},
		"tool loop":           {[]attrMap{toolRequest, toolCall, result}, Summary{HasCalls: true, HasOtherWork: true, ToolRequests: 1}},
		"requested retrieval": {[]attrMap{toolRequest, {"gen_ai.operation.name": "retrieval"}}, Summary{HasCalls: true, HasOtherWork: true, ToolRequests: 1}},
		"agent as a tool":     {[]attrMap{toolRequest, agentRun, toolRequest, {}}, Summary{HasCalls: true, ToolRequests: 2, UncountedRequests: 1}},
		"only results":        {[]attrMap{llmCall, result, result}, Summary{HasCalls: true, ToolRequests: 1, UncountedRequests: 1}},
		"retry of a result":   {[]attrMap{result.With("failed", true), result}, Summary{HasCalls: true}},
		"tools in messages":   {[]attrMap{named, result}, Summary{HasCalls: true, ToolRequests: 1}},
		"one span is missing": {[]attrMap{named, toolCall, named, named}, Summary{HasCalls: true, HasOtherWork: true, ToolRequests: 3, UncountedRequests: 1}},
	} {
		t.Run(name, func(t *testing.T) {
			spans := []testSpan{{"app/1", 100, 900, inChat.With("user.id", "u")}}
			for i, attrs := range c.work {
				start := uint64(100 * (i + 1))
				spans = append(spans, testSpan{fmt.Sprintf("sdk/%d<1", i+2), start, start + 90, attrs})
			}
			want := c.want
			want.Service = "shop"
			want.Trace = decode(spans[0])[0].Trace()
			want.Conversation, want.ConversationAttribute = "c", "gen_ai.conversation.id"
			want.User, want.UserAttribute = "u", "user.id"
			want.Asked, want.Answered = true, true
			want.Duration = 800 * time.Millisecond
			require.Equal(t, []Summary{want}, complete(NewAssembler(), spans...).Turns())
		})
	}
}

func TestCallOutsideATurnInheritsThePurposeOfItsParent(t *testing.T) {
	oneMessage := llmCall.With("gen_ai.prompt.0.role", "user")
	for want, parents := range map[Purpose][]attrMap{
		UnknownPurpose: {{}, oneMessage},
		ServesUser:     {post, {"server": true}, agentRun, {"user.id": "u"}, toolRequest, oneMessage.With("gen_ai.prompt.1.role", "user")},
		Background:     {post.With("bot.chats", "false")},
	} {
		for _, attrs := range parents {
			done := complete(NewAssembler(), testSpan{"app/1", 0, 9, attrs}, testSpan{"sdk/2<1", 1, 8, llmCall})
			require.Equal(t, want, done.Steps[0].Purpose(), attrs)
		}
	}
}

func TestLateCallInARequestServesAUser(t *testing.T) {
	a := NewAssembler()
	complete(a, testSpan{"app/1", 0, 9, post})
	require.Equal(t, ServesUser, complete(a, testSpan{"sdk/2<1", 1, 8, llmCall}).Steps[0].Purpose())
}

func TestSpansInATurnHaveNoPurpose(t *testing.T) {
	done := complete(NewAssembler(), testSpan{"app/1", 0, 9, spantest.Merged(inChat, post)}, testSpan{"sdk/2<1", 1, 8, llmCall})
	require.Equal(t, UnknownPurpose, done.Steps[0].Purpose())
	require.Equal(t, UnknownPurpose, done.Steps[1].Purpose())
}

func TestOnlyTheFirstCallAfterItsTurnIsLate(t *testing.T) {
	a := NewAssembler()
	complete(a, testSpan{"app/1", 0, 9, inChat})
	require.True(t, complete(a, testSpan{"sdk/2<1", 1, 2, llmCall}).Steps[0].IsLateCall())
	require.False(t, complete(a, testSpan{"sdk/3<1", 3, 4, llmCall}).Steps[0].IsLateCall())
	require.False(t, complete(NewAssembler(), testSpan{"sdk/1", 0, 9, spantest.Merged(inChat, llmCall)}).Steps[0].IsLateCall())
}

func TestWaitsListRelevantSpansAfterFourSeconds(t *testing.T) {
	orphan := testSpan{"app/2<1", 0, 9, inChat}
	for name, c := range map[string]struct {
		spans []testSpan
		want  Wait
	}{
		"complete turn":        {[]testSpan{{"app/1", 0, 9, inChat}}, Wait{}},
		"irrelevant span":      {[]testSpan{{"app/2<1", 0, 9, nil}}, Wait{}},
		"nested call":          {[]testSpan{{"app/2<1", 0, 9, nil}, {"app/3<2", 0, 9, llmCall}}, Wait{1, 4 * time.Second, false}},
		"one trace":            {[]testSpan{orphan, {"app/3<1", 0, 9, inChat}}, Wait{1, 4 * time.Second, false}},
		"next message":         {[]testSpan{orphan, {"app/2<1", 0, 9, inChat.With("trace", 2)}}, Wait{2, 4 * time.Second, true}},
		"two instrumentations": {[]testSpan{orphan, {"sdk/2<1", 0, 9, inChat.With("trace", 2)}}, Wait{2, 4 * time.Second, false}},
		"no conversation":      {[]testSpan{{"sdk/2<1", 0, 9, llmCall}, {"sdk/2<1", 0, 9, llmCall.With("trace", 2)}}, Wait{2, 4 * time.Second, false}},
	} {
		t.Run(name, func(t *testing.T) {
			a := NewAssembler()
			a.Add(decode(c.spans...), span.Path{}, 1e9)
			require.Equal(t, len(c.spans), a.Waiting())
			require.Empty(t, a.Waits(5e9-1))
			require.Equal(t, c.want, a.Waits(5e9)["shop"])
		})
	}
}

func TestSpanWhoseCallsWereCountedIsNoRelevantWait(t *testing.T) {
	a := NewAssembler()
	complete(a, testSpan{"sdk/3<2", 1, 8, llmCall.With("remote", true)})
	a.Add(decode(testSpan{"app/2<1", 0, 9, nil}), span.Path{}, a.now)
	require.Equal(t, 1, a.Waiting())
	require.Empty(t, a.Waits(a.now+int64(time.Minute)))
}
