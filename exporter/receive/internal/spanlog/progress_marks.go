package spanlog

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	api "github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/publish"
)

// lookBack is how much of the span stream a receiver replays on startup to rebuild incomplete
// turns. It must exceed the longest wait for a turn's root span.
const lookBack = time.Hour

// mark is a progress mark, a message in the span stream that tells all receivers which events have
// been published. Its JetStream timestamp also advances the readers' clock while no spans arrive.
type mark struct {
	Done uint64 `json:"done"` // all events from the span stream up to this sequence number have been published
	From uint64 `json:"from"` // sequence number at which a receiver starts reading after a restart

	seq uint64 // the mark's own sequence number; 0 if the stream has no mark
}

// markLog reads and writes the progress marks of one span stream.
type markLog struct {
	source  *jetstream.Source
	js      api.JetStream
	subject string
}

// errMarkOutdated means that another receiver has written a mark in the meantime.
var errMarkOutdated = errors.New("the span stream has a newer progress mark")

// last returns the newest progress mark, or a zero mark if there is none. It asks the leader of the
// stream, because a consumer may be behind.
func (l *markLog) last(ctx context.Context) (mark, error) {
	stored, err := l.source.LastOn(ctx, l.subject)
	switch {
	case errors.Is(err, api.ErrStreamNotFound):
		return mark{}, nil
	case err != nil:
		return mark{}, fmt.Errorf("read progress mark: %w", err)
	case stored == nil:
		return mark{}, nil
	}
	var m mark
	// A progress mark is invalid if it cannot be parsed or claims progress at or beyond its own
	// sequence number. The latter happens after the stream lost its newest messages or was
	// replaced. Trusting such a mark would skip new turns, and ignoring it would republish all
	// stored turns. So treat the messages before the mark as processed.
	if json.Unmarshal(stored.Data, &m) != nil || m.Done >= stored.Seq {
		m = mark{Done: stored.Seq - 1}
	}
	m.seq = stored.Seq
	return m, nil
}

// append writes the progress mark "next", provided that "previous" is still the newest mark in the
// stream. Otherwise it returns errMarkOutdated, so that a delayed mark cannot undo the progress of
// other receivers.
func (l *markLog) append(ctx context.Context, next, previous mark) error {
	data, err := json.Marshal(next)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, publish.AckTimeout)
	defer cancel()
	_, err = l.js.Publish(ctx, l.subject, data, api.WithExpectLastSequencePerSubject(previous.seq))
	switch {
	case errors.Is(err, &api.APIError{ErrorCode: api.JSErrCodeStreamWrongLastSequence}):
		return errMarkOutdated
	case errors.Is(err, &api.APIError{ErrorCode: api.JSErrCodeStreamWrongLastSequenceConstant}):
		sleep(ctx, 10*time.Millisecond) // a cluster is still replicating the newer mark, so it cannot be read yet
		return errMarkOutdated
	case err != nil:
		return fmt.Errorf("write progress mark: %w", err)
	}
	return nil
}

// restartPoints records one sequence number of the span stream per minute, to determine where a
// restarted receiver must begin reading (mark.From).
type restartPoints []restartPoint

type restartPoint struct {
	time int64 // JetStream timestamp in Unix nanoseconds
	seq  uint64
}

// add records a message's position, at most once per minute, and discards the positions that are
// too old to be needed for a replay (see lookBack).
func (p *restartPoints) add(stored int64, seq uint64) {
	points := *p
	if n := len(points); n == 0 || stored >= points[n-1].time+int64(time.Minute) {
		points = append(points, restartPoint{stored, seq})
	}
	for len(points) > 1 && points[1].time <= stored-int64(lookBack) {
		points = points[1:]
	}
	*p = points
}

// from returns the sequence number at which a restarted receiver must begin reading to replay the
// last hour (lookBack). It returns 0 if no message was recorded.
func (p *restartPoints) from() uint64 {
	if len(*p) == 0 {
		return 0
	}
	return (*p)[0].seq
}
