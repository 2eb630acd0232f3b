package engine

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// A consumer on a lagging server wrongly reports that no messages are pending. The engine must ask
// the stream leader instead, and keep withholding KPIs.
func TestLaggingConsumerDoesNotEndCatchUp(t *testing.T) {
	t.Parallel()
	all := simulatedMessages(1000)
	b := newBroker(all)
	b.deliverUpTo, b.lags = 100, true
	r := run(t, testConfig(), b, &memoryStore{})
	r.waitApplied(100)
	r.waitFor("leader is asked", func() bool { b.mu.Lock(); defer b.mu.Unlock(); return b.aheadCalls > 1 })
	gated := func() {
		t.Helper()
		require.False(t, r.servesKPIs())
		ok, text := r.Status().Ready()
		require.False(t, ok, text)
		require.Positive(t, r.value(self.ReplayMessagesLeft))
	}
	gated()
	b.change(func(b *fakeBroker) { b.deliverUpTo = 999 })
	r.waitApplied(999)
	gated()
	b.change(func(b *fakeBroker) { b.aheadErr = errors.New("no answer; is publishing permitted?") })
	r.waitFor("the status gives the reason", func() bool { _, text := r.Status().Ready(); return containsAll(text, "catching_up", "permitted?") })
	b.change(func(b *fakeBroker) { b.aheadErr = nil })
	gated()
	b.change(func(b *fakeBroker) { b.deliverUpTo = 1000 })
	r.waitLive(1000)
	require.True(t, r.servesKPIs())
	r.requireState(oracle(testConfig(), all))
}

// Messages that the consumer's server does not have yet must not be counted as deleted.
func TestLaggingConsumerCausesNoLoss(t *testing.T) {
	t.Parallel()
	all := simulatedMessages(300)
	b := newBroker(all[:100])
	r := run(t, testConfig(fastWatch), b, &memoryStore{})
	r.waitLive(100)
	b.change(func(b *fakeBroker) { b.deliverUpTo, b.lags = 100, true })
	b.publish(all[100:]...)
	r.waitFor("another consumer is tried", func() bool { b.mu.Lock(); defer b.mu.Unlock(); return b.opened > 2 })
	require.Zero(t, r.value(collectors.EventsLost))
	b.change(func(b *fakeBroker) { b.deliverUpTo = 0 })
	r.waitLive(300)
	r.requireState(oracle(testConfig(), all))
}

// After a crash, the engine withholds KPIs until it has reached the position of the last scrape,
// even if the broker claims that the stream ends earlier.
func TestKPIsAreWithheldBelowWatermark(t *testing.T) {
	t.Parallel()
	all, store := simulatedMessages(500), &memoryStore{}
	b := newBroker(all[:300])
	r := run(t, testConfig(), b, store)
	r.waitLive(300)
	r.waitFor("a checkpoint is saved", func() bool { return store.newest().Seq == 300 })
	b.publish(all[300:]...)
	r.waitLive(500)
	before := r.metrics()
	require.EqualValues(t, 500, store.watermark.Seq)
	writes := store.watermarkWrites
	r.metrics()
	require.Equal(t, writes, store.watermarkWrites, "an unchanged watermark must not be rewritten")
	killed := &memoryStore{checkpoints: store.checkpoints[:1], watermark: store.watermark} // the files that a crash would leave behind
	require.NoError(t, r.close())

	b.change(func(b *fakeBroker) { b.deliverUpTo, b.lags, b.end = 400, true, 500 })
	r = run(t, testConfig(), &truncatingBroker{fakeBroker: b, last: 400}, killed) // even the leader knows only 400 messages
	r.waitApplied(400)
	require.False(t, r.servesKPIs())
	_, text := r.Status().Ready()
	require.Contains(t, text, "has counted 100 more events")
	b.change(func(b *fakeBroker) { b.deliverUpTo = 0 })
	r.waitLive(500)
	after := r.metrics()
	require.Equal(t, sum(before, collectors.Events), sum(after, collectors.Events))
}

// After a crash, the engine must recover the stream time of the last scrape. That time determines
// which series Prometheus has not seen yet.
func TestLastScrapeTimeIsRestoredAfterCrash(t *testing.T) {
	t.Parallel()
	all, store := simulatedMessages(60), &memoryStore{}
	b := newBroker(all[:30:30])
	r := run(t, testConfig(), b, store)
	r.waitLive(30)
	r.waitFor("a checkpoint is saved", func() bool { return store.newest().Seq == 30 })
	b.publish(all[30:50]...)
	r.waitLive(50)
	require.True(t, r.servesKPIs())
	killed := &memoryStore{checkpoints: store.checkpoints[:1], watermark: store.watermark}
	require.NoError(t, r.close())
	b.publish(all[50:]...)
	r = run(t, testConfig(), b, killed)
	r.waitLive(60)
	require.Equal(t, oracle(testConfig(), all[:50]).Clock(), r.Status().LastScrapeTime)
}

