package baseline

import (
	"math"
	"slices"
)

// In its first week, a profile cannot tell a weekend or an incident from an ordinary day by comparing it with other days.

// isMidweek reports whether a day is one from Monday to Thursday, which are working days almost everywhere.
func isMidweek(number int64) bool {
	const epochWeekday = 3 // the Unix epoch is three days after a Monday
	return (number+epochWeekday)%daysPerWeek < 4
}

// comparableDays leaves out a first weekend once working days have enough observations. Some rates are very different at weekends.
func comparableDays(scale Scale, days []lesson) []lesson {
	const enough = 100
	if scale != Rate || len(days) > daysPerWeek {
		return days
	}
	midweek := slices.DeleteFunc(slices.Clone(days), isWeekend)
	if sizeOf(midweek) < enough {
		return days
	}
	return midweek
}

func isWeekend(l lesson) bool { return !isMidweek(l.number) }

// openingRate returns the highest rate that the opening of a help desk can explain in an hour of the day with the given
// number. It is 0 once that hour has been seen on a working day.
func openingRate(days []lesson, number int64, hour int, rates *rhythm) float64 {
	const closedRate, factor = 0.07, 2.5
	hasHour := func(l lesson) bool { return isMidweek(l.number) && l.hours[hour].size > 0 }
	switch {
	case len(days) >= daysPerWeek || slices.ContainsFunc(days, hasHour):
		return 0
	case slices.Min(rates[:]) < closedRate || isMidweek(number) && slices.ContainsFunc(days, isWeekend):
		return 1
	}
	return min(factor*slices.Max(rates[:]), 1)
}

// heldForecast is a forecast from the observations before a possible incident.
type heldForecast struct {
	*forecast
	base  *forecast // the profile's forecast, which it replaces
	start int64     // the first hour that it leaves out
}

// forecast returns the profile's forecast, unless that has learned from an incident that began in the first week. The earlier
// observations then take its place, until the incident has five times as many or has lasted two weeks.
func (s *Subject) forecast() *forecast {
	const maxObservations, maxHours = 5, 2 * hoursPerWeek
	p := s.profile
	f := p.currentForecast()
	change := s.possibleIncident()
	start := change.since / minutesPerHour
	isLearned := start < f.until
	if change.isEmpty() || !isLearned || start-f.from >= hoursPerWeek || p.hour-start > maxHours {
		return f
	}
	if s.held.base != f || s.held.start != start {
		s.held = heldForecast{newForecast(p.scale, p.daysBetween(f.from, start), p.today.number), f, start}
	}
	if !s.held.known || change.count > maxObservations*s.held.size {
		return f
	}
	return s.held.forecast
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
	u := f.hours[s.profile.hour%hoursPerDay]
	if !f.known || s.hasOpenIncident() {
		return u, f.known
	}
	if s.profile.mayBeLaunching(f) {
		u.opening = 1
		u.floor = 0
		u.tolerance = max(u.tolerance, maxTolerance*math.Abs(s.spec.Scale.Worst-u.value))
	}
	if s.spec.Staffed && u.opening > 0 {
		u.tolerance = max(u.opening-u.value, minRateTolerance)
		return u, u.opening < 1
	}
	return u, true
}
