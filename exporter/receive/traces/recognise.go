package traces

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	trace "go.opentelemetry.io/proto/otlp/trace/v1"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Unnamed is what SDKs call a service without a name.
const Unnamed = "unknown_service"

// Path has what the path of a request names; both may be empty.
type Path struct{ Bot, Channel string }

// Bot returns the assistant of a span.
func (s *Span) Bot(path Path) string {
	return FitName(cmp.Or(s.is.text("bot.id"), s.from.is.text("bot.id"), path.Bot, s.from.is.text("service.name"), Unnamed))
}

// AsksForChats reports whether the sender wants its chats counted.
func (s *Span) AsksForChats() bool { return s.from.is.flag("bot.chats") }

// otherError is what error.type has for an error without a name.
const otherError = "_OTHER"

// Step is a span with what was done in it.
type Step struct {
	*Span
	work
	bot       string // the assistant
	channel   string // where it is named
	wrong     string // the error that ended it: a short name, never a message
	exception string // that was recorded; it may have been caught
	raised    bool   // there is one, with a name or without
	steered   bool   // there is one that is no error
	said      []evaluation
	judges    bool   // the span is there for these alone
	same      string // two steps with the same text, one in the other, are one
	relation
}

// recognise finds out what was done in a span. Where it names no operation that is known, it is a call of a model if it names
// one, and has tokens or an error.
func (s *Step) recognise(span *Span, path Path) {
	*s = Step{
		Span: span, said: evaluations(span.is),
		bot:     span.Bot(path),
		channel: FitName(cmp.Or(span.is.text("bot.channel"), span.from.is.text("bot.channel"), path.Channel)),
	}
	if span.scope == logfireFeedback {
		s.said = logfireVote(span.is)
	}
	s.judges = len(s.said) > 0
	for _, e := range span.events {
		s.said = append(s.said, evaluations(e.is)...)
		class := FitName(e.is.text("exception.type"))
		if steers(class) {
			s.steered = true
			continue
		}
		s.exception, s.raised = cmp.Or(s.exception, class), s.raised || e.name == exceptionEvent
		if slices.Contains(firstWords, e.name) && e.at > span.start && s.is.get(genAI.names[firstChunk][0]) == nil {
			s.is.add(genAI.names[firstChunk][0], float64(e.at-span.start)/1e9)
		}
	}
	if span.name == evaluationEvent && span.start == 0 { // a log record, in which nothing was done
		if s.judges = true; s.said == nil {
			s.said = []evaluation{{}} // whose sender is told what is missing
		}
		return
	}
	s.wrong = FitName(s.text(failure))
	if class, ok := strings.CutPrefix(s.wrong, "<class '"); ok { // as Python prints one
		s.wrong = strings.TrimSuffix(class, "'>")
	}
	if steers(s.wrong) {
		s.wrong, s.steered = "", true
	}
	if s.wrong == "" && span.status == trace.Status_STATUS_CODE_ERROR && (s.raised || !s.steered) {
		s.wrong = cmp.Or(s.exception, otherError)
	}
	for i := range conventions {
		c := &conventions[i]
		value := s.is.text(c.attribute)
		if value == "" {
			continue
		}
		if s.work = c.does[value]; !s.known {
			continue
		}
		if c.refine != nil {
			c.refine(s)
		}
		if s.spanNamed { // some frameworks put the operation before it
			s.title = cmp.Or(withoutMethod(strings.TrimSpace(strings.TrimPrefix(s.name, value))), s.title)
		}
		break
	}
	for _, spot := range spotters {
		spot(s)
	}
	s.guess()
	switch {
	case s.kind == event.ToolCalled:
		s.same = "tool " + s.toolName()
	case s.kind == event.AgentFinished:
		s.same = "agent " + s.agentName()
	case s.operation == event.OperationEmbeddings, s.operation == event.OperationOther:
		s.same = s.operation.String()
	case s.kind == event.LLMCalled:
		s.same = "chat" // one convention's text completion is another's chat
	}
}

