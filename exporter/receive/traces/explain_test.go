package traces

import (
	"encoding/binary"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

func TestEveryReasonForNoEventIsExplained(t *testing.T) {
	chat := attrMap{"gen_ai.operation.name": "chat", "gen_ai.request.model": "m", "name": "ask"}
	var saved []byte // the Collector's file exporter prefixes each request with its length
	for _, reports := range [][]testSpan{
		{{"outer/1", 0, 9, chat}, {"inner/2<1", 1, 8, chat}},
		{{"late/3<2", 2, 7, chat}},
		{{"adk/4", 0, 9, attrMap{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "(merged tools)"}}},
		{{"a/5", 0, 9, attrMap{"gen_ai.operation.name": "invoke_agent", "name": "invoke_agent"}}},
		{{"b/6", 0, 9, attrMap{"gen_ai.operation.name": "ponder", "gen_ai.request.model": "m"}}},
		{{"c/7", 0, 9, attrMap{"gen_ai.operation.name": "create_agent"}}},
		{{"d/8", 0, 9, attrMap{"gen_ai.request.model": "m"}}},
		{{"g/11", 0, 9, attrMap{"gen_ai.tool.name": "search", "name": "approve"}}},
		{{"http/9", 0, 9, attrMap{}}},
		{{"e/", 0, 9, chat}},
		{{"f/10", 0, 9, attrMap{"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": "clerk", "gen_ai.usage.input_tokens": 7}}},
	} {
		request := spantest.Request(shop, reports...)
		saved = append(binary.BigEndian.AppendUint32(saved, uint32(len(request))), request...)
	}
	require.True(t, span.IsTraces(saved))
	fates, events := map[string]string{}, []string{}
	require.NoError(t, Explain(saved, event.Config{}, func(f Explanation) {
		fates[f.Instrumentation] = f.Reason
		for _, payload := range f.Events {
			events = append(events, f.Instrumentation+" "+formatEvent(payload))
		}
		require.Equal(t, f.Instrumentation == "e", f.Rejected)
	}))
	require.Equal(t, map[string]string{
		"inner": "",
		"outer": `duplicate of span "ask" from inner; any extra details were merged into that span's event`,
		"late":  "duplicate of a span in an earlier request",
		"adk":   "ignored because it summarizes tool calls that have their own spans",
		"a":     "ignored because gen_ai.operation.name is invoke_agent, but the agent has no name; set gen_ai.agent.name",
		"b":     "ignored because gen_ai.operation.name is ponder, which is not a known operation, and the span has no token counts or error to identify it as an LLM call",
		"c":     "ignored because gen_ai.operation.name is create_agent, which is not an LLM call, tool call, agent run or evaluation",
		"d":     "ignored because the span has a model name but no operation, token counts or error",
		"http":  "ignored because the span has no attribute that identifies its operation, such as gen_ai.operation.name",
		"e":     `span "ask": missing_field: id is ""; it must be a string of 1 to 128 bytes, not blank`,
		"f":     "",
		"g": "ignored because the span names a tool in gen_ai.tool.name but has no operation; if it is the tool call itself, set " +
			"gen_ai.operation.name to execute_tool",
	}, fates)
	require.Equal(t, []string{
		"inner 08:00:00.008 llm.called duration=0.007 model=m provider=unknown id=2020/32",
		"f 08:00:00.000 agent.triggered agent=agent clerk/clerk chat=2020 id=2020/3130/start",
		"f 08:00:00.009 llm.called agent=clerk/clerk duration=0.009 input_tokens=7 model=unknown provider=unknown id=2020/3130/call",
		"f 08:00:00.009 agent.finished agent=agent clerk/clerk chat=2020 result=success id=2020/3130",
	}, events)
}

// Files saved from a trace viewer are converted if they are equivalent to OTLP. Otherwise, the
// error says which format to use.
func TestTracesSavedByViewersAreConvertedOrExplained(t *testing.T) {
	for saved, want := range map[string]string{
		`{"batches": [{"instrumentationLibrarySpans": [{"instrumentationLibrary": {"name": "s"}, "spans": [{"name": "n"}]}]}]}`: "s n",
		`{"resource_spans": [{"scope_spans": [{"scope": {"name": "s"}, "spans": [{"name": "n"}]}]}]}`:                           "s n",
		`{"data": [{"traceID": "1", "spans": [{"spanID": "2"}]}]}`:                                                              "unsupported trace format (Jaeger JSON)",
		`{"name": "n", "context": {"trace_id": "0x1", "span_id": "0x2"}, "kind": "SpanKind.CLIENT"}`:                            "unsupported trace format (console exporter output)",
		`{"name": "n", "context": {"id": 1}}`:                                                                                   "",
		`{"data": [{"bot": "shop"}]}`:                                                                                           "",
		`{"specversion": "1.0"}`:                                                                                                "",
		`7`:                                                                                                                     "",
	} {
		require.Equal(t, want != "", span.IsTraces([]byte(saved)), saved)
		if want == "" {
			continue
		}
		var got string
		if err := Explain([]byte(saved), event.Config{}, func(f Explanation) { got += f.Instrumentation + " " + f.Span }); err != nil {
			got = err.Error()
		}
		require.Contains(t, got, want)
	}
}

func TestSavedFilesMayMixSignalsAndErrorsNameTheLine(t *testing.T) {
	const spans, metrics = `{"resourceSpans": [{"scopeSpans": [{"spans": [{"name": "n"}]}]}]}` + "\n", `{"resourceMetrics": []}` + "\n"
	for name, c := range map[string]struct{ saved, wantErr string }{
		"metrics first":                 {metrics + spans, ""},
		"metrics and logs last":         {spans + metrics + `{"resource_logs": []}`, ""},
		"array":                         {"[" + metrics + "," + spans + "]", ""},
		"only metrics":                  {metrics, "the file contains no traces"},
		"cut off":                       {spans + spans[:25], "line 2 is cut off"},
		"cut off before a line break":   {metrics + spans + spans[:25] + "\n", "line 3 is cut off"},
		"cut off in the middle":         {spans + spans[:25] + "\n" + spans, "line 2 is not valid JSON"},
		"not OTLP after several traces": {strings.Repeat(spans, 3) + `{"resourceSpans": 1}`, "line 4 has invalid OTLP traces"},
		"not OTLP":                      {metrics + "\n" + `{"resourceSpans": 1}`, "line 3 has invalid OTLP traces"},
	} {
		t.Run(name, func(t *testing.T) {
			require.True(t, span.IsTraces([]byte(c.saved)))
			n := 0
			err := Explain([]byte(c.saved), event.Config{}, func(Explanation) { n++ })
			if c.wantErr != "" {
				require.ErrorContains(t, err, c.wantErr)
				return
			}
			require.NoError(t, err)
			require.Equal(t, 1, n)
		})
	}
}

func TestTruncatedProtobufFileIsReportedWithoutALine(t *testing.T) {
	saved := spantest.Request(shop, testSpan{"sdk/1", 0, 9, attrMap{"gen_ai.operation.name": "chat"}})
	err := Explain(saved[:len(saved)-1], event.Config{}, func(Explanation) {})
	require.EqualError(t, err, "the file is cut off or is not an OTLP trace file in protobuf: unexpected EOF")
}

func TestExplainShowsTheMessagesOfATurn(t *testing.T) {
	resource := attrMap{"service.name": "shop", "bot.chats": "true"}
	saved := spantest.Request(resource, testSpan{"openai/2<1", 10, 90, chats}, testSpan{"agents/1", 0, 100, agent}, testSpan{"shop/3", 200, 300, attrMap{"gen_ai.evaluation.name": "user_feedback", "gen_ai.evaluation.score.value": 1, "about": "/1"}})
	var events []string
	require.NoError(t, Explain(saved, event.Config{}, func(f Explanation) {
		for _, payload := range f.Events {
			events = append(events, f.Instrumentation+" "+formatEvent(payload))
		}
	}))
	require.Equal(t, []string{
		"openai 08:00:00.090 llm.called agent=refunds/refunds chat=c duration=0.08 input_tokens=100 model=gpt-5 provider=openai id=2020/32",
		"agents 08:00:00.000 message.user chat=c user=c id=2020/31/user",
		"agents 08:00:00.000 agent.triggered agent=agent refunds/refunds chat=c id=2020/31/start",
		"agents 08:00:00.100 agent.finished agent=agent refunds/refunds chat=c result=success id=2020/31",
		"agents 08:00:00.100 message.bot agent=refunds/refunds chat=c message=2020/31 id=2020/31/bot",
		"shop 08:00:00.300 feedback.given chat=c message=2020/31 rating=positive user=c id=2020/33/vote",
	}, events)
}

func TestExplainShowsADeferredAnswer(t *testing.T) {
	request := spantest.JSONRequest(spantest.JSONAttributes("bot.chats", "true"), "s", spantest.JSONAttributes("gen_ai.operation.name", "chat", "session.id", "c",
		"llm.finish_reason", "tool_calls"))
	var last []byte
	require.NoError(t, Explain(request, event.Config{}, func(f Explanation) { last = f.Events[len(f.Events)-1] }))
	require.Contains(t, string(last), "bot.message.bot")
}

func TestControlFlowExceptionsAreNotErrors(t *testing.T) {
	for class, wantError := range map[string]any{
		"langgraph.errors.GraphInterrupt": nil, "NodeInterrupt": nil, "langgraph.errors.ParentCommand": nil, "<class 'langgraph.errors.GraphInterrupt'>": nil,
		"Timeout": "Timeout", "<class 'openai.Timeout'>": "openai.Timeout",
	} {
		for _, attribute := range []string{"error", "error.type"} { // "error" adds an exception event and sets the span status
			if attribute == "error" && class[0] == '<' {
				continue
			}
			e := eventOf(t, attrMap{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "x", attribute: class})
			require.Equal(t, wantError, e.Data["error"], "%s in %s", class, attribute)
		}
	}
}

func TestRequestWithOnlyASessionIDGetsItsOwnReason(t *testing.T) {
	request := spantest.Request(shop.With("bot.chats", true),
		testSpan{"http/1", 0, 9, attrMap{"server": true, "http.request.method": "POST", "session.id": "s"}})
	var reason string
	require.NoError(t, Explain(request, event.Config{}, func(e Explanation) { reason = e.Reason }))
	require.Equal(t, "not a turn, because the span has session.id but no LLM call; if it handles a user message, set gen_ai.conversation.id", reason)
}

// waitObserver records which spans wait for their parents.
type waitObserver struct{ waits map[string]turns.Wait }

func (*waitObserver) Received([]*span.Span, span.Path, bool) {}
func (*waitObserver) Translated(*Outcome)                    {}
func (o *waitObserver) Waiting(waits map[string]turns.Wait)  { o.waits = waits }

func TestExplainReportsSpansWhoseParentIsNotInTheFile(t *testing.T) {
	saved := spantest.Request(shop.With("bot.chats", "true"), testSpan{"openai/2<1", 10, 90, chats})
	var observer waitObserver
	require.NoError(t, Explainer{Observer: &observer}.Explain(saved, func(Explanation) {}))
	require.Equal(t, map[string]turns.Wait{"shop": {Traces: 1, Longest: turns.ParentTimeout}}, observer.waits)
}
