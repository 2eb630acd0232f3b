package traces

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

// prompt returns input messages with the given roles, as the attribute gen_ai.input.messages has them.
func prompt(roles string) string {
	var messages []map[string]string
	for role := range strings.FieldsSeq(roles) {
		messages = append(messages, map[string]string{"role": role})
	}
	text, _ := json.Marshal(messages)
	return string(text)
}

// outline describes the messages, tool calls and handovers that requests produce, each with its time
// in seconds. A user message in a chat other than "c" also shows that chat.
func outline(t *testing.T, after time.Duration, requests ...recorded) string {
	t.Helper()
	_, lines := replayWithEvents(t, requests, after)
	names := map[string]string{"message.user": "user", "message.bot": "bot", "tool.called": "tool", "handover.requested": "handover"}
	var parts []string
	for _, line := range lines {
		words := strings.Fields(line)
		at, err := time.Parse("15:04:05.000", words[0])
		require.NoError(t, err)
		name := names[words[1]]
		if _, chat, _ := strings.Cut(line, " chat="); name == "user" && !strings.HasPrefix(chat, "c ") {
			name += "(" + strings.Fields(chat)[0] + ")"
		}
		if name != "" {
			parts = append(parts, fmt.Sprint(name, "@", at.Sub(at.Truncate(time.Hour)).Seconds()))
		}
	}
	return strings.Join(parts, " ")
}

