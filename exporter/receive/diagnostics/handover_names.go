package diagnostics

import (
	"regexp"
	"strings"
)

var (
	// handoverHint finds the few tool names that need a closer look.
	handoverHint = []string{"human", "escalat", "operator", "hand", "live", "representative", "person", "staff"}

	wordBoundary = regexp.MustCompile(`([\p{Ll}\d])(\p{Lu})|[^\pL\d]+`)

	// These patterns match names whose words are in lower case and separated by spaces.
	handoverName = regexp.MustCompile(`\bescalat(e|ion)\b|` +
		`\b(transfer|hand ?(off|over)|connect|contact|call|talk|speak|chat|forward|route|switch|request|notify|ask for)\b.*\b` + person +
		`\b|\b` + person + ` (transfer|hand ?(off|over)|takeover|support|help|agent)\b|` +
		// A handoff that names no target. Frameworks use the same word for a switch to another AI agent, which they name.
		`\bhand ?(off|over)( (chat|conversation|call|request|tool))?$`)
	otherName = regexp.MustCompile(`\b(resources?|approv\w*|confirm\w*|input|review|feedback|polic(y|ies)|status|hours|availab\w*)\b`)
)

const person = `(human|operator|representative|live (agent|chat|support)|person|staff)`

// suggestsHandover reports whether the name of a tool suggests that it hands the chat over to a human agent.
func suggestsHandover(tool string) bool {
	lower := strings.ToLower(tool)
	hinted := false
	for _, hint := range handoverHint {
		hinted = hinted || strings.Contains(lower, hint)
	}
	if !hinted {
		return false
	}
	words := strings.TrimSpace(strings.ToLower(wordBoundary.ReplaceAllString(tool, "$1 $2")))
	return handoverName.MatchString(words) && !otherName.MatchString(words)
}
