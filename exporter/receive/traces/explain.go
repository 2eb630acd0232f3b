package traces

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

// Explanation describes the events that a span produces, or why it produces none.
type Explanation struct {
	Span, Instrumentation string
	Events                [][]byte
	Reason                string // why the span has no event; empty if it has one
	Rejected              bool   // the span's event failed validation
}

// Explainer processes a file of saved requests as a receiver with the same settings would.
type Explainer struct {
	Config        event.Config
	Attributes    span.AttributeNames
	ChatBots      []string // bots that are opted in to chat metrics even without bot.chats=true
	HandoverTools []string
	Observer      Observer // may be nil
}

// Explain is [Explainer.Explain] with the default chat settings.
func Explain(saved []byte, c event.Config, report func(Explanation)) error {
	return Explainer{Config: c, HandoverTools: turns.HandoverTools}.Explain(saved, report)
}

// Explain reports which events each span in a file of saved requests produces, or why it produces
// none. It processes the requests in order.
func (e Explainer) Explain(saved []byte, report func(Explanation)) error {
	var memory Memory
	assembler := turns.NewAssembler()
	decoder := span.NewDecoder(e.Attributes)
	decoder.AlwaysReadMessages = true
	err := decoder.ReadSaved(saved, func(spans []*span.Span) {
		var plain, optedIn []*span.Span
		for _, s := range spans {
			if s.OptedIn() || slices.Contains(e.ChatBots, s.ResolveBot(span.Path{})) {
				optedIn = append(optedIn, s)
			} else {
				plain = append(plain, s)
			}
		}
		if e.Observer != nil {
			e.Observer.Received(plain, span.Path{}, false)
			e.Observer.Received(optedIn, span.Path{}, true)
		}
		assembler.Add(optedIn, span.Path{}, 0)
		e.explainSteps(nil, report, func(t *Translator) []*Step { return t.Translate(plain, &memory, dedup.AlreadyStored) })
	})
	if err != nil {
		return err
	}
	e.explainTurns(assembler, report)
	return nil
}

// explainTurns completes and explains all spans in the assembler.
func (e Explainer) explainTurns(assembler *turns.Assembler, report func(Explanation)) {
	var memory Memory
	isHandoverTool := turns.HandoverToolMatcher(e.HandoverTools)
	completeUntil := func(end int64) {
		for at, more := assembler.NextDeadline(); more && at <= end; at, more = assembler.NextDeadline() {
			completed := assembler.Complete(at, isHandoverTool)
			e.explainSteps(completed, report, func(t *Translator) []*Step { return t.TranslateCompleted(completed, &memory) })
		}
	}
	completeUntil(int64(turns.GracePeriod))
	if e.Observer != nil { // the file has ended, so the remaining spans will wait in vain
		e.Observer.Waiting(assembler.Waits(int64(turns.ParentTimeout)))
	}
	completeUntil(math.MaxInt64)
}

// explainSteps calls the given translation function and reports an Explanation for each span that
// it processed. The argument "completed" is nil if the spans did not come from the assembler.
func (e Explainer) explainSteps(completed *turns.Completed, report func(Explanation), translate func(*Translator) []*Step) {
	explanations := map[*span.Span]*Explanation{}
	var explained []*Step
	of := func(s *Step) *Explanation {
		if explanations[s.Span] == nil {
			explained = append(explained, s)
			explanations[s.Span] = &Explanation{Span: s.Name(), Instrumentation: s.Scope()}
		}
		return explanations[s.Span]
	}
	var outcome Outcome
	outcome.Steps = translate(&Translator{
		Config: e.Config,
		Emit: func(s *Step, emitted *event.Event, payload []byte) {
			of(s).Events = append(of(s).Events, payload)
			outcome.Add(s, emitted, false)
		},
		Reject: func(s *Step, _ *event.Reject, why string) {
			of(s).Reason = why
			of(s).Rejected = true
		},
	})
	if completed != nil {
		outcome.Turns = completed.Turns()
	}
	if e.Observer != nil {
		e.Observer.Translated(&outcome)
	}
	for _, s := range outcome.Steps {
		explanation := of(s)
		if len(explanation.Events) == 0 && !explanation.Rejected {
			explanation.Reason = s.reasonForNoEvent()
		}
		report(*explanation)
		delete(explanations, s.Span)
	}
	for _, s := range explained { // a deferred answer belongs to a span that was reported earlier
		if explanation := explanations[s.Span]; explanation != nil {
			report(*explanation)
		}
	}
}

// reasonForNoEvent explains why a span has no event of its own.
func (s *Step) reasonForNoEvent() string {
	counted := s.DuplicateOf()
	switch {
	case counted != nil:
		return fmt.Sprintf("duplicate of span %q from %s; any extra details were merged into that span's event", counted.Name(),
			cmp.Or(counted.Scope(), "the same process"))
	case s.IsActivity():
		return "duplicate of a span in an earlier request"
	case s.InChats() && s.assembled.IgnoredID() != "":
		return fmt.Sprintf("not a turn, because the span has %s but no LLM call; if it handles a user message, set gen_ai.conversation.id",
			s.assembled.IgnoredID())
	}
	return s.IgnoredBecause()
}
