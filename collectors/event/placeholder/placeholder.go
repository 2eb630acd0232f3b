// Package placeholder recognizes the values that programs send in place of an ID.
package placeholder

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// Kind is a form of placeholder.
type Kind uint8

// Kinds of placeholders.
const (
	Word     Kind = iota + 1 // a well-known stand-in for a missing value, such as "null" or "anonymous"
	Template                 // a template that was not expanded, such as "{{user.id}}"
)

// IsUser reports whether a user ID is a placeholder such as "anonymous", or a template, and so stands for many people.
// A number is a real ID, because IDs can be counted from 0.
func IsUser(id string) bool {
	return Classify(id, StandInIDs) != 0 && id != "0"
}

// Set selects the values that Classify reports.
type Set bool

// Sets of placeholders.
const (
	// MissingValues are the strings that programs produce when they format a missing value.
	MissingValues Set = false
	// StandInIDs also include the values that developers choose if they have no ID for a user or a
	// chat. These values are fine in other fields: a channel can be named "default", and messages can
	// be numbered from 0.
	StandInIDs Set = true
)

// maxPlaceholder is the length of the longest placeholder, which is a UUID in braces.
const maxPlaceholder = 38

// Classify returns Word, Template or 0. It ignores letter case, separators and brackets.
func Classify(value string, suspect Set) Kind {
	if value == "" {
		return 0
	}
	if strings.IndexByte(value, '{') >= 0 { // a single search rules out nearly every ID
		isTemplate := strings.Contains(value, "{{") || strings.Contains(value, "${")
		if isTemplate {
			return Template
		}
	}
	if len(value) > maxPlaceholder {
		return 0
	}
	// Every missing value starts with n, u or a character other than a letter. Most names of bots and channels do not.
	first := value[0] | 0x20 // in lower case
	ordinaryStart := first >= 'a' && first <= 'z' && first != 'n' && first != 'u'
	if suspect == MissingValues && ordinaryStart && value[len(value)-1] != '}' {
		return 0
	}
	if value == "-1" && suspect == StandInIDs {
		return Word
	}
	var buffer [maxPlaceholder]byte
	word := buffer[:0]
	zeros := 0
	for i := range len(value) {
		switch c := value[i]; {
		case c >= 'a' && c <= 'z':
			word = append(word, c)
		case c >= 'A' && c <= 'Z':
			word = append(word, c+'a'-'A')
		case c == '0':
			zeros++
		case c >= '1' && c <= '9', c >= utf8.RuneSelf, c == '@': // nearly every real ID ends the search here
			return 0
		}
	}
	const zerosOfShortestID = 16 // a span ID; fewer zeros may be the first number of a sequence
	switch {
	case len(word) == 0 && (zeros >= zerosOfShortestID || suspect == StandInIDs):
		return Word
	case zeros > 0:
		return 0
	case isMissingValue(word), suspect == StandInIDs && isStandIn(word):
		return Word
	case isTemplate(value):
		return Template
	}
	return 0
}

func isMissingValue(word []byte) bool {
	switch string(word) {
	case "undefined", "null", "none", "nil", "nan", "objectobject", "novalue":
		return true
	}
	return false
}

// isStandIn reports whether a lower-case word is a generic noun, a generic adjective or both, with
// an optional "id" at the end. Examples are "user", "anonymous" and "defaultsessionid".
func isStandIn(word []byte) bool {
	if n := len(word) - len("id"); n > 0 && string(word[n:]) == "id" {
		word = word[:n]
	}
	for _, noun := range [...]string{"user", "visitor", "customer", "session", "conversation", "chat", "thread"} {
		if n := len(word) - len(noun); n >= 0 && string(word[n:]) == noun {
			word = word[:n]
			break
		}
	}
	switch string(word) {
	case "", "anonymous", "anonym", "anon", "guest", "unknown", "default", "unauthenticated", "unidentified", "unset", "notset", "na",
		"no", "nobody", "empty", "missing", "placeholder", "dummy", "string", "false", "your":
		return true
	}
	return false
}

// isTemplate reports whether value is a variable reference or a format verb, such as {user_id},
// <user id>, $USER_ID, %USER% or %s.
func isTemplate(value string) bool {
	first := value[0]
	last := value[len(value)-1]
	switch {
	case first == '$': // mixed case is a random ID, as in Matrix
		return !strings.ContainsFunc(value, unicode.IsLower) || !strings.ContainsFunc(value, unicode.IsUpper)
	case first == '%':
		return true
	case first == '<' && last == '>':
		return true
	default:
		return last == '}' && strings.Contains(value, "{")
	}
}
