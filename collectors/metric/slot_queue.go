package metric

import (
	"cmp"
	"strings"
)

// slotQueue is a heap of label values in the order in which they are retired: by their last use, and
// then alphabetically. Using a value does not update the queue, which keeps counting fast. An entry's
// time can therefore be too early, and is corrected when the entry reaches the front.
type slotQueue []slot

func (q *slotQueue) Len() int { return len(*q) }

func (q *slotQueue) Less(i, k int) bool {
	s, o := &(*q)[i], &(*q)[k]
	return cmp.Or(cmp.Compare(s.lastUsed, o.lastUsed), strings.Compare(s.a, o.a), strings.Compare(s.b, o.b)) < 0
}

func (q *slotQueue) Swap(i, k int) { (*q)[i], (*q)[k] = (*q)[k], (*q)[i] }

func (q *slotQueue) Push(s any) { *q = append(*q, s.(slot)) } //nolint:errcheck // only slots are pushed

func (q *slotQueue) Pop() any {
	last := (*q)[len(*q)-1]
	*q = swapRemove(*q, len(*q)-1)
	return last
}
