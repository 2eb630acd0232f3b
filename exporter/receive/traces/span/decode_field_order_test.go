package span

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"
	trace "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/encoding/protowire"
)

func fieldOf(n protowire.Number, parts ...[]byte) []byte {
	return nested(nil, n, func(b []byte) []byte { return append(b, slices.Concat(parts...)...) })
}

func attributeField(n protowire.Number, name, value string) []byte {
	return fieldOf(n, text(nil, 1, name), fieldOf(2, text(nil, 1, value)))
}

// describeOnArrival describes each span at the time of the callback, because a receiver may translate it then.
func describeOnArrival(t *testing.T, d *Decoder, request []byte, isJSON bool) (got []string) {
	t.Helper()
	require.NoError(t, d.Spans(iotest.HalfReader(bytes.NewReader(request)), isJSON, func(s *Span) error {
		got = append(got, fmt.Sprintf("%s %s %s", s.ResolveBot(Path{}), s.scope, s.attrs.text("stars")))
		return nil
	}))
	require.Zero(t, d.heldBytes.Load())
	return got
}

// Logfire's scope decides which attributes are kept, so it must be known before a span is decoded.
func TestResourceAndScopeCanFollowTheirSpans(t *testing.T) {
	const n = 2000
	want := slices.Repeat([]string{"shop logfire.feedback 4"}, n)
	for _, c := range []struct{ lateResource, lateScope bool }{{false, false}, {true, false}, {false, true}, {true, true}} {
		order := func(late bool, field, list string) []string {
			if late {
				return []string{list, field}
			}
			return []string{field, list}
		}
		spans := bytes.Repeat(fieldOf(2, attributeField(9, "stars", "4"), text(nil, 5, strings.Repeat("n", 100))), n)
		entry := strings.Join(order(c.lateScope, string(fieldOf(1, text(nil, 1, logfireFeedback))), string(spans)), "")
		entry = strings.Join(order(c.lateResource, string(fieldOf(1, attributeField(1, "service.name", "shop"))),
			string(fieldOf(2, []byte(entry)))), "")
		require.Equal(t, want, describeOnArrival(t, &Decoder{}, fieldOf(1, []byte(entry)), false), "%+v", c)

		list := strings.Join(slices.Repeat([]string{`{"attributes": [{"key": "stars", "value": {"stringValue": "4"}}]}`}, n), ",")
		entry = strings.Join(order(c.lateScope, `"scope": {"name": "logfire.feedback"}`, `"spans": [`+list+`]`), ",")
		entry = strings.Join(order(c.lateResource, `"resource": {"attributes": [{"key": "service.name", "value": {"stringValue": "shop"}}]}`,
			`"scopeSpans": [{`+entry+`}]`), ",")
		require.Equal(t, want, describeOnArrival(t, &Decoder{}, []byte(`{"resourceSpans": [{`+entry+`}]}`), true), "%+v", c)
	}
}

func TestTrailingScopeDecidesHowCachedTokensCount(t *testing.T) {
	spans, err := ReadAll([]byte(`{"resourceSpans": [{"scopeSpans": [{"spans": [{"traceId": "11", "spanId": "22", "attributes": [
		{"key": "gen_ai.operation.name", "value": {"stringValue": "chat"}},
		{"key": "gen_ai.provider.name", "value": {"stringValue": "anthropic"}},
		{"key": "gen_ai.usage.input_tokens", "value": {"intValue": 100}},
		{"key": "gen_ai.usage.cache_read.input_tokens", "value": {"intValue": 50}}
	]}], "scope": {"name": "openlit.instrumentation.anthropic"}}]}]}`), true)
	require.NoError(t, err)
	var s Step
	s.recognize(spans[0], Path{})
	require.Equal(t, uint64(150), UsageOf(&s).Input)
}

func TestRepeatedProtobufMessagesAreMerged(t *testing.T) {
	span := fieldOf(2, fieldOf(15, varint(nil, 3, uint64(trace.Status_STATUS_CODE_ERROR))), fieldOf(15, text(nil, 2, "message")))
	spans, err := ReadAll(fieldOf(1,
		fieldOf(1, attributeField(1, "service.name", "old"), attributeField(1, "bot.channel", "kiosk")),
		fieldOf(1, attributeField(1, "service.name", "shop")),
		fieldOf(2, fieldOf(1, text(nil, 1, "app")), span, fieldOf(1, text(nil, 2, "1.0")), span),
		fieldOf(1, attributeField(1, "host.name", "a")),
	), false)
	require.NoError(t, err)
	require.Len(t, spans, 2)
	for _, s := range spans {
		require.Equal(t, []any{"shop", "kiosk", "app", trace.Status_STATUS_CODE_ERROR},
			[]any{s.ResolveBot(Path{}), s.resource.attrs.text("bot.channel"), s.scope, s.status})
	}
}

func TestSpansStopWaitingAtTheMemoryLimit(t *testing.T) {
	const n = minHeldBytes / heldRecordOverhead * 2
	var d Decoder
	d.heldBytes.Store(maxHeldBytes) // other requests have used up the limit
	count := 0
	request := fieldOf(1, fieldOf(2, bytes.Repeat(fieldOf(2), n)))
	require.NoError(t, d.Spans(bytes.NewReader(request), false, func(*Span) error {
		count++
		require.Less(t, d.heldBytes.Load(), int64(maxHeldBytes+minHeldBytes+1024))
		return nil
	}))
	require.Equal(t, n, count)
	require.Error(t, d.Spans(bytes.NewReader(request[:100]), false, func(*Span) error { return nil }))
	require.EqualValues(t, maxHeldBytes, d.heldBytes.Load(), "a failed request must free its share")
}

func TestSpansWaitAgainAfterAResourceHasExceededTheMemoryLimit(t *testing.T) {
	const n = minHeldBytes/heldRecordOverhead + 1
	var d Decoder
	d.heldBytes.Store(maxHeldBytes)
	tooLarge := fieldOf(1, fieldOf(2, bytes.Repeat(fieldOf(2), n)))
	lateResource := fieldOf(1, fieldOf(2, fieldOf(2)), fieldOf(1, attributeField(1, "service.name", "shop")))
	var lastBot string
	require.NoError(t, d.Spans(bytes.NewReader(slices.Concat(tooLarge, lateResource)), false, func(s *Span) error {
		lastBot = s.ResolveBot(Path{})
		return nil
	}))
	require.Equal(t, "shop", lastBot)
}
