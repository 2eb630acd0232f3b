package traces

import (
	"cmp"
	"container/heap"
	"maps"
	"math"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// pairKey is used to find duplicate spans that are not nested. Two spans may report the same call
// or agent run if their keys are equal.
type pairKey struct {
	process, bot, dedupKey string
	value                  string  // the model name or the response ID
	input, output          float64 // token counts, or unknownTokens
}

const unknownTokens = -1

// pairKeys returns the digests of the keys by which a span is matched with its duplicates: first the
// response ID, which is more reliable, and then the content.
func (s *mergedStep) pairKeys() [2]digest {
	return [...]digest{digestOf(s.responseKey()), digestOf(s.contentKey())}
}

// responseKey identifies an LLM call by its response ID. It returns the zero key if the span has no
// response ID.
func (s *mergedStep) responseKey() pairKey {
	id := ""
	if s.kind == event.LLMCalled {
		id = s.text(responseID)
	}
	if id == "" {
		return pairKey{}
	}
	return pairKey{bot: s.bot, dedupKey: "id", value: id}
}

// contentKey identifies an LLM call by its model and token counts, and a tool call or agent run by
// its name.
func (s *mergedStep) contentKey() pairKey {
	k := pairKey{process: s.process(), bot: s.bot, dedupKey: s.dedupKey, input: unknownTokens, output: unknownTokens}
	if s.kind != event.LLMCalled {
		return k
	}
	k.value = modelOnly(cmp.Or(s.text(model), s.text(responseModel)))
	if n, ok := s.amount(input); ok {
		k.input = n
	}
	if n, ok := s.amount(output); ok {
		k.output = n
	}
	return k
}

// maxScopes limits how many instrumentation scopes are compared with each other when looking for
// duplicate spans in one request.
const maxScopes = 8

// pair finds duplicate spans that are not nested, because their instrumentations are unaware of
// each other. Two spans are duplicates ("twins") if they have the same pairKey and overlap in time.
// Each span is matched at most once, so identical concurrent calls are still counted separately.
func (b *batch) pair(steps []*mergedStep) {
	if severalScopes(steps) {
		matchBy((*mergedStep).responseKey, steps)
		matchBy((*mergedStep).contentKey, steps)
		pairWithoutTokens(steps)
	}
	for _, s := range steps {
		if !s.hasOwnEvent() || !b.severalScopes(s) {
			continue
		}
		for _, key := range s.pairKeys() {
			if twin := b.twin(s, key); twin != nil {
				b.reportedBefore(twin, s)
				break
			}
		}
	}
}

// severalScopes reports whether the spans that produce events come from more than one
// instrumentation.
func severalScopes(steps []*mergedStep) bool {
	first := slices.IndexFunc(steps, (*mergedStep).hasOwnEvent)
	return first >= 0 && slices.ContainsFunc(steps[first:], func(s *mergedStep) bool { return s.scope != steps[first].scope && s.hasOwnEvent() })
}

// matchBy marks spans as duplicates if they come from different instrumentations, have the same key
// and overlap in time.
func matchBy(key func(*mergedStep) pairKey, steps []*mergedStep) {
	equal := map[pairKey][]*mergedStep{}
	for _, s := range steps {
		if k := key(s); s.hasOwnEvent() && k != (pairKey{}) {
			equal[k] = append(equal[k], s)
		}
	}
	for _, same := range equal {
		scopes := byScope(same)
		for i := range scopes {
			for j := range i {
				match(filter(scopes[i], nil), filter(scopes[j], nil))
			}
		}
	}
}

// pairWithoutTokens finds duplicate LLM calls if one of the two instrumentations reports no token
// counts, as is common for streamed responses.
func pairWithoutTokens(steps []*mergedStep) {
	alike := map[pairKey][]*mergedStep{}
	for _, s := range steps {
		if s.kind == event.LLMCalled && s.hasOwnEvent() {
			key := s.contentKey()
			key.input, key.output = unknownTokens, unknownTokens
			alike[key] = append(alike[key], s)
		}
	}
	for _, same := range alike {
		scopes := byScope(same)
		for i := range scopes {
			silent := filter(scopes[i], func(s *mergedStep) bool { return !hasTokens(s) && s.errorName == "" })
			for j := range scopes {
				if i != j && len(silent) > 0 {
					match(filter(silent, nil), filter(scopes[j], func(s *mergedStep) bool { return hasTokens(s) && !s.reportedBy(silent[0].scope) }))
				}
			}
		}
	}
}

// twin returns the span of an earlier request that s duplicates, or nil. A candidate must have the
// given key, come from another instrumentation and be running at the midpoint of s. The candidate
// that is closest in time is chosen.
func (b *batch) twin(s *mergedStep, key digest) (nearest *seenStep) {
	scope := digestOf(s.scope)
	for _, m := range []*generation{&b.previous, &b.current} {
		for _, p := range m.byKey[key] {
			if p.scope != scope && p.start <= s.midpoint() && s.midpoint() <= p.end && p.canReplace(s) &&
				(nearest == nil || s.distance(p) < s.distance(nearest)) {
				nearest = p
			}
		}
	}
	return nearest
}

// distance returns the difference between the start times of two steps plus the difference between
// their end times.
func (s *mergedStep) distance(p *seenStep) float64 {
	return math.Abs(float64(s.start)-float64(p.start)) + math.Abs(float64(s.end)-float64(p.end))
}

// match takes the steps of two instrumentations and marks those that report the same call as
// duplicates. The list with the shorter spans is treated as the inner list. Each inner step is
// paired with an outer step that is running at its midpoint. Choosing the outer step that ends
// first leaves the fewest steps unpaired. Midpoints are compared instead of boundaries because
// clocks are rounded to milliseconds and some instrumentations end their spans late.
func match(inner, outer []*mergedStep) {
	if meanDuration(inner) > meanDuration(outer) {
		inner, outer = outer, inner
	}
	slices.SortFunc(inner, func(a, b *mergedStep) int {
		return cmp.Or(cmp.Compare(a.midpoint(), b.midpoint()), cmp.Compare(a.id, b.id))
	})
	slices.SortFunc(outer, func(a, b *mergedStep) int { return cmp.Or(cmp.Compare(a.start, b.start), cmp.Compare(a.id, b.id)) })
	var open byEnd
	for _, s := range inner {
		for ; len(outer) > 0 && outer[0].start <= s.midpoint(); outer = outer[1:] {
			heap.Push(&open, outer[0])
		}
		for len(open) > 0 && open[0].end < s.midpoint() {
			heap.Pop(&open)
		}
		if len(open) > 0 {
			s.addTwin(heap.Pop(&open).(*mergedStep)) //nolint:errcheck // the heap holds no other type
		}
	}
}

// meanDuration returns the mean duration of steps in seconds.
func meanDuration(steps []*mergedStep) (mean float64) {
	for _, s := range steps {
		mean += s.duration().Seconds() / float64(len(steps))
	}
	return mean
}

// byEnd implements heap.Interface, with the step that ends earliest first.
type byEnd []*mergedStep

func (h byEnd) Len() int           { return len(h) }
func (h byEnd) Less(i, j int) bool { return h[i].end < h[j].end }
func (h byEnd) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *byEnd) Push(s any)        { *h = append(*h, s.(*mergedStep)) } //nolint:errcheck // the heap holds no other type
func (h *byEnd) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}

