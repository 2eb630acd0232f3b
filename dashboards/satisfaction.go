package dashboards

import "github.com/bot-exporter/bot-exporter/collectors"

// Texts for panels without data. Ratings can be missing for two reasons, and noVote mentions both.
// Either no user gave a rating, or the time range starts before the upgrade that added the gauges of
// ratings.
const noVote, noSurvey = "No ratings, or incomplete data for this range", "No recent data on surveys"

var scores = []labelStyle{
	{"1", "1 – very unsatisfied", negative}, {"2", "2", warning}, {"3", "3", neutral}, {"4", "4", primary},
	{"5", "5 – very satisfied", positive},
}

func satisfactionModule() module {
	return module{
		uid: "bot-satisfaction", title: "User satisfaction", fill: satisfactionBoard,
		description: "Shows the customer satisfaction (CSAT) ratings that users give at the end of a chat, from 1 (very unsatisfied) to 5 " +
			"(very satisfied). If a user changes a rating, only the latest rating is counted.",
		headlines: func(b *board) headlines {
			return headlines{numbers: []*panel{b.kpi(collectors.AverageScore).noValue(noVote)}}
		},
	}
}

func satisfactionBoard(b *board) {
	standing, score := count(collectors.AverageScore.Denominator), collectors.CSATVotes.Labels[2]

	b.statusLine()
	b.alertCharts(
		b.alertChart("CSAT score vs. threshold", "BotCSATLow"),
		b.alertChart("CSAT score vs. previous period", "BotCSATDropped"),
		b.alertChart("Response rate vs. previous period", "BotCSATResponseCollapsed"),
	)
	b.line(7,
		b.kpi(collectors.AverageScore).noValue(noVote),
		b.kpi(collectors.Votes).noValue(noVote),
		b.kpi(collectors.ResponseRate).noValue(noSurvey),
		b.breakdown("Ratings by score", "Number of CSAT ratings with each score, from 1 (very unsatisfied) to 5 (very satisfied).").
			parts(standing, score, scores...).noValue(noVote),
	)
	b.line(8,
		b.trend(collectors.AverageScore).noValue(noVote),
		b.trend(collectors.ResponseRate).noValue(noSurvey),
	)
	b.line(9,
		b.botChannelTable("Bots and channels", "Customer satisfaction (CSAT) for each bot and channel.\n\n"+
			"- **CSAT score**: average rating, from 1 to 5.\n"+
			"- **Satisfaction rate**: percentage of ratings that are 4 or 5.\n"+
			"- **Survey response rate**: percentage of surveys that users answered.").
			kpi("Ratings", collectors.Votes, bar(primary)...).
			kpi("CSAT score", collectors.AverageScore).
			kpi("Satisfaction rate", collectors.SatisfiedUsers).
			kpi("Survey response rate", collectors.ResponseRate).sortBy("Ratings").noValue(noSurvey),
	)
}
