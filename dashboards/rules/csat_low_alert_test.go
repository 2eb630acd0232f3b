package rules

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// dailyScores returns the count and sum of a histogram with 4 scores an hour. The last daily average lasts until day 30.
func dailyScores(name, labels string, averages ...float64) string {
	sum := counterSeries(30, time.Hour, func(day, _ int) float64 { return 4 * averages[min(day, len(averages)-1)] })
	return fmt.Sprintf("%s_count%s 0+4x720; %[1]s_sum%[2]s %[3]s", name, labels, sum)
}

func TestCSATLowFiresOncePerProblem(t *testing.T) {
	const dropped = `; ALERTS{alertname="BotCSATDropped",alertstate="firing",bot="b",channel="c\x20&\x20d"} _x170 1x75`
	ratings := func(averages ...float64) string { return dailyScores("bot_csat_score", "", averages...) }
	incident := ratings(4, 4, 4, 4, 4, 4, 4, 2, 2, 2, 4)
	for name, c := range map[string]struct {
		series, settings string
		want             []string
	}{
		"a poor first day":                {ratings(3.4, 3.9), "", nil},
		"a poor first day, own target":    {ratings(3.4, 3.9), "below: 3.45", []string{"warning at 18h0m0s", "resolved at 60h0m0s"}},
		"near the threshold":              {ratings(3.47, 3.47, 3.47, 3.47, 3.47, 3.47, 3.47, 3.47, 4, 3, 4, 3, 3.53), "", []string{"warning at 168h0m0s"}},
		"an unreported incident":          {incident, "", []string{"warning at 210h0m0s", "resolved at 384h0m0s"}},
		"a reported incident":             {incident + dropped, "", nil},
		"a reported incident, critical":   {incident + dropped, "severity: critical", []string{"critical at 210h0m0s", "resolved at 384h0m0s"}},
		"a reported incident, own target": {incident + dropped, "below: 3.5", []string{"warning at 210h0m0s", "resolved at 384h0m0s"}},
		"a reported incident that lasts":  {ratings(4, 4, 4, 4, 4, 4, 4, 2) + dropped, "", []string{"warning at 276h0m0s"}},
	} {
		t.Run(name, func(t *testing.T) {
			h := firingCase{interval: "1h", series: c.series}.history(t)
			alerts := rulesNamed(t, "BotCSATLow", "alerts: {BotCSATLow: {"+c.settings+"}}")
			require.Equal(t, c.want, h.transitions(t, alerts, 0, 20*day, 6*hour))
		})
	}
}
