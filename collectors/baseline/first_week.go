package baseline

import (
	"math"
	"slices"
	"time"
)

// In its first week, a profile cannot tell a weekend or an incident from an ordinary day by comparing it with other days.

// enoughForRhythm is the number of observations that can show whether a rate is low at some times.
const enoughForRhythm = 100

// isMidweek reports whether a day is one from Monday to Thursday, which are working days almost everywhere.
func isMidweek(number int64) bool {
	return weekdayOf(number) >= time.Monday && weekdayOf(number) <= time.Thursday
}

func weekdayOf(number int64) time.Weekday {
	return time.Weekday((number + int64(time.Thursday)) % daysPerWeek)
}

// withoutFirstWeekend leaves out the weekend of a first week, once the working days have enough observations.
func withoutFirstWeekend(days []lesson) []lesson {
	if len(days) > daysPerWeek {
		return days
	}
	midweek := slices.DeleteFunc(slices.Clone(days), isWeekend)
	if sizeOf(midweek) < enoughForRhythm {
		return days
	}
	return midweek
}

func isWeekend(l lesson) bool { return !isMidweek(l.number) }

// openingRate returns the highest rate that the opening of a help desk can explain in an hour of the day with the given
// number. It is 0 once that hour has been seen on a working day.
func openingRate(days []lesson, number int64, hour int, rates *rhythm) float64 {
	const closedRate, factor = 0.07, 2.5
	seenOn := func(weekdays ...time.Weekday) bool {
		return slices.ContainsFunc(days, func(l lesson) bool { return l.hours[hour].size > 0 && slices.Contains(weekdays, weekdayOf(l.number)) })
	}
	const mondayInAmerica = 4 // the hour of a Monday at which all help desks have ended their Sunday
	if len(days) >= daysPerWeek || seenOn(time.Tuesday, time.Wednesday, time.Thursday) || hour >= mondayInAmerica && seenOn(time.Monday) {
		return 0
	}
	followsWeekend := isMidweek(number) && slices.ContainsFunc(days, isWeekend) && !seenOn(time.Friday)
	if followsWeekend || sizeOf(days) < enoughForRhythm || rates.lowestStretch() < closedRate {
		return 1
	}
	return min(factor*slices.Max(rates[:]), 1)
}

// lowestStretch returns the lowest average of six consecutive hours.
func (r *rhythm) lowestStretch() float64 {
	const length = 6
	lowest := math.Inf(1)
	for first := range hoursPerDay {
		var sum float64
		for hour := first; hour < first+length; hour++ {
			sum += r[wrap(hour)]
		}
		lowest = min(lowest, sum/length)
	}
	return lowest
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
	const minTolerances, maxObservations, maxHours = 0.8, 5, 2 * hoursPerWeek
	p := s.profile
	f := p.currentForecast()
	change := s.possibleIncident()
	start := change.since / minutesPerHour
	isLearned := start < f.until
	isLarge := change.excess() > minTolerances*change.tolerance // otherwise, the first days may just have been good ones
	if !isLarge || !isLearned || start-f.from >= hoursPerWeek || p.hour-start > maxHours {
		return f
	}
	if s.held.base != f || s.held.start != start {
		s.held = heldForecast{p.newForecast(p.daysBetween(f.from, start)), f, start}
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
	if s.profile.mayBeLaunching() {
		const launchTolerance = 0.35 // share of the way to the worst value
		u.opening = 1
		u.floor = 0
		u.tolerance = max(u.tolerance, launchTolerance*math.Abs(s.spec.Scale.Worst-u.value))
	}
	if s.spec.Staffed && u.opening > 0 {
		u.tolerance = max(u.opening-u.value, minRateTolerance)
		return u, u.opening < 1
	}
	return u, true
}
