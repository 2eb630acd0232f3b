package jetstream

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// Publisher publishes messages to a stream asynchronously. It is not safe for concurrent use.
type Publisher struct {
	Header nats.Header // is sent with every message; may be nil
	Stream string      // the stream that must store the messages; empty allows any stream

	js          jetstream.JetStream
	failed      chan error
	connectWait time.Duration
}

const maxUnacknowledged = 4096

// NewPublisher returns a Publisher that uses nc. The caller remains responsible for closing nc.
func NewPublisher(nc *nats.Conn) (*Publisher, error) {
	p := &Publisher{failed: make(chan error, 1), connectWait: requestTimeout}
	js, err := jetstream.New(nc,
		jetstream.WithDefaultTimeout(requestTimeout),
		jetstream.WithPublishAsyncMaxPending(maxUnacknowledged),
		jetstream.WithPublishAsyncErrHandler(func(_ jetstream.JetStream, _ *nats.Msg, err error) {
			select {
			case p.failed <- err:
			default:
			}
		}))
	p.js = js
	return p, err
}

// Publish sends a message without waiting for the acknowledgement, so the returned error may belong
// to an earlier message. The server uses the id argument to drop duplicates within its duplicate
// window. Callers derive it from the event's CloudEvents source and id attributes.
//
// If the client is still connecting or reconnecting, Publish waits for up to 5 s.
func (p *Publisher) Publish(ctx context.Context, subject, id string, data []byte) error {
	select {
	case err := <-p.failed:
		return p.explain(err)
	default:
	}
	nc := p.js.Conn()
	if !nc.IsConnected() && !nc.IsClosed() {
		if err := waitConnected(ctx, nc, p.connectWait, nil); err != nil {
			return err
		}
	}
	opts := []jetstream.PublishOpt{jetstream.WithMsgID(id), jetstream.WithStallWait(time.Minute)}
	if p.Stream != "" {
		opts = append(opts, jetstream.WithExpectStream(p.Stream))
	}
	_, err := p.js.PublishMsgAsync(&nats.Msg{Subject: subject, Header: maps.Clone(p.Header), Data: data}, opts...)
	switch {
	case err == nil:
		return nil
	case !nc.IsConnected(): // the client's own error would misleadingly blame unsupported headers or a full buffer
		return notConnectedError(nc, nil)
	}
	return fmt.Errorf("send to NATS: %w", err)
}

// explain adds a remedy to the error for a message that the server did not store.
func (p *Publisher) explain(err error) error {
	var apiErr *jetstream.APIError
	switch {
	case errors.Is(err, nats.ErrNoResponders), errors.Is(err, jetstream.ErrNoStreamResponse):
		return fmt.Errorf("no stream is configured for the event's NATS subject; create a stream for bot.events.>, "+
			"or correct --nats.subjects: %w", err)
	case errors.As(err, &apiErr) && apiErr.ErrorCode == codeOtherStream:
		return fmt.Errorf("the event's subject belongs to a stream other than %s; correct --nats.stream or --nats.subjects: %w", p.Stream, err)
	}
	return fmt.Errorf("NATS did not acknowledge the event: %w", err)
}

// Flush waits until the server has stored everything that was published.
func (p *Publisher) Flush(ctx context.Context) error {
	select {
	case <-p.js.PublishAsyncComplete():
	case <-ctx.Done():
		return ctx.Err()
	}
	select {
	case err := <-p.failed:
		return p.explain(err)
	default:
		return nil
	}
}
