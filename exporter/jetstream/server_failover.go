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

// outage tracks how long the connected server has failed to answer requests about the stream. A
// server that is partitioned from its cluster keeps its clients, and its consumers look alive but
// deliver nothing. Switching to another server can fix that.
type outage struct {
	nc       *nats.Conn
	received atomic.Uint64 // total messages received

	mu              sync.Mutex
	since           time.Time // start of the current run of failures; zero if there is none
	receivedAtStart uint64    // number of messages that had been received when the failures started
}

// record notes the result of a request, and forces a reconnect to another server if requests have
// been failing for longer than the limit. The timer restarts whenever stream messages arrive,
// because the server is then still useful. record returns the given error, joined with any error
// from the reconnect.
func (o *outage) record(err error, limit time.Duration) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	var mismatch *stream.Mismatch
	switch {
	case err == nil, errors.As(err, &mismatch), errors.Is(err, stream.ErrNoStream), errors.Is(err, ErrNotConnected),
		errors.Is(err, nats.ErrConnectionClosed), errors.Is(err, context.Canceled), errors.Is(err, errNotListable):
		o.since = time.Time{}
	case o.since.IsZero(), o.receivedAtStart != o.received.Load():
		o.since = time.Now()
		o.receivedAtStart = o.received.Load()
	case time.Since(o.since) > limit && o.hasOtherServers():
		o.since = time.Time{}
		return errors.Join(err, o.nc.ForceReconnect())
	}
	return err
}

// hasOtherServers reports whether a reconnect could reach another server. A single host name may
// resolve to all servers of a cluster.
func (o *outage) hasOtherServers() bool {
	return len(o.nc.Servers()) > 1 || o.nc.ConnectedClusterName() != ""
}

// ongoing reports whether requests are currently failing and no switch to another server has been
// forced yet.
func (o *outage) ongoing() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return !o.since.IsZero()
}
