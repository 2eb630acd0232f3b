package jetstream

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// cluster is three in-process servers with a replicated stream.
type cluster struct {
	t     *testing.T
	nodes []*node
	links [][]*link  // links[i][j] carries the route from node i to node j
	nc    *nats.Conn // the test's connection, separate from the reader's
}

func startCluster(t *testing.T) *cluster {
	t.Helper()
	c := &cluster{t: t}
	for i := range 3 {
		o := serverOptions(t.TempDir())
		o.ServerName = fmt.Sprintf("n%d", i)
		// Servers advertise an unused address, so that they can reach each other only through the
		// test's proxies.
		o.Cluster = server.ClusterOpts{Name: "test", Host: o.Host, Port: server.RANDOM_PORT, Advertise: "127.0.0.1:1"}
		c.links = append(c.links, make([]*link, 3))
		for j := range 3 {
			if i != j {
				c.links[i][j] = newLink(t)
				o.Routes = append(o.Routes, &url.URL{Scheme: "nats", Host: c.links[i][j].listener.Addr().String()})
			}
		}
		c.nodes = append(c.nodes, &node{t: t, opts: o})
	}
	for j, n := range c.nodes {
		n.start()
		at := n.NATS().ClusterAddr()
		n.opts.Cluster.Port = at.Port // keep the port across restarts
		for i := range c.nodes {
			if i != j {
				c.links[i][j].setTarget(at.String())
			}
		}
	}
	require.False(t, t.Failed())
	t.Cleanup(func() {
		for _, n := range c.nodes {
			n.Close()
		}
	})
	c.nc = dial(t, Config{URLs: c.urls()})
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

func (c *cluster) urls() (urls []string) {
	for _, n := range c.nodes {
		urls = append(urls, fmt.Sprintf("nats://%s:%d", n.opts.Host, n.opts.Port))
	}
	return urls
}

func (c *cluster) node(name string) *node {
	c.t.Helper()
	i := slices.IndexFunc(c.nodes, func(n *node) bool { return n.opts.ServerName == name })
	require.GreaterOrEqual(c.t, i, 0, name)
	return c.nodes[i]
}

// cut partitions a server from the other two, or reconnects it. Clients can still reach every
// server.
func (c *cluster) cut(n *node, off bool) {
	i := slices.Index(c.nodes, n)
	for j := range c.nodes {
		if i != j {
			c.links[i][j].cut(off)
			c.links[j][i].cut(off)
		}
	}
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
		for _, n := range c.nodes {
			require.Equal(a, 200, n.NATS().Healthz(nil).StatusCode)
		}
	}, testTimeout, 50*time.Millisecond)
	return leader
}

// publisher publishes numbered messages until it is stopped, and retries after any failure. The
// server deduplicates messages that it stored but could not acknowledge.
func (c *cluster) publisher(stored *atomic.Int64) (stop func()) {
	nc := dial(c.t, Config{URLs: c.urls()})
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
	c := startCluster(t)
	r := newReader(t, dial(t, Config{URLs: c.urls()}))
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
		n := c.node(name)
		require.NoError(t, n.Close())
		requireProgress()
		n.start()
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
			for _, n := range c.nodes {
				n.restart()
				c.healthy()
			}
		}},
		{"consumer's server is cut off", false, func() {
			n := c.node(host())
			c.cut(n, true)
			requireProgress()
			c.cut(n, false)
			c.healthy()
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

// link is a TCP proxy that can be cut. It drops connections until its target is set.
type link struct {
	listener net.Listener
	mu       sync.Mutex
	to       string
	off      bool
	conns    []net.Conn
}

func newLink(t *testing.T) *link {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	l := &link{listener: listener}
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			in, err := listener.Accept()
			if err != nil {
				return
			}
			out, err := net.Dial("tcp", l.target())
			if err != nil {
				in.Close()
				continue
			}
			l.add(in, out)
			for _, pair := range [][2]net.Conn{{in, out}, {out, in}} {
				wg.Go(func() {
					io.Copy(pair[0], pair[1])
					in.Close()
					out.Close()
				})
			}
		}
	})
	t.Cleanup(func() {
		listener.Close()
		l.cut(true)
		wg.Wait()
	})
	return l
}

func (l *link) setTarget(to string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.to = to
}

func (l *link) target() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.to
}

func (l *link) add(conns ...net.Conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.conns = append(l.conns, conns...)
	if l.off {
		l.drop()
	}
}

func (l *link) cut(off bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.off = off; off {
		l.drop()
	}
}

func (l *link) drop() {
	for _, c := range l.conns {
		c.Close()
	}
	l.conns = nil
}
