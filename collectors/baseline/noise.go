package baseline

import "math"

// residual compares some hours of a day with the daily rhythm.
type residual struct {
	excess   float64 // failures beyond the expected number
	variance float64 // variance of that number, if failures are independent
}

func (l *lesson) residual(hour int, daily *rhythm) residual {
	s := l.hours[hour]
	return residual{s.failures - s.size*daily[hour], s.size * variance(daily[hour])}
}

func (r *residual) add(other residual) {
	r.excess += other.excess
	r.variance += other.variance
}

// logOdds returns approximately how much higher than expected the log-odds of a failure were.
func (r residual) logOdds() float64 { return r.excess / r.variance }

// noise says how much a KPI varies around its daily rhythm on ordinary days.
type noise struct {
	// dispersion is the variance within a day, relative to the variance of independent failures. It is above 1 if
	// failures come in bursts, and below 1 for ratings that are not all extreme.
	dispersion float64
	// swing is the standard deviation from day to day that chance does not explain, in log-odds.
	swing float64
}

func measureNoise(scale Scale, days []*lesson, daily *rhythm) noise {
	dispersion := measureDispersion(days, daily)
	if scale == Rate {
		dispersion = max(dispersion, 1)
	}
	return noise{dispersion, measureSwing(days, daily, dispersion)}
}

// measureDispersion compares each hour with the previous one, so that a good or bad day makes no difference.
func measureDispersion(days []*lesson, daily *rhythm) float64 {
	const (
		assumedPairs = 20.0 // pairs of hours with a dispersion of 1
		maxRatio     = 12   // limits the influence of a short incident
	)
	sum := assumedPairs
	pairs := assumedPairs
	for _, d := range days {
		var previous residual
		for hour := range hoursPerDay {
			r := d.residual(hour, daily)
			if r.variance == 0 {
				continue
			}
			if previous.variance > 0 {
				difference := r.excess*previous.variance - previous.excess*r.variance
				ratio := square(difference) / (r.variance * previous.variance * (r.variance + previous.variance))
				sum += min(ratio, maxRatio)
				pairs++
			}
			previous = r
		}
	}
	return sum / pairs * uncertainty(days)
}

// measureSwing measures how far the parts of a day are from the daily rhythm. A marked weekend would pass for a
// swing, so the differences between consecutive weeks limit the result.
func measureSwing(days []*lesson, daily *rhythm, dispersion float64) float64 {
	const (
		minSwing        = 0.09
		maxWeeklyFactor = 4 // leaves room for a weekend that is too mild to be learned
	)
	fromRhythm := newSwingEstimate(dispersion)
	betweenWeeks := newSwingEstimate(dispersion)
	var lastWeek [daysPerWeek][partsPerDay]residual
	for _, d := range days {
		for i, part := range d.parts(daily) {
			if part.variance == 0 {
				continue
			}
			chance := dispersion / part.variance
			fromRhythm.add(square(part.logOdds()), chance)
			earlier := &lastWeek[uint64(d.number)%daysPerWeek][i]
			if earlier.variance > 0 {
				betweenWeeks.add(square(part.logOdds()-earlier.logOdds())/2, (chance+dispersion/earlier.variance)/2)
			}
			*earlier = part
		}
	}
	// The rhythm was fitted to these days, so they are closer to it than to the true rates.
	squared := fromRhythm.squared() * uncertainty(days)
	if len(days) > daysPerWeek {
		squared = min(squared, maxWeeklyFactor*betweenWeeks.squared())
	}
	return math.Sqrt(max(squared, square(minSwing)) * uncertainty(days))
}

const partsPerDay = 6

func (l *lesson) parts(daily *rhythm) (parts [partsPerDay]residual) {
	for hour := range hoursPerDay {
		parts[hour*partsPerDay/hoursPerDay].add(l.residual(hour, daily))
	}
	return parts
}

// swingEstimate is a weighted average of squared differences in log-odds. It starts with one day of an assumed
// swing. A small bot stays near that value, because chance hides its swing.
type swingEstimate struct{ assumed, sum, weight float64 }

func newSwingEstimate(dispersion float64) swingEstimate {
	const assumedSwing = 0.22
	assumed := square(assumedSwing) * min(dispersion, 1)
	return swingEstimate{assumed: assumed, sum: assumed, weight: 1}
}

// add takes the squared difference of one part of a day, and the variance that chance contributes to it.
func (e *swingEstimate) add(squared, chance float64) {
	weight := square(e.assumed/(e.assumed+chance)) / partsPerDay
	e.sum += weight * (squared - chance)
	e.weight += weight
}

func (e *swingEstimate) squared() float64 { return e.sum / e.weight }

// uncertainty returns the factor by which a variance grows because the rhythm is estimated from the given days.
func uncertainty(days []*lesson) float64 {
	const minDays = 3 // with fewer days, the estimates rest mainly on assumed values
	return 1 + 1/float64(max(len(days), minDays))
}

func square(v float64) float64 { return v * v }
