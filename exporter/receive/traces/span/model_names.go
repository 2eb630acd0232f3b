package span

import (
	"strings"
	"unicode"
)

// IsSmallModel reports whether the name is a provider's name for a smaller variant of its models.
func IsSmallModel(name string) bool {
	for word := range strings.FieldsFuncSeq(strings.ToLower(name), func(r rune) bool { return !unicode.IsLetter(r) }) {
		switch word {
		case "mini", "nano", "micro", "small", "lite", "flash", "haiku":
			return true
		}
	}
	return false
}

// withoutDate removes a suffix such as -2026-01-01 or @20260101 from a model name.
func withoutDate(name string) string { return trimVersion(name, "-@", "########", "####-##-##") }

// ModelOnly removes the prefixes that gateways and clouds add to a model name, and the version
// suffixes that providers add.
func ModelOnly(name string) string {
	name = strings.ToLower(name[strings.LastIndexByte(name, '/')+1:])
	return trimVersion(name, "-@:", "########", "####-##-##", "latest", "###")
}

// trimVersion removes a suffix that consists of one of the separators and one of the patterns, in
// which # stands for a digit. It runs for every LLM call, and a regular expression is much slower.
func trimVersion(name, separators string, patterns ...string) string {
	for _, pattern := range patterns {
		if at := len(name) - len(pattern) - 1; at >= 0 && strings.IndexByte(separators, name[at]) >= 0 && matches(name[at+1:], pattern) {
			return name[:at]
		}
	}
	return name
}

func matches(version, pattern string) bool {
	for i := range len(pattern) {
		c := version[i]
		fits := c == pattern[i]
		if pattern[i] == '#' {
			fits = '0' <= c && c <= '9'
		}
		if !fits {
			return false
		}
	}
	return true
}
