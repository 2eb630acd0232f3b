package dashboards

import (
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

var (
	weekday = collectors.Traffic.Label("weekday")
	hour    = collectors.Traffic.Label("hour")
	// The metric also has the label "zone", but that can clash with the target label for a cloud
	// availability zone.
	zone = self.TimeZone.Label("time_zone")
)

var weekdays = []labelStyle{{value: "1", name: "Monday"}, {value: "2", name: "Tuesday"}, {value: "3", name: "Wednesday"},
	{value: "4", name: "Thursday"},
	{value: "5", name: "Friday"}, {value: "6", name: "Saturday"}, {value: "7", name: "Sunday"}}

func hours() []labelStyle {
	var list []labelStyle
	for _, h := range hour.Values {
		list = append(list, labelStyle{value: h, name: h + ":00"})
	}
	return list
}

// zoneSuffix ends the titles of panels that use the exporter's time zone instead of the browser's.
const zoneSuffix = " ($zone)"

func trafficModule() module {
	return module{
		uid: "bot-traffic", title: "Traffic", fill: trafficBoard,
		description: "Shows the days of the week and the hours of the day with the most messages. Weekdays and hours use the exporter's " +
			"time zone. The chart of messages over time uses your browser's time zone.",
	}
}

// weeklyTraffic returns the number of messages in each hour of the week. There are 168 series per
// bot and channel, so it reads only the two ends of the time range.
func (b *board) weeklyTraffic() promql.Expr {
	last := func(s promql.Selector) promql.Expr { return s.LastOverTime(recentWindow).Sum(weekday, hour) }
	none := promql.Number(0).Mul(last(b.allBots().Of(collectors.Traffic)))
	return last(b.of(collectors.Traffic)).Sub(last(b.of(collectors.Traffic).Ago(promql.Range)).Or(none))
}

func trafficBoard(b *board) {
	b.Classic.Time.From = "now-7d" // a shorter range leaves days of the week empty
	inTitles := b.labelValuesVariable("zone", zone, self.TimeZone, promql.Job)
	inTitles.Hide = new(dashboard.VariableHideHideVariable)
	inTitles.Current = option("", "")
	b.addVariable(inTitles)
	week := b.heatTable(b.weeklyTraffic()).withWidth(14).noValue(noMessage)

	b.statusLine()
	b.line(7, b.lines("Messages over time", "Number of messages, by channel. Times are in your browser's time zone.").
		partsOver(collectors.AllMessages, metric.Channel).
		series("all channels", b.perStep(collectors.AllMessages), color(plain)).withComparison(collectors.AllMessages).
		watchedBy("BotTrafficStopped").noValue(noMessage))
	b.place(b.barsFromTable("By day of the week"+zoneSuffix,
		"Number of messages on each day of the week, in the exporter's time zone. For a fair comparison, select a whole number of weeks, "+
			"such as 7 or 28 days.",
		week, weekday, weekdays).noValue(noMessage).withWidth(10), 14, b.y, 9)
	b.place(b.barsFromTable("By hour of the day"+zoneSuffix, "Number of messages in each hour of the day, summed over the selected time "+
		"range. Hours are in the exporter's time zone.", week, hour, hours()).
		noValue(noMessage).withWidth(10), 14, b.y+9, 17)
	b.line(26, week)
}

// heatTable shows the week as a colored table with one row per hour and one column per weekday.
// Grafana's heatmap panel is unsuitable because it needs a time axis. Two stable sorts put the rows
// and the columns in order.
func (b *board) heatTable(week promql.Expr) *panel {
	names := object{hour.Name + `\` + weekday.Name: "Hour"}
	for _, day := range weekdays {
		names[day.value] = day.name[:3]
	}
	cell := common.NewTableColoredBackgroundCellOptions()
	cell.Mode = new(common.TableCellBackgroundDisplayModeBasic)
	return b.table("Weekly traffic heatmap"+zoneSuffix, "Number of messages in each hour (rows) of each day of the week (columns), in "+
		"the exporter's time zone. A stronger color means more messages.").
		query("", true, prometheus.PromQueryFormatTable, week).
		transform("sortBy", sortOptions(hour.Name, false)).transform("sortBy", sortOptions(weekday.Name, false)).
		transform("groupingToMatrix", object{"rowField": hour.Name, "columnField": weekday.Name, "valueField": "Value", "emptyValue": "zero"}).
		transform("organize", object{"renameByName": names, "excludeByName": object{}, "indexByName": object{}}).
		set(colorMode(dashboard.FieldColorModeIdContinuousBlues), fromZero()).
		override("byRegexp", "^(Mon|Tue|Wed|Thu|Fri|Sat|Sun)$", custom("cellOptions", cell), custom("align", common.FieldTextAlignmentCenter),
			minWidth(44)).
		override("byName", "Hour", cellWidth(56), color(plain), unit("string"))
}
