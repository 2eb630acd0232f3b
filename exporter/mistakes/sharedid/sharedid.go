// Package sharedid detects IDs that look valid in a single event, but that unrelated users, chats or
// messages share. The exporter merges whatever has the same ID, so such IDs distort the KPIs.
//
// The detector examines a fixed-size sample of the recent chats of each bot and channel. It keeps
// only hashes of IDs, and has no effect on counting.
package sharedid

import (
	"hash/maphash"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/event/lint"
	"github.com/bot-exporter/bot-exporter/collectors/event/placeholder"
)

const (
	maxSamples = 200 // maximum number of combinations of bot and channel that are examined
	sampleSize = 64  // number of chats in a sample
	// minHold is how long a chat stays in the sample at least. Without it, a busy bot's chats would be
	// replaced before their second turn.
	minHold = 2 * time.Minute
	// resetInterval is how often all samples are discarded if there is no room for another bot or channel.
	resetInterval = time.Hour
)

// The thresholds are well above what a developer produces by trying a bot with one user ID.
const (
	activeWindow        = 10 * time.Minute // a chat is active if the user wrote within this time
	minInterleavedChats = 8                // active chats between which one user ID switches back and forth
	minActiveChats      = 20               // active chats of one user ID, even if they follow each other
	minDominantChats    = 25               // chats of one user ID, if they are half of the sample within a day, or minDominantPercent
	minDominantPercent  = 90               // share of the sample that one user ID has, in any period
	minChatUsers        = 10               // users in one chat, if that chat has most of the user messages
	minMessageChats     = 5                // chats that have the same suspicious message ID
)

// Problems is a set of the problems that a Detector finds.
type Problems uint8

// The problems that a Detector finds.
const (
	SharedUser    Problems = 1 << iota // one user ID has more chats than a person can have
	SharedChat                         // many users have the same chat ID
	SharedMessage                      // unrelated messages have the same message ID
)

// All lists the individual problems.
var All = [...]Problems{SharedUser, SharedChat, SharedMessage}

// Finding describes a single problem. It contains no IDs.
func (p Problems) Finding() lint.Finding {
	switch p {
	case SharedUser:
		return lint.Finding{Field: "data.user", Text: "has the same value in more chats than one person is likely to have, so it is " +
			"probably a placeholder, and everyone with this ID is counted as one user; " + lint.AnonymousUserAdvice}
	case SharedChat:
		return lint.Finding{Field: "data.chat", Text: "has the same value for many users, so their conversations are counted as one " +
			"chat; give each conversation its own ID"}
	}
	return lint.Finding{Field: "data.message", Text: "has the same value in many chats, and consecutive messages with the same value " +
		"are counted as one message; " + lint.MessageIsAnID + " or type, so give each message its own ID"}
}

// ExplainedBy reports whether one of an event's bad IDs is the cause of a single problem. The
// finding about that ID is more specific, so the problem need not be reported as well.
func (p Problems) ExplainedBy(badIDs []lint.BadID) bool {
	return slices.ContainsFunc(badIDs, func(bad lint.BadID) bool { return bad.Field == p.Finding().Field })
}

// Detector finds shared IDs in a sequence of events. The zero value is ready to use. It is not safe
// for concurrent use.
type Detector struct {
	seed    maphash.Seed
	samples map[botChannel]*sample
	created int64 // when the samples map was created, in Unix nanoseconds
}

type botChannel struct{ bot, channel string }

// sample holds recent chats. The values that are searched have their own arrays, to keep searches fast.
type sample struct {
	ids, users   [sampleSize]uint64 // hashes of each chat's ID and of its latest user ID; 0 if unknown
	chats        [sampleSize]chat
	size, next   int // number of chats, and the index of the chat to replace next
	userMessages int
}

type chat struct {
	added, userWrote int64 // in Unix nanoseconds
	interleaved      bool  // the user came back to this chat after writing in another chat

	userMessages         int
	firstTurn, lastTurn  int // sample.userMessages when the chat was added, and at its last user message
	distinctUsers        [minChatUsers]uint32
	users                int // number of elements of distinctUsers that are in use
	lastSender           event.Sender
	lastMessage, suspect [event.SenderOperator]uint64 // hashes of each sender's last message ID and last suspicious message ID
}

// Observe examines an event, and returns the problems for which the event is evidence. The argument
// stored is the time at which the broker stored the event, in Unix nanoseconds. Observe allocates
// only for a new bot or channel, and does not retain the event.
func (d *Detector) Observe(e *event.Event, stored int64) (found Problems) {
	sender := e.Kind.Sender()
	if sender == 0 || e.Proactive { // a campaign legitimately sends the same message to many chats
		return 0
	}
	s := d.sampleFor(e, stored)
	if s == nil {
		return 0
	}
	if sender == event.SenderUser {
		s.userMessages++
	}
	at := stored
	if e.HasTime { // a backlog of events is stored in much less time than its chats took
		at = e.Time
	}
	i := s.find(maphash.String(d.seed, e.Chat), at)
	if i < 0 {
		return 0
	}
	isAnonymous := e.LacksUser() || placeholder.IsUser(e.User)
	if sender == event.SenderUser && !isAnonymous {
		user := e.UserKey[0] // An inherited user has no text.
		if user == 0 {
			user = maphash.String(d.seed, e.User)
		}
		found = s.observeUser(i, user, at) | s.observeChat(i, user)
	}
	if e.Message != "" {
		found |= s.observeMessage(i, sender, maphash.String(d.seed, e.Message), isWord(e.Message))
	} else {
		s.chats[i].lastMessage[sender-1] = 0
	}
	s.chats[i].lastSender = sender
	return found
}

