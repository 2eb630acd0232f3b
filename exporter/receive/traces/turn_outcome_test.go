package traces

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// ownSpan returns the span that an application puts around a turn.
func ownSpan(end uint64, attrs ...attrMap) testSpan {
	return testSpan{"app/1", 0, end, spantest.Merged(append(attrs, attrMap{"gen_ai.conversation.id": "c"})...)}
}

func llmSpan(id string, start, end uint64, attrs ...attrMap) testSpan {
	return testSpan{id, start, end, spantest.Merged(append(attrs, attrMap{"gen_ai.operation.name": "chat"})...)}
}

func TestStatusMessageRevealsOnlyTimeouts(t *testing.T) {
	const (
		dotNET  = "System.Threading.Tasks.TaskCanceledException"
		timeout = "The request was canceled due to the configured HttpClient.Timeout of 5 seconds elapsing."
	)
	for name, c := range map[string]struct {
		attrs attrMap
		want  string
	}{
		"timeout":                {attrMap{"error.type": dotNET, "status message": timeout}, "call " + dotNET},
		"timeout with exception": {attrMap{"event": thrown(dotNET, "A task was canceled."), "status message": timeout}, "call " + dotNET},
		"stop":                   {attrMap{"error.type": dotNET, "status message": "A task was canceled."}, "call ok"},
		"interrupt":              {attrMap{"error.type": "GraphInterrupt", "status message": "Extend the deadline?"}, "call ok"},
		"quoted cancellation":    {attrMap{"event": thrown("ServerError", ""), "status message": "upstream: context canceled"}, "call ServerError"},
	} {
		t.Run(name, func(t *testing.T) {
			request := spantest.Request(shop, llmSpan("s/1", 0, 5000, c.attrs))
			for isJSON, body := range map[bool][]byte{false: request, true: spantest.AsJSON(t, request)} {
				spans, err := span.ReadAll(body, isJSON)
				require.NoError(t, err)
				require.NotContains(t, strings.ToLower(string(span.Pack(spans))), "elapsing", "the message must not be stored")
				var r pipeline
				r.translator().Translate(repack(t, spans), &r.memory, dedup.AlreadyStored)
				require.Equal(t, c.want, outcomes(r.events), "JSON: %v", isJSON)
			}
		})
	}
}

func recordedText(text string) attrMap {
	return attrMap{"gen_ai.output.messages": `[{"role":"assistant","parts":[{"type":"text","content":"` + text + `"}]}]`}
}

func TestLateStopIsNoTimeoutIfMessagesAreNotRead(t *testing.T) {
	abort := attrMap{"error": "AbortError"}
	request := spantest.Request(shop, llmSpan("s/1", 0, 30_000, abort, recordedText("Your parcel")), llmSpan("s/2", 40_000, 70_000, abort))
	var spans []*span.Span
	require.NoError(t, new(span.Decoder).Spans(bytes.NewReader(request), false, func(s *span.Span) error {
		spans = append(spans, s)
		return nil
	}))
	var r pipeline
	r.translator().Translate(spans, &r.memory, dedup.AlreadyStored)
	require.Equal(t, []string{"<nil>", "timeout"}, r.dataOf(t, "llm.called", "error"))
}

