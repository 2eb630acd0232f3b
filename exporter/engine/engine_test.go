package engine

import (
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/partition"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// The engine serves no KPIs and is not ready until it has applied every message that was stored
// before startup.
func TestKPIsAreWithheldUntilCaughtUp(t *testing.T) {
	t.Parallel()
	all := simulatedMessages(1200)
	b := newBroker(all[:1000])
	b.deliverUpTo = 500
	r := run(t, testConfig(), b, &memoryStore{})
	r.waitApplied(500)
	gated := func() {
		t.Helper()
		ok, text := r.Status().Ready()
		require.False(t, ok)
		require.Regexp(t, `catching_up: (1 message|\d+ messages) left to process, which will take about \d+`, text)
		require.Positive(t, r.value(self.ReplayRate))
		require.Positive(t, r.value(self.ReplaySecondsLeft))
		require.False(t, r.servesKPIs())
		require.Zero(t, r.value(self.Ready))
	}
	gated()
	require.EqualValues(t, 500, r.value(self.ReplayMessagesLeft))
	require.EqualValues(t, 500, r.value(self.Lag))

	b.publish(all[1000:]...) // messages published after startup do not delay catching up
	b.change(func(b *fakeBroker) { b.deliverUpTo = 999 })
	r.waitApplied(999)
	gated()
	require.EqualValues(t, 1, r.value(self.ReplayMessagesLeft))

	b.change(func(b *fakeBroker) { b.deliverUpTo = 1000 })
	r.waitLive(1000)
	require.True(t, r.ready())
	require.True(t, r.servesKPIs())
	require.EqualValues(t, 1, r.value(self.Ready))
	require.Zero(t, r.value(self.ReplayMessagesLeft))
	require.Zero(t, r.value(self.ReplaySecondsLeft))
	b.change(func(b *fakeBroker) { b.deliverUpTo = 0 })
	r.waitLive(1200)
	r.requireState(oracle(testConfig(), all))
	require.NoError(t, r.close())
}

func TestKPIsAreWithheldAfterRestartUntilCaughtUp(t *testing.T) {
	t.Parallel()
	all, store := simulatedMessages(600), &memoryStore{}
	r := run(t, testConfig(), newBroker(all[:300]), store)
	r.waitLive(300)
	require.NoError(t, r.close())
	b := newBroker(all)
	b.deliverUpTo = 599
	r = run(t, testConfig(), b, store)
	r.waitApplied(599)
	require.False(t, r.servesKPIs())
	b.change(func(b *fakeBroker) { b.deliverUpTo = 0 })
	r.waitLive(600)
	require.True(t, r.servesKPIs())
	r.requireState(oracle(testConfig(), all))
	require.Equal(t, uint64(300), b.opens[0].Seq)
}

// To catch up, the engine must reach the message that was last in the stream at startup. That
// target must not move if the engine reconnects and finds more messages.
func TestCatchUpTargetSurvivesReconnect(t *testing.T) {
	t.Parallel()
	all := simulatedMessages(300)
	b := newBroker(all[:200])
	b.deliverUpTo = 100
	r := run(t, testConfig(), b, &memoryStore{})
	r.waitApplied(100)
	b.change(func(b *fakeBroker) { b.messages, b.nextErr = all, errors.New("broken pipe") })
	r.waitFor("opened again", func() bool { b.mu.Lock(); defer b.mu.Unlock(); return b.opened == 2 })
	require.False(t, r.servesKPIs())
	b.change(func(b *fakeBroker) { b.deliverUpTo = 200 })
	r.waitLive(200)
	require.True(t, r.servesKPIs())
}

// The engine catches up if the stream is empty, or if the filter excludes its last messages.
func TestEmptyOrFilteredStreamIsCaughtUp(t *testing.T) {
	t.Parallel()
	r := run(t, testConfig(), newBroker(nil), &memoryStore{})
	r.waitLive(0)
	require.True(t, r.servesKPIs())
	require.NoError(t, r.close())

	b := newBroker(simulatedMessages(100))
	b.filter = []string{"bot.events.a"}
	b.messages, b.end = b.messages[:60], 100
	r = run(t, testConfig(), b, &memoryStore{})
	r.waitLive(60)
	require.True(t, r.servesKPIs())
}

func TestSequenceGapsAreCountedAsLost(t *testing.T) {
	t.Parallel()
	all, store := simulatedMessages(100), &memoryStore{}
	b := newBroker(slices.Clone(all[10:40]))
	b.first = 11 // messages dropped before the first start are not counted as lost
	r := run(t, testConfig(), b, store)
	r.waitLive(40)
	require.Zero(t, r.value(collectors.EventsLost))

	b.publish(all[45:60]...) // messages 41 to 45 never arrive, as if they had been deleted
	r.waitLive(60)
	require.EqualValues(t, 5, r.value(collectors.EventsLost))
	require.NoError(t, r.close())

	b = newBroker(slices.Clone(all[75:]))
	b.first = 73 // the stream has purged messages 61 to 72, and messages 73 to 75 were deleted
	r = run(t, testConfig(), b, store)
	r.waitLive(100)
	require.EqualValues(t, 5+12+3, r.value(collectors.EventsLost))
	want := oracle(testConfig(), all[10:40], all[45:60], all[75:])
	want.AddLost(20)
	r.requireState(want)
}

// Messages that were purged before they were read are counted as lost, even if the stream is empty
// afterwards.
func TestFullPurgeIsCountedAsLostOnce(t *testing.T) {
	t.Parallel()
	store := &memoryStore{}
	r := run(t, testConfig(), newBroker(simulatedMessages(40)), store)
	r.waitLive(40)
	require.NoError(t, r.close())
	b := newBroker(nil)
	b.first = 91
	r = run(t, testConfig(), b, store)
	r.waitLive(90)
	require.EqualValues(t, 50, r.value(collectors.EventsLost))
	require.NoError(t, r.close())
	require.Equal(t, uint64(90), store.newest().Seq)
	r = run(t, testConfig(), b, store)
	r.waitLive(90)
	require.EqualValues(t, 50, r.value(collectors.EventsLost), "counted once")
}

// If the exporter reads only some of a stream's subjects, messages that the stream dropped are not
// counted as lost, because they may have had other subjects.
func TestDroppedMessagesOfFilteredStreamAreNotLost(t *testing.T) {
	t.Parallel()
	store := &memoryStore{}
	for _, first := range []uint64{1, 10_001} {
		b := newBroker(nil)
		b.first, b.filter = first, []string{"bot.events.a"}
		if first == 1 {
			b.messages = simulatedMessages(40)
		}
		r := run(t, testConfig(), b, store)
		r.waitLive(max(first-1, 40))
		require.Zero(t, r.value(collectors.EventsLost))
		require.NoError(t, r.close())
	}
}

// If the stream's last messages are deleted before they are read, the periodic stream check counts
// them as lost without waiting for a new message. The same check notices when an edit of the stream
// makes a subject filter necessary.
func TestDeletedTailIsCountedAsLostPromptly(t *testing.T) {
	t.Parallel()
	b := newBroker(simulatedMessages(40))
	r := run(t, testConfig(fastWatch), b, &memoryStore{})
	r.waitLive(40)
	for _, end := range []uint64{90, 95} {
		b.change(func(b *fakeBroker) { b.end = end })
		r.waitLive(end)
		require.EqualValues(t, end-40, r.value(collectors.EventsLost), "counted once")
	}
	b.change(func(b *fakeBroker) { b.end, b.filter = 99, []string{"bot.events.a"} })
	r.waitFor("read with the filter", func() bool { return len(r.Position().Subjects) > 0 })
	require.EqualValues(t, 55, r.value(collectors.EventsLost), "filtered messages are not counted as lost")
	var checks progressChecks
	require.Equal(t, time.Minute, checks.next(time.Minute))
	checks.empty = 1
	require.LessOrEqual(t, config.Defaults().WatchInterval+checks.next(time.Minute), 15*time.Second)
}

// With a subject filter, gaps in the sequence numbers are not counted as lost, because they may be
// messages with other subjects.
func TestFilteredStreamHasNoGaps(t *testing.T) {
	t.Parallel()
	all := simulatedMessages(50)
	b := newBroker(append(all[:10:10], all[20:]...))
	b.filter = []string{"bot.events.a"}
	r := run(t, testConfig(), b, &memoryStore{})
	r.waitLive(50)
	require.Zero(t, r.value(collectors.EventsLost))
	require.NoError(t, r.close())
	require.Equal(t, []string{"bot.events.a"}, r.Position().Subjects)
}

func TestRedeliveredMessagesAreSkipped(t *testing.T) {
	t.Parallel()
	all := simulatedMessages(300)
	b := newBroker(all[:200])
	b.batch = 50
	r := run(t, testConfig(), b, &memoryStore{})
	r.waitLive(200)
	b.change(func(b *fakeBroker) { b.repeat = 20 })
	b.publish(all[200:]...)
	r.waitLive(300)
	require.EqualValues(t, 20, r.value(self.Redelivered))
	r.requireState(oracle(testConfig(), all))
}

func TestServerMarkersOnlyAdvancePosition(t *testing.T) {
	t.Parallel()
	all := simulatedMessages(30)
	want := oracle(testConfig(), all[:10], all[11:])
	all[10].Skip = true
	r := run(t, testConfig(), newBroker(all), &memoryStore{})
	r.waitLive(30)
	r.requireState(want)
}

func TestFailedSourceIsReopenedWhileKPIsAreServed(t *testing.T) {
	t.Parallel()
	all := simulatedMessages(200)
	b := newBroker(all[:100])
	r := run(t, testConfig(), b, &memoryStore{})
	r.waitLive(100)
	b.change(func(b *fakeBroker) {
		b.nextErr, b.openErr = errors.New("broken pipe"), errors.New("connection refused")
	})
	r.waitPhase(PhaseInterrupted)
	r.waitFor("the status gives the reason", func() bool {
		ok, text := r.Status().Ready()
		return !ok && text == "interrupted: connection refused"
	})
	require.True(t, r.servesKPIs())
	b.publish(all[100:]...)
	b.change(func(b *fakeBroker) { b.openErr = nil })
	r.waitLive(200)
	r.requireState(oracle(testConfig(), all))
	require.Equal(t, uint64(100), b.opens[len(b.opens)-1].Seq)
}

func TestKPIsAreServedAfterStreamIsDeleted(t *testing.T) {
	t.Parallel()
	b := newBroker(simulatedMessages(100))
	r := run(t, testConfig(fastWatch), b, &memoryStore{})
	r.waitLive(100)
	before := r.metrics()
	b.change(func(b *fakeBroker) { b.gone = true })
	r.waitPhase(PhaseNoStream)
	ok, text := r.Status().Ready()
	require.False(t, ok)
	require.Contains(t, text, "no_stream")
	require.Equal(t, sum(before, collectors.Events), r.value(collectors.Events))
	require.Equal(t, sum(before, collectors.Messages), r.value(collectors.Messages))
}

// If the subject filter excludes the stream's last messages, the engine must not mistake them for a
// stalled consumer. It stays ready and does not reopen the source.
func TestFilteredTailDoesNotRestartConsumer(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	b := newBroker(simulatedMessages(10))
	b.filter = []string{"bot.events.a"}
	r := run(t, testConfig(fastWatch), b, &memoryStore{})
	r.waitLive(10)
	for _, last := range []uint64{25, 40} {
		b.change(func(b *fakeBroker) { b.end, b.checks = last, 0 })
		r.waitFor("the stream has been checked many times", func() bool { b.mu.Lock(); defer b.mu.Unlock(); return b.checks > 20 })
		asked := 0
		b.change(func(b *fakeBroker) { asked, b.checks = b.aheadCalls, 0 })
		r.waitFor("the stream has been checked many more times", func() bool { b.mu.Lock(); defer b.mu.Unlock(); return b.checks > 20 })
		b.change(func(b *fakeBroker) {
			require.Equal(t, 1, b.opened)
			require.Equal(t, asked, b.aheadCalls, "the leader is asked once for the same messages")
		})
	}
	require.Equal(t, PhaseLive, r.Status().Phase)
	require.NotContains(t, r.log.String(), "stopped following stream")
	require.Zero(t, r.value(collectors.EventsLost))
}

func TestMisplacedEventsAreCountedAndLogged(t *testing.T) {
	t.Parallel()
	all, d := simulatedMessages(10), event.NewDecoder(event.Config{})
	for i := range all {
		var e event.Event
		require.NoError(t, d.Decode(nil, all[i].Data, &e))
		all[i].Subject = "bot.p.0." + event.SubjectToken(e.Bot) + "." + event.SubjectToken(e.Channel) + ".k"
		if i%2 > 0 {
			all[i].Subject = "bot.p.0.another.web.k"
		}
	}
	r := run(t, testConfig(func(c *config.Config) { c.Partition = partition.Partition{Count: 1, Prefix: partition.DefaultPrefix} }), newBroker(all), &memoryStore{})
	r.waitLive(10)
	require.EqualValues(t, 5, r.value(self.Misplaced))
	require.Equal(t, 1, strings.Count(r.log.String(), "event is in the wrong partition"), "at most one log line per minute")
}

func TestRejectLogReportsSuppressedLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, log := rejectHistory{}, &strings.Builder{}
		for i := range uint64(7) {
			r.add(&stream.Message{}, event.Reject{ReceiverRejected: i}, nil, slog.New(slog.NewTextHandler(log, nil)))
			time.Sleep(rejectLogInterval / 3)
		}
		require.Regexp(t, `^.*not_logged=0\n.*not_logged=2\n.*not_logged=2\n$`, log)
	})
}

