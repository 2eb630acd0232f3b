package dashboards

import (
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

func topicsModule() module {
	return module{
		uid: "bot-topics", title: "Topics", fill: topicsBoard,
		breakdown: map[string]string{"bot-handover": "By topic", "bot-chats": "Abandonment by topic"},
		description: "Shows which topics users chat about, which topics cause handovers, and how the chats end. A handover is counted " +
			"at once. A chat is counted when it closes, under its last topic.",
		headlines: func(*board) headlines { return headlines{explains: collectors.Containment.Name} },
	}
}

func topicsBoard(b *board) {
	const none = "No recent data on topics"
	b.filter(collectors.Topic, "Topic", collectors.TopicChats)
	chats := outcomeCounts{collectors.ChatsWithTopic.Numerator}

	b.line(11, b.topicHandoverTrend(), b.topicTable(chats).noValue(none).withWidth(13))
	b.line(9,
		b.bars("Topics over time", "Number of closed chats, by topic.").topSeries(collectors.TopicChats, collectors.Topic).noValue(none),
		b.outcomesChart(chats, "topics").noValue(none),
	)
	b.line(6, b.unengagedTopicTable(chats))
}

// topicHandoverTrend charts numbers instead of rates, because the chats of a topic are known only when they close. Its queries
// read every sample, because the series of a new topic begins with its first handover.
func (b *board) topicHandoverTrend() *panel {
	topic := collectors.Topic
	handovers := b.scope.Count(collectors.All(collectors.TopicHandovers), smoothing, "", topic)
	p := b.trend("Handovers by topic", "Number of chats in which the user asked for a human agent, by their topic at that moment. "+
		"Look for a line that rises more than the others."+trailingNote).set(unit(unitCount)).
		series(legendOf(topic), handovers).override("byName", metric.Other, displayName(allOthers)).
		latest(latestPoint+", "+legendOf(topic), handovers, notInLegend())
	p.withRankedLegend("Max", "max", "lastNotNull")
	options[timeseries.Options](p).Legend.Placement = common.LegendPlacementBottom // the chart is narrow
	return p.noValue("No handovers with a topic. Exporters up to version 0.7.0 did not count them.")
}

// topicTable lists the topics with engaged chats, ordered by how much they lower the containment rate.
func (b *board) topicTable(chats outcomeCounts) *panel {
	const impact = "Containment lost"
	topic := collectors.Topic
	engaged := b.total(count(chats.engaged()), topic).Where(">", 0)
	p := b.table("Topics, worst first", "Shows which topics to improve first. A closed chat counts as engaged if the user sent a "+
		"message or the chat was escalated to a human agent. Topics without engaged chats have their own table. Escalated chats "+
		"can close hours later than others.\n\n"+outcomeRatesNote+
		"- **"+impact+"**: by how many percentage points the containment rate of all topics would rise if this topic did as well as "+
		"the average. It is negative for a topic that does better.").
		key("Topic", topic, append(freeFormColumn(), minWidth(140))...).
		column("Chats", b.total(count(chats.all), topic).And(engaged), bar(primary)...).
		outcomeRateColumns(chats)

	all := b.withoutFilters()
	notContained := share("", chats.lost(), chats.engaged())
	weight := inPercent(engaged.Per(all.Count(chats.engaged(), promql.Range, "")))
	own := p.hiddenQuery("not contained", b.total(notContained, topic))
	size := p.hiddenQuery("percentage of all engaged chats", weight)
	// This result has no topic label and comes last, so Grafana's merge adds it to every row.
	average := p.hiddenQuery("not contained, all topics", all.KPI(notContained, promql.Range, ""))
	return p.addColumn(p.calculate("points", p.calculate("above average", own, "-", average), "*", size), impact,
		[]field{unit(unitPoints), decimals(1)}).sortBy(impact)
}

// unengagedTopicTable lists the topics that topicTable cannot rank. Their rank would be NaN, with which Grafana cannot sort.
func (b *board) unengagedTopicTable(chats outcomeCounts) *panel {
	topic := collectors.Topic
	engaged := b.total(count(chats.engaged()), topic).Where(">", 0)
	return b.table("Unengaged topics", "Topics in whose closed chats no user sent a message and no chat was escalated.").
		key("Topic", topic, freeFormColumn()...).
		column("Chats", b.total(count(chats.all), topic).Where(">", 0).Unless(engaged), bar(primary)...).
		sortBy("Chats").noValue("No topic has only unengaged chats")
}
