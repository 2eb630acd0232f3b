package dashboards

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

const noUser = "No recent data on users"

func usersModule() module {
	return module{
		uid: "bot-users", title: "Users", fill: usersBoard,
		description: "Shows how many unique users interacted with your bots, by device and browser. A person who switches to another " +
			"bot, channel, device or browser is counted as another user.",
		headlines: func(b *board) headlines {
			users := b.kpi(collectors.UniqueUsers).noValue(noUser)
			*users.Title = "Users" + userWindowSuffix // the KPI's name would hide the window in such a narrow panel
			return headlines{numbers: []*panel{users}}
		},
	}
}

func usersBoard(b *board) {
	firstTime := collectors.FirstTimeUsers

	b.line(7, append(append([]*panel{
		b.stat("Unique users", "Number of unique users in the last 1, 7 and 30 days. These periods move in whole hours, so a day has "+
			"23 to 24 hours. They overlap, so do not add the numbers up."+endOfRangeNote).
			instant("last {{"+collectors.Window.Name+"}}", b.of(collectors.UsersActive).Now().Sum(collectors.Window).Func("sort")).noValue(noUser),
	}, sharedPanelsFor(b)...),
		b.bars("New users over time", "Number of users who interacted with a bot for the first time.").
			series("new users", b.perStep(firstTime), color(primary)).withComparison(firstTime).
			noValue("No recent data on new users").withWidth(12))...)
	// These are tables, because a bar gauge hides the label of a single bar.
	by := func(title, column, what string, l metric.Label) *panel {
		return b.table(title+userWindowSuffix, "Number of unique users by "+what+"."+rollingWindowNote).key(column, l, mapped(otherMapping())).
			kpi("Users", collectors.UniqueUsers, bar(primary)...).sortBy("Users").noValue(noUser)
	}
	b.line(12,
		by("Devices", "Device", "device", collectors.Device).withWidth(6),
		by("Browsers", "Browser", "browser", collectors.Browser).withWidth(6),
		b.userTable(),
	)
}

func (b *board) userTable() *panel {
	p := b.botChannelTable("Bots and channels"+userWindowSuffix,
		"Unique users for each bot and channel. New users were first seen during the period in the title."+rollingWindowNote).
		kpi("Unique users", collectors.UniqueUsers, bar(primary)...)
	if k, uid := findKPI("New users"); uid != "" { // the KPI's module may have been removed
		p.kpi(k.Name, k)
	}
	return p.sortBy("Unique users").noValue(noUser)
}
