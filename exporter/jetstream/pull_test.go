package jetstream

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

// dropMessage discards the next received message, as the NATS client does when its buffer is full.
func dropMessage(t *testing.T, r *reader) {
	t.Helper()
	// The pull requests that were already sent keep their heartbeat interval, but a late heartbeat is not a failure.
	r.source.pull.timing = longTiming
	require.Eventually(t, func() bool {
		select {
		case m := <-r.source.pull.ch:
			if m.Reply == "" {
				r.source.pull.ch <- m
				return false
			}
			return true
		default:
			return false
		}
	}, testTimeout, pollInterval)
}

func TestLostMessageIsDetectedAndReadAgain(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	nc := client(t, natstest.Start(t))
	create(t, nc)
	publish(t, nc, 0, 10)
	r := newReader(t, nc)
	r.source.timing.heartbeat = time.Second
	r.readUntil(10)
	publish(t, nc, 10, 10)
	dropMessage(t, r)
	requireNextFails(t, r, ErrOrder)
	r.readUntil(20)
	r.requireBodies(0, 20)

	t.Run("before an idle period", func(t *testing.T) {
		publish(t, nc, 20, 1)
		dropMessage(t, r)
		requireNextFails(t, r, ErrOrder) // detected by the next heartbeat
		r.readUntil(21)
		r.requireBodies(0, 21)
	})
}

// The test unsubscribes from the consumer's inbox, so that not even heartbeats arrive. The source
// must report ErrSilence, and reading must resume after it is reopened.
func TestSilentConsumerIsDetected(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	nc := client(t, natstest.Start(t))
	create(t, nc)
	publish(t, nc, 0, 10)
	r := newReader(t, nc)
	r.readUntil(10)
	require.NoError(t, r.source.pull.sub.Unsubscribe())
	r.source.pull.timing.heartbeat = shortTimeout
	requireNextFails(t, r, ErrSilence)
	publish(t, nc, 10, 10)
	r.readUntil(20)
	r.requireBodies(0, 20)
}

func TestSlowReaderGetsAllMessagesInOrder(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	nc := client(t, natstest.Start(t))
	create(t, nc)
	const n = 3 * pullBatch
	publish(t, nc, 0, n)
	r := newReader(t, nc)
	r.readUntil(1)
	p := r.source.pull
	require.Eventually(t, func() bool { return len(p.ch)+len(r.bodies) > pullBatch+pullBatch/2 }, testTimeout, pollInterval)
	require.Eventually(t, func() bool {
		before := len(p.ch)
		_, err := nc.RTT()
		return err == nil && len(p.ch) == before
	}, testTimeout, pollInterval)
	require.LessOrEqual(t, len(p.ch)+len(r.bodies), maxInFlight*pullBatch+8, "the server sends no more than it was asked for")
	r.readUntil(n)
	r.requireBodies(0, n)
	require.Equal(t, 1, r.opened)
}

