package reference

import "time"

// request counts a user's request for a human agent. The chat argument is nil if the chat has
// already ended. The *seenUser argument is nil if the user is unknown.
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
		f.countTopicHandover(c, p)
	}
	if seen == nil {
		c.askedUnknown = true // the request is attributed later, once an event identifies the chat's user
	}
	if via == "takeover" {
		f.requestTakeover(c, ev)
	}
}

// topicHandovers has its own limit of topics, and counts no overflows.
const topicHandovers = "bot_topic_handovers_total"

// countTopicHandover counts a chat once, as soon as it has both a handover request and a topic.
func (f *model) countTopicHandover(c *chat, p pair) {
	if !c.asked || c.topic == "" || c.askedWithTopic {
		return
	}
	c.askedWithTopic = true
	topic := f.limitPerPair(topicHandovers, p, "topic", c.topic, f.opt.MaxTopics)
	f.series.add(topicHandovers, p.labels(labels{"topic": topic}), 1)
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
	case c.reply.isFallback(), c.isNotice(ev):
		return "after_fallback"
	}
	return "direct"
}

// isNotice reports whether the bot's latest reply came right after a fallback, and only announced a request.
func (c *chat) isNotice(request timedEvent) bool {
	if len(c.reply.messages) == 0 || c.reply.ended {
		return false
	}
	return c.reply.messages[0].followsFallback && request.at.Sub(c.lastAnswer.at).Abs() <= sameTurn
}

// requestTakeover makes the chat wait for a human agent, unless it is already waiting or an agent
// is present.
//
// The agent's acceptance may have arrived before the request, in which case the wait ends
// immediately. This requires that the acceptance is still unmatched, arrived at most 10 s ago, and
// did not happen before the request.
func (f *model) requestTakeover(c *chat, ev timedEvent) {
	if !c.askedForTakeover {
		c.askedForTakeover = true
		c.firstTakeover = ev.at
	}
	if c.waits || c.operatorPresent {
		return
	}
	last := c.lastAcceptance
	if last == nil || last.used || f.clock.Sub(last.applied) > reorderWindow || last.at.Before(ev.at) {
		c.waits = true
		c.waitingSince = ev.at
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

// replied records how long the user waited for the first message from a human agent, once per chat.
// The wait starts at the chat's first takeover request.
func (f *model) replied(c *chat, at time.Time) {
	if !c.operatorReplied {
		c.operatorReplied = true
		f.series.observe("bot_handover_first_response_seconds", f.currentPair(c).labels(nil), secondsBetween(c.firstTakeover, at))
	}
}
