package span

import (
	"regexp"
	"strings"
)

// Job says what the LLM calls in a span write, as far as the span's name reveals it.
type Job uint8

// The jobs. Their numbers are stored in the span stream.
const (
	UnknownJob Job = iota
	ForTitle       // a name such as generate_title or TitleAgent
	ForReply       // a name such as answer or generate_response
)

// jobAttribute holds the result of [Span.Job] in the span stream, which does not store most names.
const jobAttribute = "bot.name.job"

var (
	titleName   = regexp.MustCompile(`(?i)title([\W_]*(generat[a-z]+|agent|call|chain|node|task))*$`)
	titleLookup = regexp.MustCompile(`(?i)by[\W_]*title`)
	replyName   = regexp.MustCompile(`(?i)^(answer|reply|respond|(generate|write|final)[\W_]*(answer|reply|response))$`)
)

// Job returns the job that the span's name states.
func (s *Span) Job() Job {
	if stored := s.attrs.get(jobAttribute); stored != nil {
		return Job(stored.integer)
	}
	// Searching for a substring is much faster than matching a regular expression.
	mayBeTitle := strings.Contains(s.name, "itle")
	mayBeReply := strings.HasSuffix(s.name, "nswer") || strings.HasSuffix(s.name, "eply") || strings.Contains(s.name, "espon")
	switch {
	case mayBeTitle && titleName.MatchString(s.name) && !titleLookup.MatchString(s.name):
		return ForTitle
	case mayBeReply && replyName.MatchString(s.name):
		return ForReply
	default:
		return UnknownJob
	}
}
