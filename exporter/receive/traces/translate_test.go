package traces

import (
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// Each LLM call, tool call, agent run and evaluation must be counted once, whichever
// instrumentation reports it.
func TestSpansProduceGoldenEvents(t *testing.T) {
	with := func(some, more attrMap) attrMap {
		all := maps.Clone(some)
		maps.Copy(all, more)
		return all
	}
	long := strings.Repeat("a", 127) + "éz"
	chat := attrMap{"gen_ai.operation.name": "chat", "gen_ai.provider.name": "openai", "gen_ai.request.model": "gpt-5"}
	used := with(chat, attrMap{"gen_ai.usage.input_tokens": 100, "gen_ai.usage.output_tokens": 20})
	arize := attrMap{"openinference.span.kind": "LLM", "llm.provider": "openai", "llm.model_name": "gpt-5-2026-01-01", "llm.invocation_parameters": `{"model": "gpt-5"}`}
	priced := with(arize, attrMap{"llm.token_count.prompt": 100, "llm.token_count.completion": 20, "llm.cost.total": 0.25, "session.id": "c"})
	got := map[string][]string{}
	for _, c := range []struct {
		name    string
		reports []testSpan
	}{
		// An invalid attribute is dropped or shortened, and the rest of the span is still counted.
		{"id of Microsoft Teams", []testSpan{{"s/1", 0, 9, with(chat, attrMap{"gen_ai.conversation.id": strings.Repeat("a", 131)})}}},
		{"long error", []testSpan{{"s/1", 0, 9, with(chat, attrMap{"error.type": long})}}},
		{"long tool", []testSpan{{"s/1", 0, 9, attrMap{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": long}}}},
		{"long agent", []testSpan{{"s/1", 0, 9, attrMap{"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": long, "gen_ai.conversation.id": 7}}}},
		{"path of a model", []testSpan{{"s/1", 0, 9, with(chat, attrMap{"gen_ai.request.model": "é/" + strings.Repeat("b", 127)})}}},
		{"numbers as text", []testSpan{{"s/1", 0, 9, with(chat, attrMap{"gen_ai.usage.input_tokens": "100", "gen_ai.usage.output_tokens": " 20 ", "gen_ai.usage.cost": "0.5"})}}},
		{"texts as numbers", []testSpan{{"s/1", 0, 9, with(chat, attrMap{"gen_ai.conversation.id": 12345678901234567, "error.type": 429, "gen_ai.request.model": 5.5})}}},
		{"invalid numbers", []testSpan{{"s/1", 0, 9, with(chat, attrMap{"gen_ai.usage.input_tokens": -7, "gen_ai.usage.output_tokens": 1.5, "gen_ai.usage.cost": "free", "gen_ai.response.time_to_first_chunk": 1e9})}}},
		{"fallback attribute if the first is not a number", []testSpan{{"s/1", 0, 9, with(chat, attrMap{"gen_ai.usage.input_tokens": "?", "gen_ai.usage.prompt_tokens": 100})}}},
		{"cost of a gateway", []testSpan{
			{"ai/1", 0, 9, with(chat, attrMap{"ai.response.providerMetadata": `{"openrouter": {"usage": {"cost": 0.25}}}`})}, {"ai/2", 10, 19, with(chat, attrMap{"ai.response.providerMetadata": `{"openai": {}, "gateway": {"cost": "0.25"}}`})},
		}},
		{"cost of something else", []testSpan{{"ai/1", 0, 9, with(chat, attrMap{"ai.response.providerMetadata": `{"openai": {"cost": 1}}`})}}},
		{"blanks", []testSpan{{"s/1", 0, 9, with(chat, attrMap{"gen_ai.conversation.id": " \n", "gen_ai.provider.name": " ", "gen_ai.request.model": "m"})}}},
		{"cached tokens reported separately from the input", []testSpan{{"s/1", 0, 9, with(chat, attrMap{"gen_ai.usage.input_tokens": 12, "gen_ai.usage.cache_read.input_tokens": 1000})}}},
		{"score out of range", []testSpan{{"s/1", 0, 9, attrMap{"event": attrMap{"gen_ai.evaluation.name": "tone", "gen_ai.evaluation.score.value": 40, "gen_ai.evaluation.score.label": "good"}}}}},
		{"score out of range, and nothing else", []testSpan{{"s/1", 0, 9, attrMap{"gen_ai.evaluation.name": "tone", "gen_ai.evaluation.score.value": 40}}}},
		{"names with special characters", []testSpan{{"s/1", 0, 9, attrMap{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": `"a" \b <c> & d'é` + "\t👍\x7f", "gen_ai.conversation.id": `\`}}}},
		{"user feedback outside a chat", []testSpan{{"s/1", 0, 9, attrMap{"gen_ai.evaluation.name": "user_feedback", "gen_ai.evaluation.score.value": 1}}}},
		{"several evaluations", []testSpan{{"s/1", 0, 9, attrMap{
			"evaluations.0.evaluation.name": "tone", "evaluations.0.evaluation.label": "kind", "evaluations.0.evaluation.score": 0.25,
			"annotations.1.annotation.name": "length", "annotations.1.annotation.score.label": "short", "annotations.1.annotation.score.value": "1",
			"event": attrMap{"evaluation.name": "truth", "evaluation.score.value": 7, "evaluation.score.max": 10},
		}}}},
		{"score with an empty range", []testSpan{{"s/1", 0, 9, attrMap{"event": attrMap{"gen_ai.evaluation.name": "tone", "gen_ai.evaluation.score.value": 0.5, "gen_ai.evaluation.score.min": 1, "gen_ai.evaluation.score.max": 1}}}}},
		{"span that ends before it starts", []testSpan{{"s/1", 9, 0, chat}}},
		{"no begin", []testSpan{{"s/1", 0, 9, with(chat, attrMap{"begins": "?"})}}},
		{"no end", []testSpan{{"s/1", 0, 9, with(chat, attrMap{"ends": "?"})}}},
		{"zero cost reported for an unknown price", []testSpan{{"s/1", 0, 9, with(used, attrMap{"gen_ai.usage.cost": 0})}, {"s/2", 10, 19, with(chat, attrMap{"gen_ai.usage.cost": 0})}}},
		{"an agent with an id and a name", []testSpan{{"s/2<1", 1, 8, chat}, {"s/1", 0, 9, attrMap{"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": "clerk", "gen_ai.agent.id": "a-7"}}}},
		{"environment of the span, and of its process", []testSpan{{"s/1", 0, 9, with(chat, attrMap{"deployment.environment": "Stage"})}}},

		{"two exceptions", []testSpan{{"s/1", 0, 9, with(chat, attrMap{"error": "Timeout", "exception": "Aborted"})}}},
		{"exception in addition to a LangGraph interrupt", []testSpan{{"s/1", 0, 9, with(chat, attrMap{"error": "GraphInterrupt", "exception": "Aborted"})}}},
		{"exception without a type", []testSpan{{"s/1", 0, 9, with(chat, attrMap{"error": ""})}}},
		{"an exception that was caught", []testSpan{{"s/1", 0, 9, with(chat, attrMap{"exception": "Aborted", "went well": true})}}},
		{"an exception without a status", []testSpan{{"s/1", 0, 9, with(chat, attrMap{"exception": "Aborted"})}}},
		{"an answer that began with its span", []testSpan{{"s/1", 0, 9, with(chat, attrMap{"answer began": 0})}}},
		{"time to first token from both an attribute and an event", []testSpan{{"s/1", 0, 900, with(chat, attrMap{"answer began": 250, "gen_ai.response.time_to_first_chunk": 0.125})}}},
		{"spans named by methods", []testSpan{
			{"dspy/1", 0, 9, attrMap{"name": "Search.__call__", "openinference.span.kind": "TOOL"}}, {"dspy/2", 10, 19, attrMap{"name": "Clerk.forward", "openinference.span.kind": "AGENT"}}, {"haystack/3", 20, 29, attrMap{"name": "Clerk.run", "openinference.span.kind": "AGENT"}},
		}},
		{"the model that answered, with its date", []testSpan{
			{"s/1", 0, 9, attrMap{"gen_ai.operation.name": "chat", "gen_ai.response.model": "gpt-5-2026-01-01"}}, {"s/2", 10, 19, attrMap{"gen_ai.operation.name": "chat", "gen_ai.response.model": "claude-5@20260101"}}, {"s/3", 20, 29, attrMap{"gen_ai.response.model": "m-7", "gen_ai.usage.output_tokens": 7}},
			{"oi/4", 30, 39, attrMap{"openinference.span.kind": "LLM", "llm.invocation_parameters": `{"model_name": "gpt-5"}`}}, {"oi/5", 40, 49, attrMap{"openinference.span.kind": "LLM", "llm.invocation_parameters": `{"id": "r-1", "model": "gpt-5-20260101"}`}},
		}},
		{"agent name that matches the span name", []testSpan{{"langchain/2<1", 1, 8, attrMap{"name": "step", "gen_ai.agent.name": "clerk"}}, {"langchain/1", 0, 9, attrMap{"name": "clerk", "gen_ai.agent.name": "clerk"}}}},
		{"an agent without a name, with tokens", []testSpan{{"s/1", 0, 9, attrMap{"name": "invoke_agent", "gen_ai.operation.name": "invoke_agent", "gen_ai.usage.output_tokens": 7}}}},
		{"an agent with an id alone", []testSpan{{"s/1", 0, 9, attrMap{"name": "x", "gen_ai.operation.name": "invoke_agent", "gen_ai.agent.id": "a-7"}}}},
		{"a workflow is not the agent of its calls", []testSpan{{"s/2<1", 1, 8, chat}, {"s/1", 0, 9, attrMap{"name": "x", "gen_ai.operation.name": "invoke_workflow", "traceloop.entity.name": "orders"}}}},
		{"a name without a provider", []testSpan{{"genkit-tracer/1", 0, 9, attrMap{"genkit:metadata:subtype": "model", "genkit:name": "flash", "genkit:output": `{"usage":{"inputTokens":100,"outputTokens":20,"thoughtsTokens":5,"totalTokens":120,"cachedContentTokens":40}}`}}}},
		{"a call that another bot passes on", []testSpan{{"s/2<1", 1, 8, used}, {"s/1", 0, 9, with(used, attrMap{"bot.id": "gateway"})}}},
		{"a ranking within a search", []testSpan{{"s/3<2", 2, 7, attrMap{"gen_ai.operation.name": "rerank", "gen_ai.request.model": "r"}}, {"s/2<1", 1, 8, attrMap{"gen_ai.operation.name": "embeddings", "gen_ai.request.model": "e"}}, {"s/1", 0, 9, attrMap{"gen_ai.operation.name": "retrieval"}}}},
		{"a streamed answer of Logfire", []testSpan{
			{"logfire.openai/1", 0, 100, chat}, {"logfire.openai/2", 900, 900, with(used, attrMap{"duration": 0.75, "logfire.span_type": "log"})},
			{"logfire.openai/3", 1000, 1100, with(chat, attrMap{"error": "Timeout"})}, {"logfire.openai/4", 1200, 1300, with(chat, attrMap{"gen_ai.response.id": "r-1"})}, {"logfire.openai/5", 1400, 1500, with(used, attrMap{"duration": 0.75})},
		}},

		{"tools and agents by several names", []testSpan{
			{"s/1", 0, 9, attrMap{"name": "execute_tool a", "gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "b", "traceloop.entity.name": "c"}}, {"s/2", 10, 19, attrMap{"name": "execute_tool a", "gen_ai.operation.name": "execute_tool", "traceloop.entity.name": "c"}},
			{"s/3", 20, 29, attrMap{"name": "invoke_agent a", "gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": "b", "traceloop.entity.name": "c", "gen_ai.agent.id": "d"}},
			{"s/4", 30, 39, attrMap{"name": "invoke_agent a", "gen_ai.operation.name": "invoke_agent", "traceloop.entity.name": "c", "gen_ai.agent.id": "d"}}, {"s/5", 40, 49, attrMap{"name": "invoke_agent a", "gen_ai.operation.name": "invoke_agent", "gen_ai.agent.id": "d"}},
		}},
		{"sound", []testSpan{{"s/1", 0, 9, with(used, attrMap{"gen_ai.usage.audio.input_tokens": 30, "gen_ai.usage.audio.output_tokens": 10, "gen_ai.response.model": "gpt-5-2026"})}, {"oi/2", 10, 19, with(used, attrMap{"llm.token_count.prompt_details.audio": 7, "llm.token_count.completion_details.audio": 3})}}},

		// In these cases, the provider leaves cached or reasoning tokens out of the input or output
		// count, so they must be added.
		{"reasoning tokens included only in the total", []testSpan{{"s/1", 0, 9, with(used, attrMap{"gen_ai.usage.total_tokens": 150})}}},
		{"reasoning tokens reported separately from the output", []testSpan{{"s/1", 0, 9, with(used, attrMap{"gen_ai.usage.total_tokens": 150, "gen_ai.usage.reasoning_tokens": 30})}}},
		{"partly reported reasoning tokens", []testSpan{{"s/1", 0, 9, with(used, attrMap{"gen_ai.usage.total_tokens": 150, "gen_ai.usage.reasoning_tokens": 10})}}},
		{"reasoning tokens included in the output", []testSpan{{"s/1", 0, 9, with(used, attrMap{"gen_ai.usage.total_tokens": 120, "gen_ai.usage.reasoning_tokens": 10})}}},
		{"a total that is too small", []testSpan{{"s/1", 0, 9, with(used, attrMap{"gen_ai.usage.total_tokens": 100, "gen_ai.usage.reasoning_tokens": 10})}}},
		{"cached tokens included only in the total", []testSpan{{"s/1", 0, 9, with(used, attrMap{"gen_ai.usage.total_tokens": 190, "gen_ai.usage.cache_read_input_tokens": 40, "gen_ai.usage.cache_write_input_tokens": 30})}}},
		{"cached tokens within the input", []testSpan{{"s/1", 0, 9, with(used, attrMap{"gen_ai.usage.cache_read_input_tokens": 40, "gen_ai.usage.cache_write_input_tokens": 30})}}},
		{"OpenLIT's cached tokens of Claude", []testSpan{{"openlit.instrumentation.anthropic/1", 0, 9, with(used, attrMap{"gen_ai.usage.cache_read_input_tokens": 40})}, {"openlit.instrumentation.openai/2", 10, 19, with(used, attrMap{"gen_ai.usage.cache_read_input_tokens": 40})}}},
		{"Spring's cached tokens of Claude", []testSpan{{"org.springframework.boot/1", 0, 9, with(used, attrMap{"gen_ai.provider.name": "anthropic", "gen_ai.usage.cache_read_input_tokens": 40})}, {"org.springframework.boot/2", 10, 19, with(used, attrMap{"gen_ai.usage.cache_read_input_tokens": 40})}}},
		{"Vercel's cached tokens of Claude", []testSpan{
			{"ai/1", 0, 9, with(used, attrMap{"gen_ai.provider.name": "anthropic", "ai.operationId": "ai.generateText.doGenerate", "ai.usage.cachedInputTokens": 40})},
			{"ai/2", 10, 19, with(used, attrMap{"gen_ai.provider.name": "amazon-bedrock", "ai.operationId": "ai.generateText.doGenerate", "ai.usage.cachedInputTokens": 40})},
			{"ai/3", 20, 29, with(used, attrMap{"gen_ai.provider.name": "anthropic", "ai.operationId": "ai.generateText.doGenerate", "ai.usage.cachedInputTokens": 40, "ai.usage.inputTokenDetails.noCacheTokens": 60})},
			{"ai/4", 30, 39, with(used, attrMap{"gen_ai.provider.name": "anthropic", "ai.operationId": "ai.generateText.doGenerate", "ai.usage.cachedInputTokens": 40, "ai.usage.inputTokenDetails.cacheReadTokens": 40})},
		}},
		{"Spring's sums after tools", []testSpan{
			{"org.springframework.boot/2<1", 1, 2, with(used, attrMap{"gen_ai.usage.cache_read_input_tokens": 40})}, {"org.springframework.boot/3<1", 2, 3, attrMap{"spring.ai.kind": "tool_call", "spring.ai.tool.definition.name": "search"}},
			{"org.springframework.boot/4<1", 3, 4, with(used, attrMap{"gen_ai.usage.input_tokens": 250, "gen_ai.usage.output_tokens": 50, "gen_ai.usage.cache_read_input_tokens": 45})},
			{"org.springframework.boot/5<1", 4, 5, attrMap{"spring.ai.kind": "tool_call", "spring.ai.tool.definition.name": "search"}},
			{"org.springframework.boot/6<1", 5, 6, with(used, attrMap{"gen_ai.usage.input_tokens": 450, "gen_ai.usage.output_tokens": 90, "gen_ai.usage.cache_read_input_tokens": 30})},
			{"org.springframework.boot/7<1", 6, 7, with(used, attrMap{"gen_ai.usage.input_tokens": 70})},
		}},
		{"score with its range", []testSpan{{"s/1", 0, 9, attrMap{"event": attrMap{"gen_ai.evaluation.name": "tone", "gen_ai.evaluation.score.value": "4", "gen_ai.evaluation.score.min": 1, "gen_ai.evaluation.score.max": 5}}}}},

		// These cases check that each framework's LLM calls, tool calls and agent runs are
		// recognized.
		{"LiteLLM", []testSpan{{"litellm/1", 0, 9, attrMap{"gen_ai.operation.name": "acompletion", "llm.request.type": "acompletion", "gen_ai.system": "openai", "gen_ai.request.model": "gpt-5",
			"gen_ai.usage.input_tokens": 100, "gen_ai.usage.output_tokens": 20, "gen_ai.cost.total_cost": 1.35e-05}}}},
		{"LiteLLM: embeddings that failed", []testSpan{{"litellm/1", 0, 9, attrMap{"llm.request.type": "aembedding", "gen_ai.request.model": "small", "error": "Timeout"}}}},
		{"Google ADK", []testSpan{
			{"adk/3<2", 1, 3, attrMap{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "weather"}},
			{"adk/4<2", 3, 4, attrMap{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "(merged tools)"}},
			{"adk/2<1", 1, 5, attrMap{"gen_ai.system": "gcp.vertex.agent", "gen_ai.request.model": "gemini", "gen_ai.usage.input_tokens": 100}},
			{"adk/1", 0, 9, attrMap{"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": "w", "gen_ai.conversation.id": "c"}},
		}},
		{"call nested in an inferred call", []testSpan{{"genai/2<1", 1, 8, chat}, {"adk/1", 0, 9, attrMap{"gen_ai.request.model": "gpt-5", "gen_ai.usage.input_tokens": 100}}}},
		{"an agent asked by a tool of the same call", []testSpan{
			{"adk/4<3", 2, 3, attrMap{"gen_ai.request.model": "gpt-5", "gen_ai.usage.input_tokens": 7}},
			{"adk/3<2", 2, 4, attrMap{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "ask"}},
			{"adk/2", 1, 5, attrMap{"gen_ai.request.model": "gpt-5", "gen_ai.usage.input_tokens": 100}},
		}},
		{"Claude Agent SDK", []testSpan{{"oi/2<1", 1, 2, attrMap{"openinference.span.kind": "TOOL", "tool.name": "Bash"}},
			{"oi/1", 0, 9, attrMap{"name": "ClaudeAgent.query", "openinference.span.kind": "AGENT", "llm.model_name": "claude", "llm.token_count.prompt": 100, "llm.cost.total": 0.5, "session.id": "c"}}}},
		{"an agent with the sum of its calls", []testSpan{{"s/3<2", 1, 2, used}, {"s/2<1", 1, 3, attrMap{"name": "step"}},
			{"s/1", 0, 9, attrMap{"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": "w", "gen_ai.conversation.id": "c", "gen_ai.request.model": "gpt-5", "gen_ai.usage.input_tokens": 100}}}},
		{"LangSmith", []testSpan{
			{"ls/1", 0, 1, attrMap{"langsmith.span.kind": "prompt", "gen_ai.operation.name": "chat", "gen_ai.system": "langchain"}},
			{"ls/2", 1, 2, attrMap{"langsmith.span.kind": "retriever", "gen_ai.operation.name": "embeddings", "langsmith.trace.name": "VectorStoreRetriever"}},
			{"ls/3", 2, 3, attrMap{"langsmith.span.kind": "llm", "gen_ai.operation.name": "chat", "gen_ai.system": "openai", "gen_ai.request.model": "gpt-5", "langsmith.metadata.thread_id": "c"}},
		}},
		{"LangSmith: an error with a good status", []testSpan{{"ls/1", 0, 9, attrMap{"langsmith.span.kind": "llm", "gen_ai.request.model": "gpt-5", "exception": "Timeout", "gen_ai.usage.input_token_details": `{"cache_read":7}`}}}},
		{"OpenLLMetry's search of LangChain", []testSpan{{"s/1", 0, 9, attrMap{"name": "vector_db_retrieve manual", "gen_ai.operation.name": "vector_db_retrieve", "traceloop.span.kind": "task", "traceloop.entity.name": "manual"}}}},
		{"Langfuse", []testSpan{
			{"langfuse-sdk/1", 0, 1, attrMap{"langfuse.observation.type": "generation", "langfuse.observation.model.name": "gpt-5", "session.id": "c", "langfuse.observation.cost_details": `{"input":0.25,"output":0.5}`,
				"langfuse.observation.usage_details": `{"input":60,"output":15,"total":120,"input_cached_tokens":40,"output_reasoning_tokens":5}`}},
			{"langfuse-sdk/2", 1, 2, attrMap{"langfuse.observation.type": "tool", "name": "weather"}},
			{"langfuse-sdk/3", 1, 2, attrMap{"langfuse.observation.type": "span", "name": "step"}},
			{"langfuse-sdk/4", 1, 2, attrMap{"langfuse.observation.type": "generation", "langfuse.observation.model.name": "claude", "langfuse.observation.usage_details": `{"input_tokens":10,"output_tokens":5,"cache_read_input_tokens":2,"cache_creation_input_tokens":4}`}},
		}},
		{"Langfuse: SDKs of OpenAI", []testSpan{
			{"langfuse-sdk/1", 0, 1, attrMap{"name": "AzureOpenAI.embeddings", "langfuse.observation.type": "generation", "langfuse.observation.level": "WARNING"}},
			{"langfuse-sdk/2", 0, 1, attrMap{"name": "OpenAI.chat", "langfuse.observation.type": "generation", "langfuse.observation.level": "ERROR"}},
			{"langfuse-sdk/3", 0, 1, attrMap{"name": "my.embeddings", "langfuse.observation.type": "generation"}},
		}},
		{"Genkit: an answer without tokens", []testSpan{{"genkit-tracer/1", 1, 2, attrMap{"genkit:metadata:subtype": "model", "genkit:name": "googleai/gemini", "genkit:output": `{"usage":{}}`}}}},
		{"Langfuse: costs", []testSpan{
			{"langfuse-sdk/1", 0, 1, attrMap{"langfuse.observation.type": "generation", "langfuse.observation.cost_details": `{"total":0.5}`}},
			{"langfuse-sdk/2", 0, 1, attrMap{"langfuse.observation.type": "generation", "langfuse.observation.cost_details": `{"input":0.25,"output":0.5,"Total":0.5}`}},
			{"langfuse-sdk/3", 0, 1, attrMap{"langfuse.observation.type": "generation", "langfuse.observation.cost_details": `{"input":0.25,"total":0}`}},
			{"langfuse-sdk/4", 0, 1, attrMap{"langfuse.observation.type": "generation", "langfuse.observation.cost_details": `{"input":0,"total":0}`}},
		}},
		{"Langfuse: tokens by other names", []testSpan{
			{"langfuse-sdk/1", 0, 1, attrMap{"langfuse.observation.type": "generation", "langfuse.observation.usage_details": `{"prompt_tokens":100,"completion_tokens":20,"total_tokens":120,"prompt_tokens_details":{"cached_tokens":40},"completion_tokens_details":{"reasoning_tokens":5}}`}},
			{"langfuse-sdk/2", 0, 1, attrMap{"langfuse.observation.type": "generation", "langfuse.observation.usage_details": `{"input":1,"input_cache_write":2,"cache_read":4,"output":8,"reasoning":16}`}},
		}},
		{"Genkit", []testSpan{
			{"genkit-tracer/3<2", 1, 2, attrMap{"genkit:type": "action", "genkit:metadata:subtype": "model", "genkit:name": "googleai/gemini", "genkit:output": `{"message":{"content":[]},"usage":{"inputTokens":100,"outputTokens":15,"thoughtsTokens":5,"totalTokens":120},"request":"cu`}},
			{"genkit-tracer/4<2", 2, 3, attrMap{"genkit:metadata:subtype": "tool", "genkit:name": "weather"}},
			{"genkit-tracer/2", 1, 4, attrMap{"genkit:metadata:subtype": "util", "genkit:name": "generate"}},
		}},
		{"Pydantic AI", []testSpan{{"pydantic-ai/1", 0, 9, with(used, attrMap{"operation.cost": 0.5, "gen_ai.usage.details.cache_read_tokens": 7})}}},
		{"agents that frameworks name by their spans", []testSpan{{"oi/1", 0, 9, attrMap{"name": "LangGraph", "openinference.span.kind": "AGENT", "session.id": "c"}}}},

		{"Haystack", []testSpan{
			{"haystack/3<2", 2, 3, attrMap{"name": "haystack.tool.run", "haystack.tool.name": "weather"}},
			{"haystack/2<1", 1, 4, attrMap{"name": "haystack.component.run", "haystack.component.type": "OpenAIChatGenerator", "haystack.component.name": "llm"}},
			{"haystack/1", 0, 9, attrMap{"name": "haystack.component.run", "haystack.component.type": "Agent", "haystack.component.name": "clerk", "session.id": "c"}},
		}},
		{"time to first token", []testSpan{{"oi/1", 10, 900, with(chat, attrMap{"answer began": 250})}}},
		{"an answer that is only fetched", []testSpan{{"openai/1", 0, 9, attrMap{"gen_ai.operation.name": "fetch_response", "gen_ai.request.model": "gpt-5", "error": "NotFound"}}}},
		{"CrewAI", []testSpan{{"oi/1", 0, 9, attrMap{"name": "Researcher.kickoff", "openinference.span.kind": "AGENT", "graph.node.id": "Researcher", "session.id": "c"}}}},

		// A call that two instrumentations report is counted once, with the fields of both spans.
		{"outer span has cost, tokens and chat", []testSpan{{"openai/2<1", 1, 8, chat}, {"litellm/1", 0, 9, priced}}},
		{"outer span has the sum of two attempts", []testSpan{{"openai/2<1", 1, 4, with(chat, attrMap{"error": "Timeout"})}, {"openai/3<1", 4, 8, used}, {"litellm/1", 0, 9, priced}}},
		{"the sum of two calls, of which the last has no tokens", []testSpan{{"openai/2<1", 1, 4, used}, {"openai/3<1", 4, 8, with(chat, attrMap{"error": "Timeout"})}, {"litellm/1", 0, 9, priced}}},
		{"short call at the start of a long call", []testSpan{{"a/1", 0, 100, used}, {"b/2", 10, 30, used}}},
		{"long call reported after a short call at its start", []testSpan{{"a/1", 10, 30, used}, {"b/2", 0, 100, used}}},
		{"the same answer with other tokens", []testSpan{{"a/1", 0, 9, with(used, attrMap{"gen_ai.response.id": "r-1"})}, {"b/2", 1, 8, with(used, attrMap{"gen_ai.response.id": "r-1", "gen_ai.usage.output_tokens": 21})}}},
		{"the same model by other names", []testSpan{{"a/1", 0, 9, used}, {"b/2", 1, 8, with(used, attrMap{"gen_ai.request.model": "openai/GPT-5@20260101"})}}},
		{"another tool at the same time", []testSpan{{"a/1", 0, 9, attrMap{"gen_ai.tool.type": "function", "gen_ai.tool.name": "x"}}, {"b/2", 1, 8, attrMap{"gen_ai.tool.type": "function", "gen_ai.tool.name": "x"}}, {"b/3", 1, 8, attrMap{"gen_ai.tool.type": "function", "gen_ai.tool.name": "y"}}}},
		{"a search within a call", []testSpan{{"a/2<1", 1, 8, attrMap{"gen_ai.operation.name": "embeddings", "gen_ai.request.model": "small"}}, {"b/1", 0, 9, used}}},
		{"two SDK spans inside one framework span", []testSpan{{"a/2<1", 1, 8, used}, {"b/3<1", 2, 7, used}, {"litellm/1", 0, 9, priced}}},
		{"side by side, as with LangChain.js", []testSpan{{"langchain/1", 0, 120, priced}, {"openai/2", 34, 114, used}, {"langchain/3", 179, 202, priced}, {"openai/4", 189, 203, used}}},
		{"three side by side", []testSpan{{"a/1", 0, 9, used}, {"b/2", 1, 8, used}, {"c/3", 2, 7, used}}},
		{"a streamed answer, of which one has no tokens", []testSpan{{"langchain/1", 0, 9, used}, {"openai/2", 1, 8, chat}}},
		{"consecutive calls", []testSpan{{"a/1", 0, 9, used}, {"b/2", 10, 19, used}}},
		{"other tokens", []testSpan{{"a/1", 0, 9, used}, {"b/2", 1, 8, with(used, attrMap{"gen_ai.usage.output_tokens": 21})}}},
		{"other models", []testSpan{{"a/1", 0, 9, used}, {"b/2", 1, 8, with(used, attrMap{"gen_ai.request.model": "gpt-5-mini"})}}},
		{"one instrumentation", []testSpan{{"a/1", 0, 9, used}, {"a/2", 1, 8, used}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := pipeline{}
			r.send(attrMap{"service.name": "shop"}, c.reports...)
			got[c.name] = append(r.events, r.rejected...)
		})
	}
	requireEvents(t, "testdata/spans.txtar", got)
}

// The bot, channel and environment can each be set in several places. The table lists those places
// in order of precedence, and the first that is set must win.
func TestBotChannelAndEnvironmentPrecedence(t *testing.T) {
	const long = "a name that is longer than the contract takes, as it says what the service is for, by whom it is run, in which region and since when"
	for field, sources := range map[string][]string{
		"bot":     {"span bot.id", "resource bot.id", "path", "resource service.name", "unknown_service"},
		"channel": {"span bot.channel", "resource bot.channel", "path", "web"},
		"env": {"span deployment.environment.name", "span deployment.environment", "span langfuse.environment", "resource deployment.environment.name",
			"resource deployment.environment", "resource langfuse.environment", "<nil>"},
	} {
		for first := range sources {
			var path span.Path
			spans, resource := attrMap{"gen_ai.operation.name": "chat", "gen_ai.request.model": "m"}, attrMap{}
			for _, source := range sources[first : len(sources)-1] {
				place, name, _ := strings.Cut(source, " ")
				switch place {
				case "span":
					spans[name] = source + long
				case "resource":
					resource[name] = source + long
				default:
					path = span.Path{Bot: source + long, Channel: source + long}
				}
			}
			var r pipeline
			translator := r.translator()
			translator.Path = path
			translator.Translate(r.spans(resource, testSpan{"s/1", 0, 9, spans}), &r.memory, dedup.AlreadyStored)
			require.Empty(t, r.rejected)
			var e spantest.Event
			require.NoError(t, json.Unmarshal(r.payloads[0], &e))
			want := sources[first]
			if first < len(sources)-1 {
				want += long
			}
			if field != "env" { // only names are truncated
				want = want[:min(len(want), event.MaxName)]
			}
			require.Equal(t, want, fmt.Sprint(e.Data[field]), field)
		}
	}
}

func TestCallHasADurationIfItsTimesArePlausible(t *testing.T) {
	for name, c := range map[string]struct {
		from, to uint64
		want     any
	}{
		"instant":        {5, 5, 0.0},
		"longest":        {0, 1000 * event.MaxSeconds, float64(event.MaxSeconds)},
		"too long":       {0, 1000*event.MaxSeconds + 1, nil},
		"ends too early": {6, 5, nil},
	} {
		t.Run(name, func(t *testing.T) {
			var r pipeline
			r.send(shop, testSpan{"s/1", c.from, c.to, chats})
			require.Equal(t, c.want, spantest.LastEvent(t, r.payloads).Data["duration"])
		})
	}
}

func TestLongAgentNameOfACallKeepsItsBeginning(t *testing.T) {
	name := strings.Repeat("a", event.MaxName)
	data := eventOf(t, chats.With("gen_ai.agent.name", name+"b", "gen_ai.agent.id", "id")).Data
	require.Equal(t, map[string]any{"id": "id", "name": name}, data["agent"])
}
