package collectors

import (
	"math"
	"slices"
)

// MinSampleSize is the smallest denominator, such as the number of chats or ratings, for which a
// ratio is compared between two periods.
const MinSampleSize = 30

// Reports and dashboards rank segments by a Bayesian average, which adds RankingPrior cases at the
// overall rate to each segment. Samples smaller than MinRankedSample follow all others.
const (
	RankingPrior    = MinSampleSize
	MinRankedSample = 5
)

// Testable reports whether a change in the KPI between two periods can be tested for statistical
// significance. This is true for ratios and scores whose denominator is a single count, such as the
// number of chats, or a part of one. It is false for rolling windows of users, because the two samples overlap and
// the number of known users grows from week to week. A score without a direction is testable only
// for each evaluator, because the average of all evaluators also moves when their mix changes.
func (k KPI) Testable() bool {
	if k.IsPart || k.NoDirection && len(k.GroupBy) == 0 {
		return false
	}
	hasFixedScale := k.Unit == UnitRatio || k.Unit == UnitScore
	added := slices.DeleteFunc(slices.Clone(k.Denominator.Series), func(s Series) bool { return s.Minus })
	return len(added) == 1 && hasFixedScale && !k.Windowed()
}

// noiseFactor returns the constant that sets how large a change must be for [KPI.Significance] to
// consider it more than random noise. With sample sizes n1 and n2, the squared change must exceed
// roughly noiseFactor * (1/n1 + 1/n2) times the variance term in Significance.
func (k KPI) noiseFactor() float64 {
	const threshold = 2.5               // standard deviations by which two periods must differ
	factor := threshold * threshold / 4 // divide by 4 because the variance term in Significance is 4p(1-p), not p(1-p)
	// Ratings vary less than ratios, because few ratings are at the ends of the scale. That does not hold
	// for evaluation scores, which are all 0 or 1 if the evaluator only passes or fails a response.
	if k.Unit == UnitScore && !k.NoDirection {
		factor /= 2
	}
	return factor
}

// Significance tests whether a ratio or score changed between two periods by more than random
// variation would explain. The arguments are the KPI's current and previous values, followed by the
// two sample sizes. A result of 1 or more is a significant increase, and -1 or less is a
// significant decrease. The result is NaN if either sample is smaller than [MinSampleSize].
func (k KPI) Significance(now, before, cases, casesBefore float64) float64 {
	if !(min(cases, casesBefore) >= MinSampleSize) {
		return math.NaN()
	}
	least, most := 0.0, 1.0
	if k.Bounds != nil {
		least = k.Bounds[0]
		most = k.Bounds[1]
	}
	noise := k.noiseFactor() * (1/cases + 1/casesBefore)
	variance := (now + before - 2*least) * (2*most - now - before)
	return (now - before) * math.Abs(now-before) / ((variance + noise) * noise)
}
