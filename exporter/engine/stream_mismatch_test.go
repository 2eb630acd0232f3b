package engine

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func onMismatch(p config.Policy) func(*config.Config) {
	return func(c *config.Config) { c.OnMismatch = p }
}

// otherMessages returns n messages that differ from the first messages of simulatedMessages.
func otherMessages(n int) []stream.Message {
	list := simulatedMessages(500 + n)[500:]
	for i := range list {
		list[i].Seq = uint64(i + 1)
	}
	return list
}

// recreatedSizes lists how many messages a recreated stream has in the tests. One size is smaller
// than the original stream's 100 messages, and one is larger.
var recreatedSizes = []int{0, 200}

func TestRecreatedStreamHaltsEngine(t *testing.T) {
	t.Parallel()
	for _, n := range recreatedSizes {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			b, store := newBroker(simulatedMessages(100)), &memoryStore{}
			r := run(t, testConfig(fastWatch), b, store)
			r.waitLive(100)
			b.recreate(otherMessages(n))
			halted := func() {
				t.Helper()
				r.waitPhase(PhaseMismatch)
				r.waitFor("the mismatch metric is set", func() bool { return r.value(self.Mismatch, "field", "created") == 1 })
				require.EqualValues(t, 1, r.value(self.Mismatch))
				ok, text := r.Status().Ready()
				require.False(t, ok)
				require.Contains(t, text, "created")
				require.False(t, r.servesKPIs())
				require.EqualValues(t, 100, r.Position().Seq)
				r.requireState(oracle(testConfig(), simulatedMessages(100)))
			}
			halted()
			require.NoError(t, r.close())

			r = run(t, testConfig(), b, store) // a restarted engine halts too
			halted()
			require.NoError(t, r.close())
			require.EqualValues(t, 100, store.newest().Seq)
		})
	}
}

// A stream that was restored from a backup has a new creation time but the same messages. Counting
// must continue where it stopped, even if the Rebase or Reset policy is still configured from an
// earlier incident. With the default policy, the engine waits while the restore is incomplete.
func TestStreamRestoredFromBackupIsAdopted(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	all := simulatedMessages(150)
	for _, p := range []config.Policy{config.Resume, config.Rebase, config.Reset} {
		t.Run(string(p), func(t *testing.T) {
			b, store := newBroker(all[:100]), &memoryStore{}
			r := run(t, testConfig(fastWatch, onMismatch(p)), b, store)
			r.waitLive(100)
			if p == config.Resume {
				b.recreate(all[:60])
				r.waitPhase(PhaseMismatch)
			}
			b.recreate(all)
			r.waitLive(150)
			r.requireState(oracle(testConfig(), all))
			require.EqualValues(t, 1, r.value(self.Epoch))
			require.Zero(t, r.value(self.Mismatch))
			require.Zero(t, r.value(self.BrokerLost))
			require.NoError(t, r.close())

			r = run(t, testConfig(fastWatch, onMismatch(p)), b, store)
			r.waitLive(150)
			require.EqualValues(t, 1, r.value(self.Epoch))
			r.requireState(oracle(testConfig(), all))
			b.recreate(all)
			r.waitFor("the stream is adopted again", func() bool { return r.Position().Epoch == 2 })
			require.NoError(t, r.close())
			require.EqualValues(t, 2, store.newest().Epoch, "the epoch must be saved even without new messages")
		})
	}
}

// The exporter keeps publishing ticks after the bots have stopped and the stream has been backed up.
func TestRestoredStreamMayLackOnlyTicks(t *testing.T) {
	t.Parallel()
	all := simulatedMessages(103)
	withTicks := slices.Clone(all[:100])
	for i := range uint64(5) {
		withTicks = append(withTicks, stream.Message{Seq: 101 + i, Time: all[99].Time, Header: map[string][]string{event.TickHeader: {"1"}}})
	}
	for name, restored := range map[string][]stream.Message{"no ticks": all[:100], "some ticks": withTicks[:102], "new events": all} {
		t.Run(name, func(t *testing.T) {
			b := newBroker(withTicks)
			r := run(t, testConfig(fastWatch), b, &memoryStore{})
			r.waitLive(105)
			b.recreate(all[:99])
			r.waitPhase(PhaseMismatch)

			b.recreate(restored)
			r.waitFor("the stream is adopted", func() bool { return r.Position().Epoch == 1 })
			r.waitLive(uint64(len(restored)))
			r.requireState(oracle(testConfig(), restored))
			require.Zero(t, r.value(self.BrokerLost))
		})
	}
}

