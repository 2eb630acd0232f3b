package dashboards

import "github.com/bot-exporter/bot-exporter/collectors"

var (
	ratings = []labelStyle{{"positive", "positive", positive}, {"neutral", "neutral", neutral}, {"negative", "negative", negative}}
	mixes   = []labelStyle{ // ordered from positive to negative instead of alphabetically
		{"only_positive", "only positive", positive}, {"more_positive", "more positive", primary}, {"balanced", "balanced", third},
		{"more_negative", "more negative", warning}, {"only_negative", "only negative", negative},
	}
)

const noRating, noReviewable = "No ratings, or not counted in all of this range", "No recent data on responses to rate"

func feedbackModule() module {
	return module{
		uid: "bot-feedback", title: "Feedback", fill: feedbackBoard,
		description: "How users evaluate the assistant's responses: thumbs-up and thumbs-down. Ratings are shown as they stand: a user who " +
			"changes a rating counts once, with the last one.",
	}
}

func feedbackBoard(b *board) {
	mix := collectors.ChatsFeedback.Labels[2]
	b.filter(mix, "Chats with feedback", collectors.ChatsFeedback)

	b.statusRow()
	b.line(7,
		b.kpi(collectors.PositiveShare).noValue(noRating),
		b.kpi(collectors.RatedResponses).noValue(noRating),
		b.multiStat("Responses by feedback", "How many responses have a positive, a negative and a neutral rating, thumbs up, thumbs down and "+
			"neither, and how many that users could rate have none.",
			collectors.PositiveFeedback, collectors.NegativeFeedback, collectors.NeutralFeedback, collectors.NoFeedback).noValue(noRating),
		b.breakdown("Chats by feedback", "Chats with feedback that closed, by the mix of their ratings. Choose kinds at the top of the "+
			"dashboard.").
			parts(count(collectors.ChatsByRatings.Numerator.Not(mix.Name, "none")), mix, mixes...).noValue(noClosedChats),
	)
	b.line(10,
		b.bars("Feedback over time", "Ratings of responses. A changed rating moves from one colour to the other in the step in which it was "+
			"changed.").
			partsOver(collectors.RatedResponses, collectors.Rating, ratings...).noValue(noRating),
		b.botChannelTable("Assistants and channels", "Feedback for each assistant and channel.").withWidth(15).
			kpi("Offered", collectors.Reviewable, bar(primary)...).
			kpi("Rated", collectors.RatedResponses).
			kpi("Positive share", collectors.PositiveShare).sortBy("Offered").noValue(noReviewable),
	)
}
