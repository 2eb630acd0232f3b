package span

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
)

// classified decodes and classifies one span.
func classified(t *testing.T, s testSpan) *Step {
	t.Helper()
	spans, err := ReadAll(spantest.Request(shop, s), false)
	require.NoError(t, err)
	return ClassifyAll(spans, Path{})[0]
}

func TestPropertiesOfSpans(t *testing.T) {
	const operation = "gen_ai.operation.name"
	with := func(pairs ...any) testSpan { return testSpan{"sdk/2<1", 0, 9, attrMap{}.With(pairs...)} }
	serves := func(method string, milliseconds uint64) testSpan {
		return testSpan{"sdk/2<1", 0, milliseconds, attrMap{"server": true, "http.request.method": method}}
	}
	type examples = []testSpan
	for name, c := range map[string]struct {
		has     func(*Step) bool
		yes, no examples
	}{
		"request": {(*Step).IsRequest,
			examples{serves("POST", 1), with("server", true, "http.method", "GET"), with("server", true, "method", "GET")},
			examples{with("server", true), with("method", "GET"), with("server", true, "method", "GET", "http.status_code", 101)}},
		"upgrade":        {(*Step).IsUpgrade, examples{with("http.response.status_code", 101)}, examples{with("http.response.status_code", 200)}},
		"socket message": {(*Step).IsSocketMessage, examples{with("asgi.event.type", "websocket.send")}, examples{with("asgi.event.type", "http.request")}},
		"root":           {(*Step).IsRoot, examples{{ID: "sdk/1"}, with("remote", true), with("server", true), with("consumer", true)}, examples{with()}},
		"whole turn": {(*Step).MayBeWholeTurn,
			examples{{ID: "sdk/1"}, serves("POST", 200)},
			examples{with(), serves("POST", 199), with("server", true, "method", "GET"), with("server", true, "http.method", "GET")}},
		"routine": {(*Step).IsRoutine,
			examples{{ID: "sdk/1"}, serves("GET", 999), serves("HEAD", 1), serves("OPTIONS", 1)},
			examples{with(), serves("GET", 1000), serves("PUT", 1), with("remote", true, "method", "POST")}},
		"incidental ID": {(*Step).HasIncidentalID,
			examples{with("sessionId", "c", "method", "GET"), with("chat.id", "c", "scope", "instrumentation.redis"), with("thread_id", "c", "method", "GET")},
			examples{with("session.id", "c"), with("gen_ai.conversation.id", "c", "method", "GET")}},
		"background": {(*Step).IsBackground, examples{with("bot.chats", "false")}, examples{with(), with("bot.chats", "True")}},
		"voice agent": {(*Step).IsVoiceAgent,
			examples{with("scope", "livekit-agents"), with("scope", "pipecat.turn"), with("name", "user_turn"), with("name", "agent_turn"), with("turn.number", 1)},
			examples{with()}},
		"user input": {(*Step).HasUserInput, examples{with("lk.user_input", "hi"), with("lk.pii.user_input", "hi")}, examples{with("lk.user_input", "")}},
		"chat call": {(*Step).IsChatCall,
			examples{with(operation, "chat"), with("gen_ai.response.model", "m", "failed", true), with("gen_ai.request.model", "m", "output_tokens", 1)},
			examples{with(operation, "embeddings"), with(operation, "rerank"), with("gen_ai.request.model", "m"), with("input_tokens", 1)}},
		"tool execution": {(*Step).IsToolExecution, examples{with(operation, "execute_tool")}, examples{with(operation, "retrieval"), with()}},
		"tool by name": {func(s *Step) bool { return s.Kind() == event.ToolCalled },
			examples{with("name", "search", "tool.name", "search")},
			examples{with("name", "search", "tool.name", "search", "input_tokens", 1)}},
		"leaves its process": {func(s *Step) bool { return s.LeavesProcess() },
			examples{with()},
			examples{with("server", true), with("consumer", true)}},
		"outside totals": {(*Step).IsOutsideTotals,
			examples{
				with("scope", "@voltagent/core", "agent.state", "completed"), with("scope", "@voltagent/core", "span.type", "llm", "failed", true),
				with("scope", "@voltagent/core", "span.type", "llm", "llm.operation", "generateTitle"),
			},
			examples{with("agent.state", "completed"), with("scope", "@voltagent/core", "span.type", "tool", "failed", true)}},
		"canceled": {(*Step).WasCanceled,
			examples{with("scope", "@voltagent/core", "agent.state", "cancelled"),
				with("error.type", "AbortError"), with("error.type", "AbortError", "exception", "AbortError")},
			examples{with("error.type", "AbortError", "exception", "TimeoutError"), with("error.type", "E", "exception", "AbortError")}},
		"timed out": {func(s *Step) bool { return s.cause == timedOut },
			examples{with("error.type", "E", "event", attrMap{"exception.type": "E", "exception.message": "timed out"})},
			examples{with("error.type", "E", "event", attrMap{"exception.type": "Caught", "exception.message": "timed out"})}},
		"convention": {(*Step).FollowsConvention, examples{with("logfire.span_type", "span"), with("tool.name", "x")}, examples{with()}},
		"framework": {(*Step).IsFromFramework,
			examples{with("openinference.span.kind", "CHAIN"), with("tool.name", "x")},
			examples{with("logfire.span_type", "span"), with("span.type", "web")}},
		"only evaluates": {(*Step).OnlyEvaluates, examples{with("annotation.name", "tone")}, examples{with(), with("evaluation.name", "tone", operation, "chat")}},
		"score": {(*Step).IsScore,
			examples{with("scope", scoreScope, "name", evaluationEvent, "begins", 0)},
			examples{with("scope", scoreScope, "name", evaluationEvent), with("scope", scoreScope, "begins", 0), with("name", evaluationEvent, "begins", 0)}},
		"error": {(*Step).EndedWithError,
			examples{with("failed", true), with("exception", "E", "langsmith.span.kind", "chain")},
			examples{with("exception", "E"), with("langsmith.span.kind", "chain"), with("error", "CancelledError")}},
		"wants a tool": {(*Step).WantsTool,
			examples{
				with("gen_ai.response.finish_reasons", "tool_calls"), with("gen_ai.response.finish_reason", "function_call"),
				with("gen_ai.response.stop_reason", "TOOL_USE"), with("llm.stop_reason", "tool_use"), with("ai.response.finishReason", "tool-calls"),
				with("finish_reason", "tool_calls", "llm.finish_reason", "stop"), with("gen_ai.completion.0.finish_reason", "tool_calls"),
				with("gen_ai.completion.0.tool_calls.0.name", "search", "finish_reason", "STOP"),
			},
			examples{with("finish_reason", "stop"), with("gen_ai.completion.0.name", "clerk")}},
		"output": {func(s *Step) bool { return HasOutput(s) },
			examples{
				with("output_tokens", 1), with("answer began", 1), with("ai.response.msToFirstChunk", 1), with("finish_reason", "stop"),
				with("ai.response.text", "hi"), with("gen_ai.completion", "hi"), with("gen_ai.completion", `[{"text": "hi"}]`),
				with("gen_ai.completion.0.content", "hi", "gen_ai.completion.1.content", ""), with("llm.output_messages.0.message.content", "hi"),
				with("llm.output_messages.0.message.contents.0.message_content.text", "hi"),
			},
			examples{
				with("input_tokens", 1), with("finish_reason", "stop", "failed", true), with("finish_reason", "tool_calls"), with("finish_reason", ""),
				with("gen_ai.completion", ""), with("gen_ai.completion", "null"), with("gen_ai.completion", `""`),
				with("gen_ai.completion", `[{"content": ""}]`), with("ai.response.text", ""),
			}},
	} {
		t.Run(name, func(t *testing.T) {
			for _, s := range c.yes {
				require.True(t, c.has(classified(t, s)), s)
			}
			for _, s := range c.no {
				require.False(t, c.has(classified(t, s)), s)
			}
		})
	}
}

