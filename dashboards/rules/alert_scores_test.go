package rules

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// dailyScores returns the count and sum of a histogram with 4 scores an hour. The last daily average lasts until day 30.
func dailyScores(name, labels string, averages ...float64) string {
	sum := counterSeries(30, 30*time.Minute, func(day, _ int) float64 { return 4 * averages[min(day, len(averages)-1)] })
	return fmt.Sprintf("%s_count%s 0+2x1439; %[1]s_sum%[2]s %[3]s", name, labels, sum)
}

func TestCSATLowFiresOncePerProblem(t *testing.T) {
	const lasting, ended = "warning", "warning resolved"
	incident := []float64{4, 4, 4, 4, 4, 4, 4, 4, 2, 2, 2, 4}
	for name, c := range testutil.SampleMap(2, map[string]struct {
		averages     []float64
		config, want string
	}{
		"a poor first day":             {[]float64{3.4, 3.9}, "{}", ""},
		"a poor first day, own target": {[]float64{3.4, 3.9}, forAllBots("BotCSATLow", "below: 3.45"), ended},
		"near the threshold":           {[]float64{3.47, 3.47, 3.47, 3.47, 3.47, 3.47, 3.47, 3.47, 3.7, 3.3, 3.7, 3.3, 3.53}, "{}", lasting},
		"an incident":                  {incident, "{}", ""},
		"an incident, info":            {incident, forAllBots("BotCSATLow", "severity: info"), ""},
		"an incident, critical":        {incident, forAllBots("BotCSATLow", "severity: critical"), "critical resolved"},
		"an incident, own target":      {incident, forAllBots("BotCSATLow", "below: 3.5"), ended},
		"an unreported incident":       {incident, forAllBots("BotCSATDropped", "disabled: true"), ended},
	}) {
		t.Run(name, func(t *testing.T) {
			h := firingCase{interval: "30m", series: dailyScores("bot_csat_score", "", c.averages...)}.history(t)
			h = h.withBaselines(t, 30*time.Minute, 20*oneDay)
			require.Equal(t, c.want, h.notifications(t, rulesNamed(t, "BotCSATLow", c.config), 0, 20*day, 30*minute))
		})
	}
}

func TestCSATLowCountsTheLatestRatings(t *testing.T) {
	const count = "bot_csat_score_count 0+10x400; "
	for name, c := range map[string]struct{ series, want string }{
		"users raise their ratings": {count + "bot_csat_score_sum 0+30x400; bot_csat_points 0+40x400", ""},
		"users lower their ratings": {count + "bot_csat_score_sum 0+40x400; bot_csat_points 0+30x400", "warning"},
		"no gauge":                  {count + "bot_csat_score_sum 0+30x400", "warning"},
		"the exporter loses its state": {"bot_csat_score_count 1e4+10x200 0+10x200; bot_csat_score_sum 38e3+38x200 0+38x200; " +
			"bot_csat_points 42e3+42x200 0+42x200", ""},
	} {
		h := firingCase{interval: "1h", series: c.series}.history(t)
		require.Equal(t, c.want, h.notifications(t, rulesNamed(t, "BotCSATLow", "{}"), 0, 400*hour, hour), name)
	}
}

func TestEvaluationScoreFiresOnceForAChangeInEitherDirection(t *testing.T) {
	for name, c := range map[string]struct {
		averages []float64 // after ten days at 0.6
		want     string
	}{
		"a slightly poor day":    {[]float64{0.55, 0.6}, ""},
		"a lasting drop":         {[]float64{0.3, 0.3, 0.4, 0.3}, "warning"},
		"a sharp drop that ends": {[]float64{0.1, 0.6}, "warning resolved"},
		"a sharp rise that ends": {[]float64{1, 0.6}, "warning resolved"},
	} {
		t.Run(name, func(t *testing.T) {
			averages := append(slices.Repeat([]float64{0.6}, 10), c.averages...)
			h := firingCase{interval: "30m", series: dailyScores("bot_evaluation_score", `{evaluator="e"}`, averages...)}.history(t)
			h = h.withBaselines(t, 30*time.Minute, 16*oneDay)
			require.Equal(t, c.want, h.notifications(t, rulesNamed(t, "BotEvaluationScoreDropped", "{}"), 9*day, 16*day, 30*minute))
		})
	}
}
