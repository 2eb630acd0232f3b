package baseline

import (
	"math"
	"slices"
)

// rhythm holds a value for each hour of a day.
type rhythm [hoursPerDay]float64

// dailyRhythm returns the average rate in each hour. An hour with few observations stays close to its neighbors,
// and they stay close to the overall rate.
func dailyRhythm(days []*lesson, overall float64) (rates rhythm) {
	var hours [hoursPerDay]sample
	for _, d := range days {
		for hour, s := range &d.hours {
			hours[hour].add(s)
		}
	}
	const assumedFailures = 5
	assumed := assumedFailures / variance(overall)
	for hour, own := range &hours {
		nearby := sample{assumed, assumed * overall}
		for offset := -2; offset <= 2; offset++ {
			nearby.add(hours[wrap(hour+offset)])
		}
		own.add(sample{assumed, assumed * nearby.rate()})
		rates[hour] = own.rate()
	}
	return rates
}

// onWeekdayOf returns the days that fall on the same day of the week as the day with the given number.
func onWeekdayOf(days []lesson, number int64) (same []*lesson) {
	for i := range days {
		if age := number - days[i].number; age > 0 && age%daysPerWeek == 0 {
			same = append(same, &days[i])
		}
	}
	return same
}

// weeklyRhythm adjusts the daily rhythm to the day of the week on which the day with the given number falls. Each hour is
// adjusted on its own, so a weekend can begin at any time.
//
// An hour moves by the median of its differences in those weeks and of no difference at all. A difference therefore counts
// in full only if it has recurred. The second result says by how much each rate may be too low.
func weeklyRhythm(days []lesson, number int64, daily *rhythm, n noise) (rates, doubts rhythm) {
	const unsure = 0.4 // the share by which an adjustment can be wrong, because it rests on few weeks
	weeks := onWeekdayOf(days, number)
	differences := make([]float64, 0, Days+1)
	for hour, rate := range daily {
		differences = append(differences[:0], 0)
		incidents := 0
		for _, week := range weeks {
			difference := week.differenceAround(hour, daily, n)
			if week.isIsolatedExcess(days, hour, difference, daily, n) {
				incidents++
				difference = 0
			}
			differences = append(differences, difference)
		}
		if isHabit := incidents >= 2 && 4*incidents >= 3*len(weeks); isHabit {
			for i, week := range weeks {
				differences[i+1] = week.differenceAround(hour, daily, n)
			}
		}
		slices.Sort(differences)
		lower := differences[(len(differences)-1)/2]
		upper := differences[len(differences)/2]
		rates[hour] = min(max(rate+(lower+upper)/2, 0), 1)
		doubts[hour] = (upper-lower)/2 + unsure*math.Abs(rates[hour]-rate)
	}
	return rates, doubts
}

// isIsolatedExcess reports whether a difference is more than an ordinary bad day explains, and neither the previous nor the
// next day had it. Weekends and working weeks last longer, so it was probably an incident.
func (l *lesson) isIsolatedExcess(days []lesson, hour int, difference float64, daily *rhythm, n noise) bool {
	if difference <= max(raised(daily[hour], badDay*n.swing)-daily[hour], minRateTolerance) {
		return false
	}
	for i := range days {
		isAdjacent := days[i].number == l.number-1 || days[i].number == l.number+1
		if isAdjacent && days[i].differenceAround(hour, daily, n) > difference/2 {
			return false
		}
	}
	return true
}

// differenceAround returns by how much the day's rate was above the daily rhythm in an hour. It includes as many
// neighboring hours as it needs, and discounts a difference that noise could explain.
func (l *lesson) differenceAround(hour int, daily *rhythm, n noise) float64 {
	const maxReach, enoughFailures = 5, 10
	r := l.residual(hour, daily)
	for reach := 1; reach <= maxReach && r.variance < enoughFailures*n.dispersion; reach++ {
		r.add(l.residual(wrap(hour-reach), daily))
		r.add(l.residual(wrap(hour+reach), daily))
	}
	explained := 2 * (n.dispersion*r.variance + square(n.swing*r.variance))
	if r.variance == 0 || square(r.excess) <= explained {
		return 0
	}
	return r.logOdds() * math.Sqrt(1-explained/square(r.excess)) * variance(daily[hour])
}
