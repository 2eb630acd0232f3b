package benchmark

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The bot starts on a Monday, and gets about 150 ratings a day.
func TestNegativeFeedbackAlertsOnlyIfUsersCanRatePositively(t *testing.T) {
	m := monitoring{rules: loadRules(t, "NegativeFeedback", ""), scrapeInterval: 4, evaluationInterval: 4}
	negative := func(share float64) change { return func(w *world) { w.negativeFeedback = share } }
	for name, c := range map[string]struct {
		fault  change
		within period // empty if no alert may fire
	}{
		"the widget has only a thumbs-down":  {fault: negative(1)},
		"all turn negative on the first day": {during(from(6*hour), negative(1)), lasting(6*hour, 14*hour)},
		"all turn negative on the third day": {during(from(2*day+9*hour), negative(1)), lasting(2*day+9*hour, 4*hour)},
		"most are negative from the start":   {negative(0.95), days(0, 1)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			watched := days(0, 4)
			history := m.scrapeFullBot(newRandom(13, 0), 250, watched, with(func(w *world) { w.reviewed = 0.2 }, c.fault))
			sent := notify(t, m.evaluate(t, history, watched).Alerts(), watched)
			if c.within.until == 0 {
				assert.Empty(t, describeAlerts(sent))
				return
			}
			require.NotEmpty(t, sent)
			assert.True(t, c.within.contains(sent[0].minute), timeline(sent))
			assert.True(t, firingAt("Feedback", watched.until)(sent), timeline(sent))
		})
	}
}
