package span

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func TestScoresBecomeThumbsOrSurveyRatings(t *testing.T) {
	at := func(value float64, label string) Evaluation {
		return Evaluation{hasValue: true, value: value, label: label}
	}
	in := func(value, least, most float64) Evaluation {
		return Evaluation{hasValue: true, value: value, hasRange: true, minimum: least, maximum: most}
	}
	for _, c := range []struct {
		said         Evaluation
		thumbs       event.Rating
		score, scale int
	}{
		{at(0, ""), event.Negative, 0, 0},
		{at(0.4, ""), event.Negative, 0, 0},
		{at(0.5, ""), event.Positive, 0, 0},
		{at(1, ""), event.Positive, 0, 0},
		{at(-1, ""), event.Unrated, 0, 0},
		{at(-1, "thumbs_down"), event.Negative, 0, 0},
		{at(2, ""), event.Unrated, 0, 0},
		{at(10, ""), event.Unrated, 0, 0},
		{at(3.5, ""), event.Unrated, 0, 0},
		{in(1, 1, 5), 0, 1, 5},
		{in(6, 1, 5), event.Unrated, 0, 0},
		{in(0, 0, 10), 0, 1, 11},
		{in(10, 0, 10), 0, 11, 11},
		{in(2, 1, 3), 0, 2, 3},
		{in(0, 0, 1), event.Negative, 0, 0},
		{in(40, 0, 100), event.Negative, 0, 0}, // a percentage is not a survey scale
		{in(60, 0, 100), event.Positive, 0, 0},
		{Evaluation{}, event.Unrated, 0, 0},
	} {
		thumbs, score, scale := c.said.Rating()
		require.Equal(t, []any{c.thumbs, c.score, c.scale}, []any{thumbs, score, scale}, "%+v", c.said)
	}
}

func TestLabelsWithoutScoreBecomeThumbs(t *testing.T) {
	for label, want := range map[string]event.Rating{
		"thumbs_up": event.Positive, "thumbsUp": event.Positive, "👍": event.Positive, "helpful": event.Positive, "Yes": event.Positive,
		"thumbs-down": event.Negative, "👎": event.Negative, "not helpful": event.Negative, "disliked": event.Negative, "failed": event.Negative, "no": event.Negative,
		"THUMBS_UP": event.Positive, "thumbsup": event.Positive, "Up": event.Positive, "upvote": event.Positive, "👍🏽": event.Positive,
		"passed": event.Positive, "liked": event.Positive, "Very good!": event.Positive, "yes, thanks": event.Positive, "True": event.Positive,
		"gave up": event.Unrated, "follow-up": event.Unrated, "setup": event.Unrated, "goodbye": event.Unrated, "password": event.Unrated,
		"helpful=0": event.Unrated, "likely wrong": event.Unrated, "didn't like": event.Unrated, "wasn’t helpful": event.Unrated, "hardly helpful": event.Unrated,
		"yes but slow": event.Unrated, "good?": event.Unrated, "0 likes": event.Unrated, "very": event.Unrated, "nicht good": event.Unrated,
		"thumbs_up_removed": event.Unrated, "looks like spam": event.Unrated, "made it up": event.Unrated, "could be more helpful": event.Unrated,
		"upset": event.Unrated, "notes": event.Unrated, "unlikely": event.Unrated,
	} {
		thumbs, score, _ := (&Evaluation{label: label}).Rating()
		require.Equal(t, want, thumbs, label)
		require.Zero(t, score, label)
	}
}

func TestBothLabelsOfAPairCount(t *testing.T) {
	for up, down := range map[string]string{
		"thumbs_up_clicked":       "thumbs_down_clicked",
		"onThumbsUpPressed":       "onThumbsDownPressed",
		"FeedbackType.POSITIVE":   "FeedbackType.NEGATIVE",
		"FEEDBACK_TYPE_THUMBS_UP": "FEEDBACK_TYPE_THUMBS_DOWN",
		"message_liked":           "message_disliked",
		"messageLiked":            "messageDisliked",
		"Yes, it helped":          "No, it did not help",
		"wasHelpful":              "wasNotHelpful",
		"arrow-up":                "arrow-down",
		"up_v2":                   "down_v2",
		"UIThumbsUp":              "UIThumbsDown",
		"upvote":                  "downvote",
		"👍 Danke":                 "👎 Schade",
	} {
		require.Equal(t, event.Positive, ratingOfLabel(up), up)
		require.Equal(t, event.Negative, ratingOfLabel(down), down)
	}
}
