package dedup

import (
	"cmp"
	"container/heap"
	"maps"
	"math"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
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
func (s *Step) pairKeys() [2]digest {
	return [...]digest{digestOf(s.responseKey()), digestOf(s.contentKey())}
}

// responseKey identifies an LLM call by its response ID. It returns the zero key if the span has no
// response ID.
func (s *Step) responseKey() pairKey {
	id := ""
	if s.Kind() == event.LLMCalled {
		id = s.Text(span.ResponseID)
	}
	if id == "" {
		return pairKey{}
	}
	return pairKey{bot: s.Bot(), dedupKey: "id", value: id}
}

// contentKey identifies an LLM call by its model and token counts, and a tool call or agent run by
// its name.
func (s *Step) contentKey() pairKey {
	k := pairKey{process: s.Process(), bot: s.Bot(), dedupKey: s.DedupKey(), input: unknownTokens, output: unknownTokens}
	if s.Kind() != event.LLMCalled {
		return k
	}
	k.value = span.ModelOnly(cmp.Or(s.Text(span.Model), s.Text(span.ResponseModel)))
	if n, ok := s.Amount(span.InputTokens); ok {
		k.input = n
	}
	if n, ok := s.Amount(span.OutputTokens); ok {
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
func (b *batch) pair(steps []*Step) {
	if severalScopes(steps) {
		matchBy((*Step).responseKey, steps)
		matchBy((*Step).contentKey, steps)
		pairWithoutTokens(steps)
	}
	pairEmptyCalls(steps)
	for _, s := range steps {
		if !s.HasOwnEvent() || !b.severalScopes(s) {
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
func severalScopes(steps []*Step) bool {
	first := slices.IndexFunc(steps, (*Step).HasOwnEvent)
	return first >= 0 && slices.ContainsFunc(steps[first:], func(s *Step) bool { return s.Scope() != steps[first].Scope() && s.HasOwnEvent() })
}

// matchBy marks spans as duplicates if they come from different instrumentations, have the same key
// and overlap in time.
func matchBy(key func(*Step) pairKey, steps []*Step) {
	equal := map[pairKey][]*Step{}
	for _, s := range steps {
		if k := key(s); s.HasOwnEvent() && k != (pairKey{}) {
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
func pairWithoutTokens(steps []*Step) {
	alike := map[pairKey][]*Step{}
	for _, s := range steps {
		if s.Kind() == event.LLMCalled && s.HasOwnEvent() {
			key := s.contentKey()
			key.input = unknownTokens
			key.output = unknownTokens
			alike[key] = append(alike[key], s)
		}
	}
	for _, same := range alike {
		scopes := byScope(same)
		for i := range scopes {
			silent := filter(scopes[i], func(s *Step) bool { return !span.HasTokens(s) && s.ErrorName() == "" })
			for j := range scopes {
				if i != j && len(silent) > 0 {
					match(filter(silent, nil), filter(scopes[j], func(s *Step) bool { return span.HasTokens(s) && !s.reportedBy(silent[0].Scope()) }))
				}
			}
		}
	}
}

// pairEmptyCalls finds the spans that are labeled as LLM calls, but say nothing about a call and only accompany one, for example
// to read its stream. The two spans can be in different traces. An empty span without such a call is counted, and so is its error
// if the call has none.
func pairEmptyCalls(steps []*Step) {
	type origin struct {
		process, scope, bot, chat string
		failed                    bool
	}
	originOf := func(s *Step) origin {
		return origin{s.Process(), s.Scope(), s.Bot(), s.Text(span.Chat), s.ReportedError() != ""}
	}
	empty := map[origin][]*Step{}
	for _, s := range filter(steps, (*Step).isEmptyCall) {
		empty[originOf(s)] = append(empty[originOf(s)], s)
	}
	if len(empty) == 0 {
		return
	}
	calls := map[origin][]*Step{}
	for _, s := range steps {
		if s.IsChatCall() && !s.isEmptyCall() {
			calls[originOf(s)] = append(calls[originOf(s)], s)
		}
	}
	for of, outer := range empty {
		matchWithin(calls[of], outer, (*Step).RunningAt)
	}
}

// isEmptyCall reports whether the span of a chat call has no model, provider, tokens or messages.
func (s *Step) isEmptyCall() bool {
	if !s.IsChatCall() || span.ModelOf(s) != "" || s.Text(span.Provider) != "" {
		return false
	}
	return !span.HasTokens(s) && !span.HasOutput(s) && s.LastRole() == ""
}

// twin returns the span of an earlier request that s duplicates, or nil. A candidate must have the
// given key, come from another instrumentation and be running at the midpoint of s. The candidate
// that is closest in time is chosen.
func (b *batch) twin(s *Step, key digest) (nearest *seenStep) {
	scope := digestOf(s.Scope())
	for _, g := range []*generation{&b.previous, &b.current} {
		for _, seen := range g.byKey[key] {
			isCandidate := seen.scope != scope && seen.Start <= s.Midpoint() && s.Midpoint() <= seen.End && seen.canReplace(s)
			if !isCandidate {
				continue
			}
			if nearest == nil || s.distance(seen) < s.distance(nearest) {
				nearest = seen
			}
		}
	}
	return nearest
}

// distance returns the difference between the start times of two steps plus the difference between
// their end times.
func (s *Step) distance(seen *seenStep) float64 {
	return math.Abs(float64(s.Start())-float64(seen.Start)) + math.Abs(float64(s.End())-float64(seen.End))
}

// match takes the steps of two instrumentations and marks those that report the same call as
// duplicates. The list with the shorter spans is treated as the inner list. Midpoints are compared
// instead of boundaries because clocks are rounded to milliseconds and some instrumentations end
// their spans late.
func match(inner, outer []*Step) {
	if meanDuration(inner) > meanDuration(outer) {
		inner, outer = outer, inner
	}
	matchWithin(inner, outer, (*Step).Midpoint)
}

// matchWithin pairs each inner step with an outer step that is running at the inner step's time, and marks the outer step as a
// duplicate. Choosing the outer step that ends first leaves the fewest steps unpaired.
func matchWithin(inner, outer []*Step, at func(*Step) uint64) {
	slices.SortFunc(inner, func(a, b *Step) int {
		return cmp.Or(cmp.Compare(at(a), at(b)), cmp.Compare(a.ID(), b.ID()))
	})
	slices.SortFunc(outer, func(a, b *Step) int { return cmp.Or(cmp.Compare(a.Start(), b.Start()), cmp.Compare(a.ID(), b.ID())) })
	var open byEnd
	for _, s := range inner {
		for ; len(outer) > 0 && outer[0].Start() <= at(s); outer = outer[1:] {
			heap.Push(&open, outer[0])
		}
		for len(open) > 0 && open[0].End() < at(s) {
			heap.Pop(&open)
		}
		if len(open) > 0 {
			s.addTwin(heap.Pop(&open).(*Step)) //nolint:errcheck // the heap holds no other type
		}
	}
}

// meanDuration returns the mean duration of steps in seconds.
func meanDuration(steps []*Step) (mean float64) {
	for _, s := range steps {
		mean += s.Duration().Seconds() / float64(len(steps))
	}
	return mean
}

// byEnd implements heap.Interface, with the step that ends earliest first.
type byEnd []*Step

func (h byEnd) Len() int           { return len(h) }
func (h byEnd) Less(i, j int) bool { return h[i].End() < h[j].End() }
func (h byEnd) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *byEnd) Push(s any)        { *h = append(*h, s.(*Step)) } //nolint:errcheck // the heap holds no other type
func (h *byEnd) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}

// byScope groups steps by instrumentation scope. It returns at most maxScopes groups.
func byScope(steps []*Step) (parts [][]*Step) {
	of := map[string][]*Step{}
	for _, s := range steps {
		of[s.Scope()] = append(of[s.Scope()], s)
	}
	for _, scope := range slices.Sorted(maps.Keys(of)) {
		parts = append(parts, of[scope])
	}
	return parts[:min(len(parts), maxScopes)]
}

// filter returns the steps that produce their own event and for which the keep function returns
// true. The keep function may be nil.
func filter(steps []*Step, keep func(*Step) bool) (kept []*Step) {
	for _, s := range steps {
		if s.HasOwnEvent() && (keep == nil || keep(s)) {
			kept = append(kept, s)
		}
	}
	return kept
}

// addTwin marks the given span as a duplicate of s, so that only s is counted.
func (s *Step) addTwin(twin *Step) {
	twin.duplicate = true
	twin.inner = append(twin.inner, s)
	s.twins = append(s.twins, twin)
}

// reportedBy reports whether the step or one of its duplicates comes from the given instrumentation
// scope.
func (s *Step) reportedBy(scope string) bool {
	for o := s; o != nil; o = o.outer {
		if o.Scope() == scope || slices.ContainsFunc(o.twins, func(t *Step) bool { return t.reportedBy(scope) }) {
			return true
		}
	}
	return false
}
