package benchmark

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// A rhythm is a factor that depends on the local time, in a week that ends with the weekend.
type rhythm struct {
	name string
	at   func(minute int) float64
}

var trafficRhythms = []rhythm{
	{"afternoon", trafficCurve},
	{"all day", func(minute int) float64 { return wave(minute, 0.2, 1) }},
	{"evening and weekend", func(minute int) float64 { return wave(minute+week-6*hour, 0.9, 1.5) }},
	{"office", func(minute int) float64 { return 0.03 + oneIf(isOfficeOpen(minute)) }},
	{"six days", func(minute int) float64 { return wave(minute, 1, 1) * oneIf(minute%week < 6*day) }},
}

// oddsRhythms change the odds of bad outcomes.
var oddsRhythms = []rhythm{
	{"constant", func(int) float64 { return 1 }},
	{"office", rateCurve},
	{"night", func(minute int) float64 { return wave(minute, -0.3, 1) }},
	{"weekend", func(minute int) float64 { return wave(minute, 0, 1.5) }},
}

// newRandomBot draws one of count healthy bots. Each bot gets its size from another part of the range,
// and another pair of rhythms, so that a few bots cover them all.
func newRandomBot(number, count int) healthyBot {
	random := newRandom(uint64(number), 0)
	size := int(100 * math.Pow(1000, (float64(number)+random.Float64())/float64(count)))
	pair := number + int(seedShift)
	traffic := trafficRhythms[pair%len(trafficRhythms)]
	odds := oddsRhythms[pair%len(oddsRhythms)]
	swing := uniform(random, 0.05, 0.3)
	handoverShare := uniform(random, 0.03, 0.8)
	csat := uniform(random, 3, 4.8)

	b := newBot(number, size, threeMonths)
	b.clockOffset = 30 * random.IntN(week/30)
	average := 0.0
	for minute := range week {
		average += traffic.at(minute) / week
	}
	b.traffic = func(minute int) float64 { return traffic.at(minute) / average }
	b.shares = func(s source, minute int, deviation float64) []float64 {
		return withOdds(s.shares, s.bad, odds.at(minute)*math.Exp(swing*deviation))
	}
	description := fmt.Sprintf("%d chats a day, %.0f%% handovers, CSAT %.1f, swing %.2f, traffic: %s, rates: %s, starts %s",
		size, 100*handoverShare, csat, swing, traffic.name, odds.name, timeOf(b.clockOffset).Format("Mon 15:04"))
	return healthyBot{b, randomSources(random, handoverShare, csat), description}
}

// randomSources returns all sources, with other usual values for the KPIs that the exporter learns.
func randomSources(random *rand.Rand, handoverShare, csat float64) []source {
	sources := slices.Concat(botSources, segments)
	for i := range sources {
		s := &sources[i]
		switch s.kpi() {
		case nil, collectors.EvaluationBaseline:
		case handoverBaseline:
			s.shares = rate(handoverShare)
		case collectors.CSATBaseline:
			shape := []scores{csat42, csat38Polarized}[random.IntN(2)]
			s.shares = withMean(shape, csat)
		case collectors.AbandonmentBaseline, collectors.SegmentBaseline:
			abandonment := (1 - handoverShare) * uniform(random, 0.03, 0.2)
			s.shares = []float64{abandonment, handoverShare, 1 - handoverShare - abandonment}
		default:
			s.shares = s.sharesWith(uniform(random, 0.2, 1.5))
		}
	}
	return sources
}

// withMean changes the odds of the ratings from 1 to 3 until the ratings have the given mean.
func withMean(shape scores, mean float64) []float64 {
	for odds := 100.0; ; odds *= 0.99 {
		shares := withOdds(shape[:], ratings.bad, odds)
		shares = withOdds(shares, len(shares)-1, min(odds, 1)) // a high mean also needs fewer ratings of 4
		sum := 0.0
		for i, share := range shares {
			sum += float64(i+1) * share
		}
		if sum >= mean {
			return shares
		}
	}
}

func uniform(random *rand.Rand, low, high float64) float64 { return low + (high-low)*random.Float64() }
