package reference

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// ChatKey identifies a chat by the bot name, channel name and chat ID in its events.
type ChatKey struct{ Bot, Channel, Chat string }

func (k ChatKey) compare(other ChatKey) int {
	return cmp.Or(cmp.Compare(k.Bot, other.Bot), cmp.Compare(k.Channel, other.Channel), cmp.Compare(k.Chat, other.Chat))
}

// identity holds the user, device and browser of an event or chat. Unreported values are empty.
type identity struct{ user, device, browser string }

// chat is an open chat. Times are event times unless noted otherwise.
type chat struct {
	key     ChatKey
	pair    pair
	session int // serial number of the chat, which tells apart chats that reuse a chat ID

	first, last time.Time // start and latest activity
	lastClock   time.Time // stream time when the last activity was applied
	known       identity  // values reported by the chat's events so far
	visitor     string    // see keepVisitor
	contact     *contact  // nil until the chat belongs to a person

	started      bool
	openedInCase bool
	proactive    bool // the bot sent a proactive message before the chat started
	userWrote    bool
	userClicked  bool
	userMessages int  // excludes typed ratings, and the messages that a human agent answered before the chat started
	leftRun      bool // see finishRun
	runSucceeded bool // since the user's last action

	unanswered     []time.Time         // times of the unanswered user messages
	lastAction     time.Time           // the user's last action other than a request
	lastQuestion   time.Time           // the latest message that counted as a question
	isOldThanks    bool                // the first unanswered message started no chat, and another came over a minute later
	isTypedRating  bool                // the only unanswered message is a CSAT rating
	lastMessage    map[string]*message // latest message by sender
	lastAnswer     *answer             // the bot's last message that is not proactive
	reply          reply               // the bot's latest reply
	clickedForHelp bool                // the user's last action was a click on the button for a human agent
	topic          string              // most recently reported topic, or empty
	segment        string              // first reported segment, or empty

	asked                bool // whether a handover to a human agent was requested, as a live takeover or as a ticket
	handedOver           bool // the chat has been counted as a chat with a handover
	clickedSinceOperator bool // no human agent has acted in the started chat since the user's last click
	topicCounted         bool // the handover has been counted under a topic
	askedForTakeover     bool
	askedUnknown         bool // a user who is not yet identified asked for a human agent
	operatorReplied      bool // a human agent replied to the first takeover request
	firstTakeover        time.Time
	waits                bool // a takeover request has not been accepted yet
	waitingSince         time.Time
	operatorInChat       bool // a human agent accepted a request, and the bot has not answered the user since
	operatorEvents       []operatorEvent
	steppedIn            []operatorEvent // the events that accepted nothing, since the bot last resumed the chat

	positive, negative int // number of messages with a positive or negative rating in this chat
}

// find returns the open chat with the given key, or nil.
func (f *model) find(key ChatKey) *chat {
	for _, c := range f.chats {
		if c.key == key {
			return c
		}
	}
	return nil
}

// open opens a chat. If the limit on open chats is reached, it first evicts the chat with the
// earliest deadline, breaking ties by key.
//
// Decision: The new chat is never evicted, even if it has the shortest timeout.
func (f *model) open(ev timedEvent, key ChatKey, p pair) *chat {
	for len(f.chats) >= f.opt.MaxChats {
		f.closeChat(slices.MinFunc(f.chats, f.byDue), "evicted", nil)
	}
	f.sessions++
	c := &chat{key: key, pair: p, session: f.sessions, lastMessage: map[string]*message{}, first: ev.at, last: ev.at, lastClock: f.clock}
	c.openedInCase = f.caseOf(key) != nil
	f.chats = append(f.chats, c)
	return c
}

// recordActivity extends the chat's first and last activity to include the event.
//
// Decision: lastClock is updated by every activity that arrives, even if its event time is earlier
// than the last activity.
func (f *model) recordActivity(c *chat, ev timedEvent) {
	if ev.at.Before(c.first) {
		c.first = ev.at
	}
	if ev.at.After(c.last) {
		c.last = ev.at
	}
	c.lastClock = f.clock
}

// timeout returns the idle timeout of the chat's channel. It is shorter on a messenger while the user
// waits, and at least OperatorTimeout in a handover.
func (f *model) timeout(c *chat) time.Duration {
	timeout := cmp.Or(timeoutOf(c.key.Channel), f.opt.IdleTimeout)
	if f.opt.isMessenger(c.key.Channel) && (c.waits || c.needsAnswer()) {
		timeout = min(timeout, day)
	}
	if c.askedForTakeover {
		timeout = max(timeout, f.opt.OperatorTimeout)
	}
	return timeout
}

// due returns the stream time at which a chat times out. The timeout is counted from the event time
// or the stream time of the last activity, whichever is later.
func (f *model) due(c *chat) time.Time {
	from := c.last
	if c.lastClock.After(from) {
		from = c.lastClock
	}
	return from.Add(f.timeout(c))
}

// byDue orders chats by the time at which they time out, and breaks ties by bot, channel and chat
// ID.
func (f *model) byDue(a, b *chat) int {
	return cmp.Or(f.due(a).Compare(f.due(b)), a.key.compare(b.key))
}

// closeIdleChats closes all chats that have timed out, ordered by deadline, last activity and key.
// The order matters because the first topics to be counted get their own label values.
func (f *model) closeIdleChats() {
	for _, c := range slices.SortedFunc(slices.Values(f.chats), func(a, b *chat) int {
		return cmp.Or(f.due(a).Compare(f.due(b)), a.last.Compare(b.last), f.byDue(a, b))
	}) {
		if !f.due(c).After(f.clock) {
			f.closeChat(c, "idle", nil)
		}
	}
}

