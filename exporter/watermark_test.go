package exporter

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// A consumer on a server that is behind says that nothing is left. The leader of the stream knows better.
func TestLaggingConsumer(t *testing.T) {
	all := stored(1000)
	b := newBroker(all)
	b.hold, b.lags = 100, true
	r := run(t, quick(), b, &shelf{})
	r.applied(100)
	r.until("leader is asked", func() bool { b.mu.Lock(); defer b.mu.Unlock(); return b.asked > 1 })
	gated := func() {
		t.Helper()
		require.False(t, r.shown())
		ok, text := r.Status().Ready()
		require.False(t, ok, text)
		require.Positive(t, r.value(self.ReplayRemaining))
	}
	gated()
	b.change(func(b *broker) { b.hold = 999 })
	r.applied(999)
	gated()
	b.change(func(b *broker) { b.askErr = errors.New("no answer; is publishing permitted?") })
	r.until("it is told", func() bool { _, text := r.Status().Ready(); return contains(text, "catching_up", "permitted?") })
	b.change(func(b *broker) { b.askErr = nil })
	gated()
	b.change(func(b *broker) { b.hold = 1000 })
	r.live(1000)
	require.True(t, r.shown())
	r.equals(oracle(quick(), all))
}

// So it is while the stream is followed: messages that the consumer's server lacks are no deleted ones.
func TestConsumerFallsBehind(t *testing.T) {
	all := stored(300)
	b := newBroker(all[:100])
	r := run(t, quick(watchful), b, &shelf{})
	r.live(100)
	b.change(func(b *broker) { b.hold, b.lags = 100, true })
	b.publish(all[100:]...)
	r.until("another consumer is tried", func() bool { b.mu.Lock(); defer b.mu.Unlock(); return b.opened > 2 })
	require.Zero(t, r.value(collectors.EventsLost))
	b.change(func(b *broker) { b.hold = 0 })
	r.live(300)
	r.equals(oracle(quick(), all))
}

// What a page showed is not taken back after a crash, whatever the broker says is the end of its stream.
func TestNothingBelowWhatWasShown(t *testing.T) {
	all, store := stored(500), &shelf{}
	b := newBroker(all[:300])
	r := run(t, quick(), b, store)
	r.live(300)
	r.until("checkpoint is there", func() bool { return store.newest().Seq == 300 })
	b.publish(all[300:]...)
	r.live(500)
	before := r.metrics()
	require.EqualValues(t, 500, store.page.Seq)
	pages := store.pages
	r.metrics()
	require.Equal(t, pages, store.pages, "nothing has moved")
	killed := &shelf{kept: store.kept[:1], page: store.page} // what the process leaves behind
	require.NoError(t, r.close())

	b.change(func(b *broker) { b.hold, b.lags, b.end = 400, true, 500 })
	r = run(t, quick(), &forgetful{broker: b, last: 400}, killed) // the leader, too, knows of 400 only
	r.applied(400)
	require.False(t, r.shown())
	_, text := r.Status().Ready()
	require.Contains(t, text, "shown again after 100 more events")
	b.change(func(b *broker) { b.hold = 0 })
	r.live(500)
	after := r.metrics()
	require.Equal(t, sum(before, collectors.Events), sum(after, collectors.Events))
}

// After a crash, what the last page had is new to nobody, and what came after it is.
func TestShownBeforeCrash(t *testing.T) {
	all, store := stored(60), &shelf{}
	b := newBroker(all[:30:30])
	r := run(t, quick(), b, store)
	r.live(30)
	r.until("checkpoint is there", func() bool { return store.newest().Seq == 30 })
	b.publish(all[30:50]...)
	r.live(50)
	require.True(t, r.shown())
	killed := &shelf{kept: store.kept[:1], page: store.page}
	require.NoError(t, r.close())
	b.publish(all[50:]...)
	r = run(t, quick(), b, killed)
	r.live(60)
	require.Equal(t, oracle(quick(), all[:50]).Clock(), r.Status().ShownBefore)
}

// forgetful is a broker whose every answer ends at a message, though there are more.
type forgetful struct {
	*broker
	last uint64
}

func (f *forgetful) Open(ctx context.Context, at stream.Position) (stream.Info, error) {
	info, err := f.broker.Open(ctx, at)
	info.Last = f.last
	return info, err
}

func (f *forgetful) Ahead(ctx context.Context, at stream.Position) (*stream.Message, stream.Info, error) {
	m, info, err := f.broker.Ahead(ctx, at)
	if info.Last = f.last; at.Seq >= f.last {
		m = nil
	}
	return m, info, err
}

// Pages go on while the stream is asked for its end. What they show meanwhile does not make it another stream.
func TestPageDuringCheck(t *testing.T) {
	all := stored(300)
	b := &distant{broker: newBroker(all[:200]), check: make(chan string)}
	r := run(t, quick(watchful), b, &shelf{})
	require.Equal(t, "answer is on its way", <-b.check)
	b.publish(all[200:]...)
	r.live(300)
	require.True(t, r.shown())
	require.Equal(t, "answer is there", <-b.check)
	<-b.check // the first was judged
	require.NotContains(t, r.log.String(), "stopped following stream")
}

// distant is a broker whose answers to a check take as long as the test wants.
type distant struct {
	*broker
	check chan string
}

func (d *distant) Check(ctx context.Context, at stream.Position) (stream.Info, error) {
	info, err := d.broker.Check(ctx, at)
	for _, step := range []string{"answer is on its way", "answer is there"} {
		select {
		case d.check <- step:
		case <-ctx.Done():
		}
	}
	return info, err
}

