package span

import (
	"regexp"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// llamaIndex covers the package llama-index-observability-otel, which reports LLM calls as span
// events and tool names in the attribute llamaindex.step.input_summary.
var llamaIndex = convention{
	attribute: "llamaindex.model",
	names: map[Field][]string{
		ResponseModel: {"response.raw.model"},
		ResponseID:    {"response.raw.id"},
		InputTokens:   {"response.raw.usage.prompt_tokens", "response.raw.usage.input_tokens"},
		OutputTokens:  {"response.raw.usage.completion_tokens", "response.raw.usage.output_tokens"},
		Model:         {"model_dict.model_name"},
	},
	unpack: map[string]func(string, *attributes){"llamaindex.step.input_summary": llamaIndexTool},
}

var llamaIndexToolPattern = regexp.MustCompile(`^ToolCall\(tool_name='([^']+)'`)

func llamaIndexTool(summary string, found *attributes) {
	if m := llamaIndexToolPattern.FindStringSubmatch(summary); m != nil {
		found.add("llamaindex.tool", strings.Clone(m[1])) // a substring would keep the whole summary in memory
	}
}

// llamaIndexScopes is the prefix of the instrumentation scopes of llama-index-observability-otel.
const llamaIndexScopes = "llamaindex.opentelemetry"

// isLlamaIndexCall reports whether an event of the span describes an LLM call.
func (s *Span) isLlamaIndexCall(e spanEvent) bool {
	isChatEvent := e.name == "LLMChatEndEvent" || e.name == "LLMChatStartEvent"
	return isChatEvent && strings.HasPrefix(s.scope, llamaIndexScopes)
}

// detectLlamaIndex recognizes the LLM calls and tool calls in spans from
// llama-index-observability-otel.
func detectLlamaIndex(s *Step) {
	if !strings.HasPrefix(s.scope, llamaIndexScopes) {
		return
	}
	for _, e := range s.events {
		if s.isLlamaIndexCall(e) {
			s.attrs = append(s.attrs, e.attrs...)
			s.activity = llmCall(event.OperationChat)
		}
	}
	if name := s.attrs.text("llamaindex.tool"); name != "" && strings.HasPrefix(s.name, "FunctionTool.") {
		s.activity = toolCall(name)
	}
}
