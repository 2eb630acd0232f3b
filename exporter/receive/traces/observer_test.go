package traces

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
)

func TestOutcomeHasTheDetailsOfEachEvent(t *testing.T) {
	var r pipeline
	var o Outcome
	var firstChunks []uint64
	translator := Translator{Emit: func(_ *Step, e *event.Event, _ []byte) {
		o.Add(nil, e, false)
		firstChunks = append(firstChunks, e.FirstChunk)
	}}
	translator.Translate(r.spans(shop,
		testSpan{"s/1", 0, 900, attrMap{
			"gen_ai.operation.name": "text_completion", "gen_ai.request.model": "m", "input_tokens": 7, "output_tokens": 3,
			"operation.cost": 0.5, "chat.id": "c", "ai.response.msToFirstChunk": 250,
		}},
		testSpan{"s/2", 0, 9, attrMap{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "search"}},
	), &r.memory, dedup.AlreadyStored)
	require.Equal(t, []Emitted{
		{Bot: "shop", Name: "m", InputTokens: 7, OutputTokens: 3, Kind: event.LLMCalled, Operation: event.OperationTextCompletion, Priced: true, HasChat: true},
		{Bot: "shop", Name: "search", Kind: event.ToolCalled},
	}, o.Events)
	require.Equal(t, []uint64{250e6, 0}, firstChunks)
}
