package span_test

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// operations maps each expected event to the span attributes that must produce it. Each line holds
// an attribute name and the values to test.
var operations = map[string]string{
	"llm.called chat": `gen_ai.operation.name: chat
		openinference.span.kind: LLM
		mlflow.spanType: CHAT_MODEL LLM
		span.type: llm
		langsmith.span.kind: llm
		llm.request.type: chat
		langfuse.observation.type: generation
		genkit:metadata:subtype: model background-model
		ai.operationId: ai.generateText.doGenerate ai.streamText.doStream ai.generateObject.doGenerate ai.streamObject.doStream`,
	"llm.called text_completion": `gen_ai.operation.name: text_completion
		llm.request.type: completion`,
	"llm.called generate_content": `gen_ai.operation.name: generate_content`,
	"llm.called embeddings": `gen_ai.operation.name: embeddings
		openinference.span.kind: EMBEDDING
		mlflow.spanType: EMBEDDING
		langsmith.span.kind: embedding
		llm.request.type: embedding
		langfuse.observation.type: embedding
		genkit:metadata:subtype: embedder
		ai.operationId: ai.embed.doEmbed ai.embedMany.doEmbed`,
	"llm.called other": `gen_ai.operation.name: rerank
		openinference.span.kind: RERANKER
		mlflow.spanType: RERANKER
		llm.request.type: rerank
		genkit:metadata:subtype: reranker
		ai.operationId: ai.rerank.doRerank`,
	"tool.called x": `gen_ai.operation.name: execute_tool
		openinference.span.kind: TOOL
		mlflow.spanType: TOOL
		langsmith.span.kind: tool
		langfuse.observation.type: tool`,
	"tool.called tool": `genkit:metadata:subtype: tool tool.v2
		spring.ai.kind: tool_call
		span.type: tool
		traceloop.span.kind: tool`,
	"tool.called function":      `gen_ai.tool.type: function`,
	"tool.called extension":     `gen_ai.tool.type: extension`,
	"tool.called datastore":     `gen_ai.tool.type: datastore`,
	"tool.called ai.toolCall":   `ai.operationId: ai.toolCall`,
	"tool.called search_memory": `gen_ai.operation.name: search_memory`,
	"tool.called retrieval": `gen_ai.operation.name: retrieval vector_db_retrieve
		openinference.span.kind: RETRIEVER
		mlflow.spanType: RETRIEVER
		span.type: retriever
		langsmith.span.kind: retriever
		langfuse.observation.type: retriever
		genkit:metadata:subtype: retriever`,
	"agent.finished agent x": `gen_ai.operation.name: invoke_agent
		openinference.span.kind: AGENT
		mlflow.spanType: AGENT
		langfuse.observation.type: agent
		genkit:metadata:subtype: agent
		traceloop.span.kind: agent`,
	"agent.finished workflow x": `gen_ai.operation.name: invoke_workflow
		genkit:metadata:subtype: flow
		mlflow.spanType: WORKFLOW
		traceloop.span.kind: workflow`,
}

// Every operation that a convention recognizes must produce the expected event. Add new operations
// to the operations table above.
func TestEveryOperationProducesItsEvent(t *testing.T) {
	seen := map[string]bool{}
	for want, list := range operations {
		for line := range strings.Lines(list) {
			attribute, values, _ := strings.Cut(strings.TrimSpace(line), ": ")
			for value := range strings.FieldsSeq(values) {
				seen[attribute+"="+value] = true
				e := eventOf(t, attrMap{"name": value + " x", attribute: value, "gen_ai.agent.name": "x"})
				have := []string{strings.TrimPrefix(e.Type, "bot.")}
				if e.Type == "bot.llm.called" && e.Data["operation"] == nil {
					have = append(have, "chat") // the default is not encoded
				}
				for _, name := range []string{"operation", "tool"} {
					if v := e.Data[name]; v != nil {
						have = append(have, fmt.Sprint(v))
					}
				}
				if agent, ok := e.Data["agent"].(map[string]any); ok && e.Type == "bot.agent.finished" {
					have = append(have, fmt.Sprint(cmp.Or(agent["kind"], "agent"), " ", agent["name"]))
				}
				require.Equal(t, want, strings.Join(have, " "), "%s=%s", attribute, value)
			}
		}
	}
	for _, operation := range span.CountedOperations() {
		require.True(t, seen[operation], "%s is missing from the table of operations", operation)
	}
}