// sampleFor returns the sample for the event's bot and channel, or nil if there is no room for it.
func (d *Detector) sampleFor(e *event.Event, stored int64) *sample {
	if s := d.samples[botChannel{e.Bot, e.Channel}]; s != nil {
		return s
	}
	if len(d.samples) == maxSamples && within(stored, d.created, resetInterval) {
		return nil
	}
	if d.samples == nil || len(d.samples) == maxSamples {
		*d = Detector{maphash.MakeSeed(), map[botChannel]*sample{}, stored}
	}
	s := &sample{}
	d.samples[botChannel{strings.Clone(e.Bot), strings.Clone(e.Channel)}] = s
	return s
}

// find returns the index of a chat, and adds the chat if necessary. It returns -1 if there is no room.
func (s *sample) find(id uint64, at int64) int {
	if i := slices.Index(s.ids[:s.size], id); i >= 0 {
		return i
	}
	i := s.next
	if s.size == sampleSize && within(at, s.chats[i].added, minHold) {
		return -1
	}
	s.ids[i] = id
	s.users[i] = 0
	s.chats[i] = chat{added: at, firstTurn: s.userMessages}
	s.size = max(s.size, i+1)
	s.next = (i + 1) % sampleSize
	return i
}

// observeUser records a user message in chat i, and checks whether its user has too many chats.
func (s *sample) observeUser(i int, user uint64, at int64) Problems {
	c := &s.chats[i]
	previousTurn := c.lastTurn
	resumed := s.users[i] == user && within(at, c.userWrote, activeWindow)
	s.users[i] = user
	c.userWrote = at
	c.lastTurn = s.userMessages
	c.interleaved = c.interleaved && resumed
	total := 0
	today := 0
	active := 0
	interleaved := 0
	for j, other := range s.users[:s.size] {
		if other != user {
			continue
		}
		total++
		if within(at, s.chats[j].userWrote, 24*time.Hour) {
			today++
		}
		o := &s.chats[j]
		if j != i && within(at, o.userWrote, activeWindow) {
			active++
			if resumed && o.lastTurn > previousTurn {
				c.interleaved = true
			}
			if o.interleaved {
				interleaved++
			}
		}
	}
	if c.interleaved {
		interleaved++
	}
	dominatesDay := today >= minDominantChats && 2*today > s.size
	dominatesSample := total >= minDominantChats && 100*total >= minDominantPercent*s.size
	if dominatesDay || dominatesSample || interleaved >= minInterleavedChats || active+1 >= minActiveChats {
		return SharedUser
	}
	return 0
}

// observeChat records a user message in chat i, and checks whether the chat has too many users. A
// group chat has many users too, but is usually one chat among others.
func (s *sample) observeChat(i int, user uint64) Problems {
	c := &s.chats[i]
	c.userMessages++
	if c.users < minChatUsers && !slices.Contains(c.distinctUsers[:c.users], uint32(user)) {
		c.distinctUsers[c.users] = uint32(user)
		c.users++
	}
	if c.users == minChatUsers && 2*c.userMessages > s.userMessages-c.firstTurn {
		return SharedChat
	}
	return 0
}

// observeMessage records a message ID in chat i, and checks whether it is a constant. A message ID
// needs to be unique only within its chat, so it is normal that sequence numbers repeat across chats.
// An ID is suspicious only if it is a word, or if the sender uses it again in the next turn. The
// latter also happens if a user interrupts a streamed response, so it must affect a third of the chats.
func (s *sample) observeMessage(i int, sender event.Sender, message uint64, word bool) Problems {
	c := &s.chats[i]
	reused := c.lastMessage[sender-1] == message && c.lastSender != sender
	c.lastMessage[sender-1] = message
	if !word && !reused {
		return 0
	}
	c.suspect[sender-1] = message
	chats := 0
	for j := range s.size {
		if s.chats[j].suspect[sender-1] == message {
			chats++
		}
	}
	convincing := word || 3*chats > s.size
	if chats >= minMessageChats && convincing {
		return SharedMessage
	}
	return 0
}

// isWord reports whether a message ID has several characters but no digit.
func isWord(id string) bool {
	for i := range len(id) {
		if id[i] >= '0' && id[i] <= '9' {
			return false
		}
	}
	return len(id) > 1
}

// within reports whether two times in Unix nanoseconds are less than d apart.
func within(a, b int64, d time.Duration) bool { return uint64(max(a, b)-min(a, b)) < uint64(d) }
