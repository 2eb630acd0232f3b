package mistakes

import (
	"fmt"
	"log/slog"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Hash collisions between chats cause no warnings, and the number of tracked bots is limited.
func TestDoubleCountDetectorIsBoundedWithoutFalsePositives(t *testing.T) {
	d := NewDetector(slog.New(slog.DiscardHandler))
	observe := func(source, bot string, chat int) {
		d.checkDoubleCounting(&event.Event{Source: source, Bot: bot, Chat: strconv.Itoa(chat)}, 1)
	}
	for i := range 4 * trackedChats {
		observe([]string{TraceSourcePrefix + "shop", "/shop"}[i%2], "shop", i)
	}
	require.Empty(t, d.Bots(CountedTwice, 1))
	for i := range 2 * maxWarnings {
		observe(TraceSourcePrefix+"x", fmt.Sprint("bot", i), 1)
		observe("/x", fmt.Sprint("bot", i), 1)
	}
	require.Len(t, d.Bots(CountedTwice, 1), maxWarnings)

	later := 1 + int64(time.Hour)
	d.checkDoubleCounting(&event.Event{Source: TraceSourcePrefix + "x", Bot: "new"}, later)
	d.checkDoubleCounting(&event.Event{Source: "/x", Bot: "new"}, later)
	require.Equal(t, []string{"new"}, d.Bots(CountedTwice, later), "expired warnings make room")
}

func TestOnlyABotsOwnUserMessagesAreChatEvents(t *testing.T) {
	require.True(t, IsChatEvent(&event.Event{Kind: event.MessageUser, Source: "/shop"}))
	require.False(t, IsChatEvent(&event.Event{Kind: event.MessageBot, Source: "/shop"}))
	require.False(t, IsChatEvent(&event.Event{Kind: event.MessageUser, Source: "/opentelemetry/shop"}))
}
