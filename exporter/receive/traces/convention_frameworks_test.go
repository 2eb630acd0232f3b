package traces

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

func TestConversationAttributesPrecedeSessionAttributes(t *testing.T) {
	order := []string{"gen_ai.conversation.id", "conversation_id", "chatId", "session.id", "thread_id", "session_id"}
	for i, want := range order {
		attrs := attrMap{"gen_ai.operation.name": "chat", "thread.id": 1}
		for _, name := range order[i:] {
			attrs[name] = name
		}
		require.Equal(t, want, eventOf(t, attrs).Data["chat"])
	}
}

func TestTurnIsAttributedToTheEndUser(t *testing.T) {
	for want, attrs := range map[string]attrMap{
		"chat=c user=c":   {"session.id": "c", "litellm.metadata.user_api_key_user_id": "default_user_id"},
		"chat=c user=end": {"metadata": `{"user_id":"owner","end_user_id":"end","conversation_id":"c"}`},
		"chat=7 user=42":  {"metadata": `{"end_user_id":null,"user_id":42,"conversationId":7}`},
		"chat=c user=ü":   {"mlflow.spanType": `"CHAIN"`, "session.id": `"c"`, "user.id": `"\u00fc"`},
		"chat=d user=d":   {"mlflow.spanType": `"CHAIN"`, "session.id": `"d"`, "user.id": "null"},
		"chat=e user=e":   {"mlflow.spanType": `"CHAIN"`, "session.id": `"e"`, "user.id": `" "`},
	} {
		turn := testSpan{"s/1", 0, 9, spantest.Merged(attrs, attrMap{"gen_ai.operation.name": "chat"})}
		_, events := replayWithEvents(t, []recorded{{0, packedPath, span.Pack((&pipeline{}).spans(shop, turn))}}, 2*turns.GracePeriod)
		require.Contains(t, events[0], "message.user "+want+" ")
	}
}

func TestMLflowValuesLoseTheirQuotes(t *testing.T) {
	var r pipeline
	r.send(shop,
		testSpan{"mlflow.tracing.provider/2<1", 1, 2, attrMap{
			"mlflow.spanType": `"CHAT_MODEL"`, "model": `"gpt-5"`, "mlflow.llm.model": `"gpt-5-2026-01-01"`, "mlflow.llm.provider": `"azure"`,
			"mlflow.chat.tokenUsage": `{"input_tokens": 100, "output_tokens": 20, "cache_read_input_tokens": 40}`,
			"mlflow.llm.cost":        `{"input_cost": 0.25, "total_cost": 0.5}`, "bot.id": `"bank"`,
		}},
		testSpan{"mlflow.tracing.provider/1", 0, 9, attrMap{"gen_ai.conversation.id": `"c"`}})
	require.Equal(t, []string{"08:00:00.002 llm.called bot=bank cache_read_tokens=40 chat=c cost=0.5 duration=0.001 input_tokens=100 " +
		"model=gpt-5 output_tokens=20 provider=azure.ai.openai id=2020/32 billed as {Answered:gpt-5-2026-01-01 AudioInput:0 AudioOutput:0}"}, r.events)
}

func TestVoltAgentTokensAreCountedOnceInAnyOrder(t *testing.T) {
	llm := attrMap{"scope": "@voltagent/core", "span.type": "llm", "llm.model": "gpt-5", "llm.operation": "generateText"}
	run := attrMap{"scope": "@voltagent/core", "name": "clerk", "agent.state": "completed", "ai.model.name": "gpt-5"}
	spans := []testSpan{
		{"@voltagent/2<1", 1, 2, spantest.Merged(llm, attrMap{"error": "RateLimit"})},
		{"@voltagent/3<1", 2, 8, spantest.Merged(llm, attrMap{"llm.usage.prompt_tokens": 100})},
		{"@voltagent/4<1", 2, 3, spantest.Merged(llm, attrMap{"llm.operation": "generateTitle", "llm.usage.prompt_tokens": 7})},
		{"@voltagent/5<1", 4, 5, spantest.Merged(run, attrMap{"name": "subagent:refunds", "usage.prompt_tokens": 30})},
		{"@voltagent/1", 0, 9, spantest.Merged(run, attrMap{"usage.prompt_tokens": 200})},
	}
	backward := slices.Clone(spans)
	slices.Reverse(backward)
	for _, order := range [][]testSpan{spans, backward} {
		for _, size := range []int{1, 2, len(spans)} {
			var r pipeline
			for request := range slices.Chunk(order, size) {
				r.send(shop, request...)
			}
			require.ElementsMatch(t, []string{"<nil>", "7", "30", "200"}, r.dataOf(t, "llm.called", "input_tokens"))
		}
	}
}

func TestLiteLLMAliasIsPricedAsTheProvidersModel(t *testing.T) {
	var r pipeline
	r.send(shop, testSpan{"litellm/1", 0, 9, attrMap{
		"gen_ai.operation.name": "chat", "gen_ai.request.model": "support", "gen_ai.response.model": "support",
		"litellm.provider.model": "openai/gpt-5",
	}})
	require.Regexp(t, `model=support .* billed as \{Answered:openai/gpt-5 `, r.events[0])
}

func TestPipecatModelHasOneName(t *testing.T) {
	var r pipeline
	r.send(shop,
		testSpan{"pipecat/1", 0, 9, attrMap{"gen_ai.operation.name": "chat", "gen_ai.request.model": "gpt-4o"}},
		testSpan{"pipecat/2", 10, 19, attrMap{"gen_ai.operation.name": "chat", "gen_ai.request.model": "gpt-4o-2024-05-13"}},
		testSpan{"openai/3", 20, 29, attrMap{"gen_ai.operation.name": "chat", "gen_ai.request.model": "gpt-4o-2024-05-13"}})
	require.Equal(t, []string{"gpt-4o", "gpt-4o", "gpt-4o-2024-05-13"}, r.dataOf(t, "llm.called", "model"))
	require.Contains(t, r.events[1], "billed as {Answered:gpt-4o-2024-05-13 ")
}
