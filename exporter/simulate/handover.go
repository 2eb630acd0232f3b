package simulate

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// staffed reports whether human agents are on duty.
func (s *Simulator) staffed(l *botChannel) bool {
	if s.during(holiday) {
		return false
	}
	if s.cfg.Flat {
		return true
	}
	shift := shifts[l.role]
	hour := s.currentTime().In(s.cfg.Location).Hour()
	return shift[0] <= hour && hour < shift[1]
}

// startHandover schedules the user's handover request. The user clicks the handover button or asks
// in words, sometimes after clicking a quick reply.
func (s *Simulator) startHandover(c *chat) int64 {
	if s.during(noHandover) {
		c.handoverTurn = 0
		return s.unanswered(c)
	}
	c.chosen = nil
	switch {
	case c.cause == event.CauseOperatorButton:
		c.chosen = &operatorButton
	case c.cause == event.CauseDirect && c.botChannel.channel != voice && s.chance(unhelpedShare):
		c.chosen = c.topic.quickReply()
	}
	if c.chosen != nil {
		return s.then(c, stepClick, s.wait(5, 0.6))
	}
	return s.then(c, stepRequestHandover, s.wait(6, 0.6))
}

func (s *Simulator) requestHandover(c *chat) int64 {
	e := &s.e
	e.Kind = event.HandoverRequested
	e.Via = c.via
	if !c.requested && !c.echo && s.chance(0.7) { // otherwise the exporter infers the cause
		e.Cause = c.cause
	}
	b := s.behavior(c.botChannel, s.currentTime())
	again := c.requested
	c.requested = true
	switch {
	case c.via == event.ViaTicket:
		c.topic = &ticketDesk
		return s.then(c, stepReply, s.latency(c))
	case !s.staffed(c.botChannel) || !s.chance(b.AcceptShare):
		c.ignored = true
		c.replyFailed = true
	case s.chance(b.SlowShare):
		return s.then(c, stepAcceptHandover, s.between(30*60, 60*60))
	default:
		return s.then(c, stepAcceptHandover, s.wait(b.OperatorWait, 1))
	}
	timeout := s.wait(2*b.OperatorWait, 0.7)
	switch x := s.Float64(); {
	case x < 0.25 && !again:
		return s.then(c, stepRequestHandover, timeout)
	case x < 0.55:
		return s.then(c, stepUserMessage, timeout)
	}
	return s.leave(c, timeout)
}

// takeOver hands the chat to a human agent, with or without a request.
func (s *Simulator) takeOver(c *chat) {
	c.human = true
	c.ignored = false
	c.replyFailed = false
	c.agentMessages = 1 + s.IntN(4)
	took := s.ai.wait(1.5, 0.3)
	s.scheduleAIEvent(c, took, summarizer.successfulCall(s.ai.rng, took))
}

func (s *Simulator) operatorMessage(c *chat) int64 {
	if !c.human {
		s.takeOver(c)
	}
	s.e.Kind = event.MessageOperator
	s.e.Message = s.messageIDs.new()
	c.agentMessages--
	switch {
	case c.agentMessages <= 0:
		return s.finish(c, stepOfferSurvey)
	case s.chance(0.25): // the agent's reply has several parts
		return s.then(c, stepOperatorMessage, s.wait(6, 0.6))
	}
	return s.then(c, stepUserMessage, s.thinkTime(c))
}
