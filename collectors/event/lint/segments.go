package lint

import (
	"fmt"
	"regexp"
	"strconv"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/event/placeholder"
)

const segmentPath = "data.segment"

var emailAddress = regexp.MustCompile(`^[^@\s]+@[^@\s]+\.\pL{2,}$`)

// IsEmailAddress reports whether a value looks like an email address.
func IsEmailAddress(value string) bool { return emailAddress.MatchString(value) }

// segmentHints returns hints about the segment of the event that was decoded last. They never quote
// a segment that may identify a person.
func (x *Linter) segmentHints(e *event.Event) (hints []Finding) {
	hint := func(format string, args ...any) {
		hints = append(hints, Finding{Field: segmentPath, Text: fmt.Sprintf(format, args...)})
	}
	const useGroup = "the segment becomes a label value, so send the name of a customer, plan or region instead"
	switch {
	case x.decoder.IgnoredSegment():
		hint("is ignored because it is neither a string nor a number; send a name, such as \"acme\"")
	case e.Segment == "":
	case IsEmailAddress(e.Segment):
		hint("looks like an email address, which identifies a person; %s", useGroup)
	case e.Segment == e.User && !isShortNumber(e.Segment):
		hint("is the same as data.user, so it identifies a person; %s", useGroup)
	case e.Segment == e.Chat && !isShortNumber(e.Segment):
		hint("is the same as data.chat, so every chat has its own segment; %s", useGroup)
	case placeholder.Classify(e.Segment, placeholder.MissingValues) != 0:
		hint("is %q, which looks like a placeholder for a missing value; a chat keeps its first segment, so omit the field until "+
			"the value is known", e.Segment)
	case len(e.Segment) > event.MaxName:
		hint("is %d bytes long, but only the first %d bytes are used; send a shorter name", len(e.Segment), event.MaxName)
	}
	return hints
}

// isShortNumber reports whether an ID could equal an unrelated ID by chance, because both are counted up from 1.
func isShortNumber(id string) bool {
	_, err := strconv.ParseUint(id, 10, 16)
	return err == nil
}
