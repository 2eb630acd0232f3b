package dashboards

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

func customModule() module {
	return module{
		uid: "bot-custom", title: "Custom events", fill: customBoard,
		description: "Shows business events that you define for your bots, such as orders or bookings.",
		releases: func(s promql.Scope) promql.Expr {
			s.Filters = nil
			s.BotChannel = []string{promql.Selected(metric.Bot)} // a release affects all channels, but its event names only one
			return s.Of(collectors.CustomEvents).Is(collectors.CustomKey, "release").ChangeInStep().Sum(metric.Bot).Where(">", 0)
		},
	}
}

func customBoard(b *board) {
	b.filter(collectors.CustomKey, "Event", collectors.CustomEvents)
	const none = "No custom events"
	b.row(rangeRow)
	b.line(8, b.bars("Custom events over time", "Number of custom events, by name.").
		topSeries(collectors.CustomEvents, collectors.CustomKey).noValue(none))
	b.line(14, b.table("Events by name", "Number of times that each custom event occurred in the selected time range.").
		key("Event", collectors.CustomKey, append(freeFormColumn(), minWidth(140))...).kpi("Events", collectors.AllCustomEvents, bar(primary)...).
		sortBy("Events").noValue(none))
}
