package spanlog

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/publish"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const spanStream = "BOT_EVENTS_SPANS"

// receiver is a Store with a minimal Host.
type receiver struct {
	receivetest.Broker
	store    *Store
	rejected map[event.Reject]int
}

func newReceiver(b receivetest.Broker) *receiver {
	b.T.Helper()
	log := slog.New(slog.NewTextHandler(b.T.Output(), nil))
	publisher, err := publish.New(b.Conn, "", jetstream.API{}, log)
	require.NoError(b.T, err)
	r := &receiver{Broker: b, rejected: map[event.Reject]int{}}
	r.store = New(Config{Conn: b.Conn, EventStream: "BOT_EVENTS", HandoverTools: turns.HandoverTools}, Host{
		Publisher:  publisher,
		Log:        log,
		AddCost:    func(_ *event.Event, payload []byte, _ span.PricingDetails) []byte { return payload },
		Published:  func(int) {},
		Rejected:   func(why event.Reject) { r.rejected[why]++ },
		Unreadable: func() {},
		Evicted:    func(turns.Evictions) {},
		Translated: func(*traces.Outcome) {},
		Waiting:    func(map[string]turns.Wait) {},
	})
	return r
}

// receiverWithTurn returns a receiver whose span stream holds one unread turn.
func receiverWithTurn(t *testing.T) *receiver {
	t.Helper()
	r := newReceiver(receivetest.Start(t))
	r.sendTurn("shop")
	return r
}

// another returns another receiver that uses the same NATS server.
func (r *receiver) another() *receiver { return newReceiver(r.Broker) }

func (r *receiver) captureLog() *proctest.Output {
	var log proctest.Output
	r.store.host.Log = slog.New(slog.NewTextHandler(&log, nil))
	return &log
}

func (r *receiver) sendTurn(service string) {
	r.T.Helper()
	r.sendSpans(receivetest.TurnTrace(service))
}

// sendSpans appends the spans of an OTLP/JSON request to the span stream.
func (r *receiver) sendSpans(request string) {
	r.T.Helper()
	var spans []*span.Span
	require.NoError(r.T, span.Read(strings.NewReader(request), true, func(s *span.Span) error {
		spans = append(spans, s)
		return nil
	}))
	require.NoError(r.T, r.store.Append(r.T.Context(), spans, span.Path{}))
}
