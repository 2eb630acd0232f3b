package traces

import (
	"encoding/binary"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Who looks for a span learns why it counts for nothing.
func TestEveryFate(t *testing.T) {
	chat := is{"gen_ai.operation.name": "chat", "gen_ai.request.model": "m", "name": "ask"}
	var r requests
	var saved []byte // as Collectors write requests, each after its length
	for _, reports := range [][]report{
		{{"outer/1", 0, 9, chat}, {"inner/2<1", 1, 8, chat}},
		{{"late/3<2", 2, 7, chat}},
		{{"adk/4", 0, 9, is{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "(merged tools)"}}},
		{{"a/5", 0, 9, is{"gen_ai.operation.name": "invoke_agent", "name": "invoke_agent"}}},
		{{"b/6", 0, 9, is{"gen_ai.operation.name": "ponder", "gen_ai.request.model": "m"}}},
		{{"c/7", 0, 9, is{"gen_ai.operation.name": "create_agent"}}},
		{{"d/8", 0, 9, is{"gen_ai.request.model": "m"}}},
		{{"http/9", 0, 9, is{}}},
		{{"e/", 0, 9, chat}},
		{{"f/10", 0, 9, is{"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": "clerk", "gen_ai.usage.input_tokens": 7}}},
	} {
		request := Pack(r.spans(is{"service.name": "shop"}, reports...))
		saved = append(binary.BigEndian.AppendUint32(saved, uint32(len(request))), request...)
	}
	require.True(t, IsTraces(saved))
	fates, events := map[string]string{}, []string{}
	require.NoError(t, Explain(saved, event.Config{}, func(f Fate) {
		fates[f.Instrumentation] = f.Why
		for _, payload := range f.Events {
			events = append(events, f.Instrumentation+" "+line(payload))
		}
		require.Equal(t, f.Instrumentation == "e", f.Refused)
	}))
	require.Equal(t, map[string]string{
		"inner": "",
		"outer": `span "ask" of inner reports the same, and has what only this one knows`,
		"late":  "a span of an earlier request reports the same",
		"adk":   "it sums up tools that have spans of their own",
		"a":     "gen_ai.operation.name is invoke_agent, but the agent has no name, such as in gen_ai.agent.name",
		"b":     "gen_ai.operation.name is ponder, and the span has neither tokens nor an error that would make it a call",
		"c":     "gen_ai.operation.name is create_agent, which is no call, tool, agent or evaluation",
		"d":     "it names a model, but no operation, tokens or error",
		"http":  "no attribute says what was done, such as gen_ai.operation.name",
		"e":     `span "ask": missing_field: id is absent; it must be a string of 1 to 128 bytes, not blank`,
		"f":     "",
	}, fates)
	require.Equal(t, []string{
		"inner 08:00:00.008 llm.called duration=0.007 model=m provider=unknown id=2020/32",
		"f 08:00:00.000 agent.triggered agent=agent clerk/clerk chat=2020 id=2020/3130/start",
		"f 08:00:00.009 llm.called agent=clerk/clerk duration=0.009 input_tokens=7 model=unknown provider=unknown id=2020/3130/call",
		"f 08:00:00.009 agent.finished agent=agent clerk/clerk chat=2020 result=success id=2020/3130",
	}, events)
}

// What people save from their viewers is read where it says the same as OTLP; else they learn what to save.
func TestSavedByViewers(t *testing.T) {
	for saved, want := range map[string]string{
		`{"batches": [{"instrumentationLibrarySpans": [{"instrumentationLibrary": {"name": "s"}, "spans": [{"name": "n"}]}]}]}`: "s n",
		`{"resource_spans": [{"scope_spans": [{"scope": {"name": "s"}, "spans": [{"name": "n"}]}]}]}`:                           "s n",
		`{"data": [{"traceID": "1", "spans": [{"spanID": "2"}]}]}`:                                                              "these are traces of Jaeger",
		`{"name": "n", "context": {"trace_id": "0x1", "span_id": "0x2"}, "kind": "SpanKind.CLIENT"}`:                            "these are traces as a console exporter prints them",
		`{"name": "n", "context": {"id": 1}}`:                                                                                   "",
		`{"data": [{"bot": "shop"}]}`:                                                                                           "",
		`{"specversion": "1.0"}`:                                                                                                "",
		`7`:                                                                                                                     "",
	} {
		require.Equal(t, want != "", IsTraces([]byte(saved)), saved)
		if want == "" {
			continue
		}
		var got string
		if err := Explain([]byte(saved), event.Config{}, func(f Fate) { got += f.Instrumentation + " " + f.Span }); err != nil {
			got = err.Error()
		}
		require.Contains(t, got, want)
	}
}

// Who looks for a turn sees its messages beside what its spans did.
func TestFateOfTurn(t *testing.T) {
	resource := is{"service.name": "shop", "bot.chats": "true"}
	saved := requestOf(resource, report{"openai/2<1", 10, 90, chats}, report{"agents/1", 0, 100, agent}, report{"shop/3", 200, 300, is{"gen_ai.evaluation.name": "user_feedback", "gen_ai.evaluation.score.value": 1, "about": "/1"}})
	var events []string
	require.NoError(t, Explain(saved, event.Config{}, func(f Fate) {
		for _, payload := range f.Events {
			events = append(events, f.Instrumentation+" "+line(payload))
		}
	}))
	require.Equal(t, []string{
		"openai 08:00:00.090 llm.called agent=refunds/refunds chat=c duration=0.08 input_tokens=100 model=gpt-5 provider=openai id=2020/32",
		"agents 08:00:00.000 message.user chat=c user=c id=2020/31/user",
		"agents 08:00:00.000 agent.triggered agent=agent refunds/refunds chat=c id=2020/31/start",
		"agents 08:00:00.100 agent.finished agent=agent refunds/refunds chat=c result=success id=2020/31",
		"agents 08:00:00.100 message.bot agent=refunds/refunds chat=c message=2020/31 id=2020/31/bot",
		"agents 08:00:00.300 feedback.given chat=c message=2020/31 rating=positive user=c id=2020/33/vote",
	}, events)
}

// LangGraph asks the user, or goes on elsewhere, by exceptions. They are no errors, wherever they stand.
func TestWhatIsNoError(t *testing.T) {
	for class, wrong := range map[string]any{
		"langgraph.errors.GraphInterrupt": nil, "NodeInterrupt": nil, "langgraph.errors.ParentCommand": nil, "<class 'langgraph.errors.GraphInterrupt'>": nil,
		"Timeout": "Timeout", "<class 'openai.Timeout'>": "openai.Timeout",
	} {
		for _, attribute := range []string{"error", "error.type"} { // the first one is an exception in a span that failed
			if attribute == "error" && class[0] == '<' {
				continue
			}
			e := eventOf(t, is{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "x", attribute: class})
			require.Equal(t, wrong, e.Data["error"], "%s in %s", class, attribute)
		}
	}
}
