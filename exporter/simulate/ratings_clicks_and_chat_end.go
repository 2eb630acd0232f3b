package simulate

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// rateReply rates the newest reply or changes an earlier rating, possibly long after the chat has
// ended.
func (s *Simulator) rateReply(c *chat) int64 {
	e := &s.e
	l := &c.replies[c.newest]
	if c.next != stepRate {
		l = s.pickRatedReply(c)
	}
	p := s.behavior(c.botChannel, s.currentTime()).PositiveShare
	if l.fallback {
		p *= 0.35
	} else {
		p = min(1.06*p, 1)
	}
	rating := event.Rating(1 + s.pickOfThree(0.94*p, 0.94*(1-p)))
	if rating == l.rating { // a changed rating must differ from the old one
		rating = event.Positive + (rating-event.Positive+1+event.Rating(s.IntN(2)))%3
	}
	if c.next != stepRate && c.traits>>50&3 == 0 && l.rating != event.Withdrawn { // some users withdraw their ratings
		rating = event.Withdrawn
	}
	l.rating = rating
	e.Kind = event.FeedbackGiven
	e.Message = l.id
	e.Rating = rating
	if s.chance(0.6) {
		e.Agent = *l.agent
	}
	if s.chance(0.2) {
		e.User = c.user
	}
	switch {
	case c.next == stepLateRating:
		return chatOver
	case s.chance(0.15):
		return s.then(c, stepChangeRating, s.wait(7, 0.6))
	}
	return s.afterReply(c)
}

// pickRatedReply picks a reply that already has a rating, preferring recent replies.
func (s *Simulator) pickRatedReply(c *chat) (l *ratableReply) {
	for i := range c.replies {
		o := &c.replies[(c.newest+1+i)%len(c.replies)]
		if o.rating != event.Unrated && (l == nil || s.chance(0.6)) {
			l = o
		}
	}
	return l
}

func (s *Simulator) click(c *chat) int64 {
	e := &s.e
	el := c.chosen
	e.Kind = event.ElementClicked
	e.Element = el.kind
	e.Title = el.title
	e.Target = el.target
	e.Destination = el.destination
	switch {
	case c.handoverDue():
		e.Operator = el == &operatorButton
		if s.chance(echoShare) {
			return s.then(c, stepEchoClick, s.wait(0.1, 0.3))
		}
		return s.then(c, stepRequestHandover, s.wait(0.6, 0.4))
	case el.kind == event.QuickReply: // the bot receives a quick reply as a message
		c.input = event.InputButton
		return s.then(c, stepUserMessage, s.wait(0.1, 0.3))
	case c.turn >= c.turns:
		return s.finish(c, stepConvert)
	}
	return s.then(c, stepUserMessage, s.thinkTime(c))
}

// leave ends the chat without offering a survey.
func (s *Simulator) leave(c *chat, delay int64) int64 {
	if c.silent {
		return s.afterLastEvent(c)
	}
	return s.then(c, stepEnd, delay)
}

// finish schedules the next step of a chat's closing sequence: a conversion event such as a
// purchase, a survey, and chat.ended. The from argument is the earliest step that is still
// possible. Each step may be skipped.
func (s *Simulator) finish(c *chat, from step) int64 {
	good := !c.replyFailed && c.fallbacks <= 1
	if from == stepConvert && good && c.topic != nil && c.topic.conversion != "" && s.chance(0.35) {
		return s.then(c, stepConvert, s.wait(10, 0.7))
	}
	if from <= stepOfferSurvey && s.chance(0.5) {
		return s.then(c, stepOfferSurvey, s.wait(5, 0.5))
	}
	if c.silent {
		return s.afterLastEvent(c)
	}
	return s.then(c, stepEnd, s.wait(10, 0.8))
}

// submitSurvey submits a survey response, or changes it to a different score. Users who got a
// fallback or no reply give lower scores, and the others give higher scores, so that the overall
// mean stays close to Behavior.CSATMean.
func (s *Simulator) submitSurvey(c *chat) int64 {
	mean := s.behavior(c.botChannel, s.currentTime()).CSATMean
	if c.replyFailed || c.fallbacks > 0 || c.ignored {
		mean -= 0.9
	} else {
		mean += 0.3
	}
	score := event.Score(s.score(mean))
	switch {
	case score != c.surveyScore:
	case score == 5:
		score--
	default:
		score++
	}
	c.surveyScore = score
	s.e.Kind = event.CSATSubmitted
	s.e.Score = uint8(score)
	s.e.Scale = event.DefaultScale
	s.e.User = c.user
	if c.botChannel.role == Bank { // the bank's survey uses a scale from 0 to 10
		s.e.Score = [...]uint8{1, 4, 6, 8, 11}[score-1]
		s.e.Scale = 11
	}
	switch {
	case c.next == stepLateSurvey:
		return chatOver
	case c.next == stepSubmitSurvey && s.chance(resubmitShare):
		return s.then(c, stepResubmitSurvey, s.wait(5, 0.6))
	}
	return s.finish(c, stepEnd)
}

func (s *Simulator) resolved(c *chat) bool {
	switch {
	case c.turn == 0 || c.ignored:
		return false
	case c.human:
		return s.chance(0.85)
	case c.replyFailed:
		return s.chance(0.05)
	}
	return s.chance(0.6)
}

// afterLastEvent runs after a chat's last regular event, and usually returns chatOver.
// Occasionally, it schedules one of these late steps instead: the user changes a rating or survey
// response, the user returns after the idle timeout, or an event that was created offline arrives
// minutes to days late.
func (s *Simulator) afterLastEvent(c *chat) int64 {
	s.finishAIWork(c)
	if c.turn == 0 {
		return chatOver
	}
	s.planQuickReturn(c)
	switch {
	case c.hasRating() && s.chance(lateChangeShare):
		return s.then(c, stepLateRating, s.wait(1500, 1))
	case c.surveyScore != 0 && s.chance(lateChangeShare):
		return s.then(c, stepLateSurvey, s.wait(1500, 1))
	case c.silent && c.botChannel.channel == web && s.chance(comebackShare):
		return s.then(c, stepUserMessage, s.between(35*60, 120*60))
	case s.cfg.Punctual || !s.chance(lateShare):
		return chatOver
	}
	c.lag = 1 + s.wait(400, 1.6)
	if s.chance(0.1) {
		c.lag = int64(25+s.IntN(15)) * 3600 * second
	}
	return s.then(c, stepLateEvent, c.lag)
}

func (s *Simulator) deliverLateEvent(c *chat) int64 {
	s.late = c.lag
	s.e.User = c.user
	if l := &c.replies[c.newest]; l.id != "" && l.rating == event.Unrated {
		s.e.Kind = event.FeedbackGiven
		s.e.Message = l.id
		s.e.Rating = event.Positive
		s.e.Agent = *l.agent
	} else {
		s.e.Kind = event.MessageUser
		s.e.Message = s.messageIDs.new()
		s.e.Input = event.InputText
	}
	return chatOver
}
