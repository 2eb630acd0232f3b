package span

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
	names: langSmithDetails.addTo(map[Field][]string{
		Chat:      idAttributes("langsmith.metadata.", "session", "thread", "conversation", "chat"),
		User:      idAttributes("langsmith.metadata.", "user"),
		Tool:      {"langsmith.trace.name"},
		AgentName: {"langsmith.metadata.lc_agent_name"},
	}),
	unpack: map[string]func(string, *attributes){
		"gen_ai.usage.input_token_details": langSmithInputDetails, "gen_ai.usage.output_token_details": langSmithOutputDetails,
		"langsmith.metadata.usage_metadata": langSmithUsage,
	},
	refine: func(s *Step) { // LangSmith leaves the span status OK after an error
		s.errorName = cmp.Or(s.errorName, s.exception)
	},
}

var langSmithDetails = detailNames{
	CacheRead: "langsmith.cache_read", CacheWrite: "langsmith.cache_creation", Reasoning: "langsmith.reasoning",
	AudioInput: "langsmith.input_audio", AudioCacheRead: "langsmith.cache_read_audio", AudioOutput: "langsmith.output_audio",
}

// langSmithUsage extracts token details from the usage_metadata attribute, which the Python SDK
// uses.
func langSmithUsage(usage string, found *attributes) {
	langSmithInputDetails(string(member(usage, "input_token_details")), found)
	langSmithOutputDetails(string(member(usage, "output_token_details")), found)
}

func langSmithInputDetails(details string, found *attributes) {
	langSmithTokens("input_", details, found)
}
func langSmithOutputDetails(details string, found *attributes) {
	langSmithTokens("output_", details, found)
}

// langSmithTokens extracts LangChain's token details, whose keys vary with the service tier and the cache lifetime.
func langSmithTokens(prefix, details string, found *attributes) {
	var b breakdown
	b.addAll(prefix, details)
	b.addDetails(langSmithDetails, found)
}
