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
	if f.Input != event.InputButton { // a button message only echoes a click, so it is not a separate action
		c.set(flagOperatorButton, false)
	}
	if c.has(flagUnanswered) {
		c.set(flagNewReply, true)
		return
	}
	if c.has(flagEarlyAnswer) && c.answer.recent(t.clock) && c.answer.at > f.At {
		f.IsFirstAnswer, f.Response = true, c.answer.at-f.At
		// The answer that arrived before this question becomes the start of the bot's latest reply.
		// Fallbacks in earlier bot messages no longer count, and an earlier click does not end the
		// reply.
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
	if c.set(flagEarlyAnswer, !f.IsFirstAnswer); !f.IsFirstAnswer {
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
		f.IsFirstAnswer, f.Response = true, max(0, f.At-c.unanswered)
		c.set(flagUnanswered, false)
		if f.Kind == event.MessageBot {
			c.set(flagOperator, false)
		}
	}
}
