package verdict

import (
	"math"
	"slices"
)

// scale transforms a KPI so that its sampling error is roughly normal and does not depend on its
// value. Small samples, and samples in which all chats are alike, can then be tested like any other.
type scale interface {
	// to transforms a value that has the effective sample size n, and from is its inverse.
	to(value, n float64) float64
	from(z, n float64) float64
	// variance returns the sampling variance of a transformed value.
	variance(n float64) float64
	// size returns the effective sample size of a measurement.
	size(m *measurement) float64
	// dailyVariation returns the standard deviation between days, around the transformed value z, that
	// is assumed until the baseline shows otherwise.
	dailyVariation(z float64) float64
	// severe returns the size of a change that no circumstance excuses.
	severe(old float64) float64
	clamp(value float64) float64
}

// proportion is the scale of values between two bounds. It uses Anscombe's arcsine transform.
type proportion struct{ low, high float64 }

func (s proportion) share(value float64) float64 { return (s.clamp(value) - s.low) / (s.high - s.low) }
func (s proportion) clamp(value float64) float64 { return min(max(value, s.low), s.high) }
func (s proportion) odds(value float64) float64  { return s.share(value) / (1 - s.share(value)) }
func (s proportion) severe(float64) float64      { return 0.15 * (s.high - s.low) }
func (proportion) variance(n float64) float64    { return 1 / (4*n + 2) }

// dailyVariation corresponds to two percentage points at a rate of 75%.
func (proportion) dailyVariation(float64) float64 { return 0.023 }

func (s proportion) to(value, n float64) float64 {
	return math.Asin(math.Sqrt((s.share(value)*n + 0.375) / (n + 0.75)))
}

func (s proportion) from(z, n float64) float64 {
	sine := math.Sin(min(max(z, 0), math.Pi/2))
	return s.low + (s.high-s.low)*(sine*sine*(n+0.75)-0.375)/n
}

// size trusts the measured variance only if both outcomes are frequent. Otherwise it assumes that
// each user contributes a single observation.
func (s proportion) size(m *measurement) float64 {
	const minOutcomes, maxGain = 5, 4
	p := s.share(m.value)
	width := s.high - s.low
	if min(p, 1-p)*m.users < minOutcomes {
		return m.users
	}
	return max(m.users, min(p*(1-p)*width*width/m.variance, maxGain*m.total))
}

// logarithmic is the scale of amounts and durations. The offset keeps zero finite.
type logarithmic struct{ offset float64 }

func (s logarithmic) to(value, _ float64) float64  { return math.Log(value + s.offset) }
func (s logarithmic) from(z, _ float64) float64    { return math.Exp(z) - s.offset }
func (logarithmic) variance(n float64) float64     { return 1 / n }
func (logarithmic) dailyVariation(float64) float64 { return 0.08 }
func (logarithmic) severe(old float64) float64     { return old }
func (logarithmic) clamp(value float64) float64    { return max(0, value) }

// size adds a few users with a coefficient of variation of 1, because a small sample of skewed
// values usually understates their variance.
func (s logarithmic) size(m *measurement) float64 {
	const priorUsers = 5
	level := m.value + s.offset
	return 1 / (m.variance/(level*level) + priorUsers/(m.users*(m.users+priorUsers)))
}

// frequency is the scale of counts. It uses Anscombe's square root transform.
type frequency struct{}

func (frequency) to(value, _ float64) float64      { return math.Sqrt(value + 0.375) }
func (frequency) from(z, _ float64) float64        { return max(0, z)*max(0, z) - 0.375 }
func (frequency) variance(float64) float64         { return 0.25 }
func (frequency) size(*measurement) float64        { return 1 }
func (frequency) dailyVariation(z float64) float64 { return 0.06 * z } // 12% of the count
func (frequency) severe(old float64) float64       { return 0.4 * old }
func (frequency) clamp(value float64) float64      { return max(0, value) }

// normalQuantile returns the value that a standard normal variable exceeds with probability alpha.
func normalQuantile(alpha float64) float64 { return math.Sqrt2 * math.Erfcinv(2*alpha) }

// tQuantile returns the value that Student's t exceeds with probability alpha. It uses the
// Cornish-Fisher expansion, which is accurate enough from about five degrees of freedom.
func tQuantile(alpha, freedom float64) float64 {
	z := normalQuantile(alpha)
	s := z * z
	return z * (1 + (s+1)/(4*freedom) + ((5*s+16)*s+3)/(96*freedom*freedom) + (((3*s+19)*s+17)*s-15)/(384*freedom*freedom*freedom))
}

// median returns the median of the values, or 0 if there are none.
func median(values []float64) float64 {
	if len(values) == 0 {
		return 0
	}
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}
