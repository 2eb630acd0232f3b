package turns

import (
	"cmp"
	"slices"

	"github.com/bot-exporter/bot-exporter/exporter/bounded"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// Assembler assembles spans into conversation turns. A turn is represented by its root span, which
// arrives last, so Assembler buffers spans until their turn is complete.
//
// Assembler uses the timestamps passed to [Assembler.Add] and never reads a clock, so two
// assemblers that get the same spans find the same turns.
type Assembler struct {
	now         int64 // Unix nanoseconds
	traces      map[key]*traceTree
	deadlines   deadlineHeap             // the waiting spans that have no waiting parent
	recentTurns map[conversation][]*Turn // the turns that later spans of a conversation may join
	responses   map[response]*Turn
	votes       pendingVotes
	scales      span.ScoreScales
	deferred    []deferredAnswer // oldest first
	bots        bounded.Map[string, *botState]

	retention
}

// conversation identifies a conversation. Its ID is unique only within one bot.
type conversation struct{ bot, id string }

// NewAssembler returns an empty Assembler.
func NewAssembler() *Assembler {
	return &Assembler{
		traces: map[key]*traceTree{}, recentTurns: map[conversation][]*Turn{},
		responses: map[response]*Turn{}, retention: retention{Limits: defaultLimits},
	}
}

// Add buffers spans until their turn is complete. The parameter "at" is the time at which NATS
// stored the spans, in Unix nanoseconds.
//
// To keep memory bounded, the caller must then call [Assembler.Complete] for as long as
// [Assembler.OverLimit] is true.
func (c *Assembler) Add(spans []*span.Span, path span.Path, at int64) {
	c.now = max(c.now, at)
	added := make([]*node, 0, len(spans))
	var scored []*span.Step
	for _, decoded := range spans {
		s := newStep(decoded, path) // allocated one by one, because one waiting span must not keep the others in memory
		if s.IsScore() {
			if c.addScore(s) {
				scored = append(scored, &s.classified)
			}
			continue
		}
		if s.IsToolExecution() {
			c.stateOf(s.Bot()).hasToolSpans = true
		}
		id := traceKey(s.ID())
		t := c.traces[id]
		if t == nil {
			t = &traceTree{key: id}
			c.traces[id] = t
		}
		n := c.insert(t, s)
		if n == nil {
			continue
		}
		added = append(added, n)
		if len(s.Evaluations()) > 0 {
			scored = append(scored, &s.classified)
		}
	}
	c.scales.Decide(scored) // on arrival, because the spans of one request can be completed at different times
	// Most spans arrive together with their parent, so schedule them only after all are inserted.
	for _, n := range added {
		if n.parent == nil || n.parent.counted {
			c.schedule(n)
		}
	}
}

// Waiting returns the number of spans and ratings that are not counted yet.
func (c *Assembler) Waiting() int {
	n := c.votes.waiting()
	for _, t := range c.traces {
		n += t.waiting
	}
	return n
}

// NextDeadline returns the time at which [Assembler.Complete] must be called next, even if
// nothing else arrives. It returns false if no spans, answers or user feedback are waiting.
func (c *Assembler) NextDeadline() (at int64, ok bool) {
	if c.OverLimit() {
		return c.now, true
	}
	at, ok = c.votes.deadline()
	if len(c.deferred) > 0 && (!ok || c.deferred[0].due < at) {
		at = c.deferred[0].due
		ok = true
	}
	if len(c.deadlines) > 0 && (!ok || c.deadlines[0].due < at) {
		return c.deadlines[0].due, true
	}
	return at, ok
}

// Complete removes and returns the buffered spans, turns and feedback whose wait has ended by the
// given time, in Unix nanoseconds. Above the memory limit, it returns some spans early. The
// function isHandoverTool reports whether calling a tool counts
// as a handover request.
func (c *Assembler) Complete(at int64, isHandoverTool func(tool string) bool) *Completed {
	c.now = max(c.now, at)
	w := &Completed{}
	roots := c.dueRoots(c.now)
	if len(roots) == 0 && c.OverLimit() {
		roots = c.takeEarly(&w.Evicted)
		w.Early = true
	}
	slices.SortFunc(roots, func(a, b *node) int { return cmp.Or(cmp.Compare(a.Start(), b.Start()), cmp.Compare(a.ID(), b.ID())) })
	var done []*node
	for _, root := range roots {
		reconcileTree(root)
		root.survey()
		done = c.count(root, w, done)
	}
	for _, n := range done {
		if n.ranTools != nil && c.stateOf(n.Bot()).hasToolSpans {
			n.ranTools = nil // the tools are counted from their own spans
		}
	}
	c.findHandovers(done, w, isHandoverTool)
	c.releaseAnswers(w)
	for _, e := range w.Exchanges {
		c.finalize(e)
		c.summarize(e)
	}
	findPurposes(done)
	w.Votes = c.resolveVotes(w, roots)
	c.decideLateScales(w.Votes)
	for _, n := range done {
		c.release(n)
	}
	c.expire()
	c.evict(&w.Evicted)
	return w
}

// dueRoots removes the spans whose wait ends by the given time from the heap, and returns them.
func (c *Assembler) dueRoots(end int64) (roots []*node) {
	for len(c.deadlines) > 0 && c.deadlines[0].due <= end {
		// New spans can postpone the deadlines of all waiting spans in their trace. Updating a
		// deadline only when it is reached keeps the total time linear in the number of spans.
		n := c.deadlines[0]
		if n.dueAt() > end {
			c.reschedule(n)
			continue
		}
		c.unschedule(n)
		roots = append(roots, n)
		if n.missing == nil || !n.missing.likelyTurn || n.isFinalRoot() {
			continue
		}
		// Count the steps of a running turn together. Otherwise its later steps would look like the
		// user's next turn.
		for _, sibling := range n.trace.spans.get(keyOf(n.Span.ParentID())).children {
			if sibling.scheduled && !sibling.isFinalRoot() {
				c.unschedule(sibling)
				roots = append(roots, sibling)
			}
		}
	}
	return roots
}
