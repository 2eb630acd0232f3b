package dashboards

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

func engagementModule() module {
	return module{
		uid: "bot-engagement", title: "Engagement", fill: engagementBoard,
		description: "User engagement and retention: new and returning users. In a rolling window, a user is new who was seen for the first " +
			"time, and returning who came back for another visit: half an hour or more after they were last seen. One user can be both.",
		sharedPanels: map[string]func(*board) []*panel{"bot-users": func(b *board) []*panel {
			return []*panel{b.multiStat("New and distinct users"+userWindowSuffix,
				"Users who were never seen before the window, and those who were. Together they are its unique users."+rollingWindowNote,
				collectors.NewUsers, collectors.SeenBefore).noValue(noUser)}
		}},
	}
}

func engagementBoard(b *board) {
	one := promql.Number(1)
	newOrBack := share("", "", collectors.All(collectors.UsersCohort).Is("cohort", "new", "returning"), collectors.TotalUsers.Numerator)

	b.statusRow()
	b.line(7,
		b.kpi(collectors.ReturningRate).noValue(noUser).withWidth(6),
		b.multiStat("Users in numbers"+userWindowSuffix,
			"All unique users of the window, the new ones, and those who returned. A new user can have "+
				"returned, too: the bars beside tell them apart."+rollingWindowNote,
			collectors.TotalUsers, collectors.NewUsers, collectors.ReturningUsers).noValue(noUser).withWidth(6),
		b.breakdown("New and returning users"+userWindowSuffix,
			"All unique users of the window in three parts, which add up to 100%. The returning rate is the last two, new users are the first "+
				"two."+rollingWindowNote).
			instant("new, came once", one.Sub(b.total(collectors.ReturningRate)), color(second)).
			instant("new, and returned", b.total(newOrBack).Sub(one), color(third)).
			instant("returned, seen before", one.Sub(b.total(collectors.ShareOfNewUsers))).
			set(units[collectors.UnitRatio]...).set(axisMax(1)).noValue(noUser),
	)
	b.line(12,
		b.trend(collectors.ReturnVisits).noValue("No recent data on return visits"),
		b.botChannelTable("Assistants and channels"+userWindowSuffix,
			"New and returning users for each assistant and channel."+rollingWindowNote).withWidth(16).
			kpi("Users", collectors.TotalUsers, bar(primary)...).
			kpi("New", collectors.NewUsers).
			kpi("Returning", collectors.ReturningUsers).
			kpi("Returning rate", collectors.ReturningRate).sortBy("Users").noValue(noUser),
	)
}
