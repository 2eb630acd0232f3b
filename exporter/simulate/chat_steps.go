package simulate

import (
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func (s *Simulator) currentTime() time.Time { return time.Unix(0, s.now) }

// step fills s.e with the chat's next event, chooses the following step and returns the nanoseconds
// until that step.
func (s *Simulator) step(c *chat) int64 {
	e := &s.e
	e.Chat = c.id
	switch c.next {
	case stepOpen:
		e.Kind = event.ChatStarted
		s.introduce(c)
		return s.afterOpening(c)
	case stepGreet:
		e.Kind = event.MessageBot
		e.Message = s.messageIDs.new()
		e.Proactive = true
		if s.chance(0.45) {
			return s.then(c, stepUserMessage, s.thinkTime(c))
		}
		return s.leave(c, s.wait(60, 0.8))
	case stepOutreach:
		return s.startOutreach(c)
	case stepUserMessage:
		return s.userMessage(c)
	case stepTriggerAgent:
		e.Kind = event.AgentTriggered
		e.Agent = c.topic.agent
		e.Topic = c.topic.name()
		s.startAgentRun(c)
		return s.scheduleReply(c)
	case stepReply:
		return s.botReply(c)
	case stepRate, stepChangeRating, stepLateRating:
		return s.rateReply(c)
	case stepClick:
		return s.click(c)
	case stepEchoClick:
		c.echo = true
		c.turn++
		e.Kind = event.MessageUser
		e.Message = s.messageIDs.new()
		e.User = c.user
		e.Input = event.InputButton
		return s.then(c, stepRequestHandover, s.wait(0.5, 0.4))
	case stepRequestHandover:
		return s.requestHandover(c)
	case stepAcceptHandover:
		e.Kind = event.HandoverAccepted
		s.takeOver(c)
		return s.then(c, stepOperatorMessage, s.wait(9, 0.6))
	case stepOperatorMessage:
		return s.operatorMessage(c)
	case stepConvert:
		e.Kind = event.Custom
		e.Key = c.topic.conversion
		return s.finish(c, stepOfferSurvey)
	case stepOfferSurvey:
		e.Kind = event.CSATOffered
		if s.chance(0.42) {
			return s.then(c, stepSubmitSurvey, s.wait(8, 0.7))
		}
		return s.finish(c, stepEnd)
	case stepSubmitSurvey, stepResubmitSurvey, stepLateSurvey:
		return s.submitSurvey(c)
	case stepEnd:
		e.Kind = event.ChatEnded
		e.Resolved = s.resolved(c)
		// Some unresolved chats are transferred to a more capable bot.
		e.Transferred = c.replyFailed && !c.human && !e.Resolved && c.traits>>52&3 == 0
		if c.turn > 0 && s.chance(farewellShare) {
			return s.then(c, stepFarewell, s.wait(0.4, 0.4))
		}
		return s.afterLastEvent(c)
	case stepFarewell:
		e.Kind = event.MessageBot
		e.Message = s.messageIDs.new()
		return s.afterLastEvent(c)
	case stepLateEvent:
		return s.deliverLateEvent(c)
	case stepStandaloneEvent:
		keys := roles[c.botChannel.role].standalone
		e.Kind = event.Custom
		e.Key = keys[s.IntN(len(keys))]
		return chatOver
	}
	panic("BUG: step of a chat")
}

func (s *Simulator) then(c *chat, next step, delay int64) int64 {
	c.next = next
	return delay
}

// introduce adds the user, device and language to the current event. Most chats report these in
// their first event.
func (s *Simulator) introduce(c *chat) {
	s.e.User = c.user
	if !c.lateDevice {
		c.device.addTo(&s.e, c.usesUserAgent)
	}
	s.e.Language = c.language
}

func (s *Simulator) afterOpening(c *chat) int64 {
	switch x := s.Float64(); {
	case x < 0.09: // the user opened the chat by mistake and leaves without writing
		return s.leave(c, s.wait(12, 1))
	case x < 0.22 && c.botChannel.channel == web:
		return s.then(c, stepGreet, s.wait(4, 0.4))
	}
	return s.then(c, stepUserMessage, s.thinkTime(c))
}

// startOutreach makes the bot write first. Most users do not reply, and the others reply slowly.
func (s *Simulator) startOutreach(c *chat) int64 {
	s.e.Kind = event.MessageBot
	s.e.Message = s.messageIDs.new()
	s.e.Proactive = true
	s.introduce(c)
	if !s.chance(s.behavior(c.botChannel, s.currentTime()).ReplyShare) {
		return s.leave(c, s.wait(1800, 0.5))
	}
	c.topic = s.pickTopic(c)
	c.chosen = c.topic.quickReply()
	if c.chosen != nil && s.chance(0.4) {
		return s.then(c, stepClick, s.wait(200, 1.2))
	}
	return s.then(c, stepUserMessage, s.wait(300, 1.2))
}

// pickTopic chooses the topic of the user's request.
func (s *Simulator) pickTopic(c *chat) *topic {
	r := &roles[c.botChannel.role]
	if c.handoverTurn > 0 {
		return &r.topics[s.pick(r.handoverWeights)]
	}
	return &r.topics[s.pick(r.weights)]
}

func (s *Simulator) thinkTime(c *chat) int64 {
	ch := &channels[c.botChannel.channel]
	return s.wait(ch.think, ch.spread)
}

func (s *Simulator) latency(c *chat) int64 {
	median := c.topic.latency
	if c.botChannel.channel == voice {
		median *= 0.7
	}
	return s.wait(median*s.behavior(c.botChannel, s.currentTime()).Latency, 0.55)
}

func (s *Simulator) userMessage(c *chat) int64 {
	e := &s.e
	e.Kind = event.MessageUser
	e.Message = s.messageIDs.new()
	e.User = c.user
	e.Input = c.input
	c.input = event.InputText
	if e.Input == event.InputText {
		e.Input = event.Input(1 + s.pick(channels[c.botChannel.channel].inputs))
	}
	switch {
	case c.turn == 0 && c.implicit:
		s.introduce(c)
	case c.turn == 1 && c.lateDevice, !c.usesUserAgent && s.chance(0.05):
		c.device.addTo(e, c.usesUserAgent)
	}
	// Transcribe WhatsApp voice messages. Phone calls need no such LLM call, because they have
	// their own speech recognition.
	if e.Input == event.InputVoice && c.botChannel.channel == whatsapp {
		s.scheduleAIEvent(c, 0, transcriber.successfulCall(s.ai.rng, s.ai.wait(0.4, 0.4)))
	}
	c.turn++
	if c.human {
		return s.then(c, stepOperatorMessage, s.wait(22, 0.8))
	}
	switch x := s.Float64(); {
	case c.ignored: // the user is still waiting for a human agent who will not come
		return s.leave(c, s.thinkTime(c))
	case s.during(silentBot):
		return s.unanswered(c)
	case x < 0.06 && c.turn < c.turns: // the user writes a second message before the bot replies
		return s.then(c, stepUserMessage, s.wait(3, 0.5))
	case x > 0.988 && !c.handoverDue(): // the bot fails to reply
		c.replyFailed = true
		return s.leave(c, s.wait(45, 0.8))
	}
	if c.topic == nil || s.chance(0.3) {
		c.topic = s.pickTopic(c)
		return s.then(c, stepTriggerAgent, s.wait(0.08, 0.5))
	}
	return s.scheduleReply(c)
}

// scheduleReply schedules the bot's reply and the AI events that precede it.
func (s *Simulator) scheduleReply(c *chat) int64 {
	delay := s.latency(c)
	s.applyBadReleases(c)
	s.prepareReply(c, delay)
	return s.then(c, stepReply, delay)
}

func (s *Simulator) botReply(c *chat) int64 {
	e := &s.e
	e.Kind = event.MessageBot
	e.Message = s.messageIDs.new()
	e.Agent = c.topic.agent
	if c.requested { // after a handover request, the bot replies only to confirm a support ticket
		return s.finish(c, stepOfferSurvey)
	}
	if c.splitReply { // this is the second part of a split reply
		return s.afterReply(c)
	}
	p := s.behavior(c.botChannel, s.currentTime()).FallbackShare * c.topic.fallback
	if c.handoverDue() {
		p = 0
		if c.cause == event.CauseAfterFallback {
			p = 1
		}
	}
	c.replyFailed = s.chance(p) || c.toolBroken
	e.Fallback = c.replyFailed
	if c.replyFailed {
		c.fallbacks++
	}
	e.Reviewable = c.botChannel.channel != voice && s.chance(0.8)
	if e.Reviewable {
		c.newest = (c.newest + 1) % len(c.replies)
		c.replies[c.newest] = ratableReply{id: e.Message, agent: &c.topic.agent, fallback: c.replyFailed}
		c.willRate = c.ratesReplies && s.chance(0.55)
	}
	if !c.replyFailed && s.chance(0.12) {
		c.splitReply = true
		return s.then(c, stepReply, s.wait(0.4, 0.4))
	}
	return s.afterReply(c)
}

// afterReply chooses the next step after a bot reply.
func (s *Simulator) afterReply(c *chat) int64 {
	c.splitReply = false
	switch {
	case c.willRate:
		c.willRate = false
		return s.then(c, stepRate, s.wait(4, 0.7))
	case c.handoverDue():
		return s.startHandover(c)
	case c.turn == c.takeoverTurn && s.staffed(c.botChannel):
		c.takeoverTurn = 0
		if s.chance(0.5) {
			return s.then(c, stepAcceptHandover, s.wait(8, 0.6))
		}
		return s.then(c, stepOperatorMessage, s.wait(12, 0.6))
	case len(c.topic.elements) > 0 && c.botChannel.channel != voice && !c.replyFailed && s.chance(0.24):
		c.chosen = &c.topic.elements[s.IntN(len(c.topic.elements))]
		if c.chosen.kind != event.QuickReply || c.turn < c.turns {
			return s.then(c, stepClick, s.wait(6, 0.8))
		}
	}
	if c.turn >= c.turns {
		return s.finish(c, stepConvert)
	}
	return s.then(c, stepUserMessage, s.thinkTime(c))
}
