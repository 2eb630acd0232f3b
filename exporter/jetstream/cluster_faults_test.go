package jetstream

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

// cluster is three in-process servers with a replicated stream.
type cluster struct {
	*natstest.Cluster
	t  *testing.T
	nc *nats.Conn // the test's connection, separate from the reader's
}

func clusterWithStream(t *testing.T) *cluster {
	t.Helper()
	c := &cluster{Cluster: natstest.StartCluster(t, 3), t: t}
	c.nc = dial(t, Config{URLs: c.URLs()})
	require.EventuallyWithT(t, func(a *assert.CollectT) {
		_, err := EnsureStream(oneAttempt(t), c.nc, StreamSettings{Name: streamName, Subjects: []string{"bot.events.>"}})
		require.NoError(a, err) // a cluster stream gets three replicas, so this fails until all servers have joined
	}, testTimeout, 50*time.Millisecond)
	c.healthy()
	return c
}

// oneAttempt returns the context for a request that the test retries. A cluster that is electing a
// leader does not respond at all, so the request must not wait for the long default timeout.
func oneAttempt(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	t.Cleanup(cancel)
	return ctx
}

// healthy waits until all three servers have a current replica of the stream, and returns the
// leader's name.
func (c *cluster) healthy() (leader string) {
	c.t.Helper()
	require.EventuallyWithT(c.t, func(a *assert.CollectT) {
		ctx, cancel := context.WithTimeout(c.t.Context(), time.Second)
		defer cancel()
		s, err := api(c.t, c.nc).Stream(ctx, streamName)
		require.NoError(a, err)
		info := s.CachedInfo()
		require.NotEmpty(a, info.Cluster.Leader)
		require.Len(a, info.Cluster.Replicas, 2)
		for _, p := range info.Cluster.Replicas {
			// Allow some lag, because a replica is rarely fully caught up while messages are being
			// published.
			require.False(a, p.Offline, p.Name)
			require.Less(a, p.Lag, uint64(100), p.Name)
			require.Less(a, p.Active, 5*time.Second, p.Name)
		}
		leader = info.Cluster.Leader
		for _, n := range c.Servers {
			require.Equal(a, 200, n.NATS().Healthz(nil).StatusCode)
		}
	}, testTimeout, 50*time.Millisecond)
	return leader
}

// publisher publishes numbered messages until it is stopped, and retries after any failure. The
// server deduplicates messages that it stored but could not acknowledge.
func (c *cluster) publisher(stored *atomic.Int64) (stop func()) {
	nc := dial(c.t, Config{URLs: c.URLs()})
	js := api(c.t, nc)
	ctx, cancel := context.WithCancel(c.t.Context())
	var wg sync.WaitGroup
	wg.Go(func() {
		i, failures := 0, 0
		for ctx.Err() == nil {
			try, end := context.WithTimeout(c.t.Context(), 2*time.Second)
			_, err := js.Publish(try, subject, fmt.Append(nil, i), jetstream.WithMsgID(strconv.Itoa(i)))
			end()
			if err != nil {
				if failures++; failures%3 == 0 {
					nc.ForceReconnect()
				}
				pause(ctx, 10*time.Millisecond)
				continue
			}
			i++
			failures = 0
			stored.Store(int64(i))
			pause(ctx, time.Millisecond) // lets restarted replicas catch up
		}
	})
	return func() {
		cancel()
		wg.Wait()
	}
}

// The test restarts, stops and partitions cluster servers while messages are published and read. No
// message may be lost or duplicated, and reading must resume after each fault. The length of each
// interruption is only logged, because leader elections are slow on a busy machine.
func TestClusterFaultsLoseNoMessages(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	c := clusterWithStream(t)
	r := newReader(t, dial(t, Config{URLs: c.URLs()}))
	r.source.timing = productionTiming
	var stored atomic.Int64
	stop := c.publisher(&stored)
	reading, cancel := context.WithCancel(t.Context())
	defer cancel()
	var wg sync.WaitGroup
	wg.Go(func() {
		err := r.follow(reading, math.MaxUint64)
		assert.ErrorIs(t, err, context.Canceled)
	})
	wg.Go(func() { // call Source.Check in the background as the exporter does, but more often
		for reading.Err() == nil {
			_, err := r.source.Check(reading, *r.applied.Load())
			assert.False(t, errors.As(err, new(*stream.Mismatch)), "%v", err)
			pause(reading, time.Second)
		}
	})
	requireProgress := func() {
		t.Helper()
		from := r.progress.Load()
		require.EventuallyWithT(t, func(a *assert.CollectT) {
			assert.Greater(a, r.progress.Load(), from+100, "%d are stored", stored.Load())
		}, testTimeout, 10*pollInterval)
	}
	host := func() string { // returns the server that hosts the current consumer
		var leader string
		require.Eventually(t, func() bool {
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
			defer cancel()
			s, err := api(t, c.nc).Stream(ctx, streamName)
			if err != nil {
				return false
			}
			newest := time.Time{}
			for info := range s.ListConsumers(ctx).Info() {
				if info.Created.After(newest) {
					newest, leader = info.Created, info.Cluster.Leader
				}
			}
			return leader != ""
		}, testTimeout, 50*time.Millisecond)
		return leader
	}
	down := func(name string) {
		n := c.Named(name)
		require.NoError(t, n.Close())
		requireProgress()
		n.Restart()
		c.healthy()
		requireProgress()
	}
	for _, fault := range []struct {
		name string
		long bool // skipped under -short
		do   func()
	}{
		{"leader steps down", false, func() {
			old := c.healthy()
			require.Eventually(t, func() bool {
				_, _ = c.nc.Request("$JS.API.STREAM.LEADER.STEPDOWN."+streamName, nil, productionTiming.request)
				return c.healthy() != old
			}, testTimeout, pollInterval)
		}},
		{"consumer's server stops", true, func() { down(host()) }},
		{"leader stops", true, func() { down(c.healthy()) }},
		{"rolling restart", true, func() {
			for _, n := range c.Servers {
				n.Restart()
				c.healthy()
			}
		}},
		{"consumer's server is cut off", false, func() {
			n := c.Named(host())
			c.Cut(n)
			requireProgress()
			// Once the routes are back, the abandoned consumer can reach the reader again. No later fault needs the
			// server's replica, which may take minutes to catch up on a busy machine.
			c.Rejoin(n)
			require.Eventually(t, func() bool { return n.NATS().NumRemotes() == len(c.Servers)-1 }, testTimeout, pollInterval)
		}},
	} {
		if fault.long && testing.Short() {
			continue
		}
		r.stall.Store(0)
		requireProgress()
		fault.do()
		requireProgress()
		longest := time.Duration(r.stall.Load())
		t.Logf("%s: longest stall %s", fault.name, longest.Round(time.Millisecond))
	}
	stop()
	n := int(stored.Load())
	require.Eventually(t, func() bool { return r.progress.Load() >= uint64(n) }, testTimeout, pollInterval)
	cancel()
	wg.Wait()
	r.requireBodies(0, n)
	t.Logf("%d messages, opened %d times, errors: %v", n, r.opened, r.errs)
	r.at.Seq-- // point at the wrong message, to check that Open detects this on a cluster too
	r.requireMismatch("anchor")
}
