package reference

import (
	"slices"
	"time"
)

// reorderWindow is how far a chat.ended event or an answer may overtake an earlier event that still belongs to it.
const reorderWindow = 10 * time.Second

// message is a sender's latest message in an open chat. Further events with the same message ID,
// such as the chunks of a streamed answer, are parts of this message.
type message struct {
	id                              string
	proactive, fallback, reviewable bool
	followsFallback                 bool // the bot's reply so far was a recent fallback, and the chat was not escalated
}

// answer is a bot message that is not proactive.
type answer struct {
	*message
	at   time.Time // event time
	used bool      // whether it answered a user message
}

// reply is the bot's latest sequence of non-proactive messages with no user message or click
// between them. It is a fallback if any of its messages is a fallback. It remains the latest reply
// until the bot sends another message.
//
// Decision: A proactive message is not part of a reply and does not end it. A message from a human
// agent does not end it either.
type reply struct {
	messages []*message
	ended    bool // whether the bot's next message starts a new reply
}

func (r reply) isFallback() bool {
	for _, m := range r.messages {
		if m.fallback {
			return true
		}
	}
	return false
}

// isPart reports whether an event continues its sender's previous message.
func (c *chat) isPart(ev timedEvent) bool {
	last := c.lastMessage[senderOf(ev.kind)]
	return last != nil && last.id != "" && last.id == ev.Message
}

func (c *chat) needsAnswer() bool { return len(c.unanswered) > 0 && !c.isTypedRating }

// applyMessage applies a message event. If the event has the same message ID as the sender's
// previous message, it is another part of that message. It is then not counted again, but it can
// still mark the message as a fallback or as reviewable.
func (f *model) applyMessage(ev timedEvent, key ChatKey, c *chat, seen *seenUser, p pair, sender string) {
	m := &message{id: ev.Message, proactive: ev.Proactive}
	isPart := c != nil && c.isPart(ev)
	if isPart {
		m = c.lastMessage[sender]
	} else if c != nil {
		c.lastMessage[sender] = m
	}
	if !isPart {
		f.countMessage(ev, p, sender)
		f.applyFirstPart(ev, c, m, seen, p, sender)
	}
	if ev.Fallback && !m.fallback {
		m.fallback = true
		f.series.add("bot_fallbacks_total", p.labels(nil), 1)
	}
	if ev.NotFallback {
		f.series.add("bot_non_fallbacks_total", p.labels(nil), 1)
	}
	if ev.Reviewable && !m.reviewable {
		m.reviewable = true
		f.series.add("bot_reviewable_responses_total", p.labels(nil), 1)
	}
	if sender == "bot" {
		f.rememberMessage(key, ev)
	}
}

// applyFirstPart updates the chat and the metrics for a new message. It is not called for further
// events with the same message ID.
func (f *model) applyFirstPart(ev timedEvent, c *chat, m *message, seen *seenUser, p pair, sender string) {
	if sender == "user" {
		f.series.add("bot_message_inputs_total", p.labels(labels{"input": ev.Input.String()}), 1)
		f.days[dayKey{seen.id, f.dayOf(), p}]++
	}
	switch {
	case c == nil: // the chat has already ended
	case sender == "user":
		f.applyUserMessage(c, ev)
		if ev.Input.String() != "button" { // pressing a button also sends a message, which must not erase the click
			c.clickedForHelp = false
		}
	case sender == "operator":
		f.accept(c, ev)
		// Decision: Before the start, the answer removes all user messages, including a "thanks" that the bot has answered.
		if !c.started && len(c.unanswered) > 0 {
			c.userMessages = 0
			c.reply.ended = false
		}
		f.answer(c, ev, sender)
	case ev.Proactive:
		if !c.started && (!c.isInCase() || !c.userWrote) {
			c.proactive = true
		}
	default:
		m.followsFallback = c.reply.isFallback() && ev.at.Sub(c.lastAnswer.at) < longPause && !c.isEscalated()
		if c.reply.ended {
			c.reply = reply{}
		}
		c.reply.messages = append(c.reply.messages, m)
		c.lastAnswer = &answer{message: m, at: ev.at, used: len(c.unanswered) > 0}
		f.answer(c, ev, sender)
		repliesToUser := c.lastAnswer.used || c.clickedSinceOperator
		if c.started && repliesToUser && !ev.at.Before(c.lastOperatorTime()) {
			c.steppedIn = nil
		}
	}
}