func TestPullerHandlesStatusAndSequenceErrors(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	create(t, nc)
	for name, c := range map[string]struct {
		header nats.Header
		want   error
		asked  uint64 // expected total number of pull requests after the status message is handled
	}{
		"heartbeat":          {nats.Header{"Status": {"100"}, "Nats-Last-Consumer": {"0"}}, nil, 2},
		"request got lost":   {nats.Header{"Status": {"100"}}, nil, 3},
		"heartbeat, ahead":   {nats.Header{"Status": {"100"}, "Nats-Last-Consumer": {"1"}}, ErrOrder, 2},
		"timeout":            {nats.Header{"Status": {"408"}, "Description": {"Request Timeout"}}, nil, 3},
		"no messages":        {nats.Header{"Status": {"404"}}, nil, 3},
		"batch completed":    {nats.Header{"Status": {"409"}, "Description": {"Batch Completed"}, "Nats-Pending-Bytes": {"5"}}, nil, 3},
		"too large":          {nats.Header{"Status": {"409"}, "Description": {"Message Size Exceeds MaxBytes"}, "Nats-Pending-Bytes": {"5"}}, nil, 3},
		"deleted":            {nats.Header{"Status": {"409"}, "Description": {"Consumer Deleted"}}, ErrConsumerGone, 2},
		"leadership change":  {nats.Header{"Status": {"409"}, "Description": {"Leadership Change"}}, ErrConsumerGone, 2},
		"shutdown":           {nats.Header{"Status": {"409"}, "Description": {"Server Shutdown"}}, ErrConsumerGone, 2},
		"no responders":      {nats.Header{"Status": {"503"}}, ErrConsumerGone, 2},
		"bad request":        {nats.Header{"Status": {"400"}, "Description": {"Bad Request"}}, ErrConsumerGone, 2},
		"unknown status":     {nats.Header{"Status": {"599"}}, ErrConsumerGone, 2},
		"no status header":   {nil, nil, 2},
		"invalid request ID": {nats.Header{"Status": {"408"}}, nil, 2},
	} {
		t.Run(name, func(t *testing.T) {
			r := newReader(t, nc)
			require.NoError(t, r.open(t.Context()))
			p := r.source.pull
			p.sendRequests()
			require.EqualValues(t, 2, p.lastID)
			if name == "request got lost" {
				p.inFlight[0].expires = time.Now().Add(-time.Hour)
			}
			id := ".1"
			if name == "invalid request ID" {
				id = ".x"
			}
			p.handleStatus(&nats.Msg{Subject: p.inbox + id, Header: c.header})
			if c.want == nil {
				require.NoError(t, p.err)
			} else {
				require.ErrorIs(t, p.err, c.want)
			}
			require.Equal(t, c.asked, p.lastID)
			require.NoError(t, r.source.Close())
		})
	}
	for reply, want := range map[string]error{
		"1.1": nil, "5.1": nil, // <stream sequence>.<consumer sequence>
		"1.2": ErrOrder, "1.0": ErrOrder, "0.1": ErrOrder,
	} {
		t.Run("message "+reply, func(t *testing.T) {
			r := newReader(t, nc)
			require.NoError(t, r.open(t.Context()))
			r.source.pull.ch <- &nats.Msg{Reply: "$JS.ACK.EV.c.1." + reply + ".17.0"}
			b, err := r.source.Next(t.Context())
			require.ErrorIs(t, err, want)
			require.Len(t, b.Messages, map[bool]int{true: 1}[want == nil])
		})
	}
	t.Run("unknown reply subject", func(t *testing.T) {
		r := newReader(t, nc)
		require.NoError(t, r.open(t.Context()))
		require.NoError(t, nc.PublishRequest(r.source.pull.inbox+".1", "somewhere", nil))
		requireNextFails(t, r, ErrOrder)
	})
}

func TestCanceledContextLosesNoMessages(t *testing.T) {
	t.Parallel()
	nc, _, r := startAndRead(t, 10)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	require.ErrorIs(t, r.readBatch(ctx), context.Canceled)
	require.ErrorIs(t, func() error { _, err := r.source.Open(ctx, r.at); return err }(), context.Canceled)
	_, err := r.source.Check(ctx, r.at)
	require.ErrorIs(t, err, context.Canceled)
	_, err = Connect(ctx, Config{URLs: []string{nc.ConnectedUrl()}})
	require.ErrorIs(t, err, context.Canceled)
	publish(t, nc, 10, 10)
	r.readUntil(20)
	r.requireBodies(0, 20)
}

func TestReplySubjectIsParsed(t *testing.T) {
	t.Parallel()
	for reply, ok := range map[string]bool{
		"$JS.ACK.EV.c.1.22.3.1795354223411000001.5":                true,
		"$JS.ACK._.ABCDEF.EV.c.1.22.3.1795354223411000001.5":       true,
		"$JS.ACK.hub.ABCDEF.EV.c.1.22.3.1795354223411000001.5.rnd": true,
		"$JS.ACK.EV.c.1.22.3.1795354223411000001":                  false,
		"$JS.ACK.EV.c.1.22.3.1795354223411000001.":                 false,
		"$JS.ACK.EV.c.1..3.1795354223411000001.5":                  false,
		"$JS.ACK.EV.c.1.x.3.1795354223411000001.5":                 false,
		"$JS.ACK.EV.c.1.22.-3.1795354223411000001.5":               false,
		"$JS.ACK.EV.c.1.22.3.17953542234110000010.5":               false,
		"$JS.ACK.EV.c.1.22.3.1795354223411000001.5.6":              false,
		"$JS.FC.EV.c.1.22.3.1795354223411000001.5":                 false,
		"_INBOX.1": false,
		"":         false,
	} {
		t.Run(reply, func(t *testing.T) {
			prefix := deliveryPrefix(reply)
			var d delivery
			good := prefix != ""
			if good {
				d, good = parseDelivery(reply[len(prefix):])
			}
			require.Equal(t, ok, good, reply)
			if ok {
				require.Equal(t, delivery{streamSeq: 22, consumerSeq: 3, time: 1795354223411000001, pending: 5}, d, reply)
			}
		})
	}
}

