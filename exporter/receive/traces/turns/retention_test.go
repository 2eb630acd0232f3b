package turns

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

type (
	testSpan = spantest.Span
	attrMap  = spantest.Attrs
)

func decode(reports ...testSpan) []*span.Span {
	spans, err := span.ReadAll(spantest.Request(attrMap{"service.name": "shop"}, reports...), false)
	if err != nil {
		panic(err) // the test's spans are invalid
	}
	return spans
}

// limitedChats wraps a Assembler that has a small trace limit, and counts its events and evictions.
type limitedChats struct {
	*Assembler
	clock   int64
	events  map[event.Kind]int
	evicted Evictions
}

func newLimitedChats(limit int) *limitedChats {
	c := &limitedChats{Assembler: NewAssembler(), clock: int64(spantest.StartSecond) * 1e9, events: map[event.Kind]int{}}
	c.Limits.Traces = int64(limit * (bytesPerTrace + bytesPerNode + bytesPerTurn + 2*bytesPerSpan + 16))
	return c
}

func (c *limitedChats) send(reports ...testSpan) {
	c.Add(decode(reports...), span.Path{}, c.clock)
}

func (c *limitedChats) wait(d time.Duration) {
	c.clock += int64(d)
	for at, ok := c.NextDeadline(); ok && at <= c.clock; at, ok = c.NextDeadline() {
		whole := c.Complete(at, HandoverToolMatcher(nil))
		c.evicted.Finished += whole.Evicted.Finished
		c.evicted.Recent += whole.Evicted.Recent
		c.evicted.WithoutTurns += whole.Evicted.WithoutTurns
		c.evicted.Open += whole.Evicted.Open
		c.countEvents(whole)
	}
}

func (c *limitedChats) countEvents(completed *Completed) {
	for _, s := range completed.Steps {
		c.events[s.Kind()]++
	}
	for _, e := range completed.Exchanges {
		if e.Asked {
			c.events[event.MessageUser]++
		}
		if e.Answered {
			c.events[event.MessageBot]++
		}
	}
	for _, v := range completed.Votes {
		if v.Turn != nil {
			c.events[event.FeedbackGiven]++
		}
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
		c.wait(GracePeriod)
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
		"finished turns fill the limit":       {quiet: 2 * LateSpanWindow, open: 5, between: 1},
		"recent turns fill the limit":         {open: 5, between: 1},
		"many turns complete in the meantime": {open: 5, between: 3 * limit},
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
			chats.wait(2 * MaxParentWait)

			require.Equal(t, limit+1+c.open+c.between, chats.events[event.MessageUser])
			require.Equal(t, c.open, chats.events[event.LLMCalled])
			require.Len(t, chats.traces, limit)
		})
	}
}

func TestEvictionTakesOldestFinishedTracesFirst(t *testing.T) {
	chats := newLimitedChats(4)
	chats.completeTurns("old", 3)
	chats.wait(LateSpanWindow)
	chats.completeTurns("new", 3)
	require.Equal(t, Evictions{Finished: 2}, chats.evicted)

	vote := func(trace string) testSpan {
		return testSpan{"shop/9<1", 9000, 9001, attrMap{"trace": trace, "gen_ai.evaluation.name": "user_feedback", "gen_ai.evaluation.score.value": 1}}
	}
	chats.send(vote("old2"))
	chats.wait(GracePeriod)
	require.Equal(t, 1, chats.events[event.FeedbackGiven], "the newest finished turn still gets its vote")

	chats.completeTurns("more", 2)
	require.Equal(t, Evictions{Finished: 2, Recent: 2}, chats.evicted)
}

func plainSpan(trace string) testSpan {
	return testSpan{"http/1", 0, 10, attrMap{"trace": trace, "server": true, "http.request.method": "GET"}}
}

func TestTracesWithoutTurnsAreEvictedFirst(t *testing.T) {
	chats := newLimitedChats(4)
	chats.completeTurns("old", 1)
	chats.wait(LateSpanWindow)
	chats.completeTurns("new", 2)

	for i := range 100 {
		chats.send(plainSpan(fmt.Sprint("health", i)))
		chats.wait(GracePeriod)
	}

	require.Equal(t, Evictions{WithoutTurns: 98}, chats.evicted, "the last two fit into the space of a fourth turn")
}

func TestTurnsThatAreCountedEarlyStillCountOnce(t *testing.T) {
	const turns = 30
	chats := newLimitedChats(2 * turns)
	chats.Limits.Waiting = 10 * (decode(callSpan("open00"))[0].Size() + bytesPerWaitingSpan + 50)
	for i := range turns {
		chats.send(callSpan(fmt.Sprintf("open%02d", i)))
		chats.wait(0)
		require.LessOrEqual(t, chats.waitingBytes, chats.Limits.Waiting)
	}
	require.Equal(t, Evictions{Open: turns - 10}, chats.evicted)
	require.Zero(t, chats.events[event.MessageBot], "no turn has ended")

	for i := range turns {
		chats.send(agentSpan(fmt.Sprintf("open%02d", i)))
		chats.wait(GracePeriod)
	}

	for _, kind := range []event.Kind{event.MessageUser, event.MessageBot, event.LLMCalled} {
		require.Equal(t, turns, chats.events[kind], kind)
	}
}

