package dashboards

import (
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// Texts for panels without data. Ratings can be missing for two reasons, and noVote mentions both.
// Either no user gave a rating, or the time range starts before the upgrade that added the gauges of
// ratings.
const noVote, noSurvey = "No csat.submitted events, or partial data", "Needs csat.offered and csat.submitted"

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
			return headlines{numbers: []*panel{b.kpi(collectors.AverageCSAT).noValue(noVote)}, trends: []*panel{b.csatTrend()}, leads: true}
		},
	}
}

// csatTrend charts the first rating of each chat, as the alerts do.
func (b *board) csatTrend() *panel {
	const description = "Average of the first customer satisfaction (CSAT) rating of each chat, from 1 to 5."
	return b.kpiTrend("CSAT score over time", description, "CSAT score", collectors.AverageFirstScore, collectors.CSATBaseline, smoothing).
		withUsual(collectors.AverageCSAT, collectors.CSATBaseline).set(unit(unitPlain), anyMinimum(), axisMax(5)).
		chart(func(c *timeseries.FieldConfig) { c.AxisSoftMin = new(3.0) }).noValue(noVote) // an axis from 1 would flatten a drop
}

func (b *board) ratingsByScore() *panel {
	order := object{}
	for i, s := range scores {
		order[s.value] = i
	}
	return b.breakdown("Ratings by score", "Number of CSAT ratings with each score, from 1 (very unsatisfied) to 5 (very satisfied).").
		parts(count(collectors.AverageCSAT.Denominator), collectors.CSATVotes.Label("score"), scores...).
		transform("joinByField", joinByTime).
		transform("organize", object{"excludeByName": object{}, "indexByName": order, "renameByName": object{}}).noValue(noVote)
}

func satisfactionBoard(b *board) {
	b.line(tileHeight,
		b.kpi(collectors.AverageCSAT).noValue(noVote),
		b.kpi(collectors.CSATWithoutAgent).noValue("No ratings without a handover"),
		b.kpi(collectors.CSATWithAgent).noValue("No ratings after a handover"),
		b.kpi(collectors.Votes).noValue(noVote),
		b.kpi(collectors.ResponseRate).noValue(noSurvey),
	)
	b.statusLine()
	b.line(chartHeight,
		b.linkToBreakdowns(b.csatTrend()),
		b.rateTrend(collectors.ResponseRate, nil).noValue(noSurvey),
		b.lines("Ratings over time", "Number of chats that received a CSAT rating.").
			series("ratings", b.perStep(countAll(collectors.CSATScore)), color(primary)).
			watchedBy("BotEventsMissing").noValue(noVote).withWidth(6),
	)
	b.line(9,
		b.ratingsByScore().withWidth(8),
		b.botChannelTable("Bots and channels", "Customer satisfaction (CSAT) for each bot and channel.\n\n"+
			"- **CSAT score**: average rating, from 1 to 5.\n"+
			"- **Satisfaction rate**: percentage of ratings that are 4 or 5.\n"+
			"- **Survey response rate**: percentage of surveys that users answered.").
			kpi("Ratings", collectors.Votes, bar(primary)...).
			kpi("CSAT score", collectors.AverageCSAT).
			kpi("Satisfaction rate", collectors.SatisfiedUsers).
			kpi("Survey response rate", collectors.ResponseRate).sortBy("Ratings").noValue(noSurvey),
	)
}
