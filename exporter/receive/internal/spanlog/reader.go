package spanlog

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	api "github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

const (
	// retryDelay is the pause after a failed attempt to read or write.
	retryDelay = time.Second
	// idleCheck is how often an idle reader asks the server whether the span stream has undelivered
	// messages. The interval is long enough for the NATS consumer to detect missing heartbeats
	// first.
	idleCheck = 5 * time.Second
	// tickSilence is the minimum time without messages before a reader writes a progress mark just
	// to put a newer timestamp into the span stream. Turns time out by the stream's timestamps, so
	// without the mark they would wait until the next span arrives.
	tickSilence = 250 * time.Millisecond
	// stopGrace is how long a reader may take during shutdown to publish the events that it is
	// working on and to write their progress mark.
	stopGrace = 5 * time.Second
	// waitReportInterval is the minimum time between two searches for spans that wait for their parent.
	waitReportInterval = time.Second
)

// errCodeStoreFailed is JetStream's error for a message that a stream cannot store, usually because it is full.
const errCodeStoreFailed api.ErrorCode = 10077

// errStalled means that a consumer sends heartbeats but no messages, as it does on a server that has lost contact with its cluster.
var errStalled = errors.New("the NATS consumer has stalled: the span stream has new messages, but none were delivered")

// spanReader follows the span stream and publishes the events of complete turns. Except for
// failingFor, its methods are not safe for concurrent use.
type spanReader struct {
	*Store
	source   *jetstream.Source
	marks    markLog
	turns    *turnAssembler // nil until the span stream is found; reset to nil if the stream is replaced
	position stream.Position
	points   restartPoints
	done     uint64 // sequence number up to which this or another receiver has published all events

	accounted uint64    // sequence number up to which every message was read or reported as lost
	unmarked  bool      // spans were processed, but their progress mark still has to be written
	markedAt  time.Time // when the reader last tried to write a progress mark for processed spans

	lastReadAt  time.Time // when the last message was processed
	lastTickAt  time.Time // when tick was last called; zero if a message has arrived since
	behindSince time.Time // when the reader first noticed undelivered messages; zero if there are none
	drained     bool      // the last check found no undelivered messages, and none has arrived since

	waitsReportedAt    time.Time
	retentionCheckedAt time.Time
	advisedRetention   time.Duration // the retention that the last warning recommended

	failingSince atomic.Pointer[time.Time] // nil while the reader works
	failure      jetstream.Failure         // of reading or publishing
	markFailure  jetstream.Failure         // of writing a progress mark
}

func newSpanReader(s *Store) *spanReader { return &spanReader{Store: s, markedAt: time.Now()} }

// run reads until the context ends. It opens the stream again after any error.
func (r *spanReader) run(ctx context.Context) {
	if err := r.connect(); err != nil {
		r.failed("failed to start reading the span stream; chats will not be counted from traces", err)
		return
	}
	defer r.source.Close() //nolint:errcheck // the server deletes the consumer later
	defer r.host.Waiting(nil)
	defer r.stop(ctx)
	for ; ctx.Err() == nil; sleep(ctx, retryDelay) {
		// A missing stream is not a failure, because the next request with spans creates it.
		if err := r.follow(ctx); ctx.Err() == nil && !r.abandonStream(ctx, err) {
			r.failed("failed to read the span stream; retrying", err)
		}
	}
}

// failed logs an error that keeps the reader from making progress, unless the reader is still failing with the same error.
func (r *spanReader) failed(msg string, err error) {
	began := r.failingSince.CompareAndSwap(nil, new(time.Now()))
	changed := r.failure.Changed(err)
	if began || changed {
		r.host.Log.Warn(msg, "stream", r.stream.Name, "err", err)
	}
}

// failingFor returns how long the reader has been failing, or 0 if it works. It is safe for
// concurrent use.
func (r *spanReader) failingFor() time.Duration {
	if since := r.failingSince.Load(); since != nil {
		return time.Since(*since)
	}
	return 0
}

// stop writes the last progress mark. If the stream has been replaced, which also ends the lease,
// stop publishes the turns that no other receiver can find any more.
func (r *spanReader) stop(ctx context.Context) {
	if r.turns == nil {
		return
	}
	if !r.Conn.IsConnected() && !r.unmarked {
		return
	}
	ctx, cancel := withGrace(ctx, stopGrace)
	defer cancel()
	if _, _, err := r.source.Peek(ctx, r.position); r.abandonStream(ctx, err) {
		return
	}
	if err := r.writeMark(ctx); err != nil {
		r.host.Log.Warn("failed to save progress in the span stream before shutdown; recent chat events will be published again",
			"stream", r.stream.Name, "err", err)
	}
}

func (r *spanReader) connect() (err error) {
	r.source, err = jetstream.NewSource(r.Conn, jetstream.Options{API: r.API, Stream: r.stream.Name, Logger: r.host.Log, Failed: r.Failed})
	if err != nil {
		return err
	}
	r.marks.source = r.source
	r.marks.js, err = r.API.Client(r.Conn)
	return err
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}

// follow opens the stream and processes its messages until something fails.
func (r *spanReader) follow(ctx context.Context) error {
	if err := r.open(ctx); err != nil {
		return err
	}
	for {
		messages, err := r.next(ctx)
		switch {
		case err != nil:
		case len(messages) > 0:
			err = r.process(ctx, messages)
		default:
			err = r.idle(ctx)
		}
		if err != nil {
			return err
		}
		r.failingSince.Store(nil)
		r.reportWaits()
		r.checkRetention(ctx)
	}
}

