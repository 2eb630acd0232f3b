package mistakes

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// If all events of a bot are suspicious, a single timestamp beyond the time.max_past or
// time.max_future setting causes a warning, and so does a run of late events.
func TestClockSkewIsReportedPerBot(t *testing.T) {
	const past, future = 24 * time.Hour, 5 * time.Minute
	now := time.Unix(1_800_000_000, 0)
	var c Detector
	observe := func(bot string, times int, late time.Duration) {
		for range times {
			c.checkClock(&event.Event{Bot: bot, Time: now.Add(-late).UnixNano(), HasTime: true}, now.UnixNano(), past, future)
		}
	}
	observe("phone", 3, 2*time.Hour)
	observe("phone", 1, time.Second)
	observe("phone", 10-1, 2*time.Hour)
	observe("zone", 10, 2*time.Hour)
	observe("mixed", 1, 1000*time.Hour)
	observe("mixed", 5, time.Second)
	observe("old", 1, 1000*time.Hour)
	observe("ahead", 1, -61*time.Minute)
	c.checkClock(&event.Event{Bot: "none"}, now.UnixNano(), past, future)
	require.Equal(t, []string{
		"Events from bot ahead have timestamps about 61 minutes in the future, so they are counted at the time they were received. Check the bot's clock and time zone",
		"Events from bot old have timestamps about 42 days in the past, so they are counted at the time they were received. Check the bot's clock and time zone. If you want " + PastChatsAdvice,
		"Events from bot zone have timestamps about 2 hours in the past. Check the bot's clock and time zone. If you want " + PastChatsAdvice,
	}, c.Warnings(Timestamps, now.UnixNano()))
	observe("zone", 1, time.Second)
	require.Len(t, c.Warnings(Timestamps, now.UnixNano()), 2)
	require.Len(t, c.Warnings(Timestamps, now.Add(time.Hour-1).UnixNano()), 2)
	require.Empty(t, c.Warnings(Timestamps, now.Add(time.Hour).UnixNano()))
	for i := range 2 * maxSkewedBots {
		observe(fmt.Sprint("bot", i), 1, 48*time.Hour)
	}
	observe("old", 1, 25*time.Hour)
	require.Equal(t, 1000, c.clocks.Len(), "the number of tracked bots is limited")
	warnings := c.Warnings(Timestamps, now.UnixNano())
	require.Len(t, warnings, 100)
	require.Contains(t, warnings[len(warnings)-1], "Events from bot old have timestamps about 25 hours in the past, so they are counted at")
	now = now.Add(24*time.Hour - 1)
	observe("early", 1, 48*time.Hour)
	now = now.Add(1)
	observe("new", 1, 48*time.Hour)
	require.Equal(t, []string{"new"}, c.Bots(Timestamps, now.UnixNano()), "idle bots make room")
	for late, text := range map[time.Duration]string{
		time.Minute: "1 minute", 61 * time.Minute: "61 minutes", 89 * time.Minute: "89 minutes", 90 * time.Minute: "2 hours", 47 * time.Hour: "47 hours", 48 * time.Hour: "2 days",
		180 * time.Hour: "8 days",
	} {
		t.Run(text, func(t *testing.T) { require.Equal(t, text, formatApproximate(late)) })
	}
}

// The test checks exactly which timestamps trigger the warning about a bot's clock. Events that are
// repeatedly at least one hour old trigger it, and so do events that are further in the future than
// the time.max_future setting allows.
func TestClockSkewThresholds(t *testing.T) {
	const past, future = 24 * time.Hour, 5 * time.Minute
	for late, want := range map[time.Duration]bool{time.Hour - 1: false, time.Hour: true, past: true, -future: false, -future - 1: true} {
		t.Run(late.String(), func(t *testing.T) {
			var c Detector
			for range 10 {
				c.checkClock(&event.Event{Bot: "b", Time: int64(1e18) - int64(late), HasTime: true}, 1e18, past, future)
			}
			require.Equal(t, want, c.Warnings(Timestamps, 1e18) != nil)
			if want {
				require.Equal(t, late < 0, strings.Contains(c.Warnings(Timestamps, 1e18)[0], "counted at the time they were received"))
			}
		})
	}
}

// skewedChats feeds a detector with the chats of one bot, one chat after the other.
type skewedChats struct {
	Detector
	now   int64
	chats int
}

