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
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

// requireNextFails reads until Next fails. It checks that the error is one of the wanted errors,
// and that the following call returns the same error.
func requireNextFails(t *testing.T, r *reader, want ...error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()
	var err error
	for err == nil {
		err = r.readBatch(ctx)
	}
	require.True(t, slices.ContainsFunc(want, func(e error) bool { return errors.Is(err, e) }), "%v", err)
	_, again := r.source.Next(t.Context())
	require.Equal(t, err, again, "the error is sticky")
}

func TestReadingResumesAfterServerRestart(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	n := natstest.Start(t)
	nc := client(t, n)
	create(t, nc)
	r := newReader(t, nc)
	const restarts, each = 4, 2000
	for i := range restarts {
		publish(t, nc, i*each, each)
		r.readUntil(uint64(i*each + each/2)) // stop in the middle of the new messages
		n.Restart()
		waitReachable(t, nc)
	}
	r.readUntil(uint64(restarts * each))
	r.requireBodies(0, restarts*each)
}

func TestSourceReportsServerOutage(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	n := natstest.Start(t)
	nc := client(t, n)
	create(t, nc)
	publish(t, nc, 0, 10)
	r := newReader(t, nc)
	r.readUntil(10)
	require.NoError(t, n.Close())
	requireNextFails(t, r, ErrConnectionLost, ErrConsumerGone) // the server may announce its shutdown first
	require.Eventually(t, func() bool { return !nc.IsConnected() }, testTimeout, pollInterval)
	_, err := r.source.verify(t.Context(), r.at) // simulate a disconnect between two requests
	require.ErrorIs(t, r.source.explain(err), ErrNotConnected)

	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	_, err = r.source.Open(ctx, r.at)
	require.ErrorIs(t, err, context.DeadlineExceeded)
	r.source.timing.request = 50 * time.Millisecond
	_, err = r.source.Check(t.Context(), r.at)
	require.ErrorIs(t, err, ErrNotConnected)

	n.Restart()
	r.source.timing = longTiming
	r.readUntil(10)
	require.NoError(t, r.open(t.Context()))
	nc.Close()
	requireNextFails(t, r, ErrConnectionLost)
	require.ErrorIs(t, r.open(t.Context()), nats.ErrConnectionClosed)
}

// Even after a brief disconnect, the stream must be verified again.
func TestReconnectRequiresReopening(t *testing.T) {
	t.Parallel()
	nc, _, r := startAndRead(t, 10)
	require.NoError(t, nc.ForceReconnect())
	requireNextFails(t, r, ErrConnectionLost)
	waitReachable(t, nc)
	publish(t, nc, 10, 10)
	r.readUntil(20)
	r.requireBodies(0, 20)
}

func TestReadingResumesAfterConsumerIsDeleted(t *testing.T) {
	t.Parallel()
	nc, s, r := startAndRead(t, 10)
	require.NoError(t, s.DeleteConsumer(t.Context(), r.source.pull.consumer))
	requireNextFails(t, r, ErrConsumerGone)
	publish(t, nc, 10, 10)
	r.readUntil(20)
	r.requireBodies(0, 20)

	t.Run("between two requests", func(t *testing.T) {
		require.NoError(t, r.open(t.Context()))
		require.NoError(t, s.DeleteConsumer(t.Context(), r.source.pull.consumer))
		requireNextFails(t, r, ErrConsumerGone)
	})
}

// The server may not answer a pull request that races with the deletion of its stream. The engine reopens the source after either error.
var deletedStreamErrors = []error{ErrConsumerGone, ErrSilence}

func TestDeletedStreamIsReported(t *testing.T) {
	t.Parallel()
	nc, _, r := startAndRead(t, 10)
	require.NoError(t, api(t, nc).DeleteStream(t.Context(), streamName))
	requireNextFails(t, r, deletedStreamErrors...)
	require.ErrorIs(t, r.open(t.Context()), stream.ErrNoStream)
	_, err := r.source.Check(t.Context(), r.at)
	require.ErrorIs(t, err, stream.ErrNoStream)
	require.NoError(t, r.source.Close())
}

// A recreated stream must be reported as a mismatch even if it has the same payloads at the same
// sequence numbers. Its creation time gives it away.
func TestRecreatedStreamIsAMismatch(t *testing.T) {
	t.Parallel()
	nc, _, r := startAndRead(t, 20)
	require.NoError(t, api(t, nc).DeleteStream(t.Context(), streamName))
	create(t, nc)
	publish(t, nc, 0, 40)
	_, err := r.source.Check(t.Context(), r.at)
	require.ErrorContains(t, err, "its creation time is ")
	requireNextFails(t, r, deletedStreamErrors...)
	r.requireMismatch("created")

	r.at, r.bodies = stream.Position{Epoch: 1}, nil // start over on the new stream, as --on-stream-mismatch=rebase does
	r.readUntil(40)
	r.requireBodies(0, 40)
}

func TestStreamRecreatedRightAfterVerificationIsAMismatch(t *testing.T) {
	t.Parallel()
	nc, s, r := startAndRead(t, 20)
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
	}, testTimeout, pollInterval, "the consumer is deleted")
}

// Open recognizes the stream by the last applied message, called the anchor. It must compare the
// stored time as well as the payload, because bots send identical messages.
func TestAnchorComparesTime(t *testing.T) {
	t.Parallel()
	_, _, r := startAndRead(t, 3)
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
