package dashboards

import "github.com/bot-exporter/bot-exporter/collectors"

func topicsModule() module {
	return module{
		uid: "bot-topics", title: "Topics", fill: topicsBoard,
		description: "What users talk about, and how chats on each topic end. A chat counts when it closes, for the last topic that was named " +
			"in it.",
	}
}

func topicsBoard(b *board) {
	topic, outcome := collectors.Topic, collectors.TopicChats.Labels[3]
	b.filter(topic, "Topic", collectors.TopicChats)
	chats := collectors.ChatsWithTopic
	const none = "No recent data on topics"

	table := b.table("Topics, worst first", "Which topic to mend first. A chat is lost that ends with a human or abandoned: \"Adds to lost "+
		"chats\" is by how much a topic raises the number of all lost chats, compared with one that loses as many as the average. The shares "+
		"are those of its chats with a user message.").
		key("Topic", topic, append(freeFormColumn(), minWidth(140))...)
	ended := func(outcomes ...any) string { return table.countQuery(chats.Numerator.Is(outcome.Name, outcomes...)) }
	human, abandoned := ended("escalated"), ended("abandoned")
	engaged := table.summed("engaged", human, abandoned, ended("resolved", "contained", "transferred"))
	lost := table.summed("lost", human, abandoned)
	table.addColumn(table.summed("chats", engaged, ended("unengaged")), "Chats", bar(primary)).
		ratioColumn("With a human", human, engaged).ratioColumn("Abandoned", abandoned, engaged)
	// These two totals have no topic label and are the last queries, so Grafana's merge adds them
	// to every row.
	table.derived("of lost", lost, "/", table.hiddenQuery(b.total(count(chats.Numerator.Is(outcome.Name, "escalated", "abandoned"))))).
		derived("of engaged", engaged, "/", table.hiddenQuery(b.total(count(chats.Numerator.Not(outcome.Name, "unengaged")))))

	b.statusRow()
	b.line(12, table.derived("effect", "of lost", "-", "of engaged").
		addColumn("effect", "Adds to lost chats", units[collectors.UnitRatio]).sortBy("Adds to lost chats").noValue(none))
	b.line(9,
		b.bars("Topics over time", "Closed chats on the seven most frequent topics of the selected range, and on all others.").
			topSeries(b.of(collectors.TopicChats), topic).noValue(none),
		b.bars("Outcomes over time", "Closed chats on the chosen topics, by their one outcome.").
			partsOver(chats, outcome, chatOutcomes...).noValue(none),
	)
}
