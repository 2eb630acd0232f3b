package traces

import (
	"container/list"
	"time"
)

const (
	// late is how long a trace keeps its spans after the last one was counted, so that late spans still find their turn.
	late = 15 * time.Minute
	// remembered is how long a trace keeps its turns, so that votes can refer to them.
	remembered = 24 * time.Hour
	// maxTraces is how many traces are kept in memory before the oldest are evicted.
	maxTraces = 100_000
)

// retention decides how long traces stay in memory once all their spans are counted. A trace with uncounted spans is in neither queue
// and is never evicted: the rest of its spans would start a second trace, and its turn would count twice.
type retention struct {
	limit          int       // number of traces beyond which the queues are evicted
	recentTraces   list.List // traces that may still get late spans, oldest first
	finishedTraces list.List // traces that are kept only for votes, oldest first
}

// Evictions counts the traces that were dropped early because the limit was reached.
type Evictions struct {
	Finished int // traces that were kept only for votes
	Recent   int // traces that could still have received late spans
}

// expire moves traces from the recent queue to the finished queue, and out of memory, as they age.
func (c *Chats) expire() {
	for t := oldest(&c.recentTraces); t != nil && t.countedAt+int64(late) <= c.now; t = oldest(&c.recentTraces) {
		if len(t.turns) == 0 {
			c.drop(t)
			continue
		}
		t.keepTurns()
		t.enqueue(&c.finishedTraces)
	}
	for t := oldest(&c.finishedTraces); t != nil && t.countedAt+int64(remembered) <= c.now; t = oldest(&c.finishedTraces) {
		c.drop(t)
	}
}

// evict drops traces until the limit holds. Finished traces go first, because only a late vote can miss them.
func (c *Chats) evict() Evictions {
	from := func(queue *list.List) (n int) {
		for ; len(c.traces) > c.limit && queue.Len() > 0; n++ {
			c.drop(oldest(queue))
		}
		return n
	}
	return Evictions{Finished: from(&c.finishedTraces), Recent: from(&c.recentTraces)}
}

func (c *Chats) drop(t *tree) {
	t.dequeue()
	delete(c.traces, t.id)
	for _, turn := range t.turns {
		turn.forget(c)
	}
}

// keepTurns releases all spans except those by which votes name a turn.
func (t *tree) keepTurns() {
	known := map[string]*node{}
	for _, of := range t.turns {
		known[of.id] = &node{id: of.id, turn: of, done: true}
		if of.request != nil {
			of.request = &node{id: of.request.id, done: true}
		}
	}
	t.nodes = known
}

// oldest returns the first trace in a queue, or nil if the queue is empty.
func oldest(queue *list.List) *tree {
	if queue.Len() == 0 {
		return nil
	}
	t, _ := queue.Front().Value.(*tree)
	return t
}

// enqueue moves the trace to the back of a queue.
func (t *tree) enqueue(queue *list.List) {
	t.dequeue()
	t.queue, t.element = queue, queue.PushBack(t)
}

// dequeue removes the trace from its queue, if it is in one.
func (t *tree) dequeue() {
	if t.queue != nil {
		t.queue.Remove(t.element)
		t.queue, t.element = nil, nil
	}
}
