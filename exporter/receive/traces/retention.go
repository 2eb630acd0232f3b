package traces

import (
	"container/list"
	"time"
)

const (
	// lateSpanWindow is how long a trace keeps its spans after the last span was counted, so that
	// late spans still find their turn.
	lateSpanWindow = 15 * time.Minute
	// voteWindow is how long a trace keeps its conversation turns after its last span was counted,
	// so that user feedback can still be matched to a turn.
	voteWindow = 24 * time.Hour
	// maxTraces is the number of traces in memory above which the oldest are evicted. Traces with
	// uncounted spans are never evicted, so the limit can be exceeded.
	maxTraces = 100_000
)

// retention decides how long traces stay in memory once all their spans are counted. A trace with
// uncounted spans is never evicted, because its remaining spans would start a second trace and its
// turn would be counted twice.
type retention struct {
	limit          int       // number of traces in memory above which the oldest are evicted
	recentTraces   list.List // traces that may still get late spans, oldest first
	finishedTraces list.List // traces that are kept only to match user feedback, oldest first
}

// Evictions counts the traces that were dropped from memory early because there were more than
// maxTraces.
type Evictions struct {
	Finished int // traces that were kept only to match user feedback
	Recent   int // traces that could still have received late spans
}

// expire frees the memory of old traces. After lateSpanWindow, a trace keeps only its turns. After
// voteWindow, it is dropped.
func (c *TurnAssembler) expire() {
	for t := oldest(&c.recentTraces); t != nil && t.countedAt+int64(lateSpanWindow) <= c.now; t = oldest(&c.recentTraces) {
		if len(t.turns) == 0 {
			c.drop(t)
			continue
		}
		t.releaseSpans()
		t.enqueue(&c.finishedTraces)
	}
	for t := oldest(&c.finishedTraces); t != nil && t.countedAt+int64(voteWindow) <= c.now; t = oldest(&c.finishedTraces) {
		c.drop(t)
	}
}

// evict drops the oldest traces while there are more than the limit. Traces that are kept only to
// match user feedback go first. Traces with uncounted spans are never dropped, so the number of
// traces can stay above the limit.
func (c *TurnAssembler) evict() Evictions {
	from := func(queue *list.List) (n int) {
		for ; len(c.traces) > c.limit && queue.Len() > 0; n++ {
			c.drop(oldest(queue))
		}
		return n
	}
	return Evictions{Finished: from(&c.finishedTraces), Recent: from(&c.recentTraces)}
}

func (c *TurnAssembler) drop(t *traceTree) {
	t.dequeue()
	delete(c.traces, t.id)
	for _, turn := range t.turns {
		turn.forget(c)
	}
}

// releaseSpans frees a trace's spans. It keeps only the IDs by which user feedback can refer to a
// turn.
func (t *traceTree) releaseSpans() {
	known := map[string]*node{}
	for _, of := range t.turns {
		known[of.id] = &node{id: of.id, turn: of, counted: true}
		if of.request != nil {
			of.request = &node{id: of.request.id, counted: true}
		}
	}
	t.nodes = known
}

// oldest returns the first trace in a queue, or nil if the queue is empty.
func oldest(queue *list.List) *traceTree {
	if queue.Len() == 0 {
		return nil
	}
	t, _ := queue.Front().Value.(*traceTree)
	return t
}

// enqueue moves the trace to the back of a queue.
func (t *traceTree) enqueue(queue *list.List) {
	t.dequeue()
	t.queue, t.element = queue, queue.PushBack(t)
}

// dequeue removes the trace from its queue, if it is in one.
func (t *traceTree) dequeue() {
	if t.queue != nil {
		t.queue.Remove(t.element)
		t.queue, t.element = nil, nil
	}
}
