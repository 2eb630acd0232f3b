package chatsample

import "github.com/bot-exporter/bot-exporter/collectors/event"

// cause is a set-up that the counting rules get wrong.
type cause struct {
	kinds     kindSet          // the events that can reveal it
	occurs    func(*step) bool // whether an event reveals it
	isRefuted func(*step) bool // whether a later event shows that the chat is right after all; may be nil

	isFrequent func(e evidence) bool // whether the cases are more than a healthy help desk has
	inAnyChat  bool                  // the cases are among all chats, and not only among the handovers

	effect string
	unless string // describes a healthy help desk that has the same events; may be empty
	remedy string // a bot and channel gets one warning for each remedy
}

// evidence says how often a cause has occurred for a bot and channel, and for all of them.
type evidence struct {
	cases, casesOfDesk int
	*deskTally
}

// Texts that several causes have. The warning adds a value to raiseTimeout.
const (
	usersHadLeft = "those users had left"
	raiseTimeout = "set chats.operator_timeout to more than the help desk's longest closure, and to at least"
	omitEnd      = "do not send chat.ended when the bot hands over"
	correctTimes = `add the time zone, as in time: (.ts + " Europe/Berlin") in a mapping, or omit the wrong times`
)

// inHandovers reports whether the cases are at least a percentage of the handovers, and too many for chance.
func (e evidence) inHandovers(percent int) bool {
	return e.cases >= max(minSplitChats, e.requests*percent/100)
}

// inSomeWaits tolerates only 1% of the handovers and a case by chance, because a few long waits change the average.
func inSomeWaits(e evidence) bool { return e.cases >= minSplitChats+e.requests/100 }

// inAnswered is like inHandovers for the handovers with a human agent. One case is enough if other channels have the same fault.
func (e evidence) inAnswered(percent int) bool {
	excess := 2*e.casesOfDesk - e.desk.answered
	return 100*e.cases > percent*e.answered && max(e.cases, excess) >= minChats
}

const causeCount = 12

var causes = [causeCount]cause{
	timesDisagree, agentWritesAfterTimeout, agentAcceptsAfterTimeout, caseOutlastsChat, userConfirmsAfterTimeout, botEndsWaitingChat,
	agentsAlwaysFollowEnd, requestFollowsEnd, acceptanceOvertakesRequest, agentHasLeft, replyFollowsEnd, agentBeginsChat,
}

// One service writes local time. This also works for a file without stored times, whether or not it is sorted.
var timesDisagree = cause{
	kinds: byAgent | 1<<event.HandoverRequested | 1<<event.MessageUser,
	occurs: func(s *step) bool {
		switch s.Kind {
		case event.HandoverRequested:
			return s.isTakeover() && s.requestedAt == 0 && isZoneOffset(s.At-s.agent.at)
		case event.MessageUser:
			return s.phase == withDesk && isZoneOffset(s.agent.at-s.At)
		}
		return s.Accepted && isZoneOffset(s.requestedAt-s.At)
	},
	isRefuted:  func(s *step) bool { return s.Wait > 0 },
	isFrequent: func(e evidence) bool { return e.inHandovers(25) },
	effect:     "the times of the human agent and the user are hours apart, so the waits are wrong",
	remedy:     correctTimes,
}

func isZoneOffset(difference int64) bool {
	return difference >= longPause && difference <= maxZoneOffset
}

// The help desk is closed at night or on weekends.
var agentWritesAfterTimeout = cause{
	kinds:      1 << event.MessageOperator,
	occurs:     (*step).answersLate,
	isFrequent: inSomeWaits,
	effect:     "a human agent answered after the chat had timed out, so those handovers count as missed",
	unless:     usersHadLeft,
	remedy:     raiseTimeout,
}

// If the help desk reports messages, an acceptance without a message only cleans up the queue.
var agentAcceptsAfterTimeout = cause{
	kinds:      1 << event.HandoverAccepted,
	occurs:     (*step).answersLate,
	isFrequent: func(e evidence) bool { return e.withKind[event.MessageOperator] == 0 && inSomeWaits(e) },
	effect:     "a human agent accepted after the chat had timed out, so those handovers count as missed",
	unless:     usersHadLeft,
	remedy:     raiseTimeout,
}

// Cases last for days, as they do by email. A closing note that nobody answers changes no count.
var caseOutlastsChat = cause{
	kinds:      1 << event.MessageOperator,
	occurs:     func(s *step) bool { return s.followsTimeout() && s.UserMessages > 0 },
	isFrequent: func(e evidence) bool { return e.inHandovers(2) },
	effect:     "the user and a human agent continued after the chat had timed out, so those chats count more than once",
	remedy:     raiseTimeout,
}

