package baseline

import (
	"math"
	"time"
)

const (
	minutesPerHour = 60
	minutesPerDay  = minutesPerHour * hoursPerDay
	// maxIdle is the number of minutes without observations after which an incident or a silence ends.
	maxIdle = daysPerWeek * minutesPerDay
)

func minuteOf(nanos int64) int64 { return nanos / int64(time.Minute) }

// Test says which changes of a KPI are incidents.
type Test uint8

// Tests.
const (
	Worse    Test = iota + 1 // the KPI is closer than usual to the worst value of its scale
	Better                   // the opposite, for a score whose meaning the exporter does not know
	Collapse                 // a rate is almost zero
)

// MaxTests is the highest number of tests that a KPI can have.
const MaxTests = 2

// Spec says how a [Monitor] treats the subjects of one KPI.
type Spec struct {
	Name  string
	Scale Scale
	Tests []Test // at most MaxTests
	// Margin is the share by which an incident needs more evidence. It leaves most of a bot's false alarms to its main KPIs.
	Margin float64
	// Spare is a number of failures that are never evidence, because one user can cause them.
	Spare float64
	// Lags says that a failure follows its observation by some minutes, as a handover follows the start of its chat.
	Lags bool
	// CountsChats says that each chat is one observation. A channel must have at most one such subject.
	CountsChats bool
	// Staffed says that the rate may be many times higher while a help desk is open.
	Staffed bool

	// Causes names the KPIs whose incidents make this KPI worse, for up to Aftermath after their end.
	Causes    []string
	Aftermath time.Duration
	// Shared says that the KPI describes a service that all channels of a bot use.
	Shared bool

	Threshold Threshold // the zero value if the KPI has none
}

// Subject follows one KPI of one channel, tool, segment or evaluator.
type Subject struct {
	monitor      *Monitor
	spec         *Spec
	bot, channel string
	profile      *Profile
	frozen       bool // a snapshot refers to the profile, so it must be copied before it changes

	sinceLaunch, beforeIncident partialForecast
	cache
	state
}

// cache holds the results that read up to a week of the profile, until the profile changes.
type cache struct {
	recent    float64
	hasRecent bool

	silence     Silence // covers the hours that have ended
	silentUntil int64   // the first hour that it does not cover
}

// state holds the stored fields of a subject, except its profile.
type state struct {
	last    int64 // time of the latest observation, in Unix nanoseconds
	pending tally // the observations of that minute, until it ends
	judged  int64 // the latest minute that the detectors have seen
	// overdue is the number of failures that the observations up to that minute are still expected to have.
	overdue   float64
	detectors [MaxTests]detector // for each of Spec.Tests

	// FailurePairs is the number of pairs of failures in the same chat, since the KPI was last usual. The caller counts and stores it.
	FailurePairs uint64
}

// Totals returns the counters of the subject's profile.
func (s *Subject) Totals() Totals { return s.profile.Totals() }

// Observe adds observations, as [Profile.Observe] does. The monitor must have advanced to their time.
func (s *Subject) Observe(at int64, count, sum uint32) {
	if len(s.spec.Tests) == 0 {
		s.Learn(at, count, sum)
		return
	}
	s.edit().Observe(at, count, sum)
	s.last = at
	if s.pending == (tally{}) {
		s.monitor.pending = append(s.monitor.pending, s)
	}
	s.pending.count += count
	s.pending.sum += sum
}

// Learn adds earlier observations to the profile, and does not test them.
func (s *Subject) Learn(at int64, count, sum uint32) {
	s.edit().Learn(at, count, sum)
	s.last = max(s.last, at)
}

