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

// Subject follows one KPI of one channel, tool, segment or evaluator.
type Subject struct {
	monitor      *Monitor
	spec         *Spec
	bot, channel string
	// Whole names the KPI of the channel that includes this subject's failures, if the subject is a segment. The caller sets it.
	Whole string
	// Item names the tool, segment or evaluator, if any. The caller sets it.
	Item string
	// Delay is the time after which an idle chat closes, if the subject observes closed chats. The caller sets it.
	Delay   time.Duration
	profile *Profile
	frozen  bool // a snapshot refers to the profile, so it must be copied before it changes

	sinceLaunch, beforeIncident partialForecast
	cache
	state
}

// cache holds the results that read up to a week of the profile, until the profile changes.
type cache struct {
	recent      float64
	hasRecent   bool
	recentAfter int64 // the minute in which the incident that recent leaves out closed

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

	worsenings [MaxWorsenings]worsening // of the first test's incident
	wasReset   bool                     // the user has accepted any rate as usual

	// FailurePairs is the number of pairs of failures in the same chat, since the KPI was last usual. The caller counts and stores it.
	FailurePairs uint64
}

// Totals returns the counters of the subject's profile.
func (s *Subject) Totals() Totals { return s.profile.Totals() }

// Observe adds observations, as [Profile.Observe] does. The monitor must have advanced to their time.
func (s *Subject) Observe(at int64, count, sum uint32) {
	if s.SkipsOpenChats(at) {
		return
	}
	if s.spec.Volume { // it has no usual rate
		s.edit().Learn(at, count, sum)
	} else {
		s.edit().Observe(at, count, sum)
	}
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
			closed++
		}
		d.close(s.monitor.minute)
	}
	s.closeStaleWorsenings(s.monitor.minute)
	s.state = state{detectors: s.detectors, worsenings: s.worsenings, wasReset: true}
	s.monitor.resume(s)

	s.profile = &Profile{spec: s.spec, totals: s.Totals()}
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
	if s.spec.Volume {
		return s.judgeVolume(observed)
	}
	s.closeIncidentsOfLaunch()
	s.closeBadStart()
	usual, known := s.usual()
	if !known { // a run must not continue across observations that it has not seen
		for i := range s.detectors {
			s.detectors[i] = detector{incident: s.detectors[i].incident}
		}
		return false
	}
	minute := minuteOf(s.last)
	if s.judged == 0 && s.IsLearning() { // the first observation of a new subject does not stand for a whole day
		s.judged = minute - 1
	}
	if s.spec.Presence && !s.spec.Queue {
		observed.count = s.withoutSurge(observed.count)
	}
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
			if !usual.hides(&s.detectors[i].incident) {
				tested := s.excuseTrickle(latest)
				s.detectors[i].watchShift(&tested, late, s.spec, s.isClosedDesk)
			}
			opened = s.watchWorsenings(latest, late, &usual)
		case Better:
			mirrored := latest.mirrored()
			s.detectors[i].watchShift(&mirrored, late, s.spec, s.isClosedDesk)
		case Collapse:
			s.detectors[i].watchCollapse(latest, s.spec.collapseOf(&usual))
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

// IsLearning reports whether the subject has too few observations to have a usual value.
func (s *Subject) IsLearning() bool {
	_, known := s.profile.usual()
	return !known
}
