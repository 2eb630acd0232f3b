package reference

import "time"

// contact is a chat that belongs to a person. It is judged once, when both its outcome and the
// start of the person's next chat are known.
type contact struct {
	outcome string    // empty while the chat is open
	last    time.Time // time of the last activity; set when the chat closes

	hasNext   bool
	nextStart time.Time // earliest activity of the next chat, as known when that chat came to belong to the person
}

// isEngagedAfter reports whether a started chat has had a user message or is escalated, once the event has been applied.
func (c *chat) isEngagedAfter(ev timedEvent) bool {
	if ev.is("message.user", "message.operator") && !c.isPart(ev) {
		return true
	}
	return c.userMessages > 0 || c.isEscalated() || ev.is("handover.requested", "handover.accepted")
}

// keepVisitor is called for a started chat that belongs to no person yet.
//
// Decision: If the event names another user, but the chat would be a repeat contact of its user so far, it will belong to that user.
func (f *model) keepVisitor(c *chat, ev timedEvent) {
	if ev.User == "" || ev.User == c.known.user {
		return
	}
	p := f.known(personKey{c.key.Bot, c.key.Channel, c.known.user})
	if p != nil && p.lastChat != nil && p.lastChat.outcome != "" && f.isSoonAfter(p.lastChat.last, c.first) {
		c.visitor = firstOf(c.visitor, c.known.user)
	}
}

// assignToPerson makes c the next chat of its user's previous chat. It is called once, as soon as c
// has started, its user is known, and it has a user message or is escalated.
//
// Decision: A chat stays with this person even if a later event names another user, or its only message turns out to be a typed rating.
//
// Decision: A person who is forgotten has no previous chat, even if that chat is still open.
func (f *model) assignToPerson(c *chat, ev timedEvent) {
	p := f.personOf(personKey{c.key.Bot, c.key.Channel, firstOf(c.visitor, c.known.user)}, f.seenAt(ev))
	if previous := p.lastChat; previous != nil {
		previous.hasNext = true
		previous.nextStart = c.first
		f.judge(previous, f.currentPair(c))
	}
	c.contact = &contact{}
	p.lastChat = c.contact
}

// keepRedial is called before a hang-up extends a call.
//
// Decision: If the next chat is a repeat contact without that extension, it stays a repeat contact.
func (f *model) keepRedial(c *chat, hangUp timedEvent) {
	if c.contact != nil && c.contact.hasNext && f.isSoonAfter(c.last, c.contact.nextStart) && hangUp.at.After(c.contact.nextStart) {
		c.contact.nextStart = hangUp.at
	}
}

// closeContact records the outcome of a chat that closes, if the chat belongs to a person.
func (f *model) closeContact(c *chat, outcome string) {
	if c.contact != nil {
		c.contact.outcome = outcome
		c.contact.last = c.last
		f.judge(c.contact, c.pair)
	}
}

// judge counts a repeat contact if the chat has closed and its next chat started within the window
// after its last activity.
//
// Decision: The window is the one that is configured at this moment.
func (f *model) judge(c *contact, p pair) {
	if c.outcome == "" || !c.hasNext {
		return
	}
	if f.isSoonAfter(c.last, c.nextStart) {
		f.series.add("bot_chats_recontacted_total", p.labels(labels{"outcome": c.outcome}), 1)
	}
}

func (f *model) isSoonAfter(last, nextStart time.Time) bool {
	since := minuteOf(nextStart) - minuteOf(last)
	return since >= 0 && since < int64(f.opt.RecontactWindow/time.Minute)
}
