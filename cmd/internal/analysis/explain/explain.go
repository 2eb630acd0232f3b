// Package explain says in words what each event did: which chat it opened or closed, whom it made known, what it answered.
// It is for those who wire a bot, and shows ids, which logs and metrics must never do.
//
// It decides nothing. It folds the events as the exporter does, and puts the facts into words.
package explain

import (
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Line is one thing that happened.
type Line struct {
	Chat string // bot, channel and chat id; without the last where an event has none
	Kind string // of the event; empty where time closed the chat
	Text string // a sentence without its full stop
}

// Explainer folds messages and tells what they do. It is not safe for concurrent use.
type Explainer struct {
	set     *collectors.Set
	longest time.Duration     // that a chat stays open
	open    map[uint32]*chat  // by session
	closed  map[string]bool   // names of chats that were open before
	raters  map[string]string // who gave the last rating or vote, by chat and message
	pairs   []*tally          // by bot and channel, in the order of their first events
	lines   []Line
	atEnd   bool
}

// chat is an open one.
type chat struct {
	name   string
	of     *tally
	events int
	seen   bool         // its user is known
	chose  bool         // the user clicked a quick reply
	spoke  event.Sender // last
	source string       // of the first event of its user
}

// New returns an Explainer that has seen nothing yet.
func New(cfg collectors.Config) *Explainer {
	s := cfg.Session
	t := &Explainer{set: collectors.New(cfg), open: map[uint32]*chat{}, closed: map[string]bool{}, raters: map[string]string{},
		longest: max(s.IdleTimeout, s.OperatorTimeout)}
	for _, timeout := range s.IdleTimeouts {
		t.longest = max(t.longest, timeout)
	}
	t.longest += s.MaxFuture // activity may lie as far ahead of the clock
	t.set.OnFact(t.describe)
	return t
}

// Tell folds a message as collectors.Set does, and returns what happened: chats that time closed before it, then what the
// event did. It has nothing to say of a message that is rejected. The lines are valid until the next call.
func (t *Explainer) Tell(stored int64, e *event.Event, reject *event.Reject) []Line {
	t.lines = t.lines[:0]
	switch t.set.Fold(stored, e, reject) {
	case collectors.Ignored:
		t.pair(e).ignored++
		t.say(e, "is ignored: env is test")
	case collectors.Duplicate:
		t.pair(e).repeated++
		t.say(e, "changes nothing")
	}
	if last := len(t.lines) - 1; stored > t.set.Clock() && last >= 0 && t.lines[last].Kind != "" {
		t.lines[last].Text += "; it was stored at an unlikely time, which does not count"
	}
	return t.lines
}

// End lets time pass until all chats are closed, and returns how each of them ends.
func (t *Explainer) End() []Line {
	t.lines, t.atEnd = t.lines[:0], true
	var tick event.Event
	end := t.set.Clock() + int64(t.longest)
	for range 2 { // the clock believes a long jump only when it comes twice
		t.set.Fold(end, &tick, nil)
	}
	return t.lines
}

func (t *Explainer) say(e *event.Event, text string) {
	t.lines = append(t.lines, Line{nameOf(e), e.Kind.String(), text})
}

func nameOf(e *event.Event) string {
	return strings.TrimSpace(e.Bot + " " + e.Channel + " " + e.Chat)
}

// describe puts a fact into words.
func (t *Explainer) describe(f *session.Fact) {
	if f.Kind == event.None {
		for i := range f.Closed {
			c := t.close(&f.Closed[i])
			t.lines = append(t.lines, Line{Chat: c.name, Text: t.ended(&f.Closed[i])})
		}
		return
	}
	var said phrases
	for i := range f.Closed {
		if ended := &f.Closed[i]; ended.Session != f.Session { // it made way for this event
			c := t.close(ended)
			t.lines = append(t.lines, Line{Chat: c.name, Text: t.ended(ended)})
		}
	}
	t.session(f, &said)
	said.happened(f)
	said.rater(f, t.raters)
	said.user(f)
	said.time(f)
	t.pair(f.Event).count(f)
	for i := range f.Closed {
		if ended := &f.Closed[i]; ended.Session == f.Session {
			t.close(ended)
			said.add("%s", t.ended(ended))
		}
	}
	t.say(f.Event, strings.Join(said, "; "))
}

// session says what the event did to its chat.
func (t *Explainer) session(f *session.Fact, said *phrases) {
	if f.Kind.Has(event.Standalone) {
		return
	}
	if f.Session == 0 {
		switch {
		case f.Kind.Has(event.OpensChat):
			said.add("comes just after the end of its chat, and counts for itself")
		case t.closed[nameOf(f.Event)]:
			said.add("its chat is over")
		default:
			said.add("no such chat was opened")
		}
		return
	}
	c := t.open[f.Session]
	if c == nil {
		c = &chat{name: nameOf(f.Event), of: t.pair(f.Event)}
		t.open[f.Session] = c
		switch {
		case t.closed[c.name]:
			said.add("opens the chat again, as a new one")
		case f.Initiator != session.NotStarted:
			said.add("opens the chat")
		default:
			said.add("opens the chat, which starts when the user does something")
		}
	} else if f.Initiator != session.NotStarted {
		said.add("starts the chat")
	}
	if f.ProactiveResult == session.Replied {
		said.add("the user replies to the bot")
	}
	if sender := f.Kind.Sender(); sender != 0 {
		if c.of.sent++; f.Part && c.spoke != sender {
			c.of.reused++
		}
		c.spoke = sender
	}
	if c.source == "" && (f.Kind == event.ChatStarted || f.Kind.Sender() == event.SenderUser) {
		c.source = strings.Clone(f.Event.Source)
	}
	c.events++
	c.seen = c.seen || f.Seen
	c.chose = c.chose || f.Element == event.QuickReply
}

func (t *Explainer) close(ended *session.Chat) *chat {
	c := t.open[ended.Session]
	delete(t.open, ended.Session)
	t.closed[c.name] = true
	c.of.close(c, ended)
	return c
}
