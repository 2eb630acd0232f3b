package span

import (
	"encoding/hex"
	"testing"

	"github.com/stretchr/testify/require"
	trace "go.opentelemetry.io/proto/otlp/trace/v1"
	"golang.org/x/tools/txtar"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
)

// FuzzOTLP compares the streaming decoders with the protobuf library, which decodes whole requests.
func FuzzOTLP(f *testing.F) {
	for _, name := range []string{"genai", "openinference", "traceloop", "vercel", "wrapped"} {
		archive, err := txtar.ParseFile("../../testdata/" + name + ".txtar")
		require.NoError(f, err)
		var data trace.TracesData
		require.NoError(f, protojson.Unmarshal(archive.Files[0].Data, &data))
		inWire, err := proto.Marshal(&data)
		require.NoError(f, err)
		f.Add(archive.Files[0].Data)
		f.Add(inWire)
	}
	f.Add([]byte("\x0a\x02\x12\x00"))
	f.Fuzz(func(t *testing.T, request []byte) {
		_, _ = ReadAll(request, false)
		_, _ = ReadAll(request, true)
		var data trace.TracesData
		if (proto.UnmarshalOptions{DiscardUnknown: true}).Unmarshal(request, &data) != nil {
			return
		}
		var want []*Span
		for _, r := range data.ResourceSpans {
			from := newResource(defaultDecoder.attributesOf(r.GetResource().GetAttributes(), ""))
			for _, scope := range r.ScopeSpans {
				for _, one := range scope.Spans {
					if isMetricName(one.TraceId) {
						return // the streaming decoder rejects this as a metric
					}
					want = append(want, defaultDecoder.spanOf(one, scope.GetScope().GetName(), from, hex.AppendEncode))
				}
			}
		}
		again, err := proto.Marshal(&data)
		require.NoError(t, err)
		got, err := ReadAll(again, false)
		require.NoError(t, err)
		require.Equal(t, want, got)
		require.Len(t, repack(t, got), len(got))
		require.Equal(t, Pack(got), Pack(repack(t, got)))
		inJSON, err := protojson.Marshal(&data)
		if err != nil {
			return
		}
		fromText, err := ReadAll(inJSON, true)
		require.NoError(t, err, string(inJSON))
		require.Len(t, fromText, len(want))
		for i, s := range fromText {
			s.id, s.parent = want[i].id, want[i].parent // protojson encodes IDs as base64, whereas OTLP uses hex
			require.Equal(t, want[i], s)
		}
	})
}
