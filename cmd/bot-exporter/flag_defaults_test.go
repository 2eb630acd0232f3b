package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

// Scripts depend on these properties of the flags. Unlike the manual, the golden file does not change with make generate.
func TestFlagsKeepTheirDefaultsChoicesAndVariables(t *testing.T) {
	app, _ := newApp()
	_, err := app.ParseContext(nil) // This assigns the variables.
	require.NoError(t, err)
	commandsOf := map[string][]string{}
	for _, command := range app.Model().FlattenedCommands() {
		name, sub, nested := strings.Cut(command.FullCommand, " ")
		clause := app.GetCommand(name)
		if nested {
			clause = clause.GetCommand(sub)
		}
		for _, f := range command.Flags {
			text := "--" + f.Name + "=" + strings.Join(f.Default, ",")
			if choices, _, _ := clause.FlagCompletion(f.Name, ""); len(choices) > 0 {
				text += fmt.Sprint(" ", choices)
			}
			if f.Envar != "" {
				text += " $" + f.Envar
			}
			if f.Required {
				text += " (required)"
			}
			commandsOf[text] = append(commandsOf[text], command.FullCommand)
		}
	}
	var list []string
	for text, names := range commandsOf {
		slices.Sort(names)
		list = append(list, text+": "+strings.Join(names, ", ")+"\n")
	}
	slices.Sort(list)
	golden.File(t, "testdata/flag_variables_and_choices.txt", strings.Join(list, ""))
}
