package session

import (
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// longestSilence is the time without activity after which the end of a call is taken for an expired session.
const longestSilence = int64(5 * time.Minute)

// isHangUp reports whether an event ends a call that has lasted beyond its last activity.
func (c *chat) isHangUp(f *Fact) bool {
	if f.Kind != event.ChatEnded || !strings.EqualFold(f.Channel, "voice") {
		return false
	}
	if f.At <= c.last { // As an activity, an end with a wrong time could move the start of the call back.
		return false
	}
	return f.At-c.last < longestSilence || c.isPutThrough()
}

// isPutThrough reports whether the caller is on hold or talks to a human agent, without a transcript that shows for how long.
func (c *chat) isPutThrough() bool {
	if c.has(flagTakeover) {
		return !c.has(flagResponded)
	}
	return c.has(flagEarlyOperator) && !c.has(flagOperatorWrote)
}
