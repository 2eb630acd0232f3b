package baseline

import (
	"cmp"
	"math"
	"slices"
)

// sample holds observations on a common scale, on which the best value is 0 and the worst value is 1.
type sample struct{ size, failures float64 }

func (s *sample) add(other sample) {
	s.size += other.size
	s.failures += other.failures
}

// rate returns the average observation. It is at most 1, although a failure can fall into a later hour than its observation.
func (s sample) rate() float64 { return min(max(s.failures/s.size, 0), 1) }

func (s Scale) sampleOf(t tally) sample {
	size := float64(t.count)
	return sample{size, (float64(t.sum) - size*s.Best) / (s.Worst - s.Best)}
}

// lesson holds the samples of a past day.
type lesson struct {
	number int64
	hours  [hoursPerDay]sample
	total  sample
}

// lessonsOf appends the days that have observations to dst.
func lessonsOf(dst []lesson, scale Scale, days []day) []lesson {
	for i := range days {
		l := lesson{number: days[i].number}
		for hour, t := range &days[i].hours {
			l.hours[hour] = scale.sampleOf(t)
			l.total.add(l.hours[hour])
		}
		if l.total.size > 0 {
			dst = append(dst, l)
		}
	}
	return dst
}

func sizeOf(days []lesson) (size float64) {
	for i := range days {
		size += days[i].total.size
	}
	return size
}

// ordinaryDays returns the settled days whose rate is near the median day's. This leaves out incidents and holidays.
// A lasting change becomes usual after 18 days, when it covers half of the three settled weeks.
func ordinaryDays(days []lesson) []*lesson {
	const (
		outlier  = 3.5  // distance from the median, in standard deviations
		minSwing = 0.15 // in log-odds
		minDays  = 4    // with fewer days, of which the first is incomplete, the median says nothing
	)
	voters := settled(days, daysPerWeek)
	center := medianOf(voters, sample.rate)
	distance := func(s sample) float64 {
		v := variance((center + s.rate()) / 2)
		return math.Abs(s.rate()-center) / math.Sqrt(v/s.size+square(minSwing*v))
	}
	// For a normal distribution, the standard deviation is 1.5 times the median distance.
	limit := outlier * max(1, 1.5*medianOf(voters, distance))

	ordinary := make([]*lesson, 0, len(days))
	for i := range settled(days, 2*daysPerWeek) {
		if len(days) < minDays || distance(days[i].total) <= limit {
			ordinary = append(ordinary, &days[i])
		}
	}
	return ordinary
}

// settled leaves out the latest week, so that an incident does not become usual while it lasts. It keeps at least
// the given number of days, because a young profile has no others.
func settled(days []lesson, atLeast int) []lesson {
	return days[:max(len(days)-daysPerWeek, min(len(days), atLeast))]
}

// medianOf returns the median of a value of each day. A day with few observations has less weight.
func medianOf(days []lesson, value func(sample) float64) float64 {
	const fullWeight = 100
	type vote struct{ value, weight float64 }
	votes := make([]vote, 0, Days)
	var half float64
	for i := range days {
		v := vote{value(days[i].total), min(days[i].total.size, fullWeight)}
		votes = append(votes, v)
		half += v.weight / 2
	}
	slices.SortFunc(votes, func(a, b vote) int { return cmp.Compare(a.value, b.value) })
	for _, v := range votes {
		half -= v.weight
		if half <= 0 {
			return v.value
		}
	}
	return 0
}
