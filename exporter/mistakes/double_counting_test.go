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
	var d doubleCountDetector
	log := slog.New(slog.DiscardHandler)
	observe := func(source, bot string, chat int) {
		d.observe(&event.Event{Source: source, Bot: bot, Chat: strconv.Itoa(chat)}, 1, log)
	}
	for i := range 4 * trackedChats {
		observe([]string{TraceSourcePrefix + "shop", "/shop"}[i%2], "shop", i)
	}
	require.Empty(t, d.recentBots(1))
	for i := range 2 * maxDoubleCountedBots {
		observe(TraceSourcePrefix+"x", fmt.Sprint("bot", i), 1)
		observe("/x", fmt.Sprint("bot", i), 1)
	}
	require.Len(t, d.recentBots(1), maxDoubleCountedBots)

	later := 1 + int64(doubleCountWarningTTL)
	d.observe(&event.Event{Source: TraceSourcePrefix + "x", Bot: "new"}, later, log)
	d.observe(&event.Event{Source: "/x", Bot: "new"}, later, log)
	require.Equal(t, []string{"new"}, d.recentBots(later), "expired warnings make room")
}

func TestDoubleCountWarningLastsAnHour(t *testing.T) {
	require.Equal(t, time.Hour, doubleCountWarningTTL)
}