// Reset discards the subject's observations, closes its incidents and returns their number. It keeps the totals. As after a
// recovery, the default threshold does not apply while its window overlaps a closed incident.
func (s *Subject) Reset() (closed int) {
	s.monitor.untrack(s)
	s.judge() // the gauges may already show an incident that the latest minute opens
	for i := range s.detectors {
		d := &s.detectors[i]
		if d.incident.isOpen() {
			d.close(s.monitor.minute)
			closed++
		}
		*d = detector{incident: d.incident}
	}
	s.state = state{detectors: s.detectors}
	s.monitor.resume(s)

	s.profile = &Profile{scale: s.spec.Scale, staffed: s.spec.Staffed, totals: s.Totals()}
	s.Learn(s.monitor.minute*int64(time.Minute), 0, 0) // a subject without a time would seem to have been idle since 1970
	return closed
}

// edit returns the profile for writing.
func (s *Subject) edit() *Profile {
	s.monitor.preview = nil
	s.cache = cache{}
	if s.frozen {
		s.profile = s.profile.clone()
		s.frozen = false
	}
	return s.profile
}

// judge passes the pending observations to the detectors, and reports whether they opened an incident.
func (s *Subject) judge() (opened bool) {
	observed := s.pending
	s.pending = tally{}
	if observed == (tally{}) {
		return false
	}
	s.closeIncidentsOfLaunch()
	usual, known := s.usual()
	if !known { // a run must not continue across observations that it has not seen
		for i := range s.detectors {
			s.detectors[i] = detector{incident: s.detectors[i].incident}
		}
		return false
	}
	minute := minuteOf(s.last)
	latest := s.spec.Scale.compare(observed, &usual)
	latest.since = minute
	latest.span = float64(min(max(minute-s.judged, 1), minutesPerDay))

	var late overdue
	if s.spec.Lags {
		const meanLag = 10.0 // minutes
		late.before = s.overdue * math.Exp(-float64(minute-1-s.judged)/meanLag)
		late.after = late.before*math.Exp(-1/meanLag) + latest.expected
		s.overdue = late.after
	}
	s.judged = minute
	s.allowForClusters(&latest)

	for i, test := range s.spec.Tests {
		switch test {
		case Worse:
			s.detectors[i].watchShift(&latest, late, s.spec)
		case Better:
			mirrored := latest.mirrored()
			s.detectors[i].watchShift(&mirrored, late, s.spec)
		case Collapse:
			s.detectors[i].watchCollapse(latest, usual.floor)
		}
		opened = opened || s.detectors[i].incident.opened == minute
	}
	if !s.HasOpenIncident() && s.detectors[0].runs[0].isEmpty() {
		s.FailurePairs = 0
	}
	return opened
}

// compare converts observations and their usual value to the scale from 0 (best) to 1 (worst).
func (s Scale) compare(observed tally, usual *usual) evidence {
	unit := s.Worst - s.Best
	count := float64(observed.count)
	return evidence{
		count:     count,
		observed:  (float64(observed.sum) - count*s.Best) / unit,
		expected:  count * (usual.value - s.Best) / unit,
		variance:  count * usual.variance / square(unit),
		tolerance: count * usual.tolerance / math.Abs(unit),
	}
}

// Status is the result of one test of a subject.
type Status struct {
	// Deviation says how unusual the KPI is. It is at least 1 during an incident, where it is the highest value so far.
	Deviation float64

	// The other fields are zero unless an incident is open.
	Explained float64 // takes the place of Deviation if an incident of one of Spec.Causes explains this incident
	Start     int64   // estimated, in Unix nanoseconds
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
	total := d.incident.evidence
	total.add(&d.incident.recovery)
	if s.spec.Tests[test] == Better {
		total = total.mirrored()
	}
	scale := s.spec.Scale
	unit := scale.Worst - scale.Best
	status := Status{
		Deviation:    d.incident.peak,
		Start:        total.since * int64(time.Minute),
		Observations: total.count,
		Observed:     math.Round(total.count*scale.Best + unit*total.observed),
		Expected:     total.count*scale.Best + unit*total.expected,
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

// IsLearning reports whether the subject has too few observations to have a usual value.
func (s *Subject) IsLearning() bool {
	_, known := s.profile.usual()
	return !known
}
