package traces

import (
	"regexp"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// llamaIndex covers the package llama-index-observability-otel, which reports LLM calls as span
// events and tool names in the attribute llamaindex.step.input_summary.
var llamaIndex = convention{
	attribute: "llamaindex.model",
	names: map[field][]string{
		responseModel: {"response.raw.model"},
		responseID:    {"response.raw.id"},
		input:         {"response.raw.usage.prompt_tokens", "response.raw.usage.input_tokens"},
		output:        {"response.raw.usage.completion_tokens", "response.raw.usage.output_tokens"},
		model:         {"model_dict.model_name"},
	},
	unpack: map[string]func(string, *attributes){"llamaindex.step.input_summary": llamaIndexTool},
}

var llamaIndexToolPattern = regexp.MustCompile(`^ToolCall\(tool_name='([^']+)'`)

func llamaIndexTool(summary string, found *attributes) {
	if m := llamaIndexToolPattern.FindStringSubmatch(summary); m != nil {
		found.add("llamaindex.tool", m[1])
	}
}

// detectLlamaIndex recognizes the LLM calls and tool calls in spans from
// llama-index-observability-otel.
func detectLlamaIndex(s *Step) {
	if !strings.HasPrefix(s.scope, "llamaindex.opentelemetry") {
		return
	}
	for _, e := range s.events {
		if e.name == "LLMChatEndEvent" || e.name == "LLMChatStartEvent" {
			s.attrs = append(s.attrs, e.attrs...)
			s.activity = llmCall(event.OperationChat)
		}
	}
	if name := s.attrs.text("llamaindex.tool"); name != "" && strings.HasPrefix(s.name, "FunctionTool.") {
		s.activity = toolCall(name)
	}
}
