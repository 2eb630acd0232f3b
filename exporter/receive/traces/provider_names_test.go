package traces

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Every alias of a provider must map to its canonical name. Add new aliases to the table below.
func TestEveryProviderAliasIsNormalized(t *testing.T) {
	seen := map[string]bool{}
	for want, list := range map[string]string{
		"aws.bedrock":        "aws.bedrock Amazon amazon-bedrock.chat amazon_bedrock AWS Bedrock bedrock_converse",
		"azure.ai.inference": "azure.ai.inference az.ai.inference azure_ai",
		"azure.ai.openai":    "azure.ai.openai az.ai.openai azure azure-openai.responses AzureOpenAI",
		"gcp.gen_ai":         "gcp.gen_ai google Google_GenAI gcp.vertex.agent",
		"gcp.gemini":         "gcp.gemini gemini googleai google.generative-ai",
		"gcp.vertex_ai":      "gcp.vertex_ai google.vertex.chat google_vertexai Vertex vertex_ai VertexAI",
		"ibm.watsonx.ai":     "ibm.watsonx.ai IBM watsonx",
		"mistral_ai":         "mistral_ai mistral.chat MistralAI",
		"moonshot_ai":        "moonshot_ai moonshot moonshotai.chat",
		"together_ai":        "together_ai together togetherai.completion",
		"cohere":             "cohere cohere_chat cohere.reranking",
		"fireworks":          "fireworks fireworks-ai.chat",
		"x_ai":               "x_ai grok xai.responses",
		"openai":             "openai OpenAI openai.chat openai.responses openai.embedding openai.completion openai.textEmbedding",
		"anthropic":          "anthropic anthropic.messages",
		"deepseek":           "deepseek DeepSeek.chat",
		"my.gateway":         "my.gateway", // unknown providers keep their name
	} {
		for name := range strings.FieldsSeq(list) {
			require.Equal(t, want, NormalizeProvider(name), name)
			for _, api := range apiSuffixes {
				seen[separators.Replace(strings.ToLower(strings.TrimSuffix(name, api)))] = true
				name = strings.TrimSuffix(name, api)
			}
		}
	}
	for name := range providers {
		require.True(t, seen[name], name)
	}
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
		for _, m := range modelVendors {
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
	for _, m := range modelVendors {
		require.True(t, seen[m[0]], m[0])
	}
	var r pipeline
	r.send(attrMap{"service.name": "Shop"}, testSpan{"s/1", 0, 9, attrMap{"gen_ai.operation.name": "chat", "gen_ai.request.model": "gpt-5", "gen_ai.provider.name": "Shop"}})
	require.Contains(t, r.events[0], " provider=openai ")
}
