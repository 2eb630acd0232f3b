package span

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// interpretScore describes how a score is counted after it has passed through the span stream.
func interpretScore(t *testing.T, fields string) string {
	t.Helper()
	score, err := DecodeScore([]byte(`{"traceId": "t", `+fields+`}`), time.Unix(1, 0))
	if err != nil {
		var why ScoreError
		require.ErrorAs(t, err, &why)
		return why.Reason.String()
	}
	var step Step
	step.recognize(repack(t, []*Span{score.Span})[0], Path{})
	new(ScoreScales).Decide([]*Step{&step})
	e := step.evaluations[0]
	if e.Problem() != "" {
		return "out of range"
	}
	thumbs, points, scale := e.Rating()
	switch {
	case score.IsVote && scale > 0:
		return fmt.Sprint(points, " of ", scale)
	case score.IsVote:
		return thumbs.String()
	case e.hasScore():
		value, _ := e.Score()
		return fmt.Sprint("evaluation ", value)
	}
	return "evaluation " + e.label
}

func TestScoreNameDecidesBetweenVoteAndEvaluation(t *testing.T) {
	for want, names := range map[string][]string{
		"negative": {"user-feedback", "user_feedback", "User Feedback", "userFeedback", "feedback", "thumbs", "thumbs_up", "user-thumbs",
			"user-explicit-feedback", "feedback_score", "vote", "rating", "user_rating", "customer-rating"},
		"1 of 5":       {"csat", "csat_score", "stars", "star_rating", "user-star-rating"},
		"evaluation 0": {"helpfulness", "user_satisfaction", "llm_feedback", "feedback_quality", "judge-rating", "thumbs_down", "user"},
	} {
		for _, name := range names {
			worst := 0
			if want == "1 of 5" {
				worst = 1
			}
			require.Equal(t, want, interpretScore(t, fmt.Sprintf(`"name": %q, "value": %d`, name, worst)), name)
		}
	}
}

func TestScoreValuesAreInterpreted(t *testing.T) {
	for fields, want := range map[string]string{
		`"name": "feedback", "value": 1.0, "dataType": "BOOLEAN"`:  "positive",
		`"name": "feedback", "value": 1`:                           "positive",
		`"name": "feedback", "value": -1`:                          "negative",
		`"name": "feedback", "value": "-1"`:                        "negative",
		`"name": "feedback", "value": false`:                       "negative",
		`"name": "feedback", "value": "thumbsUp"`:                  "positive",
		`"name": "feedback", "value": "not helpful"`:               "negative",
		`"name": "feedback", "value": 4`:                           "4 of 5",
		`"name": "csat", "value": 1`:                               "1 of 5",
		`"name": "csat", "value": "2", "dataType": "CATEGORICAL"`:  "2 of 5",
		`"name": "csat", "value": 9`:                               "out of range",
		`"name": "rating", "value": 1`:                             "positive",
		`"name": "rating", "value": 2`:                             "2 of 5",
		`"name": "csat", "value": 0`:                               "out of range",
		`"name": "rating", "value": 1, "dataType": "BOOLEAN"`:      "positive",
		`"name": "rating", "value": "good"`:                        "positive",
		`"name": "rating", "value": 5, "queueId": "q"`:             "evaluation 1",
		`"name": "tone", "value": "too formal"`:                    "evaluation too formal",
		`"name": "accuracy", "value": 0.25, "observationId": null`: "evaluation 0.25",

		`"name": "csat", "value": 9, "metadata": {"gen_ai.evaluation.score.min": 1, "gen_ai.evaluation.score.max": "10"}`: "9 of 10",
		`"name": "accuracy", "value": 7, "metadata": {"gen_ai.evaluation.score.max": 10}`:                                 "evaluation 0.7",
		`"name": "accuracy", "value": 1, "metadata": "a note"`:                                                            "evaluation 1",

		`"name": "feedback", "value": 20`:                    "out of range",
		`"name": "feedback", "value": "call Ann"`:            "invalid_value",
		`"name": "note", "value": "my name is Ann"`:          "invalid_value",
		`"name": "note", "value": "Ann", "dataType": "TEXT"`: "invalid_value",
		`"name": "accuracy", "value": 7`:                     "out of range",
		`"name": "accuracy", "value": [1]`:                   "invalid_value",
		`"name": 5, "value": 1`:                              "invalid_value",
		`"name": "accuracy"`:                                 "missing_field",
		`"name": " ", "value": 1`:                            "missing_field",
		`"name": "accuracy", "value": 1, "traceId": ""`:      "missing_field",
		`"name": `: "malformed",
	} {
		require.Equal(t, want, interpretScore(t, fields), fields)
	}
}

func TestSessionIDOfAScoreIsLimited(t *testing.T) {
	for size, want := range map[int]string{1024: "positive", 1025: "invalid_value"} {
		fields := `"name": "feedback", "value": 1, "sessionId": "` + strings.Repeat("s", size) + `"`
		require.Equal(t, want, interpretScore(t, fields), "%d bytes", size)
	}
}

func TestScoreCommentsAreNotStored(t *testing.T) {
	score, err := DecodeScore([]byte(`{"id": "secret", "traceId": "secret", "name": "feedback", "value": "very good",
		"comment": "secret", "metadata": {"text": "secret"}}`), time.Unix(1, 0))
	require.NoError(t, err)
	require.NotContains(t, string(Pack([]*Span{score.Span})), "secret")
	require.NotContains(t, string(Pack([]*Span{score.Span})), "good")
}

// A retry may reach a receiver of another version, which must derive the same ID.
func TestScoreWithoutAnIDHasAStableID(t *testing.T) {
	score, err := DecodeScore([]byte(`{"traceId": "t", "observationId": "o", "sessionId": "s", "name": "tone", "value": "formal",
		"timestamp": "2027-01-15T08:00:00Z"}`), time.Unix(1, 0))
	require.NoError(t, err)
	require.Equal(t, "5d52204d8b9f6c900ef6149aefed4f74", score.ID)
}

func TestScoredIDsAreHashedUnlessTheyAreHexOfTheRightLength(t *testing.T) {
	require.Equal(t, "0af7651916cd43dd8448eb211c80319c", otlpID("0AF76519-16CD-43DD-8448-EB211C80319C", 16))
	require.Equal(t, "fb8e20fc2e4c3f24", otlpID("ab", 8))
}
