package baseline

import (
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
