package rules

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const rejectedAlert = "BotEventsRejectedHigh"

// unknownMessages returns a history with a sample every five minutes, given the valid events per sample.
func unknownMessages(t *testing.T, valid int, rejected string) history {
	const series = `bot_events_total{kind="custom"} 0+%dx600; bot_events_rejected_total{reason="unknown_type"} %s`
	return firingCase{interval: "5m", series: fmt.Sprintf(series, valid, rejected)}.history(t)
}

func TestSettingsApplyToMessagesOfUnknownType(t *testing.T) {
	for _, c := range []struct {
		valid          int
		rejected       float64
		settings, want string
	}{
		{2500, 5, "", "warning"},
		{2500, 5, "above: 0.05", "warning"},
		{2500, 5, "severity: critical", "critical"},
		{2500, 5, "above: 0.05, severity: critical", ""},
		{2500, 5, "above: 0.5, severity: critical", ""},
		{55, 45, "above: 0.5", ""},
		{45, 55, "above: 0.5", "warning"},
		{0, 55, "above: 1", ""},
		{10, 0.2, "", "warning"},
		{10, 0.2, "above: 0.05, min_count: 5", "warning"},
		{10, 0.05, "", ""},
		{250, 0.2, "", ""},
		{10, 0.2, "above: 0.5", ""},
		{10, 0.2, "min_count: 20", ""},
		{10, 0.2, "windows: [10m]", ""},
		{10, 0.2, "severity: critical", ""},
		// By default, one message is tolerated for 1,000 valid events. Another threshold is a share of all messages.
		{2500, 2.3, "", ""},
		{2500, 2.7, "", "warning"},
		{2500, 5, "above: 0.11", ""},
		{2500, 5, "above: 0.09, severity: critical", ""},
		{81, 19, "above: 0.2", ""},
		{79, 21, "above: 0.2", "warning"},
		{952, 48, "above: 0.05, severity: critical", ""},
		{948, 52, "above: 0.05, severity: critical", "critical"},
		// Rare messages must add up to 10 in 12 hours, and exceed the same share. Any less sensitive setting ignores them.
		{10, 0.065, "", ""},
		{10, 0.075, "", "warning"},
		{100, 0.09, "", ""},
		{100, 0.11, "", "warning"},
		{10, 0.2, "above: 0.11", ""},
		{10, 0.2, "min_count: 11", ""},
	} {
		h := unknownMessages(t, c.valid, fmt.Sprintf("0+%vx600", c.rejected))
		rules := rulesNamed(t, rejectedAlert, forAllBots(rejectedAlert, c.settings))
		assert.Equal(t, c.want, h.notifications(t, rules, 13*hour, 14*hour, 5*minute), c)
	}
}

func TestRareRejectionsAddUpTwoMessagesOfEachQuietWindow(t *testing.T) {
	rules := rulesNamed(t, rejectedAlert, "{}")
	for _, c := range []struct {
		windows, perWindow int
		want               string
	}{
		{4, 9, ""},
		{5, 9, "warning"},
		{5, 11, ""}, // a burst, whose alert has ended by now
	} {
		const samplesPerWindow = 6
		rejected := fmt.Sprintf("0x119 0+%vx%d %dx60", float64(c.perWindow)/samplesPerWindow, c.windows*samplesPerWindow, c.windows*c.perWindow)
		assert.Equal(t, c.want, unknownMessages(t, 10, rejected).notifications(t, rules, 13*hour, 14*hour, 5*minute), c)
	}
}

func TestRenamedHandoverFiresWithinADayAt500ChatsADay(t *testing.T) {
	const handoversPerDay = 50
	rules := rulesNamed(t, rejectedAlert, "{}")
	for seed := range uint64(20) {
		rng := rand.New(rand.NewPCG(seed, 0))
		rejected := counterSeries(1, 5*time.Minute, func(int, int) (hourly float64) {
			for at := rng.ExpFloat64(); at < handoversPerDay/288.0; at += rng.ExpFloat64() {
				hourly += 12
			}
			return hourly
		})
		assert.NotEmpty(t, unknownMessages(t, 9, rejected).evaluate(t, rules, 0, oneDay, 5*time.Minute), "seed %d", seed)
	}
}

func TestBurstOfRejectionsFiresOnceAndResolvesWithItsWindow(t *testing.T) {
	rules := rulesNamed(t, rejectedAlert, "{}")
	for start := 12; start < 18; start++ {
		for _, length := range []int{4, 13, 100} {
			// A stray message follows three hours after the fix.
			rejected := fmt.Sprintf("0x%d 0+4x%d %dx36 %dx300", start-1, length, 4*length, 4*length+1)
			alerts := unknownMessages(t, 9, rejected).evaluate(t, rules, 0, oneDay, 5*time.Minute)
			require.Len(t, alerts, 1, rejected)
			assert.WithinDuration(t, afterEpoch(time.Duration(start+length)*5*time.Minute), alerts[0].Until, 30*time.Minute, rejected)
		}
	}
}
