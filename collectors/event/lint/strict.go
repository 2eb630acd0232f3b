package lint

import (
	"slices"
	"strings"
)

// The lists in this file come from release 0.4.0, and must not grow. They keep a hint that covers more and more fields or
// values from failing "check --strict" on events that used to pass. See [Finding.Strict].
var (
	strictFields = strings.Fields(`specversion id source type time data data_base64 datacontenttype bot channel chat user device
		browser user_agent topic env language resolved transferred message input fallback reviewable proactive rating cause via score
		scale element title target destination operator tool provider model operation input_tokens output_tokens cache_read_tokens
		cache_write_tokens reasoning_tokens duration time_to_first_chunk error cost currency guardrail result evaluator label agent
		event name kind`)
	strictPlaceholders = []string{"undefined", "null", "none", "nil", "<nil>", "nan", "[object object]", "(null)"}
)

// isStrictField reports whether the hint about a misspelled or misplaced field of the given name is strict.
func isStrictField(name string) bool { return slices.Contains(strictFields, name) }

// isStrictID reports whether the hint about a placeholder or a template in an ID is strict.
func isStrictID(value string) bool {
	return slices.Contains(strictPlaceholders, strings.ToLower(value)) || strings.Contains(value, "{{") || strings.HasPrefix(value, "${")
}
