package turns

import (
	"testing"

	"github.com/stretchr/testify/assert"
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
