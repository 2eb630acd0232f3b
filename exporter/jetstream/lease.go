package jetstream

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

var (
	// ErrLeaseHeld means that another process holds the lease.
	ErrLeaseHeld = errors.New("another process holds the lease")
	// ErrLeaseUnsupported means that the server or the user's permissions allow no lease.
	ErrLeaseUnsupported = errors.New("cannot use a lease")
)

// LeaseOptions configures a Lease.
type LeaseOptions struct {
	API     API
	Stream  string
	Name    string        // name of the consumer that represents the lease
	Subject string        // a subject of the stream that never has messages
	TTL     time.Duration // how long the lease lasts after it was last claimed
}

// Lease elects one of several processes. It is advisory, because a holder that was paused or
// disconnected learns only at its next claim that it has lost the lease.
//
// The lease is a consumer that receives nothing. JetStream refuses to create a consumer that exists
// with another configuration, and deletes a consumer that is inactive. Unlike a key-value bucket,
// this needs only the permissions that any reader of the stream has.
type Lease struct {
	opts   LeaseOptions
	js     jetstream.JetStream
	config jetstream.ConsumerConfig
	timing timing
}

// NewLease returns a Lease that is not held yet.
func NewLease(nc *nats.Conn, o LeaseOptions) (*Lease, error) {
	js, err := o.API.Client(nc)
	if err != nil {
		return nil, err
	}
	host, _ := os.Hostname() // only a hint for administrators
	return &Lease{opts: o, js: js, timing: defaultTiming, config: jetstream.ConsumerConfig{
		// A durable consumer has as many replicas as its stream, so it still expires if a server fails.
		Durable: o.Name, FilterSubject: o.Subject, DeliverPolicy: jetstream.DeliverNewPolicy, InactiveThreshold: o.TTL, MemoryStorage: true,
		Metadata: map[string]string{"host": host, "holder": rand.Text()},
	}}, nil
}

// Claim acquires the lease, or renews it if this Lease holds it already.
func (l *Lease) Claim(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, l.timing.request)
	defer cancel()
	consumer, err := l.js.CreateConsumer(ctx, l.opts.Stream, l.config)
	switch {
	case errors.Is(err, jetstream.ErrConsumerExists):
		return ErrLeaseHeld
	case err != nil:
		return l.explain(context.WithoutCancel(ctx), err)
	case consumer.CachedInfo().Config.Metadata == nil:
		// Older servers drop the metadata, so the consumers of all processes look the same.
		return fmt.Errorf("%w: it requires NATS server 2.10 or later", ErrLeaseUnsupported)
	}
	// Only a pull request counts as activity.
	nc := l.js.Conn()
	pull := l.opts.API.subject("CONSUMER.MSG.NEXT." + l.opts.Stream + "." + l.opts.Name)
	_, err = nc.RequestWithContext(ctx, pull, []byte(`{"batch":1,"no_wait":true}`))
	return l.explain(context.WithoutCancel(ctx), err)
}

// explain checks whether a timeout was caused by a missing permission, because the server does not
// respond to a forbidden request.
func (l *Lease) explain(ctx context.Context, err error) error {
	if !errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	consumer := l.opts.Stream + "." + l.opts.Name
	for _, request := range []string{"CONSUMER.CREATE." + consumer + "." + l.opts.Subject, "CONSUMER.MSG.NEXT." + consumer} {
		if denied := l.opts.API.CheckPermission(ctx, l.js.Conn(), request); errors.Is(denied, nats.ErrPermissionViolation) {
			return fmt.Errorf("%w: %w", ErrLeaseUnsupported, denied)
		}
	}
	return err
}

// Release gives up the lease if this Lease holds it, so that another process need not wait for it
// to expire.
func (l *Lease) Release(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, l.timing.cleanup)
	defer cancel()
	_, err := l.js.CreateConsumer(ctx, l.opts.Stream, l.config)
	if errors.Is(err, jetstream.ErrConsumerExists) {
		return nil
	}
	if err != nil {
		return err
	}
	return l.js.DeleteConsumer(ctx, l.opts.Stream, l.opts.Name)
}
