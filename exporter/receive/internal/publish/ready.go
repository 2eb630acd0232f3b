package publish

import (
	"context"
	"errors"
	"time"

	"github.com/nats-io/nats.go"
	api "github.com/nats-io/nats.go/jetstream"
)

// errCodeWrongStream is JetStream's error for a message whose expected stream is not the stream
// that received it.
const errCodeWrongStream api.ErrorCode = 10060

// maxResendDelay is the time after an event's failure within which [Publisher.Ready] may resend
// that event to test the stream. A later resend could be counted twice, because the sender may have
// stored the event through another receiver and deduplication lasts only a limited time.
const maxResendDelay = time.Minute

// Ready returns nil if JetStream would store an event now.
//
// It publishes a probe that expects a stream with an invalid name, which needs no extra permission.
// A running stream rejects the probe with a known error, but it does so even when it is full. Ready
// therefore also resends the most recent event if that event failed. Its sender was told to retry
// too, and deduplication ensures that it is counted once.
func (p *Publisher) Ready(ctx context.Context) error {
	_, err := p.js.PublishMsg(ctx, nats.NewMsg(p.subject+"._._._"), api.WithExpectStream("."), api.WithRetryAttempts(0))
	var reply *api.APIError
	if !errors.As(err, &reply) || reply.ErrorCode != errCodeWrongStream {
		return p.explain(err)
	}
	p.mu.Lock()
	m := p.lastFailed
	stale := time.Since(p.lastFailedAt) > maxResendDelay
	p.mu.Unlock()
	if m == nil || stale {
		return nil
	}
	retry := nats.NewMsg(m.Subject)
	retry.Header = m.Header
	retry.Data = m.Data
	_, err = p.js.PublishMsg(ctx, retry, api.WithRetryAttempts(0))
	p.mu.Lock()
	defer p.mu.Unlock()
	if err != nil && !isTooLarge(err) {
		p.lastFailedAt = time.Now()
		return p.explain(err)
	}
	if p.lastFailed == m {
		p.lastFailed = nil
	}
	return nil
}

// recordForReady remembers an event that JetStream failed to store, so that Ready can resend it. The
// caller must hold p.mu.
func (p *Publisher) recordForReady(m *nats.Msg, err error) {
	if p.queueOf(m) != &p.events { // a missing span stream must not affect readiness for events
		return
	}
	p.lastFailed = nil
	if err != nil && !isTooLarge(err) && !isDisconnected(err) {
		p.lastFailed = m
		p.lastFailedAt = time.Now()
	}
}
