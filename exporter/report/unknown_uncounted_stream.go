package report

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// kpiInSpan identifies the values of a KPI for one time span.
type kpiInSpan struct {
	kpi  *collectors.KPI
	span timetext.TimeRange
}

// uncountedSignal returns a signal that the KPI lacks because a stream of a list was not counted during the span, or nil.
func (b *builder) uncountedSignal(k *collectors.KPI, span timetext.TimeRange) *collectors.Signal {
	if b.result.list == nil || len(b.result.list.Gaps) == 0 {
		return nil
	}
	if b.uncounted == nil {
		b.uncounted = map[kpiInSpan]*collectors.Signal{}
	}
	key := kpiInSpan{k, span}
	missing, isKnown := b.uncounted[key]
	if !isKnown {
		missing = b.result.findUncounted(k, span)
		b.uncounted[key] = missing
	}
	return missing
}

func (result *Result) findUncounted(k *collectors.KPI, span timetext.TimeRange) *collectors.Signal {
	tolerance := gapTolerance(span)
	if len(result.Coverage) > 0 && span.From.Before(result.Coverage[0].From) {
		span.From = result.Coverage[0].From
	}
	for _, m := range sharedCatalog() {
		for i := range m.Signals {
			s := &m.Signals[i]
			gap := result.list.GapFor(stream.KindsOf(s.Kinds...), span, tolerance)
			if gap != nil && k.Needs(s) && !k.HoldsForSample(s) {
				return &collectors.Signal{Name: s.Name, Reason: "stream " + gap.Describe(span.To.Location())}
			}
		}
	}
	return nil
}
