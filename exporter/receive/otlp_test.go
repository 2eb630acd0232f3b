package receive

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	common "go.opentelemetry.io/proto/otlp/common/v1"
	logs "go.opentelemetry.io/proto/otlp/logs/v1"
	resource "go.opentelemetry.io/proto/otlp/resource/v1"
	trace "go.opentelemetry.io/proto/otlp/trace/v1"
	"golang.org/x/tools/txtar"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

const (
	jsonType     = "application/json"
	protobufType = "application/x-protobuf"
)

// The spans of each attribute convention are sent twice: as one JSON request, and as one protobuf
// request per span. Both must produce the same events.
func TestConventionsYieldSameEventsInBothEncodings(t *testing.T) {
	paths, err := filepath.Glob("testdata/*.txtar")
	require.NoError(t, err)
	require.Len(t, paths, 5)
	for _, path := range paths {
		t.Run(filepath.Base(path), func(t *testing.T) {
			archive, err := txtar.ParseFile(path)
			require.NoError(t, err)
			request, want := string(archive.Files[0].Data), string(archive.Files[1].Data)
			r := newReceiver(t, Config{})
			resp := r.post("/v1/traces", request, "Content-Type", jsonType)
			require.Equal(t, http.StatusOK, resp.Code, resp.Body)
			require.Equal(t, "{}", resp.Body.String())
			if golden.Updating() {
				want = r.Payloads()
				archive.Files[1].Data = []byte(want)
				require.NoError(t, os.WriteFile(path, txtar.Format(archive), 0o600))
			}
			golden.Equal(t, path, want, r.Payloads())

			together := r.normalizedEvents(nil)
			r = newReceiver(t, Config{})
			spans := parseOTLPJSON(t, request).ResourceSpans[0]
			each := spans.ScopeSpans[0].Spans
			for i := range each {
				spans.ScopeSpans[0].Spans = each[i : i+1]
				resp := r.post("/v1/traces", marshalProto(t, &trace.TracesData{ResourceSpans: []*trace.ResourceSpans{spans}}), "Content-Type", protobufType)
				require.Equal(t, http.StatusOK, resp.Code)
				require.Empty(t, resp.Body.String())
			}
			require.Equal(t, together, r.normalizedEvents(nil)) // ignores chat and agent, which can be inherited from a parent span
		})
	}
}

// parseOTLPJSON decodes an OTLP/JSON request, converting its hexadecimal IDs to bytes.
func parseOTLPJSON(t testing.TB, text string) *trace.TracesData {
	t.Helper()
	var data trace.TracesData
	require.NoError(t, protojson.Unmarshal([]byte(text), &data))
	for _, s := range data.ResourceSpans[0].ScopeSpans[0].Spans {
		for _, id := range []*[]byte{&s.TraceId, &s.SpanId, &s.ParentSpanId} {
			var err error
			*id, err = hex.DecodeString(base64.StdEncoding.EncodeToString(*id))
			require.NoError(t, err)
		}
	}
	return &data
}

func marshalProto(t testing.TB, m proto.Message) string {
	t.Helper()
	b, err := proto.Marshal(m)
	require.NoError(t, err)
	return string(b)
}

const oneSpan = `{"resourceSpans": [{"resource": {"attributes": [RESOURCE]}, "scopeSpans": [{"spans": [
{"traceId": "0AF7651916CD43DD8448EB211C80319C", "spanId": "0000000000000001", "endTimeUnixNano": "1800003600000000000", "attributes": [SPAN
{"key": "gen_ai.operation.name", "value": {"stringValue": "chat"}}]}]}]}]}`

