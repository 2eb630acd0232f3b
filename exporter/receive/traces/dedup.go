package traces

import (
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Deduplicator detects spans that report the same LLM call, tool call or agent run, which happens
// if both a framework and the SDK that it calls are instrumented. Of two nested spans, the inner
// one is counted and inherits any fields that only the outer one has. The spans may arrive in
// different requests and in any order.
type Deduplicator struct {
	StartedAt time.Time // when the receiver started accepting requests
	// HadCallsBeforeStart reports whether LLM calls of a trace were counted before StartedAt. It may be nil.
	HadCallsBeforeStart func(trace string, ended time.Time) bool

	scales scoreScales // has its own lock

	mu                sync.Mutex
	current, previous generation
	forgotten         forgottenCalls
	instrumented      instrumentedAgents
	spare             []seenStep
	segments          segmentMemory
}

// relation records how a step (a classified span) relates to other spans, such as its parent and
// its duplicates.
type relation struct {
	idDigest, parentDigest digest

	parentStep *Step   // the parent span's step, if it is in the same request
	duplicate  bool    // another step is counted instead of this step
	inner      []*Step // steps in the same request that are counted instead of this step
	outer      *Step   // the enclosing span that reports the same activity, or nil
	twins      []*Step // duplicates from other instrumentations that do not enclose this step
	usageTwin  digest  // ID of the usage record of this call, or of the call of this usage record
	reported   bool    // an earlier request already produced the event for this call or agent run
	called     bool    // the agent's LLM calls have their own spans, so its token total must not be counted again
	turn       *turn   // the turn that the step belongs to, or nil
	inChats    bool    // the span's service has opted in to chat metrics
	sumOf      *Step   // an earlier LLM call whose tokens are included in this step's counts
	depth      int     // nesting depth, counting only LLM calls, tool calls and agent runs
	walk       int     // for cycle detection: which walk of breakCycles first visited this step; 0 if none has

	segment      segmentName // from the span or its nearest ancestor that has a segment
	segmentKnown bool        // segmentMemory.inherit has visited the step
}

// maxLevels limits how many ancestors of a span are examined.
const maxLevels = 64

// descendant summarizes a nested span. It is compared with each enclosing span, to find one that
// reports the same LLM call, tool call or agent run.
type descendant struct {
	bot, dedupKey     string
	call              bool // the step is an LLM call that the token counts of enclosing agent runs include
	byAgent           bool // there is an agent span between the nested span and the ancestor being checked
	viaEarlierRequest bool // the walk up the parents has passed a span of an earlier request, so it may be in a cycle
	tokens            bool
	step              *Step // nil if the step arrived in an earlier request
	delivery          *Delivery
}

// batch holds the classified spans of one request during deduplication, indexed by span ID.
type batch struct {
	*Deduplicator
	steps    map[digest]*Step
	delivery *Delivery
}

// deduplicate marks the spans of a request that report the same LLM call, tool call or agent run as
// another span, in the same request or an earlier one. It also passes segments on from parents to children.
func (r *Deduplicator) deduplicate(steps []*Step, from *Delivery) {
	r.mu.Lock()
	defer r.mu.Unlock()
	b := batch{r, make(map[digest]*Step, len(steps)), from}
	for _, s := range steps {
		s.idDigest, s.parentDigest = digestOf(s.id), digestOf(s.parent)
		if s.id != "" { // spans without an ID are rejected later
			b.steps[s.idDigest] = s
		}
	}
	b.breakCycles(steps)
	for _, s := range steps {
		s.parentStep = b.steps[s.parentDigest]
	}
	for _, s := range steps {
		d := descendant{bot: s.bot, dedupKey: s.dedupKey, tokens: s.hasTokens(), step: s, delivery: from}
		d.call = s.kind == event.LLMCalled && !s.outsideTotals
		if s.dedupKey != "" {
			b.notifyAncestors(s.parentDigest, d)
		}
		if s.mayHaveOwnCalls() {
			s.called = s.called || r.calledBefore(s)
			d.call, d.byAgent = !s.outsideTotals, true
			b.notifyAncestors(s.parentDigest, d)
		}
		b.recallDescendants(s)
	}
	b.pair(steps)
	b.pairUsageRecords(steps)
	r.dropTotalsOfInstrumentedAgents(steps)
	markSpringSums(steps)
	r.segments.inherit(steps)
	for _, s := range steps {
		// Remember calls and agent runs for later requests. Also remember outgoing requests within
		// them, because child spans from another process may refer to those as their parent.
		if s.id != "" && (s.dedupKey != "" || s.leavesProcess() && b.hasKnownAncestor(s)) {
			r.remember(s, from)
		}
	}
}

// recallDescendants compares a span and its ancestors with the nested spans of earlier requests.
func (b *batch) recallDescendants(s *Step) {
	for _, m := range []*generation{&b.previous, &b.current} {
		for _, d := range m.descendants[s.idDigest] {
			if !d.delivery.failed() {
				b.notifyAncestors(s.idDigest, d)
			}
		}
	}
	if b.forgotten.wereInside(s) {
		b.notifyAncestors(s.idDigest, descendant{bot: s.bot, dedupKey: chatKey, call: true, delivery: alreadyStored})
	}
}

// calledBefore reports whether an agent's token counts include LLM calls that were counted before
// the receiver started.
func (r *Deduplicator) calledBefore(s *Step) bool {
	if r.HadCallsBeforeStart == nil || s.start >= uint64(r.StartedAt.UnixNano()) {
		return false
	}
	of, _, _ := strings.Cut(s.id, "/")
	return r.HadCallsBeforeStart(of, time.Unix(0, int64(s.end)))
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
				s.parent, s.parentDigest = "", 0
			}
			outwards = append(outwards, s)
		}
		for _, s := range slices.Backward(outwards) {
			if parent := b.steps[s.parentDigest]; parent != nil {
				s.depth = parent.depth
			}
			if s.dedupKey != "" {
				s.depth++
			}
			if s.depth > maxDepth {
				s.parent, s.parentDigest, s.depth = "", 0, 0
			}
		}
	}
}

