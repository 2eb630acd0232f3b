package web

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/expose"
)

// Limits on KPI snapshots. A snapshot uses about 16 bytes per sample.
const (
	maxSnapshots = 4               // number of snapshots that can be in use at once
	maxAge       = 5 * time.Second // once maxSnapshots are in use, scrapes share the newest snapshot until it is this old
)

// gatherer hands out snapshots of the KPIs to HTTP requests. A request that arrives while a
// snapshot is being taken does not use it, because it could lack the latest events. All requests
// that arrive in that time wait and share the next snapshot.
type gatherer struct {
	engine   Engine
	log      *slog.Logger
	duration prometheus.Histogram

	mu     sync.Mutex    // held while a snapshot is taken; guards the fields below
	layout expose.Layout // names and labels of the series seen so far, shared by all snapshots
	leases []*lease      // the snapshots that may be in use, oldest first; at most maxSnapshots
}

func newGatherer(e Engine, log *slog.Logger) *gatherer {
	d := self.ScrapeDuration
	g := &gatherer{engine: e, log: log, layout: expose.Layout{Constant: e.Labels()},
		duration: prometheus.NewHistogram(prometheus.HistogramOpts{Name: d.Name, Help: d.Help, Buckets: d.Buckets})}
	e.Registry().MustRegister(g.duration)
	return g
}

// lease is a KPI snapshot that several requests can share, with a count of its readers. Its context
// is canceled if the snapshot is revoked, which aborts the scrapes that are still reading it.
type lease struct {
	*expose.Snapshot
	status engine.Status // engine status when the snapshot was taken; if KPIs were withheld, the snapshot is empty
	context.Context
	revoke  context.CancelFunc
	created time.Time    // time just before copying started
	readers atomic.Int32 // number of requests using the snapshot; at zero, its memory may be reused
}

func (l *lease) release() { l.readers.Add(-1) }

// acquire returns a KPI snapshot, normally one taken after the requested time. The caller must
// release it. If slow readers already hold maxSnapshots, acquire returns the newest snapshot
// instead, provided that it is at most maxAge old. If it is older, acquire revokes the oldest
// snapshot and takes a new one.
func (g *gatherer) acquire(requested time.Time, maxAge time.Duration) *lease {
	g.mu.Lock()
	defer g.mu.Unlock()
	if n := len(g.leases); n > 0 && g.leases[n-1].created.After(requested) {
		g.leases[n-1].readers.Add(1)
		return g.leases[n-1]
	}
	l := &lease{Snapshot: &expose.Snapshot{}, created: time.Now()}
	g.leases = slices.DeleteFunc(g.leases, func(old *lease) bool {
		if old.readers.Load() > 0 {
			return false
		}
		l.Snapshot = old.Snapshot // reuse its memory
		return true
	})
	if n := len(g.leases); n == maxSnapshots {
		if newest := g.leases[n-1]; time.Since(newest.created) <= maxAge {
			newest.readers.Add(1)
			return newest
		}
		g.leases[0].revoke()
		g.leases = slices.Delete(g.leases, 0, 1)
	}
	l.status = g.fill(l.Snapshot)
	l.Context, l.revoke = context.WithCancel(context.Background())
	l.readers.Store(1)
	g.leases = append(g.leases, l)
	return l
}

// fill copies the KPIs into c and returns the engine status at that moment. It reads the labels of
// new series in several short passes first, so that event processing is never blocked for long. It
// saves the snapshot's stream position before returning, so that the exporter does not serve lower
// counters after a crash.
func (g *gatherer) fill(c *expose.Snapshot) engine.Status {
	for start := time.Now(); ; {
		complete := false
		status := g.engine.Read(func(set *collectors.Set) { complete = g.layout.Copy(c, set, time.Now().UnixNano()) })
		if !status.ServesKPIs() {
			g.layout.Hide(c)
			return status
		}
		g.layout.LastScrapeTime = status.LastScrapeTime
		g.layout.Intern()
		if complete {
			g.layout.Finish(c)
			g.engine.RecordScrape(status.Position)
			g.duration.Observe(time.Since(start).Seconds())
			return status
		}
	}
}
