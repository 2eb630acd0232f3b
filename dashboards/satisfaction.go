package dashboards

import "github.com/bot-exporter/bot-exporter/collectors"

// Texts for panels without data. Ratings can be missing for two reasons, and noVote mentions both.
// Either no user voted, or the time range starts before the upgrade that added the gauges of
// ratings.
const noVote, noSurvey = "No votes, or not counted in all of this range", "No recent data on surveys"

var scores = []labelStyle{
	{"1", "1 – very unsatisfied", negative}, {"2", "2", warning}, {"3", "3", neutral}, {"4", "4", primary},
	{"5", "5 – very satisfied", positive},
}

func satisfactionModule() module {
	return module{
		uid: "bot-satisfaction", title: "User satisfaction", fill: satisfactionBoard,
		description: "Customer Satisfaction (CSAT) as users rate it at the end of a conversation, from 1, very unsatisfied, to 5, very " +
			"satisfied. Votes are shown as they stand: a user who corrects a vote counts once, with the last one.",
		headlines: func(b *board) headlines {
			return headlines{numbers: []*panel{b.kpi(collectors.AverageScore).noValue(noVote)}}
		},
	}
}

func satisfactionBoard(b *board) {
	standing, score := count(collectors.AverageScore.Denominator), collectors.CSATVotes.Labels[2]

	b.statusRow()
	b.line(7,
		b.kpi(collectors.AverageScore).noValue(noVote),
		b.kpi(collectors.Votes).noValue(noVote),
		b.kpi(collectors.ResponseRate).noValue(noSurvey),
		b.breakdown("Votes by score", "How many users gave each score, from 1 (Very Unsatisfied) to 5 (Very Satisfied).").
			parts(standing, score, scores...).noValue(noVote),
	)
	b.line(10,
		b.trend(collectors.AverageScore).noValue(noVote),
		b.botChannelTable("Assistants and channels", "Satisfaction for each assistant and channel.").withWidth(16).
			kpi("Votes", collectors.Votes, bar(primary)...).
			kpi("CSAT score", collectors.AverageScore).
			kpi("Satisfied", collectors.SatisfiedUsers).
			kpi("Response rate", collectors.ResponseRate).sortBy("Votes").noValue(noSurvey),
	)
}
