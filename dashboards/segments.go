package dashboards

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

func segmentsModule() module {
	return module{
		uid: "bot-segments", title: "Segments", fill: segmentsBoard,
		description: "Compares the segments that your bots report, such as customers, plans or regions. A chat is counted when it " +
			"closes, under the first segment in its events.",
		headlines: func(*board) headlines { return headlines{explains: collectors.Containment.Name} },
	}
}

const segmentAlert = "BotSegmentUnhealthy"

func segmentsBoard(b *board) {
	b.textFilter(collectors.Segment, "Segment", collectors.SegmentChats)
	chats := outcomeCounts{collectors.ChatsWithSegment.Numerator}

	first := []*panel{b.segmentTable(chats)}
	if chart := b.segmentAlertChart(chats); chart != nil {
		// Notifications link to the first panel that their alert watches.
		first = append(first, chart.withWidth(6))
		first[0].watchedBy(segmentAlert)
	}
	b.statusRow()
	b.line(11, first...)

	rate := func(outcome string) promql.Expr { return b.perStep(share("", chats.with(outcome), chats.engaged())) }
	rates := b.lines("Escalation and abandonment over time", "Percentage of the engaged chats of the selected segments that were "+
		"escalated or abandoned. To see a single segment, click its name in the table.").
		series("escalation rate", rate("escalated"), color(second)).series("abandonment rate", rate("abandoned"), color(negative)).
		set(unit(unitShare)).chart(withoutFill)
	rates.emptyReason = "No segments, or too few chats to chart"
	b.line(9, rates,
		b.bars("Chats by segment", "Number of closed chats, by segment.\n\n"+
			"The top seven segments are shown separately, and the rest are summed as \"others\".").
			topSeriesInQuery(b.of(collectors.SegmentChats), collectors.Segment).
			override("byName", metric.Other, displayName(allOthers)).noValue("No segments"))
}

// segmentTable lists the segments, ordered by a lower confidence bound of their share of escalated
// and abandoned chats. The plain share would put tiny segments first, and a count or an impact would
// put large segments first.
func (b *board) segmentTable(chats outcomeCounts) *panel {
	// The standard deviation of a share of n chats is at most 0.5/√n. The margin is 2.5 of these.
	const margin = 1.25
	const rank = "Not contained (min.)"
	segment := collectors.Segment
	// Links get the displayed text of a cell, so they need a column that shows __other__ unchanged.
	name := metric.Label{Name: "name"}
	named := func(k collectors.KPI, more ...metric.Label) promql.Expr {
		return b.total(k, append([]metric.Label{segment}, more...)...).CopyLabel(segment, name)
	}

	p := b.table("Segments, worst first", "Shows which segments have the worst results. A closed chat counts as engaged if the user "+
		"sent a message or the chat was escalated to a human agent.\n\n"+outcomeRatesNote+
		"- **"+rank+"**: the sum of both rates, minus a margin for chance of 125% ÷ √(engaged chats). The table is sorted by this "+
		"value, so a few unlucky chats do not put a small segment first.\n"+
		"- **CSAT**: average of the first ratings of chats, from 1 to 5. **Votes** is the number of these ratings.\n"+
		"- **Cost**: cost of LLM calls. A segment with costs in several currencies has one row for each currency.\n\n"+
		"\""+allOthers+"\" combines the segments beyond the exporter's limit (`limits.segments`). Click a segment to show only that "+
		"segment.").
		key("Segment", segment, append(freeFormColumn(), minWidth(140), linked(linkTo("Show only this segment", "/d/${__dashboard.uid}",
			"${datasource:queryparam}", "${job:queryparam}", "${bot:queryparam}", "${channel:queryparam}",
			"var-segment=${__data.fields.Name:percentencode}")))...)
	// The cost is the first query, so that Grafana's merge adds the other values to the row of each currency.
	cost := p.hiddenQuery(named(countAll(collectors.SegmentCost), collectors.Currency))
	p.column("Chats", named(collectors.ChatsWithSegment), bar(primary)...)
	ended := p.queryOutcomes(chats)
	chance := promql.Number(margin).Div(b.total(count(chats.engaged()), segment).Where(">", 0).Func("sqrt"))
	p.outcomeRateColumns(ended).derived("of engaged", ended.lost, "/", ended.engaged).
		derived("bound", "of engaged", "-", p.hiddenQuery(chance)).
		addColumn("bound", rank, append(slices.Clone(units[collectors.UnitRatio]), mapped(negativeShareMapping(), ifNull("–", neutral))))
	votes := p.hiddenQuery(named(countAll(collectors.SegmentCSATVotes)))
	return p.derived("score", p.countQuery(collectors.All(collectors.SegmentCSATPoints)), "/", votes).
		addColumn("score", "CSAT", append(slices.Clone(units[collectors.UnitScore]), cellWidth(60))).
		addColumn(votes, "Votes", []field{cellWidth(68)}).addColumn(cost, "Cost", costColumn()).
		addColumn(collectors.Currency.Name, "Currency", []field{mapped(otherMapping(), ifNull("–", neutral)), cellWidth(88)}).
		addColumn(name.Name, "Name", append(hide(), unit(unitText))).
		sortBy(rank).noValue("No segments in this time range. To compare customers, plans or regions, set data.segment on one event of " +
		"each chat, or the attribute bot.segment on a span.")
}

