package traces

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

// thrown returns the attributes of an exception event.
func thrown(class, message string) attrMap {
	return attrMap{"exception.type": class, "exception.message": message}
}

func TestErrorTypesAndMessagesAreClassified(t *testing.T) {
	for _, c := range []struct {
		class, message string
		fails          bool
	}{
		{"asyncio.exceptions.CancelledError", "", false},
		{"GeneratorExit", "", false},
		{"AbortError", "", false},
		{"java.util.concurrent.CancellationException", "", false},
		{"System.Threading.Tasks.TaskCanceledException", "A task was canceled.", false},
		{"pydantic_ai.exceptions.ApprovalRequired", "", false},
		{"app.ReviewGraphInterrupt", "", false},
		{"langgraph.errors.GraphInterrupt", "Extend the deadline?", false},
		{"*errors.errorString", "context canceled", false},
		{"*url.Error", `Post "https://example.com/v1": context canceled`, false},
		{"20", "This operation was aborted", false},
		{"Error", "Request was aborted.", false},
		{"Exception", "CancelledError()Traceback (most recent call last):\n  timeout=3", false},
		{"Exception", "GraphInterrupt((Interrupt(value='Extend the deadline?'),))", false},

		{"shop.OrderCancelledError", "", true},
		{"Exception", "Canceled: no such order", true},
		{"Error", "retry after an AbortError", true},
		{"openai.InternalServerError", "upstream: context canceled", true},
		{"23", "The operation was aborted due to timeout", true},
		{"*fmt.wrapError", "call: context deadline exceeded", true},
		{"kotlinx.coroutines.TimeoutCancellationException", "", true},
		{"System.Threading.Tasks.TaskCanceledException", "The request was canceled due to the configured HttpClient.Timeout", true},
	} {
		t.Run(c.class+" "+c.message, func(t *testing.T) {
			var want any
			if c.fails {
				want = c.class
			}
			call := attrMap{"gen_ai.operation.name": "chat", "answer began": 1, "event": thrown(c.class, c.message)}
			require.Equal(t, want, eventOf(t, spantest.Merged(call, attrMap{"error.type": c.class})).Data["error"], "with error.type")
			require.Equal(t, map[bool]string{false: "call ok, answered", true: "call " + c.class + ", unanswered"}[c.fails],
				outcomesInChat(t, testSpan{"s/1", 0, 9, spantest.Merged(call, attrMap{"gen_ai.conversation.id": "c", statusError: true})}))
		})
	}
}

// statusError is a key that makes spansWithStatus set the status ERROR without an exception.
const statusError = "failed"

// outcomesInChat passes spans through the turn assembler, and summarizes the calls, the runs and the turn.
func outcomesInChat(t *testing.T, reports ...testSpan) string {
	t.Helper()
	_, events := replayWithEvents(t, []recorded{{0, packedPath, span.Pack((&pipeline{}).spans(shop, reports...))}}, 2*turns.GracePeriod)
	answered := slices.ContainsFunc(events, func(e string) bool { return strings.Contains(e, " message.bot ") })
	return outcomes(events) + map[bool]string{true: ", answered", false: ", unanswered"}[answered]
}

func outcomes(events []string) string {
	var all []string
	for _, e := range events {
		result := "ok"
		for word := range strings.FieldsSeq(e) {
			if name, value, _ := strings.Cut(word, "="); name == "error" || name == "result" {
				result = value
			}
		}
		if what := map[string]string{"llm.called": "call", "tool.called": "tool", "agent.finished": "run"}[strings.Fields(e)[1]]; what != "" {
			all = append(all, what+" "+result)
		}
	}
	slices.Sort(all)
	return strings.Join(all, ", ")
}

