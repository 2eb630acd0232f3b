package baseline

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
)

const monday = 4 * hoursPerDay // the first one after the Unix epoch

var staffed = &Spec{
	Scale: Rate, Tests: []Test{Worse, Collapse}, Staffed: true,
	Threshold: Threshold{Value: 0.3, Window: 24 * time.Hour, Exempts: UsuallyNear},
}

// life records for each hour since Monday whether an incident was open at its end, and whether the threshold applied.
type life struct{ incident, applies []bool }

// live feeds a subject every ten minutes. It checks that a copy that is restarted every hour behaves alike.
func live(t *testing.T, hours int, trafficAt func(hour int) (chats int, rate float64)) (l life) {
	random := rand.New(rand.NewPCG(1, 2))
	s := new(Monitor).Add(staffed, "shop", "web")
	restarted := new(Monitor).Add(staffed, "shop", "web")
	for hour := range hours {
		chats, rate := trafficAt(hour)
		for chat := range chats {
			at := atHour(monday+hour) + int64(6*chat/chats)*int64(10*time.Minute)
			failed := uint32(math.Floor(random.Float64() + rate))
			for _, s := range []*Subject{s, restarted} {
				s.monitor.Advance(at)
				s.Observe(at, 1, failed)
			}
		}
		restarted = restart(restarted)
		now := atHour(monday + hour + 1)
		require.Equal(t, s.Status(0, now), restarted.Status(0, now), "hour %d", hour)
		l.incident = append(l.incident, s.Status(0, now).Deviation >= 1)
		l.applies = append(l.applies, s.At(now).ThresholdApplies(now))
	}
	return l
}

func restart(s *Subject) *Subject {
	w := codec.NewWriter(nil)
	snapshot := s.Snapshot()
	snapshot.Profile.Save(w)
	snapshot.SaveDetectors(w)
	r := codec.NewReader(w.Bytes())
	loaded := (&Monitor{minute: s.monitor.minute}).Add(s.spec, s.bot, s.channel)
	loaded.LoadProfile(r)
	loaded.LoadDetectors(r)
	return loaded
}

func TestIncidentInTheFirstWeekIsNotLearnedAtOnce(t *testing.T) {
	const start = 34
	l := live(t, 14*24, func(hour int) (int, float64) {
		if hour < start {
			return 60, 0.12
		}
		return 60, 0.45
	})
	assert.NotContains(t, l.incident[:start], true)
	assert.NotContains(t, l.incident[start+6:start+6*24], false)
	assert.False(t, l.incident[len(l.incident)-1], "so short a past cannot outweigh two weeks")
}

func TestLuckyFirstDaysOfASmallBotAreNotKept(t *testing.T) {
	s := new(Monitor).Add(&Spec{Scale: Rate, Tests: []Test{Worse}}, "shop", "web")
	const lucky = 60 // hours without a failure, after which 4% of the calls fail
	for hour := range 30 * 24 {
		var failures uint32
		if hour >= lucky && hour%12 == 0 {
			failures = 1
		}
		s.monitor.Advance(atHour(monday + hour))
		s.Observe(atHour(monday+hour), 2, failures)
	}
	assert.False(t, s.HasHadIncident(0))
}

// officeBot returns the traffic of a bot that hands over only in office hours. The offset of its time zone is in hours.
func officeBot(born, offset int, rate float64) func(hour int) (int, float64) {
	return func(hour int) (int, float64) {
		local := hour + offset
		switch {
		case hour < born:
			return 0, 0
		case local/24%7 < 5 && local%24 >= 8 && local%24 < 18:
			return 60, rate
		}
		return 20, 0.02
	}
}

func TestHelpDeskMayOpenAfterALaunchAtAnyTime(t *testing.T) {
	for born := 0; born < hoursPerWeek; born += 11 {
		l := live(t, born+9*24, officeBot(born, 0, 0.45))
		assert.NotContains(t, l.incident, true, "launch in hour %d", born)
		assert.NotContains(t, l.applies, true, "launch in hour %d", born)
	}
}

// The first opening of this help desk looks like a failure.
func TestBotThatHandsOverMostChatsInOfficeHoursIsQuietAfterItsFirstWeek(t *testing.T) {
	for born := 0; born < hoursPerWeek; born += 11 {
		l := live(t, born+15*24, officeBot(born, 0, 0.8))
		assert.NotContains(t, l.incident[born+hoursPerWeek:], true, "launch in hour %d", born)
		assert.NotContains(t, l.applies, true, "launch in hour %d", born)
	}
}

