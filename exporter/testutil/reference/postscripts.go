package reference

import "time"

const (
	longPause = 30 * time.Minute // ends the postscripts, and separates a nudge from its question and a notice from a fallback
	sameTurn  = 10 * time.Second // the longest time from a typed rating to its event, and between a notice and its request
)

// isPostscript reports whether an event came soon after a chat.ended event that left no message unanswered.
func (f *model) isPostscript(ev timedEvent, key ChatKey) bool {
	end, ok := f.ended[key]
	if !ok || end.noPostscripts {
		return false
	}
	return f.clock.Sub(end.applied) < longPause && ev.at.Sub(end.at) < longPause
}

// isAgentsGoodbye reports whether an event is a human agent's postscript to an escalated chat, which opens no chat.
func (f *model) isAgentsGoodbye(ev timedEvent, key ChatKey) bool {
	return ev.kind == "message.operator" && f.isPostscript(ev, key) && f.ended[key].escalated
}

// startIfDue starts a chat at the user's first action, or at the reaction to a postscript.
//
// Decision: A further part of a message neither starts a chat nor is a reaction.
//
// Decision: If the user repeats a postscript within 30 minutes, the chat begins with the first of the two messages.
func (f *model) startIfDue(c *chat, ev timedEvent) {
	if c.isPart(ev) {
		return
	}
	if !ev.is(userActionKinds...) {
		if c.hasPostscript && isReaction(ev) {
			f.start(c, ev)
		}
		return
	}
	if !c.needsAnswer() || ev.at.Sub(c.unanswered[0]) >= longPause {
		c.first = ev.at
	}
	c.isOldThanks = ev.kind == "message.user" && c.needsAnswer() && ev.at.Sub(c.unanswered[0]) > time.Minute
	switch {
	case !ev.is("message.user", "element.clicked"), !f.isPostscript(ev, c.key):
		f.start(c, ev)
	case ev.kind == "message.user" && (c.needsAnswer() || f.isOvertaken(c, ev)):
		f.start(c, ev)
	default:
		c.hasPostscript = true
	}
}

func isReaction(ev timedEvent) bool {
	switch ev.kind {
	case "message.bot":
		return !ev.Proactive
	case "chat.ended":
		return ev.Resolved || ev.Transferred
	}
	return ev.is("message.operator", "handover.accepted")
}

// detectTypedRating makes the only unanswered user message a typed rating, if a csat.submitted event follows it closely.
// Equal times do not count for the first message of a started chat.
//
// Decision: The typed rating also takes back a click before it, because it usually is the echo of that click.
func (c *chat) detectTypedRating(ev timedEvent) {
	if !c.needsAnswer() || len(c.unanswered) > 1 {
		return
	}
	delay := ev.at.Sub(c.unanswered[0])
	if delay == 0 && c.started && c.userMessages == 1 {
		return
	}
	if delay >= 0 && delay <= sameTurn {
		c.isTypedRating = true
		c.userMessages--
		c.reply.ended = false
		c.hasPostscript = false
	}
}
