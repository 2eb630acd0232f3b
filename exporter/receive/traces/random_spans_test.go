package traces

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

// randomCall returns the attributes of an LLM call with random roles, finish reason and tool request.
func randomCall(r *rand.Rand) attrMap {
	attrs := attrMap{"gen_ai.operation.name": "chat", "gen_ai.request.model": fmt.Sprint("m", r.IntN(2)), "gen_ai.conversation.id": "c0"}
	for _, option := range []struct {
		name   string
		values []string
	}{
		{"gen_ai.input.messages", []string{prompt("system"), prompt("user"), prompt("user assistant user"), prompt("user assistant tool")}},
		{"llm.finish_reason", []string{"stop", "tool_calls"}},
		{"llm.output_messages.0.message.tool_calls.0.tool_call.function.name", []string{"search", "transfer_to_human"}},
		{"error", []string{"timeout"}},
	} {
		if i := r.IntN(len(option.values) + 3); i < len(option.values) {
			attrs[option.name] = option.values[i]
		}
	}
	return attrs
}

// requireConsistentEvents checks that no event is repeated, and that no turn is answered before its user message.
func requireConsistentEvents(t *testing.T, events []event.Event, seed uint64) {
	t.Helper()
	byID := map[string]event.Event{}
	for _, e := range events {
		require.NotContains(t, byID, e.ID, "seed %d: the event is repeated", seed)
		if turn, ok := strings.CutSuffix(e.ID, "/user"); ok {
			require.NotContains(t, byID, turn+"/bot", "seed %d: the answer is emitted before the user message", seed)
		}
		if turn, ok := strings.CutSuffix(e.ID, "/bot"); ok {
			require.GreaterOrEqual(t, e.Time, byID[turn+"/user"].Time, "seed %d: %s is older than the user message", seed, e.ID)
		}
		byID[e.ID] = e
	}
}

// randomRequests returns shuffled requests of random spans. The spans can have
// cycles and missing parents. With badIDs, they can also have repeated IDs and empty IDs.
func randomRequests(r *rand.Rand, badIDs bool) (requests [][]testSpan) {
	var spans []testSpan
	period := []uint64{4000, 20_000}[r.IntN(2)] // in milliseconds
	for trace := range 1 + r.IntN(3) {
		size, voice := 1+r.IntN(8), r.IntN(6) == 0
		pipecat := r.IntN(6) == 0
		for i := range size {
			id, parent := fmt.Sprint(i), ""
			if i > 0 {
				parent = fmt.Sprint(r.IntN(i))
			}
			if r.IntN(3) == 0 {
				parent = fmt.Sprint(r.IntN(size + 2))
			}
			if badIDs && r.IntN(10) == 0 {
				id = []string{"", "0"}[r.IntN(2)]
			}
			attrs := []attrMap{
				{}, {"server": true, "http.request.method": "POST"}, {"remote": true}, {"asgi.event.type": "websocket.send"},
				{"gen_ai.operation.name": "chat", "gen_ai.request.model": "m"},
				{"gen_ai.operation.name": "chat", "gen_ai.request.model": "m", "error": "timeout"},
				{"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": "a"},
				{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "transfer_to_human"},
				{"gen_ai.evaluation.name": "user_feedback", "gen_ai.evaluation.score.value": 1, "about": fmt.Sprint(r.IntN(3), "/", r.IntN(4))},
				randomCall(r), randomCall(r), randomCall(r),
			}[r.IntN(12)]
			if attrs["trace"] = trace; r.IntN(2) == 0 {
				attrs["gen_ai.conversation.id"] = fmt.Sprint("c", r.IntN(2))
			}
			if voice && r.IntN(2) == 0 {
				attrs["name"] = []string{"user_turn", "agent_turn"}[r.IntN(2)]
			}
			if pipecat && i == 0 {
				attrs = attrMap{"trace": trace, "turn.number": 1 + r.IntN(2), "conversation.id": "c0"}
			}
			from := r.Uint64N(period)
			spans = append(spans, testSpan{fmt.Sprint("s", r.IntN(2), "/", id, "<", parent), from, from + r.Uint64N(5000), attrs})
		}
	}
	r.Shuffle(len(spans), func(i, j int) { spans[i], spans[j] = spans[j], spans[i] })
	for len(spans) > 0 {
		n := 1 + r.IntN(min(4, len(spans)))
		requests, spans = append(requests, spans[:n]), spans[n:]
	}
	return requests
}

func TestRandomSpansAreAllCountedAndFreed(t *testing.T) {
	pauses := []time.Duration{0, time.Second, 6 * time.Second, 11 * time.Minute, 16 * time.Minute, 31 * time.Minute}
	seeds := uint64(2000)
	if testing.Short() {
		seeds = 400
	}
	isHandoverTool := turns.HandoverToolMatcher(turns.HandoverTools)
	for seed := range seeds {
		r, c, now := rand.New(rand.NewPCG(seed, 0)), turns.NewAssembler(), int64(spantest.StartSecond)*1e9
		limited := seed%2 == 0
		if limited {
			c.Limits = turns.MemoryLimits{InGracePeriod: r.IntN(4), Waiting: r.Int64N(8000), Traces: r.Int64N(6000), WithoutTurns: r.Int64N(2000)}
		}
		var memory Memory
		var events []event.Event
		translator := Translator{
			Emit:   func(_ *Step, e *event.Event, _ []byte) { events = append(events, *e) },
			Reject: func(*Step, *event.Reject, string) {},
		}
		wait := func(d time.Duration) {
			now += int64(d)
			for rounds := 0; ; rounds++ {
				at, ok := c.NextDeadline()
				if !ok || at > now {
					return
				}
				require.Less(t, rounds, 1000, "seed %d: Complete makes no progress", seed)
				translator.TranslateCompleted(c.Complete(at, isHandoverTool), &memory)
			}
		}
		require.NotPanics(t, func() {
			for _, request := range randomRequests(r, limited) {
				c.Add((&pipeline{}).spans(shop, request...), span.Path{}, now)
				wait(pauses[r.IntN(len(pauses))])
			}
			wait(2 * turns.MaxParentWait)
			c.Complete(now+int64(2*turns.VoteWindow), turns.HandoverToolMatcher(nil))
		}, "seed %d", seed)
		if !limited { // a repeated span is counted again if its trace has been evicted
			requireConsistentEvents(t, events, seed)
		}
		require.True(t, c.IsEmpty(), "seed %d: all memory must be freed", seed)
	}
}
