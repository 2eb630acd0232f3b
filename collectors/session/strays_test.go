package session

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// The clocks of a bot and its help desk differ, so a request can seem to be a little older than its chat.
func TestEventThatOvertakesItsChatCountsUnlessItIsOlderThanTheChat(t *testing.T) {
	begins := minuteAt(10)
	for name, c := range map[string]struct {
		kind   event.Kind
		after  time.Duration // since the chat began
		counts bool
	}{
		"request after the first message":      {event.HandoverRequested, 5 * time.Second, true},
		"request with the first message":       {event.HandoverRequested, 0, true},
		"request a minute before the chat":     {event.HandoverRequested, -time.Minute, true},
		"request of an earlier conversation":   {event.HandoverRequested, -61 * time.Second, false},
		"rating of an earlier conversation":    {event.CSATSubmitted, -61 * time.Second, false},
		"acceptance that long precedes a chat": {event.HandoverAccepted, -5 * time.Minute, true},
	} {
		t.Run(name, func(t *testing.T) {
			state := New(Defaults(), metric.NewPairs(10, 10))
			dropped := false
			state.OnDroppedStrays(func() { dropped = true })
			stored := minuteAt(11)
			state.Advance(stored)
			state.AddStray(&event.Event{Kind: c.kind, Mapped: true, Chat: "c", Time: begins + int64(c.after), HasTime: true}, stored)

			first := &event.Event{Kind: event.MessageUser, Mapped: true, Bot: "shop", Channel: "web", Chat: "c", Time: begins, HasTime: true}
			released := state.TakeStrays(first, stored)

			require.Equal(t, c.counts, len(released) == 1)
			require.Equal(t, !c.counts, dropped)
		})
	}
}
