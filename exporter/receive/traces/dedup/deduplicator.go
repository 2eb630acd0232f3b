package dedup

import (
	"slices"
	"sync"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// Deduplicator detects spans that report the same LLM call, tool call or agent run, which happens
// if both a framework and the SDK that it calls are instrumented. Of two nested spans, the inner
// one is counted and inherits any fields that only the outer one has. The spans may arrive in
// different requests and in any order.
type Deduplicator struct {
	StartedAt time.Time // when the receiver started accepting requests
	// HadCallsBeforeStart reports whether LLM calls of a trace were counted before StartedAt. It may be nil.
	HadCallsBeforeStart func(trace string, ended time.Time) bool
	// HadCallsElsewhere reports whether another receiver has received LLM calls of a bot within the given time. It may be nil.
	HadCallsElsewhere func(bot string, within time.Duration) bool

	mu                sync.Mutex
	current, previous generation
	forgotten         forgottenCalls
	instrumented      instrumentedAgents
	detached          detachedCalls
	spare             []seenStep
	segments          segmentMemory
}

// descendant summarizes a nested span. It is compared with each enclosing span, to find one that
// reports the same LLM call, tool call or agent run.
type descendant struct {
	bot, dedupKey     string
	call              bool // the step is an LLM call that the token counts of enclosing agent runs include
	byAgent           bool // there is an agent span between the nested span and the ancestor being checked
	viaEarlierRequest bool // the walk up the parents has passed a span of an earlier request, so it may be in a cycle
	tokens            bool
	outcome           workOutcome // if set, the descendant only reports this outcome
	step              *Step       // nil if the step arrived in an earlier request
	delivery          *Delivery
}

// batch holds the classified spans of one request during deduplication, indexed by span ID.
type batch struct {
	*Deduplicator
	steps    map[digest]*Step
	delivery *Delivery
	partial  bool // other receivers may get other spans of the same traces
}

// Request deduplicates the spans of a request to this receiver. The result has one step for each span, in the same order.
func (d *Deduplicator) Request(classified []*span.Step, from *Delivery) []*Step {
	steps := make([]*Step, len(classified))
	storage := make([]Step, len(classified))
	for i, s := range classified {
		storage[i].classified = s
		steps[i] = &storage[i]
	}
	b := batch{Deduplicator: d, delivery: from, partial: true}
	b.deduplicate(steps)
	return steps
}

// Stream is like [Deduplicator.Request] for spans from the span stream, which has the spans of all receivers.
func (d *Deduplicator) Stream(classified []*span.Step) []*Step {
	steps := make([]*Step, len(classified))
	for i, s := range classified {
		steps[i] = Alone(s) // allocated one by one, because a vote that waits for its turn must not keep the others in memory
	}
	b := batch{Deduplicator: d, delivery: AlreadyStored}
	b.deduplicate(steps)
	return steps
}

// deduplicate marks the spans of a request that report the same LLM call, tool call or agent run as
// another span, in the same request or an earlier one. It also passes segments on from parents to children.
func (b *batch) deduplicate(steps []*Step) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.steps = make(map[digest]*Step, len(steps))
	for _, s := range steps {
		s.idDigest = digestOf(s.ID())
		s.parentDigest = digestOf(s.ParentID())
		if s.ID() != "" { // spans without an ID are rejected later
			b.steps[s.idDigest] = s
		}
	}
	b.breakCycles(steps)
	for _, s := range steps {
		s.parentStep = b.steps[s.parentDigest]
	}
	for _, s := range steps {
		d := descendant{bot: s.Bot(), dedupKey: s.DedupKey(), tokens: span.HasTokens(s), step: s, delivery: b.delivery}
		d.call = s.Kind() == event.LLMCalled && !s.IsOutsideTotals()
		if s.IsActivity() {
			b.notifyAncestors(s.parentDigest, d)
		}
		if span.MayHaveOwnCalls(s) {
			s.called = s.called || b.calledBefore(s)
			d.call = !s.IsOutsideTotals()
			d.byAgent = true
			b.notifyAncestors(s.parentDigest, d)
		}
		if b.partial {
			b.reportOutcome(s)
		}
		b.recallDescendants(s)
	}
	b.pair(steps)
	b.pairUsageRecords(steps)
	if b.partial {
		b.dropTotalsOfInstrumentedAgents(steps)
	}
	markSpringSums(steps)
	b.segments.inherit(steps)
	for _, s := range steps {
		if s.ID() != "" && b.isNeededLater(s) {
			b.remember(s, b.delivery)
		}
	}
}

// recallDescendants compares a span and its ancestors with the nested spans of earlier requests.
func (b *batch) recallDescendants(s *Step) {
	for _, g := range []*generation{&b.previous, &b.current} {
		for _, d := range g.descendants[s.idDigest] {
			if !d.delivery.failed() {
				b.notifyAncestors(s.idDigest, d)
			}
		}
	}
	if b.forgotten.wereInside(s) {
		b.notifyAncestors(s.idDigest, descendant{bot: s.Bot(), dedupKey: span.ChatKey, call: true, delivery: AlreadyStored})
	}
}

// calledBefore reports whether an agent's token counts include LLM calls that were counted before
// the receiver started.
func (d *Deduplicator) calledBefore(s *Step) bool {
	if d.HadCallsBeforeStart == nil || s.Start() >= uint64(d.StartedAt.UnixNano()) {
		return false
	}
	return d.HadCallsBeforeStart(s.Trace(), time.Unix(0, int64(s.End())))
}

