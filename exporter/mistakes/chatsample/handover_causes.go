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
	remedy string // a bot and channel gets one warning for each remedy
}

// evidence says how often a cause has occurred for a bot and channel, and for all of them.
type evidence struct {
	cases, casesOfDesk int
	*deskTally
}

// Remedies that several causes have. The warning adds a value to raiseTimeout.
const (
	raiseTimeout = "unless those users had left, set chats.operator_timeout to more than the help desk's longest closure, and to at least"
	omitEnd      = "do not send chat.ended when the bot hands over"
	correctTimes = `unless the events really arrive that late, add the time zone, as in time: (.ts + " Europe/Berlin") in a mapping, ` +
		"or omit the time"
)

// inSomeHandovers tolerates 2% of the handovers.
func inSomeHandovers(e evidence) bool { return e.cases >= max(minSplitChats, e.requests/50) }

const causeCount = 10

var causes = [causeCount]cause{
	agentWritesAfterTimeout, agentAcceptsAfterTimeout, userConfirmsAfterTimeout, agentFollowsEnd, requestFollowsEnd,
	acceptanceOvertakesRequest, agentIsDatedEarly, agentHasLeft, replyFollowsEnd, agentBeginsChat,
}

// The help desk is closed at night or on weekends, or its cases last for days.
var agentWritesAfterTimeout = cause{
	kinds: byAgent,
	occurs: func(s *step) bool {
		isAwaited := s.isWaiting || s.UserMessages > 0 // A closing note that nobody answers changes no count.
		return s.followsTimeout() && isAwaited && s.Kind == event.MessageOperator
	},
	isFrequent: inSomeHandovers,
	effect:     "a human agent answered after the chat had timed out, so handovers count as missed or chats are split",
	remedy:     raiseTimeout,
}

// If the help desk reports messages, an acceptance without a message only cleans up the queue.
var agentAcceptsAfterTimeout = cause{
	kinds:      1 << event.HandoverAccepted,
	occurs:     func(s *step) bool { return s.followsTimeout() && s.isWaiting },
	isFrequent: func(e evidence) bool { return e.withKind[event.MessageOperator] == 0 && inSomeHandovers(e) },
	effect:     "a human agent accepted after the chat had timed out, so they count as missed",
	remedy:     raiseTimeout,
}

// Users also come back with new questions, of which the bot leaves a few unanswered.
var userConfirmsAfterTimeout = cause{
	kinds:  1 << event.MessageUser,
	occurs: func(s *step) bool { return s.followsTimeout() && !s.isWaiting && s.agentWasRecent() },
	isRefuted: func(s *step) bool {
		return (s.isReply() || s.isTakeover()) && s.Clock-s.foundAt < longPause
	},
	isFrequent: func(e evidence) bool { return e.cases >= minChats && 4*e.cases > e.returned && inSomeHandovers(e) },
	effect:     "the user replied to a human agent after the chat had timed out, so the reply counts as an abandoned chat",
	remedy:     raiseTimeout,
}

// The bot closes its own session at the transfer. Some users also leave the queue just before their turn.
var agentFollowsEnd = cause{
	kinds:  byAgent,
	occurs: func(s *step) bool { return s.phase == endedAtDesk && s.isWaiting && s.missesChat() },
	isFrequent: func(e evidence) bool {
		excess := 2*e.casesOfDesk - e.desk.answered
		return 2*e.cases > e.answered && max(e.cases, excess) >= minChats
	},
	effect: "a human agent answered after chat.ended, so they count as missed",
	remedy: omitEnd,
}

// The bot closes its own session, and then the help desk reports the request.
var requestFollowsEnd = cause{
	kinds: 1 << event.HandoverRequested,
	occurs: func(s *step) bool {
		return s.isTakeover() && s.FirstRequest && s.endedAt != 0 && s.At-s.endedAt <= sameTurn
	},
	isFrequent: func(e evidence) bool { return e.cases >= minChats && 10*e.cases > e.requests },
	effect:     "the request came just after chat.ended, so the chat counts twice",
	remedy:     omitEnd,
}

// A voice platform sends its transcript after the call, when a human agent has already picked up.
var acceptanceOvertakesRequest = cause{
	kinds:      1 << event.HandoverRequested,
	occurs:     func(s *step) bool { return s.isNewHandover() && !s.Accepted && s.agent.at >= s.At },
	isFrequent: inSomeHandovers,
	effect:     "the acceptance arrived before the request, so they count as missed or as slow",
	remedy:     "send the request sooner, or yield the acceptance from a later message, with its own time",
}

// The help desk writes local time. If a file is sorted by time, its events even precede the request.
var agentIsDatedEarly = cause{
	kinds: byAgent | 1<<event.HandoverRequested,
	occurs: func(s *step) bool {
		if s.isTakeover() {
			return s.requestedAt == 0 && isZoneOffset(s.At-s.agent.at)
		}
		return s.Accepted && isZoneOffset(s.requestedAt-s.At)
	},
	isRefuted:  func(s *step) bool { return s.Wait > 0 },
	isFrequent: func(e evidence) bool { return e.cases >= minSplitChats && 4*e.cases > e.requests },
	effect:     "the human agent's events are dated long before the request, so the waits are wrong",
	remedy:     correctTimes,
}

func isZoneOffset(early int64) bool { return early >= longPause && early <= maxZoneOffset }

// On a messenger, the chat outlasts the agent's shift. Some mappings also repeat the request before each of the agent's messages.
var agentHasLeft = cause{
	kinds:      1 << event.HandoverRequested,
	occurs:     func(s *step) bool { return s.HasOperator && s.agentSeen != 0 && s.Clock-s.agentSeen >= longPause },
	isRefuted:  func(s *step) bool { return byAgent.has(s.Kind) && s.Clock-s.foundAt <= sameTurn },
	isFrequent: inSomeHandovers,
	effect:     "the user asked again while a silent human agent still counted as present, so nobody counts as waiting or as missed",
	remedy:     "send chat.ended when the agent leaves, or send the bot's notice as message.bot before handover.requested",
}

// An AI agent closes the chat with a tool, and tools run before the reply.
var replyFollowsEnd = cause{
	kinds:      1 << event.MessageBot,
	occurs:     func(s *step) bool { return s.isCut && s.isReply() && s.At >= s.endedAt && s.At-s.userAt <= minute },
	isFrequent: func(e evidence) bool { return e.cases >= minChats+e.chats/30 },
	inAnyChat:  true,
	effect:     "the bot replied just after chat.ended, so they count as abandoned",
	remedy:     "unless those users had left, send chat.ended after the reply, or not at all",
}

// Human agents write to customers first, on a channel that they share with the bot.
var agentBeginsChat = cause{
	kinds:      1 << event.MessageUser,
	occurs:     func(s *step) bool { return s.isNew && s.seen&^byAgent == 0 && s.Clock-s.agent.stored < day },
	isRefuted:  func(s *step) bool { return s.Kind == event.MessageBot && s.Clock-s.foundAt < longPause },
	isFrequent: func(e evidence) bool { return e.cases >= minChats+e.chats/50 },
	inAnyChat:  true,
	effect:     "a human agent began the conversation, so they count as failures of the bot",
	remedy:     "leave out the conversations that never reach the bot",
}