// segmentAlertChart shows the segments that have an alert, which the list of firing alerts does not,
// and charts their rates. It draws the usual rate instead of the alert's threshold, whose query is too
// long to read. The result is nil if the alert is disabled.
func (b *board) segmentAlertChart(chats outcomeCounts) *panel {
	windows := b.ruleWindows(segmentAlert)
	if len(windows) == 0 {
		return nil
	}
	segment, window, module := collectors.Segment, metric.Label{Name: "window"}, metric.OneOf(alertModule.Name, moduleOf(b.UID))
	alerting := promql.Scope{}.Of(&metric.Def{
		Name: alerts.Name, Type: alerts.Type, Labels: []metric.Label{module, segment, outcomeLabel, window},
	}).Is(module, module.Values...)
	anySegment := b.scope
	anySegment.TextFilters = nil // the numerator selects the segments
	rate := func(w, ago promql.Window, of promql.Selector) promql.Expr {
		return b.scope.Count(chats.all, w, ago, segment, outcomeLabel).Per(anySegment.Count(chats.engaged(), w, ago, segment)).
			And(of.Each(), segment, outcomeLabel)
	}

	p := b.lines("Segments with an alert", "Rates for which the alert "+segmentAlert+" is pending or firing at the end of the "+
		"selected time range. Each point covers the window in the line's name.\n\n"+
		"The dashed gray line is the segment's usual rate, in the 7 days that ended one day earlier. The alert's threshold is higher, by "+
		"a margin that depends on the number of chats.\n\n"+
		"The alert checks each bot and channel separately, but the chart combines the selected bots and channels.").
		set(unit(unitShare)).chart(withoutFill).watchedBy(segmentAlert).noValue("No segment has an alert")
	legend := legendOf([]metric.Label{segment, outcomeLabel})
	for i, w := range windows {
		of := alerting.Is(window, w.String())
		if i == len(windows)-1 {
			of = alerting // the incident rule can outlast the others, and its segment needs a line too
		}
		// AtEndOr evaluates its receiver at the end already, and VictoriaMetrics returns nothing for nested @ modifiers.
		p.query(legend+", last "+w.String(), false, "", rate(windowOf(w), "", of).AtEndOr(rate(sampledWindow(w), "", of.AtEnd())))
	}
	return p.series(legend+", usual", rate(week+":1h", promql.For(day), alerting.AtEnd()), dashed()...)
}