// send adds a chat whose clock is off by skew, and reports whether there was a warning after any of its events.
func (s *skewedChats) send(events int, skew time.Duration) (warned bool) {
	s.chats++
	for range events {
		s.now += int64(time.Second)
		e := event.Event{Bot: "shop", Chat: fmt.Sprint(s.chats), Time: s.now + int64(skew), HasTime: true}
		s.checkClock(&e, s.now, 24*time.Hour, 5*time.Minute)
		warned = warned || s.Warnings(Timestamps, s.now) != nil
	}
	return warned
}

func TestFewWrongDeviceClocksCauseNoWarning(t *testing.T) {
	s, random := skewedChats{now: 1e18}, rand.New(rand.NewPCG(1, 2))
	s.send(1, 0)
	chats := 20_000
	if testing.Short() {
		chats = 2000
	}
	for range chats {
		var skew time.Duration
		if random.Float64() < 0.002 {
			skew = []time.Duration{7 * time.Minute, -22 * time.Hour, -1000 * time.Hour}[random.IntN(3)]
		}
		require.False(t, s.send(1+random.IntN(60), skew), "chat %d", s.chats)
	}
}

func TestClockWarningFollowsTheShareOfRecentEvents(t *testing.T) {
	broken := func(t *testing.T) *skewedChats {
		s := &skewedChats{now: 1e18}
		s.send(10_000, 0)
		for range 4 {
			require.False(t, s.send(8, 2*time.Hour))
		}
		require.True(t, s.send(8, 2*time.Hour), "40 of the last 200 events, in five chats")
		return s
	}
	t.Run("timely events clear the warning", func(t *testing.T) {
		s := broken(t)
		s.send(160, 0)
		require.Len(t, s.Warnings(Timestamps, s.now), 1)
		require.False(t, s.send(1, 0))
	})
	t.Run("one device does not revive an expired warning", func(t *testing.T) {
		s := broken(t)
		s.now += int64(time.Hour)
		require.False(t, s.send(1, 0))
		require.False(t, s.send(8, 2*time.Hour))
	})
	t.Run("one of three servers has a wrong clock", func(t *testing.T) {
		s := skewedChats{now: 1e18}
		for range 20 {
			s.send(8, 2*time.Hour)
			s.send(16, 0)
		}
		require.Len(t, s.Warnings(Timestamps, s.now), 1)
	})
	t.Run("a quiet bot is always wrong", func(t *testing.T) {
		s := skewedChats{now: 1e18}
		for range 3 {
			s.now += int64(2 * time.Hour)
			require.True(t, s.send(1, 2*time.Hour))
		}
	})
}

func TestClockWarningNeedsEnoughEventsAndChats(t *testing.T) {
	for name, c := range map[string]struct {
		timely int
		late   []int // events in each chat
		want   bool
	}{
		"nine late events":          {0, []int{9}, false},
		"ten events in five chats":  {40, []int{2, 2, 2, 2, 2}, true},
		"less than a fifth":         {41, []int{2, 2, 2, 2, 2}, false},
		"nine events in five chats": {1, []int{2, 2, 2, 2, 1}, false},
		"four chats":                {1, []int{9, 9, 9, 9}, false},
		"one chat fills the window": {1, []int{200}, true},
		"one timely event remains":  {1, []int{199}, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := skewedChats{now: 1e18}
			s.send(c.timely, 0)
			for _, events := range c.late {
				s.send(events, -2*time.Hour)
			}
			require.Equal(t, c.want, s.Warnings(Timestamps, s.now) != nil)
		})
	}
}

func TestLateEventsOfAQuietBotAddUp(t *testing.T) {
	s := skewedChats{now: 1e18}
	for i := 1; i <= 10; i++ {
		s.now += int64(2 * time.Hour)
		require.Equal(t, i == 10, s.send(1, -2*time.Hour), "event %d", i)
	}
}

func TestTimelyEventsDoNotProlongAClockWarning(t *testing.T) {
	s := skewedChats{now: 1e18}
	for range 5 {
		s.send(8, 2*time.Hour)
	}
	s.now += int64(time.Hour - 2*time.Second)
	require.True(t, s.send(1, 0))
	require.False(t, s.send(1, 0))
}