// byScope groups steps by instrumentation scope. It returns at most maxScopes groups.
func byScope(steps []*mergedStep) (parts [][]*mergedStep) {
	of := map[string][]*mergedStep{}
	for _, s := range steps {
		of[s.scope] = append(of[s.scope], s)
	}
	for _, scope := range slices.Sorted(maps.Keys(of)) {
		parts = append(parts, of[scope])
	}
	return parts[:min(len(parts), maxScopes)]
}

// filter returns the steps that produce their own event and for which the keep function returns
// true. The keep function may be nil.
func filter(steps []*mergedStep, keep func(*mergedStep) bool) (kept []*mergedStep) {
	for _, s := range steps {
		if s.hasOwnEvent() && (keep == nil || keep(s)) {
			kept = append(kept, s)
		}
	}
	return kept
}

// addTwin marks the given span as a duplicate of s, so that only s is counted.
func (s *mergedStep) addTwin(twin *mergedStep) {
	twin.duplicate = true
	twin.inner = append(twin.inner, s)
	s.twins = append(s.twins, twin)
}

// reportedBy reports whether the step or one of its duplicates comes from the given instrumentation
// scope.
func (s *mergedStep) reportedBy(scope string) bool {
	for o := s; o != nil; o = o.outer {
		if o.scope == scope || slices.ContainsFunc(o.twins, func(t *mergedStep) bool { return t.reportedBy(scope) }) {
			return true
		}
	}
	return false
}
