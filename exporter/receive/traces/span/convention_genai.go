package span

import (
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// genAI covers OpenTelemetry's GenAI semantic conventions since version 1.28:
// github.com/open-telemetry/semantic-conventions-genai. They define no cost attribute, so the names
// for cost are those that LiteLLM, Pydantic AI and others use.
var genAI = convention{
	attribute: "gen_ai.operation.name",
	activities: map[string]activity{
		"chat":               llmCall(event.OperationChat),
		"text_completion":    llmCall(event.OperationTextCompletion),
		"generate_content":   llmCall(event.OperationGenerateContent),
		"embeddings":         llmCall(event.OperationEmbeddings),
		"rerank":             llmCall(event.OperationOther),
		"execute_tool":       namedBySpan(toolCall("execute_tool")),
		"retrieval":          toolCall("retrieval"),
		"vector_db_retrieve": toolCall("retrieval"), // sent by OpenLLMetry's LangChain instrumentation
		"search_memory":      toolCall("search_memory"),
		"invoke_agent":       namedBySpan(agentRun(event.KindAgent)),
		"invoke_workflow":    namedBySpan(agentRun(event.KindWorkflow)),
		"create_agent":       ignored,
		"fetch_response":     ignored, // does not call a model
	},
	names: map[Field][]string{
		Chat:           {"gen_ai.conversation.id", "conversation.id"}, // Pipecat uses conversation.id
		User:           {"user.id", "enduser.id", "lk.pii.participant_identity", "lk.participant_identity"},
		Language:       {"bot.language", "user.language"},
		Provider:       {"gen_ai.provider.name", "gen_ai.system"},
		Model:          {"gen_ai.request.model"},
		ResponseModel:  {"gen_ai.response.model"},
		InputTokens:    {"gen_ai.usage.input_tokens", "gen_ai.usage.prompt_tokens", "input_tokens"}, // LangChain4j uses input_tokens
		OutputTokens:   {"gen_ai.usage.output_tokens", "gen_ai.usage.completion_tokens", "output_tokens"},
		TotalTokens:    {"gen_ai.usage.total_tokens", "llm.usage.total_tokens"},
		AudioInput:     {"gen_ai.usage.audio.input_tokens", "gen_ai.usage.details.input_audio_tokens"},
		AudioOutput:    {"gen_ai.usage.audio.output_tokens", "gen_ai.usage.details.output_audio_tokens"},
		AudioCacheRead: {"gen_ai.usage.audio.cache_read.input_tokens", "gen_ai.usage.details.cache_audio_read_tokens"},
		CacheRead: {"gen_ai.usage.cache_read.input_tokens", "gen_ai.usage.cache_read_input_tokens",
			"gen_ai.usage.details.cache_read_tokens"},
		CacheWrite: {"gen_ai.usage.cache_write.input_tokens", "gen_ai.usage.cache_write_input_tokens",
			"gen_ai.usage.cache_creation.input_tokens", "gen_ai.usage.cache_creation_input_tokens", "gen_ai.usage.details.cache_write_tokens"},
		Reasoning:        {"gen_ai.usage.reasoning.output_tokens", "gen_ai.usage.reasoning_tokens", "gen_ai.usage.details.reasoning_tokens"},
		FirstChunk:       {"gen_ai.response.time_to_first_chunk", "gen_ai.client.operation.time_to_first_chunk"},
		Cost:             {"gen_ai.usage.cost", "gen_ai.usage.total_cost", "gen_ai.usage.cost_usd", "gen_ai.cost.total_cost", "operation.cost"},
		FirstChunkMillis: {"gen_ai.server.time_to_first_token"}, // sent by the Strands framework, in milliseconds
		Tool:             {"gen_ai.tool.name", "gen_ai.data_source.id"},
		AgentID:          {"gen_ai.agent.id"},
		AgentName:        {"gen_ai.agent.name", "gen_ai.workflow.name"},
		ResponseID:       {"gen_ai.response.id"},
		ErrorType:        {"error.type"},
		Environment:      {"deployment.environment.name", "deployment.environment"},
	},
	unpack: map[string]func(string, *attributes){"exception.message": unpackCause},
	refine: func(s *Step) {
		// Use the span name as the tool or agent name only if it starts with the operation, as the
		// conventions require. Any other span name is free text and could be user input.
		s.spanNamed = s.spanNamed && strings.HasPrefix(s.name, s.attrs.text("gen_ai.operation.name"))
	},
}

// genAITools recognizes tool spans that lack an operation name, such as those of TanStack AI. Only
// tool spans have gen_ai.tool.type.
var genAITools = convention{
	attribute:  "gen_ai.tool.type",
	activities: map[string]activity{"function": toolCall("function"), "extension": toolCall("extension"), "datastore": toolCall("datastore")},
}

// mergedTools is the name of a span in which Google's ADK summarizes all tool calls of one
// response. Each call also has its own span.
const mergedTools = "(merged tools)"

// pseudoTools lists the names of tool spans that are not tool calls. BeeAI and smolagents deliver
// every reply through final_answer.
var pseudoTools = []string{mergedTools, "final_answer"}

// IsPseudoTool reports whether a framework uses the tool name for something other than a tool call.
func IsPseudoTool(name string) bool { return slices.Contains(pseudoTools, name) }
