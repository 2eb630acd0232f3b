// Package spantest builds OTLP requests for tests.
package spantest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	common "go.opentelemetry.io/proto/otlp/common/v1"
	resources "go.opentelemetry.io/proto/otlp/resource/v1"
	trace "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
)

// Span describes a span compactly. The ID has the form "scope/id", or
// "scope/id<parentID" for a child span. From and To are its start and end in
// milliseconds. It is an alias, so that tables in other packages can omit the field names.
type Span = struct {
	ID       string
	From, To uint64
	Attrs    Attrs
}

// Attrs holds the attributes of a span or resource.
type Attrs map[string]any

// StartSecond is the Unix time from which the times of a Span are measured.
const StartSecond = uint64(1_800_000_000)

// toOTLP converts the description into an OTLP span, and also returns its instrumentation scope.
// Some keys of attrs, such as "name" and "error", set span fields instead of attributes.
func toOTLP(r Span) (*trace.Span, string) {
	scope, id, _ := strings.Cut(r.ID, "/")
	id, parent, _ := strings.Cut(id, "<")
	s := &trace.Span{
		TraceId: bytes.Repeat([]byte(" "), 16), SpanId: []byte(id), ParentSpanId: []byte(parent), Name: "x", Kind: trace.Span_SPAN_KIND_CLIENT,
		StartTimeUnixNano: StartSecond*1e9 + r.From*1e6, EndTimeUnixNano: StartSecond*1e9 + r.To*1e6,
	}
	for _, name := range slices.Sorted(maps.Keys(r.Attrs)) {
		switch v := r.Attrs[name]; name {
		case "name":
			s.Name = fmt.Sprint(v)
		case "error":
			s.Status = &trace.Status{Code: trace.Status_STATUS_CODE_ERROR}
			s.Events = append(s.Events, &trace.Span_Event{Name: "exception", Attributes: keyValues(Attrs{"exception.type": v})})
		case "status message":
			s.Status = &trace.Status{Code: trace.Status_STATUS_CODE_ERROR, Message: fmt.Sprint(v)}
		case "scope": // a scope that contains a slash
			scope = fmt.Sprint(v)
		case "trace state":
			s.TraceState = fmt.Sprint(v)
		case "failed":
			s.Status = &trace.Status{Code: trace.Status_STATUS_CODE_ERROR}
		case "remote": // the parent is in another process
			s.Flags = uint32(trace.SpanFlags_SPAN_FLAGS_CONTEXT_IS_REMOTE_MASK)
		case "server":
			s.Kind = trace.Span_SPAN_KIND_SERVER
		case "consumer":
			s.Kind = trace.Span_SPAN_KIND_CONSUMER
		case "went well":
			s.Status = &trace.Status{Code: trace.Status_STATUS_CODE_OK}
		case "begins":
			s.StartTimeUnixNano = 0
		case "ends":
			s.EndTimeUnixNano = 0
		case "trace":
			s.TraceId = fmt.Appendf(nil, "%-16v", v)
		case "about": // a link to another span, as TRACE/ID
			of, id, _ := strings.Cut(fmt.Sprint(v), "/")
			s.Links = append(s.Links, &trace.Span_Link{TraceId: fmt.Appendf(nil, "%-16s", of), SpanId: []byte(id)})
		case "answer began": // time to first chunk, in milliseconds
			milliseconds, _ := v.(int)
			at := s.StartTimeUnixNano + uint64(milliseconds)*1e6
			for _, chunk := range []uint64{at, 2 * at} {
				s.Events = append(s.Events, &trace.Span_Event{Name: "First Token Stream Event", TimeUnixNano: chunk})
			}
		case "exception": // an exception that was caught
			s.Events = append(s.Events, &trace.Span_Event{Name: "exception", Attributes: keyValues(Attrs{"exception.type": v})})
		case "thrown after": // an exception without a status, in milliseconds after the start
			milliseconds, _ := v.(int)
			s.Events = append(s.Events, &trace.Span_Event{
				Name: "exception", TimeUnixNano: s.StartTimeUnixNano + uint64(milliseconds)*1e6, Attributes: keyValues(Attrs{"exception.type": "Boom"}),
			})
		case "exception event":
			attrs, _ := v.(Attrs)
			s.Events = append(s.Events, &trace.Span_Event{Name: "exception", Attributes: keyValues(attrs)})
		case "event", "second event":
			attrs, _ := v.(Attrs)
			s.Events = append(s.Events, &trace.Span_Event{Attributes: keyValues(attrs)})
		default:
			s.Attributes = append(s.Attributes, keyValues(Attrs{name: v})...)
		}
	}
	return s, scope
}

