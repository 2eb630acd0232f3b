package baseline

import "time"

// One chat can fail many times, so the failures of some KPIs come in clusters. See [Spec.Repeats].

// MaxRepeats is the number of a chat's failures that a profile learns. The report history has no chat IDs, so its seeds agree with
// the counted observations only up to this number.
const MaxRepeats = 50

// LacksSuccesses reports whether nothing has succeeded in hours that usually have many successes, or since the subject was new.
// Its failures are then an outage, even if they all have the same chat ID.
func (s *Subject) LacksSuccesses(now int64) bool {
	const enough = 60
	p := s.profile
	successes := func(hour int64) float64 { return s.spec.traffic(s.spec.Scale.sampleOf(p.at(hour))) }
	current := now / int64(time.Hour)
	first := p.firstHour()
	missing := 0.0
	for hour := current; hour > current-hoursPerWeek && successes(hour) == 0; hour-- {
		switch {
		case hour == current: // it has not ended
		case hour < first:
			return first < current-1
		case hour-hoursPerWeek >= first:
			missing += successes(hour - hoursPerWeek)
		default:
			missing += successes(hour - hoursPerDay)
		}
		if missing >= enough {
			return true
		}
	}
	return false
}

// ObserveUntested adds the nth failure of one chat to the profile and its totals, and does not test it. The variance in the
// totals grows with the square of n, so that rules that test the totals do not fire either.
func (s *Subject) ObserveUntested(at int64, count uint32, n uint64) {
	p := s.edit()
	p.Observe(at, count, 1)
	if !s.IsLearning() {
		p.totals.Variance += float64(2*n - 1)
	}
	s.last = at
}

// allowForClusters raises the variance during an incident whose failures cluster in chats. Otherwise, the pause between two
// such chats would pass for a recovery.
func (s *Subject) allowForClusters(latest *evidence) {
	in := &s.detectors[0].incident
	if s.FailurePairs == 0 || !in.isOpen() || latest.count == 0 {
		return
	}
	dispersion := 1 + 2*float64(s.FailurePairs)/in.observed
	latest.variance = max(latest.variance, dispersion*latest.count*variance(latest.expected/latest.count))
}
