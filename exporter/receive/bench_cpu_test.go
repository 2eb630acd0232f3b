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

// decoderEnv is the environment variable that turns the test binary into an HTTP server that only
// decodes requests.
const decoderEnv = "RECEIVE_DECODING"

func serveDecoder() error {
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

// collectorConfig configures the OpenTelemetry Collector to count spans without storing them.
const collectorConfig = `
receivers: {otlp: {protocols: {http: {endpoint: "ADDRESS:4318"}}}}
connectors: {spanmetrics: {}}
exporters: {prometheus: {endpoint: "ADDRESS:9464"}}
service:
  telemetry: {metrics: {level: none}}
  pipelines:
    traces: {receivers: [otlp], exporters: [spanmetrics]}
    metrics: {receivers: [spanmetrics], exporters: [prometheus]}
`

// BenchmarkCPU measures the receiver's CPU time per span or event. The baseline is a server that
// only decodes the same requests. To also measure the OpenTelemetry Collector, set the environment
// variable COLLECTOR to the path of its binary. Each server runs in its own process, separate from
// the load generator. NATS does not sync its writes.
func BenchmarkCPU(b *testing.B) {
	r := newReceiver(b, Config{})
	program := proctest.Start(b, exec.Command(proctest.Program(b), "receive", "--nats.url="+r.Server.URL(), "--web.listen-address=127.0.0.1:0"))
	receiver := program.Find(regexp.MustCompile(`Listening on.*?address=(\S+)`))
	decoder := proctest.Start(b, proctest.Self(decoderEnv+"=1"))
	type server struct {
		*proctest.Process
		address string
	}
	servers := map[string]server{"receiver": {program, receiver}, "decoder": {decoder, decoder.Find(regexp.MustCompile(`address=(\S+)`))}}
	if path := os.Getenv("COLLECTOR"); path != "" {
		address := proctest.Loopback()
		collector := proctest.Start(b, exec.Command(path, "--config=yaml:"+strings.ReplaceAll(collectorConfig, "ADDRESS", address)))
		collector.Find(regexp.MustCompile(`(Everything is ready)`))
		servers["collector"] = server{collector, address + ":4318"}
	}
	for _, c := range []struct {
		name  string
		items int // spans or events per request
		path  string
		body  func(n int) []byte
	}{
		{"spans", 100, "/v1/traces", func(n int) []byte { return agentSpans(b, n, 0) }},
		{"spans with prompts", 100, "/v1/traces", func(n int) []byte { return agentSpans(b, n, 6<<10) }},
		{"a hundred events", 100, "/", func(n int) []byte { return benchEvents(b, n, 100) }},
		{"one event", 1, "/", func(n int) []byte { return benchEvents(b, n, 1) }},
	} {
		b.Run(c.name, func(b *testing.B) {
			took := map[string]float64{}
			for name, to := range servers {
				if name == "collector" && c.path == "/" {
					continue
				}
				before := cpuTime(b, to.Pid())
				benchPost(b, to.address, c.path, c.body)
				took[name] = (cpuTime(b, to.Pid()) - before).Seconds() * 1e6 / float64(b.N*c.items)
				b.ReportMetric(took[name], name+"-µs/item")
			}
			b.ReportMetric(took["receiver"]/took["decoder"], "ratio")
		})
	}
}

// benchPost sends b.N requests from several concurrent clients.
func benchPost(b *testing.B, address, path string, body func(n int) []byte) {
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
			responses := bufio.NewReader(conn)
			for n := int(next.Add(1)); n <= b.N; n = int(next.Add(1)) {
				kind, text := "application/cloudevents+json", body(n)
				if path != "/" {
					kind = protobufType
				}
				fmt.Fprintf(conn, "POST %s HTTP/1.1\r\nHost: receiver\r\nContent-Type: %s\r\nContent-Length: %d\r\n\r\n%s", path, kind, len(text), text)
				resp, err := http.ReadResponse(responses, nil)
				if err != nil || resp.StatusCode >= http.StatusBadRequest {
					b.Error(err, resp)
					return
				}
				_, _ = io.Copy(io.Discard, resp.Body)
				resp.Body.Close()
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

func benchEvents(b *testing.B, n, count int) (body []byte) {
	for i := range count {
		e := benchEvent(b, n*count+i)
		body = append(e.AppendJSON(body, ""), '\n')
	}
	return body
}

// agentSpans returns an OTLP request with 100 spans from ten agent turns. Each turn has three LLM
// calls, two tool calls, an agent span and four HTTP spans.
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
				s.Attributes = append(s.Attributes, stringAttribute("gen_ai.input.messages", strings.Repeat("p", prompt)))
			}
			list.Spans = append(list.Spans, s)
		}
		chat := stringAttribute("gen_ai.conversation.id", fmt.Sprint("c-", turn))
		for i := range byte(3) {
			span(10+i, 2, "chat gpt-5", stringAttribute("gen_ai.operation.name", "chat"), stringAttribute("gen_ai.provider.name", "openai"), stringAttribute("gen_ai.request.model", "gpt-5"), stringAttribute("gen_ai.response.model", "gpt-5-2026-01-01"),
				stringAttribute("gen_ai.response.id", fmt.Sprintf("r-%d-%d-%d-%d", b.N, n, turn, i)), number("gen_ai.usage.input_tokens", 800), number("gen_ai.usage.output_tokens", 90), number("gen_ai.usage.cache_read.input_tokens", 500), number("gen_ai.request.max_tokens", 1000), chat)
		}
		for i := range byte(2) {
			span(20+i, 2, "execute_tool search", stringAttribute("gen_ai.operation.name", "execute_tool"), stringAttribute("gen_ai.tool.name", "search"), stringAttribute("gen_ai.tool.call.id", "call"), stringAttribute("gen_ai.tool.type", "function"), chat)
		}
		span(2, 1, "invoke_agent clerk", stringAttribute("gen_ai.operation.name", "invoke_agent"), stringAttribute("gen_ai.agent.name", "clerk"), stringAttribute("gen_ai.agent.id", "7"), stringAttribute("gen_ai.request.model", "gpt-5"), chat)
		span(1, 0, "POST /chat", stringAttribute("http.request.method", "POST"), stringAttribute("url.path", "/chat"), number("http.response.status_code", 200))
		for i := range byte(3) {
			span(30+i, 1, "http send", stringAttribute("asgi.event.type", "http.response.body"))
		}
	}
	data, err := proto.Marshal(&trace.TracesData{ResourceSpans: []*trace.ResourceSpans{{Resource: &resource.Resource{Attributes: []*common.KeyValue{stringAttribute("service.name", "shop")}}, ScopeSpans: []*trace.ScopeSpans{list}}}})
	if err != nil {
		panic(err)
	}
	return data
}
