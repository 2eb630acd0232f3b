package report

import (
	"slices"
	"sync"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/history"
)

// handoverSignal stands for all signals that reveal a handover.
var handoverSignal = sync.OnceValue(func() *collectors.Signal {
	s := &collectors.Signal{}
	for _, m := range sharedCatalog() {
		for i := range m.Signals {
			if m.Signals[i].Reveals == collectors.AspectHandover {
				s.Evidence = s.Evidence.And(m.Signals[i].Evidence)
			}
		}
	}
	return s
})

// TrackedSignals returns the signals whose senders every source finds.
func TrackedSignals() []*collectors.Signal {
	return append(collectors.RequiredSignals(sharedCatalog()), handoverSignal())
}

// BotsWithHandovers returns the bots that have ever reported a handover. The containment rate of any other bot may be too high.
func BotsWithHandovers(families []metric.Family) map[string]bool {
	return botsWith(handoverSignal().Evidence, families, 0)
}

// SendersIn returns the bots for which the families have counted each signal.
func SendersIn(families []metric.Family) collectors.Senders {
	senders := collectors.Senders{}
	for _, s := range TrackedSignals() {
		senders[s] = botsWith(s.Evidence, families, 0)
	}
	return senders
}

// findSenders sets Result.senders. A file has only the increases of its day, so if a bot lacks a signal in the files that were
// read, it also searches the skipped files, newest first.
func (r *historyReader) findSenders(skipped []history.File) {
	const batch = 30    // files between two checks
	const maxFiles = 90 // so that a weekly report does not get slower as the history grows
	r.result.Senders = SendersIn(r.families)
	other := newHistoryReader(r.HistorySource, &Query{Summary: &Query{}})
	for searched := 0; searched < len(skipped) && r.hidesValues(searched < maxFiles); searched += batch {
		end := len(skipped) - searched
		for _, f := range skipped[max(0, end-batch):end] {
			if day, err := other.decoder.Decode(f, false); err == nil { // a damaged file outside the periods needs no warning
				other.findSeries(day.Series)
				other.addChanges(day.Changes, false)
			}
		}
		r.result.Senders = SendersIn(slices.Concat(r.families, other.families))
	}
}

// hidesValues reports whether a missing signal hides a failure rate above 0, such as the rate of a help desk that stopped long ago.
// If anyRate is set, all other rates count too.
func (r *historyReader) hidesValues(anyRate bool) bool {
	for i := range r.q.KPIs {
		k := &r.q.KPIs[i]
		if k.Requires == nil || !hasSampleSize(k) {
			continue
		}
		cases := k.Numerator
		if anyRate || k.LowIsBad {
			cases = k.Denominator
		}
		for bot := range botsWith(cases, r.families, 0) {
			if r.result.Senders.Lacks(bot, k.Requires) != nil {
				return true
			}
		}
	}
	return false
}
