package promql

import (
	"strings"

	"github.com/prometheus/prometheus/promql/parser"
)

// Indent shows the nesting of a query that spans several lines. It moves the content of each pair of
// parentheses that is long or contains a line break to indented lines of its own.
func Indent(query string) string {
	open := []string{""} // the text so far at each level of nesting
	lexer := parser.Lex(query)
	var token parser.Item
	for done := 0; token.Typ != parser.EOF; {
		lexer.NextItem(&token)
		unopened := token.Typ == parser.RIGHT_PAREN && len(open) == 1
		if token.Typ == parser.ERROR || unopened {
			return query
		}
		last := len(open) - 1
		open[last] += query[done:token.Pos]
		done = int(token.Pos) + len(token.Val)
		switch token.Typ {
		case parser.LEFT_PAREN:
			open = append(open, "")
		case parser.RIGHT_PAREN:
			open[last-1] += parenthesize(open[last], open[last-1])
			open = open[:last]
		default:
			open[last] += token.Val
		}
	}
	return open[0]
}

// parenthesize puts parentheses around a text that follows another.
func parenthesize(text, before string) string {
	const maxLength, maxLineLength = 155, 170
	line := before[strings.LastIndex(before, "\n")+1:] + text
	if !strings.Contains(text, "\n") && len(text) <= maxLength && len(line) <= maxLineLength {
		return "(" + text + ")"
	}
	return "(\n  " + strings.ReplaceAll(text, "\n", "\n  ") + "\n)"
}