// fieldAttributes maps each event field to the attributes that must fill it.
var fieldAttributes = map[string]string{
	"chat": `gen_ai.conversation.id conversation.id session.id langfuse.session.id genkit:sessionId genkit:metadata:agent:sessionId
		spring.ai.chat.client.conversation.id conversation_id conversationId chat_id chatId chat.id metadata.conversation_id
		mastra.metadata.threadId thread_id threadId session_id sessionId gen_ai.session.id bot.custom.conversation `,
	"provider": "gen_ai.provider.name gen_ai.system langfuse.provider genkit.provider llm.provider llm.system ai.model.provider mlflow.llm.provider",
	"model": `gen_ai.request.model gen_ai.response.model langfuse.observation.model.name genkit.model openinference.model llm.request.model_name openinference.answered
		llm.model_name embedding.model_name reranker.model_name ai.model.id response.raw.model model_dict.model_name
		litellm.provider.model mlflow.request.model mlflow.llm.model llm.model ai.model.name`,
	"input_tokens": `gen_ai.usage.input_tokens gen_ai.usage.prompt_tokens input_tokens langfuse.usage.input genkit.usage.input llm.token_count.prompt ai.usage.inputTokens
		ai.usage.promptTokens ai.usage.tokens response.raw.usage.prompt_tokens response.raw.usage.input_tokens
		mlflow.usage.input_tokens llm.usage.prompt_tokens usage.prompt_tokens`,
	"output_tokens": `gen_ai.usage.output_tokens gen_ai.usage.completion_tokens output_tokens langfuse.usage.output genkit.usage.output llm.token_count.completion
		ai.usage.outputTokens ai.usage.completionTokens response.raw.usage.completion_tokens response.raw.usage.output_tokens
		mlflow.usage.output_tokens llm.usage.completion_tokens usage.completion_tokens`,
	"cache_read_tokens": `gen_ai.usage.cache_read.input_tokens gen_ai.usage.cache_read_input_tokens gen_ai.usage.details.cache_read_tokens langsmith.cache_read
		langfuse.usage.cacheRead genkit.usage.cacheRead llm.token_count.prompt_details.cache_read ai.usage.cachedInputTokens litellm.cached
		mlflow.usage.cache_read_input_tokens llm.usage.cached_tokens usage.cached_tokens`,
	"cache_write_tokens": `gen_ai.usage.cache_write.input_tokens gen_ai.usage.cache_write_input_tokens gen_ai.usage.cache_creation.input_tokens
		gen_ai.usage.cache_creation_input_tokens gen_ai.usage.details.cache_write_tokens langsmith.cache_creation langfuse.usage.cacheWrite
		llm.token_count.prompt_details.cache_write ai.usage.inputTokenDetails.cacheWriteTokens litellm.written mlflow.usage.cache_creation_input_tokens`,
	"reasoning_tokens": `gen_ai.usage.reasoning.output_tokens gen_ai.usage.reasoning_tokens gen_ai.usage.details.reasoning_tokens langsmith.reasoning langfuse.usage.reasoning
		genkit.usage.reasoning llm.token_count.completion_details.reasoning ai.usage.reasoningTokens llm.usage.reasoning_tokens litellm.reasoning
		usage.reasoning_tokens`,
	"cost": `gen_ai.usage.cost gen_ai.usage.total_cost gen_ai.usage.cost_usd gen_ai.cost.total_cost operation.cost langfuse.cost llm.cost.total ai.gateway.cost
		litellm.cost.total mlflow.cost`,
	"time_to_first_chunk":        "gen_ai.response.time_to_first_chunk gen_ai.client.operation.time_to_first_chunk",
	"time_to_first_chunk millis": "gen_ai.server.time_to_first_token ai.response.msToFirstChunk",
	"error":                      "error.type langfuse.error genkit.error",
	"env":                        "deployment.environment.name deployment.environment langfuse.environment",
	"tool":                       "gen_ai.tool.name gen_ai.data_source.id langsmith.trace.name haystack.tool.name tool.name spring.ai.tool.definition.name ai.toolCall.name",
	"agent.id":                   "gen_ai.agent.id",
	"agent.name":                 "gen_ai.agent.name gen_ai.workflow.name langsmith.metadata.lc_agent_name agent.name langchain.agent ai.telemetry.functionId",
}

