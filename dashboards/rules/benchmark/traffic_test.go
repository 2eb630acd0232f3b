package benchmark

import (
	"math"
	"math/rand/v2"
)

func isWeekend(minute int) bool { return minute/day%7 >= 5 }

func isOfficeOpen(minute int) bool {
	return !isWeekend(minute) && period{9 * hour, 17 * hour}.contains(minute%day)
}

// wave returns a level that peaks at 14:00. Its daily average is 1, or the given factor at weekends.
func wave(minute int, amplitude, weekend float64) float64 {
	level := 1 + amplitude*math.Cos(2*math.Pi*float64(minute-14*hour)/day)
	if isWeekend(minute) {
		level *= weekend
	}
	return level
}

// trafficCurve returns the traffic relative to the weekly average. It peaks at 14:00, when it is nine
// times as high as at 02:00, and it is 40% lower at weekends.
func trafficCurve(minute int) float64 {
	const weekend, weeklyAverage = 0.6, (5 + 2*0.6) / 7
	return wave(minute, 0.8, weekend) / weeklyAverage
}

// rateCurve returns the share of bad outcomes relative to its average. It is twice as high in office
// hours as outside them, and in between at weekends.
func rateCurve(minute int) float64 {
	switch {
	case isWeekend(minute):
		return 0.9
	case isOfficeOpen(minute):
		return 1.34
	default:
		return 0.67
	}
}

// A bot is a simulated bot with one channel, which starts at minute 0. It draws independent events from
// sources, as the statistical limit assumes.
type bot struct {
	random       *rand.Rand
	chatsPerDay  int
	minutes      int       // length of the simulation
	clockOffset  int       // local time at minute 0, which sets both the time zone and the days of the weekend
	dailyTraffic []float64 // factor for each day
	incident     []float64 // if set, the shares of the outcomes from incidentStart on

	// traffic returns the traffic at a local time, relative to the weekly average.
	traffic func(minute int) float64
	// shares returns the shares of the outcomes at a local time, on a day that is some standard deviations worse than usual.
	shares func(s source, minute int, deviation float64) []float64
}

func newBot(seed, chatsPerDay, minutes int) *bot {
	b := &bot{random: newRandom(uint64(seed), uint64(chatsPerDay)), chatsPerDay: chatsPerDay, minutes: minutes, traffic: trafficCurve}
	b.shares = func(s source, _ int, deviation float64) []float64 { return s.sharesWith(dailyFactor(deviation)) }
	for range minutes/day + 1 {
		b.dailyTraffic = append(b.dailyTraffic, dailyFactor(b.random.NormFloat64()))
	}
	return b
}

// dailyFactor converts standard deviations to the factor by which the traffic or a share of bad outcomes differs on one day.
func dailyFactor(deviation float64) float64 { return 1 + 0.08*deviation }

func (b *bot) simulate(sources []source) *activity {
	a := newActivity(b.minutes)
	for _, s := range sources {
		s.count(a, b.events(s))
	}
	return a
}

// events draws the number of events of a source, by outcome and minute.
func (b *bot) events(s source) [][]int {
	counts := make([][]int, len(s.shares))
	for outcome := range counts {
		counts[outcome] = make([]int, b.minutes)
	}
	var deviation float64
	for minute := range b.minutes {
		local := minute + b.clockOffset
		if minute == 0 || local%day == 0 {
			deviation = b.random.NormFloat64()
		}
		shares := b.shares(s, local, deviation)
		if b.incident != nil && minute >= incidentStart {
			shares = b.incident
		}
		expected := s.perChat * float64(b.chatsPerDay) / day * b.traffic(local) * b.dailyTraffic[local/day-b.clockOffset/day]
		for range b.poisson(expected) {
			counts[pick(b.random, shares)][minute]++
		}
	}
	return counts
}

// poisson draws from a Poisson distribution by inversion.
func (b *bot) poisson(mean float64) (n int) {
	const maxMean = 700 // the probability of 0 underflows for larger means
	if mean > maxMean {
		return b.poisson(maxMean) + b.poisson(mean-maxMean)
	}
	probability := math.Exp(-mean)
	for rest := b.random.Float64(); rest > probability; {
		rest -= probability
		n++
		probability *= mean / float64(n)
	}
	return n
}

// pick draws an outcome.
func pick(random *rand.Rand, shares []float64) int {
	rest := random.Float64()
	for outcome, share := range shares {
		if rest < share {
			return outcome
		}
		rest -= share
	}
	return len(shares) - 1
}
