package engine

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// divergedHistory returns the messages of a stream that lost its newest messages and then received
// others. The result is all[:common], followed by n new messages with later stored times.
func divergedHistory(all []stream.Message, common, n int) []stream.Message {
	list := slices.Clone(all[:common])
	last := all[len(all)-1].Time
	for i, m := range simulatedMessages(5000 + n)[5000:] {
		m.Seq, m.Time = uint64(common+i+1), max(m.Time, last+1+int64(i))
		list = append(list, m)
	}
	return list
}

// replaceHistory replaces the broker's messages, as happens when a power failure loses the tail of
// the stream.
func (b *fakeBroker) replaceHistory(messages []stream.Message) {
	b.change(func(b *fakeBroker) { b.messages, b.orphan = messages, true })
}

// Messages that the broker lost stay counted, and the messages that replace them are counted once.
func TestResumeAfterLostTailCountsOnce(t *testing.T) {
	t.Parallel()
	const n = 3000
	all := simulatedMessages(n)
	for _, live := range []bool{true, false} {
		for _, v := range testutil.Sample(3, []struct{ common, fresh int }{
			// Each case gives how many messages survive and how many new messages follow. In this
			// row, the loss is within the last 1,024 messages, which the engine remembers
			// individually.
			{n - 1, 0}, {n - 1, 1}, {n - 10, 3}, {n - 10, 10}, {n - 10, 500}, {n - 1023, 20}, {n - 1023, 2000},
			// In this row, the loss goes back further, so the engine must search by stored time.
			{n - 1024, 5}, {n - 1500, 700}, {n - 1500, 3000}, {2000, 0}, {1900, 50},
		}) {
			// If the engine keeps running during the loss, test only some of the cases. It recovers
			// in the same way as after a restart, and only detects the loss differently.
			if live && v.fresh%100 != 0 {
				continue
			}
			t.Run(fmt.Sprint(live, v), func(t *testing.T) {
				if v.fresh > 2000 || live && v.fresh > 500 { // the other cases take the same paths with fewer messages
					testutil.Slow(t)
				}
				t.Parallel()
				store := &memoryStore{}
				b := newBroker(all)
				r := run(t, testConfig(fastWatch), b, store)
				r.waitLive(n)
				if !live {
					require.NoError(t, r.close())
				}
				diverged := divergedHistory(all, v.common, v.fresh)
				b.replaceHistory(diverged)
				if !live {
					r = run(t, testConfig(fastWatch), b, store)
				}
				r.waitFor("new history is followed", func() bool { s := r.Status(); return s.Position.Epoch == 1 && s.Phase == PhaseLive })
				r.waitLive(uint64(len(diverged)))
				want := oracle(testConfig(), all, diverged[v.common:])
				r.requireState(want)
				require.EqualValues(t, n-v.common, r.value(self.BrokerLost))
				require.Zero(t, r.value(self.Mismatch))
				require.Zero(t, r.value(collectors.EventsLost))
				require.Contains(t, r.log.String(), "NATS lost its newest messages")
				require.NoError(t, r.close())

				r = run(t, testConfig(), b, store) // a restart must not handle the same loss a second time
				r.waitLive(uint64(len(diverged)))
				require.EqualValues(t, 1, r.value(self.Epoch))
				require.EqualValues(t, n-v.common, r.value(self.BrokerLost), "the loss must survive a restart")
				r.requireState(want)
				require.NoError(t, r.close())
			})
		}
	}
}

// The broker repeatedly loses a random number of its newest messages while the engine is stopped.
// Every message that the engine has ever read must still be counted exactly once.
func TestResumeAfterRepeatedRandomTailLoss(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	seed := rand.Uint64()
	t.Logf("seed %d", seed)
	random := rand.New(rand.NewPCG(seed, 0))
	pool := simulatedMessages(32_000)
	clock := pool[0].Time
	fresh := func(after uint64, n int) (list []stream.Message) {
		for range n {
			m := pool[0]
			pool, clock, after = pool[1:], clock+1+random.Int64N(1e6), after+1
			m.Seq, m.Time = after, clock
			list = append(list, m)
		}
		return list
	}
	history := fresh(0, 2000)
	counted := slices.Clone(history)
	b, store, lost := newBroker(history), &memoryStore{}, 0
	for range 12 {
		r := run(t, testConfig(), b, store)
		end := history[len(history)-1].Seq
		r.waitLive(end)
		require.NoError(t, r.close())
		saved := store.newest().Raw
		require.Equal(t, encodeSections(oracle(testConfig(), counted).Sections()), saved[:len(saved)-1], "the sections before the report history")
		require.EqualValues(t, lost, store.newest().Lost)

		keep := len(history) - 1 - random.IntN(min(1500, len(history)-1))
		lost += len(history) - keep
		more := fresh(uint64(keep), 1+random.IntN(2500))
		history = append(slices.Clone(history[:keep]), more...)
		counted = append(counted, more...)
		b.replaceHistory(history)
	}
}

