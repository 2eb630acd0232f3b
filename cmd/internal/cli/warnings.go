package cli

import (
	"fmt"
	"os"
)

// WarnFunc tells the user about a value that is accepted but probably a mistake. Commands that have
// a log pass [Logger.WarnConfig], and the others pass [Stdio.Warn].
type WarnFunc func(text string)

// Warn prints a warning on standard error.
func (s Stdio) Warn(text string) { fmt.Fprintln(s.Err, "bot-exporter: warning:", text) }

// WarnConfig logs a warning about the configuration.
func (l Logger) WarnConfig(text string) { l.Warn("questionable configuration", "warning", text) }

// Inherited reports whether a flag's value comes from an environment variable. All commands share the variables, so when a
// command gains a flag, it may inherit a value that was meant for another command. Such a value must not stop it.
func Inherited(variable, value string) bool { return value != "" && value == os.Getenv(variable) }
