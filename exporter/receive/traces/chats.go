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
	// settling is how long the spans of a turn may come after its outermost one, as they do from other processes, or where a
	// Collector sends in parallel.
	settling = 5 * time.Second
	// patience is how long a span waits for the one around it: that of a turn comes when it ends.
	patience = 10 * time.Minute
	// longest is how long it waits if more of the trace keeps coming, as of one that holds a whole session. Receivers that begin read
	// what came in twice that time.
	longest = 30 * time.Minute
	// maxWaiting is how many spans may wait for the rest of their turn. Beyond it, those that are due first are counted as they are.
	maxWaiting = 200_000
)

// Chats keeps spans until they are whole: a turn of a conversation is its outermost span, and that comes last. Time is that of what
// is taken, so that whoever takes the same spans finds the same turns.
type Chats struct {
	now    int64 // Unix nanoseconds
	traces map[string]*tree
	due    schedule                 // what counts then
	waits  int                      // spans that do not count yet
	recent map[conversation][]*turn // by which two instrumentations are found that report the same
	votes  []vote                   // whose turn is not known yet

	retention
}

// conversation is known to one assistant.
type conversation struct{ bot, id string }

// tree holds the spans of a trace.
type tree struct {
	id      string
	nodes   map[string]*node
	tops    []*node             // around which no span is known, and that are not counted
	waiting map[string][]*node  // tops by the parent that they lack
	sockets map[string]struct{} // spans that end with a connection
	news    int64
	next    int64 // when something is due; 0 for nothing

	queue     *list.List // the queue of retention that holds the trace; nil while it has uncounted spans
	element   *list.Element
	countedAt int64 // when its last span was counted

	voice        bool
	conversation string // of agents that talk, whose turns do not say it
	user         string
	turns        []*turn
}

// node is a span in a tree.
type node struct {
	*Step    // nil once it is counted
	id       string
	parent   *node
	above    *node // a span around it, often the outermost: see top
	children []*node
	came     int64
	since    int64                  // when the first of it and those within it came
	turn     *turn                  // to which it belongs; nil for none
	within   *turn                  // the first that is known within it, or its own
	request  *node                  // the server's span around it
	turns    map[conversation]*turn // in a server's span, those of its request
	done     bool
}

// NewChats returns one that knows no spans.
func NewChats() *Chats {
	return &Chats{traces: map[string]*tree{}, recent: map[conversation][]*turn{}, retention: retention{limit: maxTraces}}
}

// Take adds spans that were stored at a time, in Unix nanoseconds.
func (c *Chats) Take(spans []*Span, path Path, at int64) {
	c.now = max(c.now, at)
	touched := map[*tree]struct{}{}
	for _, span := range spans {
		s := &Step{}
		s.recognise(span, path)
		id, _, _ := strings.Cut(s.id, "/")
		t := c.traces[id]
		if t == nil {
			t = &tree{id: id, nodes: map[string]*node{}, waiting: map[string][]*node{}}
			c.traces[id] = t
		}
		if t.add(s, c.now) {
			t.dequeue()
			c.waits++
			touched[t] = struct{}{}
		}
	}
	for t := range touched {
		c.plan(t)
	}
}

// add puts a span in its place, and reports whether it is new.
func (t *tree) add(s *Step, now int64) bool {
	if t.nodes[s.id] != nil {
		return false
	}
	n := &node{Step: s, id: s.id, came: now, since: now}
	t.nodes[s.id], t.news = n, now
	t.voice = t.voice || s.talks()
	t.conversation, t.user = cmp.Or(t.conversation, s.text(chat)), cmp.Or(t.user, s.text(user))
	if strings.HasPrefix(s.is.text("asgi.event.type"), "websocket.") {
		if t.sockets == nil {
			t.sockets = map[string]struct{}{}
		}
		t.sockets[s.parent] = struct{}{}
	}
	for _, child := range t.waiting[s.id] {
		child.parent, child.above = n, n
		n.children, n.since = append(n.children, child), min(n.since, child.since)
	}
	if len(n.children) > 0 {
		t.tops = slices.DeleteFunc(t.tops, func(o *node) bool { return o.parent == n })
	}
	delete(t.waiting, s.id)
	if parent := t.nodes[s.parent]; parent != nil && parent.top() != n { // a trace may name a span as its own ancestor
		n.parent, n.above = parent, parent
	}
	if n.parent != nil {
		n.parent.children = append(n.parent.children, n)
	}
	if n.parent == nil || n.parent.done {
		t.tops = append(t.tops, n)
	}
	if n.parent == nil && s.parent != "" {
		t.waiting[s.parent] = append(t.waiting[s.parent], n)
	}
	return true
}

// top returns the outermost span that is known around one, and remembers the way: spans may lie deep in each other.
func (n *node) top() *node {
	top := n
	for top.above != nil {
		top = top.above
	}
	for n != top {
		n, n.above = n.above, top
	}
	return top
}

// isSure reports whether nothing more is to come around a span that is the outermost so far.
func (t *tree) isSure(n *node) bool {
	_, socket := t.sockets[n.Span.parent]
	switch {
	case n.parent != nil, n.Span.parent == "", n.remote, n.serves(), socket:
		return true
	case t.voice:
		return n.isVoiceTurn() && t.conversation != ""
	}
	return n.is.flag(langfuseRoot)
}

// dueAt returns when a span that is the outermost so far counts as it is.
func (t *tree) dueAt(n *node) int64 {
	if t.isSure(n) {
		return n.came + int64(settling)
	}
	return max(n.came, min(t.news+int64(patience), n.since+int64(longest)))
}

// plan finds out when something of a trace is due.
func (c *Chats) plan(t *tree) {
	t.next = 0
	for _, n := range t.tops {
		if at := t.dueAt(n); t.next == 0 || at < t.next {
			t.next = at
		}
	}
	if t.next != 0 {
		heap.Push(&c.due, appointment{t.next, t})
	}
}

// Due returns when something counts that has come, whether more comes or not; false where there is nothing.
func (c *Chats) Due() (at int64, ok bool) {
	for len(c.due) > 0 && !c.due[0].holds() {
		heap.Pop(&c.due)
	}
	if len(c.due) > 0 {
		at, ok = c.due[0].at, true
	}
	if len(c.votes) > 0 {
		if late := c.votes[0].came + int64(patience); !ok || late < at {
			at, ok = late, true
		}
	}
	return at, ok
}

// appointment is when something of a trace is due.
type appointment struct {
	at int64
	of *tree
}

// holds reports whether it was not planned anew.
func (a appointment) holds() bool { return a.of.next == a.at }

// schedule is a heap.
type schedule []appointment

func (h schedule) Len() int { return len(h) }
func (h schedule) Less(i, j int) bool {
	return h[i].at < h[j].at || h[i].at == h[j].at && h[i].of.id < h[j].of.id
}
func (h schedule) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h *schedule) Push(a any)   { *h = append(*h, a.(appointment)) } //nolint:errcheck // it holds nothing else
func (h *schedule) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}
