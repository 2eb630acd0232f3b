package report

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// missedRateName is spelled out, so that the report compiles without the handover module.
const missedRateName = "Missed handover rate"

// SubtractsLateAcceptances reports whether the numerator of k consists of the missed requests minus the late acceptances. A source must
// move those acceptances to the time of the miss. The denominator is right as it is, because it counts a request only at the miss.
func SubtractsLateAcceptances(k *collectors.KPI) bool {
	return k.Name == missedRateName && hasSampleSize(k)
}

// backdate moves a number of late acceptances to the time of the miss, by adding them to the snapshots in between.
func (e *evaluator) backdate(p Pair, missedAt, acceptedAt, requests int64) {
	labels := []string{p.Bot, p.Channel, ""}
	for _, l := range e.ledgers {
		kpi := slices.IndexFunc(l.q.KPIs, func(k collectors.KPI) bool { return SubtractsLateAcceptances(&k) })
		if kpi < 0 {
			continue
		}
		late := l.parts[kpi][0][1]
		t := &l.terms[late]
		group, matches := t.group(labels)
		if !matches {
			continue
		}
		slot := t.indexOf(group, labels)
		passed := l.boundaries[:len(l.snapshots)]
		from, _ := slices.BinarySearch(passed, missedAt)
		to, _ := slices.BinarySearch(passed, max(missedAt, acceptedAt))
		for _, s := range l.snapshots[from:to] {
			s[late] = padded(s[late], t.size)
			s[late][slot] += float64(requests)
		}
	}
}
