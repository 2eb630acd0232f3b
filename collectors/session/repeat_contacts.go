package session

import "github.com/bot-exporter/bot-exporter/collectors/session/internal/table"

// This file detects repeat contacts. Each chat is judged at most once, against the next chat of the
// same person. A chat belongs to the first user who is known once the chat has started and has a
// user message or a human agent, so opening the widget again is no repeat contact. If the
// earlier chat is closed when the next chat starts, the person's record holds all that is needed to
// judge it. If it is still open, the start of the next chat is stored, and the earlier chat is
// judged when it closes, because its outcome and its last activity can still change.

// lastChat describes the chat that most recently came to belong to a person. For a closed chat, the
// lowest three bits hold the outcome, and the upper bits hold the minute of the last activity. For
// an open chat, the outcome is 0, and the upper bits hold the index of the chat. The value is 0 if
// the person has no chat.
type lastChat uint32

const outcomeBits = 3

func lastChatOpen(index uint32) lastChat { return lastChat(index << outcomeBits) }

func lastChatClosed(minute uint32, o Outcome) lastChat {
	return lastChat(minute<<outcomeBits | uint32(o))
}

func (l lastChat) outcome() Outcome { return Outcome(l & (1<<outcomeBits - 1)) }
func (l lastChat) minute() uint32   { return uint32(l >> outcomeBits) }
func (l lastChat) index() uint32    { return uint32(l >> outcomeBits) }

// contact says to whom an open chat belongs, and whether that person has started another chat. Most
// chats belong to chat.user and have no next chat, so only the exceptions are stored in
// State.contacts.
type contact struct {
	person    table.Key // zero if the person is unknown or no longer needed
	nextStart uint32    // minute in which the person's next chat started; 0 if there is none yet
}

// contactKey returns the key of open chat i in State.contacts.
func (t *State) contactKey(i uint32) table.Key { return table.Key{Hi: t.chats.Key(i), Lo: 1} }

func (t *State) contactOf(i uint32) contact {
	if stored, ok := t.contacts.Get(t.contactKey(i)); ok {
		return stored
	}
	if c := t.chats.At(i); c.hasPerson() {
		return contact{person: c.user}
	}
	return contact{}
}

// keepPerson lets chat i continue to belong to its first user, after an event has reported another.
func (t *State) keepPerson(i uint32, first table.Key) {
	if stored, fresh := t.contacts.Put(t.contactKey(i)); fresh {
		stored.person = first
	}
}

// isReturningVisitor reports whether a user who has only opened a chat has closed another chat recently. A login must not
// hide that repeat contact.
func (t *State) isReturningVisitor(c *chat, user table.Key) bool {
	if !c.has(flagSilent) || isAnonymous(user) {
		return false
	}
	p, ok := t.users.persons.Get(user)
	if !ok || t.users.personExpired(&p) || p.lastChat.outcome() == 0 {
		return false
	}
	return t.users.isRepeatContact(p.lastChat.minute(), minuteOf(c.start))
}

// assignPerson makes chat i the latest chat of a user. If the user's previous chat is closed and
// chat i is a repeat contact, assignPerson returns the outcome of the previous chat. Otherwise it
// returns 0. If the user has no record yet, the retention period starts at the given event time.
func (t *State) assignPerson(i uint32, user table.Key, at int64) Outcome {
	p, fresh := t.users.persons.Put(user)
	if fresh || t.users.personExpired(p) {
		*p = person{seen: hourOf(min(at, t.clock))}
	}
	previous := p.lastChat
	start := minuteOf(t.chats.At(i).start)
	p.lastChat = lastChatOpen(i)
	if previous.outcome() != 0 {
		if t.users.isRepeatContact(previous.minute(), start) {
			return previous.outcome()
		}
		return 0
	}
	// A person without a chat has the index 0, which can belong to another person's chat.
	if j := previous.index(); j != i && t.chats.Allocated(j) && t.contactOf(j).person == user {
		stored, _ := t.contacts.Put(t.contactKey(j))
		*stored = contact{nextStart: start}
	}
	return 0
}

// judge is called when chat i closes. If the person's next chat has already started, judge reports
// whether that chat is a repeat contact. Otherwise it stores the last activity and the outcome with
// the person, until the next chat starts.
func (t *State) judge(i uint32, contact contact, outcome Outcome) (cameBack bool) {
	end := minuteOf(t.chats.At(i).last)
	t.contacts.Delete(t.contactKey(i))
	if contact.nextStart != 0 {
		return t.users.isRepeatContact(end, contact.nextStart)
	}
	if p, ok := t.users.persons.Get(contact.person); ok && p.lastChat == lastChatOpen(i) {
		stored, _ := t.users.persons.Put(contact.person)
		stored.lastChat = lastChatClosed(end, outcome)
	}
	return false
}

// isRepeatContact reports whether a chat that starts in the given minute follows a chat whose last
// activity was in the minute end. Overlapping chats are not repeat contacts.
func (u *users) isRepeatContact(end, start uint32) bool {
	return start >= end && start-end < u.recontact
}

// RepeatContacts tells which chats were followed by a repeat contact. The State only reports the
// outcomes of those chats, because the metrics need no more, and a serial number for each person
// would take memory. The zero value is ready for use.
type RepeatContacts struct {
	latest map[uint64]uint32 // serial number of each person's latest chat
}

// Observe calls cameBack with the serial number (see [Fact.Session]) of each chat that f shows to
// have had a repeat contact. Such a chat is always closed. Observe must see every Fact of a State.
func (r *RepeatContacts) Observe(f *Fact, cameBack func(session uint32)) {
	for i := range f.Closed {
		if f.Closed[i].CameBack {
			cameBack(f.Closed[i].Session)
		}
	}
	if f.person == 0 {
		return
	}
	if f.Recontacts != 0 {
		cameBack(r.latest[f.person])
	}
	if r.latest == nil {
		r.latest = map[uint64]uint32{}
	}
	r.latest[f.person] = f.Session
}
