package traces

import (
	"cmp"
	"container/heap"
	"container/list"
	"slices"
	"strings"
	"time"
)

const (
	// gracePeriod is how long a turn waits for more spans after its root span has arrived. Spans
	// arrive late if they come from other processes or if a Collector sends requests in parallel.
	gracePeriod = 5 * time.Second
	// parentTimeout is how long a span waits for its missing parent. It is long because a turn's
	// root span is sent only when the turn ends.
	parentTimeout = 10 * time.Minute
	// maxParentWait is the longest total time that a span waits for its missing parent. Each new
	// span of the trace restarts parentTimeout, so a trace that covers a whole session could
	// otherwise wait forever. On startup, a receiver replays stored spans for twice this duration.
	maxParentWait = 30 * time.Minute
	// maxPendingSpans limits the number of spans that wait for the rest of their turn. Above the
	// limit, the spans with the earliest deadlines are counted without waiting.
	maxPendingSpans = 200_000
)

// TurnAssembler assembles spans into conversation turns. A turn is represented by its root span, which
// arrives last, so TurnAssembler buffers spans until their turn is complete.
//
// TurnAssembler uses the timestamps passed to [TurnAssembler.Add] and never reads a clock, so all receivers that
// read the same spans find the same turns.
type TurnAssembler struct {
	now          int64 // Unix nanoseconds
	traces       map[string]*traceTree
	deadlines    deadlineHeap             // deadlines of the traces that have uncounted spans
	pendingSpans int                      // number of spans that are not counted yet
	recentTurns  map[conversation][]*turn // used to detect two instrumentations that report the same turn
	pendingVotes []vote                   // user feedback whose rated turn is not known yet

	retention
}

// conversation identifies a conversation. Its ID is unique only within one bot.
type conversation struct{ bot, id string }

// traceTree holds the spans of one trace.
type traceTree struct {
	id         string
	nodes      map[string]*node
	roots      []*node             // the topmost spans that still wait to be counted
	orphans    map[string][]*node  // waiting spans whose parent has not arrived, indexed by the parent's ID
	sockets    map[string]struct{} // IDs of spans that represent a WebSocket connection; their children do not wait for them
	lastSpanAt int64
	deadline   int64 // when the next waiting span must be counted, in Unix nanoseconds; 0 if no span is waiting

	queue     *list.List // the eviction queue that holds the trace; nil while it has uncounted spans
	element   *list.Element
	countedAt int64 // when the trace's last span was counted

	voice bool
	// conversation is the first conversation ID that any span of this trace had. It is used for the
	// turns of voice agents, whose turn spans have no conversation ID of their own.
	conversation string
	user         string
	turns        []*turn
}

// node is a span in a traceTree.
type node struct {
	*Step          // nil after the span has been counted
	id             string
	parent         *node
	ancestor       *node // shortcut to an ancestor, usually the topmost, so that root() need not visit every parent
	children       []*node
	arrivedAt      int64
	firstArrivalAt int64                  // earliest arrival time of the span and its descendants
	turn           *turn                  // the turn that the span belongs to, or nil
	firstTurn      *turn                  // the span's own turn, or else the first turn among its descendants
	request        *node                  // the enclosing HTTP server span, if any
	turns          map[conversation]*turn // set only on HTTP server spans: the turn that the request handled in each conversation
	counted        bool
}

// NewTurnAssembler returns an empty TurnAssembler.
func NewTurnAssembler() *TurnAssembler {
	return &TurnAssembler{traces: map[string]*traceTree{}, recentTurns: map[conversation][]*turn{}, retention: retention{limit: maxTraces}}
}

// Add buffers spans until their turn is complete. The parameter "at" is the time at which NATS
// stored the spans, in Unix nanoseconds.
func (c *TurnAssembler) Add(spans []*Span, path Path, at int64) {
	c.now = max(c.now, at)
	touched := map[*traceTree]struct{}{}
	for _, span := range spans {
		s := &Step{}
		s.recognize(span, path)
		id, _, _ := strings.Cut(s.id, "/")
		t := c.traces[id]
		if t == nil {
			t = &traceTree{id: id, nodes: map[string]*node{}, orphans: map[string][]*node{}}
			c.traces[id] = t
		}
		if t.add(s, c.now) {
			t.dequeue()
			c.pendingSpans++
			touched[t] = struct{}{}
		}
	}
	for t := range touched {
		c.schedule(t)
	}
}

