package span

import "strings"

// These span and attribute names identify the conversation turns of voice agents, which use one
// trace per conversation. LiveKit has one span for the user's speech and another for the reply,
// whereas Pipecat has a single span for both.
const (
	userTurn   = "user_turn"
	agentTurn  = "agent_turn"
	turnNumber = "turn.number" // attribute of Pipecat's turn spans
)

// IsVoiceAgent reports whether the span comes from a voice agent.
func (s *Span) IsVoiceAgent() bool {
	return s.IsVoiceTurn() || strings.HasPrefix(s.scope, "livekit") || strings.HasPrefix(s.scope, "pipecat")
}

// IsVoiceTurn reports whether the span is a voice framework's own span for a turn.
func (s *Span) IsVoiceTurn() bool {
	return s.name == userTurn || s.name == agentTurn || s.attrs.get(turnNumber) != nil
}

// Latency returns how long the user waited for the first word of the reply, if the span reports it.
func (s *Span) Latency() (seconds float64, ok bool) {
	for _, name := range []string{"lk.e2e_latency", "turn.user_bot_latency_seconds"} {
		seconds, ok = s.attrs.number(name)
		if ok && seconds >= 0 {
			return seconds, true
		}
	}
	return 0, false
}

// participantKind is the attribute that says whether LiveKit's participant is the AI agent itself.
const participantKind = "lk.participant_kind"

// IsUserTurn reports whether the span covers the user's speech in LiveKit.
func (s *Span) IsUserTurn() bool { return s.name == userTurn }

// IsAgentTurn reports whether the span covers a reply in LiveKit.
func (s *Span) IsAgentTurn() bool { return s.name == agentTurn }

// VoiceTurnNumber returns the number of a turn in Pipecat, or "" for any other span.
func (s *Span) VoiceTurnNumber() string { return s.attrs.text(turnNumber) }

// HasUserInput reports whether a voice turn answers a message of the user.
func (s *Span) HasUserInput() bool { return s.attrs.flag(hasUserInput) }

// ParticipantKind returns the kind of LiveKit's participant, or "".
func (s *Span) ParticipantKind() string { return s.attrs.text(participantKind) }
