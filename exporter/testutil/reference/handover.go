package reference

import (
	"slices"
	"time"
)

// operatorEvent is a handover.accepted event or a message from a human agent.
type operatorEvent struct {
	at      time.Time
	message bool
}

// lastOperatorTime returns the latest time of an event of a human agent, or zero.
func (c *chat) lastOperatorTime() (last time.Time) {
	for _, o := range c.operatorEvents {
		if o.at.After(last) {
			last = o.at
		}
	}
	return last
}

// request counts a user's request for a human agent. The chat argument is nil if the chat has
// already ended. The *seenUser argument is nil if the user is unknown.
func (f *model) request(c *chat, ev timedEvent, seen *seenUser, p pair) {
	via := ev.Via.String()
	f.series.add("bot_handover_requests_total", p.labels(labels{"cause": c.cause(ev), "via": via}), 1)
	if seen != nil {
		seen.user.asked(seen.at)
	}
	if c != nil && seen == nil {
		c.askedUnknown = true // the request is attributed later, once an event identifies the chat's user
	}
	if c == nil || !c.started {
		return
	}
	c.asked = true
	f.countHandover(c, via, p)
	if via == "takeover" {
		f.requestTakeover(c, ev)
	}
}

// countHandover counts each chat once, labeled by its first handover.
func (f *model) countHandover(c *chat, via string, p pair) {
	if !c.handedOver {
		c.handedOver = true
		f.series.add("bot_handover_chats_total", p.labels(labels{"via": via}), 1)
		f.countTopicHandover(c, p)
	}
}

// takeOverUnasked counts the handover of a started chat in which a human agent has acted, unless a request has done so. The user
// counts as having asked at their last activity, or at their next activity if they have not been seen yet.
func (f *model) takeOverUnasked(c *chat, id identity, p pair) {
	if c.handedOver {
		return
	}
	f.countHandover(c, "takeover", p)
	device := f.peekLabel("device", id.device, f.opt.MaxDevices)
	browser := f.peekLabel("browser", id.browser, f.opt.MaxBrowsers)
	if u := f.users[userKey{personKey{c.key.Bot, c.key.Channel, id.user}, device, browser}]; u != nil {
		u.lastAsked = max(u.lastAsked, u.lastHour)
	} else {
		c.askedUnknown = true
	}
}

// topicHandovers has its own limit of topics, and counts no overflows.
const topicHandovers = "bot_topic_handovers_total"

// countTopicHandover counts a chat once, as soon as it has both a handover and a topic.
func (f *model) countTopicHandover(c *chat, p pair) {
	if !c.handedOver || c.topic == "" || c.topicCounted {
		return
	}
	c.topicCounted = true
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
// If an agent has stepped in, the request does not wait. It is accepted at once if the agent's event has only overtaken it.
func (f *model) requestTakeover(c *chat, ev timedEvent) {
	if !c.askedForTakeover {
		c.askedForTakeover = true
		c.firstTakeover = ev.at
	}
	f.forgetCase(c.key)
	if c.waits || c.operatorInChat {
		return
	}
	if c.isAutomaticReaction(ev) || c.isAskedByUser(ev) {
		last := operatorEvent{at: c.lastOperatorTime(), message: c.steppedIn[len(c.steppedIn)-1].message}
		c.steppedIn = nil
		if !last.at.Before(ev.at) {
			c.steppedIn = []operatorEvent{last}
		}
	}
	if len(c.steppedIn) == 0 {
		c.waits = true
		c.waitingSince = ev.at
		return
	}
	events := c.steppedIn
	c.steppedIn = nil
	c.operatorInChat = true
	if !events[0].at.Before(ev.at) {
		f.takeOver(c, ev, ev.at, events[0].at)
	}
	firstMessage := slices.IndexFunc(events, func(o operatorEvent) bool { return o.message })
	switch {
	case firstMessage < 0:
	case events[firstMessage].at.Before(ev.at): // the user has not waited for a response
		c.operatorReplied = true
	default:
		f.replied(c, ev, events[firstMessage].at)
	}
}

// isAutomaticReaction reports whether a human agent stepped in at most 10 s before a request, and the user's last action or the bot's
// last message is as recent. Only an event of the agent that is not earlier than the request counts then.
func (c *chat) isAutomaticReaction(request timedEvent) bool {
	isRecent := func(at time.Time) bool { return request.at.Sub(at) <= sameTurn }
	if len(c.steppedIn) == 0 || !c.steppedIn[0].at.Before(request.at) || !isRecent(c.steppedIn[0].at) {
		return false
	}
	return isRecent(c.lastAction) || c.lastAnswer != nil && isRecent(c.lastAnswer.at)
}

// isAskedByUser reports whether a human agent has stepped in, but the user has acted after the agent's last event, and at most 10 s
// before a request.
func (c *chat) isAskedByUser(request timedEvent) bool {
	return len(c.steppedIn) > 0 && c.lastAction.After(c.lastOperatorTime()) && request.at.Sub(c.lastAction) <= sameTurn
}

// accept records that a human agent accepted the chat or wrote in it. Either event ends the user's
// wait.
func (f *model) accept(c *chat, ev timedEvent) {
	o := operatorEvent{at: ev.at, message: ev.kind == "message.operator"}
	c.operatorEvents = append(c.operatorEvents, o)
	c.clickedSinceOperator = c.clickedSinceOperator && !c.started
	if c.waits {
		c.waits = false
		f.takeOver(c, ev, c.waitingSince, ev.at)
	} else {
		c.steppedIn = append(c.steppedIn, o)
	}
	f.acceptMissedRequest(c, ev)
	if o.message && c.askedForTakeover {
		f.replied(c, ev, ev.at)
	}
}

// takeOver records the wait time and marks the human agent as present.
func (f *model) takeOver(c *chat, ev timedEvent, from, to time.Time) {
	switch {
	case ev.measures(from, to):
		f.series.observe("bot_handover_wait_seconds", f.currentPair(c).labels(nil), secondsBetween(from, to))
	case ev.is("message.operator"):
		f.series.add("bot_handover_untimed_total", f.currentPair(c).labels(labels{"by": "message"}), 1)
	default:
		f.series.add("bot_handover_untimed_total", f.currentPair(c).labels(labels{"by": "acceptance"}), 1)
	}
	c.operatorInChat = true
}

// replied records how long the user waited for the first message from a human agent, once per chat.
func (f *model) replied(c *chat, ev timedEvent, at time.Time) {
	if !c.operatorReplied && ev.measures(c.firstTakeover, at) {
		f.series.observe("bot_handover_first_response_seconds", f.currentPair(c).labels(nil), secondsBetween(c.firstTakeover, at))
	}
	c.operatorReplied = true
}
