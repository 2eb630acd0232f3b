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

// chat is one open chat. It holds no pointers and no ids: millions of them cost the garbage collector nothing. Times are
// event times except where it says clock.
type chat struct {
	user       table.Key // of the person last named; zero while unknown
	start      int64     // of the earliest activity
	last       int64     // of the latest activity
	touched    int64     // clock at the last activity
	unanswered int64     // of the first unanswered user message, while flagUnanswered
	answer     pending   // the bot's last message, while flagEarlyAnswer
	handover   pending   // the user who waits for an operator, or the operator who was there before the request
	requested  int64     // of the first takeover request, while flagTakeover
	messages   uint32    // of the user
	session    uint32    // number of this chat among all that were opened
	positive   uint32    // messages whose last rating given in this chat is positive
	negative   uint32
	said       [3]uint32 // hash of the id of the last message of each sender; 0 where it has none
	device     name      // last named
	browser    name
	pair       metric.Pair
	topic      topic // last named
	flags      chatFlags
	class      uint8 // its idle timeout
}

// pending is what somebody did and what still lacks its counterpart: a request for an operator, or an answer or an operator that
// came first, since events overtake each other.
type pending struct {
	at    int64 // event time
	clock int64 // when it was applied; 0 for a request, which waits however long it takes
}

// overtaken is how long, in fold clock, something waits for an event that happened before it and is stored after it.
const overtaken = int64(10 * time.Second)

// recent reports whether an event that is applied now may have happened before it.
func (p pending) recent(clock int64) bool { return clock-p.clock <= overtaken }

type chatFlags uint32

const (
	flagStarted        chatFlags = 1 << iota // by what a user did
	flagProactive                            // a proactive message came before
	flagUnanswered                           // a user message has no answer yet
	flagEarlyAnswer                          // the bot's last message answered nothing: its question may still come
	flagFallback                             // the bot's last answer holds a fallback
	flagLastFallback                         // its last message is one
	flagNextBegins                           // the bot's next message begins another answer: the user wrote or clicked
	flagOperatorButton                       // the user's last action was a click on the operator button
	flagRequested                            // a human was requested
	flagTakeover                             // by takeover
	flagWaiting                              // a takeover request is not accepted yet
	// the operator's last act, an acceptance or a message, accepted nothing: its request may still come
	flagEarlyOperator
	flagResponded     // an operator wrote after the first takeover request
	flagEscalated     // a human was requested, or took part
	flagAskedUnknown  // somebody who is not known yet asked for a human
	flagUserSession   // only what the user does is activity
	flagOperator      // an operator has taken over, and the bot has answered no user since
	flagOperatorWrote // the operator's last act was a message

	// Of the bot's last message, whose further parts may come.
	flagSaidProactive
	flagSaidFallback
	flagSaidReviewable
)

func (c *chat) has(f chatFlags) bool { return c.flags&f != 0 }

func (c *chat) set(f chatFlags, on bool) {
	if on {
		c.flags |= f
	} else {
		c.flags &^= f
	}
}

// touch notes an activity. Event times may run backwards, the clock does not.
func (c *chat) touch(at, clock int64) {
	c.start, c.last, c.touched = min(c.start, at), max(c.last, at), clock
}