// A recreated stream has already dropped every sequence number in the engine's history of applied
// messages. The engine must find that out with one request to the stream leader, not with one
// request per message.
func TestDroppedHistoryNeedsOneLeaderQuery(t *testing.T) {
	t.Parallel()
	b := newBroker(simulatedMessages(100))
	r := run(t, testConfig(), b, &memoryStore{})
	r.waitLive(100)
	require.NoError(t, r.close())
	b.recreate(simulatedMessages(600)[500:])
	b.change(func(b *fakeBroker) { b.first, b.aheadCalls = 501, 0 })
	require.ErrorAs(t, r.adoptRestoredStream(t.Context(), &stream.Mismatch{Field: "created"}), new(unrelatedStreamError))
	require.Equal(t, 1, b.aheadCalls)
}

// The Rebase and Reset policies are meant for a replaced stream. If the broker only loses its
// newest messages, the engine must resume after the last surviving message under these policies
// too.
func TestLostTailIgnoresRebaseAndResetPolicies(t *testing.T) {
	t.Parallel()
	all := simulatedMessages(100)
	for _, p := range []config.Policy{config.Rebase, config.Reset} {
		t.Run(string(p), func(t *testing.T) {
			b := newBroker(all)
			r := run(t, testConfig(fastWatch, onMismatch(p)), b, &memoryStore{})
			r.waitLive(100)
			now := divergedHistory(all, 90, 30)
			b.replaceHistory(now)
			r.waitFor("new history is followed", func() bool { s := r.Status(); return s.Position.Epoch == 1 && s.Phase == PhaseLive })
			r.waitLive(120)
			r.requireState(oracle(testConfig(), all, now[90:]))
			require.EqualValues(t, 10, r.value(self.BrokerLost))
		})
	}
}

// Until it has counted a message, the engine switches to a recreated stream regardless of the
// mismatch policy. It also accepts a subject filter that was corrected after the first start.
func TestEmptyStateFollowsAnyStream(t *testing.T) {
	t.Parallel()
	for _, p := range []config.Policy{config.Halt, config.Resume, config.Rebase, config.Reset} {
		t.Run(string(p), func(t *testing.T) {
			b, store := newBroker(nil), &memoryStore{}
			b.filter = []string{"wrong"}
			r := run(t, testConfig(fastWatch, onMismatch(p)), b, store)
			r.waitLive(0)
			b.recreate(nil)
			r.waitFor("new stream is followed", func() bool { return r.Position().Created.Equal(b.created) })
			r.waitLive(0)
			require.NoError(t, r.close())

			b = newBroker(otherMessages(20))
			r = run(t, testConfig(onMismatch(p)), b, store)
			r.waitLive(20)
			require.Zero(t, r.value(self.Epoch), "the epoch must not change while the state is empty")
			r.requireState(oracle(testConfig(), otherMessages(20)))
		})
	}
}

// The stream loses its tail and reuses the sequence numbers for other messages. Nothing is applied
// if the policy is Halt, or if the stream has no message in common with the state.
func TestHaltOnLostTail(t *testing.T) {
	t.Parallel()
	for _, v := range []struct {
		field string
		n     int
	}{{"last_sequence", 60}, {"anchor", 130}} {
		for _, p := range []config.Policy{config.Halt, config.Resume} {
			t.Run(v.field+" "+string(p), func(t *testing.T) {
				store := &memoryStore{}
				r := run(t, testConfig(), newBroker(simulatedMessages(100)), store)
				r.waitLive(100)
				require.NoError(t, r.close())
				r = run(t, testConfig(onMismatch(p)), newBroker(otherMessages(v.n)), store)
				r.waitPhase(PhaseMismatch)
				r.waitFor("the mismatch metric is set", func() bool { return r.value(self.Mismatch, "field", v.field) == 1 })
				if p == config.Resume {
					r.waitFor("the status gives the reason", func() bool {
						_, text := r.Status().Ready()
						return containsAll(text, "failed to resume automatically: the stream contains none of the messages recorded in the checkpoint (100 checked)")
					})
				}
				r.requireState(oracle(testConfig(), simulatedMessages(100)))
			})
		}
	}
}

func TestHaltEndsWhenOriginalStreamReturns(t *testing.T) {
	t.Parallel()
	all := simulatedMessages(150)
	b := newBroker(all[:100])
	r := run(t, testConfig(fastWatch), b, &memoryStore{})
	r.waitLive(100)
	b.recreate(otherMessages(10))
	r.waitPhase(PhaseMismatch)
	b.change(func(b *fakeBroker) { b.created, b.messages = b.created.Add(-time.Hour), all })
	r.waitLive(150)
	require.Zero(t, r.value(self.Mismatch))
	require.True(t, r.servesKPIs())
	r.requireState(oracle(testConfig(), all))
}

