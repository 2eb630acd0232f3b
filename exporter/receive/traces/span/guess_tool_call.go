package span

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// toolCallWords lists the words that can accompany a tool's name in the name of its span. Any other
// word, such as "hook" or "approve", may describe work around the call, or may be user input.
var toolCallWords = []string{"tool", "tools", "toolcall", "function", "mcp", "call", "calling", "execute", "executing", "execution", "run",
	"running", "invoke", "invocation", "use"}

// namedTool returns the tool that the span names, and the attribute that names it. It skips the
// attributes that hold a tool's name only on tool spans, such as LangSmith's name of a run.
func (s *Span) namedTool() (name, attribute string) {
	name, attribute = s.attrs.source(Tool)
	if strings.Contains(attribute, "tool") {
		return name, attribute
	}
	return "", ""
}

// isNamedAfterTool reports whether the span names a tool in an attribute, and its own name describes
// a call to that tool. Examples are "search", "Tool: search" and "acme.tool.search".
func (s *Step) isNamedAfterTool() bool {
	name, _ := s.namedTool()
	at := strings.LastIndex(s.name, name)
	if name == "" || at < 0 {
		return false
	}
	before := s.name[:at]
	after := s.name[at+len(name):]
	if namespace, rest, _ := strings.Cut(before, "."); rest != "" && !strings.Contains(namespace, " ") {
		before = rest
	}
	words, _ := ToolWords(before + " " + after)
	return !slices.ContainsFunc(words, func(word string) bool { return !slices.Contains(toolCallWords, word) })
}

// UnrecognizedToolAttribute returns the attribute in which the span names a tool, if nothing
// identifies the span's operation. Otherwise, it returns "".
func (s *Step) UnrecognizedToolAttribute() string {
	if s.known {
		return ""
	}
	_, attribute := s.namedTool()
	return attribute
}

// ToolWords splits a name into lower-case words. For each word, it also reports whether the word
// follows the separator of a namespace, such as "." or "__".
func ToolWords(name string) (words []string, qualified []bool) {
	begin := -1
	end := 0
	previous := ' '
	endWord := func(at int) {
		if begin >= 0 {
			separator := name[end:begin]
			words = append(words, strings.ToLower(name[begin:at]))
			qualified = append(qualified, strings.ContainsAny(separator, ".:/-") || strings.Contains(separator, "__"))
			begin = -1
			end = at
		}
	}
	for i, r := range name {
		inWord := unicode.IsLetter(r) || unicode.IsDigit(r)
		next, _ := utf8.DecodeRuneInString(name[min(i+utf8.RuneLen(r), len(name)):])
		if !inWord || startsCamelCaseWord(previous, r, next) {
			endWord(i)
		}
		previous = r
		if inWord && begin < 0 {
			begin = i
		}
	}
	endWord(len(name))
	return words, qualified
}

// startsCamelCaseWord reports whether r starts a word, as the C and the T do in "openCRMTicket".
func startsCamelCaseWord(previous, r, next rune) bool {
	if !unicode.IsUpper(r) {
		return false
	}
	return !unicode.IsUpper(previous) || unicode.IsLower(next)
}
