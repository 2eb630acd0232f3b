package traces

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// springAI covers the attributes that Spring AI adds to the GenAI conventions:
// github.com/spring-projects/spring-ai. Its LLM calls need only the GenAI conventions.
var springAI = convention{
	attribute:  "spring.ai.kind",
	activities: map[string]activity{"tool_call": toolCall("tool")},
	names: map[field][]string{
		chat: {"spring.ai.chat.client.conversation.id"},
		tool: {"spring.ai.tool.definition.name"},
	},
}

// springBoot is the instrumentation scope of Spring AI's spans.
const springBoot = "org.springframework.boot"

// markSpringSums finds LLM calls whose token counts include those of the previous call. Spring AI 1
// reports such cumulative counts in the sibling span that follows a tool call.
func markSpringSums(steps []*Step) {
	siblings := map[string][]*Step{}
	for _, s := range steps {
		if s.scope == springBoot && s.parent != "" && (s.kind == event.LLMCalled || s.kind == event.ToolCalled) {
			siblings[s.parent] = append(siblings[s.parent], s)
		}
	}
	for _, all := range siblings {
		slices.SortFunc(all, func(a, b *Step) int { return int(min(max(int64(a.start-b.start), -1), 1)) })
		var call *Step
		tools := false
		for _, s := range all {
			switch {
			case s.kind == event.ToolCalled:
				tools = true
			case call != nil && tools && s.hasTokens():
				s.sumOf = call
				fallthrough
			default:
				call, tools = s, false
			}
		}
	}
}
