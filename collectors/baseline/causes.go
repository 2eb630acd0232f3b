package baseline

import (
	"cmp"
	"math"
	"slices"
	"time"
)

const (
	// simultaneous is the number of minutes by which the incident of an effect can open before the incident of its cause.
	simultaneous = 10
	// startError is the number of minutes by which the estimated starts of a cause and of its effect can differ by chance.
	startError = 3 * minutesPerHour
	// reach is the factor between the excess of a cause and the excess that it explains. It is above 1, because one failed call
	// can spoil a chat that has several.
	reach = 3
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
	for i := range s.worsenings {
		if in := &s.worsenings[i].incident; in.isOpen() && !s.hasCause(in, minute) {
			s.detectors[0].incident.explained = false
		}
	}
}

// UnansweredDelay is the longest time for which a chat on a messenger stays open if its user waits for an answer. By email, such
// chats close two days before the others.
const UnansweredDelay = 24 * time.Hour

// hasCause reports whether an incident of the subject has a cause whose aftermath lasted until after the given minute.
func (s *Subject) hasCause(effect *incident, minute int64) bool {
	aftermath := int64(s.spec.Aftermath / time.Minute)
	return slices.ContainsFunc(s.monitor.troubled[s.bot], func(other *Subject) bool {
		kpi := cmp.Or(other.spec.TwinOf, other.spec.Name)
		isCause := slices.Contains(s.spec.Causes, kpi)
		if other.channel != s.channel || !isCause && kpi != s.spec.LateCause {
			return false
		}
		// A chat that the bot ends shows the cause at once, and an idle chat shows it after the delay. A problem that begins
		// in between is a new one.
		delay := max(s.Delay-other.Delay, 0)
		explainsAfter := func(cause *incident, delay int64) bool {
			delayed := *cause
			delayed.since += delay
			showsLate := cause.wasOpenSince(minute-delay-aftermath) && max(minute, effect.opened) >= delayed.since
			beganLate := showsLate && s.spec.mayResultFrom(effect, &delayed)
			switch {
			case !isCause:
				return beganLate && !cause.wasOpenSince(effect.opened)
			case !showsLate && !cause.wasOpenSince(minute-aftermath):
				return false
			}
			return beganLate || s.spec.mayResultFrom(effect, cause) || kpi == s.Whole && effect.isPartOf(cause)
		}
		explains := func(cause *incident) bool {
			return explainsAfter(cause, int64(delay/time.Minute)) || explainsAfter(cause, int64(min(delay, UnansweredDelay)/time.Minute))
		}
		for i := range other.worsenings {
			if explains(&other.worsenings[i].incident) {
				return true
			}
		}
		return explains(&other.detectors[0].incident)
	})
}

// mayResultFrom reports whether an incident of the KPI began with a cause that is large enough to explain it.
func (spec *Spec) mayResultFrom(effect, cause *incident) bool {
	latestStart := cause.since + startError + int64(spec.Aftermath/time.Minute)
	if effect.opened < cause.since-simultaneous || effect.since > latestStart {
		return false
	}
	limit := reach * math.Abs(cause.size())
	if spec.Presence { // all of its events are missing, and its start is only the time of the last event
		return limit >= 1
	}
	// An estimated start can be a day too early, so an incident that opens right after its cause began with it too.
	beganEarlier := effect.since < cause.since-startError && effect.opened > latestStart
	return !beganEarlier && math.Abs(effect.size())-effect.sizeError() <= limit
}

// isPartOf reports whether the incident of a segment is no larger than the incident of its channel. A small segment needs days to
// show the change, so its estimated start says little.
func (in *incident) isPartOf(whole *incident) bool {
	const unevenness, standardErrors = 1.25, 3.5
	byChance := standardErrors * math.Sqrt(variance(in.usualRate()+whole.size())/in.count)
	return in.opened >= whole.since && in.size() <= unevenness*whole.size()+byChance
}
