package baseline

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// A closure is a part of every week with a share of the traffic and a rate of its own. Its hours count from the day of the onset.
type closure struct {
	from, until   int
	traffic, rate float64
}

func (c closure) of(open channelModel) channelModel {
	return func(minute int) (float64, float64) {
		perDay, rate := open(minute)
		if hour := minute / minutesPerHour % hoursPerWeek; hour >= c.from && hour < c.until {
			return c.traffic * perDay, max(c.rate, rate)
		}
		return perDay, rate
	}
}

var closures = map[string]closure{
	"an afternoon":      {38, 48, 0.2, 1},
	"hardly any chats":  {38, 48, 0.05, 1},
	"most chats fail":   {38, 48, 0.2, 0.8},
	"across midnight":   {45, 55, 0.1, 1},
	"three hours":       {36, 39, 0.2, 1},
	"usual traffic":     {36, 39, 1, 1},
	"a day and a third": {38, 70, 0.1, 0.9},
}

func TestWeeklyClosureIsNoIncident(t *testing.T) {
	for name, c := range closures {
		t.Run(name, func(t *testing.T) {
			healthy := broken(1200, 0.12, 0.12, unfixed)
			assert.Zero(t, simulateChannels(1, Spec{Staffed: true}, horizon, nil, c.of(healthy))[0].opened)
		})
	}
}

func TestWeeklyClosureDoesNotEndAnUnfixedProblem(t *testing.T) {
	for name, c := range testutil.SampleMap(2, closures) {
		t.Run(name, func(t *testing.T) {
			for _, staffed := range []bool{false, true} {
				s := simulateChannels(1, Spec{Staffed: staffed}, horizon, nil, c.of(broken(1200, 0.12, 0.5, unfixed)))[0]
				assert.InDelta(t, onset+minutesPerHour, s.opened, minutesPerHour)
				assert.Zero(t, s.closed, "with Staffed = %v", staffed)
			}
		})
	}
}

func TestServiceThatDoesNotReopenHasAnIncident(t *testing.T) {
	untilOnset := closure{0, 10, 0.1, 1}
	s := simulateChannels(1, Spec{Staffed: true}, fix, nil, untilOnset.of(broken(1200, 0.12, 1, unfixed)))[0]
	assert.InDelta(t, onset+minutesPerHour, s.opened, minutesPerHour)
}

func TestChanceOnABadWeekdayIsNoClosure(t *testing.T) {
	for _, weeks := range []int{2, 3, 4} {
		p := NewProfile(Rate)
		saturday := weeks*hoursPerWeek + 5*hoursPerDay
		for hour := range saturday + 1 {
			failures := uint32(0)
			if hour/hoursPerDay%daysPerWeek >= 5 {
				failures = uint32(1 + hour%3) // 20%, 40% or 60%
			} else if hour%5 == 0 {
				failures = 1
			}
			p.Learn(atHour(hour), 5, failures)
		}
		for hour, u := range p.currentForecast().hours {
			assert.InDelta(t, 0.4, u.value, 0.05, "hour %d after %d weeks", hour, weeks)
		}
	}
}
