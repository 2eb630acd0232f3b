// Package manualtest checks a program's [manual.Manual] against its command line and against the
// shipped files that are generated from it.
package manualtest

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/manual"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

// CheckFiles checks that the man page, the completion scripts and the command-line reference in the
// deploy directory are current. Under "make generate", it rewrites them.
func CheckFiles(t *testing.T, m *manual.Manual, deploy string) {
	t.Helper()
	name := m.App.Name
	golden.Generated(t, filepath.Join(deploy, "man", name+".1"), m.ManPage())
	golden.Generated(t, filepath.Join(deploy, "completions", "bash", name), m.BashCompletion())
	golden.Generated(t, filepath.Join(deploy, "completions", "zsh", "_"+name), m.ZshCompletion())
	reference := timeFormats.ReplaceAllString(m.Markdown(), "See the [time formats](analysis.md#time-flags).")
	golden.GeneratedSection(t, filepath.Join(deploy, "docs", "reference", "cli.md"), name, reference)
}

// timeFormats matches the sentences that the help repeats for every time flag.
var timeFormats = regexp.MustCompile(`Accepts a day [^.]*\.|The formats are the same as for [^.]*\. A day [^.]*\.`)

// redirection matches a redirection or a pipe at the end of a command line.
var redirection = regexp.MustCompile(` [<>|] .*`)

// CheckExamples checks that every command is in exactly one group and has an example, and that each
// example is a valid command line for its command. newManual must return a new application each
// time, because parsing changes the application's state.
func CheckExamples(t *testing.T, newManual func() *manual.Manual) {
	t.Helper()
	parse := func(e manual.Example) string {
		command, err := newManual().App.Parse(strings.Fields(redirection.ReplaceAllString(e.Line, ""))[1:])
		require.NoError(t, err, e.Line)
		return command
	}
	m := newManual()
	for _, e := range m.Examples {
		parse(e)
	}
	var defined, documented []string
	for _, c := range m.App.Model().FlattenedCommands() {
		defined = append(defined, c.FullCommand)
	}
	for _, g := range m.Groups {
		for _, c := range g.Commands {
			documented = append(documented, c.Name)
			assert.NotEmpty(t, c.Examples, "%s needs an example", c.Name)
			for _, e := range c.Examples {
				assert.Equal(t, c.Name, parse(e), e.Line)
			}
		}
	}
	assert.ElementsMatch(t, defined, documented, "add each command to one group of the manual")
}
