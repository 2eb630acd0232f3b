package dashboards

import (
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

const recentWindow promql.Window = "1h" // lookback of the panels that show the current state

// rangeRow is the heading of the panels that cover the selected time range. Dashboards with a status line
// omit it, so that their charts fit on the first screen.
const rangeRow = "In the selected time range"

// statusLine adds a line with the firing alerts and the age of the data. Only the
// dashboards that alerts link to have this line.
func (b *board) statusLine() {
	age := b.dataAge().withWidth(4)
	const threeAlerts, twoAlerts = 5, 4 // heights
	switch b.UID {
	case healthUID:
		b.line(threeAlerts, b.alertList(), age)
	case overviewUID:
		const countHeight = 2 // the two tiles share a column, which leaves room for the likely cause
		list := b.alertList().withWidth(gridWidth - age.width)
		b.place(list, 0, b.y, threeAlerts)
		b.place(b.alertCount().withWidth(age.width), list.width, b.y, countHeight)
		b.place(age.link("Exporter health", healthUID), list.width, b.y+countHeight, threeAlerts-countHeight)
		b.y += threeAlerts
	default:
		b.line(twoAlerts, b.alertList(), age.link("Exporter health", healthUID))
	}
}

// dataAge shows how long ago a ready exporter was last scraped. During the first day after
// installation, the overview and the health dashboard also show how far back the data goes.
func (b *board) dataAge() *panel {
	ready := b.of(self.Ready).Each()
	newest := ready.Func("timestamp").Mul(ready).Over("max_over_time", promql.For(day), promql.For(time.Minute)).Max()
	p := b.stat("Data freshness", "Time since Prometheus last scraped an exporter that was ready. Up to 2.5 minutes is normal. Above 5 "+
		"minutes, this dashboard is out of date, probably because the exporter is down or still catching up on events.\n\n"+
		"\"Backfilled\" means that Prometheus has only imported historical data.").
		instant("data age", promql.Time().Sub(newest).Or(b.backfilled()))
	if b.UID == overviewUID || b.UID == healthUID {
		oldest := ready.Func("timestamp").Over("min_over_time", promql.For(day), promql.For(time.Minute)).Min()
		p.instant("history", promql.Time().Sub(oldest).Where("<", 23*60*60), color(plain))
		*p.Description += " During the first day after installation, \"history\" shows how far back the data goes."
	}
	return p.set(append(thresholds(positive, thresholdStep{150, warning}, thresholdStep{300, negative}), unit(unitSeconds), decimals(0))...).
		set(mapped(backfilledMapping)).noValue("No exporter ready in the last 24 h").noValueIsBad().atPresent()
}

// backfilled returns a query whose value is -1 if any KPI series exist. Panels fall back to it when
// no exporter was scraped, and display the -1 as a note that the data was backfilled.
func (b *board) backfilled() promql.Expr {
	return promql.Number(0).Mul(b.allBots().Of(collectors.ChatsStarted).Each().Aggregate("count")).Sub(promql.Number(1))
}

var backfilledMapping = dashboard.ValueMapping{ValueMap: &dashboard.ValueMap{Type: dashboard.MappingTypeValueToText,
	Options: map[string]dashboard.ValueMappingResult{
		"-1": {Text: new("backfilled"), Color: new(neutral)},
	}}}

func (b *board) lagLimit() limit {
	return upperLimit(rules.Settings[rules.Lag](b.cfg.Rules.Alerts, "BotExporterLagging").Above, "BotExporterLagging")
}
