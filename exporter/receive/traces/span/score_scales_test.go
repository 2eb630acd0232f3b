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
