package manual

import (
	"fmt"
	"regexp"
	"strings"
)

// Markdown returns the program's section of the command-line reference.
func (m *Manual) Markdown() string {
	w := markdownWriter{described: map[string]tableRow{}}
	name := m.App.Name
	fmt.Fprintf(&w, "## %s\n\n%s\n\n| Command | Description |\n| --- | --- |\n", name, markdown(m.App.Help))
	for _, c := range m.allCommands() {
		fmt.Fprintf(&w, "| %s | %s |\n", m.link(c.FullCommand), markdown(summary(c.Help)))
	}
	w.WriteString("\nAll commands accept the following flags.\n")
	w.flags(m.globalFlags())
	for _, s := range m.Sections {
		fmt.Fprintf(&w, "\n### %s of %s\n\n%s\n", s.Title, name, markdown(s.Text))
	}
	for _, c := range m.allCommands() {
		w.command = m.link(c.FullCommand)
		fmt.Fprintf(&w, "\n### %s %s\n\nUsage: `%[1]s %[3]s`\n\n%s\n\nExamples:\n\n", name, c.FullCommand, c.synopsis(), markdown(c.Help))
		for _, e := range c.examples {
			fmt.Fprintf(&w, "* %s `%s`\n", markdown(strings.TrimSuffix(e.Description, ".")+":"), e.Line)
		}
		if len(c.Args) > 0 {
			w.WriteString("\n| Argument | Description |\n| --- | --- |\n")
			for _, a := range c.Args {
				w.row("<"+a.Name+">", a.Help)
			}
		}
		own, shared := m.splitFlags(c)
		w.flags(own)
		for _, s := range shared {
			fmt.Fprintf(&w, "\nFlags shared with %s: %s.\n", m.link(s.command), markdown(s.names))
		}
	}
	return w.String()
}

// link returns a link to the section of a command.
func (m *Manual) link(command string) string {
	return fmt.Sprintf("[`%s`](#%s-%s)", command, m.App.Name, strings.ReplaceAll(command, " ", "-"))
}

// markdownWriter formats the tables of the command-line reference.
type markdownWriter struct {
	strings.Builder
	command   string              // link to the command that is being written
	described map[string]tableRow // the first row of each flag or argument
}

type tableRow struct{ command, text string }

func (w *markdownWriter) flags(list []flag) {
	if len(list) > 0 {
		w.WriteString("\n| Flag | Description |\n| --- | --- |\n")
	}
	for _, f := range list {
		w.row(f.syntax(), f.description())
	}
}

// row describes a flag or an argument. If the text starts with the description in an earlier command, a link replaces that part.
func (w *markdownWriter) row(term, text string) {
	text = markdown(text)
	first, found := w.described[term]
	if !found {
		w.described[term] = tableRow{w.command, text}
	} else if rest, repeats := strings.CutPrefix(text, first.text); repeats {
		text = "Same as for " + first.command + "." + rest
	}
	cell := strings.NewReplacer("|", `\|`, "\n", " ")
	fmt.Fprintf(w, "| `%s` | %s |\n", cell.Replace(term), cell.Replace(text))
}

// codeWord matches flags, URLs, and words with characters that have a meaning in Markdown. Trailing
// punctuation is not part of the match.
var codeWord = regexp.MustCompile(`(?:\B--[a-z]|[\w./$=-]*(?:[*<>_]|://))(?:[^\s,;()"']*[^\s,;()"'.:])?`)

// markdown formats the flags and identifiers in a help text as code.
func markdown(text string) string { return codeWord.ReplaceAllString(text, "`$0`") }
