package rules

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestOnlyTheDefaultHandoverThresholdAllowsForChance(t *testing.T) {
	for _, c := range []struct {
		chats, handovers float64 // per hour
		settings, want   string
	}{
		{54, 18, "", ""},
		{54, 24, "", ""},
		{54, 24, "sensitivity: low", ""},
		{54, 26, "", "fixed warning"},
		{51, 51, "", "fixed warning"},
		{100, 34, "", ""},
		{100, 36, "", "fixed warning"},
		{160, 47.5, "", ""},
		{160, 49, "", "fixed warning"},
		{54, 18, "above: 0.3", "fixed warning"},
		{54, 18, "above: 0.31", "fixed warning"},
		{54, 18, "min_count: 51", "fixed warning"},
		{54, 18, "severity: critical", "fixed critical"},
		{54, 18, "sensitivity: off", "1h warning"},
	} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			// A day without handovers keeps the 1d window below the threshold.
			series := fmt.Sprintf("bot_chats_started_total 0+%vx104; bot_handover_chats_total 0x95 0+%vx8", c.chats/4, c.handovers/4)
			h := firingCase{interval: "15m", series: series}.history(t)
			rules := rulesNamed(t, handoverAlert, forAllBots(handoverAlert, c.settings))
			assert.Equal(t, c.want, kindsOf(h.evaluate(t, rules, oneDay, 26*time.Hour, coarseStep)))
		})
	}
}

func TestDefaultHandoverThresholdOfADayNeedsOnlyItsRate(t *testing.T) {
	h := firingCase{interval: "15m", series: "bot_chats_started_total 0+0.6x104; bot_handover_chats_total 0+0.2x104"}.history(t)
	assert.Equal(t, "fixed warning", kindsOf(h.evaluate(t, rulesNamed(t, handoverAlert, "{}"), oneDay, 26*time.Hour, coarseStep)))
}

// The rule for a threshold that the user has set is longer than the default rule. Each case needs one of its extra clauses.
func TestOwnThresholdFollowsTheRateClosely(t *testing.T) {
	config := forAllBots(handoverAlert, "above: 0.4")

	t.Run("leaves an incident to the learned rule", func(t *testing.T) {
		h := handoverBot(t, "a", 400, 0.1, phase{8, 400, 0.6})
		assert.Equal(t, "learned warning", kindsOf(h.afterOnset(t, config, 8)))
	})
	t.Run("resolves while the day's rate is still high", func(t *testing.T) {
		alerts := handoverBot(t, "a", 400, 0.6, phase{24, 400, 0.1}).afterOnset(t, config, 24)
		require.Equal(t, "fixed warning", kindsOf(alerts))
		assert.Less(t, hoursAfterOnset(alerts[0].Until), 2.0)
	})
	t.Run("resolves after a day just below the threshold", func(t *testing.T) {
		alerts := handoverBot(t, "a", 400, 0.37, phase{2, 400, 0.42}, phase{48, 400, 0.37}).afterOnset(t, config, 48)
		require.Equal(t, "fixed warning", kindsOf(alerts))
		assert.InDelta(t, 25, hoursAfterOnset(alerts[0].Until), 2)
	})
}
