package traces

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
)

func TestTokensAreReadFromSpanEventsIfTheCallHasNone(t *testing.T) {
	const in, out = "gen_ai.usage.input_tokens", "gen_ai.usage.output_tokens"
	call := attrMap{"gen_ai.operation.name": "chat", "gen_ai.request.model": "m", "event": attrMap{in: 100, out: 5}}
	for name, c := range map[string]struct {
		attrs attrMap
		want  string
	}{
		"one event":          {call, "input_tokens=100 output_tokens=5"},
		"running total":      {call.With("second event", attrMap{in: 100, out: 20}), "input_tokens=100 output_tokens=20"},
		"input only at once": {call.With("second event", attrMap{in: 0, out: 20}), "input_tokens=100 output_tokens=20"},
		"zeros on the span":  {call.With(in, 0, out, 0), "input_tokens=100 output_tokens=5"},
		"tokens on the span": {call.With(in, 7), "input_tokens=7"},
		"no operation":       {call.With("gen_ai.operation.name", ""), "input_tokens=100 output_tokens=5"},
		"agent run":          {call.With("gen_ai.operation.name", "invoke_agent", "gen_ai.agent.name", "clerk"), ""},
		"evaluation":         {call.With("event", attrMap{in: 9, "gen_ai.evaluation.name": "tone", "gen_ai.evaluation.score.value": 1}), ""},
	} {
		t.Run(name, func(t *testing.T) {
			var r pipeline
			r.translator().Translate(repack(t, r.spans(shop, testSpan{"s/1", 0, 9, c.attrs})), &r.memory, dedup.AlreadyStored)
			require.NotEmpty(t, r.events)
			require.Equal(t, c.want, strings.Join(regexp.MustCompile(`\w+_tokens=\d+`).FindAllString(strings.Join(r.events, " "), -1), " "))
		})
	}
}

func TestCallWithoutUsageDoesNotKeepACostOfZero(t *testing.T) {
	require.NotContains(t, eventOf(t, attrMap{"gen_ai.operation.name": "chat", "gen_ai.usage.cost": 0}).Data, "cost")
}
