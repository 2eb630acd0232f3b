package publish

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	api "github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// The waiting messages are sent as an atomic batch if there are at least 16 and the stream is
// replicated or known to sync every write, and otherwise if there are at least 250.
//
// A stream with one replica stages each batch in files that it always syncs. That costs as much as 16
// single messages if the server syncs every write (sync_interval: always), and as much as a few
// hundred if it does not. A replicated stream stages batches in memory. JetStream's fast batches
// (allow_batched) would not help, because the server syncs each of their messages.
const (
	smallBatch = 16
	largeBatch = 250
	never      = math.MaxInt

	// ruleLifetime is how long the minimum size of a batch is remembered, and so how long batches
	// pause after the server has refused a batch.
	ruleLifetime = 30 * time.Second
)

// batchRule decides whether the messages of a queue are sent as an atomic batch. It learns the
// queue's stream from acknowledgements, because the receiver publishes to subjects and need not be
// told which streams store them.
type batchRule struct {
	nc  *nats.Conn
	api jetstream.API
	log *slog.Logger

	mu      sync.Mutex
	streams map[string]*targetStream // more than one if events are partitioned
	minimum int                      // number of messages that a batch needs
	expires time.Time                // when minimum must be determined again
}

// targetStream records whether the receiver may read the configuration of one stream that it
// publishes to. Only the goroutine that drains the queue uses it.
type targetStream struct {
	probed     bool   // whether the permission has been tested
	reconnects uint64 // the connection's reconnect count when the permission was tested
	denied     error  // the permission error, or nil if reading is allowed
	logged     bool   // whether the reason for not using batches has been logged
}

var (
	errRepublish   = errors.New("the stream has the republish setting enabled")
	errNoTargets   = errors.New("no stream has acknowledged a message of this type yet")
	errPartitioned = errors.New("messages go to several streams, but a batch must stay within one stream")
)

// addStream records a stream that has acknowledged a message.
func (r *batchRule) addStream(name string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.streams[name] == nil {
		r.streams[name] = &targetStream{}
	}
}

// minMessages returns the number of messages from which it is worth calling check.
func (r *batchRule) minMessages() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Now().After(r.expires) {
		return smallBatch
	}
	return r.minimum
}

func (r *batchRule) set(minimum int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.minimum = minimum
	r.expires = time.Now().Add(ruleLifetime)
}

// check returns nil if n messages should be sent as an atomic batch. It asks the server every time,
// because a stream can be edited at any moment.
func (r *batchRule) check(ctx context.Context, n int) error {
	r.mu.Lock()
	streams := maps.Clone(r.streams)
	r.mu.Unlock()
	err := errNoTargets
	for name, target := range streams {
		config, readErr := r.readConfig(ctx, name, target)
		switch {
		case errors.Is(readErr, api.ErrStreamNotFound):
			r.mu.Lock()
			delete(r.streams, name)
			r.mu.Unlock()
			return readErr
		case len(streams) > 1:
			err = errPartitioned // continue, to find out whether the other streams still exist
		case readErr != nil:
			err = readErr
		default:
			err = r.apply(config, n)
		}
		target.logged = target.logged && err != nil
		isFixable := errors.Is(err, nats.ErrPermissionViolation) || errors.Is(err, errRepublish)
		if isFixable && !target.logged {
			target.logged = true
			r.log.Info("atomic batches are disabled; storing events will be slower if NATS syncs every write to disk",
				"stream", name, "reason", err)
		}
	}
	return err
}

// apply returns nil if a stream with the given configuration should get n messages as a batch.
func (r *batchRule) apply(c *api.StreamConfig, n int) error {
	switch {
	// NATS keeps the batch headers when a stream republishes a message, and a stream that captures
	// the copy then discards it without an error.
	case c.RePublish != nil:
		return errRepublish
	case !c.AllowAtomicPublish:
		return errNoBatch
	}
	minimum := largeBatch
	if c.Replicas > 1 || jetstream.DeclaresSync(c) || r.nc.ConnectedServerName() == stream.SyncingServerName {
		minimum = smallBatch
	}
	r.set(minimum)
	if n < minimum {
		return errTooFew
	}
	return nil
}

func (r *batchRule) readConfig(ctx context.Context, name string, target *targetStream) (*api.StreamConfig, error) {
	// A request without permission gets no answer, and the server logs it. So the permission is tested once per connection.
	if reconnects := r.nc.Stats().Reconnects; !target.probed || target.reconnects != reconnects {
		err := r.api.CheckPermission(ctx, r.nc, "STREAM.INFO."+name)
		if err != nil && !errors.Is(err, nats.ErrPermissionViolation) {
			return nil, err
		}
		target.probed = true
		target.reconnects = reconnects
		target.denied = err
	}
	if target.denied != nil {
		return nil, fmt.Errorf("failed to check the stream's republish setting: %w; grant this permission to the receiver's NATS user "+
			"and restart the receiver", target.denied)
	}
	js, err := r.api.Client(r.nc)
	if err != nil {
		return nil, err
	}
	handle, err := js.Stream(ctx, name)
	if err != nil {
		target.probed = false // the permission may have been revoked
		return nil, err
	}
	return &handle.CachedInfo().Config, nil
}