// Every attribute name that a convention lists must fill its event field. Add new attributes to the
// fieldAttributes table above.
func TestEveryAttributeFillsItsField(t *testing.T) {
	for _, prefix := range []string{"langsmith.metadata.", "traceloop.association.properties.", "ai.telemetry.metadata.", "ai.settings.context."} {
		for _, of := range []string{"session", "thread", "conversation", "chat"} {
			fieldAttributes["chat"] += prefix + of + "_id " + prefix + of + "Id "
		}
	}
	seen := map[string]bool{}
	for field, list := range fieldAttributes {
		operation := "chat"
		switch {
		case field == "tool":
			operation = "execute_tool"
		case strings.HasPrefix(field, "agent."):
			operation = "invoke_agent"
		}
		for name := range strings.FieldsSeq(list) {
			seen[name] = true
			want := "7"
			if strings.HasSuffix(field, " millis") {
				want = "0.007"
			}
			v := eventOf(t, attrMap{"gen_ai.operation.name": operation, name: 7}).Data
			of, member, _ := strings.Cut(strings.TrimSuffix(field, " millis"), ".")
			if member != "" {
				v = v[of].(map[string]any)
				of = member
			}
			require.Equal(t, want, fmt.Sprint(v[of]), "%s is %s", name, field)
		}
	}
	for f, list := range span.NamesOfFields {
		if slices.Contains([]span.Field{span.User, span.Language, span.Version, span.Segment, span.Entity, span.GraphNode, span.TotalTokens, span.AudioInput, span.AudioOutput, span.AudioCacheRead, span.ResponseID}, span.Field(f)) {
			continue // an LLM, tool or agent event does not store these fields directly, or they have their own tests
		}
		for _, name := range list {
			require.True(t, seen[name], "%s is missing from fieldAttributes", name)
		}
	}
}

// Every attribute for the user or the language must appear in the messages of a turn. Add new
// attributes to the lists below.
func TestEveryUserAndLanguageAttributeReachesMessages(t *testing.T) {
	for of, list := range map[span.Field]string{
		span.User: `user.id enduser.id lk.pii.participant_identity lk.participant_identity metadata.user_id langsmith.metadata.user_id langsmith.metadata.userId ai.telemetry.metadata.user_id
			ai.telemetry.metadata.userId ai.settings.context.user_id ai.settings.context.userId traceloop.association.properties.user_id traceloop.association.properties.userId
			langfuse.user.id litellm.end_user.id litellm.metadata.user_api_key_end_user_id metadata.user_api_key_end_user_id
			mastra.metadata.userId mastra.metadata.resourceId gen_ai.user.id enduser.pseudo.id llm.user user_id userId end_user_id bot.custom.user`,
		span.Language: "bot.language user.language",
	} {
		require.ElementsMatch(t, span.NamesOfFields[of], strings.Fields(list))
		for _, name := range span.NamesOfFields[of] {
			turn := testSpan{"s/1", 0, 9, attrMap{"gen_ai.conversation.id": "c", name: "x-7"}}
			spans, err := span.ReadAll(spantest.Request(shop.With("bot.chats", true), turn), false)
			require.NoError(t, err)
			var events [][]byte
			require.NoError(t, traces.Explain(span.Pack(spans), event.Config{}, func(e traces.Explanation) { events = e.Events }))
			require.Contains(t, string(events[0]), map[span.Field]string{span.User: `"user":"x-7"`, span.Language: `"language":"x-7"`}[of], name)
		}
	}
}

type (
	testSpan = spantest.Span
	attrMap  = spantest.Attrs
)

var shop = attrMap{"service.name": "shop"}

// pipeline collects the events of a series of requests.
type pipeline struct {
	memory   traces.Memory
	payloads [][]byte
	rejected []string
}

func (r *pipeline) send(t require.TestingT, resource attrMap, reports ...testSpan) {
	spans, err := span.ReadAll(spantest.Request(resource, reports...), false)
	require.NoError(t, err)
	translator := traces.Translator{
		Emit:   func(_ *traces.Step, _ *event.Event, payload []byte) { r.payloads = append(r.payloads, payload) },
		Reject: func(_ *traces.Step, _ *event.Reject, why string) { r.rejected = append(r.rejected, why) },
	}
	translator.Translate(spans, &r.memory, dedup.AlreadyStored)
}

// eventOf returns the last event that a span with the given attributes produces.
func eventOf(t *testing.T, of attrMap) spantest.Event {
	t.Helper()
	var r pipeline
	r.send(t, shop, testSpan{"s/1", 0, 9, of})
	require.Empty(t, r.rejected, of)
	return spantest.LastEvent(t, r.payloads)
}

