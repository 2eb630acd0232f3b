package traces

import (
	"cmp"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// langSmith covers the attributes that the LangSmith SDKs add to the GenAI conventions:
// github.com/langchain-ai/langsmith-sdk. Their gen_ai.operation.name is misleading: it is "chat"
// for prompt templates and "embeddings" for retrievers.
var langSmith = convention{
	attribute: "langsmith.span.kind",
	activities: map[string]activity{
		"llm":       llmCall(event.OperationChat),
		"embedding": llmCall(event.OperationEmbeddings),
		"tool":      namedBySpan(toolCall("tool")),
		"retriever": toolCall("retrieval"),
		"prompt":    ignored,
	},
	names: map[field][]string{
		chat:      idAttributes("langsmith.metadata.", "session", "thread", "conversation", "chat"),
		user:      idAttributes("langsmith.metadata.", "user"),
		tool:      {"langsmith.trace.name"},
		agentName: {"langsmith.metadata.lc_agent_name"},
		cacheRead: {"langsmith.cache_read"}, cacheWrite: {"langsmith.cache_creation"}, reasoning: {"langsmith.reasoning"},
	},
	unpack: map[string]func(string, *attributes){
		"gen_ai.usage.input_token_details": langSmithTokens, "gen_ai.usage.output_token_details": langSmithTokens,
		"langsmith.metadata.usage_metadata": langSmithUsage,
	},
	refine: func(s *Step) { // LangSmith leaves the span status OK after an error
		s.errorName = cmp.Or(s.errorName, s.exception)
	},
}

// langSmithUsage extracts token details from the usage_metadata attribute, which the Python SDK
// uses.
func langSmithUsage(usage string, found *attributes) {
	langSmithTokens(string(member(usage, "input_token_details")), found)
	langSmithTokens(string(member(usage, "output_token_details")), found)
}

func langSmithTokens(details string, found *attributes) {
	numbers := numbersIn(details)
	for _, name := range []string{"cache_read", "cache_creation", "reasoning"} {
		if n, ok := numbers[name]; ok {
			found.add("langsmith."+name, n)
		}
	}
}
