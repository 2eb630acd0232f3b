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

// settings is implemented by the settings struct of every alert.
type settings interface {
	common() Common
	validate() error // checks constraints that checkSettings cannot derive from field types and tags
}

// Severities of alerts.
const (
	critical = "critical"
	warning  = "warning"
	info     = "info"
)

// Common holds the settings that every alert has.
type Common struct {
	Disabled bool     `yaml:"disabled" doc:"true removes the alert"`
	Severity string   `yaml:"severity" doc:"critical, warning or info"`
	For      Duration `yaml:"for" least:"0s" doc:"how long the condition must hold"`
}

func (c Common) common() Common { return c }

// lowerSeverity returns the next lower severity. The lowest is info.
func lowerSeverity(severity string) string {
	return map[string]string{critical: warning, warning: info, info: info}[severity]
}

func (c Common) validate() error {
	return errorIf("severity", c.Severity, !slices.Contains([]string{critical, warning, info}, c.Severity),
		"must be critical, warning or info")
}

// Share configures an alert on a high ratio.
type Share struct {
	Common   `yaml:",inline"`
	Windows  []Duration `yaml:"windows" doc:"one alert for each"`
	Above    float64    `yaml:"above" most:"1" doc:"limit of the share, 0 to 1"`
	MinCount float64    `yaml:"min_count" doc:"least size of the whole in the window"`
}

// Quantile configures an alert on a quantile of durations.
type Quantile struct {
	Common   `yaml:",inline"`
	Window   Duration `yaml:"window"`
	Quantile float64  `yaml:"quantile" most:"1" doc:"0.9 for p90: one in ten takes longer"`
	Above    Duration `yaml:"above" least:"0s" doc:"limit of the quantile"`
	MinCount float64  `yaml:"min_count" doc:"fewest observations in the window"`
}

func (s Quantile) validate() error {
	return cmp.Or(s.Common.validate(),
		errorIf("above", s.Above, s.Above <= 0, "must be longer than nothing"),
		errorIf("quantile", s.Quantile, s.Quantile <= 0 || s.Quantile >= 1, "must be between 0 and 1"))
}

// Count configures an alert on the number of events in a window.
type Count struct {
	Common `yaml:",inline"`
	Window Duration `yaml:"window"`
	Above  float64  `yaml:"above" doc:"limit of the number in the window"`
}

// Loss configures an alert on the number of lost events.
type Loss struct {
	Common `yaml:",inline"`
	Window Duration `yaml:"window"`
	Above  float64  `yaml:"above" doc:"limit of the number in the window"`
	Many   float64  `yaml:"many" doc:"up to this number, the severity is one lower"`
}

// Age configures an alert on a duration, such as an age, a wait or a clock offset.
type Age struct {
	Common `yaml:",inline"`
	Above  Duration `yaml:"above" doc:"limit"`
}

// LastWeek configures an alert on a ratio that is higher than in the previous week.
type LastWeek struct {
	Common   `yaml:",inline"`
	Window   Duration `yaml:"window"`
	Factor   float64  `yaml:"factor" least:"1" most:"20" lenient:"true" doc:"limit: this many times the share of the week before"`
	Points   float64  `yaml:"points" most:"1" doc:"and this much more, 0 to 1"`
	MinCount float64  `yaml:"min_count" doc:"least size of the whole in the window, and in the week before"`
}

// ShareDrop configures an alert on a ratio that fell to a fraction of its value yesterday and last
// week.
type ShareDrop struct {
	Common   `yaml:",inline"`
	Window   Duration `yaml:"window"`
	Factor   float64  `yaml:"factor" most:"1" lenient:"true" doc:"limit: this part of the share of yesterday, and of last week where that is known"`
	MinCount float64  `yaml:"min_count" doc:"fewest chats with a request yesterday, and today if the rate were the same"`
}

// NoAnswers configures the alert on a bot that does not answer.
type NoAnswers struct {
	Common    `yaml:",inline"`
	Window    Duration `yaml:"window" doc:"how long the bot answered nothing"`
	MinCount  float64  `yaml:"min_count" doc:"fewest messages of users in that time"`
	Long      Duration `yaml:"long_window" doc:"the same for small bots"`
	LongCount float64  `yaml:"long_min_count"`

	Quiet      Duration `yaml:"quiet_window" doc:"the same for bots with few chats a day, with the severity one lower"`
	QuietCount float64  `yaml:"quiet_min_count"`
}

// Score configures an alert on a low average CSAT rating.
type Score struct {
	Common   `yaml:",inline"`
	Window   Duration `yaml:"window"`
	Below    float64  `yaml:"below" least:"1" most:"5" lenient:"true" doc:"limit of the average, 1 to 5"`
	MinCount float64  `yaml:"min_count" doc:"fewest votes in the window"`
}

// ScoreDrop configures an alert on a drop in the average CSAT rating.
type ScoreDrop struct {
	Common   `yaml:",inline"`
	Window   Duration `yaml:"window"`
	Before   int      `yaml:"before" deprecated:"0.2.0" doc:"the window before this one counts"`
	Points   float64  `yaml:"points" most:"4" lenient:"true" doc:"limit of the fall, in points of 1 to 5"`
	MinCount float64  `yaml:"min_count" doc:"fewest votes in each of the two windows"`
}

// ResponseDrop configures an alert on a survey response rate that fell to a fraction of its earlier
// value.
type ResponseDrop struct {
	Common   `yaml:",inline"`
	Window   Duration `yaml:"window"`
	Before   Duration `yaml:"before" doc:"the earlier window to compare with"`
	Factor   float64  `yaml:"factor" most:"1" lenient:"true" doc:"limit: this part of the earlier share"`
	MinCount float64  `yaml:"min_count" doc:"fewest surveys in each of the two windows"`
}

