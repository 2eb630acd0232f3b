package rows

import (
	"bytes"
	"strings"
	"unicode"

	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/headings"
)

// headingTraits has the traits of the names in package headings. They are kept out of the vocabulary, because a key such as "inbound"
// can describe a chat too.
var headingTraits = indexTraits(map[traits]string{
	speakerKey:  strings.Join([]string{headings.Role, headings.Author, headings.TrueIsUser, headings.TrueIsBot, headings.Direction}, " "),
	textKey:     headings.Text,
	questionKey: headings.Question,
	answerKey:   headings.Answer,
})

// columnTraits is like traitsOf, and also knows the names in package headings.
func (s *shapes) columnTraits(n int32) traits {
	if s.kind(n) != '{' {
		return 0
	}
	all := s.traitsOf(n)
	for member := range s.children(n) {
		words := bytes.FieldsFunc(bytes.ToLower(s.key(member)), func(r rune) bool { return !unicode.IsLetter(r) })
		all |= headingTraits[string(bytes.Join(words, nil))]
	}
	return all
}

// hasMessageColumns reports whether an element of a list would be a message if it were a row of a table.
func (s *shapes) hasMessageColumns(list int32) bool {
	isNamed := s.keyTraits(list).has(messagesKey) || bytes.Contains(bytes.ToLower(s.key(list)), []byte("message"))
	return s.some(list, func(element int32) bool {
		own := s.columnTraits(element)
		if isNamed && own.has(speakerKey) && s.containsText(element) {
			return true
		}
		return own.isRow()
	})
}

// containsText reports whether n has a text at any depth. A delivery receipt has a time and a sender too, but no text.
func (s *shapes) containsText(n int32) bool {
	for inner := n; inner < s.nodes[n].after; inner++ {
		if s.columnTraits(inner).has(textKey) {
			return true
		}
	}
	return false
}
