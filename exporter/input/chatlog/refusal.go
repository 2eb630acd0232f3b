package chatlog

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"

	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// refuse returns an error that states a problem and lists the columns of the table.
func (l *layout) refuse(format string, args ...any) error {
	const maxListed = 60
	problem := fmt.Sprintf(format, args...)
	if !l.hasHeader {
		return fmt.Errorf("%s\nThe table has no header, so use the numbers 1 to %d as the names of its columns", problem, len(l.columns))
	}
	var names []string
	for _, c := range l.columns[:min(len(l.columns), maxListed)] {
		if c.nameMayBeText() {
			names = append(names, "column "+c.number())
		} else {
			names = append(names, display(c.name))
		}
	}
	if len(l.columns) > maxListed {
		names = append(names, fmt.Sprintf("and %d more", len(l.columns)-maxListed))
	}
	return fmt.Errorf("%s\nThe columns are: %s", problem, strings.Join(names, ", "))
}

func (l *layout) refuseMissing(m meaning, name string) error {
	return l.refuse("%s names a column that the table does not have", flagFor(m, name))
}

// nameMayBeText reports whether the name of c could be a message that was taken for the header.
func (c *column) nameMayBeText() bool { return len(c.name) > 80 || strings.ContainsAny(c.name, "?!") }

// number returns the number with which the flag --column can select c.
func (c *column) number() string { return strconv.Itoa(c.index + 1) }

func isPlain(s string) bool {
	return s != "" && !strings.ContainsFunc(s, func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("_-.=:", r)
	})
}

// display quotes a name if it contains spaces or special characters.
func display(name string) string {
	if isPlain(name) {
		return name
	}
	return strconv.Quote(name)
}

// shellWord quotes the value of a suggested flag for a POSIX shell. It replaces control characters, which a terminal would interpret.
// The flag still works, because names are compared without them.
func shellWord(s string) string {
	return console.ShellQuote(strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return ' '
	}, s))
}

// roleFlag returns the flag that assigns a role. As a separate argument, a value with one of these prefixes would be taken for a flag,
// a file of arguments, or a command in zsh.
func roleFlag(value, role string) string {
	if strings.IndexAny(value, "-@=") == 0 {
		return "--role=" + shellWord(value+"="+role)
	}
	return "--role " + shellWord(value+"="+role)
}

func flagFor(m meaning, name string) string { return "--column " + shellWord(m.String()+"="+name) }

func columnFlag(m meaning, c *column) string { return flagFor(m, c.name) }
