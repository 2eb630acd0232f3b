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
func (d *Deduplicator) rotate() {
	if d.current.spans == nil || len(d.current.spans)+len(d.current.descendants) >= maxRemembered {
		d.forgotten.addFrom(&d.previous)
		d.previous = d.current
		d.current = generation{
			descendants: map[digest][]descendant{}, spans: map[digest]*seenStep{}, byKey: map[digest][]*seenStep{}, scopes: map[string]string{},
		}
	}
}

// await remembers a nested span until its ancestor with the given ID arrives in a later request.
func (d *Deduplicator) await(id digest, nested descendant) {
	nested.step = nil
	d.rotate()
	list := d.current.descendants[id]
	equivalent := func(o descendant) bool {
		return o.dedupKey == nested.dedupKey && o.bot == nested.bot && o.byAgent == nested.byAgent && o.outcome == nested.outcome
	}
	if i := slices.IndexFunc(list, equivalent); i >= 0 {
		if list[i].delivery.failed() {
			list[i] = nested
		}
	} else if len(list) < nested.listLimit() {
		d.current.descendants[id] = append(list, nested)
	}
}

func (d *Deduplicator) lookup(id digest) *seenStep {
	for _, g := range []*generation{&d.current, &d.previous} {
		if seen := g.spans[id]; seen != nil && !seen.delivery.failed() {
			return seen
		}
	}
	return nil
}

// remember records a span so that its duplicates can be detected in later requests.
func (d *Deduplicator) remember(s *Step, from *Delivery) {
	d.rotate()
	if len(d.spare) == 0 {
		d.spare = make([]seenStep, 64)
	}
	seen := &d.spare[0]
	d.spare = d.spare[1:]
	*seen = seenStep{
		id: s.idDigest, parent: s.parentDigest, scope: digestOf(s.Scope()), bot: digestOf(s.Bot()), dedupKey: digestOf(s.DedupKey()),
		Interval: s.Interval(), trace: digestOf(s.Trace()), guessed: s.IsGuessed(), usageTwin: s.usageTwin,
		counted: s.HasOwnEvent(), tokens: span.HasTokens(s), calls: s.HasOwnEvent() && s.HasOwnCalls(), delivery: from,
	}
	repeated := d.lookup(seen.id) != nil
	d.current.spans[seen.id] = seen
	if !seen.counted {
		return
	}
	if seen.guessed && seen.tokens {
		d.current.hasUsageRecords = true
	}
	if only, known := d.current.scopes[s.Process()]; !known {
		d.current.scopes[s.Process()] = s.Scope()
	} else if only != s.Scope() {
		d.current.scopes[s.Process()] = ""
	}
	for _, key := range s.pairKeys() {
		if key == 0 {
			continue
		}
		list := d.current.byKey[key]
		if repeated {
			list = slices.DeleteFunc(list, func(o *seenStep) bool { return o.id == seen.id })
		}
		if len(list) >= maxPerKey {
			list = slices.Delete(list, 0, maxPerKey/2) // delete half at once to amortize the copying
		}
		d.current.byKey[key] = append(list, seen)
	}
}

// severalScopes reports whether the process that sent the span has also sent counted spans from
// another instrumentation.
func (d *Deduplicator) severalScopes(s *Step) bool {
	for _, g := range []*generation{&d.previous, &d.current} {
		if only, known := g.scopes[s.Process()]; known && only != s.Scope() {
			return true
		}
	}
	return false
}

// canReplace reports whether the later span s may be dropped as a duplicate of the remembered span.
// Each remembered span can suppress only one span ID, but does so again if that span is resent.
func (seen *seenStep) canReplace(s *Step) bool {
	return seen.counted && !seen.delivery.failed() && seen.duplicateID.isUnsetOr(s.idDigest)
}

// listLimit returns the number of descendants of one ancestor from which d is no longer remembered.
func (d descendant) listLimit() int {
	if d.call {
		return 2 * maxDescendants
	}
	return maxDescendants
}
