package span

import (
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// voltAgent covers VoltAgent: github.com/VoltAgent/voltagent.
//
// One "llm" span covers all steps of a tool loop but has only the tokens of the last step. The
// agent's span has the sum. So the agent's span is counted as the LLM call, and the "llm" span is
// ignored. Neither decision depends on the other span, which may arrive in another request.
var voltAgent = convention{
	attribute: "span.type",
	activities: map[string]activity{
		"llm":       llmCall(event.OperationChat),
		"tool":      toolCall("tool"),
		"retriever": toolCall("retrieval"),
	},
	names: map[Field][]string{
		Model:        {"llm.model", "ai.model.name"},
		InputTokens:  {"llm.usage.prompt_tokens", "usage.prompt_tokens"},
		OutputTokens: {"llm.usage.completion_tokens", "usage.completion_tokens"},
		CacheRead:    {"llm.usage.cached_tokens", "usage.cached_tokens"},
		Reasoning:    {"usage.reasoning_tokens"},
	},
	unpack: map[string]func(string, *attributes){
		"span.type": voltAgentSpanType, "agent.state": voltAgentState, "llm.operation": voltAgentOperation,
	},
}

const (
	voltAgentScopes = "@voltagent/"     // prefix of VoltAgent's instrumentation scopes
	voltAgentRun    = "voltagent.run"   // derived attribute that marks the span of an agent run
	voltAgentTitle  = "voltagent.title" // derived attribute that marks the call that names a conversation
)

// voltAgentSpanType drops the values that other tracers put into span.type, such as "web", so that
// their spans do not look like the work of an LLM instrumentation.
func voltAgentSpanType(kind string, found *attributes) {
	if kind == "llm" || kind == "tool" || kind == "retriever" {
		found.add("span.type", kind)
	}
}

func voltAgentState(state string, found *attributes) {
	found.add(voltAgentRun, true)
	if state == "cancelled" { // VoltAgent's spelling
		found.add(causeAttribute, string(canceled))
	}
}

func voltAgentOperation(operation string, found *attributes) {
	if operation == "generateTitle" {
		found.add(voltAgentTitle, true)
	}
}

// detectVoltAgent recognizes agent runs, and ignores the LLM calls that their token counts include.
// Those counts include neither failed attempts, nor titles, nor the runs of other agents.
func detectVoltAgent(s *Step) {
	if !strings.HasPrefix(s.scope, voltAgentScopes) {
		return
	}
	switch {
	case s.attrs.flag(voltAgentRun):
		s.activity = agentRun(event.KindAgent)
		s.defaultName = strings.TrimPrefix(s.name, "subagent:")
		s.outsideTotals = true
	case s.kind != event.LLMCalled:
	case s.errorName != "" || s.controlFlow || s.attrs.flag(voltAgentTitle):
		s.outsideTotals = true
	default:
		s.activity = ignored
	}
}
