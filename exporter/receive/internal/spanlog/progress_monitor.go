package spanlog

import (
	"context"
	"errors"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// Status describes the processing of the span stream, as one receiver sees it.
type Status struct {
	InUse  bool          // the span stream has been found
	Active bool          // this receiver reads the span stream
	Lag    time.Duration // age of the oldest span that no receiver has processed; 0 if there is none
	// Dropped and Unreadable count the spans that this receiver found to be lost. A lost message
	// counts as one span, although it may have held several.
	Dropped, Unreadable uint64
}

// Status returns the current status. It does not contact NATS.
func (s *Store) Status() Status {
	status := Status{Active: s.active.Load(), Dropped: s.dropped.Load(), Unreadable: s.unreadable.Load()}
	if p := s.progress.Load(); p != nil {
		status.InUse = true
		if p.oldestSpanAt != 0 {
			status.Lag = max(0, time.Since(time.Unix(0, p.oldestSpanAt)))
		}
	}
	return status
}

// progress is the state of a span stream at the last measurement.
type progress struct {
	created      time.Time // identifies the stream
	done         uint64    // sequence number up to which all spans are known to be processed
	last         uint64    // the stream's last sequence number
	oldestSpanAt int64     // when the first span after "done" was stored, in Unix nanoseconds; 0 if there is none
	replaced     *progress // the final state of the stream that this stream replaced, if any
}

// progressOf returns the last known state of the stream that was created at the given time.
func (s *Store) progressOf(created time.Time) progress {
	for p := s.progress.Load(); p != nil; p = p.replaced {
		if p.created.Equal(created) {
			return *p
		}
	}
	return progress{}
}

// progressMonitor compares the newest progress mark with the contents of the span stream. It asks
// NATS instead of the reader, so it also detects a reader that is stuck or runs in another receiver.
type progressMonitor struct {
	*Store
	marks markLog
}

func newProgressMonitor(s *Store, subject string) (*progressMonitor, error) {
	source, err := jetstream.NewSource(s.Conn, jetstream.Options{
		API: s.API, Stream: s.stream.Name, Subjects: []string{subject + ".spans"}, Failed: s.Failed,
	})
	return &progressMonitor{s, markLog{source: source, subject: subject + ".marks"}}, err
}

// measure updates Store.progress. After an error, the lag keeps growing from its last value, unless
// the stream is gone.
func (m *progressMonitor) measure(ctx context.Context) error {
	last, err := m.marks.last(ctx)
	if err != nil {
		return err
	}
	oldest, info, err := m.marks.source.Peek(ctx, stream.Position{Applied: stream.Applied{Seq: last.Done}})
	var before progress
	if p := m.progress.Load(); p != nil {
		before = *p
	}
	if errors.Is(err, stream.ErrNoStream) {
		before.oldestSpanAt = 0
		m.progress.Store(&before)
	}
	if err != nil {
		return err
	}
	now := &progress{created: info.Created, done: info.Last, last: info.Last}
	if oldest != nil {
		now.done = last.Done
		now.oldestSpanAt = oldest.Time
	}
	if now.created.Equal(before.created) {
		now.done = min(max(now.done, before.done), now.last) // a full stream may drop the marks
		now.replaced = before.replaced
	} else {
		before.replaced = nil
		now.replaced = &before
	}
	m.progress.Store(now)
	return nil
}
