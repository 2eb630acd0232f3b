package rules

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// The setting mute_days lists dates on which BotTrafficStopped must not fire, such as public
// holidays. The test mutes January 8 and checks the alert at three times, in Rome's time zone:
//   - At midday on January 8, the alert is muted.
//   - At 00:40 on January 9, it is still muted, because its lookback window reaches into January 8.
//   - At 04:00 on January 9, it fires.
func TestTrafficAlertsDoNotFireOnMutedDays(t *testing.T) {
	cfg, err := decodeConfig(`
alerts: {BotTrafficStopped: {mute_days: [1970-01-08, 1971-01-10], time_zone: Europe/Rome}}
overrides:
- {bot: every year, alerts: {BotTrafficStopped: {mute_days: [01-08]}}}
- {bot: open, alerts: {BotTrafficStopped: {mute_days: []}}}
`)
	require.NoError(t, err)
	_, alerts, err := Rules(cfg)
	require.NoError(t, err)
	var past history
	past.Load(t, 10*time.Minute, `bot_exporter_ready{job="j",instance="a"} 1x1170`)
	for _, bot := range []string{"once", "every year", "open"} { // 120 messages an hour for a week, then none
		past.Load(t, 10*time.Minute, `bot_messages_total{job="j",instance="a",bot="`+bot+`",channel="web",sender="user"} 0+20x1000 20000x170`)
	}
	past = past.withBaselines(t, 10*time.Minute, 195*time.Hour)
	noon, night, morning := 180*time.Hour, 191*time.Hour+40*time.Minute, 195*time.Hour // durations since January 1, 1970
	firing := map[time.Duration]map[string]bool{noon: {}, night: {}, morning: {}}
	for _, a := range alerts {
		if a.Name == "BotTrafficStopped" {
			fires := past.fires(t, a.prometheusRule(cfg), 10*time.Minute, morning)
			for at := range firing {
				for _, sample := range fires[at] {
					firing[at][sample.Metric.Get("bot")] = true
				}
			}
		}
	}
	require.Equal(t, map[time.Duration]map[string]bool{noon: {"open": true}, night: {"open": true}, morning: {"open": true, "once": true, "every year": true}}, firing)
}

// In summer, Rome is two hours ahead of UTC.
func TestMutedDaysUseDaylightSavingOffset(t *testing.T) {
	summer, err := calendar{dates: []Date{{0, time.April, 6}}, zone: "Europe/Rome"}.inFixedZone(0).PromQL()
	require.NoError(t, err)
	require.Equal(t, "vector(1) unless floor(vector(time() + 7200) / 86400) % 1461 != 95 != 460 != 826 != 1191", summer)
}
