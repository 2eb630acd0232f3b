package deploytest

import (
	"fmt"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// BenchmarkCapacity measures the figures in deploy/docs/reference/capacity.md: the bytes of memory and of checkpoint
// per user, per open chat and so on.
func BenchmarkCapacity(b *testing.B) {
	user := func(i int, apply func(event.Event)) {
		e := event.Event{Chat: fmt.Sprint("chat-", i), User: fmt.Sprint("user-", i), Device: "desktop", Browser: "Firefox"}
		apply(with(e, event.ChatStarted))
		apply(with(e, event.MessageUser))
		apply(with(e, event.ChatEnded))
	}
	for _, n := range []int{400_000, 600_000, 800_000} {
		b.Run(fmt.Sprintf("user of today/%d", n), func(b *testing.B) { measure(b, n, 1000, 0, user) })
		b.Run(fmt.Sprintf("user of before/%d", n), func(b *testing.B) { measure(b, n, 1000, 26*time.Hour, user) })
	}
	b.Run("open chat/200000", func(b *testing.B) { // all chats have the same user, so that only chats are measured
		measure(b, 200_000, 1000, 0, func(i int, apply func(event.Event)) {
			e := event.Event{Chat: fmt.Sprint("chat-", i), User: "u-1", Device: "desktop", Browser: "Firefox"}
			apply(with(e, event.ChatStarted))
			apply(with(e, event.MessageUser))
			apply(with(e, event.MessageBot))
		})
	})
	b.Run("remembered response/400000", func(b *testing.B) {
		measure(b, 400_000, 1000, 0, func(i int, apply func(event.Event)) {
			apply(with(event.Event{Chat: "chat", User: "u-1", Message: fmt.Sprint("m-", i), Reviewable: true}, event.MessageBot))
		})
	})
	for _, segment := range []string{"", "tenant-007"} { // the difference is the cost of remembering the segment
		b.Run("closed chat/400000/segment="+segment, func(b *testing.B) {
			measure(b, 400_000, 1000, 0, func(i int, apply func(event.Event)) {
				e := event.Event{Chat: fmt.Sprint("chat-", i), User: "u-1", Segment: segment}
				apply(with(e, event.ChatStarted))
				apply(with(e, event.ChatEnded))
			})
		})
	}
	b.Run("contained chat and its user/600000", func(b *testing.B) { // subtract a user of today to get the cost of the chat
		measure(b, 600_000, 1000, 0, func(i int, apply func(event.Event)) {
			e := event.Event{Chat: fmt.Sprint("chat-", i), User: fmt.Sprint("user-", i), Device: "desktop", Browser: "Firefox"}
			apply(with(e, event.MessageUser))
			apply(with(e, event.MessageBot))
			apply(with(e, event.ChatEnded))
		})
	})
	b.Run("conversation with the help desk/700000", func(b *testing.B) { // subtract a closed chat to get its cost
		measure(b, 700_000, 1000, time.Hour, func(i int, apply func(event.Event)) {
			e := event.Event{Chat: fmt.Sprint("chat-", i), User: "u-1", Via: event.ViaTakeover}
			apply(with(e, event.HandoverRequested))
			apply(with(e, event.ChatEnded))
		})
	})
	b.Run("remembered id/900000", func(b *testing.B) {
		measure(b, 900_000, 1_000_000, 0, func(_ int, apply func(event.Event)) {
			apply(with(event.Event{Chat: "chat", User: "u-1"}, event.MessageUser))
		})
	})
	b.Run("pair of bot and channel/100", func(b *testing.B) {
		measure(b, 100, 1000, 0, func(i int, apply func(event.Event)) {
			apply(with(event.Event{Bot: fmt.Sprint("bot-", i), Chat: "chat", User: "u-1"}, event.MessageUser))
		})
	})
}

// BenchmarkRestore measures loading a checkpoint with a million users.
func BenchmarkRestore(b *testing.B) {
	set := collectors.New(collectors.Defaults())
	stored := time.Date(2026, 3, 2, 6, 0, 0, 0, time.UTC).UnixNano()
	for i := range 1_000_000 {
		e := with(event.Event{ID: fmt.Sprint(i), Source: "/bots", Bot: "shop", Channel: "web", Chat: "chat", User: fmt.Sprint("user-", i)}, event.MessageUser)
		set.Apply(stored, &e, nil)
	}
	store, err := storage.Open(storage.Config{Dir: filepath.Join(b.TempDir(), "data")})
	require.NoError(b, err)
	b.Cleanup(func() { require.NoError(b, store.Close()) })
	at := stream.Position{Stream: "BOT_EVENTS", Created: time.Unix(1, 0), Applied: stream.Applied{Seq: 1_000_000}}
	require.NoError(b, store.Save(&engine.Checkpoint{Position: at, Sections: set.Sections()}))
	for b.Loop() {
		saved, err := store.Load()
		require.NoError(b, err)
		require.NoError(b, collectors.New(collectors.Defaults()).Restore(saved.Raw))
	}
}

func with(e event.Event, k event.Kind) event.Event {
	e.Kind, e.Input = k, event.InputText
	return e
}

// measure reports the memory and checkpoint size of one item, such as a user or an open chat,
// averaged over n items. The callback produces the events of item i. The argument ids limits how
// many event IDs are kept for deduplication, and the argument later is how far stream time advances
// before the measurement.
func measure(b *testing.B, n, ids int, later time.Duration, events func(i int, apply func(event.Event))) {
	b.Helper()
	for b.Loop() {
		cfg := collectors.Defaults()
		cfg.Session.DedupMax = ids
		set := collectors.New(cfg)
		stored := time.Date(2026, 3, 2, 6, 0, 0, 0, time.UTC).UnixNano()
		serial := 0
		apply := func(e event.Event) {
			serial++
			// Ended chats are remembered for a few seconds. If all events fell within that time,
			// this memory would be attributed to the items.
			stored += int64(time.Millisecond)
			e.ID, e.Source, e.Channel = fmt.Sprint(serial), "/bots", "web"
			if e.Bot == "" {
				e.Bot = "shop"
			}
			set.Apply(stored, &e, nil)
		}
		events(n, apply) // exclude the fixed cost of the first item
		before, file := cost(b, set)
		for i := range n {
			events(i, apply)
		}
		stored += int64(later)
		events(n, apply)
		after, whole := cost(b, set)
		b.ReportMetric(float64(after-before)/float64(n), "B-memory/each")
		b.ReportMetric(float64(whole-file)/float64(n), "B-checkpoint/each")
		runtime.KeepAlive(set)
	}
}

func cost(b *testing.B, set *collectors.Set) (memory uint64, checkpoint int) {
	b.Helper()
	var size counter
	for _, s := range set.Sections() {
		w := codec.NewWriter(&size)
		s.Write(w)
		require.NoError(b, w.Flush())
	}
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc, int(size)
}

type counter int

func (c *counter) Write(p []byte) (int, error) {
	*c += counter(len(p))
	return len(p), nil
}
