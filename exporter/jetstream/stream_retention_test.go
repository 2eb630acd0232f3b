package jetstream

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

func TestShorterRetentionSparesUnsavedMessages(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	_, err := LookUpRetention(t.Context(), nc, API{}, streamName)
	require.ErrorIs(t, err, stream.ErrNoStream)
	_, err = EnsureStream(t.Context(), nc, StreamSettings{Name: streamName, Subjects: []string{"bot.events.>"}})
	require.NoError(t, err)
	_, err = api(t, nc).Publish(t.Context(), "bot.events.a", []byte("{}"))
	require.NoError(t, err)
	lookUp := func() Retention {
		r, err := LookUpRetention(t.Context(), nc, API{}, streamName)
		require.NoError(t, err)
		return r
	}

	r := lookUp()
	require.ErrorIs(t, r.Set(t.Context(), time.Nanosecond, stream.Position{}), ErrUnsavedMessages)
	saved := stream.Position{Applied: stream.Applied{Seq: 1, Time: time.Now().UnixNano()}}
	require.ErrorIs(t, r.Set(t.Context(), time.Nanosecond, saved), ErrUnsavedMessages, "the checkpoint is for another stream")
	require.Equal(t, DefaultMaxAge, lookUp().MaxAge())

	require.NoError(t, r.Set(t.Context(), time.Hour, stream.Position{}), "the unsaved message is recent")
	require.Equal(t, time.Hour, lookUp().MaxAge())
	saved.Created = r.info.Created
	require.NoError(t, lookUp().Set(t.Context(), 100*time.Millisecond, saved), "the checkpoint includes all messages")
	require.True(t, lookUp().info.Config.DenyPurge, "other settings are kept")
}

func TestSmallerSizeLimitSparesUnsavedMessages(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	_, err := EnsureStream(t.Context(), nc, StreamSettings{Name: streamName, Subjects: []string{"bot.events.>"}})
	require.NoError(t, err)
	for range 40 {
		_, err = api(t, nc).Publish(t.Context(), "bot.events.a", make([]byte, 50_000))
		require.NoError(t, err)
	}
	lookUp := func() Retention {
		r, err := LookUpRetention(t.Context(), nc, API{}, streamName)
		require.NoError(t, err)
		return r
	}
	set := func(maxBytes int64, saved uint64) error {
		r := lookUp()
		return r.SetMaxBytes(t.Context(), maxBytes, stream.Position{Created: r.info.Created, Applied: stream.Applied{Seq: saved}})
	}

	require.NoError(t, set(3_000_000, 0), "the limit deletes nothing")
	require.ErrorIs(t, set(1_000_000, 15), ErrUnsavedMessages)
	require.ErrorIs(t, set(1_000_000, 41), ErrUnsavedMessages, "the stream has lost messages since the checkpoint")
	foreign := stream.Position{Applied: stream.Applied{Seq: 40}}
	require.ErrorIs(t, lookUp().SetMaxBytes(t.Context(), 1_000_000, foreign), ErrUnsavedMessages, "the checkpoint is for another stream")
	require.ErrorIs(t, set(1<<60, 40), ErrLimitTooLarge)
	require.EqualValues(t, 40, lookUp().info.State.Msgs)

	require.NoError(t, set(1_000_000, 31), "the unsaved messages fit")
	require.EqualValues(t, 1_000_000, lookUp().MaxBytes())
	require.EqualValues(t, 19, lookUp().info.State.Msgs)
	require.NoError(t, set(0, 0))
	require.Zero(t, lookUp().MaxBytes())
}
