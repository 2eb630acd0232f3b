// Package typo suggests corrections for mistyped commands and flags. The programs append the
// suggestion to the errors of kingpin, their command-line parser. Only flags that the selected
// command accepts are suggested.
package typo

import (
	"cmp"
	"path/filepath"
	"slices"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/collectors/event/spelling"
)

// flagSynonyms maps a flag name that a user may type by mistake to the name that some commands use
// instead. For example, the report command has no --until, so --to is suggested.
var flagSynonyms = map[string]string{"until": "to", "since": "from"}

// Suggest returns the command or flag that the user probably meant by the argument at which kingpin
// stopped parsing. It returns "" if there is no likely match.
func Suggest(app *kingpin.Application, parsed *kingpin.ParseContext) string {
	if parsed == nil {
		return ""
	}
	var names []string
	commands := app.Model().Commands
	flags := app.Model().Flags
	if c := parsed.SelectedCommand; c != nil {
		commands = c.Model().Commands
		flags = append(c.Model().Flags, flags...)
		if c.Model().Default {
			commands = app.Model().Commands
		}
	}
	switch token := parsed.Peek(); token.Type {
	case kingpin.TokenLong:
		for _, f := range flags {
			names = append(names, f.Name)
		}
		if name := spelling.Suggest(token.Value, names); name != "" {
			return "--" + name
		}
		if name := flagSynonyms[token.Value]; slices.Contains(names, name) {
			return "--" + name
		}
	case kingpin.TokenArg:
		return cmp.Or(suggestCommand(token.Value, commands), suggestConfigFlag(token.Value, flags))
	}
	return ""
}

// suggestCommand corrects a misspelled command, or a subcommand that was typed without its parent.
func suggestCommand(arg string, commands []*kingpin.CmdModel) string {
	var names []string
	for _, c := range commands {
		names = append(names, c.Name)
		if slices.ContainsFunc(c.Commands, func(sub *kingpin.CmdModel) bool { return sub.Name == arg }) {
			return c.Name + " " + arg
		}
	}
	return spelling.Suggest(arg, names)
}

// suggestConfigFlag adds the missing flag to an argument that looks like a configuration file.
func suggestConfigFlag(arg string, flags []*kingpin.FlagModel) string {
	if ext := filepath.Ext(arg); ext != ".yml" && ext != ".yaml" {
		return ""
	}
	for _, f := range flags {
		if f.Name == "config.file" || f.Name == "config" {
			return "--" + f.Name + "=" + arg
		}
	}
	return ""
}