// answer marks all unanswered user messages as answered. The response time is measured from the
// first of them to arrive.
func (f *model) answer(c *chat, ev timedEvent, sender string) {
	switch {
	case len(c.unanswered) == 0:
	case sender == "bot" && c.isStale(ev):
		c.operatorInChat = false
	default:
		f.respond(c, ev, sender, c.unanswered[0], ev.at)
	}
	c.unanswered = nil
}

// isStale reports whether a bot message is no response to the unanswered messages, although it answers them.
func (c *chat) isStale(ev timedEvent) bool {
	first := c.unanswered[0]
	if ev.at.Sub(first) <= time.Minute {
		return false
	}
	isNudge := func(at time.Time) bool { return at.Sub(first) >= longPause }
	isWithDesk := c.waits || c.operatorInChat || len(c.steppedIn) > 0
	return isWithDesk || c.isTypedRating || c.isOldThanks || slices.ContainsFunc(c.unanswered, isNudge)
}

// respond records a response time. An answer from the bot implies that the human agent has left the
// chat.
func (f *model) respond(c *chat, ev timedEvent, sender string, from, to time.Time) {
	if ev.measures(from, to) {
		f.series.observe("bot_response_seconds", f.currentPair(c).labels(labels{"sender": sender}), secondsBetween(from, to))
	} else {
		f.series.add("bot_responses_untimed_total", f.currentPair(c).labels(labels{"by": sender}), 1)
	}
	if sender == "bot" {
		c.operatorInChat = false
	}
}

// isOvertaken reports whether the answer to a user message arrived before that message. The bot's last message must not have
// answered anything yet, and must have a later event time.
//
// Decision: Only the bot's last message is considered, even if a human agent has written since.
func (c *chat) isOvertaken(ev timedEvent) bool {
	return c.precedesLastAnswer(ev) && !c.lastAnswer.used
}

// precedesLastAnswer reports whether no message needs an answer, and the bot's last message is later than a user message.
func (c *chat) precedesLastAnswer(ev timedEvent) bool {
	return !c.needsAnswer() && c.lastAnswer != nil && c.lastAnswer.at.After(ev.at)
}

// isAlreadyAnswered reports whether a user message belongs to the questions that the bot's last message answered.
func (c *chat) isAlreadyAnswered(ev timedEvent) bool {
	if !c.precedesLastAnswer(ev) || !c.lastAnswer.used {
		return false
	}
	return c.lastAnswer.at.Sub(ev.at) <= reorderWindow || !ev.at.After(c.lastQuestion)
}

// applyUserMessage records a user message, which may be the echo of a click. The message waits for an answer, unless
// its answer has overtaken it. That answer becomes the only message of the bot's latest reply.
//
// Decision: That reply starts now, so a click that came before the user message does not end it.
func (f *model) applyUserMessage(c *chat, ev timedEvent) {
	c.userMessages++
	c.userWrote = true
	c.reply.ended = true
	if c.isAlreadyAnswered(ev) {
		return
	}
	if c.needsAnswer() {
		c.unanswered = append(c.unanswered, ev.at)
		return
	}
	f.series.add("bot_questions_total", f.currentPair(c).labels(nil), 1)
	isOvertaken := c.isOvertaken(ev)
	c.isTypedRating = false
	c.isOldThanks = false
	c.unanswered = []time.Time{ev.at}
	c.lastQuestion = ev.at
	if isOvertaken {
		f.respond(c, ev, "bot", ev.at, c.lastAnswer.at)
		c.unanswered = nil
		c.lastAnswer.used = true
		c.reply = reply{messages: []*message{c.lastAnswer.message}}
	}
}
