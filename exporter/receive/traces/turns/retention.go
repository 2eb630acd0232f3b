package turns

import (
	"container/list"
	"slices"
	"time"
)

const (
	// LateSpanWindow is how long a trace remembers its spans after the last span was counted, so
	// that late spans still find their turn and repeated spans are ignored.
	LateSpanWindow = 15 * time.Minute
	// VoteWindow is how long a trace keeps its conversation turns after its last span was counted,
	// so that user feedback can still be matched to a turn.
	VoteWindow = 24 * time.Hour
)

// MemoryLimits limits the memory of an Assembler. The sizes are estimates in bytes.
type MemoryLimits struct {
	InGracePeriod int   // number of root spans that wait only for late spans
	Waiting       int64 // the contents of the spans that are not counted yet
	Traces        int64 // all traces, without the contents of their spans
	WithoutTurns  int64 // the part of "traces" for counted traces that contain no turn
}

var defaultLimits = MemoryLimits{InGracePeriod: 2000, Waiting: 128 << 20, Traces: 128 << 20, WithoutTurns: 16 << 20}

// Estimates of the memory that a trace needs after its spans have been counted.
const (
	bytesPerTrace    = 256
	bytesPerNode     = 256
	bytesPerSpan     = 32
	bytesPerTurn     = 512
	bytesPerResponse = 64
)

// bytesPerWaitingSpan estimates the memory of the Step and the node of a waiting span.
const bytesPerWaitingSpan = 512

// retention decides how long traces stay in memory. Each trace is in one of four queues.
//
// An open trace is never dropped, because its remaining spans would start a second trace and its
// turn would be counted twice. If necessary, its spans are counted early instead.
type retention struct {
	Limits        MemoryLimits
	waitingBytes  int64
	inGracePeriod int

	open         traceQueue // traces with spans that are not counted yet
	withoutTurns traceQueue // counted traces without a turn, which may still get late spans
	recent       traceQueue // counted traces with a turn, which may still get late spans
	finished     traceQueue // traces that are kept only to match user feedback
}

// Evictions counts the traces that were affected by a memory limit.
type Evictions struct {
	WithoutTurns int // dropped traces that contained no turn
	Finished     int // dropped traces that were kept only to match user feedback
	Recent       int // dropped traces with a turn that could still have received late spans
	Open         int // traces whose spans were counted while they were still waiting for a parent span
}

// retain accounts for a span that starts to wait.
func (a *Assembler) retain(n *node) {
	n.size = n.Size() + bytesPerWaitingSpan
	a.waitingBytes += n.size
	n.trace.waiting++
	a.open.put(n.trace)
}

// release frees the contents of a counted span. Only its key, turn and request are remembered.
func (a *Assembler) release(n *node) {
	t := n.trace
	a.waitingBytes -= n.size
	if n.missing != nil { // the node stays as a child of a placeholder
		t.keptNodes += 2
	} else if n.shared == n {
		t.keptNodes++
	}
	n.Step = nil
	n.parent = nil
	n.ancestor = nil
	n.children = nil
	n.missing = nil
	n.contents = nil
	t.spans.put(n.key, n.shared)
	t.waiting--
	if t.waiting > 0 {
		a.open.put(t)
		return
	}
	t.countedAt = a.now
	t.spans.shrink()
	if len(t.turns) == 0 {
		a.withoutTurns.put(t)
	} else {
		a.recent.put(t)
	}
}

// expire frees the memory of old traces. After LateSpanWindow, a trace keeps only its turns. After
// VoteWindow, it is dropped.
func (a *Assembler) expire() {
	expired := func(q *traceQueue, window time.Duration) bool {
		return q.Len() > 0 && q.oldest().countedAt+int64(window) <= a.now
	}
	for expired(&a.withoutTurns, LateSpanWindow) {
		a.drop(a.withoutTurns.oldest())
	}
	for expired(&a.recent, LateSpanWindow) {
		t := a.recent.oldest()
		t.forgetInnerSpans()
		a.finished.put(t)
	}
	for expired(&a.finished, VoteWindow) {
		a.drop(a.finished.oldest())
	}
}

func (r *retention) tracesExceedLimit() bool {
	return r.open.size+r.withoutTurns.size+r.finished.size+r.recent.size > r.Limits.Traces
}

