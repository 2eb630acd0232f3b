package reference

import "time"

const (
	longPause = 30 * time.Minute // ends the postscripts, and separates a nudge from its question and a notice from a fallback
	sameTurn  = 10 * time.Second // the longest time from a typed rating to its event, and between a notice and its request
)

// isPostscript reports whether an event came soon after a chat.ended event that allows postscripts.
func (f *model) isPostscript(ev timedEvent, key ChatKey) bool {
	end, ok := f.postscriptsAfter[key]
	return ok && f.clock.Sub(end.applied) < longPause && ev.at.Sub(end.at) < longPause
}

// isOperatorPresent reports whether a human agent has acted in the chat before the event, and recently.
func (c *chat) isOperatorPresent(ev timedEvent) bool {
	return len(c.operatorEvents) > 0 && c.operatorEvents[0].at.Before(ev.at) && ev.at.Sub(c.lastOperatorTime()) < longPause
}

func (f *model) isForDesk(c *chat, ev timedEvent) bool {
	return c.isInCase() && (f.isQueued(c, ev) || len(c.operatorEvents) > 0 || f.caseHadOperator(c))
}

// holdsOnlyThanks reports whether a chat with the given number of user messages is no more than a "thanks".
func (f *model) holdsOnlyThanks(c *chat, ev timedEvent, messages int) bool {
	if messages > 1 {
		return false
	}
	if c.isOperatorPresent(ev) {
		return true
	}
	return f.isPostscript(ev, c.key) && (f.opt.isMessenger(ev.Channel) || f.caseHadOperator(c))
}

// isReaction reports whether the next event follows a user message or click that nobody has answered.
func (c *chat) isReaction() bool { return c.reply.ended }

// startIfDue starts a chat if the event, which has not been applied yet, does so. Until then, a user action moves the chat's start.
//
// Decision: A further part of a message starts no chat.
func (f *model) startIfDue(c *chat, ev timedEvent) {
	if c.isPart(ev) {
		return
	}
	if ev.is(userActionKinds...) {
		if !c.needsAnswer() || ev.at.Sub(c.unanswered[0]) >= longPause {
			c.first = ev.at
		}
		if ev.kind == "message.user" && c.needsAnswer() && ev.at.Sub(c.unanswered[0]) > time.Minute {
			c.isOldThanks = true
		}
	}
	if f.starts(c, ev) {
		f.start(c, ev)
	}
}

// starts reports whether an event starts its chat.
func (f *model) starts(c *chat, ev timedEvent) bool {
	switch ev.kind {
	case "chat.started":
		return true
	case "handover.requested":
		reopensCase := f.isPostscript(ev, c.key) && f.isCaseClosed(c)
		hasBotAnswered := c.userMessages > 0 && c.lastAnswer != nil && c.lastAnswer.at.After(c.lastOperatorTime())
		return reopensCase || hasBotAnswered || !c.isOperatorPresent(ev)
	case "element.clicked":
		return !f.isPostscript(ev, c.key) && !f.isForDesk(c, ev)
	case "message.user":
		return f.messageStarts(c, ev)
	case "message.bot":
		return !ev.Proactive && c.isReaction() && !f.holdsOnlyThanks(c, ev, c.userMessages)
	case "message.operator", "handover.accepted":
		return c.isReaction() && !c.isInCase()
	case "chat.ended":
		isResolvedByBot := ev.Resolved && !c.isInCase() && !f.holdsOnlyThanks(c, ev, c.userMessages)
		return c.isReaction() && (ev.Transferred || isResolvedByBot)
	}
	return false
}

// messageStarts reports whether a user message starts its chat.
func (f *model) messageStarts(c *chat, ev timedEvent) bool {
	if c.isOvertaken(ev) {
		return !f.holdsOnlyThanks(c, ev, c.userMessages+1)
	}
	if !f.isForDesk(c, ev) {
		return !f.isPostscript(ev, c.key) || c.userMessages > 0
	}
	isRepeated := c.needsAnswer() && ev.at.Sub(c.unanswered[0]) > time.Minute
	if !isRepeated || len(c.operatorEvents) > 0 || f.isQueued(c, ev) {
		return false
	}
	k := f.caseOf(c.key)
	return k.closed || ev.at.Sub(k.lastOperator) >= day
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
	}
}
