package baseline

import "math"

// hasRecovered adds observations to a shift. It reports whether those since the last bad sign are much more likely
// without the incident than with it.
func (in *incident) hasRecovered(latest *evidence) bool {
	const (
		allowedTolerances = 0.6
		minMinutes        = 20
		// A long incident has more chances to look recovered, so the log-likelihood ratio that ends it rises with its age.
		ratioLimit, ratioSlope = 5, 3
		// swingMinutes is the length of a recovery at which a good part of a day is half as likely to mimic it.
		swingMinutes = 3 * minutesPerHour
	)
	r := &in.recovery
	r.add(latest)
	size := in.certainSize()
	if r.excess() >= min(size/2*r.count, allowedTolerances*r.tolerance) {
		in.relapse()
		return false
	}
	if r.count == 0 || latest.since-r.since < minMinutes {
		return false
	}

	usual := clampRate(r.expected / r.count)
	seen := clampRate(usual + r.size())
	ongoing := clampRate(usual + in.remainder(size, r.tolerance/r.count))
	swing := square(r.tolerance/badDay) / (1 + r.span/swingMinutes)
	logRatio := r.effectiveCount(r.variance+swing) * (divergence(seen, ongoing) - divergence(seen, usual))
	return logRatio > ratioLimit+ratioSlope*math.Log(1+in.span/minutesPerDay)
}

// certainSize returns a lower bound for the incident's size. The observed size tends to be too high, because an incident
// opens when chance is against the KPI.
func (in *incident) certainSize() float64 {
	const standardErrors, minTolerances = 2, 0.6
	excess := in.excess() - standardErrors*math.Sqrt(in.variance)
	return max(excess, minTolerances*in.tolerance) / in.count
}

// remainder returns the size of the incident that a recovery must rule out, because a fix may be partial. Ruling out a
// smaller incident takes longer, so the test is strictest only if the incident has already returned once.
func (in *incident) remainder(size, tolerance float64) float64 {
	const tolerances, tolerancesAfterReturn, shareOfOutage = 2, 1.3, 0.4
	if in.hasReturned {
		return min(size, tolerancesAfterReturn*tolerance)
	}
	return min(size, max(tolerances*tolerance, shareOfOutage*size))
}
