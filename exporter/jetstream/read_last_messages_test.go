package jetstream

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestFollowingResumesWhereTheConsumerFailed(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	handle := create(t, nc)
	publish(t, nc, 1, 2)
	s := newSource(t, nc)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var bodies []string
	require.NoError(t, s.readLast(ctx, 1, time.Hour, func(m stream.Message) {
		bodies = append(bodies, string(m.Data))
		switch len(bodies) {
		case 1:
			publish(t, nc, 3, 1)
		case 2:
			s.pull.err = ErrConnectionLost
			publish(t, nc, 4, 1)
		default:
			cancel()
		}
	}))
	require.Equal(t, []string{"2", "3", "4"}, bodies)
	proctest.Until(t, "no consumer is left", func() bool {
		info, err := handle.Info(t.Context())
		return err == nil && info.State.Consumers == 0
	}, nil)
}

func TestFollowingFailsIfTheStreamStaysUnavailable(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	requireErrorEventually(t, stream.ErrNoStream.Error(), func() error {
		create(t, nc)
		publish(t, nc, 1, 1)
		s := newSource(t, nc)
		s.timing.settle = shortTimeout
		return s.readLast(t.Context(), 1, shortTimeout, func(stream.Message) {
			require.NoError(t, api(t, nc).DeleteStream(t.Context(), streamName))
			s.pull.err = ErrConsumerGone
		})
	})
}

func TestReadLastReadsAllBatchesOrFails(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	create(t, nc)
	const n = maxBatch + 1
	publish(t, nc, 1, n)
	s := newSource(t, nc)
	read := 0
	require.NoError(t, s.readLast(t.Context(), n, 0, func(stream.Message) { read++ }))
	require.Equal(t, n, read)
	require.ErrorIs(t, s.readLast(t.Context(), n, 0, func(stream.Message) { s.pull.err = ErrOrder }), ErrOrder)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	require.ErrorIs(t, s.readLast(ctx, n, 0, func(stream.Message) { cancel() }), context.Canceled)
}