func TestMessagesAreReadFromEveryAttribute(t *testing.T) {
	const request = `{"role":"assistant","tool_calls":[{"function":{"name":"search"}},{"function":{"name":"refund"}}]}`
	for input, output := range map[string]string{
		"gen_ai.input.messages":        "gen_ai.output.messages",
		"gen_ai.prompt":                "gen_ai.completion",
		"ai.prompt.messages":           "ai.response.toolCalls",
		"langfuse.observation.input":   "langfuse.observation.output",
		"mlflow.spanInputs":            "mlflow.spanOutputs",
		"genkit:input":                 "genkit:output",
		"gcp.vertex.agent.llm_request": "gcp.vertex.agent.llm_response",
		"input":                        "gen_ai.completion",
		"llm.messages":                 "gen_ai.completion",
	} {
		s := classified(t, chatCall(attrMap{
			input:  `[{"role":"user"},{"role":"human"},` + request + `,{"role":"tool"}]`,
			output: `[{"type":"tool_use","name":"track"}]`,
		}))
		require.Equal(t, RoleTool, s.LastRole(), input)
		require.Equal(t, 2, s.UserMessages(), input)
		require.Equal(t, []string{"search", "refund"}, s.AnsweredTools(), input)
		require.Equal(t, []string{"track"}, s.RequestedTools(), output)
	}
}

