package baseline

import "time"

// A lack of observations says nothing by itself. Compared with earlier days, it shows a holiday or a tool that was removed.

// isClosedDesk reports whether a recovery can be explained by a help desk that is closed on a quiet day, when users rarely ask for it.
func (s *Subject) isClosedDesk(in *incident) bool {
	const (
		quietShare = 0.4 // of the usual observations
		days       = 2 * daysPerWeek
	)
	r := &in.recovery
	usual := in.usualRate()
	if !s.spec.Staffed || r.observed >= usual/2*r.count {
		return false
	}
	if beganAtClosedDesk := usual < s.profile.currentForecast().rate/2; beganAtClosedDesk {
		return false
	}
	// A lasting loss of traffic reaches the median after a week, which limits this rule.
	from, until := r.since/minutesPerHour, s.profile.hour
	var buffer [days]float64
	earlier := buffer[:0]
	for ago := int64(hoursPerDay); ago <= days*hoursPerDay && from-ago >= s.profile.firstHour(); ago += hoursPerDay {
		earlier = append(earlier, s.countBetween(from-ago, until-ago))
	}
	return len(earlier) > 0 && s.countBetween(from, until) < quietShare*lowMedian(earlier)
}

// isNoLongerUsed reports whether the subject has had no observations, although its channel has had messages that usually cause many.
func (s *Subject) isNoLongerUsed(minute int64) bool {
	const minHours, minMissing = 6, 15
	messages := s.sibling(messageCounts)
	from, until := s.last/int64(time.Hour)+1, minute/minutesPerHour
	if !s.spec.MayRetire || messages == nil || until-from < minHours {
		return false
	}
	// Compare the same hours of an earlier day, because a job may call a tool only at night or only on working days.
	ago := int64(hoursPerWeek)
	if from-ago < s.profile.firstHour() {
		ago = (until - from + hoursPerDay - 1) / hoursPerDay * hoursPerDay
	}
	traffic := messages.countBetween(from, until) / max(messages.countBetween(from-ago, until-ago), 1)
	return min(traffic, 1)*s.countBetween(from-ago, until-ago) >= minMissing
}

// countBetween returns the number of observations from one hour until another, which is excluded.
func (s *Subject) countBetween(from, until int64) float64 {
	count, _ := s.Sum(from*int64(time.Hour), until*int64(time.Hour)-1)
	return count
}
