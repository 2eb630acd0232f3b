package traces

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
)

var (
	shop   = attrMap{"service.name": "shop"}
	chats  = attrMap{"gen_ai.operation.name": "chat", "gen_ai.request.model": "gpt-5", "gen_ai.usage.input_tokens": 100}
	agent  = attrMap{"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": "refunds", "gen_ai.conversation.id": "c"}
	summed = attrMap{"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": "refunds", "gen_ai.conversation.id": "c", "gen_ai.usage.input_tokens": 100}
)

// The spans that describe one activity may arrive in separate requests and in any order. Each
// request is first lost, then retried, and then sent again.
func TestDuplicatesAreDetectedAcrossRequests(t *testing.T) {
	silent, tool := attrMap{"gen_ai.operation.name": "chat", "gen_ai.request.model": "gpt-5"}, attrMap{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "search"}
	got := map[string][]string{}
	for name, reports := range map[string][]testSpan{
		"one in the other":                                  {{"a/2<1", 1, 8, chats}, {"b/1", 0, 9, chats}},
		"one in the other, which has no tokens":             {{"a/2<1", 1, 8, chats}, {"b/1", 0, 9, silent}},
		"one in the other, which has all tokens":            {{"a/2<1", 1, 8, silent}, {"b/1", 0, 9, chats}},
		"one in the other, with a step between":             {{"a/3<2", 2, 7, tool}, {"http/2<1", 1, 8, attrMap{}}, {"b/1", 0, 9, tool}},
		"a search in another":                               {{"a/2<1", 1, 8, tool}, {"b/1", 0, 9, attrMap{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "other"}}},
		"side by side":                                      {{"a/2", 1, 8, chats}, {"b/1", 0, 9, chats}},
		"side by side, the nearest":                         {{"a/1", 0, 100, chats}, {"a/2", 50, 60, chats}, {"b/3", 51, 59, chats}, {"b/4", 0, 80, chats}},
		"two calls":                                         {{"a/2", 1, 8, chats}, {"b/1", 10, 19, chats}},
		"a run, by who asks for it and by who does it":      {{"a/2<1", 1, 8, agent}, {"b/1", 0, 9, agent}},
		"an agent with the tokens of its calls":             {{"a/3<2", 1, 8, chats}, {"a/2<1", 1, 8, attrMap{}}, {"a/1", 0, 9, summed}},
		"an agent that uses a tool, with tokens of no call": {{"a/2<1", 1, 8, tool}, {"a/1", 0, 9, summed}},
	} {
		for way, order := range map[string]func([]testSpan){"": func([]testSpan) {}, ", backwards": slices.Reverse[[]testSpan]} {
			reports := slices.Clone(reports)
			order(reports)
			var r pipeline
			for _, one := range reports {
				r.lose(shop, one)
				r.send(shop, one)
				stored := len(r.events)
				r.send(shop, one)
				require.Subset(t, r.events[:stored], r.events[stored:], "a repeated request must produce the same events")
				r.events = r.events[:stored]
			}
			got[name+way] = append(r.events, r.rejected...)
		}
	}
	requireEvents(t, "testdata/requests.txtar", got)
}

func TestSpansOfDifferentBotsAreNotDuplicates(t *testing.T) {
	r := pipeline{}
	r.send(attrMap{"service.name": "gateway"}, testSpan{"a/2<1", 1, 8, chats})
	r.send(shop, testSpan{"b/1", 0, 9, chats})
	require.Len(t, r.events, 2)
}

// A request's span is dropped because it duplicates a span of an earlier request. If the earlier
// request then cannot be stored, the later request must fail too, so that its sender retries.
func TestRequestFailsIfItsDependencyWasNotStored(t *testing.T) {
	r := pipeline{}
	first, second, third := dedup.NewDelivery(), dedup.NewDelivery(), dedup.NewDelivery()
	mark := func(d *dedup.Delivery, one testSpan) bool {
		return r.translator().Translate(r.spans(shop, one), &r.memory, d)[0].HasOwnEvent()
	}
	inner, outer := testSpan{"a/2<1", 1, 8, chats}, testSpan{"b/1", 0, 9, chats}
	require.True(t, mark(first, inner))
	require.False(t, mark(second, outer))
	answer := make(chan error)
	go func() { answer <- second.Finish(t.Context(), nil) }()
	require.ErrorContains(t, first.Finish(t.Context(), errors.New("not connected to NATS")), "not connected to NATS")
	require.ErrorContains(t, <-answer, "a concurrent request that reported the same calls failed")
	require.True(t, mark(third, outer), "the span is counted when it is retried")

	gone, cancel := context.WithCancel(t.Context())
	cancel()
	fourth := dedup.NewDelivery()
	require.False(t, mark(fourth, inner))
	require.ErrorIs(t, fourth.Finish(gone, nil), context.Canceled)
}