func TestOutcomeDependsOnEnclosingAndNestedSpans(t *testing.T) {
	run := func(attrs attrMap) testSpan {
		return testSpan{"s/1", 0, 5000, spantest.Merged(attrMap{"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": "a", "session.id": "c"}, attrs)}
	}
	call := func(id string, end uint64, attrs attrMap) testSpan {
		return testSpan{id, 1, end, spantest.Merged(attrMap{"gen_ai.operation.name": "chat"}, attrs)}
	}
	const firstChunk = "gen_ai.response.time_to_first_chunk" // the user stops a reply that has begun
	stop, bare := attrMap{"error": "CancelledError", firstChunk: 0.1}, attrMap{statusError: true, firstChunk: 0.1}
	level := attrMap{"langfuse.observation.level": "ERROR", firstChunk: 0.1}
	for name, c := range map[string]struct {
		spans    []testSpan
		want     string
		answered bool
	}{
		"stop": {[]testSpan{run(stop), call("s/2<1", 4999, stop)}, "call ok, run success", true},
		"stop after a retry": {
			[]testSpan{run(attrMap{"error": "RateLimit", "exception": "CancelledError", firstChunk: 0.1})}, "run success", true},
		"error during the cleanup": {[]testSpan{run(attrMap{"error": "CancelledError", "exception": "OSError"})}, "run failed", false},
		"bare status around a stop": {
			[]testSpan{run(bare), {"s/2<1", 0, 5000, bare}, call("s/3<2", 4999, stop)}, "call ok, run success", true},
		"bare status inside a stop":     {[]testSpan{run(stop), call("s/2<1", 4999, bare)}, "call ok, run success", true},
		"bare status long after a stop": {[]testSpan{run(bare), call("s/2<1", 100, stop)}, "call ok, run failed", false},
		"failed call long before a stop": {
			[]testSpan{run(stop), call("s/2<1", 100, bare), call("s/3<1", 4999, stop)}, "call _OTHER, call ok, run success", true},
		"failure after a stop": {
			[]testSpan{run(bare), call("s/2<1", 4900, stop), call("s/3<1", 4999, attrMap{"error": "Boom"})}, "call Boom, call ok, run failed", false},
		"timeout by cancellation": {
			[]testSpan{run(attrMap{"error": "TimeoutError"}), {"s/2<1", 0, 5000, nil}, call("s/3<2", 4999, stop)}, "call TimeoutError, run failed", false},
		"timeout long after a stop":  {[]testSpan{run(attrMap{"error": "TimeoutError"}), call("s/2<1", 100, stop)}, "call ok, run failed", false},
		"error.type names a timeout": {[]testSpan{run(spantest.Merged(stop, attrMap{"error.type": "timeout"}))}, "run failed", false},
		"Langfuse's level": {
			[]testSpan{run(level), call("s/2<1", 4999, spantest.Merged(level, attrMap{"langfuse.observation.status_message": "CancelledError"}))},
			"call ok, run success", true},
		"only the outer of two duplicates fails": {
			[]testSpan{run(bare), call("s/2<1", 4999, attrMap{"error": "Boom"}), call("s/3<2", 4998, nil)}, "call Boom, run failed", false},
		"the framework fails after the model responded": {
			[]testSpan{run(bare), call("s/2<1", 4999, attrMap{"error": "Boom"}), call("s/3<2", 4998, attrMap{"input_tokens": 9})},
			"call ok, run failed", false},
		"Genkit's agent catches the error": {
			[]testSpan{run(attrMap{"genkit:output": `{"sessionId":"c","finishReason":"failed"}`})}, "run failed", false},
		"final_answer is not a tool": {
			[]testSpan{run(nil), {"s/2<1", 1, 2, attrMap{"openinference.span.kind": "TOOL", "tool.name": "final_answer"}}}, "run success", true},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, c.want+map[bool]string{true: ", answered", false: ", unanswered"}[c.answered], outcomesInChat(t, c.spans...))
			var r pipeline
			r.translator().Translate((&pipeline{}).spans(shop, c.spans...), &r.memory, dedup.AlreadyStored)
			require.Equal(t, c.want, outcomes(r.events), "without chats")
		})
	}
}

func TestErrorMessagesAreNotStored(t *testing.T) {
	spans := (&pipeline{}).spans(shop, testSpan{"s/1", 0, 9, attrMap{
		"event": thrown("Error", "secret: context canceled"), "langfuse.observation.status_message": "secret timeout",
	}})
	require.NotContains(t, string(span.Pack(spans)), "secret")
}

// dataOf returns one field from each event of the given type.
func (r *pipeline) dataOf(t *testing.T, kind, field string) (values []string) {
	t.Helper()
	for _, payload := range r.payloads {
		var e spantest.Event
		require.NoError(t, json.Unmarshal(payload, &e))
		if e.Type == "bot."+kind {
			values = append(values, fmt.Sprint(e.Data[field]))
		}
	}
	return values
}

