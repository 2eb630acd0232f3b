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
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

// fuzzPaths are the request paths that the first argument of FuzzHandler selects from.
var fuzzPaths = []string{"/", "/v1/traces", "/v1/logs", "/shop/web/v1/traces", "/shop/web/v1/logs"}

// parseHeaders converts lines of the form "name: value" into alternating names and values.
func parseHeaders(lines string) (pairs []string) {
	for line := range strings.Lines(lines) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ":")
		pairs = append(pairs, name, strings.TrimSpace(value))
	}
	return pairs
}

// newFuzzReceiver returns a receiver whose event stream keeps only the last 100 messages.
func newFuzzReceiver(t testing.TB) *receiver {
	t.Helper()
	r := newReceiver(t, Config{Prices: "internal/prices/testdata/prices.json"})
	r.EditStream(func(c *jetstream.StreamConfig) { c.MaxMsgs = 100 })
	return r
}

// postWithoutServerError sends a request and returns the status code, which must be below 500. The
// stream is available, so a server error would indicate a bug in the receiver.
func (r *receiver) postWithoutServerError(pathIndex uint8, header, body string) int {
	r.T.Helper()
	defer watchdog.Watch(pathIndex, header, body)()
	resp := r.post(fuzzPaths[int(pathIndex)%len(fuzzPaths)], body, parseHeaders(header)...)
	require.Less(r.T, resp.Code, 500, "%q %q: %s", header, body, resp.Body)
	return resp.Code
}

// FuzzHandler checks that a request gets the same status with and without gzip compression.
func FuzzHandler(f *testing.F) {
	f.Add(uint8(0), "", "]")
	f.Add(uint8(0), "Content-Type: application/cloudevents-batch+json", "["+customEvent+","+messageEvent+"]")
	f.Add(uint8(0), "", customEvent+"\n"+invalidEvent+"\n"+messageEvent)
	f.Add(uint8(0), "Content-Type: application/json\nCe-Specversion: 1.0\nCe-Id: 1\nCe-Source: /b\nCe-Type: bot.custom", `{"bot":"shop","channel":"web","event":"paid"}`)
	f.Add(uint8(0), "", `{"specversion":"1.0","id":"1","source":"/b","type":"bot.llm.called","data":{"bot":"shop","channel":"web","provider":"openai","model":"gpt-5","input_tokens":7}}`)
	for _, name := range []string{"genai", "openinference", "traceloop", "vercel", "wrapped"} {
		request := firstFile(f, "testdata/"+name+".txtar")
		f.Add(uint8(1), "Content-Type: application/json", request)
		f.Add(uint8(3), "Content-Type: application/x-protobuf", marshalProto(f, parseOTLPJSON(f, request)))
	}
	f.Add(uint8(2), "Content-Type: application/json", `{"resourceLogs":[{"scopeLogs":[{"logRecords":[{"eventName":"gen_ai.evaluation.result","attributes":[{"key":"gen_ai.evaluation.name","value":{"stringValue":"x"}}]}]}]}]}`)
	r := newFuzzReceiver(f)
	f.Fuzz(func(t *testing.T, pathIndex uint8, header, body string) {
		if strings.Contains(strings.ToLower(header), "content-encoding") {
			return
		}
		r.T = t
		code := r.postWithoutServerError(pathIndex, header, body)
		require.Equal(t, code, r.postWithoutServerError(pathIndex, header+"\nContent-Encoding: gzip", gzipped(t, body)))
	})
}