func TestFlattenedToolResultIsNoUserMessage(t *testing.T) {
	messages := attrMap{"llm.input_messages.10.message.role": "user", "llm.input_messages.2.message.role": "user", "llm.input_messages.9.message.role": "ai"}
	for id, want := range map[string]string{"": "user 2", "call-1": "tool 1"} {
		s := classified(t, chatCall(messages.With("llm.input_messages.10.message.tool_call_id", id)))
		require.Equal(t, want, fmt.Sprintf("%s %d", s.LastRole(), s.UserMessages()))
	}
}

func TestNameDigestIgnoresCountersAndIDs(t *testing.T) {
	digest := func(name string) NameDigest {
		return classified(t, testSpan{"sdk/1", 0, 9, attrMap{"name": name, "server": true, "method": "POST"}}).NameDigest()
	}
	require.Equal(t, digest("POST /chats/ab-12/turn1"), digest("POST /chats/3F/turn22"))
	require.NotEqual(t, digest("POST /chats"), digest("POST /title"))
	for _, route := range []string{"/chat/completions", "/v1/completions", "/v1/messages", "/v1/responses"} {
		require.Equal(t, ModelEndpoint, digest("POST "+route), route)
	}
	require.Zero(t, digest(""))
	require.Zero(t, classified(t, chatCall(attrMap{"name": "POST /v1/messages"})).NameDigest())
}

func TestFieldsAllowWhatAnEventCanHold(t *testing.T) {
	for f, limit := range map[Field]float64{
		Cost: event.MaxCost, FirstChunk: event.MaxSeconds, FirstChunkMillis: 1000 * event.MaxSeconds, InputTokens: event.MaxTokens,
	} {
		for n, want := range map[float64]bool{-1: false, 0: true, 0.5: f != InputTokens, limit: true, 2 * limit: false} {
			require.Equal(t, want, f.allows(n), "field %d, value %v", f, n)
		}
	}
}

func TestIntervalArithmetic(t *testing.T) {
	require.EqualValues(t, 7, Interval{3, 10}.Length())
	require.Zero(t, Interval{10, 3}.Length())
	require.EqualValues(t, 4, Interval{3, 10}.EndGap(Interval{1, 14}))
	require.EqualValues(t, 4, Interval{1, 14}.EndGap(Interval{3, 10}))
	require.Equal(t, spantest.StartSecond*1e9+6e6, classified(t, testSpan{"sdk/1", 2, 10, nil}).Midpoint())
	require.Zero(t, classified(t, testSpan{"sdk/1", 10, 2, nil}).Duration())
	require.Zero(t, classified(t, chatCall(attrMap{"begins": 0})).Duration())
}

func TestToolNamesAreSplitIntoWords(t *testing.T) {
	words, qualified := ToolWords("mcp__desk.openCRMTicket_v2")
	require.Equal(t, []string{"mcp", "desk", "open", "crm", "ticket", "v2"}, words)
	require.Equal(t, []bool{false, true, true, false, false, false}, qualified)
}

func TestPricingDetailsHaveEachKindOfAudio(t *testing.T) {
	s := classified(t, chatCall(attrMap{
		"gen_ai.response.model": "m", "gen_ai.usage.audio.input_tokens": 5, "gen_ai.usage.audio.output_tokens": 3,
		"gen_ai.usage.audio.cache_read.input_tokens": 2,
	}))
	require.Equal(t, PricingDetails{ResponseModel: "m", AudioInput: 5, AudioOutput: 3, AudioCacheRead: 2}, PricingOf(s))
}