// Arbitrary parent links, including cycles, unknown parents and repeated IDs, must not cause a hang
// or a rejected event.
func TestArbitraryTracesAreNeverRejected(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		id := rapid.SampledFrom([]string{"1", "2", "3", "4", "5", "6"})
		value := rapid.SampledFrom([]any{"chat", "tool", "AGENT", "invoke_agent", "execute_tool", "acompletion", 100, 0, -1, 2.5, "100", "", "{", `{"usage":1}`, "LLM", "embeddings"})
		attribute := rapid.SampledFrom(slices.Sorted(maps.Keys(span.KeptAttributes)))
		r := pipeline{}
		for range rapid.IntRange(1, 3).Draw(t, "requests") {
			var reports []testSpan
			for range rapid.IntRange(1, 8).Draw(t, "spans") {
				all := attrMap{"gen_ai.operation.name": value.Draw(t, "operation"), "gen_ai.request.model": "m", "gen_ai.usage.input_tokens": value.Draw(t, "tokens")}
				for range rapid.IntRange(0, 4).Draw(t, "attributes") {
					all[attribute.Draw(t, "attribute")] = value.Draw(t, "value")
				}
				from := rapid.Uint64Range(0, 20).Draw(t, "from")
				reports = append(reports, testSpan{id.Draw(t, "scope") + "/" + id.Draw(t, "id") + "<" + id.Draw(t, "parent"), from, from + rapid.Uint64Range(0, 20).Draw(t, "took"), all})
			}
			r.send(t, shop, reports...)
		}
		require.Empty(t, r.rejected)
	})
}

// If a span names no provider, or names a framework instead, the provider is inferred from the
// model.
func TestEveryModelVendorIsInferred(t *testing.T) {
	seen := map[string]bool{}
	for model, want := range map[string]string{
		"gpt-5": "openai", "chatgpt-4o-latest": "openai", "o1-mini": "openai", "o3": "openai", "o4-mini": "openai", "text-embedding-3-small": "openai",
		"claude-opus-5": "anthropic", "gemini-3-pro": "gcp.gemini", "mistral-large": "mistral_ai", "command-r": "cohere", "deepseek-chat": "deepseek", "grok-4": "x_ai",
		"sonar-pro": "perplexity", "llama-4": "unknown", "us.anthropic.claude-opus-5-v1:0": "aws.bedrock", "amazon.nova-pro-v1:0": "aws.bedrock", "meta.llama4-v1:0": "aws.bedrock",
		"ai21.jamba": "aws.bedrock", "cohere.embed-v4": "aws.bedrock", "deepseek.r1": "aws.bedrock", "eu.mistral.large": "aws.bedrock", "openai.gpt-oss": "aws.bedrock",
		"qwen.qwen3": "aws.bedrock", "writer.palmyra": "aws.bedrock",
	} {
		call := attrMap{"gen_ai.operation.name": "chat", "gen_ai.request.model": model}
		require.Equal(t, want, eventOf(t, call).Data["provider"], model)
		for _, m := range span.ModelVendors {
			seen[m[0]] = seen[m[0]] || strings.HasPrefix(model, m[0])
		}
		// None of these names is a real provider. They are frameworks, and "shop" is the service
		// name.
		for _, framework := range []string{"agno", "langchain", "langgraph", "llamaindex", "strands-agents", "shop"} {
			call["gen_ai.provider.name"] = framework
			if want != "unknown" {
				require.Equal(t, want, eventOf(t, call).Data["provider"], "%s of %s", model, framework)
			}
		}
		call["gen_ai.provider.name"] = "groq"
		require.Equal(t, "groq", eventOf(t, call).Data["provider"])
	}
	for _, m := range span.ModelVendors {
		require.True(t, seen[m[0]], m[0])
	}
	var r pipeline
	r.send(t, attrMap{"service.name": "Shop"}, testSpan{"s/1", 0, 9, attrMap{"gen_ai.operation.name": "chat", "gen_ai.request.model": "gpt-5", "gen_ai.provider.name": "Shop"}})
	require.Contains(t, string(r.payloads[0]), `"provider":"openai"`)
}

func TestOnlyLLMSpansArePreparationsOfACall(t *testing.T) {
	e := eventOf(t, attrMap{"name": "Orders._prepare_refund", "openinference.span.kind": "TOOL", "tool.name": "refund"})
	require.Equal(t, "bot.tool.called", e.Type)
	require.Equal(t, "refund", e.Data["tool"])
}
