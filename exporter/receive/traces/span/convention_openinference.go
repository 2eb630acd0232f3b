package span

import (
	"encoding/json"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// openInference covers Arize's OpenInference conventions: github.com/Arize-ai/openinference.
var openInference = convention{
	attribute: "openinference.span.kind",
	activities: map[string]activity{
		"LLM":       llmCall(event.OperationChat),
		"EMBEDDING": llmCall(event.OperationEmbeddings),
		"RERANKER":  llmCall(event.OperationOther),
		"TOOL":      namedBySpan(toolCall("tool")),
		"RETRIEVER": toolCall("retrieval"),
		"AGENT":     namedBySpan(agentRun(event.KindAgent)),
		"PROMPT":    ignored,
		"GUARDRAIL": ignored,
		"EVALUATOR": ignored,
	},
	names: map[Field][]string{
		Chat:          {"session.id"},
		User:          {"metadata.user_id"},
		Provider:      {"llm.provider", "llm.system"},
		Model:         {"openinference.model", "llm.request.model_name"},
		ResponseModel: {"openinference.answered", "llm.model_name", "embedding.model_name", "reranker.model_name"},
		InputTokens:   {"llm.token_count.prompt"},
		OutputTokens:  {"llm.token_count.completion"},
		CacheRead:     {"llm.token_count.prompt_details.cache_read"},
		CacheWrite:    {"llm.token_count.prompt_details.cache_write"},
		Reasoning:     {"llm.token_count.completion_details.reasoning"},
		TotalTokens:   {"llm.token_count.total"},
		AudioInput:    {"llm.token_count.prompt_details.audio"}, AudioOutput: {"llm.token_count.completion_details.audio"},
		Cost:      {"llm.cost.total"},
		Tool:      {"tool.name"},
		AgentName: {"agent.name", "langchain.agent"},
		Entity:    {"graph.node.agent"},
		GraphNode: {"graph.node.id"},
	},
	unpack: map[string]func(string, *attributes){"llm.invocation_parameters": requestedModel, "metadata": unpackMetadata},
	refine: refineOpenInference,
}

// metadataConversation is the derived attribute for a conversation ID in the metadata.
const metadataConversation = "metadata.conversation_id"

// unpackMetadata extracts LangChain's agent name, and the IDs that Dify and Pydantic AI applications
// put into the metadata. Dify's user_id can be the account that owns the application.
func unpackMetadata(metadata string, found *attributes) {
	found.add("metadata.user_id", firstID(metadata, "end_user_id", "user_id", "userId"))
	found.add(metadataConversation, firstID(metadata, "conversation_id", "conversationId"))
	found.add("langchain.agent", firstString(metadata, "lc_agent_name"))
}

// requestedModel extracts the requested model from the attribute llm.invocation_parameters, because
// llm.model_name contains the model that responded. The OpenAI Agents SDK puts the response into
// llm.invocation_parameters instead, which is recognizable by its "id" member. In that case, the
// model is recorded as the responding model.
func requestedModel(parameters string, found *attributes) {
	name := firstString(parameters, "model", "model_name") // LangChain uses model_name
	if firstString(parameters, "id") != "" {
		found.add("openinference.answered", name)
		return
	}
	found.add("openinference.model", name)
}

func refineOpenInference(s *Step) {
	switch node := s.attrs.text("graph.node.id"); {
	case s.kind == event.LLMCalled && strings.Contains(s.name, "._prepare_"): // LlamaIndex has not called the model yet
		s.activity = ignored
	case s.kind != event.AgentFinished:
	// CrewAI and AutoGen use the agent's name as the node ID, and name their spans "agent.method".
	// Other frameworks use random node IDs, which must not become agent names.
	case node != "" && strings.HasPrefix(s.name, node+"."):
		s.attrs.add("graph.node.agent", node)
	case s.parent == "" && s.attrs.text("agent.name") == "" && strings.HasSuffix(s.scope, ".openai_agents"):
		s.agent = event.KindWorkflow // this span covers the whole run, and each agent has its own span
	}
}

// firstString returns the first of the named members of a JSON object that is a non-empty string.
func firstString(object string, names ...string) string {
	for _, name := range names {
		var text string
		if json.Unmarshal(member(object, name), &text) == nil && text != "" {
			return text
		}
	}
	return ""
}

// firstID is like firstString, but also accepts numbers.
func firstID(object string, names ...string) string {
	for _, name := range names {
		if !strings.Contains(object, name) { // much faster than parsing the object
			continue
		}
		if value := member(object, name); value.Kind() == '0' {
			return string(value)
		}
		if text := firstString(object, name); text != "" {
			return text
		}
	}
	return ""
}