func TestBothDecodersAndTheSpanStreamKeepEveryField(t *testing.T) {
	request := spantest.Request(shop, testSpan{"sdk/2<1", 3, 9, attrMap{
		"name": "user_turn", "server": true, "remote": true, "status message": "timed out", "trace state": "ot=th:8", "about": "t/3",
		"answer began": 2, "exception": "E", "input_tokens": 7, "operation.cost": 0.25,
	}})
	binary, err := ReadAll(request, false)
	require.NoError(t, err)
	fromJSON, err := ReadAll(spantest.AsJSON(t, request), true)
	require.NoError(t, err)
	for _, s := range ClassifyAll(slices.Concat(binary, fromJSON, repack(t, binary)), Path{}) {
		require.Equal(t, "shop sdk user_turn 6ms", fmt.Sprint(s.Bot(), " ", s.Scope(), " ", s.Name(), " ", s.Duration()))
		require.Equal(t, outcome{errorName: "E", exception: "E", raised: true, cause: timedOut}, s.outcome)
		require.Equal(t, []string{"7", "0.25", "0.002", "0.5"},
			[]string{s.Text(InputTokens), s.Text(Cost), s.Text(FirstChunk), s.attrs.text(samplingAttribute)})
		require.True(t, s.IsServer())
		require.True(t, s.remote)
		require.Len(t, s.Links(), 1)
	}
}

func TestNamesThatLookLikeIDs(t *testing.T) {
	for isUser, names := range map[bool]string{
		false: "app.conversation.id conv_id convoId app.session-id app.thread_id chatid dialogID dialogue_id room_id",
		true:  "app.user.id customer_id visitor_id sender_id contact_id member_id participant_id caller_id",
	} {
		for name := range strings.FieldsSeq(names) {
			require.Equal(t, []UnreadID{{name, isUser}}, classified(t, chatCall(attrMap{name: "1"})).UnreadIDs())
		}
	}
	for name := range strings.FieldsSeq("thread.id order_id user_ip user_ad mcp.session.id api_key_user_id db.user.id " +
		"process.user.id tls.session_id lk.room_id") {
		require.Empty(t, classified(t, chatCall(attrMap{name: "1"})).UnreadIDs(), name)
	}
}

func TestExceptionsOfAllRuntimesAndFrameworksHaveTheirCause(t *testing.T) {
	for want, names := range map[cause]string{
		canceled: `asyncio.CancelledError GeneratorExit KeyboardInterrupt ClientDisconnect ClientDisconnected WebSocketDisconnect
			RequestAborted AbortError ABORT_ERR APIUserAbortError CanceledError ERR_CANCELED ResponseAborted Outer$CancellationException
			JobCancellationException ClientAbortException AsyncRequestNotUsableException OperationCanceledException TaskCanceledException
			Canceled Cancelled CANCELLED canceled cancelled 499 client_disconnect client_disconnected RunCancelled
			_FunctionToolCancelledError _RedactedExceptionCancellationError RunCancelledException WorkflowCancelledByUser`,
		interrupted: `MyGraphInterrupt MyNodeInterrupt MyParentCommand GraphBubbleUp GraphDrained ApprovalRequired CallDeferred
			SkipModelRequest SkipToolValidation SkipToolExecution InterruptException InterruptError StopAgentRun WaitingForEvent
			ToolInterruptError toolInterruptError Interrupt GenkitInterrupt NodeInterruptedError HumanFeedbackPending BreakpointException
			WorkflowInterrupted UserInputRequiredException MiddlewareTermination`,
		timedOut: "ReadTimeout ETIMEDOUT DeadlineExceeded",
		"":       "OrderCancelledError 500",
	} {
		for name := range strings.FieldsSeq(names) {
			require.Equal(t, want, causeOfType(name), name)
		}
	}
}

