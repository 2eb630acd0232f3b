package jetstream

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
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

func retentionOf(t *testing.T, nc *nats.Conn) Retention {
	t.Helper()
	r, err := LookUpRetention(t.Context(), nc, API{}, streamName)
	require.NoError(t, err)
	return r
}

func TestUnsavedMessagesMustBeYoungerThanHalfTheNewRetention(t *testing.T) {
	t.Parallel()
	const h = time.Hour
	now := time.Now()
	messages := []embedded.Message{
		{Subject: subject, Stored: now.Add(-20 * h)}, {Subject: subject, Stored: now.Add(-10 * h)}, {Subject: subject, Stored: now.Add(-5 * h)},
	}
	for name, c := range map[string]struct {
		from, to        time.Duration
		saved           uint64
		foreign, purged bool
		want            error
	}{
		"nothing saved, enough time":   {from: 99 * h, to: 41 * h},
		"nothing saved, too short":     {from: 99 * h, to: 39 * h, want: ErrUnsavedMessages},
		"unlimited before":             {to: 39 * h, want: ErrUnsavedMessages},
		"unchanged":                    {from: 30 * h, to: 30 * h},
		"longer":                       {from: 30 * h, to: 31 * h},
		"partly saved, enough time":    {from: 99 * h, to: 21 * h, saved: 2},
		"partly saved, too short":      {from: 99 * h, to: 19 * h, saved: 2, want: ErrUnsavedMessages},
		"all saved":                    {from: 99 * h, to: time.Minute, saved: 3},
		"checkpoint of another stream": {from: 99 * h, to: 21 * h, saved: 3, foreign: true, want: ErrUnsavedMessages},
		"no messages left":             {from: 99 * h, to: h, purged: true},
	} {
		t.Run(name, func(t *testing.T) {
			n := natstest.Start(t)
			config := jetstream.StreamConfig{Name: streamName, Subjects: []string{subject}, MaxAge: c.from, Duplicates: 2 * time.Minute}
			require.NoError(t, n.Restore(t.Context(), config, slices.Values(messages)))
			nc := client(t, n)
			if c.purged {
				require.NoError(t, retentionOf(t, nc).stream.Purge(t.Context()))
			}
			r := retentionOf(t, nc)
			saved := after(c.saved)
			if c.saved > 0 {
				saved.Time = messages[c.saved-1].Stored.UnixNano()
			}
			if !c.foreign {
				saved.Created = r.info.Created
			}

			require.ErrorIs(t, r.Set(t.Context(), c.to, saved), c.want)

			r = retentionOf(t, nc)
			if c.want != nil {
				require.Equal(t, c.from, r.MaxAge())
				return
			}
			require.Equal(t, c.to, r.MaxAge())
			require.Equal(t, min(c.to, 2*time.Minute), r.info.Config.Duplicates)
		})
	}
}

func TestUnsavedMessagesMustFitIntoHalfTheNewSizeLimit(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	create(t, nc)
	store(t, nc, subject, strings.Repeat("x", 5000))
	store(t, nc, subject, strings.Repeat("x", 100))
	require.NoError(t, errorOf(api(t, nc).Publish(t.Context(), subject, make([]byte, 200), jetstream.WithMsgID("id"))))
	// Without direct gets, the server adds no headers to the messages that it returns.
	config := retentionOf(t, nc).info.Config
	config.AllowDirect = false
	require.NoError(t, errorOf(api(t, nc).UpdateStream(t.Context(), config)))
	r := retentionOf(t, nc)
	saved := after(1)
	saved.Created = r.info.Created
	const unsaved = int64(300 + 2*(len(subject)+34) + len("NATS/1.0\r\nNats-Msg-Id: id\r\n\r\n"))

	require.NoError(t, r.SetMaxBytes(t.Context(), int64(r.info.State.Bytes), after(0)), "the limit deletes nothing")
	require.ErrorIs(t, r.SetMaxBytes(t.Context(), int64(r.info.State.Bytes)-1, after(0)), ErrUnsavedMessages)
	require.ErrorIs(t, r.SetMaxBytes(t.Context(), 2*unsaved-1, saved), ErrUnsavedMessages)
	require.NoError(t, r.SetMaxBytes(t.Context(), 2*unsaved, saved))
	saved.Seq = 3
	require.NoError(t, r.SetMaxBytes(t.Context(), 10, saved), "all messages are saved")
}

func TestUnreadMessagesCountWithTheLargestPossibleSize(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	create(t, nc)
	r := retentionOf(t, nc)
	saved := stream.Position{Created: r.info.Created}
	r.info.State.LastSeq = 3 // reading any of these messages fails
	for limit, payload := range map[int32]int64{-1: 1 << 20, 0: 1 << 20, 1: 1, 1000: 1000, 2 << 20: 1 << 20} {
		r.info.Config.MaxMsgSize = limit
		room := 3 * (payload + 4096 + 34)
		require.NoError(t, r.checkUnsavedFit(t.Context(), saved, room), limit)
		err := r.checkUnsavedFit(t.Context(), saved, room-1)
		require.ErrorIs(t, err, ErrUnsavedMessages, limit)
		require.ErrorIs(t, err, jetstream.ErrMsgNotFound, limit)
	}
	r.info.State.LastSeq = 10_000
	require.ErrorIs(t, r.checkUnsavedFit(t.Context(), saved, 1), jetstream.ErrMsgNotFound)
	r.info.State.LastSeq++
	require.Equal(t, ErrUnsavedMessages, r.checkUnsavedFit(t.Context(), saved, 1), "too many messages to read")
}

func TestChangeAdviceNamesBothRetentions(t *testing.T) {
	t.Parallel()
	for maxAge, text := range map[time.Duration]string{0: "forever", 48 * time.Hour: "for 2d"} {
		r := Retention{info: &jetstream.StreamInfo{Config: jetstream.StreamConfig{Name: "EV", MaxAge: maxAge}}}
		require.Equal(t, "stream EV already exists and keeps events "+text+"; to change that, run nats stream edit EV --max-age=3d",
			r.ChangeAdvice(72*time.Hour))
	}
}
