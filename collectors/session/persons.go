package session

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session/internal/table"
)

// person is what is remembered of somebody on whatever device.
type person struct {
	hour            uint32 // in which they were last seen, on any device
	device, browser name   // last named
	left            lastChat
}

// lastChat is the chat of a person that closed last, of those that had started: the minute of its last activity, with its outcome
// in the lower bits; 0 where there is none.
type lastChat uint32

const outcomeBits = 3

func (l lastChat) minute() uint32   { return uint32(l >> outcomeBits) }
func (l lastChat) outcome() Outcome { return Outcome(l & (1<<outcomeBits - 1)) }

// touch notes that a person was seen in an hour.
func (u *users) touch(key table.Key, hour uint32) {
	p, fresh := u.persons.Put(key)
	if fresh || u.forgottenPerson(p) {
		*p = person{}
	}
	p.hour = max(p.hour, hour)
}

func (u *users) forgottenPerson(p *person) bool { return p.hour+u.retention <= u.hour }

// left notes a chat that has closed as the last one of its person.
func (u *users) left(c *Chat, clock int64) {
	p, fresh := u.persons.Put(c.person)
	if fresh || u.forgottenPerson(p) {
		*p = person{hour: hourOf(min(c.last, clock))}
	}
	p.left = lastChat(minuteOf(c.last)<<outcomeBits | uint32(c.Outcome))
}

// before returns the outcome of the last chat of a chat's person, if this one starts so soon after it that it did not hold.
func (u *users) before(c *chat) Outcome {
	p, ok := u.persons.Get(c.user)
	if start := minuteOf(c.start); ok && !u.forgottenPerson(&p) && start >= p.left.minute() && start-p.left.minute() < u.recontact {
		return p.left.outcome()
	}
	return 0
}

// who is the person of an event, with the device and browser as far as they are known.
type who struct {
	key             table.Key // zero while the person is not known
	device, browser name
}

// identify finds out whose event it is, and remembers what the event names in its chat, if that is open, and for the
// person.
func (t *State) identify(f *Fact, c *chat) who {
	var w who
	if f.User != "" {
		w.key = t.hash.of('u', f.Bot, f.Channel, f.User)
	}
	device, browser := t.given(f.Event)
	w.device, w.browser = device, browser
	if c != nil {
		another := w.key != (table.Key{}) && w.key != c.user
		w.key = inherit(&c.user, w.key)
		w.device, w.browser = inherit(&c.device, device), inherit(&c.browser, browser)
		if another { // what the chat remembers is named for whoever is named in it
			device, browser = w.device, w.browser
		}
	}
	named := device != 0 || browser != 0
	if w.key == (table.Key{}) || !named && (!f.Kind.Has(event.SeesUser) || w.device != 0 && w.browser != 0) {
		return w
	}
	p, known := t.users.persons.Get(w.key)
	if !known || t.users.forgottenPerson(&p) {
		p = person{hour: hourOf(min(f.At, t.clock))}
	}
	w.device, w.browser = either(w.device, p.device), either(w.browser, p.browser)
	if newD, newB := device != 0 && p.device == 0, browser != 0 && p.browser == 0; newD || newB {
		t.rename(f.Pair, w, newD, newB)
	}
	now := p
	now.device, now.browser = either(device, p.device), either(browser, p.browser)
	if named && (!known || now != p) {
		v, _ := t.users.persons.Put(w.key)
		*v = now
	}
	return w
}

// either returns the first name, else the second.
func either(named, remembered name) name {
	if named != 0 {
		return named
	}
	return remembered
}

// inherit keeps a value that was given, and otherwise returns the one kept before.
func inherit[T comparable](kept *T, given T) T {
	var none T
	if given != none {
		*kept = given
	}
	return *kept
}

// rename gives a device or browser, or both, that are named for the first time to the user who had none. Labels are
// taken only if there is such a user.
func (t *State) rename(p metric.Pair, w who, device, browser bool) {
	was := w
	if device {
		was.device = 0
	}
	if browser {
		was.browser = 0
	}
	d, knownD := t.labelled(t.devices, was.device)
	b, knownB := t.labelled(t.browsers, was.browser)
	from := t.hash.identity(w.key, d, b)
	if !knownD || !knownB || !t.users.knows(from) {
		return
	}
	if t.strays {
		t.follow(from, p)
	}
	g := t.within(groupKey{p, t.label(t.devices, w.device), t.label(t.browsers, w.browser)})
	if to := t.hash.identity(w.key, g.device, g.browser); t.users.rename(from, to, g) {
		t.days.rename(from, to, p)
	}
}

// labelled returns the label that a name already has, and false when it has none and could still get one.
func (t *State) labelled(l *metric.Limit, n name) (label, bool) {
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
