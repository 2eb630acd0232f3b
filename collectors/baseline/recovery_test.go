package baseline

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// A channelModel gives the observations per day and their rate of failures in a minute.
type channelModel func(minute int) (perDay, rate float64)

// span is the life of a subject's first incident after the onset. Its fields are 0 if they did not happen.
type span struct{ opened, recovering, closed int }

// simulateChannels returns the first incident of each channel of one bot. The user messages belong to the first channel, and may be nil.
func simulateChannels(seed uint64, spec Spec, minutes int, messages channelModel, channels ...channelModel) []span {
	random := rand.New(rand.NewPCG(seed, 7))
	spec.Scale = Rate
	spec.Tests = []Test{Worse}
	var m Monitor
	subjects := []*Subject{m.Add(&Spec{Name: "volume", Scale: Rate, Volume: true, Tests: []Test{Collapse}}, "shop", "a")}
	for i := range channels {
		subjects = append(subjects, m.Add(&spec, "shop", string(rune('a'+i))))
	}
	spans := make([]span, len(channels))
	for minute := range minutes {
		at := int64(minute) * int64(time.Minute)
		m.Advance(at)
		for i, model := range append([]channelModel{messages}, channels...) {
			if model == nil {
				continue
			}
			perDay, rate := model(minute)
			for wait := random.ExpFloat64(); wait < perDay/minutesPerDay; wait += random.ExpFloat64() {
				failures := uint32(0)
				if random.Float64() < rate {
					failures = 1
				}
				subjects[i].Observe(at, 1, failures)
			}
		}
		for i := 0; i < len(spans) && minute >= onset; i++ {
			switch status, s := subjects[i+1].Status(0, at), &spans[i]; {
			case s.opened == 0 && status.Start != 0:
				s.opened = minute
			case s.opened != 0 && s.closed == 0 && status.Start == 0:
				s.closed = minute
			case s.closed == 0:
				s.recovering = int(minuteOf(status.Recovering))
			}
		}
	}
	return spans
}

// broken returns a channel whose rate is higher from the onset until a minute.
func broken(perDay, usual, bad float64, until int) channelModel {
	return func(minute int) (float64, float64) {
		if minute >= onset && minute < until {
			return perDay, bad
		}
		return perDay, usual
	}
}

const (
	fix     = onset + 3*minutesPerDay
	horizon = fix + 4*minutesPerDay
	unfixed = horizon
)

// shareOfBots returns the share of the bots with an incident in their last channel for which a condition holds.
func shareOfBots(t *testing.T, simulate func(seed uint64) []span, holds func([]span) bool) float64 {
	t.Helper()
	const bots = 100
	var with, matching float64
	for seed := range uint64(bots) {
		if spans := simulate(seed); spans[len(spans)-1].opened != 0 {
			with++
			if holds(spans) {
				matching++
			}
		}
	}
	assert.Greater(t, with, float64(bots)/2, "bots with an incident")
	t.Logf("%.0f of %.0f bots", matching, with)
	return matching / with
}

func TestSmallChannelRecoversWithTheOtherChannelsUnlessItStillFails(t *testing.T) {
	testutil.Slow(t)
	for name, c := range map[string]struct{ perDay, usual, bad, withinADay float64 }{
		"a tool with 12 calls a day":   {12, 0.04, 0.9, 0.95},
		"a tool with 4 calls a day":    {4, 0.04, 0.9, 0.8}, // one day in six has too few successes
		"handovers in 30 chats a day":  {30, 0.11, 0.45, 0.9},
		"handovers in 100 chats a day": {100, 0.11, 0.3, 0.9},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			until := func(end int) func(uint64) []span {
				return func(seed uint64) []span {
					return simulateChannels(seed, Spec{}, horizon, nil, broken(600, c.usual, c.bad, fix), broken(c.perDay, c.usual, c.bad, end))
				}
			}
			assert.GreaterOrEqual(t, shareOfBots(t, until(fix), func(s []span) bool {
				return s[1].closed != 0 && s[1].closed <= s[0].closed+minutesPerDay
			}), c.withinADay, "ended within a day of the large channel")
			assert.Zero(t, shareOfBots(t, until(unfixed), func(s []span) bool { return s[1].closed != 0 }), "ended without a fix")
		})
	}
}

