package traces

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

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

// Step is a span that has been classified as an LLM call, a tool call, an agent run or none of
// these.
type Step struct {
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
	relation
}

// recognize initializes s from a span and classifies it as an LLM call, tool call, agent run or
// none of these. A span without a known operation counts as an LLM call if it names a model and has
// token counts or an error.
func (s *Step) recognize(span *Span, path Path) {
	span.decodeMLflowValues()
	*s = Step{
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
		s.dedupKey = "tool " + s.toolName()
	case s.kind == event.AgentFinished:
		s.dedupKey = "agent " + s.agentName()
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
func (s *Step) guess() {
	if !s.known && s.isNamedAfterTool() && !s.hasTokens() {
		s.activity = toolCall("tool")
	}
	if !s.known && s.name != "" && s.name == s.text(agentName) {
		// LangChain sets the agent name attribute on all spans of a run, but only the run's own
		// span is also named after the agent.
		s.activity = agentRun(event.KindAgent)
	}
	switch {
	case !s.known && s.text(model)+s.text(responseModel) != "" && (s.hasTokens() || s.errorName != ""),
		s.mayHaveOwnCalls() && s.agentName() == "":
		s.activity = llmCall(event.OperationChat)
		if strings.Contains(s.attrs.text(genAI.attribute)+s.attrs.text(openLLMetry.attribute), "embed") {
			s.operation = event.OperationEmbeddings
		}
		s.guessed = true
	case s.kind == event.AgentFinished && s.agentName() == "", s.kind == event.ToolCalled && slices.Contains(pseudoTools, s.toolName()):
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

// modelName returns the requested model. If only the responding model is known, modelName removes
// its date suffix, so that each model has a single name.
func (s *Step) modelName() string {
	return cmp.Or(s.text(model), withoutDate(s.text(responseModel)))
}

func (s *Step) toolName() string {
	return TruncateName(cmp.Or(s.text(tool), s.text(entity), s.defaultName))
}

func (s *Step) agentName() string {
	return TruncateName(cmp.Or(s.text(agentName), s.text(entity), s.text(agentID), s.defaultName))
}

// mayHaveOwnCalls reports whether the span is an agent run with token counts that may not appear in
// any LLM call span. If no LLM call span is found under the agent, the tokens are counted as one
// LLM call.
func (s *Step) mayHaveOwnCalls() bool {
	return s.kind == event.AgentFinished && !s.sumsChildren && s.hasTokens()
}

func (s *Step) hasTokens() bool {
	in, _ := s.tokens(input)
	out, _ := s.tokens(output)
	return in+out > 0
}

func (s *Step) tokens(f field) (float64, bool) { return s.amount(f, event.MaxTokens) }

// ownAmount returns the value of a numeric field from the step's own span, not from its duplicates.
// It ignores values that are negative or above the given maximum, and token counts that are not
// whole numbers.
func (s *Step) ownAmount(f field, most float64) (float64, bool) {
	for _, name := range s.attrs.namesOf(f) {
		if n, ok := s.attrs.number(name); ok && 0 <= n && n <= most && (most != event.MaxTokens || n == math.Trunc(n)) {
			return n, true
		}
	}
	return 0, false
}

func (s *Step) duration() time.Duration {
	if s.end < s.start || s.start == 0 {
		return 0
	}
	return time.Duration(min(s.end-s.start, math.MaxInt64))
}

func (s *Step) midpoint() uint64 { return s.start + uint64(s.duration())/2 }

// Service returns the name of the span's bot, which defaults to the service name.
func (s *Step) Service() string { return s.bot }

// Instrumentation returns the name of the span's instrumentation scope.
func (s *Step) Instrumentation() string { return s.scope }

// Trace returns the trace ID in hex.
func (s *Step) Trace() string {
	of, _, _ := strings.Cut(s.id, "/")
	return of
}

// IsAgent reports whether the step is an agent run.
func (s *Step) IsAgent() bool { return s.kind == event.AgentFinished }

// IsCall reports whether the step is an LLM call or an agent run that may include LLM calls without
// spans.
func (s *Step) IsCall() bool { return s.kind == event.LLMCalled || s.mayHaveOwnCalls() }

// InChats reports whether the span went through [TurnAssembler], which means that its service has opted in
// to chat metrics.
func (s *Step) InChats() bool { return s.inChats }

// Ignored reports whether the span is irrelevant to the metrics: it is not an LLM call, tool call
// or agent run, and has no evaluations.
func (s *Step) Ignored() bool { return s.dedupKey == "" && len(s.evaluations) == 0 }
