// Package manual documents a program's command line. From the commands and flags that are
// registered with kingpin, it renders the --help text, a man page, a Markdown reference and
// completion scripts for bash and zsh.
//
// kingpin's own renderers are not used, because they cannot group commands or show examples, and
// because its completion offers no commands if the program has a default command.
package manual

import (
	"cmp"
	"slices"
	"strings"
	"text/template"

	"github.com/alecthomas/kingpin/v2"
)

// Manual adds the documentation that kingpin has no place for to an application. The help text of
// the application and of each command must start with a one-sentence summary. Further paragraphs
// are separated by blank lines.
type Manual struct {
	App      *kingpin.Application
	Examples []Example // shown in the top-level help
	Groups   []Group
	Sections []Section // shown after the commands
}

// Group lists the commands for one kind of task.
type Group struct {
	Title    string
	Commands []Command
}

// Command holds the examples of a command.
type Command struct {
	Name     string // the full name, such as "checkpoint backup"
	Examples []Example
}

// Example is a shell command line and a sentence that describes what it does.
type Example struct{ Description, Line string }

// Section is a paragraph with a title.
type Section struct{ Title, Text string }

// Install makes the application render its help with m.
func (m *Manual) Install() {
	m.App.UsageFuncs(template.FuncMap{"help": m.help})
	m.App.UsageTemplate("{{help .Context.SelectedCommand}}")
	m.App.HelpFlag.Help("Show help. Use --help-long to list the flags of all commands, or --help-man to print a man page.")
	m.App.VersionFlag.Help("Show the version.")
}

// Requested returns the man page or a completion script if args asks for one. Call it before the
// application parses args, because kingpin would answer the same flags with its own versions of
// these files.
func (m *Manual) Requested(args []string) (text string, ok bool) {
	renderers := map[string]func() string{
		"help-man":               m.ManPage,
		"completion-script-bash": m.BashCompletion,
		"completion-script-zsh":  m.ZshCompletion,
	}
	parsed, _ := m.App.ParseContext(args) // Parse reports the error later
	if parsed == nil {
		return "", false
	}
	for _, e := range parsed.Elements {
		if f, ok := e.Clause.(*kingpin.FlagClause); ok && renderers[f.Model().Name] != nil {
			return renderers[f.Model().Name](), true
		}
	}
	return "", false
}

// command combines a command's definition with its examples.
type command struct {
	*kingpin.CmdModel
	flags    []flag
	examples []Example
}

// commands returns the commands of a group.
func (m *Manual) commands(g Group) []command {
	var list []command
	for _, c := range g.Commands {
		words := strings.Fields(c.Name)
		clause := m.App.GetCommand(words[0])
		for _, word := range words[1:] {
			clause = clause.GetCommand(word)
		}
		model := clause.Model()
		list = append(list, command{model, visibleFlags(model.Flags, clause), c.Examples})
	}
	return list
}

// allCommands returns the commands of all groups.
func (m *Manual) allCommands() []command {
	var list []command
	for _, g := range m.Groups {
		list = append(list, m.commands(g)...)
	}
	return list
}

// globalFlags returns the flags that all commands accept.
func (m *Manual) globalFlags() []flag { return visibleFlags(m.App.Model().Flags, m.App) }

// synopsis returns the syntax of a command, without the program's name.
func (c command) synopsis() string {
	words := []string{c.FullCommand, c.FlagSummary()}
	if len(c.Args) > 0 {
		words = append(words, c.ArgSummary())
	}
	return strings.Join(strings.Fields(strings.Join(words, " ")), " ")
}

// flag is a flag's definition and, if it accepts only certain values, those values.
type flag struct {
	*kingpin.FlagModel
	choices []string
}

// flagOwner is an application or a command.
type flagOwner interface {
	FlagCompletion(name, value string) (choices []string, flagMatch, valueMatch bool)
}

func visibleFlags(models []*kingpin.FlagModel, owner flagOwner) []flag {
	var list []flag
	for _, f := range models {
		if !f.Hidden {
			choices, _, _ := owner.FlagCompletion(f.Name, "")
			list = append(list, flag{f, choices})
		}
	}
	return list
}

// enabledByDefault reports whether f is a boolean flag that users turn off with --no-NAME.
func (f flag) enabledByDefault() bool {
	return f.IsBoolFlag() && slices.Equal(f.Default, []string{"true"})
}

// syntax returns the flag as users type it, with its default value or a placeholder.
func (f flag) syntax() string {
	switch {
	case f.enabledByDefault():
		return "--[no-]" + f.Name
	case f.IsBoolFlag() && f.Short != 0:
		return "-" + string(f.Short) + ", --" + f.Name
	case f.IsBoolFlag():
		return "--" + f.Name
	case f.PlaceHolder == "" && len(f.Default) == 1 && f.Default[0] != "":
		return "--" + f.Name + "=" + f.Default[0]
	case strings.HasSuffix(f.Name, "file"):
		return "--" + f.Name + "=" + cmp.Or(f.PlaceHolder, "FILE")
	}
	return "--" + f.Name + "=" + cmp.Or(f.PlaceHolder, "VALUE")
}

// description returns the flag's help text, followed by the default value unless syntax shows it.
func (f flag) description() string {
	if f.enabledByDefault() {
		return f.Help + " Enabled by default."
	}
	if value := strings.Join(f.Default, ", "); !f.IsBoolFlag() && value != "" && !strings.HasSuffix(f.syntax(), "="+value) {
		return f.Help + " Default: " + value + "."
	}
	return f.Help
}

// sharedFlags names flags that the references describe under an earlier command.
type sharedFlags struct{ command, names string }

// splitFlags separates the flags that c is the first command to define from the flags that it shares
// with earlier commands, so that the references describe each flag once.
func (m *Manual) splitFlags(c command) (own []flag, shared []sharedFlags) {
	own = slices.Clone(c.flags)
	for _, earlier := range m.allCommands() {
		if earlier.FullCommand == c.FullCommand {
			break
		}
		var names []string
		for _, f := range earlier.flags {
			if i := slices.IndexFunc(own, f.equal); i >= 0 {
				names = append(names, "--"+f.Name)
				own = slices.Delete(own, i, i+1)
			}
		}
		if names != nil {
			shared = append(shared, sharedFlags{earlier.FullCommand, strings.Join(names, ", ")})
		}
	}
	return own, shared
}

func (f flag) equal(g flag) bool {
	return f.syntax() == g.syntax() && f.description() == g.description()
}

// summary returns the first paragraph of a help text.
func summary(help string) string { return paragraphs(help)[0] }

func paragraphs(help string) []string { return strings.Split(help, "\n\n") }
