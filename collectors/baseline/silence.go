package baseline

import (
	"math"
	"time"
)

const hoursPerWeek = daysPerWeek * hoursPerDay

// Silence describes the time since a subject's latest observation.
type Silence struct {
	Length time.Duration
	// Usual is the highest number of observations that any hour of the silence usually has at least. It is 0 once the
	// silence has lasted a week.
	Usual float64
	// Interrupted is like Usual, but only for the hours that follow a matching level of activity. It tells an outage from a
	// public holiday, which is quiet from the start.
	Interrupted float64
}

// Silence returns the subject's silence at a time in Unix nanoseconds. Its usual numbers never fall while it lasts, so an
// alert on them does not resolve at night.
func (s *Subject) Silence(now int64) Silence {
	silence := Silence{Length: max(time.Duration(now-s.last), 0)}
	if silence.Length > maxIdle*time.Minute {
		return silence
	}
	first := s.last / int64(time.Hour)
	last := (s.last + int64(silence.Length)) / int64(time.Hour)
	for hour := first; hour <= last; hour++ {
		usual, interrupted := s.profile.usualCount(hour, first)
		silence.Usual = max(silence.Usual, usual)
		silence.Interrupted = max(silence.Interrupted, interrupted)
	}
	return silence
}

// usualCount returns the values of a [Silence] for one of its hours.
func (p *Profile) usualCount(hour, silentSince int64) (usual, interrupted float64) {
	const (
		busyHours   = 3   // an interruption follows at least this many hours' worth of observations
		closedShare = 0.1 // a weekday with less than this share of the day before is a day off
	)
	yesterday, _ := p.leastAround(hour - hoursPerDay)
	lastWeek, hasLastWeek := p.leastAround(hour - hoursPerWeek)
	weekBefore, hasWeekBefore := p.leastAround(hour - 2*hoursPerWeek)
	dayBeforeLastWeek, hasDayBefore := p.leastAround(hour - hoursPerWeek - hoursPerDay)
	if !hasDayBefore {
		dayBeforeLastWeek = yesterday
	}
	if hasLastWeek && max(lastWeek, weekBefore) < closedShare*dayBeforeLastWeek {
		yesterday = 0
	}

	// Yesterday may have been another kind of day, so it counts only if today began alike.
	justBefore := p.countIn(hour-6, hour)
	usual = max(lastWeek, min(yesterday, justBefore))
	interrupted = max(min(lastWeek, p.countIn(hour-12, hour)/busyHours), min(yesterday, justBefore/busyHours))
	if hasWeekBefore { // a campaign yesterday or last week was an exception
		lastRate := max(p.at(silentSince).count, p.at(silentSince-1).count)
		interrupted = min(interrupted, max(2*weekBefore, float64(lastRate)))
	}
	return usual, interrupted
}

// leastAround returns the lowest count within two hours of an hour, which allows for a change of the clocks. It returns
// false if the profile does not reach back that far.
func (p *Profile) leastAround(hour int64) (count float64, known bool) {
	const reach = 2
	count = math.Inf(1)
	for h := hour - reach; h <= hour+reach; h++ {
		count = min(count, float64(p.at(h).count))
	}
	return count, hour-reach >= p.firstHour()
}

// countIn returns the number of observations from one hour through another.
func (p *Profile) countIn(first, last int64) (count float64) {
	for hour := first; hour <= last; hour++ {
		count += float64(p.at(hour).count)
	}
	return count
}
