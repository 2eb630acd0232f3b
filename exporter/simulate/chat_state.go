package simulate

import (
	"math"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// chat is the state machine of one conversation. Each step produces an event. The struct is reused
// for a later chat.
type chat struct {
	botChannel *botChannel
	id         string
	user       string
	language   string
	device     *device
	traits     uint64 // hash of the user, whose bits select the device, the language and some habits
	clock      int64  // time of the chat's last event
	skew       int64  // error of the device's clock, in nanoseconds
	timestamps timestamps
	test       bool
	reordering

	next          step
	turns         int  // planned number of user messages
	turn          int  // user messages so far
	implicit      bool // the chat starts with a message instead of a chat.started event
	silent        bool // the chat will end without a chat.ended event
	usesUserAgent bool // the device is reported as a User-Agent string instead of device and browser fields
	lateDevice    bool // the device is not reported until the second user message

	topic         *topic
	running       *event.Agent // AI agent or workflow that is currently serving the chat; nil if there is none
	input         event.Input  // input method of the next user message
	replyFailed   bool         // the last reply was a fallback, or there was no reply
	toolBroken    bool         // a bad release makes the tool call for the next reply fail
	splitReply    bool         // the last reply is split into two messages
	fallbacks     int          // number of fallback replies, in which the bot did not understand
	human         bool         // a human agent has taken over
	agentMessages int          // messages that the human agent has yet to write
	ignored       bool         // no human agent accepted the handover request

	handoverTurn int // number of the user message after which the user requests a handover; 0 means never
	requested    bool
	echo         bool // the click on the handover button was also sent as a message
	cause        event.Cause
	via          event.Via
	takeoverTurn int // number of the user message after which a human agent joins without a request; 0 means never

	ratesReplies bool        // the user tends to rate replies
	surveyScore  event.Score // latest survey response; 0 if there is none
	willRate     bool        // the user is about to rate the last reply
	chosen       *element
	replies      [4]ratableReply // ring buffer of the latest replies that can be rated
	newest       int             // index of the newest entry in replies
	lag          int64           // delivery delay, in nanoseconds, of a final event that was created offline
}

// ratableReply is a bot message that the user can rate.
type ratableReply struct {
	id       string
	agent    *event.Agent
	fallback bool
	rating   event.Rating
}

// step is the next thing to happen in a chat.
type step uint8

const (
	stepOpen step = iota
	stepGreet
	stepOutreach // the bot writes first
	stepUserMessage
	stepTriggerAgent
	stepReply
	stepRate
	stepChangeRating // the user changes a rating
	stepClick
	stepEchoClick // the click on the handover button is also sent as a message
	stepRequestHandover
	stepAcceptHandover
	stepOperatorMessage
	stepConvert
	stepOfferSurvey
	stepSubmitSurvey
	stepResubmitSurvey
	stepEnd
	stepFarewell   // the bot says goodbye after it has ended the chat
	stepLateRating // the user changes a rating after the chat has ended
	stepLateSurvey // the user changes a survey response after the chat has ended
	stepLateEvent
	stepStandaloneEvent // a custom event outside of any chat
)

const chatOver = -1 // returned instead of the delay until the next step when a chat has no more steps

// startChat starts a chat on a bot's channel and returns its index in s.chats. Occasionally, the
// new entry is not a real chat and only emits one custom event without a chat ID.
func (s *Simulator) startChat(l *botChannel) int32 {
	index := s.allocChat()
	c := &s.chats[index]
	*c = chat{botChannel: l, input: event.InputText, test: s.chance(testShare)}
	if s.chance(standaloneShare) {
		c.next = stepStandaloneEvent
		return index
	}
	user := l.users.pick(s.rng)
	c.id = s.chatIDs.new()
	c.user = l.users.ids.idFor(user)
	c.traits = l.users.traits(user)
	c.language = language(c.traits)
	c.timestamps = s.habits.pickTimestamps()
	c.device = l.users.device(c.traits, devices[l.channel], deviceWeights[l.channel], s.rng)
	c.usesUserAgent = c.traits>>55&1 != 0
	c.lateDevice = l.channel != voice && s.chance(lateDeviceShare)
	if !s.cfg.Punctual && s.chance(skewShare) {
		c.skew = int64(7+s.IntN(20)) * 60 * second
	}
	s.plan(c)
	if s.chance(channels[l.channel].nudges) {
		c.next = stepOutreach
		c.implicit = true
		return index
	}
	s.assignQuickReturn(c)
	switch {
	case l.channel == whatsapp && s.chance(0.4):
		c.next = stepUserMessage
		c.implicit = true
	case l.channel == web && s.chance(tabShare):
		s.secondTab(index)
	}
	return index
}

// allocChat returns the index of an unused chat. It may reallocate s.chats, which invalidates
// pointers to chats.
func (s *Simulator) allocChat() (index int32) {
	if n := len(s.free); n > 0 {
		index = s.free[n-1]
		s.free = s.free[:n-1]
		return index
	}
	s.chats = append(s.chats, chat{})
	return int32(len(s.chats) - 1)
}

// secondTab starts a second, concurrent chat for the same user.
func (s *Simulator) secondTab(first int32) {
	index := s.allocChat()
	c, f := &s.chats[index], &s.chats[first]
	*c = chat{
		botChannel: f.botChannel, input: event.InputText, test: f.test, id: s.chatIDs.new(), user: f.user, traits: f.traits,
		device: f.device, usesUserAgent: f.usesUserAgent, skew: f.skew, language: f.language, timestamps: f.timestamps,
	}
	s.plan(c)
	s.queue.push(task{s.now + s.wait(15, 0.8), index})
}

// plan draws the chat's length and whether it involves ratings or a handover.
func (s *Simulator) plan(c *chat) {
	b := s.behavior(c.botChannel, s.currentTime())
	if share, ok := s.cfg.SegmentHandoverShares[c.botChannel.role.segment(c.user)]; ok {
		b.HandoverShare = share
	}
	ch := &channels[c.botChannel.channel]
	c.silent = s.chance(b.SilentShare)
	c.ratesReplies = s.chance(0.22)
	more := ch.turns
	if c.ratesReplies {
		more = 1 - 0.6*(1-more) // users who rate a lot stay longer
	}
	c.turns = 1 + min(int(math.Log(1-s.Float64())/math.Log(more)), 30)
	if s.chance(b.HandoverShare) {
		c.handoverTurn = 1 + s.IntN(c.turns)
		c.cause = event.Cause(1 + s.pickOfThree(0.42, 0.33))
		c.via = event.ViaTakeover
		if s.chance(0.22) {
			c.via = event.ViaTicket
		}
	} else if s.chance(takeoverShare) {
		c.takeoverTurn = 1 + s.IntN(c.turns)
	}
	if c.botChannel.channel == whatsapp {
		c.silent = s.chance(0.5 + b.SilentShare/2)
	}
}

// hasRating reports whether any of the recent replies has been rated.
func (c *chat) hasRating() bool {
	for i := range c.replies {
		if c.replies[i].rating != event.Unrated {
			return true
		}
	}
	return false
}

// handoverDue reports whether the user should request a handover now.
func (c *chat) handoverDue() bool {
	return c.handoverTurn > 0 && c.turn >= c.handoverTurn && !c.requested
}

// pickOfThree returns 0 with probability p0, 1 with probability p1, and 2 otherwise.
func (d rng) pickOfThree(p0, p1 float64) int {
	switch x := d.Float64(); {
	case x < p0:
		return 0
	case x < p0+p1:
		return 1
	}
	return 2
}