func keyValues(of Attrs) (all []*common.KeyValue) {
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

// Request encodes spans as a protobuf request.
func Request(resource Attrs, reports ...Span) []byte {
	data := &trace.ResourceSpans{Resource: &resources.Resource{Attributes: keyValues(resource)}}
	for _, one := range reports {
		s, scope := toOTLP(one)
		data.ScopeSpans = append(data.ScopeSpans, &trace.ScopeSpans{Scope: &common.InstrumentationScope{Name: scope}, Spans: []*trace.Span{s}})
	}
	request, err := proto.Marshal(&trace.TracesData{ResourceSpans: []*trace.ResourceSpans{data}})
	if err != nil {
		panic(err) // the test's spans are invalid
	}
	return request
}

// With returns the attributes together with further names and values.
func (a Attrs) With(pairs ...any) Attrs {
	all := maps.Clone(a)
	for i := 0; i < len(pairs); i += 2 {
		all[fmt.Sprint(pairs[i])] = pairs[i+1]
	}
	return all
}

// Merged returns the union of several sets of attributes. Later values take precedence.
func Merged(all ...Attrs) Attrs {
	sum := Attrs{}
	for _, attrs := range all {
		maps.Copy(sum, attrs)
	}
	return sum
}

// JSONRequest returns an OTLP/JSON request with one span. The span's fields follow its IDs and times.
func JSONRequest(resource, scope, fields string) []byte {
	return fmt.Appendf(nil, `{"resourceSpans": [{"resource": {%s}, "scopeSpans": [{"scope": {"name": %q}, "spans": [{
		"traceId": "0af7651916cd43dd8448eb211c80319c", "spanId": "0000000000000001", "startTimeUnixNano": "1800000000000000000",
		"endTimeUnixNano": "1800000001000000000", %s}]}]}]}`, resource, scope, fields)
}

// JSONAttributes returns the "attributes" member for alternating names and values.
func JSONAttributes(pairs ...string) string {
	var list []string
	for pair := range slices.Chunk(pairs, 2) {
		list = append(list, fmt.Sprintf(`{"key": %q, "value": {"stringValue": %q}}`, pair[0], pair[1]))
	}
	return `"attributes": [` + strings.Join(list, ",") + "]"
}

// AsJSON converts a protobuf request to JSON. The IDs are in base64 instead of hex, which the decoder tolerates.
func AsJSON(t *testing.T, request []byte) []byte {
	t.Helper()
	var data trace.TracesData
	require.NoError(t, proto.Unmarshal(request, &data))
	text, err := protojson.Marshal(&data)
	require.NoError(t, err)
	return text
}

// LiveHeap returns the bytes of heap memory that are in use.
func LiveHeap() int64 {
	runtime.GC()
	runtime.GC() // the second collection empties the pools
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

// Event is a CloudEvent as it was encoded.
type Event struct {
	Type string
	Data map[string]any
}

// LastEvent decodes the last of the payloads.
func LastEvent(t *testing.T, payloads [][]byte) (e Event) {
	t.Helper()
	require.NotEmpty(t, payloads)
	require.NoError(t, json.Unmarshal(payloads[len(payloads)-1], &e))
	return e
}