// Users also come back with new questions, of which the bot leaves a few unanswered.
var userConfirmsAfterTimeout = cause{
	kinds:  1 << event.MessageUser,
	occurs: func(s *step) bool { return s.followsTimeout() && !s.isWaiting && s.agentWasRecent() },
	isRefuted: func(s *step) bool {
		return (s.isReply() || s.isTakeover()) && s.Clock-s.foundAt < longPause
	},
	isFrequent: func(e evidence) bool { return e.cases >= minChats && 4*e.cases > e.returned && e.inHandovers(2) },
	effect:     "the user replied to a human agent after the chat had timed out, so the reply counts as an abandoned chat",
	remedy:     raiseTimeout,
}

// The bot closes its own session at the transfer, or while the user waits. Users who leave the queue take longer, and write no more.
var botEndsWaitingChat = cause{
	kinds: byAgent | 1<<event.MessageUser,
	occurs: func(s *step) bool {
		if s.Kind == event.MessageUser {
			return s.followsEnd() && s.Clock-s.agentSeen < longPause
		}
		return s.followsEnd() && s.endedAt-s.requestedAt <= minute/2
	},
	isFrequent: func(e evidence) bool { return e.inAnswered(50) },
	effect:     agentFollowsEnd,
	unless:     usersHadLeft,
	remedy:     omitEnd,
}

// Even an understaffed help desk reaches some users in time.
var agentsAlwaysFollowEnd = cause{
	kinds:      byAgent,
	occurs:     (*step).followsEnd,
	isFrequent: func(e evidence) bool { return e.inAnswered(90) },
	effect:     agentFollowsEnd,
	unless:     usersHadLeft,
	remedy:     omitEnd,
}

const agentFollowsEnd = "a human agent answered after chat.ended, so those handovers count as missed"

// The bot closes its own session, and then the help desk reports the request.
var requestFollowsEnd = cause{
	kinds: 1 << event.HandoverRequested,
	occurs: func(s *step) bool {
		return s.isTakeover() && s.FirstRequest && s.endedAt != 0 && s.At-s.endedAt <= sameTurn
	},
	isFrequent: func(e evidence) bool { return e.cases >= minChats && e.inHandovers(10) },
	effect:     "the request came just after chat.ended, so those chats count twice",
	remedy:     omitEnd,
}

// A voice platform sends its transcript after the call, when a human agent has already picked up.
var acceptanceOvertakesRequest = cause{
	kinds:      1 << event.HandoverRequested,
	occurs:     func(s *step) bool { return s.isNewHandover() && !s.Accepted && s.agent.at >= s.At },
	isFrequent: func(e evidence) bool { return e.inHandovers(2) },
	effect:     "the acceptance arrived before the request, so those handovers count as missed or as slow",
	remedy:     "send the request sooner, or yield the agent's events from a later message, with their own times",
}

// On a messenger, the chat outlasts the agent's shift. Some mappings also repeat the request before each of the agent's messages.
var agentHasLeft = cause{
	kinds:      1 << event.HandoverRequested,
	occurs:     func(s *step) bool { return s.HasOperator && s.agentSeen != 0 && s.Clock-s.agentSeen >= longPause },
	isRefuted:  func(s *step) bool { return byAgent.has(s.Kind) && s.Clock-s.foundAt <= sameTurn },
	isFrequent: func(e evidence) bool { return e.inHandovers(2) },
	effect:     "the user asked again while a silent human agent still counted as present, so nobody counts as waiting or as missed",
	remedy:     "send chat.ended when the agent leaves, or send the bot's notice (not proactive) before handover.requested",
}

// An AI agent closes the chat with a tool, and tools run before the reply.
var replyFollowsEnd = cause{
	kinds:      1 << event.MessageBot,
	occurs:     func(s *step) bool { return s.isCut && s.isReply() && s.At-s.userAt <= minute },
	isFrequent: func(e evidence) bool { return e.cases >= minChats+e.chats/30 },
	inAnyChat:  true,
	effect:     "the bot's reply arrived just after chat.ended, so those chats count as abandoned",
	unless:     "the users ended them",
	remedy:     "send chat.ended after the reply, or not at all",
}

// Human agents write to customers first, on a channel that they share with the bot.
var agentBeginsChat = cause{
	kinds:      1 << event.MessageUser,
	occurs:     func(s *step) bool { return s.isNew && s.seen&^byAgent == 0 && s.Clock-s.agent.stored < day },
	isRefuted:  func(s *step) bool { return s.Kind == event.MessageBot && s.Clock-s.foundAt < longPause },
	isFrequent: func(e evidence) bool { return e.cases >= minChats+e.chats/50 },
	inAnyChat:  true,
	effect:     "a human agent began the conversation, so those chats count against the bot",
	remedy:     "leave out all events of such conversations, including the user's replies",
}