// FuzzTraces runs traces.Explain on arbitrary input, and checks that both OTLP encodings give the
// same result.
func FuzzTraces(f *testing.F) {
	for _, name := range []string{"genai", "openinference", "traceloop", "vercel", "wrapped"} {
		request := firstFile(f, "testdata/"+name+".txtar")
		f.Add([]byte(request))
		f.Add([]byte(marshalProto(f, parseOTLPJSON(f, request))))
	}
	f.Add([]byte("\x0a\x02\x12\x00"))
	f.Fuzz(func(t *testing.T, saved []byte) {
		defer watchdog.Watch(saved)()
		explain := func(saved []byte) (all []traces.Explanation, err error) {
			err = traces.Explain(saved, event.Config{}, func(f traces.Explanation) { all = append(all, f) })
			return all, err
		}
		span.IsTraces(saved)
		_, _ = explain(saved)
		var data trace.TracesData
		if (proto.UnmarshalOptions{DiscardUnknown: true}).Unmarshal(saved, &data) != nil {
			return
		}
		wire := []byte(marshalProto(t, &data))
		want, err := explain(wire)
		if err != nil || !span.IsTraces(wire) { // the input is empty or holds metrics
			return
		}
		inJSON, ok := marshalOTLPJSON(&data)
		if !ok {
			return
		}
		got, err := explain(inJSON)
		require.NoError(t, err, string(inJSON))
		require.Equal(t, want, got, string(inJSON))
	})
}

// marshalOTLPJSON encodes spans as OTLP/JSON, which uses hexadecimal IDs. It returns false if JSON
// cannot represent the spans.
func marshalOTLPJSON(data *trace.TracesData) ([]byte, bool) {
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

func TestPathologicalRequestsFinishQuickly(t *testing.T) {
	testutil.Slow(t)
	r := newFuzzReceiver(t)
	const event, spans = `{"specversion":"1.0","id":"1","source":"/b","type":"bot.custom","data":{"bot":"shop",`, `{"resourceSpans":[{"scopeSpans":[{"spans":[{"attributes":[`
	for _, body := range watchdog.Long(maxBody/8,
		[3]string{"", "["}, [3]string{"", "]"}, [3]string{"", "[]"}, [3]string{"", "{}"}, [3]string{"", "0 "}, [3]string{"", "\n"}, [3]string{"", `{"a":`},
		[3]string{"[", "{},", "{}]"}, [3]string{event, `"a":1,`, `"a":1}}`}, [3]string{event, ` `, `"a":1}}`}, [3]string{event + `"event":"`, `a`, `"}}`},
		[3]string{spans, `{"key":"a"},`, `{}]}]}]}]}`}, [3]string{`{"resourceSpans":[`, `{"scopeSpans":[]},`, `{}]}`}, [3]string{spans, `[`, ``},
		[3]string{"", "\x0a\x00", ""}, [3]string{"", "\x0a\x02\x12\x00", ""}, [3]string{"", "\x0a\x04\x12\x02\x12\x00", ""},
	) {
		r.postWithoutServerError(0, "", body)
		for pathIndex := range uint8(2) {
			r.postWithoutServerError(1+pathIndex, "Content-Type: "+jsonType, body)
			r.postWithoutServerError(1+pathIndex, "Content-Type: "+protobufType, body)
		}
	}
	require.Equal(t, http.StatusAccepted, r.postWithoutServerError(0, "", customEvent))
}

func TestDeeplyNestedSpansAreAcceptedInEitherOrder(t *testing.T) {
	testutil.Slow(t)
	const span = `{"traceId":"0AF7651916CD43DD8448EB211C80319C","spanId":"%016x","parentSpanId":"%016x","endTimeUnixNano":"1800003600000000000","attributes":[` +
		`{"key":"gen_ai.operation.name","value":{"stringValue":"chat"}}]}`
	r := newFuzzReceiver(t)
	var spans []string
	for i := range 10_000 {
		spans = append(spans, fmt.Sprintf(span, i+1, i))
	}
	for range 2 {
		code := r.postWithoutServerError(1, "Content-Type: "+jsonType, `{"resourceSpans":[{"scopeSpans":[{"spans":[`+strings.Join(spans, ",")+`]}]}]}`)
		require.Equal(t, http.StatusOK, code)
		slices.Reverse(spans)
	}
}

// FuzzTokens checks that the tokens parsed from any file stay the same when they are written to a
// new file and parsed again.
func FuzzTokens(f *testing.F) {
	f.Add("\n# shop\nabc-1\r\n\"abc-2\"\n\uFEFFabc-3")
	f.Fuzz(func(t *testing.T, text string) {
		defer watchdog.Watch(text)()
		tokens := parseTokens([]byte(text)).tokens
		require.Equal(t, tokens, parseTokens(append(bytes.Join(tokens, []byte("\n")), '\n')).tokens)
	})
}
