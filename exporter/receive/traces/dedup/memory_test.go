package dedup

import (
	"errors"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

type (
	testSpan = spantest.Span
	attrMap  = spantest.Attrs
)

var chatCall = attrMap{"gen_ai.operation.name": "chat", "gen_ai.request.model": "gpt-5", "gen_ai.usage.input_tokens": 100}

// send deduplicates a request with one span.
func send(t *testing.T, d *Deduplicator, from *Delivery, s testSpan) *Step {
	t.Helper()
	spans, err := span.ReadAll(spantest.Request(attrMap{"service.name": "shop"}, s), false)
	require.NoError(t, err)
	return d.Request(span.ClassifyAll(spans, span.Path{}), from)[0]
}

func TestFullDeduplicatorNeedsLittleMemory(t *testing.T) {
	testutil.Slow(t)
	const rememberedPerRequest = 60
	memory := &Deduplicator{}
	before := spantest.LiveHeap()
	for n := range 2 * maxRemembered / rememberedPerRequest {
		spans, err := span.ReadAll(receivetest.SpanLoad{Turns: 10}.Request(n), false)
		require.NoError(t, err)
		memory.Request(span.ClassifyAll(spans, span.Path{}), AlreadyStored)
	}
	require.Less(t, spantest.LiveHeap()-before, int64(20<<20))
	runtime.KeepAlive(memory)
}

// The Deduplicator bounds its memory by keeping two generations of spans. A duplicate is still
// detected after one generation has filled up, but not after two.
func TestSpansAreForgottenAfterTwoGenerations(t *testing.T) {
	tool := attrMap{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "search"}
	inner, outer := testSpan{"a/2<1", 1, 8, tool}, testSpan{"b/1", 0, 9, tool}
	for _, two := range [][2]testSpan{{inner, outer}, {outer, inner}, {{"a/2", 1, 8, chatCall}, {"b/1", 0, 9, chatCall}}} {
		for full, want := range []bool{false, false, true} {
			var d Deduplicator
			others := NewDelivery()
			require.True(t, send(t, &d, AlreadyStored, two[0]).HasOwnEvent())
			largest := 0
			for i := range full * maxRemembered {
				d.await(digest(i+1), descendant{delivery: others})
				largest = max(largest, len(d.current.spans)+len(d.current.descendants))
			}
			require.LessOrEqual(t, largest, maxRemembered)
			countedAgain := send(t, &d, AlreadyStored, two[1]).HasOwnEvent()
			require.Equal(t, want, countedAgain, "%v after %d memories", two, full)
		}
	}
}

func TestTotalIsDroppedIfItsCallsWereForgotten(t *testing.T) {
	var d Deduplicator
	countsTotal := func(agent string) bool {
		run := chatCall.With("trace", agent, "gen_ai.operation.name", "invoke_agent", "gen_ai.agent.name", agent)
		return send(t, &d, AlreadyStored, testSpan{"sdk/1", 0, 9, run}).HasOwnCalls()
	}
	send(t, &d, AlreadyStored, testSpan{"sdk/2<1", 1, 8, chatCall.With("trace", "clerk")})
	send(t, &d, AlreadyStored, testSpan{"sdk/3<2", 1, 8, chatCall.With("trace", "planner")})
	lost := NewDelivery()
	send(t, &d, lost, testSpan{"sdk/2<1", 1, 8, chatCall.With("trace", "writer")})
	require.Error(t, lost.Finish(t.Context(), errors.New("not stored")))
	for range 2 { // each round has the effect of maxRemembered further spans
		d.current.spans = nil
		d.rotate()
	}
	require.Empty(t, d.previous.descendants)

	require.False(t, countsTotal("clerk"))
	send(t, &d, AlreadyStored, testSpan{"sdk/2<1", 0, 9, attrMap{"trace": "planner"}})
	require.False(t, countsTotal("planner"), "a plain span lies between the run and its call")
	require.True(t, countsTotal("writer"), "the call was never stored")
}

func TestEvidenceOnAgentsIsBounded(t *testing.T) {
	var forgotten forgottenCalls
	for i := range 2*maxForgottenParents + 1 {
		forgotten.add(parentOfCall{span: digest(i + 1)})
	}
	require.Equal(t, maxForgottenParents+1, len(forgotten.current)+len(forgotten.previous))

	var agents instrumentedAgents
	for i := range maxInstrumentedAgents + 1 {
		agents.add(agentKey{bot: digest(i)})
	}
	require.Equal(t, maxInstrumentedAgents, agents.runs.Len())
}

func TestSegmentMemoryIsBounded(t *testing.T) {
	var m segmentMemory
	name := newSegment("acme")
	for id := range digest(3 * maxRemembered) {
		m.put(id+1, name)
	}
	require.Equal(t, 2*maxRemembered, len(m.current)+len(m.previous))
	require.Equal(t, name, m.get(maxRemembered+1))
	require.Zero(t, m.get(maxRemembered))
}