func TestTurnRules(t *testing.T) {
	const (
		input, finish, id = "gen_ai.input.messages", "llm.finish_reason", "gen_ai.conversation.id"
		requests          = "llm.output_messages.0.message.tool_calls.0.tool_call.function.name"
		searched          = `[{"role":"user"},{"role":"assistant","parts":[{"type":"tool_call","name":"search"}]},{"role":"tool"}]`
	)
	flatRole := func(i int) string { return fmt.Sprintf("llm.input_messages.%d.message.role", i) }
	var (
		plainCall = attrMap{"gen_ai.operation.name": "chat", "gen_ai.request.model": "m"}
		call      = plainCall.With(id, "c")
		toolUse   = call.With(finish, "tool_calls")
		agent     = attrMap{"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": "clerk"}
		turn      = attrMap{id: "c", "name": "turn"}
		tool      = attrMap{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "search"}
		handover  = tool.With("gen_ai.tool.name", "mcp__shop__transfer_to_human")
		request   = attrMap{"server": true, "http.request.method": "POST", "name": "POST /chat"}
		gateway   = request.With("name", "POST /v1/chat/completions")
	)
	type spans = []testSpan
	for name, c := range map[string]struct {
		requests []spans // sent ten seconds apart
		want     string
	}{
		"a title does not move the answer": {
			[]spans{{{"s/1", 0, 900, turn}, {"s/2<1", 0, 900, plainCall}, {"s/3", 1000, 3000, call}}}, "user@0 bot@0.9"},
		"a failed title does not fail the turn": {
			[]spans{{{"s/1", 0, 900, turn}, {"s/2<1", 0, 900, plainCall}, {"s/3", 1000, 3000, call.With("error", "timeout")}}}, "user@0 bot@0.9"},
		"a title does not answer a failed turn": {
			[]spans{{{"s/1", 0, 900, agent.With(id, "c", "error", "timeout")}, {"s/3", 1000, 3000, call}}}, "user@0"},
		"a title in a later request": {
			[]spans{{{"s/1", 0, 900, turn}}, {{"s/2", 1000, 3000, turn.With("name", "title", "trace", "b")}}}, "user@0 bot@0.9"},
		"a title that starts first": {
			[]spans{{{"s/1", 0, 5000, call}, {"s/2", 100, 2000, agent.With(id, "c")}}}, "user@0 bot@2"},
		"a title, tags and suggestions one after another": {
			[]spans{{{"s/1", 0, 900, call}, {"s/2", 1000, 3000, call}, {"s/3", 3500, 6000, call}, {"s/4", 9000, 9500, call}}},
			"user@0 bot@0.9 user@9 bot@9.5"},
		"a title at another endpoint": {
			[]spans{{{"h/1", 0, 900, request}, {"s/2<1", 0, 900, call}, {"h/3", 1000, 2000, request.With("name", "POST /title")}, {"s/4<3", 1000, 2000, call}}},
			"user@0 bot@0.9"},
		"an input check before the streamed answer": {
			[]spans{{{"s/1", 0, 500, call}, {"s/2", 600, 3000, call.With("answer began", 100)}}}, "user@0 bot@3"},
		"an input check that gets no history": {
			[]spans{{
				{"s/1", 0, 500, call.With(input, prompt("user"))},
				{"s/2", 5000, 5500, call.With(input, prompt("user"))}, {"s/3", 5600, 6000, call.With(input, prompt("user assistant user"))},
			}}, "user@0 bot@0.5 user@5 bot@6"},
		"a script sends numbered turns without a pause": {
			[]spans{{{"s/1", 0, 100, turn.With("name", "turn 1")}, {"s/2", 110, 200, turn.With("name", "turn 2")}}},
			"user@0 bot@0.1 user@0.11 bot@0.2"},
		"a script sends requests without a pause": {
			[]spans{{{"h/1", 0, 100, request}, {"s/2<1", 0, 100, call}, {"h/3", 110, 200, request}, {"s/4<3", 110, 200, call}}},
			"user@0 bot@0.1 user@0.11 bot@0.2"},
		"a script extends the history without a pause": {
			[]spans{{{"s/1", 0, 100, call.With(input, prompt("user"))}, {"s/2", 110, 200, call.With(input, prompt("user assistant user"))}}},
			"user@0 bot@0.1 user@0.11 bot@0.2"},
		"a retry answers the turn": {
			[]spans{{{"s/1", 0, 900, call.With("error", "timeout")}}, {{"s/2", 1400, 9000, call}}}, "user@0 bot@9"},
		"a script sends turns with random IDs in their names": {
			[]spans{{{"s/1", 0, 100, turn.With("name", "Crew_9f3a-bead.kickoff")}, {"s/2", 110, 200, turn.With("name", "Crew_c07e-41d2.kickoff")}}},
			"user@0 bot@0.1 user@0.11 bot@0.2"},
		"a script sends turns after a title that arrived first": {
			[]spans{{{"s/1", 0, 100, call}}, {{"s/2", 0, 900, agent.With(id, "c")}}, {{"s/3", 1000, 1900, agent.With(id, "c")}}},
			"user@0 bot@0.1 user@1 bot@1.9"},
		"two users write at the same time": {
			[]spans{{{"s/1", 0, 900, call.With("user.id", "ann")}}, {{"s/2", 500, 1500, call.With("user.id", "bob")}}},
			"user@0 bot@0.9 user@0.5 bot@1.5"},
		"work that ended before a failed turn does not answer it": {
			[]spans{{{"s/1", 1000, 1900, call.With("error", "timeout")}}, {{"s/2", 0, 500, agent.With(id, "c")}}}, "user@1"},
		"a call in another trace does not change a voice turn": {
			[]spans{
				{{"livekit-agents/1", 0, 900, attrMap{"name": "user_turn", id: "c"}}},
				{{"s/2", 1000, 1900, call.With("trace", "b", input, prompt("user"))}},
			}, "user@0.9"},

		"a tool result with the role of a user": {
			[]spans{{
				{"s/1", 0, 900, toolUse.With(input, prompt("user"))}, {"s/2", 1000, 1900, call.With(input, prompt("user assistant user"))},
			}}, "user@0 bot@1.9"},
		"a slow tool's result with the role of a user": {
			[]spans{{{"s/1", 0, 900, toolUse.With(flatRole(0), "user")}, {"s/2", 5000, 5900, call.With(
				flatRole(0), "user", flatRole(1), "assistant", flatRole(2), "user", "llm.input_messages.2.message.tool_call_id", "t")}}},
			"user@0 bot@5.9"},
		"a search result follows each user message": {
			[]spans{{
				{"s/1", 0, 900, call.With(input, prompt("user tool"))}, {"s/2", 9000, 9900, call.With(input, prompt("user tool assistant user tool"))},
			}}, "user@0 bot@0.9 user@9 bot@9.9"},
		"a tool result does not continue a later turn": {
			[]spans{{{"s/1", 9000, 9900, turn}}, {{"s/2", 0, 900, call.With(input, prompt("user assistant tool"))}}},
			"user@9 bot@9.9 user@0 bot@0.9"},
		"a retry does not repeat a tool without a span": {
			[]spans{{
				{"s/1", 0, 900, call.With(requests, "search")}, {"s/2", 1000, 1500, call.With(input, searched, "error", "timeout")},
				{"s/3", 2000, 2900, call.With(input, searched)},
			}}, "user@0 tool@1 bot@2.9"},
		"a slow tool between two calls": {
			[]spans{{{"s/1", 0, 900, toolUse}}, {{"s/2", 9000, 9900, call}}}, "user@0 bot@9.9"},
		"the call after a slow tool fails": {
			[]spans{{{"s/1", 0, 900, toolUse}}, {{"s/2", 9000, 9900, call.With("error", "timeout")}}}, "user@0"},
		"a tool result continues a turn without a finish reason": {
			[]spans{{{"s/1", 0, 900, call}, {"s/2", 4000, 4900, call.With(input, prompt("user assistant tool"))}}}, "user@0 bot@4.9"},
		"a tool request as structured output": {
			[]spans{
				{{"s/1", 0, 900, call.With(requests, "reply", input, prompt("user"))}},
				{{"s/2", 9000, 9900, call.With(requests, "reply", input, prompt("user"))}},
			}, "user@0 bot@0.9 user@9 bot@9.9"},
		"each request ends with a tool request": {
			[]spans{{{"h/1", 0, 900, request}, {"s/2<1", 0, 900, toolUse}}, {{"h/3", 9000, 9900, request}, {"s/4<3", 9000, 9900, toolUse}}},
			"user@0 bot@0.9 user@9 bot@9.9"},
		"a tool without a span": {
			[]spans{{{"s/1", 0, 900, call.With(requests, "search")}, {"s/2", 2000, 2900, call}}}, "user@0 tool@2 bot@2.9"},
		"a tool with a span counts once": {
			[]spans{{{"s/1", 0, 900, call.With(requests, "search")}, {"s/2", 900, 1900, tool.With("trace", "b")}, {"s/3", 2000, 2900, call}}},
			"user@0 tool@1.9 bot@2.9"},
		"calls through a gateway in one trace": {
			[]spans{{
				{"h/1<a", 0, 900, gateway}, {"s/2<1", 0, 900, call}, {"h/3<b", 4000, 4900, gateway}, {"s/4<3", 4000, 4900, call},
				{"h/5<c", 7000, 7900, gateway.With("trace", "b")}, {"s/6<5", 7000, 7900, call.With("trace", "b")},
			}}, "user@0 bot@0.9 user@7 bot@7.9"},
		"calls through a gateway without a common trace": {
			[]spans{
				{{"h/1", 0, 900, gateway}, {"s/2<1", 0, 900, toolUse}},
				{{"h/3", 9000, 9900, gateway.With("trace", "b")}, {"s/4<3", 9000, 9900, call.With("trace", "b")}},
			}, "user@0 bot@9.9"},

		"only the calls of an agent name the conversation": {
			[]spans{{{"s/1", 0, 6000, agent}, {"s/2<1", 100, 900, call}, {"s/3<1", 900, 5000, tool}, {"s/4<1", 5000, 5900, call}}},
			"user@0 tool@5 bot@6"},
		"an agent that covers several messages is not a turn": {
			[]spans{{{"s/1", 0, 6000, agent}, {"s/2<1", 100, 900, call}, {"s/4<1", 5000, 5900, call}}}, "user@0.1 bot@0.9 user@5 bot@5.9"},
		"a session with its total tokens is not a turn": {
			[]spans{{{"s/1", 0, 6000, attrMap{"gen_ai.request.model": "m", "input_tokens": 9}}, {"s/2<1", 100, 900, call}, {"s/4<1", 5000, 5900, call}}},
			"user@0.1 bot@0.9 user@5 bot@5.9"},
		"a worker keeps the context of an old request": {
			[]spans{{{"h/1", 0, 60, request}}, {{"s/2<1", 5000, 5900, call}, {"s/3<1", 9000, 9900, call}}}, "user@5 bot@5.9 user@9 bot@9.9"},
		"a worker keeps the context of another conversation's turn": {
			[]spans{{{"h/1", 0, 60, request.With(id, "c")}}, {{"s/2<1", 5000, 5900, call.With(id, "d")}}}, "user@0 bot@0.06 user(d)@5 bot@5.9"},
		"a worker's job has no conversation ID of its own": {
			[]spans{{{"h/1", 0, 60, request.With(id, "c")}}, {{"s/2<1", 5000, 5900, attrMap{}}, {"s/3<2", 5000, 5900, call.With(id, "d")}}},
			"user@0 bot@0.06 user(d)@5 bot@5.9"},
		"a background task outlasts its request": {
			[]spans{{{"h/1", 0, 60, request}, {"s/2<1", 50, 6000, attrMap{}}, {"s/3<2", 100, 900, call}, {"s/4<2", 5000, 5900, call}}},
			"user@0.1 bot@5.9"},
		"a WebSocket whose turns have spans": {
			[]spans{{{"h/1", 0, 9000, request.With("http.status_code", 101, id, "c")}, {"s/2<1", 1000, 2000, turn}, {"s/3<1", 5000, 6000, turn}}},
			"user@1 bot@2 user@5 bot@6"},

		"a browser's session on a plain request": {
			[]spans{{{"h/1", 0, 60, request.With("session.id", "v")}, {"db/2<1", 10, 20, attrMap{"session.id": "v"}}}}, ""},
		"a browser's session on a search request": {
			[]spans{{{"h/1", 0, 60, request.With("session.id", "v")}, {"s/2<1", 10, 20, attrMap{"gen_ai.operation.name": "embeddings"}}}}, ""},
		"a session on a request with an LLM call": {
			[]spans{{{"h/1", 0, 900, request.With("session.id", "v")}, {"s/2<1", 100, 800, plainCall}}}, "user(v)@0 bot@0.9"},
		"a session on a request that replies in the background": {
			[]spans{
				{{"h/1", 0, 60, request.With("session.id", "v")}},
				{{"s/2<1", 100, 900, plainCall}, {"s/3<1", 950, 1000, handover}, {"s/4<1", 1000, 7000, plainCall}},
			}, "user(v)@0.1 handover@0.95 tool@1 bot@7"},
		"a late call does not turn a browser's session into a chat": {
			[]spans{{{"h/1", 0, 900, request.With("session.id", "v")}, {"s/2<1", 100, 800, call}}, {{"s/3<1", 900, 7000, plainCall}}},
			"user@0.1 bot@0.8"},
		"a conversation within a browser's session": {
			[]spans{{{"h/1", 0, 900, request.With("session.id", "v")}, {"s/2<1", 50, 850, attrMap{"session.id": "v"}}, {"s/3<2", 100, 800, call}}},
			"user@0.1 bot@0.8"},
		"a request that loads a conversation":     {[]spans{{{"h/1", 0, 60, request.With("conversation_id", "c")}}}, ""},
		"a session on the application's own span": {[]spans{{{"s/1", 0, 900, attrMap{"session.id": "v"}}}}, "user(v)@0 bot@0.9"},

		"a handover beside the turn": {
			[]spans{{{"s/1", 0, 900, attrMap{}}, {"s/2<1", 0, 900, turn}, {"s/3<1", 100, 200, handover}}}, "user@0 handover@0.1 tool@0.2 bot@0.9"},
		"a handover in another trace of the conversation": {
			[]spans{{{"s/1", 0, 900, turn}}, {{"s/2", 100, 200, handover.With(id, "c", "trace", "b")}}}, "user@0 bot@0.9 handover@0.1 tool@0.2"},
		"a handover that arrives before its turn": {
			[]spans{{{"s/2", 100, 200, handover}}, {{"s/1", 0, 9000, turn}}}, "tool@0.2 user@0 handover@0.1 bot@9"},
		"a handover beside a turn whose title arrived first": {
			[]spans{{{"s/1", 0, 100, call.With("trace", "b")}}, {{"s/2", 0, 900, agent.With(id, "c")}, {"s/3", 200, 300, handover}}},
			"user@0 bot@0.1 handover@0.2 tool@0.3"},
		"a handover that arrives between a title and its turn": {
			[]spans{{{"s/1", 0, 100, call.With("trace", "b")}}, {{"s/3", 200, 300, handover}}, {{"s/2", 0, 900, agent.With(id, "c")}}},
			"user@0 bot@0.1 tool@0.3 handover@0.2"},
		"a handover of another conversation": {
			[]spans{{{"s/1", 0, 900, turn}, {"s/2", 100, 200, handover.With(id, "d")}}}, "user@0 tool@0.2 bot@0.9"},
		"a handover only as the model's request": {
			[]spans{{{"s/1", 0, 900, call.With(requests, "transfer_to_human")}}}, "user@0 handover@0.9 bot@0.9"},
		"a handover as a request and as a span": {
			[]spans{{{"s/1", 0, 900, turn}, {"s/2<1", 0, 300, plainCall.With(requests, "transfer_to_human")}, {"s/3<1", 400, 500, handover}}},
			"user@0 handover@0.4 tool@0.5 bot@0.9"},

		"an exception passes through the application's own span": {
			[]spans{{{"app/1", 0, 900, turn}, {"app/2<1", 0, 100, attrMap{}}, {"ai/3<1", 100, 800, plainCall.With("error", "timeout")}}}, "user@0"},
		"the application's own span reports success": {
			[]spans{{{"app/1", 0, 900, turn.With("went well", true)}, {"ai/3<1", 100, 800, plainCall.With("error", "timeout")}}}, "user@0 bot@0.9"},
	} {
		t.Run(name, func(t *testing.T) {
			var sent []recorded
			for _, request := range c.requests {
				sent = append(sent, sentAfter(10*time.Second, request...))
			}
			require.Equal(t, c.want, outline(t, 3*time.Minute+turns.GracePeriod, sent...))
		})
	}
}

