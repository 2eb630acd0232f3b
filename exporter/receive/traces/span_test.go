package traces

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	common "go.opentelemetry.io/proto/otlp/common/v1"
	resources "go.opentelemetry.io/proto/otlp/resource/v1"
	trace "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// report is a span as a test writes it: "scope/id" or "scope/id<parent", the milliseconds of its begin and end, and attributes.
type report struct {
	span     string
	from, to uint64
	is       is
}

type is map[string]any

const second = uint64(1_800_000_000)

// attributes may hold "name", "error" and the like, which are no attributes.
func (r report) proto() (*trace.Span, string) {
	scope, id, _ := strings.Cut(r.span, "/")
	id, parent, _ := strings.Cut(id, "<")
	s := &trace.Span{
		TraceId: bytes.Repeat([]byte(" "), 16), SpanId: []byte(id), ParentSpanId: []byte(parent), Name: "x", Kind: trace.Span_SPAN_KIND_CLIENT,
		StartTimeUnixNano: second*1e9 + r.from*1e6, EndTimeUnixNano: second*1e9 + r.to*1e6,
	}
	for _, name := range slices.Sorted(maps.Keys(r.is)) {
		switch v := r.is[name]; name {
		case "name":
			s.Name = v.(string)
		case "error":
			s.Status = &trace.Status{Code: trace.Status_STATUS_CODE_ERROR}
			s.Events = append(s.Events, &trace.Span_Event{Name: exceptionEvent, Attributes: keyValues(is{"exception.type": v})})
		case "remote": // the span around it
			s.Flags = isRemote
		case "server":
			s.Kind = trace.Span_SPAN_KIND_SERVER
		case "consumer":
			s.Kind = trace.Span_SPAN_KIND_CONSUMER
		case "went well":
			s.Status = &trace.Status{Code: trace.Status_STATUS_CODE_OK}
		case "begins":
			s.StartTimeUnixNano = 0 // nobody knows when
		case "ends":
			s.EndTimeUnixNano = 0
		case "trace":
			s.TraceId = fmt.Appendf(nil, "%-16v", v)
		case "about": // another span, as TRACE/ID
			of, id, _ := strings.Cut(v.(string), "/")
			s.Links = append(s.Links, &trace.Span_Link{TraceId: fmt.Appendf(nil, "%-16s", of), SpanId: []byte(id)})
		case "answer began": // in milliseconds after the span
			at := s.StartTimeUnixNano + uint64(v.(int))*1e6
			s.Events = append(s.Events, &trace.Span_Event{Name: firstWords[0], TimeUnixNano: at}, &trace.Span_Event{Name: firstWords[0], TimeUnixNano: 2 * at})
		case "exception": // that did not end the span
			s.Events = append(s.Events, &trace.Span_Event{Name: exceptionEvent, Attributes: keyValues(is{"exception.type": v})})
		case "event", "second event":
			s.Events = append(s.Events, &trace.Span_Event{Attributes: keyValues(v.(is))})
		default:
			s.Attributes = append(s.Attributes, keyValues(is{name: v})...)
		}
	}
	return s, scope
}

func keyValues(of is) (all []*common.KeyValue) {
	for _, name := range slices.Sorted(maps.Keys(of)) {
		v := of[name]
		value := &common.AnyValue{Value: &common.AnyValue_StringValue{StringValue: fmt.Sprint(v)}}
		switch v := v.(type) {
		case int:
			value.Value = &common.AnyValue_IntValue{IntValue: int64(v)}
		case float64:
			value.Value = &common.AnyValue_DoubleValue{DoubleValue: v}
		}
		all = append(all, &common.KeyValue{Key: name, Value: value})
	}
	return all
}

// requests has the events made of what comes in several requests.
type requests struct {
	earlier  Relations
	payloads [][]byte
	events   []string
	refused  []string
}

// requestOf returns a request in protobuf.
func requestOf(resource is, reports ...report) []byte {
	data := &trace.ResourceSpans{Resource: &resources.Resource{Attributes: keyValues(resource)}}
	for _, one := range reports {
		s, scope := one.proto()
		data.ScopeSpans = append(data.ScopeSpans, &trace.ScopeSpans{Scope: &common.InstrumentationScope{Name: scope}, Spans: []*trace.Span{s}})
	}
	request, err := proto.Marshal(&trace.TracesData{ResourceSpans: []*trace.ResourceSpans{data}})
	if err != nil {
		panic(err) // a report is not one of OTLP
	}
	return request
}