// After the broker has lost its newest messages, the engine searches for the last message that
// survived. Messages that were deleted or dropped by retention must not mislead that search.
func TestResumeIgnoresDeletedMessages(t *testing.T) {
	t.Parallel()
	all := simulatedMessages(2000)
	for name, change := range testutil.SampleMap(1, map[string]func(b *fakeBroker, now []stream.Message){
		"around the divergence": func(b *fakeBroker, now []stream.Message) { b.messages = slices.Delete(now, 1880, 1960) },
		"every second": func(b *fakeBroker, now []stream.Message) {
			b.messages = slices.DeleteFunc(now, func(m stream.Message) bool { return m.Seq%2 == 0 })
		},
		"all but few": func(b *fakeBroker, now []stream.Message) { b.messages, b.first = now[1895:], 1896 },
	}) {
		t.Run(name, func(t *testing.T) {
			store := &memoryStore{}
			b := newBroker(all)
			r := run(t, testConfig(), b, store)
			r.waitLive(2000)
			require.NoError(t, r.close())
			now := divergedHistory(all, 1900, 300)
			b.change(func(b *fakeBroker) { change(b, slices.Clone(now)) })
			left := slices.DeleteFunc(slices.Clone(b.messages), func(m stream.Message) bool { return m.Seq <= 1900 })
			r = run(t, testConfig(), b, store)
			r.waitLive(left[len(left)-1].Seq)
			set := oracle(testConfig(), all, left)
			r.mu.Lock()
			want := totalEvents(set)
			r.mu.Unlock()
			require.Equal(t, want, r.value(collectors.Events), "counted once")
			require.NotZero(t, r.value(self.BrokerLost))
		})
	}
}

func TestMismatchNamesTheNewestDifferentMessageIfTheLastWasDeleted(t *testing.T) {
	t.Parallel()
	all := simulatedMessages(20)
	store := &memoryStore{}
	r := run(t, testConfig(), newBroker(all), store)
	r.waitLive(20)
	require.NoError(t, r.close())
	withoutLastApplied := slices.Delete(divergedHistory(all, 15, 10), 19, 20)

	r = run(t, testConfig(onMismatch(config.Halt)), newBroker(withoutLastApplied), store)

	r.waitFor("the status has a mismatch", func() bool { return r.Status().Mismatch != nil })
	want := "message 19 stored at " + time.Unix(0, all[18].Time).UTC().String()
	require.Equal(t, &stream.Mismatch{Field: "anchor", Want: want, Have: "a different message"}, r.Status().Mismatch)
}

// If the broker loses more than the last 1,024 messages, the engine relies on stored times to find
// where to resume. It must refuse to resume if the broker's clock went backwards.
func TestResumeFailsIfBrokerClockWentBack(t *testing.T) {
	t.Parallel()
	all, store := simulatedMessages(3000), &memoryStore{}
	b := newBroker(all)
	r := run(t, testConfig(), b, store)
	r.waitLive(3000)
	require.NoError(t, r.close())
	now := divergedHistory(all, 1500, 2000)
	for i := range now[1500:] {
		now[1500+i].Time = all[1400].Time + int64(i)
	}
	b.replaceHistory(now)
	r = run(t, testConfig(), b, store)
	var reason string
	r.waitFor("the status gives the reason", func() (found bool) {
		_, text := r.Status().Ready()
		_, reason, found = strings.Cut(text, "; failed to resume automatically: ")
		return found
	})
	require.Equal(t, "the NATS server's clock went backwards between messages 1024 and 1977 (message 1977 was stored at "+
		time.Unix(0, now[1976].Time).UTC().String()+")", reason)
	r.requireState(oracle(testConfig(), all))
	require.NoError(t, r.close())
	require.EqualValues(t, 3000, store.newest().Seq)
}

