package jetstream

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// input is one stream of a list.
type input struct {
	*Source
	subjects []string         // the filter of the merged position
	received stream.Part      // the position after the last fetched message
	queue    []stream.Message // fetched messages that have not been released
	pending  uint64           // messages after the queue, according to the consumer
	early    int              // how many of the queued messages were stored before the server's clock was set back

	kinds    stream.Kinds // the kinds of events that the stream is known to yield
	examined int          // see maxExamined

	// According to the last survey, no message to read was stored before the time mark, unless its sequence number is at most end.
	mark       int64
	end        uint64
	leader     *leaderInfo
	applied    []string // the filter that the server applies
	inspection Report
	surveyed   time.Time

	otherStreams func() string // asks the server only once, because the request may violate a permission

	readUntil      int64 // all earlier messages have been fetched
	possibleLossAt time.Time
	hasSkippedLate bool // whether skipLate has logged its warning
	hasRetried     bool // whether the consumer has been replaced since it last delivered a message
}

// streamError is an error that stops the merge because of one stream.
type streamError struct {
	name string
	err  error
}

func (e *streamError) Error() string { return fmt.Sprintf("stream %s: %s", e.name, e.err) }
func (e *streamError) Unwrap() error { return e.err }

// blame names the stream in an error. It hides a *stream.Mismatch, because the caller could not resolve it without reopening the merger.
func (in *input) blame(err error) error {
	var mismatch *stream.Mismatch
	switch {
	case errors.As(err, &mismatch):
		err = errors.New("it was re-created or has lost its newest messages")
	case errors.Is(err, stream.ErrNoStream) && in.received.Created.IsZero():
		err = fmt.Errorf("%w%s; correct --nats.stream, or create the stream%s", stream.ErrNoStream, in.opts.API.location(), in.otherStreams())
	case errors.Is(err, stream.ErrNoStream):
		err = fmt.Errorf("%w%s; correct --nats.stream, or create the stream; if it is gone for good, remove it from the list before "+
			"the other streams delete their unread messages", stream.ErrNoStream, in.opts.API.location())
	}
	return &streamError{in.opts.Stream, err}
}

// describeStreams returns a clause that lists the server's streams, or "" if the NATS user may not list them.
func (s *Source) describeStreams() string {
	const maxListed = 20
	ctx, cancel := context.WithTimeout(context.Background(), s.timing.request)
	defer cancel()
	if s.opts.API.CheckPermission(ctx, s.nc, "STREAM.NAMES") != nil {
		return ""
	}
	names := StreamsOn(ctx, s.js, []string{">"})
	if len(names) == 0 {
		return ""
	}
	if len(names) > maxListed {
		names = append(names[:maxListed], "and more")
	}
	return "; the server has the streams " + strings.Join(names, ", ")
}

// survey verifies the stream against the received position, and asks its leader where the messages to read end.
func (in *input) survey(ctx context.Context) error {
	asked := time.Now()
	info, err := in.Check(ctx, in.received.Position(in.subjects))
	if err != nil {
		return err
	}
	leader := in.latest.Load()
	end, err := in.lastToRead(ctx, leader, info.Subjects)
	if err != nil {
		return err
	}
	in.leader = leader
	in.end = end
	in.applied = info.Subjects
	in.surveyed = asked
	in.mark = asked.UnixNano()
	if leader.hasClock {
		in.mark = leader.TimeStamp.UnixNano()
	}
	in.notePossibleLoss()
	return nil
}

// lastToRead returns the sequence number of the last stored message that matches the filter. If that message has been
// received, it may return any number up to the received position.
func (in *input) lastToRead(ctx context.Context, leader *leaderInfo, filter []string) (end uint64, err error) {
	state := &leader.State
	switch {
	case state.Msgs == 0 || state.LastSeq <= in.received.Seq:
		return 0, nil
	case len(filter) == 0 && state.NumDeleted == 0:
		return state.LastSeq, nil
	case len(filter) == 0:
		filter = []string{">"}
	}
	isCertain := true
	for _, subject := range filter {
		last, err := in.LastOn(ctx, subject)
		if err != nil {
			return 0, fmt.Errorf("failed to find the last message on %s: %w", subject, err)
		}
		if last == nil { // NATS can also give this answer if only the very last message has been deleted.
			isCertain = false
			continue
		}
		end = max(end, last.Seq)
	}
	if isCertain {
		return end, nil
	}
	return in.searchLast(ctx, max(end, in.received.Seq), state.LastSeq)
}

