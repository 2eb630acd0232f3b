// Package chats tells what happened in single chats, for commands that show or compare them. What a chat is, when it ends and how, and what
// an event means, is for package session to say, as it is for the KPIs.
//
// It knows ids of chats, which logs and metrics must never show.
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

// Chat is one chat. Events without any are chats of their own.
type Chat struct {
	ID     string
	Person uint64   // 0 while unknown
	Last   int64    // when something happened in it, Unix nanoseconds
	Things []uint32 // that took part, by their numbers, each once
	Alone  int      // how many of them there were before a human was asked for, or came; 0 while none was
	Asked  bool     // for a human
	Turn   *Turn    // the last one
	Over   bool     // it has ended

	session uint32
	name    uint64 // of bot, channel and id; 0 without an id
}

// Turn is what a user wrote, the answer, and all that followed until the user wrote again.
type Turn struct {
	Topic, Agent uint32 // last named, maybe in an earlier turn; 0 for none
	Things       []uint32

	answered bool
}

// Release is when a bot was released, as the custom event "release" says.
type Release struct {
	Bot string
	At  time.Time
}

// Reader follows the chats of events. It is not safe for concurrent use.
type Reader struct {
	Bot, Channel string // only these, unless empty
	Brief        bool   // what comes after the end of a chat gets one that knows no more than its number: a million chats need little memory

	Fact func(*Chat, *session.Fact) // is called for each event
	End  func(*Chat, *session.Chat) // is called when a chat ends; ratings and votes can come later

	Things   []Thing   // by number; 0 is none
	Releases []Release // on any channel

	seed   maphash.Seed
	open   map[uint32]*Chat // by session
	latest map[uint64]*Chat // by name: votes come after the end
	past   map[uint64]uint32
	number map[Thing]uint32
}

// New returns a Reader, and the Set in which all events are to be counted.
func New(cfg collectors.Config) (*Reader, *collectors.Set) {
	r := &Reader{
		Things: make([]Thing, 1), seed: maphash.MakeSeed(), open: map[uint32]*Chat{}, latest: map[uint64]*Chat{},
		past: map[uint64]uint32{}, number: map[Thing]uint32{},
	}
	set := collectors.New(cfg)
	set.OnFact(r.note)
	return r, set
}

// Seen reports whether there were any events of the bot and channel.
func (r *Reader) Seen() bool { return len(r.Things) > 1 }

func (r *Reader) note(f *session.Fact) {
	if f.Kind == event.Custom && f.Key == "release" && (r.Bot == "" || r.Bot == f.Bot) {
		r.Releases = append(r.Releases, Release{strings.Clone(f.Bot), time.Unix(0, f.At)})
	}
	r.ended(f, false)
	if f.Kind != event.None && (r.Bot == "" || r.Bot == f.Bot) && (r.Channel == "" || r.Channel == f.Channel) {
		c := r.chat(f)
		r.takePart(c, f)
		r.Fact(c, f)
	}
	r.ended(f, true)
}

// ended tells of chats that an event ended, or else of those that were over before it.
func (r *Reader) ended(f *session.Fact, explicit bool) {
	for i := range f.Closed {
		end := &f.Closed[i]
		c := r.open[end.Session]
		if c == nil || explicit != (end.Reason == session.ReasonExplicit) {
			continue
		}
		delete(r.open, c.session)
		r.End(c, end)
		c.Over = true
		if r.Brief && r.latest[c.name] == c {
			delete(r.latest, c.name)
			r.past[c.name] = c.session
		}
	}
}

// chat returns the one that an event belongs to.
func (r *Reader) chat(f *session.Fact) *Chat {
	var name uint64
	if f.Chat != "" {
		name = maphash.Comparable(r.seed, [3]string{f.Bot, f.Channel, f.Chat})
		if c := r.latest[name]; c != nil && (f.Session == 0 || f.Session == c.session || c.session == 0) {
			if f.Session != 0 {
				c.Last = f.Clock
				if c.session == 0 { // a call came before the chat opened
					c.session, r.open[f.Session] = f.Session, c
				}
			}
			return c
		}
		if n := r.past[name]; n != 0 && (f.Session == 0 || f.Session == n) {
			return &Chat{Turn: &Turn{}, Over: true, session: n}
		}
	}
	c := &Chat{ID: strings.Clone(f.Chat), session: f.Session, name: name, Last: f.Clock, Turn: &Turn{}}
	c.Things = append(make([]uint32, 0, 12), r.Number(Thing{Bot, f.Bot, ""}), r.Number(Thing{Channel, f.Channel, ""}))
	if f.Chat != "" {
		r.latest[name] = c
	}
	if f.Session != 0 {
		r.open[f.Session] = c
	}
	return c
}

// takePart notes the things of an event.
func (r *Reader) takePart(c *Chat, f *session.Fact) {
	if f.User != "" {
		c.Person = maphash.String(r.seed, f.User)
	}
	if f.Kind == event.MessageUser && c.Turn.answered {
		c.Turn = &Turn{Topic: c.Turn.Topic, Agent: c.Turn.Agent}
	}
	c.Turn.answered = c.Turn.answered || f.Kind == event.MessageBot || f.Kind == event.MessageOperator
	if c.Alone == 0 && (f.FirstRequest || f.Kind == event.MessageOperator) {
		c.Alone = len(c.Things)
	}
	c.Asked = c.Asked || f.FirstRequest
	add := func(a Aspect, name, err string) uint32 {
		if name == "" {
			return 0
		}
		n := r.Number(Thing{a, name, err})
		if n != 0 && !slices.Contains(c.Things, n) {
			c.Things = append(c.Things, n)
		}
		return n
	}
	add(Language, f.Language, "")
	for _, t := range [...]Thing{{Device, f.Device, ""}, {Browser, f.Browser, ""}} {
		if t.Name != "unknown" { // that says only that somebody did not come by a browser
			add(t.Aspect, t.Name, "")
		}
	}
	if n := add(Topic, f.Topic, ""); n != 0 {
		c.Turn.Topic = n
	}
	if n := add(Agent, f.Agent.Label(), ""); n != 0 {
		c.Turn.Agent = n
	}
	for _, t := range Used(f) {
		if n := add(t.Aspect, t.Name, t.Error); n != 0 && !slices.Contains(c.Turn.Things, n) {
			c.Turn.Things = append(c.Turn.Things, n)
		}
	}
}

// Number returns that of a thing; 0 for one without a name.
func (r *Reader) Number(t Thing) uint32 {
	if t.Name == "" {
		return 0
	}
	n, known := r.number[t]
	if !known {
		n = uint32(len(r.Things))
		t.Name, t.Error = strings.Clone(t.Name), strings.Clone(t.Error)
		r.Things = append(r.Things, t)
		r.number[t] = n
	}
	return n
}
