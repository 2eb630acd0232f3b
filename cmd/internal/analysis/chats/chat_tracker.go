// Package chats follows individual chats for the analysis commands that list or compare them. It
// relies on package session to decide when a chat starts or ends (see session.Fact), so its totals
// must equal the KPIs.
//
// The package handles chat IDs, which must never appear in logs or metrics.
package chats

import (
	"hash/maphash"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Chat is the state of one chat. Each event without a chat ID gets a separate Chat.
type Chat struct {
	ID       string
	User     uint64   // hash of the user ID; 0 while unknown
	Last     int64    // time of the last activity in Unix nanoseconds
	ValueIDs []uint32 // the chat's bot and channel, followed by its topics, models and so on, as distinct indexes into Reader.Values
	// BeforeHandover is the length that ValueIDs had when a human agent was first requested or
	// first wrote. It is 0 if neither has happened.
	BeforeHandover    int
	HandoverRequested bool
	Answered          bool  // at least one user message got an answer
	Turn              *Turn // the latest turn
	Ended             bool
	Membership        *Membership

	session uint32
	key     uint64 // hash of bot, channel and chat ID; 0 if there is no chat ID
}

// IsOpen reports whether the chat has started and has not ended. An LLM call or a rating alone does not open a chat.
func (c *Chat) IsOpen() bool { return c.session != 0 && !c.Ended }

// Session returns the serial number of the chat, or 0 if its events have not opened a chat.
func (c *Chat) Session() uint32 { return c.session }

// Turn consists of a user's message, the reply, and all further events until the user writes again.
type Turn struct {
	Topic, Agent uint32   // indexes into Reader.Values; carried over from the previous turn until changed; 0 if none
	ValueIDs     []uint32 // input types, models, tools and so on used in this turn, as indexes into Reader.Values

	answered bool
}

// Release is a release of a bot, as reported by the custom event "release".
type Release struct {
	Bot string
	At  time.Time
}

// Reader groups events into chats and passes them to callbacks. It is not safe for concurrent use.
type Reader struct {
	Bot, Channel string // filters; empty matches all
	ForgetEnded  bool   // to save memory, keep only the session number of a chat once it has ended
	// Segment is a further filter. The callbacks also get the chats of other segments, because a chat's segment may appear only in
	// its last event. They must use Selects to apply the filter.
	Segment string
	// Configured must be set to the exporter's settings if the Reader was created with other idle timeouts. A chat then keeps its
	// segment for as long as it does in the metrics.
	Configured *session.Config

	OnFact func(*Chat, *session.Fact) // called for each event
	OnEnd  func(*Chat, *session.Chat) // called when a chat ends; feedback and CSAT ratings can still follow
	// OnRepeatContact, if set, is called with the session number of each chat that had a repeat
	// contact. It is not filtered by Bot and Channel.
	OnRepeatContact func(session uint32)

	Values   []DimensionValue // all dimension values seen so far; the index is the value's ID, and ID 0 means no value
	Releases []Release        // not filtered by Channel
	Matched  int              // number of events in the chats that match all filters

	seed          maphash.Seed
	repeats       session.RepeatContacts
	open          map[uint32]*Chat  // keyed by session number
	latest        map[uint64]*Chat  // keyed by Chat.key; includes ended chats, because CSAT ratings arrive late
	endedSessions map[uint64]uint32 // session numbers of the chats dropped by ForgetEnded, keyed by Chat.key
	ids           map[DimensionValue]uint32

	// paused holds the chats that have timed out here but may still be open in the metrics, keyed by Chat.key.
	paused           map[uint64]*Membership
	pausedAfterSweep int
}

// New returns a Reader and the collectors.Set that feeds it. The caller applies all events to the
// set.
func New(cfg collectors.Config) (*Reader, *collectors.Set) {
	r := &Reader{
		Values: make([]DimensionValue, 1), seed: maphash.MakeSeed(), open: map[uint32]*Chat{}, latest: map[uint64]*Chat{},
		endedSessions: map[uint64]uint32{}, ids: map[DimensionValue]uint32{}, paused: map[uint64]*Membership{},
	}
	set := collectors.New(cfg)
	set.OnFact(r.observe)
	return r, set
}

// Seen reports whether any event matched the Bot and Channel filters.
func (r *Reader) Seen() bool { return len(r.Values) > 1 }

// Forget drops a chat that is not open. A later event with the same chat ID gets a new Chat.
func (r *Reader) Forget(c *Chat) {
	if r.latest[c.key] == c {
		delete(r.latest, c.key)
	}
}

func (r *Reader) observe(f *session.Fact) {
	if f.Kind == event.Custom && f.Key == "release" && (r.Bot == "" || r.Bot == f.Bot) {
		r.Releases = append(r.Releases, Release{strings.Clone(f.Bot), time.Unix(0, f.At)})
	}
	r.endChats(f, false)
	if f.Kind != event.None && (r.Bot == "" || r.Bot == f.Bot) && (r.Channel == "" || r.Channel == f.Channel) {
		c := r.chatFor(f)
		r.addValues(c, f)
		r.trackSegment(c, f)
		r.OnFact(c, f)
	}
	r.endChats(f, true)
	if r.OnRepeatContact != nil {
		r.repeats.Observe(f, r.OnRepeatContact)
	}
}

// endChats calls OnEnd for some of the chats that were closed with this event (f.Closed). If
// explicit is true, it handles the chats that the event itself ended. Otherwise it handles the
// chats that timed out or were evicted before the event.
func (r *Reader) endChats(f *session.Fact, explicit bool) {
	for i := range f.Closed {
		end := &f.Closed[i]
		c := r.open[end.Session]
		if c == nil || explicit != (end.Reason == session.ReasonExplicit) {
			continue
		}
		delete(r.open, c.session)
		r.OnEnd(c, end)
		c.Ended = true
		if r.Configured != nil && end.Reason == session.ReasonIdle {
			r.pause(c, f.Clock)
		}
		if r.ForgetEnded && r.latest[c.key] == c {
			delete(r.latest, c.key)
			r.endedSessions[c.key] = c.session
		}
	}
}

// chatFor returns the chat that an event belongs to, creating it if necessary.
func (r *Reader) chatFor(f *session.Fact) *Chat {
	var key uint64
	if f.Chat != "" {
		key = maphash.Comparable(r.seed, [3]string{f.Bot, f.Channel, f.Chat})
		if c := r.latest[key]; c != nil && (f.Session == 0 || f.Session == c.session || c.session == 0) {
			if f.Session != 0 {
				c.Last = f.Clock
				if c.session == 0 { // an LLM or tool call arrived before the chat opened
					c.session, r.open[f.Session] = f.Session, c
					c.leavePausedChat()
				}
			}
			return c
		}
		if n := r.endedSessions[key]; n != 0 && (f.Session == 0 || f.Session == n) {
			return &Chat{Turn: &Turn{}, Ended: true, session: n, key: key}
		}
	}
	c := &Chat{ID: strings.Clone(f.Chat), session: f.Session, key: key, Last: f.Clock, Turn: &Turn{}}
	c.ValueIDs = append(make([]uint32, 0, 12), r.Intern(DimensionValue{Bot, f.Bot, ""}), r.Intern(DimensionValue{Channel, f.Channel, ""}))
	if f.Chat != "" {
		r.latest[key] = c
	}
	if f.Session != 0 {
		r.open[f.Session] = c
	}
	return c
}

// addValues records the user and the dimension values of an event in its chat and turn.
func (r *Reader) addValues(c *Chat, f *session.Fact) {
	if f.User != "" {
		c.User = maphash.String(r.seed, f.User)
	}
	if f.Kind == event.MessageUser && c.Turn.answered {
		c.Turn = &Turn{Topic: c.Turn.Topic, Agent: c.Turn.Agent}
	}
	c.Turn.answered = c.Turn.answered || f.Kind == event.MessageBot || f.Kind == event.MessageOperator
	if c.BeforeHandover == 0 && (f.FirstRequest || f.Kind == event.MessageOperator) {
		c.BeforeHandover = len(c.ValueIDs)
	}
	c.HandoverRequested = c.HandoverRequested || f.FirstRequest
	c.Answered = c.Answered || f.IsFirstAnswer
	add := func(a Dimension, name, err string) uint32 {
		if name == "" {
			return 0
		}
		n := r.Intern(DimensionValue{a, name, err})
		if n != 0 && !slices.Contains(c.ValueIDs, n) {
			c.ValueIDs = append(c.ValueIDs, n)
		}
		return n
	}
	add(Language, f.Language, "")
	add(Version, f.Version, "")
	for _, t := range [...]DimensionValue{{Device, f.Device, ""}, {Browser, f.Browser, ""}} {
		if t.Name != "unknown" { // "unknown" only means that the user did not use a browser
			add(t.Dimension, t.Name, "")
		}
	}
	if n := add(Topic, f.Topic, ""); n != 0 {
		c.Turn.Topic = n
	}
	if n := add(Agent, f.Agent.Label(), ""); n != 0 {
		c.Turn.Agent = n
	}
	for _, t := range UsedValues(f) {
		if n := add(t.Dimension, t.Name, t.Error); n != 0 && !slices.Contains(c.Turn.ValueIDs, n) {
			c.Turn.ValueIDs = append(c.Turn.ValueIDs, n)
		}
	}
}

// Intern returns the ID of a dimension value, assigning a new ID if necessary. It returns 0 if the
// value has no name.
func (r *Reader) Intern(t DimensionValue) uint32 {
	if t.Name == "" {
		return 0
	}
	n, known := r.ids[t]
	if !known {
		n = uint32(len(r.Values))
		t.Name, t.Error = strings.Clone(t.Name), strings.Clone(t.Error)
		r.Values = append(r.Values, t)
		r.ids[t] = n
	}
	return n
}
