package cli

import (
	"strings"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/prometheus/common/model"
)

// MakeFlagsLenient makes the flags of a command and its subcommands accept unambiguous variants of
// their values, such as WARN for warn or 1d for 24h.
func MakeFlagsLenient(c *kingpin.CmdClause) {
	for _, f := range c.Model().Flags {
		c.GetFlag(f.Name).SetValue(lenientValue{f.Value})
	}
	for _, sub := range c.Model().Commands {
		MakeFlagsLenient(c.GetCommand(sub.Name))
	}
}

// lenientValue wraps a flag's parser. If the parser rejects a value, lenientValue tries again with
// a normalized spelling, such as warn for WARN.
type lenientValue struct{ kingpin.Value }

func (v lenientValue) Set(text string) error {
	text = strings.TrimRight(text, "\r") // Environment files with Windows line endings leave an invisible carriage return.
	err := v.Value.Set(text)
	if err == nil || v.Value.Set(normalizeValue(text)) == nil {
		return nil
	}
	// A size without a unit means bytes.
	if strings.TrimSpace(text) != "" && v.Value.Set(text+"B") == nil {
		return nil
	}
	return err
}

// IsBoolFlag reports whether the wrapped flag is a boolean. kingpin looks for this method and for
// IsCumulative by type assertion, so the wrapper must forward both.
func (v lenientValue) IsBoolFlag() bool {
	b, ok := v.Value.(interface{ IsBoolFlag() bool })
	return ok && b.IsBoolFlag()
}

func (v lenientValue) IsCumulative() bool {
	c, ok := v.Value.(interface{ IsCumulative() bool })
	return ok && c.IsCumulative()
}

// normalizeValue rewrites a value in the form that flags and settings expect. For example, WARN
// becomes warn, yes becomes true, and 1d or 0.5h become durations that both Go and Prometheus can
// parse.
func normalizeValue(text string) string {
	text = strings.TrimSpace(text)
	if d, err := model.ParseDuration(text); err == nil {
		return time.Duration(d).String()
	}
	if d, err := time.ParseDuration(text); err == nil {
		return d.String()
	}
	switch word := strings.ToLower(text); {
	case strings.ContainsAny(word, "0123456789"): // Keep the case, because 5M could mean minutes or months.
		return text
	case word == "yes" || word == "on":
		return "true"
	case word == "no" || word == "off":
		return "false"
	default:
		return word
	}
}