func TestBotAndChannelComeFromPathOrService(t *testing.T) {
	request := strings.NewReplacer("RESOURCE", `{"key": "service.name", "value": {"stringValue": "service"}}`, "SPAN", "").Replace(oneSpan)
	for path, want := range map[string]string{
		"": `"bot":"service","channel":"web"`, "/": `"bot":"service","channel":"web"`, "/path/voice": `"bot":"path","channel":"voice"`, "/path//voice/": `"bot":"path","channel":"voice"`,
		"/api/public/otel": `"bot":"service","channel":"web"`, // the path that Langfuse uses
	} {
		t.Run(path, func(t *testing.T) {
			r := newReceiver(t, Config{})
			require.Equal(t, http.StatusOK, r.post(path+"/v1/traces", request, "Content-Type", jsonType).Code)
			require.Contains(t, r.Payloads(), want)
		})
	}
}

// Only the invalid span is rejected, with the same explanation as in the check command.
func TestInvalidSpanYieldsPartialSuccess(t *testing.T) {
	r := newReceiver(t, Config{})
	archive, err := txtar.ParseFile("testdata/wrapped.txtar")
	require.NoError(t, err)
	request := strings.Replace(string(archive.Files[0].Data), `"spanId": "000000000000000f"`, `"spanId": ""`, 1)
	const why = `span \"x\": missing_field: id is \"\"; it must be a string of 1 to 128 bytes, not blank`
	resp := r.post("/v1/traces", request, "Content-Type", jsonType)
	require.Equal(t, http.StatusOK, resp.Code)
	require.JSONEq(t, `{"partialSuccess": {"rejectedSpans": "1", "errorMessage": "`+why+`"}}`, resp.Body.String())
	require.Len(t, r.Stored(), strings.Count(string(archive.Files[1].Data), "\n")-1)
}

// knownGaps lists the instrumentations whose events are known to be incomplete, and describes what
// is missing.
var knownGaps = map[string]string{
	"openai-langsmith": "Streamed calls inside a traced function are not counted.",
}

// Each file holds the requests that a real instrumentation sent and the events that they should
// produce. See .tools/instrumentations for how they are recorded.
func TestInstrumentations(t *testing.T) {
	paths, err := filepath.Glob("testdata/instrumentations/*.json")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	for i, path := range paths {
		if testing.Short() && i%8 != 0 { // package traces checks the events of all recordings without a NATS server
			continue
		}
		name := strings.TrimSuffix(filepath.Base(path), ".json")
		t.Run(name, func(t *testing.T) {
			text, err := os.ReadFile(path)
			require.NoError(t, err)
			var recorded struct {
				Events   []map[string]any
				Requests []json.RawMessage
			}
			require.NoError(t, json.Unmarshal(text, &recorded))
			r := newReceiver(t, Config{})
			for _, request := range recorded.Requests {
				require.Equal(t, http.StatusOK, r.post("/v1/traces", string(request), "Content-Type", jsonType).Code)
			}
			want, got := sortedLines(t, recorded.Events), r.normalizedEvents(recorded.Events)
			if why, hasGap := knownGaps[name]; hasGap {
				require.NotEqual(t, want, got, "the events are correct now, so remove %q from knownGaps", why)
				t.Skip(why)
			}
			require.Equal(t, want, got)
		})
	}
}

// mockDuration returns the seconds that the mock took for each LLM call, or 0 if the expected events have no durations.
func mockDuration(expected []map[string]any) float64 {
	for _, e := range expected {
		if seconds, ok := e["duration"].(float64); ok {
			return seconds
		}
	}
	return 0
}

// comparedDuration returns the mock's duration if a call's duration is consistent with it, and otherwise says how they differ.
func comparedDuration(seconds, mock float64) any {
	const rounding, maxClientTime = 0.005, 20 // a client's first call also loads its modules
	switch {
	case seconds < mock-rounding:
		return "too short"
	case seconds > mock+maxClientTime:
		return "too long"
	}
	return mock
}