func (r *requests) spans(resource is, reports ...report) []*Span {
	spans, err := readSpans(requestOf(resource, reports...), false)
	if err != nil {
		panic(err)
	}
	return spans
}

func readSpans(request []byte, isJSON bool) (spans []*Span, err error) {
	err = Spans(bytes.NewReader(request), isJSON, func(s *Span) error {
		spans = append(spans, s)
		return nil
	})
	return spans, err
}

func (r *requests) translator() *Translator {
	return &Translator{
		Keep: func(s *Step, e *event.Event, payload []byte) {
			one := line(payload)
			if b := s.Bill(); e.Kind == event.LLMCalled && b != (Bill{}) {
				one += fmt.Sprintf(" billed as %+v", b)
			}
			r.payloads, r.events = append(r.payloads, payload), append(r.events, one)
		},
		Refuse: func(_ *Step, reject *event.Reject, why string) {
			r.refused = append(r.refused, reject.Reason.String()+" "+why)
		},
	}
}

func (r *requests) send(resource is, reports ...report) {
	d := NewDelivery()
	r.translator().Translate(r.spans(resource, reports...), &r.earlier, d)
	d.stored = true
	close(d.done)
}

// lose has a request translated that cannot be stored.
func (r *requests) lose(resource is, reports ...report) {
	d := NewDelivery()
	(&requests{}).translator().Translate(r.spans(resource, reports...), &r.earlier, d)
	close(d.done)
}

