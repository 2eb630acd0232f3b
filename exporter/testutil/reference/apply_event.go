package reference

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

var (
	userActionKinds = []string{"chat.started", "message.user", "element.clicked", "handover.requested"}
	operatorKinds   = []string{"message.operator", "handover.accepted"}
	// openingKinds are the event kinds that can open a chat without a case.
	openingKinds = slices.Concat([]string{"message.bot", "agent.triggered"}, operatorKinds, userActionKinds)
	// activityKinds are the event kinds that keep an open chat from timing out.
	activityKinds = append([]string{"agent.finished"}, openingKinds...)
	// userSeenKinds are the event kinds that mark their user as active.
	userSeenKinds = append([]string{"feedback.given", "csat.submitted"}, userActionKinds...)
)

// apply counts a valid event that is not a duplicate.
func (f *model) apply(ev timedEvent) {
	f.series.add("bot_events_total", labels{"kind": ev.kind}, 1)
	p := f.pairOf(ev.Bot, ev.Channel)
	switch {
	case ev.clamped != "":
		f.series.add("bot_events_clamped_total", labels{"direction": ev.clamped}, 1)
	case ev.HasTime:
		f.series.observe("bot_event_delay_seconds", p.labels(nil), ev.delay.Seconds())
	}
	if ev.is(standaloneKinds...) {
		f.countSegmentCost(ev, p)
		return
	}

	key := ChatKey{ev.Bot, ev.Channel, ev.Chat}
	c := f.chatOf(ev, key, p) // nil if the chat is not open
	if c != nil && c.started && c.contact == nil {
		f.keepVisitor(c, ev)
	}
	if c != nil && !c.started {
		f.startIfDue(c, ev)
	}
	if c != nil && ev.Topic != "" {
		c.topic = ev.Topic
		f.countTopicHandover(c, p)
	}
	if c != nil {
		c.segment = firstOf(c.segment, ev.Segment)
	}
	if c != nil && ev.is(userActionKinds...) {
		c.leftRun = false
		c.runSucceeded = false
	}
	if c != nil && ev.is("chat.started", "message.user", "element.clicked") {
		c.lastAction = ev.at
	}
	id := f.identify(ev, c)
	if c != nil && c.started && c.known.user != "" && c.contact == nil && c.isEngagedAfter(ev) {
		f.assignToPerson(c, ev)
	}
	var seen *seenUser
	if id.user != "" && ev.is(userSeenKinds...) {
		seen = f.see(ev, c, id, p)
	}
	if sender := senderOf(ev.kind); sender != "" {
		f.applyMessage(ev, key, c, seen, p, sender)
	} else {
		f.count(ev, key, c, seen, p)
	}
	if c != nil && c.started && len(c.operatorEvents) > 0 {
		f.takeOverUnasked(c, id, p)
	}
}

// chatOf returns the open chat of an event, or nil. It first closes the chat if it timed out before
// the event, and it opens a new chat if the event's kind allows that.
func (f *model) chatOf(ev timedEvent, key ChatKey, p pair) *chat {
	c := f.find(key)
	if c != nil && (f.isTooLateFor(c, ev) || f.comesBack(c, ev)) {
		f.closeChat(c, "idle", nil)
		c = nil
	}
	switch {
	case c == nil && f.opens(ev, key):
		return f.open(ev, key, p)
	case c != nil && c.isHangUp(ev):
		f.keepRedial(c, ev)
		f.recordActivity(c, ev)
	case c != nil && ev.is(f.activities(ev.Channel)...):
		f.recordActivity(c, ev)
	}
	return c
}

// opens reports whether an event opens a chat if none is open.
func (f *model) opens(ev timedEvent, key ChatKey) bool {
	isFirstTakeover := ev.kind == "handover.requested" && ev.Via.String() == "takeover" && f.caseOf(key) == nil
	if f.isLateForItsChat(ev, key) && !ev.is(operatorKinds...) && !isFirstTakeover {
		return false
	}
	return ev.is(openingKinds...) || ev.kind == "chat.ended" && f.caseOf(key) != nil
}

// isHangUp reports whether an event is the end of a call, and either comes less than 5 minutes after the last activity, or after
// the caller was put through.
//
// Decision: An end that does not come after the last activity is no activity, so it never moves the start back.
func (c *chat) isHangUp(ev timedEvent) bool {
	if ev.kind != "chat.ended" || !strings.EqualFold(ev.Channel, "voice") || !ev.at.After(c.last) {
		return false
	}
	return ev.at.Sub(c.last) < 5*time.Minute || c.isPutThrough()
}

