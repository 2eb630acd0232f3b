package exporter

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

func onMismatch(p config.Policy) func(*config.Config) {
	return func(c *config.Config) { c.OnMismatch = p }
}

// other makes up messages that differ from those of stored.
func other(n int) []stream.Message {
	list := stored(500 + n)[500:]
	for i := range list {
		list[i].Seq = uint64(i + 1)
	}
	return list
}

// recreated are the messages of another stream, where the old one had 100.
var recreated = []int{0, 200}

func TestHalt(t *testing.T) {
	for _, n := range recreated {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			b, store := newBroker(stored(100)), &shelf{}
			r := run(t, quick(watchful), b, store)
			r.live(100)
			b.recreate(other(n))
			halted := func() {
				t.Helper()
				r.phase(PhaseMismatch)
				r.until("metric tells", func() bool { return r.value(self.Mismatch, "field", "created") == 1 })
				require.EqualValues(t, 1, r.value(self.Mismatch))
				ok, text := r.Status().Ready()
				require.False(t, ok)
				require.Contains(t, text, "created")
				require.False(t, r.shown())
				require.EqualValues(t, 100, r.Position().Seq)
				r.equals(oracle(quick(), stored(100)))
			}
			halted()
			require.NoError(t, r.close())

			r = run(t, quick(), b, store) // and so does one that starts on it
			halted()
			require.NoError(t, r.close())
			require.EqualValues(t, 100, store.newest().Seq)
		})
	}
}

// A stream that was restored from a backup has another creation time and the same messages: counting goes on, also with a
// policy that was left from an earlier decision. While it is restored, its end is missing.
func TestRestoredStream(t *testing.T) {
	all := stored(150)
	for _, p := range []config.Policy{config.Resume, config.Rebase, config.Reset} {
		b, store := newBroker(all[:100]), &shelf{}
		r := run(t, quick(watchful, onMismatch(p)), b, store)
		r.live(100)
		if p == config.Resume {
			b.recreate(all[:60])
			r.phase(PhaseMismatch)
		}
		b.recreate(all)
		r.live(150)
		r.equals(oracle(quick(), all))
		require.EqualValues(t, 1, r.value(self.Epoch))
		require.Zero(t, r.value(self.Mismatch))
		require.Zero(t, r.value(self.BrokerLost))
		require.NoError(t, r.close())

		r = run(t, quick(watchful, onMismatch(p)), b, store)
		r.live(150)
		require.EqualValues(t, 1, r.value(self.Epoch))
		r.equals(oracle(quick(), all))
		b.recreate(all)
		r.until("it is followed again", func() bool { return r.Position().Epoch == 2 })
		require.NoError(t, r.close())
		require.EqualValues(t, 2, store.newest().Epoch, "saved, though no message came")
	}
}

// Where a new stream has dropped everything that could be compared, the leader is asked once, and not for each known message.
func TestNothingToCompare(t *testing.T) {
	b := newBroker(stored(100))
	r := run(t, quick(), b, &shelf{})
	r.live(100)
	require.NoError(t, r.close())
	b.recreate(stored(600)[500:])
	b.change(func(b *broker) { b.first, b.asked = 501, 0 })
	require.ErrorAs(t, r.adopt(t.Context(), &stream.Mismatch{Field: "created"}), new(unrelated))
	require.Equal(t, 1, b.asked)
}

// The broker loses its last messages while a policy for another stream is still set.
func TestLostTailWithOldPolicy(t *testing.T) {
	all := stored(100)
	for _, p := range []config.Policy{config.Rebase, config.Reset} {
		b := newBroker(all)
		r := run(t, quick(watchful, onMismatch(p)), b, &shelf{})
		r.live(100)
		now := rewritten(all, 90, 30)
		b.lostTail(now)
		r.until("new history is followed", func() bool { s := r.Status(); return s.Position.Epoch == 1 && s.Phase == PhaseLive })
		r.live(120)
		r.equals(oracle(quick(), all, now[90:]))
		require.EqualValues(t, 10, r.value(self.BrokerLost))
	}
}

// Before the first message there is nothing to protect, whatever the policy: a stream that is made anew is followed, and
// so is one with other subjects, which somebody corrected after the first start.
func TestNothingToProtect(t *testing.T) {
	for _, p := range []config.Policy{config.Halt, config.Resume, config.Rebase, config.Reset} {
		b, store := newBroker(nil), &shelf{}
		b.filter = []string{"wrong"}
		r := run(t, quick(watchful, onMismatch(p)), b, store)
		r.live(0)
		b.recreate(nil)
		r.until("new stream is followed", func() bool { return r.Position().Created.Equal(b.created) })
		r.live(0)
		require.NoError(t, r.close())

		b = newBroker(other(20))
		r = run(t, quick(onMismatch(p)), b, store)
		r.live(20)
		require.Zero(t, r.value(self.Epoch), "the state is that of one stream")
		r.equals(oracle(quick(), other(20)))
	}
}

