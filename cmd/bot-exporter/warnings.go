package main

import (
	"fmt"
	"os"
)

// warnFunc tells the user about a value that is accepted but probably a mistake. Commands that have a log pass logger.warn, and
// the others pass stdio.warn.
type warnFunc func(text string)

// warn prints a warning on standard error.
func (s stdio) warn(text string) { fmt.Fprintln(s.err, "bot-exporter: warning:", text) }

// warn logs a warning.
func (l logger) warn(text string) { l.Warn("questionable configuration", "warning", text) }

// inherited reports whether a flag's value comes from an environment variable. All commands share the variables, so when a
// command gains a flag, it may inherit a value that was meant for another command. Such a value must not stop it.
func inherited(variable, value string) bool { return value != "" && value == os.Getenv(variable) }
