package turns

import (
	"container/heap"
	"time"
)

const (
	// GracePeriod is how long a turn waits for more spans after its root span has arrived. Spans
	// arrive late if they come from other processes or if a Collector sends requests in parallel.
	GracePeriod = 5 * time.Second
	// minGracePeriod is the grace period while the waiting spans exceed their memory limit.
	minGracePeriod = time.Second
	// ParentTimeout is how long a span waits for its missing parent. It is long because a turn's
	// root span is sent only when the turn ends.
	ParentTimeout = 10 * time.Minute
	// MaxParentWait is the longest total time that a span waits for its missing parent. Each new
	// span of the trace restarts ParentTimeout, so a trace that covers a whole session could
	// otherwise wait forever. On startup, a receiver replays stored spans for twice this duration.
	MaxParentWait = 30 * time.Minute
)

// isFinalRoot reports whether the span can be counted without waiting for its parent. This is so
// if, for example, it has no parent or its parent is in another process.
func (n *node) isFinalRoot() bool {
	switch {
	case n.parent != nil, n.IsRoot(), n.missing != nil && n.missing.longLived:
		return true
	case n.trace.voice:
		return n.IsVoiceTurn() && n.trace.conversation != ""
	}
	return n.IsLangfuseRoot(n.chat.id != "")
}

// dueAt returns when a span that has no waiting parent stops waiting and is counted. The time is in
// Unix nanoseconds. A span that still expects its parent waits longer.
func (n *node) dueAt() int64 {
	if n.isFinalRoot() {
		return n.arrivedAt + int64(GracePeriod)
	}
	due := n.firstArrivalAt + int64(MaxParentWait)
	if n.missing == nil || !n.missing.likelyTurn {
		due = min(due, n.trace.lastSpanAt+int64(ParentTimeout))
	}
	return max(n.arrivedAt, due)
}

// schedule adds a span to the heap of deadlines.
func (a *Assembler) schedule(n *node) {
	n.due = n.dueAt()
	heap.Push(&a.deadlines, n)
	a.setInGracePeriod(n, n.isFinalRoot())
}

// reschedule updates the deadline of a span, if it has one. Call it when the deadline may have
// moved earlier. A later deadline is noticed when the old deadline is reached.
func (a *Assembler) reschedule(n *node) {
	if n.scheduled {
		n.due = n.dueAt()
		heap.Fix(&a.deadlines, int(n.heapIndex))
		a.setInGracePeriod(n, n.isFinalRoot())
	}
}

func (a *Assembler) unschedule(n *node) {
	if n.scheduled {
		heap.Remove(&a.deadlines, int(n.heapIndex))
		a.setInGracePeriod(n, false)
	}
}

func (a *Assembler) setInGracePeriod(n *node, in bool) {
	switch {
	case in && !n.inGracePeriod:
		a.inGracePeriod++
	case !in && n.inGracePeriod:
		a.inGracePeriod--
	}
	n.inGracePeriod = in
}

// deadlineHeap implements heap.Interface, with the earliest deadline first.
type deadlineHeap []*node

func (h deadlineHeap) Len() int           { return len(h) }
func (h deadlineHeap) Less(i, j int) bool { return h[i].due < h[j].due }

func (h deadlineHeap) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].heapIndex = int32(i)
	h[j].heapIndex = int32(j)
}

func (h *deadlineHeap) Push(x any) {
	n, _ := x.(*node)
	n.scheduled = true
	n.heapIndex = int32(len(*h))
	*h = append(*h, n)
}

func (h *deadlineHeap) Pop() any {
	last := len(*h) - 1
	n := (*h)[last]
	n.scheduled = false
	(*h)[last] = nil
	*h = (*h)[:last]
	return n
}
