package baseline

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The incidents of these tests begin at this minute, which is 10:00 on a bot's 29th day.
const onset = 28*minutesPerDay + 10*minutesPerHour

var handovers = &Spec{Scale: Rate, Tests: []Test{Worse, Collapse}, Lags: true}

// traffic describes the chats that start in one minute.
type traffic struct {
	chats int
	rate  float64
	lag   float64 // mean number of minutes until a chat fails
}

type episode struct {
	opened, closed int // minutes; closed is 0 if the incident is still open
	first          Status
}

// follow returns the incidents that a test finds after a subject's second week.
func follow(t *testing.T, test, minutes int, trafficAt func(minute int) traffic) (episodes []episode) {
	random := rand.New(rand.NewPCG(1, 2))
	var m Monitor
	s := m.Add(handovers, "shop", "web")
	failures := map[int]uint32{}
	var previous Status
	for minute := range minutes {
		at := int64(minute) * int64(time.Minute)
		m.Advance(at)
		status := s.Status(test, at)
		isOpen, wasOpen := status.Deviation >= 1, previous.Deviation >= 1
		switch {
		case minute < 14*minutesPerDay:
			status = Status{}
		case isOpen && wasOpen:
			require.GreaterOrEqual(t, status.Deviation, previous.Deviation, "the deviation fell in minute %d", minute)
		case isOpen:
			episodes = append(episodes, episode{opened: minute, first: status})
		case wasOpen:
			episodes[len(episodes)-1].closed = minute
		}
		previous = status

		now := trafficAt(minute)
		for range now.chats {
			if random.Float64() < now.rate {
				failures[minute+int(now.lag*random.ExpFloat64())]++
			}
		}
		if now.chats > 0 || failures[minute] > 0 {
			s.Observe(at, uint32(now.chats), failures[minute])
		}
		delete(failures, minute)
	}
	return episodes
}

// rates returns steady traffic whose rate changes at the onset, and again after the given number of minutes.
func rates(before, during float64, length int, after float64) func(int) traffic {
	return func(minute int) traffic {
		switch {
		case minute < onset:
			return traffic{chats: 3, rate: before}
		case minute < onset+length:
			return traffic{chats: 3, rate: during}
		}
		return traffic{chats: 3, rate: after}
	}
}

func TestIncidentHasItsFactsAndEndsWithTheProblem(t *testing.T) {
	const length = 5 * minutesPerHour
	episodes := follow(t, 0, onset+minutesPerDay, rates(0.1, 0.5, length, 0.1))
	require.Len(t, episodes, 1)
	e := episodes[0]
	assert.InDelta(t, onset+15, e.opened, 15)
	assert.InDelta(t, onset+length+45, e.closed, 45)
	assert.InDelta(t, onset, minuteOf(e.first.Start), 10)
	assert.InDelta(t, 3*(int64(e.opened)-minuteOf(e.first.Start)), e.first.Observations, 0)
	assert.InDelta(t, 0.5, e.first.Observed/e.first.Observations, 0.15)
	assert.InDelta(t, 0.1, e.first.Expected/e.first.Observations, 0.02)
}

func TestPartialFixKeepsTheIncidentOpen(t *testing.T) {
	episodes := follow(t, 0, onset+6*minutesPerDay, rates(0.1, 0.6, 8*minutesPerHour, 0.22))
	require.Len(t, episodes, 1)
	assert.Zero(t, episodes[0].closed)
}

func TestUnfixedChangeEndsAfterAboutThreeWeeks(t *testing.T) {
	for test, rate := range []float64{0.4, 0} {
		episodes := follow(t, test, onset+35*minutesPerDay, rates(0.1, rate, 0, rate))
		require.Len(t, episodes, 1, "rate %v", rate)
		assert.InDelta(t, 21, (episodes[0].closed-onset)/minutesPerDay, 4, "days at the rate %v", rate)
	}
}

func TestLateFailuresAreNoIncidentWhenTrafficChanges(t *testing.T) {
	for _, lag := range []float64{2, 10} {
		for test := range handovers.Tests {
			assert.Empty(t, follow(t, test, onset, func(minute int) traffic {
				isBusy := minute/(5*minutesPerHour)%2 == 0 // the daily rhythm cannot learn this
				if isBusy {
					return traffic{chats: 40, rate: 0.8, lag: lag}
				}
				return traffic{chats: 2, rate: 0.8, lag: lag}
			}), "test %d with a lag of %v minutes", test, lag)
		}
	}
}

func TestCollapseIsAnIncidentButAFixIsNot(t *testing.T) {
	const length = 2 * minutesPerDay
	episodes := follow(t, 1, onset+3*minutesPerDay, rates(0.12, 0, length, 0.12))
	require.Len(t, episodes, 1)
	assert.Less(t, episodes[0].opened, onset+3*minutesPerHour)
	assert.InDelta(t, onset+length+30, episodes[0].closed, 30)

	for before, after := range map[float64]float64{0.9: 0.12, 0.45: 0.1, 0.2: 0.05} {
		assert.Empty(t, follow(t, 1, onset+21*minutesPerDay, rates(before, after, 0, after)), "from %v to %v", before, after)
	}
}