func TestCanceledTurnIsAnsweredOnlyAfterOutput(t *testing.T) {
	abort := attrMap{"error": "APIUserAbortError"}
	chunk := attrMap{"answer began": 100}
	tokens := attrMap{"gen_ai.usage.output_tokens": 7}
	tool := attrMap{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "search"}
	for name, c := range map[string]struct {
		spans []testSpan
		want  string
	}{
		"stop after the first chunk": {
			[]testSpan{ownSpan(30_000, abort), llmSpan("sdk/2<1", 1, 30_000, abort, chunk)}, "call ok, answered"},
		"stop with output tokens": {
			[]testSpan{ownSpan(30_000, abort), llmSpan("sdk/2<1", 1, 30_000, abort, tokens)}, "call ok, answered"},
		"stop after recorded text": {
			[]testSpan{ownSpan(30_000, abort), llmSpan("sdk/2<1", 1, 30_000, abort, recordedText("Your parcel"))}, "call ok, answered"},
		"stop after text in a flattened attribute": {
			[]testSpan{ownSpan(30_000, abort), llmSpan("sdk/2<1", 1, 30_000, abort, attrMap{"llm.output_messages.0.message.content": "Your"})},
			"call ok, answered"},
		"the provider hangs and an empty message is recorded": {
			[]testSpan{
				ownSpan(30_000, abort), llmSpan("sdk/2<1", 1, 30_000, abort, recordedText(""), attrMap{"gen_ai.response.time_to_first_chunk": 0}),
			},
			"call timeout, unanswered"},
		"stop before the first chunk": {
			[]testSpan{ownSpan(2000, abort), llmSpan("sdk/2<1", 1, 2000, abort)}, "call ok, unanswered"},
		"the provider hangs": {
			[]testSpan{ownSpan(30_000, abort), llmSpan("sdk/2<1", 1, 30_000, abort)}, "call timeout, unanswered"},
		"only the response's ID is recorded": {
			[]testSpan{ownSpan(30_000, abort), llmSpan("sdk/2<1", 1, 30_000, abort, attrMap{"gen_ai.response.id": "r"})}, "call ok, unanswered"},
		"the turn's span does not record the abort": {
			[]testSpan{ownSpan(30_000), llmSpan("sdk/2<1", 1, 30_000, abort)}, "call timeout, unanswered"},
		"the call's span does not record the abort": {
			[]testSpan{ownSpan(30_000, abort), llmSpan("sdk/2<1", 1, 30_000)}, "call ok, unanswered"},
		"the second call of a tool loop hangs": {
			[]testSpan{ownSpan(30_000, abort, tokens), llmSpan("sdk/2<1", 1, 900, tokens), llmSpan("sdk/3<1", 1000, 30_000, abort)},
			"call ok, call timeout, unanswered"},
		"a call within a tool hangs": {
			[]testSpan{
				ownSpan(30_000, abort), llmSpan("sdk/2<1", 1, 900, tokens), {"sdk/3<1", 950, 30_000, spantest.Merged(tool, abort)},
				llmSpan("sdk/4<3", 1000, 30_000, abort),
			},
			"call ok, call timeout, tool ok, unanswered"},
		"a title is generated while the reply hangs": {
			[]testSpan{ownSpan(30_000, abort), llmSpan("sdk/2<1", 1, 30_000, abort), llmSpan("sdk/3<1", 5, 900, tokens)},
			"call ok, call timeout, unanswered"},
		"only the inner of two spans has the first chunk": {
			[]testSpan{ownSpan(30_000, abort), llmSpan("framework/2<1", 1, 30_000, abort), llmSpan("sdk/3<2", 2, 30_000, chunk)},
			"call ok, answered"},
		"the call is beside the turn's span": {
			[]testSpan{ownSpan(4000, abort), {"sdk/2<1", 1, 5, tool}, llmSpan("sdk/3", 10, 3900, abort, chunk)},
			"call ok, tool ok, answered"},
		"a fallback model answers": {
			[]testSpan{ownSpan(32_000), llmSpan("sdk/2<1", 1, 30_000, abort), llmSpan("sdk/3<1", 30_001, 32_000)},
			"call ok, call timeout, answered"},
		"the application apologizes": {
			[]testSpan{ownSpan(30_000, attrMap{"went well": true}), llmSpan("sdk/2<1", 1, 30_000, abort)}, "call timeout, answered"},
		"the application records the abort and apologizes": {
			[]testSpan{ownSpan(30_000, attrMap{"went well": true, "exception": "AbortError"}), llmSpan("sdk/2<1", 1, 30_000, abort)},
			"call timeout, answered"},
		"a helper task is canceled after the reply": {
			[]testSpan{ownSpan(2000), llmSpan("sdk/2<1", 1, 1900), {"app/3<1", 0, 1950, abort}}, "call ok, answered"},
		"the user interrupts a voice agent": {
			[]testSpan{
				{"livekit/1", 0, 4000, attrMap{"name": "agent_turn", "gen_ai.conversation.id": "c", "lk.e2e_latency": 0.8}},
				llmSpan("livekit/2<1", 1, 4000, abort),
			},
			"call ok, answered"},
		"an interrupt needs no output": {[]testSpan{ownSpan(2000, attrMap{"error": "GraphInterrupt"})}, ", answered"},
		"no call":                      {[]testSpan{ownSpan(2000, abort)}, ", unanswered"},
	} {
		t.Run(name, func(t *testing.T) { require.Equal(t, c.want, outcomesInChat(t, c.spans...)) })
	}
}