func TestAdviceIsExportedUntilResolved(t *testing.T) {
	t.Parallel()
	r := run(t, testConfig(), newBroker(nil), &memoryStore{})
	for _, settings := range [][]string{{"mirror", "origin", "origin", "max_age"}, {"max_age", "origin", "subjects"}, {"max_age"}, {"origin"}} {
		var list []stream.Advice
		for _, s := range settings {
			list = append(list, stream.Advice{Setting: s, Reason: "because"})
		}
		r.SetAdvice(list)
		for _, s := range []string{"mirror", "origin", "subjects"} {
			require.Equal(t, slices.Contains(settings, s), r.value(self.Advice, "setting", s) == 1, "%s in %v", s, settings)
		}
	}
	require.Equal(t, 6, strings.Count(r.log.String(), "puts messages at risk"), "advice is logged when it appears or reappears")
}

// The broker's clock jumps six hours ahead and is then corrected. Stream time never goes back, so
// no chat or day can end until the broker's clock has caught up. A metric must show when that will
// be.
func TestStalledStreamTimeIsExported(t *testing.T) {
	t.Parallel()
	all := simulatedMessages(6)
	start := time.Unix(0, all[0].Time).Truncate(time.Second)
	for i, at := range []time.Duration{0, 6 * time.Hour, 6*time.Hour + time.Millisecond, time.Second, 2 * time.Second, 7 * time.Hour} {
		all[i].Time = start.Add(at).UnixNano()
	}
	b := newBroker(nil)
	r := run(t, testConfig(), b, &memoryStore{})
	for i, until := range []time.Duration{0, 0, 0, 6*time.Hour + time.Second, 6*time.Hour + time.Second, 0} {
		b.publish(all[i])
		r.waitLive(uint64(i + 1))
		want := 0.0
		if until > 0 {
			want = float64(start.Add(until).Unix())
		}
		require.Equal(t, want, r.value(self.StalledUntil), i)
	}
}

// A tick is an empty message that only advances the position and stream time. It must not change
// the time of the last event.
func TestTicksDoNotChangeLastEventTime(t *testing.T) {
	t.Parallel()
	all := simulatedMessages(1)
	at := all[0].Time
	b := newBroker(append(all, stream.Message{Seq: 2, Time: at + 60e9, Header: map[string][]string{event.TickHeader: {"2027-01-15T08:01:00Z"}}}))
	r := run(t, testConfig(), b, &memoryStore{})
	r.waitLive(2)
	s := r.Status()
	require.Equal(t, []int64{at, at + 60e9, at + 60e9, at}, []int64{s.LastEvent, s.Position.Time, s.Clock.UnixNano(), s.FirstMessageTime})
	require.Zero(t, sum(r.metrics(), collectors.EventsRejected))
}