// reportWaits tells the host which spans wait for their parent.
func (r *spanReader) reportWaits() {
	if r.lastReadAt.IsZero() || time.Since(r.waitsReportedAt) < waitReportInterval {
		return
	}
	r.waitsReportedAt = time.Now()
	// The assembler's clock does not advance between messages.
	r.host.Waiting(r.turns.chats.Waits(r.turns.clock + int64(time.Since(r.lastReadAt))))
}

// open starts a consumer after the last processed message. On the first start, or after the stream
// was replaced, it starts at the position that the newest progress mark gives (mark.From).
func (r *spanReader) open(ctx context.Context) error {
	if r.turns == nil {
		subject, err := r.findStream(ctx)
		if err != nil {
			return err
		}
		r.marks.subject = subject + ".marks"
		last, err := r.marks.last(ctx)
		if err != nil {
			return err
		}
		r.points = nil
		r.done = last.Done
		r.position = stream.Position{Applied: stream.Applied{Seq: max(last.From, 1) - 1}}
	}
	info, err := r.source.Open(ctx, r.position)
	if err != nil {
		return err
	}
	if r.turns == nil {
		r.turns = newTurnAssembler(r.Store)
		r.accounted = max(r.done, r.progressOf(info.Created).done)
		if r.accounted == 0 { // without a mark, the missing messages may have expired after they were processed
			r.accounted = info.First - 1
		}
	}
	r.position.Created = info.Created
	r.position.Stream = info.Name
	r.behindSince = time.Time{}
	r.drained = false
	return nil
}

// next waits for the next messages of the span stream. It returns none if the stream stays silent
// until a turn is due or idleCheck has passed.
func (r *spanReader) next(ctx context.Context) ([]stream.Message, error) {
	wait := idleCheck
	if at, ok := r.tickTime(); ok {
		wait = min(wait, time.Until(at))
	}
	waiting, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	batch, err := r.source.Next(waiting)
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		return nil, nil
	}
	return batch.Messages, err
}

// tickTime returns when the reader should write a progress mark so that the next waiting turn times
// out. Turns time out by the timestamps in the span stream, which advance only if a message is
// written. It returns false if no spans or feedback are waiting.
func (r *spanReader) tickTime() (time.Time, bool) {
	wait, ok := r.turns.untilDue()
	at := r.lastReadAt.Add(max(wait, tickSilence))
	if again := r.lastTickAt.Add(retryDelay); again.After(at) {
		at = again
	}
	return at, ok
}

// idle is called when no message has arrived. If a turn is due, it writes a progress mark whose
// timestamp completes the turn. Otherwise it checks that the consumer still works, and writes a
// mark that is still outstanding.
func (r *spanReader) idle(ctx context.Context) (err error) {
	var behind bool
	if at, ok := r.tickTime(); ok && !time.Now().Before(at) {
		behind, err = r.tick(ctx)
	} else {
		var info stream.Info
		info, err = r.source.Check(ctx, r.position)
		if err == nil {
			err = r.writeMark(ctx)
		}
		behind = info.Pending > 0
		r.drained = err == nil && !behind
	}
	switch {
	case !behind:
		r.behindSince = time.Time{}
	case r.behindSince.IsZero(): // not a stall yet, because the undelivered message may be on its way
		r.behindSince = time.Now()
	case time.Since(r.behindSince) >= idleCheck:
		return errStalled
	}
	return err
}

// tick writes a progress mark to put a newer timestamp into the span stream, so that waiting turns
// time out. If the stream has a mark that the reader has not received yet, tick writes nothing and
// reports that the reader is behind.
func (r *spanReader) tick(ctx context.Context) (behind bool, err error) {
	defer func() { r.lastTickAt = time.Now() }()
	last, err := r.marks.last(ctx)
	behind = last.seq > r.position.Seq
	if behind || err != nil {
		return behind, err
	}
	r.done = max(r.done, last.Done)
	err = r.marks.append(ctx, mark{Done: r.done, From: r.points.from()}, last)
	if errors.Is(err, errMarkOutdated) {
		return false, nil
	}
	if errors.Is(err, &api.APIError{ErrorCode: errCodeStoreFailed}) {
		r.flush(ctx)
	}
	r.unmarked = r.unmarked && err != nil
	return false, err
}

// process feeds messages to the assembler and stores the events of the turns that they complete.
func (r *spanReader) process(ctx context.Context, messages []stream.Message) error {
	r.drained = false
	var out output
	for i := range messages {
		m := &messages[i]
		r.countGap(m.Seq)
		r.turns.add(m, &out, r.done)
		if holdsSpans(m) && m.Seq > r.done {
			r.unmarked = true
		}
		r.points.add(m.Time, m.Seq)
	}
	last := &messages[len(messages)-1]
	if err := r.commit(ctx, &out, last.Seq); err != nil {
		return err
	}
	r.position.Applied = stream.NewApplied(last, r.position.Count+uint64(len(messages)))
	r.done = max(r.done, last.Seq)
	r.lastReadAt = time.Now()
	r.lastTickAt = time.Time{}
	r.behindSince = time.Time{}
	if time.Since(r.markedAt) > idleCheck { // the lag is measured by the marks, so write them even if there are no events
		r.marked(r.writeMark(ctx))
	}
	return nil
}
