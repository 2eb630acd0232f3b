package dedup

import (
	"hash/maphash"
	"slices"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// digest is a 64-bit hash that the Deduplicator remembers in place of a span ID, a name or a
// pairKey, because it needs far less memory. The digest of an empty value is 0. With both
// generations full, fewer than one in 10^14 lookups finds an entry by accident.
type digest uint64

var hashSeed = maphash.MakeSeed()

func digestOf[T comparable](v T) digest {
	var empty T
	if v == empty {
		return 0
	}
	return digest(maphash.Comparable(hashSeed, v))
}

func (d digest) isUnsetOr(o digest) bool { return d == 0 || d == o }

// generation remembers the spans of earlier requests. To bound its memory, the Deduplicator keeps
// only the current and the previous generation.
type generation struct {
	descendants map[digest][]descendant // indexed by the ID of an ancestor that has not arrived yet
	spans       map[digest]*seenStep
	byKey       map[digest][]*seenStep // indexed by the digest of a pairKey
	scopes      map[string]string      // maps each process to its only instrumentation scope, or to "" if it has several

	hasUsageRecords bool // some counted span may be a usage record
}

// seenStep holds the fields of a span that are remembered to detect its duplicates in later
// requests.
type seenStep struct {
	span.Interval
	id, parent, trace, scope, bot, dedupKey digest
	counted, tokens, guessed                bool
	calls                                   bool // the step is an agent run whose tokens were counted as an LLM call
	delivery                                *Delivery
	duplicateID                             digest // ID of the later span that was suppressed as a duplicate of this step
	usageTwin                               digest // see Step.usageTwin
}

const (
	// maxRemembered is the number of entries at which a generation of remembered spans is full.
	// Both spans and missing ancestors count as entries.
	maxRemembered = 50_000
	// maxDescendants limits how many nested spans are remembered for one ancestor span that has not
	// arrived yet. The limit is doubled for LLM calls, because forgetting a call could make the
	// enclosing agent span count the call's tokens again.
	maxDescendants = 64
	// maxPerKey limits how many spans with the same pairKey are remembered.
	maxPerKey = 128
)

// rotate starts a new generation when the current generation is full, and discards the previous
// generation, except for what [forgottenCalls] keeps.
func (r *Deduplicator) rotate() {
	if r.current.spans == nil || len(r.current.spans)+len(r.current.descendants) >= maxRemembered {
		r.forgotten.addFrom(&r.previous)
		r.previous = r.current
		r.current = generation{
			descendants: map[digest][]descendant{}, spans: map[digest]*seenStep{}, byKey: map[digest][]*seenStep{}, scopes: map[string]string{},
		}
	}
}

// await remembers a nested span until its ancestor with the given ID arrives in a later request.
func (r *Deduplicator) await(id digest, d descendant) {
	d.step = nil
	r.rotate()
	list := r.current.descendants[id]
	equivalent := func(o descendant) bool { return o.dedupKey == d.dedupKey && o.bot == d.bot && o.byAgent == d.byAgent }
	if i := slices.IndexFunc(list, equivalent); i >= 0 {
		if list[i].delivery.failed() {
			list[i] = d
		}
	} else if len(list) < d.listLimit() {
		r.current.descendants[id] = append(list, d)
	}
}

func (r *Deduplicator) lookup(id digest) *seenStep {
	for _, m := range []*generation{&r.current, &r.previous} {
		if p := m.spans[id]; p != nil && !p.delivery.failed() {
			return p
		}
	}
	return nil
}

// remember records a span so that its duplicates can be detected in later requests.
func (r *Deduplicator) remember(s *Step, from *Delivery) {
	r.rotate()
	if len(r.spare) == 0 {
		r.spare = make([]seenStep, 64)
	}
	p := &r.spare[0]
	r.spare = r.spare[1:]
	*p = seenStep{
		id: s.idDigest, parent: s.parentDigest, scope: digestOf(s.Scope()), bot: digestOf(s.Bot()), dedupKey: digestOf(s.DedupKey()),
		Interval: s.Interval(), trace: digestOf(s.Trace()), guessed: s.IsGuessed(), usageTwin: s.usageTwin,
		counted: s.HasOwnEvent(), tokens: span.HasTokens(s), calls: s.HasOwnEvent() && s.HasOwnCalls(), delivery: from,
	}
	repeated := r.lookup(p.id) != nil
	r.current.spans[p.id] = p
	if !p.counted {
		return
	}
	if p.guessed && p.tokens {
		r.current.hasUsageRecords = true
	}
	if only, known := r.current.scopes[s.Process()]; !known {
		r.current.scopes[s.Process()] = s.Scope()
	} else if only != s.Scope() {
		r.current.scopes[s.Process()] = ""
	}
	for _, key := range s.pairKeys() {
		if key == 0 {
			continue
		}
		list := r.current.byKey[key]
		if repeated {
			list = slices.DeleteFunc(list, func(o *seenStep) bool { return o.id == p.id })
		}
		if len(list) >= maxPerKey {
			list = slices.Delete(list, 0, maxPerKey/2) // delete half at once to amortize the copying
		}
		r.current.byKey[key] = append(list, p)
	}
}

// severalScopes reports whether the process that sent the span has also sent counted spans from
// another instrumentation.
func (r *Deduplicator) severalScopes(s *Step) bool {
	for _, m := range []*generation{&r.previous, &r.current} {
		if only, known := m.scopes[s.Process()]; known && only != s.Scope() {
			return true
		}
	}
	return false
}

// canReplace reports whether the later span s may be dropped as a duplicate of the remembered span
// p. Each remembered span can suppress only one span ID, but does so again if that span is resent.
func (p *seenStep) canReplace(s *Step) bool {
	return p.counted && !p.delivery.failed() && p.duplicateID.isUnsetOr(s.idDigest)
}

// listLimit returns the number of descendants of one ancestor from which d is no longer remembered.
func (d descendant) listLimit() int {
	if d.call {
		return 2 * maxDescendants
	}
	return maxDescendants
}
