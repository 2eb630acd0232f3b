package receivetest

import (
	"fmt"
	"strings"
	"time"

	common "go.opentelemetry.io/proto/otlp/common/v1"
	resource "go.opentelemetry.io/proto/otlp/resource/v1"
	trace "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"
)

// SpanLoad describes the OTLP requests that a benchmark sends. Each request has 100 spans.
type SpanLoad struct {
	Run         int  // distinguishes the IDs of benchmarks that share a receiver
	Chats       bool // the service opts in to chat metrics
	Turns       int  // turns per request, each a trace with ten spans
	PlainTraces int  // traces of HTTP and database spans, which share the remaining spans
	Prompt      int  // bytes of prompt in each LLM call, tool call and agent run
}

// CallsPerTurn is the number of LLM calls in each turn of a SpanLoad.
const CallsPerTurn = 3

// Request returns request number n. A turn has three LLM calls, two tool calls, an agent span and
// four HTTP spans. A conversation has five turns and its own user.
func (l SpanLoad) Request(n int) []byte {
	text := func(name, v string) *common.KeyValue {
		return &common.KeyValue{Key: name, Value: &common.AnyValue{Value: &common.AnyValue_StringValue{StringValue: v}}}
	}
	number := func(name string, v int64) *common.KeyValue {
		return &common.KeyValue{Key: name, Value: &common.AnyValue{Value: &common.AnyValue_IntValue{IntValue: v}}}
	}
	list := &trace.ScopeSpans{Scope: &common.InstrumentationScope{Name: "agents"}}
	now := uint64(time.Now().UnixNano())
	span := func(of int, id, parent byte, name string, attributes ...*common.KeyValue) {
		s := &trace.Span{
			TraceId: fmt.Appendf(nil, "%06x%08x%02x", l.Run, n, of), SpanId: []byte{id, 1, 2, 3, 4, 5, 6, 7}, Name: name,
			StartTimeUnixNano: now - uint64(100-id)*1e6, EndTimeUnixNano: now + uint64(id), Attributes: attributes,
			Kind: trace.Span_SPAN_KIND_SERVER,
		}
		if parent != 0 {
			s.ParentSpanId = []byte{parent, 1, 2, 3, 4, 5, 6, 7}
			s.Kind = trace.Span_SPAN_KIND_INTERNAL
		}
		if l.Prompt > 0 && len(attributes) > 3 {
			s.Attributes = append(s.Attributes, text("gen_ai.input.messages", strings.Repeat("p", l.Prompt)))
		}
		list.Spans = append(list.Spans, s)
	}
	server := func(of int, method, path string) {
		span(of, 1, 0, method+" "+path, text("http.request.method", method), text("url.path", path), number("http.response.status_code", 200))
	}
	for turn := range l.Turns {
		conversation := fmt.Sprintf("%d-%d-%d", l.Run, n/5, turn)
		chat := text("gen_ai.conversation.id", "c-"+conversation)
		for i := range byte(CallsPerTurn) {
			span(turn, 10+i, 2, "chat gpt-5", text("gen_ai.operation.name", "chat"), text("gen_ai.provider.name", "openai"),
				text("gen_ai.request.model", "gpt-5"), text("gen_ai.response.model", "gpt-5-2026-01-01"),
				text("gen_ai.response.id", fmt.Sprintf("r-%d-%d-%d-%d", l.Run, n, turn, i)), number("gen_ai.usage.input_tokens", 800),
				number("gen_ai.usage.output_tokens", 90), number("gen_ai.usage.cache_read.input_tokens", 500),
				number("gen_ai.request.max_tokens", 1000), chat)
		}
		for i := range byte(2) {
			span(turn, 20+i, 2, "execute_tool search", text("gen_ai.operation.name", "execute_tool"), text("gen_ai.tool.name", "search"),
				text("gen_ai.tool.call.id", "call"), text("gen_ai.tool.type", "function"), chat)
		}
		span(turn, 2, 1, "invoke_agent clerk", text("gen_ai.operation.name", "invoke_agent"), text("gen_ai.agent.name", "clerk"),
			text("gen_ai.agent.id", "7"), text("gen_ai.request.model", "gpt-5"), chat, text("user.id", "u-"+conversation))
		server(turn, "POST", "/chat")
		for i := range byte(3) {
			span(turn, 30+i, 1, "http send", text("asgi.event.type", "http.response.body"))
		}
	}
	for i := 0; len(list.Spans) < 100; i++ {
		of := l.Turns + i%l.PlainTraces
		id := byte(1 + i/l.PlainTraces)
		if id == 1 {
			server(of, "GET", "/orders")
		} else {
			span(of, id, 1, "SELECT orders", text("db.system.name", "postgresql"), text("db.query.text", "SELECT * FROM orders WHERE id = $1"))
		}
	}
	service := &resource.Resource{Attributes: []*common.KeyValue{text("service.name", "shop"), text("bot.chats", fmt.Sprint(l.Chats))}}
	all := []*trace.ResourceSpans{{Resource: service, ScopeSpans: []*trace.ScopeSpans{list}}}
	data, err := proto.Marshal(&trace.TracesData{ResourceSpans: all})
	if err != nil {
		panic(err)
	}
	return data
}