func TestEveryMessageFormatYieldsItsRolesAndTools(t *testing.T) {
	for want, names := range map[Role]string{
		RoleUser: "user human", RoleAssistant: "assistant ai model tool-call", RoleSystem: "system developer", RoleTool: "tool function tool-response",
	} {
		for name := range strings.FieldsSeq(names) {
			require.Equal(t, want, scanMessages(`[{"role":"`+name+`"}]`).lastRole, name)
		}
	}
	request := messageList{lastRole: RoleAssistant, tools: []string{"search"}}
	result := messageList{lastRole: RoleTool}
	for _, c := range []struct {
		format, names string
		want          messageList
	}{
		{`{%q:[{"role":"tool"}]}`, "messages message contents content parts choices generations kwargs input output", result},
		{`[{%q:[{"role":"tool"}]}]`, "input output", messageList{}},
		{`{%q:{"name":"search"}}`, "tool_calls toolCalls function_call functionCall toolRequest toolUse", request},
		{`[{"type":%q,"name":"search"}]`, "tool_call tool-call tool_use function_call", request},
		{`{"role":"user","parts":[{%q:{}}]}`, "functionResponse function_response toolResponse toolResult", result},
		{`{"role":"user","parts":[{"type":%q}]}`, "tool_call_response tool-result tool_result function_call_output", result},
	} {
		for name := range strings.FieldsSeq(c.names) {
			text := fmt.Sprintf(c.format, name)
			require.Equal(t, c.want, scanMessages(text), text)
		}
	}
}

func TestNestedTokenDetailsAreRead(t *testing.T) {
	for attribute, usage := range map[string]string{
		"langfuse.observation.usage_details": `{"prompt_tokens_details":{"audio_tokens":5},"completion_tokens_details":{"audio_tokens":3}}`,
		"langsmith.metadata.usage_metadata":  `{"input_token_details":{"audio":5},"output_token_details":{"audio":3}}`,
	} {
		require.Equal(t, PricingDetails{AudioInput: 5, AudioOutput: 3}, PricingOf(classified(t, chatCall(attrMap{attribute: usage}))), attribute)
	}
}

func TestScoreWithoutATraceIsASessionScore(t *testing.T) {
	for target, want := range map[string]bool{"sessionId": true, "traceId": false} {
		score, err := DecodeScore(fmt.Appendf(nil, `{%q:"a","name":"tone","value":1}`, target), time.Unix(1, 0))
		require.NoError(t, err)
		require.Equal(t, want, score.IsSessionScore(), target)
		require.Equal(t, !want, score.IsTraceScore(), target)
	}
}

func TestNestedCacheAndReasoningTokensArePartOfTheCounts(t *testing.T) {
	const usage = `{"input":90,"output":20,"input_tokens_details":{"cached_tokens":7,"cache_write_tokens":5},` +
		`"output_tokens_details":{"reasoning_tokens":3}}`
	s := classified(t, chatCall(attrMap{"langfuse.observation.usage_details": usage}))
	require.Equal(t, event.Tokens{Input: 90, Output: 20, CacheRead: 7, CacheWrite: 5, Reasoning: 3}, UsageOf(s))
}

func TestOutcomesAreReconciledWithSpansThatEndWithinASecond(t *testing.T) {
	unexplained := attrMap{"failed": true}
	aborted := attrMap{"error": "AbortError"}
	timeout := attrMap{"error": "TimeoutError"}
	stopped := outcome{controlFlow: true, cause: canceled}
	for name, c := range map[string]struct {
		outer, inner attrMap
		changed      int
		want         outcome
	}{
		"canceled by a timeout":       {timeout, aborted, 1, outcome{errorName: "TimeoutError", cause: timedOut}},
		"error inside a cancellation": {aborted, unexplained, 1, stopped},
		"error around a cancellation": {unexplained, aborted, 0, stopped},
	} {
		t.Run(name, func(t *testing.T) {
			reconciled := func(outerEnd uint64) outcome {
				steps := []*Step{classified(t, testSpan{"sdk/1", 0, outerEnd, c.outer}), classified(t, testSpan{"sdk/2<1", 1, 9, c.inner})}
				ReconcileOutcomes(steps)
				return steps[c.changed].outcome
			}
			require.Equal(t, c.want, reconciled(1009))
			require.NotEqual(t, c.want, reconciled(1010))
		})
	}
}

func TestNestedSpanThatEndsLastExplainsAnError(t *testing.T) {
	for end, want := range map[uint64]bool{4: false, 5: false, 6: true} {
		outer := testSpan{"sdk/1", 0, 9, attrMap{"failed": true}}
		aborted := testSpan{"sdk/2<1", 1, end, attrMap{"error": "AbortError"}}
		failed := testSpan{"sdk/3<1", 1, 5, attrMap{"error": "E"}}
		for _, nested := range [][2]testSpan{{aborted, failed}, {failed, aborted}} {
			steps := []*Step{classified(t, outer), classified(t, nested[0]), classified(t, nested[1])}
			ReconcileOutcomes(steps)
			require.Equal(t, want, steps[0].WasCanceled(), nested)
		}
	}
}

