package benchmark

import (
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// All times and durations are whole minutes, and minute 0 is the start of a Monday.
const (
	hour = 60
	day  = 24 * hour
)

func timeOf(minute int) time.Time { return time.Date(2026, time.January, 5, 0, minute, 0, 0, time.UTC) }

func minuteOf(timestamp int64) int { return int(time.UnixMilli(timestamp).Sub(timeOf(0)).Minutes()) }

func isWeekend(minute int) bool { return minute/day%7 >= 5 }

// trafficCurve returns the traffic relative to the weekly average. It peaks at 14:00, when it is nine
// times as high as at 02:00, and it is 40% lower at weekends.
func trafficCurve(minute int) float64 {
	const weekend, weeklyAverage = 0.6, (5 + 2*0.6) / 7
	level := 1 + 0.8*math.Cos(2*math.Pi*float64(minute-14*hour)/day)
	if isWeekend(minute) {
		level *= weekend
	}
	return level / weeklyAverage
}

// rateCurve returns the share of bad outcomes relative to its average. It is twice as high in office
// hours as outside them, and in between at weekends.
func rateCurve(minute int) float64 {
	inOfficeHours := minute%day >= 9*hour && minute%day < 17*hour
	switch {
	case isWeekend(minute):
		return 0.9
	case inOfficeHours:
		return 1.34
	default:
		return 0.67
	}
}

// A bot is a simulated bot with one channel, which starts at minute 0.
type bot struct {
	random       *rand.Rand
	chatsPerDay  int
	minutes      int          // length of the simulation
	dailyTraffic []float64    // traffic on each day, relative to trafficCurve
	officeHours  bool         // the shares of bad outcomes follow rateCurve
	incident     []float64    // if set, the shares of the outcomes from incidentStart on
	down         map[int]bool // minutes in which Prometheus does not run
}

func newBot(seed, chatsPerDay, minutes int) *bot {
	random := rand.New(rand.NewPCG(uint64(seed), uint64(chatsPerDay)))
	b := &bot{random: random, chatsPerDay: chatsPerDay, minutes: minutes, down: map[int]bool{}}
	for range minutes/day + 1 {
		b.dailyTraffic = append(b.dailyTraffic, b.dailyVariation())
	}
	return b
}

// dailyVariation draws the factor by which the traffic or a share of bad outcomes differs on one day.
func (b *bot) dailyVariation() float64 { return 1 + 0.08*b.random.NormFloat64() }

// events draws the number of events of a source, by outcome and minute.
func (b *bot) events(s source) [][]int {
	counts := make([][]int, len(s.shares))
	for outcome := range counts {
		counts[outcome] = make([]int, b.minutes)
	}
	var rateToday float64
	for minute := range b.minutes {
		if minute%day == 0 {
			rateToday = b.dailyVariation()
		}
		factor := rateToday
		if b.officeHours {
			factor *= rateCurve(minute)
		}
		shares := s.sharesWith(factor)
		if b.incident != nil && minute >= incidentStart {
			shares = b.incident
		}
		expected := s.perChat * float64(b.chatsPerDay) / day * trafficCurve(minute) * b.dailyTraffic[minute/day]
		for range b.poisson(expected) {
			counts[pick(b.random, shares)][minute]++
		}
	}
	return counts
}

// poisson draws from a Poisson distribution by inversion, which works for means up to 700.
func (b *bot) poisson(mean float64) (n int) {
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

// scrape returns the series that Prometheus stores for a source's events, with one sample a minute.
// A sample includes the events of all earlier minutes.
func (b *bot) scrape(t *testing.T, s source, counts [][]int) (history promtest.History) {
	for _, name := range slices.Sorted(maps.Keys(s.series)) {
		own, err := parser.NewParser(parser.Options{}).ParseMetric(name)
		require.NoError(t, err)
		series := promql.Series{
			Metric: labels.NewBuilder(own).Set("job", "bot-exporter").Set("bot", "shop").Set("channel", "web").Labels(),
			Floats: make([]promql.FPoint, 0, b.minutes),
		}
		start, increments := timeOf(0).UnixMilli(), s.series[name]
		appearsLater := own.Has("error") // the exporter reports 0 just before the first error
		var value, next float64
		for minute := range b.minutes {
			for outcome, increment := range increments {
				next += increment * float64(counts[outcome][minute])
			}
			exists := next > 0 || !appearsLater
			if exists && !b.down[minute] {
				series.Floats = append(series.Floats, promql.FPoint{T: start + int64(minute)*time.Minute.Milliseconds(), F: value})
			}
			value = next
		}
		history = append(history, series)
	}
	return history
}

// history returns the series of the sources, and of an exporter that is always ready. A series that
// several sources change has the sum of their values.
func (b *bot) history(t *testing.T, sources []source) promtest.History {
	ready := promql.Series{Metric: labels.FromStrings("__name__", "bot_exporter_ready", "job", "bot-exporter")}
	for minute := range b.minutes {
		if !b.down[minute] {
			ready.Floats = append(ready.Floats, promql.FPoint{T: timeOf(minute).UnixMilli(), F: 1})
		}
	}
	history := promtest.History{ready}
	for _, s := range sources {
		for _, series := range b.scrape(t, s, b.events(s)) {
			shared := indexOf(history, series.Metric)
			if shared < 0 {
				history = append(history, series)
				continue
			}
			for i, point := range series.Floats {
				history[shared].Floats[i].F += point.F
			}
		}
	}
	return history
}

func indexOf(history promtest.History, metric labels.Labels) int {
	return slices.IndexFunc(history, func(s promql.Series) bool { return labels.Equal(s.Metric, metric) })
}
