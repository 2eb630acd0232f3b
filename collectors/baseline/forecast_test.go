package baseline

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
)

func atHour(hour int) int64 { return int64(time.Duration(hour) * time.Hour) }

// usualAfter feeds a profile with 500 observations an hour, and returns what it expects of one more in the given hour.
func usualAfter(hours int, rate func(hour int) float64) Totals {
	p := NewProfile(Rate)
	for hour := range hours {
		p.Learn(atHour(hour), 500, uint32(math.Round(500*rate(hour))))
	}
	p.Observe(atHour(hours), 1, 0)
	return p.Totals()
}

// changed returns a rate that is 10%, except from one day until another.
func changed(from, until int, rate float64) func(int) float64 {
	return func(hour int) float64 {
		if hour >= from*24 && hour < until*24 {
			return rate
		}
		return 0.1
	}
}

func TestIncidentDoesNotBecomeUsualWithinAWeek(t *testing.T) {
	for _, start := range []int{7, 10, 15, 40} {
		for age := range 8 {
			got := usualAfter((start+age)*24+12, changed(start, 99, 0.3))
			assert.InDelta(t, 0.1, got.Expected, 0.01, "day %d of an incident from day %d", age, start)
			assert.Less(t, got.Tolerance, 0.06, "day %d of an incident from day %d", age, start)
		}
	}
	assert.InDelta(t, 0.1, usualAfter(47*24, changed(40, 99, 0.13)).Expected, 0.001, "a small incident")
}

func TestLastingChangeBecomesUsualWithinAMonth(t *testing.T) {
	for day := 22; day < 30; day++ {
		assert.InDelta(t, 0.3, usualAfter((40+day)*24, changed(40, 99, 0.3)).Expected, 0.01, "day %d of a rise", day)
		assert.InDelta(t, 0.1, usualAfter(day*24, changed(0, 7, 0.5)).Expected, 0.01, "day %d after a bad first week", day)
	}
}

func TestOneUnusualDayDoesNotChangeTheNextWeek(t *testing.T) {
	for _, rate := range []float64{0.01, 0.6} {
		assert.InDelta(t, 0.1, usualAfter(22*24+12, changed(15, 16, rate)).Expected, 0.005)
	}
}

func TestExcessOnAWeekdayIsLearnedOnlyIfItHasBecomeAHabit(t *testing.T) {
	for _, c := range []struct {
		days  []int // with an incident from 10:00 to 16:00
		today int
		want  float64
	}{
		{[]int{3}, 10, 0.1},
		{[]int{8, 15}, 22, 0.1},
		{[]int{1, 8, 15}, 22, 0.45},
	} {
		got := usualAfter(c.today*24+12, func(hour int) float64 {
			if slices.Contains(c.days, hour/24) && hour%24 >= 10 && hour%24 < 16 {
				return 0.45
			}
			return 0.1
		})
		assert.InDelta(t, c.want, got.Expected, 0.01, "days %v", c.days)
	}
}

func TestOfficeHoursAreLearnedInAnyTimeZoneAndWithAnyWeekend(t *testing.T) {
	for offset := 0; offset < 7*24; offset += 29 {
		t.Run(fmt.Sprint(offset), func(t *testing.T) {
			rate := func(hour int) float64 {
				hour += offset
				if hour/24%7 < 5 && hour%24 >= 8 && hour%24 < 18 {
					return 0.4
				}
				return 0.1
			}
			for hour := 28 * 24; hour < 35*24; hour++ {
				got := usualAfter(hour, rate)
				require.InDelta(t, rate(hour), got.Expected, 0.03, "hour %d", hour)
				assert.Greater(t, got.Expected+got.Tolerance, max(rate(hour-1), rate(hour+1)), "hour %d after the clocks change", hour)
			}
		})
	}
}

func TestToleranceCoversAWeekendThatIsTooMildToLearn(t *testing.T) {
	rate := func(hour int) float64 {
		switch {
		case hour/24%7 >= 5:
			return 0.09
		case hour%24 >= 9 && hour%24 < 17:
			return 0.134
		}
		return 0.067
	}
	const sundayNight = 34*24 + 3
	got := usualAfter(sundayNight, rate)
	assert.Less(t, got.Expected, 0.08)
	assert.Greater(t, got.Expected+got.Tolerance, 1.2*rate(sundayNight), "a slightly bad Sunday")
}

