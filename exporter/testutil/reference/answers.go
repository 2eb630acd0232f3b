package reference

import "time"

// overtaken is how long ago by the fold clock something may have been applied that an event stored now comes before.
const overtaken = 10 * time.Second

// message is the last one of a sender in an open chat, of which further parts may come.
type message struct {
	id                              string
	proactive, fallback, reviewable bool
}

// answer is a message of the bot, not proactive.
type answer struct {
	*message
	at      time.Time // event time
	applied time.Time // fold clock
	used    bool      // it answered something
}

// acceptance is a handover.accepted, or an operator's message.
type acceptance struct {
	at      time.Time // event time
	applied time.Time // fold clock
	used    bool      // it accepted something
	message bool
}

// run is the bot's last answer: its latest messages, none of them proactive, with no message or click of the user between them.
// One fallback among them makes it one. It stays the last answer until the bot's next message.
//
// Decision: a proactive message neither belongs to a run nor ends one; messages of operators do not end one either.
type run struct {
	messages []*message
	ended    bool // the bot's next message begins another one
}

func (r run) isFallback() bool {
	for _, m := range r.messages {
		if m.fallback {
			return true
		}
	}
	return false
}

// say counts a message. A further part of the sender's last one in the open chat is no message, and only says more of it.
func (f *fold) say(ev happening, key ChatKey, c *chat, seen *seenUser, p pair, sender string) {
	m := &message{id: ev.Message, proactive: ev.Proactive}
	isPart := false
	if c != nil {
		if last := c.said[sender]; last != nil && last.id != "" && last.id == ev.Message {
			m, isPart = last, true
		}
		c.said[sender] = m
	}
	if !isPart {
		f.countMessage(ev, p, sender)
		f.sayFirst(ev, c, m, seen, p, sender)
	}
	if ev.Fallback && !m.fallback {
		m.fallback = true
		f.series.add("bot_fallbacks_total", p.labels(nil), 1)
	}
	if ev.Reviewable && !m.reviewable {
		m.reviewable = true
		f.series.add("bot_reviewable_responses_total", p.labels(nil), 1)
	}
	if sender == "bot" {
		f.sent(key, ev)
	}
}

// sayFirst counts what a message means by its first part.
func (f *fold) sayFirst(ev happening, c *chat, m *message, seen *seenUser, p pair, sender string) {
	if sender == "user" {
		f.series.add("bot_message_inputs_total", p.labels(labels{"input": ev.Input.String()}), 1)
		f.days[dayKey{seen.id, f.dayOf(), p}]++
	}
	switch {
	case c == nil: // it is late for its chat
	case sender == "user":
		f.userWrote(c, ev)
		if ev.Input.String() != "button" { // the echo of a click is no action
			c.clickedForHelp = false
		}
	case sender == "operator":
		f.accept(c, ev)
		f.answer(c, ev, sender)
	case ev.Proactive:
		c.proactive = c.proactive || !c.started
	default:
		if c.run.ended {
			c.run = run{}
		}
		c.run.messages = append(c.run.messages, m)
		c.lastAnswer = &answer{message: m, at: ev.at, applied: f.clock, used: c.waitsForAnswer}
		f.answer(c, ev, sender)
	}
}

// answer: the first message after one or more unanswered messages of the user answers them all; the response time runs from the first
// of them, the first that was applied.
func (f *fold) answer(c *chat, ev happening, sender string) {
	if c.waitsForAnswer {
		f.respond(c, sender, c.unanswered, ev.at)
		c.waitsForAnswer = false
	}
}

// respond counts an answer. An operator is in the chat until the bot gives one.
func (f *fold) respond(c *chat, sender string, from, to time.Time) {
	f.series.observe("bot_response_seconds", f.now(c).labels(labels{"sender": sender}), secondsBetween(from, to))
	if sender == "bot" {
		c.operatorIn = false
	}
}

// userWrote notes a message of the user, echoes of clicks too: it waits for an answer, unless that overtook it.
//
// Overtaking: when no user message waits, and the last answer answered nothing, was applied at most 10 s of fold clock ago and
// has a later event time than this message, it answers this message, and alone begins the bot's last answer.
//
// Decision: the last answer is the bot's, whatever an operator wrote since. It begins now, so a click before this message is
// before it, too.
func (f *fold) userWrote(c *chat, ev happening) {
	c.userMessages++
	c.run.ended = true
	last := c.lastAnswer
	switch {
	case c.waitsForAnswer: // an earlier one is the first
	case last != nil && !last.used && f.clock.Sub(last.applied) <= overtaken && last.at.After(ev.at):
		f.respond(c, "bot", ev.at, last.at)
		last.used = true
		c.run = run{messages: []*message{last.message}}
	default:
		c.waitsForAnswer, c.unanswered = true, ev.at
	}
}
