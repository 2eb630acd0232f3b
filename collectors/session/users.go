package session

import (
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session/internal/table"
)

// Rolling windows advance in steps of one UTC hour. They are whole hours long, so they do not
// depend on a time zone.
const (
	nanosPerHour   = int64(time.Hour)
	nanosPerMinute = int64(time.Minute)
)

// hourOf and minuteOf convert Unix nanoseconds to hours and minutes since 1970. Hours start at 1
// and minutes at 60, so that 0 can mean "never". Hours fit in 24 bits until the year 3883, and
// minutes fit in 32 bits for even longer.
func hourOf(at int64) uint32   { return uint32(max(at, 0)/nanosPerHour) + 1 }
func minuteOf(at int64) uint32 { return uint32(max(at, 0)/nanosPerMinute) + 60 }

// user is the state of one person on one device and browser, packed into 16 bytes.
type user struct {
	last                   uint32     // minute in which the user was last seen
	first, returned, asked packedHour // hours of the first visit, the latest return and the latest handover request
}

// packedHour holds an hour since 1970 (see hourOf) in its lower 24 bits, and one byte of unrelated
// data in its top 8 bits.
//
// This keeps a user record at 16 bytes. The record needs a 24-bit index into users.groups, which
// identifies the user's bot, channel, device and browser. That index is split across the top bytes
// of the record's three packedHour fields.
type packedHour uint32

const hourMask = 1<<24 - 1

func (h packedHour) hour() uint32       { return uint32(h & hourMask) }
func (h *packedHour) setHour(to uint32) { *h = *h&^hourMask | packedHour(to) }
func (h packedHour) upper() uint32      { return uint32(h >> 24) }
func (h *packedHour) setUpper(b uint32) { *h = *h&hourMask | packedHour(b<<24) }

func (u *user) hour() uint32  { return u.last / 60 }
func (u *user) group() uint32 { return u.first.upper() | u.returned.upper()<<8 | u.asked.upper()<<16 }

func (u *user) setGroup(g uint32) {
	u.first.setUpper(g)
	u.returned.setUpper(g >> 8)
	u.asked.setUpper(g >> 16)
}

// group counts the active users who share a bot, channel, device and browser.
type group struct {
	groupKey
	active hourly
}

type groupKey struct {
	pair            metric.Pair
	device, browser label
}

// cohort holds three rolling counts for one bot and channel: new users, returning users, and users
// who asked for a human agent.
type cohort struct{ fresh, returned, asked hourly }

// users tracks all users seen within the retention period, and counts them per rolling window.
type users struct {
	windows   []uint32 // length of each rolling window, in hours
	retention uint32   // how long inactive users are remembered, in hours
	gap       uint32   // inactivity after which a new visit starts, in minutes
	recontact uint32   // maximum minutes between a user's chats for the later chat to be a repeat contact
	hour      uint32   // current hour of stream time

	persons table.Map[person]
	known   table.Map[user]
	groups  []group
	index   map[groupKey]uint32
	cohorts []cohort // indexed by (bot, channel) pair
	sweep   uint32   // number of table shards still to be scanned for expired users and persons
	next    uint32   // next shard to scan

	dates table.Map[visitDates] // has the same keys as known, but only for a few users
}

func newUsers(cfg Config) users {
	u := users{retention: uint32(cfg.Retention / time.Hour), gap: uint32(cfg.VisitGap / time.Minute),
		recontact: uint32(cfg.RecontactWindow / time.Minute), index: map[groupKey]uint32{}}
	for _, w := range cfg.Windows {
		u.windows = append(u.windows, uint32(w/time.Hour))
	}
	return u
}

func (u *users) grow(pairs int) {
	for len(u.cohorts) < pairs {
		u.cohorts = append(u.cohorts, cohort{newHourly(u.windows), newHourly(u.windows), newHourly(u.windows)})
	}
}

func (u *users) due(clock int64) bool { return hourOf(clock) != u.hour || u.sweep > 0 }

// advance moves the rolling windows to the current hour of stream time, and deletes some expired
// users. The deletion is spread out so that it never stalls event processing. Each call scans at
// most one shard of the users and persons tables. A full scan takes about a day, or longer if there
// are few messages. If it has scanned a shard, advance returns its index and true.
func (u *users) advance(clock int64) (shard int, swept bool) {
	hour := hourOf(clock)
	if hour != u.hour {
		for i := range u.groups {
			u.groups[i].active.roll(hour, u.windows)
		}
		for i := range u.cohorts {
			c := &u.cohorts[i]
			c.fresh.roll(hour, u.windows)
			c.returned.roll(hour, u.windows)
			c.asked.roll(hour, u.windows)
		}
		parts := uint32(u.known.Shards())
		if u.hour > 0 {
			u.sweep = min(parts, u.sweep+min(hour-u.hour, 24)*(parts/24+1))
		}
		u.hour = hour
	}
	if u.sweep == 0 {
		return 0, false
	}
	shard = int(u.next)
	u.known.DeleteIf(shard, u.expired)
	u.persons.DeleteIf(shard, u.personExpired)
	u.dates.DeleteIf(shard, u.datesExpired)
	u.next = (u.next + 1) % uint32(u.known.Shards())
	u.sweep--
	return shard, true
}

// expired reports whether a user has been inactive for the whole retention period. An expired user
// who returns counts as new, even if the old record has not been deleted yet.
func (u *users) expired(v *user) bool { return v.hour()+u.retention <= u.hour }