// normalizedEvents returns the stored events as sorted text, in the form of the expected events and without the values
// that vary between runs.
func (r *receiver) normalizedEvents(expected []map[string]any) string {
	mock := mockDuration(expected)
	var all []map[string]any
	for _, m := range r.Stored() {
		var e struct {
			Type string
			Data map[string]any
		}
		require.NoError(r.T, json.Unmarshal(m.Data, &e))
		if e.Type == "bot.agent.triggered" { // agent.finished has the same fields and more
			continue
		}
		d := e.Data
		seconds, hasDuration := d["duration"].(float64)
		for _, name := range []string{"bot", "channel", "chat", "duration", "time_to_first_chunk"} {
			delete(d, name)
		}
		if e.Type == "bot.llm.called" && hasDuration && mock > 0 {
			d["duration"] = comparedDuration(seconds, mock)
		}
		d["type"] = strings.TrimPrefix(e.Type, "bot.")
		if d["type"] == "llm.called" && d["operation"] == nil {
			d["operation"] = "chat" // the default is not encoded
		}
		if d["error"] != nil {
			d["error"] = true
		}
		if cost, ok := d["cost"].(float64); ok {
			d["cost"] = math.Round(cost*1e12) / 1e12
		}
		maps.DeleteFunc(d, func(_ string, v any) bool { return v == 0.0 }) // some instrumentations report 0 instead of omitting a field
		if d["provider"] == "unknown" {
			delete(d, "provider")
		}
		if agent, ok := d["agent"].(map[string]any); ok {
			d["agent"] = agent["name"]
		}
		if d["type"] != "agent.finished" {
			delete(d, "agent")
		}
		all = append(all, d)
	}
	return sortedLines(r.T, all)
}

// sortedLines returns the events as JSON, one per line, in sorted order.
func sortedLines(t testing.TB, all []map[string]any) string {
	texts := make([]string, len(all))
	for i, e := range all {
		text, err := json.Marshal(e)
		require.NoError(t, err)
		texts[i] = string(text)
	}
	slices.Sort(texts)
	return strings.Join(texts, "\n")
}

// Data that is sent to the wrong path must be rejected, because a success response would make the
// sender discard it.
func TestMisroutedRequestsAreRejectedWithCorrectPath(t *testing.T) {
	r := newReceiver(t, Config{})
	spans := strings.NewReplacer("RESOURCE", "", "SPAN", "").Replace(oneSpan)
	// These are two OTLP metrics in protobuf, a sum and a gauge. A sum is stored in field 7, which
	// a span uses for its start time.
	sum, gauge := "\x0a\x0d\x12\x0b\x12\x09\x0a\x03m.c\x3a\x02\x18\x01", "\x0a\x0b\x12\x09\x12\x07\x0a\x03m.c\x2a\x00"
	for _, c := range []struct {
		path, body string
		header     []string
		want       string
	}{
		{"/", spans, []string{"Content-Type", jsonType}, "wrong endpoint for OpenTelemetry traces: send them to /v1/traces"},
		{"/", marshalProto(t, parseOTLPJSON(t, spans)), []string{"Content-Type", protobufType}, "wrong endpoint for OpenTelemetry traces: send them to /v1/traces"},
		{"/", `{"resource_logs": []}`, nil, "send them to /v1/logs"},
		{"/", `{"resourceMetrics": []}`, nil, "OTEL_METRICS_EXPORTER=none"},
		{"/v1/traces", customEvent, []string{"Content-Type", jsonType}, "wrong endpoint for CloudEvents: POST them to /"},
		{"/v1/traces", customEvent, nil, "wrong endpoint for CloudEvents: POST them to /"},
		{"/shop/web/v1/traces", "[" + customEvent + "]", []string{"Content-Type", "application/cloudevents-batch+json"}, "wrong endpoint for CloudEvents"},
		{"/v1/logs", `{"bot":"shop"}`, []string{"Ce-Specversion", "1.0"}, "wrong endpoint for CloudEvents"},
		{"/v1/traces", "[" + customEvent + "]", []string{"Content-Type", jsonType}, "CloudEvents to /"},
		{"/v1/traces", `{"resourceLogs": []}`, []string{"Content-Type", jsonType}, "send them to /v1/logs"},
		{"/v1/logs", spans, []string{"Content-Type", jsonType}, "send them to /v1/traces"},
		{"/v1/logs", `{"resourceMetrics": []}`, []string{"Content-Type", jsonType}, "OTEL_METRICS_EXPORTER=none"},
		{"/v1/traces", sum, []string{"Content-Type", protobufType}, "metrics are not supported"},
		{"/v1/traces", gauge, []string{"Content-Type", protobufType}, "metrics are not supported"},
		{"/v1/logs", gauge, []string{"Content-Type", protobufType}, "metrics are not supported"},
		{"/v1/logs", marshalProto(t, parseOTLPJSON(t, spans)), []string{"Content-Type", protobufType}, "send traces to /v1/traces"},
	} {
		t.Run(c.path+" "+c.want, func(t *testing.T) {
			resp := r.post(c.path, c.body, c.header...)
			require.Equal(t, http.StatusBadRequest, resp.Code, "%s %q", c.path, c.body)
			require.Contains(t, resp.Body.String(), c.want)
		})
	}
	require.Empty(t, r.Stored())
}

