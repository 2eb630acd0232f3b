package baseline

import "math"

// The profile of a [Spec.Queue] has the requests and the acceptances of each hour, so it shows the help desk's office hours.
// In its samples, the size counts the requests, and the failures count the acceptances.

// acceptsNothing reports whether an hour has no acceptances, apart from a few just after closing time.
func (p *Profile) acceptsNothing(hour int64) bool {
	const stragglers = 8 // requests for each such acceptance
	t := p.at(hour)
	return t.sum <= t.count/stragglers
}

// isUnattended reports whether an hour is part of a time in which several requests arrived, and none was accepted.
func (p *Profile) isUnattended(hour int64) bool {
	const several = 5
	if !p.acceptsNothing(hour) {
		return false
	}
	requests := p.at(hour).count
	for _, step := range []int64{-1, 1} {
		for i := int64(1); i <= hoursPerDay && requests < several && p.acceptsNothing(hour+i*step); i++ {
			requests += p.at(hour + i*step).count
		}
	}
	return requests >= several
}

// isUsuallyClosed reports whether the desk was unattended at about this hour last week, or yesterday if it is in its first
// week. The clocks may have changed since then.
func (p *Profile) isUsuallyClosed(hour int64) bool {
	earlier := hour - hoursPerWeek
	for earlier-hoursPerWeek > p.firstHour() && p.workedBefore(hour) && !p.workedBefore(earlier) { // that day was a holiday
		earlier -= hoursPerWeek
	}
	if earlier <= p.firstHour() {
		earlier = hour - hoursPerDay
	}
	return p.isUnattended(earlier) || p.isUnattended(earlier-1) || p.isUnattended(earlier+1)
}

// workedBefore reports whether the desk accepted requests shortly before an hour.
func (p *Profile) workedBefore(hour int64) bool {
	const hours = 6
	return p.during(hour-hours, hour).failures > 0
}

// hasExpectedBacklog reports whether the desk is closed as usual, or is working off the requests of that time or of an incident.
func (s *Subject) hasExpectedBacklog(minute int64) bool {
	const minMinutes, maxHours = 105, 6 // from the start of the hour in which the desk opened
	p := s.profile
	hour := minute / minutesPerHour
	for opened := hour + 1; opened > hour-maxHours; opened-- {
		const recentHours = 2
		recent := p.during(max(opened, hour-recentHours), hour+1)
		isCatchingUp := recent.failures > recent.size+math.Sqrt(recent.size)
		if isCatchingUp && opened == p.firstHour() {
			return true
		}
		hasJustOpened := minute < opened*minutesPerHour+minMinutes
		mayHaveBacklog := isCatchingUp || hasJustOpened && !s.fallsBehind(opened, hour)
		if mayHaveBacklog && s.isExcused(opened-1) {
			return true
		}
	}
	return false
}

// fallsBehind reports whether the desk has accepted clearly less than its usual share of the requests at some time since it opened.
// Its queue has then grown, so no backlog explains the waits. The usual share is below 1 if the desk opens at half past.
func (s *Subject) fallsBehind(opened, now int64) bool {
	const standardErrors, minVariance = 3, 0.02
	if s.detectors[0].incident.wasOpenSince((opened - 1) * minutesPerHour) { // an outage can end at any minute
		return false
	}
	p := s.profile
	var missing, chance float64
	for hour := opened; hour <= now; hour++ {
		t := p.at(hour)
		usual := min(p.currentForecast().hours[hour%hoursPerDay].value, 1)
		missing += usual*float64(t.count) - float64(t.sum)
		chance += max(usual*(1-usual), minVariance) * float64(t.count)
		if missing > 1+standardErrors*math.Sqrt(chance) {
			return true
		}
	}
	return false
}

// isExcused reports whether the desk was unattended in an hour, and the team needs no further alert about that.
func (s *Subject) isExcused(hour int64) bool {
	p := s.profile
	if !p.isUnattended(hour) {
		return false
	}
	isFirstDay := hour-hoursPerDay < p.firstHour()
	return isFirstDay || p.isUsuallyClosed(hour) || s.detectors[0].incident.wasOpenSince(hour*minutesPerHour)
}

// acceptedWhileOpen returns the share of the latest requests in office hours that were accepted, or 0 if there were none. A desk
// that does not open, as on a holiday, is still closed. It has an incident for that, and the result falls to 0 after maxHours.
func (s *Subject) acceptedWhileOpen() float64 {
	const minRequests, minHours, maxHours = 30, 4, 6 * hoursPerDay
	p := s.profile
	start := p.hour - maxHours
	var closed [maxHours + 2]bool // by the hours since start
	for i := int64(1); i <= maxHours; i++ {
		hour := start + i
		staysClosed := closed[i-1] && p.at(hour).sum == 0
		closed[i] = staysClosed || p.acceptsNothing(hour) && p.isUsuallyClosed(hour)
	}

	var open sample
	hours := 0
	for i := int64(maxHours); i > 0 && (open.size < minRequests || hours < minHours); i-- {
		isPartlyClosed := closed[i-1] || closed[i] || closed[i+1] // a desk can open and close at half past
		if !isPartlyClosed && !s.detectors[0].incident.isOverAndIncluded(start+i) {
			open.add(p.spec.Scale.sampleOf(p.at(start + i)))
			hours++
		}
	}
	return min(open.failures/max(open.size, 1), 1)
}
