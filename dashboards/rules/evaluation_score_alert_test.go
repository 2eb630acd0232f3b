package rules

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEvaluationScoreFiresOnceForASmallDropOnlyIfItLasts(t *testing.T) {
	for name, c := range map[string]struct {
		averages []float64 // after ten days at 0.9
		want     []string
	}{
		"two poor days":          {[]float64{0.76, 0.76, 0.9}, nil},
		"a lasting drop":         {[]float64{0.76}, []string{"warning at 312h0m0s"}},
		"a drop within points":   {[]float64{0.81}, nil},
		"a slightly better day":  {[]float64{0.76, 0.76, 0.76, 0.76, 0.82, 0.7}, []string{"warning at 312h0m0s"}},
		"a sharp drop that ends": {[]float64{0.3, 0.9}, []string{"warning at 252h0m0s", "resolved at 294h0m0s"}},
	} {
		t.Run(name, func(t *testing.T) {
			averages := append(slices.Repeat([]float64{0.9}, 10), c.averages...)
			h := firingCase{interval: "1h", series: dailyScores("bot_evaluation_score", `{evaluator="e"}`, averages...)}.history(t)
			require.Equal(t, c.want, h.transitions(t, rulesNamed(t, "BotEvaluationScoreDropped", "{}"), 9*day, 17*day, 6*hour))
		})
	}
}
