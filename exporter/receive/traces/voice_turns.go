package traces

import (
	"cmp"
	"slices"
	"strings"
)

// This file finds the turns of voice agents, whose frameworks have spans for them.

// voiceTurnOf returns the turn of a span in the trace of a voice agent, or nil.
func (c *TurnAssembler) voiceTurnOf(n *node, w *Completed) *turn {
	if n.parent == nil || n.parent.turn == nil {
		if !n.isVoiceTurn() || n.trace.conversation == "" {
			return nil
		}
		t := c.startTurn(n, conversation{n.bot, cmp.Or(n.chat.id, n.trace.conversation)}, w)
		t.exchange.followsSpeech, n.trace.userSpokeLast = n.trace.userSpokeLast, n.isUserTurn()
		return t
	}
	first := n.parent.turn
	current := cmp.Or(first.lastSplit, first)
	// Pipecat starts a turn span only when the user speaks after a spoken reply. One span therefore
	// covers all typed messages, and also a failed turn together with the next turn.
	if first.exchange != nil && n.parent.chatStep != nil && n.parent.voiceTurnNumber() != "" && current.precedesVoiceMessage(n) {
		current = c.startTurn(n, first.conversation, w)
		first.lastSplit = current
	}
	return current
}

// precedesVoiceMessage reports whether the span n is an LLM call for a later user message than the turn's.
func (t *turn) precedesVoiceMessage(n *node) bool {
	return n.isChatCall() && n.lastRole() == roleUser && t.lastCallEnd != 0 && n.start >= t.lastCallEnd &&
		(n.userMessages() > t.history || n.start >= t.lastCallEnd+minUserPause)
}

// finalizeVoice decides which messages a voice turn has, and when they were sent. The span n is the
// turn's outermost span.
func (e *exchange) finalizeVoice(n *node) {
	latency, hasLatency := n.latency()
	switch {
	case n.isUserTurn(): // the user's message is complete when the speech ends
		e.answered, e.askedAt = false, n.end
	case n.isAgentTurn():
		e.asked = n.hasUserInput() && !e.followsSpeech && !hasLatency // only speech has a latency
	case e.firstCall == nil: // the first turn starts with the call, so it may be a fixed greeting
		callsWereCounted := slices.ContainsFunc(n.children, func(child *node) bool { return child.chatStep == nil })
		e.asked = hasLatency || n.voiceTurnNumber() != "1" || callsWereCounted
	case e.firstCall.lastRole() != "":
		e.asked, e.answered = e.firstCall.lastRole() == roleUser, !e.lastCall.failed()
		if !hasLatency {
			e.askedAt, e.answeredAt = e.firstCall.start, e.lastCall.end
		}
	}
	if hasLatency && !n.isUserTurn() {
		e.answeredAt = min(n.end, n.start+uint64(latency*1e9))
	}
}

// noteCaller records the user ID of a span, for the turns of a voice agent. LiveKit puts the identity of
// the AI agent into the same attribute, so an ID without a participant kind is only a fallback.
func (t *traceTree) noteCaller(s *chatStep) {
	id, attribute := s.user.id, s.user.attribute
	kind := s.participantKind()
	certainty := probableUser
	if kind != "" || !strings.HasPrefix(attribute, "lk.") || s.isUserTurn() {
		certainty = certainUser
	}
	if id != "" && !strings.HasSuffix(kind, "AGENT") && certainty > t.userCertainty {
		t.user, t.userCertainty = strings.Clone(id), certainty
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
