package session

import (
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// longestSilence is the time without activity after which the end of a call is taken for an expired session. An end that is
// dated after the hang-up can therefore lengthen the call by this much, or by more if the caller was put through.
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
		return !c.has(flagResponded) && !c.isBackWithBot()
	}
	return c.has(flagSteppedIn) && !c.has(flagOperatorWrote)
}

// isBackWithBot reports whether the bot has answered the caller's latest question, which came after the takeover request.
func (c *chat) isBackWithBot() bool {
	return c.unanswered > c.requested && !c.has(flagUnanswered|flagOperator)
}

// hangUp extends call i to its end. If the caller has already called again, the end is late, so that call stays a repeat contact.
func (t *State) hangUp(f *Fact, i uint32, c *chat) {
	next := t.contactOf(i).nextStart
	if next != 0 && t.users.isRepeatContact(minuteOf(c.last), next) {
		stored, _ := t.contacts.Put(t.contactKey(i))
		stored.nextStart = max(next, minuteOf(f.At))
	}
	c.touch(f.At, t.clock)
}
