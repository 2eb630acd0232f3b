package jetstream

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// fails requires that Next tells that something is wrong. A reader that is impatient may tell of silence before anything
// else on a busy machine.
func fails(t *testing.T, r *reader, want ...error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	var err error
	for err == nil {
		err = r.some(ctx)
	}
	require.True(t, slices.ContainsFunc(want, func(e error) bool { return errors.Is(err, e) }), "%v", err)
	_, again := r.source.Next(t.Context())
	require.Equal(t, err, again, "it stays so")
}

func TestServerRestart(t *testing.T) {
	t.Parallel()
	n := serve(t)
	nc := client(t, n)
	create(t, nc)
	r := newReader(t, nc)
	const restarts, each = 4, 2000
	for i := range restarts {
		publish(t, nc, i*each, each)
		r.until(uint64(i*each + each/2)) // in the middle of the messages
		n.restart()
		back(t, nc)
	}
	r.until(uint64(restarts * each))
	r.exactly(0, restarts*each)
}

func TestServerDown(t *testing.T) {
	t.Parallel()
	n := serve(t)
	nc := client(t, n)
	create(t, nc)
	publish(t, nc, 0, 10)
	r := newReader(t, nc)
	r.source.timing = patient
	r.until(10)
	require.NoError(t, n.Close())
	fails(t, r, ErrConnectionLost, ErrConsumerGone) // the server announces its end
	r.source.timing = impatient
	require.Eventually(t, func() bool { return !nc.IsConnected() }, patience, tick)
	_, err := r.source.verify(t.Context(), r.at) // as where the connection breaks between two requests
	require.ErrorIs(t, r.source.explain(err), ErrNotConnected)

	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	_, err = r.source.Open(ctx, r.at)
	require.ErrorIs(t, err, context.DeadlineExceeded)
	r.source.timing.request = 50 * time.Millisecond
	_, err = r.source.Check(t.Context(), r.at)
	require.ErrorIs(t, err, ErrNotConnected)

	n.up()
	r.source.timing = patient
	r.until(10)
	require.NoError(t, r.open(t.Context()))
	nc.Close()
	fails(t, r, ErrConnectionLost)
	require.ErrorIs(t, r.open(t.Context()), nats.ErrConnectionClosed)
}

// After a connection was lost, however short, the stream behind the next one must be verified.
func TestReconnected(t *testing.T) {
	t.Parallel()
	nc, _, r := reading(t, 10)
	require.NoError(t, nc.ForceReconnect())
	fails(t, r, ErrConnectionLost)
	r.source.timing = impatient
	back(t, nc)
	publish(t, nc, 10, 10)
	r.until(20)
	r.exactly(0, 20)
}

func TestConsumerDeleted(t *testing.T) {
	t.Parallel()
	nc, s, r := reading(t, 10)
	require.NoError(t, s.DeleteConsumer(t.Context(), r.source.pull.consumer))
	fails(t, r, ErrConsumerGone)
	publish(t, nc, 10, 10)
	r.until(20)
	r.exactly(0, 20)

	t.Run("between two requests", func(t *testing.T) {
		require.NoError(t, r.open(t.Context()))
		require.NoError(t, s.DeleteConsumer(t.Context(), r.source.pull.consumer))
		fails(t, r, ErrConsumerGone)
	})
}

func TestStreamDeleted(t *testing.T) {
	t.Parallel()
	nc, _, r := reading(t, 10)
	require.NoError(t, api(t, nc).DeleteStream(t.Context(), streamName))
	fails(t, r, ErrConsumerGone)
	require.ErrorIs(t, r.open(t.Context()), stream.ErrNoStream)
	_, err := r.source.Check(t.Context(), r.at)
	require.ErrorIs(t, err, stream.ErrNoStream)
	require.NoError(t, r.source.Close())
}

// The other stream has the same messages, and more: only its time of creation tells.
func TestStreamRecreated(t *testing.T) {
	t.Parallel()
	nc, _, r := reading(t, 20)
	require.NoError(t, api(t, nc).DeleteStream(t.Context(), streamName))
	create(t, nc)
	publish(t, nc, 0, 40)
	_, err := r.source.Check(t.Context(), r.at)
	require.ErrorContains(t, err, "created is ")
	fails(t, r, ErrConsumerGone)
	r.mismatch("created")

	r.at, r.bodies = stream.Position{Epoch: 1}, nil // what the engine opens when it was told to go on with the new stream
	r.until(40)
	r.exactly(0, 40)
}

// The stream is replaced right after it was verified.
func TestStreamRecreatedMeanwhile(t *testing.T) {
	t.Parallel()
	nc, s, r := reading(t, 20)
	require.NoError(t, r.source.Close())
	seen, err := r.source.verify(t.Context(), r.at)
	require.NoError(t, err)
	require.NoError(t, api(t, nc).DeleteStream(t.Context(), streamName))
	create(t, nc)
	publish(t, nc, 0, 40)
	_, err = r.source.startReading(t.Context(), seen, r.at)
	var m *stream.Mismatch
	require.ErrorAs(t, err, &m)
	require.Equal(t, "created", m.Field)
	require.Nil(t, r.source.pull)
	require.Eventually(t, func() bool {
		info, err := s.Info(t.Context())
		return err == nil && info.State.Consumers == 0
	}, patience, tick, "the consumer is given up")
}

// A payload alone does not tell messages apart: bots say the same things.
func TestAnchorComparesTime(t *testing.T) {
	t.Parallel()
	_, _, r := reading(t, 3)
	at := r.at
	at.Time++
	_, err := r.source.Open(t.Context(), at)
	require.ErrorAs(t, err, new(*stream.Mismatch))
	at = r.at
	at.Hash++
	_, err = r.source.Open(t.Context(), at)
	require.ErrorAs(t, err, new(*stream.Mismatch))
	_, err = r.source.Open(t.Context(), r.at)
	require.NoError(t, err)
}
