package traces

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

// These synthetic traces test how spans are assembled into turns, in situations that the
// recordings of real frameworks do not contain.
func TestTurnsProduceGoldenEvents(t *testing.T) {
	agent := func(chat string, more attrMap) attrMap {
		more["gen_ai.operation.name"], more["gen_ai.agent.name"], more["gen_ai.conversation.id"] = "invoke_agent", "clerk", chat
		return more
	}
	call := attrMap{"gen_ai.operation.name": "chat", "gen_ai.request.model": "gpt-5"}
	tool := attrMap{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "search", "error": "timeout"}
	vote := func(span string, more attrMap) testSpan {
		more["gen_ai.evaluation.name"] = "user_feedback"
		return testSpan{"shop/" + span, 500, 600, more}
	}
	thumbs := func(value int) attrMap {
		return attrMap{"gen_ai.evaluation.score.value": value, "gen_ai.evaluation.score.max": 1}
	}
	stars := func(value int) attrMap {
		return attrMap{"gen_ai.evaluation.score.value": value, "gen_ai.evaluation.score.min": 1, "gen_ai.evaluation.score.max": 5}
	}
	got := map[string][]string{}
	for _, c := range []struct {
		name     string
		requests [][]testSpan
	}{
		{"a tool failed, and the model answered all the same, as its SDK reports", [][]testSpan{{{"agents/1", 0, 100, agent("c", attrMap{})}, {"agents/2<1", 10, 20, tool}, {"openai/3<1", 30, 90, call}}}},
		{"a tool failed, and nothing came after it", [][]testSpan{{{"agents/1", 0, 100, agent("c", attrMap{})}, {"openai/3<1", 10, 20, call}, {"agents/2<1", 30, 90, tool}}}},
		{"the answer was there when a title failed", [][]testSpan{{{"agents/1", 0, 100, agent("c", attrMap{})}, {"agents/2<1", 10, 50, attrMap{}}, {"openai/3<1", 60, 90, attrMap{"name": "generate_title", "gen_ai.operation.name": "chat", "gen_ai.request.model": "gpt-5", "error": "timeout"}}}}},
		{"an agent failed in a request that went well", [][]testSpan{{
			{"http/1", 0, 100, attrMap{"server": true, "http.request.method": "POST", "gen_ai.conversation.id": "c"}},
			{"http/2<1", 1, 99, attrMap{}}, {"agents/3<2", 10, 90, attrMap{"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": "clerk", "error": "timeout"}}, {"http/4<1", 98, 99, attrMap{}},
		}}},
		{"the user of another conversation in the trace", [][]testSpan{{{"agents/1", 0, 100, agent("c", attrMap{"user.id": "u"})}, {"agents/2", 200, 300, agent("d", attrMap{})}}}},
		{"calls in a request", [][]testSpan{{
			{"otelhttp/1", 0, 900, attrMap{"server": true, "http.request.method": "GET", "http.response.status_code": 200}},
			{"agents/2<1", 0, 100, agent("c", attrMap{})}, {"agents/3<1", 200, 300, agent("c", attrMap{})},
		}}},
		{"turns in a WebSocket, as Go's server reports it", [][]testSpan{{
			{"otelhttp/1", 0, 900, attrMap{"server": true, "http.request.method": "GET", "http.response.status_code": 101}},
			{"agents/2<1", 0, 100, agent("c", attrMap{})}, {"agents/3<1", 200, 300, agent("c", attrMap{})},
		}}},
		{"an agent in another process answers long before", [][]testSpan{
			{{"agents/5<4", 20, 30, agent("c", attrMap{"remote": true})}},
			{{"agents/1", 0, 100, agent("c", attrMap{})}, {"agents/4<1", 10, 40, attrMap{}}},
		}},
		{"a vote on the span of the turn", [][]testSpan{{{"agents/1", 0, 100, agent("c", attrMap{"event": attrMap{"gen_ai.evaluation.name": "user_feedback", "gen_ai.evaluation.score.value": 1}})}}}},
		{"user feedback and an automated evaluation on one span", [][]testSpan{{{"agents/1", 0, 100, agent("c", attrMap{
			"event":        attrMap{"gen_ai.evaluation.name": "user_feedback", "gen_ai.evaluation.score.value": 1},
			"second event": attrMap{"gen_ai.evaluation.name": "tone", "gen_ai.evaluation.score.value": 0.5},
		})}}}},
		{"user, language and channel on different spans", [][]testSpan{{
			{"http/1", 0, 100, attrMap{"server": true, "http.request.method": "POST", "enduser.id": "u-1"}}, {"agents/2<1", 10, 90, agent("c", attrMap{"bot.channel": "kiosk"})}, {"openai/3<2", 20, 80, attrMap{"bot.language": "de"}},
		}}},
		{"an agent and a call for the title, in one request", [][]testSpan{{
			{"http/1", 0, 100, attrMap{"server": true, "http.request.method": "POST"}}, {"agents/2<1", 10, 90, agent("c", attrMap{})}, {"openai/3<1", 5, 30, attrMap{"gen_ai.operation.name": "chat", "gen_ai.request.model": "nano", "gen_ai.conversation.id": "c"}},
		}}},
		{"two conversations in one request", [][]testSpan{{
			{"http/1", 0, 100, attrMap{"server": true, "http.request.method": "POST"}}, {"agents/2<1", 10, 40, agent("c", attrMap{})}, {"agents/3<1", 50, 90, agent("d", attrMap{})},
		}}},
		{"steps whose parent span never arrives", [][]testSpan{{
			{"agents/1<9", 0, 100, agent("c", attrMap{})}, {"openai/2<9", 500, 1500, call}, {"agents/3<9", 2000, 2100, agent("c", attrMap{})}, {"agents/4<9", 2200, 2300, agent("d", attrMap{})}, {"agents/5<9", 5000, 5100, agent("c", attrMap{})}, {"agents/6<8", 5200, 5300, agent("c", attrMap{})},
		}}},
		{"a request is answered by its agent, whatever comes after", [][]testSpan{{
			{"http/1", 0, 100, attrMap{"server": true, "http.method": "POST", "gen_ai.conversation.id": "c"}}, {"agents/2<1", 10, 40, agent("c", attrMap{})}, {"agents/3<1", 50, 90, attrMap{"gen_ai.operation.name": "chat", "gen_ai.request.model": "m", "error": "timeout"}},
		}}},
		{"a request is answered by its model, whatever the tool did", [][]testSpan{{
			{"http/1", 0, 100, attrMap{"server": true, "method": "POST", "gen_ai.conversation.id": "c"}}, {"agents/2<1", 10, 40, call}, {"agents/3<1", 50, 90, tool},
		}}},
		{"a request is answered by the last agent", [][]testSpan{{
			{"http/1", 0, 100, attrMap{"server": true, "method": "POST", "gen_ai.conversation.id": "c"}}, {"agents/2<1", 10, 40, agent("c", attrMap{})}, {"agents/3<1", 50, 90, agent("c", attrMap{"error": "timeout"})},
		}}},
		{"the user writes again before the answer", [][]testSpan{{{"agents/1", 0, 100, agent("c", attrMap{})}, {"agents/2", 50, 120, agent("c", attrMap{})}}}},
		{"spans that arrive after their turn was counted", [][]testSpan{{{"agents/1", 0, 100, agent("c", attrMap{"user.id": "u"})}}, {{"openai/2<1", 10, 90, call}, {"agents/3<1", 20, 30, tool}}}},
		{"neither searches nor evaluations are questions", [][]testSpan{{
			{"a/1", 0, 10, attrMap{"gen_ai.operation.name": "embeddings", "gen_ai.request.model": "small", "gen_ai.conversation.id": "c"}}, {"a/2", 20, 30, attrMap{"gen_ai.tool.type": "function", "gen_ai.tool.name": "x", "gen_ai.conversation.id": "c"}},
			{"a/3", 40, 50, attrMap{"gen_ai.conversation.id": "c", "gen_ai.evaluation.name": "tone", "gen_ai.evaluation.score.value": 1}},
		}}},
		{"a queue between the bot and its agent", [][]testSpan{{{"agents/2<1", 0, 100, agent("c", attrMap{"consumer": true})}}, {{"agents/4<3", 200, 300, agent("c", attrMap{"consumer": true})}}}},
		{"two handover requests in a turn with differently spelled tools", [][]testSpan{{
			{"agents/1", 0, 100, agent("c", attrMap{})}, {"agents/2<1", 10, 20, attrMap{"gen_ai.tool.type": "function", "gen_ai.tool.name": "transferToHuman"}}, {"agents/3<1", 30, 40, attrMap{"gen_ai.tool.type": "function", "gen_ai.tool.name": "Talk to human"}},
		}}},
		{"error from which the agent recovered", [][]testSpan{{{"agents/1", 0, 100, agent("c", attrMap{"went well": true})}, {"agents/2<1", 10, 90, tool}}}},
		{"LiveKit", [][]testSpan{{
			{"livekit-agents/2<1", 0, 2000, attrMap{"name": "user_turn"}}, {"livekit-agents/3<1", 2000, 6000, attrMap{"name": "agent_turn", "lk.e2e_latency": 1.25}},
			{"livekit-agents/1", 0, 9000, attrMap{"name": "session", "gen_ai.conversation.id": "room", "lk.participant_identity": "caller"}},
		}}},
		{"Pipecat", [][]testSpan{{{"pipecat/1", 0, 9000, attrMap{"name": "turn", "turn.number": 1, "conversation.id": "call", "turn.user_bot_latency_seconds": 0.75}}}}},
		{"thumbs and stars for one answer", [][]testSpan{{{"agents/1", 0, 100, agent("c", attrMap{"user.id": "u"})}}, {
			vote("2<1", thumbs(1)), vote("3<1", thumbs(0)), vote("4<1", stars(4)), vote("5<1", attrMap{"gen_ai.evaluation.score.label": "thumbs_down"}),
			vote("6<1", attrMap{"gen_ai.evaluation.score.value": 3, "gen_ai.evaluation.score.min": 1, "gen_ai.evaluation.score.max": 10}), vote("7<1", attrMap{"gen_ai.evaluation.score.label": "perhaps"}),
		}}},
		{"votes that name the answer by a link", [][]testSpan{
			{{"agents/1", 0, 100, agent("c", attrMap{"trace": "a"})}, {"agents/1", 200, 300, agent("c", attrMap{"trace": "b"})}},
			{vote("2", attrMap{"trace": "v", "about": "a/1", "gen_ai.evaluation.score.value": 1}), vote("3", attrMap{"trace": "v", "about": "b/1", "gen_ai.evaluation.score.value": 0}), vote("4", attrMap{"trace": "v", "about": "x/1", "gen_ai.evaluation.score.value": 0})},
		}},
		{"a vote for a request with two conversations", [][]testSpan{
			{{"http/1", 0, 100, attrMap{"server": true, "http.request.method": "POST"}}, {"agents/2<1", 10, 40, agent("c", attrMap{})}, {"agents/3<1", 50, 90, agent("d", attrMap{})}},
			{vote("4", attrMap{"trace": "v", "about": "/1", "gen_ai.evaluation.score.value": 1})},
		}},
		{"votes of Logfire, and of annotators", [][]testSpan{{{"agents/1", 0, 100, agent("c", attrMap{"metadata": `{"user_id": "u"}`})}}, {
			{"logfire.feedback/2<1", 500, 600, attrMap{"logfire.feedback.name": "rating", "rating": 4, "gen_ai.evaluation.score.min": 1, "gen_ai.evaluation.score.max": 5}}, {"logfire.feedback/3<1", 500, 600, attrMap{"logfire.feedback.name": "thumb", "thumb": "bad"}}, {"logfire.feedback/4<1", 500, 600, attrMap{"logfire.feedback.name": "thumb"}},
			{"shop/5<1", 500, 600, attrMap{"annotation.name": "quality", "annotation.annotator_kind": "HUMAN", "annotation.score": 0}}, {"shop/6<1", 500, 600, attrMap{"annotation.name": "quality", "annotation.annotator_kind": "LLM", "annotation.score": 0}},
		}}},
		{"a vote before its answer", [][]testSpan{{vote("2", attrMap{"trace": "v", "about": "a/1", "gen_ai.evaluation.score.value": 1})}, {{"agents/1", 0, 100, agent("c", attrMap{"trace": "a"})}}}},
		{"LangGraph asks the user by an exception", [][]testSpan{{{"agents/1", 0, 100, agent("c", attrMap{})}, {"agents/2<1", 10, 90, attrMap{"error": "langgraph.errors.GraphInterrupt"}}}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			var sent []recorded
			for _, reports := range c.requests {
				sent = append(sent, recorded{60, packedPath, span.Pack((&pipeline{}).spans(attrMap{"service.name": "shop"}, reports...))})
			}
			_, got[c.name] = replayWithEvents(t, sent, 2*turns.GracePeriod+turns.ParentTimeout)
		})
	}
	requireEvents(t, "testdata/turns.txtar", got)
}