// add inserts a span into the tree. It returns false if the tree already has a span with the same
// ID.
func (t *traceTree) add(s *Step, now int64) bool {
	if t.nodes[s.id] != nil {
		return false
	}
	n := &node{Step: s, id: s.id, arrivedAt: now, firstArrivalAt: now}
	t.nodes[s.id], t.lastSpanAt = n, now
	t.voice = t.voice || s.isVoiceAgent()
	t.conversation, t.user = cmp.Or(t.conversation, s.text(chat)), cmp.Or(t.user, s.text(user))
	if strings.HasPrefix(s.attrs.text("asgi.event.type"), "websocket.") {
		if t.sockets == nil {
			t.sockets = map[string]struct{}{}
		}
		t.sockets[s.parent] = struct{}{}
	}
	for _, child := range t.orphans[s.id] {
		child.parent, child.ancestor = n, n
		n.children, n.firstArrivalAt = append(n.children, child), min(n.firstArrivalAt, child.firstArrivalAt)
	}
	if len(n.children) > 0 {
		t.roots = slices.DeleteFunc(t.roots, func(o *node) bool { return o.parent == n })
	}
	delete(t.orphans, s.id)
	if parent := t.nodes[s.parent]; parent != nil && parent.root() != n { // malformed traces can contain cycles
		n.parent, n.ancestor = parent, parent
	}
	if n.parent != nil {
		n.parent.children = append(n.parent.children, n)
	}
	if n.parent == nil || n.parent.counted {
		t.roots = append(t.roots, n)
	}
	if n.parent == nil && s.parent != "" {
		t.orphans[s.parent] = append(t.orphans[s.parent], n)
	}
	return true
}

// root returns the outermost known ancestor of n. It caches the result in the nodes that it visits
// (path compression), because spans can be deeply nested.
func (n *node) root() *node {
	top := n
	for top.ancestor != nil {
		top = top.ancestor
	}
	for n != top {
		n, n.ancestor = n.ancestor, top
	}
	return top
}

// isFinalRoot reports whether the span n can be counted without waiting for its parent. This is so
// if, for example, it has no parent or its parent is in another process.
func (t *traceTree) isFinalRoot(n *node) bool {
	_, socket := t.sockets[n.Span.parent]
	switch {
	case n.parent != nil, n.Span.parent == "", n.remote, n.hasRemoteParent(), socket:
		return true
	case t.voice:
		return n.isVoiceTurn() && t.conversation != ""
	}
	return n.attrs.flag(langfuseRoot)
}

// dueAt returns when the span n, which has no uncounted parent, stops waiting and is counted. The
// time is in Unix nanoseconds. A span that still expects its parent waits longer.
func (t *traceTree) dueAt(n *node) int64 {
	if t.isFinalRoot(n) {
		return n.arrivedAt + int64(gracePeriod)
	}
	return max(n.arrivedAt, min(t.lastSpanAt+int64(parentTimeout), n.firstArrivalAt+int64(maxParentWait)))
}

// schedule computes the next deadline of a trace and adds it to the heap.
func (c *TurnAssembler) schedule(t *traceTree) {
	t.deadline = 0
	for _, n := range t.roots {
		if at := t.dueAt(n); t.deadline == 0 || at < t.deadline {
			t.deadline = at
		}
	}
	if t.deadline != 0 {
		heap.Push(&c.deadlines, deadline{t.deadline, t})
	}
}

// NextDeadline returns the earliest time at which buffered spans or user feedback are counted even
// if nothing else arrives. It returns false if nothing is buffered.
func (c *TurnAssembler) NextDeadline() (at int64, ok bool) {
	for len(c.deadlines) > 0 && !c.deadlines[0].isCurrent() {
		heap.Pop(&c.deadlines)
	}
	if len(c.deadlines) > 0 {
		at, ok = c.deadlines[0].at, true
	}
	if len(c.pendingVotes) > 0 {
		if late := c.pendingVotes[0].arrivedAt + int64(parentTimeout); !ok || late < at {
			at, ok = late, true
		}
	}
	return at, ok
}

// deadline is the time at which some buffered spans of a trace stop waiting and are counted.
type deadline struct {
	at    int64
	trace *traceTree
}

// isCurrent reports whether the trace still has this deadline. Rescheduling leaves outdated entries
// in the heap.
func (a deadline) isCurrent() bool { return a.trace.deadline == a.at }

// deadlineHeap implements heap.Interface, with the earliest deadline first.
type deadlineHeap []deadline

func (h deadlineHeap) Len() int { return len(h) }
func (h deadlineHeap) Less(i, j int) bool {
	return h[i].at < h[j].at || h[i].at == h[j].at && h[i].trace.id < h[j].trace.id
}
func (h deadlineHeap) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h *deadlineHeap) Push(a any)   { *h = append(*h, a.(deadline)) } //nolint:errcheck // the heap holds no other type
func (h *deadlineHeap) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}