// FuzzDelivery compares parseDelivery with the client library's parser.
func FuzzDelivery(f *testing.F) {
	f.Add("$JS.ACK.EV.c.1.22.3.1795354223411000001.5")
	f.Add("$JS.ACK.hub.ABCDEF.EV.c.1.22.3.1795354223411000001.5.rnd")
	f.Fuzz(func(t *testing.T, reply string) {
		defer watchdog.Watch(reply)()
		prefix := deliveryPrefix(reply)
		if prefix == "" {
			return
		}
		d, ok := parseDelivery(reply[len(prefix):])
		if !ok {
			return
		}
		m, err := (&nats.Msg{Reply: reply, Sub: &nats.Subscription{}}).Metadata()
		require.NoError(t, err)
		require.Equal(t, delivery{m.Sequence.Stream, m.Sequence.Consumer, m.Timestamp.UnixNano(), m.NumPending}, d)
	})
}

// idlePuller returns the puller of a source that was opened after message 40 of an empty stream.
func idlePuller(t *testing.T, nc *nats.Conn) *puller {
	t.Helper()
	s := newSource(t, nc)
	require.NoError(t, errorOf(s.Open(t.Context(), after(40))))
	return s.pull
}

func TestPullRequestsAreRenewedAndGrowToFitAMessage(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t, func(o *server.Options) { o.MaxPayload = 5_000_000 }))
	create(t, nc)
	p := idlePuller(t, nc)
	requests, err := nc.SubscribeSync("$JS.API.CONSUMER.MSG.NEXT.EV.*")
	require.NoError(t, err)
	requireRequest := func(id, batch, size int) {
		t.Helper()
		require.GreaterOrEqual(t, p.lastID, uint64(id))
		m, err := requests.NextMsg(testTimeout)
		require.NoError(t, err)
		require.Equal(t, fmt.Sprint(p.inbox, ".", id), m.Reply)
		require.JSONEq(t, fmt.Sprintf(`{"batch":%d,"max_bytes":%d,"expires":3600e9,"idle_heartbeat":20e9}`, batch, size), string(m.Data))
	}
	end := func(id, reason, unused string) {
		p.handleStatus(&nats.Msg{Subject: p.inbox + "." + id, Header: nats.Header{"Status": {"409"}, "Description": {reason}, "Nats-Pending-Bytes": {unused}}})
	}
	p.sendRequests()
	requireRequest(1, 4096, 10e6)
	requireRequest(2, 8192, 10e6)
	end("1", "Batch Completed", "10000000")
	requireRequest(3, 8192, 10e6)
	end("2", "Message Size Exceeds MaxBytes", "9999999")
	requireRequest(4, 8192, 10e6)
	end("3", "Message Size Exceeds MaxBytes", "10000000")
	requireRequest(5, 8192, 20e6)

	p.spend(0, 30e6)
	require.EqualValues(t, 5, p.lastID, "one byte is left")
	p.handleMessage(&nats.Msg{Reply: "$JS.ACK.EV.c.1.41.1.17.0"}, &stream.Batch{})
	requireRequest(6, 8192, 20e6)
	requireRequest(7, 8192, 20e6)
	require.Equal(t, credit{messages: 2 * 8192, bytes: 40e6}, p.credit)

	p.handleStatus(&nats.Msg{Subject: p.inbox + ".6", Header: nats.Header{"Status": {"408"}, "Nats-Pending-Messages": {"8192"}, "Nats-Pending-Bytes": {"20000000"}}})
	requireRequest(8, 8192, 20e6)
	require.Equal(t, credit{messages: 2 * 8192, bytes: 40e6}, p.credit, "an expired request must return its credit")
}

