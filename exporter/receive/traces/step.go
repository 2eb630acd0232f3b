package traces

import (
	"cmp"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Step is a span together with the results of all stages.
type Step struct {
	*mergedStep
	assembled *chatStep // nil unless the span's service has opted in to chat metrics
	turn      *turn     // nil if the span belongs to no turn
}

func assembledStep(s *chatStep) *Step {
	return &Step{mergedStep: s.deduplicated(), assembled: s, turn: s.turn}
}

// InChats reports whether the span's service has opted in to chat metrics.
func (s *Step) InChats() bool { return s.assembled != nil }

// InTurn reports whether the step belongs to a conversation turn.
func (s *Step) InTurn() bool { return s.turn != nil }

// InLateTurn reports whether the step belongs to a turn that was counted only after it had given up waiting for a parent span.
func (s *Step) InLateTurn() bool { return s.InTurn() && s.turn.isLate() }

// IsStrayHandover reports whether the step is a call to a handover tool that belongs to no turn, so
// that no handover request is counted for it.
func (s *Step) IsStrayHandover() bool { return s.InChats() && s.assembled.strayHandover }

// IsCall reports whether the step is an LLM call or an agent run that may include LLM calls without
// spans.
func (s *Step) IsCall() bool { return s.kind == event.LLMCalled || mayHaveOwnCalls(s) }

// PricingDetails returns the pricing details of an LLM call.
func (s *Step) PricingDetails() PricingDetails { return pricingOf(s) }

// User returns the user of the step's turn, or the chat ID if the user is unknown. It returns "" if
// the step is not in a turn.
func (s *Step) User() string {
	if !s.InTurn() {
		return ""
	}
	return s.turn.userID()
}

// chatID returns the chat of the step's events, or "".
func (s *Step) chatID() string {
	switch {
	case s.InTurn():
		return s.turn.chatID()
	case s.InChats():
		return shortenID(cmp.Or(s.text(chat), s.assembled.nearestChat, s.inherited(chat)))
	}
	return shortenID(s.inherited(chat))
}

// environment returns the environment of the step's events, or "". A score belongs to the environment of its turn.
func (s *Step) environment() string {
	if s.InTurn() && s.IsScore() {
		return cmp.Or(s.turn.source().environment, environmentOf(s))
	}
	return environmentOf(s)
}

// eventSegment returns the segment of the step's events, or "". The sources are, in order of precedence, the span
// itself, its nearest ancestor with a segment, its turn, and its resource.
func (s *Step) eventSegment() string {
	name := s.segment.String()
	if name == "" && s.InTurn() {
		name = s.turn.eventSegment()
	}
	return cmp.Or(name, s.resourceSegment())
}
