package report

import (
	"context"
	"maps"
	"slices"

	"github.com/prometheus/common/model"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/timetext"
)

// handoverEvidence returns the counters that stay at 0 until a bot reports a handover.
func handoverEvidence() (evidence collectors.Count) {
	for _, m := range sharedCatalog() {
		for i := range m.Signals {
			if m.Signals[i].Reveals == collectors.AspectHandover {
				evidence = evidence.And(m.Signals[i].Evidence)
			}
		}
	}
	return evidence
}

// BotsWithHandovers returns the bots that have ever reported a handover. The containment rate of any other bot may be too high.
func BotsWithHandovers(families []metric.Family) map[string]bool {
	return botsWith(handoverEvidence(), families, 0)
}

// botsWithHandovers is like BotsWithHandovers for the counters that Prometheus has in the period.
func (p *Prometheus) botsWithHandovers(ctx context.Context, period timetext.TimeRange) (map[string]bool, error) {
	series, err := p.queryInstant(ctx, func() (string, error) { return p.Writer.BotsWith(handoverEvidence(), period.Length()) }, period.To)
	bots := map[string]bool{}
	for _, s := range series {
		bots[string(s.Metric[model.LabelName(metric.Bot.Name)])] = true
	}
	return bots, err
}

// findHandovers sets Result.handovers. A file has only the increases of its day, so if a bot has no handover in the files that were
// read, it also searches the newest skipped files.
func (r *historyReader) findHandovers(skipped []history.File) {
	r.result.handovers = BotsWithHandovers(r.families)
	hasChats := botsWith(collectors.Chats.Numerator.And(collectors.Containment.Numerator), r.families, 0)
	isInDoubt := func(p Pair) bool { return r.q.Filter.matches(p) && hasChats[p.Bot] && !r.result.handovers[p.Bot] }
	if !slices.ContainsFunc(pairsOf(r.families), isInDoubt) {
		return
	}
	const maxFiles = 90 // so that a weekly report does not get slower as the history grows
	other := newHistoryReader(r.HistorySource, &Query{Summary: &Query{}})
	for _, f := range skipped[max(0, len(skipped)-maxFiles):] {
		if day, err := other.decoder.Decode(f, false); err == nil { // a damaged file outside the periods needs no warning
			other.findSeries(day.Series)
			other.addChanges(day.Changes, false)
		}
	}
	maps.Copy(r.result.handovers, BotsWithHandovers(other.families))
}