// isTooLateFor reports whether the event happened at least one timeout after the chat's last
// activity. In that case, the chat is closed as idle before the event is applied.
func (f *model) isTooLateFor(c *chat, ev timedEvent) bool {
	return ev.at.Sub(c.last) >= f.timeout(c)
}

// comesBack reports whether a user returns to a messenger after a pause that ends the chat.
func (f *model) comesBack(c *chat, ev timedEvent) bool {
	const pause = 4 * time.Hour
	channel := c.key.Channel
	if !f.opt.isMessenger(channel) || strings.EqualFold(channel, "email") || cmp.Or(timeoutOf(channel), f.opt.IdleTimeout) > day {
		return false
	}
	if ev.kind != "message.user" && (ev.kind != "element.clicked" || !ev.Operator) {
		return false
	}
	botWroteRecently := c.lastAnswer != nil && ev.at.Sub(c.lastAnswer.at) < pause
	if botWroteRecently || ev.at.Sub(c.last) < pause || ev.at.Sub(c.lastOperatorTime()) < pause {
		return false
	}
	if !c.started {
		return !c.proactive
	}
	return !c.needsAnswer() && !c.waits && (!c.asked || len(c.operatorEvents) > 0)
}

// start counts a chat as started. It forgets the CSAT rating of any earlier chat with the same ID, so
// that the new chat can be rated afresh.
func (f *model) start(c *chat, ev timedEvent) {
	c.started = true
	f.leaveCase(c, ev)
	f.csat = slices.DeleteFunc(f.csat, func(v *csatRating) bool { return v.key == c.key })
	f.forgetSegments(func(s closedSegment) bool { return s.key == c.key })
	initiator := "user"
	// The bot is the initiator if the user is replying to a proactive message. A chat.started event
	// is not a reply.
	if c.proactive && ev.kind != "chat.started" {
		initiator = "bot"
		f.series.add("bot_outreach_total", f.currentPair(c).labels(labels{"result": "replied"}), 1)
	}
	f.series.add("bot_chats_started_total", f.currentPair(c).labels(labels{"initiator": initiator}), 1)
}

// closeChat removes a chat and counts its results. end is the chat.ended event, or nil. A chat that never
// started has no results, except for those of a proactive message or a late acceptance.
func (f *model) closeChat(c *chat, reason string, end *timedEvent) {
	f.chats = slices.DeleteFunc(f.chats, func(one *chat) bool { return one == c })
	f.settleLateAcceptance(c, end)
	f.updateCase(c, end)
	if !c.started {
		result := "ignored"
		if c.isInCase() && (c.userWrote || c.userClicked) {
			result = "replied"
		}
		if c.proactive {
			f.series.add("bot_outreach_total", c.pair.labels(labels{"result": result}), 1)
		}
		return
	}
	l := c.pair.labels(nil)
	f.series.add("bot_chats_ended_total", c.pair.labels(labels{"reason": reason}), 1)
	f.series.add("bot_chats_outcome_total", c.pair.labels(labels{"outcome": c.outcome(end)}), 1)
	f.countTopic(c, c.outcome(end))
	f.countSegmentChat(c, c.outcome(end))
	if c.outcome(end) == "escalated" {
		f.touchSurvey(c.key).escalated = true
	}
	f.series.add("bot_chats_feedback_total", c.pair.labels(labels{"mix": c.mix()}), 1)
	f.series.observe("bot_chat_duration_seconds", l, secondsBetween(c.first, c.last))
	f.series.observe("bot_chat_user_messages", l, float64(c.userMessages))
	if c.isEscalated() && !c.asked {
		f.series.add("bot_handover_unrequested_total", l, 1)
	}
	if c.waits {
		f.series.add("bot_handover_unanswered_total", l, 1)
	}
	f.closeContact(c, c.outcome(end))
}

// countTopic counts a closed chat in bot_topic_chats_total, if the chat has a topic. A new topic
// counts against the cardinality limit only now, and not when an event first reports it.
func (f *model) countTopic(c *chat, outcome string) {
	if c.topic == "" {
		return
	}
	topic := f.limitPerPair("bot_topic_chats_total", c.pair, "topic", c.topic, f.opt.MaxTopics)
	f.series.add("bot_topic_chats_total", c.pair.labels(labels{"topic": topic, "outcome": outcome}), 1)
}

func (c *chat) isEscalated() bool { return c.asked || len(c.operatorEvents) > 0 }

func (c *chat) outcome(end *timedEvent) string {
	switch {
	case c.isEscalated():
		return "escalated"
	case c.userMessages == 0:
		return "unengaged"
	case end != nil && end.Resolved:
		return "resolved"
	case end != nil && end.Transferred:
		return "transferred"
	case c.needsAnswer() || c.reply.isFallback() || c.leftRun:
		return "abandoned"
	}
	return "contained"
}

// finishRun records whether the user has left the last run of an AI agent or workflow.
func (c *chat) finishRun(ev timedEvent) {
	result := ev.Result.String()
	c.runSucceeded = c.runSucceeded || result == "success"
	c.leftRun = result == "dropped" && !c.runSucceeded && !c.reply.ended
}

// mix returns the "mix" label of bot_chats_feedback_total, such as "only_positive". It summarizes
// the ratings given while the chat was open, and ignores neutral ratings.
func (c *chat) mix() string {
	switch {
	case c.positive == 0 && c.negative == 0:
		return "none"
	case c.negative == 0:
		return "only_positive"
	case c.positive == 0:
		return "only_negative"
	case c.positive > c.negative:
		return "more_positive"
	case c.positive < c.negative:
		return "more_negative"
	}
	return "balanced"
}

// secondsBetween returns the seconds between two event times, or 0 if the difference is negative.
func secondsBetween(from, to time.Time) float64 { return max(0, to.Sub(from).Seconds()) }
