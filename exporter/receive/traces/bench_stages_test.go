package traces

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// BenchmarkStages measures each stage of a request with 100 spans. The stage "translate" includes
// decoding, because translation modifies the spans.
func BenchmarkStages(b *testing.B) {
	requests := make([][]byte, 2000) // enough to fill both generations of the Deduplicator
	for n := range requests {
		requests[n] = receivetest.SpanLoad{Turns: 10}.Request(n)
	}
	spans, err := span.ReadAll(requests[0], false)
	require.NoError(b, err)
	packed := span.Pack(spans)
	translator, memory := Translator{Emit: func(*Step, *event.Event, []byte) {}}, &Memory{}
	for _, stage := range []struct {
		name string
		run  func(request []byte)
	}{
		{"decode", func(request []byte) {
			_ = span.Read(bytes.NewReader(request), false, func(*span.Span) error { return nil })
		}},
		{"pack", func([]byte) { span.Pack(spans) }},
		{"unpack", func([]byte) { _, _ = span.Unpack(packed) }},
		{"translate", func(request []byte) {
			spans, _ := span.ReadAll(request, false)
			translator.Translate(spans, memory, dedup.AlreadyStored)
		}},
	} {
		b.Run(stage.name, func(b *testing.B) {
			b.ReportAllocs()
			for n := 0; b.Loop(); n++ {
				stage.run(requests[n%len(requests)])
			}
		})
	}
}
