// Package typo suggests corrections for mistyped commands and flags. The programs add the
// suggestion to kingpin's parse errors, so it must be valid for the selected command.
package typo

import (
	"slices"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/collectors/event/spelling"
)

// flagSynonyms maps a flag that a command may lack to the flag that does the same job there. For
// example, a user who passes --until to report means --to.
var flagSynonyms = map[string]string{"until": "to", "since": "from", "from": "since"}

// Suggest returns the command or flag that the user probably meant by the argument at which kingpin
// stopped parsing. It returns "" if there is no likely match.
func Suggest(app *kingpin.Application, parsed *kingpin.ParseContext) string {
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
		for _, c := range commands {
			names = append(names, c.Name)
		}
		return spelling.Suggest(token.Value, names)
	}
	return ""
}
