package promsource

import (
	"cmp"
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
		senders[signal] = map[collectors.Sender]bool{}
		for _, period := range periods {
			series, err := p.queryInstant(ctx, func() (string, error) { return p.Writer.BotsWith(signal.Evidence, period.Length()) }, period.To)
			if err != nil {
				return nil, err
			}
			for _, s := range series {
				sender := collectors.Sender{Bot: labelValue(s.Metric, metric.Bot), Channel: labelValue(s.Metric, metric.Channel)}
				senders[signal][sender] = true
			}
		}
	}
	return senders, nil
}

// onlySenders returns a copy of k that counts only the bots and channels that belong in its totals.
func onlySenders(k collectors.KPI, result *report.Result) collectors.KPI {
	pairs := map[collectors.Sender]bool{}
	for _, p := range result.Pairs {
		pairs[collectors.Sender(p)] = true
	}
	for _, senders := range result.Senders { // A channel may have had events only in the previous period.
		maps.Copy(pairs, senders)
	}
	for _, s := range k.RequiredPerBot() {
		if s.OnlyAfter == nil {
			k = k.Where(metric.Bot, botsOf(result.Senders[s])...)
		}
	}
	for p := range pairs {
		if result.Senders.Lacks(p.Bot, p.Channel, k.RequiredPerBot()) != nil {
			k.Excluded = append(k.Excluded, p)
		}
	}
	slices.SortFunc(k.Excluded, func(a, b collectors.Sender) int {
		return cmp.Or(cmp.Compare(a.Bot, b.Bot), cmp.Compare(a.Channel, b.Channel))
	})
	return k
}

// botsOf returns the sorted names of the senders' bots.
func botsOf(senders map[collectors.Sender]bool) (bots []string) {
	for sender := range senders {
		bots = append(bots, sender.Bot)
	}
	slices.Sort(bots)
	return slices.Compact(bots)
}
