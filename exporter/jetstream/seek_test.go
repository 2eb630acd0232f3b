package jetstream

import (
	"fmt"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

func TestSeqBeforeSkipsNoMessageAfterDeletions(t *testing.T) {
	nc := client(t, natstest.Start(t))
	s := create(t, nc, func(c *jetstream.StreamConfig) { c.MaxConsumers, c.DenyDelete = 1, false })
	publish(t, nc, 0, 40)
	stored := map[uint64]time.Time{}
	var kept []uint64
	for seq := uint64(1); seq <= 40; seq++ {
		m, err := s.GetMsg(t.Context(), seq)
		require.NoError(t, err)
		if stored[seq] = m.Time; seq < 4 || seq > 15 && seq < 25 || seq%7 == 0 {
			require.NoError(t, s.DeleteMsg(t.Context(), seq))
		} else {
			kept = append(kept, seq)
		}
	}
	stored[0], stored[41] = stored[1].Add(-time.Hour), stored[40].Add(time.Hour)
	source := newSource(t, nc)
	for _, at := range stored {
		before, err := source.SeqBefore(t.Context(), at)
		require.NoError(t, err)
		for _, seq := range kept {
			require.Equal(t, stored[seq].Before(at), seq <= before, "message %d, with the position after %d", seq, before)
		}
	}

	extent, err := source.Extent(t.Context())
	require.NoError(t, err)
	require.Equal(t, []uint64{4, 40, uint64(len(kept))}, []uint64{extent.First, extent.Last, extent.Messages})
	require.WithinDuration(t, stored[4], extent.From, 0)
	require.WithinDuration(t, stored[40], extent.To, 0)
	info, err := s.Info(t.Context())
	require.NoError(t, err)
	require.Zero(t, info.State.Consumers)
}

func TestExtentAndLastOnSelectBySubject(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	handle := create(t, nc)
	s := newSource(t, nc, "bot.events.a")
	for _, at := range []time.Time{{}, fakeStored} {
		before, err := s.SeqBefore(t.Context(), at)
		require.NoError(t, err)
		require.Zero(t, before, "the stream is empty")
	}
	for i, token := range []string{"a", "b", "a", "b", "b"} {
		store(t, nc, "bot.events."+token, fmt.Sprint("body ", i+1))
	}
	info, err := handle.Info(t.Context())
	require.NoError(t, err)
	extent, err := s.Extent(t.Context())
	require.NoError(t, err)
	require.False(t, extent.Now.Before(extent.To), "the present must not precede the last message")
	require.Equal(t, stream.Extent{Created: info.Created, Now: extent.Now, From: info.State.FirstTime, To: info.State.LastTime, First: 1, Last: 5, Messages: 2}, extent)

	m, err := s.LastOn(t.Context(), "bot.events.a")
	require.NoError(t, err)
	require.Equal(t, &stream.Message{Seq: 3, Time: appliedAt(t, nc, 3).Time, Data: []byte("body 3")}, m)
	m, err = s.LastOn(t.Context(), "bot.events.c")
	require.NoError(t, err)
	require.Nil(t, m)
}
