package baseline

import (
	"slices"
	"time"
)

const (
	hoursPerWeek = daysPerWeek * hoursPerDay
	busyHours    = 3 // an interruption follows at least this many hours' worth of observations
)

// Silence describes the time since a subject's latest observation.
type Silence struct {
	Length time.Duration
	// Usual is the number of observations that the current hour usually has at least, or the highest such number since the
	// silence was three hours long. It is 0 once the silence has lasted a week.
	Usual float64
	// Interrupted is the highest such number among all hours that follow a matching level of activity. It tells an outage from a
	// public holiday, which is quiet from the start.
	Interrupted float64
	// Initial is like Interrupted, but only for the first minutes of the silence.
	Initial float64
}

// Silence returns the subject's silence at a time in Unix nanoseconds. Its usual numbers outlast their hour, so an
// alert on them does not resolve at night.
func (s *Subject) Silence(now int64) Silence {
	if s.profile.isEmpty() { // after a reset, the bot may be gone for good
		return Silence{}
	}
	length := max(time.Duration(now-s.last), 0)
	if length > maxIdle*time.Minute {
		return Silence{Length: length}
	}
	from := float64(s.last) / float64(time.Hour)
	until := from + length.Hours()
	if s.silentUntil == 0 || s.silentUntil > int64(until) {
		s.silence = Silence{}
		s.silentUntil = int64(from)
	}
	for ; s.silentUntil < int64(until); s.silentUntil++ {
		s.silence.extend(s.profile, s.silentUntil, from, until)
	}
	silence := s.silence
	silence.Length = length
	silence.extend(s.profile, int64(until), from, until)
	return silence
}

// extend adds an hour to a silence that lasts from one time until another. All times are in hours.
func (s *Silence) extend(p *Profile, hour int64, from, until float64) {
	const firstMinutes, firstHours = 10.0, 3
	start := float64(hour)
	usual, interrupted := p.usualCount(partOfHour{hour, max(from-start, 0), min(until-start, 1)}, int64(from))
	if start <= from+firstHours { // a small bot can fall silent early in the evening by chance
		s.Usual = 0
	}
	s.Usual = max(s.Usual, usual)
	s.Interrupted = max(s.Interrupted, interrupted)
	if start <= from+firstMinutes/minutesPerHour {
		s.Initial = s.Interrupted
	}
}

// partOfHour is the part of an hour between two fractions of it.
type partOfHour struct {
	hour        int64
	from, until float64
}

// usualCount returns the values of a [Silence] for one of its hours.
func (p *Profile) usualCount(silent partOfHour, silentSince int64) (usual, interrupted float64) {
	const closedShare = 0.1 // a time with less than this share of yesterday's count is a weekly closure
	yesterday, _ := p.leastAround(silent, hoursPerDay)
	lastWeek, hasLastWeek := p.leastAround(silent, hoursPerWeek)
	weekBefore, hasWeekBefore := p.leastAround(silent, 2*hoursPerWeek)
	wasClosed := hasWeekBefore && max(lastWeek, weekBefore) < closedShare*yesterday
	if hasLastWeek && !hasWeekBefore { // a single gap must have been long, or it may have been an outage
		wasClosed = p.countAfter(silentSince-hoursPerWeek) < closedShare*p.countAfter(silentSince-hoursPerDay)
	}
	// If the bot had almost no traffic before that either, it was on holiday then, or has grown since.
	beganAlike := p.countBefore(silentSince-hoursPerWeek) >= closedShare*p.countBefore(silentSince)
	if wasClosed && beganAlike {
		yesterday = 0
	}

	// Yesterday may have been another kind of day, so it counts only if today began alike.
	justBefore := p.countBefore(silent.hour)
	usual = max(lastWeek, min(yesterday, justBefore))
	if hasWeekBefore && isSingleGap(lastWeek, weekBefore) { // this must not page, because New Year's Day follows Christmas by a week
		usual = max(usual, p.usualBeforeGap(silent))
	}
	interrupted = max(min(lastWeek, p.countIn(silent.hour-12, silent.hour)/busyHours), min(yesterday, justBefore/busyHours))
	if hasWeekBefore { // a campaign yesterday or last week was an exception
		lastRate := max(p.at(silentSince).count, p.at(silentSince-1).count)
		interrupted = min(interrupted, max(2*weekBefore, float64(lastRate)))
	}
	return usual, interrupted
}

// usualBeforeGap returns the usual hourly count for a time that had a gap last week. The last days limit the result, because the
// bot may have new opening hours or fewer users.
func (p *Profile) usualBeforeGap(t partOfHour) float64 {
	weeks := p.countsAround(make([]float64, Days/daysPerWeek), t, hoursPerWeek, hoursPerWeek, 0)
	days := p.countsAround(make([]float64, daysPerWeek-1), t, hoursPerDay, hoursPerDay, 0)
	return min(usualOfWeeks(weeks), slices.Max(days))
}

// leastAround returns the lowest hourly count around the same time some hours ago. The clocks may have changed since
// then, so it is 0 unless the traffic began over an hour earlier and ended over an hour later. It returns false if the
// profile does not reach back that far.
func (p *Profile) leastAround(t partOfHour, ago int64) (least float64, known bool) {
	const (
		margin      = 0.3 // of an hour, because the count of an hour tells only roughly how much of it had traffic
		aroundBreak = 1.4 // two hours with less than this many hours' worth of observations had a break
	)
	hour := t.hour - ago
	known = hour-2 >= p.firstHour()
	count := func(offset int64) float64 { return float64(p.at(hour + offset).count) }
	previous, same, next := count(-1), count(0), count(1)
	if previous+same < aroundBreak*min(count(-2), next) || same+next < aroundBreak*min(previous, count(2)) {
		return 0, known
	}
	earlier := count(-2) + max(previous-(1-t.until+margin)*same, 0)
	later := count(2) + max(next-(t.from+margin)*same, 0)
	if !known { // the traffic may have begun before the profile
		earlier = previous
	}
	least = min(earlier, previous, same, next)
	if later < least && p.precedesClosing(t, ago) {
		return least, known
	}
	return min(least, later), known
}

// precedesClosing reports whether a time is clearly over an hour before the traffic ended some hours ago. It needs no
// margin, because opening hours end on the hour or the half hour.
func (p *Profile) precedesClosing(t partOfHour, ago int64) bool {
	const minMissing = 50 // observations, which chance does not explain
	same := float64(p.at(t.hour - ago).count)
	next := float64(p.at(t.hour - ago + 1).count)
	open := 0.0 // the part of the next hour before closing time
	switch {
	case next > 0.8*same:
		open = 1
	case next > 0.3*same:
		open = 0.5
	}
	if (open-t.from)*same < minMissing {
		return false
	}
	// The estimate is too rough if the clocks have gone forward. In that case, the traffic also began earlier today.
	for hour := t.hour - 18; hour < t.hour; hour++ {
		if float64(p.at(hour).count) > 2*float64(p.at(hour-ago).count)+same/10 {
			return false
		}
	}
	return true
}

// countBefore returns the number of observations in an hour and the six hours before it.
func (p *Profile) countBefore(hour int64) float64 { return p.countIn(hour-6, hour) }

// countAfter returns the number of observations in the second to fourth hour after an hour.
func (p *Profile) countAfter(hour int64) float64 { return p.countIn(hour+2, hour+4) }

// countIn returns the number of observations from one hour through another.
func (p *Profile) countIn(first, last int64) (count float64) {
	for hour := first; hour <= last; hour++ {
		count += float64(p.at(hour).count)
	}
	return count
}
