package span

import (
	"regexp"
	"strings"
)

// titleAttribute holds the result of [Span.GeneratesTitle] in the span stream, which does not store most names.
const titleAttribute = "bot.name.title"

var titleName = regexp.MustCompile(`(?i)title([\W_]*(generat[a-z]+|agent|call|chain|node|task))*$`)

// GeneratesTitle reports whether the span has a name such as generate_title or TitleAgent.
func (s *Span) GeneratesTitle() bool {
	mayMatch := strings.Contains(s.name, "itle") // much faster than the regular expression
	if mayMatch && titleName.MatchString(s.name) {
		return true
	}
	return s.attrs.get(titleAttribute) != nil
}
