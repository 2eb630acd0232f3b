package diagnostics

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

var (
	goodTurn    = turn("c", "u", call)
	toolRequest = testSpan{attributes: call.attributes + " anthropic.message.stop_reason=tool_use"}
	toolTurn    = turn("c", "u", toolRequest, tool("search"), call)
	cannedTurn  = testSpan{attributes: goodTurn.attributes, quick: true}

	outgoingPost = testSpan{attributes: "http.request.method=POST", kind: clientKind}
	lostCall     = withheld(parent(chatCall, outgoingPost))
)

func failing(s testSpan) testSpan {
	s.failed = true
	return s
}

func request(attributes string, children ...testSpan) testSpan {
	return testSpan{attributes: "http.request.method=POST " + attributes, kind: serverKind, children: children}
}

// namedRequest returns an LLM call whose recorded response requests a tool.
func namedRequest(tool string) testSpan {
	return testSpan{attributes: call.attributes + " llm.output_messages.0.message.tool_calls.0.tool_call.function.name=" + tool}
}

func chatting(roots ...[]testSpan) trial { return sends(shopChats, slices.Concat(roots...)...) }

// twoServices sends turns of the service "shop", whose work another service exports after the given delay.
func twoServices(other string, delay time.Duration, work testSpan) trial {
	return func(s *simulation) {
		for range 4 {
			trace, root := s.newID(16), s.newID(8)
			s.sendInTrace(shopChats, trace, "", root, turn("c", "u"))
			s.wait(delay)
			s.sendInTrace(other, trace, root, s.newID(8), request("", work))
			s.wait(3 * time.Second)
		}
	}
}

