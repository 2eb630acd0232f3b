package session

import (
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session/internal/table"
)

// chat is the state of an open chat. It contains no pointers or strings, so the garbage collector
// does not have to scan millions of chats. Times are event times unless noted otherwise.
type chat struct {
	user        table.Key // most recently reported person; zero if unknown
	start       int64     // time of the earliest activity
	last        int64     // time of the latest activity
	touched     int64     // stream time when the last activity was applied
	unanswered  int64     // time of the first unanswered user message, if flagUnanswered is set
	answer      pending   // the bot's last message, if flagEarlyAnswer is set
	handover    pending   // the waiting takeover request, or an acceptance that arrived before its request
	requested   int64     // time of the first takeover request, if flagTakeover is set
	messages    uint32    // number of user messages
	session     uint32    // sequence number that distinguishes this chat from all others ever opened
	positive    uint32    // number of messages whose latest rating in this chat is positive
	negative    uint32
	lastMessage [3]uint32 // ID hash of each sender's last message; 0 if it had no ID
	device      name      // most recently reported
	browser     name
	pair        metric.Pair
	topic       topic // most recently reported
	flags       chatFlags
	class       uint8 // index into chats.timeouts
}

// pending is an event that is waiting for its counterpart. It is either a takeover request that has
// not been accepted, or an answer or acceptance that arrived out of order, before the event that it
// responds to.
type pending struct {
	at    int64 // event time
	clock int64 // stream time when it was applied; 0 for a request, which never expires
}

// reorderWindow is how long, in stream time, an event waits for an earlier event that arrives out
// of order.
const reorderWindow = int64(10 * time.Second)

// recent reports whether p was applied within the reorder window before clock.
func (p pending) recent(clock int64) bool { return clock-p.clock <= reorderWindow }

type chatFlags uint32

const (
	flagStarted        chatFlags = 1 << iota // a user action has started the chat
	flagProactive                            // the bot sent a proactive message before the chat started
	flagUnanswered                           // a user message has no answer yet
	flagEarlyAnswer                          // the bot's last message answered nothing, so its question may still arrive
	flagFallback                             // the bot's latest reply, which can span several messages, contains a fallback
	flagLastFallback                         // the bot's last message is a fallback
	flagNewReply                             // the user wrote or clicked, so the bot's next message starts a new reply
	flagOperatorButton                       // the user's last action was a click on the button for a human agent
	flagRequested                            // a human agent was requested
	flagTakeover                             // a takeover was requested
	flagWaiting                              // a takeover request has not been accepted yet
	// The human agent's last acceptance or message matched no request, so the request may still
	// arrive.
	flagEarlyOperator
	flagResponded     // a human agent wrote after the first takeover request
	flagEscalated     // a human agent was requested or took part
	flagAskedUnknown  // a user who is not yet identified asked for a human agent
	flagUserSession   // only user actions keep the chat open
	flagOperator      // a human agent has taken over, and the bot has not answered the user since
	flagOperatorWrote // the human agent's last action was a message

	// These flags describe the bot's last message, which may receive more parts.
	flagMsgProactive
	flagMsgFallback
	flagMsgReviewable
)

func (c *chat) has(f chatFlags) bool { return c.flags&f != 0 }

func (c *chat) set(f chatFlags, on bool) {
	if on {
		c.flags |= f
	} else {
		c.flags &^= f
	}
}

// touch records activity at event time at. Event times can be out of order, but stream time (clock)
// never decreases.
func (c *chat) touch(at, clock int64) {
	c.start, c.last, c.touched = min(c.start, at), max(c.last, at), clock
}

// outcome classifies the chat. reported is the outcome from the chat.ended event, or 0 if there is
// none.
func (c *chat) outcome(reported Outcome) Outcome {
	switch {
	case c.has(flagEscalated):
		return Escalated
	case c.messages == 0:
		return Unengaged
	case reported != 0:
		return reported
	case c.has(flagUnanswered | flagFallback):
		return Abandoned
	}
	return Contained
}

func (c *chat) mix() Mix {
	p, n := c.positive, c.negative
	switch {
	case p == 0 && n == 0:
		return NoFeedback
	case n == 0:
		return OnlyPositive
	case p == 0:
		return OnlyNegative
	case p > n:
		return MorePositive
	case p < n:
		return MoreNegative
	}
	return Balanced
}

// chats holds the open chats, keyed by a hash of the bot, channel and chat ID.
type chats struct {
	table.Keyed[chat]
	timers          timers
	timeouts        []time.Duration     // idle timeout by class
	classes         map[string]uint8    // timeout class by channel name, both as configured and in lower case
	operatorTimeout time.Duration       // minimum idle timeout after a takeover request
	userSessions    map[string]bool     // Config.UserSessions, in lower case
	opened          uint32              // number of chats opened so far
	started         []uint32            // open chats that a user started, by pair
	waiting         map[uint32]struct{} // indexes of the chats that are waiting for a human agent
	topics          topics
}

