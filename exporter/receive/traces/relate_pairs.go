package traces

import (
	"cmp"
	"container/heap"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// pairKey is the same for two reports of one step.
type pairKey struct {
	process, bot, same string
	of                 string  // the model, or the id of its answer
	input, output      float64 // tokens; none where they are not known, or do not matter
}

const none = -1

// version is what providers add to the name of a model that answered, and gateways and clouds put before it.
var version = regexp.MustCompile(`^.*/|[-@:](\d{8}|\d{4}-\d{2}-\d{2}|latest|\d{3})$`)

// pairKeys returns those of a step, the surest first.
func (s *Step) pairKeys() [2]pairKey { return [...]pairKey{s.byAnswer(), s.byContent()} }

// byAnswer returns a key that no two calls share; an empty one where the answer has no id.
func (s *Step) byAnswer() pairKey {
	id := ""
	if s.kind == event.LLMCalled {
		id = s.text(response)
	}
	if id == "" {
		return pairKey{}
	}
	return pairKey{bot: s.bot, same: "id", of: id}
}

// byContent returns a key by which calls are known by model and tokens, tools and agents by their names.
func (s *Step) byContent() pairKey {
	k := pairKey{process: s.from.id, bot: s.bot, same: s.same, input: none, output: none}
	if s.kind != event.LLMCalled {
		return k
	}
	k.of = modelOnly(cmp.Or(s.text(model), s.text(answered)))
	if n, ok := s.tokens(input); ok {
		k.input = n
	}
	if n, ok := s.tokens(output); ok {
		k.output = n
	}
	return k
}

// modelOnly returns the name of a model without provider and date.
func modelOnly(name string) string {
	name = strings.ToLower(name)
	if strings.ContainsAny(name, "/-@:") {
		return version.ReplaceAllString(name, "")
	}
	return name
}

// maxScopes is how many instrumentations of one process may report the same steps.
const maxScopes = 8

// pair finds steps that two instrumentations of a process report side by side, as neither knows of the other: with the same key, one
// within the time of the other. Each report has one twin at most, so that equal calls at once stay apart.
func (b *batch) pair(steps []*Step) {
	if severalScopes(steps) {
		matchBy((*Step).byAnswer, steps)
		matchBy((*Step).byContent, steps)
		pairSilent(steps)
	}
	for _, s := range steps {
		if !s.counts() || !b.severalScopes(s) {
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

// severalScopes reports whether more than one instrumentation reports steps.
func severalScopes(steps []*Step) bool {
	first := slices.IndexFunc(steps, (*Step).counts)
	return first >= 0 && slices.ContainsFunc(steps[first:], func(s *Step) bool { return s.scope != steps[first].scope && s.counts() })
}

// matchBy links the reports of different instrumentations that have the same key.
func matchBy(key func(*Step) pairKey, steps []*Step) {
	equal := map[pairKey][]*Step{}
	for _, s := range steps {
		if k := key(s); s.counts() && k != (pairKey{}) {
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

// pairSilent is for calls of which one instrumentation does not see the tokens, as of a streamed answer.
func pairSilent(steps []*Step) {
	alike := map[pairKey][]*Step{}
	for _, s := range steps {
		if s.kind == event.LLMCalled && s.counts() {
			key := s.byContent()
			key.input, key.output = none, none
			alike[key] = append(alike[key], s)
		}
	}
	for _, same := range alike {
		scopes := byScope(same)
		for i := range scopes {
			silent := filter(scopes[i], func(s *Step) bool { return !s.hasTokens() && s.wrong == "" })
			for j := range scopes {
				if i != j && len(silent) > 0 {
					match(filter(silent, nil), filter(scopes[j], func(s *Step) bool { return s.hasTokens() && !s.reportedBy(silent[0].scope) }))
				}
			}
		}
	}
}

// twin returns the nearest report of an earlier request that another instrumentation made of a step.
func (b *batch) twin(s *Step, key pairKey) (nearest *past) {
	for _, m := range []*memory{&b.before, &b.now} {
		for _, p := range m.alike[key] {
			if p.scope != s.scope && p.start <= s.middle() && s.middle() <= p.end && p.isFree(s) &&
				(nearest == nil || s.distance(p) < s.distance(nearest)) {
				nearest = p
			}
		}
	}
	return nearest
}

// distance is by how much the times of two reports differ.
func (s *Step) distance(p *past) float64 {
	return math.Abs(float64(s.start)-float64(p.start)) + math.Abs(float64(s.end)-float64(p.end))
}

// match links the reports of two instrumentations. The shorter ones lie within the longer ones: each gets the one that ends
// first of those that are open in its middle, which leaves as few as possible alone. Ends are not compared, as clocks are
// rounded to milliseconds, and some instrumentations are told late.
func match(inner, outer []*Step) {
	if length(inner) > length(outer) {
		inner, outer = outer, inner
	}
	slices.SortFunc(inner, func(a, b *Step) int { return cmp.Or(cmp.Compare(a.middle(), b.middle()), cmp.Compare(a.id, b.id)) })
	slices.SortFunc(outer, func(a, b *Step) int { return cmp.Or(cmp.Compare(a.start, b.start), cmp.Compare(a.id, b.id)) })
	var open byEnd
	for _, s := range inner {
		for ; len(outer) > 0 && outer[0].start <= s.middle(); outer = outer[1:] {
			heap.Push(&open, outer[0])
		}
		for len(open) > 0 && open[0].end < s.middle() {
			heap.Pop(&open)
		}
		if len(open) > 0 {
			s.hasTwin(heap.Pop(&open).(*Step)) //nolint:errcheck // it holds nothing else
		}
	}
}

// length is how long steps took on average.
func length(steps []*Step) (mean float64) {
	for _, s := range steps {
		mean += s.duration().Seconds() / float64(len(steps))
	}
	return mean
}

// byEnd is a heap.
type byEnd []*Step

func (h byEnd) Len() int           { return len(h) }
func (h byEnd) Less(i, j int) bool { return h[i].end < h[j].end }
func (h byEnd) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *byEnd) Push(s any)        { *h = append(*h, s.(*Step)) } //nolint:errcheck // see above
func (h *byEnd) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}

// byScope parts steps by their instrumentation.
func byScope(steps []*Step) (parts [][]*Step) {
	of := map[string][]*Step{}
	for _, s := range steps {
		of[s.scope] = append(of[s.scope], s)
	}
	for _, scope := range slices.Sorted(maps.Keys(of)) {
		parts = append(parts, of[scope])
	}
	return parts[:min(len(parts), maxScopes)]
}

// filter returns those that still count, and that keep wants where there is one.
func filter(steps []*Step, keep func(*Step) bool) (kept []*Step) {
	for _, s := range steps {
		if s.counts() && (keep == nil || keep(s)) {
			kept = append(kept, s)
		}
	}
	return kept
}

// hasTwin makes a step count for a duplicate beside it, too.
func (s *Step) hasTwin(twin *Step) {
	twin.duplicate = true
	twin.inner = append(twin.inner, s)
	s.twins = append(s.twins, twin)
}

// reportedBy reports whether an instrumentation has a report of the step already.
func (s *Step) reportedBy(scope string) bool {
	for o := s; o != nil; o = o.outer {
		if o.scope == scope || slices.ContainsFunc(o.twins, func(t *Step) bool { return t.reportedBy(scope) }) {
			return true
		}
	}
	return false
}