// If a user message has the same timestamp as the previous reply, the reply and its feedback must
// be emitted first.
func TestSimultaneousEventsAreOrderedByTurn(t *testing.T) {
	agent := attrMap{"gen_ai.operation.name": "invoke_agent", "gen_ai.conversation.id": "c", "event": attrMap{"gen_ai.evaluation.name": "user_feedback", "gen_ai.evaluation.score.value": 1}}
	c := turns.NewAssembler()
	c.Add((&pipeline{}).spans(attrMap{"service.name": "shop"}, testSpan{"agents/2", 100, 200, agent}, testSpan{"agents/1", 0, 100, agent}), span.Path{}, int64(spantest.StartSecond))
	var kinds []event.Kind
	translator := Translator{Emit: func(_ *Step, e *event.Event, _ []byte) { kinds = append(kinds, e.Kind) }}
	translator.TranslateCompleted(c.Complete(int64(2*spantest.StartSecond*1e9), turns.HandoverToolMatcher(nil)), &Memory{})
	require.Equal(t, []event.Kind{event.MessageUser, event.MessageBot, event.FeedbackGiven, event.MessageUser, event.MessageBot, event.FeedbackGiven}, kinds)
}

// An agent run that outlasts ParentTimeout must still count as a single turn.
func TestLongAgentRunIsOneTurn(t *testing.T) {
	step := func(id string, from, to uint64, operation string) testSpan {
		return testSpan{"agents/" + id + "<01234567", from, to, attrMap{"gen_ai.operation.name": operation, "gen_ai.request.model": "gpt-5", "gen_ai.tool.name": "search", "gen_ai.conversation.id": "c"}}
	}
	request := func(after float64, reports ...testSpan) recorded {
		return recorded{after, packedPath, span.Pack((&pipeline{}).spans(attrMap{"service.name": "shop"}, reports...))}
	}
	got := replay(t, []recorded{
		request(1, step("1", 0, 900, "chat"), step("2", 900, 1800, "execute_tool"), step("3", 1800, 2700, "chat")),
		request(1000, step("4", 2700, 1_000_000, "execute_tool"), step("5", 1_000_000, 1_000_900, "chat"), testSpan{"agents/01234567", 0, 1_001_000, attrMap{"gen_ai.conversation.id": "c"}}),
	}, 2*turns.GracePeriod)
	require.InDelta(t, 1, got[`bot_messages_total{sender="user"}`], 0)
	require.InDelta(t, 1, got[`bot_messages_total{sender="bot"}`], 0)
}

