package jetstream

import (
	"context"
	"crypto/rand"
	"errors"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

const consumerPrefix = "bot-exporter-"

// createConsumer creates a JetStream consumer that starts right after the last applied message, and
// subscribes to its messages.
func (s *Source) createConsumer(ctx context.Context, verified *verifiedStream, at stream.Position) (*puller, error) {
	// The name is random because a fixed name would collide with a consumer left behind by a killed
	// process. The server would then reject the new start sequence, or split the messages between
	// two processes.
	name := consumerPrefix + rand.Text()[:10] // kept short (50 random bits), because every delivered message carries the name
	s.replaceLeftover(name)
	cfg := s.completeConsumerConfig(jetstream.ConsumerConfig{
		DeliverPolicy: jetstream.DeliverByStartSequencePolicy, OptStartSeq: at.Seq + 1, FilterSubjects: verified.consumerFilter,
	}, name, verified)
	p := &puller{
		nc: s.nc, timing: s.timing, stream: s.opts.Stream, consumer: name, api: s.opts.API, filter: verified.filter, isListed: s.opts.isListed,
		inbox:   s.nc.NewInbox(),
		ch:      make(chan *nats.Msg, channelSize),
		lastSeq: at.Seq,
		idle:    time.NewTimer(time.Hour),
	}
	if len(verified.consumerFilter) > 0 {
		p.filter = nil // the server applies the filter
	}
	var err error
	if p.sub, err = s.nc.ChanSubscribe(p.inbox+".*", p.ch); err != nil {
		return nil, err
	}
	p.disconnected = s.nc.StatusChanged(nats.DISCONNECTED, nats.RECONNECTING, nats.CLOSED)
	// Requests can get lost while a cluster changes its leader, and a long timeout would only delay
	// the retry. So the first attempt has a short timeout, and the next attempt gets the full
	// timeout in case the cluster is just slow.
	timeout := s.timing.request
	if !s.createTimedOut {
		timeout /= 3
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	c, err := s.js.CreateConsumer(ctx, s.opts.Stream, cfg)
	s.createTimedOut = errors.Is(err, context.DeadlineExceeded)
	if err != nil {
		p.abandon()
		return nil, err
	}
	p.pending = c.CachedInfo().NumPending
	p.batchSize = batchLimit(c, pullBatch)
	s.opts.StaleConsumer = ""
	return p, nil
}

// completeConsumerConfig adds the settings that all consumers share to a start position and a filter.
func (s *Source) completeConsumerConfig(cfg jetstream.ConsumerConfig, name string, verified *verifiedStream) jetstream.ConsumerConfig {
	cfg.Name = name
	cfg.Description = "reads the stream for the bot exporter"
	cfg.AckPolicy = jetstream.AckNonePolicy
	cfg.MemoryStorage = true
	cfg.Replicas = 1
	cfg.InactiveThreshold = s.timing.inactive
	if limit := verified.Config.ConsumerLimits.InactiveThreshold; limit > 0 {
		cfg.InactiveThreshold = min(cfg.InactiveThreshold, limit)
	}
	if len(cfg.FilterSubjects) == 1 {
		cfg.FilterSubject = cfg.FilterSubjects[0]
		cfg.FilterSubjects = nil
	}
	return cfg
}

// batchLimit returns how many messages to request at once, at most n. A server that sets
// max_request_batch applies that limit to every consumer and rejects larger requests.
func batchLimit(c jetstream.Consumer, n int) int {
	if limit := c.CachedInfo().Config.MaxRequestBatch; limit > 0 {
		return min(n, limit)
	}
	return n
}

// replaceLeftover cleans up before a new consumer is created. It asks the server to delete the
// previous consumer, which would count against the consumer limits of the stream and the account.
// It does not wait for the deletion, so the creation may fail and need a retry. It then passes the
// new consumer's name to the Options.OnCreateConsumer callback.
func (s *Source) replaceLeftover(name string) {
	if s.opts.StaleConsumer != "" {
		s.opts.API.deleteConsumerAsync(s.nc, s.opts.Stream, s.opts.StaleConsumer)
	}
	if s.opts.OnCreateConsumer != nil {
		s.opts.OnCreateConsumer(name)
	}
}

// delivery is the metadata in the reply subject of a delivered message.
type delivery struct {
	streamSeq   uint64
	consumerSeq uint64
	time        int64  // when the message was stored, in Unix nanoseconds
	pending     uint64 // messages that the consumer has yet to deliver
}

// The reply subject of a delivered message has one of two formats:
//
//	$JS.ACK.<stream>.<consumer>.<delivered>.<stream seq>.<consumer seq>.<time>.<pending>
//	$JS.ACK.<domain>.<account>.<stream>.<consumer>.<delivered>.<stream seq>.<consumer seq>.<time>.<pending>[.<more>]
const (
	ackPrefix = "$JS.ACK."
	tokensV1  = 9
	tokensV2  = 11 // minimum number of tokens in the second format
)

// deliveryPrefix returns the start of a message's reply subject, up to and including the consumer
// name, such as "$JS.ACK.EVENTS.c1.". This prefix is the same for all messages of a consumer. The
// result is "" if the subject has an unknown format.
func deliveryPrefix(reply string) string {
	if !strings.HasPrefix(reply, ackPrefix) {
		return ""
	}
	n := strings.Count(reply, ".") + 1
	skip := 4
	switch {
	case n >= tokensV2:
		skip = 6
	case n != tokensV1:
		return ""
	}
	end := 0
	for range skip {
		end += strings.IndexByte(reply[end:], '.') + 1
	}
	return reply[:end]
}

// parseDelivery extracts the sequence numbers, timestamp and pending count from the end of a reply
// subject, such as "1.22.3.1795354223411000001.5". It runs for every message, so it avoids
// allocations.
func parseDelivery(numbers string) (d delivery, ok bool) {
	const maxDigits = 19 // any number of this length fits in a uint64
	var v [5]uint64
	at := 0
	for i := range v {
		start := at
		for at < len(numbers) && numbers[at] != '.' {
			c := numbers[at] - '0'
			if c > 9 || at-start >= maxDigits {
				return d, false
			}
			v[i] = v[i]*10 + uint64(c)
			at++
		}
		endsEarly := i < len(v)-1 && at == len(numbers)
		if at == start || endsEarly {
			return d, false
		}
		at++ // skip the dot
	}
	return delivery{streamSeq: v[1], consumerSeq: v[2], time: int64(v[3]), pending: v[4]}, true
}
