package turns

import (
	"cmp"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/util/bounded"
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
func (a *Assembler) Add(spans []*span.Span, path span.Path, at int64) {
	a.now = max(a.now, at)
	added := make([]*node, 0, len(spans))
	var scored []*span.Step
	for _, decoded := range spans {
		s := newStep(decoded, path) // allocated one by one, because one waiting span must not keep the others in memory
		if s.IsScore() {
			if a.addScore(s) {
				scored = append(scored, &s.classified)
			}
			continue
		}
		if s.IsToolExecution() {
			a.stateOf(s.Bot()).hasToolSpans = true
		}
		id := traceKey(s.ID())
		t := a.traces[id]
		if t == nil {
			t = &traceTree{key: id}
			a.traces[id] = t
		}
		n := a.insert(t, s)
		if n == nil {
			continue
		}
		added = append(added, n)
		if len(s.Evaluations()) > 0 {
			scored = append(scored, &s.classified)
		}
	}
	a.scales.Decide(scored) // on arrival, because the spans of one request can be completed at different times
	// Most spans arrive together with their parent, so schedule them only after all are inserted.
	for _, n := range added {
		if n.parent == nil || n.parent.counted {
			a.schedule(n)
		}
	}
}

// Waiting returns the number of spans and ratings that are not counted yet.
func (a *Assembler) Waiting() int {
	n := a.votes.waiting()
	for _, t := range a.traces {
		n += t.waiting
	}
	return n
}

// NextDeadline returns the time at which [Assembler.Complete] must be called next, even if
// nothing else arrives. It returns false if no spans, answers or user feedback are waiting.
func (a *Assembler) NextDeadline() (at int64, ok bool) {
	if a.OverLimit() {
		return a.now, true
	}
	at, ok = a.votes.deadline()
	if len(a.deferred) > 0 && (!ok || a.deferred[0].due < at) {
		at = a.deferred[0].due
		ok = true
	}
	if len(a.deadlines) > 0 && (!ok || a.deadlines[0].due < at) {
		return a.deadlines[0].due, true
	}
	return at, ok
}

// Complete removes and returns the buffered spans, turns and feedback whose wait has ended by the
// given time, in Unix nanoseconds. Above the memory limit, it returns some spans early. The
// function isHandoverTool reports whether calling a tool counts
// as a handover request.
func (a *Assembler) Complete(at int64, isHandoverTool func(tool string) bool) *Completed {
	a.now = max(a.now, at)
	out := &Completed{}
	roots := a.dueRoots(a.now)
	if len(roots) == 0 && a.OverLimit() {
		roots = a.takeEarly(&out.Evicted)
		out.Early = true
	}
	slices.SortFunc(roots, func(x, y *node) int { return cmp.Or(cmp.Compare(x.Start(), y.Start()), cmp.Compare(x.ID(), y.ID())) })
	var done []*node
	for _, root := range roots {
		reconcileTree(root)
		root.survey()
		done = a.count(root, out, done)
	}
	for _, n := range done {
		n.runFailed = n.Kind() == event.AgentFinished && n.ending() == endsWithError
		if n.ranTools != nil && a.stateOf(n.Bot()).hasToolSpans {
			n.ranTools = nil // the tools are counted from their own spans
		}
	}
	a.findHandovers(done, out, isHandoverTool)
	a.releaseAnswers(out)
	for _, e := range out.Exchanges {
		a.finalize(e)
		a.summarize(e)
	}
	findPurposes(done)
	out.Votes = a.resolveVotes(out, roots)
	a.decideLateScales(out.Votes)
	for _, n := range done {
		a.release(n)
	}
	a.expire()
	a.evict(&out.Evicted)
	return out
}

// dueRoots removes the spans whose wait ends by the given time from the heap, and returns them.
func (a *Assembler) dueRoots(end int64) (roots []*node) {
	for len(a.deadlines) > 0 && a.deadlines[0].due <= end {
		// New spans can postpone the deadlines of all waiting spans in their trace. Updating a
		// deadline only when it is reached keeps the total time linear in the number of spans.
		n := a.deadlines[0]
		if n.dueAt() > end {
			a.reschedule(n)
			continue
		}
		a.unschedule(n)
		roots = append(roots, n)
		if n.missing == nil || !n.missing.likelyTurn || n.isFinalRoot() {
			continue
		}
		// Count the steps of a running turn together. Otherwise its later steps would look like the
		// user's next turn.
		for _, sibling := range n.trace.spans.get(keyOf(n.Span.ParentID())).children {
			if sibling.scheduled && !sibling.isFinalRoot() {
				a.unschedule(sibling)
				roots = append(roots, sibling)
			}
		}
	}
	return roots
}
