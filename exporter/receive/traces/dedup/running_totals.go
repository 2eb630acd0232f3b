package dedup

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// markSpringSums finds LLM calls whose token counts include those of the previous call. Spring AI 1
// reports such cumulative counts in the sibling span that follows a tool call.
func markSpringSums(steps []*Step) {
	siblings := map[string][]*Step{}
	for _, s := range steps {
		isCall := s.Kind() == event.LLMCalled || s.Kind() == event.ToolCalled
		if isCall && s.IsFromSpringAI() && s.parentDigest != 0 {
			siblings[s.ParentID()] = append(siblings[s.ParentID()], s)
		}
	}
	for _, all := range siblings {
		slices.SortFunc(all, func(a, b *Step) int { return int(min(max(int64(a.Start()-b.Start()), -1), 1)) })
		var call *Step
		tools := false
		for _, s := range all {
			switch {
			case s.Kind() == event.ToolCalled:
				tools = true
			case call != nil && tools && span.HasTokens(s):
				s.sumOf = call
				fallthrough
			default:
				call = s
				tools = false
			}
		}
	}
}

// Usage returns the token counts of an LLM call, without the tokens of an earlier call that the span includes.
func (s *Step) Usage() event.Tokens {
	tokens := span.UsageOf(s)
	if s.sumOf == nil {
		return tokens
	}
	earlier := span.UsageOf(s.sumOf)
	tokens.Input -= min(tokens.Input, earlier.Input)
	tokens.Output -= min(tokens.Output, earlier.Output)
	tokens.CacheRead -= min(tokens.CacheRead, earlier.CacheRead)
	tokens.CacheWrite -= min(tokens.CacheWrite, earlier.CacheWrite)
	tokens.Reasoning -= min(tokens.Reasoning, earlier.Reasoning)
	return tokens
}
