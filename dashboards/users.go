package dashboards

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

const noUser = "No recent data on users"

func usersModule() module {
	return module{
		uid: "bot-users", title: "Users", fill: usersBoard,
		description: "Unique users who interacted with the assistant, by device and browser. A person who switches device or browser counts as " +
			"a new user.",
		headlines: func(b *board) headlines {
			return headlines{numbers: []*panel{b.kpi(collectors.UniqueUsers).noValue(noUser)}}
		},
	}
}

func usersBoard(b *board) {
	b.statusRow()
	b.line(7, append(append([]*panel{
		b.stat("Unique users", "Users who interacted with the assistant in the last 24 hours, 7 days and 30 days, whatever time range is "+
			"selected. One user can be in all three."+endOfRangeNote).
			instant("last {{"+collectors.Window.Name+"}}", b.of(collectors.UsersActive).Now().Sum(collectors.Window).Func("sort")).noValue(noUser),
	}, sharedPanelsFor(b)...),
		b.bars("New users over time", "Users who interacted for the first time in each step, and at the earlier time.").
			series("new users", b.perStep(collectors.FirstTimeUsers), color(primary)).withComparison(collectors.FirstTimeUsers).
			noValue("No recent data on new users").withWidth(12))...)
	by := func(title, what string, l metric.Label) *panel {
		return b.breakdown(title+userWindowSuffix, "Unique users by "+what+"."+rollingWindowNote).
			instant("{{"+l.Name+"}}", b.total(collectors.UniqueUsers, l).Top(12)).noValue(noUser)
	}
	b.line(12,
		by("Devices", "the device they used", collectors.Device).withWidth(6),
		by("Browsers", "the browser they used, the twelve most frequent", collectors.Browser).withWidth(6),
		b.botChannelTable("Assistants and channels"+userWindowSuffix,
			"Unique users of the window, and new users of the selected time range, for each "+
				"assistant and channel.").
			kpi("Unique users", collectors.UniqueUsers, bar(primary)...).
			kpi("New in range", collectors.FirstTimeUsers).sortBy("Unique users").noValue(noUser),
	)
}
