package traces

import (
	"strconv"
	"strings"
)

// IsScore reports whether the span was converted from a score or from the deletion of a score.
func (s *Span) IsScore() bool {
	return s.start == 0 && s.name == evaluationEvent && (s.scope == scoreScope || s.scope == scoreDeletionScope)
}

// isSessionScore reports whether the span is a score that names only a session.
func (s *Span) isSessionScore() bool { return s.scope == scoreScope && len(s.links) == 0 }

// isScoreDeletion reports whether the span was converted from the deletion of a score.
func (s *Span) isScoreDeletion() bool { return s.IsScore() && s.scope == scoreDeletionScope }

// isTraceScore reports whether a score names a trace, but none of its spans.
func (s *Span) isTraceScore() bool {
	return len(s.links) > 0 && strings.HasSuffix(s.links[0], "/"+wholeTrace)
}

// scoredSession returns the session that a score names, or "".
func (s *Span) scoredSession() string { return s.attrs.text(scoreSession) }

// withBot returns a copy of a score that belongs to the given bot. Scores name no service themselves.
func (s *classifiedStep) withBot(bot string) *classifiedStep {
	score := *s
	score.bot = bot
	return &score
}

// withTimeInID returns a copy of a score whose ID differs from the ID of the same score at another time.
func (s *classifiedStep) withTimeInID() *classifiedStep {
	score := *s
	score.Span = new(*s.Span)
	score.id += "/" + strconv.FormatUint(s.end, 10)
	return &score
}
