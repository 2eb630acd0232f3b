package span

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

// ResolveBot returns the name of the bot that the span belongs to.
func (s *Span) ResolveBot(path Path) string {
	resource := s.resource.attrs
	own := s.attrs.text("bot.id")
	if own != "" && s.isMLflow() { // the span may not have been recognized yet
		own = plainText(own)
	}
	return TruncateName(cmp.Or(own, resource.text("bot.id"), path.Bot, resource.text("service.name"), UnknownService))
}

// OptedIn reports whether the sender has opted in to chat metrics with the resource attribute
// bot.chats.
func (s *Span) OptedIn() bool { return s.resource.attrs.flag("bot.chats") }

// IsBackground reports whether the sender has marked the span with bot.chats=false, as work that answers no user message.
func (s *Span) IsBackground() bool {
	return s.attrs.get("bot.chats") != nil && !s.attrs.flag("bot.chats")
}

// Step is a span that has been classified as an LLM call, a tool call, an agent run or none of
// these.
type Step struct {
	*Span
	activity
	outcome
	bot            string
	channel        string // empty if neither the span nor the URL names a channel
	evaluations    []Evaluation
	evaluationOnly bool // the span exists only to report evaluations
	outsideTotals  bool // the token counts of enclosing agent runs do not include this step
	// dedupKey names what the span did, such as "tool search". Nested spans with equal keys are
	// duplicates. It is empty unless the span is an LLM call, tool call or agent run.
	dedupKey string
}

// Classify decides whether a span is an LLM call, a tool call or an agent run, and stores the result in a new step that the
// caller has allocated. The step takes over the span.
func Classify(step *Step, s *Span, path Path) { step.recognize(s, path) }

// ClassifyAll is like [Classify] for the spans of one request, whose steps share one allocation.
func ClassifyAll(spans []*Span, path Path) []*Step {
	steps := make([]*Step, len(spans))
	storage := make([]Step, len(spans))
	for i, s := range spans {
		steps[i] = &storage[i]
		steps[i].recognize(s, path)
	}
	return steps
}

// Stub returns a step that has only the name and the bot of s, and so needs little memory.
func (s *Step) Stub() Step {
	return Step{Span: &Span{name: strings.Clone(s.name)}, bot: strings.Clone(s.bot)}
}

