package session

import (
	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session/internal/table"
)

// FailuresSection is the name of the checkpoint section that holds the failures of chats. Releases up to 0.6.0 do
// not write it, and they ignore it when they read a checkpoint.
const FailuresSection = "session.failures"

// MaxFailures is the limit that [State.ReachedMaxFailures] checks.
const MaxFailures = 2

// maxFailureRecords limits each table of failures. At the limit, the oldest record is forgotten.
const maxFailureRecords = 1 << 17

// failures counts the failures in each chat, such as fallbacks, so that the baselines can limit the influence of one chat.
// Like ratings, the counts outlast their chat. Chats without failures need no memory.
type failures struct {
	// chats assigns a serial number to the key of each chat that had a failure. Deleting that record resets all counts of the chat.
	chats  table.LRU[uint64]
	counts table.LRU[failureCount] // see hasher.failure for the keys
	serial uint64                  // the last number assigned
}

// failureCount is a number of failures. It is valid only while its chat has the same serial number.
type failureCount struct{ serial, n uint64 }

// ReachedMaxFailures reports whether AddFailure was called MaxFailures times for the chat and the event kind of the latest
// Fact. The item, such as a tool, subdivides the counts and may be empty.
func (t *State) ReachedMaxFailures(f *Fact, item string) bool {
	if f.Chat == "" {
		return false
	}
	if i := t.openChatOf(f); i != 0 && t.chats.At(i).fewFailures {
		return false
	}
	serial, _, ok := t.failures.chats.Get(t.keyOf(f))
	if !ok {
		return false
	}
	count, at, _ := t.failures.counts.Get(t.hash.failure(t.keyOf(f), f.Kind, item))
	return count.serial == serial && count.n >= MaxFailures && at > t.failureCutoff(f)
}

// openChatOf returns the index of the event's chat, or 0 if that chat is not open. Unlike Fact.chat, it also works for calls.
func (t *State) openChatOf(f *Fact) uint32 {
	if f.Kind.Has(event.Standalone) {
		return t.chats.Get(t.keyOf(f))
	}
	return f.chat
}

// AddFailure counts the event of the latest Fact as a failure of its chat, if it has a chat.
func (t *State) AddFailure(f *Fact, item string) {
	if f.Chat == "" {
		return
	}
	serial := t.failures.chats.Touch(t.keyOf(f), t.clock, t.clock-t.ratings.window)
	if *serial == 0 {
		t.failures.serial++
		*serial = t.failures.serial
	}
	count := t.failures.counts.Touch(t.hash.failure(t.keyOf(f), f.Kind, item), t.clock, t.failureCutoff(f))
	if count.serial != *serial {
		*count = failureCount{serial: *serial}
	}
	count.n++
	if i := t.openChatOf(f); i != 0 && count.n >= MaxFailures {
		t.chats.Edit(i).fewFailures = false
	}
	if t.failures.chats.Len() > maxFailureRecords {
		t.failures.chats.DropOldest()
	}
	if t.failures.counts.Len() > maxFailureRecords {
		t.failures.counts.DropOldest()
	}
}

// failureCutoff returns the time at or before which a count has expired. If a bot reports only calls, no
// event ever starts another chat with the same ID, so the idle timeout stands in for the end of the chat.
func (t *State) failureCutoff(f *Fact) int64 {
	if f.Kind.Has(event.Standalone) && t.openChatOf(f) == 0 {
		return t.clock - int64(t.chats.timeouts[t.chats.classOf(f.Channel)])
	}
	return t.clock - t.ratings.window
}

// expire removes the records that were last changed at or before the given time.
func (s *failures) expire(until int64) {
	for s.chats.Len() > 0 && s.chats.Oldest() <= until {
		s.chats.DropOldest()
	}
	for s.counts.Len() > 0 && s.counts.Oldest() <= until {
		s.counts.DropOldest()
	}
}

// freeze takes a snapshot and returns a function that writes it.
func (s *failures) freeze() func(*codec.Writer) {
	last := s.serial
	chats := s.chats.Freeze(func(w *codec.Writer, serial *uint64) { w.Uint(*serial) })
	counts := s.counts.Freeze(func(w *codec.Writer, c *failureCount) {
		w.Uint(c.serial)
		w.Uint(c.n)
	})
	return func(w *codec.Writer) {
		w.Uint(last)
		chats(w)
		counts(w)
	}
}

// load restores the output of freeze.
func (s *failures) load(r *codec.Reader) {
	s.serial = r.Uint()
	s.chats.Restore(r, func(r *codec.Reader, serial *uint64) { *serial = r.Uint() })
	s.counts.Restore(r, func(r *codec.Reader, c *failureCount) { *c = failureCount{r.Uint(), r.Uint()} })
}
