// Package typo finds what a mistyped argument of a program may stand for.
package typo

import (
	"slices"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/collectors/event/spelling"
)

// elsewhere is what other commands call a flag.
var elsewhere = map[string]string{"until": "to", "since": "from", "from": "since"}

// Meant returns the command or flag that the argument at which kingpin stopped may stand for, or nothing.
func Meant(app *kingpin.Application, parsed *kingpin.ParseContext) string {
	if parsed == nil {
		return ""
	}
	var names []string
	commands, flags := app.Model().Commands, app.Model().Flags
	if c := parsed.SelectedCommand; c != nil {
		commands, flags = c.Model().Commands, append(c.Model().Flags, flags...)
		if c.Model().Default {
			commands = app.Model().Commands
		}
	}
	switch wrong := parsed.Peek(); wrong.Type {
	case kingpin.TokenLong:
		for _, f := range flags {
			names = append(names, f.Name)
		}
		if name := spelling.Meant(wrong.Value, names); name != "" {
			return "--" + name
		}
		if name := elsewhere[wrong.Value]; slices.Contains(names, name) {
			return "--" + name
		}
	case kingpin.TokenArg:
		for _, c := range commands {
			names = append(names, c.Name)
		}
		return spelling.Meant(wrong.Value, names)
	}
	return ""
}
