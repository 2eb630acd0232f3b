package receive

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-json-experiment/json"
	"github.com/stretchr/testify/require"
	common "go.opentelemetry.io/proto/otlp/common/v1"
	resource "go.opentelemetry.io/proto/otlp/resource/v1"
	trace "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// decodingEnv makes the test binary a server that decodes requests, and does nothing else.
const decodingEnv = "RECEIVE_DECODING"

func decoding() error {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	fmt.Println("address=" + l.Addr().String())
	return http.Serve(l, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err == nil && isOTLP(r) {
			err = proto.Unmarshal(body, &trace.TracesData{})
		} else if err == nil {
			for line := range bytes.Lines(body) {
				var e map[string]any
				if err = json.Unmarshal(line, &e); err != nil {
					break
				}
			}
		}
		if err != nil {
			panic(err)
		}
	}))
}

// counting is the OpenTelemetry Collector where it counts spans and stores nothing.
const counting = `
receivers: {otlp: {protocols: {http: {endpoint: "ADDRESS:4318"}}}}
connectors: {spanmetrics: {}}
exporters: {prometheus: {endpoint: "ADDRESS:9464"}}
service:
  telemetry: {metrics: {level: none}}
  pipelines:
    traces: {receivers: [otlp], exporters: [spanmetrics]}
    metrics: {receivers: [spanmetrics], exporters: [prometheus]}
`

// BenchmarkCPU has the CPU time that the receiver takes for a span or an event, beside a server that only decodes the same requests, and
// the OpenTelemetry Collector where COLLECTOR names it. All are processes of their own, as is the load. The NATS server does not wait
// for the disk.
func BenchmarkCPU(b *testing.B) {
	r := newReceiver(b, Config{})
	program := proctest.Start(b, exec.Command(proctest.Program(b), "receive", "--nats.url="+r.Server.URL(), "--web.listen-address=127.0.0.1:0"))
	receiver := program.Find(regexp.MustCompile(`Listening on.*?address=(\S+)`))
	decoder := proctest.Start(b, proctest.Self(decodingEnv+"=1"))
	type server struct {
		*proctest.Process
		address string
	}
	servers := map[string]server{"receiver": {program, receiver}, "decoder": {decoder, decoder.Find(regexp.MustCompile(`address=(\S+)`))}}
	if path := os.Getenv("COLLECTOR"); path != "" {
		address := proctest.Loopback()
		collector := proctest.Start(b, exec.Command(path, "--config=yaml:"+strings.ReplaceAll(counting, "ADDRESS", address)))
		collector.Find(regexp.MustCompile(`(Everything is ready)`))
		servers["collector"] = server{collector, address + ":4318"}
	}
	for _, c := range []struct {
		name  string
		items int // in a request
		path  string
		body  func(n int) []byte
	}{
		{"spans", 100, "/v1/traces", func(n int) []byte { return agentSpans(b, n, 0) }},
		{"spans with prompts", 100, "/v1/traces", func(n int) []byte { return agentSpans(b, n, 6<<10) }},
		{"a hundred events", 100, "/", func(n int) []byte { return events(b, n, 100) }},
		{"one event", 1, "/", func(n int) []byte { return events(b, n, 1) }},
	} {
		b.Run(c.name, func(b *testing.B) {
			took := map[string]float64{}
			for name, to := range servers {
				if name == "collector" && c.path == "/" {
					continue
				}
				before := cpuTime(b, to.Pid())
				post(b, to.address, c.path, c.body)
				took[name] = (cpuTime(b, to.Pid()) - before).Seconds() * 1e6 / float64(b.N*c.items)
				b.ReportMetric(took[name], name+"-µs/item")
			}
			b.ReportMetric(took["receiver"]/took["decoder"], "ratio")
		})
	}
}

// post sends a request for each round of the benchmark, made before.
func post(b *testing.B, address, path string, body func(n int) []byte) {
	b.Helper()
	const clients = 8
	var next atomic.Int64
	var all sync.WaitGroup
	for range clients {
		all.Go(func() {
			conn, err := net.Dial("tcp", address)
			if err != nil {
				b.Error(err)
				return
			}
			defer conn.Close()
			answers := bufio.NewReader(conn)
			for n := int(next.Add(1)); n <= b.N; n = int(next.Add(1)) {
				kind, text := "application/cloudevents+json", body(n)
				if path != "/" {
					kind = asProtobuf
				}
				fmt.Fprintf(conn, "POST %s HTTP/1.1\r\nHost: receiver\r\nContent-Type: %s\r\nContent-Length: %d\r\n\r\n%s", path, kind, len(text), text)
				answer, err := http.ReadResponse(answers, nil)
				if err != nil || answer.StatusCode >= http.StatusBadRequest {
					b.Error(err, answer)
					return
				}
				_, _ = io.Copy(io.Discard, answer.Body)
				answer.Body.Close()
			}
		})
	}
	all.Wait()
}