// NATS 2.9 does not send the status "Batch Completed".
func TestPullRequestsAreRenewedWithoutTheStatusBatchCompleted(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	create(t, nc)
	const n = 100
	publish(t, nc, 0, n)
	r := newReader(t, nc)
	require.NoError(t, r.open(t.Context()))
	p := r.source.pull
	p.batchSize = 8
	p.sendRequests()
	var b stream.Batch
	for len(b.Messages) < n {
		require.Positive(t, p.credit.messages, "no request is left after %d messages", len(b.Messages))
		if m := <-p.ch; m.Header.Get("Description") != "Batch Completed" {
			p.handleMessage(m, &b)
		}
		require.NoError(t, p.err)
	}
	require.EqualValues(t, n, b.Messages[n-1].Seq)
}

func TestPullerErrorsSayWhatTheServerSent(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	create(t, nc)
	for want, m := range map[string]*nats.Msg{
		"received consumer sequence 3 after 1":                               {Reply: "$JS.ACK.EV.c.1.50.3.17.0"},
		"received stream sequence 41 after 42":                               {Reply: "$JS.ACK.EV.c.1.41.2.17.0"},
		`unknown reply subject format "$JS.ACK.EV.c.x"`:                      {Reply: "$JS.ACK.EV.c.x"},
		"has sent consumer sequence 42, but the last sequence received is 1": {Header: nats.Header{"Status": {"100"}, "Nats-Last-Consumer": {"42"}}},
		"responded with 400 Bad Request":                                     {Header: nats.Header{"Status": {"400"}, "Description": {"Bad Request"}}},
		"available: Consumer Deleted":                                        {Header: nats.Header{"Status": {"409"}, "Description": {"Consumer Deleted"}}},
		"no NATS server responded":                                           {Header: nats.Header{"Status": {"503"}}},
	} {
		p := idlePuller(t, nc)
		p.ch <- &nats.Msg{Subject: subject, Reply: "$JS.ACK.EV.c.1.42.1.17.5"}
		p.ch <- m
		b, err := p.next(t.Context())
		require.NoError(t, err)
		require.Equal(t, stream.Batch{Messages: []stream.Message{{Seq: 42, Subject: subject, Time: 17}}, Pending: 5}, b)
		require.ErrorContains(t, p.err, want)
	}

	silent := idlePuller(t, nc)
	silent.sendRequests()
	silent.timing.heartbeat = time.Millisecond
	require.ErrorIs(t, errorOf(silent.next(t.Context())), ErrSilence)
	closed := idlePuller(t, nc)
	nc.Close()
	require.EqualError(t, errorOf(closed.next(t.Context())), "connection to NATS lost: nats: connection closed")
}

func TestSchedulesAndEmptyDeleteMarkersAreSkipped(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	create(t, nc)
	for _, c := range []struct {
		header, body string
		skip         bool
	}{
		{"Nats-Schedule", "x", true}, {"Nats-Schedule", "", true}, {"Nats-Marker-Reason", "", true}, {"Nats-Marker-Reason", "x", false}, {"Other", "", false},
	} {
		var b stream.Batch
		idlePuller(t, nc).handleMessage(&nats.Msg{Reply: "$JS.ACK.EV.c.1.41.1.17.0", Header: nats.Header{c.header: {"v"}}, Data: []byte(c.body)}, &b)
		require.Len(t, b.Messages, 1)
		require.Equal(t, c.skip, b.Messages[0].Skip, c)
	}
}

func TestBatchEndsAtOneMebibyte(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	create(t, nc)
	const reply = "$JS.ACK.EV.c.1.41.1.17.1"
	for size, want := range map[int]int{1<<20 - 1: 2, 1 << 20: 1} {
		p := idlePuller(t, nc)
		p.ch <- &nats.Msg{Reply: reply, Data: make([]byte, size-len(reply))}
		p.ch <- &nats.Msg{Reply: "$JS.ACK.EV.c.1.42.2.17.0"}
		b, err := p.next(t.Context())
		require.NoError(t, err)
		count := len(b.Messages)
		require.Equal(t, want, count, "the first message has %d bytes", size)
	}
}
