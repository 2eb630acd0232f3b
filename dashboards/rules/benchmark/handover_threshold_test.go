package benchmark

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// plainThreshold selects a rule that compares the rate with 30%, and does not allow for chance.
const plainThreshold = "BotHandoverRateHigh: {above: 0.3}"

// fixedHandoverAlerts returns the minutes in which the fixed handover threshold starts to fire.
func fixedHandoverAlerts(t *testing.T, rules *promtest.Rules, a *activity) (starts []int) {
	m := monitoring{rules: rules, scrapeInterval: 5, evaluationInterval: 5}
	for _, alert := range m.evaluate(t, m.scrape(t, a), period{0, a.minutes}).Alerts() {
		if alert.Labels.Get("baseline") == "fixed" {
			starts = append(starts, minuteOf(alert.From))
		}
	}
	return starts
}

// The busiest hours of these bots have 50 to 110 chats, which is just enough for the 1h window.
func TestDefaultHandoverThresholdDoesNotFireByChance(t *testing.T) {
	testutil.Slow(t)
	defaults := loadRules(t, handoverAlert, "")
	plain := loadRules(t, handoverAlert, plainThreshold)
	for _, chatsPerDay := range []int{750, 1200} {
		byChance := 0
		for seed := range 4 {
			b := newBot(seed, chatsPerDay, threeMonths)
			b.shares = func(s source, minute int, deviation float64) []float64 {
				return s.sharesWith(dailyFactor(deviation) * rateCurve(minute))
			}
			chats := b.simulate([]source{handovers})
			assert.Empty(t, fixedHandoverAlerts(t, defaults, chats), "false alarms of bot %d with %d chats a day", seed, chatsPerDay)
			if byChance == 0 {
				byChance = len(fixedHandoverAlerts(t, plain, chats))
			}
		}
		if seedShift == 0 {
			assert.Positive(t, byChance, "a bot with %d chats a day must exceed the threshold by chance", chatsPerDay)
		}
	}
}
