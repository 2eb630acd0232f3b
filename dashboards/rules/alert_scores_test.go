package rules

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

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