// The tail of the stream is lost, and its sequences come again with other messages. When that is to be decided by a
// person, or the stream has nothing in common with the state, nothing is folded.
func TestHaltOnLostTail(t *testing.T) {
	for _, v := range []struct {
		field string
		n     int
	}{{"last_sequence", 60}, {"anchor", 130}} {
		for _, p := range []config.Policy{config.Halt, config.Resume} {
			t.Run(v.field+" "+string(p), func(t *testing.T) {
				store := &shelf{}
				r := run(t, quick(), newBroker(stored(100)), store)
				r.live(100)
				require.NoError(t, r.close())
				r = run(t, quick(onMismatch(p)), newBroker(other(v.n)), store)
				r.phase(PhaseMismatch)
				r.until("metric tells", func() bool { return r.value(self.Mismatch, "field", v.field) == 1 })
				if p == config.Resume {
					r.until("reason is told", func() bool {
						_, text := r.Status().Ready()
						return contains(text, "cannot resume: the stream has none of the 100 messages")
					})
				}
				r.equals(oracle(quick(), stored(100)))
			})
		}
	}
}

// Halt ends when the stream is again the one it was.
func TestHaltEnds(t *testing.T) {
	all := stored(150)
	b := newBroker(all[:100])
	r := run(t, quick(watchful), b, &shelf{})
	r.live(100)
	b.recreate(other(10))
	r.phase(PhaseMismatch)
	b.change(func(b *broker) { b.created, b.messages = b.created.Add(-time.Hour), all })
	r.live(150)
	require.Zero(t, r.value(self.Mismatch))
	require.True(t, r.shown())
	r.equals(oracle(quick(), all))
}

func TestRebase(t *testing.T) {
	for _, n := range recreated {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			b, store := newBroker(stored(100)), &shelf{}
			r := run(t, quick(watchful, onMismatch(config.Rebase)), b, store)
			r.live(100)
			began := r.value(self.FirstEvent)
			b.recreate(other(n))
			r.until("new stream is followed", func() bool { s := r.Status(); return s.Position.Epoch == 1 && s.Phase == PhaseLive })
			r.live(uint64(n))
			r.equals(oracle(quick(), stored(100), other(n)))
			require.EqualValues(t, 1, r.value(self.Epoch))
			require.Zero(t, r.value(self.Mismatch))
			require.Zero(t, r.value(collectors.EventsLost))
			require.Equal(t, began, r.value(self.FirstEvent), "counting began where it did")
			require.NoError(t, r.close())
			require.EqualValues(t, 1, store.newest().Epoch, "saved, also when no message came")

			r = run(t, quick(onMismatch(config.Rebase)), b, store)
			r.live(uint64(n))
			require.EqualValues(t, 1, r.value(self.Epoch), "a restart does not rebase again")
			r.equals(oracle(quick(), stored(100), other(n)))
		})
	}
}

// So it is when the stream is replaced while it is followed.
func TestLiveRebaseCatchesUp(t *testing.T) {
	for _, p := range []config.Policy{config.Rebase, config.Reset} {
		b := newBroker(stored(100))
		r := run(t, quick(watchful, onMismatch(p)), b, &shelf{})
		r.live(100)
		b.change(func(b *broker) { b.hold = 40 })
		b.recreate(other(80))
		r.until("half is folded", func() bool { s := r.Status(); return s.Position.Epoch == 1 && s.Position.Seq == 40 })
		require.False(t, r.shown())
		b.change(func(b *broker) { b.hold = 0 })
		r.until("all is folded", func() bool { s := r.Status(); return s.Phase == PhaseLive && s.Position.Seq == 80 })
		require.True(t, r.shown())
	}
}

func TestReset(t *testing.T) {
	b, store := newBroker(stored(100)), &shelf{}
	r := run(t, quick(watchful, onMismatch(config.Reset)), b, store)
	r.live(100)
	require.True(t, r.shown()) // views of the old state exist
	b.recreate(other(60))
	r.until("new stream is followed", func() bool { s := r.Status(); return s.Position.Epoch == 1 && s.Phase == PhaseLive })
	r.live(60)
	r.equals(oracle(quick(), other(60)))
	want := oracle(quick(), other(60))
	require.Equal(t, eventsOf(want), r.value(collectors.Events))
	require.NoError(t, r.close())
	require.EqualValues(t, 60, store.newest().Seq)
}

func eventsOf(set *collectors.Set) (sum float64) {
	for _, f := range set.Families() {
		if n, ok := f.(metric.Scalars); ok && f.Def() == collectors.Events {
			for _, v := range n.Read(nil, 0) {
				sum += v
			}
		}
	}
	return sum
}

// Who reads the log learns what the stream is, what it was, and how to go on.
func TestMismatchSaysHowToGoOn(t *testing.T) {
	for field, way := range map[string]string{
		"created": "--on-stream-mismatch says how to go on", "subjects": "restore --nats.subjects, or start over with --on-stream-mismatch=reset",
	} {
		require.EqualError(t, &stream.Mismatch{Field: field, Want: "old", Have: "new"}, "the stream is not the one of the checkpoint: "+field+" is new, expected old; "+way)
	}
}
