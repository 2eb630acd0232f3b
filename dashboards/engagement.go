package dashboards

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

func engagementModule() module {
	return module{
		uid: "bot-engagement", title: "Engagement", fill: engagementBoard,
		description: "Shows new and returning users over the last 1, 7 or 30 days. New users were first seen in that period. Returning " +
			"users came back after a break of at least 30 minutes (by default). A user can be both new and returning.",
		sharedPanels: map[string]func(*board) []*panel{"bot-users": func(b *board) []*panel {
			return []*panel{b.multiStat("New and distinct users"+userWindowSuffix,
				"Splits the unique users into two groups.\n\n"+
					"- **New users**: first seen during the period in the title.\n"+
					"- **Distinct users**: first seen before that period."+rollingWindowNote,
				collectors.NewUsers, collectors.SeenBefore).noValue(noUser)}
		}},
	}
}

func engagementBoard(b *board) {
	one := promql.Number(1)
	newOrBack := share("", collectors.All(collectors.UsersCohort).Is("cohort", "new", "returning"), collectors.TotalUsers.Numerator)
	newOrBack.Requires = collectors.ReturningRate.Requires
	const noUserID = "No users with IDs"

	b.line(7,
		b.kpi(collectors.ReturningRate).noValue(noUserID).withWidth(6),
		b.multiStat("User counts"+userWindowSuffix,
			"Number of unique users, new users and returning users. A new user who comes back counts as both new and returning, so the "+
				"two can add up to more than the total."+rollingWindowNote,
			collectors.TotalUsers, collectors.NewUsers, collectors.ReturningUsers).noValue(noUser).withWidth(6),
		b.breakdown("New and returning users"+userWindowSuffix,
			"Splits the unique users into three groups that add up to 100%.\n\n"+
				"- **New, visited once**: first seen during the period in the title, and did not come back.\n"+
				"- **New, returned**: first seen during that period, and came back.\n"+
				"- **Seen before, returned**: first seen before that period, and came back."+rollingWindowNote).
			instant("new, visited once", one.Sub(b.total(collectors.ReturningRate)), color(second)).
			instant("new, returned", b.total(newOrBack).Sub(one), color(third)).
			instant("seen before, returned", one.Sub(b.total(collectors.NewUserRate))).
			set(units[collectors.UnitRatio]...).set(axisMax(1)).noValue(noUserID),
	)
	b.line(12,
		b.countTrend(collectors.ReturnVisits).noValue("No recent data on return visits"),
		b.botChannelTable("Bots and channels"+userWindowSuffix,
			"Unique, new and returning users for each bot and channel. The returning rate is the percentage of users who came back for "+
				"another visit."+rollingWindowNote).withWidth(16).
			kpi("Users", collectors.TotalUsers, bar(primary)...).
			kpi("New", collectors.NewUsers).
			kpi("Returning", collectors.ReturningUsers).
			kpi("Returning rate", collectors.ReturningRate).sortBy("Users").noValue(noUser),
	)
}
