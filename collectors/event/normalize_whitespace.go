package event

import (
	"strings"
	"unicode"
)

// Normalize trims whitespace and control characters from s and replaces each inner run of them with
// one space, so that "shop" and "shop " are the same bot. The result may be empty.
func Normalize(s string) string {
	if isNormalized(s) {
		return s
	}
	return strings.Join(strings.FieldsFunc(s, isSpaceOrControl), " ")
}

func isSpaceOrControl(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) }

// isNormalized reports whether Normalize would leave s unchanged. Almost all values are already
// normalized, and this check does not allocate.
func isNormalized(s string) bool {
	blank := true // whether the previous rune was a space; starts as true to catch a leading space
	for _, r := range s {
		if r > ' ' && r < 0x7f {
			blank = false
			continue
		}
		needsReplacing := r != ' ' && isSpaceOrControl(r)
		extraSpace := r == ' ' && blank
		if needsReplacing || extraSpace {
			return false
		}
		blank = r == ' '
	}
	return !blank || s == ""
}
