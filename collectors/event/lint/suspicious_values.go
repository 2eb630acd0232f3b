package lint

import (
	"fmt"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// maxPlausibleDuration is the longest LLM or tool call that gets no hint. A longer duration was
// probably sent in milliseconds instead of seconds.
const maxPlausibleDuration = 10 * time.Minute

// suspiciousValues returns hints about values that are valid but probably not what the sender
// intended.
func suspiciousValues(e *event.Event) (found []Finding) {
	strictHint := func(field, format string, args ...any) {
		found = append(found, Finding{Field: field, Text: fmt.Sprintf(format, args...), Strict: true})
	}
	for _, bad := range AppendBadIDs(nil, e) {
		if bad.Problem == Template { // the template helps to find the faulty code
			found = append(found, bad.quote())
		} else {
			found = append(found, bad.Finding())
		}
	}
	if took := time.Duration(e.Duration); e.HasDuration && took > maxPlausibleDuration {
		strictHint("data.duration", "is %s, which is unusually long for a call; check that the value is in seconds, not milliseconds",
			took.Round(time.Second))
	}
	if e.HasDuration && e.HasFirstChunk && e.FirstChunk > e.Duration {
		strictHint("data.time_to_first_chunk", "is greater than data.duration; measure both in seconds from the start of the call")
	}
	if cached := e.Tokens.CacheRead + e.Tokens.CacheWrite; cached > e.Tokens.Input {
		strictHint("data.input_tokens",
			"is less than the sum of data.cache_read_tokens and data.cache_write_tokens; include cached tokens in data.input_tokens")
	}
	if e.Tokens.Reasoning > e.Tokens.Output {
		strictHint("data.output_tokens", "is less than data.reasoning_tokens; include reasoning tokens in data.output_tokens")
	}
	return found
}
