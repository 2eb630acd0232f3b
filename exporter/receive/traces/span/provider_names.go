package span

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// providers maps the provider names that instrumentations use to the names in the OpenTelemetry
// conventions. The keys are in lower case and contain no separators.
var providers = map[string]string{
	"amazon": "aws.bedrock", "amazonbedrock": "aws.bedrock", "aws": "aws.bedrock", "bedrock": "aws.bedrock", "bedrockconverse": "aws.bedrock",
	"azaiinference": "azure.ai.inference", "azureai": "azure.ai.inference",
	"azaiopenai": "azure.ai.openai", "azure": "azure.ai.openai", "azureopenai": "azure.ai.openai",
	"google": "gcp.gen_ai", "googlegenai": "gcp.gen_ai", "gcpvertexagent": "gcp.gen_ai",
	"gemini": "gcp.gemini", "googleai": "gcp.gemini", "googlegenerativeai": "gcp.gemini",
	"googlevertex": "gcp.vertex_ai", "googlevertexai": "gcp.vertex_ai", "vertex": "gcp.vertex_ai", "vertexai": "gcp.vertex_ai",
	"ibm": "ibm.watsonx.ai", "watsonx": "ibm.watsonx.ai",
	"mistral": "mistral_ai", "mistralai": "mistral_ai",
	"moonshot": "moonshot_ai", "moonshotai": "moonshot_ai",
	"together": "together_ai", "togetherai": "together_ai",
	"coherechat": "cohere", "fireworksai": "fireworks", "grok": "x_ai", "xai": "x_ai",
}

// modelVendors maps prefixes of model names to their vendors. If a span names no provider, the
// model's vendor is the most likely one.
var modelVendors = [][2]string{
	{"gpt-", "openai"}, {"chatgpt-", "openai"}, {"o1", "openai"}, {"o3", "openai"}, {"o4", "openai"}, {"text-embedding-", "openai"},
	{"claude-", "anthropic"}, {"gemini-", "gcp.gemini"}, {"mistral-", "mistral_ai"}, {"command-", "cohere"}, {"deepseek-", "deepseek"},
	{"grok-", "x_ai"}, {"sonar", "perplexity"},
}

// bedrockModel matches model names that exist only on Amazon Bedrock, such as
// us.anthropic.claude-sonnet-4-5-20250929-v1:0.
var bedrockModel = regexp.MustCompile(`^([a-z-]+\.)?(ai21|amazon|anthropic|cohere|deepseek|meta|mistral|openai|qwen|writer)\.`)

// frameworks lists the agent frameworks whose names instrumentations report as the LLM provider if
// they do not know the real provider. The Strands framework may report the service name instead,
// which ProviderOf checks separately.
var frameworks = []string{"agno", "langchain", "langgraph", "llamaindex", "strands-agents"}

// ProviderOf returns the provider that served an LLM call. If the span does not name it, ProviderOf
// infers it from the model.
func ProviderOf(v View, model string) string {
	name := TruncateName(NormalizeProvider(v.Text(Provider)))
	if name == "" || name == strings.ToLower(v.step().resource.attrs.text("service.name")) || slices.Contains(frameworks, name) {
		if bedrockModel.MatchString(model) {
			return "aws.bedrock"
		}
		for _, m := range modelVendors {
			if strings.HasPrefix(model, m[0]) {
				return m[1]
			}
		}
	}
	return cmp.Or(name, "unknown")
}

// apiSuffixes lists the suffixes that Vercel's AI SDK appends to provider names.
var apiSuffixes = []string{".chat", ".responses", ".messages", ".completion", ".embedding", ".textEmbedding", ".reranking"}

var separators = strings.NewReplacer(" ", "", ".", "", "_", "", "-", "")

// NormalizeProvider returns the canonical name of a provider, so that all instrumentations produce
// the same label value.
func NormalizeProvider(name string) string {
	if !strings.ContainsFunc(name, func(r rune) bool { return r < 'a' || r > 'z' }) { // there is nothing to remove
		return cmp.Or(providers[name], name)
	}
	for _, api := range apiSuffixes {
		name = strings.TrimSuffix(name, api)
	}
	name = strings.ToLower(name)
	return cmp.Or(providers[separators.Replace(name)], name)
}
