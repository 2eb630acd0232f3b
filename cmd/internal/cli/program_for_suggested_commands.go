package cli

import (
	"os"
	"path/filepath"

	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// SuggestedProgram returns the shell-quoted name that runs this program in any directory. If the
// program was not started through the PATH, that name is its absolute path.
func SuggestedProgram() string {
	name := os.Args[0]
	if filepath.Base(name) != name {
		name = absolutePath(name)
	}
	return console.ShellQuote(name)
}
