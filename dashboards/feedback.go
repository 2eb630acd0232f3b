package dashboards

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

var (
	ratings = []labelStyle{{"positive", "positive", positive}, {"neutral", "neutral", neutral}, {"negative", "negative", negative}}
	mixes   = []labelStyle{ // ordered from positive to negative instead of alphabetically
		{"only_positive", "only positive", positive}, {"more_positive", "more positive", primary}, {"balanced", "balanced", third},
		{"more_negative", "more negative", warning}, {"only_negative", "only negative", negative},
	}
)

const noRating, noReviewable = "No feedback.given events, or partial data", "No message.bot events with reviewable"

func feedbackModule() module {
	return module{
		uid: "bot-feedback", title: "Feedback", fill: feedbackBoard,
		description: "Shows how users rate the bot's responses with thumbs up or thumbs down. If a user changes a rating, only the latest " +
			"rating is counted.",
	}
}

// partsInOrder shows a count for each of the given values of a label, in the given order. It needs
// one query per value, because the results of a single query have no fixed order.
func (p *panel) partsInOrder(c collectors.Count, l metric.Label, styles ...labelStyle) *panel {
	for _, s := range styles {
		p.instant(s.name, p.board.total(count(c.Is(l.Name, s.value))), color(s.color))
	}
	return p
}

func feedbackBoard(b *board) {
	mix := collectors.ChatsFeedback.Label("mix")
	b.filter(mix, "Chat feedback", collectors.ChatsFeedback)

	// The KPI's name alone would suggest all responses that users could rate.
	rated := b.kpi(collectors.RatedResponses).override("byName", thisPeriod, unit("suffix:rated")).noValue(noRating)

	b.line(tileHeight,
		b.kpi(collectors.PositiveShare).noValue(noRating),
		rated,
		b.multiStat("Responses by feedback", "Number of bot responses that were rated positive (thumbs up), negative (thumbs down) or "+
			"neutral.\n\n"+
			"\"No feedback\" is the number of responses that users could have rated but did not.",
			collectors.PositiveFeedback, collectors.NegativeFeedback, collectors.NeutralFeedback, collectors.NoFeedback).noValue(noRating),
	)
	b.statusLine()
	b.line(chartHeight,
		b.rateTrend(collectors.PositiveShare, collectors.FeedbackBaseline).noValue(noRating),
		b.bars("Feedback over time", "Number of feedback ratings that users gave. When a user changes a rating, the chart shows −1 for "+
			"the old rating and +1 for the new rating.").
			partsOver(collectors.RatedResponses, collectors.Rating, ratings...).noValue(noRating),
	)
	b.line(9,
		b.breakdown("Chats by feedback", "Closed chats that received feedback, by their mix of ratings. For example, \"more positive\" "+
			"means that a chat got both thumbs up and thumbs down, but more thumbs up.").
			partsInOrder(collectors.ChatsByRatings.Numerator, mix, mixes...).noValue(noClosedChats).withWidth(8),
		b.botChannelTable("Bots and channels", "Feedback for each bot and channel.\n\n"+
			"- **Could be rated**: all bot responses that users could rate, whether or not they did.\n"+
			"- **Rated responses**: only the responses that got feedback.\n"+
			"- **Positive feedback rate**: percentage of ratings that are thumbs up, ignoring neutral ratings.").
			kpi("Could be rated", collectors.Reviewable, append(bar(primary), minWidth(200))...).
			kpi("Rated responses", collectors.RatedResponses).
			kpi("Positive feedback rate", collectors.PositiveShare).sortBy("Could be rated").noValue(noReviewable),
	)
}
