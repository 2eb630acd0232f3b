package report

import (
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

// sendersOf returns the senders for which a series of the signal's evidence is positive at the given time.
func sendersOf(s *collectors.Signal, families []metric.Family, at int64) map[collectors.Sender]bool {
	l := newLedger(families, &Query{KPIs: []collectors.KPI{{Numerator: s.Evidence}}, By: []metric.Label{metric.Bot, metric.Channel}})
	senders := map[collectors.Sender]bool{}
	for term, sums := range l.read(at) {
		for i, group := range l.terms[term].groups {
			if sums[i] > 0 {
				labels := splitLabels(group, 2)
				senders[collectors.Sender{Bot: labels[0], Channel: labels[1]}] = true
			}
		}
	}
	return senders
}

// SendersIn returns the senders for which the families have counted each signal.
func SendersIn(families []metric.Family) collectors.Senders {
	senders := collectors.Senders{}
	for _, s := range TrackedSignals() {
		senders[s] = sendersOf(s, families, 0)
	}
	return senders
}

// Counted says which signals an exporter has counted. The zero value stands for counters that are not available.
type Counted struct {
	Senders collectors.Senders
	Since   int64 // the stream time at which the counters began; after a reset, the history is older
}

// CountedIn evaluates the counters of an exporter.
func CountedIn(families []metric.Family) Counted {
	counted := Counted{Senders: SendersIn(families)}
	for _, f := range families {
		if f.Def() == collectors.Events {
			counted.Since = f.Start(0)
		}
	}
	return counted
}

// findSenders sets Result.Senders. A file has only the increases of its day, so if a channel lacks a signal in the files that were
// read, it asks the exporter's counters. It then searches the skipped files that the counters do not cover, newest first.
func (r *historyReader) findSenders(skipped []history.File) {
	const batch = 30    // files between two checks
	const maxFiles = 90 // so that a weekly report does not get slower as the history grows
	r.result.Senders = SendersIn(r.families)
	covered := 0
	if r.Counted != nil && len(skipped) > 0 && r.hidesValues(true) {
		counted := r.Counted()
		if r.Recount.WasConfirmed && hasFurtherSenders(counted.Senders, r.result.Senders) {
			counted = Counted{} // only the files show whether the signal was a mistake of an earlier mapping
		}
		r.result.Senders.Add(counted.Senders)
		for _, f := range skipped {
			if counted.Since != 0 && f.From >= counted.Since {
				covered++
			}
		}
	}
	other := newHistoryReader(r.HistorySource, &Query{Summary: &Query{}})
	for searched := covered; searched < len(skipped) && r.hidesValues(searched < maxFiles); searched += batch {
		end := len(skipped) - searched
		for _, f := range skipped[max(0, end-batch):end] {
			if day, err := other.decoder.Decode(f, false); err == nil { // a damaged file outside the periods needs no warning
				other.findSeries(day.Series)
				other.addChanges(day.Changes, false)
			}
		}
		r.result.Senders.Add(SendersIn(other.families))
	}
}

func hasFurtherSenders(senders, known collectors.Senders) bool {
	for signal := range senders {
		for sender := range senders[signal] {
			if !known[signal][sender] {
				return true
			}
		}
	}
	return false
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
		for p := range sendersOf(&collectors.Signal{Evidence: cases}, r.families, 0) {
			if r.result.Senders.Lacks(p.Bot, p.Channel, k.Requires) != nil {
				return true
			}
		}
	}
	return false
}
