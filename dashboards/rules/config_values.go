package rules

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/collectors/configfile"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// Duration is a time.Duration that is written in YAML as 90s, 30m, 6h or 7d.
type Duration time.Duration

const (
	second = Duration(time.Second)
	minute = 60 * second
	hour   = Duration(time.Hour)
	day    = 24 * hour
	week   = 7 * day
)

func (d Duration) String() string {
	if d == 0 {
		return "0s"
	}
	return string(d.window())
}

// words formats the duration for use after "the last", such as "hour" or "6 hours".
func (d Duration) words() string { return strings.TrimPrefix(d.amount(), "1 ") }

// amount formats the duration for use elsewhere in a sentence, such as "1 hour" or "6 hours".
func (d Duration) amount() string {
	for _, u := range []struct {
		name string
		d    Duration
	}{{"day", day}, {"hour", hour}, {"minute", minute}} {
		switch {
		case d == u.d:
			return "1 " + u.name
		case d > u.d && d%u.d == 0:
			return fmt.Sprintf("%d %ss", d/u.d, u.name)
		}
	}
	return fmt.Sprintf("%v seconds", d.seconds())
}

func (d Duration) seconds() float64 { return time.Duration(d).Seconds() }

func (d Duration) window() promql.Window { return promql.For(time.Duration(d)) }

// UnmarshalYAML parses a duration in Prometheus syntax.
func (d *Duration) UnmarshalYAML(n *yaml.Node) error {
	v, err := model.ParseDuration(n.Value)
	if err != nil {
		return newTypeError(n, "duration")
	}
	*d = Duration(v)
	return nil
}

// MarshalYAML formats the duration in Prometheus syntax.
func (d Duration) MarshalYAML() (any, error) { return d.String(), nil }

// Amount is an amount of money in a configuration file.
type Amount float64

// UnmarshalYAML decodes a decimal number, which may be quoted. Unlike in plain YAML, a leading zero
// does not make the number octal.
func (a *Amount) UnmarshalYAML(n *yaml.Node) error {
	v, err := strconv.ParseFloat(n.Value, 64)
	if err != nil && n.Decode(&v) != nil { // YAML has further notations, such as 1_000
		return newTypeError(n, "amount")
	}
	*a = Amount(v)
	return nil
}

// Name is a bot name, normalized like the names in events.
type Name string

// UnmarshalYAML decodes a name with [configfile.Name].
func (s *Name) UnmarshalYAML(n *yaml.Node) error {
	name, ok := configfile.Name(n)
	if !ok {
		return newTypeError(n, "name")
	}
	*s = Name(name)
	return nil
}

// NormalName returns a name as the exporter writes it in labels. A name that has only whitespace is returned unchanged, so that it
// matches nothing: an empty name in an override would match everything.
func NormalName(name string) string { return cmp.Or(event.Normalize(name), name) }

// Date is a calendar date. If Year is 0, the date recurs every year.
type Date struct {
	Year  int
	Month time.Month
	Day   int
}

// UnmarshalYAML parses a date such as 2026-04-06, or a recurring date such as 12-25.
func (d *Date) UnmarshalYAML(n *yaml.Node) error {
	t, err := time.Parse(time.DateOnly, n.Value)
	if err != nil {
		t, err = time.Parse("01-02", n.Value)
	}
	if err != nil {
		return fmt.Errorf("line %d: invalid date %q; expected a date such as 2026-04-06, or 12-25 for every year", n.Line, n.Value)
	}
	*d = Date{t.Year(), t.Month(), t.Day()}
	return nil
}

// MarshalYAML formats the date in the syntax that UnmarshalYAML accepts.
func (d Date) MarshalYAML() (any, error) {
	if d.Year == 0 {
		return fmt.Sprintf("%02d-%02d", d.Month, d.Day), nil
	}
	return fmt.Sprintf("%04d-%02d-%02d", d.Year, d.Month, d.Day), nil
}