// If one span covers a whole session and other spans keep arriving, the turns inside it wait for at
// most MaxParentWait.
func TestTurnsInLongSessionAreCountedBeforeItEnds(t *testing.T) {
	var sent []recorded
	for i := range uint64(60) {
		turn := testSpan{fmt.Sprintf("agents/%02d<01234567", i), i * 60_000, i*60_000 + 900, attrMap{"gen_ai.operation.name": "invoke_agent", "gen_ai.conversation.id": "c"}}
		sent = append(sent, recorded{60, packedPath, span.Pack((&pipeline{}).spans(attrMap{"service.name": "shop"}, turn))})
	}
	require.InDelta(t, 30, replay(t, sent, 0)[`bot_messages_total{sender="bot"}`], 0)
	session := testSpan{"agents/01234567", 0, 3_600_000, attrMap{}}
	sent = append(sent, recorded{60, packedPath, span.Pack((&pipeline{}).spans(attrMap{"service.name": "shop"}, session))})
	require.InDelta(t, 60, replay(t, sent, 2*turns.GracePeriod)[`bot_messages_total{sender="bot"}`], 0)
}

// Feedback is matched to its reply for one day. After that, it is counted as an evaluation.
func TestLateFeedbackBecomesAnEvaluation(t *testing.T) {
	vote := func(after time.Duration, id string, more attrMap) recorded {
		more["gen_ai.evaluation.name"], more["gen_ai.evaluation.score.value"] = "user_feedback", 1
		return recorded{after.Seconds(), packedPath, span.Pack((&pipeline{}).spans(shop, testSpan{"shop/" + id, 500, 600, more}))}
	}
	turn := testSpan{"agents/1", 0, 100, attrMap{"server": true, "http.request.method": "POST", "gen_ai.conversation.id": "c"}}
	_, lines := replayWithEvents(t, []recorded{
		{0, packedPath, span.Pack((&pipeline{}).spans(shop, turn, testSpan{"agents/2<1", 10, 90, attrMap{"gen_ai.operation.name": "chat", "gen_ai.request.model": "m"}}))},
		vote(turns.LateSpanWindow-time.Minute, "3<1", attrMap{}), vote(2*turns.LateSpanWindow, "4<1", attrMap{}), vote(20*time.Hour, "5", attrMap{"trace": "v", "about": "/1"}), vote(5*time.Hour, "6", attrMap{"trace": "w"}), vote(time.Hour, "7", attrMap{"trace": "x", "about": "/1"}),
	}, 2*turns.ParentTimeout)
	require.Equal(t, []string{
		"08:00:00.000 message.user chat=c user=c id=2020/31/user",
		"08:00:00.090 llm.called chat=c duration=0.08 model=m provider=unknown id=2020/32",
		"08:00:00.100 message.bot chat=c message=2020/31 id=2020/31/bot",
		"08:00:00.600 feedback.given chat=c message=2020/31 rating=positive user=c id=2020/33/vote",
		"08:00:00.600 feedback.given chat=c message=2020/31 rating=positive user=c id=2020/34/vote",
		"08:00:00.600 feedback.given chat=c message=2020/31 rating=positive user=c id=7620/35/vote",
		"08:00:00.600 evaluation.given evaluator=user_feedback score=1 id=7720/36/evaluation/0",
		"08:00:00.600 evaluation.given evaluator=user_feedback score=1 id=7820/37/evaluation/0",
	}, lines)
}

