package span

import (
	"strconv"
	"strings"
)

// IsScore reports whether the span was converted from a score or from the deletion of a score.
func (s *Span) IsScore() bool {
	if s.start != 0 || s.name != evaluationEvent {
		return false
	}
	return s.scope == scoreScope || s.scope == scoreDeletionScope
}

// IsSessionScore reports whether the span is a score that names only a session.
func (s *Span) IsSessionScore() bool { return s.scope == scoreScope && len(s.links) == 0 }

// IsScoreDeletion reports whether the span was converted from the deletion of a score.
func (s *Span) IsScoreDeletion() bool { return s.IsScore() && s.scope == scoreDeletionScope }

// IsTraceScore reports whether a score names a trace, but none of its spans.
func (s *Span) IsTraceScore() bool {
	return len(s.links) > 0 && strings.HasSuffix(s.links[0], "/"+wholeTrace)
}

// ScoredSession returns the session that a score names, or "".
func (s *Span) ScoredSession() string { return s.attrs.text(scoreSession) }

// WithBot returns a copy of a score that belongs to the given bot. Scores name no service themselves.
func (s *Step) WithBot(bot string) Step {
	score := *s
	score.bot = bot
	return score
}

// WithTimeInID returns a copy of a score whose ID differs from the ID of the same score at another time.
func (s *Step) WithTimeInID() Step {
	score := *s
	score.Span = new(*s.Span)
	score.id += "/" + strconv.FormatUint(s.end, 10)
	return score
}
