package traces

import (
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Relations finds spans that report what another one reports: frameworks and SDKs may both be instrumented. Of two spans, one in
// the other, the inner one counts, with what only the outer one knows. They may come in different requests, in any order.
type Relations struct {
	Began  time.Time                                // when the first request could come
	Called func(trace string, ended time.Time) bool // reports whether calls of a trace counted before that; nil where there were none

	mu          sync.Mutex
	now, before memory
	spare       []past
}

// relation is what a step has to do with others.
type relation struct {
	around    *Step   // the span around it, in the same request
	duplicate bool    // another step counts in place of this one
	inner     []*Step // those that count in its place, where they are in the same request
	outer     *Step   // the duplicate around it
	twins     []*Step // duplicates beside it, of other instrumentations
	reported  bool    // an event of an earlier request has it
	called    bool    // calls lie within this agent, so that its tokens are theirs
	turn      *turn   // to which it belongs; nil for none
	inChats   bool    // chats are counted from it
	sumOf     *Step   // a call whose tokens this one has, too
	depth     int     // how many steps lie around it
	walk      int     // of withoutCircles, in which it was seen first
}

// maxLevels is how many spans may lie between a step and one around it.
const maxLevels = 64

// descendant is a step as those around it see it.
type descendant struct {
	bot, same string
	call      bool // of a model
	byAgent   bool // an agent lies between
	past      bool // a span of an earlier request does, which may lead back
	tokens    bool
	step      *Step // nil where it came in an earlier request
	from      *Delivery
}

// batch are the steps of one request.
type batch struct {
	*Relations
	here map[string]*Step
	from *Delivery
}

// relate finds out which steps of a request report something of their own.
func (r *Relations) relate(steps []*Step, from *Delivery) {
	r.mu.Lock()
	defer r.mu.Unlock()
	b := batch{r, make(map[string]*Step, len(steps)), from}
	for _, s := range steps {
		if s.id != "" { // else it is refused
			b.here[s.id] = s
		}
	}
	b.withoutCircles(steps)
	for _, s := range steps {
		s.around = b.here[s.parent]
	}
	for _, s := range steps {
		d := descendant{bot: s.bot, same: s.same, call: s.kind == event.LLMCalled, tokens: s.hasTokens(), step: s, from: from}
		if s.same != "" {
			b.tellAncestors(s.parent, d)
		}
		if s.mayCall() {
			s.called = s.called || r.calledBefore(s)
			d.call, d.byAgent = true, true
			b.tellAncestors(s.parent, d)
		}
		for _, m := range []*memory{&r.before, &r.now} {
			for _, d := range m.within[s.id] {
				if !d.from.failed() {
					b.tellAncestors(s.id, d)
				}
			}
		}
	}
	b.pair(steps)
	springSums(steps)
	for _, s := range steps {
		if s.id != "" && (s.same != "" || s.leavesProcess() && b.inside(s)) { // another process may go on within
			r.remember(s, from)
		}
	}
}

// calledBefore reports whether the tokens of an agent are of calls that came before the first request.
func (r *Relations) calledBefore(s *Step) bool {
	if r.Called == nil || s.start >= uint64(r.Began.UnixNano()) {
		return false
	}
	of, _, _ := strings.Cut(s.id, "/")
	return r.Called(of, time.Unix(0, int64(s.end)))
}

// maxDepth is how many steps may lie in each other; what is deeper begins anew. Each may ask all those around it what it lacks.
const maxDepth = 64

// withoutCircles cuts them, as a trace may name a span as its own ancestor, and what is too deep.
func (b *batch) withoutCircles(steps []*Step) {
	var outwards []*Step
	for i, s := range steps {
		outwards = outwards[:0]
		for ; s != nil && s.walk == 0; s = b.here[s.parent] {
			s.walk = i + 1
			if parent := b.here[s.parent]; parent != nil && parent.walk == s.walk {
				s.parent = ""
			}
			outwards = append(outwards, s)
		}
		for _, s := range slices.Backward(outwards) {
			if parent := b.here[s.parent]; parent != nil {
				s.depth = parent.depth
			}
			if s.same != "" {
				s.depth++
			}
			if s.depth > maxDepth {
				s.parent, s.depth = "", 0
			}
		}
	}
}

// tellAncestors goes outwards until one knows what to make of a descendant.
func (b *batch) tellAncestors(id string, d descendant) {
	for range maxLevels {
		if id == "" {
			return
		}
		if s := b.here[id]; s != nil {
			if s.same != "" && s.bot == d.bot && b.contains(s, &d) {
				return
			}
			id = s.parent
			continue
		}
		p := b.came(id)
		if p == nil {
			b.await(id, d)
			return
		}
		if p.same != "" && p.bot == d.bot {
			switch {
			case d.step == nil:
			case d.call && p.calls: // its event has the tokens of all calls within
				d.step.called, d.step.reported = true, d.step.reported || !d.byAgent
				b.from.reliesOn(p.from)
			case !d.byAgent && p.same == d.same && (p.tokens || !d.tokens) && p.isFree(d.step):
				b.reportedBefore(p, d.step)
			}
			return
		}
		id, d.past = p.parent, true
	}
}

// contains takes note of what was done within a step, and returns whether that is no news for those around it.
func (b *batch) contains(s *Step, d *descendant) bool {
	switch {
	case s.kind == event.AgentFinished && d.call:
		if s.called {
			return true
		}
		s.called, d.byAgent = true, true
		b.from.reliesOn(d.from)
		return false
	case d.step != nil && !d.byAgent && !d.past && (s.same == d.same || s.guessed && d.call):
		s.duplicate, d.step.outer = true, s
		s.inner = append(s.inner, d.step)
	case !d.byAgent && s.same == d.same, s.guessed && d.call:
		s.duplicate = true
		b.from.reliesOn(d.from)
	}
	return true
}

// reportedBefore leaves out a step, as an event of an earlier request has it.
func (b *batch) reportedBefore(p *past, s *Step) {
	p.again, s.reported = s.id, true
	b.from.reliesOn(p.from)
}

// inside reports whether a step lies in one in which something was done.
func (b *batch) inside(s *Step) bool {
	for range maxLevels {
		parent := b.here[s.parent]
		if parent == nil {
			return b.came(s.parent) != nil
		}
		if s = parent; s.same != "" {
			return true
		}
	}
	return false
}

// counts reports whether a step has an event of its own, beside evaluations.
func (s *Step) counts() bool {
	for o := s; o != nil; o = o.outer {
		if o.reported {
			return false
		}
	}
	return s.same != "" && !s.duplicate
}

// calls reports whether the tokens of an agent are of calls that have no spans.
func (s *Step) calls() bool {
	for o := s; o != nil; o = o.outer {
		if o.called {
			return false
		}
	}
	return s.mayCall()
}

// text returns the first text that a step has for a field, or its duplicates.
func (s *Step) text(f field) string {
	for _, name := range names[f] {
		if text := s.is.text(name); text != "" {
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

// inherited returns the first text that a step has for a field, or the nearest around it.
func (s *Step) inherited(f field) string {
	o := s
	for range maxLevels {
		if o == nil {
			break
		}
		if text := o.text(f); text != "" {
			return text
		}
		o = o.around
	}
	return ""
}

// amount returns the first number from 0 to most that a step has for a field, or its duplicates. What the span around it has is
// for all within that report the same, and counts where none of them has its own.
func (s *Step) amount(f field, most float64) (float64, bool) {
	if n, ok := s.own(f, most); ok {
		return n, true
	}
	for _, t := range s.twins {
		if n, ok := t.amount(f, most); ok {
			return n, true
		}
	}
	if !s.isLastWithin(s.outer) || slices.ContainsFunc(s.outer.inner, func(s *Step) bool { _, ok := s.own(f, most); return ok }) {
		return 0, false
	}
	return s.outer.amount(f, most)
}

func (s *Step) isLastWithin(o *Step) bool { return o != nil && o.inner[len(o.inner)-1] == s }
