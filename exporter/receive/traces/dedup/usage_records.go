package dedup

import (
	"cmp"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// A usage record is a span that only reports the model and the tokens of an LLM call. It has no
// known operation, so it is classified as a call. This file drops the records whose call has
// its own span. A record without such a call is the only source of its tokens, and still counts.

// mayRecord reports whether a span with the time range i can be the usage record of a call. A span
// that follows the call and takes more than a quarter of its time is probably another call.
func mayRecord(i, call span.Interval) bool {
	if i.End < call.Start {
		return false
	}
	isBrief := i.Length() <= call.Length()/4
	midpoint := i.Start + i.Length()/2
	return isBrief || midpoint <= call.End
}

// pairUsageRecords finds the usage records that repeat the model and tokens of an identified LLM
// call in the same trace. Each call is matched with at most one record.
func (b *batch) pairUsageRecords(steps []*Step) {
	records := filter(steps, func(s *Step) bool { return s.IsGuessed() && span.HasTokens(s) })
	if len(records) == 0 && !b.current.hasUsageRecords && !b.previous.hasUsageRecords {
		return
	}
	calls := filter(steps, func(s *Step) bool { return s.Kind() == event.LLMCalled && !s.IsGuessed() && span.HasTokens(s) })
	matchUsageRecords(records, calls)
	for _, s := range slices.Concat(records, calls) {
		if s.usageTwin != 0 {
			continue
		}
		if seen := b.earlierUsageTwin(s); seen != nil {
			seen.usageTwin = s.idDigest
			s.reported = true
			b.delivery.dependOn(seen.delivery)
		}
	}
}

// matchUsageRecords marks each record as a duplicate of the matching call that ends closest to it.
func matchUsageRecords(records, calls []*Step) {
	type usageKey struct {
		trace, bot    string
		input, output float64
	}
	keyOf := func(s *Step) usageKey {
		in, _ := s.Amount(span.InputTokens)
		out, _ := s.Amount(span.OutputTokens)
		return usageKey{s.Trace(), s.Bot(), in, out}
	}
	slices.SortFunc(records, func(a, b *Step) int { return cmp.Or(cmp.Compare(a.End(), b.End()), cmp.Compare(a.ID(), b.ID())) })
	slices.SortFunc(calls, func(a, b *Step) int { return cmp.Or(cmp.Compare(a.Start(), b.Start()), cmp.Compare(a.ID(), b.ID())) })
	started := map[usageKey][]*Step{}
	for _, record := range records {
		for ; len(calls) > 0 && calls[0].Start() <= record.End(); calls = calls[1:] {
			key := keyOf(calls[0])
			started[key] = append(started[key], calls[0])
		}
		if call := record.recordedCall(started[keyOf(record)]); call != nil {
			call.addTwin(record)
			call.usageTwin = record.idDigest
			record.usageTwin = call.idDigest
		}
	}
}

// recordedCall returns the call whose usage s records, or nil. It examines only the last maxPerKey
// calls.
func (s *Step) recordedCall(calls []*Step) (nearest *Step) {
	at := s.Interval()
	models := s.modelNames()
	for _, call := range calls[max(0, len(calls)-maxPerKey):] {
		if !call.usageTwin.isUnsetOr(s.idDigest) || !mayRecord(at, call.Interval()) {
			continue
		}
		isNearer := nearest == nil || at.EndGap(call.Interval()) < at.EndGap(nearest.Interval())
		if isNearer && slices.ContainsFunc(call.modelNames(), func(name string) bool { return slices.Contains(models, name) }) {
			nearest = call
		}
	}
	return nearest
}

// earlierUsageTwin returns the call that the record s repeats, or the record that repeats the call
// s, from an earlier request. It returns nil if there is none.
func (b *batch) earlierUsageTwin(s *Step) (nearest *seenStep) {
	key := s.contentKey()
	trace := digestOf(s.Trace())
	at := s.Interval()
	for _, name := range s.modelNames() {
		key.value = name
		for _, g := range []*generation{&b.previous, &b.current} {
			for _, seen := range g.byKey[digestOf(key)] {
				if seen.trace != trace || !seen.canPairUsage(s) {
					continue
				}
				if nearest == nil || at.EndGap(seen.Interval) < at.EndGap(nearest.Interval) {
					nearest = seen
				}
			}
		}
	}
	return nearest
}

// canPairUsage reports whether two spans with the same trace, model and tokens are a call and its
// usage record, in either order.
func (seen *seenStep) canPairUsage(s *Step) bool {
	record := s.Interval()
	call := seen.Interval
	if seen.guessed {
		record, call = call, record
	}
	return seen.guessed != s.IsGuessed() && seen.usageTwin.isUnsetOr(s.idDigest) && !seen.delivery.failed() && mayRecord(record, call)
}

// modelNames returns the names of the requested model and the model that responded, in the form
// that a pairKey uses.
func (s *Step) modelNames() (names []string) {
	for _, f := range []span.Field{span.Model, span.ResponseModel} {
		if name := span.ModelOnly(s.Text(f)); name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}
