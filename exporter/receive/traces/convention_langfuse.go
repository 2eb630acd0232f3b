package traces

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// langfuse are the names of Langfuse's SDKs: github.com/langfuse/langfuse-js.
var langfuse = convention{
	attribute: "langfuse.observation.type",
	does: map[string]work{
		"generation": calls(event.OperationChat),
		"embedding":  calls(event.OperationEmbeddings),
		"tool":       named(uses("tool")),
		"retriever":  uses("retrieval"),
		"agent":      named(runs(event.KindAgent)),
		"evaluator":  nothing,
		"guardrail":  nothing,
	},
	names: map[field][]string{
		chat:        {"session.id", "langfuse.session.id"},
		answered:    {"langfuse.observation.model.name"},
		input:       {"langfuse.usage.input"},
		output:      {"langfuse.usage.output"},
		cacheRead:   {"langfuse.usage.cacheRead"},
		cacheWrite:  {"langfuse.usage.cacheWrite"},
		reasoning:   {"langfuse.usage.reasoning"},
		cost:        {"langfuse.cost"},
		provider:    {"langfuse.provider"},
		failure:     {"langfuse.error"},
		environment: {"langfuse.environment"},
	},
	unpack: map[string]func(string, *attributes){
		"langfuse.observation.usage_details": langfuseUsage,
		"langfuse.observation.cost_details":  langfuseCost,
		"langfuse.observation.level":         langfuseError,
	},
	refine: langfuseAPI,
}

// langfuseRoot is true on the outermost span that Langfuse sends: it keeps those of servers around it back.
const langfuseRoot = "langfuse.internal.is_app_root"

// langfuseAPI reads when an answer began, and the names that calls of OpenAI's SDK have, such as AzureOpenAI.embeddings.
func langfuseAPI(s *Step) {
	began, err := time.Parse(`"`+time.RFC3339Nano+`"`, s.is.text("langfuse.observation.completion_start_time"))
	if at := began.UnixNano(); err == nil && at > int64(s.start) {
		s.is.add(genAI.names[firstChunk][0], float64(at-int64(s.start))/1e9)
	}
	if sdk, api, ok := strings.Cut(s.name, "."); ok && s.kind == event.LLMCalled && strings.HasSuffix(sdk, "OpenAI") {
		s.is.add("langfuse.provider", sdk)
		if api == "embeddings" {
			s.operation = event.OperationEmbeddings
		}
	}
}

// langfuseError knows an error by the level alone: the status of such a span is good.
func langfuseError(level string, found *attributes) {
	if level == "ERROR" {
		found.add("langfuse.error", otherError)
	}
}

// langfuseUsage adds up tokens. Langfuse takes those of the cache out of the input, and those of reasoning out of the output,
// under the names of each provider.
func langfuseUsage(details string, found *attributes) {
	sums := map[string]float64{}
	add := func(name string, n float64) { sums[name] += n }
	for name, n := range numbersIn(details) {
		name = strings.ToLower(name)
		switch {
		case strings.Contains(name, "total"):
			continue
		case strings.Contains(name, "cache") && (strings.Contains(name, "creat") || strings.Contains(name, "write")):
			add("cacheWrite", n)
		case strings.Contains(name, "cache"):
			add("cacheRead", n)
		case strings.Contains(name, "reason"):
			add("reasoning", n)
		}
		if strings.Contains(name, "output") || strings.Contains(name, "completion") || strings.Contains(name, "reason") {
			add("output", n)
		} else {
			add("input", n)
		}
	}
	// objects say which of the others are so
	for _, name := range [...][2]string{{"cacheRead", "cached_tokens"}, {"reasoning", "reasoning_tokens"}} {
		if _, has := sums[name[0]]; !has {
			for _, of := range []string{"prompt_tokens_details", "input_tokens_details", "completion_tokens_details", "output_tokens_details"} {
				if n := numbersIn(string(member(details, of)))[name[1]]; n > 0 {
					add(name[0], n)
				}
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(sums)) {
		found.add("langfuse.usage."+name, sums[name])
	}
}

func langfuseCost(details string, found *attributes) {
	numbers, sum := numbersIn(details), 0.0
	for name, n := range numbers {
		if strings.Contains(strings.ToLower(name), "total") && n > 0 {
			found.add("langfuse.cost", n)
			return
		}
		sum += n
	}
	if sum > 0 { // else the call failed, or its model has no price
		found.add("langfuse.cost", sum)
	}
}

// numbersIn returns the numbers of a JSON object. Some SDKs add objects to them, which say the same again.
func numbersIn(object string) map[string]float64 {
	var all map[string]any
	_ = json.Unmarshal([]byte(object), &all) // what is no object has none
	numbers := map[string]float64{}
	for name, v := range all {
		if n, ok := v.(float64); ok {
			numbers[name] = n
		}
	}
	return numbers
}
