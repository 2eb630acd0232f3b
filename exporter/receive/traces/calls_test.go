package traces

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

func TestDurationComesOnlyFromASpanThatLastsUntilTheFirstChunk(t *testing.T) {
	late := chats.With("answer began", 400)
	for name, c := range map[string]struct {
		spans []testSpan
		want  string
	}{
		"event after the end":     {[]testSpan{{"a/1", 0, 50, late}}, "<nil>"},
		"attribute after the end": {[]testSpan{{"a/1", 0, 50, chats.With("gen_ai.server.time_to_first_token", 56)}}, "<nil>"},
		"rounded clock":           {[]testSpan{{"a/1", 0, 396, late}}, "0.396"},
		"chunk within the span":   {[]testSpan{{"a/1", 0, 900, late}}, "0.9"},
		"inner span ends early":   {[]testSpan{{"a/1", 0, 900, late}, {"b/2<1", 10, 50, chats}}, "0.9"},
		"both spans end early":    {[]testSpan{{"a/1", 0, 60, late}, {"b/2<1", 10, 50, chats}}, "<nil>"},
		"both spans are complete": {[]testSpan{{"a/1", 0, 900, late}, {"b/2<1", 10, 890, chats}}, "0.88"},
		"twin starts late":        {[]testSpan{{"a/1", 0, 500, late}, {"b/2", 300, 500, chats}}, "0.5"},
	} {
		t.Run(name, func(t *testing.T) {
			var r pipeline
			r.send(shop, c.spans...)
			require.Equal(t, []string{c.want}, r.dataOf(t, "llm.called", "duration"))
			require.NotEqual(t, []string{"<nil>"}, r.dataOf(t, "llm.called", "time_to_first_chunk"))
		})
	}
}

func TestRecordedCallsLastUntilTheirFirstChunk(t *testing.T) {
	const rounding = uint64(5 * time.Millisecond)
	for name, requests := range recordedInstrumentations(t) {
		var memory Memory
		translator := Translator{Emit: func(s *Step, e *event.Event, _ []byte) {
			if e.HasDuration && e.HasFirstChunk {
				require.GreaterOrEqual(t, e.Duration+rounding, e.FirstChunk, "span %q of %s", s.Name(), name)
			}
		}}
		for _, request := range requests {
			spans, err := span.ReadAll(request, true)
			require.NoError(t, err)
			translator.Translate(spans, &memory, dedup.AlreadyStored)
		}
	}
}