func TestOnlyTheApplicationsOKOverridesAFailedReply(t *testing.T) {
	ok, failure := attrMap{"went well": true}, attrMap{"error": "Boom"}
	workflow := attrMap{"traceloop.span.kind": "workflow", "traceloop.entity.name": "w"}
	agent := attrMap{"openinference.span.kind": "AGENT", "agent.name": "a"}
	failedCall := llmSpan("sdk/9<1", 10, 900, failure)
	for name, c := range map[string]struct {
		spans    []testSpan
		answered bool
	}{
		"own span":          {[]testSpan{ownSpan(1000, ok), failedCall}, true},
		"own Logfire span":  {[]testSpan{ownSpan(1000, ok, attrMap{"logfire.span_type": "span"}), failedCall}, true},
		"own Langfuse span": {[]testSpan{ownSpan(1000, ok, attrMap{"langfuse.observation.type": "span"}), failedCall}, true},
		"agent":             {[]testSpan{ownSpan(1000, ok, agent), failedCall}, false},
		"chain":             {[]testSpan{ownSpan(1000, ok, attrMap{"openinference.span.kind": "CHAIN"}), failedCall}, false},
		"workflow around a failed agent": {
			[]testSpan{ownSpan(1000, ok, workflow), {"app/2<1", 1, 950, spantest.Merged(agent, failure)}}, false},
		"agent inside an own span without a status": {
			[]testSpan{ownSpan(1000), {"agno/2<1", 1, 950, spantest.Merged(agent, ok)}, llmSpan("agno/3<2", 10, 900, failure)}, false},
		"agent inside an own span with the status OK": {
			[]testSpan{ownSpan(1000, ok), {"agno/2<1", 1, 950, spantest.Merged(agent, ok)}, llmSpan("agno/3<2", 10, 900, failure)}, true},
		"a hook runs after the failed call": {
			[]testSpan{ownSpan(1000, ok, agent), failedCall, {"app/3<1", 910, 950, spantest.Merged(ok, attrMap{"session.id": "c"})}}, false},
		"the call is aborted":  {[]testSpan{ownSpan(1000, ok, agent), llmSpan("sdk/2<1", 10, 900, attrMap{"error": "AbortError"})}, false},
		"a retry succeeds":     {[]testSpan{ownSpan(1000, ok, agent), failedCall, llmSpan("sdk/3<1", 910, 990)}, true},
		"only a tool fails":    {[]testSpan{ownSpan(1000, ok, agent), {"sdk/2<1", 1, 900, spantest.Merged(failure, attrMap{"gen_ai.tool.type": "function"})}}, true},
		"the agent takes over": {[]testSpan{ownSpan(1000, ok, workflow), {"app/2<1", 1, 500, spantest.Merged(agent, failure)}, llmSpan("sdk/3<1", 510, 990)}, true},
		"embeddings fail after the reply": {
			[]testSpan{
				ownSpan(1000, ok, agent), llmSpan("sdk/2<1", 1, 500),
				{"sdk/3<1", 510, 990, spantest.Merged(failure, attrMap{"gen_ai.operation.name": "embeddings"})},
			}, true},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, c.answered, strings.HasSuffix(outcomesInChat(t, c.spans...), ", answered"))
		})
	}
}

func TestCaughtErrorOfTheLastLLMCallFailsTheTurn(t *testing.T) {
	failure := attrMap{"error": "Boom"}
	run := attrMap{"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": "clerk", "gen_ai.conversation.id": "c"}
	tool := attrMap{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "search"}
	title := attrMap{"name": "generate_title"}
	agent := testSpan{"agno/2", 1, 950, run}
	ownAgent := testSpan{"agno/2<1", 1, 950, run}
	firstCall := llmSpan("sdk/3<2", 10, 400, attrMap{"gen_ai.request.model": "gpt-4o"})
	failedCall := llmSpan("sdk/9<2", 500, 900, failure)
	for name, c := range map[string]struct {
		spans    []testSpan
		answered bool
	}{
		"the only call fails":                 {[]testSpan{agent, failedCall}, false},
		"inside the application's span":       {[]testSpan{ownSpan(1000), ownAgent, failedCall}, false},
		"the agent prepares the call":         {[]testSpan{agent, {"agno/3<2", 2, 9, attrMap{}}, failedCall}, false},
		"the agent then saves its session":    {[]testSpan{agent, failedCall, {"agno/3<2", 910, 940, attrMap{}}}, false},
		"the agent also reports the call":     {[]testSpan{agent, llmSpan("agno/9<2", 500, 900, failure), {"agno/3<2", 910, 940, attrMap{}}}, false},
		"the application then saves the chat": {[]testSpan{ownSpan(1000), ownAgent, failedCall, {"app/3<1", 960, 990, attrMap{}}}, false},
		"the call after a tool fails":         {[]testSpan{agent, firstCall, {"agno/4<2", 410, 490, tool}, failedCall}, false},
		"a step that outlasts the call fails": {[]testSpan{agent, firstCall, {"agno/4<2", 20, 500, failure}}, false},
		"only the title succeeds":             {[]testSpan{agent, failedCall, llmSpan("sdk/3<2", 910, 940, title)}, false},

		"the application apologizes": {[]testSpan{ownSpan(1000, attrMap{"went well": true}), ownAgent, failedCall}, true},
		"a retry succeeds":           {[]testSpan{agent, failedCall, llmSpan("sdk/3<2", 910, 940)}, true},
		"the only call is a title":   {[]testSpan{agent, llmSpan("sdk/9<2", 500, 900, failure, title)}, true},
		"a library answers after a step has failed": {
			[]testSpan{agent, {"agno/3<2", 20, 800, failure}, {"lib/4<2", 500, 900, attrMap{}}, llmSpan("sdk/9<4", 510, 890)}, true},
		"embeddings fail after the reply": {
			[]testSpan{agent, firstCall, {"sdk/9<2", 500, 900, spantest.Merged(failure, attrMap{"gen_ai.operation.name": "embeddings"})}}, true},
		"a tool catches the error of its own call": {
			[]testSpan{agent, firstCall, {"agno/4<2", 410, 940, tool}, llmSpan("sdk/9<4", 500, 900, failure)}, true},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, c.answered, strings.HasSuffix(outcomesInChat(t, c.spans...), ", answered"))
		})
	}
}

