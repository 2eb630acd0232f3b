package span

import (
	"encoding/json"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// langfuse covers the Langfuse SDKs: github.com/langfuse/langfuse-js.
var langfuse = convention{
	attribute: "langfuse.observation.type",
	activities: map[string]activity{
		"generation": llmCall(event.OperationChat),
		"embedding":  llmCall(event.OperationEmbeddings),
		"tool":       namedBySpan(toolCall("tool")),
		"retriever":  toolCall("retrieval"),
		"agent":      namedBySpan(agentRun(event.KindAgent)),
		"evaluator":  ignored,
		"guardrail":  ignored,
	},
	names: langfuseDetails.addTo(map[Field][]string{
		Chat:          {"session.id", "langfuse.session.id"},
		User:          {"langfuse.user.id"},
		ResponseModel: {"langfuse.observation.model.name"},
		InputTokens:   {"langfuse.usage.input"},
		OutputTokens:  {"langfuse.usage.output"},
		TotalTokens:   {"langfuse.usage.total"},
		Cost:          {"langfuse.cost"},
		Provider:      {"langfuse.provider"},
		ErrorType:     {"langfuse.error"},
		Environment:   {"langfuse.environment"},
	}),
	unpack: map[string]func(string, *attributes){
		"langfuse.observation.usage_details":  langfuseUsage,
		"langfuse.observation.cost_details":   langfuseCost,
		"langfuse.observation.level":          langfuseError,
		"langfuse.observation.status_message": unpackCause,
	},
	refine: refineLangfuse,
}

var langfuseDetails = detailNames{
	CacheRead: "langfuse.usage.cacheRead", CacheWrite: "langfuse.usage.cacheWrite", Reasoning: "langfuse.usage.reasoning",
	AudioInput: "langfuse.usage.audioInput", AudioCacheRead: "langfuse.usage.audioCacheRead", AudioOutput: "langfuse.usage.audioOutput",
}

// langfuseRoot is the attribute that is true on the outermost span that Langfuse exports. Langfuse
// does not export the enclosing server spans, so there is no need to wait for them.
const langfuseRoot = "langfuse.internal.is_app_root"

// langfuseAsRoot is true on a span for which the application chose the trace ID, as Langflow does. The
// SDK then invents a parent that is never exported. Spans with an explicit parent also have the
// attribute, so it marks a turn only together with a conversation ID.
const langfuseAsRoot = "langfuse.internal.as_root"

// refineLangfuse derives the time to first chunk. For calls through OpenAI's SDK, it also derives
// the provider and operation from span names such as AzureOpenAI.embeddings.
func refineLangfuse(s *Step) {
	began, err := time.Parse(`"`+time.RFC3339Nano+`"`, s.attrs.text("langfuse.observation.completion_start_time"))
	if at := began.UnixNano(); err == nil && at > int64(s.start) {
		s.attrs.add(genAI.names[FirstChunk][0], float64(at-int64(s.start))/1e9)
	}
	if sdk, api, ok := strings.Cut(s.name, "."); ok && s.kind == event.LLMCalled && strings.HasSuffix(sdk, "OpenAI") {
		s.attrs.add("langfuse.provider", sdk)
		if api == "embeddings" {
			s.operation = event.OperationEmbeddings
		}
	}
}

// langfuseError detects errors from the observation level, because Langfuse leaves the span status
// OK.
func langfuseError(level string, found *attributes) {
	if level == "ERROR" {
		found.add("langfuse.error", event.OtherError)
	}
}

// langfuseUsage extracts the token counts. Langfuse expects each token under exactly one key, but its
// integrations also pass on the overlapping counts of providers and frameworks.
func langfuseUsage(details string, found *attributes) {
	// The counts in OpenAI's nested objects are already part of the input and output.
	var nested, flat breakdown
	nested.addAll("input_", string(member(details, "prompt_tokens_details")))
	nested.addAll("input_", string(member(details, "input_tokens_details")))
	nested.addAll("output_", string(member(details, "completion_tokens_details")))
	nested.addAll("output_", string(member(details, "output_tokens_details")))
	flat.openAIStyle = nested.openAIStyle
	flat.addAll("", details)
	in, out := flat.sums()
	flat.adoptDetails(&nested)
	flat.addDetails(langfuseDetails, found)
	if flat.input.known {
		found.add("langfuse.usage.input", in)
	}
	if flat.output.known {
		found.add("langfuse.usage.output", out)
	}
	if flat.total > in+out {
		found.add("langfuse.usage.total", flat.total)
	}
}

func langfuseCost(details string, found *attributes) {
	numbers := numbersIn(details)
	sum := 0.0
	for name, n := range numbers {
		if strings.Contains(strings.ToLower(name), "total") && n > 0 {
			found.add("langfuse.cost", n)
			return
		}
		sum += n
	}
	if sum > 0 { // a zero cost means that the call failed or the model has no price
		found.add("langfuse.cost", sum)
	}
}

// numbersIn returns the numeric members of a JSON object. It skips nested objects, in which some
// SDKs repeat the same figures.
func numbersIn(object string) map[string]float64 {
	var all map[string]any
	_ = json.Unmarshal([]byte(object), &all) // invalid JSON yields no numbers
	numbers := map[string]float64{}
	for name, v := range all {
		if n, ok := v.(float64); ok {
			numbers[name] = n
		}
	}
	return numbers
}

// IsLangfuseRoot reports whether Langfuse will export no parent of the span.
func (s *Span) IsLangfuseRoot(hasConversation bool) bool {
	if s.attrs.flag(langfuseRoot) {
		return true
	}
	return hasConversation && s.attrs.flag(langfuseAsRoot)
}
