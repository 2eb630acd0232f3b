package baseline

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestPilotDoesNotSetTheUsualValueOfALaunch(t *testing.T) {
	const launch, incident = 21 * 24, 23*24 + 10
	for _, pilotRate := range []float64{0, 0.5} {
		l := live(t, incident+6, func(hour int) (int, float64) {
			switch {
			case hour < launch:
				return hour % 2, pilotRate
			case hour < incident:
				return 60, 0.12
			}
			return 60, 0.5
		})
		assert.NotContains(t, l.incident[launch:incident], true, "pilot with the rate %v", pilotRate)
		assert.True(t, l.incident[incident+5], "pilot with the rate %v", pilotRate)
	}
}

func TestFalseAlarmOfALaunchEndsTheNextDay(t *testing.T) {
	const launch = 21 * 24
	l := live(t, launch+3*24, func(hour int) (int, float64) {
		switch {
		case hour < launch:
			return hour % 2, 0.02
		case hour < launch+8: // too few chats to suggest a launch
			return 2, 0.7
		}
		return 60, 0.7
	})
	assert.True(t, l.incident[launch+8])
	assert.NotContains(t, l.incident[launch+24:], true)
}

func TestSurgeDoesNotDiscreditAnEstablishedProfile(t *testing.T) {
	const start = 15 * 24
	for name, surge := range map[string]struct{ hours, chats int }{"campaign": {72, 40}, "load test": {1, 5000}} {
		l := live(t, start+5*24, func(hour int) (int, float64) {
			switch {
			case hour < start:
				return 4, 0.1
			case hour < start+surge.hours:
				return surge.chats, 0.02
			case hour < start+4*24:
				return 4, 0.1
			}
			return 4, 0.7
		})
		assert.NotContains(t, l.incident[:start+4*24], true, name)
		assert.True(t, l.incident[len(l.incident)-1], name)
	}
}
