package baseline

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestSilenceNeverFallsAndDoesNotDependOnEarlierReads(t *testing.T) {
	const lastHour = 15*hoursPerDay + 3
	newSubject := func() *Subject {
		s := new(Monitor).Add(&Spec{Scale: Rate}, "shop", "web")
		for hour := range lastHour + 1 {
			count := uint32(60)
			if local := hour % hoursPerDay; local >= 8 && local < 18 {
				count = 900
			}
			s.Observe(atHour(hour)+int64(20*time.Minute), count, 0)
		}
		return s
	}
	often := newSubject()
	var previous Silence
	for now := atHour(lastHour + 1); now < atHour(lastHour+30); now += int64(7 * time.Minute) {
		got := often.Silence(now)
		require.Equal(t, newSubject().Silence(now), got)
		if previous.Length > 3*time.Hour {
			require.GreaterOrEqual(t, got.Usual, previous.Usual)
		}
		require.GreaterOrEqual(t, got.Interrupted, previous.Interrupted)
		require.InDelta(t, 60, got.Initial, 0)
		previous = got
	}
	require.InDelta(t, 900, previous.Usual, 0)
	require.Zero(t, often.Silence(atHour(lastHour+hoursPerWeek+1)).Usual)
}

func TestSilenceTellsAnOutageFromAnEarlierClosingTime(t *testing.T) {
	const day, opens = 24 * time.Hour, 8 * time.Hour
	for name, c := range map[string]struct {
		closes, opensEarlier, endsEarlier time.Duration
		want                              float64
	}{
		"an outage before 18:00":      {18 * time.Hour, 0, 70 * time.Minute, 600},
		"an outage before 17:30":      {17*time.Hour + 30*time.Minute, 0, 70 * time.Minute, 300},
		"closing early, not at 18:00": {18 * time.Hour, 0, time.Hour, 0},
		"closing early, not at 17:30": {17*time.Hour + 30*time.Minute, 0, time.Hour, 0},
		"the clocks have changed":     {17*time.Hour + 50*time.Minute, time.Hour, time.Hour, 0},
	} {
		s := new(Monitor).Add(&Spec{Scale: Rate}, "shop", "web")
		observe := func(from, until time.Duration) {
			for at := from; at < until; at += time.Minute {
				s.Observe(int64(at), 10, 0)
			}
		}
		observe(opens, c.closes)
		end := day + c.closes - c.endsEarlier
		observe(day+opens-c.opensEarlier, end)
		assert.InDelta(t, c.want, s.Silence(int64(end+8*time.Minute)).Initial, 0, name)
	}
}

// The bot is open from 08:00 to 18:00 on working days, and day 0 is a Monday.
func TestSilenceAWeekAfterASingleGapIsUnusualButNoInterruption(t *testing.T) {
	for name, c := range map[string]struct {
		today, stopsAt int
		gaps           []int // the earlier days on which the traffic stopped at the same hour
		want           float64
	}{
		"after an outage":      {14, 11, []int{7}, 100},
		"after a holiday":      {31, 0, []int{24}, 100},
		"a new weekly closure": {28, 11, []int{14, 21}, 0},
		"new opening hours":    {28, 11, []int{21, 22, 23, 24, 25}, 0},
		"the second weekend":   {12, 0, nil, 0},
		"the third weekend":    {19, 0, nil, 0},
	} {
		s := new(Monitor).Add(&Spec{Scale: Rate}, "shop", "web")
		for day := range c.today + 1 {
			closes := 18
			if day == c.today || slices.Contains(c.gaps, day) {
				closes = c.stopsAt
			}
			for hour := 8; hour < closes && day%daysPerWeek < 5; hour++ {
				s.Learn(atHour(day*hoursPerDay+hour+1)-1, 100, 0)
			}
		}
		got := s.Silence(atHour(c.today*hoursPerDay + 14))
		assert.InDelta(t, c.want, got.Usual, 0, name)
		assert.Zero(t, got.Interrupted, name)
	}
}
