package rules

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strconv"
)

// settings are those of one alert.
type settings interface {
	common() Common
	validate() error // of what check does not see
}

// Severities of alerts.
const (
	critical = "critical"
	warning  = "warning"
	info     = "info"
)

// Common are the settings that every alert has.
type Common struct {
	Disabled bool     `yaml:"disabled" doc:"true removes the alert"`
	Severity string   `yaml:"severity" doc:"critical, warning or info"`
	For      Duration `yaml:"for" least:"0s" doc:"how long the condition must hold"`
}

func (c Common) common() Common { return c }

// lower is the next severity.
func lower(severity string) string {
	return map[string]string{critical: warning, warning: info, info: info}[severity]
}

func (c Common) validate() error {
	return wrong("severity", c.Severity, !slices.Contains([]string{critical, warning, info}, c.Severity), "must be critical, warning or info")
}

// Share is an alert on a share: part of a whole.
type Share struct {
	Common   `yaml:",inline"`
	Windows  []Duration `yaml:"windows" doc:"one alert for each"`
	Above    float64    `yaml:"above" most:"1" doc:"limit of the share, 0 to 1"`
	MinCount float64    `yaml:"min_count" doc:"least size of the whole in the window"`
}

// Quantile is an alert on a quantile of durations.
type Quantile struct {
	Common   `yaml:",inline"`
	Window   Duration `yaml:"window"`
	Quantile float64  `yaml:"quantile" most:"1" doc:"0.9 for p90: one in ten takes longer"`
	Above    Duration `yaml:"above" least:"0s" doc:"limit of the quantile"`
	MinCount float64  `yaml:"min_count" doc:"fewest observations in the window"`
}

func (s Quantile) validate() error {
	return cmp.Or(s.Common.validate(),
		wrong("above", s.Above, s.Above <= 0, "must be longer than nothing"),
		wrong("quantile", s.Quantile, s.Quantile <= 0 || s.Quantile >= 1, "must be between 0 and 1"))
}

// Count is an alert on a number of events in a window.
type Count struct {
	Common `yaml:",inline"`
	Window Duration `yaml:"window"`
	Above  float64  `yaml:"above" doc:"limit of the number in the window"`
}

// Loss is an alert on a number of events that are lost.
type Loss struct {
	Common `yaml:",inline"`
	Window Duration `yaml:"window"`
	Above  float64  `yaml:"above" doc:"limit of the number in the window"`
	Many   float64  `yaml:"many" doc:"up to this number, the severity is one lower"`
}

// Age is an alert on a length of time: an age, a wait or a distance.
type Age struct {
	Common `yaml:",inline"`
	Above  Duration `yaml:"above" doc:"limit"`
}

// LastWeek is an alert on a share that is higher than in the week before.
type LastWeek struct {
	Common   `yaml:",inline"`
	Window   Duration `yaml:"window"`
	Factor   float64  `yaml:"factor" least:"1" most:"20" lenient:"true" doc:"limit: this many times the share of the week before"`
	Points   float64  `yaml:"points" most:"1" doc:"and this much more, 0 to 1"`
	MinCount float64  `yaml:"min_count" doc:"least size of the whole in the window, and in the week before"`
}

// Fell is an alert on a share that fell to a part of what it was.
type Fell struct {
	Common   `yaml:",inline"`
	Window   Duration `yaml:"window"`
	Factor   float64  `yaml:"factor" most:"1" lenient:"true" doc:"limit: this part of the share of yesterday, and of last week where that is known"`
	MinCount float64  `yaml:"min_count" doc:"fewest chats with a request yesterday, and today if the rate were the same"`
}

// Silent is an alert on a bot that does not answer.
type Silent struct {
	Common    `yaml:",inline"`
	Window    Duration `yaml:"window" doc:"how long the bot answered nothing"`
	MinCount  float64  `yaml:"min_count" doc:"fewest messages of users in that time"`
	Long      Duration `yaml:"long_window" doc:"the same for small bots"`
	LongCount float64  `yaml:"long_min_count"`

	Quiet      Duration `yaml:"quiet_window" doc:"the same for bots with few chats a day, with the severity one lower"`
	QuietCount float64  `yaml:"quiet_min_count"`
}

// Score is an alert on an average score.
type Score struct {
	Common   `yaml:",inline"`
	Window   Duration `yaml:"window"`
	Below    float64  `yaml:"below" least:"1" most:"5" lenient:"true" doc:"limit of the average, 1 to 5"`
	MinCount float64  `yaml:"min_count" doc:"fewest votes in the window"`
}

// Drop is an alert on an average score that fell.
type Drop struct {
	Common   `yaml:",inline"`
	Window   Duration `yaml:"window"`
	Before   int      `yaml:"before" deprecated:"0.2.0" doc:"the window before this one counts"`
	Points   float64  `yaml:"points" most:"4" lenient:"true" doc:"limit of the fall, in points of 1 to 5"`
	MinCount float64  `yaml:"min_count" doc:"fewest votes in each of the two windows"`
}

// Collapse is an alert on a share that fell to a part of what it was.
type Collapse struct {
	Common   `yaml:",inline"`
	Window   Duration `yaml:"window"`
	Before   Duration `yaml:"before" doc:"the earlier window to compare with"`
	Factor   float64  `yaml:"factor" most:"1" lenient:"true" doc:"limit: this part of the earlier share"`
	MinCount float64  `yaml:"min_count" doc:"fewest surveys in each of the two windows"`
}

// Fall is an alert on a score from 0 to 1 that fell.
type Fall struct {
	Common   `yaml:",inline"`
	Window   Duration `yaml:"window"`
	Before   Duration `yaml:"before" doc:"the earlier window to compare with"`
	Points   float64  `yaml:"points" most:"1" doc:"limit of the fall, 0 to 1"`
	MinCount float64  `yaml:"min_count" doc:"fewest scores in each of the two windows"`
}

