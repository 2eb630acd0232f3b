package baseline

import (
	"math"
	"time"
)

// DiffersFrom reports whether another subject, which has counted the same messages again, has noticeably different
// observations after the given time.
func (s *Subject) DiffersFrom(other *Subject, since int64) bool {
	const minShare, minCount = 0.05, 10
	end := s.monitor.minute/minutesPerHour + 1
	first := max(since/int64(time.Hour)+1, s.profile.firstHour(), end-Days*hoursPerDay)
	differ := func(a, b float64) bool { return math.Abs(a-b) >= max(minShare*a, minCount) }
	// The other subject learns only after it has seen a signal, which may be rare.
	if other.profile.isEmpty() {
		return differ(s.profile.during(first, end).failures, 0)
	}
	first = max(first, other.profile.firstHour()+1)
	own := s.profile.during(first, end)
	again := other.profile.during(first, end)
	return differ(own.size, again.size) || differ(own.failures, again.failures)
}

// RemembersLonger reports whether the subject has earlier observations than the other subject.
func (s *Subject) RemembersLonger(other *Subject) bool {
	if s.profile.isEmpty() {
		return false
	}
	return other.profile.isEmpty() || s.profile.firstHour() < other.profile.firstHour()
}

// HadIncidentAtStartOf reports whether the subject had an incident during the first days of another profile, which has then learned
// that incident as usual.
func (s *Subject) HadIncidentAtStartOf(other *Subject) bool {
	const learningDays = 3
	start := other.profile.firstHour() * minutesPerHour
	for i := range s.detectors {
		in := &s.detectors[i].incident
		if in.wasOpenSince(start) && in.since < start+learningDays*minutesPerDay {
			return true
		}
	}
	return false
}

// Adopt takes the profile and the incidents of a subject that has counted the same messages again, and keeps the totals. The
// other subject must not be used afterward.
//
// If the user has reset the subject, the earlier hours stay forgotten, and so do the incidents that they would reveal.
func (s *Subject) Adopt(other *Subject) {
	wasReset := s.wasReset
	first := s.profile.firstHour()
	if s.profile.isEmpty() {
		first = s.profile.hour // not before the reset
	}
	if wasReset && other.profile.firstHour() <= first {
		s.adoptHoursAfter(other, first)
		return
	}
	totals := s.Totals()
	s.monitor.untrack(s)
	s.profile = other.profile
	s.state = other.state
	s.wasReset = wasReset
	s.edit().totals = totals
	s.monitor.resume(s)
}

// adoptHoursAfter replaces the observations of the later hours. The given hour stays, because it includes the reset.
func (s *Subject) adoptHoursAfter(other *Subject, first int64) {
	p := s.edit()
	p.eachHour(func(hour int64, t *tally) {
		if hour > first {
			*t = other.profile.at(hour)
		}
	})
	p.dropEmptyDays()
}

// SkipsOpenChats reports whether [Subject.SkipOpenChats] is in effect.
func (s *Subject) SkipsOpenChats(at int64) bool { return minuteOf(at) < s.judged }

// SkipOpenChats ignores the outcomes of the chats that may have been open at the given time, because they have been counted
// partly with other rules. It has no effect unless the subject observes closed chats.
func (s *Subject) SkipOpenChats(at int64) {
	closed := minuteOf(at + int64(s.Delay))
	if s.Delay > 0 && closed > s.monitor.minute {
		s.pending = tally{}
		s.judged = closed
	}
}
