package cli

import "os"

// WarnFunc tells the user about a value that is accepted but probably a mistake. Commands that have
// a log pass [Logger.WarnConfig], and the others pass [console.Stdio.Warn].
type WarnFunc func(text string)

// WarnConfig logs a warning about the configuration.
func (l Logger) WarnConfig(text string) { l.Warn("possible configuration mistake", "warning", text) }

// Inherited reports whether a flag's value probably came from the given environment variable rather
// than from the command line. It does so by comparing the two values. All commands read the same
// variables, so such a value may be meant for another command.
func Inherited(variable, value string) bool { return value != "" && value == os.Getenv(variable) }
