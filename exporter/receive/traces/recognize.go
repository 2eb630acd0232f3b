package traces

import (
	"cmp"
	"slices"
	"strings"

	trace "go.opentelemetry.io/proto/otlp/trace/v1"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// UnknownService is the service name that OpenTelemetry SDKs use by default.
const UnknownService = "unknown_service"

// Path holds the bot and channel from a request's URL path. Both are optional.
type Path struct{ Bot, Channel string }

// Bot returns the name of the bot that the span belongs to.
func (s *Span) Bot(path Path) string {
	resource, own := s.resource.attrs, s.attrs.text("bot.id")
	if own != "" && s.isMLflow() { // the span may not have been recognized yet
		own = plainText(own)
	}
	return TruncateName(cmp.Or(own, resource.text("bot.id"), path.Bot, resource.text("service.name"), UnknownService))
}

// OptedIn reports whether the sender has opted in to chat metrics with the resource attribute
// bot.chats.
func (s *Span) OptedIn() bool { return s.resource.attrs.flag("bot.chats") }

// classifiedStep is a span that has been classified as an LLM call, a tool call, an agent run or none of
// these.
type classifiedStep struct {
	*Span
	activity
	outcome
	bot            string
	channel        string // empty if neither the span nor the URL names a channel
	evaluations    []evaluation
	evaluationOnly bool // the span exists only to report evaluations
	outsideTotals  bool // the token counts of enclosing agent runs do not include this step
	// dedupKey names what the span did, such as "tool search". Nested spans with equal keys are
	// duplicates. It is empty unless the span is an LLM call, tool call or agent run.
	dedupKey string
}

// classify decides whether a span is an LLM call, a tool call or an agent run. The step takes over the span.
func classify(s *Span, path Path) *classifiedStep {
	step := &classifiedStep{}
	step.recognize(s, path)
	return step
}

// classifyAll is like [classify] for the spans of one request, whose steps share one allocation.
func classifyAll(spans []*Span, path Path) []*classifiedStep {
	steps := make([]*classifiedStep, len(spans))
	storage := make([]classifiedStep, len(spans))
	for i, s := range spans {
		steps[i] = &storage[i]
		steps[i].recognize(s, path)
	}
	return steps
}

// stub returns a step that has only the name of s, and so needs little memory.
func (s *classifiedStep) stub() *classifiedStep {
	return &classifiedStep{Span: &Span{name: strings.Clone(s.name)}}
}

// recognize initializes s from a span and classifies it as an LLM call, tool call, agent run or
// none of these. A span without a known operation counts as an LLM call if it names a model and has
// token counts or an error.
func (s *classifiedStep) recognize(span *Span, path Path) {
	span.decodeMLflowValues()
	*s = classifiedStep{
		Span: span, evaluations: evaluations(span.attrs),
		bot:     span.Bot(path),
		channel: TruncateName(cmp.Or(span.attrs.text("bot.channel"), span.resource.attrs.text("bot.channel"), path.Channel)),
	}
	if span.scope == logfireFeedback {
		s.evaluations = logfireVote(span.attrs)
	}
	if s.evaluationOnly = len(s.evaluations) > 0; s.evaluationOnly {
		s.evaluations = withoutFailures(s.evaluations, span.attrs.get(errorTypeAttribute) != nil || span.status == trace.Status_STATUS_CODE_ERROR)
	}
	for _, e := range span.events {
		s.evaluations = append(s.evaluations, withoutFailures(evaluations(e.attrs), e.attrs.get(errorTypeAttribute) != nil)...)
		if slices.Contains(firstChunkEvents, e.name) && e.at > span.start && s.attrs.get(genAI.names[firstChunk][0]) == nil {
			s.attrs.add(genAI.names[firstChunk][0], float64(e.at-span.start)/1e9)
		}
	}
	s.interpretScoreNames()
	if span.name == evaluationEvent && span.start == 0 { // the span was converted from a log record, which holds only an evaluation
		if !s.evaluationOnly && s.evaluations == nil {
			s.evaluations = []evaluation{{}} // validation then tells the sender which fields are missing
		}
		if s.isScoreDeletion() {
			s.evaluations = []evaluation{{byUser: true, withdrawn: true}}
		}
		s.evaluationOnly = true
		return
	}
	s.readOutcome()
	for i := range conventions {
		c := &conventions[i]
		if c.attribute == "" { // the convention only adds attribute names
			continue
		}
		value := s.attrs.text(c.attribute)
		if value == "" {
			continue
		}
		if s.activity = c.activities[value]; !s.known {
			continue
		}
		if c.refine != nil {
			c.refine(s)
		}
		if s.spanNamed { // some frameworks prefix the name with the operation
			s.defaultName = cmp.Or(withoutMethod(strings.TrimSpace(strings.TrimPrefix(s.name, value))), s.defaultName)
		}
		break
	}
	for _, spot := range detectors {
		spot(s)
	}
	s.guess()
	switch {
	case s.kind == event.ToolCalled:
		s.dedupKey = "tool " + toolOf(s)
	case s.kind == event.AgentFinished:
		s.dedupKey = "agent " + agentOf(s)
	case s.operation == event.OperationEmbeddings, s.operation == event.OperationOther:
		s.dedupKey = s.operation.String()
	case s.kind == event.LLMCalled:
		s.dedupKey = chatKey
	}
}

// chatKey is the dedupKey of all LLM calls that generate text, because conventions disagree on whether a call is a chat or a
// text completion.
const chatKey = "chat"

// firstChunkEvents lists the span events with which OpenInference and OpenLLMetry mark the start of
// a streamed response.
var firstChunkEvents = []string{"First Token Stream Event", "gen_ai.content.completion.chunk"}

// guess infers whether a span that no convention identifies is an LLM call, a tool call or an agent
// run. It also corrects two kinds of identified span. An agent run without a name is ignored, or
// becomes an LLM call if it has tokens of its own. A tool in pseudoTools is ignored.
func (s *classifiedStep) guess() {
	if !s.known && s.isNamedAfterTool() && !hasTokens(s) {
		s.activity = toolCall("tool")
	}
	if !s.known && s.name != "" && s.name == s.text(agentName) {
		// LangChain sets the agent name attribute on all spans of a run, but only the run's own
		// span is also named after the agent.
		s.activity = agentRun(event.KindAgent)
	}
	switch {
	case !s.known && s.text(model)+s.text(responseModel) != "" && (hasTokens(s) || s.errorName != ""),
		mayHaveOwnCalls(s) && agentOf(s) == "":
		s.activity = llmCall(event.OperationChat)
		if strings.Contains(s.attrs.text(genAI.attribute)+s.attrs.text(openLLMetry.attribute), "embed") {
			s.operation = event.OperationEmbeddings
		}
		s.guessed = true
	case s.kind == event.AgentFinished && agentOf(s) == "", s.kind == event.ToolCalled && isPseudoTool(toolOf(s)):
		s.activity = ignored
	}
}

// withoutMethod removes a trailing method name, such as ".run", from the name of a tool or agent.
func withoutMethod(name string) string {
	for _, method := range []string{".__call__", ".forward", ".run"} {
		name = strings.TrimSuffix(name, method)
	}
	return name
}

// Service returns the name of the span's bot, which defaults to the service name.
func (s *classifiedStep) Service() string { return s.bot }

// Instrumentation returns the name of the span's instrumentation scope.
func (s *classifiedStep) Instrumentation() string { return s.scope }

// IsAgent reports whether the step is an agent run.
func (s *classifiedStep) IsAgent() bool { return s.kind == event.AgentFinished }

// Ignored reports whether the span is irrelevant to the metrics: it is not an LLM call, tool call
// or agent run, and has no evaluations.
func (s *classifiedStep) Ignored() bool { return s.dedupKey == "" && len(s.evaluations) == 0 }

// OptedOut reports whether the sender has set the resource attribute bot.chats to a value other than true.
func (s *Span) OptedOut() bool { return s.resource.attrs.get("bot.chats") != nil && !s.OptedIn() }

// isChatCall reports whether the span is an LLM call that generates text.
func (s *classifiedStep) isChatCall() bool {
	return s.kind == event.LLMCalled && s.operation != event.OperationEmbeddings && s.operation != event.OperationOther
}

// isToolExecution reports whether a tool call can be the result of a model's request. Applications
// run retrievals on their own.
func (s *classifiedStep) isToolExecution() bool {
	return s.kind == event.ToolCalled && s.defaultName != "retrieval"
}

// followsConvention reports whether an LLM instrumentation has created the span.
func (s *classifiedStep) followsConvention() bool {
	return s.dedupKey != "" || slices.ContainsFunc(conventions, func(c convention) bool { return s.attrs.get(c.attribute) != nil })
}

// isFromFramework reports whether an LLM framework or its instrumentation has created the span. Logfire
// and Langfuse also mark the plain spans that an application creates with their SDKs.
func (s *classifiedStep) isFromFramework() bool {
	return s.dedupKey != "" || slices.ContainsFunc(conventions, func(c convention) bool {
		kind := s.attrs.text(c.attribute)
		return kind != "" && kind != "span"
	})
}

// isActivity reports whether the step is an LLM call, a tool call or an agent run.
func (s *classifiedStep) isActivity() bool { return s.dedupKey != "" }
