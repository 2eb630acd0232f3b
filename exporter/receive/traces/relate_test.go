package traces

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

var (
	shop   = is{"service.name": "shop"}
	chats  = is{"gen_ai.operation.name": "chat", "gen_ai.request.model": "gpt-5", "gen_ai.usage.input_tokens": 100}
	agent  = is{"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": "refunds", "gen_ai.conversation.id": "c"}
	summed = is{"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": "refunds", "gen_ai.conversation.id": "c", "gen_ai.usage.input_tokens": 100}
)

// Reports of one call, or of one run, may come in several requests, in any order. Each may get lost, and comes again, or come twice.
func TestRequests(t *testing.T) {
	silent, tool := is{"gen_ai.operation.name": "chat", "gen_ai.request.model": "gpt-5"}, is{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "search"}
	got := map[string][]string{}
	for name, reports := range map[string][]report{
		"one in the other":                                  {{"a/2<1", 1, 8, chats}, {"b/1", 0, 9, chats}},
		"one in the other, which has no tokens":             {{"a/2<1", 1, 8, chats}, {"b/1", 0, 9, silent}},
		"one in the other, which has all tokens":            {{"a/2<1", 1, 8, silent}, {"b/1", 0, 9, chats}},
		"one in the other, with a step between":             {{"a/3<2", 2, 7, tool}, {"http/2<1", 1, 8, is{}}, {"b/1", 0, 9, tool}},
		"a search in another":                               {{"a/2<1", 1, 8, tool}, {"b/1", 0, 9, is{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "other"}}},
		"side by side":                                      {{"a/2", 1, 8, chats}, {"b/1", 0, 9, chats}},
		"side by side, the nearest":                         {{"a/1", 0, 100, chats}, {"a/2", 50, 60, chats}, {"b/3", 51, 59, chats}, {"b/4", 0, 80, chats}},
		"two calls":                                         {{"a/2", 1, 8, chats}, {"b/1", 10, 19, chats}},
		"a run, by who asks for it and by who does it":      {{"a/2<1", 1, 8, agent}, {"b/1", 0, 9, agent}},
		"an agent with the tokens of its calls":             {{"a/3<2", 1, 8, chats}, {"a/2<1", 1, 8, is{}}, {"a/1", 0, 9, summed}},
		"an agent that uses a tool, with tokens of no call": {{"a/2<1", 1, 8, tool}, {"a/1", 0, 9, summed}},
	} {
		for way, order := range map[string]func([]report){"": func([]report) {}, ", backwards": slices.Reverse[[]report]} {
			reports := slices.Clone(reports)
			order(reports)
			var r requests
			for _, one := range reports {
				r.lose(shop, one)
				r.send(shop, one)
				stored := len(r.events)
				r.send(shop, one)
				require.Subset(t, r.events[:stored], r.events[stored:], "what comes again is the same")
				r.events = r.events[:stored]
			}
			got[name+way] = append(r.events, r.refused...)
		}
	}
	requireEvents(t, "testdata/requests.txtar", got)
}

// What earlier requests told is known while a memory fills up, and while the next one does; then it is forgotten.
func TestMemoryWraps(t *testing.T) {
	tool := is{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "search"}
	inner, outer := report{"a/2<1", 1, 8, tool}, report{"b/1", 0, 9, tool}
	for _, two := range [][2]report{{inner, outer}, {outer, inner}, {{"a/2", 1, 8, chats}, {"b/1", 0, 9, chats}}} {
		for full, want := range []int{1, 1, 2} {
			r, others := requests{}, NewDelivery()
			r.send(shop, two[0])
			for i := range full * maxRemembered {
				r.earlier.await(fmt.Sprint("other ", i), descendant{from: others})
				require.LessOrEqual(t, len(r.earlier.now.came)+len(r.earlier.now.within), maxRemembered)
			}
			r.send(shop, two[1])
			require.Len(t, r.events, want, "%v after %d memories", two, full)
		}
	}
}

