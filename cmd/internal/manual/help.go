package manual

import (
	"fmt"
	"slices"
	"strings"

	"github.com/alecthomas/kingpin/v2"
)

// helpWidth is the maximum line length of the --help text. Command lines are never wrapped.
const helpWidth = 80

// help returns the --help text of a command, or of the program if selected is nil.
func (m *Manual) help(selected *kingpin.CmdModel) string {
	var w helpWriter
	all := m.allCommands()
	if selected == nil || selected.Name == "help" {
		m.programHelp(&w)
	} else if i := slices.IndexFunc(all, func(c command) bool { return c.FullCommand == selected.FullCommand }); i >= 0 {
		m.commandHelp(&w, all[i])
	} else { // a command that only has subcommands
		fmt.Fprintf(&w, "usage: %s %s <command> [<flags>]\n", m.App.Name, selected.FullCommand)
		w.paragraphs(selected.Help)
		w.commands("Commands", slices.DeleteFunc(all, func(c command) bool { return !strings.HasPrefix(c.FullCommand, selected.Name+" ") }))
	}
	return w.String()
}

func (m *Manual) programHelp(w *helpWriter) {
	fmt.Fprintf(w, "usage: %s <command> [<flags>] [<args> ...]\n", m.App.Name)
	w.paragraphs(m.App.Help)
	w.examples(m.Examples)
	for _, g := range m.Groups {
		w.commands(g.Title, m.commands(g))
	}
	w.flags("Flags", m.globalFlags())
	for _, s := range m.Sections {
		fmt.Fprintf(w, "\n%s:\n", s.Title)
		w.wrap("  ", s.Text)
	}
	w.paragraphs(fmt.Sprintf(`Run "%s <command> --help" to see the flags of a command and examples.`, m.App.Name))
}

func (m *Manual) commandHelp(w *helpWriter, c command) {
	fmt.Fprintf(w, "usage: %s %s\n", m.App.Name, c.synopsis())
	w.paragraphs(c.Help)
	w.examples(c.examples)
	if len(c.Args) > 0 {
		w.WriteString("\nArguments:\n")
		for _, a := range c.Args {
			w.definition("<"+a.Name+">", a.Help)
		}
	}
	var own, nats []flag // the many NATS flags would hide the command's own flags
	for _, f := range c.flags {
		if strings.HasPrefix(f.Name, "nats.") {
			nats = append(nats, f)
		} else {
			own = append(own, f)
		}
	}
	w.flags("Flags", own)
	w.flags("NATS flags", nats)
	w.flags("Global flags", m.globalFlags())
}

// helpWriter formats the parts of a --help text.
type helpWriter struct{ strings.Builder }

func (w *helpWriter) paragraphs(text string) {
	for _, p := range paragraphs(text) {
		w.WriteByte('\n')
		w.wrap("", p)
	}
}

func (w *helpWriter) examples(list []Example) {
	w.WriteString("\nExamples:\n")
	for _, e := range list {
		w.wrap("  ", e.Description)
		fmt.Fprintf(w, "    $ %s\n", e.Line)
	}
}

func (w *helpWriter) commands(title string, list []command) {
	fmt.Fprintf(w, "\n%s:\n", title)
	for _, c := range list {
		w.wrap(fmt.Sprintf("  %-20s ", c.FullCommand), summary(c.Help))
	}
}

func (w *helpWriter) flags(title string, list []flag) {
	if len(list) > 0 {
		fmt.Fprintf(w, "\n%s:\n", title)
	}
	for _, f := range list {
		w.definition(f.syntax(), f.description())
	}
}

func (w *helpWriter) definition(term, text string) {
	fmt.Fprintf(w, "  %s\n", term)
	w.wrap("        ", text)
}

// wrap writes text in lines of at most helpWidth characters. The first line starts with prefix,
// and the other lines are indented to align with it.
func (w *helpWriter) wrap(prefix, text string) {
	line := prefix
	for i, word := range strings.Fields(text) {
		switch {
		case i == 0:
			line += word
		case len(line)+1+len(word) > helpWidth:
			w.WriteString(line + "\n")
			line = strings.Repeat(" ", len(prefix)) + word
		default:
			line += " " + word
		}
	}
	w.WriteString(line + "\n")
}
