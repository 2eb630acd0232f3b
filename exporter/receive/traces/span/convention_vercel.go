package span

import (
	"encoding/json/jsontext"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// summingChildren marks an agent run whose token counts are the sum of LLM calls that always have
// their own spans.
func summingChildren(a activity) activity {
	a.sumsChildren = true
	return a
}

// vercel covers Vercel's AI SDK up to version 6. Each LLM call has its own span, nested in a span
// for the whole SDK function.
var vercel = convention{
	attribute: "ai.operationId",
	activities: map[string]activity{
		"ai.generateText.doGenerate":   llmCall(event.OperationChat),
		"ai.streamText.doStream":       llmCall(event.OperationChat),
		"ai.generateObject.doGenerate": llmCall(event.OperationChat),
		"ai.streamObject.doStream":     llmCall(event.OperationChat),
		"ai.embed.doEmbed":             llmCall(event.OperationEmbeddings),
		"ai.embedMany.doEmbed":         llmCall(event.OperationEmbeddings),
		"ai.rerank.doRerank":           llmCall(event.OperationOther),
		"ai.toolCall":                  toolCall("ai.toolCall"),
		"ai.generateText":              summingChildren(agentRun(event.KindAgent)),
		"ai.streamText":                summingChildren(agentRun(event.KindAgent)),
		"ai.generateObject":            ignored,
		"ai.streamObject":              ignored,
		"ai.embed":                     ignored,
		"ai.embedMany":                 ignored,
		"ai.rerank":                    ignored,
	},
	names: map[Field][]string{
		Chat: slices.Concat(idAttributes("ai.telemetry.metadata.", "session", "thread", "conversation", "chat"),
			idAttributes("ai.settings.context.", "session", "thread", "conversation", "chat")),
		// Version 7 of the SDK puts the chat and user IDs under the prefix "ai.settings.context.".
		User:             slices.Concat(idAttributes("ai.telemetry.metadata.", "user"), idAttributes("ai.settings.context.", "user")),
		Provider:         {"ai.model.provider"},
		Model:            {"ai.model.id"},
		InputTokens:      {"ai.usage.inputTokens", "ai.usage.promptTokens", "ai.usage.tokens"},
		OutputTokens:     {"ai.usage.outputTokens", "ai.usage.completionTokens"},
		CacheRead:        {"ai.usage.cachedInputTokens"},
		CacheWrite:       {"ai.usage.inputTokenDetails.cacheWriteTokens"},
		Reasoning:        {"ai.usage.reasoningTokens"},
		TotalTokens:      {"ai.usage.totalTokens"},
		FirstChunkMillis: {"ai.response.msToFirstChunk"},
		Tool:             {"ai.toolCall.name"},
		AgentName:        {"ai.telemetry.functionId"},
		Cost:             {"ai.gateway.cost"},
	},
	unpack: map[string]func(string, *attributes){"ai.response.providerMetadata": gatewayCost},
}

// gatewayCost extracts the cost in USD that Vercel's gateway or OpenRouter charged for a call.
func gatewayCost(metadata string, found *attributes) {
	for _, path := range [][]string{{"gateway", "cost"}, {"openrouter", "usage", "cost"}} {
		cost := jsontext.Value(metadata)
		for _, name := range path {
			cost = member(string(cost), name)
		}
		if cost != nil {
			found.add("ai.gateway.cost", strings.Trim(string(cost), `"`))
			return
		}
	}
}
