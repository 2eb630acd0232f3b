package publish

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	api "github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
)

const (
	// AckTimeout is how long no message may be acknowledged. It is less than senders wait.
	AckTimeout = 5 * time.Second
	// maxUnderWay is how many messages of all requests wait for their acks. A server may have to bring each to disk before the
	// next: an event waits for these, and for one of each request that came before it.
	maxUnderWay = 256 - MaxCallers
	// MaxCallers is the number of requests that the receiver may process concurrently.
	MaxCallers = 80
)

// Publisher publishes events.
type Publisher struct {
	js      api.JetStream
	subject string
	turns   chan struct{} // one in it for each message under way; those who wait get theirs in turn

	mu       sync.Mutex
	underWay int
	silence  *time.Timer // gives up all messages under way
	refused  *nats.Msg   // the last event, unless JetStream has stored it, or never will
	gathering

	refusedAt time.Time // when JetStream last refused that event
	targets   targetStreams

	ids     ids
	letters letters
}

// New returns a Publisher.
func New(nc *nats.Conn, subject string, streamAPI jetstream.API, log *slog.Logger) (*Publisher, error) {
	s := &Publisher{subject: cmp.Or(subject, defaultSubject), turns: make(chan struct{}, maxUnderWay)}
	s.targets = targetStreams{nc: nc, api: streamAPI, log: log, streams: map[string]*targetStream{}}
	js, err := api.New(nc, api.WithDefaultTimeout(AckTimeout),
		api.WithPublishAsyncAckHandler(func(_ api.JetStream, m *nats.Msg, ack *api.PubAck) {
			s.targets.add(ack.Stream, s.kindOf(m))
			if ack.Duplicate {
				if kind, lost := s.ids.dropped(m); lost {
					s.letters.add(event.Reject{Reason: event.InvalidValue, Kind: kind, Field: "id"}, 1)
				}
			}
			s.ended(m, nil)
		}),
		api.WithPublishAsyncErrHandler(func(_ api.JetStream, m *nats.Msg, err error) { s.ended(m, err) }))
	if err != nil {
		return nil, err
	}
	s.js = js
	s.silence = time.AfterFunc(AckTimeout, js.CleanupPublisher)
	s.silence.Stop()
	return s, nil
}

// Subject returns the prefix of all event subjects.
func (s *Publisher) Subject() string { return s.subject }

// Idle reports whether no message is waiting for its acknowledgement or holds a slot.
func (s *Publisher) Idle() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.turns)+s.underWay == 0
}

