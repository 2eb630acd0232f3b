package traces

import (
	"cmp"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// A usage record is a span that only reports the model and the tokens of an LLM call. It has no
// known operation, so it is classified as a call. This file drops the records whose call has
// its own span. A record without such a call is the only source of its tokens, and still counts.

// mayRecord reports whether a span with the time range i can be the usage record of a call. A span
// that follows the call and takes more than a quarter of its time is probably another call.
func mayRecord(i, call interval) bool {
	return call.start <= i.end && (i.length() <= call.length()/4 || i.start+i.length()/2 <= call.end)
}

// pairUsageRecords finds the usage records that repeat the model and tokens of an identified LLM
// call in the same trace. Each call is matched with at most one record.
func (b *batch) pairUsageRecords(steps []*mergedStep) {
	records := filter(steps, func(s *mergedStep) bool { return s.guessed && hasTokens(s) })
	if len(records) == 0 && !b.current.hasUsageRecords && !b.previous.hasUsageRecords {
		return
	}
	calls := filter(steps, func(s *mergedStep) bool { return s.kind == event.LLMCalled && !s.guessed && hasTokens(s) })
	matchUsageRecords(records, calls)
	for _, s := range slices.Concat(records, calls) {
		if s.usageTwin != 0 {
			continue
		}
		if p := b.earlierUsageTwin(s); p != nil {
			p.usageTwin, s.reported = s.idDigest, true
			b.delivery.dependOn(p.delivery)
		}
	}
}

// matchUsageRecords marks each record as a duplicate of the matching call that ends closest to it.
func matchUsageRecords(records, calls []*mergedStep) {
	type usageKey struct {
		trace, bot    string
		input, output float64
	}
	keyOf := func(s *mergedStep) usageKey {
		in, _ := s.amount(input)
		out, _ := s.amount(output)
		return usageKey{s.Trace(), s.bot, in, out}
	}
	slices.SortFunc(records, func(a, b *mergedStep) int { return cmp.Or(cmp.Compare(a.end, b.end), cmp.Compare(a.id, b.id)) })
	slices.SortFunc(calls, func(a, b *mergedStep) int { return cmp.Or(cmp.Compare(a.start, b.start), cmp.Compare(a.id, b.id)) })
	started := map[usageKey][]*mergedStep{}
	for _, record := range records {
		for ; len(calls) > 0 && calls[0].start <= record.end; calls = calls[1:] {
			key := keyOf(calls[0])
			started[key] = append(started[key], calls[0])
		}
		if call := record.recordedCall(started[keyOf(record)]); call != nil {
			call.addTwin(record)
			call.usageTwin, record.usageTwin = record.idDigest, call.idDigest
		}
	}
}

// recordedCall returns the call whose usage s records, or nil. It examines only the last maxPerKey
// calls.
func (s *mergedStep) recordedCall(calls []*mergedStep) (nearest *mergedStep) {
	at, models := s.interval(), s.modelNames()
	for _, call := range calls[max(0, len(calls)-maxPerKey):] {
		if call.usageTwin.isUnsetOr(s.idDigest) && mayRecord(at, call.interval()) &&
			(nearest == nil || at.endGap(call.interval()) < at.endGap(nearest.interval())) &&
			slices.ContainsFunc(call.modelNames(), func(name string) bool { return slices.Contains(models, name) }) {
			nearest = call
		}
	}
	return nearest
}

// earlierUsageTwin returns the call that the record s repeats, or the record that repeats the call
// s, from an earlier request. It returns nil if there is none.
func (b *batch) earlierUsageTwin(s *mergedStep) (nearest *seenStep) {
	key, trace, at := s.contentKey(), digestOf(s.Trace()), s.interval()
	for _, name := range s.modelNames() {
		key.value = name
		for _, m := range []*generation{&b.previous, &b.current} {
			for _, p := range m.byKey[digestOf(key)] {
				if p.trace == trace && p.canPairUsage(s) && (nearest == nil || at.endGap(p.interval) < at.endGap(nearest.interval)) {
					nearest = p
				}
			}
		}
	}
	return nearest
}

// canPairUsage reports whether two spans with the same trace, model and tokens are a call and its
// usage record, in either order.
func (p *seenStep) canPairUsage(s *mergedStep) bool {
	record, call := s.interval(), p.interval
	if p.guessed {
		record, call = call, record
	}
	return p.guessed != s.guessed && p.usageTwin.isUnsetOr(s.idDigest) && !p.delivery.failed() && mayRecord(record, call)
}

// modelNames returns the names of the requested model and the model that responded, in the form
// that a pairKey uses.
func (s *mergedStep) modelNames() (names []string) {
	for _, f := range []field{model, responseModel} {
		if name := modelOnly(s.text(f)); name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}
