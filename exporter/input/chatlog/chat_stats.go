package chatlog

import (
	"math"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// chatStats describes the shape of the assembled chats, from which a wrongly read table is detected.
type chatStats struct {
	chats          int // chats in which a user wrote
	answeredChats  int // those in which somebody else wrote too
	openEndedChats int // those without a human agent or a handover in which the user wrote last
	swappedChats   int // those that end with an answer followed by its question
	sharedChats    int // those in which several users wrote
	anonymousChats int // those in which no row names a user
	escalatedChats int // those with a human agent or a handover
	botOnlyChats   int
	pausedChats    int // chat IDs whose messages are split by a pause

	visits userVisits

	returnVisits       int // chats without a human agent that follow a marked chat with the same ID
	markedReturnVisits int // those that are marked as a handover too

	messages       [roleSkip]int
	turns          [roleSkip]int // runs of consecutive messages with the same role
	fallbacks      int
	emptyQuestions int // messages of users without any content
	withToolCall   int // messages of the bot whose row also has a tool call, and which the bot follows up
	botAnswers     int // messages of the bot that directly follow a message of the user
	lateBotAnswers int // those that come after a pause that would end a chat

	unknownKinds [math.MaxUint8 + 1]kindStats // by kindValue.number
}

// kindStats describes the messages of a kind that the reader does not know.
type kindStats struct {
	messages int
	inDialog int // questions that were answered next, and answers that were the whole reply
}

// add counts the messages of one chat. Their user is anonymous if no row names a user.
func (s *chatStats) add(chat []entry, pairs bool, anonymous string) {
	before := s.messages
	// A table can mark a handover and omit the human agent, so the user seems to get no more answers.
	isHandedOver := slices.ContainsFunc(chat, marksHandover)
	for rest := chat; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].role == rest[0].role {
			n++
		}
		s.addTurn(rest[:n], rest[n:])
		if isHandedOver && rest[0].role == roleUser {
			s.turns[roleUser] += n - 1
		}
		rest = rest[n:]
	}
	questions := s.messages[roleUser] - before[roleUser]
	if questions == 0 {
		s.botOnlyChats++
		return
	}
	s.chats++
	if chat[0].user == anonymous {
		s.anonymousChats++
	}
	if slices.ContainsFunc(chat, func(m entry) bool { return m.user != chat[0].user }) {
		s.sharedChats++
	}
	last := &chat[len(chat)-1]
	if isHandedOver || s.messages[roleOperator] > before[roleOperator] {
		s.escalatedChats++
	} else if last.role == roleUser {
		s.openEndedChats++
	}
	if questions == len(chat) {
		return
	}
	s.answeredChats++
	previous := &chat[len(chat)-2]
	endsSwapped := last.role == roleUser && previous.role != roleUser && previous.at == last.at
	if endsSwapped && !pairs && 2*questions <= len(chat) {
		s.swappedChats++
	}
}

// addReturnVisits counts the chats of one ID that follow a handover.
func (s *chatStats) addReturnVisits(chats [][]entry) {
	wasMarked := false
	for _, chat := range chats {
		isMarked := slices.ContainsFunc(chat, marksHandover)
		if wasMarked && !slices.ContainsFunc(chat, byOperator) {
			s.returnVisits++
			if isMarked {
				s.markedReturnVisits++
			}
		}
		wasMarked = isMarked
	}
}

// addTurn counts consecutive messages with the same role, given the rest of their chat.
func (s *chatStats) addTurn(turn, rest []entry) {
	last := &turn[len(turn)-1]
	s.turns[last.role]++
	s.messages[last.role] += len(turn)
	hasOneKind := true
	for i := range turn {
		m := &turn[i]
		s.unknownKinds[m.unknownKind].messages++
		hasOneKind = hasOneKind && m.unknownKind == last.unknownKind
		if m.role == roleBot && i > 0 && m.at-turn[i-1].at >= visitGap {
			s.turns[roleBot]++ // a broadcast or a reminder
		}
		if m.is(isFallback) {
			s.fallbacks++
		}
		if m.role == roleUser && m.input == event.InputOther {
			s.emptyQuestions++
		}
		if m.role == roleBot && m.is(hasToolCall) && m != last {
			s.withToolCall++
		}
	}
	if last.role != roleUser {
		if hasOneKind {
			s.unknownKinds[last.unknownKind].inDialog += len(turn)
		}
		return
	}
	if len(rest) == 0 {
		return
	}
	s.unknownKinds[last.unknownKind].inDialog++
	if rest[0].role == roleBot {
		s.botAnswers++
		if rest[0].at-last.at >= visitGap {
			s.lateBotAnswers++
		}
	}
}

func (s *chatStats) allMessages() int {
	return s.messages[roleUser] + s.messages[roleBot] + s.messages[roleOperator]
}
