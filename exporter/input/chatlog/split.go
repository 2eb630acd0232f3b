package chatlog

import (
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// thanksWindow is how long after a human agent's message the collectors take a single user message for a "thanks".
const thanksWindow = 30 * time.Minute

// splitChats divides the messages of one chat ID into the chats that the collectors will count. It also places the handover requests,
// because a request extends the timeout of its chat.
func splitChats(messages []entry, timeouts session.Timeouts) (chats [][]entry) {
	s := splitter{timeouts: timeouts, rest: messages}
	for len(s.rest) > 0 {
		chats = append(chats, s.next())
	}
	return chats
}

type splitter struct {
	timeouts  session.Timeouts
	rest      []entry // the messages of the current chat and all later chats
	afterMark bool    // the previous chat ended with a message that is marked as a handover
	isQueued  bool    // no human agent has answered the request of an earlier chat
}

// next removes the first chat from s.rest and returns it.
func (s *splitter) next() []entry {
	chat, lastActivity := s.firstChat(s.rest)
	requested := s.placeHandover(chat)
	if !requested && s.operatorReplies(chat, lastActivity) {
		chat[len(chat)-1].flags |= awaitsOperator
		chat, _ = s.firstChat(s.rest)
		s.placeHandover(chat)
	}
	chat, _ = s.firstChat(s.rest)
	s.rest = s.rest[len(chat):]
	s.afterMark = marksHandover(chat[len(chat)-1])
	for i := range chat {
		s.isQueued = waitsAfter(&chat[i], s.isQueued)
	}
	return chat
}

// waitsAfter reports whether the user waits for a human agent after a message.
func waitsAfter(m *entry, wasWaiting bool) bool {
	return m.is(precedesRequest) || wasWaiting && m.role != roleOperator
}

// firstChat returns the messages before the first timeout or the user's return, and the time from which that timeout runs.
func (s *splitter) firstChat(messages []entry) (chat []entry, lastActivity int64) {
	c := progress{Timeouts: s.timeouts, isQueued: s.isQueued, lastActivity: messages[0].at}
	for i := range messages {
		if i > 0 && c.endsBefore(&messages[i]) {
			return messages[:i], c.lastActivity
		}
		c.add(&messages[i])
	}
	return messages, c.lastActivity
}

// progress holds what decides when a chat ends.
type progress struct {
	session.Timeouts
	lastActivity, lastMessage int64
	thanksUntil               int64 // see thanksWindow
	questions                 int   // the user's messages that no human agent has answered

	hasStarted      bool // the bot has answered more than a "thanks"
	isQueued        bool // see splitter
	isLateAnswer    bool // a human agent has taken up the request of an earlier chat, and the chat has not started since
	hasRequest      bool
	isWaiting       bool // for a human agent
	expectsOperator bool // see awaitsOperator
	needsAnswer     bool
}

func (c *progress) endsBefore(m *entry) bool {
	isOwed := c.needsAnswer || c.isWaiting || c.expectsOperator
	timeout := c.Of(isOwed, c.hasRequest || c.isLateAnswer || c.expectsOperator)
	followsPause := c.Return != 0 && m.at-c.lastMessage >= int64(c.Return)
	comesBack := followsPause && m.role == roleUser && !isOwed
	return comesBack || m.at-c.lastActivity >= int64(timeout)
}

func (c *progress) add(m *entry) {
	isUserAction := m.role == roleUser || m.is(precedesRequest)
	if isUserAction || !c.UserSession {
		c.lastActivity = m.at
	}
	c.followLateAnswer(m)
	c.lastMessage = m.at
	c.needsAnswer = m.role == roleUser
	c.hasRequest = c.hasRequest || m.is(precedesRequest)
	c.isWaiting = waitsAfter(m, c.isWaiting)
	c.expectsOperator = c.expectsOperator || m.is(awaitsOperator)
}

// followLateAnswer updates isLateAnswer. The chat leaves the help desk when the bot answers more than a "thanks".
func (c *progress) followLateAnswer(m *entry) {
	switch {
	case m.role == roleUser:
		c.questions++
	case m.role == roleOperator:
		c.isLateAnswer = c.isLateAnswer || c.isQueued
		c.isQueued = false
		c.thanksUntil = m.at + int64(thanksWindow)
		if c.needsAnswer {
			c.questions = 0
		}
	case m.role == roleBot && c.needsAnswer && !c.hasStarted:
		isThanks := c.questions == 1 && m.at < c.thanksUntil
		c.hasStarted = !isThanks
		c.isLateAnswer = c.isLateAnswer && isThanks
	}
}

// operatorReplies reports whether a human agent replies to the current chat after its idle timeout, but within the operator timeout.
// The user may write again while waiting. If the bot answers that message or has just greeted the user, a new chat has started.
func (s *splitter) operatorReplies(chat []entry, lastActivity int64) bool {
	if !slices.ContainsFunc(chat, byUser) {
		return false
	}
	wasServed := byOperator(chat[len(chat)-1])
	askedAgain := false
	for i := len(chat); i < len(s.rest) && s.rest[i].at-lastActivity < int64(s.timeouts.Operator); i++ {
		wasGreeted := i > len(chat) && s.rest[i-1].role == roleBot && s.rest[i].at-s.rest[i-1].at < int64(s.timeouts.Idle)
		switch author := s.rest[i].role; {
		case author == roleOperator:
			return true
		case author == roleUser && wasServed, author == roleUser && wasGreeted, author == roleBot && askedAgain:
			return false
		case author == roleUser:
			askedAgain = true
		}
	}
	return false
}

// placeHandover sets precedesRequest on at most one message of the current chat, and reports whether it did.
func (s *splitter) placeHandover(chat []entry) bool {
	later := s.rest[len(chat):]
	beforeMark := len(later) > 0 && marksHandover(later[0])
	hasUser := slices.ContainsFunc(chat, byUser)
	if !hasUser && (s.afterMark || beforeMark) {
		return false // a notification only repeats the mark of a neighboring chat, and a request would make it count as a chat
	}
	at := slices.IndexFunc(chat, marksHandover)
	isMarkedLater := at < 0 && hasUser && s.startsWithMarkedReply(later)
	if allMarked(chat) || isMarkedLater {
		at = len(chat) - 1 // the marks do not say when the handover was requested
	}
	if operator := slices.IndexFunc(chat, byOperator); operator >= 0 {
		at = min(at, operator-1)
	}
	if at < 0 {
		return false
	}
	chat[at].flags |= precedesRequest
	return true
}

// startsWithMarkedReply reports whether a human agent opens the first chat in messages, and that chat marks a handover. The request must
// then have been made in the previous chat.
func (s *splitter) startsWithMarkedReply(messages []entry) bool {
	if len(messages) == 0 || !byOperator(messages[0]) {
		return false
	}
	chat, _ := s.firstChat(messages)
	return slices.ContainsFunc(chat, marksHandover)
}

func byUser(m entry) bool { return m.role == roleUser }

func byOperator(m entry) bool { return m.role == roleOperator }

func marksHandover(m entry) bool { return m.is(isHandover) }

func allMarked(messages []entry) bool {
	return !slices.ContainsFunc(messages, func(m entry) bool { return !marksHandover(m) })
}
