package dedup

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// sendAll deduplicates one request.
func sendAll(t *testing.T, d *Deduplicator, all ...testSpan) []*Step {
	t.Helper()
	spans, err := span.ReadAll(spantest.Request(attrMap{"service.name": "shop"}, all...), false)
	require.NoError(t, err)
	return d.Request(span.ClassifyAll(spans, span.Path{}), AlreadyStored)
}

var usageRecord = attrMap{"gen_ai.request.model": "gpt-5", "gen_ai.usage.input_tokens": 100}

func TestWhichSpansRepeatACall(t *testing.T) {
	call := testSpan{"a/1", 100, 500, chatCall.With("gen_ai.response.id", "r")}
	for name, c := range map[string]struct {
		other   testSpan
		repeats bool
	}{
		"midpoint before the start": {testSpan{"b/2", 89, 109, chatCall}, false},
		"midpoint at the start":     {testSpan{"b/2", 90, 110, chatCall}, true},
		"midpoint at the end":       {testSpan{"b/2", 490, 510, chatCall}, true},
		"midpoint after the end":    {testSpan{"b/2", 491, 511, chatCall}, false},
		"same instrumentation":      {testSpan{"a/2", 200, 400, chatCall}, false},
		"other model":               {testSpan{"b/2", 200, 400, chatCall.With("gen_ai.request.model", "o3")}, false},
		"other input":               {testSpan{"b/2", 200, 400, chatCall.With("gen_ai.usage.input_tokens", 1)}, false},
		"other output":              {testSpan{"b/2", 200, 400, chatCall.With("output_tokens", 1)}, false},
		"same response":             {testSpan{"b/2", 200, 400, call.Attrs.With("output_tokens", 1)}, true},
		"other bot":                 {testSpan{"b/2", 200, 400, call.Attrs.With("bot.id", "bank")}, false},
		"record before the call":    {testSpan{"a/2", 90, 99, usageRecord}, false},
		"record at the start":       {testSpan{"a/2", 90, 100, usageRecord}, true},
		"brief record":              {testSpan{"a/2", 600, 700, usageRecord}, true},
		"long record":               {testSpan{"a/2", 600, 701, usageRecord}, false},
		"record half inside":        {testSpan{"a/2", 400, 600, usageRecord}, true},
		"record mostly outside":     {testSpan{"a/2", 401, 601, usageRecord}, false},
		"record of another trace":   {testSpan{"a/2", 500, 501, usageRecord.With("trace", 2)}, false},
		"record of another bot":     {testSpan{"a/2", 500, 501, usageRecord.With("bot.id", "bank")}, false},
		"record of another model":   {testSpan{"a/2", 500, 501, usageRecord.With("gen_ai.request.model", "o3")}, false},
		"record of other output":    {testSpan{"a/2", 500, 501, usageRecord.With("output_tokens", 1)}, false},
	} {
		t.Run(name, func(t *testing.T) {
			counted := filter(sendAll(t, &Deduplicator{}, call, c.other), nil)
			require.Equal(t, c.repeats, len(counted) == 1, "in one request")
			var d Deduplicator
			first, second := NewDelivery(), NewDelivery()
			send(t, &d, first, call)
			require.Equal(t, c.repeats, !send(t, &d, second, c.other).HasOwnEvent(), "in two requests")
			require.Equal(t, c.repeats, second.dependencies[first])
		})
	}
}

func TestRecordBelongsToTheCallThatEndsNearest(t *testing.T) {
	steps := sendAll(t, &Deduplicator{}, testSpan{"a/1", 0, 100, chatCall}, testSpan{"a/2", 1, 200, chatCall},
		testSpan{"a/3", 2, 300, chatCall}, testSpan{"a/4", 201, 202, usageRecord}, testSpan{"a/5", 203, 204, usageRecord})
	require.Same(t, steps[1], steps[3].DuplicateOf())
	require.Same(t, steps[2], steps[4].DuplicateOf(), "the nearest call already has a record")
}

func TestRunningTotalsLoseEachKindOfEarlierToken(t *testing.T) {
	spring := attrMap{"scope": "org.springframework.boot"}
	total := func(n int) attrMap {
		return spantest.Merged(spring, chatCall).With("gen_ai.usage.input_tokens", 100*n, "output_tokens", 20*n,
			"gen_ai.usage.cache_read_input_tokens", 7*n, "gen_ai.usage.cache_write_input_tokens", 5*n, "gen_ai.usage.reasoning_tokens", 3*n)
	}
	steps := sendAll(t, &Deduplicator{}, testSpan{"s/4<1", 4, 5, total(3)}, testSpan{"s/5<1", 6, 7, total(2)},
		testSpan{"s/2<1", 0, 1, total(1)}, testSpan{"s/3<1", 2, 3, spring.With("spring.ai.kind", "tool_call")})
	want := event.Tokens{Input: 200, Output: 40, CacheRead: 14, CacheWrite: 10, Reasoning: 6}
	require.Equal(t, want, steps[0].Usage())
	require.Equal(t, want, steps[1].Usage(), "no tool precedes this call")
}

