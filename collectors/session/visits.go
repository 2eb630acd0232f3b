package session

import (
	"math"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/session/internal/table"
)

// Date is a calendar date, as the number of days since 1 January 1970.
type Date int32

// Never is the Previous date of a first visit. It is before every other date.
const Never Date = math.MinInt32

const secondsPerDay = 24 * 60 * 60

// DateOf returns the date of t in its time zone.
func DateOf(t time.Time) Date {
	year, month, day := t.Date()
	return Date(time.Date(year, month, day, 0, 0, 0, 0, time.UTC).Unix() / secondsPerDay)
}

func (d Date) String() string {
	return time.Unix(int64(d)*secondsPerDay, 0).UTC().Format(time.DateOnly)
}

// Visit reports the first time on a day that a user belongs to a cohort. Visits give the number of unique
// users for any run of days without identifying anybody: add up the Users of the visits whose Date is in
// that run and whose Previous date is before it.
type Visit struct {
	Cohort          Cohort
	Device, Browser string // set only for CohortActive
	Date            Date
	Previous        Date // the last earlier date on which the user belonged to the cohort
	Users           int  // 1, or -1 to correct an earlier Visit
}

// VisitsSection is the name of the checkpoint section that holds users.dates.
const VisitsSection = "session.visits"

// visitDates holds the dates of a user's first visit and latest visits. They are dates of stream time, so that a report counts a
// user on the same day as the user's chat. The user's record implies them, unless an event has arrived after midnight, or an hour in
// UTC spans midnight, as in India.
type visitDates struct{ first, seen, returned, asked Date }

var noVisits = visitDates{Never, Never, Never, Never}

func putVisitDates(w *codec.Writer, d *visitDates) {
	w.Int(int64(d.first))
	w.Int(int64(d.seen))
	w.Int(int64(d.returned))
	w.Int(int64(d.asked))
}

func getVisitDates(r *codec.Reader, d *visitDates) {
	*d = visitDates{Date(r.Int()), Date(r.Int()), Date(r.Int()), Date(r.Int())}
}

func (u *users) datesExpired(d *visitDates) bool {
	return int64(d.seen)*24+int64(u.retention) <= int64(u.hour)
}

// impliedDates returns the dates of the event times in a user's record.
func (t *State) impliedDates(record *user) visitDates {
	return visitDates{
		// The hour of the first visit can span midnight, and most chats last less than an hour.
		first:    t.dateOf(min(60*record.first.hour()+59, record.last)),
		seen:     t.dateOf(record.last),
		returned: t.dateOfHour(record.returned.hour()),
		asked:    t.dateOfHour(record.asked.hour()),
	}
}

// datesOf returns the dates of the visits that were reported for a user's record.
func (t *State) datesOf(id table.Key, record *user) visitDates {
	d := t.impliedDates(record)
	if later, ok := t.users.dates.Get(id); ok {
		return visitDates{max(d.first, later.first), max(d.seen, later.seen), max(d.returned, later.returned), max(d.asked, later.asked)}
	}
	return d
}

// today returns the date of stream time.
func (t *State) today() Date { return t.dateOf(minuteOf(t.clock)) }

// zoneOffset caches the offset of the time zone for a range of Unix seconds, because a lookup can cost as much as the
// rest of applying an event. The cache is not saved in checkpoints.
type zoneOffset struct{ from, to, seconds int64 }

// dateOf returns the local date of a minute that minuteOf has returned.
func (t *State) dateOf(minute uint32) Date {
	at := (int64(minute) - int64(minuteOf(0))) * 60
	offset := t.offset
	if at < offset.from || at >= offset.to {
		offset = lookUpOffset(time.Unix(at, 0).In(t.cfg.Location))
	}
	if at >= t.offset.to { // most dates are recent
		t.offset = offset
	}
	return Date((at+offset.seconds+secondsPerDay)/secondsPerDay - 1) // rounds down on the last day of 1969, too
}

func lookUpOffset(t time.Time) zoneOffset {
	_, seconds := t.Zone()
	start, end := t.ZoneBounds()
	offset := zoneOffset{start.Unix(), end.Unix(), int64(seconds)}
	if end.IsZero() {
		offset.to = math.MaxInt64
	}
	return offset
}

// reportVisits adds the visits that a sighting on the given date implies to f.
func (t *State) reportVisits(f *Fact, id table.Key, s *sighting, date Date, asks bool) {
	if !s.fresh && !s.returns && !asks && t.dateOf(s.before.last) >= date {
		return
	}
	dates := noVisits
	if !s.fresh {
		dates = t.datesOf(id, &s.before)
	}
	add := func(v Visit, latest *Date) {
		if *latest < date {
			v.Date = date
			v.Previous = *latest
			v.Users = 1
			f.Visits = append(f.Visits, v)
			*latest = date
		}
	}
	if s.fresh {
		add(Visit{Cohort: CohortNew}, &dates.first)
	}
	add(Visit{Cohort: CohortActive, Device: f.Device, Browser: f.Browser}, &dates.seen)
	if s.returns {
		add(Visit{Cohort: CohortReturning}, &dates.returned)
	}
	if asks {
		add(Visit{Cohort: CohortRequestedHandover}, &dates.asked)
	}
	record, _ := t.users.known.Get(id)
	if dates == t.impliedDates(&record) {
		t.users.dates.Delete(id)
		return
	}
	stored, _ := t.users.dates.Put(id)
	*stored = dates
}

// dateOfHour returns the date on which an hour in a user record begins.
func (t *State) dateOfHour(hour uint32) Date {
	if hour == 0 {
		return Never
	}
	return t.dateOf(60 * hour)
}

// reportRenamedUser adds the visits that move a user to the device and browser that have become known.
func (t *State) reportRenamedUser(f *Fact, lastSeen Date, from, to client) {
	add := func(c client, users int) {
		v := Visit{Cohort: CohortActive, Device: labelText(t.devices, c.device), Browser: labelText(t.browsers, c.browser), Users: users}
		t.correctVisit(f, v, lastSeen)
	}
	add(from, -1)
	add(to, 1)
}

// correctVisit adds v.Users to the runs of days that include both the date of an earlier visit and the event.
func (t *State) correctVisit(f *Fact, v Visit, visited Date) {
	if visited == Never {
		return
	}
	v.Date = max(visited, t.today())
	v.Previous = Never
	f.Visits = append(f.Visits, v)
	if visited < v.Date { // The two visits cancel each other out in a run of days that starts after the earlier visit.
		v.Previous = visited
		v.Users = -v.Users
		f.Visits = append(f.Visits, v)
	}
}
