package rules

import (
	"fmt"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"go.yaml.in/yaml/v3"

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
