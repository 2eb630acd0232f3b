package session

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session/internal/table"
)

// Continue takes over the state of a State with other settings, which must not be used any more. The settings of t hold from
// the next message on. Both have the same pairs and the same key.
func (t *State) Continue(was *State) {
	t.clock, t.doubted = was.clock, was.doubted
	t.dedup.known = was.dedup.known
	t.ratings.messages, t.ratings.votes = was.ratings.messages, was.ratings.votes
	t.names, t.agents = was.names, was.agents
	t.devices, t.browsers = was.devices.WithMax(t.cfg.MaxDevices), was.browsers.WithMax(t.cfg.MaxBrowsers)
	t.users.take(&was.users, t.pairs.Len())
	t.days.take(&was.days, t.clock)
	t.ended = was.ended
	t.chats.take(&was.chats, t.pairs)
	t.strays = t.pairs.Overflow()
}

// take rebuilds the windows from what is known of each user: other windows may need hours that the old ones had dropped.
func (u *users) take(was *users, pairs int) {
	u.persons, u.known = was.persons, was.known
	u.hour, u.sweep, u.next = was.hour, was.sweep, was.next
	for i := range was.groups {
		u.groupOf(was.groups[i].groupKey)
	}
	u.grow(pairs)
	for part := range u.known.Parts() {
		u.known.DeleteIf(part, func(v *user) bool {
			u.count(v)
			return false
		})
	}
}

// count adds a user to the windows.
func (u *users) count(v *user) {
	g := &u.groups[v.group()]
	c := &u.cohorts[g.pair]
	g.active.add(v.hour(), u)
	c.fresh.add(v.first.hour(), u)
	c.returned.add(v.returned.hour(), u) // 0, for never, is in no window
	c.asked.add(v.asked.hour(), u)
}

// uncount takes a user out of the windows.
func (u *users) uncount(v *user) {
	g := &u.groups[v.group()]
	c := &u.cohorts[g.pair]
	g.active.remove(v.hour())
	c.fresh.remove(v.first.hour())
	c.returned.remove(v.returned.hour())
	c.asked.remove(v.asked.hour())
}

// take lets the present day end where the zone of d has its next midnight.
func (d *days) take(was *days, clock int64) {
	d.sent, d.users, d.end = was.sent, was.users, was.end
	if d.end != 0 && d.location.String() != was.location.String() {
		d.end = EndOfDay(time.Unix(0, clock).In(d.location)).UnixNano()
	}
}

// take gives the open chats the timeouts of their channels.
func (cs *chats) take(was *chats, pairs *metric.Pairs) {
	cs.Keyed, cs.opened, cs.started, cs.waiting, cs.topics = was.Keyed, was.opened, was.started, was.waiting, was.topics
	names := make([]string, len(was.timeouts)) // of channels, by former class
	for _, channel := range slices.Sorted(maps.Keys(was.classes)) {
		names[was.classes[channel]] = channel // lower case wins, as in newChats
	}
	for i, used := range cs.Used() {
		if !used {
			continue
		}
		c := cs.Edit(uint32(i))
		_, channel := pairs.Labels(c.pair)
		if channel == metric.Other && c.class != 0 { // beyond the limit, only a timeout of its own tells its name
			channel = names[c.class]
		}
		c.class = cs.classOf(channel)
		if channel != metric.Other {
			c.set(flagUserSession, cs.userSessions[strings.ToLower(channel)])
		}
	}
	cs.reorder()
}

// follow moves a user to the bot and channel of an event: both had the overflow label until a limit was raised.
func (t *State) follow(id table.Key, p metric.Pair) {
	u := &t.users
	v, ok := u.known.Get(id)
	if !ok || u.groups[v.group()].pair == p {
		return
	}
	from := u.groups[v.group()].groupKey
	u.uncount(&v)
	v.setGroup(u.groupOf(groupKey{p, from.device, from.browser}))
	u.count(&v)
	kept, _ := u.known.Put(id)
	*kept = v
	if n, ok := t.days.sent.Get(id); ok {
		t.days.leave(dayCell{from.pair, n})
		t.days.users[dayCell{p, n}]++
	}
}