// Before the first checkpoint only the mark knows what was shown.
func TestMarkWithoutCheckpoint(t *testing.T) {
	all := stored(200)
	b := newBroker(all[:150])
	page := func(name string, created time.Time, epoch, seq uint64) stream.Position {
		return stream.Position{Stream: name, Created: created, Epoch: epoch, Applied: stream.Applied{Seq: seq, Count: 1e6}} // of a former count
	}
	store := &shelf{page: page("TEST", b.created, 0, 180)}
	r := run(t, quick(), b, store)
	r.applied(150)
	require.False(t, r.shown())
	b.publish(all[150:]...)
	r.live(200)
	require.True(t, r.shown())
	require.NoError(t, r.close())

	for _, p := range []stream.Position{page("OTHER", b.created, 0, 900), page("TEST", b.created.Add(1), 0, 900), page("TEST", b.created, 1, 900)} {
		store = &shelf{page: p}
		r = run(t, quick(), b, store) // of another stream
		r.live(200)
		require.True(t, r.shown())
		require.True(t, store.page.SameStream(r.Position()) && store.page.Seq == 200, "a foreign one keeps no other out")
		require.NoError(t, r.close())
	}
}

// A mark that cannot be kept is counted and told, and the page goes out.
func TestMarkFails(t *testing.T) {
	store := &shelf{blind: errors.New("input/output error")}
	r := run(t, quick(), newBroker(stored(10)), store)
	r.live(10)
	require.True(t, r.shown())
	require.Positive(t, r.value(self.MarkFailures))
	require.Contains(t, r.log.String(), "cannot store what scrapes returned")
	require.Contains(t, r.log.String(), "cannot read what scrapes returned")
}

// A page showed what came after the last checkpoint, and the stream drops it before the exporter is back after a crash. As many
// new events have to come before anything is shown, or the counters would be lower.
func TestShownAndDropped(t *testing.T) {
	all := slices.DeleteFunc(stored(200), func(m stream.Message) bool { return bytes.Contains(m.Data, []byte(`"env":"test"`)) }) // is not counted
	for i := range all {
		all[i].Seq = uint64(i + 1)
	}
	for name, v := range map[string]struct {
		drop func(*broker)
		owed int // events
	}{
		"purge":          {func(b *broker) { b.messages, b.first = nil, 101 }, 20},
		"limit":          {func(b *broker) { b.messages, b.first = all[95:100:100], 96 }, 15},
		"limit, traffic": {func(b *broker) { b.messages, b.first = all[107:110:110], 108 }, 17},
		"deleted end":    {func(b *broker) { b.messages, b.end = all[:90:90], 100 }, 10},
		"deleted inside": {func(b *broker) { b.messages = slices.Delete(slices.Clone(all[:100]), 84, 88) }, 4},
		"another stream": {func(b *broker) { b.messages, b.created = nil, b.created.Add(time.Hour) }, 20},
	} {
		for _, of := range []string{"", "of a filtered stream", "by an earlier release"} {
			t.Run(name+" "+of, func(t *testing.T) {
				store := &shelf{}
				b := newBroker(all[:80:80])
				if of == "of a filtered stream" {
					b.filter = []string{"bot.events.a"}
				}
				r := run(t, quick(), b, store)
				r.live(80)
				r.until("checkpoint is there", func() bool { return store.newest().Seq == 80 })
				b.publish(all[80:100]...)
				r.live(100)
				before := r.value(collectors.Events)
				store = &shelf{kept: store.kept[:1], page: store.page}
				if of == "by an earlier release" {
					store.page.Count = 0
				}
				require.NoError(t, r.close())

				b.change(v.drop)
				b.publish(stream.Message{Seq: b.last() + 1, Time: all[99].Time, Data: []byte("no event")})
				next := all[110:]
				for left := v.owed; left > 0; left-- {
					if left == v.owed || left == 2 { // a restart changes nothing
						r = run(t, quick(watchful, onMismatch(config.Rebase)), b, store)
					}
					r.until("it says what it waits for", func() bool {
						_, text := r.Status().Ready()
						return contains(text, fmt.Sprintf("shown again after %d more events", left))
					})
					require.False(t, r.shown())
					require.EqualValues(t, left, r.value(self.ReplayRemaining))
					require.Equal(t, 1, strings.Count(r.log.String(), "stream no longer has messages that scrapes returned"))
					if left == 3 {
						require.NoError(t, r.close())
					}
					next[0].Seq = b.last() + 1
					b.publish(next[0])
					next = next[1:]
				}
				r.live(b.last())
				require.GreaterOrEqual(t, r.value(collectors.Events), before)
			})
		}
	}
}

// Before an upgrade from a release that kept only the sequence of a page, the process was killed. Between the events are messages
// that a filter leaves out: nothing is missing, and nothing has to be waited for, also where a checkpoint has the sequence as its gate.
func TestEarlierMarkOfFilteredStream(t *testing.T) {
	all := stored(100)
	for i := range all {
		all[i].Seq = uint64(10 * (i + 1))
	}
	b, store := newBroker(all[:80:80]), &shelf{}
	b.filter = []string{"bot.events.a"}
	r := run(t, quick(), b, store)
	r.live(800)
	r.until("checkpoint is there", func() bool { return store.newest().Seq == 800 })
	b.publish(all[80:]...)
	r.live(1000)
	before := r.value(collectors.Events)
	require.NoError(t, r.close())
	for _, gate := range []uint64{0, 1000} {
		cp := *store.kept[0]
		cp.Gate = gate
		killed := &shelf{kept: []*Checkpoint{&cp}, page: store.page}
		killed.page.Count = 0
		r = run(t, quick(), b, killed)
		r.live(1000)
		require.Equal(t, before, r.value(collectors.Events))
		require.NoError(t, r.close())
	}
}