// Each case runs in the application's span and in an agent run, with the calls and the steps from the same or from other libraries.
func TestFailedCallKeepsOnlyAReplyThatSeemsDelivered(t *testing.T) {
	failure := attrMap{"error": "Boom"}
	run := attrMap{"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": "clerk"}
	tool := attrMap{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "search"}
	twoMessages := []any{"gen_ai.input.messages", `[{"role":"user"},{"role":"assistant"},{"role":"user"}]`}
	toolResult := []any{"gen_ai.input.messages", `[{"role":"tool"}]`}
	first := func(attrs attrMap) testSpan { return llmSpan("sdk/2<1", 100, 900, attrs) }
	second := func(attrs attrMap) testSpan { return llmSpan("sdk/3<1", 1100, 1900, attrs) }
	text := first(wrote("m", 120))
	failed := second(refused("m"))
	check := second(refused("m-mini"))
	step := testSpan{"lib/9<1", 2100, 2500, nil}
	nested := func(outer attrMap) []testSpan {
		return []testSpan{
			{"lib/4<1", 50, 1950, outer}, llmSpan("sdk/2<4", 100, 900, wrote("m", 120)), llmSpan("sdk/3<4", 1100, 1900, refused("m")), step,
		}
	}
	wrapped := func(outer, call attrMap) []testSpan {
		return []testSpan{text, {"lib/4<1", 1050, 1950, outer}, llmSpan("sdk/3<4", 1100, 1900, call), step}
	}
	for name, c := range map[string]struct {
		spans    []testSpan
		answered bool
	}{
		"a check with a smaller model":     {[]testSpan{text, check, step}, true},
		"the check is the last step":       {[]testSpan{text, check}, true},
		"the reply is just a paragraph":    {[]testSpan{first(wrote("m", 50)), check}, true},
		"a smaller model is retried":       {[]testSpan{text, check, llmSpan("sdk/4<1", 1910, 2000, refused("m-mini")), step}, true},
		"a smaller model is aborted":       {[]testSpan{text, second(refused("m-mini").With("error", "AbortError")), step}, true},
		"a smaller model has its own step": {wrapped(nil, refused("m-mini")), true},
		"a smaller model's step fails":     {wrapped(failure, wrote("m-mini", 3)), true},
		"a smaller model's agent fails":    {wrapped(run.With("error", "Boom"), refused("m-mini")), true},
		"a tool, a reply and a check":      {[]testSpan{{"lib/4<1", 10, 90, tool}, text, check}, true},

		// The first call may have been the reply, but the spans look the same as in an outage.
		"a summary with the same model":   {[]testSpan{text, failed, step}, false},
		"a check with a larger model":     {[]testSpan{first(wrote("m-mini", 60)), failed, step}, false},
		"a short reply":                   {[]testSpan{first(wrote("m", 49)), check, step}, false},
		"a reply without token counts":    {[]testSpan{first(nil), failed, step}, false},
		"a short named reply":             {[]testSpan{first(wrote("m-mini", 20).With("name", "answer")), failed, step}, false},
		"a short streamed reply":          {[]testSpan{first(wrote("m-mini", 20).With("answer began", 5)), failed, step}, false},
		"the check is retried":            {[]testSpan{text, failed, llmSpan("sdk/4<1", 1910, 2000, refused("m")), step}, false},
		"the check is aborted":            {[]testSpan{text, second(attrMap{"error": "AbortError"}), step}, false},
		"the check has its own step":      {wrapped(nil, refused("m")), false},
		"the check's agent fails":         {wrapped(run.With("error", "Boom"), refused("m")), false},
		"an agent writes and checks":      {nested(run), false},
		"a tool runs before the reply":    {[]testSpan{{"lib/4<1", 10, 90, tool}, text, failed, step}, false},
		"a helper is canceled at the end": {[]testSpan{text, failed, step, {"lib/8<1", 10, 2600, attrMap{"error": "AbortError"}}}, false},

		"after a rewritten question":           {[]testSpan{first(wrote("m", 25)), failed, step}, false},
		"both models are small":                {[]testSpan{first(wrote("m-mini", 120)), second(refused("n-mini")), step}, false},
		"a smaller model gets a tool's result": {[]testSpan{text, second(refused("m-mini").With(toolResult...))}, false},
		"a smaller model gets the history":     {[]testSpan{text, second(refused("m-mini").With(twoMessages...))}, false},
		"the reply fails after a plan":         {[]testSpan{text, failed}, false},
		"another model fails after a plan":     {[]testSpan{text, second(refused("n"))}, false},
		"the step precedes the failed call":    {[]testSpan{text, {"lib/9<1", 910, 1000, nil}, failed}, false},
		"the later step fails":                 {[]testSpan{text, failed, {"lib/9<1", 2100, 2500, failure}}, false},
		"the last of two steps fails":          {[]testSpan{text, failed, step, {"app/8<1", 2600, 2700, failure}}, false},
		"the only call fails":                  {[]testSpan{failed, step}, false},
		"both calls fail":                      {[]testSpan{first(refused("m")), failed, step}, false},
		"a wrapper hides the first error":      {[]testSpan{first(nil), llmSpan("sdk/4<2", 110, 890, refused("m")), failed, step}, false},
		"after a verdict":                      {[]testSpan{first(wrote("m", 9)), failed, step}, false},
		"after a title":                        {[]testSpan{first(wrote("m", 20).With("name", "title")), failed, step}, false},
		"after a small model's routing":        {[]testSpan{first(wrote("m-mini", 49)), failed, step}, false},
		"after a tool request":                 {[]testSpan{first(wrote("m", 120).With("finish_reason", "tool_calls")), failed, step}, false},
		"after a tool":                         {[]testSpan{text, {"lib/4<1", 910, 1000, tool}, failed, step}, false},
		"after a tool result":                  {[]testSpan{text, second(refused("m").With(toolResult...)), step}, false},
		"the failed call has more history":     {[]testSpan{text, second(refused("m").With(twoMessages...)), step}, false},
		"the failed call has streamed":         {[]testSpan{text, second(refused("m").With("answer began", 5)), step}, false},
		"the failed step is the reply":         {wrapped(attrMap{"name": "generate_response"}, refused("m")), false},
		"the reply and its check fail": {
			[]testSpan{text, second(refused("m").With("name", "answer")), llmSpan("sdk/4<1", 1910, 2000, refused("m")), step}, false},
		"an agent fails after its own tool": {
			append(wrapped(run.With("error", "Boom"), refused("m")), testSpan{"lib/5<4", 1060, 1090, tool}), false},
		"an agent fails after its plan": {nested(run.With("error", "Boom")), false},
	} {
		for scopes, rename := range map[string]*strings.Replacer{
			"one library":     strings.NewReplacer("sdk/", "app/", "lib/", "app/"),
			"own steps":       strings.NewReplacer("lib/", "app/"),
			"own calls":       strings.NewReplacer("sdk/", "app/"),
			"three libraries": strings.NewReplacer(),
		} {
			for kind, turn := range map[string]attrMap{"own span": nil, "agent run": run} {
				t.Run(name+"/"+scopes+"/"+kind, func(t *testing.T) {
					spans := []testSpan{ownSpan(3000, turn)}
					for _, s := range c.spans {
						s.ID = rename.Replace(s.ID)
						spans = append(spans, s)
					}
					got := outcomesInChat(t, spans...)
					require.Equal(t, c.answered, strings.HasSuffix(got, ", answered"), got)
				})
			}
		}
	}
}
