package baseline

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestCauseExplainsOnlyTheChatsThatCloseADelayLater(t *testing.T) {
	cause := Spec{Causes: []string{"cause"}, Aftermath: time.Hour}
	lateCause := Spec{Causes: []string{"other"}, LateCause: "cause", Aftermath: time.Hour}
	for name, c := range map[string]struct {
		spec        Spec
		from, until int // the bad hours of the effect; those of the cause are 0 to 3
		alerts      bool
	}{
		"at once":              {cause, 0, 3, false},
		"a day later":          {cause, 24, 27, false},
		"in between":           {cause, 12, 15, true},
		"outlasts the cause":   {cause, 24, 36, true},
		"two days later":       {cause, 48, 51, true},
		"late cause, at once":  {lateCause, 0, 3, true},
		"late cause, next day": {lateCause, 24, 27, false},
	} {
		t.Run(name, func(t *testing.T) {
			forEachHistory(t, func(t *testing.T, history int) {
				k := sampleKPIs["rate"]
				var m Monitor
				first := k.trainedFor(history, &m, Spec{Name: "cause"})
				effect := k.trainedFor(history, &m, c.spec)
				effect.Delay = 24 * time.Hour
				sum := map[bool]uint32{true: k.bad, false: k.usual}
				for hour := range c.until {
					observe(first, learned+hour, learned+hour+1, sum[hour < 3])
					observe(effect, learned+hour, learned+hour+1, sum[hour >= c.from])
				}
				status := effect.Status(0, atHour(learned+c.until))
				assert.Equal(t, c.alerts, status.Deviation >= 1, "alerts")
				assert.Equal(t, !c.alerts, status.Explained >= 1, "is explained")
			})
		})
	}
}

func TestRecentRateLeavesOutAnIncidentThatIsOver(t *testing.T) {
	forEachHistory(t, func(t *testing.T, history int) {
		s := sampleKPIs["rate"].trainedFor(history, new(Monitor), Spec{})
		bad := uint32(20)
		if history < hoursPerWeek { // a new subject tolerates more
			bad = 30
		}
		observe(s, learned, learned+48, bad)
		require.True(t, s.HasOpenIncident())
		hour := learned + 48
		for ; s.HasOpenIncident(); hour++ {
			observe(s, hour, hour+1, 10)
		}
		assert.InDelta(t, 0.1, s.Recent(atHour(hour)), 1e-9)
	})
}

func TestThresholdAppliesAfterAnotherChannelsFixOnlyIfItIsStillExceeded(t *testing.T) {
	forEachHistory(t, func(t *testing.T, history int) {
		for sum, applies := range map[uint32]bool{1: false, 6: true} {
			k := sampleKPIs["rate"]
			var m Monitor
			web := k.trainedFor(history, &m, Spec{Threshold: Threshold{Value: 0.4, Window: 24 * time.Hour}})
			app := m.Add(web.spec, "shop", "app")
			observe(web, learned, learned+3, k.bad)
			observe(web, learned+3, learned+8, k.usual)
			app.Learn(atHour(learned+7), 10, sum)

			assert.Equal(t, applies, app.ThresholdApplies(atHour(learned+8)), "%d of 10 failed", sum)
			assert.True(t, app.ThresholdApplies(atHour(learned+32)), "a day later")
		}
	})
}

func TestThresholdOfMissingEventsIsSuspendedOnlyByAFullReturn(t *testing.T) {
	forEachHistory(t, func(t *testing.T, history int) {
		for sum, applies := range map[uint32]bool{0: true, 10: true, 30: false} {
			spec := Spec{Tests: []Test{Collapse}, Presence: true, Threshold: Threshold{Window: 24 * time.Hour}}
			s := sampleKPI{scale: Rate, usual: 30}.trainedFor(history, new(Monitor), spec)
			observe(s, learned, learned+6, 0)
			require.True(t, s.HasOpenIncident())
			observe(s, learned+6, learned+16, sum)

			assert.Equal(t, applies, s.ThresholdApplies(atHour(learned+16)), "%d of the usual 30 events", sum)
			assert.True(t, s.ThresholdApplies(atHour(learned+40)), "a day later")
		}
	})
}