func TestLargeGapCausesOneWarningUntilItsAdviceIsFollowed(t *testing.T) {
	const outside = `belong to no turn.*\(calls: %s\); create a span around each turn`
	const tools = `request tools without a span.*\(requests: %s\); create a span around each tool`
	const endsEarly = "span ends before the reply, so response times are too short and failed turns count as answered; if the reply is streamed"
	const toolLoops = "tools inside LLM spans.*calls, tokens and cost can be too low"
	loop := parent(call.attributes, outgoingPost, tool("search"), outgoingPost)
	noID := request("", call)
	cannedRun := testSpan{attributes: cannedTurn.attributes + " gen_ai.operation.name=invoke_agent gen_ai.agent.name=a", quick: true}
	fixedChats := chatting(times(14, goodTurn))
	fixedTools := chatting(times(2, toolTurn))
	for name, c := range map[string]warningCase{
		"first messages without an ID":  {chatting(times(3, noID, goodTurn, goodTurn)), fmt.Sprintf(outside, "3 of 9"), fixedChats},
		"all first messages at once":    {chatting(times(5, noID), times(9, goodTurn)), fmt.Sprintf(outside, "5 of 14"), fixedChats},
		"agent runs without an ID":      {chatting(times(2, goodTurn, agent(call))), fmt.Sprintf(outside, "2 of 4"), fixedChats},
		"calls after their turn's span": {chatting(times(2, goodTurn, request("", turn("c", "u"), call))), endsEarly, fixedChats},
		"calls before their turn":       {chatting(times(2, goodTurn, request("", call, turn("c", "u")))), fmt.Sprintf(outside, "2 of 4"), fixedChats},
		"only background jobs":          {sends(shopChats, call), fmt.Sprintf(outside, "1 of 1"), sends(shopChats, parent("bot.chats=false", call))},
		"only a user ID":                {chatting(times(2, goodTurn, turn("", "u", call))), fmt.Sprintf(outside, "2 of 4"), fixedChats},
		"requests for titles": {chatting(times(2, goodTurn, noID)), "set bot.chats=false on a span",
			chatting(times(4, goodTurn, request("bot.chats=false", call)))},

		"no tool spans": {chatting(times(2, turn("c", "u", toolRequest, call))), fmt.Sprintf(tools, "2 of 2"), fixedTools},
		"only the result shows a tool": {sends(shopChats, turn("c", "u", call, parent(call.attributes+" gen_ai.prompt.2.role=tool"))),
			fmt.Sprintf(tools, "1 of 1"), fixedTools},
		"tool awaits a confirmation": {sends(shopChats, turn("c", "u", toolRequest), turn("other", "u", tool("track"), call)),
			fmt.Sprintf(tools, "1 of 1"), sends(shopChats, turn("c", "u", tool("refund"), call))},
		"last tool has no span": {sends(shopChats, turn("c", "u", toolRequest, tool("search"), toolRequest)),
			fmt.Sprintf(tools, "1 of 2"), fixedTools},
		"named tool has no span": {sends(shopChats, toolTurn, turn("c", "u", namedRequest("refund"), call)),
			fmt.Sprintf(tools, "1 of 2"), fixedTools},
		"retrieval before the request": {sends(shopChats, turn("c", "u", parent("gen_ai.operation.name=retrieval"), toolRequest, call)),
			fmt.Sprintf(tools, "1 of 1"), fixedTools},

		"tool loop in one LLM span": {sends(shopChats, goodTurn, turn("c", "u", loop)), toolLoops, fixedTools},
		"tool loop without chats":   {sends(shop, loop), toolLoops, sends(shop, agent(toolRequest, tool("search"), call))},
		"tool loop with a wrapper":  {sends(shop, parent(call.attributes, outgoingPost, parent("", tool("search")), outgoingPost)), toolLoops, fixedTools},

		"no instrumentation": {chatting(times(3, turn("c", "u"))), "no spans for LLM calls.*opentelemetry-instrumentation-genai-openai", fixedChats},
		"one of two clients": {chatting(times(3, goodTurn, turn("c", "u"))), `turns without LLM calls \(turns: 3 of 6\)`, fixedChats},
		"failed turns":       {chatting(times(3, goodTurn, failing(turn("c", "u")))), `turns: 3 of 6.*LLM errors may be missing`, fixedChats},
		"failed turns first": {chatting(times(3, failing(turn("c", "u"))), times(2, goodTurn)), `turns: 3 of 5`, fixedChats},
		"span of a failed call never ends": {chatting(times(1, failing(turn("c", "u", lostCall))), times(7, goodTurn)), `turns: 1 of 8`,
			sends(shopChats, failing(turn("c", "u", failing(call))))},
		"only an HTTP client":       {sends(shop, outgoingPost), "no spans for LLM calls", sends(shop, call)},
		"lost context":              {chatting(times(3, turn("c", "u"), agent(call))), "turns without LLM calls.*current span", fixedChats},
		"turn ends before its call": {chatting(times(3, cannedTurn, call)), endsEarly, fixedChats},
		"agent run ends early":      {chatting(times(3, cannedRun), times(3, call)), endsEarly, fixedChats},
		"route returns a stream":    {chatting(times(3, request("", turn("c", "u"), call))), endsEarly, fixedChats},
		"menu bot with a job":       {chatting(times(6, cannedTurn), times(1, call)), "turns without LLM calls", fixedChats},
		"menu bot":                  {chatting(times(3, request("session.id=c"))), `session.id\).*set gen_ai.conversation.id`, fixedChats},
		"two services": {twoServices("service.name=agent", 0, call), "another service.*same bot.id and bot.chats=true",
			twoServices("service.name=agent bot.id=shop bot.chats=true", 0, call)},
	} {
		t.Run(name, func(t *testing.T) { c.run(t) })
	}
}

