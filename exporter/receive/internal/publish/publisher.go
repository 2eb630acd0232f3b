package publish

import (
	"cmp"
	"context"
	"iter"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	api "github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
)

const (
	// AckTimeout is how long the Publisher waits without any acknowledgement before it fails all
	// messages in flight. It is shorter than the timeouts of senders.
	AckTimeout = 5 * time.Second
	// MaxCallers is the number of requests that the receiver may process concurrently.
	MaxCallers = 80
)

// Publisher publishes events, spans and dead letters to JetStream. It is safe for concurrent use.
type Publisher struct {
	nc      *nats.Conn
	js      api.JetStream
	subject string
	peers   *Peers

	events, spans queue // separate, because an atomic batch must stay within one stream

	mu sync.Mutex
	pipeline
	lastFailed   *nats.Msg // the last event, if JetStream failed to store it and a retry may succeed; Ready resends it
	lastFailedAt time.Time // when JetStream last rejected lastFailed

	ids         idTracker
	deadLetters deadLetterQueue
}

// New returns a Publisher for events under the given subject prefix, which defaults to
// "bot.events". It uses streamAPI to check whether the target streams are safe for atomic batches.
// The Publisher works until nc is closed.
func New(nc *nats.Conn, subject string, streamAPI jetstream.API, log *slog.Logger) (*Publisher, error) {
	js, err := api.New(nc, api.WithDefaultTimeout(AckTimeout))
	if err != nil {
		return nil, err
	}
	p := &Publisher{nc: nc, js: js, subject: cmp.Or(subject, "bot.events")}
	for _, q := range []*queue{&p.events, &p.spans} {
		q.publisher = p
		q.rule = &batchRule{nc: nc, api: streamAPI, log: log, streams: map[string]*targetStream{}}
	}
	if err := p.startPipeline(); err != nil {
		return nil, err
	}
	p.peers, err = newPeers(nc, p.subject, time.Now)
	if err != nil {
		return nil, err
	}
	return p, nil
}

// Peers returns the other receivers that publish under the same subject prefix.
func (p *Publisher) Peers() *Peers { return p.peers }

// Subject returns the prefix of all event subjects.
func (p *Publisher) Subject() string { return p.subject }

// Publish stores either events or spans in JetStream and waits for the acknowledgements. It returns
// the messages that JetStream rejected as too large. After an error, some messages may have been
// stored (see [SettledBefore]). Retrying is safe, because JetStream deduplicates messages by ID.
func (p *Publisher) Publish(ctx context.Context, messages iter.Seq[*nats.Msg]) (oversized []*nats.Msg, err error) {
	settled := 0
	for c := range chunks(ctx, messages) {
		r := p.queueOf(c.messages[0]).publish(c)
		oversized = append(oversized, r.oversized...)
		settled += r.settled
		if r.err != nil {
			return oversized, partialError{r.err, settled}
		}
	}
	return oversized, nil
}

// queueOf uses the subject to determine whether a message holds an event or spans.
func (p *Publisher) queueOf(m *nats.Msg) *queue {
	if rest, ok := strings.CutPrefix(m.Subject, p.subject); ok && strings.HasPrefix(rest, ".") {
		return &p.events
	}
	return &p.spans
}
