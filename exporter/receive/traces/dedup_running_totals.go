package traces

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// markSpringSums finds LLM calls whose token counts include those of the previous call. Spring AI 1
// reports such cumulative counts in the sibling span that follows a tool call.
func markSpringSums(steps []*mergedStep) {
	siblings := map[string][]*mergedStep{}
	for _, s := range steps {
		if s.isFromSpringAI() && s.parentDigest != 0 && (s.kind == event.LLMCalled || s.kind == event.ToolCalled) {
			siblings[s.parent] = append(siblings[s.parent], s)
		}
	}
	for _, all := range siblings {
		slices.SortFunc(all, func(a, b *mergedStep) int { return int(min(max(int64(a.start-b.start), -1), 1)) })
		var call *mergedStep
		tools := false
		for _, s := range all {
			switch {
			case s.kind == event.ToolCalled:
				tools = true
			case call != nil && tools && hasTokens(s):
				s.sumOf = call
				fallthrough
			default:
				call, tools = s, false
			}
		}
	}
}

// usage returns the token counts of an LLM call, without those of an earlier call that the span includes.
func (s *mergedStep) usage() usage {
	if s.sumOf == nil {
		return usageOf(s)
	}
	return usageOf(s).minus(usageOf(s.sumOf))
}
