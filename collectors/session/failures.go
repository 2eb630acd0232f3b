package session

import (
	"math"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session/internal/table"
)

// FailuresSection is the name of the checkpoint section that holds the failures of chats.
const FailuresSection = "session.failures"

// maxFailureRecords limits each table of failures. At the limit, the oldest record is forgotten.
const maxFailureRecords = 1 << 17

// An ID that has succeeded this often after its first repeatedFailures belongs to a worker or to all users, and not to one chat.
const sharedIDSuccesses, repeatedFailures = 100, 2

// failures counts the failures in each chat, such as fallbacks, so that the baselines can limit the influence of one chat.
// Like ratings, the counts outlast their chat. Chats without failures need no memory.
type failures struct {
	// chats assigns a serial number to the key of each chat that had a failure. Deleting that record resets all counts of the chat.
	chats table.LRU[uint64]
	// counts holds the failures and successes of chats, and the records of peers. See hasher.failure for the keys.
	counts table.LRU[failureCount]
	serial uint64 // the last number assigned
}

// failureCount is a number of failures. It is valid only while its chat has the same serial number.
type failureCount struct{ serial, n uint64 }

// AddFailure counts the event of the latest Fact as a failure of its chat. The item, such as a tool, subdivides the counts and
// may be empty. It returns the chat's number of failures of that kind, which is 1 without a chat or for an ID that many chats
// share. If that number is between 2 and the limit, it also returns how many other chats have recently reached it. The count
// lasts for at least minPause without a failure, unless a new chat starts with the same ID.
func (t *State) AddFailure(f *Fact, item string, limit uint64, minPause time.Duration) (n uint64, peers float64) {
	if f.Chat == "" {
		return 1, 0
	}
	serial := t.failures.chats.Touch(t.keyOf(f), t.clock, t.clock-t.ratings.window)
	if *serial == 0 {
		t.failures.serial++
		*serial = t.failures.serial
	}
	n = t.increment(t.hash.failure(t.keyOf(f), f.Kind, item), *serial, t.failureCutoff(f, minPause))
	successes, _, _ := t.failures.counts.Get(t.successKey(f, item))
	if successes.serial == *serial && successes.n >= sharedIDSuccesses {
		n = 1
	}
	if t.failures.chats.Len() > maxFailureRecords {
		t.failures.chats.DropOldest()
	}
	if n == 1 || n > limit {
		return n, 0
	}
	return n, t.addPeer(f, item, n)
}

// AddSuccess is the counterpart of [State.AddFailure]. It counts only for the few chats that have failed repeatedly.
func (t *State) AddSuccess(f *Fact, item string) {
	if f.Chat == "" {
		return
	}
	serial, _, ok := t.failures.chats.Get(t.keyOf(f))
	if !ok {
		return
	}
	failed, _, _ := t.failures.counts.Get(t.hash.failure(t.keyOf(f), f.Kind, item))
	if failed.serial == serial && failed.n > repeatedFailures {
		t.increment(t.successKey(f, item), serial, 0)
	}
}

func (t *State) successKey(f *Fact, item string) uint64 {
	return t.hash.failure(^t.keyOf(f), f.Kind, item)
}

// increment adds 1 to a count of the chat with the given serial number, and returns the result.
func (t *State) increment(key, serial uint64, cutoff int64) uint64 {
	count := t.touchCount(key, cutoff)
	if count.serial != serial {
		*count = failureCount{serial: serial}
	}
	count.n++
	return count.n
}

// addPeer records that a chat has had n failures, and returns the number of other chats that did so before. Their weight
// halves every hour. The record holds the bits of the total weight, and too few bits of the latest chat's key to identify it.
func (t *State) addPeer(f *Fact, item string, n uint64) (peers float64) {
	key := t.hash.failure(uint64(f.Pair)<<32|n, f.Kind, item)
	own := t.keyOf(f)%math.MaxUint16 + 1
	latest, at, _ := t.failures.counts.Get(key)
	if latest.serial == own { // a chat is not its own peer, even after a pause
		return 0
	}
	peers = math.Float64frombits(latest.n) * math.Exp2(-time.Duration(t.clock-at).Hours())
	*t.touchCount(key, 0) = failureCount{own, math.Float64bits(peers + 1)}
	return peers
}

// touchCount returns a record for writing, after resetting it if it was last changed at or before the cutoff.
func (t *State) touchCount(key uint64, cutoff int64) *failureCount {
	if t.failures.counts.Len() >= maxFailureRecords {
		t.failures.counts.DropOldest()
	}
	return t.failures.counts.Touch(key, t.clock, cutoff)
}

// failureCutoff returns the time at or before which a count has expired. If a bot reports only calls, no
// event ever starts another chat with the same ID, so the idle timeout stands in for the end of the chat.
func (t *State) failureCutoff(f *Fact, minPause time.Duration) int64 {
	if f.Kind.Has(event.Standalone) && t.chats.Get(t.keyOf(f)) == 0 {
		return t.clock - max(int64(t.chats.timeouts[t.chats.classOf(f.Channel)]), int64(minPause))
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