// evict drops counted traces until the limits are met, starting with the least useful traces.
func (a *Assembler) evict(count *Evictions) {
	exceedsEitherLimit := func() bool { return a.withoutTurns.size > a.Limits.WithoutTurns || a.tracesExceedLimit() }
	for a.withoutTurns.Len() > 0 && exceedsEitherLimit() {
		a.drop(a.withoutTurns.oldest())
		count.WithoutTurns++
	}
	for a.finished.Len() > 0 && a.tracesExceedLimit() {
		a.drop(a.finished.oldest())
		count.Finished++
	}
	for a.recent.Len() > 0 && a.tracesExceedLimit() {
		a.drop(a.recent.oldest())
		count.Recent++
	}
}

// OverLimit reports whether the open traces exceed a memory limit, so that [Assembler.Complete]
// counts some of their spans early.
func (a *Assembler) OverLimit() bool {
	return a.inGracePeriod > a.Limits.InGracePeriod || a.waitingBytes > a.Limits.Waiting || a.open.size > a.Limits.Traces
}

// IsEmpty reports whether no trace, turn or vote is left, and no memory is accounted for.
func (a *Assembler) IsEmpty() bool {
	for _, q := range []*traceQueue{&a.open, &a.withoutTurns, &a.recent, &a.finished} {
		if q.Len() != 0 || q.size != 0 {
			return false
		}
	}
	retained := len(a.traces) + len(a.recentTurns) + len(a.responses)
	waiting := len(a.deadlines) + len(a.deferred) + a.votes.waiting()
	return retained+waiting == 0 && a.waitingBytes == 0 && a.inGracePeriod == 0
}

// takeEarly ends the wait of some spans to free memory, and returns the topmost of them. It first
// shortens the grace period of complete turns, which is almost harmless and does not count as an
// eviction. Otherwise, it takes all spans of the trace that has been open the longest.
func (a *Assembler) takeEarly(count *Evictions) (roots []*node) {
	next := a.deadlines[0].due
	isDueSoon := next <= a.now+int64(GracePeriod-minGracePeriod)
	if a.inGracePeriod > a.Limits.InGracePeriod || isDueSoon {
		return a.dueRoots(next)
	}
	for _, e := range a.open.oldest().spans.entries {
		if n := e.value; n.scheduled {
			a.unschedule(n)
			roots = append(roots, n)
		}
	}
	if slices.ContainsFunc(roots, func(n *node) bool { return !n.isFinalRoot() }) {
		count.Open++
	}
	return roots
}

func (a *Assembler) drop(t *traceTree) {
	t.queue.remove(t)
	delete(a.traces, t.key)
	a.forgetResponses(t)
	for _, dropped := range t.turns {
		of := dropped.conversation
		a.recentTurns[of] = slices.DeleteFunc(a.recentTurns[of], func(o *Turn) bool { return o == dropped })
		if len(a.recentTurns[of]) == 0 {
			delete(a.recentTurns, of)
		}
	}
}

// forgetInnerSpans keeps only the spans by which user feedback can refer to a turn, and the missing
// parents that a turn needs for its answer.
func (t *traceTree) forgetInnerSpans() {
	var kept smallMap[key, *node]
	for _, e := range t.spans.entries {
		n := e.value
		if n.key != e.key { // an inner span, which shares the node of an outer span
			continue
		}
		if n.turn != nil || n.request != nil || slices.ContainsFunc(n.children, (*node).awaitsParent) {
			kept.put(e.key, n)
		}
	}
	kept.shrink()
	t.spans = kept
}

// traceQueue is a list of traces, oldest first, with the sum of their estimated sizes.
type traceQueue struct {
	list.List
	size int64
}

func (q *traceQueue) oldest() *traceTree {
	t, _ := q.Front().Value.(*traceTree)
	return t
}

// put moves a trace to the back of the queue, unless it is in the queue already, and updates its size.
func (q *traceQueue) put(t *traceTree) {
	if t.queue != q {
		if t.queue != nil {
			t.queue.remove(t)
		}
		t.queue = q
		t.element = q.PushBack(t)
		t.size = 0
	}
	size := int64(bytesPerTrace + (len(t.spans.entries)+len(t.spans.index))*bytesPerSpan + t.keptNodes*bytesPerNode +
		len(t.turns)*bytesPerTurn + len(t.responses)*bytesPerResponse + len(t.conversation) + len(t.user))
	q.size += size - t.size
	t.size = size
}

func (q *traceQueue) remove(t *traceTree) {
	q.Remove(t.element)
	q.size -= t.size
}
