package span

import (
	"regexp"
	"strconv"
)

// liteLLM covers the attributes that LiteLLM adds to the GenAI conventions: github.com/BerriAI/litellm.
// Its token details are in a Python dict that it prints into an attribute.
var liteLLM = convention{
	attribute: "litellm.call_type",
	names: map[Field][]string{
		// The similar attribute user_api_key_user_id names the owner of the API key, not the end user.
		User:          {"litellm.end_user.id", "litellm.metadata.user_api_key_end_user_id", "metadata.user_api_key_end_user_id"},
		ResponseModel: {liteLLMProviderModel},
		Cost:          {"litellm.cost.total"},
		CacheRead:     {"litellm.cached"}, CacheWrite: {"litellm.written"}, Reasoning: {"litellm.reasoning"},
	},
	unpack: map[string]func(string, *attributes){"metadata.usage_object": liteLLMUsage},
}

// liteLLMProviderModel is the attribute that names the provider's model. The proxy reports its own
// alias, which no price list knows, as both the requested model and the model that responded.
const liteLLMProviderModel = "litellm.provider.model"

var (
	pythonNumber = regexp.MustCompile(`'(\w+)': (\d+)`)
	liteLLMNames = map[string]string{ //nolint:gosec // these tokens are LLM tokens, not credentials
		"cached_tokens": "litellm.cached", "cache_read_input_tokens": "litellm.cached",
		"cache_creation_input_tokens": "litellm.written", "reasoning_tokens": "litellm.reasoning",
	}
)

func liteLLMUsage(object string, found *attributes) {
	for _, m := range pythonNumber.FindAllStringSubmatch(object, -1) {
		if n, err := strconv.ParseInt(m[2], 10, 64); err == nil && liteLLMNames[m[1]] != "" {
			found.add(liteLLMNames[m[1]], n)
		}
	}
}
