package exporter

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// An assistant is named for an hour after its last event of an impossible time, or while all its events are late.
func TestClocks(t *testing.T) {
	const past, future = 24 * time.Hour, 5 * time.Minute
	now := time.Unix(1_800_000_000, 0)
	var c clocks
	hear := func(bot string, times int, late time.Duration) {
		for range times {
			c.hear(&event.Event{Bot: bot, Time: now.Add(-late).UnixNano(), HasTime: true}, now.UnixNano(), past, future)
		}
	}
	hear("phone", 3, 2*time.Hour)
	hear("phone", 1, time.Second)
	hear("phone", lateInRow-1, 2*time.Hour)
	hear("zone", lateInRow, 2*time.Hour)
	hear("mixed", 1, 1000*time.Hour)
	hear("mixed", 5, time.Second)
	hear("ahead", 1, -61*time.Minute)
	c.hear(&event.Event{Bot: "none"}, now.UnixNano(), past, future)
	require.Equal(t, []string{
		"ahead sends events that are 61 minutes ahead, and count as of when they came: check its clock and time zone",
		"mixed sends events that are 42 days old, and count as of when they came: check its clock and time zone",
		"zone sends events that are 2 hours old: check its clock and time zone",
	}, c.now(now.UnixNano()))
	hear("zone", 1, time.Second)
	require.Len(t, c.now(now.UnixNano()), 2)
	require.Len(t, c.now(now.Add(clocksFor-1).UnixNano()), 2)
	require.Empty(t, c.now(now.Add(clocksFor).UnixNano()))
	for i := range 2 * maxClocks {
		hear(fmt.Sprint("bot", i), 1, 48*time.Hour)
	}
	hear("mixed", 1, 25*time.Hour)
	require.Len(t, c, maxClocks, "however many bots there are")
	told := c.now(now.UnixNano())
	require.Contains(t, told[len(told)-1], "mixed sends events that are 25 hours old, and count as of")
	for late, text := range map[time.Duration]string{
		61 * time.Minute: "61 minutes", 89 * time.Minute: "89 minutes", 90 * time.Minute: "2 hours", 47 * time.Hour: "47 hours", 48 * time.Hour: "2 days",
		180 * time.Hour: "8 days",
	} {
		require.Equal(t, text, about(late))
	}
}

// Bounds are those of the settings, and an hour for what still counts at its time.
func TestBoundsOfClocks(t *testing.T) {
	const past, future = 24 * time.Hour, 5 * time.Minute
	for late, want := range map[time.Duration]bool{lateFrom - 1: false, lateFrom: true, past: true, -future: false, -future - 1: true} {
		var c clocks
		for range lateInRow {
			c.hear(&event.Event{Bot: "b", Time: int64(1e18) - int64(late), HasTime: true}, 1e18, past, future)
		}
		require.Equal(t, want, c.now(1e18) != nil, late)
		if want {
			require.Equal(t, late < 0, strings.Contains(c.now(1e18)[0], "count as of when they came"), late)
		}
	}
}