// equalCalls returns n concurrent LLM calls with identical token counts, each reported by two
// instrumentations.
func equalCalls(n uint64) (reports []testSpan) {
	for i := range n {
		reports = append(reports, testSpan{fmt.Sprint("outer/o", i), i, 2*n + i, chats}, testSpan{fmt.Sprint("inner/i", i), i + 1, 2*n - i, chats})
	}
	return reports
}

func TestIdenticalConcurrentCallsAreCountedSeparately(t *testing.T) {
	many := uint64(10_000)
	if testing.Short() {
		many = 500
	}
	for _, n := range []uint64{50, many} {
		r := pipeline{}
		r.send(shop, equalCalls(n)...)
		require.Len(t, r.events, int(n))
	}
	r := pipeline{}
	for i := range uint64(50) {
		r.send(shop, testSpan{fmt.Sprint("a/", i), i, 100, chats})
	}
	require.Len(t, r.events, 50)
}

func TestParentCycleIsCountedOnce(t *testing.T) {
	r := pipeline{}
	r.send(shop, testSpan{"s/1<2", 0, 9, attrMap{}}, testSpan{"s/2<1", 0, 9, attrMap{}}, testSpan{"s/3<1", 0, 9, chats})
	require.Len(t, r.events, 1)
}

func TestEmptySpanIsNoCallIfItAccompaniesACall(t *testing.T) {
	empty := attrMap{"gen_ai.operation.name": "chat"}
	call := testSpan{"a/1", 10, 900, chats}
	reader := func(attrs attrMap) testSpan { return testSpan{"a/2", 5, 1000, attrs} }
	for name, c := range map[string]struct {
		spans []testSpan
		want  string
	}{
		"beside the call":             {[]testSpan{call, reader(empty)}, "call ok"},
		"in another trace":            {[]testSpan{call, reader(empty.With("trace", 2))}, "call ok"},
		"the call's span ends early":  {[]testSpan{{"a/1", 0, 2, chats.With("answer began", 300)}, reader(empty)}, "call ok"},
		"both spans record the error": {[]testSpan{{"a/1", 0, 2, chats.With("thrown after", 990, "failed", true)}, reader(empty.With("error", "Boom"))}, "call Boom"},

		"alone":                    {[]testSpan{reader(empty)}, "call ok"},
		"after the call":           {[]testSpan{call, {"a/2", 901, 2000, empty}}, "call ok, call ok"},
		"beside an empty span":     {[]testSpan{{"a/1", 10, 900, empty}, reader(empty)}, "call ok, call ok"},
		"two beside one call":      {[]testSpan{call, reader(empty), {"a/3", 5, 1000, empty}}, "call ok, call ok"},
		"only it records an error": {[]testSpan{call, reader(empty.With("error", "Boom"))}, "call Boom, call ok"},
		"other instrumentation":    {[]testSpan{call, {"b/2", 5, 1000, empty}}, "call ok, call ok"},
		"other conversation":       {[]testSpan{call, reader(empty.With("session.id", "d"))}, "call ok, call ok"},
		"it has a model":           {[]testSpan{call, reader(empty.With("gen_ai.request.model", "m"))}, "call ok, call ok"},
		"it has a provider":        {[]testSpan{call, reader(empty.With("gen_ai.provider.name", "p"))}, "call ok, call ok"},
		"it has tokens":            {[]testSpan{call, reader(empty.With("gen_ai.usage.input_tokens", 5))}, "call ok, call ok"},
		"it has output":            {[]testSpan{call, reader(empty.With("answer began", 5))}, "call ok, call ok"},
		"it has input":             {[]testSpan{call, reader(empty.With("gen_ai.input.messages", `[{"role":"user"}]`))}, "call ok, call ok"},
	} {
		t.Run(name, func(t *testing.T) {
			var r pipeline
			r.send(shop, c.spans...)
			require.Equal(t, c.want, outcomes(r.events))
		})
	}
}
