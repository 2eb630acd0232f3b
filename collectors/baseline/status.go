package baseline

import (
	"math"
	"time"
)

// Status is the result of one test of a subject.
type Status struct {
	// Deviation says how unusual the KPI is. It is at least 1 during an incident, where it is the highest value so far.
	Deviation float64

	// The other fields are zero unless an incident is open.
	Explained  float64                // takes the place of Deviation if an incident of one of Spec.Causes explains this incident
	Worsened   [MaxWorsenings]float64 // the deviation of each open worsening, unless the incident is explained
	Start      int64                  // estimated, in Unix nanoseconds; it is the start of the latest open worsening, if any
	Recovering int64                  // the start of a recovery that is likely but not yet certain, in Unix nanoseconds; 0 if there is none
	// These sums cover the time since the start, and are in the KPI's unit.
	Observations, Observed, Expected float64
}

// Status returns the result of the test with the given index in Spec.Tests. If the monitor has not advanced to now because
// no message has arrived, the result anticipates that.
func (s *Subject) Status(test int, now int64) Status {
	if minuteOf(now)-minuteOf(s.last) > maxIdle {
		return Status{}
	}
	return s.At(now).status(test)
}

func (s *Subject) status(test int) Status {
	d := &s.detectors[test]
	if !d.incident.isOpen() {
		return Status{Deviation: d.deviation}
	}
	total := d.incident.total()
	var worsened [MaxWorsenings]float64
	if test == 0 && !d.incident.explained {
		worsened = s.describeWorsenings(&total)
	}
	if s.spec.Tests[test] == Better {
		total = total.mirrored()
	}
	scale := s.spec.Scale
	unit := scale.Worst - scale.Best
	status := Status{
		Deviation:    d.incident.peak,
		Worsened:     worsened,
		Start:        total.since * int64(time.Minute),
		Observations: total.count,
		Observed:     math.Round(total.count*scale.Best + unit*total.observed),
		Expected:     total.count*scale.Best + unit*total.expected,
	}
	const likely = 0.4 // share of the evidence that ends an incident
	if in := &d.incident; s.spec.Tests[test] != Collapse && in.recoveryProgress() > likely && !s.isClosedDesk(in) {
		status.Recovering = in.recovery.since * int64(time.Minute)
	}
	if d.incident.explained {
		status.Explained, status.Deviation = status.Deviation, 0
	}
	if scale == Score {
		status.Observed /= percent
		status.Expected /= percent
	}
	return status
}

// Or combines the results of two subjects that measure the same KPI. It prefers the facts of s.
func (s Status) Or(other Status) Status {
	if other.Start == 0 {
		return s
	}
	if s.Start == 0 {
		return other
	}
	combined := s
	if other.Worsened[0] > 0 && s.Worsened[0] == 0 {
		combined = other
	}
	combined.Deviation = max(s.Deviation, other.Deviation)
	combined.Explained = 0
	if combined.Deviation == 0 {
		combined.Explained = max(s.Explained, other.Explained)
	}
	for i := range combined.Worsened {
		combined.Worsened[i] = max(s.Worsened[i], other.Worsened[i])
	}
	return combined
}
