package metric

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// MaxValue is the maximum length of a label value in bytes.
const MaxValue = 128

// Truncate shortens s to at most MaxValue bytes for use as a label value. It cuts at a character
// boundary and drops a trailing space that the cut leaves.
func Truncate(s string) string {
	if len(s) <= MaxValue {
		return s
	}
	cut := MaxValue
	for !utf8.RuneStart(s[cut]) {
		cut--
	}
	return strings.TrimSuffix(s[:cut], " ")
}

// Printable is a mapping function for strings.Map that makes text safe to print on a terminal. It
// replaces line breaks, text direction overrides and control characters with U+FFFD.
func Printable(r rune) rune {
	const nonJoiner, joiner = '\u200c', '\u200d' // invisible, but allowed because Persian words and emoji need them
	if unicode.IsGraphic(r) || r == nonJoiner || r == joiner {
		return r
	}
	return unicode.ReplacementChar
}