// notifyAncestors looks for an enclosing span that duplicates the nested span d or includes its
// tokens. It walks up the parents, starting at the given span ID. If an ancestor has not arrived
// yet, d is remembered until it does.
func (b *batch) notifyAncestors(id digest, d descendant) {
	for range maxLevels {
		if id == 0 {
			return
		}
		if s := b.steps[id]; s != nil {
			if s.dedupKey != "" && s.bot == d.bot && b.absorb(s, &d) {
				return
			}
			id = s.parentDigest
			continue
		}
		p := b.lookup(id)
		if p == nil {
			b.await(id, d)
			return
		}
		if p.dedupKey != 0 && p.bot == digestOf(d.bot) {
			switch {
			case d.step == nil:
			case d.call && p.calls: // the agent's event already includes the tokens of all nested calls
				d.step.called, d.step.reported = true, d.step.reported || !d.byAgent
				b.delivery.dependOn(p.delivery)
			case !d.byAgent && p.dedupKey == digestOf(d.dedupKey) && (p.tokens || !d.tokens) && p.canReplace(d.step):
				b.reportedBefore(p, d.step)
			}
			return
		}
		id, d.viaEarlierRequest = p.parent, true
	}
}

// absorb prevents double counting between the span s and a span d that is nested in it. If s is an
// agent run and d is an LLM call, the agent's token total is not counted. If both report the same
// call or agent run, s is marked as a duplicate. The result is true if the ancestors of s need not
// be checked.
func (b *batch) absorb(s *Step, d *descendant) bool {
	switch {
	case s.kind == event.AgentFinished && d.call:
		if d.dedupKey == chatKey && d.tokens && !s.inChats {
			b.instrumented.add(s.agentKey())
		}
		if s.called {
			return true
		}
		s.called, d.byAgent = true, true
		b.delivery.dependOn(d.delivery)
		return false
	case d.step != nil && !d.byAgent && !d.viaEarlierRequest && (s.dedupKey == d.dedupKey || s.guessed && d.call):
		s.duplicate, d.step.outer = true, s
		s.inner = append(s.inner, d.step)
	case !d.byAgent && s.dedupKey == d.dedupKey, s.guessed && d.call:
		s.duplicate = true
		b.delivery.dependOn(d.delivery)
	}
	return true
}

// reportedBefore suppresses the event of span s, because span p from an earlier request has already
// reported the same call or agent run.
func (b *batch) reportedBefore(p *seenStep, s *Step) {
	p.duplicateID, s.reported = s.idDigest, true
	b.delivery.dependOn(p.delivery)
}

// hasKnownAncestor reports whether a span is nested in an LLM call, tool call or agent run.
func (b *batch) hasKnownAncestor(s *Step) bool {
	for range maxLevels {
		parent := b.steps[s.parentDigest]
		if parent == nil {
			return b.lookup(s.parentDigest) != nil
		}
		if s = parent; s.dedupKey != "" {
			return true
		}
	}
	return false
}

// hasOwnEvent reports whether the span is an LLM call, tool call or agent run that is counted
// rather than dropped as a duplicate. Evaluations are not considered.
func (s *Step) hasOwnEvent() bool {
	for o := s; o != nil; o = o.outer {
		if o.reported {
			return false
		}
	}
	return s.dedupKey != "" && !s.duplicate
}

// hasOwnCalls reports whether an agent's token counts come from LLM calls that have no spans.
func (s *Step) hasOwnCalls() bool {
	for o := s; o != nil; o = o.outer {
		if o.called {
			return false
		}
	}
	return s.mayHaveOwnCalls()
}

// text returns the value of a field as a string. If the step's own span lacks the field, it looks
// in the spans that duplicate it.
func (s *Step) text(f field) string {
	for _, name := range s.attrs.namesOf(f) {
		if text := s.attrs.text(name); text != "" {
			return text
		}
	}
	for _, t := range s.twins {
		if text := t.text(f); text != "" {
			return text
		}
	}
	if s.isLastWithin(s.outer) {
		return s.outer.text(f)
	}
	return ""
}

// inherited returns the value of a field as a string. If the step lacks the field, it uses the
// nearest ancestor that has it.
func (s *Step) inherited(f field) string {
	o := s
	for range maxLevels {
		if o == nil {
			break
		}
		if text := o.text(f); text != "" {
			return text
		}
		o = o.parentStep
	}
	return ""
}

// amount returns the value of a numeric field, such as a token count, ignoring values that are
// negative or above the given maximum. If the step's own span lacks the field, it looks in the
// spans that duplicate it. An enclosing span may hold the total of several inner calls, such as
// retries. To count that total once, only the last inner call takes it, and only if no inner call
// has its own value.
func (s *Step) amount(f field, most float64) (float64, bool) {
	if n, ok := s.ownAmount(f, most); ok {
		return n, true
	}
	for _, t := range s.twins {
		if n, ok := t.amount(f, most); ok {
			return n, true
		}
	}
	if !s.isLastWithin(s.outer) || slices.ContainsFunc(s.outer.inner, func(s *Step) bool { _, ok := s.ownAmount(f, most); return ok }) {
		return 0, false
	}
	return s.outer.amount(f, most)
}

func (s *Step) isLastWithin(o *Step) bool { return o != nil && o.inner[len(o.inner)-1] == s }