// Another bot has its own view of a call that a gateway passes on.
func TestOtherBot(t *testing.T) {
	r := requests{}
	r.send(is{"service.name": "gateway"}, report{"a/2<1", 1, 8, chats})
	r.send(shop, report{"b/1", 0, 9, chats})
	require.Len(t, r.events, 2)
}

// What is left out for an earlier request gets no answer of success unless that one is stored.
func TestDelivery(t *testing.T) {
	r := requests{}
	first, second, third := NewDelivery(), NewDelivery(), NewDelivery()
	mark := func(d *Delivery, one report) bool {
		return r.translator().Translate(r.spans(shop, one), &r.earlier, d)[0].counts()
	}
	inner, outer := report{"a/2<1", 1, 8, chats}, report{"b/1", 0, 9, chats}
	require.True(t, mark(first, inner))
	require.False(t, mark(second, outer))
	answer := make(chan error)
	go func() { answer <- second.Ends(t.Context(), nil) }()
	require.ErrorContains(t, first.Ends(t.Context(), errors.New("NATS is away")), "NATS is away")
	require.ErrorContains(t, <-answer, "another request was not stored")
	require.True(t, mark(third, outer), "it counts when it comes again")

	gone, cancel := context.WithCancel(t.Context())
	cancel()
	fourth := NewDelivery()
	require.False(t, mark(fourth, inner))
	require.ErrorIs(t, fourth.Ends(gone, nil), context.Canceled)
}

// equalCalls returns as many calls as given, all at once and with the same tokens, each with two reports.
func equalCalls(n uint64) (reports []report) {
	for i := range n {
		reports = append(reports, report{fmt.Sprint("outer/o", i), i, 2*n + i, chats}, report{fmt.Sprint("inner/i", i), i + 1, 2*n - i, chats})
	}
	return reports
}

// Equal calls at once stay apart.
func TestEqualCalls(t *testing.T) {
	for _, n := range []uint64{50, 10_000} {
		r := requests{}
		r.send(shop, equalCalls(n)...)
		require.Len(t, r.events, int(n))
	}
	r := requests{}
	for i := range uint64(50) {
		r.send(shop, report{fmt.Sprint("a/", i), i, 100, chats})
	}
	require.Len(t, r.events, 50)
}

// Whatever spans say of each other, each is looked at once, and none is refused: circles, strangers, and the same id again.
func TestAnyTrace(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		id := rapid.SampledFrom([]string{"1", "2", "3", "4", "5", "6"})
		value := rapid.SampledFrom([]any{"chat", "tool", "AGENT", "invoke_agent", "execute_tool", "acompletion", 100, 0, -1, 2.5, "100", "", "{", `{"usage":1}`, "LLM", "embeddings"})
		attribute := rapid.SampledFrom(slices.Sorted(maps.Keys(kept)))
		r := requests{}
		for range rapid.IntRange(1, 3).Draw(t, "requests") {
			var reports []report
			for range rapid.IntRange(1, 8).Draw(t, "spans") {
				all := is{"gen_ai.operation.name": value.Draw(t, "operation"), "gen_ai.request.model": "m", "gen_ai.usage.input_tokens": value.Draw(t, "tokens")}
				for range rapid.IntRange(0, 4).Draw(t, "attributes") {
					all[attribute.Draw(t, "attribute")] = value.Draw(t, "value")
				}
				from := rapid.Uint64Range(0, 20).Draw(t, "from")
				reports = append(reports, report{id.Draw(t, "scope") + "/" + id.Draw(t, "id") + "<" + id.Draw(t, "parent"), from, from + rapid.Uint64Range(0, 20).Draw(t, "took"), all})
			}
			r.send(shop, reports...)
		}
		require.False(t, len(r.refused) > 0, r.refused)
	})
}

// A trace may name a span as its own ancestor.
func TestCircle(t *testing.T) {
	r := requests{}
	r.send(shop, report{"s/1<2", 0, 9, is{}}, report{"s/2<1", 0, 9, is{}}, report{"s/3<1", 0, 9, chats})
	require.Len(t, r.events, 1)
}
