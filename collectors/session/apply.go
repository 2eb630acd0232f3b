package session

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session/internal/table"
)

// Apply folds one event that is neither rejected, ignored nor a duplicate; stored is its stored time that counts.
func (t *State) Apply(e *event.Event, stored int64) *Fact {
	f := t.reset(e)
	f.Stored = stored
	f.At, f.Clamped = t.cfg.bound(e, stored)
	f.Pair, f.OtherBot, f.OtherChannel = t.pairs.Intern(e.Bot, e.Channel, t.clock)
	t.users.grow(t.pairs.Len())
	if f.Kind.Has(event.Standalone) {
		return f
	}
	key := t.hash.of('c', f.Bot, f.Channel, f.Chat).Hi
	message := uint64(0)
	if f.Message != "" {
		message = t.hash.message(key, f.Message)
	}
	i := t.findOrOpen(f, key)
	var c *chat
	known := false // who started the chat
	if i != 0 {
		c = t.chats.Edit(i)
		f.Session = c.session
		known = c.isKnown()
		if sender := f.Kind.Sender(); sender != 0 {
			f.Part = c.part(sender, message)
		}
	}
	user := t.identify(f, c)
	t.see(f, c, user)
	if c != nil {
		t.update(f, i, c, key)
		if !known && c.isKnown() {
			f.Recontacts = t.users.before(c)
		}
	}
	switch f.Kind {
	case event.HandoverRequested:
		f.Cause = c.cause(f.Event.Cause)
	case event.MessageBot:
		if c == nil {
			f.NewFallback, f.NewReviewable = f.Fallback, f.Reviewable
		}
		t.sent(f.Event, message)
	case event.FeedbackGiven:
		t.rate(f, message, c)
	case event.CSATSubmitted:
		t.vote(f, key)
	case event.ChatEnded:
		t.end(f, i, c, key)
	}
	return f
}

// findOrOpen returns the number of the event's chat, and opens it where the event's kind does; 0 when it is not open. A
// chat that was over when the event happened closes first: the event belongs to another session.
func (t *State) findOrOpen(f *Fact, key uint64) uint32 {
	i := t.chats.Get(key)
	if i != 0 && t.chats.over(t.chats.At(i), f.At) {
		t.closed(f, t.chats.close(i, ReasonIdle, 0))
		i = 0
	}
	if i != 0 {
		if c := t.chats.Edit(i); f.Kind.Has(event.KeepsChatOpen) && !c.has(flagUserSession) || f.Kind.Has(event.UserActs) {
			c.touch(f.At, t.clock)
		}
		return i
	}
	if !f.Kind.Has(event.OpensChat) {
		return 0
	}
	if end, clock, ok := t.ended.Get(key); ok && t.clock-clock <= overtaken && f.At <= end {
		return 0 // it belongs to the chat that has just ended
	}
	for t.chats.Len() >= t.cfg.MaxChats { // more than one after the limit was lowered
		t.closed(f, t.chats.close(t.chats.leastRecent(), ReasonEvicted, 0))
	}
	return t.chats.open(key, f.Pair, f.Channel, f.At, t.clock)
}

// end closes the chat that the bot says has ended, if it is open.
func (t *State) end(f *Fact, i uint32, c *chat, key uint64) {
	if c == nil {
		return
	}
	said := Outcome(0)
	switch {
	case f.Resolved:
		said = Resolved
	case f.Event.Transferred:
		said = Transferred
	}
	if c.has(flagStarted) {
		*t.ended.Touch(key, t.clock, t.clock) = f.At
		for t.ended.Len() > maxEnded {
			t.ended.Drop()
		}
	}
	t.closed(f, t.chats.close(i, ReasonExplicit, said))
}

// maxEnded bounds the chats that are remembered as just ended.
const maxEnded = 1 << 20

// closed notes a chat that has closed, with the person whose last one it is.
func (t *State) closed(f *Fact, c Chat) {
	f.Closed = append(f.Closed, c)
	if c.Started && c.person != (table.Key{}) {
		t.users.left(&c, t.clock)
	}
}

// see notes that the event's user was seen. A request for a human by an unknown user is attributed to
// the first user who is seen in the chat.
func (t *State) see(f *Fact, c *chat, w who) {
	if !f.Kind.Has(event.SeesUser) {
		return
	}
	asks := f.Kind == event.HandoverRequested
	if w.key == (table.Key{}) {
		if asks && c != nil {
			c.set(flagAskedUnknown, true)
		}
		return
	}
	if c != nil && c.has(flagAskedUnknown) {
		c.set(flagAskedUnknown, false)
		asks = true
	}
	g := t.within(groupKey{f.Pair, t.label(t.devices, w.device), t.label(t.browsers, w.browser)})
	id := t.hash.identity(w.key, g.device, g.browser)
	if t.strays {
		t.follow(id, f.Pair)
	}
	f.Seen = true
	f.Device, f.Browser = text(t.devices, g.device), text(t.browsers, g.browser)
	s := t.users.see(id, g, min(f.At, t.clock), asks)
	f.NewUser, f.Returns = s.fresh, s.returns
	if s.moves { // else the person was seen in that hour before, or later
		t.users.touch(w.key, s.last)
	}
	if f.Kind == event.MessageUser && !f.Part {
		t.days.add(id, f.Pair, 1)
	}
}

// update applies the event to its open chat.
func (t *State) update(f *Fact, i uint32, c *chat, key uint64) {
	if f.Topic != "" {
		t.chats.topics.name(&c.topic, f.Topic)
	}
	if f.Kind.Has(event.UserActs) && !c.has(flagStarted) {
		f.Initiator, f.ProactiveResult = t.chats.starts(c, f.Kind)
		t.ratings.votes.Forget(key) // they were for the chat before
	}
	switch f.Kind {
	case event.MessageUser:
		if !f.Part {
			t.ask(f, c)
		}
	case event.ElementClicked:
		c.set(flagOperatorButton, f.Operator)
		c.set(flagNextBegins, true)
	case event.MessageBot:
		if !f.Part {
			t.say(f, c)
		}
		c.mark(f)
	case event.MessageOperator:
		if !f.Part {
			t.accept(f, i, c)
			t.answer(f, c)
			t.respond(f, c, f.At)
		}
	case event.HandoverRequested:
		t.request(f, i, c)
	case event.HandoverAccepted:
		t.accept(f, i, c)
	}
}
