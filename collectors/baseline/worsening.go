package baseline

import "time"

// An incident can stay open for weeks, so it must not hide an outage. A worsening is an incident within an incident. The second
// worsening does the same for the first.

const (
	// MaxWorsenings is the number of times that an incident can become much worse.
	MaxWorsenings = 2
	// minWorsening is the smallest tolerance of a worsening, as a share of the scale.
	minWorsening = 0.15
)

// worsening tests whether a KPI is much worse than an open incident has been.
type worsening struct {
	detector
	level float64 // the size of that incident before the detector's runs began
}

// watchWorsenings passes observations to the worsenings, and reports whether they opened one.
func (s *Subject) watchWorsenings(latest evidence, late overdue, u *usual) (opened bool) {
	if !s.detectors[0].incident.isOpen() {
		s.closeStaleWorsenings(latest.since)
		return false
	}
	minute := latest.since
	settling := int64(max(s.spec.Aftermath, time.Hour) / time.Minute) // an incident takes time to reach its full size
	spec := *s.spec
	if spec.Repeats { // during an incident, all failures of a retry loop are tested
		spec.Spare += MaxRepeats
	}
	latest.tolerance = max(latest.tolerance, minWorsening*latest.count)
	rate := (u.value - spec.Scale.Best) / (spec.Scale.Worst - spec.Scale.Best)

	outer := &s.detectors[0]
	for i := range s.worsenings {
		w := &s.worsenings[i]
		if !outer.incident.isOpen() || minute-outer.incident.opened < settling {
			break
		}
		if w.runs[0].isEmpty() && !w.incident.isOpen() {
			w.level = outer.highestLevel()
		}
		latest.expected += w.level * latest.count
		latest.variance *= variance(rate+w.level) / variance(rate)
		moreFailures := 1 + w.level/max(rate, minVariance)
		late = overdue{moreFailures * late.before, moreFailures * late.after}
		rate += w.level

		if !u.hides(&w.incident) {
			w.watchShift(&latest, late, &spec, s.isClosedDesk)
		}
		opened = opened || w.incident.opened == minute
		outer = &w.detector
	}
	return opened
}

// highestLevel returns an upper bound for the size of the open incident. Its estimated start may be too early, so the shorter
// runs that opened it count too.
func (d *detector) highestLevel() float64 {
	in := &d.incident
	level := max(in.size()+in.sizeError(), 0)
	for i := range d.runs {
		if r := &d.runs[i]; !r.isEmpty() && r.since <= in.opened {
			level = max(level, r.size()+r.sizeError())
		}
	}
	return level
}

// closeStaleWorsenings closes the worsenings of the incidents that have ended.
func (s *Subject) closeStaleWorsenings(minute int64) {
	outer := &s.detectors[0].incident
	for i := range s.worsenings {
		w := &s.worsenings[i]
		if !outer.isOpen() {
			w.close(minute)
			w.level = 0
		}
		outer = &w.incident
	}
}

// describeWorsenings returns the deviations of the open worsenings. It replaces total with the observations of the latest.
func (s *Subject) describeWorsenings(total *evidence) (deviations [MaxWorsenings]float64) {
	level := 0.0
	for i := range s.worsenings {
		w := &s.worsenings[i]
		if !w.incident.isOpen() {
			break
		}
		deviations[i] = w.incident.peak
		level += w.level
		*total = w.incident.total()
		total.expected -= level * total.count
	}
	return deviations
}

// HasWorsened reports whether the worsening with the given index has ever been open.
func (s *Subject) HasWorsened(i int) bool { return s.worsenings[i].incident.exists() }