func TestRebaseKeepsTotals(t *testing.T) {
	t.Parallel()
	for _, n := range recreatedSizes {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			b, store := newBroker(simulatedMessages(100)), &memoryStore{}
			r := run(t, testConfig(fastWatch, onMismatch(config.Rebase)), b, store)
			r.waitLive(100)
			began := r.value(self.FirstEvent)
			b.recreate(otherMessages(n))
			r.waitFor("new stream is followed", func() bool { s := r.Status(); return s.Position.Epoch == 1 && s.Phase == PhaseLive })
			r.waitLive(uint64(n))
			r.requireState(oracle(testConfig(), simulatedMessages(100), otherMessages(n)))
			require.EqualValues(t, 1, r.value(self.Epoch))
			require.Zero(t, r.value(self.Mismatch))
			require.Zero(t, r.value(collectors.EventsLost))
			require.Equal(t, began, r.value(self.FirstEvent), "the time of the first event must not change")
			require.NoError(t, r.close())
			require.EqualValues(t, 1, store.newest().Epoch, "the epoch must be saved even without new messages")

			r = run(t, testConfig(onMismatch(config.Rebase)), b, store)
			r.waitLive(uint64(n))
			require.EqualValues(t, 1, r.value(self.Epoch), "a restart does not rebase again")
			r.requireState(oracle(testConfig(), simulatedMessages(100), otherMessages(n)))
		})
	}
}

func TestKPIsAreWithheldWhileReplacementStreamIsReplayed(t *testing.T) {
	t.Parallel()
	for _, p := range []config.Policy{config.Rebase, config.Reset} {
		t.Run(string(p), func(t *testing.T) {
			b := newBroker(simulatedMessages(100))
			r := run(t, testConfig(fastWatch, onMismatch(p)), b, &memoryStore{})
			r.waitLive(100)
			b.change(func(b *fakeBroker) { b.deliverUpTo = 40 })
			b.recreate(otherMessages(80))
			r.waitFor("half of the messages are applied", func() bool { s := r.Status(); return s.Position.Epoch == 1 && s.Position.Seq == 40 })
			require.False(t, r.servesKPIs())
			b.change(func(b *fakeBroker) { b.deliverUpTo = 0 })
			r.waitFor("all messages are applied", func() bool { s := r.Status(); return s.Phase == PhaseLive && s.Position.Seq == 80 })
			require.True(t, r.servesKPIs())
		})
	}
}

func TestResetDiscardsState(t *testing.T) {
	t.Parallel()
	b, store := newBroker(simulatedMessages(100)), &memoryStore{}
	r := run(t, testConfig(fastWatch, onMismatch(config.Reset)), b, store)
	r.waitLive(100)
	require.True(t, r.servesKPIs()) // scrape the old state before it is discarded
	b.recreate(otherMessages(60))
	r.waitFor("new stream is followed", func() bool { s := r.Status(); return s.Position.Epoch == 1 && s.Phase == PhaseLive })
	r.waitLive(60)
	r.requireState(oracle(testConfig(), otherMessages(60)))
	want := oracle(testConfig(), otherMessages(60))
	require.Equal(t, totalEvents(want), r.value(collectors.Events))
	require.NoError(t, r.close())
	require.EqualValues(t, 60, store.newest().Seq)
}

func totalEvents(set *collectors.Set) (sum float64) {
	for _, f := range set.Families() {
		if n, ok := f.(metric.Scalars); ok && f.Def() == collectors.Events {
			for _, v := range n.Read(nil, 0) {
				sum += v
			}
		}
	}
	return sum
}

func TestMismatchErrorNamesRemedy(t *testing.T) {
	const rebase = "restore the original stream, or restart with --on-stream-mismatch=rebase (keep the totals) or reset (discard them); " +
		"to count another stream separately, such as after a trial, use an empty --storage.path"
	for field, want := range map[string]string{
		"created":       "its creation time is new, expected old; " + rebase,
		"last_sequence": "its last sequence number is new, expected old; " + rebase,
		"anchor":        "the message at the last counted position is new, expected old; " + rebase,
		"subjects": "the subject filter is new, expected old; " +
			"change --nats.subjects or --mapping.file back, or restart with --on-stream-mismatch=reset to discard the totals",
	} {
		t.Run(field, func(t *testing.T) {
			err := &stream.Mismatch{Field: field, Want: "old", Have: "new"}
			require.EqualError(t, err, "stream does not match the checkpoint ("+field+"): "+want+"; see deploy/docs/how-to/recovery.md")
		})
	}
}
