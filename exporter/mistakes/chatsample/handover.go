package chatsample

import (
	"math"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

const (
	minute    = int64(time.Minute)
	hour      = int64(time.Hour)
	day       = 24 * hour
	sameTurn  = int64(10 * time.Second) // events that are this close report one step of a conversation
	longPause = 30 * minute

	maxZoneOffset = 14 * hour
)

// handover follows a part of a chat through its takeover requests. Unlike the counting rules, it outlives the chat's timeout and its
// end, so it sees what happens too late to be counted. Times are event times unless noted otherwise.
type handover struct {
	found   [causeCount]finding
	foundAt int64 // stream time at which a cause last occurred

	phase       phase
	session     uint32 // the chat in which the latest request was counted
	requestedAt int64
	isWaiting   bool  // no human agent has responded to the request
	hasReturned bool  // the user came back soon after the timeout, and the bot answered
	agentSeen   int64 // stream time of a human agent's last event, because the help desk's clock may be wrong

	userAt  int64 // the user's last action
	endedAt int64 // the last chat.ended
	isCut   bool  // that chat.ended left a question unanswered, and the user has not acted since

	longestPause int64 // without an action of the user, since the request

	zoneOffset int64   // by how much the times of the shifted events are ahead
	shifted    kindSet // the kinds of the events whose times look like local times
}

// finding is 0 unless a cause has occurred. It is then the longest pause until that moment in days, rounded up to the next day.
type finding uint8

// phase says who is in charge of a conversation.
type phase uint8

const (
	withBot     phase = iota // nobody has been requested, or the bot has taken over again
	withDesk                 // a human agent has been requested
	endedAtDesk              // chat.ended has closed the chat in the phase withDesk
)

// step is an event, together with what preceded it.
type step struct {
	*session.Fact
	*handover
	seen  kindSet    // the kinds of the part's earlier events
	agent agentEvent // the latest event of a human agent with this chat ID, even if it found no chat
	isNew bool       // see chat.isNew
}

func (s *step) isTakeover() bool {
	return s.Kind == event.HandoverRequested && s.Via == event.ViaTakeover
}

// isNewHandover reports whether the event is the first takeover request of its chat, or has found its chat ended.
func (s *step) isNewHandover() bool {
	return s.isTakeover() && (s.Session == 0 || s.Session != s.session)
}

func (s *step) isReply() bool { return s.Kind == event.MessageBot && !s.Proactive }

func (s *step) answersUser() bool { return s.isReply() && (s.IsFirstAnswer || s.IsStaleAnswer) }

// missesChat reports whether the chat of the request has closed. That means nothing for an event far from its place in a file.
func (s *step) missesChat() bool {
	isInOrder := s.Clock-s.Stored < hour
	return isInOrder && (s.Session == 0 || s.Session != s.session)
}

func (s *step) followsTimeout() bool { return s.phase == withDesk && s.missesChat() }

// answersLate reports whether the event follows a wait that has timed out. After a week, it rather begins another conversation.
func (s *step) answersLate() bool { return s.followsTimeout() && s.isWaiting && s.longestPause < Week }

// followsEnd reports whether chat.ended has closed the chat while the user was waiting.
func (s *step) followsEnd() bool { return s.phase == endedAtDesk && s.isWaiting && s.missesChat() }

func (s *step) agentWasRecent() bool { return s.Clock-s.agentSeen < LongestClosure }

// apply updates s.handover with the event.
func (s *step) apply() {
	if s.phase == withDesk && (byUser | byAgent).has(s.Kind) {
		s.longestPause = max(s.longestPause, max(s.At, s.Clock)-s.userAt)
	}
	s.findCauses()
	s.findZoneOffset()
	switch {
	case s.isNewHandover():
		s.beginHandover()
	case byUser.has(s.Kind) || s.isTakeover():
		s.userAt = s.At
		s.isCut = false
	case byAgent.has(s.Kind):
		s.agentSeen = s.Clock
		isLateAnswer := s.Kind == event.MessageOperator && s.phase == withDesk
		s.isWaiting = s.isWaiting && !s.Accepted && !isLateAnswer
	case s.answersUser() && s.followsTimeout():
		s.phase = withBot
		s.hasReturned = s.hasReturned || s.agentWasRecent()
	case s.Kind == event.ChatEnded:
		s.end()
	}
}

func (s *step) findCauses() {
	for i := range causes {
		c := &causes[i]
		if s.found[i] != 0 && c.isRefuted != nil && c.isRefuted(s) {
			s.found[i] = 0
		}
		if !c.kinds.has(s.Kind) || !c.occurs(s) {
			continue
		}
		if s.Clock-s.foundAt > Week { // Messengers reuse a chat ID for years.
			clear(s.found[:])
		}
		s.found[i] = max(s.found[i], finding(min(s.longestPause/day+1, math.MaxUint8)))
		s.foundAt = s.Clock
	}
}

// findZoneOffset notes whether the event's time differs from its stored time by the offset of a time zone. It leaves out chat.ended,
// which platforms send a fixed time after the last activity.
func (s *step) findZoneOffset() {
	const (
		zoneStep = 30 * time.Minute
		maxDelay = 5 * time.Minute
	)
	if !s.HasTime || s.Kind == event.ChatEnded {
		return
	}
	ahead := time.Duration(s.Time - s.Stored)
	offset := ahead.Round(zoneStep)
	isZone := offset.Abs() >= time.Hour && offset.Abs() <= time.Duration(maxZoneOffset)
	if !isZone || (ahead-offset).Abs() > maxDelay {
		s.shifted &^= 1 << s.Kind
		return
	}
	s.zoneOffset = int64(offset)
	s.shifted |= 1 << s.Kind
}

func (s *step) beginHandover() {
	s.phase = withDesk
	if s.Session == 0 {
		s.phase = endedAtDesk
	}
	s.session = s.Session
	s.requestedAt = s.At
	s.isWaiting = !s.Accepted && s.agent.at < s.At
	s.userAt = s.At
	s.longestPause = 0
}

func (s *step) end() {
	switch {
	case s.followsTimeout():
		s.phase = withBot
	case s.phase == withDesk:
		s.phase = endedAtDesk
	case s.phase == endedAtDesk:
		s.isWaiting = s.isWaiting && s.agentSeen < s.requestedAt // The help desk has closed its case too.
	}
	if s.Session == 0 {
		return
	}
	closed := &s.Closed[len(s.Closed)-1]
	s.endedAt = s.At
	s.isCut = closed.AwaitsReply && closed.Outcome == session.Abandoned
}
