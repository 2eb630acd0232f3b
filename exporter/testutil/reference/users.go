package reference

import "time"

// personKey identifies a person across devices and browsers.
type personKey struct{ bot, channel, user string }

// person holds a person's most recently reported device and browser, and the person's last chat.
type person struct {
	device, browser string
	last            int64    // hour of the person's last activity, or of the record's creation if there was none
	lastChat        *contact // chat that last came to belong to the person; nil if there is none
}

// userKey identifies a person on one device and browser. The device and browser are label values,
// so they may be "__other__". The bot, channel and user ID are as given in the events.
type userKey struct {
	personKey
	device, browser string
}

// user is the state of one person on one device and browser. Times are whole hours or minutes since
// 1970. A field holds the constant "never" if its event has not happened yet.
type user struct {
	series              activeSeries
	firstHour, lastHour int64
	lastMinute          int64
	lastReturn          int64 // hour in which the latest return visit started
	lastAsked           int64 // hour of the latest handover request
}

const never = -1 << 62

// activeSeries holds the labels of a bot_users_active series, except for the window.
type activeSeries struct {
	pair
	device, browser string
}

// dayKey identifies a user on one local date, in the format 2006-01-02.
type dayKey struct {
	userKey
	day  string
	pair pair
}

// seenUser is the user whom an event marked as active, with the time of that activity.
type seenUser struct {
	user *user
	id   userKey
	at   time.Time
}

// seenAt returns the event time or the stream time, whichever is earlier.
func (f *model) seenAt(ev timedEvent) time.Time {
	if ev.at.After(f.clock) {
		return f.clock
	}
	return ev.at
}

// identify determines the user, device and browser of an event. It also stores the values that the
// event reports in the open chat and in the person's record.
//
// The user comes from the event, or else from the chat. The device and the browser each come from
// the first source that has a value: the event, its user agent, the open chat, the person's record,
// and finally "unknown".
//
// If an event reports a new user for its chat, that person inherits the chat's device and browser,
// unless the event reports its own.
func (f *model) identify(ev timedEvent, c *chat) identity {
	named := identity{user: ev.User}
	named.device, named.browser = ev.deviceAndBrowser()
	id := named
	if c != nil {
		if named.user != "" && named.user != c.known.user {
			named.device = firstOf(named.device, c.known.device)
			named.browser = firstOf(named.browser, c.known.browser)
		}
		remember(&c.known.user, named.user)
		remember(&c.known.device, named.device)
		remember(&c.known.browser, named.browser)
		id = c.known
	}
	if id.user == "" {
		return id
	}
	key := personKey{ev.Bot, ev.Channel, id.user}
	before := person{last: never}
	if p := f.known(key); p != nil {
		before = *p
	}
	id.device = firstOf(id.device, before.device, unknown)
	id.browser = firstOf(id.browser, before.browser, unknown)
	if named.device != "" || named.browser != "" {
		now := before
		remember(&now.device, named.device)
		remember(&now.browser, named.browser)
		// Decision: Reporting a device or browser is not user activity, so it does not extend the
		// retention period. For a person without any activity, the period starts at the first
		// report.
		if now.last == never {
			now.last = hourOf(f.seenAt(ev))
		}
		f.persons[key] = &now
		f.rename(key, before, named, id)
	}
	return id
}

// personOf returns a person's record. If there is none, it creates a record that was last active at
// the given time.
//
// Decision: Naming a chat's user does not count as seeing that user. A person who was never seen is
// retained as if they had been seen when they were first named.
func (f *model) personOf(key personKey, at time.Time) *person {
	if f.known(key) == nil {
		f.persons[key] = &person{last: hourOf(at)}
	}
	return f.persons[key]
}

// known returns a person's record, or nil if the person was not seen within the retention period.
// It checks for expiry itself, because a very old event can create a record that has already
// expired.
func (f *model) known(key personKey) *person {
	if p := f.persons[key]; p != nil && f.within(p.last, f.opt.UserRetention) {
		return p
	}
	return nil
}

func remember(known *string, named string) { *known = firstOf(named, *known) }

// firstOf returns the first non-empty string.
func firstOf(texts ...string) string {
	for _, text := range texts {
		if text != "" {
			return text
		}
	}
	return ""
}

