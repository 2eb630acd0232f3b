package baseline

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestSurgeIsLimitedToTwiceTheUsualCountPlusTen(t *testing.T) {
	for name, c := range map[string]struct {
		history int
		want    uint32
	}{
		"two weeks":       {learned, 210},
		"two days":        {2 * hoursPerDay, 210},
		"one day":         {hoursPerDay, 210},
		"less than a day": {hoursPerDay - 1, 2000},
	} {
		t.Run(name, func(t *testing.T) {
			s := sampleKPI{scale: Rate, usual: 30}.trainedFor(c.history, new(Monitor), Spec{Tests: []Test{Collapse}, Presence: true})
			s.Observe(atHour(learned), 2000, 30)
			assert.Equal(t, c.want, s.withoutSurge(2000))
		})
	}
}

func TestYesterdaysSurgeDoesNotRaiseTheLimit(t *testing.T) {
	forEachHistory(t, func(t *testing.T, history int) {
		s := sampleKPI{scale: Rate, usual: 30}.trainedFor(history, new(Monitor), Spec{Tests: []Test{Collapse}, Presence: true})
		s.Observe(atHour(learned), 2000, 30)
		observe(s, learned+1, learned+hoursPerDay, 30)
		s.Observe(atHour(learned+hoursPerDay), 2000, 30)
		assert.Equal(t, uint32(210), s.withoutSurge(2000))
	})
}
