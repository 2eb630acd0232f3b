package jetstream

import (
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

// fortyMessages creates a stream with 40 messages of 50 kB, and returns its configuration.
func fortyMessages(t *testing.T, maxBytes int64) (*nats.Conn, jetstream.StreamConfig) {
	nc := client(t, natstest.Start(t))
	_, err := EnsureStream(t.Context(), nc, StreamSettings{Name: streamName, Subjects: []string{"bot.events.>"}, MaxBytes: maxBytes})
	require.NoError(t, err)
	for range 40 {
		_, err = api(t, nc).Publish(t.Context(), "bot.events.a", make([]byte, 50_000))
		require.NoError(t, err)
	}
	return nc, storedInfo(t, nc).Config
}

// storedInfo returns the stream as NATS has it, including the size limit of a drop.
func storedInfo(t *testing.T, nc *nats.Conn) *jetstream.StreamInfo {
	s, err := api(t, nc).Stream(t.Context(), streamName)
	require.NoError(t, err)
	return s.CachedInfo()
}

func dropOldest(t *testing.T, nc *nats.Conn, saved uint64) error {
	r := retentionOf(t, nc)
	return r.DropOldest(t.Context(), 1_000_000, stream.Position{Created: r.info.Created, Applied: stream.Applied{Seq: saved}})
}

func TestDropSparesUnsavedMessagesAndLeavesNoLimit(t *testing.T) {
	t.Parallel()
	for _, maxBytes := range []int64{0, 5_000_000} {
		nc, config := fortyMessages(t, maxBytes)
		for _, saved := range []uint64{0, 15, 30, 41} {
			require.ErrorIs(t, dropOldest(t, nc, saved), ErrUnsavedMessages, saved)
		}
		require.EqualValues(t, 1, storedInfo(t, nc).State.FirstSeq)

		require.NoError(t, dropOldest(t, nc, 31))
		require.EqualValues(t, 22, storedInfo(t, nc).State.FirstSeq)
		require.Equal(t, config, storedInfo(t, nc).Config)
	}
}

func TestStreamThatDiscardsNewMessagesKeepsItsOldMessages(t *testing.T) {
	t.Parallel()
	nc, config := fortyMessages(t, 0)
	config.Discard = jetstream.DiscardNew
	require.NoError(t, retentionOf(t, nc).update(t.Context(), config))
	require.ErrorContains(t, dropOldest(t, nc, 40), "discard policy")
	require.EqualValues(t, 1, storedInfo(t, nc).State.FirstSeq)
}

func TestInterruptedDropIsFinished(t *testing.T) {
	t.Parallel()
	nc, config := fortyMessages(t, 0)
	for own, want := range map[string]int64{"-1": -1, "5000000": 5_000_000, "1000000000000000000": -1} {
		interrupted := config
		interrupted.MaxBytes = 1_000_000
		interrupted.Metadata = map[string]string{"bot_exporter_own_max_bytes": own}
		require.NoError(t, retentionOf(t, nc).update(t.Context(), interrupted))

		require.NoError(t, retentionOf(t, nc).FinishDrop(t.Context()))
		config.MaxBytes = want
		require.Equal(t, config, storedInfo(t, nc).Config, own)
	}
}
