package session

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session/internal/table"
)

// person holds the data about a user ID that is shared across devices. In contrast, a [user] is a
// person on one particular device and browser.
type person struct {
	seen            uint32 // hour in which the person was last seen, on any device, and the bit onlyChatID
	device, browser name   // device and browser that the person most recently used
	lastChat        lastChat
}

// onlyChatID marks a person whose ID has only been the ID of a chat, in a single visit. No hour needs this bit, and it is the highest
// bit that checkpoints store.
const onlyChatID = 1 << 23

func (p *person) hour() uint32 { return p.seen &^ onlyChatID }

// touch records that a person was seen in the given hour.
func (u *users) touch(key table.Key, hour uint32) {
	p, fresh := u.persons.Put(key)
	if fresh || u.personExpired(p) {
		*p = person{}
	}
	p.seen = max(p.hour(), hour) | p.seen&onlyChatID
}

func (u *users) personExpired(p *person) bool { return p.hour()+u.retention <= u.hour }

// identity is the person behind an event, with the device and browser if they are known.
type identity struct {
	key             table.Key // zero if the person is unknown
	device, browser name
}

func (w identity) isNamed() bool { return w.key != (table.Key{}) && !isAnonymous(w.key) }

// identify determines the person, device and browser of an event. It also stores the values that
// the event reports, both in the person's record and in c, which is nil if the chat is not open.
func (t *State) identify(f *Fact, c *chat) identity {
	w := identity{key: t.userKey(f.Event)}
	if f.LacksUser() {
		w.key = t.assumeAnonymous(f, c)
	} else if w.isNamed() && (c == nil || c.user != w.key) {
		t.forgetIfStale(w.key) // otherwise, the result would depend on the progress of the sweep
	}
	device, browser := t.reportedClient(f.Event)
	w.device = device
	w.browser = browser
	if c != nil {
		another := w.key != (table.Key{}) && w.key != c.user
		w.key = inherit(&c.user, w.key)
		w.device = inherit(&c.device, device)
		w.browser = inherit(&c.browser, browser)
		if another { // a newly identified person inherits the chat's device and browser
			device = w.device
			browser = w.browser
		}
	}
	named := device != 0 || browser != 0
	incomplete := w.device == 0 || w.browser == 0
	needsStoredNames := incomplete && f.Kind.Has(event.SeesUser)
	needsRecord := named || needsStoredNames
	if w.key == (table.Key{}) || !needsRecord {
		return w
	}
	p, known := t.users.persons.Get(w.key)
	if !known || t.users.personExpired(&p) {
		p = person{seen: hourOf(min(f.At, t.clock))}
	}
	w.device = either(w.device, p.device)
	w.browser = either(w.browser, p.browser)
	newDevice := device != 0 && p.device == 0
	newBrowser := browser != 0 && p.browser == 0
	if newDevice || newBrowser {
		t.rename(f, w, newDevice, newBrowser)
	}
	now := p
	now.device = either(device, p.device)
	now.browser = either(browser, p.browser)
	if !named {
		return w
	}
	if !known || now != p {
		v, _ := t.users.persons.Put(w.key)
		*v = now
	}
	return w
}

// userKey returns the key of the user that an event has named or inherited, or the zero key.
func (t *State) userKey(e *event.Event) table.Key {
	if e.User == "" || e.UserKey != [2]uint64{} {
		return table.Key{Hi: e.UserKey[0], Lo: e.UserKey[1]}
	}
	return t.hash.hash('u', e.Bot, e.Channel, e.User)
}

// either returns the newly reported device or browser name, or the remembered name if none was
// reported.
func either(named, remembered name) name {
	if named != 0 {
		return named
	}
	return remembered
}

// inherit stores a newly reported value in *kept and returns it. If the new value is zero, meaning
// not reported, it returns the value that was stored earlier.
func inherit[T comparable](kept *T, given T) T {
	var none T
	if given != none {
		*kept = given
	}
	return *kept
}

// rename avoids counting a person twice when their device or browser is reported for the first
// time. It moves the person's existing user record from the label value "unknown" to the reported
// value. If there is no such record, it does nothing, and the reported value does not use up the
// label's limit.
func (t *State) rename(f *Fact, w identity, device, browser bool) {
	p := f.Pair
	old := w
	if device {
		old.device = 0
	}
	if browser {
		old.browser = 0
	}
	d, knownD := t.existingLabel(t.devices, old.device)
	b, knownB := t.existingLabel(t.browsers, old.browser)
	from := t.hash.identity(w.key, d, b)
	if !knownD || !knownB || !t.users.knows(from) {
		return
	}
	if t.pairs.Overflow() {
		t.moveToPair(from, p)
	}
	g := t.admitGroup(groupKey{p, t.label(t.devices, w.device), t.label(t.browsers, w.browser)})
	if to := t.hash.identity(w.key, g.device, g.browser); t.users.rename(from, to, g) {
		t.days.rename(from, to, p)
		renamed, _ := t.users.known.Get(to)
		t.reportRenamedUser(f, t.datesOf(to, &renamed).seen, client{d, b}, client{g.device, g.browser})
	}
}

// existingLabel looks up the label value for a device or browser name, without adding a new value
// to the label. If the name has no label value and the label's cardinality limit is reached, it
// returns 0 (for "__other__") and true. If the name has no label value but there is still room, it
// returns false.
func (t *State) existingLabel(l *metric.Limit, n name) (label, bool) {
	if n > maxNames {
		return 0, true
	}
	value := unknown
	if n > 0 {
		value = t.names.Value(uint32(n - 1))
	}
	if i, ok := l.Find(value); ok {
		return label(i) + 1, true
	}
	return 0, l.Full()
}
