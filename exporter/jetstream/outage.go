package jetstream

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// outage measures for how long the server that we are connected to cannot answer about the stream. A server that is cut off
// from its cluster keeps its clients, and its consumers seem alive but deliver nothing; another server may know better.
type outage struct {
	nc       *nats.Conn
	received atomic.Uint64 // messages

	mu    sync.Mutex
	since time.Time // time of the first failure in a row
	had   uint64    // messages received by then
}

// record keeps the outcome of a request and returns it. When failures last longer than the limit it reconnects to another
// server, unless messages arrived meanwhile: then this one still serves us.
func (o *outage) record(err error, limit time.Duration) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	var mismatch *stream.Mismatch
	switch {
	case err == nil, errors.As(err, &mismatch), errors.Is(err, stream.ErrNoStream), errors.Is(err, ErrNotConnected),
		errors.Is(err, nats.ErrConnectionClosed), errors.Is(err, context.Canceled):
		o.since = time.Time{}
	case o.since.IsZero(), o.had != o.received.Load():
		o.since, o.had = time.Now(), o.received.Load()
	case time.Since(o.since) > limit && o.others():
		o.since = time.Time{}
		return errors.Join(err, o.nc.ForceReconnect())
	}
	return err
}

// others reports whether there may be another server: one name may stand for all servers of a cluster.
func (o *outage) others() bool { return len(o.nc.Servers()) > 1 || o.nc.ConnectedClusterName() != "" }

// lasts reports whether the server could not answer the last time.
func (o *outage) lasts() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return !o.since.IsZero()
}
