package spanlog

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	api "github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

const (
	// leaseName is the name of the consumer that represents the active reader's lease.
	leaseName = "active-reader"
	// leaseTTL is how long the other receivers wait for an active reader that has crashed, is paused,
	// or keeps failing.
	leaseTTL = 10 * time.Second
	// claimInterval is how often a receiver renews the lease or tries to acquire it. JetStream counts the
	// expected answers to this polling, "consumer already exists" and "no message found", as API errors.
	claimInterval = 2 * time.Second
)

// election runs a spanReader while no other receiver holds the lease. Overlapping readers only
// waste work, so a receiver reads whenever it cannot tell whether another receiver is reading.
type election struct {
	*Store
	lease   *jetstream.Lease // nil until the span stream has been found
	monitor *progressMonitor

	reader     *spanReader // nil on a standby
	stopReader func()

	held        bool // the last claim succeeded
	unsupported bool // leases do not work with this server or user
	warned      bool // the current run of failed claims has been logged
}

// Run takes part in the election of the active reader until the context ends. The active reader
// follows the span stream and publishes the events of complete turns. Run requires Config.Conn.
func (s *Store) Run(ctx context.Context) {
	e := &election{Store: s}
	defer e.resign(context.WithoutCancel(ctx))
	for e.awaitStream(ctx); ctx.Err() == nil; sleep(ctx, claimInterval) {
		e.step(ctx)
	}
}

// awaitStream returns when the span stream is available or the context ends. It logs at debug
// level, because the stream is needed only if a service has opted in to chats.
func (e *election) awaitStream(ctx context.Context) {
	for ctx.Err() == nil {
		subject, err := e.findStream(ctx)
		if err == nil {
			err = e.prepare(subject)
		}
		if err == nil {
			return
		}
		e.host.Log.Debug("the span stream is not available", "stream", e.stream.Name, "err", err)
		var retry <-chan time.Time
		switch {
		case errors.Is(err, errForeignStream), errors.Is(err, nats.ErrPermissionViolation):
			// Wait for spans instead of polling, which would fill the NATS server's log.
		case errors.Is(err, stream.ErrNoStream):
			retry = time.After(idleCheck) // another receiver may create it
		default:
			retry = time.After(retryDelay)
		}
		select {
		case <-e.appended:
		case <-retry:
		case <-ctx.Done():
		}
	}
}

// prepare creates the lease and the monitor for a span stream with the given subject prefix.
func (e *election) prepare(subject string) (err error) {
	if e.monitor, err = newProgressMonitor(e.Store, subject); err != nil {
		return err
	}
	e.lease, err = jetstream.NewLease(e.Conn, jetstream.LeaseOptions{
		API: e.API, Stream: e.stream.Name, Name: leaseName, Subject: subject + ".lease", TTL: leaseTTL,
	})
	return err
}

// step starts or stops the reader according to the lease, and then measures the lag.
func (e *election) step(ctx context.Context) {
	if !e.Conn.IsConnected() {
		return
	}
	switch {
	case e.unsupported:
	case e.reader != nil && e.reader.failingFor() > leaseTTL:
		// The cause may be specific to this receiver, so let another receiver try. Keep trying here
		// as well, because there may be no other.
		e.release(ctx)
	default:
		e.claim(ctx)
	}
	if err := e.monitor.measure(ctx); errors.Is(err, stream.ErrNoStream) {
		// A new span stream may have another subject prefix.
		e.awaitStream(ctx)
		if ctx.Err() == nil && !e.unsupported {
			e.claim(ctx)
		}
	} else if err != nil {
		e.host.Log.Debug("failed to measure the lag of the span stream", "stream", e.stream.Name, "err", err)
	}
}

func (e *election) claim(ctx context.Context) {
	err := e.lease.Claim(ctx)
	e.held = err == nil
	e.unsupported = errors.Is(err, jetstream.ErrLeaseUnsupported)
	switch {
	case err == nil:
		e.warned = false
	case errors.Is(err, jetstream.ErrLeaseHeld):
		e.warned = false
		if e.reader != nil {
			e.host.Log.Info("stopped reading the span stream, because another receiver has taken over", "stream", e.stream.Name)
			e.stopReading()
		}
		return
	case ctx.Err() != nil, errors.Is(err, api.ErrStreamNotFound), !e.Conn.IsConnected():
		return
	case e.unsupported:
		e.host.Log.Warn("failed to elect one reader of the span stream; this receiver reads it until it restarts, even if another "+
			"receiver reads it too", "stream", e.stream.Name, "err", err)
	case !e.warned:
		e.warned = true
		e.host.Log.Warn("failed to elect one reader of the span stream; this receiver reads it and retries the election",
			"stream", e.stream.Name, "err", err)
	}
	if e.reader == nil {
		e.host.Log.Info("started reading the span stream", "stream", e.stream.Name)
		e.startReading(ctx)
	}
}

func (e *election) startReading(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	reader := newSpanReader(e.Store)
	var running sync.WaitGroup
	running.Go(func() { reader.run(ctx) })
	e.reader = reader
	e.stopReader = func() {
		cancel()
		running.Wait()
	}
	e.active.Store(true)
}

// stopReading stops the reader and frees its memory.
func (e *election) stopReading() {
	e.stopReader()
	e.reader = nil
	e.stopReader = nil
	e.active.Store(false)
}

func (e *election) release(ctx context.Context) {
	if !e.held || !e.Conn.IsConnected() {
		return
	}
	e.held = false
	if err := e.lease.Release(ctx); err != nil {
		e.host.Log.Debug("failed to release the lease of the span stream; it will expire", "stream", e.stream.Name, "err", err)
	}
}

// resign waits for the reader's last progress mark, and then lets another receiver take over.
func (e *election) resign(ctx context.Context) {
	if e.reader != nil {
		e.stopReading()
	}
	e.release(ctx)
}
