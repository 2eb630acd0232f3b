package cli

import (
	"strings"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/prometheus/common/model"
)

// MakeFlagsLenient lets the flags of a command take what a value certainly means, however it is written.
func MakeFlagsLenient(c *kingpin.CmdClause) {
	for _, f := range c.Model().Flags {
		c.GetFlag(f.Name).SetValue(forgiving{f.Value})
	}
	for _, sub := range c.Model().Commands {
		MakeFlagsLenient(c.GetCommand(sub.Name))
	}
}

type forgiving struct{ kingpin.Value }

func (v forgiving) Set(text string) error {
	text = strings.TrimRight(text, "\r") // nobody sees what a file of variables with Windows line ends leaves there
	err := v.Value.Set(text)
	if err != nil && (v.Value.Set(meaning(text)) == nil || v.Value.Set(text+"B") == nil) { // a size without its unit is one in bytes
		return nil
	}
	return err
}

// IsBoolFlag and IsCumulative are those of the value: kingpin looks for them.
func (v forgiving) IsBoolFlag() bool {
	b, ok := v.Value.(interface{ IsBoolFlag() bool })
	return ok && b.IsBoolFlag()
}

func (v forgiving) IsCumulative() bool {
	c, ok := v.Value.(interface{ IsCumulative() bool })
	return ok && c.IsCumulative()
}

// meaning writes a value as flags and settings have it: WARN is warn, and 1d or 0.5h a duration that Go and Prometheus both read.
func meaning(text string) string {
	text = strings.TrimSpace(text)
	if d, err := model.ParseDuration(text); err == nil {
		return time.Duration(d).String()
	}
	if d, err := time.ParseDuration(text); err == nil {
		return d.String()
	}
	switch word := strings.ToLower(text); {
	case strings.ContainsAny(word, "0123456789"): // 5M could be minutes or months
		return text
	case word == "yes" || word == "on":
		return "true"
	case word == "no" || word == "off":
		return "false"
	default:
		return word
	}
}
