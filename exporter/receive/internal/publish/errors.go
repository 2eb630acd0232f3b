package publish

import (
	"context"
	"errors"
	"fmt"

	"github.com/nats-io/nats.go"
	api "github.com/nats-io/nats.go/jetstream"
)

// partialError is an error from Publish that also records how many leading messages need not be
// sent again.
type partialError struct {
	error
	n int
}

func (e partialError) Unwrap() error { return e.error }

// SettledBefore returns how many messages JetStream had stored or permanently rejected before
// Publish failed with err.
func SettledBefore(err error) int {
	var partial partialError
	errors.As(err, &partial)
	return partial.n
}

// errCodeTooLarge is JetStream's error for a message that is larger than its stream allows.
const errCodeTooLarge api.ErrorCode = 10054

// errCodeNoStorage is JetStream's error for a message that exceeds the storage limit of the server.
const errCodeNoStorage api.ErrorCode = 10023

// TooLargeText tells a sender why Publish returned a message as oversized, and how to fix it.
const TooLargeText = "event is too large for JetStream; increase the stream's max_msg_size or the NATS server's max_payload"

// isTooLarge reports whether a message exceeds the size limit of the server or the stream. Retrying
// such a message is pointless.
func isTooLarge(err error) bool {
	if errors.Is(err, nats.ErrMaxPayload) {
		return true
	}
	var reply *api.APIError
	return errors.As(err, &reply) && reply.ErrorCode == errCodeTooLarge
}

// isDisconnected reports whether an error comes from a broken connection, and so says nothing about JetStream.
func isDisconnected(err error) bool {
	return errors.Is(err, nats.ErrDisconnected) || errors.Is(err, nats.ErrReconnectBufExceeded) || errors.Is(err, nats.ErrHeadersNotSupported)
}

// ErrNoStream is wrapped by the error of Publish if no stream responded to a message.
var ErrNoStream = errors.New("no stream")

// explain rewrites an error of the NATS client so that it tells the operator what to check.
func (p *Publisher) explain(err error) error {
	switch {
	// Without a connection, the NATS client returns misleading errors, such as "buffer full" or
	// "headers not supported".
	case !p.nc.IsConnected():
		return errors.New("not connected to NATS")
	case errors.Is(err, nats.ErrNoResponders), errors.Is(err, api.ErrNoStreamResponse):
		if p.nc.ConnectedClusterName() != "" { // in a cluster, a leaderless stream looks like a missing stream
			return fmt.Errorf("%w responded on %s.>: either the NATS cluster is electing a stream leader, which takes a few "+
				"seconds, or no stream has this subject (create a stream for bot.events.>, or correct --nats.subjects)", ErrNoStream, p.subject)
		}
		return fmt.Errorf("%w has the subject %s.> (create a stream for bot.events.>, or correct --nats.subjects)", ErrNoStream, p.subject)
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("JetStream has not acknowledged any message for %s (check whether its disk is full or slow)", AckTimeout)
	case errors.Is(err, &api.APIError{ErrorCode: errCodeNoStorage}):
		return fmt.Errorf("the NATS server is out of storage (give it more space or limit the stream's size): %w", err)
	}
	return fmt.Errorf("JetStream: %w", err)
}