// firstWords are events that say when an answer began, of OpenInference and OpenLLMetry.
var firstWords = []string{"First Token Stream Event", "gen_ai.content.completion.chunk"}

// guess finds out what no convention says of a span.
func (s *Step) guess() {
	if !s.known && s.name != "" && s.name == s.text(agentName) {
		s.work = runs(event.KindAgent) // LangChain says so of each step, and names the whole by its agent
	}
	switch {
	case !s.known && s.text(model)+s.text(answered) != "" && (s.hasTokens() || s.wrong != ""), s.mayCall() && s.agentName() == "":
		s.work = calls(event.OperationChat)
		if strings.Contains(s.is.text(genAI.attribute)+s.is.text(openLLMetry.attribute), "embed") {
			s.operation = event.OperationEmbeddings
		}
		s.guessed = true
	case s.kind == event.AgentFinished && s.agentName() == "", s.kind == event.ToolCalled && s.toolName() == mergedTools:
		s.work = nothing
	}
}

// withoutMethod returns the name of a tool or agent where that of its method follows.
func withoutMethod(name string) string {
	for _, method := range []string{".__call__", ".forward", ".run"} {
		name = strings.TrimSuffix(name, method)
	}
	return name
}

// steers reports whether an exception is no error, but how LangGraph asks the user, or goes on in the graph around this one.
func steers(exception string) bool {
	return strings.HasSuffix(exception, "GraphInterrupt") || strings.HasSuffix(exception, "NodeInterrupt") ||
		strings.HasSuffix(exception, "ParentCommand")
}

// modelName returns the model that was asked for. Where only the one that answered is known, its date is left out, so that one model
// has one name.
func (s *Step) modelName() string {
	return cmp.Or(s.text(model), dated.ReplaceAllString(s.text(answered), ""))
}

var dated = regexp.MustCompile(`[-@](\d{8}|\d{4}-\d{2}-\d{2})$`)

func (s *Step) toolName() string { return FitName(cmp.Or(s.text(tool), s.text(entity), s.title)) }

func (s *Step) agentName() string {
	return FitName(cmp.Or(s.text(agentName), s.text(entity), s.text(agentID), s.title))
}

// mayCall reports whether an agent has tokens that may be of calls without spans of their own.
func (s *Step) mayCall() bool {
	return s.kind == event.AgentFinished && !s.sum && s.hasTokens()
}

func (s *Step) hasTokens() bool {
	in, _ := s.tokens(input)
	out, _ := s.tokens(output)
	return in+out > 0
}

func (s *Step) tokens(f field) (float64, bool) { return s.amount(f, event.MaxTokens) }

// own returns the first number from 0 to most that the span itself has for a field.
func (s *Step) own(f field, most float64) (float64, bool) {
	for _, name := range names[f] {
		if n, ok := s.is.number(name); ok && 0 <= n && n <= most && (most != event.MaxTokens || n == math.Trunc(n)) {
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

func (s *Step) middle() uint64 { return s.start + uint64(s.duration())/2 }

// Service returns the assistant of a span.
func (s *Step) Service() string { return s.bot }

// Instrumentation returns what made the span.
func (s *Step) Instrumentation() string { return s.scope }

// Trace returns the id of the trace, in hex.
func (s *Step) Trace() string {
	of, _, _ := strings.Cut(s.id, "/")
	return of
}

// IsAgent reports whether an agent ran.
func (s *Step) IsAgent() bool { return s.kind == event.AgentFinished }

// IsCall reports whether a model was called.
func (s *Step) IsCall() bool { return s.kind == event.LLMCalled || s.mayCall() }

// InChats reports whether chats are counted from the span.
func (s *Step) InChats() bool { return s.inChats }

// Ignored reports whether a span says nothing that could count.
func (s *Step) Ignored() bool { return s.same == "" && len(s.said) == 0 }