// truncatingBroker is a fakeBroker that reports a fixed last sequence number, even though it has
// more messages.
type truncatingBroker struct {
	*fakeBroker
	last uint64
}

func (f *truncatingBroker) Open(ctx context.Context, at stream.Position) (stream.Info, error) {
	info, err := f.fakeBroker.Open(ctx, at)
	info.Last = f.last
	return info, err
}

func (f *truncatingBroker) Peek(ctx context.Context, at stream.Position) (*stream.Message, stream.Info, error) {
	m, info, err := f.fakeBroker.Peek(ctx, at)
	if info.Last = f.last; at.Seq >= f.last {
		m = nil
	}
	return m, info, err
}

// While the response to a stream check is in flight, new messages are applied and scraped. The
// stream end in that response is then before the scrape's position, which must not be mistaken for
// lost messages.
func TestScrapeDuringStreamCheckCausesNoMismatch(t *testing.T) {
	t.Parallel()
	all := simulatedMessages(300)
	b := &slowCheckBroker{fakeBroker: newBroker(all[:200]), check: make(chan string)}
	r := run(t, testConfig(fastWatch), b, &memoryStore{})
	require.Equal(t, "response in flight", <-b.check)
	b.publish(all[200:]...)
	r.waitLive(300)
	require.True(t, r.servesKPIs())
	require.Equal(t, "response delivered", <-b.check)
	<-b.check // the second check has started, so the first has been evaluated
	require.NotContains(t, r.log.String(), "stopped following stream")
}

// slowCheckBroker blocks in Check until the test receives from the check channel.
type slowCheckBroker struct {
	*fakeBroker
	check chan string
}

func (d *slowCheckBroker) Check(ctx context.Context, at stream.Position) (stream.Info, error) {
	info, err := d.fakeBroker.Check(ctx, at)
	for _, step := range []string{"response in flight", "response delivered"} {
		select {
		case d.check <- step:
		case <-ctx.Done():
		}
	}
	return info, err
}

func TestWatermarkAppliesWithoutCheckpoint(t *testing.T) {
	t.Parallel()
	all := simulatedMessages(200)
	b := newBroker(all[:150])
	// The saved position of the last scrape (the watermark) has a large message count. That count
	// belongs to a deleted checkpoint, so the engine must ignore it.
	watermark := func(name string, created time.Time, epoch, seq uint64) stream.Position {
		return stream.Position{Stream: name, Created: created, Epoch: epoch, Applied: stream.Applied{Seq: seq, Count: 1e6}}
	}
	store := &memoryStore{watermark: watermark("TEST", b.created, 0, 180)}
	r := run(t, testConfig(), b, store)
	r.waitApplied(150)
	require.False(t, r.servesKPIs())
	b.publish(all[150:]...)
	r.waitLive(200)
	require.True(t, r.servesKPIs())
	require.NoError(t, r.close())

	for _, p := range []stream.Position{watermark("OTHER", b.created, 0, 900), watermark("TEST", b.created.Add(1), 0, 900), watermark("TEST", b.created, 1, 900)} {
		store = &memoryStore{watermark: p}
		r = run(t, testConfig(), b, store) // the watermark belongs to another stream or epoch
		r.waitLive(200)
		require.True(t, r.servesKPIs())
		require.True(t, store.watermark.SameStream(r.Position()), "a foreign watermark must be replaced")
		require.EqualValues(t, 200, store.watermark.Seq)
		require.NoError(t, r.close())
	}
}

// If the position of a scrape cannot be saved, the failure is counted and logged, and the scrape
// still includes KPIs.
func TestWatermarkFailureDoesNotBlockScrape(t *testing.T) {
	t.Parallel()
	store := &memoryStore{watermarkErr: errors.New("input/output error")}
	r := run(t, testConfig(), newBroker(simulatedMessages(10)), store)
	r.waitLive(10)
	require.True(t, r.servesKPIs())
	require.Positive(t, r.value(self.WatermarkFailures))
	require.Contains(t, r.log.String(), "failed to save the position of the last scrape")
	require.Contains(t, r.log.String(), "failed to read the position of the last scrape")
}

