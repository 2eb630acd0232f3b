package manual

import (
	"fmt"
	"strings"
)

// ManPage returns the program's man page in roff format. The page has no date or version, so that
// it changes only when the command line does.
func (m *Manual) ManPage() string {
	var w roffWriter
	name := m.App.Name
	fmt.Fprintf(&w, ".TH %s 1 \"\" \"bot-exporter\" \"User Commands\"\n.nh\n.ad l\n", strings.ToUpper(name))
	fmt.Fprintf(&w, ".SH NAME\n%s \\- %s\n", roff(name), roff(strings.TrimSuffix(summary(m.App.Help), ".")))
	fmt.Fprintf(&w, ".SH SYNOPSIS\n.B %s\n<command> [<flags>] [<args> ...]\n", roff(name))
	w.WriteString(".SH DESCRIPTION\n")
	w.paragraphs(m.App.Help)
	w.WriteString(".SH EXAMPLES\n")
	w.examples(m.Examples)
	w.WriteString(".SH OPTIONS\n")
	w.flags(m.globalFlags())
	for _, g := range m.Groups {
		fmt.Fprintf(&w, ".SH \"%s\"\n", strings.ToUpper(g.Title))
		for _, c := range m.commands(g) {
			fmt.Fprintf(&w, ".SS \"%s\"\n", roff(name+" "+c.synopsis()))
			w.paragraphs(c.Help)
			w.examples(c.examples)
			for _, a := range c.Args {
				w.definition("<"+a.Name+">", a.Help)
			}
			own, shared := m.splitFlags(c)
			w.flags(own)
			for _, s := range shared {
				w.paragraphs(fmt.Sprintf("Flags shared with %s: %s.", s.command, s.names))
			}
		}
	}
	for _, s := range m.Sections {
		fmt.Fprintf(&w, ".SH \"%s\"\n", strings.ToUpper(s.Title))
		w.paragraphs(s.Text)
	}
	w.WriteString(".SH \"SEE ALSO\"\n")
	w.paragraphs("The packages install the manual in /usr/share/doc/bot-exporter/deploy/docs.")
	return w.String()
}

// roffWriter formats the parts of a man page.
type roffWriter struct{ strings.Builder }

func (w *roffWriter) paragraphs(text string) {
	for _, p := range paragraphs(text) {
		fmt.Fprintf(w, ".PP\n%s\n", roff(p))
	}
}

func (w *roffWriter) examples(list []Example) {
	for _, e := range list {
		fmt.Fprintf(w, ".PP\n%s\n.RS\n.nf\n$ %s\n.fi\n.RE\n", roff(e.Description), roff(e.Line))
	}
}

func (w *roffWriter) flags(list []flag) {
	for _, f := range list {
		w.definition(f.syntax(), f.description())
	}
}

func (w *roffWriter) definition(term, text string) {
	fmt.Fprintf(w, ".TP\n\\fB%s\\fR\n%s\n", roff(term), roff(text))
}

// roffEscapes keeps hyphens and quotes as ASCII characters, so that users can copy commands from
// the page.
var roffEscapes = strings.NewReplacer(`\`, `\e`, "-", `\-`, "'", `\(aq`, `"`, `\(dq`, "\n", " ")

// roff escapes text for use as one line of a man page.
func roff(text string) string {
	if strings.HasPrefix(text, ".") { // a leading dot would start a request
		return `\&` + roffEscapes.Replace(text)
	}
	return roffEscapes.Replace(text)
}
