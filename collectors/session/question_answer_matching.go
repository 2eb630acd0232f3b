package session

import "github.com/bot-exporter/bot-exporter/collectors/event"

// trackMessage detects messages that arrive as several events, such as streamed answers. It reports
// whether the message ID hash is the same as for the sender's previous event, and remembers the
// hash for the next call.
func (c *chat) trackMessage(sender event.Sender, message uint64) bool {
	id := uint32(message)
	last := &c.lastMessage[sender-1]
	if id != 0 && id == *last {
		return true
	}
	*last = id
	return false
}

// applyUserMessage counts a user message and marks it as unanswered, unless the bot's answer
// arrived first.
func (t *State) applyUserMessage(f *Fact, c *chat) {
	c.messages++
	// After a new message, a click on the button for a human agent is no longer the user's last
	// action. A message with button input is exempt, because it only echoes that click.
	if f.Input != event.InputButton {
		c.set(flagOperatorButton, false)
	}
	if c.has(flagUnanswered) {
		f.IsRepeated = !c.has(flagRequested)
		c.set(flagNewReply, true)
		return
	}
	f.IsQuestion = true
	if c.has(flagEarlyAnswer) && c.answer.recent(t.clock) && c.answer.at > f.At {
		f.IsFirstAnswer = true
		f.Response = c.answer.at - f.At
		// The bot's answer arrived before this question, so treat the two as if they had arrived in
		// order. The answer starts a new reply, so only its own fallback flag counts, and not the
		// flags of earlier bot messages.
		c.set(flagEarlyAnswer|flagOperator|flagNewReply, false)
		c.set(flagFallback, c.has(flagLastFallback))
		return
	}
	c.unanswered = f.At
	c.set(flagUnanswered|flagNewReply, true)
}

// applyBotMessage updates the chat for a new bot message. It is not called for further events with
// the same message ID.
func (t *State) applyBotMessage(f *Fact, c *chat) {
	c.set(flagMsgFallback|flagMsgReviewable, false)
	c.set(flagMsgProactive, f.Proactive)
	if f.Proactive { // a proactive message is not an answer
		c.set(flagProactive, c.has(flagProactive) || !c.has(flagStarted))
		return
	}
	t.answer(f, c)
	c.set(flagEarlyAnswer, !f.IsFirstAnswer)
	if !f.IsFirstAnswer {
		c.answer = pending{f.At, t.clock}
	}
	if c.has(flagNewReply) {
		c.set(flagFallback|flagNewReply, false)
	}
	c.set(flagLastFallback, false)
}

// applyBotFlags records whether a bot message is a fallback or is reviewable. If the message
// arrives as several events, any of them can set these flags, but each flag is counted only once.
func (c *chat) applyBotFlags(f *Fact) {
	if f.Fallback && !c.has(flagMsgFallback) {
		f.NewFallback = true
		c.set(flagMsgFallback, true)
		if !c.has(flagMsgProactive) {
			c.set(flagFallback|flagLastFallback, true)
		}
	}
	if f.Reviewable && !c.has(flagMsgReviewable) {
		f.NewReviewable = true
		c.set(flagMsgReviewable, true)
	}
}

// answer marks all unanswered user messages as answered. An answer from the bot implies that the
// human agent has left the chat.
func (t *State) answer(f *Fact, c *chat) {
	if c.has(flagUnanswered) {
		f.IsFirstAnswer = true
		if !f.Untimed {
			f.Response = max(0, f.At-c.unanswered)
		}
		c.set(flagUnanswered, false)
		if f.Kind == event.MessageBot {
			c.set(flagOperator, false)
		}
	}
}
