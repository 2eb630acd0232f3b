package session

import (
	"sort"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session/internal/table"
)

// days counts how many messages each user sent on the current day, in the configured time zone. It
// also keeps track of how many users have each message count, so that ending a day does not have to
// iterate over all users.
type days struct {
	location *time.Location
	end      int64 // end of the current day in Unix nanoseconds; 0 before the first message
	sent     table.Map[uint32]
	users    map[dayCell]uint64
}

type dayCell struct {
	pair     metric.Pair
	messages uint32
}

func newDays(l *time.Location) days { return days{location: l, users: map[dayCell]uint64{}} }

func (d *days) due(clock int64) bool { return clock >= d.end }

// lastInstant returns the last nanosecond of the current day, or noStep if the day has nothing to report.
func (d *days) lastInstant() int64 {
	if len(d.users) == 0 {
		return noStep
	}
	return d.end - 1
}

// advance ends the current day if stream time has passed midnight. In that case, it appends to out
// how many users sent each number of messages, and resets the counts.
func (d *days) advance(clock int64, out []Day) []Day {
	if clock < d.end {
		return out
	}
	first := len(out)
	for c, n := range d.users {
		out = append(out, Day{c.pair, int64(c.messages), n})
	}
	ended := out[first:]
	sort.Slice(ended, func(i, j int) bool {
		a, b := ended[i], ended[j]
		if a.Pair != b.Pair {
			return a.Pair < b.Pair
		}
		return a.Messages < b.Messages
	})
	d.sent.Reset()
	clear(d.users)
	d.end = EndOfDay(time.Unix(0, clock).In(d.location)).UnixNano()
	return out
}

// EndOfMonth returns the first instant of the next month in t's time zone.
func EndOfMonth(t time.Time) time.Time {
	for month := t.Month(); t.Month() == month; {
		t = EndOfDay(t)
	}
	return t
}

// EndOfDay returns the first instant of the next date in t's time zone. This is midnight, unless a
// daylight saving transition skips midnight. EndOfDay avoids time.Date, which may return either of
// two instants for a midnight that is skipped or repeated.
func EndOfDay(t time.Time) time.Time {
	date := func(t time.Time) int { return t.Year()*1000 + t.YearDay() }
	for today := date(t); date(t) <= today; {
		sinceMidnight := time.Duration(t.Hour()*3600+t.Minute()*60+t.Second())*time.Second + time.Duration(t.Nanosecond())
		next := t.Add(24*time.Hour - sinceMidnight)
		// On the last day of a leap year, ZoneBounds can return an end in the past if the zone only
		// has a rule, and no explicit transitions, for that year.
		if _, change := t.ZoneBounds(); change.After(t) && change.Before(next) {
			next = change
		}
		t = next
	}
	return t
}

// add adds messages to a user's count for the day.
func (d *days) add(id table.Key, p metric.Pair, messages uint32) {
	n, _ := d.sent.Put(id)
	d.decrement(dayCell{p, *n})
	*n += messages
	d.users[dayCell{p, *n}]++
}

// decrement lowers by one the number of users who sent a given number of messages today. It does
// nothing if that number is already 0. That can happen if a user's record expired during the day
// and the user's bot or channel label then changed, because the count stays under the old label.
func (d *days) decrement(c dayCell) {
	if d.users[c] > 1 {
		d.users[c]--
	} else {
		delete(d.users, c)
	}
}

// rename transfers today's message count to a user's new key. The key changes when the user's
// device or browser becomes known.
func (d *days) rename(from, to table.Key, p metric.Pair) {
	if n, ok := d.sent.Get(from); ok {
		d.decrement(dayCell{p, n})
		d.sent.Delete(from)
		d.add(to, p, n)
	}
}