func TestCanceledCallTimesOutAfterTenSecondsWithoutAResponse(t *testing.T) {
	canceled := chatCall.With("error", "AbortError")
	errorOf := func(milliseconds uint64, attrs attrMap) string {
		return send(t, &Deduplicator{}, AlreadyStored, testSpan{"a/1", 0, milliseconds, attrs}).ReportedError()
	}
	require.Equal(t, "timeout", errorOf(10_000, canceled))
	require.Empty(t, errorOf(9999, canceled))
	require.Empty(t, errorOf(10_000, chatCall))
	require.Empty(t, errorOf(10_000, canceled.With("gen_ai.response.id", "r")))
	require.Empty(t, errorOf(10_000, canceled.With("output_tokens", 1)))
	require.Empty(t, errorOf(10_000, canceled.With("gen_ai.operation.name", "execute_tool")))
}

func TestMissingParentRemembersTwiceAsManyCallsAsOtherSpans(t *testing.T) {
	for isCall, want := range map[bool]int{false: 64, true: 128} {
		var d Deduplicator
		for i := range 200 {
			d.await(1, descendant{bot: fmt.Sprint(i), call: isCall, delivery: AlreadyStored})
		}
		require.Len(t, d.current.descendants[1], want)
	}
}

func TestCallThatArrivesAfterItsRecordIsNotCountedAgain(t *testing.T) {
	for rotations := range 2 {
		var d Deduplicator
		send(t, &d, AlreadyStored, testSpan{"a/2", 100, 101, usageRecord})
		for range rotations {
			d.current.spans = nil
			d.rotate()
		}
		require.False(t, send(t, &d, AlreadyStored, testSpan{"a/1", 0, 100, chatCall}).HasOwnEvent(), rotations)
	}
}

func TestCallWithoutTokensRepeatsAnOverlappingCallWithTokens(t *testing.T) {
	withoutTokens := attrMap{"gen_ai.operation.name": "chat", "gen_ai.request.model": "gpt-5"}
	for name, c := range map[string]struct {
		first, second attrMap
		counted       int
	}{
		"only input tokens":       {chatCall, withoutTokens, 1},
		"only output tokens":      {withoutTokens.With("output_tokens", 1), withoutTokens, 1},
		"a reply without tokens":  {chatCall, withoutTokens.With("gen_ai.completion.0.content", "hi", "finish_reason", "stop"), 1},
		"model with its provider": {chatCall.With("gen_ai.request.model", "openai/gpt-5"), withoutTokens, 1},
		"both have tokens":        {chatCall, chatCall.With("output_tokens", 1), 2},
		"failed attempt":          {chatCall, withoutTokens.With("failed", true), 2},
		"other model":             {chatCall, withoutTokens.With("gen_ai.request.model", "o3"), 2},
	} {
		t.Run(name, func(t *testing.T) {
			steps := sendAll(t, &Deduplicator{}, testSpan{"a/1", 100, 500, c.first}, testSpan{"b/2", 200, 400, c.second})
			require.Len(t, filter(steps, nil), c.counted)
		})
	}
}

func TestLateSubagentIsCountedWithoutTheTokensThatItsParentHasReported(t *testing.T) {
	agent := attrMap{"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": "clerk", "gen_ai.usage.input_tokens": 100}
	var d Deduplicator
	require.True(t, send(t, &d, AlreadyStored, testSpan{"a/1", 0, 9, agent}).HasOwnCalls())

	subagent := send(t, &d, AlreadyStored, testSpan{"a/2<1", 1, 8, agent.With("gen_ai.agent.name", "refunds")})

	require.True(t, subagent.HasOwnEvent())
	require.False(t, subagent.HasOwnCalls())
}

func TestCallsNestedMoreThan64LevelsDeepStartANewTree(t *testing.T) {
	var nested []testSpan
	for i := range 70 {
		tool := attrMap{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": i}
		nested = append(nested, testSpan{fmt.Sprintf("a/%d<%d", i+1, i), 0, 9, tool})
	}
	var roots []int
	for i, s := range sendAll(t, &Deduplicator{}, nested...) {
		if s.Parent() == nil {
			roots = append(roots, i)
		}
	}
	require.Equal(t, []int{0, 64}, roots)
}

func TestShorterSpansAreCountedEvenIfThereAreMoreOfThem(t *testing.T) {
	steps := sendAll(t, &Deduplicator{}, testSpan{"a/1", 0, 300, chatCall},
		testSpan{"b/2", 50, 250, chatCall}, testSpan{"b/3", 1000, 1200, chatCall})
	require.Equal(t, steps[1:], filter(steps, nil))
}

func TestCallIsPairedWithTheUsageRecordThatEndsFirst(t *testing.T) {
	call := testSpan{"a/1", 100, 500, chatCall}
	for name, c := range map[string]struct{ paired, counted testSpan }{
		"different ends": {testSpan{"a/3", 500, 501, usageRecord}, testSpan{"a/2", 600, 601, usageRecord}},
		"same end":       {testSpan{"a/2", 500, 510, usageRecord}, testSpan{"a/3", 505, 510, usageRecord}},
	} {
		t.Run(name, func(t *testing.T) {
			counted := filter(sendAll(t, &Deduplicator{}, call, c.counted, c.paired), nil)
			require.Len(t, counted, 2)
			require.Equal(t, sendAll(t, &Deduplicator{}, c.counted)[0].ID(), counted[1].ID())
		})
	}
}
