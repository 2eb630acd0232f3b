package span

import (
	"fmt"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// IgnoredBecause explains why the span is not an LLM call, tool call or agent run.
func (s *Step) IgnoredBecause() string {
	if ToolOf(s) == mergedTools {
		return "ignored because it summarizes tool calls that have their own spans"
	}
	for _, c := range conventions {
		switch value := s.attrs.text(c.attribute); {
		case value == "":
		case c.activities[value].kind == event.AgentFinished:
			return fmt.Sprintf("ignored because %s is %s, but the agent has no name; set gen_ai.agent.name", c.attribute, value)
		case !s.known && s.Text(Model)+s.Text(ResponseModel) != "":
			return fmt.Sprintf("ignored because %s is %s, which is not a known operation, and the span has no token counts or error "+
				"to identify it as an LLM call", c.attribute, value)
		default:
			return fmt.Sprintf("ignored because %s is %s, which is not an LLM call, tool call, agent run or evaluation",
				c.attribute, value)
		}
	}
	if s.Text(Model)+s.Text(ResponseModel) != "" {
		return "ignored because the span has a model name but no operation, token counts or error"
	}
	if attribute := s.UnrecognizedToolAttribute(); attribute != "" {
		return "ignored because the span names a tool in " + attribute + " but has no operation; if it is the tool call itself, set " +
			"gen_ai.operation.name to execute_tool"
	}
	return "ignored because the span has no attribute that identifies its operation, such as gen_ai.operation.name"
}