// GradeDrop configures an alert on a drop in an evaluation score, which ranges from 0 to 1.
type GradeDrop struct {
	Common   `yaml:",inline"`
	Window   Duration `yaml:"window"`
	Before   Duration `yaml:"before" doc:"the earlier window to compare with"`
	Points   float64  `yaml:"points" most:"1" doc:"limit of the fall, 0 to 1"`
	MinCount float64  `yaml:"min_count" doc:"fewest scores in each of the two windows"`
}

// Spend configures an alert on a cost that is far higher than a week earlier.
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

// Lag configures an alert on messages that have not been applied yet.
type Lag struct {
	Common `yaml:",inline"`
	Above  float64  `yaml:"above" doc:"limit of the number of messages"`
	Stuck  Duration `yaml:"stuck" doc:"any lag counts if nothing was applied for this long"`
}

// Usage configures an alert on the used fraction of a limit.
type Usage struct {
	Common `yaml:",inline"`
	Above  float64 `yaml:"above" most:"1" doc:"part of the limit, 0 to 1"`
}

// Recent configures an alert that compares the current state with recent values.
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
	// A per-bot override shares Value with the general settings. Clear it first, so that decoding
	// does not change those settings too.
	r.Value = nil
	return decode(&r.Value)
}

// MarshalYAML writes the value that was read.
func (r Removed) MarshalYAML() (any, error) { return r.Value, nil }

// settingPlaceholder matches a reference to a setting in an alert text. For example, {window}
// expands to "1h", {window:words} to "hour", {window:amount} to "1 hour" and {above:percent} to
// "30%".
var settingPlaceholder = regexp.MustCompile(`\{([a-z_]+)(?::([a-z]+))?\}`)

// expandSettings replaces the setting placeholders in an alert text.
func expandSettings(text string, s settings) string {
	return settingPlaceholder.ReplaceAllStringFunc(text, func(match string) string {
		m, v := settingPlaceholder.FindStringSubmatch(match), reflect.ValueOf(s)
		for _, f := range reflect.VisibleFields(v.Type()) {
			if f.Tag.Get("yaml") != m[1] {
				continue
			}
			switch value := v.FieldByIndex(f.Index).Interface().(type) {
			case Duration:
				return map[string]string{"": value.String(), "words": value.words(), "amount": value.amount()}[m[2]]
			case float64:
				return map[string]string{"": formatNumber(value), "percent": formatPercent(value)}[m[2]]
			}
		}
		panic("BUG: no setting " + match)
	})
}

// round rounds to four decimals, which is precise enough for a threshold.
func round(v float64) float64 { return math.Round(v*1e4) / 1e4 }

// formatNumber formats a threshold for alert texts.
func formatNumber(v float64) string { return fmt.Sprint(round(v)) }

// formatPercent formats a ratio as a percentage for alert texts.
func formatPercent(v float64) string { return fmt.Sprint(round(100*v)) + "%" }

// checkSettings returns an error for the first invalid setting of an alert. Unless a struct tag
// specifies otherwise, durations must be at least a minute and numbers must not be negative.
func checkSettings(s settings) error {
	err := s.validate()
	v := reflect.ValueOf(s)
	for i := 0; i < v.NumField() && err == nil; i++ {
		f := v.Type().Field(i)
		name := f.Tag.Get("yaml")
		switch value := v.Field(i).Interface().(type) {
		case Duration:
			err = errorIf(name, value, value < minute && f.Tag.Get("least") == "", "must be at least a minute")
		case []Duration:
			err = checkWindows(value)
		case int:
			err = errorIf(name, value, value < 1, "must be at least 1")
		case float64:
			err = rangeOf(f).check(name, value)
		}
	}
	return err
}

// valueRange is the valid range of a numeric setting, as defined by the struct tags "least" and
// "most".
type valueRange struct {
	min, max float64
	lenient  bool // if true, out-of-range values cause only a warning, for compatibility; negative values remain errors
}

func rangeOf(f reflect.StructField) valueRange {
	s := valueRange{max: math.Inf(1), lenient: f.Tag.Get("lenient") != ""}
	s.min, _ = strconv.ParseFloat(f.Tag.Get("least"), 64) // 0 if there is no tag
	if most, err := strconv.ParseFloat(f.Tag.Get("most"), 64); err == nil {
		s.max = most
	}
	return s
}

// excludes reports whether a value is outside the range. It returns false for NaN.
func (s valueRange) excludes(value float64) bool { return value < s.min || value > s.max }

func (s valueRange) String() string {
	if s.min == 0 && s.max == 1 {
		return "between 0 and 1, such as 0.3 for 30%"
	}
	return fmt.Sprintf("between %v and %v", s.min, s.max)
}

// check returns an error if a value is negative, or if it is out of range and the range is not
// lenient.
func (s valueRange) check(name string, value float64) error {
	if math.IsInf(s.max, 1) {
		return errorIf(name, value, value < 0, "must not be negative")
	}
	return errorIf(name, value, value < 0 || !s.lenient && s.excludes(value), "must be "+s.String())
}

// errorIf returns an error about a setting if the condition is true, and nil otherwise. The error
// names the setting, its value and the requirement that it violates.
func errorIf(setting string, value any, invalid bool, must string) error {
	if !invalid {
		return nil
	}
	return fmt.Errorf("%s is %v; it %s", setting, value, must)
}

func checkWindows(list []Duration) error {
	return errorIf("windows", list, len(list) == 0 || slices.Min(list) < minute, "must list windows of at least a minute")
}
