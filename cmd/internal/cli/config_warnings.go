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

// Inherited reports whether a flag's value equals that of the given environment variable, and so
// was probably not typed on the command line. All commands read the same variables, so the value
// may be meant for another command. Callers therefore ignore an unusable inherited value instead of
// failing.
func Inherited(variable, value string) bool { return value != "" && value == os.Getenv(variable) }
