package baseline

import (
	"slices"
	"time"
)

// HasIncident reports whether an incident is open.
func (s *Subject) HasIncident() bool { return s.hasOpenIncident() }

// Sum returns the number of observations and the sum of their values, in the hours from one time to another.
func (s *Subject) Sum(from, until int64) (count, sum float64) {
	for hour := from / int64(time.Hour); hour <= until/int64(time.Hour); hour++ {
		t := s.profile.at(hour)
		count += float64(t.count)
		sum += float64(t.sum)
	}
	return count, sum
}

// Failures returns the number of failures that the profile of a rate remembers, and the start of the first hour that has any.
func (s *Subject) Failures() (n float64, first int64) {
	s.profile.eachHour(func(hour int64, t *tally) {
		if n == 0 {
			first = hour * int64(time.Hour)
		}
		n += float64(t.sum)
	})
	return n, first
}

// ForgetBefore removes the hours that had ended by the given time from the profile. It changes neither totals nor incidents.
func (s *Subject) ForgetBefore(at int64) {
	p := s.edit()
	p.eachHour(func(hour int64, t *tally) {
		if hour < at/int64(time.Hour) {
			*t = tally{}
		}
	})
	p.past = slices.DeleteFunc(p.past, func(d day) bool { return d.hours == [hoursPerDay]tally{} })
	p.forecast = nil
}

// Complete replaces the hours of the subject's profile in which another profile has more observations.
func (s *Subject) Complete(other *Profile) {
	p := s.edit()
	p.eachHour(func(hour int64, t *tally) {
		if more := other.at(hour); more.count > t.count {
			*t = more
		}
	})
	p.forecast = nil
}

// eachHour visits the hours of all days, oldest first. They are counted from the Unix epoch.
func (p *Profile) eachHour(visit func(hour int64, t *tally)) {
	visitDay := func(d *day) {
		for i := range d.hours {
			visit(d.number*hoursPerDay+int64(i), &d.hours[i])
		}
	}
	for i := range p.past {
		visitDay(&p.past[i])
	}
	visitDay(&p.today)
}

// LastObserved returns the time of the latest observation.
func (s *Subject) LastObserved() int64 { return s.last }
