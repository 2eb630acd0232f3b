package jetstream

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

var _ stream.Seeker = (*Source)(nil)

// Extent describes the stream without reading its messages.
func (s *Source) Extent(ctx context.Context) (stream.Extent, error) {
	if err := waitConnected(ctx, s.nc, s.timing.request, s.opts.Failed); err != nil {
		return stream.Extent{}, err
	}
	verified, err := s.verify(ctx, stream.Position{})
	if err != nil {
		return stream.Extent{}, s.explain(err)
	}
	state := &verified.State
	e := stream.Extent{From: state.FirstTime, To: state.LastTime, First: state.FirstSeq, Last: state.LastSeq, Messages: state.Msgs}
	e.Created = verified.Created
	e.Now = cmp.Or(verified.TimeStamp, time.Now())
	if len(verified.consumerFilter) > 0 {
		info, err := s.probe(ctx, verified, jetstream.ConsumerConfig{FilterSubjects: verified.consumerFilter})
		if err != nil {
			return e, fmt.Errorf("failed to count the messages in stream %s: %w", s.opts.Stream, err)
		}
		e.Messages = info.NumPending
	}
	return e, nil
}

// SeqBefore implements stream.Seeker.
func (s *Source) SeqBefore(ctx context.Context, t time.Time) (uint64, error) {
	if err := waitConnected(ctx, s.nc, s.timing.request, s.opts.Failed); err != nil {
		return 0, err
	}
	verified, err := s.verify(ctx, stream.Position{})
	switch {
	case err != nil:
		return 0, s.explain(err)
	case !t.After(verified.State.FirstTime):
		return max(verified.State.FirstSeq, 1) - 1, nil
	case t.After(verified.State.LastTime):
		return verified.State.LastSeq, nil
	}
	// A subject filter makes the server scan the stream to count the pending messages. Only a list sets it, because there the daemon
	// seeks too, and its NATS user may be limited to that subject. With several subjects, NATS can skip too far.
	cfg := jetstream.ConsumerConfig{DeliverPolicy: jetstream.DeliverByStartTimePolicy, OptStartTime: &t}
	if s.opts.isListed && len(verified.consumerFilter) == 1 {
		cfg.FilterSubjects = verified.consumerFilter
	}
	info, err := s.probe(ctx, verified, cfg)
	if err != nil {
		return 0, fmt.Errorf("failed to find the messages of %s in stream %s: %w", t.UTC().Format(time.RFC3339), s.opts.Stream, err)
	}
	return info.Delivered.Stream, nil
}

// probe creates a consumer only to learn where it starts and how many messages it would deliver.
// Unlike a direct get by time, this works with every server version and stream configuration.
func (s *Source) probe(ctx context.Context, verified *verifiedStream, cfg jetstream.ConsumerConfig) (*jetstream.ConsumerInfo, error) {
	cfg = s.completeConsumerConfig(cfg, consumerPrefix+rand.Text()[:10], verified)
	ctx, cancel := context.WithTimeout(ctx, s.timing.request)
	defer cancel()
	c, err := s.js.CreateConsumer(ctx, s.opts.Stream, cfg)
	if err != nil {
		s.opts.API.deleteConsumerAsync(s.nc, s.opts.Stream, cfg.Name) // The server may still create it.
		return nil, s.explain(err)
	}
	ctx, cancel = context.WithTimeout(ctx, s.timing.cleanup)
	defer cancel()
	_ = s.js.DeleteConsumer(ctx, s.opts.Stream, cfg.Name) // If this fails, the consumer expires through inactivity.
	return c.CachedInfo(), nil
}
