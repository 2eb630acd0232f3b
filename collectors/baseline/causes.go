package baseline

import (
	"math"
	"slices"
	"time"
)

const (
	// simultaneous is the number of minutes by which the incident of an effect can precede that of its cause.
	simultaneous = 10
	// sharedReach is the factor between the excess of a shared service and the excess that it explains. It is above 1,
	// because one failed call can spoil a chat that has several.
	sharedReach = 3
)

// explain marks a new incident if the incident of another KPI has caused it, so that one problem is reported once.
// Such an incident ends with the aftermath of its cause. If the KPI is still bad then, it gets an incident of its own.
func (s *Subject) explain(minute int64) {
	if len(s.spec.Causes) == 0 {
		return
	}
	for i := range s.spec.Tests {
		d := &s.detectors[i]
		in := &d.incident
		mayHaveCause := in.explained || minute-in.opened <= simultaneous || s.judged == in.opened
		if !in.isOpen() || !mayHaveCause {
			continue
		}
		in.explained = in.explained || s.hasCause(in, in.since)
		if in.explained && !s.hasCause(in, minute) {
			d.close(minute)
		}
	}
}

// hasCause reports whether the subject's incident has a cause whose aftermath lasted until after the given minute.
func (s *Subject) hasCause(effect *incident, minute int64) bool {
	aftermath := int64(s.spec.Aftermath / time.Minute)
	return slices.ContainsFunc(s.monitor.troubled[s.bot], func(other *Subject) bool {
		cause := &other.detectors[0].incident
		switch {
		case !slices.Contains(s.spec.Causes, other.spec.Name):
			return false
		case !cause.wasOpenSince(minute-aftermath) || effect.opened < cause.since-simultaneous:
			return false
		case other.spec.Shared:
			return math.Abs(effect.size()) <= sharedReach*cause.size()
		}
		return other.channel == s.channel
	})
}