// searchLast finds the last message to read between two sequence numbers by bisection. It returns low if no such message follows low.
func (in *input) searchLast(ctx context.Context, low, high uint64) (uint64, error) {
	at := in.received.Position(in.subjects)
	for at.Seq = low; low < high; at.Seq = low + (high-low)/2 {
		next, _, err := in.Peek(ctx, at)
		switch {
		case err != nil:
			return 0, err
		case next == nil:
			high = at.Seq
		default:
			low = next.Seq
		}
	}
	return low, nil
}

// isFiltered reports whether gaps in the sequence numbers are normal.
func (in *input) isFiltered() bool { return len(in.applied) > 0 }

// isDrained reports whether every message of the last survey has been fetched.
func (in *input) isDrained() bool { return in.received.Seq >= in.end }

// hasDropped reports whether the stream has deleted messages up to seq that were neither fetched nor gone when it joined the list.
func (in *input) hasDropped(seq uint64) bool { return seq > max(in.received.Seq, in.received.Joined) }

// isOvertaken reports whether the start of the stream has moved past the received position.
func (in *input) isOvertaken() bool { return in.hasDropped(max(in.leader.State.FirstSeq, 1) - 1) }

// lostTo returns the sequence number up to which the unread messages were deleted, or 0 if no loss is certain.
func (in *input) lostTo() uint64 {
	seq := max(in.leader.State.FirstSeq, 1) - 1
	if in.isDrained() {
		seq = in.leader.State.LastSeq
	}
	if in.isFiltered() || !in.hasDropped(seq) {
		return 0
	}
	return seq
}

// notePossibleLoss records whether a filtered stream has deleted messages from a time that has not been read.
func (in *input) notePossibleLoss() {
	unreadSince := max(in.readUntil, in.received.Newest())
	if in.isFiltered() && in.isOvertaken() && in.leader.completeSince(in.mark) > unreadSince {
		in.possibleLossAt = time.Now()
	}
	if in.isDrained() {
		in.readUntil = in.mark
	}
}

// start creates a consumer that delivers the messages after a position.
func (in *input) start(ctx context.Context, at stream.Part) error {
	in.received = at
	in.queue = nil
	in.early = 0
	info, err := in.Open(ctx, at.Position(in.subjects))
	in.pending = info.Pending
	return err
}

// startWithRetries is like start, but repeats a request for a consumer that has timed out. NATS 2.10 keeps placing consumers on a
// server that has crashed, and a list would rarely avoid that server for all its streams at once.
func (in *input) startWithRetries(ctx context.Context, at stream.Part) error {
	const retries = 2
	err := in.start(ctx, at)
	for i := 0; i < retries && err != nil && in.createTimedOut; i++ {
		in.createTimedOut = false // keep the short timeout, so that the client does not switch servers in the meantime
		err = in.start(ctx, at)
	}
	return err
}

// fetch adds messages to the queue. It waits only if the queue is empty and the last survey has promised a message.
func (in *input) fetch(ctx context.Context) error {
	b, err := in.nextBatch(ctx)
	if err != nil && ctx.Err() == nil && !in.hasRetried {
		// A sparse stream can wait so long for the others that its consumer expires.
		in.hasRetried = true
		if _, err = in.Open(ctx, in.received.Position(in.subjects)); err == nil {
			b, err = in.nextBatch(ctx)
		}
	}
	if err != nil {
		return err
	}
	if len(b.Messages) == 0 {
		if len(in.queue) == 0 {
			in.pending = 0
		}
		return nil
	}
	last := &b.Messages[len(b.Messages)-1]
	in.received.Seq = last.Seq
	in.received.Time = last.Time
	if len(in.queue) == 0 {
		in.queue = b.Messages
	} else {
		in.queue = append(in.queue, b.Messages...)
	}
	in.pending = b.Pending
	in.hasRetried = false
	return nil
}

func (in *input) nextBatch(ctx context.Context) (stream.Batch, error) {
	if in.isDrained() || len(in.queue) > 0 {
		return in.poll()
	}
	waitCtx, cancel := context.WithTimeout(ctx, in.timing.silence())
	defer cancel()
	b, err := in.Next(waitCtx)
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		err = in.explain(fmt.Errorf("%w, although the stream has unread messages", ErrSilence))
	}
	return b, err
}
