package jetstream

import (
	"crypto/rand"
	"fmt"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

func TestReadingResumesAfterPurgedMessages(t *testing.T) {
	t.Parallel()
	nc, s, r := startAndRead(t, 10)
	publish(t, nc, 10, 20)
	require.NoError(t, r.source.Close())
	require.NoError(t, s.Purge(t.Context(), jetstream.WithPurgeSequence(26)))
	require.NoError(t, r.open(t.Context()))
	require.EqualValues(t, 26, r.info.First)
	require.True(t, r.info.LastAppliedMissing)
	r.bodies = nil
	r.readUntil(30)
	r.requireBodies(25, 5)

	t.Run("whole stream", func(t *testing.T) {
		require.NoError(t, s.Purge(t.Context()))
		require.NoError(t, r.open(t.Context()))
		require.EqualValues(t, 31, r.info.First)
		require.EqualValues(t, 30, r.info.Last)
		require.True(t, r.info.LastAppliedMissing)
	})
}

func TestConsumerRespectsStreamInactiveThreshold(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	s := create(t, nc, func(c *jetstream.StreamConfig) { c.ConsumerLimits.InactiveThreshold = 10 * time.Minute })
	r := newReader(t, nc)
	require.NoError(t, r.open(t.Context()))
	c, err := s.Consumer(t.Context(), r.source.pull.consumer)
	require.NoError(t, err)
	config := c.CachedInfo().Config
	require.Equal(t, 10*time.Minute, config.InactiveThreshold)
	require.Equal(t, jetstream.AckNonePolicy, config.AckPolicy)
	require.True(t, config.MemoryStorage)
	require.Equal(t, 1, config.Replicas)
}

func TestPullRespectsServerBatchLimit(t *testing.T) {
	t.Parallel()
	for _, limit := range []int{1, 100} {
		nc := client(t, natstest.Start(t, func(o *server.Options) { o.JetStreamLimits.MaxRequestBatch = limit }))
		create(t, nc)
		n := 5 * limit
		publish(t, nc, 0, n)
		r := newReader(t, nc)
		r.readUntil(uint64(n))
		r.requireBodies(0, n)
		require.Empty(t, r.errs)
	}
}

func TestDeletedMessagesAreSkipped(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	s := create(t, nc)
	publish(t, nc, 0, 10)
	for _, seq := range []uint64{4, 5, 10} {
		require.NoError(t, s.DeleteMsg(t.Context(), seq))
	}
	r := newReader(t, nc)
	r.readUntil(9)
	require.Equal(t, []uint64{1, 2, 3, 6, 7, 8, 9}, r.seqs)
	require.NoError(t, s.SecureDeleteMsg(t.Context(), 9))
	publish(t, nc, 10, 1)
	require.NoError(t, r.open(t.Context()))
	require.True(t, r.info.LastAppliedMissing)
	r.readUntil(11)
	require.Equal(t, []uint64{1, 2, 3, 6, 7, 8, 9, 11}, r.seqs)
}

// When a message expires, the server can write a delete marker. A marker has a sequence number but
// is not an event, so it must be delivered with Skip set.
func TestDeleteMarkersAreSkipped(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	const ttl = 5 * time.Second // TTL of the message, and then of its marker
	nc := client(t, natstest.Start(t))
	create(t, nc, func(c *jetstream.StreamConfig) {
		c.AllowMsgTTL, c.SubjectDeleteMarkerTTL = true, ttl // messages live at least as long as markers
	})
	publish(t, nc, 0, 3)
	r := newReader(t, nc)
	r.readUntil(3) // leaves pull requests open, so that the server delivers the next messages as soon as it stores them
	_, err := api(t, nc).Publish(t.Context(), "bot.events.short", []byte("short"), jetstream.WithMsgTTL(ttl))
	require.NoError(t, err)
	r.readUntil(5)
	require.Equal(t, []uint64{5}, r.skips)
	require.Equal(t, []string{"0", "1", "2", "short"}, r.bodies)
	publish(t, nc, 3, 1)
	require.NoError(t, r.open(t.Context()), "a marker is an anchor too")
	r.readUntil(6)
	require.Len(t, r.bodies, 5)
}

// Two kinds of message must be delivered as ordinary events, and not skipped. The first has the
// Nats-Rollup header, which deletes all earlier messages. The second has the header of a delete
// marker, but also has a payload.
func TestRollupMessageIsDelivered(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	create(t, nc, func(c *jetstream.StreamConfig) { c.AllowRollup = true })
	publish(t, nc, 0, 10)
	r := newReader(t, nc)
	r.readUntil(10)
	require.NoError(t, r.source.Close())
	publish(t, nc, 10, 10)
	for _, name := range []string{"Nats-Rollup", "Nats-Marker-Reason"} {
		_, err := nc.RequestMsg(&nats.Msg{Subject: subject, Header: nats.Header{name: {"all"}}, Data: []byte(name)}, testTimeout)
		require.NoError(t, err)
	}
	require.NoError(t, r.open(t.Context()))
	require.EqualValues(t, 10, r.info.First-r.at.Seq-1, "a gap of known size")
	r.bodies = nil
	r.readUntil(22)
	require.Equal(t, []string{"Nats-Rollup", "Nats-Marker-Reason"}, r.bodies)
	require.Empty(t, r.skips)
}

func TestMessagesOfAnySizeAreDelivered(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	t.Run("largest legal message", func(t *testing.T) {
		nc := client(t, natstest.Start(t, func(o *server.Options) { o.MaxPayload = 16 << 20 }))
		create(t, nc, func(c *jetstream.StreamConfig) { c.MaxMsgSize = -1 })
		large := make([]byte, nc.MaxPayload())
		for i := range 3 {
			publish(t, nc, i, 1)
			_, err := api(t, nc).Publish(t.Context(), subject, large)
			require.NoError(t, err)
		}
		publish(t, nc, 3, 1)
		r := newReader(t, nc)
		r.readUntil(7)
		require.Empty(t, r.errs)
		require.Equal(t, 1, r.opened)
		require.Zero(t, r.source.pull.minBytes, "no request had to be enlarged")
	})
	t.Run("larger than the current max_payload", func(t *testing.T) {
		n := natstest.Start(t, func(o *server.Options) { o.MaxPayload = 20 << 20 })
		nc := client(t, n)
		create(t, nc, func(c *jetstream.StreamConfig) { c.MaxMsgSize = -1 })
		publish(t, nc, 0, 1)
		_, err := api(t, nc).Publish(t.Context(), subject, make([]byte, 20<<20))
		require.NoError(t, err)
		publish(t, nc, 1, 1)
		n.Options.MaxPayload = 1 << 20
		n.Restart()
		waitReachable(t, nc)
		r := newReader(t, nc)
		r.readUntil(3)
		require.Equal(t, 1, r.opened)
		require.Greater(t, r.source.pull.minBytes, 20<<20)
	})
	// The server sends no status message if a request's byte limit is reached exactly.
	t.Run("equal sizes that fill requests", func(t *testing.T) {
		nc := client(t, natstest.Start(t))
		create(t, nc)
		const size = pullBytes / pullBatch
		const n = 2 * pullBatch
		js := api(t, nc)
		// Give every message the same total size. The server counts the subject and the reply
		// subject as well as the body.
		for seq := 1; seq <= n; seq++ {
			reply := fmt.Sprintf("$JS.ACK.EV.%s%s.1.%d.%d.%d.%d", consumerPrefix, rand.Text()[:10], seq, seq, time.Now().UnixNano(), n-seq)
			_, err := js.PublishAsync(subject, make([]byte, size-len(subject)-len(reply)), jetstream.WithStallWait(testTimeout))
			require.NoError(t, err)
		}
		select {
		case <-js.PublishAsyncComplete():
		case <-time.After(testTimeout):
			require.Fail(t, "messages are not stored")
		}
		r := newReader(t, nc)
		r.readUntil(n)
		require.Equal(t, 1, r.opened)
		require.Empty(t, r.errs)
	})
}

// When a scheduled message is due, the server stores it again and deletes the original. Only the
// second copy is counted.
func TestScheduledMessageIsDeliveredOnce(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	nc := client(t, natstest.Start(t))
	create(t, nc, func(c *jetstream.StreamConfig) { c.AllowMsgSchedules = true })
	js := api(t, nc)
	schedule := func(due time.Time) {
		_, err := js.Publish(t.Context(), "bot.events.later", []byte("later"), jetstream.WithScheduleAt(due), jetstream.WithScheduleTarget(subject))
		require.NoError(t, err)
	}
	schedule(time.Now().Add(time.Hour))
	publish(t, nc, 0, 1)
	r := newReader(t, nc)
	r.readUntil(2)
	require.Equal(t, []uint64{1}, r.skips)

	due := time.Now().Add(2 * time.Second)
	schedule(due) // replaces the first schedule
	r.readUntil(4)
	require.Equal(t, []string{"0", "later"}, r.bodies)
	require.GreaterOrEqual(t, r.times[1], due.Truncate(time.Second).UnixNano())
}

// A stored message may have headers that the server also uses in its responses, such as Status or
// Nats-Time-Stamp. Every republished message has some of them. They must not disturb reading or
// verifying the stream.
func TestServerHeadersInStoredMessagesAreHarmless(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	create(t, nc)
	_, err := api(t, nc).CreateStream(t.Context(), jetstream.StreamConfig{
		Name: "FRONT", Subjects: []string{"front.>"}, RePublish: &jetstream.RePublish{Source: "front.>", Destination: "bot.events.>"},
	})
	require.NoError(t, err)
	r := newReader(t, nc)
	for i, m := range []*nats.Msg{
		{Subject: "front.a", Data: []byte("republished")},
		{Subject: subject, Data: []byte("{}"), Header: nats.Header{"Status": {"404"}, "Description": {"Message Not Found"}}},
		{Subject: subject, Header: nats.Header{"Status": {"200"}, "Nats-Time-Stamp": {"noon"}}},
	} {
		_, err := nc.RequestMsg(m, testTimeout)
		require.NoError(t, err)
		r.readUntil(uint64(i + 1))
		_, err = r.source.Check(t.Context(), r.at)
		require.NoError(t, err)
		require.NoError(t, r.open(t.Context()))
	}
}