// rename avoids counting a person twice when their device or browser is reported for the first
// time. It moves the person's user record from the label value "unknown" to the reported value,
// unless a record with that value already exists. The user is not counted as new again and keeps
// the day's message count.
//
// Decision: The reported value counts against the label's limit only if there is a user to move.
func (f *model) rename(key personKey, before person, named, now identity) {
	was := now
	if named.device != "" && before.device == "" {
		was.device = unknown
	}
	if named.browser != "" && before.browser == "" {
		was.browser = unknown
	}
	from := userKey{key, f.peekLabel("device", was.device, f.opt.MaxDevices), f.peekLabel("browser", was.browser, f.opt.MaxBrowsers)}
	u := f.users[from]
	if u == nil || was == now {
		return
	}
	device, _ := f.limits.limited("device", now.device, f.opt.MaxDevices)
	browser, _ := f.limits.limited("browser", now.browser, f.opt.MaxBrowsers)
	to := userKey{key, device, browser}
	if f.users[to] != nil {
		return
	}
	f.moveToPair(from, u, f.pairOf(key.bot, key.channel))
	delete(f.users, from)
	f.users[to] = u
	u.series.device = device
	u.series.browser = browser
	for day, messages := range f.days {
		if day.userKey == from {
			delete(f.days, day)
			day.userKey = to
			f.days[day] += messages
		}
	}
}

// peekLabel returns the label value for a device or browser, which is "__other__" beyond the limit.
// Unlike limits.limited, it does not use up the limit.
func (f *model) peekLabel(scope, value string, limit int) string {
	label := cleanLabel(value)
	if f.limits[scope][label] || len(f.limits[scope]) < limit {
		return label
	}
	return other
}

// see records the activity of an identified user.
func (f *model) see(ev timedEvent, c *chat, id identity, p pair) *seenUser {
	at := f.seenAt(ev)
	hour, minute := hourOf(at), minuteOf(at)
	key := personKey{ev.Bot, ev.Channel, id.user}
	if f.known(key) == nil {
		f.persons[key] = &person{last: never}
	}
	f.persons[key].last = max(f.persons[key].last, hour)
	device, deviceOver := f.limits.limited("device", id.device, f.opt.MaxDevices)
	browser, browserOver := f.limits.limited("browser", id.browser, f.opt.MaxBrowsers)
	uid := userKey{key, device, browser}
	u := f.users[uid]
	f.moveToPair(uid, u, p)
	if u == nil {
		u = &user{series: activeSeries{p, device, browser}, firstHour: hour, lastHour: hour, lastMinute: minute, lastReturn: never,
			lastAsked: never}
		f.users[uid] = u
		f.series.add("bot_users_new_total", p.labels(labels{"device": device, "browser": browser}), 1)
		// Decision: Label overflow is recorded only for bot_users_new_total, and not for the
		// bot_users_active gauge.
		if deviceOver {
			f.overflow("bot_users_new_total", "device")
		}
		if browserOver {
			f.overflow("bot_users_new_total", "browser")
		}
	} else if minute-u.lastMinute >= int64(f.opt.VisitGap/time.Minute) { // a return visit
		u.lastReturn = hour
		f.series.add("bot_user_returns_total", p.labels(nil), 1)
	}
	u.lastHour = max(u.lastHour, hour)
	u.lastMinute = max(u.lastMinute, minute)
	if c != nil && c.askedUnknown { // attribute an earlier request from an unknown user to this user
		c.askedUnknown = false
		u.asked(at)
	}
	return &seenUser{u, uid, at}
}

func (u *user) asked(at time.Time) { u.lastAsked = max(u.lastAsked, hourOf(at)) }

// expireUsers removes the users and persons who were not seen within the retention period.
//
// Decision: Retention uses whole hours, like the rolling windows. At hour H, a user is retained if
// they were last seen in (H-retention, H].
func (f *model) expireUsers() {
	for id, u := range f.users {
		if !f.within(u.lastHour, f.opt.UserRetention) {
			delete(f.users, id)
		}
	}
	for key, p := range f.persons {
		if !f.within(p.last, f.opt.UserRetention) {
			delete(f.persons, key)
		}
	}
}
