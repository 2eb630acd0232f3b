package traces

import (
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Deduplicator detects spans that report the same activity, which happens if both a framework and
// the SDK that it calls are instrumented. Of two nested spans, the inner one is counted and
// inherits any fields that only the outer one has. The spans may arrive in different requests and
// in any order.
type Deduplicator struct {
	Began  time.Time                                // when the receiver started accepting requests
	Called func(trace string, ended time.Time) bool // reports whether LLM calls of a trace were counted before Began; may be nil

	mu                sync.Mutex
	current, previous generation
	spare             []seenStep
}

// relation holds the results of deduplication for one step.
type relation struct {
	parentStep *Step   // the parent span's step, if it is in the same request
	duplicate  bool    // another step is counted instead of this step
	inner      []*Step // steps in the same request that are counted instead of this step
	outer      *Step   // the enclosing duplicate
	twins      []*Step // duplicates from other instrumentations that do not enclose this step
	reported   bool    // an earlier request already produced an event for this activity
	called     bool    // the agent run contains LLM calls, which account for its token counts
	turn       *turn   // the turn that the step belongs to, or nil
	inChats    bool    // the step was processed by Chats
	sumOf      *Step   // an earlier LLM call whose tokens are included in this step's counts
	depth      int     // nesting depth, counting only steps with an activity
	walk       int     // the traversal of breakCycles that first visited this step
}

// maxLevels limits how many ancestors of a step are examined.
const maxLevels = 64

// descendant summarizes a step for its ancestors.
type descendant struct {
	bot, dedupKey     string
	call              bool // the step is an LLM call
	byAgent           bool // an agent run lies between the step and the ancestor
	viaEarlierRequest bool // the path passes through a span of an earlier request, so it may contain a cycle
	tokens            bool
	step              *Step // nil if the step arrived in an earlier request
	delivery          *Delivery
}

// batch holds the steps of one request, indexed by span ID.
type batch struct {
	*Deduplicator
	steps    map[string]*Step
	delivery *Delivery
}

// deduplicate marks the steps of a request that duplicate another step in this or an earlier
// request.
func (r *Deduplicator) deduplicate(steps []*Step, from *Delivery) {
	r.mu.Lock()
	defer r.mu.Unlock()
	b := batch{r, make(map[string]*Step, len(steps)), from}
	for _, s := range steps {
		if s.id != "" { // spans without an ID are rejected later
			b.steps[s.id] = s
		}
	}
	b.breakCycles(steps)
	for _, s := range steps {
		s.parentStep = b.steps[s.parent]
	}
	for _, s := range steps {
		d := descendant{bot: s.bot, dedupKey: s.dedupKey, call: s.kind == event.LLMCalled, tokens: s.hasTokens(), step: s, delivery: from}
		if s.dedupKey != "" {
			b.notifyAncestors(s.parent, d)
		}
		if s.mayHaveOwnCalls() {
			s.called = s.called || r.calledBefore(s)
			d.call, d.byAgent = true, true
			b.notifyAncestors(s.parent, d)
		}
		for _, m := range []*generation{&r.previous, &r.current} {
			for _, d := range m.descendants[s.id] {
				if !d.delivery.failed() {
					b.notifyAncestors(s.id, d)
				}
			}
		}
	}
	b.pair(steps)
	markSpringSums(steps)
	for _, s := range steps {
		// Client spans are remembered because they may get children from another process.
		if s.id != "" && (s.dedupKey != "" || s.leavesProcess() && b.hasKnownAncestor(s)) {
			r.remember(s, from)
		}
	}
}

// calledBefore reports whether an agent's token counts include LLM calls that were counted before
// the receiver started.
func (r *Deduplicator) calledBefore(s *Step) bool {
	if r.Called == nil || s.start >= uint64(r.Began.UnixNano()) {
		return false
	}
	of, _, _ := strings.Cut(s.id, "/")
	return r.Called(of, time.Unix(0, int64(s.end)))
}

// maxDepth limits the nesting of steps, because each step may look up missing fields in all its
// ancestors. A deeper step is treated as a new root.
const maxDepth = 64

// breakCycles detaches steps from their parents if they form a cycle, which malformed traces can
// contain, or exceed maxDepth.
func (b *batch) breakCycles(steps []*Step) {
	var outwards []*Step
	for i, s := range steps {
		outwards = outwards[:0]
		for ; s != nil && s.walk == 0; s = b.steps[s.parent] {
			s.walk = i + 1
			if parent := b.steps[s.parent]; parent != nil && parent.walk == s.walk {
				s.parent = ""
			}
			outwards = append(outwards, s)
		}
		for _, s := range slices.Backward(outwards) {
			if parent := b.steps[s.parent]; parent != nil {
				s.depth = parent.depth
			}
			if s.dedupKey != "" {
				s.depth++
			}
			if s.depth > maxDepth {
				s.parent, s.depth = "", 0
			}
		}
	}
}

// notifyAncestors walks up from the span with the given ID until an ancestor absorbs the
// descendant. If an ancestor has not arrived yet, the descendant is remembered for it.
func (b *batch) notifyAncestors(id string, d descendant) {
	for range maxLevels {
		if id == "" {
			return
		}
		if s := b.steps[id]; s != nil {
			if s.dedupKey != "" && s.bot == d.bot && b.absorb(s, &d) {
				return
			}
			id = s.parent
			continue
		}
		p := b.lookup(id)
		if p == nil {
			b.await(id, d)
			return
		}
		if p.dedupKey != "" && p.bot == d.bot {
			switch {
			case d.step == nil:
			case d.call && p.calls: // the agent's event already includes the tokens of all nested calls
				d.step.called, d.step.reported = true, d.step.reported || !d.byAgent
				b.delivery.dependOn(p.delivery)
			case !d.byAgent && p.dedupKey == d.dedupKey && (p.tokens || !d.tokens) && p.canReplace(d.step):
				b.reportedBefore(p, d.step)
			}
			return
		}
		id, d.viaEarlierRequest = p.parent, true
	}
}

// absorb records in s that it contains the descendant d. It returns true if the ancestors of s do
// not need to be notified.
func (b *batch) absorb(s *Step, d *descendant) bool {
	switch {
	case s.kind == event.AgentFinished && d.call:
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

// reportedBefore suppresses the step s because the event of p, from an earlier request, already
// covers it.
func (b *batch) reportedBefore(p *seenStep, s *Step) {
	p.duplicateID, s.reported = s.id, true
	b.delivery.dependOn(p.delivery)
}

// hasKnownAncestor reports whether a step is nested in a step with a recognized activity.
func (b *batch) hasKnownAncestor(s *Step) bool {
	for range maxLevels {
		parent := b.steps[s.parent]
		if parent == nil {
			return b.lookup(s.parent) != nil
		}
		if s = parent; s.dedupKey != "" {
			return true
		}
	}
	return false
}

// hasOwnEvent reports whether the step's activity produces an event. Evaluations are not
// considered.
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

// text returns the first string that the step or one of its duplicates has for a field.
func (s *Step) text(f field) string {
	for _, name := range attributeNames[f] {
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

// inherited returns the string that the step has for a field, or else that of its nearest ancestor
// with the field.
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

// amount returns the first value between 0 and most that the step or one of its duplicates has for
// a field. The value of an enclosing duplicate is a total for all its inner steps. It is therefore
// used only for the last inner step, and only if none of them has its own value.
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
