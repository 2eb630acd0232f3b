package span

import (
	"hash/crc32"
	"slices"
	"strings"
	"unicode"
)

// NameDigest is a short checksum of a span's name. The span stream stores it instead of the name,
// which can contain personal data. It is 0 if the name is irrelevant or unknown.
type NameDigest uint16

const (
	nameDigestAttribute = "bot.name"
	// ModelEndpoint is the digest of all requests to an LLM API, such as those that a gateway serves.
	ModelEndpoint NameDigest = 1
)

var modelRoutes = []string{"/chat/completions", "/v1/completions", "/v1/messages", "/v1/responses"}

// NameDigest returns the digest of the name of a request or a span with a conversation ID. It
// ignores digits and hexadecimal words, so that names with a counter or a UUID have the same digest.
func (s *Span) NameDigest() NameDigest {
	if stored, ok := s.attrs.number(nameDigestAttribute); ok {
		return NameDigest(stored)
	}
	isRequest := s.IsRequest()
	switch {
	case isRequest && slices.ContainsFunc(modelRoutes, func(route string) bool { return strings.HasSuffix(s.name, route) }):
		return ModelEndpoint
	case s.name == "", !isRequest && s.attrs.namesOf(Chat) == nil:
		return 0
	}
	var storage [64]byte
	letters := storage[:0]
	for word := range strings.FieldsFuncSeq(s.name, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }) {
		if strings.TrimLeft(word, "0123456789abcdefABCDEF") == "" {
			continue
		}
		for i := 0; i < len(word) && len(letters) < len(storage); i++ {
			if !unicode.IsDigit(rune(word[i])) {
				letters = append(letters, word[i])
			}
		}
	}
	return max(NameDigest(crc32.ChecksumIEEE(letters)), ModelEndpoint+1)
}