// Spend is an alert on a cost that is far above that of a week before.
type Spend struct {
	Common   `yaml:",inline"`
	Window   Duration `yaml:"window"`
	Weeks    int      `yaml:"weeks" deprecated:"0.2.0" doc:"last week counts"`
	Factor   float64  `yaml:"factor" least:"1" most:"20" lenient:"true" doc:"limit: this many times the cost of last week; 0 makes above a fixed limit"`
	Above    float64  `yaml:"above" doc:"and this much more, in units of the currency"`
	MinCount float64  `yaml:"min_count" doc:"fewest calls in the window"`
}

// fixed reports whether the limit is a fixed amount, which does not depend on earlier costs.
func (s Spend) fixed() bool { return s.Factor == 0 }

// Lag is an alert on messages that are not applied yet.
type Lag struct {
	Common `yaml:",inline"`
	Above  float64  `yaml:"above" doc:"limit of the number of messages"`
	Stuck  Duration `yaml:"stuck" doc:"any lag counts if nothing was applied for this long"`
}

// Usage is an alert on how much of a limit is used.
type Usage struct {
	Common `yaml:",inline"`
	Above  float64 `yaml:"above" most:"1" doc:"part of the limit, 0 to 1"`
}

// Recent is an alert that compares with recent values.
type Recent struct {
	Common   `yaml:",inline"`
	Lookback Duration `yaml:"lookback" doc:"how far back to look"`
}

// Removed holds the settings of an alert that no longer exists. They have no effect, so any value is accepted.
type Removed struct{ Value any }

func (Removed) common() Common  { return Common{} }
func (Removed) validate() error { return nil }

// UnmarshalYAML accepts any value.
func (r *Removed) UnmarshalYAML(decode func(any) error) error {
	r.Value = nil // an override must not change the map that it inherited
	return decode(&r.Value)
}

// MarshalYAML writes the value that was read.
func (r Removed) MarshalYAML() (any, error) { return r.Value, nil }

// hole is the place of a setting in a text: {window} is 1h, {window:words} "hour", {window:amount} "1 hour" and {above:percent} 30%.
var hole = regexp.MustCompile(`\{([a-z_]+)(?::([a-z]+))?\}`)

// written fills the settings of an alert into its texts.
func written(text string, s settings) string {
	return hole.ReplaceAllStringFunc(text, func(place string) string {
		m, v := hole.FindStringSubmatch(place), reflect.ValueOf(s)
		for _, f := range reflect.VisibleFields(v.Type()) {
			if f.Tag.Get("yaml") != m[1] {
				continue
			}
			switch value := v.FieldByIndex(f.Index).Interface().(type) {
			case Duration:
				return map[string]string{"": value.String(), "words": value.words(), "amount": value.amount()}[m[2]]
			case float64:
				return map[string]string{"": number(value), "percent": percent(value)}[m[2]]
			}
		}
		panic("BUG: no setting " + place)
	})
}

// round keeps four decimals, enough for a threshold.
func round(v float64) float64 { return math.Round(v*1e4) / 1e4 }

// number writes a threshold for people.
func number(v float64) string { return fmt.Sprint(round(v)) }

// percent writes a share for people.
func percent(v float64) string { return fmt.Sprint(round(100*v)) + "%" }

// check returns an error for the first setting of an alert that cannot work. Windows are at least a minute and numbers not negative,
// unless a tag says otherwise.
func check(s settings) error {
	err := s.validate()
	v := reflect.ValueOf(s)
	for i := 0; i < v.NumField() && err == nil; i++ {
		f := v.Type().Field(i)
		name := f.Tag.Get("yaml")
		switch value := v.Field(i).Interface().(type) {
		case Duration:
			err = wrong(name, value, value < minute && f.Tag.Get("least") == "", "must be at least a minute")
		case []Duration:
			err = windows(value)
		case int:
			err = wrong(name, value, value < 1, "must be at least 1")
		case float64:
			err = scaleOf(f).check(name, value)
		}
	}
	return err
}

// scale is the range of a numeric setting, which the tags least and most define.
type scale struct {
	least, most float64
	lenient     bool // earlier releases accepted any value from 0 up, so such a value causes only a warning
}

func scaleOf(f reflect.StructField) scale {
	s := scale{most: math.Inf(1), lenient: f.Tag.Get("lenient") != ""}
	s.least, _ = strconv.ParseFloat(f.Tag.Get("least"), 64) // 0 if there is no tag
	if most, err := strconv.ParseFloat(f.Tag.Get("most"), 64); err == nil {
		s.most = most
	}
	return s
}

// excludes reports whether a value is outside the scale. It is false for NaN.
func (s scale) excludes(value float64) bool { return value < s.least || value > s.most }

func (s scale) String() string {
	if s.least == 0 && s.most == 1 {
		return "between 0 and 1, such as 0.3 for 30%"
	}
	return fmt.Sprintf("between %v and %v", s.least, s.most)
}

// check returns an error for a value that no release accepted.
func (s scale) check(name string, value float64) error {
	if math.IsInf(s.most, 1) {
		return wrong(name, value, value < 0, "must not be negative")
	}
	return wrong(name, value, value < 0 || !s.lenient && s.excludes(value), "must be "+s.String())
}

// wrong returns an error that names a setting, its value and what it must be.
func wrong(setting string, value any, is bool, must string) error {
	if !is {
		return nil
	}
	return fmt.Errorf("%s is %v; it %s", setting, value, must)
}

func windows(list []Duration) error {
	return wrong("windows", list, len(list) == 0 || slices.Min(list) < minute, "must list windows of at least a minute")
}
