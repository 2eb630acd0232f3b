package baseline

import "time"

// A new tool or segment has no usual value, and it would learn a broken start as usual. See [Spec.DoubtsBadStart].

const (
	// maxHealthyRate is the highest rate of failures that is learned at once. A higher rate becomes usual after three weeks.
	maxHealthyRate = 0.8
	// minAssumedRate stands in for the usual rate of a tool, and is the lowest that is assumed for a segment.
	minAssumedRate = 0.1
	// doubtedHours is the time after which any rate is usual.
	doubtedHours = 3 * hoursPerWeek
)

// mayHaveBadStart reports whether the subject has no usual rate that a healthy subject could have, and has not failed for long.
func (s *Subject) mayHaveBadStart(f *forecast) bool {
	in := &s.detectors[0].incident
	switch {
	case !s.spec.DoubtsBadStart || s.wasReset || f.isHealthy():
		return false
	case in.isOpen() && !s.isOld(in) && in.usualRate() <= maxHealthyRate: // a few early test calls must not shorten the doubt
		return true
	case f.known:
		return !s.profile.isUsuallyBad(f)
	}
	return !s.profile.failedLongAgo()
}

// closeBadStart closes an incident whose rate is no longer doubted. It could not recover if the usual rate is 100% or unknown.
func (s *Subject) closeBadStart() {
	d := &s.detectors[0]
	if !s.spec.DoubtsBadStart || !d.incident.isOpen() || !s.isOld(&d.incident) {
		return
	}
	if f := s.forecast(); !f.isHealthy() && !s.mayHaveBadStart(f) {
		d.close(minuteOf(s.last))
	}
}

func (f *forecast) isHealthy() bool { return f.known && f.rate <= maxHealthyRate }

// isOld reports whether an incident has lasted three weeks. Its start alone may be a single failed test call.
func (s *Subject) isOld(in *incident) bool {
	return s.profile.hour-in.since/minutesPerHour > doubtedHours && s.profile.failedLongAgo()
}

// failedLongAgo reports whether the subject already failed on most of its days three weeks ago. Its age alone would also
// excuse a rare tool that used to work.
func (p *Profile) failedLongAgo() bool {
	const days, badRate = 5, 0.5
	seen, bad := 0, 0
	for i := len(p.past) - 1; i >= 0 && seen < days; i-- {
		start := p.past[i].number * hoursPerDay
		if p.hour-start <= doubtedHours {
			continue
		}
		seen++
		if p.during(start, start+hoursPerDay).rate() >= badRate {
			bad++
		}
	}
	return bad > days/2
}

// isUsuallyBad reports whether a rate above maxHealthyRate has become usual.
func (p *Profile) isUsuallyBad(f *forecast) bool {
	return f.known && f.rate > maxHealthyRate && p.hour-f.from > doubtedHours
}

// assumedUsual returns a usual value with the widest tolerance, so that only a subject that fails almost always exceeds it.
// A segment is compared with its channel, which may hand over most chats by design.
func (s *Subject) assumedUsual() usual {
	rate := minAssumedRate
	if whole, chats := s.sibling(s.Whole), s.sibling(chatCounts); whole != nil && chats != nil {
		from := s.last - int64(hoursPerWeek*time.Hour)
		_, failures := whole.Sum(from, s.last)
		count, _ := chats.Sum(from, s.last)
		rate = max(rate, sample{max(count, 1), failures}.rate())
	}
	return usual{value: rate, variance: variance(rate), tolerance: max(maxTolerance*(1-rate), minWorsening)}
}