// outcome is that of a chat which the bot says it ended in a way, 0 for no way in particular.
func (c *chat) outcome(said Outcome) Outcome {
	switch {
	case c.has(flagEscalated):
		return Escalated
	case c.messages == 0:
		return Unengaged
	case said != 0:
		return said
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

// chats are the open chats, by the hash of bot, channel and chat.
type chats struct {
	table.Keyed[chat]
	timers       timers
	timeouts     []time.Duration     // by class
	classes      map[string]uint8    // by channel, as the settings spell it and in lower case
	operator     time.Duration       // the least timeout after a takeover request
	userSessions map[string]bool     // channels, in lower case
	opened       uint32              // sessions so far
	started      []uint32            // open chats that a user started, by pair
	waiting      map[uint32]struct{} // numbers of the chats that wait for an operator
	topics       topics
}

func newChats(cfg Config) chats {
	// Class 0 is that of all other channels. Classes are numbered in a fixed order: they are state.
	c := chats{
		timeouts: []time.Duration{cfg.IdleTimeout}, classes: map[string]uint8{}, operator: cfg.OperatorTimeout, userSessions: map[string]bool{},
		waiting: map[uint32]struct{}{}, topics: newTopics(),
	}
	for _, channel := range slices.Sorted(maps.Keys(cfg.IdleTimeouts)) {
		class := uint8(len(c.timeouts))
		c.classes[channel], c.classes[strings.ToLower(channel)] = class, class // lower case sorts last, and wins
		c.timeouts = append(c.timeouts, cfg.IdleTimeouts[channel])
	}
	for _, channel := range cfg.UserSessions {
		c.userSessions[strings.ToLower(channel)] = true
	}
	return c
}

// classOf goes by the exact name of a channel, then by any letter case.
func (cs *chats) classOf(channel string) uint8 {
	if class, ok := cs.classes[channel]; ok {
		return class
	}
	return cs.classes[strings.ToLower(channel)]
}

func (cs *chats) timeout(c *chat) time.Duration {
	if t := cs.timeouts[c.class]; !c.has(flagTakeover) || t > cs.operator {
		return t
	}
	return cs.operator
}

// due is when the clock closes a chat: a timeout after its last activity, by event time or by clock, whichever is later.
func (cs *chats) due(c *chat) int64 {
	from, timeout := max(c.last, c.touched), int64(cs.timeout(c))
	if from > math.MaxInt64-timeout {
		return math.MaxInt64
	}
	return from + timeout
}

// isDue reports whether the clock closes a chat. The end of all time stands for never.
func (cs *chats) isDue(c *chat, clock int64) bool {
	due := cs.due(c)
	return due <= clock && due != math.MaxInt64
}

// over reports whether an event that happened at a time is too late to belong to a chat, whatever the clock says.
func (cs *chats) over(c *chat, at int64) bool {
	return at > c.last && distance(at, c.last) >= uint64(cs.timeout(c))
}

func (cs *chats) open(key uint64, p metric.Pair, channel string, at, clock int64) uint32 {
	i := cs.Add(key)
	c := cs.Edit(i)
	if cs.opened++; cs.opened == 0 {
		cs.opened = 1 // 0 is no session
	}
	*c = chat{pair: p, start: at, last: at, touched: clock, session: cs.opened, class: cs.classOf(channel)}
	c.set(flagUserSession, cs.userSessions[strings.ToLower(channel)])
	cs.timers.add(cs, i, cs.due(c))
	return i
}

// isKnown reports whether a user has started the chat, and who that is.
func (c *chat) isKnown() bool { return c.has(flagStarted) && c.user != (table.Key{}) }

// starts notes the first thing that a user does in an open chat. It returns who wrote first, and whether the user replied to a
// proactive message.
func (cs *chats) starts(c *chat, kind event.Kind) (Initiator, ProactiveResult) {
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

// close ends a chat before it is due.
func (cs *chats) close(i uint32, why Reason, said Outcome) Chat {
	cs.timers.drop(cs, i)
	return cs.end(i, why, said)
}

// end forgets a chat that has left the heap.
func (cs *chats) end(i uint32, why Reason, said Outcome) Chat {
	c := cs.Edit(i)
	ended := Chat{
		Pair: c.pair, Session: c.session, Started: c.has(flagStarted), Reason: why, Outcome: c.outcome(said), Mix: c.mix(),
		Topic: cs.topics.text(c.topic), Duration: c.last - c.start, Messages: int64(c.messages), Unanswered: c.has(flagWaiting),
		person: c.user, last: c.last,
	}
	cs.topics.drop(c.topic)
	if ended.Started {
		cs.started[c.pair]--
	} else if c.has(flagProactive) {
		ended.ProactiveResult = Ignored
	}
	if ended.Unanswered {
		cs.served(i, c)
	}
	cs.Remove(i)
	return ended
}
