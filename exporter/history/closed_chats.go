package history

import (
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// ClosedChats counts the chats of a replay by the hours in which they began and closed. It shows which days have the outcomes of
// chats whose beginning the replay may have missed.
type ClosedChats map[chatSpan]int

// chatSpan holds the ends of two hours.
type chatSpan struct {
	pair          metric.Pair
	began, closed int64
}

func (c ClosedChats) observe(f *session.Fact) {
	const hour = int64(time.Hour)
	for i := range f.Closed {
		chat := &f.Closed[i]
		c[chatSpan{chat.Pair, chat.Start - chat.Start%hour + hour, stepOf(f.Clock).Start()/hour*hour + hour}]++
	}
}

// hasCutChats reports whether more than one in a thousand chats of a bot and channel may be incomplete, among those that closed
// in r. On a large messenger, a few users never let their chat time out.
func (c ClosedChats) hasCutChats(r Range, mayBeCut func(open Range) bool) bool {
	const tolerance = 1000
	balance := map[metric.Pair]int{}
	for span, n := range c {
		if !r.Overlaps(Range{span.closed - int64(time.Hour), span.closed}) {
			continue
		}
		balance[span.pair] += n
		if mayBeCut(Range{span.began - int64(time.Hour), span.closed}) {
			balance[span.pair] -= tolerance * n
		}
	}
	for _, n := range balance {
		if n < 0 {
			return true
		}
	}
	return false
}