func TestOnlyCallsOfTheSameOperationCanBeDuplicates(t *testing.T) {
	for operation, want := range map[string]string{
		"chat": ChatKey, "text_completion": ChatKey, "embeddings": "embeddings", "rerank": "other",
	} {
		require.Equal(t, want, classified(t, testSpan{"sdk/1", 0, 9, attrMap{"gen_ai.operation.name": operation}}).DedupKey(), operation)
	}
}

func TestTokensThatOnlyTheTotalIncludesAreAdded(t *testing.T) {
	const cached, reasoning, total = "gen_ai.usage.cache_read_input_tokens", "gen_ai.usage.reasoning_tokens", "gen_ai.usage.total_tokens"
	counts := attrMap{"input_tokens": 100, "output_tokens": 20}
	for want, attrs := range map[event.Tokens]attrMap{
		{Input: 140, Output: 25, CacheRead: 40, Reasoning: 5}: counts.With(cached, 40, reasoning, 5, total, 165),
		{Input: 140, Output: 20, CacheRead: 40, Reasoning: 5}: counts.With(cached, 40, reasoning, 5, total, 160),
		{Input: 100, Output: 25, CacheRead: 40, Reasoning: 5}: counts.With(cached, 40, total, 125),
		{Input: 100, Output: 20, CacheRead: 100}:              counts.With(cached, 100),
		{Input: 201, Output: 20, CacheRead: 101}:              counts.With(cached, 101),
		{Input: 100}:                                          {"input_tokens": 100, total: 120},
	} {
		require.Equal(t, want, UsageOf(classified(t, chatCall(attrs))), attrs)
	}
}

func TestLangfuseUsageHasEachKindOfAudio(t *testing.T) {
	const usage = `{"input_audio": 5, "output_audio": 3, "input_cached_audio": 2}`
	s := classified(t, chatCall(attrMap{"langfuse.observation.usage_details": usage}))
	require.Equal(t, PricingDetails{AudioInput: 7, AudioOutput: 3, AudioCacheRead: 2}, PricingOf(s))
}

func TestSpecificAttributesTakePrecedenceOverGeneralAttributes(t *testing.T) {
	named := func(pairs ...any) *Step { return classified(t, testSpan{"sdk/1", 0, 9, attrMap{}.With(pairs...)}) }
	require.Equal(t, "a", ToolOf(named("gen_ai.tool.name", "a", "traceloop.entity.name", "b")))
	require.Equal(t, "a", AgentOf(named("gen_ai.agent.name", "a", "traceloop.entity.name", "b")))
	require.Equal(t, "a", AgentOf(named("traceloop.entity.name", "a", "gen_ai.agent.id", "b")))
	require.Equal(t, "a", AgentOf(named("scope", "@voltagent/core", "agent.state", "completed", "name", "subagent:a")))
	require.Equal(t, "a", ModelOf(named("llm.invocation_parameters", `{"model_name": "b", "model": "a"}`)))
	require.Equal(t, "a", named("langsmith.metadata.thread_id", "a", "langsmith.metadata.conversation_id", "b").Text(Chat))
}

func TestOnlyKnownAttributesOfEvaluationsAreKept(t *testing.T) {
	for name, want := range map[string]bool{
		"evaluation.name": true, "evaluations.0.evaluation.score": true, "annotation.label": true,
		"evaluation.explanation": false, "annotation.last_annotation": false, "operation.name": false,
	} {
		require.Equal(t, want, isEvaluationAttribute(name), name)
	}
}

func TestNamesAreNormalizedAndTruncatedBetweenCharacters(t *testing.T) {
	rest := strings.Repeat("a", event.MaxName-1)
	require.Equal(t, "m", TruncateName(" m "))
	require.Equal(t, "m", TruncateModel(" m "))
	require.Equal(t, rest+"b", TruncateName(rest+"bc"))
	require.Equal(t, "c"+rest, TruncateModel("bc"+rest))
	require.Equal(t, rest, TruncateName(rest+"é"))
	require.Equal(t, rest, TruncateModel("é"+rest))
}
