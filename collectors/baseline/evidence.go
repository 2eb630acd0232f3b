package baseline

import "math"

// evidence holds consecutive observations, together with what was usual for them. Each observation is on a scale
// from 0 to 1, on which a detector looks for higher values.
type evidence struct {
	since     int64   // minute of the first observation
	span      float64 // minutes from the observation before the first until the last
	count     float64
	observed  float64
	expected  float64
	variance  float64 // of the observed total, if only chance is at work
	tolerance float64 // the excess of an ordinary bad day
}

func (e *evidence) isEmpty() bool { return e.count == 0 && e.observed == 0 }

// add appends later observations.
func (e *evidence) add(later *evidence) {
	if e.isEmpty() {
		e.since = later.since
	}
	e.span += later.span
	e.count += later.count
	e.observed += later.observed
	e.expected += later.expected
	e.variance += later.variance
	e.tolerance += later.tolerance
}

func (e *evidence) excess() float64 { return e.observed - e.expected }

// size returns the excess of an average observation.
func (e *evidence) size() float64 { return e.excess() / max(e.count, 1) }

// sizeError returns two standard errors of the size.
func (e *evidence) sizeError() float64 { return 2 * math.Sqrt(e.variance) / max(e.count, 1) }

// mirrored returns the same observations on the opposite scale.
func (e evidence) mirrored() evidence {
	e.observed = e.count - e.observed
	e.expected = e.count - e.expected
	return e
}

// usualRate returns the expected value of an average observation, which is never certain to be 0 or 1.
func (e *evidence) usualRate() float64 {
	return min(max(e.expected/e.count, minVariance), 1-minVariance)
}

// effectiveCount returns the number of independent failures and successes whose rate is as precise as the rate of these
// observations, if their total has the given variance.
func (e *evidence) effectiveCount(variance float64) float64 {
	usual := e.usualRate()
	return square(e.count) * usual * (1 - usual) / variance
}

// divergence returns the Kullback-Leibler divergence of a rate from the rate of a hypothesis.
func divergence(seen, hypothesis float64) float64 {
	return seen*math.Log(seen/hypothesis) + (1-seen)*math.Log((1-seen)/(1-hypothesis))
}

// clampRate keeps the logarithms of a rate and of its complement finite.
func clampRate(rate float64) float64 { return min(max(rate, 0.0001), 0.9999) }
