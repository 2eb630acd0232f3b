package baseline

import (
	"testing"
	"time"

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
