package session

import (
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/session/internal/table"
)

// A chat whose user no event has named has an anonymous user, who is identified by the chat's key. If an event names the user
// later, that person replaces the anonymous user. A counter cannot take a user back, so an anonymous user is counted as new only when
// the chat closes.

// anonymousMark is the lower half of every anonymous user's key, so that checkpoints need no flag for these users.
const anonymousMark = 1

func anonymousUser(chat uint64) table.Key { return table.Key{Hi: chat, Lo: anonymousMark} }

func isAnonymous(user table.Key) bool { return user.Lo == anonymousMark }

// namedUser returns the chat's user, or the zero key if the user is anonymous.
func (c *chat) namedUser() table.Key {
	if isAnonymous(c.user) {
		return table.Key{}
	}
	return c.user
}

// assumeAnonymous returns the user of an event that needs a user, but has neither named nor inherited a user.
func (t *State) assumeAnonymous(f *Fact, c *chat) table.Key {
	if c != nil && c.user != (table.Key{}) {
		return c.user
	}
	user := anonymousUser(t.keyOf(f))
	t.forgetIfStale(user)
	if _, returns := t.anonymousRecord(user); returns && c != nil {
		t.keepPerson(f.chat, user) // see isUncounted
	}
	return user
}

// markIfChatID lets a new user expire like an anonymous user if the event gives the chat's ID as the user's ID.
func (t *State) markIfChatID(f *Fact, user table.Key) {
	if f.User != f.Chat || t.chats.userSessions[strings.ToLower(f.Channel)] {
		return
	}
	p, _ := t.users.persons.Put(user)
	p.seen |= onlyChatID
}

// unmarkChatID keeps a user whose ID has proved to be permanent, because the user has returned or has another chat.
func (t *State) unmarkChatID(user table.Key) {
	if p, _ := t.users.persons.Get(user); p.seen&onlyChatID != 0 {
		stored, _ := t.users.persons.Put(user)
		stored.seen = p.hour()
	}
}

// isStale reports whether a person has no ID beyond a chat, and is too old for any rolling window or repeat contact, and for an open chat.
func (t *State) isStale(user table.Key, p *person) bool {
	if !isAnonymous(user) && p.seen&onlyChatID == 0 {
		return false
	}
	longest := max(t.cfg.RecontactWindow+t.cfg.MaxPast, time.Duration(t.originRetention))
	for _, window := range t.cfg.Windows {
		longest = max(longest, window)
	}
	return p.hour()+uint32(longest/time.Hour) <= t.users.hour
}

// forgetIfStale removes a stale anonymous user, except on a messenger, where the chat's ID is the person's address.
func (t *State) forgetIfStale(user table.Key) {
	p, ok := t.users.persons.Get(user)
	if !ok || !t.isStale(user, &p) {
		return
	}
	if id, ok := t.anonymousRecord(user); ok {
		record, _ := t.users.known.Get(id)
		_, channel := t.pairs.Labels(t.users.groups[record.group()].pair)
		if t.chats.userSessions[strings.ToLower(channel)] {
			return
		}
		t.users.erase(id)
	}
	t.users.persons.Delete(user)
}

// isUncounted reports whether chat i is the first chat of an anonymous user. Later chats have an entry in t.contacts.
func (t *State) isUncounted(i uint32, user table.Key) bool {
	if i == 0 || !isAnonymous(user) {
		return false
	}
	_, returns := t.contacts.Get(t.contactKey(i))
	return !returns
}

// anonymousRecord returns the key of an anonymous user's record, or false if there is no record.
func (t *State) anonymousRecord(user table.Key) (table.Key, bool) {
	p, ok := t.users.persons.Get(user)
	if !ok {
		return table.Key{}, false
	}
	device, _ := t.existingLabel(t.devices, p.device)
	browser, _ := t.existingLabel(t.browsers, p.browser)
	id := t.hash.identity(user, device, browser)
	return id, t.users.knows(id)
}

// uncountedUser returns the labels of the user who is counted as new when chat i closes, or nil.
func (t *State) uncountedUser(i uint32) *Client {
	user := t.chats.At(i).user
	if !t.isUncounted(i, user) {
		return nil
	}
	id, ok := t.anonymousRecord(user)
	if !ok {
		return nil
	}
	record, _ := t.users.known.Get(id)
	_, device, browser := t.Group(int(record.group()))
	return &Client{device, browser}
}

// replaceAnonymous moves the activity of the chat's anonymous user, if there is any, to the person whom the event has named. The last
// argument is the user that the open chat had before the event.
func (t *State) replaceAnonymous(f *Fact, named identity, previous table.Key) {
	anonymous := anonymousUser(t.keyOf(f))
	t.forgetIfStale(anonymous)
	from, ok := t.anonymousRecord(anonymous)
	if !ok {
		return
	}
	record, _ := t.users.known.Get(from)
	dates := t.datesOf(from, &record)
	t.cancelVisits(f, &record, dates)
	t.users.erase(from)
	t.users.persons.Delete(anonymous)
	lastSeen := int64(record.last-minuteOf(0)) * nanosPerMinute
	to := t.seeUser(f, named, lastSeen, dates.seen, record.asked.hour() != 0)
	t.days.rename(from, to, f.Pair)
	f.NewUser = f.NewUser && t.isUncounted(f.chat, previous)
}

// cancelVisits takes back the visits of a user's record.
func (t *State) cancelVisits(f *Fact, record *user, dates visitDates) {
	_, device, browser := t.Group(int(record.group()))
	t.correctVisit(f, Visit{Cohort: CohortActive, Device: device, Browser: browser, Users: -1}, dates.seen)
	t.correctVisit(f, Visit{Cohort: CohortNew, Users: -1}, dates.first)
	t.correctVisit(f, Visit{Cohort: CohortReturning, Users: -1}, dates.returned)
	t.correctVisit(f, Visit{Cohort: CohortRequestedHandover, Users: -1}, dates.asked)
}
