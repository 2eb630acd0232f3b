package traces

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
)

// tokensOf returns the token counts in the event of a span that has passed through the span stream.
func tokensOf(t *testing.T, attrs attrMap) string {
	t.Helper()
	var r pipeline
	r.translator().Translate(repack(t, r.spans(shop, testSpan{"s/1", 0, 9, attrs})), &r.memory, dedup.AlreadyStored)
	require.Len(t, r.events, 1)
	counts := regexp.MustCompile(`\w+_tokens=[1-9]\d*`).FindAllString(r.events[0], -1)
	return strings.ReplaceAll(strings.Join(counts, " "), "_tokens", "")
}

func TestOverlappingLangfuseCountsAreCountedOnce(t *testing.T) {
	const openAI, claude = "cache_read=400 input=1000 output=200 reasoning=50", "cache_read=400 cache_write=2000 input=2500 output=50"
	for name, c := range map[string]struct{ usage, want string }{
		"priority tier": {`"input":1000,"output":200,"total":1200,"input_audio":0,"input_priority_cache_read":400,"input_priority":600,
			"output_audio":0,"output_priority_reasoning":50,"output_priority":150`, openAI},
		"priority tier with audio and no total": {`"input":900,"output":200,"input_audio":100,"input_priority_cache_read":400,
			"input_priority":600,"output_priority_reasoning":50,"output_priority":150`, openAI},
		"flex tier with audio": {`"input":0,"output":0,"total":1200,"input_audio":100,"input_flex_cache_read":400,"input_flex":600,
			"output_flex_reasoning":50,"output_flex":150`, openAI},
		"unknown tier": {`"input":1000,"output":200,"total":1200,"input_turbo_cache_read":400,"input_turbo":600,
			"output_turbo_reasoning":50,"output_turbo":150`, openAI},
		"details beside the counts": {`"input":500,"output":120,"total":1200,"input_cached_tokens":400,"input_audio_tokens":100,
			"output_reasoning_tokens":50,"output_accepted_prediction_tokens":30`, openAI},
		"details within the counts": {`"input":1000,"output":200,"total":1200,"input_cached_tokens":400,"input_audio_tokens":100,
			"output_reasoning_tokens":50,"accepted_prediction_tokens":30,"mystery_tokens":7`, openAI},
		"only the output includes its details": {`"input":600,"output":200,"total":1200,"input_cache_read":400,"reasoning":50`, openAI},
		"modalities that include the details": {`"input":0,"output":0,"total":1200,"input_text_tokens":1000,"input_cached_tokens":400,
			"output_text_tokens":200,"output_reasoning_tokens":50`, openAI},
		"Vertex AI": {`"input":0,"output":0,"total":1200,"input_modality_TEXT":600,"cached_modality_TEXT":400,
			"cached_content_token_count":400,"output_modality_TEXT":150,"thoughts_token_count":50`, openAI},
		"DeepSeek": {`"prompt_tokens":1000,"completion_tokens":200,"total_tokens":1200,"prompt_cache_hit_tokens":400,
			"prompt_cache_miss_tokens":600,"completion_tokens_details":{"reasoning_tokens":50}`, openAI},
		"cache lifetimes and their sum": {`"cache_creation_input_tokens":2000,"cache_read_input_tokens":400,"input":100,"output":50,
			"cache_creation_ephemeral_1h_input_tokens":0,"cache_creation_ephemeral_5m_input_tokens":2000`, claude},
		"cache lifetimes without their sum": {`"input":100,"output":50,"total":2550,"input_cache_read":400,"input_cache_creation":0,
			"input_ephemeral_5m_input_tokens":1500,"input_ephemeral_1h_input_tokens":500`, claude},
		"cache lifetimes subtracted twice": {`"input":0,"output":50,"total":2550,"input_cache_read":400,"input_cache_creation":2000,
			"input_ephemeral_5m_input_tokens":2000`, claude},
		"cache outside the total": {`"input":100,"output":50,"total":150,"input_cache_read":400,"input_cache_creation":2000`, claude},
		"cache outside a total with reasoning": {`"input":100,"output":30,"total":150,"input_cache_read":400,"output_reasoning":20`,
			"cache_read=400 input=500 output=50 reasoning=20"},
		"small Anthropic cache outside the total": {`"input":600,"output":50,"total":650,"cache_read_input_tokens":400`,
			"cache_read=400 input=1000 output=50"},
		"Anthropic's name in OpenAI's format": {`"prompt_tokens":1000,"completion_tokens":50,"total_tokens":1050,"cache_read_input_tokens":400`,
			"cache_read=400 input=1000 output=50"},
		"reasoning only in the total": {`"input":1000,"output":150,"total":1200`, "input=1000 output=200 reasoning=50"},
		"no reading matches":          {`"input":900,"output":200,"total":1200,"input_a":70,"input_b":80`, "input=1000 output=200"},
		"two names for a count":       {`"input":10,"prompt_tokens":10,"output":5,"outputTokens":5`, "input=10 output=5"},
		"other units": {`"input":10,"output":5,"cost":0.25,"invocationLatency":900,"total_time":2,"web_search_requests":3,"pages":4`,
			"input=10 output=5"},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, c.want, tokensOf(t, attrMap{
				"langfuse.observation.type": "generation", "langfuse.observation.usage_details": "{" + c.usage + "}",
			}))
		})
	}
}

func TestLangSmithDetailsAreReadForEveryTierAndCacheLifetime(t *testing.T) {
	call := attrMap{"langsmith.span.kind": "llm", "gen_ai.usage.input_tokens": 1000, "gen_ai.usage.output_tokens": 200}
	for usage, want := range map[string]string{
		`{"input_token_details":{"flex_cache_read":400,"flex":600},"output_token_details":{"flex_reasoning":50,"flex":150}}`: "cache_read=400 " +
			"input=1000 output=200 reasoning=50",
		`{"input_token_details":{"cache_creation":0,"ephemeral_5m_input_tokens":300}}`:   "cache_write=300 input=1000 output=200",
		`{"input_token_details":{"cache_creation":300,"ephemeral_5m_input_tokens":300}}`: "cache_write=300 input=1000 output=200",
	} {
		require.Equal(t, want, tokensOf(t, call.With("langsmith.metadata.usage_metadata", usage)), usage)
	}
}

func TestTotalRevealsTokensThatTheCountsLeaveOut(t *testing.T) {
	require.Equal(t, "input=30", tokensOf(t, attrMap{"gen_ai.operation.name": "embeddings", "gen_ai.usage.total_tokens": 30}))
	require.Equal(t, "cache_read=40 input=100 output=25 reasoning=5", tokensOf(t, attrMap{
		"gen_ai.operation.name": "chat", "gen_ai.usage.input_tokens": 60, "gen_ai.usage.output_tokens": 20, "gen_ai.usage.total_tokens": 125,
		"gen_ai.usage.cache_read.input_tokens": 40, "gen_ai.usage.reasoning_tokens": 5,
	}))
}