func newChats(cfg Config) chats {
	// Class 0 is the default for channels without their own timeout. Classes are saved in
	// checkpoints, so they must be numbered in a deterministic order.
	c := chats{
		timeouts: []time.Duration{cfg.IdleTimeout}, classes: map[string]uint8{}, operatorTimeout: cfg.OperatorTimeout,
		userSessions: map[string]bool{}, waiting: map[uint32]struct{}{}, topics: newTopics(),
	}
	for _, channel := range slices.Sorted(maps.Keys(cfg.IdleTimeouts)) {
		class := uint8(len(c.timeouts))
		c.classes[channel], c.classes[strings.ToLower(channel)] = class, class // a lower-case name sorts last, so it takes precedence
		c.timeouts = append(c.timeouts, cfg.IdleTimeouts[channel])
	}
	for _, channel := range cfg.UserSessions {
		c.userSessions[strings.ToLower(channel)] = true
	}
	return c
}

// classOf returns the timeout class of a channel. It prefers an exact match to a case-insensitive
// match.
func (cs *chats) classOf(channel string) uint8 {
	if class, ok := cs.classes[channel]; ok {
		return class
	}
	return cs.classes[strings.ToLower(channel)]
}

func (cs *chats) timeout(c *chat) time.Duration {
	if t := cs.timeouts[c.class]; !c.has(flagTakeover) || t > cs.operatorTimeout {
		return t
	}
	return cs.operatorTimeout
}

// due returns the deadline of a chat, which is the time of its last activity plus the idle timeout.
// It uses the event time or the stream time of that activity, whichever is later.
func (cs *chats) due(c *chat) int64 {
	from, timeout := max(c.last, c.touched), int64(cs.timeout(c))
	if from > math.MaxInt64-timeout {
		return math.MaxInt64
	}
	return from + timeout
}

// isDue reports whether a chat has timed out at clock. A deadline of math.MaxInt64 never expires.
func (cs *chats) isDue(c *chat, clock int64) bool {
	due := cs.due(c)
	return due <= clock && due != math.MaxInt64
}

// timedOutAt reports whether an event with the given event time is too late to belong to the chat,
// regardless of stream time.
func (cs *chats) timedOutAt(c *chat, at int64) bool {
	return at > c.last && distance(at, c.last) >= uint64(cs.timeout(c))
}

func (cs *chats) open(key uint64, p metric.Pair, channel string, at, clock int64) uint32 {
	i := cs.Add(key)
	c := cs.Edit(i)
	if cs.opened++; cs.opened == 0 {
		cs.opened = 1 // 0 means no session
	}
	*c = chat{pair: p, start: at, last: at, touched: clock, session: cs.opened, class: cs.classOf(channel)}
	c.set(flagUserSession, cs.userSessions[strings.ToLower(channel)])
	cs.timers.add(cs, i, cs.due(c))
	return i
}

// isKnown reports whether the chat has started and its user is known.
func (c *chat) isKnown() bool { return c.has(flagStarted) && c.user != (table.Key{}) }

// markStarted records the first user action in an open chat. It returns who wrote first, and
// whether the user replied to a proactive message.
func (cs *chats) markStarted(c *chat, kind event.Kind) (Initiator, ProactiveResult) {
	c.set(flagStarted, true)
	for len(cs.started) <= int(c.pair) {
		cs.started = append(cs.started, 0)
	}
	cs.started[c.pair]++
	if c.has(flagProactive) && kind != event.ChatStarted {
		return BotInitiated, Replied
	}
	return UserInitiated, NotProactive
}

// close closes a chat that is still in the timer heap.
func (cs *chats) close(i uint32, reason Reason, reported Outcome) Chat {
	cs.timers.drop(cs, i)
	return cs.end(i, reason, reported)
}

// end deletes a chat that has already been removed from the timer heap, and returns its summary.
func (cs *chats) end(i uint32, reason Reason, reported Outcome) Chat {
	c := cs.Edit(i)
	ended := Chat{
		Pair: c.pair, Session: c.session, Started: c.has(flagStarted), Reason: reason, Outcome: c.outcome(reported), Mix: c.mix(),
		Topic: cs.topics.text(c.topic), Duration: c.last - c.start, Messages: int64(c.messages), Unanswered: c.has(flagWaiting),
		person: c.user, last: c.last,
	}
	cs.topics.release(c.topic)
	if ended.Started {
		cs.started[c.pair]--
	} else if c.has(flagProactive) {
		ended.ProactiveResult = Ignored
	}
	if ended.Unanswered {
		cs.endWait(i, c)
	}
	cs.Remove(i)
	return ended
}
