package traces

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Each request is first lost, then retried, and then sent again.
func TestUsageRecordCountsOnlyIfItsCallHasNoSpan(t *testing.T) {
	const in = "gen_ai.usage.input_tokens"
	call, record := chats, attrMap{"gen_ai.response.model": "gpt-5-2026-01-01", in: 100}
	for name, c := range map[string]struct {
		spans []testSpan
		calls int
	}{
		"after its call":          {[]testSpan{{"s/1", 0, 100, call}, {"s/2", 104, 104, record}}, 1},
		"during its call":         {[]testSpan{{"s/1", 0, 100, call}, {"s/2", 10, 100, record}}, 1},
		"in a loop":               {[]testSpan{{"s/1", 0, 100, call}, {"s/2", 104, 104, record}, {"s/3", 110, 200, call}, {"s/4", 201, 201, record}}, 2},
		"after parallel calls":    {[]testSpan{{"s/1", 0, 100, call}, {"s/2", 0, 90, call}, {"s/3", 104, 104, record}, {"s/4", 105, 105, record}}, 2},
		"more records than calls": {[]testSpan{{"s/1", 0, 100, call}, {"s/2", 104, 104, record}, {"s/3", 900, 900, record}}, 2},
		"only records":            {[]testSpan{{"s/1", 0, 0, record}, {"s/2", 0, 0, record}}, 2},
		"before a call":           {[]testSpan{{"s/1", 0, 0, record}, {"s/2", 10, 100, call}}, 2},
		"other tokens":            {[]testSpan{{"s/1", 0, 100, call}, {"s/2", 104, 104, record.With(in, 101)}}, 2},
		"another model":           {[]testSpan{{"s/1", 0, 100, call}, {"s/2", 104, 104, record.With("gen_ai.response.model", "m")}}, 2},
		"another trace":           {[]testSpan{{"s/1", 0, 100, call}, {"s/2", 104, 104, record.With("trace", "b")}}, 2},
		"as slow as a call":       {[]testSpan{{"s/1", 0, 100, call}, {"s/2", 104, 200, record}}, 2},
	} {
		backwards := slices.Clone(c.spans)
		slices.Reverse(backwards)
		for way, requests := range map[string][][]testSpan{
			"together": {c.spans}, "alone": slices.Collect(slices.Chunk(c.spans, 1)), "backwards": slices.Collect(slices.Chunk(backwards, 1)),
		} {
			t.Run(name+"/"+way, func(t *testing.T) {
				var r pipeline
				for _, spans := range requests {
					r.lose(shop, spans...)
					r.send(shop, spans...)
					r.send(shop, spans...)
				}
				require.Len(t, slices.Compact(slices.Sorted(slices.Values(r.events))), c.calls)
			})
		}
	}
}

func TestCallKeepsItsDurationAndGetsTheDetailsOfItsUsageRecord(t *testing.T) {
	var r pipeline
	r.send(shop, testSpan{"s/1", 0, 100, chats.With("gen_ai.request.model", "deployment", "gen_ai.response.model", "gpt-5")},
		testSpan{"s/2", 104, 104, attrMap{"gen_ai.response.model": "gpt-5", "gen_ai.usage.input_tokens": 100, "gen_ai.usage.cost": 0.5}})
	require.Len(t, r.events, 1)
	require.Contains(t, r.events[0], "cost=0.5 duration=0.1 input_tokens=100 model=deployment")
}

func TestUsageRecordIsNoStepOfAToolLoop(t *testing.T) {
	record := attrMap{"gen_ai.response.model": "gpt-5", "gen_ai.usage.input_tokens": 100}
	events := chatEvents((&pipeline{}).spans(shop.With("bot.chats", "true"),
		testSpan{"s/1", 0, 900, attrMap{"gen_ai.conversation.id": "c"}},
		testSpan{"s/2<1", 0, 100, chats.With("llm.output_messages.0.message.tool_calls.0.tool_call.function.name", "search")},
		testSpan{"s/3<1", 101, 101, record},
		testSpan{"s/4<1", 500, 900, chats.With("gen_ai.input.messages",
			`[{"role":"user"},{"role":"assistant","parts":[{"type":"tool_call","name":"search"}]},{"role":"tool"}]`)}))
	require.Equal(t, 1, strings.Count(strings.Join(events, "\n"), "tool.called"), events)
	require.Equal(t, 2, strings.Count(strings.Join(events, "\n"), "llm.called"), events)
}