// isPutThrough reports whether there was a takeover request or an acceptance, and no human agent has responded with a message.
//
// Decision: Without a takeover request, the human agent's last event must be handover.accepted, and the bot must not have
// resumed the chat since.
//
// Decision: A caller is no longer put through once the bot has answered a question that came after the request.
func (c *chat) isPutThrough() bool {
	if c.askedForTakeover {
		isBackWithBot := c.lastQuestion.After(c.firstTakeover) && len(c.unanswered) == 0 && !c.operatorInChat
		return !c.operatorReplied && !isBackWithBot
	}
	return len(c.steppedIn) > 0 && !c.steppedIn[len(c.steppedIn)-1].message
}

// activities returns the event kinds that keep a chat open on a channel. On messengers such as
// WhatsApp, only user actions keep it open.
func (f *model) activities(channel string) []string {
	if f.opt.isMessenger(channel) {
		return userActionKinds
	}
	return activityKinds
}

// count updates the metrics for an event that is not a chat message. The chat argument is nil if
// the chat is not open. The *seenUser argument is nil if the event did not mark a user as active.
func (f *model) count(ev timedEvent, key ChatKey, c *chat, seen *seenUser, p pair) {
	switch ev.kind {
	case "chat.ended":
		if c != nil {
			f.end(c, ev)
		}
	case "handover.requested":
		f.request(c, ev, seen, p)
	case "handover.accepted":
		f.accept(c, ev)
	case "feedback.given":
		f.rate(key, c, ev, p)
	case "csat.offered":
		f.offerSurvey(key, p)
	case "csat.submitted":
		f.applyCSAT(key, ev, p)
		if c != nil {
			c.detectTypedRating(ev)
		}
	case "element.clicked":
		if c != nil {
			c.reply.ended = true
			c.clickedForHelp = ev.Operator
			c.userClicked = true
			c.clickedSinceOperator = true
		}
	case "agent.triggered":
		f.series.add("bot_agent_views_total", p.labels(f.agentLabels("bot_agent_views_total", agentOf(ev), p)), 1)
	case "agent.finished":
		if c != nil {
			c.finishRun(ev)
		}
		l := f.agentLabels("bot_agent_outcomes_total", agentOf(ev), p)
		l["result"] = ev.Result.String()
		f.series.add("bot_agent_outcomes_total", p.labels(l), 1)
	}
}

// countMessage counts a message from any sender.
func (f *model) countMessage(ev timedEvent, p pair, sender string) {
	f.series.add("bot_messages_total", p.labels(labels{"sender": sender}), 1)
	if ev.Proactive {
		f.series.add("bot_proactive_messages_total", p.labels(nil), 1)
	}
	local := ev.at.In(f.opt.Location)
	weekday := int(local.Weekday())
	if local.Weekday() == time.Sunday {
		weekday = 7
	}
	f.series.add("bot_traffic_messages_total", p.labels(trafficLabels(weekday, local.Hour())), 1)
}

func trafficLabels(weekday, hour int) labels {
	return labels{"weekday": fmt.Sprint(weekday), "hour": fmt.Sprintf("%02d", hour)}
}

// agent holds the label values of an agent.
type agent struct{ label, kind string }

// agentOf returns the event's agent, or nil if it has none.
func agentOf(ev timedEvent) *agent {
	if ev.Agent.ID == "" {
		return nil
	}
	return &agent{firstOf(ev.Agent.Name, ev.Agent.ID), ev.Agent.Kind.String()}
}

func (f *model) agentLabels(metric string, a *agent, p pair) labels {
	return labels{"agent": f.limitPerPair(metric, p, "agent", a.label, f.opt.MaxAgents), "kind": a.kind}
}

// isLateForItsChat reports whether an event arrived out of order, just after its chat ended, and
// therefore must not open a new chat. This is the case if it happened no later than the chat.ended
// event, and arrived at most 10 s of stream time after it.
//
// Decision: If there are several chat.ended events, the last to arrive is used.
func (f *model) isLateForItsChat(ev timedEvent, key ChatKey) bool {
	end, ok := f.ended[key]
	return ok && f.clock.Sub(end.applied) <= reorderWindow && !ev.at.After(end.at)
}

// chatEnd records a chat.ended event that closed a chat.
type chatEnd struct {
	at      time.Time // event time
	applied time.Time // stream time when the event was applied
}

// end handles a chat.ended event by closing the chat.
func (f *model) end(c *chat, ev timedEvent) {
	end := chatEnd{at: ev.at, applied: f.clock}
	if c.started {
		f.ended[c.key] = end
	}
	switch {
	case c.isEscalated(), c.isInCase(), c.started && !c.needsAnswer():
		f.postscriptsAfter[c.key] = end
	case c.userMessages > 0:
		delete(f.postscriptsAfter, c.key)
	}
	f.closeChat(c, "explicit", &ev)
}

func senderOf(kind string) string {
	if i := slices.Index([]string{"message.user", "message.bot", "message.operator"}, kind); i >= 0 {
		return []string{"user", "bot", "operator"}[i]
	}
	return ""
}
