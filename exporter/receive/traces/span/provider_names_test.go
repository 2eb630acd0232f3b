package span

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