// After a leader change, a replicated stream may briefly lack its newest messages. The engine waits
// for a grace period before it counts them as lost, and counts no loss if they reappear in time.
func TestResumeWaitsForReplicas(t *testing.T) {
	t.Parallel()
	all := simulatedMessages(200)
	synctest.Test(t, func(t *testing.T) {
		b := newBroker(all)
		b.replicas = 3
		r := run(t, testConfig(defaultWatch), b, &memoryStore{})
		ends := func(at int) { b.change(func(b *fakeBroker) { b.messages = all[:at] }) }
		for range 3 { // one leader change per hour
			r.waitLive(200)
			ends(150)
			time.Sleep(leaderGracePeriod - time.Second)
			require.Equal(t, PhaseMismatch, r.Status().Phase)
			ends(200)
			time.Sleep(time.Hour)
		}
		r.waitLive(200)
		require.Zero(t, r.value(self.Epoch))
		require.Zero(t, r.value(self.BrokerLost))
		ends(150)
		time.Sleep(defaultWatchInterval + leaderGracePeriod + 11*time.Second) // allow for two more reconnection attempts
		require.EqualValues(t, 50, r.Status().Lost)
	})
	b := newBroker(all)
	b.replicas = 3
	r := run(t, testConfig(fastWatch), b, &memoryStore{})
	r.waitLive(200)
	b.replaceHistory(divergedHistory(all, 150, 60)) // a reused sequence number proves the loss, so no grace period applies
	r.waitFor("new history is followed", func() bool { return r.Position().Epoch == 1 })
	r.waitLive(210)
	require.EqualValues(t, 50, r.value(self.BrokerLost))
}

// The test makes the engine reconnect many times and checks three things. The retry delay is reset
// whenever a message arrives. A stalled consumer is replaced at the second stream check, not at the
// first. No goroutines leak.
func TestRepeatedReconnectsAreFastAndLeakNothing(t *testing.T) {
	all := simulatedMessages(1100)
	synctest.Test(t, func(t *testing.T) {
		b := newBroker(nil)
		r := run(t, testConfig(defaultWatch), b, &memoryStore{})
		r.waitLive(0)
		opens := func() int { b.mu.Lock(); defer b.mu.Unlock(); return b.opened }
		synctest.Wait()
		before := bubbleGoroutines()
		require.Positive(t, before)
		for i := range 1000 {
			b.change(func(b *fakeBroker) { b.nextErr = errors.New("no") })
			time.Sleep(100 * time.Millisecond)
			b.publish(all[i])
			synctest.Wait()
			require.EqualValues(t, i+1, r.Position().Seq)
		}
		for i := 1000; i < len(all); i++ {
			opened := opens()
			b.change(func(b *fakeBroker) { b.stuck, b.messages = true, all[:i+1] })
			for check := range 2 {
				time.Sleep(defaultWatchInterval)
				synctest.Wait()
				require.Equal(t, opened+check, opens())
			}
			b.change(func(b *fakeBroker) { b.stuck = false })
			r.waitLive(uint64(i + 1))
		}
		synctest.Wait()
		require.LessOrEqual(t, bubbleGoroutines(), before)
	})
}

// bubbleGoroutines returns the number of goroutines in synctest bubbles. Unlike runtime.NumGoroutine,
// it is exact and ignores the goroutines of the runtime and of other tests.
func bubbleGoroutines() int {
	stacks := make([]byte, 8<<20)
	return bytes.Count(stacks[:runtime.Stack(stacks, true)], []byte(", synctest bubble "))
}

func TestSlowConsumerIsNotRestarted(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := newBroker(simulatedMessages(100))
		b.deliverUpTo = 10
		r := run(t, testConfig(defaultWatch), b, &memoryStore{})
		time.Sleep(defaultWatchInterval / 2) // wait half an interval, so that each batch arrives between two stream checks
		for hold := uint64(20); hold <= 100; hold += 10 {
			time.Sleep(defaultWatchInterval)
			b.change(func(b *fakeBroker) { b.deliverUpTo = hold })
		}
		r.waitLive(100)
		b.change(func(b *fakeBroker) { require.Equal(t, 1, b.opened) })
	})
}

// After a long outage, counting resumes within seconds, although the engine backs off while the
// broker is down.
func TestReconnectsPromptlyAfterLongOutage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := newBroker(simulatedMessages(10))
		b.openErr = errors.New("connection refused")
		r := run(t, testConfig(defaultWatch), b, &memoryStore{})
		time.Sleep(time.Hour)
		b.change(func(b *fakeBroker) {
			require.InDelta(t, 1000, len(b.opens), 100)
			b.openErr = nil
		})
		time.Sleep(5 * time.Second)
		synctest.Wait()
		require.Equal(t, PhaseLive, r.Status().Phase)
	})
}