// Hours since the start of a Monday.
const friday, saturday, sunday = 4 * 24, 5 * 24, 6 * 24

func TestOfficeHoursThatFallOnAWeekendInUTCOpenNoIncident(t *testing.T) {
	for zone, offset := range map[string]int{"Auckland": 13, "Sydney": 10, "Los Angeles": -8} {
		for _, born := range []int{friday + 10, saturday + 10} {
			l := live(t, born+5*24, officeBot(born, offset, 0.4))
			assert.NotContains(t, l.incident, true, "launch in %s in hour %d", zone, born)
		}
	}
}

func TestRiseInTheFirstWeekendIsFoundAndNotLearned(t *testing.T) {
	for name, c := range map[string]struct {
		born, rise    int
		before, after float64
	}{
		"5% to 60% on Saturday":        {friday + 9, saturday + 8, 0.05, 0.6},
		"25% to 70% on Saturday":       {friday + 9, saturday + 8, 0.25, 0.7},
		"40% to 90% on Saturday":       {friday + 9, saturday + 8, 0.4, 0.9},
		"on Sunday":                    {friday + 9, sunday + 10, 0.05, 0.6},
		"after a launch on Saturday":   {saturday + 9, sunday + 10, 0.05, 0.6},
		"on Sunday evening":            {friday + 9, sunday + 20, 0.05, 0.6},
		"early on Monday":              {saturday + 9, sunday + 26, 0.25, 0.7},
		"at dawn on Monday":            {saturday + 9, sunday + 30, 0.12, 0.95},
		"on Monday morning":            {saturday + 9, sunday + 33, 0.12, 0.95},
		"after a launch late Thursday": {friday - 4, saturday + 8, 0.05, 0.6},
	} {
		t.Run(name, func(t *testing.T) {
			l := live(t, c.rise+3*24, func(hour int) (int, float64) {
				switch {
				case hour < c.born:
					return 0, 0
				case hour < c.rise:
					return 42, c.before
				}
				return 42, c.after
			})
			assert.NotContains(t, l.incident[:c.rise], true)
			assert.NotContains(t, l.incident[c.rise+6:], false)
		})
	}
}

func TestThresholdAppliesOnlyAfterASuccessIfSuccessesMayBeOmitted(t *testing.T) {
	spec := &Spec{Scale: Rate, Tests: []Test{Worse}, MayOmitSuccesses: true, Threshold: Threshold{Value: 0.4, Window: 24 * time.Hour}}
	s := new(Monitor).Add(spec, "shop", "web")
	now := atHour(monday)
	s.Learn(now, 99, 99)
	assert.False(t, s.ThresholdApplies(now))
	assert.Zero(t, s.Recent(now), "an alert that is already firing must resolve")

	s.Learn(now, 1, 0)
	assert.True(t, s.ThresholdApplies(now))
	assert.InDelta(t, 0.99, s.Recent(now), 1e-9)
}

func TestThresholdAppliesWhileTheRateIsImplausible(t *testing.T) {
	const fixed = 3 * 24
	l := live(t, fixed+48, func(hour int) (int, float64) {
		if hour < fixed {
			return 30, 0.91
		}
		return 30, 0.12
	})
	assert.NotContains(t, l.applies[10:fixed], false)
	assert.NotContains(t, l.applies[fixed+6:], true)
}

func TestImplausibleRateBecomesUsualAfterThreeWeeks(t *testing.T) {
	const threeWeeks = 3 * hoursPerWeek
	l := live(t, 5*hoursPerWeek, func(int) (int, float64) { return 12, 0.91 })
	assert.NotContains(t, l.applies[2*24:threeWeeks], false)
	assert.NotContains(t, l.applies[threeWeeks+24:], true)
}

func TestThresholdAppliesToAnEstablishedBotWhoseRateBecomesImplausible(t *testing.T) {
	const start = 4 * hoursPerWeek
	l := live(t, start+2*hoursPerWeek, func(hour int) (int, float64) {
		if hour < start {
			return 2, 0.72
		}
		return 2, 0.93
	})
	last := len(l.applies) - 1
	assert.True(t, l.applies[last] || l.incident[last])
}