func TestExceptionWithoutAStatusFailsACallUnlessItThenSucceeds(t *testing.T) {
	model := attrMap{"gen_ai.request.model": "m"}
	call := model.With("gen_ai.operation.name", "chat")
	tool := attrMap{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "search"}
	for name, c := range map[string]struct {
		attrs attrMap
		want  string
	}{
		"call":                      {call.With("thrown after", 4990), "call Boom"},
		"call without an operation": {model.With("thrown after", 4990), "call Boom"},
		"call that ends late":       {call.With("thrown after", 10), "call Boom"},
		"broken stream":             {call.With("thrown after", 4990, "answer began", 100), "call Boom"},
		"tool":                      {tool.With("thrown after", 4000), "tool Boom"},

		"retry with tokens":          {call.With("thrown after", 4990, "gen_ai.usage.output_tokens", 5), "call ok"},
		"retry with a finish reason": {call.With("thrown after", 4990, "finish_reason", "stop"), "call ok"},
		"retry with a tool request":  {call.With("thrown after", 4990, "finish_reason", "tool_calls"), "call ok"},
		"retry with a stream":        {call.With("thrown after", 10, "answer began", 100), "call ok"},
		"tool that goes on":          {tool.With("thrown after", 3999), "tool ok"},
		"tool with the status OK":    {tool.With("thrown after", 4990, "went well", true), "tool ok"},
		"stop":                       {call.With("exception", "CancelledError"), "call ok"},
		"agent that catches it":      {agent.With("thrown after", 4990), "run success"},
		"other span":                 {attrMap{"thrown after": 4990}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			got := outcomesInChat(t, ownSpan(6000, attrMap{"went well": true}), testSpan{"s/2<1", 0, 5000, c.attrs})
			require.Equal(t, c.want+", answered", got)
		})
	}
}

// untyped returns the attributes of a failed span whose exception has its class only in the stack trace that follows the message.
func untyped(message, header string) attrMap {
	return attrMap{statusError: true, "exception event": attrMap{"exception.message": message + "\n\n" + header + "\n    at run (app.js:1:1)"}}
}

func TestExceptionWithoutATypeTakesItsClassFromTheStackTrace(t *testing.T) {
	question := "[\n  \"" + strings.Repeat("Extend the deadline? ", 100) + "\"\n]"
	interrupt := untyped(question, "GraphInterrupt: "+question)
	withType := func(class string, of attrMap) attrMap {
		exception, _ := of["exception event"].(attrMap)
		return of.With("exception event", exception.With("exception.type", class))
	}
	for name, c := range map[string]struct {
		attrs attrMap
		want  string
	}{
		"error":                   {untyped("429 slow down", "RateLimitError: 429 slow down"), "RateLimitError"},
		"error with a code":       {untyped("bad", "TypeError [ERR_INVALID_URL]: bad"), "TypeError"},
		"extended message":        {untyped("bad\n\nHint: read the manual\n", "AuthError: bad"), "AuthError"},
		"name in the message":     {untyped("Jane: no order\n\nJohn: none", "Error: Jane: no order\n\nJohn: none"), "Error"},
		"header of another error": {untyped("no order", "Jane: hello"), "_OTHER"},
		"no stack trace":          {attrMap{statusError: true, "exception event": attrMap{"exception.message": "\n\nJane"}}, "_OTHER"},
		"own type":                {withType("HTTPError", untyped("bad", "Error: bad")), "HTTPError"},

		"interrupt":                   {interrupt, "ok"},
		"interrupt with a vague type": {withType("Error", interrupt), "ok"},
		"no message":                  {untyped("", "ParentCommand"), "ok"},
		"stop in a wrapper":           {untyped("Request was aborted.", "WrappedError: Request was aborted."), "ok"},
	} {
		t.Run(name, func(t *testing.T) {
			tool := testSpan{"s/2<1", 0, 9, c.attrs.With("gen_ai.operation.name", "execute_tool")}
			require.Equal(t, "tool "+c.want+", answered", outcomesInChat(t, ownSpan(10, attrMap{"went well": true}), tool))
		})
	}
}

func TestAbortedRunTakesTheOutcomeOfItsSteps(t *testing.T) {
	abort := untyped("Abort", "Error: Abort")
	stop := untyped("Request was aborted.", "AbortError: Request was aborted.")
	for name, c := range map[string]struct {
		run, step, call attrMap
		want            string
	}{
		"stop":            {abort, stop, stop, "call ok, run success"},
		"timeout":         {abort, untyped("too slow", "TimeoutError: too slow"), stop, "call TimeoutError, run failed"},
		"no cancellation": {abort, nil, nil, "call ok, run failed"},
		"everything says only that it was aborted": {abort, abort, abort, "call Error, run failed"},
		"an error cancels the other steps":         {untyped("no database", "Error: no database"), stop, stop, "call ok, run failed"},
	} {
		t.Run(name, func(t *testing.T) {
			got := outcomesInChat(t, testSpan{"s/1", 0, 900, spantest.Merged(agent, c.run)}, testSpan{"s/2<1", 1, 898, c.step},
				llmSpan("s/3<2", 2, 899, c.call))
			require.Equal(t, c.want+", unanswered", got)
		})
	}
}