// The limits apply to estimates, so the real memory must not exceed the estimates by much.
func TestHeapStaysWithinTheLimits(t *testing.T) {
	testutil.Slow(t)
	tenSpans := func(root testSpan) []testSpan {
		spans := []testSpan{root}
		for i := 2; i <= 10; i++ {
			spans = append([]testSpan{{fmt.Sprintf("db/%02d<1", i), 1, 2, attrMap{"trace": root.Attrs["trace"]}}}, spans...)
		}
		return spans
	}
	for name, trace := range map[string]func(id string) []testSpan{
		"finished turns":       func(id string) []testSpan { return tenSpans(agentSpan(id)) },
		"traces without turns": func(id string) []testSpan { return tenSpans(plainSpan(id)) },
		"missing parents":      func(id string) []testSpan { return []testSpan{callSpan(id)} },
		"remote parents": func(id string) (spans []testSpan) {
			for i := range 10 {
				spans = append(spans, testSpan{fmt.Sprintf("http/%d<p%[1]d", i), 0, 1, plainSpan(id).Attrs})
			}
			return spans
		},
		"one endless trace": func(id string) []testSpan {
			return []testSpan{{"agents/" + id + "<session", 0, 1, attrMap{"gen_ai.operation.name": "invoke_agent", "gen_ai.conversation.id": id}}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			heap := func() int64 {
				var m runtime.MemStats
				runtime.GC()
				runtime.ReadMemStats(&m)
				return int64(m.HeapAlloc)
			}
			before, c := heap(), NewAssembler()
			c.Limits = MemoryLimits{InGracePeriod: 1000, Waiting: 1 << 20, Traces: 4 << 20, WithoutTurns: 4 << 20}
			for i := range int64(20_000) {
				now := i * int64(10*time.Millisecond)
				c.Add(decode(trace(fmt.Sprintf("%08d", i))...), span.Path{}, now)
				for at, ok := c.NextDeadline(); ok && at <= now; at, ok = c.NextDeadline() {
					c.Complete(at, HandoverToolMatcher(nil))
				}
			}
			used := heap() - before
			t.Log(used>>10, "KiB")
			require.Less(t, used, (c.Limits.Waiting+c.Limits.Traces)*5/4)
			runtime.KeepAlive(c)
		})
	}
}

// BenchmarkOpenTrace reports the time per span of one trace whose root span never arrives. The time
// must not grow with the size of the trace.
func BenchmarkOpenTrace(b *testing.B) {
	for _, size := range []int{10_000, 100_000} {
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			var spans []*span.Span
			for i := range size / 2 {
				spans = append(spans, decode(testSpan{fmt.Sprintf("agents/c%07d<a%07d", i, i), 0, 1, attrMap{}},
					testSpan{fmt.Sprintf("agents/a%07d<session", i), 0, 1, attrMap{"gen_ai.conversation.id": "c"}})...)
			}
			for b.Loop() {
				c := NewAssembler()
				for i := 0; i < size; i += 10 {
					c.Add(spans[i:i+10], span.Path{}, int64(i)*int64(time.Millisecond))
					for c.OverLimit() {
						c.Complete(0, HandoverToolMatcher(nil))
					}
				}
				c.Complete(int64(time.Hour), HandoverToolMatcher(nil))
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*size), "ns/span")
		})
	}
}

func TestCompleteTurnsGiveWayToRunningTurns(t *testing.T) {
	chats := newLimitedChats(100)
	chats.send(callSpan("running"))
	chats.Limits.Waiting = 3 * chats.waitingBytes

	for i := range 10 {
		chats.send(agentSpan(fmt.Sprint("complete", i)))
		chats.wait(minGracePeriod)
	}

	require.Zero(t, chats.evicted)
	require.Zero(t, chats.events[event.LLMCalled], "the running turn still waits for its root span")
	require.LessOrEqual(t, chats.waitingBytes, chats.Limits.Waiting)
}

func TestGracePeriodIsShorterUnderHeavyTraffic(t *testing.T) {
	chats := newLimitedChats(100)
	chats.Limits.InGracePeriod = 3

	for i := range 10 {
		chats.send(agentSpan(fmt.Sprint("turn", i)))
		chats.wait(time.Millisecond)
	}

	require.Equal(t, 10-3, chats.events[event.MessageBot])
	require.Zero(t, chats.evicted)
}

func TestMemoryForScoresIsLimited(t *testing.T) {
	chats := newLimitedChats(1)
	chats.completeTurns("rated", 1)
	var spans []*span.Span
	for i := range maxWithdrawableVotes + 1 {
		for _, target := range []string{fmt.Sprintf(`"traceId": "%x"`, fmt.Sprintf("%-16s", "rated0")), `"sessionId": "unknown"`} {
			score, err := span.DecodeScore(fmt.Appendf(nil, `{"id": "%d", %s, "name": "thumbs", "value": 1}`, i, target), time.Unix(0, chats.clock))
			require.NoError(t, err)
			spans = append(spans, score.Span)
		}
	}
	chats.Add(spans, span.Path{}, chats.clock)
	chats.Complete(chats.clock, HandoverToolMatcher(nil))
	require.Equal(t, 2*maxPendingVotes, chats.Waiting())
	require.Equal(t, maxWithdrawableVotes, chats.votes.scores.withdrawable.Len())
}
