package baseline

import (
	"math"
	"slices"
	"time"
)

// In its first week, a profile cannot tell a weekend or an incident from an ordinary day by comparing it with other days.

// enoughForRhythm is the number of observations that can show whether a rate is low at some times.
const enoughForRhythm = 100

// isMidweek reports whether a day is one from Monday to Thursday, which are working days almost everywhere.
func isMidweek(number int64) bool {
	return weekdayOf(number) >= time.Monday && weekdayOf(number) <= time.Thursday
}

func weekdayOf(number int64) time.Weekday {
	return time.Weekday((number + int64(time.Thursday)) % daysPerWeek)
}

// withoutFirstWeekend leaves out the weekend of a first week, once the working days have enough observations.
func withoutFirstWeekend(days []lesson) []lesson {
	if len(days) > daysPerWeek {
		return days
	}
	midweek := slices.DeleteFunc(slices.Clone(days), isWeekend)
	if sizeOf(midweek) < max(enoughForRhythm, sizeOf(days)/10) {
		return days
	}
	return midweek
}

func isWeekend(l lesson) bool { return !isMidweek(l.number) }

// isWeekendHour reports whether an hour lies on a Saturday or a Sunday, before the first help desks begin their week.
func isWeekendHour(hour int64) bool {
	const mondayInNewZealand = 19 // the hour of a Sunday
	weekday := weekdayOf(hour / hoursPerDay)
	return weekday == time.Saturday || weekday == time.Sunday && hour%hoursPerDay < mondayInNewZealand
}

// openingRate returns the highest rate that the opening of a help desk can explain in an hour of the day with the given
// number. It is 0 once that hour has been seen on a working day.
func (spec *Spec) openingRate(days []lesson, number int64, hour int, rates *rhythm) float64 {
	const closedRate, factor = 0.07, 2.5
	seenOn := func(weekdays ...time.Weekday) bool {
		return slices.ContainsFunc(days, func(l lesson) bool { return l.hours[hour].size > 0 && slices.Contains(weekdays, weekdayOf(l.number)) })
	}
	const mondayInAmerica = 4 // the hour of a Monday at which all help desks have ended their Sunday
	if len(days) >= daysPerWeek || seenOn(time.Tuesday, time.Wednesday, time.Thursday) || hour >= mondayInAmerica && seenOn(time.Monday) {
		return 0
	}
	if sizeOf(days) < enoughForRhythm {
		return 1
	}
	// Without a limit, a failure in these hours would be learned as usual.
	const maxJump = 0.45 // share of the way to 100%
	highest := slices.Max(rates[:])
	limit := highest + maxJump*(1-highest)
	if spec.OpensAtAnyRate {
		limit = 1
	}
	followsWeekend := isMidweek(number) && slices.ContainsFunc(days, isWeekend) && !seenOn(time.Friday)
	if followsWeekend || rates.lowestStretch() < closedRate {
		return limit
	}
	return min(factor*highest, limit)
}

// lowestStretch returns the lowest average of six consecutive hours.
func (r *rhythm) lowestStretch() float64 {
	const length = 6
	lowest := math.Inf(1)
	for first := range hoursPerDay {
		var sum float64
		for hour := first; hour < first+length; hour++ {
			sum += r[wrap(hour)]
		}
		lowest = min(lowest, sum/length)
	}
	return lowest
}
