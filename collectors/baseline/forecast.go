package baseline

import (
	"math"
	"slices"
)

// The numbers in this package trade delay against false alarms, so run "make check-alerts" after you change one.
const (
	minObservations = 30
	// minVariance keeps a KPI that has never failed from being certain that it never will.
	minVariance = 0.02

	// An ordinary bad day is up to this many standard deviations worse than usual.
	badDay = 3.8
	// maxSwing limits the standard deviation from day to day, in log-odds. A KPI that varies more has incidents on its worst days.
	maxSwing = 0.3
	// newWeekdaySwing is the additional swing on a day of the week that the profile has not seen, which may be a weekend.
	newWeekdaySwing = 0.3
	// shiftMargin is the factor for the rise toward a neighboring hour, which is only an estimate.
	shiftMargin = 1.2
	// goodHourDoubt is the share of its lead over the average that a good hour may lose. A night that is good on
	// working days is often less so at weekends, by an amount that is too small to learn from four weeks.
	goodHourDoubt = 0.6
	// minRhythmSample is the number of observations below which an hour's lead is mostly chance.
	minRhythmSample = 100 * hoursPerDay
	// Smaller changes than these are not worth an alert, however certain they are.
	minRateTolerance, minRatingTolerance, minScoreTolerance = 0.03, 0.3, 0.08
	// maxTolerance is a share of the distance to the worst value, so that a total failure is never tolerated.
	maxTolerance = 0.6
)

// usual describes a single observation in one hour, in the KPI's unit.
type usual struct {
	value, variance, tolerance float64
	floor                      float64 // the lowest rate that the profile can predict for the hour
	opening                    float64 // see openingRate
	closed                     bool    // see closedRate
}

// forecast holds the usual values for one day.
type forecast struct {
	known bool
	hours [hoursPerDay]usual

	from, until int64   // the hours that it was learned from
	days        int     // with observations in that time
	size        float64 // observations on the ordinary days among them
	perHour     float64 // the same observations, per hour
	rate        float64 // the average of those observations, as a share of the scale
	pilotDays   int     // the earlier days that it leaves out
	launch      launchSigns
}

// newForecast learns from the given days what is usual today.
func (p *Profile) newForecast(past []day) *forecast {
	scale, number := p.spec.Scale, p.today.number
	var buffer [Days]lesson
	lessons := lessonsOf(buffer[:0], scale, past)
	days := p.spec.withoutPilot(lessons)
	similar := days
	if p.spec.Staffed {
		similar = withoutFirstWeekend(days)
	}
	ordinary := ordinaryDays(similar)
	var all sample
	for _, d := range ordinary {
		all.add(d.total)
	}
	if all.size < minObservations {
		return &forecast{}
	}

	daily := dailyRhythm(ordinary, all.rate())
	noise := measureNoise(scale, ordinary, &daily)
	sameWeekday := onWeekdayOf(days, number)
	rates, doubts := weeklyRhythm(days, number, &daily, noise)
	swing := min(noise.swing, maxSwing)
	// A rate can jump when an office opens or closes, whereas ratings depend little on the time.
	canJump := scale == Rate
	var closed rhythm
	if canJump && !p.spec.Presence {
		for hour := range closed {
			closed[hour] = closedRate(sameWeekday, hour, &daily, rates[hour], noise)
			rise := max(closed[hour]-rates[hour], 0)
			rates[hour] += rise
			doubts[hour] += unsure * rise
		}
	}
	isKnownKind := len(sameWeekday) > 0 || p.spec.Staffed && isMidweek(number) && !slices.ContainsFunc(similar, isWeekend)
	if canJump && !isKnownKind {
		swing = math.Hypot(swing, newWeekdaySwing)
	}
	// The usual rate is itself an estimate, and its error does not even out over a longer window.
	swing = math.Sqrt(swing*swing + noise.dispersion/(all.size*variance(all.rate())))

	// The floor needs days like today, because a help desk may be closed on a day of the week that the profile has not seen.
	alike := sameWeekday
	if p.spec.Presence && len(alike) == 0 && (isKnownKind || !p.spec.Staffed) {
		alike = ordinary
	}

	f := &forecast{
		known: true, from: days[0].number * hoursPerDay, days: len(days), size: all.size, rate: all.rate(),
		perHour:   all.size / float64(len(ordinary)*hoursPerDay),
		pilotDays: len(lessons) - len(days), launch: p.spec.launchSignsAfter(days),
	}
	unit := scale.Worst - scale.Best
	for hour, rate := range &rates {
		tolerance := max(raised(rate, badDay*swing)-rate, scale.minTolerance())
		// The rhythm shifts by an hour when the clocks change, and an office can open at half past.
		shift := max(rates[wrap(hour-1)], rate, rates[wrap(hour+1)]) - rate
		tolerance = math.Hypot(tolerance, shiftMargin*shift) + doubts[hour]
		if all.size >= minRhythmSample {
			tolerance += goodHourDoubt * max(all.rate()-rate, 0)
		}
		tolerance = min(tolerance, shift+maxTolerance*(1-rate-shift))
		if scale == Score {
			nearestEnd := min(rate, 1-rate)
			tolerance = max(raised(nearestEnd, badDay*swing)-nearestEnd, minScoreTolerance) + doubts[hour]
		}
		f.hours[hour] = usual{
			value:     scale.valueOf(rate),
			variance:  square(unit) * noise.dispersion * variance(rate),
			tolerance: math.Abs(unit) * max(tolerance, 0),
			closed:    closed[hour] > 0,
		}
		if p.spec.Staffed {
			f.hours[hour].opening = p.spec.openingRate(days, number, hour, &rates)
		}
		low := func(hour int) float64 { return max(rates[wrap(hour)]-doubts[wrap(hour)], 0) }
		f.hours[hour].floor = min(low(hour-1), low(hour), low(hour+1), p.spec.provenRate(alike, hour))
		if p.spec.Presence {
			f.hours[hour].floor = min(f.hours[hour].floor, lowestRateAround(ordinary, hour))
		}
	}
	return f
}

// minTolerance returns the smallest tolerance as a share of the scale.
func (s Scale) minTolerance() float64 {
	if s == Rating {
		return minRatingTolerance / (s.Best - s.Worst)
	}
	return minRateTolerance
}

// raised returns a rate whose log-odds are higher by the given amount.
func raised(rate, logOdds float64) float64 {
	factor := math.Exp(logOdds)
	return rate * factor / (1 - rate + rate*factor)
}

// variance returns the variance of one observation that fails with the given probability.
func variance(rate float64) float64 { return max(rate*(1-rate), minVariance) }

func wrap(hour int) int { return (hour + hoursPerDay) % hoursPerDay }
