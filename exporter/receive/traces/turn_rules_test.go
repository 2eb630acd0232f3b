package traces

import (
	"cmp"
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

// fieldOutline lists the type of each event that has the given field, with the first word of its value.
func fieldOutline(t *testing.T, field string, after time.Duration, requests ...recorded) string {
	t.Helper()
	_, lines := replayWithEvents(t, requests, after)
	var parts []string
	for _, line := range lines {
		words := strings.Fields(line)
		for _, word := range words {
			value, found := strings.CutPrefix(word, field+"=")
			if found {
				parts = append(parts, words[1]+"="+value)
			}
		}
	}
	return strings.Join(parts, " ")
}

// turnRule is a rule for assembling turns. At least one of its cases fails without the rule, and the
// other cases show its limits.
type turnRule struct {
	// name is the function or constant that implements the rule. If a function has several rules, a
	// label follows after a colon.
	name string
	// neededBy names the software whose recording in ../testdata/chats produces different or later
	// events if the rule, or one of its conditions, is switched off.
	neededBy string
	cases    turnCases
}

// noRecording marks a rule that no recording needs. Software that was never recorded may depend on
// the rule, so removing it can still change users' numbers.
const noRecording = "no recording"

type turnCases map[string]turnCase

// turnCase is a series of OTLP requests with the events that they must produce.
type turnCase struct {
	requests [][]testSpan
	gap      time.Duration // time between the requests; ten seconds by default
	wait     time.Duration // time after the last request; by default, enough for a tool to time out, but not a missing parent
	field    string        // if set, want is the fieldOutline of this field instead of the outline
	want     string
}

// run replays the requests in simulated time, and describes the events in the format of want.
func (c turnCase) run(t *testing.T) string {
	t.Helper()
	gap := cmp.Or(c.gap, 10*time.Second)
	wait := cmp.Or(c.wait, 3*time.Minute+5*time.Second)
	var sent []recorded
	for _, request := range c.requests {
		sent = append(sent, sentAfter(gap, request...))
	}
	if c.field != "" {
		return fieldOutline(t, c.field, wait, sent...)
	}
	return outline(t, wait, sent...)
}

func TestTurnRules(t *testing.T) {
	const (
		input, finish, id = "gen_ai.input.messages", "llm.finish_reason", "gen_ai.conversation.id"
		requests          = "llm.output_messages.0.message.tool_calls.0.tool_call.function.name"
		searched          = `[{"role":"user"},{"role":"assistant","parts":[{"type":"tool_call","name":"search"}]},{"role":"tool"}]`
		transferred       = `[{"role":"user"},{"role":"assistant","parts":[{"type":"tool_call","name":"transfer_to_human"}]},{"role":"tool"}]`
		identity          = "lk.participant_identity"
		gracePeriod       = 5 * time.Second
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

		plain         = attrMap{}
		namedAgent    = agent.With(id, "c")
		firstMessage  = call.With(input, prompt("user"))
		secondMessage = call.With(input, prompt("user assistant user"))
		toolResult    = call.With(input, prompt("user assistant tool"))
		socketMessage = attrMap{"asgi.event.type": "websocket.send"}

		speech       = attrMap{id: "c", "name": "user_turn"}
		voiceReply   = attrMap{id: "c", "name": "agent_turn"}
		replyToInput = voiceReply.With("lk.user_input", "Hello")
		voiceTurn    = attrMap{id: "c", "turn.number": 1}
	)
	type spans = []testSpan
	rules := []turnRule{
		// Which turn a span belongs to.
		{name: "enclosingTurn", neededBy: "Haystack, LibreChat, Pydantic AI", cases: turnCases{
			"a nested agent has its own conversation ID": {
				requests: []spans{{{"s/1", 0, 900, turn}, {"s/2<1", 100, 800, agent.With(id, "d")}}},
				want:     "user@0 bot@0.9",
			},
		}},
		{name: "enclosingTurn:worker", neededBy: noRecording, cases: turnCases{
			"a worker keeps the context of another conversation's turn": {
				requests: []spans{{{"h/1", 0, 60, request.With(id, "c")}}, {{"s/2<1", 5000, 5900, call.With(id, "d")}}},
				want:     "user@0 bot@0.06 user(d)@5 bot@5.9",
			},
			"a worker's job has no conversation ID of its own": {
				requests: []spans{{{"h/1", 0, 60, request.With(id, "c")}}, {{"s/2<1", 5000, 5900, attrMap{}}, {"s/3<2", 5000, 5900, call.With(id, "d")}}},
				want:     "user@0 bot@0.06 user(d)@5 bot@5.9",
			},
			"a worker answers the next message of the conversation": {
				requests: []spans{
					{{"h/1", 0, 900, request.With(id, "c")}, {"s/2<1", 0, 900, firstMessage}},
					{{"s/3<1", 5000, 5900, secondMessage}},
				},
				want: "user@0 bot@0.9 user@5 bot@5.9",
			},
		}},
		{name: "continuedTurn", neededBy: noRecording, cases: turnCases{
			"two agents in a row under a lost parent": {
				requests: []spans{{{"s/2<1", 0, 900, namedAgent}, {"s/3<1", 1000, 1900, namedAgent}}},
				wait:     time.Hour,
				want:     "user@0 bot@1.9",
			},
			"a pause under a lost parent": {
				requests: []spans{{{"s/2<1", 0, 900, namedAgent}, {"s/3<1", 1900, 2900, namedAgent}}},
				wait:     time.Hour,
				want:     "user@0 bot@0.9 user@1.9 bot@2.9",
			},
			"two conversations under a lost parent": {
				requests: []spans{{{"s/2<1", 0, 900, namedAgent}, {"s/3<1", 1000, 1900, agent.With(id, "d")}}},
				wait:     time.Hour,
				want:     "user@0 bot@0.9 user(d)@1 bot@1.9",
			},
		}},
		{name: "adoptConversation:agent", neededBy: "AutoGen", cases: turnCases{
			"only the calls of an agent name the conversation": {
				requests: []spans{{{"s/1", 0, 6000, agent}, {"s/2<1", 100, 900, call}, {"s/3<1", 900, 5000, tool}, {"s/4<1", 5000, 5900, call}}},
				want:     "user@0 tool@5 bot@6",
			},
			"an agent pauses without a new message": {
				requests: []spans{{{"s/1", 0, 6000, agent}, {"s/2<1", 100, 900, firstMessage}, {"s/3<1", 5000, 5900, firstMessage}}},
				want:     "user@0 bot@6",
			},
		}},
		{name: "adoptConversation:call", neededBy: "Chainlit", cases: turnCases{
			"only the inner span of a call names the conversation": {
				requests: []spans{{{"a/1", 0, 1000, plainCall}, {"b/2<1", 100, 900, call}}},
				want:     "user@0 bot@1",
			},
		}},
		{name: "adoptConversation:toolLoop", neededBy: "Haystack", cases: turnCases{
			"a tool loop fills a plain span": {
				requests: []spans{{
					{"s/1", 0, 2000, plain},
					{"s/2<1", 100, 900, toolUse},
					{"s/3<1", 900, 1000, tool},
					{"s/4<1", 1000, 1900, call},
				}},
				want: "user@0 tool@1 bot@2",
			},
			"a plain span outlasts its tool loop": {
				requests: []spans{{
					{"s/1", 0, 9000, plain},
					{"s/2<1", 100, 900, toolUse},
					{"s/3<1", 900, 1000, tool},
					{"s/4<1", 1000, 1900, call},
				}},
				want: "user@0.1 tool@1 bot@1.9",
			},
		}},
		{name: "adoptConversation:server", neededBy: "Open WebUI with LiteLLM", cases: turnCases{
			"a server span does not take the ID of its calls": {
				requests: []spans{{{"s/1", 0, 1000, agent.With("server", true)}, {"s/2<1", 100, 900, call}}},
				want:     "user@0.1 bot@0.9",
			},
		}},
		{name: "adoptRequestIDs", neededBy: noRecording, cases: turnCases{
			"a session on a request that replies in the background": {
				requests: []spans{
					{{"h/1", 0, 60, request.With("session.id", "v")}},
					{{"s/2<1", 100, 900, plainCall}, {"s/3<1", 950, 1000, handover}, {"s/4<1", 1000, 7000, plainCall}},
				},
				want: "user(v)@0.1 handover@0.95 tool@1 bot@7",
			},
			"a late call does not turn a browser's session into a chat": {
				requests: []spans{{{"h/1", 0, 900, request.With("session.id", "v")}, {"s/2<1", 100, 800, call}}, {{"s/3<1", 900, 7000, plainCall}}},
				want:     "user@0.1 bot@0.8",
			},
			"a background reply has the user of its request": {
				requests: []spans{{{"h/1", 0, 60, request.With("session.id", "v", "user.id", "ann")}}, {{"s/2<1", 100, 7000, plainCall}}},
				field:    "user",
				want:     "message.user=ann",
			},
		}},
		{name: "canStartTurn:conversationID", neededBy: "LangGraph with LangSmith, Pydantic AI and many others", cases: turnCases{
			"an agent without a conversation ID": {
				requests: []spans{{{"s/1", 0, 900, agent}}},
				want:     "",
			},
		}},
		{name: "canStartTurn:kind", neededBy: noRecording, cases: turnCases{
			"a lone tool call": {
				requests: []spans{{{"s/1", 0, 900, tool.With(id, "c")}}},
				want:     "tool@0.9",
			},
			"a lone embeddings call": {
				requests: []spans{{{"s/1", 0, 900, call.With("gen_ai.operation.name", "embeddings")}}},
				want:     "",
			},
			"a lone evaluation": {
				requests: []spans{{{"s/1", 0, 900, attrMap{id: "c", "gen_ai.evaluation.name": "tone", "gen_ai.evaluation.score.value": 1}}}},
				want:     "",
			},
		}},
		{name: "hasIncidentalID", neededBy: noRecording, cases: turnCases{
			"a browser's session on a plain request": {
				requests: []spans{{{"h/1", 0, 60, request.With("session.id", "v")}, {"db/2<1", 10, 20, attrMap{"session.id": "v"}}}},
				want:     "",
			},
			"a browser's session on a search request": {
				requests: []spans{{{"h/1", 0, 60, request.With("session.id", "v")}, {"s/2<1", 10, 20, attrMap{"gen_ai.operation.name": "embeddings"}}}},
				want:     "",
			},
			"a session on a request with an LLM call": {
				requests: []spans{{{"h/1", 0, 900, request.With("session.id", "v")}, {"s/2<1", 100, 800, plainCall}}},
				want:     "user(v)@0 bot@0.9",
			},
			"a conversation within a browser's session": {
				requests: []spans{{{"h/1", 0, 900, request.With("session.id", "v")}, {"s/2<1", 50, 850, attrMap{"session.id": "v"}}, {"s/3<2", 100, 800, call}}},
				want:     "user@0.1 bot@0.8",
			},
			"a request that loads a conversation": {
				requests: []spans{{{"h/1", 0, 60, request.With("conversation_id", "c")}}},
				want:     "",
			},
			"a session on a queue consumer": {
				requests: []spans{{{"s/1", 0, 60, attrMap{"consumer": true, "session.id": "v"}}}},
				want:     "",
			},
			"a session on a span of an automatic instrumentation": {
				requests: []spans{{{"instrumentation-fetch/1", 0, 60, attrMap{"session.id": "v"}}}},
				want:     "",
			},
		}},
		{name: "hasIncidentalID:ownSpan", neededBy: "Parlant", cases: turnCases{
			"a session on the application's own span": {
				requests: []spans{{{"s/1", 0, 900, attrMap{"session.id": "v"}}}},
				want:     "user(v)@0 bot@0.9",
			},
		}},
		{name: "FollowsConvention", neededBy: noRecording, cases: turnCases{
			"a session on a chain without LLM calls": {
				requests: []spans{{{"instrumentation/1", 0, 900, attrMap{"openinference.span.kind": "CHAIN", "session.id": "v"}}}},
				want:     "user(v)@0 bot@0.9",
			},
		}},
		{name: "turnBeside", neededBy: noRecording, cases: turnCases{
			"a handover in another trace of the conversation": {
				requests: []spans{{{"s/1", 0, 900, turn}}, {{"s/2", 100, 200, handover.With(id, "c", "trace", "b")}}},
				want:     "user@0 bot@0.9 handover@0.1 tool@0.2",
			},
		}},
		{name: "fitOf", neededBy: noRecording, cases: turnCases{
			"a handover of another conversation": {
				requests: []spans{{{"s/1", 0, 900, turn}, {"s/2", 100, 200, handover.With(id, "d")}}},
				want:     "user@0 tool@0.2 bot@0.9",
			},
			"a handover with a browser's session": {
				requests: []spans{{{"s/1", 0, 900, turn}, {"s/2", 100, 200, handover.With("session.id", "v")}}},
				want:     "user@0 handover@0.1 tool@0.2 bot@0.9",
			},
			"an LLM call during the turn": {
				requests: []spans{{{"s/1", 0, 900, turn}, {"s/2", 100, 200, plainCall.With(requests, "transfer_to_human")}}},
				want:     "user@0 handover@0.2 bot@0.9",
			},
			"a handover directly after the turn": {
				requests: []spans{{{"s/1", 0, 900, turn}, {"s/2", 1000, 1100, handover}}},
				want:     "user@0 bot@0.9 handover@1 tool@1.1",
			},
			"a handover long after a tool request": {
				requests: []spans{{{"s/1", 0, 900, toolUse}, {"s/2", 5000, 5100, handover}}},
				want:     "user@0 bot@0.9 handover@5 tool@5.1",
			},
			"two conversations wait for different tools": {
				requests: []spans{{
					{"s/1", 0, 900, call.With(requests, "search")},
					{"s/2", 100, 950, call.With(id, "d", requests, "order")},
					{"s/3", 1000, 1100, tool},
				}},
				field: "chat",
				wait:  gracePeriod,
				want:  "message.user=c message.user=d llm.called=c llm.called=d tool.called=c",
			},
		}},
		{name: "sameTurn:request", neededBy: "OpenAI SDK", cases: turnCases{
			"two agents in one request": {
				requests: []spans{{{"h/1", 0, 6000, request}, {"s/2<1", 100, 900, namedAgent}, {"s/3<1", 5000, 5900, namedAgent}}},
				want:     "user@0.1 bot@5.9",
			},
		}},
		{name: "sameTurn:twoInstrumentations", neededBy: "LangGraph with two instrumentations", cases: turnCases{
			"two traces report the same turn": {
				requests: []spans{{{"a/1", 0, 900, turn}, {"b/2", 100, 1000, turn.With("trace", "b")}}},
				want:     "user@0 bot@1",
			},
		}},
		{name: "findTurn", neededBy: noRecording, cases: turnCases{
			"an agent in another process arrives before the turn around it": {
				requests: []spans{
					{{"s/3<2", 100, 900, namedAgent.With("remote", true)}},
					{{"s/1", 0, 9000, namedAgent}, {"s/2<1", 50, 950, plain}},
				},
				want: "user@0.1 bot@0.9",
			},
		}},

		// Tool loops and retries. The branches of isContinuedBy overlap, so recordings need the function but no single branch.
		{name: "isContinuedBy", neededBy: "Chainlit, Gradio, Open WebUI with LiteLLM", cases: turnCases{
			"a slow tool between two calls": {
				requests: []spans{{{"s/1", 0, 900, toolUse}}, {{"s/2", 9000, 9900, call}}},
				want:     "user@0 bot@9.9",
			},
		}},
		{name: "isContinuedBy:order", neededBy: noRecording, cases: turnCases{
			"a tool result does not continue a later turn": {
				requests: []spans{{{"s/1", 9000, 9900, turn}}, {{"s/2", 0, 900, call.With(input, prompt("user assistant tool"))}}},
				want:     "user@9 bot@9.9 user@0 bot@0.9",
			},
			"a call does not continue a turn that another turn has followed": {
				requests: []spans{{{"s/1", 0, 900, toolUse}, {"s/2", 5000, 5900, turn}, {"s/3", 9000, 9900, call}}},
				want:     "user@0 bot@0.9 user@5 bot@5.9 user@9 bot@9.9",
			},
		}},
		{name: "isContinuedBy:spanAroundCall", neededBy: noRecording, cases: turnCases{
			"a second run starts with a tool result at once": {
				requests: []spans{{{"s/1", 0, 900, turn}, {"s/2", 1000, 1900, turn}, {"s/3<2", 1000, 1900, toolResult}}},
				want:     "user@0 bot@1.9",
			},
			"a second run starts with a tool result after a pause": {
				requests: []spans{{{"s/1", 0, 900, turn}, {"s/2", 5000, 5900, turn}, {"s/3<2", 5000, 5900, toolResult}}},
				want:     "user@0 bot@0.9 user@5 bot@5.9",
			},
		}},
		{name: "isContinuedBy:toolResult", neededBy: "Anthropic's API (no recording; see commit de04ebbe)", cases: turnCases{
			"a tool result continues a turn without a finish reason": {
				requests: []spans{{{"s/1", 0, 900, call}, {"s/2", 4000, 4900, call.With(input, prompt("user assistant tool"))}}},
				want:     "user@0 bot@4.9",
			},
			"a slow tool's result with the role of a user": {
				requests: []spans{{{"s/1", 0, 900, toolUse.With(flatRole(0), "user")}, {"s/2", 5000, 5900, call.With(
					flatRole(0), "user", flatRole(1), "assistant", flatRole(2), "user", "llm.input_messages.2.message.tool_call_id", "t")}}},
				want: "user@0 bot@5.9",
			},
			"a search result follows each user message": {
				requests: []spans{{
					{"s/1", 0, 900, call.With(input, prompt("user tool"))}, {"s/2", 9000, 9900, call.With(input, prompt("user tool assistant user tool"))},
				}},
				want: "user@0 bot@0.9 user@9 bot@9.9",
			},
		}},
		{name: "isContinuedBy:longerHistory", neededBy: noRecording, cases: turnCases{
			"a tool result with the role of a user": {
				requests: []spans{{
					{"s/1", 0, 900, toolUse.With(input, prompt("user"))}, {"s/2", 1000, 1900, call.With(input, prompt("user assistant user"))},
				}},
				want: "user@0 bot@1.9",
			},
			"a new message interrupts a call that requests a tool": {
				requests: []spans{{{"s/1", 0, 900, firstMessage.With(finish, "tool_calls")}, {"s/2", 500, 1900, secondMessage}}},
				want:     "user@0 user@0.5 bot@0.9 bot@1.9",
			},
		}},
		{name: "isContinuedBy:fastTool", neededBy: noRecording, cases: turnCases{
			"the client runs a tool and sends another request at once": {
				requests: []spans{{
					{"h/1", 0, 900, request},
					{"s/2<1", 0, 900, toolUse},
					{"h/3", 1000, 1900, request},
					{"s/4<3", 1000, 1900, call},
				}},
				want: "user@0 bot@1.9",
			},
		}},
		{name: "isContinuedBy:newRequest", neededBy: noRecording, cases: turnCases{
			"each request ends with a tool request": {
				requests: []spans{{{"h/1", 0, 900, request}, {"s/2<1", 0, 900, toolUse}}, {{"h/3", 9000, 9900, request}, {"s/4<3", 9000, 9900, toolUse}}},
				want:     "user@0 bot@0.9 user@9 bot@9.9",
			},
		}},
		{name: "isContinuedBy:slowTool", neededBy: noRecording, cases: turnCases{
			"a call just before the tool timeout": {
				requests: []spans{{{"s/1", 0, 1000, toolUse}, {"s/2", 180_000, 182_000, call}}},
				want:     "user@0 bot@182",
			},
			"a call at the tool timeout": {
				requests: []spans{{{"s/1", 0, 1000, toolUse}, {"s/2", 181_000, 182_000, call}}},
				want:     "user@0 bot@1 user@181 bot@182",
			},
			"a tool request as structured output": {
				requests: []spans{
					{{"s/1", 0, 900, call.With(requests, "reply", input, prompt("user"))}},
					{{"s/2", 9000, 9900, call.With(requests, "reply", input, prompt("user"))}},
				},
				want: "user@0 bot@0.9 user@9 bot@9.9",
			},
		}},
		{name: "isContinuedBy:retry", neededBy: noRecording, cases: turnCases{
			"a retry answers the turn": {
				requests: []spans{{{"s/1", 0, 900, call.With("error", "timeout")}}, {{"s/2", 1400, 9000, call}}},
				want:     "user@0 bot@9",
			},
		}},
		{name: "observe", neededBy: noRecording, cases: turnCases{
			"a tool's running time is no pause": {
				requests: []spans{{
					{"s/1", 0, 900, firstMessage.With(finish, "tool_calls")},
					{"s/2", 900, 5000, tool},
					{"s/3", 5100, 5900, secondMessage},
				}},
				want: "user@0 tool@5 bot@5.9",
			},
			"a usage record does not end a tool loop": {
				requests: []spans{{
					{"s/1", 0, 900, toolUse},
					{"s/2", 900, 901, attrMap{id: "c", "gen_ai.request.model": "m", "input_tokens": 9}},
					{"s/3", 5000, 5900, call},
				}},
				want: "user@0 bot@5.9",
			},
			"a parallel call requests a tool": {
				requests: []spans{{{"s/1", 0, 2000, call}, {"s/2", 100, 900, toolUse}, {"s/3", 5000, 5900, call}}},
				want:     "user@0 bot@5.9",
			},
			"a request for final_answer is no tool call": {
				requests: []spans{{{"s/1", 0, 900, call.With(requests, "final_answer")}, {"s/2", 1000, 1900, call}}},
				want:     "user@0 bot@1.9",
			},
		}},
		{name: "toolsBefore", neededBy: "Chainlit, Gradio, Mirascope, Pipecat", cases: turnCases{
			"a tool without a span": {
				requests: []spans{{{"s/1", 0, 900, call.With(requests, "search")}, {"s/2", 2000, 2900, call}}},
				want:     "user@0 tool@2 bot@2.9",
			},
			"a retry does not repeat a tool without a span": {
				requests: []spans{{
					{"s/1", 0, 900, call.With(requests, "search")}, {"s/2", 1000, 1500, call.With(input, searched, "error", "timeout")},
					{"s/3", 2000, 2900, call.With(input, searched)},
				}},
				want: "user@0 tool@1 bot@2.9",
			},
			"only the next call's input names the tool": {
				requests: []spans{{{"s/1", 0, 900, call}, {"s/2", 1000, 1900, call.With(input, searched)}}},
				want:     "user@0 tool@1 bot@1.9",
			},
			"the model gets no result of a requested tool": {
				requests: []spans{{{"s/1", 0, 900, call.With(requests, "classify")}, {"s/2", 1000, 1900, firstMessage}}},
				want:     "user@0 bot@1.9",
			},
		}},
		{name: "IsToolExecution", neededBy: "AG2, AutoGen, Haystack, LiveKit, MLflow, Vercel AI SDK (own-span-javascript.json)", cases: turnCases{
			"a tool with a span counts once": {
				requests: []spans{{{"s/1", 0, 900, call.With(requests, "search")}, {"s/2", 900, 1900, tool.With("trace", "b")}, {"s/3", 2000, 2900, call}}},
				want:     "user@0 tool@1.9 bot@2.9",
			},
			"a retrieval does not hide a tool without a span": {
				requests: []spans{{
					{"s/1", 0, 100, attrMap{"gen_ai.operation.name": "retrieval"}},
					{"s/2", 200, 900, call.With(requests, "search")},
					{"s/3", 2000, 2900, call},
				}},
				want: "tool@0.1 user@0.2 tool@2 bot@2.9",
			},
		}},
		{name: "awaitsTool", neededBy: noRecording, cases: turnCases{
			"the HTTP request has ended": {
				requests: []spans{{{"h/1", 0, 900, request}, {"s/2<1", 0, 900, toolUse}}},
				wait:     gracePeriod,
				want:     "user@0 bot@0.9",
			},
			"the user has written again": {
				requests: []spans{{{"s/1", 0, 900, toolUse}, {"s/2", 5000, 5900, turn}}},
				wait:     gracePeriod,
				want:     "user@0 bot@0.9 user@5 bot@5.9",
			},
			"the tool is a handover": {
				requests: []spans{{{"s/1", 0, 900, toolUse}, {"s/2", 1000, 1100, handover}}},
				wait:     gracePeriod,
				want:     "user@0 bot@0.9 handover@1 tool@1.1",
			},
		}},
		{name: "deferAnswer", neededBy: "Open WebUI with LiteLLM", cases: turnCases{
			"the call after a slow tool fails": {
				requests: []spans{{{"s/1", 0, 900, toolUse}}, {{"s/2", 9000, 9900, call.With("error", "timeout")}}},
				want:     "user@0",
			},
		}},
		{name: "releaseAnswers", neededBy: noRecording, cases: turnCases{
			"no call follows a tool request": {
				requests: []spans{{{"s/1", 0, 900, toolUse}}},
				want:     "user@0 bot@0.9",
			},
		}},

		// Other work around a turn, such as generating a title.
		{name: "isAccompaniedBy:otherSignature", neededBy: "LibreChat", cases: turnCases{
			"a title in a later request": {
				requests: []spans{{{"s/1", 0, 900, turn}}, {{"s/2", 1000, 3000, turn.With("name", "title", "trace", "b")}}},
				want:     "user@0 bot@0.9",
			},
			"a title at another endpoint": {
				requests: []spans{{{"h/1", 0, 900, request}, {"s/2<1", 0, 900, call}, {"h/3", 1000, 2000, request.With("name", "POST /title")}, {"s/4<3", 1000, 2000, call}}},
				want:     "user@0 bot@0.9",
			},
		}},
		{name: "isAccompaniedBy:sameSignature", neededBy: "Open WebUI with LiteLLM", cases: turnCases{
			"a title, tags and suggestions one after another": {
				requests: []spans{{{"s/1", 0, 900, call}, {"s/2", 1000, 3000, call}, {"s/3", 3500, 6000, call}, {"s/4", 9000, 9500, call}}},
				want:     "user@0 bot@0.9 user@9 bot@9.5",
			},
			"two users write at the same time": {
				requests: []spans{{{"s/1", 0, 900, call.With("user.id", "ann")}}, {{"s/2", 500, 1500, call.With("user.id", "bob")}}},
				want:     "user@0 bot@0.9 user@0.5 bot@1.5",
			},
		}},
		{name: "isAccompaniedBy:repeatedTurn", neededBy: "Pydantic AI in a queue worker (batch.json)", cases: turnCases{
			"a script sends numbered turns without a pause": {
				requests: []spans{{{"s/1", 0, 100, turn.With("name", "turn 1")}, {"s/2", 110, 200, turn.With("name", "turn 2")}}},
				want:     "user@0 bot@0.1 user@0.11 bot@0.2",
			},
			"a script sends turns with random IDs in their names": {
				requests: []spans{{{"s/1", 0, 100, turn.With("name", "Crew_9f3a-bead.kickoff")}, {"s/2", 110, 200, turn.With("name", "Crew_c07e-41d2.kickoff")}}},
				want:     "user@0 bot@0.1 user@0.11 bot@0.2",
			},
		}},
		{name: "maxGatewayPause", neededBy: "Open WebUI with LiteLLM", cases: turnCases{
			"calls through a gateway in one trace": {
				requests: []spans{{
					{"h/1<a", 0, 900, gateway}, {"s/2<1", 0, 900, call}, {"h/3<b", 4000, 4900, gateway}, {"s/4<3", 4000, 4900, call},
					{"h/5<c", 7000, 7900, gateway.With("trace", "b")}, {"s/6<5", 7000, 7900, call.With("trace", "b")},
				}},
				want: "user@0 bot@0.9 user@7 bot@7.9",
			},
		}},
		{name: "precedesMessageIn", neededBy: noRecording, cases: turnCases{
			"a script extends the history without a pause": {
				requests: []spans{{{"s/1", 0, 100, call.With(input, prompt("user"))}, {"s/2", 110, 200, call.With(input, prompt("user assistant user"))}}},
				want:     "user@0 bot@0.1 user@0.11 bot@0.2",
			},
			"an input check that gets no history": {
				requests: []spans{{
					{"s/1", 0, 500, call.With(input, prompt("user"))},
					{"s/2", 5000, 5500, call.With(input, prompt("user"))}, {"s/3", 5600, 6000, call.With(input, prompt("user assistant user"))},
				}},
				want: "user@0 bot@0.5 user@5 bot@6",
			},
		}},
		{name: "accompany", neededBy: "LibreChat, Open WebUI with LiteLLM", cases: turnCases{
			"a title does not move the answer": {
				requests: []spans{{{"s/1", 0, 900, turn}, {"s/2<1", 0, 900, plainCall}, {"s/3", 1000, 3000, call}}},
				want:     "user@0 bot@0.9",
			},
			"a failed title does not fail the turn": {
				requests: []spans{{{"s/1", 0, 900, turn}, {"s/2<1", 0, 900, plainCall}, {"s/3", 1000, 3000, call.With("error", "timeout")}}},
				want:     "user@0 bot@0.9",
			},
			"a title does not answer a failed turn": {
				requests: []spans{{{"s/1", 0, 900, agent.With(id, "c", "error", "timeout")}, {"s/3", 1000, 3000, call}}},
				want:     "user@0",
			},
			"a script sends turns after a title that arrived first": {
				requests: []spans{{{"s/1", 0, 100, call}}, {{"s/2", 0, 900, agent.With(id, "c")}}, {{"s/3", 1000, 1900, agent.With(id, "c")}}},
				want:     "user@0 bot@0.1 user@1 bot@1.9",
			},
			"a handover beside a turn whose title arrived first": {
				requests: []spans{{{"s/1", 0, 100, call.With("trace", "b")}}, {{"s/2", 0, 900, agent.With(id, "c")}, {"s/3", 200, 300, handover}}},
				want:     "user@0 bot@0.1 handover@0.2 tool@0.3",
			},
			"work that ended before a failed turn does not answer it": {
				requests: []spans{{{"s/1", 1000, 1900, call.With("error", "timeout")}}, {{"s/2", 0, 500, agent.With(id, "c")}}},
				want:     "user@1",
			},
			"a call that arrives with a voice turn does not answer it": {
				requests: []spans{{{"livekit-agents/1", 0, 900, speech}, {"s/2", 1000, 1900, firstMessage.With("trace", "b")}}},
				want:     "user@0.9",
			},
		}},
		{name: "replyRank", neededBy: "Open WebUI with LiteLLM", cases: turnCases{
			"a title that starts first": {
				requests: []spans{{{"s/1", 0, 5000, call}, {"s/2", 100, 2000, agent.With(id, "c")}}},
				want:     "user@0 bot@2",
			},
			"an input check before the streamed answer": {
				requests: []spans{{{"s/1", 0, 500, call}, {"s/2", 600, 3000, call.With("answer began", 100)}}},
				want:     "user@0 bot@3",
			},
			"the agent with tools gives the answer": {
				requests: []spans{{
					{"s/1", 0, 900, namedAgent.With("name", "guard")},
					{"s/2", 1000, 1900, namedAgent},
					{"s/3<2", 1100, 1200, tool},
				}},
				want: "user@0 tool@1.2 bot@1.9",
			},
			"the call with the longer history gives the answer": {
				requests: []spans{{{"s/1", 0, 900, firstMessage.With("gen_ai.request.model", "small")}, {"s/2", 1000, 1900, secondMessage}}},
				want:     "user@0 bot@1.9",
			},
		}},

		// The start, end and outcome of a turn.
		{name: "startTurn", neededBy: noRecording, cases: turnCases{
			"a new message ends the wait for a tool": {
				requests: []spans{{{"s/1", 0, 900, toolUse}}, {{"s/2", 9000, 9900, turn}}},
				wait:     gracePeriod,
				want:     "user@0 bot@0.9 user@9 bot@9.9",
			},
			"a new message ends the wait for a parent": {
				requests: []spans{{{"s/2<1", 0, 900, call}}, {{"s/3<1", 9000, 9900, turn}}},
				gap:      time.Hour,
				wait:     time.Hour,
				want:     "user@0 bot@0.9 user@9 bot@9.9",
			},
			"an older message does not end a tool loop": {
				requests: []spans{{{"s/1", 5000, 5900, toolUse}}, {{"s/2", 0, 900, turn}}, {{"s/3", 9000, 9900, call}}},
				want:     "user@5 user@0 bot@0.9 bot@9.9",
			},
		}},
		{name: "join", neededBy: "Chainlit, Gradio, Open WebUI with LiteLLM, OpenAI SDK, LangGraph with two instrumentations", cases: turnCases{
			"the turn's span arrives while the answer waits for a tool": {
				requests: []spans{{{"s/2<1", 100, 900, toolUse.With("remote", true)}}, {{"s/1", 0, 5000, turn}}},
				want:     "user@0.1 bot@5",
			},
		}},
		{name: "include", neededBy: noRecording, cases: turnCases{
			"a later branch of the trace has the turn's earliest span": {
				requests: []spans{{
					{"h/1", 0, 900, request},
					{"s/2<1", 0, 900, plain},
					{"s/3<2", 500, 900, namedAgent},
					{"s/4<1", 100, 400, namedAgent},
				}},
				want: "user@0.1 bot@0.9",
			},
			"another instrumentation does not extend a voice turn": {
				requests: []spans{{{"livekit-agents/1", 0, 900, voiceReply}, {"s/2", 100, 1900, turn.With("trace", "b")}}},
				want:     "bot@0.9",
			},
		}},
		{name: "isRunning", neededBy: noRecording, cases: turnCases{
			"a call under a lost parent is no answer": {
				requests: []spans{{{"s/2<1", 0, 900, call}}},
				wait:     time.Hour,
				want:     "user@0",
			},
			"a final answer under a lost parent": {
				requests: []spans{{{"s/2<1", 0, 900, call.With(finish, "stop")}}},
				wait:     time.Hour,
				want:     "user@0 bot@0.9",
			},
			"the user writes again under a lost parent": {
				requests: []spans{{{"s/2<1", 0, 900, call}, {"s/3<1", 5000, 5900, call}}},
				wait:     time.Hour,
				want:     "user@0 bot@0.9 user@5",
			},
		}},
		{name: "awaitsParent", neededBy: noRecording, cases: turnCases{
			"a late parent ends the turn": {
				requests: []spans{{{"s/2<1", 0, 900, call}}, {{"s/1", 0, 9000, plain}}},
				gap:      time.Hour,
				want:     "user@0 bot@0.9",
			},
			"a late parent does not answer a failed call": {
				requests: []spans{{{"s/2<1", 0, 900, call.With("error", "timeout")}}, {{"s/1", 0, 9000, plain}}},
				gap:      time.Hour,
				want:     "user@0",
			},
		}},
		{name: "finalize", neededBy: "LangGraph with LangSmith, Pydantic AI and many others", cases: turnCases{
			"an exception passes through the application's own span": {
				requests: []spans{{{"app/1", 0, 900, turn}, {"app/2<1", 0, 100, attrMap{}}, {"ai/3<1", 100, 800, plainCall.With("error", "timeout")}}},
				want:     "user@0",
			},
			"the application's own span reports success": {
				requests: []spans{{{"app/1", 0, 900, turn.With("went well", true)}, {"ai/3<1", 100, 800, plainCall.With("error", "timeout")}}},
				want:     "user@0 bot@0.9",
			},
		}},
		{name: "decidingSpan", neededBy: noRecording, cases: turnCases{
			"a call beside a canceled turn has output": {
				requests: []spans{{
					{"s/1", 0, 900, turn.With("error", "APIUserAbortError")},
					{"s/2", 100, 900, plainCall.With("answer began", 100)},
				}},
				want: "user@0 bot@0.9",
			},
		}},
		{name: "findUser", neededBy: "AutoGen, Chainlit, OpenAI Agents SDK (feedback-events.json), Haystack", cases: turnCases{
			"a span inside the turn names the user": {
				requests: []spans{{{"s/1", 0, 900, turn}, {"s/2<1", 0, 900, attrMap{"user.id": "ann"}}}},
				field:    "user",
				want:     "message.user=ann",
			},
			"a span around the turn names the user": {
				requests: []spans{{{"h/1", 0, 900, request.With("user.id", "ann")}, {"s/2<1", 0, 900, turn}}},
				field:    "user",
				want:     "message.user=ann",
			},
		}},
		{name: "finalize:agent", neededBy: "LangGraph with LangSmith, Pydantic AI and many others", cases: turnCases{
			"the answer names the agent inside the turn": {
				requests: []spans{{{"s/1", 0, 900, turn}, {"s/2<1", 0, 900, agent}}},
				field:    "agent",
				want:     "agent.triggered=agent agent.finished=agent message.bot=clerk/clerk",
			},
		}},

		// The contents of a span.
		{name: "survey:tool", neededBy: "Haystack", cases: turnCases{
			"a call within a tool has its own conversation ID": {
				requests: []spans{{
					{"s/1", 0, 2000, agent},
					{"s/2<1", 100, 900, call},
					{"s/3<1", 900, 1900, tool},
					{"s/4<3", 1000, 1800, call.With(id, "d")},
				}},
				want: "user@0 tool@1.9 bot@2",
			},
		}},
		{name: "survey:call", neededBy: noRecording, cases: turnCases{
			"a session with its total tokens is not a turn": {
				requests: []spans{{{"s/1", 0, 6000, attrMap{"gen_ai.request.model": "m", "input_tokens": 9}}, {"s/2<1", 100, 900, call}, {"s/4<1", 5000, 5900, call}}},
				want:     "user@0.1 bot@0.9 user@5 bot@5.9",
			},
			"a call pauses before its retry": {
				requests: []spans{{{"a/1", 0, 6000, plainCall}, {"b/2<1", 100, 900, call.With("error", "timeout")}, {"b/3<1", 5000, 5900, call}}},
				want:     "user@0 bot@6",
			},
			"only the inner span of a call has the messages": {
				requests: []spans{{{"a/1", 0, 900, call}, {"a/2", 5000, 5900, call}, {"b/3<2", 5000, 5900, toolResult}}},
				want:     "user@0 bot@5.9",
			},
			"only the outer span of a call has the messages": {
				requests: []spans{{{"a/1", 0, 900, call}, {"a/2", 5000, 5900, toolResult}, {"b/3<2", 5000, 5900, call}}},
				want:     "user@0 bot@5.9",
			},
		}},
		{name: "addNames", neededBy: "LangGraph with LangSmith", cases: turnCases{
			"an agent serves two conversations": {
				requests: []spans{{{"s/1", 0, 2000, agent}, {"s/2<1", 100, 900, call}, {"s/3<1", 1000, 1900, call.With(id, "d")}}},
				want:     "user@0.1 bot@0.9 user(d)@1 bot@1.9",
			},
			"an agent contains the span of a turn": {
				requests: []spans{{{"s/1", 0, 2000, agent}, {"s/2<1", 100, 900, turn}}},
				want:     "user@0.1 bot@0.9",
			},
		}},
		{name: "addWork", neededBy: noRecording, cases: turnCases{
			"an agent that covers several messages is not a turn": {
				requests: []spans{{{"s/1", 0, 6000, agent}, {"s/2<1", 100, 900, call}, {"s/4<1", 5000, 5900, call}}},
				want:     "user@0.1 bot@0.9 user@5 bot@5.9",
			},
			"an agent's history grows after a pause": {
				requests: []spans{{{"s/1", 0, 6000, agent}, {"s/2<1", 100, 900, firstMessage}, {"s/3<1", 5000, 5900, secondMessage}}},
				want:     "user@0.1 bot@0.9 user@5 bot@5.9",
			},
			"an agent waits for a tool without a span": {
				requests: []spans{{{"s/1", 0, 6000, agent}, {"s/2<1", 100, 900, toolUse}, {"s/3<1", 5000, 5900, call}}},
				want:     "user@0 bot@6",
			},
		}},

		// HTTP requests and WebSockets.
		{name: "enclosingRequest", neededBy: "Gradio", cases: turnCases{
			"a worker keeps the context of an old request": {
				requests: []spans{{{"h/1", 0, 60, request}}, {{"s/2<1", 5000, 5900, call}, {"s/3<1", 9000, 9900, call}}},
				want:     "user@5 bot@5.9 user@9 bot@9.9",
			},
			"a background task outlasts its request": {
				requests: []spans{{{"h/1", 0, 60, request}, {"s/2<1", 50, 6000, attrMap{}}, {"s/3<2", 100, 900, call}, {"s/4<2", 5000, 5900, call}}},
				want:     "user@0.1 bot@5.9",
			},
		}},
		{name: "servesApplication", neededBy: noRecording, cases: turnCases{
			"a script sends requests without a pause": {
				requests: []spans{{{"h/1", 0, 100, request}, {"s/2<1", 0, 100, call}, {"h/3", 110, 200, request}, {"s/4<3", 110, 200, call}}},
				want:     "user@0 bot@0.1 user@0.11 bot@0.2",
			},
			"calls through a gateway without a common trace": {
				requests: []spans{
					{{"h/1", 0, 900, gateway}, {"s/2<1", 0, 900, toolUse}},
					{{"h/3", 9000, 9900, gateway.With("trace", "b")}, {"s/4<3", 9000, 9900, call.With("trace", "b")}},
				},
				want: "user@0 bot@9.9",
			},
			"calls through a gateway with an unknown route": {
				requests: []spans{
					{{"h/1<a", 0, 900, request}, {"s/2<1", 0, 900, toolUse}},
					{{"h/3<b", 9000, 9900, request}, {"s/4<3", 9000, 9900, call}},
				},
				want: "user@0 bot@9.9",
			},
		}},
		{name: "IsRequest", neededBy: "Chainlit, Open WebUI with LiteLLM, OpenAI SDK", cases: turnCases{
			"a server span with a method has one turn": {
				requests: []spans{{{"h/1", 0, 6000, request}, {"s/2<1", 0, 900, call}, {"s/3<1", 5000, 5900, call}}},
				want:     "user@0 bot@5.9",
			},
			"a server span without a method has several turns": {
				requests: []spans{{{"h/1", 0, 6000, attrMap{"server": true}}, {"s/2<1", 0, 900, call}, {"s/3<1", 5000, 5900, call}}},
				want:     "user@0 bot@0.9 user@5 bot@5.9",
			},
		}},
		{name: "isConnection", neededBy: noRecording, cases: turnCases{
			"a WebSocket whose turns have spans": {
				requests: []spans{{{"h/1", 0, 9000, request.With("http.status_code", 101, id, "c")}, {"s/2<1", 1000, 2000, turn}, {"s/3<1", 5000, 6000, turn}}},
				want:     "user@1 bot@2 user@5 bot@6",
			},
			"only its messages identify a WebSocket": {
				requests: []spans{{
					{"h/1", 0, 9000, attrMap{"server": true, id: "c"}},
					{"h/2<1", 0, 1000, socketMessage},
					{"s/3<1", 1000, 2000, turn},
				}},
				want: "user@1 bot@2",
			},
		}},
		{name: "IsSocketMessage", neededBy: noRecording, cases: turnCases{
			"a turn does not wait for its WebSocket to close": {
				requests: []spans{{{"s/2<1", 0, 900, turn}}, {{"h/3<1", 900, 910, socketMessage}}},
				want:     "user@0 bot@0.9",
			},
		}},

		// How long a span waits.
		{name: "servesSeveralUsers", neededBy: noRecording, cases: turnCases{
			"calls for two users do not wait for their parent": {
				requests: []spans{{{"s/2<1", 0, 900, call.With("user.id", "ann")}, {"s/3<1", 1000, 1900, call.With(id, "d", "user.id", "bob")}}},
				want:     "user@0 bot@0.9 user(d)@1 bot@1.9",
			},
		}},
		{name: "HasRemoteParent", neededBy: "Open WebUI with LiteLLM", cases: turnCases{
			"a server span does not wait for its parent": {
				requests: []spans{{{"s/2<1", 0, 900, turn.With("server", true)}}},
				want:     "user@0 bot@0.9",
			},
			"a consumer span does not wait for its parent": {
				requests: []spans{{{"s/2<1", 0, 900, turn.With("consumer", true)}}},
				want:     "user@0 bot@0.9",
			},
		}},
		{name: "isFinalRoot:countedParent", neededBy: "Pydantic AI in a queue worker (batch.json), Chainlit, Gradio, LangGraph with OpenInference, OpenAI SDK", cases: turnCases{
			"the parent arrived first": {
				requests: []spans{{{"s/1", 0, 60, plain}}, {{"s/2<1", 100, 900, turn}}},
				want:     "user@0.1 bot@0.9",
			},
		}},
		{name: "isFinalRoot:remoteParent", neededBy: "a bot behind a gateway that reports elsewhere (elsewhere.json)", cases: turnCases{
			"the span's flags say that its parent is remote": {
				requests: []spans{{{"s/2<1", 0, 900, turn.With("remote", true)}}},
				want:     "user@0 bot@0.9",
			},
		}},
		{name: "isFinalRoot:voice", neededBy: "LiveKit, Pipecat", cases: turnCases{
			"a voice turn does not wait for the end of the call": {
				requests: []spans{{{"livekit-agents/2<1", 0, 900, speech}}},
				want:     "user@0.9",
			},
		}},
		{name: "isFinalRoot:langfuseRoot", neededBy: "Langfuse", cases: turnCases{
			"the parent is not exported": {
				requests: []spans{{{"s/2<1", 0, 900, turn.With("langfuse.internal.is_app_root", true)}}},
				want:     "user@0 bot@0.9",
			},
		}},
		{name: "isFinalRoot:langfuseAsRoot", neededBy: "Langflow (no recording; see commit 0c061bfd)", cases: turnCases{
			"the SDK has invented the parent": {
				requests: []spans{{{"s/2<1", 0, 900, turn.With("langfuse.internal.as_root", true)}}},
				want:     "user@0 bot@0.9",
			},
		}},
		{name: "dueAt:gracePeriod", neededBy: "LiveKit, Pipecat", cases: turnCases{
			"a failed call arrives just after its turn": {
				requests: []spans{{{"s/1", 0, 900, turn}}, {{"s/2<1", 0, 900, plainCall.With("error", "timeout")}}},
				gap:      4 * time.Second,
				want:     "user@0",
			},
		}},
		{name: "dueAt:parentTimeout", neededBy: "a bot whose server spans are dropped (orphans.json)", cases: turnCases{
			"an agent stops waiting for its parent": {
				requests: []spans{{{"s/3<2", 0, 900, call}, {"s/2<1", 0, 900, namedAgent}}},
				wait:     10 * time.Minute,
				want:     "user@0 bot@0.9",
			},
		}},
		{name: "dueAt:likelyTurn", neededBy: noRecording, cases: turnCases{
			"a step with a call waits longer for its turn": {
				requests: []spans{{{"s/3<2", 100, 900, call}, {"s/2<1", 100, 900, plain}}, {{"s/1", 0, 9000, turn}}},
				gap:      29 * time.Minute,
				want:     "user@0 bot@9",
			},
		}},
		{name: "dueAt:maxParentWait", neededBy: noRecording, cases: turnCases{
			"new spans do not extend the longest wait": {
				requests: []spans{{{"s/2<1", 0, 900, call.With(finish, "stop")}}, {{"s/3<1", 5000, 5900, plain}}},
				gap:      29 * time.Minute,
				wait:     time.Minute,
				want:     "user@0 bot@0.9",
			},
		}},
		{name: "describeTrace", neededBy: noRecording, cases: turnCases{
			"a voice turn waits only until its trace has a conversation ID": {
				requests: []spans{
					{{"livekit-agents/2<1", 0, 900, attrMap{"name": "user_turn"}}},
					{{"livekit-agents/3<1", 1000, 1900, attrMap{id: "c"}}},
				},
				want: "user@0.9",
			},
		}},

		// Handovers. TestHandoverToolMatcher covers the other rules for tool names.
		{name: "HandoverToolMatcher:prefix", neededBy: "Qwen Code", cases: turnCases{
			"a handover tool of an MCP server": {
				requests: []spans{{{"s/1", 0, 900, turn}, {"s/2<1", 100, 200, handover}}},
				want:     "user@0 handover@0.1 tool@0.2 bot@0.9",
			},
		}},
		{name: "findHandovers:toolSpan", neededBy: "LangGraph with LangSmith, Pydantic AI and many others", cases: turnCases{
			"a handover beside the turn": {
				requests: []spans{{{"s/1", 0, 900, attrMap{}}, {"s/2<1", 0, 900, turn}, {"s/3<1", 100, 200, handover}}},
				want:     "user@0 handover@0.1 tool@0.2 bot@0.9",
			},
			"a handover as a request and as a span": {
				requests: []spans{{{"s/1", 0, 900, turn}, {"s/2<1", 0, 300, plainCall.With(requests, "transfer_to_human")}, {"s/3<1", 400, 500, handover}}},
				want:     "user@0 handover@0.4 tool@0.5 bot@0.9",
			},
		}},
		{name: "findHandovers:toolRequest", neededBy: "Chainlit, Gradio", cases: turnCases{
			"a handover only as the model's request": {
				requests: []spans{{{"s/1", 0, 900, call.With(requests, "transfer_to_human")}}},
				want:     "user@0 handover@0.9 bot@0.9",
			},
		}},
		{name: "findHandovers:toolResult", neededBy: "Pipecat", cases: turnCases{
			"a handover only in the next call's input": {
				requests: []spans{{{"s/1", 0, 900, call}, {"s/2", 1000, 1900, call.With(input, transferred)}}},
				want:     "user@0 tool@1 handover@1 bot@1.9",
			},
		}},
		{name: "turnEncloses", neededBy: noRecording, cases: turnCases{
			"a handover that arrives before its turn": {
				requests: []spans{{{"s/2", 100, 200, handover}}, {{"s/1", 0, 9000, turn}}},
				want:     "tool@0.2 user@0 handover@0.1 bot@9",
			},
			"a handover that arrives between a title and its turn": {
				requests: []spans{{{"s/1", 0, 100, call.With("trace", "b")}}, {{"s/3", 200, 300, handover}}, {{"s/2", 0, 900, agent.With(id, "c")}}},
				want:     "user@0 bot@0.1 tool@0.3 handover@0.2",
			},
			"a handover in another trace arrives before its turn": {
				requests: []spans{{{"s/2", 100, 200, handover.With(id, "c", "trace", "b")}}, {{"s/1", 0, 9000, turn}}},
				want:     "tool@0.2 user@0 handover@0.1 bot@9",
			},
		}},

		// Voice agents.
		{name: "voiceTurnOf", neededBy: "LiveKit, Pipecat", cases: turnCases{
			"the session is not a turn": {
				requests: []spans{{
					{"livekit-agents/1", 0, 9000, attrMap{id: "c"}},
					{"livekit-agents/2<1", 0, 900, speech},
					{"livekit-agents/3<1", 1000, 1900, voiceReply},
				}},
				want: "user@0.9 bot@1.9",
			},
		}},
		{name: "precedesVoiceMessage", neededBy: "Pipecat", cases: turnCases{
			"a longer history within one turn span": {
				requests: []spans{{
					{"pipecat/1", 0, 9000, voiceTurn},
					{"pipecat/2<1", 100, 900, firstMessage},
					{"pipecat/3<1", 1000, 1900, secondMessage},
				}},
				want: "user@0.1 bot@0.9 user@1 bot@1.9",
			},
			"a pause within one turn span": {
				requests: []spans{{
					{"pipecat/1", 0, 9000, voiceTurn},
					{"pipecat/2<1", 100, 900, firstMessage},
					{"pipecat/3<1", 5000, 5900, firstMessage},
				}},
				want: "user@0.1 bot@0.9 user@5 bot@5.9",
			},
		}},
		{name: "finalizeVoice:separateSpans", neededBy: "LiveKit", cases: turnCases{
			"a call in another trace does not change a voice turn": {
				requests: []spans{
					{{"livekit-agents/1", 0, 900, attrMap{"name": "user_turn", id: "c"}}},
					{{"s/2", 1000, 1900, call.With("trace", "b", input, prompt("user"))}},
				},
				want: "user@0.9",
			},
			"a reply to a typed message": {
				requests: []spans{{{"livekit-agents/1", 0, 900, replyToInput}}},
				want:     "user@0 bot@0.9",
			},
			"a reply repeats the user's speech as its input": {
				requests: []spans{{{"livekit-agents/1", 0, 900, speech}, {"livekit-agents/2", 1000, 1900, replyToInput}}},
				want:     "user@0.9 bot@1.9",
			},
			"a reply with a latency answers speech": {
				requests: []spans{{{"livekit-agents/1", 0, 900, replyToInput.With("lk.e2e_latency", 0.5)}}},
				want:     "bot@0.5",
			},
		}},
		{name: "finalizeVoice:singleSpan", neededBy: "Pipecat", cases: turnCases{
			"a fixed greeting": {
				requests: []spans{{{"pipecat/1", 0, 900, voiceTurn}}},
				want:     "bot@0.9",
			},
			"a generated greeting": {
				requests: []spans{{{"pipecat/1", 0, 9000, voiceTurn}, {"pipecat/2<1", 100, 900, call.With(input, prompt("system"))}}},
				want:     "bot@0.9",
			},
			"a first turn whose call was counted earlier is no greeting": {
				requests: []spans{{{"pipecat/2<1", 100, 900, plainCall}}, {{"pipecat/1", 0, 9000, voiceTurn}}},
				gap:      time.Hour,
				want:     "user@0 bot@9",
			},
		}},
		{name: "finalizeVoice:latency", neededBy: "LiveKit, Pipecat", cases: turnCases{
			"the answer is sent when the bot starts to speak": {
				requests: []spans{{{"pipecat/1", 0, 9000, voiceTurn.With("turn.user_bot_latency_seconds", 0.5)}}},
				want:     "user@0 bot@0.5",
			},
		}},
		{name: "noteCaller", neededBy: "LiveKit, Pipecat", cases: turnCases{
			"the AI agent is not the user": {
				requests: []spans{{
					{"livekit-agents/1", 0, 10, attrMap{identity: "clerk", "lk.participant_kind": "PARTICIPANT_KIND_AGENT"}},
					{"livekit-agents/2", 0, 900, speech.With(identity, "ann")},
				}},
				field: "user",
				want:  "message.user=ann",
			},
			"the speaker replaces a participant of an unknown kind": {
				requests: []spans{{
					{"livekit-agents/1", 0, 10, attrMap{identity: "clerk"}},
					{"livekit-agents/2", 0, 900, speech.With(identity, "ann")},
				}},
				field: "user",
				want:  "message.user=ann",
			},
		}},
		{name: "caller", neededBy: "LiveKit, Pipecat", cases: turnCases{
			"a late user ID does not add a second user": {
				requests: []spans{{{"livekit-agents/1", 0, 900, speech}}, {{"livekit-agents/2", 5000, 5900, speech.With("user.id", "ann")}}},
				field:    "user",
				want:     "message.user=c message.user=c",
			},
		}},
	}
	for _, rule := range rules {
		t.Run(rule.name, func(t *testing.T) {
			for name, c := range rule.cases {
				t.Run(name, func(t *testing.T) {
					got := c.run(t)
					require.Equal(t, c.want, got, "the rule is needed by %s", rule.neededBy)
				})
			}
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
		Asked: true, Answered: true, Trace: strings.Repeat("20", 16), Duration: 9 * time.Second, HasCalls: true, Connection: true, SeveralMessages: true,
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
		Asked: true, Answered: true, Trace: strings.Repeat("20", 16), Duration: 6900 * time.Millisecond, HasCalls: true,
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
