package baseline

// The few users who come while a service is closed are unlike its other users, and most of them may ask for a human agent. They are
// too few for closing_time.go to learn that.

// excuseTrickle makes the observations of a trickle count as usual, so that they open no incident. It applies only to a
// [Spec.Staffed] rate, because the other KPIs must find a dead bot at any time.
func (s *Subject) excuseTrickle(latest evidence) evidence {
	if s.spec.Staffed && !s.detectors[0].incident.isOpen() && s.profile.hasTrickle() {
		latest.expected = latest.observed
		latest.span = 1 // a run that seems longer needs less evidence
	}
	return latest
}

// hasTrickle reports whether the latest hour is one of several hours that have almost no observations.
func (p *Profile) hasTrickle() bool {
	const hours = 6
	const maxShare, maxPerHour = 0.04, 1 // the share is of the average traffic
	limit := hours * min(maxShare*p.currentForecast().perHour, maxPerHour)
	isFew := func(s sample) bool { return s.size < limit }
	current := p.during(p.hour, p.hour+1)
	if !isFew(current) {
		return false
	}
	// Last week shows whether a closure has just begun or is ending.
	if lastWeek := p.hour - hoursPerWeek; lastWeek > p.firstHour() {
		opensNow := isFew(p.during(lastWeek-1, lastWeek)) && !isFew(p.during(lastWeek, lastWeek+1))
		if opensNow {
			return false
		}
		coming := p.during(lastWeek, lastWeek+hours-1)
		coming.add(current)
		if isFew(coming) {
			return true
		}
	}
	return isFew(p.during(p.hour+1-hours, p.hour+1))
}
