package promsource

import (
	"context"
	"maps"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// senders is like [report.SendersIn] for the counters that Prometheus has in the periods, which include all earlier events. Each period has
// its own query, because servers limit the time range of a query.
func (p *Source) senders(ctx context.Context, periods ...timetext.TimeRange) (collectors.Senders, error) {
	periods = slices.DeleteFunc(periods, func(period timetext.TimeRange) bool { return period.Length() <= 0 })
	senders := collectors.Senders{}
	for _, signal := range report.TrackedSignals() {
		senders[signal] = map[string]bool{}
		for _, period := range periods {
			series, err := p.queryInstant(ctx, func() (string, error) { return p.Writer.BotsWith(signal.Evidence, period.Length()) }, period.To)
			if err != nil {
				return nil, err
			}
			for _, s := range series {
				senders[signal][labelValue(s.Metric, metric.Bot)] = true
			}
		}
	}
	return senders, nil
}

// onlySenders returns a copy of k that counts only the bots that belong in its totals.
func onlySenders(k collectors.KPI, senders collectors.Senders) collectors.KPI {
	for _, s := range k.RequiredPerBot() {
		k = k.Where(metric.Bot, slices.Sorted(maps.Keys(senders[s]))...)
	}
	return k
}
