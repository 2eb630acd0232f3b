package turns

import (
	"cmp"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// This file finds the turns of voice agents, whose frameworks have spans for them.

// voiceTurnOf returns the turn of a span in the trace of a voice agent, or nil.
func (a *Assembler) voiceTurnOf(n *node, out *Completed) *Turn {
	if n.parent == nil || n.parent.turn == nil {
		if !n.IsVoiceTurn() || n.trace.conversation == "" {
			return nil
		}
		t := a.startTurn(n, conversation{n.Bot(), cmp.Or(n.chat.id, n.trace.conversation)}, out)
		t.exchange.followsSpeech = n.trace.userSpokeLast
		n.trace.userSpokeLast = n.IsUserTurn()
		return t
	}
	first := n.parent.turn
	current := cmp.Or(first.lastSplit, first)
	// Pipecat starts a turn span only when the user speaks after a spoken reply. One span therefore
	// covers all typed messages, and also a failed turn together with the next turn.
	if first.exchange != nil && n.parent.Step != nil && n.parent.VoiceTurnNumber() != "" && current.precedesVoiceMessage(n) {
		current = a.startTurn(n, first.conversation, out)
		first.lastSplit = current
	}
	return current
}

// precedesVoiceMessage reports whether the span n is an LLM call for a later user message than the turn's.
func (t *Turn) precedesVoiceMessage(n *node) bool {
	if !n.IsChatCall() || n.LastRole() != span.RoleUser {
		return false
	}
	if t.lastCallEnd == 0 || n.Start() < t.lastCallEnd {
		return false
	}
	return n.UserMessages() > t.history || n.Start() >= t.lastCallEnd+minUserPause
}

// finalizeVoice decides which messages a voice turn has, and when they were sent. The span n is the
// turn's outermost span.
func (e *Exchange) finalizeVoice(n *node) {
	latency, hasLatency := n.Latency()
	switch {
	case n.IsUserTurn(): // the user's message is complete when the speech ends
		e.Answered = false
		e.AskedAt = n.End()
	case n.IsAgentTurn():
		e.Asked = n.HasUserInput() && !e.followsSpeech && !hasLatency // only speech has a latency
	case e.firstCall == nil: // the first turn starts with the call, so it may be a fixed greeting
		callsWereCounted := slices.ContainsFunc(n.children, func(child *node) bool { return child.Step == nil })
		e.Asked = hasLatency || n.VoiceTurnNumber() != "1" || callsWereCounted
	case e.firstCall.LastRole() != "":
		e.Asked = e.firstCall.LastRole() == span.RoleUser
		e.Answered = !e.lastCall.failed()
		if !hasLatency {
			e.AskedAt = e.firstCall.Start()
			e.AnsweredAt = e.lastCall.End()
		}
	}
	if hasLatency && !n.IsUserTurn() {
		e.AnsweredAt = min(n.End(), n.Start()+uint64(latency*1e9))
	}
}

// noteCaller records the user ID of a span, for the turns of a voice agent. LiveKit puts the identity of
// the AI agent into the same attribute, so an ID without a participant kind is only a fallback.
func (t *traceTree) noteCaller(s *Step) {
	id := s.user.id
	attribute := s.user.attribute
	kind := s.ParticipantKind()
	certainty := probableUser
	if kind != "" || !strings.HasPrefix(attribute, "lk.") || s.IsUserTurn() {
		certainty = certainUser
	}
	if id != "" && !strings.HasSuffix(kind, "AGENT") && certainty > t.userCertainty {
		t.user = strings.Clone(id)
		t.userCertainty = certainty
	}
}

// userCertainty says whether a later span may still change the user of a trace.
type userCertainty uint8

const (
	probableUser userCertainty = iota + 1
	certainUser
)

// caller returns the user of all turns in the trace of a voice agent. Some frameworks report the
// user only when the call ends. The first turn decides, so that one caller does not count as two users.
func (t *traceTree) caller() string {
	t.userCertainty = certainUser
	return t.user
}
