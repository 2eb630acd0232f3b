package traces

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	trace "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// fromJSON decodes OTLP JSON. It corrects the IDs, which are hexadecimal but which protojson
// decodes as base64.
func fromJSON(b *testing.B, text []byte) *trace.TracesData {
	data := &trace.TracesData{}
	require.NoError(b, protojson.UnmarshalOptions{DiscardUnknown: true}.Unmarshal(text, data))
	for _, r := range data.ResourceSpans {
		for _, s := range r.ScopeSpans {
			for _, span := range s.Spans {
				for _, id := range []*[]byte{&span.TraceId, &span.SpanId, &span.ParentSpanId} {
					var err error
					*id, err = hex.DecodeString(base64.StdEncoding.EncodeToString(*id))
					require.NoError(b, err)
				}
			}
		}
	}
	return data
}

// BenchmarkTranslate measures decoding and translating the recorded requests of several
// instrumentations.
func BenchmarkTranslate(b *testing.B) {
	requests := map[bool][][]byte{}
	for _, r := range recordings(b) {
		for _, one := range r.Requests {
			if strings.HasSuffix(one.Path, "/logs") {
				continue
			}
			wire, err := proto.Marshal(fromJSON(b, one.Body))
			require.NoError(b, err)
			requests[true], requests[false] = append(requests[true], one.Body), append(requests[false], wire)
		}
	}
	for _, inJSON := range []bool{false, true} {
		b.Run(fmt.Sprintf("json=%t", inJSON), func(b *testing.B) {
			b.ReportAllocs()
			events := 0
			translator := Translator{Emit: func(*Step, *event.Event, []byte) { events++ }}
			for b.Loop() {
				memory := &Memory{}
				for _, request := range requests[inJSON] {
					var spans []*span.Span
					require.NoError(b, span.Read(bytes.NewReader(request), inJSON, func(s *span.Span) error {
						spans = append(spans, s)
						return nil
					}))
					translator.Translate(spans, memory, dedup.NewDelivery())
				}
			}
			require.NotZero(b, events)
		})
	}
}
