package benchmark

import (
	"math"
	"math/rand/v2"
	"slices"
)

// cusum is a CUSUM test that knows the healthy shares of a source's outcomes and their shares in an
// incident. No test with as few false alarms is faster in the worst case, so its delay is the limit.
type cusum struct {
	evidence  []float64 // log-likelihood ratio of each outcome
	threshold float64
}

// newCUSUM returns a test that raises one false alarm a year. It simulates 20 healthy years and
// takes the 20th highest peak of the sum as the threshold. A busy bot has too many events for that,
// so it simulates less time and extrapolates: raising the threshold by 1 makes false alarms e times rarer.
func newCUSUM(healthy, incident []float64, eventsPerYear float64) cusum {
	const years, maxEvents = 20, 5e6
	var c cusum
	for outcome := range healthy {
		c.evidence = append(c.evidence, math.Log(incident[outcome]/healthy[outcome]))
	}
	random := rand.New(rand.NewPCG(1, 1))
	events := min(years*eventsPerYear, maxEvents)
	var peaks []float64
	var sum, peak float64
	for range int(events) {
		sum = max(0, sum+c.evidence[pick(random, healthy)])
		peak = max(peak, sum)
		if sum == 0 && peak > 0 {
			peaks = append(peaks, peak)
			peak = 0
		}
	}
	slices.Sort(peaks)
	c.threshold = peaks[len(peaks)-years] + math.Log(years*eventsPerYear/events)
	return c
}

// delay returns the time from the start of the incident until the end of the minute in which the test
// detects it. It takes the number of events by outcome and minute.
func (c cusum) delay(random *rand.Rand, counts [][]int) int {
	sum := 0.0
	for minute := incidentStart - hour; minute < incidentStart+incidentLength; minute++ {
		var events []float64
		for outcome, evidence := range c.evidence {
			events = append(events, slices.Repeat([]float64{evidence}, counts[outcome][minute])...)
		}
		random.Shuffle(len(events), func(i, j int) { events[i], events[j] = events[j], events[i] })
		for _, evidence := range events {
			sum = max(0, sum+evidence)
			if sum > c.threshold && minute >= incidentStart {
				return minute + 1 - incidentStart
			}
		}
	}
	return never
}