func cpuTime(b *testing.B, pid int) time.Duration {
	b.Helper()
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	require.NoError(b, err)
	var user, system int64
	fields := strings.Fields(string(text[bytes.LastIndexByte(text, ')')+1:]))
	_, err = fmt.Sscan(fields[11]+" "+fields[12], &user, &system)
	require.NoError(b, err)
	return time.Duration(user+system) * 10 * time.Millisecond
}

func events(b *testing.B, n, count int) (body []byte) {
	for i := range count {
		e := next(b, n*count+i)
		body = append(e.AppendJSON(body, ""), '\n')
	}
	return body
}

// agentSpans returns a request of 100 spans from ten turns of an agent: 3 calls of a model, 2 tools, and what lies around them.
func agentSpans(b *testing.B, n, prompt int) []byte {
	number := func(name string, v int64) *common.KeyValue {
		return &common.KeyValue{Key: name, Value: &common.AnyValue{Value: &common.AnyValue_IntValue{IntValue: v}}}
	}
	list := &trace.ScopeSpans{Scope: &common.InstrumentationScope{Name: "agents"}}
	now := uint64(time.Now().UnixNano())
	for turn := range 10 {
		id := fmt.Appendf(nil, "%08x%08x", b.N, n*10+turn)
		span := func(i, parent byte, name string, attributes ...*common.KeyValue) {
			s := &trace.Span{TraceId: id, SpanId: []byte{i, 1, 2, 3, 4, 5, 6, 7}, Name: name, StartTimeUnixNano: now - uint64(100-i)*1e6, EndTimeUnixNano: now + uint64(i), Attributes: attributes}
			if parent != 0 {
				s.ParentSpanId = []byte{parent, 1, 2, 3, 4, 5, 6, 7}
			}
			if prompt > 0 && len(attributes) > 3 {
				s.Attributes = append(s.Attributes, text("gen_ai.input.messages", strings.Repeat("p", prompt)))
			}
			list.Spans = append(list.Spans, s)
		}
		chat := text("gen_ai.conversation.id", fmt.Sprint("c-", turn))
		for i := range byte(3) {
			span(10+i, 2, "chat gpt-5", text("gen_ai.operation.name", "chat"), text("gen_ai.provider.name", "openai"), text("gen_ai.request.model", "gpt-5"), text("gen_ai.response.model", "gpt-5-2026-01-01"),
				text("gen_ai.response.id", fmt.Sprintf("r-%d-%d-%d-%d", b.N, n, turn, i)), number("gen_ai.usage.input_tokens", 800), number("gen_ai.usage.output_tokens", 90), number("gen_ai.usage.cache_read.input_tokens", 500), number("gen_ai.request.max_tokens", 1000), chat)
		}
		for i := range byte(2) {
			span(20+i, 2, "execute_tool search", text("gen_ai.operation.name", "execute_tool"), text("gen_ai.tool.name", "search"), text("gen_ai.tool.call.id", "call"), text("gen_ai.tool.type", "function"), chat)
		}
		span(2, 1, "invoke_agent clerk", text("gen_ai.operation.name", "invoke_agent"), text("gen_ai.agent.name", "clerk"), text("gen_ai.agent.id", "7"), text("gen_ai.request.model", "gpt-5"), chat)
		span(1, 0, "POST /chat", text("http.request.method", "POST"), text("url.path", "/chat"), number("http.response.status_code", 200))
		for i := range byte(3) {
			span(30+i, 1, "http send", text("asgi.event.type", "http.response.body"))
		}
	}
	data, err := proto.Marshal(&trace.TracesData{ResourceSpans: []*trace.ResourceSpans{{Resource: &resource.Resource{Attributes: []*common.KeyValue{text("service.name", "shop")}}, ScopeSpans: []*trace.ScopeSpans{list}}}})
	if err != nil {
		panic(err)
	}
	return data
}
