package dashboards

import (
	"slices"
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

const recent promql.Window = "1h" // how far back what is about now reaches

// opening is the first line of a module's dashboard: which alerts fire, what else is about now, and whether its numbers are those
// of now.
func (b *board) opening(now ...*panel) {
	b.row("Now")
	b.line(4, slices.Concat([]*panel{b.alertList("Alerts firing here").wide(uint32(18 - 6*len(now)))}, now,
		[]*panel{b.dataAge().link("Exporter health", healthUID)})...)
	b.row("In the selected time range")
}

// dataAge is how long ago an exporter that was ready was scraped, and on the first boards that people open, in the first day when one was
// scraped first.
func (b *board) dataAge() *panel {
	ready := b.of(self.Ready).Each()
	newest := ready.Func("timestamp").Mul(ready).Over("max_over_time", promql.For(day), promql.For(time.Minute)).Max()
	p := b.number("Age of the data", "How long ago the exporter last gave complete numbers. Red: it is gone, or still reads the stream, and "+
		"this dashboard does not show what happens now.").
		now("newest", promql.Time().Sub(newest).Or(b.countedLater()))
	if b.UID == overviewUID || b.UID == healthUID {
		oldest := ready.Func("timestamp").Over("min_over_time", promql.For(day), promql.For(time.Minute)).Min()
		p.now("recorded for", promql.Time().Sub(oldest).Where("<", 23*60*60), color(plain))
		*p.Description += " In the first day after the installation, also how far back the numbers go."
	}
	return p.set(append(thresholds(positive, step{150, warning}, step{300, negative}), unit(unitSeconds), decimals(0))...).
		set(mapped(later)).none("No exporter ready for a day").noneIsBad()
}

// countedLater is -1 where there are numbers; without an exporter, backfill wrote them.
func (b *board) countedLater() promql.Expr {
	s := b.scope
	s.Pair, s.Replicas = nil, nil
	return promql.Number(0).Mul(s.Of(collectors.ChatsStarted).Now().Aggregate("count")).Sub(promql.Number(1))
}

var later = dashboard.ValueMapping{ValueMap: &dashboard.ValueMap{Type: dashboard.MappingTypeValueToText,
	Options: map[string]dashboard.ValueMappingResult{
		"-1": {Text: new("counted later"), Color: new(neutral)},
	}}}

func (b *board) lagLimit() limit {
	return rising(rules.Settings[rules.Lag](b.cfg.Rules.Alerts, "BotExporterLagging").Above, "BotExporterLagging")
}
