package session

import (
	"unique"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session/internal/table"
)

// SegmentsSection is the name of the checkpoint section that holds the segments of chats.
const SegmentsSection = "session.segments"

// segment is the name of a segment. All chats of a segment share one copy of the name.
type segment = unique.Handle[string]

// segments holds the segment of each chat that has one, under the key of the chat. The segments are
// not stored in the chat records, so that bots without segments need no memory for them.
type segments struct {
	open table.Keyed[segment]
	// closed holds the segments of closed chats, because users often give a CSAT rating after the
	// chat has ended. It has the same window and size limit as the ratings.
	closed table.LRU[segment]
}

// applySegment assigns the event's segment to the open chat with the given key, unless the chat
// already has a segment. It returns the chat's segment.
func (t *State) applySegment(key uint64, name string) string {
	open := &t.segments.open
	if open.Len() > 0 {
		if i := open.Get(key); i != 0 {
			return open.At(i).Value()
		}
	}
	if name == "" {
		return ""
	}
	s := unique.Make(metric.Truncate(name))
	*open.Edit(open.Add(key)) = s
	return s.Value()
}

// applyStandaloneSegment links an event that does not affect chats, such as an LLM call, to the
// segment of its open chat.
func (t *State) applyStandaloneSegment(f *Fact) {
	usesSegments := f.Segment != "" || t.segments.open.Len() > 0
	if f.Chat == "" || !usesSegments {
		return
	}
	key := t.keyOf(f)
	if i := t.chats.Get(key); i != 0 && !t.chats.timedOutAt(t.chats.At(i), f.At) {
		f.ChatSegment = t.applySegment(key, f.Segment)
	}
}

// ratedSegment returns the segment of the chat that a CSAT rating belongs to, which is the last chat
// that started under the key. c is the open chat, or nil if there is none.
func (t *State) ratedSegment(f *Fact, c *chat, key uint64) string {
	if c != nil && c.has(flagStarted) {
		return f.ChatSegment
	}
	if s, closedAt, ok := t.segments.closed.Get(key); ok && closedAt > t.clock-t.ratings.window {
		return s.Value()
	}
	return f.ChatSegment
}

// closeSegment returns the segment of open chat i, which is about to be removed, and remembers the
// segment for late CSAT ratings.
func (t *State) closeSegment(i uint32) string {
	open := &t.segments.open
	closed := &t.segments.closed
	if open.Len() == 0 {
		return ""
	}
	key := t.chats.Key(i)
	k := open.Get(key)
	if k == 0 {
		return ""
	}
	s := *open.At(k)
	open.Remove(k)
	if t.chats.At(i).has(flagStarted) {
		*closed.Touch(key, t.clock, t.clock) = s
		trim(closed, t.ratings.max)
	}
	return s.Value()
}

// freeze takes a snapshot and returns a function that writes it.
func (s *segments) freeze() func(*codec.Writer) {
	open := s.open.Freeze(putSegment)
	closed := s.closed.Freeze(putSegment)
	return func(w *codec.Writer) {
		open(w)
		closed(w)
	}
}

func putSegment(w *codec.Writer, s *segment) {
	if *s == (segment{}) { // unused record
		w.String("")
		return
	}
	w.String(s.Value())
}

// load restores the output of freeze.
func (s *segments) load(r *codec.Reader) {
	get := func(r *codec.Reader, s *segment) {
		name := r.String()
		*s = unique.Make(name)
		if len(name) > metric.MaxValue {
			r.Fail()
		}
	}
	s.open.Restore(r, get)
	s.closed.Restore(r, get)
}
