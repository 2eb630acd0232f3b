package console

import (
	"regexp"
	"strings"
)

var shellSafe = regexp.MustCompile(`^[\w%+,./:=@-]*$`)

// ShellQuote quotes a value unless it consists of characters that have no meaning to a shell.
func ShellQuote(value string) string {
	if shellSafe.MatchString(value) {
		return value
	}
	return "'" + strings.ReplaceAll(value, "'", `'\''`) + "'"
}
