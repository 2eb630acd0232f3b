package reference

import "time"

// request counts a request for a human. The user is the one who asks, nil where nobody knows who that is; the chat is nil
// where the request is late for it.
func (f *fold) request(c *chat, ev happening, seen *seenUser, p pair) {
	via := ev.Via.String()
	f.series.add("bot_handover_requests_total", p.labels(labels{"cause": c.cause(ev), "via": via}), 1)
	if seen != nil {
		seen.user.asked(seen.at)
	}
	if c == nil {
		return
	}
	if !c.asked { // chats with at least one request, by the way of the first
		c.asked = true
		f.series.add("bot_handover_chats_total", p.labels(labels{"via": via}), 1)
	}
	if seen == nil {
		c.askedUnknown = true // credited to the first user seen in the chat after it
	}
	if via == "takeover" {
		f.requestTakeover(c, ev)
	}
}

// cause of a request, derived where it does not say.
func (c *chat) cause(ev happening) string {
	switch {
	case ev.Cause.String() != "":
		return ev.Cause.String()
	case c == nil:
		return "direct"
	case c.clickedForHelp:
		return "operator_button"
	case c.run.isFallback():
		return "after_fallback"
	}
	return "direct"
}

// requestTakeover: a request waits unless one waits already or an operator is in the chat. Where it would wait, the last acceptance or
// operator's message accepts it, if that accepted nothing, was applied at most 10 s ago and is not earlier than the request.
func (f *fold) requestTakeover(c *chat, ev happening) {
	if !c.askedForTaker {
		c.askedForTaker, c.firstTakeover = true, ev.at
	}
	if c.waits || c.operatorIn {
		return
	}
	last := c.lastAcceptance
	if last == nil || last.used || f.clock.Sub(last.applied) > overtaken || last.at.Before(ev.at) {
		c.waits, c.waitingSince = true, ev.at
		return
	}
	last.used = true
	f.takeOver(c, ev.at, last.at)
	if last.message {
		f.replied(c, last.at)
	}
}

// accept notes an acceptance, or a message of an operator, who thereby takes over.
func (f *fold) accept(c *chat, ev happening) {
	c.operatorTook = true
	c.lastAcceptance = &acceptance{at: ev.at, applied: f.clock, used: c.waits, message: ev.kind == "message.operator"}
	if c.waits {
		c.waits = false
		f.takeOver(c, c.waitingSince, ev.at)
	}
	if ev.kind == "message.operator" && c.askedForTaker {
		f.replied(c, ev.at)
	}
}

// takeOver ends a wait: from here on an operator is in the chat.
func (f *fold) takeOver(c *chat, from, to time.Time) {
	f.series.observe("bot_handover_wait_seconds", f.now(c).labels(nil), secondsBetween(from, to))
	c.operatorIn = true
}

// replied: the first response runs from the first takeover request of the chat to the first operator's message that comes after it or
// accepts it.
func (f *fold) replied(c *chat, at time.Time) {
	if !c.operatorReplied {
		c.operatorReplied = true
		f.series.observe("bot_handover_first_response_seconds", f.now(c).labels(nil), secondsBetween(c.firstTakeover, at))
	}
}
