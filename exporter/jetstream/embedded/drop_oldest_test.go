package embedded

import (
	"testing"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"
)

func TestDropStopsAtTheSizeOrAtTheFirstMessageToKeep(t *testing.T) {
	e, _ := startWithLimit(t, 100<<20)
	nc := dial(t, e.URL())
	s := create(t, nc, func(c *jetstream.StreamConfig) { c.DenyPurge, c.DenyDelete = true, true })
	config := s.CachedInfo().Config
	send := func(n int) {
		for range n {
			_, err := api(t, nc).Publish(t.Context(), "bot.events.a", make([]byte, 50_000))
			require.NoError(t, err)
		}
	}
	requireFirstAfterDrop := func(want, keepFrom uint64) {
		t.Helper()
		require.NoError(t, e.DropOldest(t.Context(), streamName, 1_000_000, keepFrom))
		info, err := s.Info(t.Context())
		require.NoError(t, err)
		require.Equal(t, want, info.State.FirstSeq)
		require.Equal(t, config, info.Config)
		require.EqualValues(t, info.State.Bytes, e.Usage().Used)
	}

	send(40)
	requireFirstAfterDrop(1, 0)
	requireFirstAfterDrop(15, 15)
	requireFirstAfterDrop(22, 40)

	send(60) // a burst after the checkpoint, three times as large as the size
	requireFirstAfterDrop(40, 40)

	require.ErrorContains(t, e.DropOldest(t.Context(), "OTHER", 0, 1), "stream not found")
}
