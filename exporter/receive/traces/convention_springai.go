package traces

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// springAI are the names that Spring AI has beside those of genAI: github.com/spring-projects/spring-ai. Calls of models are named by
// genAI alone.
var springAI = convention{
	attribute: "spring.ai.kind",
	does:      map[string]work{"tool_call": uses("tool")},
	names: map[field][]string{
		chat: {"spring.ai.chat.client.conversation.id"},
		tool: {"spring.ai.tool.definition.name"},
	},
}

// springBoot makes the spans of Spring AI.
const springBoot = "org.springframework.boot"

// springSums finds calls that report the sum of those before them, too: version 1 does so after a tool, in spans side by side.
func springSums(steps []*Step) {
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