// The exporter crashes, and the broker loses messages that were counted in a scrape but not yet in
// a checkpoint. Those messages cannot be replayed, so the restored counters are lower than in that
// scrape. The engine must report the loss, and withhold KPIs until the same number of new messages
// has arrived.
func TestScrapedMessagesLostByBrokerMustBeReplaced(t *testing.T) {
	t.Parallel()
	all, store := simulatedMessages(400), &memoryStore{}
	for _, v := range testutil.Sample(1, []struct{ common, lost uint64 }{{300, 100}, {280, 120}, {350, 50}}) {
		t.Run(fmt.Sprint(v.common), func(t *testing.T) {
			*store = memoryStore{}
			b := newBroker(all[:300])
			r := run(t, testConfig(), b, store)
			r.waitLive(300)
			r.waitFor("a checkpoint is saved", func() bool { return store.newest().Seq == 300 })
			b.publish(all[300:]...)
			r.waitLive(400)
			before := r.value(collectors.Events)
			killed := &memoryStore{checkpoints: store.checkpoints[:1], watermark: store.watermark}
			require.NoError(t, r.close())

			b.replaceHistory(all[:v.common])
			for range 2 { // the second iteration checks that a restart changes nothing
				r = run(t, testConfig(fastWatch), b, killed)
				r.waitFor("loss is noticed", func() bool { return r.Status().Position.Epoch == 1 })
				r.waitApplied(v.common)
				require.False(t, r.servesKPIs())
				r.waitFor("the status gives the reason", func() bool {
					_, text := r.Status().Ready()
					return containsAll(text, "KPIs are hidden until", "the stream has lost events")
				})
				require.EqualValues(t, v.lost, r.value(self.BrokerLost))
				require.NoError(t, r.close())
			}
			// An administrator can make the engine serve KPIs at once by deleting the scrape
			// watermark, which is the saved position of the last scrape.
			r = run(t, testConfig(), b, &memoryStore{checkpoints: slices.Clip(killed.checkpoints)})
			r.waitFor("KPIs are served", r.servesKPIs)
			require.NoError(t, r.close())

			r = run(t, testConfig(), b, killed)
			b.publish(divergedHistory(all, int(v.common), 130)[v.common:]...)
			r.waitFor("KPIs are served", r.servesKPIs)
			require.GreaterOrEqual(t, r.value(collectors.Events), before)
			require.EqualValues(t, v.lost, r.value(self.BrokerLost), "counted once")
		})
	}
}

// The history must remember the last real event even if thousands of ticks (empty messages) follow
// it, and also after a restart.
func TestHistoryKeepsLastEventAfterManyTicks(t *testing.T) {
	var seen appliedHistory
	for i := range uint64(5000) {
		seen.add(stream.NewApplied(&stream.Message{Seq: i + 1, Time: int64(i + 1), Data: []byte("event")}, i+1))
	}
	for i := range uint64(5000) {
		seen.add(stream.NewApplied(&stream.Message{Seq: 5000 + i + 1, Time: int64(1e6 + i)}, 5000+i+1))
	}
	var restored appliedHistory
	restored.restore(seen.list())
	require.EqualValues(t, 5000, seen.lastEvent.Time)
	require.Equal(t, seen.lastEvent, restored.lastEvent)
}

// The history keeps only a small sample of the applied messages, which gets sparser with age. For
// each power of two d, the sample must include a message that is between d and 2d messages old.
func TestHistoryIsExponentiallySpaced(t *testing.T) {
	var h appliedHistory
	const n = 1 << 21
	for i := range uint64(n) {
		h.add(stream.Applied{Seq: 2*i + 1, Count: i + 1, Time: int64(i), Hash: i})
	}
	list := h.list()
	require.Less(t, len(list), 1024+2*22+1)
	back := map[uint64]bool{}
	for i, k := range list {
		require.Equal(t, stream.Applied{Seq: 2*(k.Count-1) + 1, Count: k.Count, Time: int64(k.Count - 1), Hash: k.Count - 1}, k)
		if i > 0 {
			require.Less(t, list[i-1].Count, k.Count)
		}
		back[n-k.Count] = true
	}
	for i := range uint64(1024) {
		require.True(t, back[i])
	}
	for d := uint64(1024); d < n; d *= 2 {
		require.True(t, slices.ContainsFunc(list, func(k stream.Applied) bool { return n-k.Count >= d && n-k.Count < 2*d }), d)
	}
	var again appliedHistory
	again.restore(list)
	require.Equal(t, list, again.list())
	again.truncate(list[100])
	require.Equal(t, list[:101], again.list())
	again.truncate(stream.Applied{Seq: list[4].Seq + 1, Count: list[4].Count + 1})
	require.Equal(t, append(list[:5:5], stream.Applied{Seq: list[4].Seq + 1, Count: list[4].Count + 1}), again.list())
}
