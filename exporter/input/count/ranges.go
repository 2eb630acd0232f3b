package count

import (
	"context"
	"errors"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// segment is a part of the stream to read: the messages with sequence numbers in (after, last].
type segment struct {
	timetext.TimeRange
	after, last uint64
	chatsAfter  uint64 // like after, but including StreamOptions.ChatHistory
}

// readRanges applies the messages in s.Ranges. After an error, it continues where it has stopped.
func (s *streamReader) readRanges(ctx context.Context) error {
	if s.result.Opened.IsZero() {
		if err := s.locateRanges(ctx); err != nil {
			return err
		}
	}
	for ; len(s.segments) > 0; s.segments = s.segments[1:] {
		part := s.segments[0]
		if s.position.Seq < part.after {
			s.skipped += part.after - s.position.Seq
			s.position.Applied = stream.Applied{Seq: part.after, Count: s.position.Count}
			AdvanceClock(s.set, part.From)
		}
		s.last = part.last
		if s.position.Seq < s.last {
			if err := s.readWithEarlierChats(ctx, part); err != nil {
				return err
			}
		}
		if part.last < s.streamLast { // Only a later message proves that the stream time has reached the end of the range.
			AdvanceClock(s.set, part.To)
		}
	}
	return nil
}

// locateRanges translates s.Ranges into s.segments.
func (s *streamReader) locateRanges(ctx context.Context) error {
	seeker, ok := s.source.(stream.Seeker)
	if !ok {
		return errors.New("BUG: the source cannot find messages by time")
	}
	now := time.Now()
	info, err := s.source.Check(ctx, stream.Position{})
	if err != nil {
		return err
	}
	var segments []segment
	var total uint64
	for _, r := range s.Ranges {
		part := segment{TimeRange: r, last: info.Last}
		part.after, err = seeker.SeqBefore(ctx, r.From)
		if err == nil && !r.To.IsZero() {
			part.last, err = seeker.SeqBefore(ctx, r.To)
		}
		if err == nil && s.ChatHistory > 0 {
			part.chatsAfter, err = seeker.SeqBefore(ctx, r.From.Add(-s.ChatHistory))
		}
		if err != nil {
			return err
		}
		part.last = min(part.last, info.Last)
		part.after = min(part.after, part.last)
		segments = append(segments, part)
		total += part.last - part.after
	}
	s.begin(now, info)
	s.segments = segments
	s.total = total
	s.streamLast = info.Last
	return nil
}

// readSegment applies the messages from the current position up to s.last.
func (s *streamReader) readSegment(ctx context.Context) error {
	at := s.position
	if at.Time == 0 { // The message before a segment is unknown, so the source cannot verify it.
		at = stream.Position{Applied: at.Applied}
	}
	info, err := s.source.Open(ctx, at)
	if err != nil {
		return err
	}
	s.wasOpen = true
	if was := s.position.Created; !info.Created.Equal(was) {
		return &stream.Mismatch{Field: "created", Want: was.UTC().Format(time.RFC3339Nano), Have: info.Created.UTC().Format(time.RFC3339Nano)}
	}
	if err := s.applyMessages(ctx, info); err != nil {
		return err
	}
	// The stream may allow only one more consumer. If the deletion fails, the consumer expires through inactivity.
	_ = s.source.Close()
	return nil
}

// AdvanceClock moves the stream time to t. The tick has a time of its own, so that the Set does not
// take a large step for a fault of the NATS server's clock.
func AdvanceClock(set *collectors.Set, t time.Time) {
	set.Apply(t.UnixNano(), &event.Event{HasTime: true, Time: t.UnixNano()}, nil)
}
