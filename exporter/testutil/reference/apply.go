package reference

import (
	"fmt"
	"slices"
	"time"
)

var (
	userActs = []string{"chat.started", "message.user", "element.clicked", "handover.requested"}
	// opening kinds open a chat that is not open; no other kind does.
	opening = append([]string{"message.bot", "message.operator", "agent.triggered"}, userActs...)
	// activity is, on an open chat, every kind that can open one, and these.
	activity = append([]string{"agent.finished", "handover.accepted"}, opening...)
	// showUser are the kinds by which a user is seen.
	showUser = append([]string{"feedback.given", "csat.submitted"}, userActs...)
)

// apply counts a valid event that is no duplicate.
func (f *fold) apply(ev happening) {
	f.series.add("bot_events_total", labels{"kind": ev.kind}, 1)
	p := f.pairOf(ev.Bot, ev.Channel)
	switch {
	case ev.clamped != "":
		f.series.add("bot_events_clamped_total", labels{"direction": ev.clamped}, 1)
	case ev.HasTime:
		f.series.observe("bot_event_delay_seconds", p.labels(nil), ev.delay.Seconds())
	}
	if ev.is(outside...) {
		return
	}

	key := ChatKey{ev.Bot, ev.Channel, ev.Chat}
	c := f.chatOf(ev, key, p) // nil if it is not open
	if c != nil && !c.started && ev.is(userActs...) {
		f.start(c, ev)
	}
	if c != nil && ev.Topic != "" {
		c.topic = ev.Topic
	}
	who := f.identify(ev, c)
	if c != nil && c.started && c.known.user != "" && !c.looked {
		c.looked = true
		f.lookBack(c)
	}
	var seen *seenUser
	if who.user != "" && ev.is(showUser...) {
		seen = f.see(ev, c, who, p)
	}
	if sender := senderOf(ev.kind); sender != "" {
		f.say(ev, key, c, seen, p, sender)
		return
	}
	f.count(ev, key, c, seen, p)
}

// chatOf finds the open chat of an event, closes it if it was over before the event, and opens one where the kind does.
func (f *fold) chatOf(ev happening, key ChatKey, p pair) *chat {
	c := f.find(key)
	if c != nil && f.isTooLateFor(c, ev) {
		f.closeChat(c, "idle", "")
		c = nil
	}
	switch {
	case c == nil && ev.is(opening...) && !f.isLateForItsChat(ev, key):
		return f.open(ev, key, p)
	case c != nil && ev.is(f.activities(ev.Channel)...):
		f.active(c, ev)
	}
	return c
}

// activities are the kinds that keep an open chat of a channel open: on messengers only user acts.
func (f *fold) activities(channel string) []string {
	if f.opt.isMessenger(channel) {
		return userActs
	}
	return activity
}

// count counts what an event other than a message means. The chat is nil if it is not open, the user if nobody was seen.
func (f *fold) count(ev happening, key ChatKey, c *chat, seen *seenUser, p pair) {
	switch ev.kind {
	case "chat.ended":
		if c != nil {
			f.end(c, ev)
		}
	case "handover.requested":
		f.request(c, ev, seen, p)
	case "handover.accepted":
		if c != nil {
			f.accept(c, ev)
		}
	case "feedback.given":
		f.rate(key, c, ev, p)
	case "csat.offered":
		f.series.add("bot_csat_offered_total", p.labels(nil), 1)
	case "csat.submitted":
		f.vote(key, ev, p)
	case "element.clicked":
		if c != nil {
			c.run.ended = true
			c.clickedForHelp = ev.Operator
		}
	case "agent.triggered":
		f.series.add("bot_agent_views_total", p.labels(f.agentLabels("bot_agent_views_total", agentOf(ev), p)), 1)
	case "agent.finished":
		l := f.agentLabels("bot_agent_outcomes_total", agentOf(ev), p)
		l["result"] = ev.Result.String()
		f.series.add("bot_agent_outcomes_total", p.labels(l), 1)
	}
}

// countMessage counts a message of any sender.
func (f *fold) countMessage(ev happening, p pair, sender string) {
	f.series.add("bot_messages_total", p.labels(labels{"sender": sender}), 1)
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

// agent names an agent by its label.
type agent struct{ label, kind string }

// agentOf is the agent of an event, nil if it names none.
func agentOf(ev happening) *agent {
	if ev.Agent.ID == "" {
		return nil
	}
	return &agent{firstOf(ev.Agent.Name, ev.Agent.ID), ev.Agent.Kind.String()}
}

func (f *fold) agentLabels(metric string, a *agent, p pair) labels {
	name, over := f.limits.limited(p.scope("agent"), a.label, f.opt.MaxAgents)
	if over {
		f.overflow(metric, "agent")
	}
	return labels{"agent": name, "kind": a.kind}
}

// isLateForItsChat: what would open a chat opens none when it comes at most 10 s of fold clock after chat.ended closed one that had
// started under its key, and is not later than that end.
//
// Decision: of several such ends, the last to arrive counts.
func (f *fold) isLateForItsChat(ev happening, key ChatKey) bool {
	end, ok := f.ended[key]
	return ok && f.clock.Sub(end.applied) <= overtaken && !ev.at.After(end.at)
}

// end is a chat.ended that closed a chat which had started.
type end struct {
	at      time.Time // event time
	applied time.Time // fold clock
}

// end closes a chat that is said to have ended.
func (f *fold) end(c *chat, ev happening) {
	if c.started {
		f.ended[c.key] = end{ev.at, f.clock}
	}
	said := ""
	if ev.Transferred {
		said = "transferred"
	}
	if ev.Resolved {
		said = "resolved"
	}
	f.closeChat(c, "explicit", said)
}

func senderOf(kind string) string {
	if i := slices.Index([]string{"message.user", "message.bot", "message.operator"}, kind); i >= 0 {
		return []string{"user", "bot", "operator"}[i]
	}
	return ""
}
