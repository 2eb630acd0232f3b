package traces

import (
	"cmp"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

// Step is a span together with the results of all stages.
type Step struct {
	*dedup.Step
	assembled *turns.Step // nil unless the span's service has opted in to chat metrics
	turn      *turns.Turn // nil if the span belongs to no turn
}

func assembledStep(s *turns.Step) *Step {
	return &Step{Step: s.Deduplicated(), assembled: s, turn: s.Turn()}
}

// InChats reports whether the span's service has opted in to chat metrics.
func (s *Step) InChats() bool { return s.assembled != nil }

// Assembled returns the result of turn assembly, or nil unless InChats is true.
func (s *Step) Assembled() *turns.Step { return s.assembled }

// InTurn reports whether the step belongs to a conversation turn.
func (s *Step) InTurn() bool { return s.turn != nil }

// IsCall reports whether the step is an LLM call or an agent run that may include LLM calls without
// spans.
func (s *Step) IsCall() bool { return s.Kind() == event.LLMCalled || span.MayHaveOwnCalls(s) }

func (s *Step) runFailed() bool {
	if s.InChats() {
		return s.assembled.RunFailed()
	}
	return s.RunFailed()
}

// PricingDetails returns the pricing details of an LLM call.
func (s *Step) PricingDetails() span.PricingDetails { return span.PricingOf(s) }

// User returns the user of the step's turn, or the chat ID if the user is unknown. It returns "" if
// the step is not in a turn.
func (s *Step) User() string {
	if !s.InTurn() {
		return ""
	}
	return s.turn.UserID()
}

// chatID returns the chat of the step's events, or "".
func (s *Step) chatID() string {
	switch {
	case s.InTurn():
		return s.turn.ChatID()
	case s.InChats():
		return span.ShortenID(cmp.Or(s.Text(span.Chat), s.assembled.NearestChat(), s.Inherited(span.Chat)))
	}
	return span.ShortenID(s.Inherited(span.Chat))
}

// environment returns the environment of the step's events, or "". A score belongs to the environment of its turn.
func (s *Step) environment() string {
	if s.InTurn() && s.IsScore() {
		return cmp.Or(s.turn.Origin().Environment, span.EnvironmentOf(s))
	}
	return span.EnvironmentOf(s)
}

// eventSegment returns the segment of the step's events, or "". The sources are, in order of precedence, the span
// itself, its nearest ancestor with a segment, its turn, and its resource.
func (s *Step) eventSegment() string {
	name := s.NearestSegment().String()
	if name == "" && s.InTurn() {
		name = s.turn.EventSegment()
	}
	return cmp.Or(name, s.ResourceSegment())
}
