package configfile

import (
	"regexp"
	"strings"
	"time"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// NameForm describes the names that Name accepts, for use in error messages.
const NameForm = `without commas, wildcards (as in shop*) or curly quotes; if they are part of the name, put it in "straight quotes"`

// Name returns the name in a YAML scalar node, normalized like the names in events. It rejects an
// empty name. It also rejects an unquoted value that looks like a list or a pattern, or that is
// enclosed in typographic quotes.
func Name(n *yaml.Node) (name string, ok bool) {
	name = event.Normalize(n.Value)
	plain := n.Style&(yaml.DoubleQuotedStyle|yaml.SingleQuotedStyle) == 0
	suspicious := listOrPattern.MatchString(name) || hasTypographicQuotes(name)
	if plain && suspicious {
		return name, false
	}
	return name, n.Kind == yaml.ScalarNode && name != ""
}

// listOrPattern detects a name that was probably meant as a list, wildcard or regular expression,
// such as "a, b" or "shop*". Other programs accept that syntax in their settings, but the exporter
// would take it literally.
var listOrPattern = regexp.MustCompile(`[,;|*]|\.\+|^\^|\$$`)

func hasTypographicQuotes(name string) bool {
	first, _ := utf8.DecodeRuneInString(name)
	last, _ := utf8.DecodeLastRuneInString(name)
	const quotes = "“”„‟‘’‚‛«»‹›"
	return strings.ContainsRune(quotes, first) && strings.ContainsRune(quotes, last)
}

// Zone loads a time zone by name. If the name is not found as written, Zone tries it in upper case
// and in title case, which covers all but a few zone names.
func Zone(name string, load func(string) (*time.Location, error)) (*time.Location, error) {
	name = event.Normalize(name)
	zone, err := load(name)
	for _, form := range []string{strings.ToUpper(name), titleCase(name)} {
		if err != nil {
			if found, loadErr := load(form); loadErr == nil {
				return found, nil
			}
		}
	}
	return zone, err
}

// titleCase converts a name such as europe/rome to Europe/Rome.
func titleCase(name string) string {
	b := []byte(strings.ToLower(name))
	for i := range b {
		startsWord := i == 0 || b[i-1] == '/' || b[i-1] == '_'
		if startsWord && 'a' <= b[i] && b[i] <= 'z' {
			b[i] -= 'a' - 'A'
		}
	}
	return string(b)
}
