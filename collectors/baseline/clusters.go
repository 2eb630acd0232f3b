package baseline

// One chat can fail many times, so the failures of some KPIs come in clusters.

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
