package publish

import (
	"context"
	"io"
	"slices"
	"testing"

	"github.com/nats-io/nats.go"
	api "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
)

func TestErrorsTellTheOperatorWhatToCheck(t *testing.T) {
	b := receivetest.Start(t)
	p := newPublisher(t, b.Conn)
	require.ErrorIs(t, p.explain(api.ErrNoStreamResponse), ErrNoStream)
	require.EqualError(t, p.explain(nats.ErrNoResponders),
		"no stream has the subject bot.events.> (create a stream for bot.events.>, or correct --nats.subjects)")
	require.ErrorContains(t, p.explain(context.DeadlineExceeded), "has not acknowledged any message for 5s")
	require.ErrorContains(t, p.explain(&api.APIError{ErrorCode: 10023}), "out of storage")
	require.EqualError(t, p.explain(io.EOF), "JetStream: EOF")
	b.Conn.Close()
	require.EqualError(t, p.explain(io.EOF), "not connected to NATS")
}

func TestMissingStreamFailsReadinessAndEachMessageAfterTwoRetries(t *testing.T) {
	b := receivetest.Start(t)
	p := newPublisher(t, b.Conn)
	require.NoError(t, b.JetStream().DeleteStream(t.Context(), "BOT_EVENTS"))
	require.ErrorIs(t, p.Ready(t.Context()), ErrNoStream)
	before := b.Conn.Stats().OutMsgs
	require.ErrorIs(t, publishAll(t.Context(), p, slices.Values(messagesWithIDs("a", 1))), ErrNoStream)
	require.Equal(t, before+3, b.Conn.Stats().OutMsgs)
	require.True(t, p.Idle())
}

func TestOnlyEventsThatJetStreamRefusedAreResentByReady(t *testing.T) {
	p := &Publisher{subject: "bot.events"}
	m := nats.NewMsg("bot.events.shop")
	for _, err := range []error{
		nil, nats.ErrMaxPayload, &api.APIError{ErrorCode: 10054}, nats.ErrDisconnected, nats.ErrReconnectBufExceeded, nats.ErrHeadersNotSupported,
	} {
		p.recordForReady(m, &api.APIError{ErrorCode: 10023})
		p.recordForReady(nats.NewMsg("bot.events_spans.spans"), err)
		require.Same(t, m, p.lastFailed, err)
		p.recordForReady(m, err)
		require.Nil(t, p.lastFailed, err)
	}
}
