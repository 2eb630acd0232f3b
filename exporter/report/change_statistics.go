package report

import (
	"math"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// observation holds the totals of a KPI in a time span. The zero value means that there is no data.
type observation struct {
	sum   float64 // the KPI's numerator
	cases float64 // the KPI's denominator; for a count, the same as days
	days  float64 // the length of the time
}

func (o observation) value() float64 { return o.sum / o.cases }

func (o observation) plus(other observation) observation {
	return observation{o.sum + other.sum, o.cases + other.cases, o.days + other.days}
}

func (o observation) minus(other observation) observation {
	return observation{o.sum - other.sum, o.cases - other.cases, o.days - other.days}
}

// scaledTo returns an observation with the same value and the given number of cases.
func (o observation) scaledTo(cases float64) observation {
	return observation{o.value() * cases, cases, o.days}
}

func sumOf(list []observation) (total observation) {
	for _, o := range list {
		total = total.plus(o)
	}
	return total
}

// A scale is the statistical model of one kind of KPI.
type scale interface {
	// level returns the logarithm of the value or of its odds, so that a good or bad day moves all levels by a similar amount.
	level(o observation) float64
	// deviance returns the likelihood-ratio statistic of an observation, given the true value. It is 1 on average.
	deviance(o observation, expected float64) float64
	// stabilized transforms a value so that its variance is 1 divided by the number of cases.
	stabilized(value float64) float64
}

func scaleOf(k *collectors.KPI) scale {
	switch {
	case k.Unit == collectors.UnitCount:
		return countScale{}
	case k.Unit == collectors.UnitSeconds:
		return durationScale{}
	case k.Unit == collectors.UnitScore && k.Bounds != nil:
		// Ratings vary less than ratios, because few ratings are at the ends of the scale.
		return boundedScale{least: k.Bounds[0], most: k.Bounds[1], dispersion: 0.5}
	default:
		return boundedScale{most: 1, dispersion: 1}
	}
}

// boundedScale is the binomial model of rates and scores.
type boundedScale struct{ least, most, dispersion float64 }

func (s boundedScale) share(value float64) float64 {
	return min(max((value-s.least)/(s.most-s.least), 0), 1)
}

func (s boundedScale) level(o observation) float64 {
	hits := s.share(o.value()) * o.cases
	return math.Log((hits + 0.5) / (o.cases - hits + 0.5))
}

func (s boundedScale) deviance(o observation, expected float64) float64 {
	p := s.share(o.value())
	q := s.share(expected)
	return 2 * o.cases * (relativeEntropy(p, q) + relativeEntropy(1-p, 1-q)) / s.dispersion
}

func (s boundedScale) stabilized(value float64) float64 {
	return 2 * math.Asin(math.Sqrt(s.share(value))) / math.Sqrt(s.dispersion)
}

// countScale is the Poisson model of traffic.
type countScale struct{}

func (countScale) level(o observation) float64 { return math.Log((o.sum + 0.5) / o.cases) }

func (countScale) deviance(o observation, expected float64) float64 {
	return 2 * o.cases * (relativeEntropy(o.value(), expected) - o.value() + expected)
}

func (countScale) stabilized(value float64) float64 { return 2 * math.Sqrt(value) }

// durationScale is the gamma model of average durations.
type durationScale struct{}

const (
	// durationSpread is the assumed standard deviation of durations, relative to their mean. The history does not record it.
	durationSpread   = 2
	shortestDuration = 0.001 // seconds; keeps the logarithm of an average of 0 finite
)

func (durationScale) level(o observation) float64 { return math.Log(o.value() + shortestDuration) }

func (durationScale) deviance(o observation, expected float64) float64 {
	ratio := (o.value() + shortestDuration) / (expected + shortestDuration)
	return 2 * o.cases * (ratio - 1 - math.Log(ratio)) / (durationSpread * durationSpread)
}

func (durationScale) stabilized(value float64) float64 {
	return math.Log(value+shortestDuration) / durationSpread
}

func relativeEntropy(p, q float64) float64 {
	if p <= 0 || q <= 0 {
		return 0
	}
	return p * math.Log(p/q)
}

// levelShift returns by how much the levels of two observations differ, and the variance that sampling alone gives that difference.
func levelShift(s scale, a, b observation) (shift, variance float64) {
	shift = math.Abs(s.level(a) - s.level(b))
	pooled := a.plus(b).value()
	deviance := s.deviance(a, pooled) + s.deviance(b, pooled)
	if deviance <= 0 || shift == 0 {
		return 0, math.Inf(1)
	}
	return shift, shift * shift / deviance
}

// deviations returns by how many standard deviations a KPI has risen, or NaN if an observation is empty. Besides sampling error, it
// allows for the swing: the standard deviation of the KPI's true level from day to day, which more traffic does not reduce.
func deviations(s scale, now, before observation, swing float64) float64 {
	if now.cases <= 0 || before.cases <= 0 {
		return math.NaN()
	}
	shift, variance := levelShift(s, now, before)
	variance += swing * swing * (1/max(1, now.days) + 1/max(1, before.days))
	return math.Copysign(shift/math.Sqrt(variance), now.value()-before.value())
}

// The limits of the estimated swing. A few days can look calm by chance, and repeated outages must not become normal.
const (
	minSwing        = 0.09
	minTrafficSwing = 0.2
	rhythmSwing     = 0.17 // the minimum for a comparison with other times of the week
	maxSwing        = 0.5
	minDailyShifts  = 5
	swingMargin     = 1.25 // allows for the error of the estimate
)

// dailyShift is the result of levelShift for two consecutive days. A lasting change distorts only one of them.
type dailyShift struct{ shift, variance float64 }

func dailyShifts(s scale, days []observation) (list []dailyShift) {
	for i := 1; i < len(days); i++ {
		if days[i].cases > 0 && days[i-1].cases > 0 {
			shift, variance := levelShift(s, days[i], days[i-1])
			list = append(list, dailyShift{shift, variance})
		}
	}
	return list
}

// estimateSwing returns the swing that puts 68% of the shifts within one standard deviation. Unlike a mean, this ignores incidents.
// It attributes the given multiple of each sampling variance to chance.
func estimateSwing(shifts []dailyShift, chance float64) float64 {
	if len(shifts) < minDailyShifts {
		return minSwing
	}
	squares := make([]float64, len(shifts))
	for i, d := range shifts {
		squares[i] = max(0, d.shift*d.shift-chance*d.variance) / 2
	}
	slices.Sort(squares)
	swing := swingMargin * math.Sqrt(squares[int(0.68*float64(len(squares)-1))])
	return min(max(swing, minSwing), maxSwing)
}

// falseFindingRate is the nominal chance that any test of a whole period finds a change in an uneventful report. The tests of
// incidents add the same chance. Together, they leave a margin to the goal of 5%.
const falseFindingRate = 0.015

// threshold returns the standard deviations that each of a number of tests must reach, by the Bonferroni correction.
func threshold(tests int) float64 {
	return math.Sqrt2 * math.Erfcinv(falseFindingRate/float64(max(1, tests)))
}
