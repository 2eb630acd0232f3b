package baseline

import "time"

// A new tool or segment has no usual value, and it would learn a broken start as usual. See [Spec.DoubtsBadStart].

const (
	// maxHealthyRate is the highest rate of failures that is learned at once. A higher rate becomes usual after three weeks.
	maxHealthyRate = 0.8
	// minAssumedRate stands in for the usual rate of a tool, and is the lowest that is assumed for a segment.
	minAssumedRate = 0.1
)

// mayHaveBadStart reports whether the subject has no usual rate that a healthy subject could have.
func (s *Subject) mayHaveBadStart(f *forecast) bool {
	if !s.spec.DoubtsBadStart || s.wasReset {
		return false
	}
	return !f.known || f.rate > maxHealthyRate && !s.profile.isUsuallyBad(f)
}

// isUsuallyBad reports whether a rate above maxHealthyRate has become usual.
func (p *Profile) isUsuallyBad(f *forecast) bool {
	return f.known && f.rate > maxHealthyRate && p.hour-f.from > 3*hoursPerWeek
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
