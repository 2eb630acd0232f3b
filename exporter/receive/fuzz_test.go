package receive

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"
	trace "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

// places to which requests go, by the first argument of FuzzHandler.
var paths = []string{"/", "/v1/traces", "/v1/logs", "/shop/web/v1/traces", "/shop/web/v1/logs"}

// headersOf reads lines of "name: value".
func headersOf(lines string) (pairs []string) {
	for line := range strings.Lines(lines) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ":")
		pairs = append(pairs, name, strings.TrimSpace(value))
	}
	return pairs
}

// newFuzzed returns a receiver whose stream does not grow for ever.
func newFuzzed(t testing.TB) *receiver {
	t.Helper()
	r := newReceiver(t, Config{Prices: "internal/prices/testdata/prices.json"})
	r.EditStream(func(c *jetstream.StreamConfig) { c.MaxMsgs = 100 })
	return r
}

// answered sends a request, which ends with an answer that blames the sender, or nobody: there is a stream, and a fault of a
// translator would be ours.
func (r *receiver) answered(place uint8, header, body string) int {
	r.T.Helper()
	defer watchdog.Watch(place, header, body)()
	answer := r.send(paths[int(place)%len(paths)], body, headersOf(header)...)
	require.Less(r.T, answer.Code, 500, "%q %q: %s", header, body, answer.Body)
	return answer.Code
}

// FuzzHandler sends any request, and again packed: the answer is the same.
func FuzzHandler(f *testing.F) {
	f.Add(uint8(0), "", "]")
	f.Add(uint8(0), "Content-Type: application/cloudevents-batch+json", "["+one+","+two+"]")
	f.Add(uint8(0), "", one+"\n"+wrong+"\n"+two)
	f.Add(uint8(0), "Content-Type: application/json\nCe-Specversion: 1.0\nCe-Id: 1\nCe-Source: /b\nCe-Type: bot.custom", `{"bot":"shop","channel":"web","event":"paid"}`)
	f.Add(uint8(0), "", `{"specversion":"1.0","id":"1","source":"/b","type":"bot.llm.called","data":{"bot":"shop","channel":"web","provider":"openai","model":"gpt-5","input_tokens":7}}`)
	for _, name := range []string{"genai", "openinference", "traceloop", "vercel", "wrapped"} {
		request := firstFile(f, "testdata/"+name+".txtar")
		f.Add(uint8(1), "Content-Type: application/json", request)
		f.Add(uint8(3), "Content-Type: application/x-protobuf", asWire(f, fromJSON(f, request)))
	}
	f.Add(uint8(2), "Content-Type: application/json", `{"resourceLogs":[{"scopeLogs":[{"logRecords":[{"eventName":"gen_ai.evaluation.result","attributes":[{"key":"gen_ai.evaluation.name","value":{"stringValue":"x"}}]}]}]}]}`)
	r := newFuzzed(f)
	f.Fuzz(func(t *testing.T, place uint8, header, body string) {
		if strings.Contains(strings.ToLower(header), "content-encoding") {
			return
		}
		r.T = t
		code := r.answered(place, header, body)
		require.Equal(t, code, r.answered(place, header+"\nContent-Encoding: gzip", packed(t, body)))
	})
}

// FuzzTraces tells what becomes of saved spans, in any form. Both encodings of OTLP tell the same.
func FuzzTraces(f *testing.F) {
	for _, name := range []string{"genai", "openinference", "traceloop", "vercel", "wrapped"} {
		request := firstFile(f, "testdata/"+name+".txtar")
		f.Add([]byte(request))
		f.Add([]byte(asWire(f, fromJSON(f, request))))
	}
	f.Add([]byte("\x0a\x02\x12\x00"))
	f.Fuzz(func(t *testing.T, saved []byte) {
		defer watchdog.Watch(saved)()
		explain := func(saved []byte) (all []traces.Fate, err error) {
			err = traces.Explain(saved, event.Config{}, func(f traces.Fate) { all = append(all, f) })
			return all, err
		}
		traces.IsTraces(saved)
		_, _ = explain(saved)
		var data trace.TracesData
		if (proto.UnmarshalOptions{DiscardUnknown: true}).Unmarshal(saved, &data) != nil {
			return
		}
		wire := []byte(asWire(t, &data))
		want, err := explain(wire)
		if err != nil || !traces.IsTraces(wire) { // it is of metrics, or has nothing
			return
		}
		inJSON, ok := asOTLP(&data)
		if !ok {
			return
		}
		got, err := explain(inJSON)
		require.NoError(t, err, string(inJSON))
		require.Equal(t, want, got, string(inJSON))
	})
}

