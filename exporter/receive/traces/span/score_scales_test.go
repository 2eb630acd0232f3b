package span

import (
	"maps"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestGuessedScalesAreReported(t *testing.T) {
	var scales ScoreScales
	isKnown := func(e Evaluation) bool {
		e.hasValue, e.byUser = true, true
		step := &Step{Span: &Span{}, evaluations: []Evaluation{e}}
		scales.Decide([]*Step{step})
		return maps.Collect(step.Scores())[e.name]
	}
	require.True(t, isKnown(Evaluation{name: "thumbs", value: 1}))
	require.False(t, isKnown(Evaluation{name: "thumbs", value: -1}))
	for range warnedScores - 1 {
		require.False(t, isKnown(Evaluation{name: "thumbs", value: 1}))
	}
	require.True(t, isKnown(Evaluation{name: "thumbs", value: 1}), "one stray score does not warn forever")
	require.False(t, isKnown(Evaluation{name: "rating", value: 4}))
	require.True(t, isKnown(Evaluation{name: "rating", value: 4, hasRange: true, minimum: 1, maximum: 5}))
	require.False(t, isKnown(Evaluation{name: "rating", value: 1}))
	require.True(t, isKnown(Evaluation{name: "csat", value: 4, namedAsStars: true}))
}

func TestScoreNamesAreBounded(t *testing.T) {
	var scales ScoreScales
	for i := range 2 * maxScoreNames {
		scales.historyOf(scoreName{name: textHash(i)})
	}
	require.Equal(t, maxScoreNames, scales.histories.Len())
	require.NotNil(t, scales.histories.Peek(scoreName{name: 2*maxScoreNames - 1}))
}

func TestScaleChangesOnceItsSupportIsOutweighed(t *testing.T) {
	for want, series := range map[scale][][]float64{
		unitScale:    {{0.5, 4}, {0, 1, 4}, {1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 4}, {11, 11}, {10}, {4, 0.5}, {4, 4, 4, 4, 0, 0, 0}, {0.5, 4, 1, 4}, {50, 50, 1, 1, 1, 50}},
		starScale:    {{2}, {5}, {0, 4}, {1, 1, 1, 1, 1, 1, 1, 1, 1, 4}, {4, 0}, {4, 4, 4, 0.5, 0.5}, {4, 3.5, 0.5}, {4, 0, 1, 1}, {8, 8, 0, 4, 4}},
		unknownScale: {{11, 11, 11}, {6, 10}, {3.5, 3.5, 3.5}, {-1, -1, -1}, {50, 50, 1, 1, 50}, {8, 8, 0, 4}},
	} {
		for _, values := range series {
			var h scaleHistory
			for i, v := range values {
				h.learn(&Evaluation{value: v, hasValue: true}, textHash(i+1))
			}
			require.Equal(t, want, h.scale, values)
		}
	}
}
