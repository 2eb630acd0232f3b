package jetstream_test

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/receive"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// While the stream has no leader, the receiver must not tell clients that the stream is missing.
func TestReceiverReportsMissingLeader(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	nc, lose := jetstream.LoseQuorum(t)
	h, err := receive.New(nc, receive.Config{Log: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	lose()
	const event = `{"specversion":"1.0","id":"1","source":"/b","type":"bot.custom","data":{"bot":"shop","channel":"web","event":"paid"}}`
	var text string
	proctest.Until(t, "the response mentions the missing leader", func() bool {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/", strings.NewReader(event)))
		text = w.Body.String()
		return w.Code == http.StatusServiceUnavailable && strings.Contains(text, "the NATS cluster is electing a stream leader")
	}, func() string { return text })
}

// The receiver is connected to a leaf node, and the event stream is on the hub. The receiver must
// create its stream for spans in the hub's JetStream domain too, and derive chat events from a
// trace.
func TestChatEventsAreDerivedThroughLeafNode(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	hub, leaf := jetstream.AtLeafNode(t)
	_, err := jetstream.EnsureStream(t.Context(), hub, jetstream.StreamSettings{Name: "BOT_EVENTS", Subjects: []string{"bot.events.>"}})
	require.NoError(t, err)
	r, err := receive.New(leaf, receive.Config{Log: slog.New(slog.DiscardHandler), Chats: receive.ChatConfig{Conn: leaf, API: jetstream.API{Domain: "hub"}, EventStream: "BOT_EVENTS"}})
	require.NoError(t, err)
	ctx, end := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() { defer close(done); r.Run(ctx) }()
	defer func() { end(); <-done }()

	const turn = `{"resourceSpans": [{"resource": {"attributes": [{"key": "bot.chats", "value": {"boolValue": true}}]}, "scopeSpans": [{"spans": [
{"traceId": "0af7651916cd43dd8448eb211c80319c", "spanId": "0000000000000001", "startTimeUnixNano": "1800003600000000000", "endTimeUnixNano": "1800003601000000000", "attributes": [
{"key": "gen_ai.operation.name", "value": {"stringValue": "invoke_agent"}}, {"key": "gen_ai.conversation.id", "value": {"stringValue": "c-1"}}]}]}]}]}`
	var text string
	proctest.Until(t, "the receiver accepts the trace", func() bool { // like any sender, retry if NATS was too slow
		request := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/v1/traces", strings.NewReader(turn))
		request.Header.Set("Content-Type", "application/json")
		w := httptest.NewRecorder()
		r.ServeHTTP(w, request)
		text = w.Body.String()
		return w.Code == http.StatusOK
	}, func() string { return text })
	proctest.Until(t, "the hub has the messages", func() bool {
		text = ""
		err := jetstream.ReadLast(t.Context(), hub, jetstream.Options{Stream: "BOT_EVENTS"}, 100, 0, func(m stream.Message) { text += string(m.Data) })
		return err == nil && strings.Contains(text, "bot.message.user") && strings.Contains(text, "bot.message.bot")
	}, func() string { return text })
}
