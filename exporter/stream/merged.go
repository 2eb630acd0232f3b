package stream

import (
	"slices"
	"strings"
	"time"
)

// MergedCreated is the Position.Created of a list of streams that are read as one merged stream. It is stored in checkpoints, so it
// must never change.
var MergedCreated = time.Unix(1, 0).UTC()

// Cursor completes a position in a merged stream, whose sequence number does not say how far each stream has been read. A Cursor is
// never modified once it has been returned.
type Cursor struct {
	Parts   []Part
	Removed []Part // the streams that have left the list, and continue here if they return
	Gaps    []Gap
	First   uint64 // the merged sequence number at which the history begins
	Limit   HistoryLimit
	// GapUntil is the time, in Unix nanoseconds, before which a stream of chats has lost unread messages.
	GapUntil int64
	// IdleUntil is the time, in Unix nanoseconds, before which no stream had an unread message. It may be 0.
	IdleUntil int64

	// HasAllChats says that the history lacks only old messages that are no part of chats. It is not stored.
	HasAllChats bool

	// These fields describe the message that carries the Cursor, and are not stored.
	Origin   int    // index of its stream in Parts
	Excluded uint64 // how many of the sequence numbers that it skips do not stand for lost messages
}

// Part is the position in one stream of a list.
type Part struct {
	Stream  string
	Created time.Time
	Seq     uint64 // the stream's own sequence number
	Time    int64  // when that message was stored, in Unix nanoseconds; 0 if it has not been read

	// Joined is the stream's last sequence number when it joined the list. Up to that number, deleted messages are not lost, and messages
	// count only if they were stored later than After.
	Joined uint64
	After  int64

	Kinds Kinds // the kinds of events that the stream is known to yield
}

// Newest returns the time, in Unix nanoseconds, after which no message of the stream has been counted.
func (p *Part) Newest() int64 { return max(p.Time, p.After) }

// SkipTo moves the position forward without reading a message.
func (p *Part) SkipTo(seq uint64) {
	if seq > p.Seq {
		p.After = p.Newest()
		p.Seq = seq
		p.Time = 0
	}
}

// Position returns the Part as a position in its own stream.
func (p *Part) Position(subjects []string) Position {
	return Position{Stream: p.Stream, Created: p.Created, Subjects: subjects, Applied: Applied{Seq: p.Seq, Time: p.Time}}
}

// Clone returns a copy whose Parts may be modified.
func (c *Cursor) Clone() *Cursor {
	clone := *c
	clone.Parts = slices.Clone(c.Parts)
	return &clone
}

// Find returns the position in a listed or removed stream, or nil. The Cursor may be nil.
func (c *Cursor) Find(name string) *Part {
	if c == nil {
		return nil
	}
	for _, part := range slices.Concat(c.Parts, c.Removed) {
		if part.Stream == name {
			return &part
		}
	}
	return nil
}

// SplitList returns the sorted names in a list of streams.
func SplitList(list string) []string {
	names := strings.FieldsFunc(list, func(c rune) bool { return c == ',' })
	slices.Sort(names)
	return slices.Compact(names)
}

// IsMerged reports whether the position is in a merged stream.
func (p Position) IsMerged() bool { return p.Created.Equal(MergedCreated) }

// IsIn reports whether the position is in the named stream or list. The order of a list does not matter.
func (p Position) IsIn(name string) bool {
	if p.IsMerged() {
		return slices.Equal(SplitList(p.Stream), SplitList(name))
	}
	return p.Stream == name
}

// MissingAfter returns how many messages are missing between a sequence number and the message.
func (m *Message) MissingAfter(seq uint64) uint64 {
	missing := m.Seq - seq - 1
	if m.Cursor != nil {
		missing -= min(missing, m.Cursor.Excluded)
	}
	return missing
}

// Origin returns the stream and the sequence number under which NATS stores the message. The name is empty unless streams are merged.
func (m *Message) Origin() (name string, seq uint64) {
	if m.Cursor == nil {
		return "", m.Seq
	}
	part := &m.Cursor.Parts[m.Cursor.Origin]
	return part.Stream, part.Seq
}
