package dashboards

import (
	"fmt"
	"math"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

func segmentsModule() module {
	return module{
		uid: "bot-segments", title: "Segments", fill: segmentsBoard, breakdown: fromAllKPIs("By segment"),
		description: "Compares the segments that your bots report, such as customers, plans or regions. A chat is counted when it " +
			"closes, under the first segment in its events.",
		headlines: func(*board) headlines { return headlines{explains: collectors.Containment.Name} },
	}
}

func segmentsBoard(b *board) {
	b.filter(collectors.Segment, "Segment", collectors.SegmentChats)
	chats := outcomeCounts{collectors.ChatsWithSegment.Numerator}

	b.statusLine()
	b.line(chartHeight, b.segmentTrend(chats), b.outcomesChart(chats, "segments").noValue("No segments"))
	b.line(11, b.segmentTable(chats))
}

// segmentTrend charts the two rates that the alert on segments watches. Escalations cover whole days, like the containment rate.
func (b *board) segmentTrend(chats outcomeCounts) *panel {
	p := b.trend("Escalation and abandonment rates", "Percentage of the engaged chats of the selected segments that were escalated or "+
		"abandoned.\n\n**Abandoned**"+trailingNote+"\n\n**Escalated**"+windowNotes[wholeDays]+usualNote+markerNote)
	rate := func(outcome string) collectors.KPI {
		return collectors.Ratio("", "", chats.with(outcome), chats.engaged())
	}
	add := func(outcome, name string, w promql.Window, c string) {
		learned := func(d *metric.Def) promql.Expr {
			return b.of(d).Is(collectors.BaselineKPI, collectors.SegmentBaseline.Name).Is(d.Label(outcomeLabel.Name), outcome).In(b.sampled(w))
		}
		usual := learned(collectors.BaselineExpected).Per(learned(collectors.BaselineObservations))
		p.series(name, b.trailingWithIncidents(collectors.SegmentBaseline, rate(outcome), w), color(c)).
			latest("last "+string(w)+", "+outcome, b.scope.KPI(rate(outcome), w, ""), color(c), notInLegend()).
			series(usualLine+", "+outcome, usual, color(positive), dashes())
	}
	add("abandoned", "abandoned", smoothing, negative)
	add("escalated", nameWithWindow("escalated", wholeDays), wholeDays, second)
	return p.withShortWindow("escalated", b.trailingWithIncidents(collectors.SegmentBaseline, rate("escalated"), smoothing), second).
		set(unit(unitShare)).watchedBy("BotSegmentUnhealthy").noValue("No segments, or no such chats")
}

// segmentRank is the title of the column by which the segments are sorted.
const segmentRank = "Not contained (adj.)"

// segmentTable lists the segments in the same order as a report.
func (b *board) segmentTable(chats outcomeCounts) *panel {
	segment := collectors.Segment
	// The link needs the raw value, because the column displays __other__ under another name.
	link := linkTo("Show only this segment", "/d/${__dashboard.uid}", "${datasource:queryparam}", "${job:queryparam}", "${bot:queryparam}",
		"${channel:queryparam}", "var-segment=${__value.raw:percentencode}")

	p := b.table("Segments, worst first", "Shows which segments have the worst results. "+finalChatsNote+"\n\n"+outcomeRatesNote+
		fmt.Sprintf("- **%s**: the sum of both rates after adding %v average chats, so that a few unlucky chats do not put a small "+
			"segment first. A segment with fewer than %v engaged chats has no value and comes last.\n",
			segmentRank, collectors.RankingPrior, collectors.MinRankedSample)+
		"- **CSAT**: average of the latest ratings of chats, from 1 to 5. **Votes** is the number of these ratings.\n"+
		"- **Cost**: cost of LLM calls. A segment with costs in several currencies has one row for each currency.\n\n"+
		"\""+allOthers+"\" combines the segments beyond the exporter's limit (`limits.segments`). Click a segment to show only that "+
		"segment.").
		key("Segment", segment, append(freeFormColumn(), linked(link))...)
	// The cost is the first query, so that Grafana's merge adds the other values to the row of each currency.
	cost := p.tableQuery("Cost", b.total(countAll(collectors.SegmentCost), segment, collectors.Currency))
	p.column("Chats", b.total(count(chats.all), segment), cellWidth(64)).incompleteColumn(collectors.SegmentChats)
	p.segmentRankColumn(chats).
		shareColumn("Escalation rate", chats.with("escalated"), chats.final()).
		shareColumn("Abandonment rate", chats.with("abandoned"), chats.final())
	p.column("CSAT", b.total(collectors.SegmentScore, segment), append(slices.Clone(units[collectors.UnitScore]), cellWidth(60))...).
		column("Votes", b.total(count(collectors.SegmentScore.Denominator), segment), cellWidth(60)).
		addColumn(cost, "Cost", append(costColumn(), cellWidth(64))).
		labelColumn("Currency", collectors.Currency, mapped(otherMapping()), cellWidth(88))
	return p.sortBy(segmentRank).
		noValue("No segments in this time range. To compare customers, plans or regions, set data.segment on one event of " +
			"each chat, or the attribute bot.segment on a span.")
}

// unrankedSize replaces the size of a small segment, because [panel.calculate] needs a value in every row.
// The rank is then almost 0, which sorts last and is displayed as a dash.
const unrankedSize = 1e15

// segmentRankColumn adds the Bayesian average of each segment's share of escalated and abandoned chats.
// It is colored by the thresholds of the containment rate.
func (p *panel) segmentRankColumn(chats outcomeCounts) *panel {
	b := p.board
	segment := collectors.Segment
	prior := promql.Number(collectors.RankingPrior)
	everyRow := b.of(collectors.SegmentChats).AnyWithLabel(segment, promql.Range)
	engaged := b.total(count(chats.final()), segment).Where(">=", collectors.MinRankedSample)
	average := b.withoutFilters().KPI(share("", chats.lost(), chats.final()), promql.Range, "")

	lost := p.hiddenQuery("not contained", b.total(count(chats.lost()), segment).Or(promql.Number(0).Mul(everyRow)))
	size := p.hiddenQuery("engaged and added chats", engaged.Add(prior).Or(promql.Number(unrankedSize).Mul(everyRow)))
	// This result has no segment label, so Grafana's merge adds it to every row.
	added := p.hiddenQuery("added chats, not contained", prior.Mul(average))

	unranked := rangeMapping(math.SmallestNonzeroFloat64, 100/unrankedSize, "–")
	fields := append(slices.Clone(units[collectors.UnitRatio]), mapped(unranked, ifNull("–", neutral)))
	if l, ok := b.limitOf(collectors.Containment); ok {
		fields = slices.Concat(fields, limit{Limit: Limit{1 - l.Warning, 1 - l.Critical}}.fields(), []field{coloredText()})
	}
	return p.addColumn(p.calculate("average", p.calculate("sum", lost, "+", added), "/", size), segmentRank, fields)
}
