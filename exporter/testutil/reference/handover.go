package reference

import "time"

// request counts a handover request. The seenUser is nil if the requesting user is unknown, and c
// is nil if the chat has already ended.
func (f *model) request(c *chat, ev timedEvent, seen *seenUser, p pair) {
	via := ev.Via.String()
	f.series.add("bot_handover_requests_total", p.labels(labels{"cause": c.cause(ev), "via": via}), 1)
	if seen != nil {
		seen.user.asked(seen.at)
	}
	if c == nil {
		return
	}
	if !c.asked { // count each chat once, labeled by how its first request was made
		c.asked = true
		f.series.add("bot_handover_chats_total", p.labels(labels{"via": via}), 1)
	}
	if seen == nil {
		c.askedUnknown = true // attributed to the next user who is seen in the chat
	}
	if via == "takeover" {
		f.requestTakeover(c, ev)
	}
}

// cause returns the cause of a handover request, and infers it if the event has none.
func (c *chat) cause(ev timedEvent) string {
	switch {
	case ev.Cause.String() != "":
		return ev.Cause.String()
	case c == nil:
		return "direct"
	case c.clickedForHelp:
		return "operator_button"
	case c.reply.isFallback():
		return "after_fallback"
	}
	return "direct"
}

// requestTakeover makes the chat wait for a human agent, unless it is already waiting or an agent
// is present.
//
// The agent's acceptance may have arrived before the request, in which case the wait ends
// immediately. This requires that the acceptance is still unmatched, arrived at most 10 s ago, and
// did not happen before the request.
func (f *model) requestTakeover(c *chat, ev timedEvent) {
	if !c.askedForTakeover {
		c.askedForTakeover, c.firstTakeover = true, ev.at
	}
	if c.waits || c.operatorPresent {
		return
	}
	last := c.lastAcceptance
	if last == nil || last.used || f.clock.Sub(last.applied) > reorderWindow || last.at.Before(ev.at) {
		c.waits, c.waitingSince = true, ev.at
		return
	}
	last.used = true
	f.takeOver(c, ev.at, last.at)
	if last.message {
		f.replied(c, last.at)
	}
}

// accept records that a human agent accepted the chat or wrote in it. Either event ends the user's
// wait.
func (f *model) accept(c *chat, ev timedEvent) {
	c.operatorTookPart = true
	c.lastAcceptance = &acceptance{at: ev.at, applied: f.clock, used: c.waits, message: ev.kind == "message.operator"}
	if c.waits {
		c.waits = false
		f.takeOver(c, c.waitingSince, ev.at)
	}
	if ev.kind == "message.operator" && c.askedForTakeover {
		f.replied(c, ev.at)
	}
}

// takeOver records the wait time and marks the human agent as present.
func (f *model) takeOver(c *chat, from, to time.Time) {
	f.series.observe("bot_handover_wait_seconds", f.currentPair(c).labels(nil), secondsBetween(from, to))
	c.operatorPresent = true
}

// replied records the first response time once per chat. It is measured from the first takeover
// request to the first message from a human agent that follows or accepts that request.
func (f *model) replied(c *chat, at time.Time) {
	if !c.operatorReplied {
		c.operatorReplied = true
		f.series.observe("bot_handover_first_response_seconds", f.currentPair(c).labels(nil), secondsBetween(c.firstTakeover, at))
	}
}
