package turns

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
)

func TestHandoverToolMatcher(t *testing.T) {
	matches := HandoverToolMatcher(append([]string{"support", "übergabe_an_mensch", "callAgentV2"}, HandoverTools...))
	for _, tool := range []string{
		"transfer_to_human", "transferToHuman", "TRANSFER_TO_HUMAN", "Transfer to human", "transfertohuman", "TransferToHumanTool",
		"mcp__shop__transfer_to_human", "Support-transfer_to_human", "functions.transfer_to_human", "shop/transfer_to_human",
		"shop_transferToHuman", "CRMTransferToHuman", "transfer_to_human_mcp_shop", "tool_transfer_to_human_post", "check.transfer_to_human",
		"support", "Support", "mcp__desk__support", "desk.Übergabe_an_Mensch", "call_agent_v2",
	} {
		assert.True(t, matches(tool), tool)
	}
	for _, tool := range []string{
		"", "human", "transfer_to_human_resources", "transfer_to_humanities", "request_human_approval", "cancel_transfer_to_human",
		"should_escalate_to_human", "get_human_handoff_status", "retransfer_to_human", "search_support", "support_hours",
	} {
		assert.False(t, matches(tool), tool)
	}
}

func TestEarlyHandoverBelongsToTheTurnThatEnclosesIt(t *testing.T) {
	handover := toolCall.With("gen_ai.tool.name", "transfer_to_human")
	for name, c := range map[string]struct {
		at    uint64
		attrs attrMap
		want  int
	}{
		"before the turn":    {99, handover, 0},
		"at its start":       {100, handover, 1},
		"at its end":         {200, handover, 1},
		"after the turn":     {201, handover, 0},
		"other trace":        {150, handover.With("trace", 2), 0},
		"same conversation":  {150, handover.With("trace", 2, "chat.id", "c"), 1},
		"other conversation": {150, handover.With("chat.id", "d"), 0},
	} {
		t.Run(name, func(t *testing.T) {
			a := NewAssembler()
			require.True(t, complete(a, testSpan{"sdk/2", c.at, 300, c.attrs}).Steps[0].IsStrayHandover())
			found := complete(a, testSpan{"app/1", 100, 200, inChat}).Handovers
			require.Len(t, found, c.want)
			for _, h := range found {
				require.Equal(t, spantest.StartSecond*1e9+c.at*1e6, h.At)
			}
		})
	}
}

func TestHandoverIsNotStrayWithinThreeMinutesOfACountedHandover(t *testing.T) {
	handover := toolCall.With("gen_ai.tool.name", "transfer_to_human")
	for at, want := range map[uint64]bool{179_999: false, 180_000: true} {
		a := NewAssembler()
		complete(a, testSpan{"app/1", 0, 9, inChat}, testSpan{"app/2<1", 1, 8, handover})
		require.Equal(t, want, complete(a, testSpan{"app/1", at, at + 9, handover.With("trace", 2)}).Steps[0].IsStrayHandover(), at)
	}
}

func TestHandoverThatWaitsForApprovalIsRequestedOnce(t *testing.T) {
	call := attrMap{"gen_ai.operation.name": "chat"}
	request := call.With("gen_ai.output.messages", `[{"role":"assistant","parts":[{"type":"tool_call","name":"transfer_to_human"}]}]`)
	result := call.With("gen_ai.input.messages", `[{"role":"assistant","tool_calls":[{"name":"transfer_to_human"}]},{"role":"tool"}]`)
	tool := toolCall.With("gen_ai.tool.name", "transfer_to_human")
	paused := tool.With("error", "GraphInterrupt")
	for name, c := range map[string]struct {
		turns [][]attrMap
		want  int
	}{
		"paused before the tool":   {[][]attrMap{{request}, {tool, result}}, 1},
		"paused within the tool":   {[][]attrMap{{request, paused}, {tool, result}}, 1},
		"no recorded messages":     {[][]attrMap{{call, paused}, {tool, call}}, 1},
		"no spans for tools":       {[][]attrMap{{request}, {result}}, 1},
		"paused twice":             {[][]attrMap{{request, paused}, {paused}, {tool}}, 1},
		"no earlier request":       {[][]attrMap{{call}, {tool, call}}, 1},
		"the model requests again": {[][]attrMap{{request, paused}, {call, tool}}, 2},
		"the first tool completes": {[][]attrMap{{request, tool}, {tool}}, 2},
		"the first tool fails":     {[][]attrMap{{request, tool.With("error", "Boom")}, {tool}}, 2},
		"a turn lies between":      {[][]attrMap{{request, paused}, {call}, {tool}}, 2},
		"again after the approval": {[][]attrMap{{request, paused}, {tool}, {tool}}, 2},
	} {
		t.Run(name, func(t *testing.T) {
			var all []testSpan
			separately := NewAssembler()
			found := 0
			for i, steps := range c.turns {
				start := uint64(i) * 10_000
				spans := []testSpan{{"app/0", start, start + 900, inChat.With("trace", i)}}
				for j, attrs := range steps {
					at := start + uint64(j)*100
					spans = append(spans, testSpan{fmt.Sprintf("app/%d<0", j+1), at, at + 90, attrs.With("trace", i)})
				}
				found += len(complete(separately, spans...).Handovers)
				all = append(all, spans...)
			}
			require.Equal(t, c.want, found, "turns that arrive one by one")
			require.Len(t, complete(NewAssembler(), all...).Handovers, c.want, "turns that arrive together")
		})
	}
}
