package span

import (
	"encoding/json"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// mlflow covers MLflow Tracing: github.com/mlflow/mlflow. MLflow encodes every attribute value as
// JSON, including the values that an application sets itself; see [Span.decodeMLflowValues].
var mlflow = convention{
	attribute: mlflowSpanType,
	activities: map[string]activity{
		"CHAT_MODEL": llmCall(event.OperationChat),
		"LLM":        llmCall(event.OperationChat),
		"EMBEDDING":  llmCall(event.OperationEmbeddings),
		"RERANKER":   llmCall(event.OperationOther),
		"TOOL":       namedBySpan(toolCall("tool")),
		"RETRIEVER":  toolCall("retrieval"),
		"AGENT":      namedBySpan(agentRun(event.KindAgent)),
		"WORKFLOW":   namedBySpan(agentRun(event.KindWorkflow)),
		"GUARDRAIL":  ignored,
		"EVALUATOR":  ignored,
	},
	names: map[Field][]string{
		Provider:      {"mlflow.llm.provider"},
		Model:         {"mlflow.request.model"},
		ResponseModel: {"mlflow.llm.model"},
		InputTokens:   {"mlflow.usage.input_tokens"},
		OutputTokens:  {"mlflow.usage.output_tokens"},
		TotalTokens:   {"mlflow.usage.total_tokens"},
		CacheRead:     {"mlflow.usage.cache_read_input_tokens"},
		CacheWrite:    {"mlflow.usage.cache_creation_input_tokens"},
		Cost:          {"mlflow.cost"},
	},
	unpack: map[string]func(string, *attributes){"model": mlflowModel, "mlflow.chat.tokenUsage": mlflowUsage, "mlflow.llm.cost": mlflowCost},
}

const mlflowSpanType = "mlflow.spanType"

// mlflowModel extracts the requested model. MLflow records each parameter of a call under the
// parameter's own name. Other senders may use the name "model" for anything, but without quotes.
func mlflowModel(value string, found *attributes) {
	if strings.HasPrefix(value, `"`) {
		found.add("mlflow.request.model", value)
	}
}

func mlflowUsage(usage string, found *attributes) {
	numbers := numbersIn(usage)
	for _, name := range []string{"input_tokens", "output_tokens", "total_tokens", "cache_read_input_tokens", "cache_creation_input_tokens"} {
		if n, ok := numbers[name]; ok {
			found.add("mlflow.usage."+name, n)
		}
	}
}

func mlflowCost(costs string, found *attributes) {
	if n, ok := numbersIn(costs)["total_cost"]; ok {
		found.add("mlflow.cost", n)
	}
}

// isMLflow reports whether the span comes from MLflow. The scope identifies the spans that MLflow
// has translated to the GenAI conventions, which have no span type.
func (s *Span) isMLflow() bool {
	return strings.HasPrefix(s.scope, "mlflow") || s.attrs.get(mlflowSpanType) != nil
}

// decodeMLflowValues replaces the JSON in the attributes of an MLflow span with plain text.
func (s *Span) decodeMLflowValues() {
	if !s.isMLflow() {
		return
	}
	for i := range s.attrs {
		s.attrs[i].text = plainText(s.attrs[i].text)
	}
}

// plainText returns the content of a JSON string, and "" for null. It returns other values unchanged.
func plainText(value string) string {
	if value == "null" {
		return ""
	}
	var text string
	if !strings.HasPrefix(value, `"`) || json.Unmarshal([]byte(value), &text) != nil {
		return value
	}
	if event.Normalize(text) == "" {
		return ""
	}
	return text
}
