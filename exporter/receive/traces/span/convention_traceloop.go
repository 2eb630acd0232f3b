package span

import "github.com/bot-exporter/bot-exporter/collectors/event"

// openLLMetry covers the attributes that Traceloop adds to the GenAI conventions for LLM calls:
// github.com/traceloop/openllmetry.
var openLLMetry = convention{
	attribute: "llm.request.type",
	activities: map[string]activity{
		"chat":       llmCall(event.OperationChat),
		"completion": llmCall(event.OperationTextCompletion),
		"embedding":  llmCall(event.OperationEmbeddings),
		"rerank":     llmCall(event.OperationOther),
	},
	names: map[Field][]string{
		Chat:      idAttributes("traceloop.association.properties.", "session", "thread", "conversation", "chat"),
		User:      idAttributes("traceloop.association.properties.", "user"),
		Reasoning: {"llm.usage.reasoning_tokens"},
	},
}

// traceloop covers the spans of functions that an application has annotated as a tool, agent or
// workflow with Traceloop's SDK.
var traceloop = convention{
	attribute: "traceloop.span.kind",
	activities: map[string]activity{
		"tool":     toolCall("tool"),
		"agent":    agentRun(event.KindAgent),
		"workflow": agentRun(event.KindWorkflow),
	},
	names: map[Field][]string{
		Entity: {"traceloop.entity.name"},
	},
}
