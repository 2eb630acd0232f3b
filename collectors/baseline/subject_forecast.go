package baseline

import "math"

// partialForecast caches a forecast from some of the hours that the profile's own forecast was learned from.
type partialForecast struct {
	*forecast
	base        *forecast
	from, until int64
}

func (c *partialForecast) get(p *Profile, from, until int64) *forecast {
	if base := p.currentForecast(); c.base != base || c.from != from || c.until != until {
		*c = partialForecast{p.newForecast(p.daysBetween(from, until)), base, from, until}
	}
	return c.forecast
}

// forecast returns the profile's forecast since the launch, unless that has learned from a clear incident that began in the
// first week. The earlier observations then take its place, until the incident has five times as many or has lasted two weeks.
func (s *Subject) forecast() *forecast {
	const minTolerances, maxObservations, maxHours = 0.8, 5, 2 * hoursPerWeek
	const missingByChance = 8 // failures, among the earlier observations
	p := s.profile
	f := p.currentForecast()
	until := f.until
	if launch := s.launch(); launch > f.from {
		f = s.sinceLaunch.get(p, launch, until)
	}

	change := s.possibleIncident()
	start := change.since / minutesPerHour
	isLarge := change.excess() > minTolerances*change.tolerance
	if !isLarge || start >= until || start-f.from >= hoursPerWeek || p.hour-start > maxHours {
		return f
	}
	earlier := s.beforeIncident.get(p, f.from, start)
	observations := p.during(f.from, start).size // unlike the forecast's size, this includes a first weekend
	if !earlier.known || change.count > maxObservations*observations {
		return f
	}
	if wasLuck := change.size()*earlier.size < missingByChance; wasLuck {
		return f
	}
	return earlier
}

// possibleIncident returns the observations of an open incident, or else those that may become one.
func (s *Subject) possibleIncident() *evidence {
	for i := range s.detectors {
		if in := &s.detectors[i].incident; in.isOpen() {
			return &in.evidence
		}
	}
	return &s.detectors[0].runs[0].evidence
}

// usual returns the forecast for the hour of the latest observation. It is not known if any rate would be plausible.
func (s *Subject) usual() (_ usual, known bool) {
	f := s.forecast()
	if s.mayHaveBadStart(f) {
		return s.assumedUsual(), true
	}
	u := f.hours[s.profile.hour%hoursPerDay]
	if !f.known || s.HasOpenIncident() {
		return u, f.known
	}
	if isWeekendHour(s.profile.hour) { // few help desks open for the first time then, and an excused rise would become usual
		u.opening = 0
	}
	if s.profile.mayBeLaunching() {
		const launchTolerance = 0.35 // share of the way to the worst value
		u.opening = 1
		u.floor = 0
		u.tolerance = max(u.tolerance, launchTolerance*math.Abs(s.spec.Scale.Worst-u.value))
	}
	if s.spec.Staffed && u.opening > 0 {
		u.tolerance = max(u.opening-u.value, minRateTolerance)
		// A rate near the limit varies far more than the usual rate. Its full variance would delay a real failure at night.
		u.variance = max(u.variance, variance(min(u.opening, 0.5))/2)
		return u, u.opening < 1
	}
	return u, true
}