// begins waits for the turn of a message.
func (s *Publisher) begins(ctx context.Context) error {
	select {
	case s.turns <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.underWay++; s.underWay == 1 {
		s.silence.Reset(AckTimeout)
	}
	return nil
}

// ended gives the turn to the next message.
func (s *Publisher) ended(m *nats.Msg, err error) {
	refused := err != nil && !final(err) && !disconnected(err)
	s.mu.Lock()
	if s.kindOf(m) == eventMessages { // spans have a stream of their own, which need not be there for events
		if s.refused = nil; refused {
			s.refused, s.refusedAt = m, time.Now()
		}
	}
	if s.underWay = max(s.underWay-1, 0); s.underWay == 0 {
		s.silence.Stop()
	} else {
		s.silence.Reset(AckTimeout)
	}
	s.mu.Unlock()
	select {
	case <-s.turns:
	default: // the client may report a message twice while the connection breaks
	}
}

// kindOf tells events from spans by their subject.
func (s *Publisher) kindOf(m *nats.Msg) messageKinds {
	if rest, ok := strings.CutPrefix(m.Subject, s.subject); ok && strings.HasPrefix(rest, ".") {
		return eventMessages
	}
	return spanMessages
}

// defaultSubject is that of event.Subject.
const defaultSubject = "bot.events"

// Message returns what to publish for an event that stands in a payload. Of the header only the attributes go on: others
// would be orders to JetStream.
func (s *Publisher) Message(e *event.Event, header map[string][]string, payload []byte) *nats.Msg {
	// The same for all events of a person, and the same as that of the bridges in deploy/bridges.
	person := sha256.Sum256([]byte(cmp.Or(e.User, e.Chat, e.ID)))
	m := nats.NewMsg(s.subject + strings.TrimPrefix(e.Subject(hex.EncodeToString(person[:8])), defaultSubject))
	m.Data = payload
	for name, values := range header {
		m.Header[name] = values
	}
	m.Header.Set(nats.MsgIdHdr, e.MessageID())
	return m
}

// each does what put does, with one message at a time for the server, though many are under way.
func (s *Publisher) each(ctx context.Context, messages iter.Seq[*nats.Msg]) (never []*nats.Msg, err error) {
	var acks []api.PubAckFuture // to come
	answered := 0
	defer func() { err = failedAfter(answered, err) }()
	wait := func() error {
		select {
		case <-acks[0].Ok():
		case err := <-acks[0].Err():
			if !final(err) {
				return s.explained(err)
			}
			never = append(never, acks[0].Msg())
		case <-ctx.Done():
			return ctx.Err()
		}
		acks, answered = acks[1:], answered+1
		return nil
	}
	for m := range messages {
		if len(acks) == maxUnderWay {
			if err := wait(); err != nil {
				return never, err
			}
		}
		if err := s.begins(ctx); err != nil {
			return never, err
		}
		ack, err := s.js.PublishMsgAsync(m)
		switch {
		case err == nil:
			acks = append(acks, ack)
			continue
		case final(err):
			never = append(never, m)
		}
		if s.ended(m, err); !final(err) {
			return never, s.explained(err)
		}
	}
	for len(acks) > 0 {
		if err := wait(); err != nil {
			return never, err
		}
	}
	return never, nil
}

// partialError is a failure to store messages, of which the first n need not be sent again.
type partialError struct {
	error
	n int
}

func (e partialError) Unwrap() error { return e.error }

// failedAfter adds to an error that n more messages were settled before it. It returns nil for a nil error.
func failedAfter(n int, err error) error {
	if err == nil {
		return nil
	}
	return partialError{err, n + SettledBefore(err)}
}

// SettledBefore returns how many messages JetStream had stored, or refused for good, before put failed with err.
func SettledBefore(err error) int {
	var partial partialError
	errors.As(err, &partial)
	return partial.n
}

// tooLarge is JetStream's error for a message that is larger than its stream allows.
const tooLarge api.ErrorCode = 10054

const TooLargeText = "JetStream takes no event of this size; raise max_msg_size of the stream, or max_payload of the server"

// final reports whether an error remains however often a message is sent.
func final(err error) bool {
	var answer *api.APIError
	return errors.Is(err, nats.ErrMaxPayload) || errors.As(err, &answer) && answer.ErrorCode == tooLarge
}

// disconnected reports whether an error comes from a broken connection, and so says nothing about JetStream.
func disconnected(err error) bool {
	return errors.Is(err, nats.ErrDisconnected) || errors.Is(err, nats.ErrReconnectBufExceeded) || errors.Is(err, nats.ErrHeadersNotSupported)
}

func (s *Publisher) explained(err error) error {
	switch {
	case !s.js.Conn().IsConnected(): // the client itself says that a buffer is full, or that headers are not supported
		return errors.New("NATS is away")
	case errors.Is(err, nats.ErrNoResponders), errors.Is(err, api.ErrNoStreamResponse):
		if s.js.Conn().ConnectedClusterName() != "" { // only the leader of a stream takes messages, so both are the same to a client
			return fmt.Errorf("the stream has no leader, which its cluster elects within seconds; or no stream takes %s.>: create one, or set "+
				"--nats.subjects", s.subject)
		}
		return fmt.Errorf("no stream takes %s.>: create one, or set --nats.subjects", s.subject)
	case errors.Is(err, api.ErrJetStreamPublisherClosed), errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("JetStream has stored nothing for %s; is its disk full, or very slow?", AckTimeout)
	}
	return fmt.Errorf("JetStream: %w", err)
}

// otherStream is JetStream's error for a message that another stream than its own should store.
const otherStream api.ErrorCode = 10060

// maxResendDelay is how long after its last refusal ready may send an event again. By then, its sender may have had it stored by another
// receiver, and a copy is only deduplicated for a limited time.
const maxResendDelay = time.Minute

// Ready returns an error unless JetStream would store an event now. It asks with a message for a stream of an impossible
// name, which needs no further permission: a stream that is up refuses it, also where it is full. So it also sends again what
// was refused last. Whoever sent that was told to do so, too, and it counts once.
func (s *Publisher) Ready(ctx context.Context) error {
	_, err := s.js.PublishMsg(ctx, nats.NewMsg(s.subject+"._._._"), api.WithExpectStream("."), api.WithRetryAttempts(0))
	var answer *api.APIError
	if !errors.As(err, &answer) || answer.ErrorCode != otherStream {
		return s.explained(err)
	}
	s.mu.Lock()
	m, stale := s.refused, time.Since(s.refusedAt) > maxResendDelay
	s.mu.Unlock()
	if m == nil || stale {
		return nil
	}
	again := nats.NewMsg(m.Subject)
	again.Header, again.Data = m.Header, m.Data
	_, err = s.js.PublishMsg(ctx, again, api.WithRetryAttempts(0))
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil && !final(err) {
		s.refusedAt = time.Now()
		return s.explained(err)
	}
	if s.refused == m {
		s.refused = nil
	}
	return nil
}
