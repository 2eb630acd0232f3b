package baseline

import "math"

// hasRecovered adds observations to a shift. It reports whether those since the last bad sign are much more likely
// without the incident than with it.
func (in *incident) hasRecovered(latest *evidence) bool {
	const allowedTolerances, minMinutes = 0.6, 20
	r := &in.recovery
	r.add(latest)
	if r.excess() >= min(in.certainSize()/2*r.count, allowedTolerances*r.tolerance) {
		in.relapse()
		return false
	}
	return latest.since-r.since >= minMinutes && in.isRecovered()
}

// isRecovered reports whether the observations since the last bad sign are enough to end a shift.
func (in *incident) isRecovered() bool { return in.recoveryProgress() > 1 }

// recoveryProgress returns the evidence for the end of a shift, as a share of the evidence that ends it.
func (in *incident) recoveryProgress() float64 {
	// A long incident has more chances to look recovered, so the log-likelihood ratio that ends it rises with its age.
	const ratioLimit, ratioSlope = 5, 3
	r := &in.recovery
	if r.count == 0 {
		return 0
	}
	remainder := in.remainder(in.certainSize(), r.tolerance/r.count)
	return r.logRatioOfRecovery(remainder) / (ratioLimit + ratioSlope*math.Log(1+in.span/minutesPerDay))
}

// logRatioOfRecovery returns the log-likelihood ratio of the usual value to a shift of the given size.
func (e *evidence) logRatioOfRecovery(size float64) float64 {
	// swingMinutes is the length of a recovery at which a good part of a day is half as likely to mimic it.
	const swingMinutes = 3 * minutesPerHour
	usual := clampRate(e.expected / e.count)
	seen := clampRate(usual + e.size())
	ongoing := clampRate(usual + size)
	swing := square(e.tolerance/badDay) / (1 + e.span/swingMinutes)
	return e.effectiveCount(e.variance+swing) * (divergence(seen, ongoing) - divergence(seen, usual))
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
