package baseline

import (
	"math"
	"slices"
)

// unsure is the share by which an adjustment for a day of the week can be wrong, because it rests on few weeks.
const unsure = 0.4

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
	weeks := onWeekdayOf(days, number)
	differences := make([]float64, 0, Days+1)
	for hour, rate := range daily {
		differences = append(differences[:0], 0)
		for _, week := range weeks {
			if week == &days[0] && hour < week.firstHour() { // the profile began later on that day
				continue
			}
			difference := min(week.differenceAround(hour, daily, n), 1-rate)
			isLarge := difference > max(raised(rate, badDay/2*n.swing)-rate, minRateTolerance)
			if isLarge && !week.hasRecurred(days, hour, daily, n) {
				difference = 0
			}
			differences = append(differences, difference)
		}
		slices.Sort(differences)
		lower := differences[(len(differences)-1)/2]
		upper := differences[len(differences)/2]
		rates[hour] = min(max(rate+(lower+upper)/2, 0), 1)
		doubts[hour] = (upper-lower)/2 + unsure*math.Abs(rates[hour]-rate)
	}
	return rates, doubts
}

func (l *lesson) firstHour() int {
	return slices.IndexFunc(l.hours[:], func(s sample) bool { return s.size > 0 })
}

// provenRate returns a rate that most of the given days may have reached around an hour. It is 0 if none of them has
// observations at that time, because a help desk may be closed on their day of the week.
func (spec *Spec) provenRate(weeks []*lesson, hour int) float64 {
	byChance := 3.0 // failures
	if spec.Presence {
		byChance = 0 // three would make a closed help desk look open, because it gets few requests
	}
	rates := make([]float64, 0, Days)
	for _, week := range weeks {
		around := sample{failures: byChance}
		for offset := -1; offset <= 1; offset++ {
			around.add(week.hours[wrap(hour+offset)])
		}
		if around.size > 0 {
			rates = append(rates, around.rate())
		}
	}
	if len(rates) == 0 {
		return 0
	}
	slices.Reverse(rates)
	if spec.Queue && len(rates) > 2 && isSingleGap(max(rates[0], rates[1]), rates[2]) { // such as Christmas and New Year's Day
		rates = rates[1:]
	}
	return usualOfWeeks(rates)
}

// usualOfWeeks returns the level that most weeks reached at the same time. It takes the latest week first, and reorders the levels.
func usualOfWeeks(levels []float64) float64 {
	if len(levels) > 1 && isSingleGap(levels[0], levels[1]) {
		levels = levels[1:]
	}
	return lowMedian(levels)
}

// isSingleGap reports whether last week lacked most of the events of the week before. That suggests an outage or a holiday,
// so it takes a second such week to show a weekly closure.
func isSingleGap(lastWeek, weekBefore float64) bool { return lastWeek < weekBefore/2 }

// hasRecurred tells a weekly pattern from an incident. It reports whether at least half of the day's excess in an hour
// also occurred on an adjacent day, as at weekends, or on three out of four days of the same weekday.
func (l *lesson) hasRecurred(days []lesson, hour int, daily *rhythm, n noise) bool {
	half := l.differenceAround(hour, daily, n) / 2
	weeks, alike := 0, 0
	for i := range days {
		switch distance := days[i].number - l.number; {
		case distance == -1 || distance == 1:
			if days[i].differenceAround(hour, daily, n) > half {
				return true
			}
		case distance%daysPerWeek == 0:
			weeks++
			if days[i].differenceAround(hour, daily, n) > half {
				alike++
			}
		}
	}
	return alike >= 2 && 4*alike >= 3*weeks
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
