package stream

import (
	"time"

	"github.com/cespare/xxhash/v2"
)

// Position is a place in a stream: right after the last message applied. Each checkpoint has the one that led to its state.
type Position struct {
	Stream   string    // name
	Created  time.Time // when the stream was created: a later stream of the same name is another one
	Subjects []string  // filter as configured; empty for the whole stream
	Epoch    uint64    // how often the state continued with another stream, or with one that had lost its tail
	Applied            // the last message; Seq is 0 before the first, and later than it where the stream has a gap at its end
}

// SameStream reports whether both are in the same history of the same stream, so that their sequences compare.
func (p Position) SameStream(other Position) bool {
	return p.Stream == other.Stream && p.Created.Equal(other.Created) && p.Epoch == other.Epoch
}

// Applied identifies a message that was applied: a broker that lost its tail gives the same sequences to other messages.
type Applied struct {
	Seq   uint64 // in the stream
	Count uint64 // messages applied up to and including it; strictly increasing, may skip numbers
	Time  int64  // when it was stored, Unix nanoseconds
	Hash  uint64 // xxHash of the payload; 0 in format 1 of checkpoints, which has none that could be compared
}

// NewApplied returns what identifies a message. It runs for every message. The hash is no security measure and the stored
// time alone identifies nearly all messages, so a fast hash will do: it adds no measurable time to the fold.
func NewApplied(m *Message, count uint64) Applied {
	return Applied{m.Seq, count, m.Time, xxhash.Sum64(m.Data)}
}

// Is reports whether a message that the stream holds under the same sequence is this one.
func (a Applied) Is(m *Message) bool {
	return a.Time == m.Time && (a.Hash == 0 || a.Hash == xxhash.Sum64(m.Data))
}
