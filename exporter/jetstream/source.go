package jetstream

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"time"
	"unicode"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

const (
	closeTimeout = 2 * time.Second // longest wait for the server at the end
	maxBatch     = 512             // messages that Next returns at once
	batchBytes   = 1 << 20         // after which it returns, too: two batches are kept
	maxName      = 255             // bytes of the name of a stream
)

// Options say what a Source reads.
type Options struct {
	API      API      // that has the stream
	Stream   string   // name; required
	Subjects []string // what to read of it; empty for everything

	Leftover string       // name of the consumer that an earlier process may have left behind; the first Open deletes it
	Creating func(string) // may be nil; gets the name of each consumer before it is created, for the Leftover of a later process

	Create   *StreamSettings // of the stream when it is missing; nil never to create one
	MaxEvent int             // bytes of the largest event that counts, for which the stream is created or looked at
	Recreate bool            // also when messages of it were counted: they are lost
	Report   func(Report)    // may be nil; gets what each Open and Check finds in the stream beside its messages
	Logger   *slog.Logger    // nothing is logged when nil
	Failed   *LastError      // of the connection's Observer; may be nil
}

// Check returns what is wrong with the options, which no server can mend.
func (o *Options) Check() error {
	// What the server refuses in a name, whatever the stream.
	if o.Stream == "" || len(o.Stream) > maxName || strings.ContainsFunc(o.Stream, func(c rune) bool {
		return unicode.IsSpace(c) || unicode.IsControl(c) || strings.ContainsRune(`.*>/\`, c)
	}) {
		return fmt.Errorf("--nats.stream: name %q is not valid: it must have 1 to %d bytes, without white space, dots, slashes, * and >",
			o.Stream, maxName)
	}
	for _, s := range o.Subjects {
		if !validSubject(s) {
			return fmt.Errorf("--nats.subjects: subject %q is not valid: one looks like bot.events.>", s)
		}
	}
	return o.API.check()
}

// Source reads one stream, and looks after it: it creates one that is missing, if it may, and reports what puts the
// messages of the one that is there at risk. It implements stream.Source.
type Source struct {
	opts    Options
	nc      *nats.Conn
	js      jetstream.JetStream
	filter  []string // Subjects in canonical form
	timing  timing
	outage  outage
	slow    bool // the last consumer was not created in a short time
	latest  atomic.Pointer[leaderInfo]
	origins map[string]*origin      // what was seen of them; only look uses it
	config  *jetstream.StreamConfig // as look saw it last
	few     time.Time               // when the cluster first had too few servers to create the stream

	pull *puller // nil until Open, and after Close
}

var _ stream.Source = (*Source)(nil)

// NewSource returns a Source over the connection, which stays the caller's: Close does not close it.
func NewSource(nc *nats.Conn, o Options) (*Source, error) {
	if err := o.Check(); err != nil {
		return nil, err
	}
	js, err := o.API.Client(nc)
	if err != nil {
		return nil, err
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	return &Source{
		opts: o, nc: nc, js: js, filter: canonical(o.Subjects), timing: defaultTiming, outage: outage{nc: nc}, origins: map[string]*origin{},
	}, nil
}

// Open implements stream.Source. It waits at most 5 s for the connection and for each of its at most five requests,
// and more only to create the stream. A stream that the position knows and that is gone is not created again unasked: it would
// be another one, and its messages are lost.
func (s *Source) Open(ctx context.Context, at stream.Position) (stream.Info, error) {
	s.abandon()
	info, err := s.open(ctx, at)
	if errors.Is(err, stream.ErrNoStream) && s.creates(at) {
		if err := s.ensure(ctx); err != nil {
			return info, err
		}
		info, err = s.open(ctx, at)
	}
	if err != nil {
		return info, err
	}
	return info, s.report(ctx, at)
}

// Ensure creates the stream now where Open would.
func (s *Source) Ensure(ctx context.Context, at stream.Position) error {
	if !s.creates(at) {
		return nil
	}
	return s.ensure(ctx)
}

func (s *Source) creates(at stream.Position) bool {
	return s.opts.Create != nil && (at.Created.IsZero() || s.opts.Recreate)
}

func (s *Source) open(ctx context.Context, at stream.Position) (info stream.Info, err error) {
	defer func() { err = s.outage.record(s.explained(err), s.timing.outage) }()
	if err := connected(ctx, s.nc, s.timing.request, s.opts.Failed); err != nil {
		return stream.Info{}, err
	}
	seen, err := s.verify(ctx, at)
	if errors.Is(err, stream.ErrNoStream) && at.Created.IsZero() && s.opts.Create == nil {
		err = fmt.Errorf("%w; create it, as serve --nats.create-stream does, or name its domain with --nats.jetstream-domain", err)
	}
	if errors.Is(err, stream.ErrNoStream) && !at.Created.IsZero() {
		err = fmt.Errorf("%w, though %d of its messages are counted; put it back (an embedded server keeps it in the folder nats of "+
			"--storage.path), or go on with a new one: --on-stream-mismatch=rebase keeps the totals", err, at.Seq)
	}
	if err != nil {
		return stream.Info{}, err
	}
	return s.follow(ctx, seen, at)
}

// follow starts to read the stream that was verified.
func (s *Source) follow(ctx context.Context, seen *verified, at stream.Position) (stream.Info, error) {
	p, err := s.consume(ctx, seen, at)
	if err != nil {
		return stream.Info{}, fmt.Errorf("create consumer: %w", err)
	}
	// The stream may have been replaced between the verification and the creation. Now that the consumer belongs to
	// one stream, and ends with it, a second look settles which one that is.
	again, err := s.info(ctx)
	if err == nil && !again.Created.Equal(seen.Created) {
		err = mismatchCreated(seen.Created, again.Created)
	}
	if err != nil {
		p.abandon()
		return stream.Info{}, err
	}
	s.pull = p
	info := s.describe(seen)
	info.Pending = p.pending
	return info, nil
}

// Next implements stream.Source. The batch belongs to the receiver, and markers are in it with Skip set.
func (s *Source) Next(ctx context.Context) (stream.Batch, error) {
	if s.pull == nil {
		return stream.Batch{}, errors.New("source is not open")
	}
	b, err := s.pull.next(ctx)
	s.outage.received.Add(uint64(len(b.Messages)))
	if ctx.Err() != nil && errors.Is(err, ctx.Err()) {
		return b, err // the caller stopped waiting, so an earlier permission violation does not explain it
	}
	return b, s.explained(err)
}

// Check implements stream.Source. Pending is an upper bound: sequences that a delete left empty, or that the filter
// leaves out, count too. When the server cannot tell, Check asks again for some seconds, and then leaves it for another
// server if there is one, which Next sees as a lost connection.
func (s *Source) Check(ctx context.Context, at stream.Position) (stream.Info, error) {
	info, err := s.checkPatiently(ctx, at)
	if err != nil {
		return info, err
	}
	return info, s.report(ctx, at)
}

func (s *Source) checkPatiently(ctx context.Context, at stream.Position) (stream.Info, error) {
	for deadline := time.Now().Add(s.timing.outage + s.timing.poll()); ; {
		info, err := s.check(ctx, at)
		err = s.outage.record(s.explained(err), s.timing.outage)
		if err == nil || !s.outage.lasts() || time.Now().After(deadline) {
			return info, err
		}
		select {
		case <-ctx.Done():
			return info, ctx.Err()
		case <-time.After(s.timing.poll()):
		}
	}
}

func (s *Source) check(ctx context.Context, at stream.Position) (stream.Info, error) {
	if err := connected(ctx, s.nc, s.timing.request, s.opts.Failed); err != nil {
		return stream.Info{}, err
	}
	seen, err := s.verify(ctx, at)
	if err != nil {
		return stream.Info{}, err
	}
	info := s.describe(seen)
	if next := max(at.Seq+1, info.First); info.Last >= next {
		info.Pending = info.Last - next + 1
	}
	return info, nil
}

// Close implements stream.Source. It waits at most 2 s for the server to delete the consumer; one that remains is
// deleted by the next process with the same storage, or by the server after a time without requests.
func (s *Source) Close() error {
	p := s.pull
	s.pull = nil
	if p == nil {
		return nil
	}
	p.stop()
	if !s.nc.IsConnected() {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	err := s.js.DeleteConsumer(ctx, s.opts.Stream, p.consumer)
	switch {
	case errors.Is(err, jetstream.ErrConsumerNotFound), errors.Is(err, jetstream.ErrStreamNotFound):
		return nil
	case err != nil:
		return fmt.Errorf("delete consumer %s: %w", p.consumer, err)
	}
	return nil
}

func (s *Source) abandon() {
	if s.pull != nil {
		s.opts.Leftover = s.pull.consumer
		s.pull.abandon()
		s.pull = nil
	}
}

func (s *Source) explained(err error) error { return s.opts.explained(s.nc, err) }

// explained returns the refusal that made a request end without an answer, else the error itself: the server tells only
// the connection that it refuses a subject, and not the request.
func (o *Options) explained(nc *nats.Conn, err error) error {
	if errors.Is(err, nats.ErrReconnectBufExceeded) { // the client has no buffer for requests while the connection is broken
		return notConnected(nc, o.Failed)
	}
	if !errors.Is(err, context.DeadlineExceeded) && !errors.Is(err, ErrSilence) {
		return err
	}
	if o.API.Prefix != "" && errors.Is(err, ErrSilence) {
		// By default the server lets a single answer to each request through to another account.
		err = fmt.Errorf("%w; does the account that exports %s say response_type: stream?", err, o.API.Prefix)
	}
	refusal := nc.LastError()
	if !errors.Is(refusal, nats.ErrPermissionViolation) {
		return err
	}
	inbox := nc.NewInbox()
	inbox = inbox[:strings.LastIndexByte(inbox, '.')]
	for _, subject := range []string{
		inbox, o.API.subject("STREAM.INFO." + o.Stream), o.API.subject("CONSUMER.CREATE." + o.Stream),
		o.API.subject("CONSUMER.MSG.NEXT." + o.Stream),
	} {
		if strings.Contains(refusal.Error(), `"`+subject) {
			return fmt.Errorf("the server does not permit it: %w", refusal)
		}
	}
	return err
}

// describe returns what the stream is like. Pending is left to the caller.
func (s *Source) describe(seen *verified) stream.Info {
	return stream.Info{
		Name:     s.opts.Stream,
		Created:  seen.Created,
		First:    max(seen.State.FirstSeq, 1), // a stream that never held a message says 0
		Last:     seen.State.LastSeq,
		Filter:   slices.Clone(s.filter),
		Subjects: slices.Clone(seen.inForce),
		Replicas: seen.Config.Replicas,
		Gone:     seen.gone,
	}
}
