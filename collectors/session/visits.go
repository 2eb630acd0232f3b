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

// VisitsSection is the name of the checkpoint section that holds users.pastMidnight.
const VisitsSection = "session.visits"

// pastMidnight tells the date of a user's latest return and handover request in time zones such as India's.
// A user record has only their hours in UTC, and in those zones one such hour spans midnight. Each field
// holds the hour if the event was in the part after midnight.
type pastMidnight struct{ returned, asked uint32 }

func putPastMidnight(w *codec.Writer, p *pastMidnight) {
	w.Uint(uint64(p.returned))
	w.Uint(uint64(p.asked))
}

func getPastMidnight(r *codec.Reader, p *pastMidnight) {
	p.returned = uint32(r.Uint())
	p.asked = uint32(r.Uint())
}

func (u *users) pastMidnightExpired(p *pastMidnight) bool {
	return max(p.returned, p.asked)+u.retention <= u.hour
}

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

// reportVisits adds the visits that a sighting implies to f.
func (t *State) reportVisits(f *Fact, id table.Key, s *sighting, asks bool) {
	if !s.fresh && s.minute <= s.before.last && !asks {
		return
	}
	today := t.dateOf(s.minute)
	add := func(v Visit) {
		if v.Previous < today {
			v.Date = today
			v.Users = 1
			f.Visits = append(f.Visits, v)
		}
	}
	lastSeen := Never
	if s.fresh {
		add(Visit{Cohort: CohortNew, Previous: Never})
	} else {
		lastSeen = t.dateOf(s.before.last)
	}
	add(Visit{Cohort: CohortActive, Device: f.Device, Browser: f.Browser, Previous: lastSeen})
	if !s.returns && !asks {
		return
	}
	late, _ := t.users.pastMidnight.Get(id)
	if s.returns {
		add(Visit{Cohort: CohortReturning, Previous: t.dateOfHour(s.before.returned.hour(), late.returned)})
	}
	if asks {
		add(Visit{Cohort: CohortRequestedHandover, Previous: t.dateOfHour(s.before.asked.hour(), late.asked)})
	}
	if hour := s.minute / 60; t.dateOf(60*hour) != today {
		stored, _ := t.users.pastMidnight.Put(id)
		if s.returns {
			stored.returned = hour
		}
		if asks {
			stored.asked = max(stored.asked, hour)
		}
	}
}

// dateOfHour returns the date of an hour in a user record, given the matching field of pastMidnight.
func (t *State) dateOfHour(hour, pastMidnight uint32) Date {
	switch hour {
	case 0:
		return Never
	case pastMidnight:
		return t.dateOf(60*hour + 59)
	default:
		return t.dateOf(60 * hour)
	}
}

// reportRenamedUser adds the visits that move a user to the device and browser that have become known.
func (t *State) reportRenamedUser(f *Fact, lastSeen uint32, from, to client) {
	add := func(c client, users int) {
		v := Visit{Cohort: CohortActive, Device: labelText(t.devices, c.device), Browser: labelText(t.browsers, c.browser), Users: users}
		t.correctVisit(f, v, t.dateOf(lastSeen))
	}
	add(from, -1)
	add(to, 1)
}

// correctVisit adds v.Users to the runs of days that include both the date of an earlier visit and the event.
func (t *State) correctVisit(f *Fact, v Visit, visited Date) {
	if visited == Never {
		return
	}
	v.Date = max(visited, t.dateOf(minuteOf(min(f.At, t.clock))))
	v.Previous = Never
	f.Visits = append(f.Visits, v)
	if visited < v.Date { // The two visits cancel each other out in a run of days that starts after the earlier visit.
		v.Previous = visited
		v.Users = -v.Users
		f.Visits = append(f.Visits, v)
	}
}
