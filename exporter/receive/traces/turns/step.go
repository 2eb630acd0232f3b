package turns

import (
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// classified names the embedded result of classification.
type classified = span.Step

// Step is a classified span together with its place in a conversation.
type Step struct {
	classified
	// chat and user start as the span's own IDs. A span without them can adopt the IDs of related spans.
	chat, user identifier

	nearestChat string
	turn        *Turn
	ranTools    []string
	merged      *dedup.Step
	runFailed   bool

	// These fields serve only diagnostics.
	purpose       Purpose
	strayHandover bool
	afterTurn     bool
	lateCall      bool
	lacksCalls    bool
}

// identifier is a conversation ID or user ID, and the attribute that provides it.
type identifier struct{ id, attribute string }

func newStep(decoded *span.Span, path span.Path) *Step {
	s := &Step{}
	span.Classify(&s.classified, decoded, path)
	s.chat.id, s.chat.attribute = s.Conversation()
	s.user.id, s.user.attribute = s.UserID()
	return s
}

// Deduplicated returns the step with the relations that [Completed.Deduplicate] has found. Scores and deferred answers have none.
func (s *Step) Deduplicated() *dedup.Step {
	if s.merged == nil {
		return dedup.Alone(&s.classified)
	}
	return s.merged
}

// Turn returns the turn that the span belongs to, or nil.
func (s *Step) Turn() *Turn { return s.turn }

// NearestChat returns the own or adopted conversation ID of the span or its nearest ancestor, or "".
func (s *Step) NearestChat() string { return s.nearestChat }

// RanTools returns the tools without spans that ran before this LLM call, according to its messages.
func (s *Step) RanTools() []string { return s.ranTools }

// IsStrayHandover reports whether the step calls a handover tool outside any turn, so that no handover is counted.
func (s *Step) IsStrayHandover() bool { return s.strayHandover }

// RunFailed reports whether the span is an agent run that has failed. Unlike its turn, a run that the user has stopped has not.
func (s *Step) RunFailed() bool { return s.runFailed }