// recognize initializes s from a span and classifies it as an LLM call, tool call, agent run or
// none of these. A span without a known operation counts as an LLM call if it names a model and has
// token counts or an error.
func (s *Step) recognize(span *Span, path Path) {
	span.decodeMLflowValues()
	*s = Step{
		Span: span, evaluations: evaluations(span.attrs),
		bot:     span.ResolveBot(path),
		channel: TruncateName(cmp.Or(span.attrs.text("bot.channel"), span.resource.attrs.text("bot.channel"), path.Channel)),
	}
	if span.scope == logfireFeedback {
		s.evaluations = logfireVote(span.attrs)
	}
	s.evaluationOnly = len(s.evaluations) > 0
	if s.evaluationOnly {
		s.evaluations = withoutFailures(s.evaluations, span.attrs.get(errorTypeAttribute) != nil || span.status == trace.Status_STATUS_CODE_ERROR)
	}
	for _, e := range span.events {
		s.evaluations = append(s.evaluations, withoutFailures(evaluations(e.attrs), e.attrs.get(errorTypeAttribute) != nil)...)
		if slices.Contains(firstChunkEvents, e.name) && e.at > span.start && s.attrs.get(genAI.names[FirstChunk][0]) == nil {
			s.attrs.add(genAI.names[FirstChunk][0], float64(e.at-span.start)/1e9)
		}
	}
	s.interpretScoreNames()
	if span.name == evaluationEvent && span.start == 0 { // the span was converted from a log record, which holds only an evaluation
		if !s.evaluationOnly && s.evaluations == nil {
			s.evaluations = []Evaluation{{}} // validation then tells the sender which fields are missing
		}
		if s.IsScoreDeletion() {
			s.evaluations = []Evaluation{{byUser: true, withdrawn: true}}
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
		s.activity = c.activities[value]
		if !s.known {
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
	for _, detect := range detectors {
		detect(s)
	}
	s.guess()
	isCall := s.kind == event.LLMCalled || s.kind == event.ToolCalled
	if isCall && s.failedWithoutStatus() {
		s.errorName = cmp.Or(s.errorName, s.exception, event.OtherError)
	}
	switch {
	case s.kind == event.ToolCalled:
		s.dedupKey = "tool " + ToolOf(s)
	case s.kind == event.AgentFinished:
		s.dedupKey = "agent " + AgentOf(s)
	case s.operation == event.OperationEmbeddings, s.operation == event.OperationOther:
		s.dedupKey = s.operation.String()
	case s.kind == event.LLMCalled:
		s.dedupKey = ChatKey
	}
}

// ChatKey is the dedupKey of all LLM calls that generate text, because conventions disagree on whether a call is a chat or a
// text completion.
const ChatKey = "chat"

// firstChunkEvents lists the span events with which OpenInference and OpenLLMetry mark the start of
// a streamed response.
var firstChunkEvents = []string{"First Token Stream Event", "gen_ai.content.completion.chunk"}

// guess infers whether a span that no convention identifies is an LLM call, a tool call or an agent
// run. It also corrects two kinds of identified span. An agent run without a name is ignored, or
// becomes an LLM call if it has tokens of its own. A tool in pseudoTools is ignored.
func (s *Step) guess() {
	if !s.known && s.isNamedAfterTool() && !HasTokens(s) {
		s.activity = toolCall("tool")
	}
	if !s.known && s.name != "" && s.name == s.Text(AgentName) {
		// LangChain sets the agent name attribute on all spans of a run, but only the run's own
		// span is also named after the agent.
		s.activity = agentRun(event.KindAgent)
	}
	switch {
	case !s.known && s.looksLikeLLMCall(), MayHaveOwnCalls(s) && AgentOf(s) == "":
		s.activity = llmCall(event.OperationChat)
		if strings.Contains(s.attrs.text(genAI.attribute)+s.attrs.text(openLLMetry.attribute), "embed") {
			s.operation = event.OperationEmbeddings
		}
		s.guessed = true
	case s.kind == event.AgentFinished && AgentOf(s) == "", s.kind == event.ToolCalled && IsPseudoTool(ToolOf(s)):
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

// IsAgent reports whether the step is an agent run.
func (s *Step) IsAgent() bool { return s.kind == event.AgentFinished }

// Ignored reports whether the span is irrelevant to the metrics: it is not an LLM call, tool call
// or agent run, and has no evaluations.
func (s *Step) Ignored() bool { return s.dedupKey == "" && len(s.evaluations) == 0 }

// OptedOut reports whether the sender has set the resource attribute bot.chats to a value other than true.
func (s *Span) OptedOut() bool { return s.resource.attrs.get("bot.chats") != nil && !s.OptedIn() }

// IsChatCall reports whether the span is an LLM call that generates text.
func (s *Step) IsChatCall() bool {
	return s.kind == event.LLMCalled && s.operation != event.OperationEmbeddings && s.operation != event.OperationOther
}

// IsToolExecution reports whether a tool call can be the result of a model's request. Applications
// run retrievals on their own.
func (s *Step) IsToolExecution() bool {
	return s.kind == event.ToolCalled && s.defaultName != "retrieval"
}

// FollowsConvention reports whether an LLM instrumentation has created the span.
func (s *Step) FollowsConvention() bool {
	return s.dedupKey != "" || slices.ContainsFunc(conventions, func(c convention) bool { return s.attrs.get(c.attribute) != nil })
}

// IsFromFramework reports whether an LLM framework or its instrumentation has created the span. Logfire
// and Langfuse also mark the plain spans that an application creates with their SDKs.
func (s *Step) IsFromFramework() bool {
	return s.dedupKey != "" || slices.ContainsFunc(conventions, func(c convention) bool {
		kind := s.attrs.text(c.attribute)
		return kind != "" && kind != "span"
	})
}

// IsActivity reports whether the step is an LLM call, a tool call or an agent run.
func (s *Step) IsActivity() bool { return s.dedupKey != "" }

// looksLikeLLMCall reports whether the span names a model, and has token counts or an error.
func (s *Step) looksLikeLLMCall() bool {
	if s.Text(Model) == "" && s.Text(ResponseModel) == "" {
		return false
	}
	return HasTokens(s) || s.errorName != "" || s.failedWithoutStatus()
}
