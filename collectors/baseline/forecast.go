package baseline

import "math"

var (
	minObservations = 30.0
	minRate = 0.02
	minTolerance = 0.02
	maxTolerance = 0.6
	swings = 3.5
	minSwing = 0.1
	priorSwing = 0.22
	priorDays = 2.0
	newWeekdaySwing = 0.3
	outlier = 3.0
	minSpread = 0.15
	hourPrior = 5.0
	weeklySample = 25.0
	weeklyDoubt = 2.0
	shiftFactor = 1.2
	blockHours = 24.0
	dispPrior = 20.0
	maxDispersion = 10.0
	dispCap = 12.0
	doubtFactor = 1.0
)

// usual describes a single observation in one hour, in the KPI's unit.
type usual struct{ value, variance, tolerance float64 }

// forecast holds the usual values for one day.
type forecast struct {
	known bool
	hours [hoursPerDay]usual
}

// newForecast learns from past days what is usual on the day with the given number.
func newForecast(scale Scale, past []day, number int64) *forecast {
	var buffer [Days]lesson
	days := lessonsOf(buffer[:0], scale, past)
	ordinary := ordinaryDays(days)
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
	rates, doubts := weeklyRhythm(sameWeekday, &daily, noise)
	swing := noise.swing
	if len(sameWeekday) == 0 {
		swing = math.Hypot(swing, newWeekdaySwing)
	}
	// The usual rate is itself an estimate, and its error does not even out over a longer window.
	swing = math.Sqrt(swing*swing + noise.dispersion/(all.size*variance(all.rate())))

	f := &forecast{known: true}
	unit := scale.Worst - scale.Best
	for hour, rate := range &rates {
		tolerance := max(raised(rate, swings*swing)-rate, minTolerance)
		// The rhythm shifts by an hour when the clocks change, and an office can open at half past.
		shift := max(rates[wrap(hour-1)], rate, rates[wrap(hour+1)]) - rate
		tolerance = max(tolerance, math.Hypot(tolerance, shiftFactor*shift)) + doubtFactor*doubts[hour]
		f.hours[hour] = usual{
			value:     scale.Best + unit*rate,
			variance:  unit * unit * noise.dispersion * variance(rate),
			tolerance: math.Abs(unit) * min(tolerance, maxTolerance*(1-rate)),
		}
	}
	return f
}

// raised returns a rate whose log-odds are higher by the given amount.
func raised(rate, logOdds float64) float64 {
	factor := math.Exp(logOdds)
	return rate * factor / (1 - rate + rate*factor)
}

// variance returns the variance of one observation that fails with the given probability.
func variance(rate float64) float64 { return max(rate*(1-rate), minRate) }

func wrap(hour int) int { return (hour + hoursPerDay) % hoursPerDay }