// sighting is the result of recording a user's activity.
type sighting struct {
	fresh   bool   // the user is new
	returns bool   // the activity starts a return visit
	newHour bool   // the hour in which the user was last seen has changed
	last    uint32 // hour in which the user was last seen
	before  user   // the user's record before the activity
}

// see records that a user was active at the given time, which must not be after stream time. The
// last argument is true if the user asked for a human agent. An event that is older than the user's
// latest activity is ignored, except that its request for a human agent is counted.
func (u *users) see(id table.Key, g groupKey, at int64, asks bool) (s sighting) {
	minute := minuteOf(at)
	hour := hourOf(at)
	v, fresh := u.known.Put(id)
	c := &u.cohorts[g.pair]
	if !fresh && u.expired(v) {
		*v = user{}
		fresh = true
	}
	s = sighting{fresh: fresh, newHour: fresh, before: *v}
	if fresh {
		v.last = minute
		v.first = packedHour(hour)
		v.setGroup(u.groupOf(g))
		u.groups[v.group()].active.add(hour, u)
		c.fresh.add(hour, u)
	} else if minute > v.last {
		s.returns = minute-v.last >= u.gap
		if s.returns {
			u.move(&c.returned, &v.returned, hour)
		}
		if before := v.hour(); before != hour {
			active := &u.groups[v.group()].active
			active.remove(before)
			active.add(hour, u)
			s.newHour = true
		}
		v.last = minute
	}
	if asks {
		u.move(&c.asked, &v.asked, hour)
	}
	s.last = v.hour()
	return s
}

// move updates one of a user's timestamps, such as the hour of the latest return visit, if the
// given hour is later. It also moves the user from the old hour to the new hour in the rolling
// counts h.
func (u *users) move(h *hourly, noted *packedHour, hour uint32) {
	before := noted.hour()
	if before >= hour {
		return
	}
	if before != 0 {
		h.remove(before)
	}
	h.add(hour, u)
	noted.setHour(hour)
}

func (u *users) knows(id table.Key) bool {
	v, ok := u.known.Get(id)
	return ok && !u.expired(&v)
}

// rename moves a user's record to a new key and group after the user's device or browser has become
// known. It returns false and does nothing if the new key already has a record.
func (u *users) rename(from, to table.Key, g groupKey) bool {
	v, _ := u.known.Get(from)
	w, fresh := u.known.Put(to)
	if !fresh && !u.expired(w) {
		return false
	}
	u.groups[v.group()].active.remove(v.hour())
	v.setGroup(u.groupOf(g))
	u.groups[v.group()].active.add(v.hour(), u)
	*w = v
	u.known.Delete(from)
	if dates, ok := u.dates.Get(from); ok {
		u.dates.Delete(from)
		moved, _ := u.dates.Put(to)
		*moved = dates
	}
	return true
}

func (u *users) groupOf(k groupKey) uint32 {
	i, ok := u.index[k]
	if !ok {
		i = uint32(len(u.groups))
		u.groups = append(u.groups, group{k, newHourly(u.windows)})
		u.index[k] = i
	}
	return i
}

// Cohort selects a subset of the users in a rolling window.
type Cohort uint8

// Cohorts of users. The engagement module reports new, returning and active users. The handover
// module reports CohortRequestedHandover, the users who asked for a human agent.
const (
	CohortNew Cohort = iota + 1
	CohortReturning
	CohortActive
	CohortRequestedHandover
)

func (c Cohort) String() string {
	return [...]string{"", "new", "returning", "active", ""}[min(c, 4)]
}

// Groups returns the number of user groups. A group is a combination of bot, channel, device and
// browser.
func (t *State) Groups() int { return len(t.users.groups) }

// Group returns the (bot, channel) pair, device and browser of user group i. Groups are numbered in
// the order in which they were first seen.
func (t *State) Group(i int) (p metric.Pair, device, browser string) {
	g := &t.users.groups[i]
	return g.pair, labelText(t.devices, g.device), labelText(t.browsers, g.browser)
}

// GroupActive returns the number of active users in user group i (see [State.Group]). It counts the
// rolling window with the given index, ending at the given time in Unix nanoseconds.
func (t *State) GroupActive(i, window int, now int64) uint32 {
	return t.users.groups[i].active.sum(window, t.users.windows[window], t.hourAt(now))
}

// CohortSize returns the number of users of one bot and channel who are in a cohort, such as new
// users. It counts the rolling window with the given index, ending at the given time.
//
// It does not support CohortActive, which is not stored separately. To get the active users, sum
// [State.GroupActive] over the groups of that bot and channel.
func (t *State) CohortSize(p metric.Pair, c Cohort, window int, now int64) uint32 {
	if int(p) >= len(t.users.cohorts) {
		return 0
	}
	h := &t.users.cohorts[p].fresh
	switch c {
	case CohortReturning:
		h = &t.users.cohorts[p].returned
	case CohortRequestedHandover:
		h = &t.users.cohorts[p].asked
	}
	return h.sum(window, t.users.windows[window], t.hourAt(now))
}

// hourAt returns the hour at which to read the rolling windows. It can be ahead of stream time, so
// that windows keep moving without messages, but it is never behind.
func (t *State) hourAt(now int64) uint32 { return max(hourOf(max(now, 0)), t.users.hour) }
