package traces

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// limitedChats wraps a TurnAssembler that has a small trace limit, and counts its events and evictions.
type limitedChats struct {
	*TurnAssembler
	clock     int64
	relations Deduplicator
	events    map[event.Kind]int
	evicted   Evictions
}

func newLimitedChats(limit int) *limitedChats {
	c := &limitedChats{TurnAssembler: NewTurnAssembler(), clock: int64(second) * 1e9, events: map[event.Kind]int{}}
	c.limit = limit
	return c
}

func (c *limitedChats) send(reports ...testSpan) {
	c.Add((&pipeline{}).spans(attrMap{"service.name": "shop"}, reports...), Path{}, c.clock)
}

func (c *limitedChats) wait(d time.Duration) {
	c.clock += int64(d)
	translator := Translator{Emit: func(_ *Step, e *event.Event, _ []byte) { c.events[e.Kind]++ }}
	for at, ok := c.NextDeadline(); ok && at <= c.clock; at, ok = c.NextDeadline() {
		whole := c.Complete(at, HandoverToolMatcher(nil))
		c.evicted.Finished += whole.Evicted.Finished
		c.evicted.Recent += whole.Evicted.Recent
		translator.TranslateCompleted(whole, &c.relations)
	}
}

func agentSpan(trace string) testSpan {
	return testSpan{"agents/1", 0, 8000, attrMap{"trace": trace, "gen_ai.operation.name": "invoke_agent", "gen_ai.conversation.id": trace}}
}

func callSpan(trace string) testSpan {
	return testSpan{"agents/2<1", 100, 1000, attrMap{"trace": trace, "gen_ai.operation.name": "chat", "gen_ai.request.model": "m", "gen_ai.conversation.id": trace}}
}

// completeTurns sends n conversation turns of one span each, and waits after each until it has been
// counted.
func (c *limitedChats) completeTurns(prefix string, n int) {
	for i := range n {
		c.send(agentSpan(fmt.Sprint(prefix, i)))
		c.wait(gracePeriod)
	}
}

func TestTurnInTwoRequestsCountsOnceAtTraceLimit(t *testing.T) {
	const limit = 10
	for name, c := range map[string]struct {
		quiet time.Duration // time without spans after the number of traces has reached the limit
		// The "open" field is the number of turns whose spans are split over two requests. The
		// "between" field is the number of other turns that complete between those requests.
		open, between int
	}{
		"finished turns fill the limit":       {quiet: 2 * lateSpanWindow, open: 5, between: 1},
		"recent turns fill the limit":         {open: 5, between: 1},
		"many turns complete in the meantime": {open: 5, between: 3 * limit},
		"open turns alone exceed the limit":   {open: 3 * limit, between: 1},
	} {
		t.Run(name, func(t *testing.T) {
			chats := newLimitedChats(limit)
			chats.completeTurns("day", limit)
			chats.wait(c.quiet)
			chats.completeTurns("night", 1)
			for i := range c.open {
				chats.send(callSpan(fmt.Sprint("open", i)))
			}
			chats.completeTurns("other", c.between)
			for i := range c.open {
				chats.send(agentSpan(fmt.Sprint("open", i)))
			}
			chats.wait(2 * maxParentWait)

			require.Equal(t, limit+1+c.open+c.between, chats.events[event.MessageUser])
			require.Equal(t, c.open, chats.events[event.LLMCalled])
			require.Len(t, chats.traces, limit)
		})
	}
}

func TestEvictionTakesOldestFinishedTracesFirst(t *testing.T) {
	chats := newLimitedChats(4)
	chats.completeTurns("old", 3)
	chats.wait(lateSpanWindow)
	chats.completeTurns("new", 3)
	require.Equal(t, Evictions{Finished: 2}, chats.evicted)

	vote := func(trace string) testSpan {
		return testSpan{"shop/9<1", 9000, 9001, attrMap{"trace": trace, "gen_ai.evaluation.name": "user_feedback", "gen_ai.evaluation.score.value": 1}}
	}
	chats.send(vote("old2"))
	chats.wait(gracePeriod)
	require.Equal(t, 1, chats.events[event.FeedbackGiven], "the newest finished turn still gets its vote")

	chats.completeTurns("more", 2)
	require.Equal(t, Evictions{Finished: 2, Recent: 2}, chats.evicted)
}
