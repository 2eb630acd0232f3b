package baseline

import "math"

// usual describes a single observation in one hour, in the KPI's unit.
type usual struct{ value, variance, tolerance float64 }

// forecast holds the usual values for one day.
type forecast struct {
	known bool
	hours [hoursPerDay]usual
}

// newForecast expects the average of the past days in every hour.
func newForecast(scale Scale, past []day, _ int64) *forecast {
	var count, sum float64
	for i := range past {
		for _, t := range &past[i].hours {
			count += float64(t.count)
			sum += float64(t.sum)
		}
	}
	f := &forecast{known: count >= 30}
	mean := sum / count
	variance := max((mean-scale.Best)*(scale.Worst-mean), 0.02)
	for hour := range f.hours {
		f.hours[hour] = usual{mean, variance, 0.6 * variance / math.Abs(scale.Worst-scale.Best)}
	}
	return f
}
