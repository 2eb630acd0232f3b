package dashboards

import "github.com/bot-exporter/bot-exporter/collectors"

func topicsModule() module {
	return module{
		uid: "bot-topics", title: "Topics", fill: topicsBoard,
		description: "Shows which topics users chat about, and how those chats end. A chat is counted when it closes. If it had " +
			"several topics, only the last topic counts.",
		headlines: func(*board) headlines { return headlines{explains: collectors.Containment.Name} },
	}
}

func topicsBoard(b *board) {
	topic, outcome := collectors.Topic, collectors.TopicChats.Labels[3]
	b.filter(topic, "Topic", collectors.TopicChats)
	chats := collectors.ChatsWithTopic
	const none = "No recent data on topics"

	table := b.table("Topics, worst first", "Shows which topics to improve first. A closed chat counts as engaged if the user sent a "+
		"message or the chat was escalated to a human agent.\n\n"+outcomeRatesNote+
		"- **Negative impact on containment**: above 0 if chats on the topic are escalated or abandoned more often than average. "+
		"For example, a topic has 30% of all such chats but only 10% of all engaged chats. Its impact is 30% − 10% = 20%.").
		key("Topic", topic, append(freeFormColumn(), minWidth(140))...)
	counts := outcomeCounts{chats.Numerator}
	ended := table.queryOutcomes(counts)
	table.addColumn(table.summed("chats", ended.engaged, table.countQuery(counts.with("unengaged"))), "Chats", bar(primary)).
		outcomeRateColumns(ended)
	// These two totals have no topic label and are the last queries, so Grafana's merge adds them
	// to every row.
	table.derived("of lost", ended.lost, "/", table.hiddenQuery(b.total(count(counts.with("escalated", "abandoned"))))).
		derived("of engaged", ended.engaged, "/", table.hiddenQuery(b.total(count(counts.engaged()))))

	b.statusRow()
	b.line(12, table.derived("effect", "of lost", "-", "of engaged").
		addColumn("effect", "Negative impact on containment", units[collectors.UnitRatio]).
		sortBy("Negative impact on containment").noValue(none))
	b.line(9,
		b.bars("Topics over time", "Number of closed chats, by topic.\n\n"+
			"The top seven topics are shown separately, and the rest are summed as \"others\".").
			topSeries(b.of(collectors.TopicChats), topic).noValue(none),
		b.bars("Outcomes over time", "Number of closed chats on the selected topics, by outcome. For the meaning of each outcome, see "+
			"\"Chat outcomes over time\" on the Chats dashboard.").
			partsOver(chats, outcome, chatOutcomes...).noValue(none),
	)
}