// A scrape included messages after the last checkpoint, and the stream dropped them before the
// exporter restarted after a crash. The same number of new events must arrive before KPIs are
// served, because the counters would otherwise be lower.
func TestScrapedMessagesDroppedByStreamMustBeReplaced(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	// Remove test events, because they are not counted.
	all := slices.DeleteFunc(simulatedMessages(200), func(m stream.Message) bool { return bytes.Contains(m.Data, []byte(`"env":"test"`)) })
	for i := range all {
		all[i].Seq = uint64(i + 1)
	}
	for name, v := range map[string]struct {
		drop    func(*fakeBroker)
		missing int // number of new events needed
	}{
		"purge":          {func(b *fakeBroker) { b.messages, b.first = nil, 101 }, 20},
		"limit":          {func(b *fakeBroker) { b.messages, b.first = all[95:100:100], 96 }, 15},
		"limit, traffic": {func(b *fakeBroker) { b.messages, b.first = all[107:110:110], 108 }, 17},
		"deleted end":    {func(b *fakeBroker) { b.messages, b.end = all[:90:90], 100 }, 10},
		"deleted inside": {func(b *fakeBroker) { b.messages = slices.Delete(slices.Clone(all[:100]), 84, 88) }, 4},
		"another stream": {func(b *fakeBroker) { b.messages, b.created = nil, b.created.Add(time.Hour) }, 20},
	} {
		for _, variant := range []string{"", "with a filter", "with a legacy watermark"} {
			t.Run(name+" "+variant, func(t *testing.T) {
				store := &memoryStore{}
				b := newBroker(all[:80:80])
				if variant == "with a filter" {
					b.filter = []string{"bot.events.a"}
				}
				r := run(t, testConfig(), b, store)
				r.waitLive(80)
				r.waitFor("a checkpoint is saved", func() bool { return store.newest().Seq == 80 })
				b.publish(all[80:100]...)
				r.waitLive(100)
				before := r.value(collectors.Events)
				store = &memoryStore{checkpoints: store.checkpoints[:1], watermark: store.watermark}
				if variant == "with a legacy watermark" {
					store.watermark.Count = 0
				}
				require.NoError(t, r.close())

				b.change(v.drop)
				b.publish(stream.Message{Seq: b.last() + 1, Time: all[99].Time, Data: []byte("no event")})
				next := all[110:]
				for left := v.missing; left > 0; left-- {
					if left == v.missing || left == 2 { // a restart must not change the number
						r = run(t, testConfig(fastWatch, onMismatch(config.Rebase)), b, store)
					}
					r.waitFor("the status explains why KPIs are withheld", func() bool {
						_, text := r.Status().Ready()
						return containsAll(text, fmt.Sprintf("has counted %d more event", left))
					})
					require.False(t, r.servesKPIs())
					require.EqualValues(t, left, r.value(self.ReplayMessagesLeft))
					require.Equal(t, 1, strings.Count(r.log.String(), "stream has lost events that were already scraped"))
					if left == 3 {
						require.NoError(t, r.close())
					}
					next[0].Seq = b.last() + 1
					b.publish(next[0])
					next = next[1:]
				}
				r.waitLive(b.last())
				require.GreaterOrEqual(t, r.value(collectors.Events), before)
			})
		}
	}
}

// Older releases saved the sequence number of the last scrape, but not how many messages it
// included. Here such a release is killed just before an upgrade. The subject filter excludes nine
// in ten messages, so the sequence numbers have gaps. The engine must not mistake the gaps for lost
// messages and wait for new events to replace them. The test runs with and without the scrape's
// sequence number in Checkpoint.Gate.
func TestLegacyWatermarkDoesNotBlockFilteredStream(t *testing.T) {
	t.Parallel()
	all := simulatedMessages(100)
	for i := range all {
		all[i].Seq = uint64(10 * (i + 1))
	}
	b, store := newBroker(all[:80:80]), &memoryStore{}
	b.filter = []string{"bot.events.a"}
	r := run(t, testConfig(), b, store)
	r.waitLive(800)
	r.waitFor("a checkpoint is saved", func() bool { return store.newest().Seq == 800 })
	b.publish(all[80:]...)
	r.waitLive(1000)
	before := r.value(collectors.Events)
	require.NoError(t, r.close())
	for _, gate := range []uint64{0, 1000} {
		cp := *store.checkpoints[0]
		cp.Gate = gate
		killed := &memoryStore{checkpoints: []*Checkpoint{&cp}, watermark: store.watermark}
		killed.watermark.Count = 0
		r = run(t, testConfig(), b, killed)
		r.waitLive(1000)
		require.Equal(t, before, r.value(collectors.Events))
		require.NoError(t, r.close())
	}
}

func TestMappingIsNotSwitchedWhileMessagesOfAnUnknownScrapeAreOwed(t *testing.T) {
	t.Parallel()
	e, err := New(mappedConfig(t, chatMapping), &memoryStore{}, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	e.gate.restore(&Checkpoint{Gate: 5})
	require.False(t, e.hasReplayed(3))
}
