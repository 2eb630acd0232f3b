package traces

import "strings"

// These span and attribute names identify the conversation turns of voice agents, which use one
// trace per conversation. LiveKit has one span for the user's speech and another for the reply,
// whereas Pipecat has a single span for both.
const (
	userTurn   = "user_turn"
	agentTurn  = "agent_turn"
	turnNumber = "turn.number" // attribute of Pipecat's turn spans
)

// isVoiceAgent reports whether the span comes from a voice agent.
func (s *Span) isVoiceAgent() bool {
	return s.isVoiceTurn() || strings.HasPrefix(s.scope, "livekit") || strings.HasPrefix(s.scope, "pipecat")
}

func (s *Span) isVoiceTurn() bool {
	return s.name == userTurn || s.name == agentTurn || s.attrs.get(turnNumber) != nil
}

// latency returns how long the user waited for the first word of the reply, if the span reports it.
func (s *Span) latency() (seconds float64, ok bool) {
	for _, name := range []string{"lk.e2e_latency", "turn.user_bot_latency_seconds"} {
		if seconds, ok = s.attrs.number(name); ok && seconds >= 0 {
			return seconds, true
		}
	}
	return 0, false
}
