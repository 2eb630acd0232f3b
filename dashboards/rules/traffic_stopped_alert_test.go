package rules

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// shopTraffic returns the series of a bot with 120 messages an hour by day, and 6 at night. From one hour of its life
// to another, the traffic is multiplied by each change's factor.
func shopTraffic(changes ...trafficChange) string {
	values := counterSeries(28, 5*time.Minute, func(day, hour int) float64 {
		rate := 6 + officeHours(114)(day, hour)
		for _, c := range changes {
			if at := 24*day + hour; at >= c.from && at < c.until {
				rate *= c.factor
			}
		}
		return rate
	})
	return userMessages + values + "; bot_exporter_ready 1x9000"
}

type trafficChange struct {
	from, until int
	factor      float64
}

func TestTrafficStoppedFiresOncePerOutage(t *testing.T) {
	testutil.Slow(t)
	const noon = 15*24 + 12
	for name, c := range map[string]struct {
		changes []trafficChange
		until   Duration
		want    []string
	}{
		"two days":                     {[]trafficChange{{noon, noon + 48, 0}}, 18 * day, []string{"critical at 373h0m0s", "resolved at 421h0m0s"}},
		"forever":                      {[]trafficChange{{noon, 1000, 0}}, 27 * day, []string{"critical at 373h0m0s", "resolved at 538h30m0s"}},
		"a week after a campaign":      {[]trafficChange{{192, 216, 20}, {noon, 1000, 0}}, 16 * day, []string{"critical at 373h0m0s"}},
		"two weeks after a holiday":    {[]trafficChange{{24, 48, 0}, {noon, 1000, 0}}, 16 * day, []string{"critical at 373h0m0s"}},
		"quiet night after a campaign": {[]trafficChange{{180, 216, 20}, {361, 363, 0}}, 16 * day, nil},
	} {
		t.Run(name, func(t *testing.T) {
			h := firingCase{interval: "5m", series: shopTraffic(c.changes...)}.history(t)
			alerts := rulesNamed(t, "BotTrafficStopped", "alerts: {BotTrafficStopped: {for: 0s}}")
			require.Equal(t, c.want, h.transitions(t, alerts, 15*day, c.until, 30*minute))
		})
	}
}

func TestTrafficStoppedDoesNotTakeMissingScrapesForSilence(t *testing.T) {
	for name, c := range map[string]struct {
		interval, series string
		want             []string
	}{
		"slow scrapes": {"5m", userMessages + "0+100x400", nil},
		"slow scrapes and an outage": {"5m", userMessages + "0+100x300 30000x5 30100+100x50",
			[]string{"critical at 25h7m0s", "resolved at 25h45m0s"}},
		"a long gap":  {"1m", userMessages + "0+20x1450 _x60 30200x2 30300+20x99; bot_exporter_ready 1x1450 _x60 1x200", nil},
		"a short gap": {"1m", userMessages + "0+20x1500 _x7 30200x2 30300+20x99; bot_exporter_ready 1x1500 _x7 1x200", nil},
		"the exporter fails during an outage": {"1m", userMessages + "0+20x1500 30000x15; bot_exporter_ready 1x1516",
			[]string{"critical at 25h8m0s"}},
	} {
		t.Run(name, func(t *testing.T) {
			h := firingCase{interval: c.interval, series: c.series}.history(t)
			require.Equal(t, c.want, h.transitions(t, rulesNamed(t, "BotTrafficStopped", "{}"), 25*hour, 26*hour, minute))
		})
	}
}
