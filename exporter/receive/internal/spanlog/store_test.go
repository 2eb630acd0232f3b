package spanlog

import (
	"testing"

	"github.com/nats-io/nats.go"
	api "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

func TestServiceOptsInByAttributeOrByName(t *testing.T) {
	marked := turnSpans(t)[0]
	plain := turnSpans(t, "bot.chats", "other")[0]
	s := &Store{Config: Config{Conn: &nats.Conn{}, Bots: []string{"bank"}}}
	require.True(t, s.OptedIn(marked, span.Path{}))
	require.True(t, s.OptedIn(plain, span.Path{Bot: "bank"}))
	require.False(t, s.OptedIn(plain, span.Path{}))
	require.False(t, new(Store).OptedIn(marked, span.Path{}), "chats need a connection")
}

func TestSpanStreamIsRecreatedUnlessAnotherInstallationHasItsName(t *testing.T) {
	r := receiverWithTurn(t)
	require.Len(t, r.store.appended, 1, "the election is told that the stream exists")
	require.NoError(t, r.JetStream().DeleteStream(t.Context(), spanStream))
	spans := turnSpans(t)
	for range 2 { // the retry is deduplicated
		require.NoError(t, r.store.Append(t.Context(), spans, span.Path{}))
	}
	require.Len(t, r.Messages(spanStream), 1)

	require.NoError(t, r.JetStream().DeleteStream(t.Context(), spanStream))
	_, err := r.JetStream().CreateStream(t.Context(), api.StreamConfig{Name: spanStream, Subjects: []string{"other_spans.>"}})
	require.NoError(t, err)
	require.EqualError(t, r.another().store.Append(t.Context(), spans, span.Path{}),
		"write spans for chat metrics: the span stream belongs to another installation: BOT_EVENTS_SPANS has the subject prefix "+
			"other_spans; set --nats.stream to the stream that stores events under bot.events")
}
