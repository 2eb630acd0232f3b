package jetstream

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// Peek implements stream.Source. It asks the stream's leader for the next message after the
// position. A server that is cut off from its cluster could answer with stale data, so Peek checks
// before and after the request that the leader is unchanged and has a quorum.
func (s *Source) Peek(ctx context.Context, at stream.Position) (*stream.Message, stream.Info, error) {
	m, info, err := s.peek(ctx, at)
	return m, info, s.outage.record(s.explain(err), s.timing.outage)
}

func (s *Source) peek(ctx context.Context, at stream.Position) (*stream.Message, stream.Info, error) {
	before, err := s.info(ctx)
	switch {
	case err != nil:
		return nil, stream.Info{}, err
	case !at.Created.IsZero() && !before.Created.Equal(at.Created):
		return nil, stream.Info{}, mismatchCreated(at.Created, before.Created)
	}
	verified := s.chooseFilter(before, at)
	subjects := verified.consumerFilter
	if len(subjects) == 0 {
		subjects = []string{">"}
	}
	var first *stream.Message
	for _, subject := range subjects {
		req, err := json.Marshal(struct {
			Seq  uint64 `json:"seq"`
			Next string `json:"next_by_subj"`
		}{at.Seq + 1, subject})
		if err != nil {
			return nil, stream.Info{}, err
		}
		m, err := s.getFromLeader(ctx, req)
		switch {
		case errors.Is(err, jetstream.ErrMsgNotFound):
		case err != nil:
			return nil, stream.Info{}, fmt.Errorf("failed to read the message after sequence %d in stream %s: %w", at.Seq, s.opts.Stream, err)
		case first == nil || m.Seq < first.Seq:
			first = m
		}
	}
	after, err := s.info(ctx)
	switch {
	case err != nil:
		return nil, stream.Info{}, err
	case !after.Created.Equal(before.Created):
		return nil, stream.Info{}, mismatchCreated(before.Created, after.Created)
	case leader(after) != leader(before):
		return nil, stream.Info{}, fmt.Errorf("%w: the leader changed from %s to %s during the request",
			ErrNoLeader, leader(before), leader(after))
	}
	return first, s.describe(verified), nil
}

func leader(info *jetstream.StreamInfo) string {
	if info.Cluster == nil { // not clustered
		return ""
	}
	return info.Cluster.Leader
}

// LastOn returns the last message on a subject, or nil if there is none.
func (s *Source) LastOn(ctx context.Context, subject string) (*stream.Message, error) {
	request, err := json.Marshal(map[string]string{"last_by_subj": subject})
	if err != nil {
		return nil, err
	}
	m, err := s.getFromLeader(ctx, request)
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return nil, nil
	}
	return m, err
}

// getFromLeader requests a message from the stream's leader with the STREAM.MSG.GET API. If the
// NATS user may not use that API, the request times out.
func (s *Source) getFromLeader(ctx context.Context, request []byte) (*stream.Message, error) {
	ctx, cancel := context.WithTimeout(ctx, s.timing.request)
	defer cancel()
	subject := s.opts.API.subject("STREAM.MSG.GET." + s.opts.Stream)
	m, err := s.nc.RequestWithContext(ctx, subject, request)
	if errors.Is(err, context.DeadlineExceeded) {
		return nil, fmt.Errorf("%w; check that the NATS user is allowed to publish to %s", err, subject)
	}
	if err != nil {
		return nil, err
	}
	var response struct {
		Error   *jetstream.APIError `json:"error"`
		Message *struct {
			Seq  uint64    `json:"seq"`
			Time time.Time `json:"time"`
			Data []byte    `json:"data"`
		} `json:"message"`
	}
	if err := json.Unmarshal(m.Data, &response); err != nil {
		return nil, err
	}
	switch {
	case response.Error != nil: // errors.Is compares the error code, so callers can detect jetstream.ErrMsgNotFound
		return nil, response.Error
	case response.Message == nil:
		return nil, jetstream.ErrInvalidJetStreamResponse
	}
	return &stream.Message{Seq: response.Message.Seq, Time: response.Message.Time.UnixNano(), Data: response.Message.Data}, nil
}
