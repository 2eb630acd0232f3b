package spanlog

import (
	"strings"
	"testing"
	"time"

	api "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

func (r *receiver) editSpanStream(change func(*api.StreamConfig)) {
	r.T.Helper()
	handle, err := r.JetStream().Stream(r.T.Context(), spanStream)
	require.NoError(r.T, err)
	config := handle.CachedInfo().Config
	change(&config)
	_, err = r.JetStream().UpdateStream(r.T.Context(), config)
	require.NoError(r.T, err)
}

// sendTurns sends n turns in n messages. They differ from each other and from the turn of "shop".
func (r *receiver) sendTurns(n int) {
	r.T.Helper()
	for i := range n {
		r.sendTurn("shop-" + strings.Repeat("x", i))
	}
}

func (r *receiver) measure() Status {
	r.T.Helper()
	require.NoError(r.T, r.join().monitor.measure(r.T.Context()))
	return r.store.Status()
}

func TestStandbySeesTheLagOfTheActiveReader(t *testing.T) {
	r := receiverWithTurn(t)
	standby, reader, messages := r.another(), r.openReader(), r.Messages(spanStream)
	age := time.Since(time.Unix(0, messages[0].Time))

	require.GreaterOrEqual(t, standby.measure().Lag, age)

	reader.markedAt = time.Time{}
	require.NoError(t, reader.process(t.Context(), messages))
	require.Equal(t, Status{InUse: true}, standby.measure(), "spans that wait for their turn to complete are not lag")
}

func TestDeletedStreamHasNoLag(t *testing.T) {
	r := receiverWithTurn(t)
	monitor := r.join().monitor
	require.NoError(t, monitor.measure(t.Context()))
	require.NoError(t, r.JetStream().DeleteStream(t.Context(), spanStream))

	require.ErrorIs(t, monitor.measure(t.Context()), stream.ErrNoStream)

	require.Equal(t, Status{InUse: true}, r.store.Status())
}

func TestSpansThatTheStreamDroppedAreReportedOnce(t *testing.T) {
	r := receiverWithTurn(t)
	reader := r.openReader()
	require.NoError(t, reader.process(t.Context(), r.Messages(spanStream)))
	r.editSpanStream(func(c *api.StreamConfig) { c.MaxMsgs = 2 })
	r.sendTurns(10)

	require.NoError(t, reader.process(t.Context(), r.Messages(spanStream)))
	require.EqualValues(t, 8, r.store.Status().Dropped)

	reader.stop(t.Context())
	next := r.another()
	require.NoError(t, next.openReader().process(t.Context(), r.Messages(spanStream)))
	require.Zero(t, next.store.Status().Dropped)
}

func TestStandbyReportsALossEvenIfTheMarksWereDropped(t *testing.T) {
	r := receiverWithTurn(t)
	standby, reader := r.another(), r.openReader()
	require.NoError(t, reader.process(t.Context(), r.spansThenTicks(time.Minute)))
	standby.measure()
	r.editSpanStream(func(c *api.StreamConfig) { c.MaxMsgs = 2 })
	r.sendTurns(10)
	standby.measure()

	require.NoError(t, standby.openReader().process(t.Context(), r.Messages(spanStream)))

	require.EqualValues(t, 8, standby.store.Status().Dropped)
}

func TestExpiredSpansAreNotALoss(t *testing.T) {
	r := receiverWithTurn(t)
	r.editSpanStream(func(c *api.StreamConfig) { c.MaxMsgs = 1 })
	r.sendTurns(3)

	require.NoError(t, r.openReader().process(t.Context(), r.Messages(spanStream)))

	require.Zero(t, r.store.Status().Dropped)
}

func TestDeletedStreamLosesOnlyWhatItReports(t *testing.T) {
	r := receiverWithTurn(t)
	r.sendSpans(strings.Replace(receivetest.TurnTrace("running"), `"parentSpanId": ""`, `"parentSpanId": "00000000000000ff"`, 1))
	reader := r.openReader()
	require.NoError(t, reader.process(t.Context(), r.Messages(spanStream)))
	r.sendTurns(5) // never read
	r.measure()
	require.NoError(t, r.JetStream().DeleteStream(t.Context(), spanStream))

	require.True(t, reader.abandonStream(t.Context(), reader.open(t.Context())))

	require.Len(t, r.Stored(), receivetest.EventsPerTurn, "the complete turn")
	require.EqualValues(t, 2+5, r.store.Status().Dropped, "the two spans of the running turn, and the unread messages")
}

func TestCompleteTurnsAreCountedWhileTheSpanStreamIsFull(t *testing.T) {
	r := receiverWithTurn(t)
	r.editSpanStream(func(c *api.StreamConfig) { c.MaxMsgs, c.Discard = 1, api.DiscardNew })
	reader := r.openReader()
	require.NoError(t, reader.process(t.Context(), r.Messages(spanStream)))

	_, err := reader.tick(t.Context())

	require.ErrorContains(t, err, "maximum messages exceeded")
	require.Len(t, r.Stored(), receivetest.EventsPerTurn)
}
