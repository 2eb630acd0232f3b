package prices

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

// find returns the prices of a model, or nil.
func find(list List, provider string, names ...string) *Model {
	m, _ := list.Find(provider, names...)
	return m
}

func costOf(t *testing.T, m *Model, tokens event.Tokens, audio Audio) float64 {
	t.Helper()
	usd, err := m.Cost(tokens, audio)
	require.NoError(t, err)
	return usd
}

func TestCachedAudioIsNotPricedAsUncachedAudio(t *testing.T) {
	for cachePrices, want := range map[string]float64{
		`"cache_read_input_token_cost": 4e-7`:                                            0.064,
		`"cache_read_input_token_cost": 4e-7, "cache_read_input_audio_token_cost": 2e-6`: 0.0712,
		`"mode": "realtime"`: 0.208,
	} {
		list, err := Read(strings.NewReader(`{"m": {"input_cost_per_token": 4e-6, "input_cost_per_audio_token": 3.2e-5, ` + cachePrices + `}}`))
		require.NoError(t, err)
		got := costOf(t, find(list, "", "m"), event.Tokens{Input: 10_000, CacheRead: 5000}, Audio{Input: 6000, CacheRead: 4500})
		require.InDelta(t, want, got, 1e-12, cachePrices)
	}
}

func TestCostMatchesLiteLLM(t *testing.T) {
	f, err := Open("testdata/prices.json", slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	tokens := func(input, output, cacheRead, cacheWrite, reasoning uint64) event.Tokens {
		return event.Tokens{Input: input, Output: output, CacheRead: cacheRead, CacheWrite: cacheWrite, Reasoning: reasoning}
	}
	for _, c := range []struct {
		provider, model string
		tokens          event.Tokens
		want            float64
	}{
		{"openai", "plain", tokens(1000, 200, 0, 0, 0), 0.0045},
		{"unknown", "plain", tokens(1000, 200, 0, 0, 0), 0.0045},
		{"openrouter", "openai/plain", tokens(1000, 200, 0, 0, 0), 0.0045},
		{"azure.ai.openai", "Plain", tokens(1000, 200, 0, 0, 0), 0.009},
		{"openai", "plain", tokens(1000, 200, 400, 0, 50), 0.0045}, // token types without a price use the input or output price
		{"openai", "thinker", tokens(1000, 500, 600, 0, 400), 0.00206},
		{"anthropic", "cached", tokens(10_000, 100, 6000, 1000, 0), 0.01605},
		{"anthropic", "cached", tokens(300_000, 100, 200_000, 50_000, 0), 0.60975},
		{"dashscope", "tiered", tokens(1000, 100, 0, 0, 0), 0.00009},
		{"dashscope", "tiered", tokens(256_000, 100, 0, 0, 0), 0.01284},
		{"dashscope", "tiered", tokens(300_000, 100, 0, 0, 50), 0.07535},
		{"dashscope", "tiered", tokens(2_000_000, 100, 0, 0, 50), 0.50035},
		{"aws.bedrock", "us.anthropic.claude-x-v1:0", tokens(1000, 1000, 0, 0, 0), 0.014},
		{"gcp.gemini", "flash-001", tokens(1000, 1000, 0, 0, 0), 0.016},
		{"gcp.gemini", "models/flash", tokens(1000, 1000, 0, 0, 0), 0.016},
		{"openai", "ft:plain:org:name:id", tokens(1000, 0, 0, 0, 0), 0.009},
		{"openai", "embedder", tokens(1000, 0, 0, 0, 0), 0.00002},
	} {
		t.Run(c.provider+" "+c.model, func(t *testing.T) {
			m := find(f.List(), c.provider, c.model)
			require.NotNil(t, m, c.model)
			require.InDelta(t, c.want, costOf(t, m, c.tokens, Audio{}), 1e-12, "%s/%s", c.provider, c.model)
		})
	}
	for _, name := range []string{"painter", "gpt", "", "/"} {
		require.Nil(t, find(f.List(), "openai", name))
	}
}

// Amazon Bedrock and Vertex AI have a model name for each region or version, but only one price.
func TestRegionPrefixesAndVersionSuffixesAreIgnored(t *testing.T) {
	list, err := Read(strings.NewReader(`{"claude": {"output_cost_per_token": 1e-6}, "vertex_ai/gemini": {"output_cost_per_token": 1e-6}}`))
	require.NoError(t, err)
	for _, region := range []string{"us", "eu", "apac", "au", "ca", "jp", "global", "us-gov"} {
		require.NotNil(t, find(list, "aws.bedrock", region+".claude"), region)
	}
	for _, name := range []string{"gemini", "gemini-001", "gemini@002", "vertex_ai/gemini", "models/gemini"} {
		require.NotNil(t, find(list, "gcp.vertex_ai", name), name)
	}
	for _, name := range []string{"xx.claude", "gemini", "claude-1", "claude-0012"} {
		require.Nil(t, find(list, "aws.bedrock", name), name)
	}
}

// The prices are powers of ten, so each token type determines one digit of the cost in billionths
// of a dollar.
func TestEachTokenTypeUsesItsOwnPrice(t *testing.T) {
	fields := map[string]float64{
		"input_cost_per_token": 1, "output_cost_per_token": 10, "cache_read_input_token_cost": 100, "cache_creation_input_token_cost": 1000,
		"output_cost_per_reasoning_token": 10_000, "input_cost_per_audio_token": 100_000, "output_cost_per_audio_token": 1_000_000,
	}
	tokens, audio := event.Tokens{Input: 10, CacheRead: 3, CacheWrite: 4, Output: 18, Reasoning: 7}, Audio{Input: 2, Output: 6}
	cost := func(change map[string]any) float64 {
		t.Helper()
		model := map[string]any{}
		for name, price := range fields {
			model[name] = price / 1e9
		}
		maps.Copy(model, change)
		text, err := json.Marshal(map[string]any{"m": model})
		require.NoError(t, err)
		list, err := Read(bytes.NewReader(text))
		require.NoError(t, err)
		return math.Round(costOf(t, find(list, "", "m"), tokens, audio) * 1e9)
	}
	require.InDelta(t, 6_274_351, cost(nil), 0)
	for name, want := range map[string]float64{ // a missing price falls back to the input or output price
		"cache_read_input_token_cost": 6_274_051 + 3, "cache_creation_input_token_cost": 6_270_351 + 4, "output_cost_per_reasoning_token": 6_204_351 + 70,
		"input_cost_per_audio_token": 6_074_351 + 2, "output_cost_per_audio_token": 274_351 + 60,
	} {
		t.Run("without "+name, func(t *testing.T) {
			require.InDelta(t, want, cost(map[string]any{name: nil}), 0, name)
		})
	}
	// Long-context prices apply above their token threshold. They exist only for these four token
	// types.
	for name, more := range map[string]float64{
		"input_cost_per_token": 1, "output_cost_per_token": 50, "cache_read_input_token_cost": 300, "cache_creation_input_token_cost": 4000,
	} {
		t.Run("long input "+name, func(t *testing.T) {
			double := 2 * fields[name] / 1e9
			require.InDelta(t, 6_274_351+more, cost(map[string]any{name + "_above_9_tokens": double}), 0, name)
			require.InDelta(t, 6_274_351, cost(map[string]any{name + "_above_10_tokens": double}), 0, name)
			require.InDelta(t, 6_274_351+2*more, cost(map[string]any{name + "_above_9_tokens": 1.5 * double, name + "_above_5_tokens": double}), 0, name)
		})
	}
	for name, c := range map[string]struct {
		tier map[string]any
		want float64
	}{
		"all":                {map[string]any{"input_cost_per_token": 2e-9, "output_cost_per_token": 20e-9, "cache_read_input_token_cost": 200e-9, "cache_creation_input_token_cost": 2000e-9, "output_cost_per_reasoning_token": 20_000e-9}, 6_200_000 + 148_702},
		"input alone":        {map[string]any{"input_cost_per_token": 2e-9}, 6_270_000 + 50 + 2*(1+3+4)},
		"no reasoning price": {map[string]any{"input_cost_per_token": 2e-9, "output_cost_per_token": 20e-9}, 6_200_000 + 20*(5+7) + 2*(1+3+4)},
		"no input":           {map[string]any{"output_cost_per_token": 20e-9}, 6_274_351},
	} {
		t.Run("tier "+name, func(t *testing.T) {
			c.tier["range"] = []float64{9, 100}
			require.InDelta(t, c.want, cost(map[string]any{"tiered_pricing": []any{c.tier}}), 0, name)
			c.tier["range"] = []float64{10, 100}
			require.InDelta(t, 6_274_351, cost(map[string]any{"tiered_pricing": []any{c.tier}}), 0, name)
		})
	}
}

func TestProviderNamesMapToListPrefixes(t *testing.T) {
	in := map[string]string{
		"aws.bedrock": "bedrock", "azure.ai.inference": "azure_ai", "azure.ai.openai": "azure", "fireworks": "fireworks_ai", "gcp.gemini": "gemini", "gcp.gen_ai": "gemini",
		"gcp.vertex_ai": "vertex_ai", "ibm.watsonx.ai": "watsonx", "mistral_ai": "mistral", "moonshot_ai": "moonshot", "x_ai": "xai", "openai": "openai",
	}
	for provider, prefix := range in {
		t.Run(provider, func(t *testing.T) {
			list, err := Read(strings.NewReader(`{"m": {"input_cost_per_token": 1e-6}, "` + prefix + `/m": {"input_cost_per_token": 2e-6}}`))
			require.NoError(t, err)
			require.InDelta(t, 2, costOf(t, find(list, provider, "m"), event.Tokens{Input: 1_000_000}, Audio{}), 0, provider)
			require.InDelta(t, 1, costOf(t, find(list, "other", "m"), event.Tokens{Input: 1_000_000}, Audio{}), 0, provider)
		})
	}
	for provider, prefix := range providerPrefixes {
		require.Equal(t, in[provider], prefix, "add %s to this test", provider)
	}
}

func TestFileIsReloadedAndKeepsLastValidList(t *testing.T) {
	path := filepath.Join(t.TempDir(), "prices.json")
	write := func(text string) { require.NoError(t, os.WriteFile(path, []byte(text), 0o600)) }
	var log strings.Builder
	open := func() (*File, error) { return Open(path, slog.New(slog.NewTextHandler(&log, nil))) }
	_, err := open()
	require.ErrorContains(t, err, "no such file")
	for text, wantErr := range map[string]string{
		`{"m": {"input_cost_per_token": "cheap"}}`: `m: input_cost_per_token is "cheap"; expected a non-negative price in USD per token`,
		`{"m": {"output_cost_per_token": -1e-6}}`:  "m: output_cost_per_token is -1e-6; expected a non-negative price in USD per token",
		"{\n\"m\": {]":            "line 2: ",
		`{"m": {"mode": "chat"}}`: "expected at least one model with input_cost_per_token",
		`[{"id": "m"}]`:           "expected JSON in LiteLLM's price list format",
		"":                        "expected JSON in LiteLLM's price list format",
	} {
		t.Run(text, func(t *testing.T) {
			write(text)
			_, err := open()
			require.ErrorContains(t, err, wantErr)
		})
	}
	write(`{"m": {"input_cost_per_token": 1e-6}}`)
	f, err := open()
	require.NoError(t, err)
	cost := func() float64 { return costOf(t, find(f.List(), "", "m"), event.Tokens{Input: 1_000_000}, Audio{}) }
	require.InDelta(t, 1, cost(), 1e-9)
	write(`{"m": {"input_cost_per_token": 20e-6}}`)
	require.InDelta(t, 20, cost(), 1e-9)
	write(`{"m": `)
	for range 3 {
		require.InDelta(t, 20, cost(), 1e-9)
	}
	require.NoError(t, os.Remove(path))
	for range 3 {
		require.InDelta(t, 20, cost(), 1e-9)
	}
	require.Equal(t, 2, strings.Count(log.String(), "failed to reload price list; keeping the previous prices"), log.String())
	write(`{"m": {"input_cost_per_token": 3e-6}}`)
	require.InDelta(t, 3, cost(), 1e-9)
	write(`{"m": {"input_cost_per_token": 4e-6}}`) // same size, so only the modification time differs
	require.NoError(t, os.Chtimes(path, time.Time{}, time.Now().Add(time.Minute)))
	require.InDelta(t, 4, cost(), 1e-9)
	write(`{"m": {"input_cost_per_token": 40e-6}}`)
	require.NoError(t, os.Chmod(path, 0)) // has no effect if the test runs as root
	cost()
	require.NoError(t, os.Chmod(path, 0o600))
	require.InDelta(t, 40, cost(), 1e-9)
}

func TestByteOrderMarkAndTrailingCommasAreAccepted(t *testing.T) {
	path := filepath.Join(t.TempDir(), "prices.json")
	for _, text := range []string{"\uFEFF" + `{"m": {"input_cost_per_token": 1e-6}}`, `{"m": {"note": "a,}\",}", "modes": ["chat", "batch"], "tiers": [1, 2,], "input_cost_per_token": 1e-6, }, ` + "\n}"} {
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		f, err := Open(path, slog.New(slog.DiscardHandler))
		require.NoError(t, err)
		require.InDelta(t, 1, costOf(t, find(f.List(), "", "m"), event.Tokens{Input: 1_000_000}, Audio{}), 1e-9)
	}
}

func TestModelWithManyPricesIsReadQuickly(t *testing.T) {
	var b strings.Builder
	count := 100_000
	if testing.Short() {
		count = 1000
	}
	for i := range count {
		_, _ = fmt.Fprintf(&b, `"input_cost_per_token_above_%d_tokens": 1e-6, `, i)
	}
	defer watchdog.Watch(b.String())()
	list, err := Read(strings.NewReader(`{"a": {` + b.String() + `"input_cost_per_token": 2e-6}}`))
	require.NoError(t, err)
	require.InDelta(t, 7e-6, costOf(t, find(list, "", "a"), event.Tokens{Input: 7}, Audio{}), 1e-12)
}

// FuzzRead checks that no price list produces a negative cost.
func FuzzRead(f *testing.F) {
	list, err := os.ReadFile("testdata/prices.json")
	require.NoError(f, err)
	f.Add(string(list), "cached", uint64(300_000), uint64(100))
	f.Add(`{"a": {"input_cost_per_token_above_1k_tokens": 1e308, "output_cost_per_token": 0}}`, "x/a", uint64(1<<53), uint64(7))
	f.Fuzz(func(t *testing.T, text, model string, many, few uint64) {
		defer watchdog.Watch(text, model, many, few)()
		list, err := Read(strings.NewReader(text))
		if err != nil {
			return
		}
		if m := find(list, "openai", model); m != nil {
			tokens := event.Tokens{Input: many, Output: few, CacheRead: few, CacheWrite: many, Reasoning: many}
			usd, _ := m.Cost(tokens, Audio{Input: few, Output: many, CacheRead: many})
			require.GreaterOrEqual(t, usd, 0.0)
		}
	})
}