func stringAttribute(name, value string) *common.KeyValue {
	return &common.KeyValue{Key: name, Value: &common.AnyValue{Value: &common.AnyValue_StringValue{StringValue: value}}}
}

func TestLongPromptsAndInvalidUTF8AreAccepted(t *testing.T) {
	long := strings.Repeat("ü\\\"", 200<<10)
	for name, c := range map[string]struct{ prompt, model, want string }{
		"long":                        {long, "gpt-5", "gpt-5"},
		"invalid UTF-8 in the model":  {"good morning", "gpt\xff-5", "gpt\uFFFD-5"},
		"invalid UTF-8 in the prompt": {"caf\xc3", "gpt-5", "gpt-5"},
	} {
		t.Run(name, func(t *testing.T) {
			data := &trace.TracesData{ResourceSpans: []*trace.ResourceSpans{{
				Resource: &resource.Resource{Attributes: []*common.KeyValue{stringAttribute("service.name", "shop")}},
				ScopeSpans: []*trace.ScopeSpans{{Spans: []*trace.Span{{
					TraceId: bytes.Repeat([]byte{1}, 16), SpanId: bytes.Repeat([]byte{2}, 8), Name: "chat", EndTimeUnixNano: 1,
					Attributes: []*common.KeyValue{stringAttribute("gen_ai.operation.name", "chat"), stringAttribute("gen_ai.input.messages", "PROMPT"), stringAttribute("gen_ai.request.model", "MODEL")},
				}}}},
			}}}
			// The marshalers do not write invalid UTF-8, so encode placeholders of the same length
			// and replace them afterwards.
			placeholder := func(s string) string { return strings.Repeat("p", len(s)) }
			attributes := data.ResourceSpans[0].ScopeSpans[0].Spans[0].Attributes
			attributes[1], attributes[2] = stringAttribute("gen_ai.input.messages", placeholder(c.prompt)), stringAttribute("gen_ai.request.model", strings.ToUpper(placeholder(c.model)))
			inWire := strings.NewReplacer(placeholder(c.prompt), c.prompt, strings.ToUpper(placeholder(c.model)), c.model).Replace(marshalProto(t, data))
			inJSON := fmt.Sprintf(strings.NewReplacer("RESOURCE", "", "SPAN", `{"key": "gen_ai.input.messages", "value": {"stringValue": "%s"}}, {"key": "gen_ai.request.model", "value": {"stringValue": "%s"}},`).Replace(oneSpan),
				strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(c.prompt), c.model)
			for encoding, body := range map[string]string{protobufType: inWire, jsonType: inJSON} {
				t.Run(encoding, func(t *testing.T) {
					r := newReceiver(t, Config{})
					resp := r.post("/v1/traces", body, "Content-Type", encoding)
					require.Equal(t, http.StatusOK, resp.Code, resp.Body)
					require.Contains(t, r.Payloads(), `"model":"`+c.want+`"`, encoding)
				})
			}
		})
	}
}