// maxDepth limits how deeply calls and agent runs may be nested. It bounds the cost of looking up a
// missing field in a span's ancestors. A span that is nested deeper is treated as a new root.
const maxDepth = 64

// breakCycles detaches a span from its parent if the parent links form a cycle, as they can in
// malformed traces. It also detaches spans that are nested deeper than maxDepth.
func (b *batch) breakCycles(steps []*Step) {
	var outwards []*Step
	for i, s := range steps {
		outwards = outwards[:0]
		for ; s != nil && s.walk == 0; s = b.steps[s.parentDigest] {
			s.walk = i + 1
			if parent := b.steps[s.parentDigest]; parent != nil && parent.walk == s.walk {
				s.parentDigest = 0
			}
			outwards = append(outwards, s)
		}
		for _, s := range slices.Backward(outwards) {
			if parent := b.steps[s.parentDigest]; parent != nil {
				s.depth = parent.depth
			}
			if s.IsActivity() {
				s.depth++
			}
			if s.depth > maxDepth {
				s.parentDigest = 0
				s.depth = 0
			}
		}
	}
}

// notifyAncestors looks for an enclosing span that duplicates the nested span d or includes its
// tokens. It walks up the parents, starting at the given span ID. If an ancestor has not arrived
// yet, d is remembered until it does.
func (b *batch) notifyAncestors(id digest, d descendant) {
	for range span.MaxLevels {
		if id == 0 {
			return
		}
		if s := b.steps[id]; s != nil {
			if s.IsActivity() && s.Bot() == d.bot && b.absorb(s, &d) {
				return
			}
			id = s.parentDigest
			continue
		}
		seen := b.lookup(id)
		if seen == nil {
			b.await(id, d)
			return
		}
		if seen.dedupKey != 0 && seen.bot == digestOf(d.bot) {
			switch {
			case d.step == nil:
			case d.call && seen.calls: // the agent's event already includes the tokens of all nested calls
				d.step.called = true
				d.step.reported = d.step.reported || !d.byAgent
				b.delivery.dependOn(seen.delivery)
			case !d.byAgent && seen.reportsAllOf(&d) && seen.canReplace(d.step):
				b.reportedBefore(seen, d.step)
			}
			return
		}
		id = seen.parent
		d.viaEarlierRequest = true
	}
}

// absorb prevents double counting between the span s and a span d that is nested in it. If s is an
// agent run and d is an LLM call, the agent's token total is not counted. If both report the same
// call or agent run, s is marked as a duplicate. The result is true if the ancestors of s need not
// be checked.
func (b *batch) absorb(s *Step, d *descendant) bool {
	switch {
	case d.outcome != 0: // The model can go on after a tool has failed.
		if s.Kind() == event.ToolCalled {
			return true
		}
		s.work |= d.outcome
		return false
	case s.Kind() == event.AgentFinished && d.call:
		if d.dedupKey == span.ChatKey && d.tokens && b.partial {
			b.instrumented.add(s.agentKey())
		}
		if s.called {
			return true
		}
		s.called = true
		d.byAgent = true
		b.delivery.dependOn(d.delivery)
		return false
	case d.step != nil && !d.byAgent && !d.viaEarlierRequest && s.mayDuplicate(d):
		s.duplicate = true
		d.step.outer = s
		s.inner = append(s.inner, d.step)
	case !d.byAgent && s.DedupKey() == d.dedupKey, s.IsGuessed() && d.call:
		s.duplicate = true
		b.delivery.dependOn(d.delivery)
	}
	return true
}

// reportedBefore suppresses the event of span s, because a span from an earlier request has already
// reported the same call or agent run.
func (b *batch) reportedBefore(seen *seenStep, s *Step) {
	seen.duplicateID = s.idDigest
	s.reported = true
	b.delivery.dependOn(seen.delivery)
}

// hasKnownAncestor reports whether a span is nested in an LLM call, tool call or agent run.
func (b *batch) hasKnownAncestor(s *Step) bool {
	for range span.MaxLevels {
		parent := b.steps[s.parentDigest]
		if parent == nil {
			return b.lookup(s.parentDigest) != nil
		}
		s = parent
		if s.IsActivity() {
			return true
		}
	}
	return false
}

// isNeededLater reports whether a span must be remembered for later requests. That applies to calls and agent runs, and to
// the outgoing requests within them, because child spans from another process may refer to those as their parent.
func (b *batch) isNeededLater(s *Step) bool {
	if s.IsActivity() {
		return true
	}
	return s.LeavesProcess() && b.hasKnownAncestor(s)
}

// reportsAllOf reports whether the remembered span has the same activity as a nested span, and has tokens if that span has.
func (seen *seenStep) reportsAllOf(nested *descendant) bool {
	losesTokens := nested.tokens && !seen.tokens
	return !losesTokens && seen.dedupKey == digestOf(nested.dedupKey)
}

// mayDuplicate reports whether s can have the same activity as a nested span. A guessed call matches any LLM call.
func (s *Step) mayDuplicate(nested *descendant) bool {
	if s.IsGuessed() && nested.call {
		return true
	}
	return s.DedupKey() == nested.dedupKey
}
