package traces

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

// agentRunSpans returns an LLM call and the run around it, which both report 1,000 tokens.
func agentRunSpans(agent string, trace int) (call, run testSpan) {
	shared := attrMap{"trace": trace, "gen_ai.usage.input_tokens": 1000}
	start := uint64(trace) * 100
	call = llmSpan("sdk/2<1", start+1, start+8, shared, attrMap{"gen_ai.request.model": "m"})
	run = testSpan{"sdk/1", start, start + 9, spantest.Merged(shared, attrMap{"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": agent})}
	return call, run
}

// countsTotal sends a run without its call, and reports whether its tokens are counted.
func (r *pipeline) countsTotal(t *testing.T, bot attrMap, run testSpan) bool {
	t.Helper()
	r.payloads = nil
	r.send(bot, run)
	require.Len(t, r.dataOf(t, "agent.finished", "result"), 1)
	return len(r.dataOf(t, "llm.called", "input_tokens")) > 0
}

// behindLoadBalancer returns the pipeline of one of several receivers.
func behindLoadBalancer() *pipeline {
	r := &pipeline{}
	r.memory.HadCallsElsewhere = func(string, time.Duration) bool { return true }
	return r
}

func TestSingleReceiverCountsTheTotalOfEveryRunWithoutCalls(t *testing.T) {
	var r pipeline
	call, instrumented := agentRunSpans("clerk", 2)
	call.Attrs["gen_ai.agent.name"] = "clerk"
	r.send(shop, call)
	_, earlier := agentRunSpans("clerk", 1)
	require.True(t, r.countsTotal(t, shop, earlier))
	require.False(t, r.countsTotal(t, shop, instrumented))
	_, later := agentRunSpans("clerk", 3)
	require.True(t, r.countsTotal(t, shop, later))
}

func TestSingleReceiverDropsTheTotalOfARunWithDetachedCalls(t *testing.T) {
	for name, c := range map[string]struct {
		id    string
		trace int
	}{
		"lost context":    {"sdk/2", 9},
		"filtered parent": {"sdk/2<7", 1},
	} {
		t.Run(name, func(t *testing.T) {
			var r pipeline
			call, run := agentRunSpans("clerk", 1)
			r.send(shop, testSpan{c.id, call.From, call.To, call.Attrs.With("gen_ai.agent.name", "clerk", "trace", c.trace)})
			require.False(t, r.countsTotal(t, shop, run))
			_, run = agentRunSpans("clerk", 2)
			require.True(t, r.countsTotal(t, shop, run))
		})
	}
}

func TestTotalOfAnInstrumentedAgentIsDroppedIfItsCallsWentElsewhere(t *testing.T) {
	r := behindLoadBalancer()
	call, run := agentRunSpans("clerk", 1)
	r.send(shop, call, run)

	_, run = agentRunSpans("clerk", 2)
	require.False(t, r.countsTotal(t, shop, run))

	_, run = agentRunSpans("hosted", 3)
	require.True(t, r.countsTotal(t, shop, run), "another agent of the bot has no spans for its calls")

	_, run = agentRunSpans("clerk", 4)
	require.True(t, r.countsTotal(t, attrMap{"service.name": "bank"}, run), "another bot's agent has the same name")

	_, run = agentRunSpans("clerk", 5)
	run.Attrs["gen_ai.request.model"] = "local"
	require.True(t, r.countsTotal(t, shop, run), "the agent uses another model")
}

func TestCallThatNamesItsAgentShowsThatTheAgentIsInstrumented(t *testing.T) {
	r := behindLoadBalancer()
	call, _ := agentRunSpans("clerk", 1)
	call.Attrs["gen_ai.agent.name"] = "clerk"
	r.send(shop, call)
	_, run := agentRunSpans("clerk", 2)
	require.False(t, r.countsTotal(t, shop, run))
	_, run = agentRunSpans("hosted", 3)
	require.True(t, r.countsTotal(t, shop, run))
}

func TestTotalsCountAgainOnceAnAgentsCallsStayAway(t *testing.T) {
	r := behindLoadBalancer()
	call, run := agentRunSpans("clerk", 1)
	r.send(shop, call, run)
	const maxRunsWithoutCalls = 30
	for i := range maxRunsWithoutCalls + 2 {
		_, run = agentRunSpans("clerk", 2+i)
		require.Equal(t, i >= maxRunsWithoutCalls, r.countsTotal(t, shop, run), i)
	}
}

func TestSpanStreamCountsTheTotalOfEveryRunWithoutCalls(t *testing.T) {
	call, first := agentRunSpans("clerk", 1)
	_, second := agentRunSpans("clerk", 2)
	counts := replay(t, []recorded{{0, packedPath, span.Pack((&pipeline{}).spans(shop, call, first, second))}}, 2*turns.GracePeriod)
	require.InDelta(t, 2000, counts["bot_llm_input_tokens_total"], 0)
}