// The request has values of the wrong JSON type and an unpaired surrogate escape. Its span must
// still produce an event.
func TestMalformedJSONFieldsDoNotRejectSpan(t *testing.T) {
	r := newReceiver(t, Config{})
	request := strings.NewReplacer(
		"RESOURCE", `{"key": "service.name", "value": {"stringValue": "shop"}}, {"key": "x", "value": 5}`,
		"SPAN", `{"key": "a", "value": {"intValue": 1.5}}, {"key": "b", "value": "text"}, {"key": "gen_ai.request.model", "value": {"stringValue": "gpt\ud83d"}},`,
		`"endTimeUnixNano"`, `"kind": {}, "status": 5, "links": [{"traceId": 7}], "events": [{"attributes": [{"key": 1}]}], "endTimeUnixNano"`,
	).Replace(oneSpan)
	require.Equal(t, "{}", r.post("/v1/traces", request, "Content-Type", jsonType).Body.String())
	require.Contains(t, r.Payloads(), `"bot":"shop"`)
	require.Contains(t, r.Payloads(), `"model":"gpt`+"\uFFFD"+`"`)
}

// An evaluation gets the same ID when it is sent again. Other log records are ignored.
func TestEvaluationLogRecordsAreStoredOnce(t *testing.T) {
	score := &common.KeyValue{Key: "gen_ai.evaluation.score.value", Value: &common.AnyValue{Value: &common.AnyValue_DoubleValue{DoubleValue: 0.5}}}
	record := func(name string, attributes ...*common.KeyValue) *logs.LogRecord {
		return &logs.LogRecord{TimeUnixNano: 1_800_000_000_000_000_000, EventName: name, TraceId: make([]byte, 16), SpanId: make([]byte, 8), Attributes: attributes}
	}
	data := &logs.LogsData{ResourceLogs: []*logs.ResourceLogs{{
		Resource: &resource.Resource{Attributes: []*common.KeyValue{stringAttribute("service.name", "shop")}},
		ScopeLogs: []*logs.ScopeLogs{{LogRecords: []*logs.LogRecord{
			record("", stringAttribute("event.name", "gen_ai.evaluation.result"), stringAttribute("gen_ai.evaluation.name", "tone"), stringAttribute("gen_ai.evaluation.score.label", "kind"), score),
			record("gen_ai.evaluation.result", stringAttribute("gen_ai.evaluation.name", "relevance"), stringAttribute("gen_ai.conversation.id", "c-1"), stringAttribute("gen_ai.operation.name", "chat"), score),
			record("gen_ai.client.inference.operation.details", stringAttribute("gen_ai.operation.name", "chat"), stringAttribute("gen_ai.request.model", "gpt-5")),
			record("gen_ai.evaluation.result", stringAttribute("gen_ai.evaluation.score.label", "kind")),
		}}},
	}}}
	inWire, err := proto.Marshal(data)
	require.NoError(t, err)
	inJSON, err := protojson.Marshal(data)
	require.NoError(t, err)
	for _, c := range [][]string{{jsonType, string(inJSON), `"rejectedLogRecords":"1"`}, {protobufType, string(inWire), "\x08\x01\x12"}} {
		t.Run(c[0], func(t *testing.T) {
			r := newReceiver(t, Config{})
			for range 2 {
				resp := r.post("/v1/logs", c[1], "Content-Type", c[0])
				require.Equal(t, http.StatusOK, resp.Code)
				require.Contains(t, resp.Body.String(), c[2])
				require.Contains(t, resp.Body.String(), "data.evaluator is absent")
			}
			got := r.Payloads()
			require.Equal(t, 2, strings.Count(got, "\n"), got)
			require.Contains(t, got, `"data":{"bot":"shop","channel":"web","evaluator":"tone","label":"kind","score":0.5}`)
			require.Contains(t, got, `"data":{"bot":"shop","channel":"web","chat":"c-1","evaluator":"relevance","score":0.5}`)
		})
	}
}
