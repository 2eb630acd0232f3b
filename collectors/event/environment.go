package event

import (
	"slices"
	"strings"
	"unicode"
)

// IsTest reports whether the event is test traffic, which means that Env is "test" in any letter case.
func (e *Event) IsTest() bool { return len(e.Env) == len("test") && strings.EqualFold(e.Env, "test") }

// Words in the names of environments. The first two stand for the prefixes of pre-prod and non-prod.
var (
	stagingWords = []string{
		"pre", "non", "preprod", "nonprod", "preproduction", "staging", "stage", "stg", "dev", "develop", "development", "local",
		"localhost", "debug", "uat", "acceptance", "integration", "preview", "sandbox", "test", "testing",
	}
	productionWords = []string{"prod", "production", "prd", "live"}
)

// IsStaging reports whether Env has a well-known name of an environment before production, such as "dev" or "staging-eu".
func (e *Event) IsStaging() bool {
	if e.Env == "" {
		return false
	}
	isQA := hasWord(e.Env, []string{"qa"}) && !hasWord(e.Env, productionWords) // prod-qa runs in Qatar
	return isQA || hasWord(e.Env, stagingWords)
}

// IsProduction reports whether Env has a well-known name of production.
func (e *Event) IsProduction() bool {
	return e.Env != "" && hasWord(e.Env, productionWords) && !e.IsStaging()
}

func hasWord(text string, words []string) bool {
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return !unicode.IsLetter(r) }) {
		if slices.ContainsFunc(words, func(w string) bool { return len(w) == len(word) && strings.EqualFold(w, word) }) {
			return true
		}
	}
	return false
}