func TestToleranceGrowsWithTheSwingButNeverCoversATotalFailure(t *testing.T) {
	swinging := func(swing float64) Totals {
		return usualAfter(30*24, func(hour int) float64 {
			return raised(0.4, swing*rand.New(rand.NewPCG(1, uint64(hour/24))).NormFloat64())
		})
	}
	assert.Greater(t, swinging(0.3).Tolerance, 2*swinging(0.05).Tolerance)
	wild := swinging(1.5)
	assert.Less(t, wild.Expected+wild.Tolerance, 0.85)
}

func TestKPIThatNeverFailedHasABaseline(t *testing.T) {
	got := usualAfter(9*24, func(int) float64 { return 0 })
	assert.Equal(t, Totals{Observations: 1, Variance: minVariance, Tolerance: minRateTolerance}, got)
}

func TestRatingsAreCountedInPointsFromTheSecondHour(t *testing.T) {
	p := NewProfile(Rating)
	p.Observe(atHour(5), 100, 420)
	assert.Zero(t, p.Totals())
	p.Observe(atHour(6), 10, 30)
	assert.InDelta(t, 30, p.Totals().Observed, 1e-9)
	assert.InDelta(t, 42, p.Totals().Expected, 1e-9)
}

func TestTotalsNeverDecreaseAndDoNotDependOnRestarts(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		scale := rapid.SampledFrom([]Scale{Rate, Rating}).Draw(t, "scale")
		running, restarted := NewProfile(scale), NewProfile(scale)
		hour := 0
		for range 80 {
			hour += rapid.SampledFrom([]int{-1, 0, 0, 1, 7, 24, 168}).Draw(t, "hours")
			count := rapid.Uint32Range(0, 1000).Draw(t, "count")
			sum := rapid.Uint32Range(0, 5*count+3).Draw(t, "sum")
			before := running.Totals()
			running.Observe(atHour(hour), count, sum)
			for i, total := range running.totals.fields() {
				require.GreaterOrEqual(t, *total, *before.fields()[i])
				require.False(t, math.IsInf(*total, 0))
			}

			w := codec.NewWriter(nil)
			restarted.Save(w)
			restarted = NewProfile(scale)
			restarted.Load(codec.NewReader(w.Bytes()))
			restarted.Observe(atHour(hour), count, sum)
			require.Equal(t, running.Totals(), restarted.Totals())
		}
	})
}

func TestEventsAreExpectedAWeekAfterASingleGap(t *testing.T) {
	// Each letter says whether the help desk was open or closed on today's weekday, from the first week on.
	for weeks, want := range map[string]bool{
		"oc": true, "ooc": true, "oooc": true, "cooc": true, "ococ": true,
		"c": false, "cc": false, "oocc": false, "ccoc": false, "coco": false,
	} {
		u := usualAfterWeeks(weeks, Spec{Scale: Rate, Presence: true, Staffed: true})
		assert.Equal(t, want, u.floor > 0.5, "the floor after %s is %v", weeks, u.floor)
	}
}

func TestAcceptancesAreExpectedAfterTwoHolidaysOnOneWeekday(t *testing.T) {
	// It takes two earlier weeks to outweigh the holidays.
	for weeks, want := range map[string]bool{"oocc": true, "occ": false, "cc": false, "occc": false} {
		u := usualAfterWeeks(weeks, Spec{Scale: Rate, Presence: true, Staffed: true, Queue: true})
		assert.Equal(t, want, u.floor > 0.5, "the floor after %s is %v", weeks, u.floor)
	}
}

func TestOneOpenWeekProvesARateAfterTwoHolidays(t *testing.T) {
	var weeks []*lesson
	for _, accepted := range []float64{18, 0, 0} {
		week := new(lesson)
		week.hours[12] = sample{size: 20, failures: accepted}
		weeks = append(weeks, week)
	}
	assert.InDelta(t, 0.9, (&Spec{Presence: true, Queue: true}).provenRate(weeks, 12), 1e-9)
	assert.Zero(t, (&Spec{Presence: true}).provenRate(weeks, 12), "only a help desk closes on holidays")
}

// usualAfterWeeks returns the usual value of a help desk that was open (o) or closed (c) on today's weekday in each earlier week.
func usualAfterWeeks(weeks string, spec Spec) *usual {
	const weekday = 5
	p := &Profile{spec: &spec}
	for hour := range len(weeks)*hoursPerWeek + weekday*hoursPerDay {
		accepted := uint32(18)
		if hour/hoursPerDay%daysPerWeek == weekday && weeks[hour/hoursPerWeek] == 'c' {
			accepted = 0
		}
		p.Learn(atHour(hour), 20, accepted)
	}
	p.Learn(atHour(int(p.hour)+12), 1, 0)
	u, _ := p.usual()
	return u
}
