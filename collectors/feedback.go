package collectors

import (
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/baseline"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Metrics of the feedback module, which tracks thumbs-up and thumbs-down ratings of bot responses,
// individually and per chat.
var (
	ReviewableResponses = metric.Counter("bot_reviewable_responses_total",
		"Number of bot responses that users could rate.")
	Feedback = metric.Counter("bot_feedback_total",
		"Number of rated bot responses, by their first feedback rating. Includes ratings given after the chat closed.",
		Rating)
	FeedbackChanges = metric.Counter("bot_feedback_changes_total",
		"Number of times that a user changed a feedback rating. The label value 'none' means that the rating was withdrawn.",
		metric.EnumLabel[event.Rating]("from"), metric.EnumLabel[event.Rating]("to"))
	FeedbackRatings = metric.Gauge("bot_feedback_ratings",
		"Number of rated bot responses, by their latest feedback rating. Decreases when a user changes or withdraws a rating.",
		Rating)
	ChatsFeedback = metric.Counter("bot_chats_feedback_total",
		"Number of closed chats, by the mix of positive and negative feedback ratings given during the chat.",
		metric.EnumLabel[session.RatingSummary]("mix"))
)

var reviewableSignal = required("responses that are marked as reviewable", "message.bot events with reviewable",
	All(ReviewableResponses), reviewableMessages).inferred()

// KPIs of feedback. A response that was rated more than once is counted once, with its latest
// rating.
var (
	RatedResponses = Number("All reviewable requests",
		"Number of bot responses that got feedback (positive, negative or neutral). Unlike \"Reviewable responses\", it excludes "+
			"responses that users could rate but did not.",
		allRated).remark("responses that got feedback")
	PositiveFeedback = Number("Positive feedback",
		"Number of bot responses whose latest feedback rating is positive (thumbs up).",
		rated(event.Positive))
	NegativeFeedback = Number("Negative feedback",
		"Number of bot responses whose latest feedback rating is negative (thumbs down).",
		rated(event.Negative)).perChat(negativeRatings, nil)
	NeutralFeedback = Number("Neutral feedback",
		"Number of bot responses whose latest feedback rating is neutral.",
		rated(event.Neutral)).perChat(neutralRatings, nil)
	NoFeedback = Number("No feedback",
		"Number of bot responses that users could have rated but did not.",
		All(ReviewableResponses).Without(allRated)).remark("responses that could be rated but were not").requires(&reviewableSignal)
	PositiveShare = Ratio("Positive feedback rate",
		"Percentage of feedback ratings that are thumbs up, ignoring neutral ratings. If a user changes a rating, only the latest "+
			"rating counts.",
		rated(event.Positive), rated(event.Positive, event.Negative)).formerly("Positive share").bounded(0, 1).lowIsBad().
		perChat(positiveRatings, thumbRatings)
	NegativeShare = Ratio("Negative feedback rate",
		"Percentage of feedback ratings that are thumbs down, ignoring neutral ratings. If a user changes a rating, only the latest "+
			"rating counts.",
		rated(event.Negative), PositiveShare.Denominator).formerly("Negative share").bounded(0, 1)
	// NegativeFirstShare ignores changed ratings. Alerts use it because it is based on counters, so its
	// value remains right if the exporter loses its state.
	NegativeFirstShare = Ratio("", "",
		All(Feedback).Is(Rating.Name, event.Negative), All(Feedback).Is(Rating.Name, event.Positive, event.Negative))

	Reviewable = Number("Reviewable responses",
		"Number of bot responses that users could rate with thumbs up or thumbs down, whether or not they did.",
		All(ReviewableResponses)).formerly("Offered for rating").perChat(reviewableMessages, nil)
	RatedShare = Ratio("Feedback response rate",
		"Rated bot responses as a percentage of the responses that users could rate.",
		allRated,
		All(ReviewableResponses)).formerly("Rated responses").requires(&reviewableSignal)
	ChatsByRatings = Number("",
		"Number of closed chats, grouped by the mix of positive and negative feedback ratings given during the chat.",
		All(ChatsFeedback)).groupBy("Chats by feedback", ChatsFeedback.Label("mix"))

	allRated = NetChange(FeedbackRatings).withLegacy(All(Feedback))
)

// FeedbackBaseline observes the first rating of each response, unless it is neutral.
var FeedbackBaseline = &Baseline{
	Spec: baseline.Spec{
		Name: "negative_feedback", Scale: baseline.Rate, Tests: onlyWorse, Margin: 0.08, Repeats: true, MayOmitSuccesses: true,
		Causes: llmOutage, Aftermath: time.Hour,
		Threshold: baseline.Threshold{Value: 0.4, Window: 24 * time.Hour},
	},
	Alerts: []string{"BotNegativeFeedbackHigh"}, FindsCause: true, rank: 5,
	Measures: []Measure{{Title: "Negative feedback rate", KPI: NegativeFirstShare.perChat(firstNegatives, firstThumbs)}},
	kinds:    []event.Kind{event.FeedbackGiven},
}

// The numerators and denominators of the KPIs for a single chat.
var (
	reviewableMessages = EventTally("reviewable", func(f *session.Fact) bool { return f.NewReviewable })
	positiveRatings    = ratingTally("positive", event.Positive)
	negativeRatings    = ratingTally("negative", event.Negative)
	neutralRatings     = ratingTally("neutral", event.Neutral)
	thumbRatings       = ratingTally("thumbs", event.Positive, event.Negative)
	firstNegatives     = firstRatingTally("first_negative", event.Negative)
	firstThumbs        = firstRatingTally("first_thumbs", event.Positive, event.Negative)
)

// ratingTally returns a Tally of the responses whose current rating is one of the given ratings.
func ratingTally(name string, ratings ...event.Rating) *Tally {
	return &Tally{Name: name, OfEvent: func(f *session.Fact) int64 {
		if !f.FirstRating && f.ChangedFrom == 0 {
			return 0
		}
		return oneIf(slices.Contains(ratings, f.Rating)) - oneIf(slices.Contains(ratings, f.ChangedFrom))
	}}
}

// firstRatingTally returns a Tally of the responses whose first rating is one of the given ratings.
func firstRatingTally(name string, ratings ...event.Rating) *Tally {
	return EventTally(name, func(f *session.Fact) bool { return f.FirstRating && slices.Contains(ratings, f.Rating) })
}

// rated selects the responses whose current rating is one of r.
func rated(r ...any) Count {
	return NetChange(FeedbackRatings).Is(Rating.Name, r...).withLegacy(All(Feedback).Is(Rating.Name, r...))
}

var feedbackTable = breakdown("Chats by feedback", ChatsByRatings.Description, Dimension{"Feedback", ChatsFeedback.Label("mix")}).
	listedColumn("Chats", ChatsByRatings).withShare().shownAs(LabelOrder).downloads("feedback=")

func newFeedback(d deps) *Module {
	reviewable := metric.NewCounterVec(ReviewableResponses, d.pairs)
	first := metric.NewCounterVec1[thumbs](Feedback, d.pairs)
	changes := metric.NewCounterVec2[event.Rating, event.Rating](FeedbackChanges, d.pairs)
	mixes := metric.NewCounterVec1[session.RatingSummary](ChatsFeedback, d.pairs)
	ratings := metric.NewRunningTotal(FeedbackRatings, d.pairs, func(dst []float64, _ int64) []float64 {
		for p := range metric.Pair(d.pairs.Len()) {
			for r := thumbs(event.Positive); r.String() != ""; r++ {
				dst = append(dst, float64(first.Value(p, r))+netChanges(changes, p, event.Rating(r)))
			}
		}
		return dst
	})
	return &Module{
		Name: "feedback", Title: "Feedback",
		families: []metric.Family{reviewable, first, changes, ratings, mixes},
		kinds:    []event.Kind{event.MessageBot, event.FeedbackGiven},
		count: func(f *session.Fact) {
			for i := range f.Closed {
				if f.Closed[i].Started {
					mixes.Inc(f.Closed[i].Pair, f.Closed[i].Mix)
				}
			}
			if f.NewReviewable {
				reviewable.Inc(f.Pair)
			}
			if f.FirstRating {
				first.Inc(f.Pair, thumbs(f.Rating))
			}
			changes.Inc(f.Pair, f.ChangedFrom, f.Rating)
		},
		Signals: []Signal{
			signal("feedback ratings", All(Feedback), FeedbackRatings, ChatsFeedback).from(event.FeedbackGiven).
				reveals(AspectRating).inColumn("rating"),
			signal("responses that are marked as reviewable", All(ReviewableResponses)).inferred(),
		},
		KPIs:        []KPI{RatedResponses, PositiveFeedback, NegativeFeedback, NeutralFeedback, NoFeedback, PositiveShare, ChatsByRatings},
		Baselines:   []*Baseline{FeedbackBaseline},
		Breakdowns:  []Breakdown{feedbackTable},
		ChatColumns: []KPI{Reviewable},
		Headlines:   []KPI{PositiveShare, PositiveFeedback, NegativeFeedback, NoFeedback},
	}
}

// netChanges returns how many ratings were changed to the value v, minus how many were changed from
// v to another value.
func netChanges[T metric.Enum](changes *metric.CounterVec2[T, T], p metric.Pair, v T) (n float64) {
	for other := T(1); other.String() != ""; other++ {
		n += float64(changes.Value(p, other, v)) - float64(changes.Value(p, v, other))
	}
	return n
}