func TestHarmlessGapsCauseNoWarning(t *testing.T) {
	for name, run := range map[string]trial{
		"a quarter outside":               chatting(times(4, goodTurn, goodTurn, goodTurn, request("", call))),
		"title in the request":            chatting(times(4, request("", goodTurn, call))),
		"marked background agent":         chatting(times(4, parent("bot.chats=false", agent(call)), goodTurn)),
		"jobs at startup":                 sends(shopChats, parent("", call, call, call, goodTurn)),
		"spans at startup":                chatting(times(2, parent("", testSpan{}), parent("gen_ai.operation.name=create_agent"))),
		"one failed turn":                 sends(shopChats, goodTurn, failing(turn("c", "u", outgoingPost))),
		"canned replies before a failure": sends(shopChats, cannedTurn, failing(turn("c", "u")), cannedTurn, goodTurn),
		"turns that fail at once":         chatting(times(4, goodTurn, failing(cannedTurn))),
		"turns with failed tools":         chatting(times(4, goodTurn, failing(turn("c", "u", failing(tool("track")))))),
		"stops before the call":           chatting(times(4, goodTurn, parent(goodTurn.attributes+" error.type=AbortError"))),
		"bot without an LLM":              chatting(times(4, cannedTurn)),
		"canned replies":                  chatting(times(4, goodTurn, cannedTurn, cannedTurn)),
		"buttons that run tools":          chatting(times(4, goodTurn, turn("c", "u", tool("track")))),
		"answers from embeddings":         chatting(times(4, goodTurn, turn("c", "u", parent("gen_ai.operation.name=embeddings")))),
		"agent inside a tool":             sends(shopChats, turn("c", "u", toolRequest, parent(tool("ask").attributes, toolRequest, tool("search"), call), call)),
		"tools here and calls in a gateway": func(s *simulation) {
			s.send(shopChats, turn("c", "u", tool("search")))
			twoServices("service.name=gateway", 0, call)(s)
		},
		"tool spans":              chatting(times(4, toolTurn)),
		"two spans for a call":    sends(shopChats, turn("c", "u", parent(toolRequest.attributes, toolRequest), tool("search"), call)),
		"tools in the messages":   sends(shopChats, turn("c", "u", namedRequest("search"), call)),
		"structured answer":       sends(shopChats, toolTurn, turn("c", "u", namedRequest("final_result"))),
		"final answer as a tool":  sends(shopChats, turn("c", "u", toolRequest, tool("final_answer"))),
		"handoff to an AI agent":  sends(shopChats, turn("c", "u", toolRequest, agent(call))),
		"failure before the tool": sends(shopChats, failing(turn("c", "u", toolRequest))),
		"tools without chats":     sends(shop, toolRequest, call),
		"API in front of a worker": func(s *simulation) {
			for range 5 {
				trace, root := s.newID(16), s.newID(8)
				s.sendInTrace("service.name=api", trace, "", root, request(""))
				s.wait(4 * time.Second)
				s.sendInTrace(shopChats, trace, root, s.newID(8), request("", goodTurn))
			}
		},
		"calls after their turn": func(s *simulation) {
			s.send(shopChats, goodTurn)
			twoServices(shopChats, 10*time.Second, call)(s)
		},
	} {
		t.Run(name, func(t *testing.T) { requireNoWarning(t, run) })
	}
}

func TestToolsInsideTheSpanOfOneRequestCauseNoWarning(t *testing.T) {
	var pause testSpan
	for name, first := range map[string]testSpan{
		"span ends with its tools":       parent(call.attributes, pause, tool("search"), tool("track")),
		"span ends soon after its tool":  parent(call.attributes, pause, pause, pause, tool("search"), pause),
		"response requests the tool":     parent(toolRequest.attributes, pause, tool("search"), pause),
		"tool starts another agent":      parent(call.attributes, pause, tool("transfer_to_agent"), agent(call)),
		"each request has an inner span": parent(call.attributes, toolRequest, tool("search"), call, pause),
		"retrieval precedes the request": parent(call.attributes, parent("gen_ai.operation.name=retrieval"), pause),
	} {
		t.Run(name, func(t *testing.T) { requireNoWarning(t, sends(shop, times(3, first)...)) })
	}
}

func TestBackgroundJobsAfterARestartCauseNoWarning(t *testing.T) {
	before, after := newSimulation(t), newSimulation(t)
	before.send(shopChats, goodTurn)
	before.wait(warningDeadline)
	after.board = before.board
	after.now = before.now
	after.send(shopChats, times(70, call)...)
	require.Empty(t, after.warnings())
}

func TestReportExplainsWhatIsNotCounted(t *testing.T) {
	for want, root := range map[string]testSpan{
		"; 1 LLM call outside any turn.":                                       call,
		"; 1 tool request without a tool call.":                                turn("c", "u", toolRequest),
		"containment, because no span names a tool":                            goodTurn,
		"containment, because the model has requested tools without a span":    turn("c", "u", toolRequest),
		"containment, because none of the tools in the turns is known":         toolTurn,
		"messages without an LLM call, because a request with only session.id": request("session.id=c"),
	} {
		t.Run(want, func(t *testing.T) {
			s := newSimulation(t)
			s.send(shopChats, goodTurn, root)
			s.wait(warningDeadline)
			require.Contains(t, s.report(), want)
			require.NotContains(t, s.report(), "0 handovers")
		})
	}
}

func TestHandoverInAnotherServiceCountsForTheBotOfItsTurn(t *testing.T) {
	s := newSimulation(t)
	twoServices("service.name=agent bot.chats=true", 0, parent("", call, tool("transfer_to_human")))(s)
	s.wait(warningDeadline)
	handovers := map[string]uint64{}
	for _, r := range s.Reports() {
		handovers[r.Service] = r.Counts.Handovers
	}
	require.Equal(t, map[string]uint64{"shop": 4, "agent": 0}, handovers)
	require.Empty(t, s.warnings())
}