// asOTLP returns spans in JSON, with their ids in hex as OTLP has them. It reports false for those that JSON cannot have.
func asOTLP(data *trace.TracesData) ([]byte, bool) {
	for _, r := range data.ResourceSpans {
		for _, scope := range r.ScopeSpans {
			for _, s := range scope.Spans {
				for _, id := range []*[]byte{&s.TraceId, &s.SpanId, &s.ParentSpanId} {
					var err error
					if *id, err = base64.StdEncoding.DecodeString(hex.EncodeToString(*id)); err != nil {
						return nil, false
					}
				}
			}
		}
	}
	text, err := protojson.Marshal(data)
	return text, err == nil
}

// Long requests take no more than their share of time.
func TestLongRequests(t *testing.T) {
	r := newFuzzed(t)
	const event, spans = `{"specversion":"1.0","id":"1","source":"/b","type":"bot.custom","data":{"bot":"shop",`, `{"resourceSpans":[{"scopeSpans":[{"spans":[{"attributes":[`
	for _, body := range watchdog.Long(maxBody/8,
		[3]string{"", "["}, [3]string{"", "]"}, [3]string{"", "[]"}, [3]string{"", "{}"}, [3]string{"", "0 "}, [3]string{"", "\n"}, [3]string{"", `{"a":`},
		[3]string{"[", "{},", "{}]"}, [3]string{event, `"a":1,`, `"a":1}}`}, [3]string{event, ` `, `"a":1}}`}, [3]string{event + `"event":"`, `a`, `"}}`},
		[3]string{spans, `{"key":"a"},`, `{}]}]}]}]}`}, [3]string{`{"resourceSpans":[`, `{"scopeSpans":[]},`, `{}]}`}, [3]string{spans, `[`, ``},
		[3]string{"", "\x0a\x00", ""}, [3]string{"", "\x0a\x02\x12\x00", ""}, [3]string{"", "\x0a\x04\x12\x02\x12\x00", ""},
	) {
		r.answered(0, "", body)
		for place := range uint8(2) {
			r.answered(1+place, "Content-Type: "+asJSON, body)
			r.answered(1+place, "Content-Type: "+asProtobuf, body)
		}
	}
	require.Equal(t, http.StatusAccepted, r.answered(0, "", one))
}

// Spans may lie in each other in any number, and come in any order.
func TestDeepSpans(t *testing.T) {
	const span = `{"traceId":"0AF7651916CD43DD8448EB211C80319C","spanId":"%016x","parentSpanId":"%016x","endTimeUnixNano":"1800003600000000000","attributes":[` +
		`{"key":"gen_ai.operation.name","value":{"stringValue":"chat"}}]}`
	r := newFuzzed(t)
	var spans []string
	for i := range 10_000 {
		spans = append(spans, fmt.Sprintf(span, i+1, i))
	}
	for range 2 {
		code := r.answered(1, "Content-Type: "+asJSON, `{"resourceSpans":[{"scopeSpans":[{"spans":[`+strings.Join(spans, ",")+`]}]}]}`)
		require.Equal(t, http.StatusOK, code)
		slices.Reverse(spans)
	}
}

// FuzzTokens reads any file of tokens. Each is one again in a file of its own, and so lets in who has it.
func FuzzTokens(f *testing.F) {
	f.Add("\n# shop\nabc-1\r\n\"abc-2\"\n\uFEFFabc-3")
	f.Fuzz(func(t *testing.T, text string) {
		defer watchdog.Watch(text)()
		tokens := parseTokens([]byte(text)).tokens
		require.Equal(t, tokens, parseTokens(append(bytes.Join(tokens, []byte("\n")), '\n')).tokens)
	})
}
