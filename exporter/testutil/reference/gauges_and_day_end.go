package reference

import (
	"sort"
	"time"
)

func hourOf(t time.Time) int64   { return floorDiv(t.Unix(), 3600) }
func minuteOf(t time.Time) int64 { return floorDiv(t.Unix(), 60) }

func floorDiv(n, d int64) int64 {
	q := n / d
	if n%d < 0 {
		q--
	}
	return q
}

// within reports whether an hour, counted from 1970, is inside a rolling window of the given
// length. The window ends with the current hour of stream time. For example, a 24 h window covers
// the current hour and the 23 hours before it.
func (f *model) within(hour int64, length time.Duration) bool {
	return hour > hourOf(f.clock)-int64(length/time.Hour)
}

// dayOf returns the local date of stream time.
func (f *model) dayOf() string { return f.dateOf(f.clock) }

func (f *model) dateOf(t time.Time) string { return t.In(f.opt.Location).Format(time.DateOnly) }

// lastInstantBefore returns the last nanosecond of the clock's day, which must end before the given time.
func (f *model) lastInstantBefore(later time.Time) time.Time {
	today := f.dayOf()
	isLater := func(nanoseconds int) bool { return f.dateOf(f.clock.Add(time.Duration(nanoseconds))) > today }
	left := sort.Search(int(later.Sub(f.clock)), isLater)
	return f.clock.Add(time.Duration(left - 1))
}

// endDaysBefore records the number of messages per user for each day before the given local date.
func (f *model) endDaysBefore(today string) {
	for id, messages := range f.days {
		if id.day < today {
			f.series.observe("bot_user_messages", id.pair.labels(nil), float64(messages))
			delete(f.days, id)
		}
	}
}

// exposeGauges computes the gauges for open chats, waits and rolling windows at the final stream
// time.
func (f *model) exposeGauges() {
	for _, c := range f.chats {
		f.exposeChat(c)
	}
	for _, window := range f.opt.Windows {
		for _, u := range f.users {
			f.exposeUser(u, window)
		}
	}
}

// exposeChat adds an open chat to the gauges. The handover gauges need no check of c.started,
// because asking for a human agent always starts the chat.
func (f *model) exposeChat(c *chat) {
	l := c.pair.labels(nil)
	if c.started {
		f.series.add("bot_chats_open", l, 1)
	}
	if c.waits {
		f.series.add("bot_handover_waiting", l, 1)
		if secondsBetween(c.waitingSince, f.clock) > 300 {
			f.series.add("bot_handover_overdue", l, 1)
		}
		oldest := key("bot_handover_oldest_wait_seconds", l)
		f.series[oldest] = max(f.series[oldest], secondsBetween(c.waitingSince, f.clock))
		if waited := secondsBetween(c.waitingSince, f.clock); waited <= 3600 {
			f.series.add("bot_handover_waiting_recent", l, 1)
			recent := key("bot_handover_oldest_recent_wait_seconds", l)
			f.series[recent] = max(f.series[recent], waited)
		}
	}
}

func (s activeSeries) labels(window Window) labels {
	return s.pair.labels(labels{"device": s.device, "browser": s.browser, "window": window.Label})
}

func (f *model) exposeUser(u *user, window Window) {
	p := u.series.pair
	cohort := func(name string) labels { return p.labels(labels{"cohort": name, "window": window.Label}) }
	if f.within(u.lastHour, window.Length) {
		f.series.add("bot_users_active", u.series.labels(window), 1)
		f.series.add("bot_users_cohort", cohort("active"), 1)
	}
	if f.within(u.firstHour, window.Length) {
		f.series.add("bot_users_cohort", cohort("new"), 1)
	}
	if f.within(u.lastReturn, window.Length) {
		f.series.add("bot_users_cohort", cohort("returning"), 1)
	}
	if f.within(u.lastAsked, window.Length) {
		f.series.add("bot_handover_users_active", p.labels(labels{"window": window.Label}), 1)
	}
}
