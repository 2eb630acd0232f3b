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
	// dispersion is the variance within a day, relative to that of independent failures. It is above 1 if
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

// measureSwing measures how far parts of a day are from the daily rhythm, beyond chance. A part with few observations
// says little about that, so a small bot keeps a swing near the assumed one.
func measureSwing(days []*lesson, daily *rhythm, dispersion float64) float64 {
	const (
		assumedSwing = 0.22 // counts as much as one busy day
		minSwing     = 0.09
		partLength   = 4 // hours
	)
	assumed := square(assumedSwing) * min(dispersion, 1)
	sum := assumed
	weights := 1.0
	for _, d := range days {
		var part residual
		for hour := range hoursPerDay {
			part.add(d.residual(hour, daily))
			if (hour+1)%partLength != 0 || part.variance == 0 {
				continue
			}
			chance := dispersion / part.variance
			weight := square(assumed/(assumed+chance)) * partLength / hoursPerDay
			sum += weight * (square(part.logOdds()) - chance)
			weights += weight * (1 - 1/float64(len(days))) // the rhythm was fitted to these days
			part = residual{}
		}
	}
	return math.Sqrt(max(sum/weights, square(minSwing)) * uncertainty(days))
}

// uncertainty returns the factor by which a variance grows because the rhythm is estimated from the given days.
func uncertainty(days []*lesson) float64 { return 1 + 1/float64(len(days)) }

func square(v float64) float64 { return v * v }
