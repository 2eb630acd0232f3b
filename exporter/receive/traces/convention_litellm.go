package traces

import (
	"regexp"
	"strconv"
)

// liteLLM extracts token details from the Python dict that LiteLLM prints into an attribute:
// github.com/BerriAI/litellm. LiteLLM otherwise follows the GenAI conventions.
var liteLLM = convention{
	attribute: "litellm.call_type",
	names: map[field][]string{
		cacheRead: {"litellm.cached"}, cacheWrite: {"litellm.written"}, reasoning: {"litellm.reasoning"},
	},
	unpack: map[string]func(string, *attributes){"metadata.usage_object": liteLLMUsage},
}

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