// Whatever instrumentations send, each call, tool, run and evaluation counts once, and a wrong attribute costs itself alone.
func TestSpans(t *testing.T) {
	with := func(some, more is) is {
		all := maps.Clone(some)
		maps.Copy(all, more)
		return all
	}
	long := strings.Repeat("a", 127) + "éz"
	chat := is{"gen_ai.operation.name": "chat", "gen_ai.provider.name": "openai", "gen_ai.request.model": "gpt-5"}
	used := with(chat, is{"gen_ai.usage.input_tokens": 100, "gen_ai.usage.output_tokens": 20})
	arize := is{"openinference.span.kind": "LLM", "llm.provider": "openai", "llm.model_name": "gpt-5-2026-01-01", "llm.invocation_parameters": `{"model": "gpt-5"}`}
	priced := with(arize, is{"llm.token_count.prompt": 100, "llm.token_count.completion": 20, "llm.cost.total": 0.25, "session.id": "c"})
	got := map[string][]string{}
	for _, c := range []struct {
		name    string
		reports []report
	}{
		// An attribute costs at most itself.
		{"id of Microsoft Teams", []report{{"s/1", 0, 9, with(chat, is{"gen_ai.conversation.id": strings.Repeat("a", 131)})}}},
		{"long error", []report{{"s/1", 0, 9, with(chat, is{"error.type": long})}}},
		{"long tool", []report{{"s/1", 0, 9, is{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": long}}}},
		{"long agent", []report{{"s/1", 0, 9, is{"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": long, "gen_ai.conversation.id": 7}}}},
		{"path of a model", []report{{"s/1", 0, 9, with(chat, is{"gen_ai.request.model": "é/" + strings.Repeat("b", 127)})}}},
		{"numbers as text", []report{{"s/1", 0, 9, with(chat, is{"gen_ai.usage.input_tokens": "100", "gen_ai.usage.output_tokens": " 20 ", "gen_ai.usage.cost": "0.5"})}}},
		{"texts as numbers", []report{{"s/1", 0, 9, with(chat, is{"gen_ai.conversation.id": 12345678901234567, "error.type": 429, "gen_ai.request.model": 5.5})}}},
		{"numbers that are none", []report{{"s/1", 0, 9, with(chat, is{"gen_ai.usage.input_tokens": -7, "gen_ai.usage.output_tokens": 1.5, "gen_ai.usage.cost": "free", "gen_ai.response.time_to_first_chunk": 1e9})}}},
		{"the next name where the first is no number", []report{{"s/1", 0, 9, with(chat, is{"gen_ai.usage.input_tokens": "?", "gen_ai.usage.prompt_tokens": 100})}}},
		{"cost of a gateway", []report{
			{"ai/1", 0, 9, with(chat, is{"ai.response.providerMetadata": `{"openrouter": {"usage": {"cost": 0.25}}}`})}, {"ai/2", 10, 19, with(chat, is{"ai.response.providerMetadata": `{"openai": {}, "gateway": {"cost": "0.25"}}`})},
		}},
		{"cost of something else", []report{{"ai/1", 0, 9, with(chat, is{"ai.response.providerMetadata": `{"openai": {"cost": 1}}`})}}},
		{"blanks", []report{{"s/1", 0, 9, with(chat, is{"gen_ai.conversation.id": " \n", "gen_ai.provider.name": " ", "gen_ai.request.model": "m"})}}},
		{"tokens of the cache beside the input", []report{{"s/1", 0, 9, with(chat, is{"gen_ai.usage.input_tokens": 12, "gen_ai.usage.cache_read.input_tokens": 1000})}}},
		{"score out of range", []report{{"s/1", 0, 9, is{"event": is{"gen_ai.evaluation.name": "tone", "gen_ai.evaluation.score.value": 4, "gen_ai.evaluation.score.label": "good"}}}}},
		{"score out of range, and nothing else", []report{{"s/1", 0, 9, is{"gen_ai.evaluation.name": "tone", "gen_ai.evaluation.score.value": 4}}}},
		{"names with anything in them", []report{{"s/1", 0, 9, is{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": `"a" \b <c> & d'é` + "\t👍\x7f", "gen_ai.conversation.id": `\`}}}},
		{"what a user says outside of chats", []report{{"s/1", 0, 9, is{"gen_ai.evaluation.name": "user_feedback", "gen_ai.evaluation.score.value": 1}}}},
		{"several evaluations", []report{{"s/1", 0, 9, is{
			"evaluations.0.evaluation.name": "tone", "evaluations.0.evaluation.label": "kind", "evaluations.0.evaluation.score": 0.25,
			"annotations.1.annotation.name": "length", "annotations.1.annotation.score.label": "short", "annotations.1.annotation.score.value": "1",
			"event": is{"evaluation.name": "truth", "evaluation.score.value": 7, "evaluation.score.max": 10},
		}}}},
		{"what says nothing of a score", []report{{"s/1", 0, 9, is{"event": is{"gen_ai.evaluation.name": "tone", "gen_ai.evaluation.score.value": 0.5, "gen_ai.evaluation.score.min": 1, "gen_ai.evaluation.score.max": 1}}}}},
		{"an end before the begin", []report{{"s/1", 9, 0, chat}}},
		{"no begin", []report{{"s/1", 0, 9, with(chat, is{"begins": "?"})}}},
		{"no end", []report{{"s/1", 0, 9, with(chat, is{"ends": "?"})}}},
		{"a price that nobody knew", []report{{"s/1", 0, 9, with(used, is{"gen_ai.usage.cost": 0})}, {"s/2", 10, 19, with(chat, is{"gen_ai.usage.cost": 0})}}},
		{"an agent with an id and a name", []report{{"s/2<1", 1, 8, chat}, {"s/1", 0, 9, is{"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": "clerk", "gen_ai.agent.id": "a-7"}}}},
		{"environment of the span, and of its process", []report{{"s/1", 0, 9, with(chat, is{"deployment.environment": "Stage"})}}},

		{"two exceptions", []report{{"s/1", 0, 9, with(chat, is{"error": "Timeout", "exception": "Aborted"})}}},
		{"an exception beside LangGraph's own", []report{{"s/1", 0, 9, with(chat, is{"error": "GraphInterrupt", "exception": "Aborted"})}}},
		{"an exception that nobody names", []report{{"s/1", 0, 9, with(chat, is{"error": ""})}}},
		{"an exception that was caught", []report{{"s/1", 0, 9, with(chat, is{"exception": "Aborted"})}}},
		{"an answer that began with its span", []report{{"s/1", 0, 9, with(chat, is{"answer began": 0})}}},
		{"when an answer began, by an attribute and by an event", []report{{"s/1", 0, 900, with(chat, is{"answer began": 250, "gen_ai.response.time_to_first_chunk": 0.125})}}},
		{"spans named by methods", []report{
			{"dspy/1", 0, 9, is{"name": "Search.__call__", "openinference.span.kind": "TOOL"}}, {"dspy/2", 10, 19, is{"name": "Clerk.forward", "openinference.span.kind": "AGENT"}}, {"haystack/3", 20, 29, is{"name": "Clerk.run", "openinference.span.kind": "AGENT"}},
		}},
		{"the model that answered, with its date", []report{
			{"s/1", 0, 9, is{"gen_ai.operation.name": "chat", "gen_ai.response.model": "gpt-5-2026-01-01"}}, {"s/2", 10, 19, is{"gen_ai.operation.name": "chat", "gen_ai.response.model": "claude-5@20260101"}}, {"s/3", 20, 29, is{"gen_ai.response.model": "m-7", "gen_ai.usage.output_tokens": 7}},
			{"oi/4", 30, 39, is{"openinference.span.kind": "LLM", "llm.invocation_parameters": `{"model_name": "gpt-5"}`}}, {"oi/5", 40, 49, is{"openinference.span.kind": "LLM", "llm.invocation_parameters": `{"id": "r-1", "model": "gpt-5-20260101"}`}},
		}},
		{"an agent that its span names", []report{{"langchain/2<1", 1, 8, is{"name": "step", "gen_ai.agent.name": "clerk"}}, {"langchain/1", 0, 9, is{"name": "clerk", "gen_ai.agent.name": "clerk"}}}},
		{"an agent without a name, with tokens", []report{{"s/1", 0, 9, is{"name": "invoke_agent", "gen_ai.operation.name": "invoke_agent", "gen_ai.usage.output_tokens": 7}}}},
		{"an agent with an id alone", []report{{"s/1", 0, 9, is{"name": "x", "gen_ai.operation.name": "invoke_agent", "gen_ai.agent.id": "a-7"}}}},
		{"a workflow is not the agent of its calls", []report{{"s/2<1", 1, 8, chat}, {"s/1", 0, 9, is{"name": "x", "gen_ai.operation.name": "invoke_workflow", "traceloop.entity.name": "orders"}}}},
		{"a name without a provider", []report{{"genkit-tracer/1", 0, 9, is{"genkit:metadata:subtype": "model", "genkit:name": "flash", "genkit:output": `{"usage":{"inputTokens":100,"outputTokens":20,"thoughtsTokens":5,"totalTokens":120,"cachedContentTokens":40}}`}}}},
		{"a call that another bot passes on", []report{{"s/2<1", 1, 8, used}, {"s/1", 0, 9, with(used, is{"bot.id": "gateway"})}}},
		{"a ranking within a search", []report{{"s/3<2", 2, 7, is{"gen_ai.operation.name": "rerank", "gen_ai.request.model": "r"}}, {"s/2<1", 1, 8, is{"gen_ai.operation.name": "embeddings", "gen_ai.request.model": "e"}}, {"s/1", 0, 9, is{"gen_ai.operation.name": "retrieval"}}}},
		{"a streamed answer of Logfire", []report{
			{"logfire.openai/1", 0, 100, chat}, {"logfire.openai/2", 900, 900, with(used, is{"duration": 0.75, "logfire.span_type": "log"})},
			{"logfire.openai/3", 1000, 1100, with(chat, is{"error": "Timeout"})}, {"logfire.openai/4", 1200, 1300, with(chat, is{"gen_ai.response.id": "r-1"})}, {"logfire.openai/5", 1400, 1500, with(used, is{"duration": 0.75})},
		}},

		{"tools and agents by several names", []report{
			{"s/1", 0, 9, is{"name": "execute_tool a", "gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "b", "traceloop.entity.name": "c"}}, {"s/2", 10, 19, is{"name": "execute_tool a", "gen_ai.operation.name": "execute_tool", "traceloop.entity.name": "c"}},
			{"s/3", 20, 29, is{"name": "invoke_agent a", "gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": "b", "traceloop.entity.name": "c", "gen_ai.agent.id": "d"}},
			{"s/4", 30, 39, is{"name": "invoke_agent a", "gen_ai.operation.name": "invoke_agent", "traceloop.entity.name": "c", "gen_ai.agent.id": "d"}}, {"s/5", 40, 49, is{"name": "invoke_agent a", "gen_ai.operation.name": "invoke_agent", "gen_ai.agent.id": "d"}},
		}},
		{"sound", []report{{"s/1", 0, 9, with(used, is{"gen_ai.usage.audio.input_tokens": 30, "gen_ai.usage.audio.output_tokens": 10, "gen_ai.response.model": "gpt-5-2026"})}, {"oi/2", 10, 19, with(used, is{"llm.token_count.prompt_details.audio": 7, "llm.token_count.completion_details.audio": 3})}}},

		// Whatever providers count apart is part of input and output.
		{"thoughts that only the total has", []report{{"s/1", 0, 9, with(used, is{"gen_ai.usage.total_tokens": 150})}}},
		{"thoughts beside the output", []report{{"s/1", 0, 9, with(used, is{"gen_ai.usage.total_tokens": 150, "gen_ai.usage.reasoning_tokens": 30})}}},
		{"some of the thoughts", []report{{"s/1", 0, 9, with(used, is{"gen_ai.usage.total_tokens": 150, "gen_ai.usage.reasoning_tokens": 10})}}},
		{"thoughts within the output", []report{{"s/1", 0, 9, with(used, is{"gen_ai.usage.total_tokens": 120, "gen_ai.usage.reasoning_tokens": 10})}}},
		{"a total that is too small", []report{{"s/1", 0, 9, with(used, is{"gen_ai.usage.total_tokens": 100, "gen_ai.usage.reasoning_tokens": 10})}}},
		{"cached tokens that only the total has", []report{{"s/1", 0, 9, with(used, is{"gen_ai.usage.total_tokens": 190, "gen_ai.usage.cache_read_input_tokens": 40, "gen_ai.usage.cache_write_input_tokens": 30})}}},
		{"cached tokens within the input", []report{{"s/1", 0, 9, with(used, is{"gen_ai.usage.cache_read_input_tokens": 40, "gen_ai.usage.cache_write_input_tokens": 30})}}},
		{"OpenLIT's cached tokens of Claude", []report{{"openlit.instrumentation.anthropic/1", 0, 9, with(used, is{"gen_ai.usage.cache_read_input_tokens": 40})}, {"openlit.instrumentation.openai/2", 10, 19, with(used, is{"gen_ai.usage.cache_read_input_tokens": 40})}}},
		{"Spring's cached tokens of Claude", []report{{springBoot + "/1", 0, 9, with(used, is{"gen_ai.provider.name": "anthropic", "gen_ai.usage.cache_read_input_tokens": 40})}, {springBoot + "/2", 10, 19, with(used, is{"gen_ai.usage.cache_read_input_tokens": 40})}}},
		{"Vercel's cached tokens of Claude", []report{
			{"ai/1", 0, 9, with(used, is{"gen_ai.provider.name": "anthropic", "ai.operationId": "ai.generateText.doGenerate", "ai.usage.cachedInputTokens": 40})},
			{"ai/2", 10, 19, with(used, is{"gen_ai.provider.name": "amazon-bedrock", "ai.operationId": "ai.generateText.doGenerate", "ai.usage.cachedInputTokens": 40})},
			{"ai/3", 20, 29, with(used, is{"gen_ai.provider.name": "anthropic", "ai.operationId": "ai.generateText.doGenerate", "ai.usage.cachedInputTokens": 40, "ai.usage.inputTokenDetails.noCacheTokens": 60})},
			{"ai/4", 30, 39, with(used, is{"gen_ai.provider.name": "anthropic", "ai.operationId": "ai.generateText.doGenerate", "ai.usage.cachedInputTokens": 40, "ai.usage.inputTokenDetails.cacheReadTokens": 40})},
		}},
		{"Spring's sums after tools", []report{
			{springBoot + "/2<1", 1, 2, with(used, is{"gen_ai.usage.cache_read_input_tokens": 40})}, {springBoot + "/3<1", 2, 3, is{"spring.ai.kind": "tool_call", "spring.ai.tool.definition.name": "search"}},
			{springBoot + "/4<1", 3, 4, with(used, is{"gen_ai.usage.input_tokens": 250, "gen_ai.usage.output_tokens": 50, "gen_ai.usage.cache_read_input_tokens": 45})},
			{springBoot + "/5<1", 4, 5, is{"spring.ai.kind": "tool_call", "spring.ai.tool.definition.name": "search"}},
			{springBoot + "/6<1", 5, 6, with(used, is{"gen_ai.usage.input_tokens": 450, "gen_ai.usage.output_tokens": 90, "gen_ai.usage.cache_read_input_tokens": 30})},
			{springBoot + "/7<1", 6, 7, with(used, is{"gen_ai.usage.input_tokens": 70})},
		}},
		{"score with its range", []report{{"s/1", 0, 9, is{"event": is{"gen_ai.evaluation.name": "tone", "gen_ai.evaluation.score.value": "4", "gen_ai.evaluation.score.min": 1, "gen_ai.evaluation.score.max": 5}}}}},

		// Calls are recognised by what they are.
		{"LiteLLM", []report{{"litellm/1", 0, 9, is{"gen_ai.operation.name": "acompletion", "llm.request.type": "acompletion", "gen_ai.system": "openai", "gen_ai.request.model": "gpt-5",
			"gen_ai.usage.input_tokens": 100, "gen_ai.usage.output_tokens": 20, "gen_ai.cost.total_cost": 1.35e-05}}}},
		{"LiteLLM: embeddings that failed", []report{{"litellm/1", 0, 9, is{"llm.request.type": "aembedding", "gen_ai.request.model": "small", "error": "Timeout"}}}},
		{"Google ADK", []report{
			{"adk/3<2", 1, 3, is{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "weather"}},
			{"adk/4<2", 3, 4, is{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "(merged tools)"}},
			{"adk/2<1", 1, 5, is{"gen_ai.system": "gcp.vertex.agent", "gen_ai.request.model": "gemini", "gen_ai.usage.input_tokens": 100}},
			{"adk/1", 0, 9, is{"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": "w", "gen_ai.conversation.id": "c"}},
		}},
		{"a call within one that is only guessed", []report{{"genai/2<1", 1, 8, chat}, {"adk/1", 0, 9, is{"gen_ai.request.model": "gpt-5", "gen_ai.usage.input_tokens": 100}}}},
		{"an agent asked by a tool of the same call", []report{
			{"adk/4<3", 2, 3, is{"gen_ai.request.model": "gpt-5", "gen_ai.usage.input_tokens": 7}},
			{"adk/3<2", 2, 4, is{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "ask"}},
			{"adk/2", 1, 5, is{"gen_ai.request.model": "gpt-5", "gen_ai.usage.input_tokens": 100}},
		}},
		{"Claude Agent SDK", []report{{"oi/2<1", 1, 2, is{"openinference.span.kind": "TOOL", "tool.name": "Bash"}},
			{"oi/1", 0, 9, is{"name": "ClaudeAgent.query", "openinference.span.kind": "AGENT", "llm.model_name": "claude", "llm.token_count.prompt": 100, "llm.cost.total": 0.5, "session.id": "c"}}}},
		{"an agent with the sum of its calls", []report{{"s/3<2", 1, 2, used}, {"s/2<1", 1, 3, is{"name": "step"}},
			{"s/1", 0, 9, is{"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": "w", "gen_ai.conversation.id": "c", "gen_ai.request.model": "gpt-5", "gen_ai.usage.input_tokens": 100}}}},
		{"LangSmith", []report{
			{"ls/1", 0, 1, is{"langsmith.span.kind": "prompt", "gen_ai.operation.name": "chat", "gen_ai.system": "langchain"}},
			{"ls/2", 1, 2, is{"langsmith.span.kind": "retriever", "gen_ai.operation.name": "embeddings", "langsmith.trace.name": "VectorStoreRetriever"}},
			{"ls/3", 2, 3, is{"langsmith.span.kind": "llm", "gen_ai.operation.name": "chat", "gen_ai.system": "openai", "gen_ai.request.model": "gpt-5", "langsmith.metadata.thread_id": "c"}},
		}},
		{"LangSmith: an error with a good status", []report{{"ls/1", 0, 9, is{"langsmith.span.kind": "llm", "gen_ai.request.model": "gpt-5", "exception": "Timeout", "gen_ai.usage.input_token_details": `{"cache_read":7}`}}}},
		{"OpenLLMetry's search of LangChain", []report{{"s/1", 0, 9, is{"name": "vector_db_retrieve manual", "gen_ai.operation.name": "vector_db_retrieve", "traceloop.span.kind": "task", "traceloop.entity.name": "manual"}}}},
		{"Langfuse", []report{
			{"langfuse-sdk/1", 0, 1, is{"langfuse.observation.type": "generation", "langfuse.observation.model.name": "gpt-5", "session.id": "c", "langfuse.observation.cost_details": `{"input":0.25,"output":0.5}`,
				"langfuse.observation.usage_details": `{"input":60,"output":15,"total":120,"input_cached_tokens":40,"output_reasoning_tokens":5}`}},
			{"langfuse-sdk/2", 1, 2, is{"langfuse.observation.type": "tool", "name": "weather"}},
			{"langfuse-sdk/3", 1, 2, is{"langfuse.observation.type": "span", "name": "step"}},
			{"langfuse-sdk/4", 1, 2, is{"langfuse.observation.type": "generation", "langfuse.observation.model.name": "claude", "langfuse.observation.usage_details": `{"input_tokens":10,"output_tokens":5,"cache_read_input_tokens":2,"cache_creation_input_tokens":4}`}},
		}},
		{"Langfuse: SDKs of OpenAI", []report{
			{"langfuse-sdk/1", 0, 1, is{"name": "AzureOpenAI.embeddings", "langfuse.observation.type": "generation", "langfuse.observation.level": "WARNING"}},
			{"langfuse-sdk/2", 0, 1, is{"name": "OpenAI.chat", "langfuse.observation.type": "generation", "langfuse.observation.level": "ERROR"}},
			{"langfuse-sdk/3", 0, 1, is{"name": "my.embeddings", "langfuse.observation.type": "generation"}},
		}},
		{"Genkit: an answer without tokens", []report{{"genkit-tracer/1", 1, 2, is{"genkit:metadata:subtype": "model", "genkit:name": "googleai/gemini", "genkit:output": `{"usage":{}}`}}}},
		{"Langfuse: costs", []report{
			{"langfuse-sdk/1", 0, 1, is{"langfuse.observation.type": "generation", "langfuse.observation.cost_details": `{"total":0.5}`}},
			{"langfuse-sdk/2", 0, 1, is{"langfuse.observation.type": "generation", "langfuse.observation.cost_details": `{"input":0.25,"output":0.5,"Total":0.5}`}},
			{"langfuse-sdk/3", 0, 1, is{"langfuse.observation.type": "generation", "langfuse.observation.cost_details": `{"input":0.25,"total":0}`}},
			{"langfuse-sdk/4", 0, 1, is{"langfuse.observation.type": "generation", "langfuse.observation.cost_details": `{"input":0,"total":0}`}},
		}},
		{"Langfuse: tokens by other names", []report{
			{"langfuse-sdk/1", 0, 1, is{"langfuse.observation.type": "generation", "langfuse.observation.usage_details": `{"prompt_tokens":100,"completion_tokens":20,"total_tokens":120,"prompt_tokens_details":{"cached_tokens":40},"completion_tokens_details":{"reasoning_tokens":5}}`}},
			{"langfuse-sdk/2", 0, 1, is{"langfuse.observation.type": "generation", "langfuse.observation.usage_details": `{"input":1,"input_cache_write":2,"cache_read":4,"output":8,"reasoning":16}`}},
		}},
		{"Genkit", []report{
			{"genkit-tracer/3<2", 1, 2, is{"genkit:type": "action", "genkit:metadata:subtype": "model", "genkit:name": "googleai/gemini", "genkit:output": `{"message":{"content":[]},"usage":{"inputTokens":100,"outputTokens":15,"thoughtsTokens":5,"totalTokens":120},"request":"cu`}},
			{"genkit-tracer/4<2", 2, 3, is{"genkit:metadata:subtype": "tool", "genkit:name": "weather"}},
			{"genkit-tracer/2", 1, 4, is{"genkit:metadata:subtype": "util", "genkit:name": "generate"}},
		}},
		{"Pydantic AI", []report{{"pydantic-ai/1", 0, 9, with(used, is{"operation.cost": 0.5, "gen_ai.usage.details.cache_read_tokens": 7})}}},
		{"agents that frameworks name by their spans", []report{{"oi/1", 0, 9, is{"name": "LangGraph", "openinference.span.kind": "AGENT", "session.id": "c"}}}},

		{"Haystack", []report{
			{"haystack/3<2", 2, 3, is{"name": "haystack.tool.run", "haystack.tool.name": "weather"}},
			{"haystack/2<1", 1, 4, is{"name": "haystack.component.run", "haystack.component.type": "OpenAIChatGenerator", "haystack.component.name": "llm"}},
			{"haystack/1", 0, 9, is{"name": "haystack.component.run", "haystack.component.type": "Agent", "haystack.component.name": "clerk", "session.id": "c"}},
		}},
		{"when an answer began", []report{{"oi/1", 10, 900, with(chat, is{"answer began": 250})}}},
		{"an answer that is only fetched", []report{{"openai/1", 0, 9, is{"gen_ai.operation.name": "fetch_response", "gen_ai.request.model": "gpt-5", "error": "NotFound"}}}},
		{"CrewAI", []report{{"oi/1", 0, 9, is{"name": "Researcher.kickoff", "openinference.span.kind": "AGENT", "graph.node.id": "Researcher", "session.id": "c"}}}},

		// One call that two instrumentations report counts once, with what either knows.
		{"the outer one has cost, tokens and chat", []report{{"openai/2<1", 1, 8, chat}, {"litellm/1", 0, 9, priced}}},
		{"the outer one has the sum of two tries", []report{{"openai/2<1", 1, 4, with(chat, is{"error": "Timeout"})}, {"openai/3<1", 4, 8, used}, {"litellm/1", 0, 9, priced}}},
		{"the sum of two calls, of which the last has no tokens", []report{{"openai/2<1", 1, 4, used}, {"openai/3<1", 4, 8, with(chat, is{"error": "Timeout"})}, {"litellm/1", 0, 9, priced}}},
		{"a short one at the beginning of a long one", []report{{"a/1", 0, 100, used}, {"b/2", 10, 30, used}}},
		{"a long one, and one at its beginning", []report{{"a/1", 10, 30, used}, {"b/2", 0, 100, used}}},
		{"the same answer with other tokens", []report{{"a/1", 0, 9, with(used, is{"gen_ai.response.id": "r-1"})}, {"b/2", 1, 8, with(used, is{"gen_ai.response.id": "r-1", "gen_ai.usage.output_tokens": 21})}}},
		{"the same model by other names", []report{{"a/1", 0, 9, used}, {"b/2", 1, 8, with(used, is{"gen_ai.request.model": "openai/GPT-5@20260101"})}}},
		{"another tool at the same time", []report{{"a/1", 0, 9, is{"gen_ai.tool.type": "function", "gen_ai.tool.name": "x"}}, {"b/2", 1, 8, is{"gen_ai.tool.type": "function", "gen_ai.tool.name": "x"}}, {"b/3", 1, 8, is{"gen_ai.tool.type": "function", "gen_ai.tool.name": "y"}}}},
		{"a search within a call", []report{{"a/2<1", 1, 8, is{"gen_ai.operation.name": "embeddings", "gen_ai.request.model": "small"}}, {"b/1", 0, 9, used}}},
		{"two of the SDK within one of the framework", []report{{"a/2<1", 1, 8, used}, {"b/3<1", 2, 7, used}, {"litellm/1", 0, 9, priced}}},
		{"side by side, as with LangChain.js", []report{{"langchain/1", 0, 120, priced}, {"openai/2", 34, 114, used}, {"langchain/3", 179, 202, priced}, {"openai/4", 189, 203, used}}},
		{"three side by side", []report{{"a/1", 0, 9, used}, {"b/2", 1, 8, used}, {"c/3", 2, 7, used}}},
		{"a streamed answer, of which one has no tokens", []report{{"langchain/1", 0, 9, used}, {"openai/2", 1, 8, chat}}},
		{"one after the other", []report{{"a/1", 0, 9, used}, {"b/2", 10, 19, used}}},
		{"other tokens", []report{{"a/1", 0, 9, used}, {"b/2", 1, 8, with(used, is{"gen_ai.usage.output_tokens": 21})}}},
		{"other models", []report{{"a/1", 0, 9, used}, {"b/2", 1, 8, with(used, is{"gen_ai.request.model": "gpt-5-mini"})}}},
		{"one instrumentation", []report{{"a/1", 0, 9, used}, {"a/2", 1, 8, used}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := requests{}
			r.send(is{"service.name": "shop"}, c.reports...)
			got[c.name] = append(r.events, r.refused...)
		})
	}
	requireEvents(t, "testdata/spans.txtar", got)
}

// The assistant, the channel and the environment come from the first that names them.
func TestFirstThatNames(t *testing.T) {
	const long = "a name that is longer than the contract takes, as it says what the service is for, by whom it is run, in which region and since when"
	for field, sources := range map[string][]string{
		"bot":     {"span bot.id", "resource bot.id", "path", "resource service.name", "unknown_service"},
		"channel": {"span bot.channel", "resource bot.channel", "path", "web"},
		"env": {"span deployment.environment.name", "span deployment.environment", "span langfuse.environment", "resource deployment.environment.name",
			"resource deployment.environment", "resource langfuse.environment", "<nil>"},
	} {
		for first := range sources {
			var path Path
			spans, resource := is{"gen_ai.operation.name": "chat", "gen_ai.request.model": "m"}, is{}
			for _, source := range sources[first : len(sources)-1] {
				place, name, _ := strings.Cut(source, " ")
				switch place {
				case "span":
					spans[name] = source + long
				case "resource":
					resource[name] = source + long
				default:
					path = Path{source + long, source + long}
				}
			}
			var r requests
			translator := r.translator()
			translator.Path = path
			translator.Translate(r.spans(resource, report{"s/1", 0, 9, spans}), &r.earlier, stored)
			require.Empty(t, r.refused)
			var e sent
			require.NoError(t, json.Unmarshal(r.payloads[0], &e))
			want := sources[first]
			if first < len(sources)-1 {
				want += long
			}
			if field != "env" { // which is no name
				want = want[:min(len(want), event.MaxName)]
			}
			require.Equal(t, want, fmt.Sprint(e.Data[field]), field)
		}
	}
}
