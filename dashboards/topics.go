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
	const none = "No closed chats with data.topic"
	b.filter(collectors.Topic, "Topic", collectors.TopicChats)
	chats := outcomeCounts{collectors.ChatsWithTopic.Numerator}

	b.line(11, b.topicHandoverTrend(), b.topicTable(chats).noValue(none).withWidth(16))
	b.line(9,
		b.bars("Topics over time", "Number of closed chats, by topic.").topSeries(collectors.TopicChats, collectors.Topic).
			set(colorByName()).noValue(none),
		b.outcomesChart(chats, "topics").noValue(none),
	)
}

// topicHandoverTrend charts numbers instead of rates, because the chats of a topic are known only when they close. Its queries
// read every sample, because the series of a new topic begins with its first handover.
func (b *board) topicHandoverTrend() *panel {
	topic := collectors.Topic
	handovers := b.scope.Count(collectors.All(collectors.TopicHandovers), smoothing, "", topic)
	p := b.trend(nameWithWindow("Handovers by topic", smoothing), "Number of chats in which the user asked for a human agent, by their "+
		"topic at that moment. Look for a line that rises more than the others."+trailingNote).set(unit(unitCount), colorByName()).
		series(legendOf(topic), handovers.JoinLabels(seriesName, topic)).override("byName", metric.Other, displayName(allOthers)).
		latest(latestPoint+", "+legendOf(topic), handovers, notInLegend())
	p.withRankedLegend("Max", "max", "lastNotNull")
	options[timeseries.Options](p).Legend.Placement = common.LegendPlacementBottom // the chart is narrow
	return p.noValue("No handover.requested events in chats with data.topic")
}

// topicsAboveUsual returns by how many handovers and abandoned chats each topic exceeds its usual range, while the bot has a
// problem. Unlike outcomes, handovers are counted at once. Comparing a topic with itself keeps a large or always difficult
// topic from hiding the topic that broke. It covers the trailing window, because the whole time range would dilute a new problem.
func (b *board) topicsAboveUsual(chats outcomeCounts) promql.Expr {
	const hourlyWeek = week + ":1h"
	failed := func(w promql.Window) promql.Expr {
		abandoned := b.scope.Series(chats.with("abandoned").Series[0]).Increase(w)
		return b.of(collectors.TopicHandovers).Increase(w).Or(abandoned)
	}
	started := b.of(collectors.ChatsStarted)
	partOfWeek := started.In(smoothing).Div(started.In(hourlyWeek))
	usual := failed(hourlyWeek).Sum(collectors.Topic).MulCopying(nil, partOfWeek)
	upperLimit := usual.Func("sqrt").Add(promql.Number(1)).Squared() // two standard deviations of a Poisson count above usual
	// A sum, unlike a subtraction, keeps a new topic that has no usual count.
	excess := failed(smoothing).Or(promql.Number(-1).Mul(upperLimit)).Sum(collectors.Topic).Func("round").Where(">", 0)

	incidents := b.of(collectors.IncidentStart).Each().Where(">", 0)
	firing := b.firingAlerts().Is(alertModule, "handover", "chats").Each()
	return excess.AndAny(incidents.Or(firing)).InRangesUpTo(6 * day)
}

// topicTable lists the topics that have just broken, and then the others by how much they lower the containment rate.
func (b *board) topicTable(chats outcomeCounts) *panel {
	const impact, aboveUsual = "Containment lost", "Above usual"
	p := b.table("Topics, worst first", "Shows which topics to improve first. "+finalChatsNote+
		" Topics without a rate are not listed.\n\n"+
		"- **"+aboveUsual+"**: by how many the handovers and abandoned chats of the last $trailing exceed the topic's normal range, "+
		"which comes from the last 7 days. It includes the handovers of open chats, and has values only during an incident, in time "+
		"ranges of up to 6 days.\n"+outcomeRatesNote+
		"- **"+impact+"**: by how many percentage points the containment rate of all topics would rise if this topic did as well as "+
		"the average. It is negative for a topic that does better.").
		key("Topic", collectors.Topic, append(freeFormColumn(), minWidth(120))...)
	ofTopic := func(name string, c collectors.Count) string {
		return p.hiddenQuery(name, b.total(count(c), collectors.Topic))
	}
	ofAllTopics := func(name string, c collectors.Count) string {
		total := b.withoutFilters().Count(c, promql.Range, "")
		return p.hiddenQuery(name+", all topics, in hundreds", total.Div(promql.Number(100)))
	}
	contained := ofTopic("contained", chats.contained())
	unrated := ofTopic("other outcomes", chats.all.Not(outcomeLabel.Name, "contained", "resolved", "escalated", "abandoned"))
	escalated := ofTopic("escalated", chats.with("escalated"))
	abandoned := ofTopic("abandoned", chats.with("abandoned"))
	rise := p.sumOrZero("rise", p.hiddenQuery("above usual", b.topicsAboveUsual(chats)))
	// These results have no topic label and come last, so Grafana's merge adds them to every row.
	allContained := ofAllTopics("contained", chats.contained())
	allLost := ofAllTopics("not contained", chats.lost())

	engaged := p.sumOrZero("engaged", contained, escalated, abandoned)
	closed := p.sumOrZero("closed", engaged, unrated)
	p.keepPositiveRows(p.sumOrZero("ranked", engaged, rise)) // all chats of a broken topic may still be open
	escalationRate := p.calculate("escalated share", p.sumOrZero("escalated", escalated), "/", engaged)
	abandonmentRate := p.calculate("abandoned share", p.sumOrZero("abandoned", abandoned), "/", engaged)
	p.clearNaN(escalationRate, abandonmentRate) // a row can have no engaged chats

	allEngaged := p.sumOrZero("all engaged", allContained, allLost)
	average := p.calculate("average lost share", p.sumOrZero("all lost", allLost), "/", allEngaged)
	expected := p.calculate("lost at the average", average, "*", engaged)
	excess := p.calculate("above average", p.sumOrZero("lost", escalated, abandoned), "-", expected)
	points := p.calculate("points", excess, "/", allEngaged)

	return p.addColumn(rise, aboveUsual, []field{cellWidth(122), mapped(valueMapping("0", "–"))}).
		addColumn(closed, "Chats", bar(primary)).
		incompleteColumn(collectors.TopicChats).
		addColumn(escalationRate, "Escalation rate", units[collectors.UnitRatio]).
		addColumn(abandonmentRate, "Abandonment rate", units[collectors.UnitRatio]).
		addColumn(points, impact, []field{unit(unitPoints), decimals(1)}).sortBy(aboveUsual, impact)
}
