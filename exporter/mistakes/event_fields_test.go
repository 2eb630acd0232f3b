package mistakes

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func TestMistakeWarningsAreLimitedAndExpire(t *testing.T) {
	const start, ttl = int64(1e18), int64(time.Hour)
	var d Detector
	observe := func(bot string, stored int64) {
		d.checkFields(&event.Event{Kind: event.ChatStarted, Bot: bot, Chat: "c-1", User: "guest"}, nil, stored)
	}
	for i := range 2 * maxWarnings {
		observe(fmt.Sprint("bot", i), start)
	}
	observe("bot7", start+1)
	require.Len(t, d.Warnings(EventFields, start+ttl-1), maxWarnings)
	require.Len(t, d.Warnings(EventFields, start+ttl), 1, "only the mistake that was repeated remains")
	observe("new", start+ttl)
	require.Equal(t, 2, d.warnings[EventFields].Len(), "expired mistakes make room")
	require.Empty(t, d.Warnings(EventFields, start+2*ttl))
}

// observeMessages returns a function that passes the next message of a series of chats to a Detector.
func observeMessages(user func(chat int) string, misnamed []event.Misnamed) (next func()) {
	var d Detector
	events := make([]event.Event, 1000)
	for i := range events {
		events[i] = event.Event{Kind: [...]event.Kind{event.MessageUser, event.MessageBot}[i%2], Bot: "shop", Channel: "web",
			Chat: fmt.Sprint("c-7k2m9", i/8), User: user(i / 8), Message: fmt.Sprint("m-x4qa7k", i)}
	}
	n := 0
	return func() {
		d.checkFields(&events[n%len(events)], misnamed, int64(n)*int64(time.Second))
		n++
	}
}

func TestRepeatedMistakesDoNotAllocate(t *testing.T) {
	for _, user := range []string{"anonymous", "web-1"} {
		next := observeMessages(func(int) string { return user }, []event.Misnamed{{Key: "text"}})
		require.Zero(t, testing.AllocsPerRun(1, func() { // the warm-up run records the mistakes
			for range 1000 {
				next()
			}
		}), user)
	}
}

func BenchmarkMistakeDetector(b *testing.B) {
	next := observeMessages(func(chat int) string { return fmt.Sprint("u-9x4q", chat) }, nil)
	b.ReportAllocs()
	for b.Loop() {
		next()
	}
}
