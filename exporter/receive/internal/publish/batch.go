package publish

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"strconv"

	"github.com/nats-io/nats.go"
	api "github.com/nats-io/nats.go/jetstream"
)

var (
	errDuplicate      = &api.APIError{ErrorCode: 10201} // errors.Is compares only the error code
	errTooFew         = errors.New("too few messages for an atomic batch")
	errNoBatch        = errors.New("NATS server does not support atomic batches")
	errOutcomeUnknown = errors.New("no acknowledgement from the NATS server")
)

// tryBatch sends the messages as an atomic batch if the rule allows it, and waits for the
// acknowledgement. After errOutcomeUnknown or errNoBatch, some messages may have been stored. After
// any other error, none were stored.
func (q *queue) tryBatch(messages []*nats.Msg) error {
	if len(messages) < q.rule.minMessages() {
		return errTooFew
	}
	nc := q.publisher.nc
	lost := nc.StatusChanged(nats.RECONNECTING, nats.CLOSED)
	defer nc.RemoveStatusListener(lost)
	if !nc.IsConnected() {
		return nats.ErrDisconnected
	}
	ctx, cancel := context.WithTimeout(context.Background(), AckTimeout)
	defer cancel()
	go func() {
		if _, ok := <-lost; ok {
			cancel()
		}
	}()
	err := q.rule.check(ctx, len(messages))
	if err == nil {
		err = q.sendBatch(ctx, messages)
	}
	switch {
	case err == nil, errors.Is(err, errTooFew), errors.Is(err, errNoTargets):
	case errors.Is(err, errDuplicate), errors.Is(err, errOutcomeUnknown), errors.Is(err, context.Canceled): // the next batch may work
	default:
		q.rule.set(never)
	}
	return err
}

func (q *queue) sendBatch(ctx context.Context, messages []*nats.Msg) error {
	nc := q.publisher.nc
	id := strconv.FormatUint(uint64(rand.Uint32()), 36) //nolint:gosec // a batch ID is not a secret
	name := []string{id}
	sequence := []string{""}
	next := &nats.Msg{Header: nats.Header{}} // a copy of each message in turn, because the fallback may resend the original
	for i, m := range messages {
		clear(next.Header)
		maps.Copy(next.Header, m.Header)
		next.Subject = m.Subject
		next.Data = m.Data
		sequence[0] = strconv.Itoa(i + 1)
		next.Header["Nats-Batch-Id"] = name
		next.Header["Nats-Batch-Sequence"] = sequence
		if i == len(messages)-1 {
			break
		}
		if err := nc.PublishMsg(next); err != nil {
			return err
		}
	}
	next.Header.Set("Nats-Batch-Commit", "1")
	reply, err := nc.RequestMsgWithContext(ctx, next)
	switch {
	case errors.Is(err, context.Canceled):
		return fmt.Errorf("%w: %w", errOutcomeUnknown, nats.ErrDisconnected)
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("%w: %w", errOutcomeUnknown, err)
	case err != nil:
		return err
	}
	ack, err := decodeAck(reply)
	switch {
	case err != nil:
		return err
	case ack.Batch != id:
		return errNoBatch
	}
	q.rule.addStream(ack.Stream)
	return nil
}
