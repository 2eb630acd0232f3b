package count

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// attempts is how often in a row the stream may fail without a message in between; at the start, where an address is wrong
// more often than a server is down, atStart.
const attempts, atStart = 10, 2

// Stream counts everything that a stream holds when it is opened, as the exporter does, and returns when that was. It calls
// progress with the number of messages read, and that of all.
func Stream(ctx context.Context, cfg config.Config, set *collectors.Set, from stream.Source, log *slog.Logger,
	progress func(done, all uint64)) (time.Time, error) {
	s := &streamReader{set: set, decoder: event.NewDecoder(cfg.Events), source: from, progress: progress}
	defer func() {
		if err := from.Close(); err != nil {
			log.Warn("cannot close source", "err", err)
		}
	}()
	for failures := 1; ; failures++ {
		before := s.at.Seq
		err := s.follow(ctx)
		var mismatch *stream.Mismatch
		switch {
		case err == nil:
			return s.opened, nil
		case ctx.Err() != nil:
			return s.opened, context.Cause(ctx)
		case errors.As(err, &mismatch) || errors.Is(err, stream.ErrNoStream):
			return s.opened, err
		}
		if s.at.Seq > before {
			failures = 1
		}
		if failures >= attempts || s.opened.IsZero() && failures >= atStart {
			return s.opened, err
		}
		if failures == 1 { // if trying is to no avail, the last error says so
			log.Warn("reading the stream failed; trying again", "err", err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(time.Duration(failures) * time.Second):
		}
	}
}

type streamReader struct {
	set      *collectors.Set
	decoder  *event.Decoder
	source   stream.Source
	progress func(done, all uint64)
	at       stream.Position
	opened   time.Time
	last     uint64 // message in the stream at that time
}

// follow reads up to the last message that there was at the beginning.
func (s *streamReader) follow(ctx context.Context) error {
	now := time.Now()
	info, err := s.source.Open(ctx, s.at)
	if err != nil {
		return err
	}
	if s.opened.IsZero() {
		s.opened, s.last = now, info.Last
		s.at.Stream, s.at.Created, s.at.Subjects = info.Name, info.Created, info.Filter
		s.at.Seq = info.First - min(1, info.First) // what was dropped before is no loss
	}
	if info.Pending == 0 {
		return nil
	}
	var e event.Event
	for s.at.Seq < s.last {
		b, err := s.next(ctx)
		if err != nil {
			return err
		}
		if len(b.Messages) == 0 {
			s.lost(s.last-s.at.Seq, info)
			return nil
		}
		for i := range b.Messages {
			m := &b.Messages[i]
			if m.Seq > s.last {
				return nil
			}
			s.lost(m.Seq-s.at.Seq-1, info)
			if !m.Skip {
				var reject *event.Reject
				if err := s.decoder.Decode(m.Header, m.Data, &e); err != nil && !errors.As(err, &reject) {
					return fmt.Errorf("BUG: %w", err)
				}
				s.set.Fold(m.Time, &e, reject)
			}
			s.at.Applied = stream.NewApplied(m, s.at.Count+1)
		}
		s.progress(s.at.Seq-info.First+1, s.last-info.First+1)
		if b.Pending == 0 {
			return nil
		}
	}
	return nil
}

// lost counts messages that were deleted before they were read. With a filter, they may have been others'.
func (s *streamReader) lost(n uint64, info stream.Info) {
	if n > 0 && len(info.Subjects) == 0 {
		s.set.Lost(n)
	}
}

// quiet is how long the next messages may take before the leader is asked whether there are any.
const quiet = 5 * time.Second

// next returns no messages when all that were left have been deleted.
func (s *streamReader) next(ctx context.Context) (stream.Batch, error) {
	patience, cancel := context.WithTimeout(ctx, quiet)
	defer cancel()
	b, err := s.source.Next(patience)
	if ctx.Err() != nil || !errors.Is(err, context.DeadlineExceeded) {
		return b, err
	}
	m, _, err := s.source.Ahead(ctx, s.at)
	if m != nil {
		err = fmt.Errorf("no message within %s, although the stream has more", quiet)
	}
	return stream.Batch{}, err
}