// The span of a worker that started before the receiver never arrives.
func TestCallsForSeveralUsersDoNotWaitForTheirParent(t *testing.T) {
	call := attrMap{"gen_ai.operation.name": "chat", "session.id": "c", "user.id": "ann"}

	got := outline(t, turns.GracePeriod, sentAfter(0, testSpan{"s/2<1", 0, 900, call}),
		sentAfter(time.Second, testSpan{"s/3<1", 1000, 1900, call.With("session.id", "d", "user.id", "bob")}))

	require.Equal(t, "user@0 bot@0.9 user(d)@1 bot@1.9", got)
}

func TestTurnSummaries(t *testing.T) {
	call := func(id string, at uint64, roles string) testSpan {
		return testSpan{"s/" + id + "<1", at, at + 500, attrMap{"gen_ai.operation.name": "chat", "gen_ai.input.messages": prompt(roles)}}
	}
	socket := attrMap{"server": true, "http.status_code": 101, "gen_ai.conversation.id": "c", "enduser.id": "u"}
	stray := testSpan{"s/9", 0, 100, attrMap{"trace": "b", "gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "talk_to_human"}}
	c := turns.NewAssembler()
	c.Add(repack(t, (&pipeline{}).spans(shop, testSpan{"h/1", 0, 9000, socket}, stray,
		call("2", 0, "user"), call("3", 3000, "user assistant user"), call("4", 6000, "user assistant user assistant user"))), span.Path{}, 0)

	completed := c.Complete(int64(turns.GracePeriod), turns.HandoverToolMatcher(turns.HandoverTools))

	require.Equal(t, []turns.Summary{{
		Service: "shop", Conversation: "c", ConversationAttribute: "gen_ai.conversation.id", User: "u", UserAttribute: "enduser.id",
		Asked: true, Answered: true, Calls: 3, Connection: true, SeveralMessages: true,
	}}, completed.Turns())
	for _, s := range completed.Steps {
		require.Equal(t, span.ToolOf(s) == "talk_to_human", s.IsStrayHandover())
	}
}

func TestBackgroundReplyHasTheUserOfItsRequest(t *testing.T) {
	request := attrMap{"server": true, "http.request.method": "POST", "session.id": "v", "user.id": "ann"}
	c := turns.NewAssembler()
	c.Add(repack(t, (&pipeline{}).spans(shop, testSpan{"h/1", 0, 60, request})), span.Path{}, 0)
	require.Empty(t, c.Complete(int64(turns.GracePeriod), turns.HandoverToolMatcher(nil)).Turns())

	c.Add(repack(t, (&pipeline{}).spans(shop, testSpan{"s/2<1", 100, 7000, attrMap{"gen_ai.operation.name": "chat"}})), span.Path{}, 0)

	require.Equal(t, []turns.Summary{{
		Service: "shop", Conversation: "v", ConversationAttribute: "session.id", User: "ann", UserAttribute: "user.id",
		Asked: true, Answered: true, Calls: 1,
	}}, c.Complete(int64(2*turns.GracePeriod), turns.HandoverToolMatcher(nil)).Turns())
}

// BenchmarkDeepTurn reports the time per span of a turn whose spans are all nested in each other.
// The time must not grow with the size of the turn.
func BenchmarkDeepTurn(b *testing.B) {
	for _, size := range []int{2000, 20_000} {
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			chain := []testSpan{{"s/0", 0, 1, attrMap{"gen_ai.conversation.id": "c"}}}
			for i := 1; i < size; i++ {
				chain = append(chain, testSpan{fmt.Sprintf("s/%d<%d", i, i-1), 0, 1, attrMap{}})
			}
			spans := (&pipeline{}).spans(shop, chain...)
			for b.Loop() {
				c := turns.NewAssembler()
				c.Add(spans, span.Path{}, 0)
				c.Complete(int64(turns.GracePeriod), turns.HandoverToolMatcher(nil))
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*size), "ns/span")
		})
	}
}

// Pipecat's span for the typed messages of a chat ends only when the user leaves.
func TestTypedChatCountsAfterItsCallsStoppedWaiting(t *testing.T) {
	call := attrMap{"gen_ai.operation.name": "chat", "gen_ai.input.messages": prompt("user")}

	got := outline(t, turns.GracePeriod, sentAfter(0, testSpan{"pipecat/2<1", 1000, 1900, call}),
		sentAfter(2*turns.ParentTimeout, testSpan{"pipecat/1", 0, 9000, attrMap{"turn.number": 1, "conversation.id": "c"}}))

	require.Equal(t, "user@0 bot@9", got)
}