func TestEverySpanWithoutAnIDIsRejected(t *testing.T) {
	call := chats.With("gen_ai.conversation.id", "c")
	spans := (&pipeline{}).spans(shop, testSpan{"sdk/", 0, 1, call}, testSpan{"sdk/", 1, 2, call})
	c, rejected := turns.NewAssembler(), 0
	c.Add(spans, span.Path{}, 0)

	translator := Translator{Reject: func(*Step, *event.Reject, string) { rejected++ }}
	translator.TranslateCompleted(c.Complete(int64(turns.GracePeriod), turns.HandoverToolMatcher(nil)), &Memory{})

	require.Equal(t, 2, rejected)
}

// A turn uses the channel that its spans name. The default is "voice" for voice agents and "web"
// otherwise.
func TestTurnChannelDefaults(t *testing.T) {
	for _, c := range []struct {
		named string
		voice bool
		want  string
	}{{"", false, "web"}, {"", true, "voice"}, {"kiosk", false, "kiosk"}, {"phone", true, "phone"}} {
		attrs := attrMap{"gen_ai.conversation.id": "c", "bot.channel": c.named}
		if c.voice {
			attrs["name"] = "agent_turn"
		}
		events := chatEvents((&pipeline{}).spans(shop, testSpan{"app/1", 0, 9, attrs}))
		require.Contains(t, events[0], `"channel":"`+c.want+`"`)
	}
}

// The user decides the partition of an event, and the bot decides under which service the diagnostics count it.
func TestDeferredAnswerKeepsItsUserAndBot(t *testing.T) {
	call := chats.With("session.id", "c", "user.id", "u", "llm.finish_reason", "tool_calls")
	c := turns.NewAssembler()
	c.Add((&pipeline{}).spans(shop, testSpan{"sdk/1", 0, 9, call}), span.Path{}, 0)
	var got []string
	translator := Translator{Emit: func(s *Step, e *event.Event, _ []byte) { got = append(got, e.Kind.String()+" "+s.Bot()+" "+s.User()) }}
	for at, more := c.NextDeadline(); more; at, more = c.NextDeadline() {
		translator.TranslateCompleted(c.Complete(at, turns.HandoverToolMatcher(nil)), &Memory{})
	}
	require.Equal(t, []string{"message.user shop u", "llm.called shop u", "message.bot shop u"}, got)
}
