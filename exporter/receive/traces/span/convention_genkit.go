package span

import (
	"encoding/json"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// genkit covers Google's Genkit: github.com/genkit-ai/genkit.
var genkit = convention{
	attribute: "genkit:metadata:subtype",
	activities: map[string]activity{
		"model":            llmCall(event.OperationChat),
		"background-model": llmCall(event.OperationChat),
		"embedder":         llmCall(event.OperationEmbeddings),
		"reranker":         llmCall(event.OperationOther),
		"tool":             toolCall("tool"),
		"tool.v2":          toolCall("tool"),
		"retriever":        toolCall("retrieval"),
		"agent":            agentRun(event.KindAgent),
		"flow":             agentRun(event.KindWorkflow),
	},
	names: map[Field][]string{
		Chat:         {"genkit:sessionId", "genkit:metadata:agent:sessionId"},
		Provider:     {"genkit.provider"},
		Model:        {"genkit.model"},
		Entity:       {"genkit:name"},
		InputTokens:  {"genkit.usage.input"},
		OutputTokens: {"genkit.usage.output"},
		CacheRead:    {"genkit.usage.cacheRead"},
		Reasoning:    {"genkit.usage.reasoning"},
		ErrorType:    {"genkit.error"},
	},
	unpack: map[string]func(string, *attributes){"genkit:name": genkitName, "genkit:output": genkitOutput},
}

// genkitName splits a name such as googleai/gemini-3-pro into provider and model.
func genkitName(name string, found *attributes) {
	found.add("genkit:name", name)
	provider, model, ok := strings.Cut(name, "/")
	if !ok {
		model = name
	} else {
		found.add("genkit.provider", provider)
	}
	found.add("genkit.model", model)
}

// genkitOutput extracts the token counts and the result from a span's output. An agent catches the
// error of a failed turn and reports it only as its finish reason.
func genkitOutput(output string, found *attributes) {
	if strings.Contains(output, `"failed"`) && firstString(output, "finishReason") == "failed" {
		found.add("genkit.error", event.OtherError)
	}
	genkitUsage(output, found)
}

// genkitUsage extracts the token counts from a model's response.
func genkitUsage(answer string, found *attributes) {
	var u struct{ InputTokens, OutputTokens, TotalTokens, ThoughtsTokens, CachedContentTokens float64 }
	if json.Unmarshal(member(answer, "usage"), &u) != nil || u.InputTokens+u.OutputTokens == 0 {
		return
	}
	if u.TotalTokens == u.InputTokens+u.OutputTokens+u.ThoughtsTokens { // Gemini excludes reasoning tokens from the output
		u.OutputTokens += u.ThoughtsTokens
	}
	found.add("genkit.usage.input", u.InputTokens)
	found.add("genkit.usage.output", u.OutputTokens)
	found.add("genkit.usage.cacheRead", u.CachedContentTokens)
	found.add("genkit.usage.reasoning", u.ThoughtsTokens)
}