func TestSmallChannelNeedsItsOwnSuccessesToRecover(t *testing.T) {
	large := broken(600, 0.04, 0.9, fix)
	closed := func(small channelModel) int { return simulateChannels(1, Spec{}, horizon, nil, large, small)[1].closed }
	assert.InDelta(t, fix+minutesPerDay/2, closed(broken(12, 0.04, 0.9, fix)), minutesPerDay/2)
	assert.Zero(t, closed(broken(12, 0.04, 1, unfixed)), "the channel still fails")
	assert.Zero(t, closed(func(minute int) (float64, float64) {
		if minute >= fix {
			return 0, 0
		}
		return broken(12, 0.04, 1, fix)(minute)
	}), "the channel is silent")
}

func TestQuietHolidayDoesNotEndAnUnfixedProblem(t *testing.T) {
	testutil.Slow(t)
	const holidayStart, holidayEnd = 32 * minutesPerDay, 36 * minutesPerDay
	office := func(until int) func(uint64) []span {
		return func(seed uint64) []span {
			return simulateChannels(seed, Spec{Staffed: true}, holidayEnd+2*minutesPerDay, nil, func(minute int) (float64, float64) {
				if minute >= holidayStart && minute < holidayEnd {
					return 30, 0.02
				}
				return broken(300, 0.17, 0.4, until)(minute)
			})
		}
	}
	hasEnded := func(s []span) bool { return s[0].closed != 0 }
	assert.LessOrEqual(t, shareOfBots(t, office(holidayEnd+minutesPerDay*2), hasEnded), 0.1, "ended without a fix")
	assert.GreaterOrEqual(t, shareOfBots(t, office(holidayStart), hasEnded), 0.8, "ended within two working days after a fix")
}

func TestIncidentOfAToolEndsIfTheToolIsNoLongerCalled(t *testing.T) {
	const removal = onset + 12*minutesPerHour
	steady := func(int) (float64, float64) { return 2000, 0 }
	until := func(model channelModel, end int) channelModel {
		return func(minute int) (float64, float64) {
			perDay, rate := model(minute)
			if minute >= end {
				perDay = 0
			}
			return perDay, rate
		}
	}
	tool := broken(100, 0.02, 1, unfixed)
	newTool := func(minute int) (float64, float64) { return 100 * float64(min(minute/onset, 1)), 1 }
	nightlyJob := func(minute int) (float64, float64) {
		if minute%minutesPerDay < minutesPerHour {
			return broken(24*50, 0.02, 1, unfixed)(minute)
		}
		return 0, 0
	}
	closed := func(messages, calls channelModel) int {
		s := simulateChannels(1, Spec{MayRetire: true, DoubtsBadStart: true}, horizon, messages, calls)[0]
		assert.NotZero(t, s.opened)
		return s.closed
	}
	assert.InDelta(t, removal+7*minutesPerHour, closed(steady, until(tool, removal)), minutesPerHour)
	assert.InDelta(t, removal+18*minutesPerHour, closed(steady, until(newTool, removal)), 6*minutesPerHour)
	assert.Zero(t, closed(until(steady, removal), until(tool, removal)), "the whole bot is silent")
	assert.Zero(t, closed(steady, nightlyJob), "the job has failed every night")
}

func TestStatusShowsARecoveryBeforeTheIncidentEnds(t *testing.T) {
	s := simulateChannels(1, Spec{}, horizon, nil, broken(300, 0.11, 0.4, fix))[0]
	assert.InDelta(t, fix, s.recovering, 4*minutesPerHour)
	assert.Greater(t, s.closed, s.recovering)
}
