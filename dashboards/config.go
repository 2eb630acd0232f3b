package dashboards

import (
	"cmp"
	"fmt"
	"io"
	"regexp"

	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

// Config is what users may change about generated files. Start from Defaults: the zero value is not usable.
type Config struct {
	// Matchers for all queries, such as `namespace="bots"`, separated by commas. Empty by default.
	Selector string `yaml:"selector"`
	// Title of the Grafana folder.
	Folder string `yaml:"folder"`
	// Where colours change on dashboards, for what has no alert.
	Thresholds Thresholds `yaml:"thresholds"`
	// Which evaluation says that the matter of a chat was settled.
	Verified Evaluation `yaml:"verified"`
	// What a chat is worth that needed no human; off by default.
	Value Value `yaml:"value"`
	// Recording rules and alerts. Their selector and folder are those above.
	Rules rules.Config `yaml:"rules"`
}

// Limit is where a value begins to be a warning, and where it is critical. Shares are 0 to 1.
type Limit struct {
	Warning  float64 `yaml:"warning"`
	Critical float64 `yaml:"critical"`
}

// UnmarshalYAML reads a limit over its default. Who gives only one side, beyond the default of the other, means that for both.
func (l *Limit) UnmarshalYAML(decode func(any) error) error {
	type plain Limit
	var given map[string]any
	if err := cmp.Or(decode((*plain)(l)), decode(&given)); err != nil {
		return err
	}
	if given["warning"] == nil {
		l.Warning = max(l.Warning, l.Critical)
	}
	if given["critical"] == nil {
		l.Critical = min(l.Warning, l.Critical)
	}
	return nil
}

// check warns about a limit that does not suit a share for which low values are bad.
func (l Limit) check(name string, w *rules.Warnings) {
	for _, side := range []struct {
		name  string
		value float64
	}{{"critical", l.Critical}, {"warning", l.Warning}} {
		if !(side.value >= 0 && side.value <= 1) { // also true for NaN
			w.Add("thresholds."+name+"."+side.name, side.value, "the colours will mislead; use a value between 0 and 1, such as 0.6 for 60%")
		}
	}
	if l.Critical > l.Warning {
		w.Add("thresholds."+name+".critical", l.Critical,
			fmt.Sprintf("the colours will mislead because low values are bad; use a value that is not above warning, which is %v", l.Warning))
	}
}

// Thresholds are the limits of what has no alert.
type Thresholds struct {
	CSATResponseRate Limit          `yaml:"csat_response"` // votes of surveys shown; low is bad
	Containment      Limit          `yaml:"containment"`   // share of engaged chats; low is bad
	Least            map[string]any `yaml:"least_count" deprecated:"0.2.0"`
}

// Evaluation is a label that an evaluator gives.
type Evaluation struct {
	Evaluator string `yaml:"evaluator"`
	Label     string `yaml:"label"`
}

// Defaults returns the default configuration.
func Defaults() Config {
	return Config{
		Folder:     "Virtual assistant",
		Rules:      rules.Defaults(),
		Verified:   Evaluation{"resolution", "resolved"},
		Thresholds: Thresholds{CSATResponseRate: Limit{0.2, 0.05}, Containment: Limit{0.6, 0.4}},
	}
}

// Load reads YAML over the defaults: what is absent keeps its default, what is unknown is an error.
// It also returns warnings about doubtful settings.
func Load(file io.Reader) (Config, rules.Warnings, error) {
	c := Defaults()
	b, err := io.ReadAll(file)
	if err != nil {
		return c, nil, err
	}
	var w rules.Warnings
	if err = rules.Decode(string(b), &c, &w); err == nil {
		err = cmp.Or(c.Value.check(), c.Rules.Check(&w))
	}
	if err != nil {
		return c, nil, fmt.Errorf("configuration of dashboards: %w", err)
	}
	c.Verified = Evaluation{rules.NormalName(c.Verified.Evaluator), rules.NormalName(c.Verified.Label)}
	c.Thresholds.CSATResponseRate.check("csat_response", &w)
	c.Thresholds.Containment.check("containment", &w)
	return c, w, nil
}

// Deprecated names the settings that somebody changed although they have no effect, with the version since which.
func (c Config) Deprecated() []string {
	return append(c.Rules.Deprecated(), rules.Deprecated("thresholds.", c.Thresholds, Defaults().Thresholds)...)
}

// Matchers reads a selector as people write it, with or without braces and a last comma, and returns the matchers as queries
// have them.
func Matchers(selector string) (string, error) {
	list, err := promql.Matchers(selector)
	if err != nil {
		return "", fmt.Errorf("the selector is %s, and must be matchers such as namespace=\"bots\"; in a shell, put single quotes around them: "+
			"--selector='namespace=\"bots\"' (%w)", selector, err)
	}
	return list, nil
}

// RepairSelector returns usable matchers for a selector that Matchers rejects, and adds a warning. It restores the quotes that a shell
// removed from values. If that does not help, it returns no matchers, because Prometheus could not load rules with the selector.
func RepairSelector(selector string, w *rules.Warnings) string {
	const remedy = `write matchers such as namespace="bots", and put single quotes around them in a shell`
	list, err := promql.Matchers(unquotedValue.ReplaceAllString(selector, `$1"$2"`))
	if err != nil {
		w.Add("selector", selector, "it is ignored because it is not valid PromQL, so the queries select all exporters; "+remedy)
		return ""
	}
	w.Add("selector", selector, "it is read as "+list+"; "+remedy)
	return list
}

var unquotedValue = regexp.MustCompile(`(=~|!~|!=|=)\s*([^\s,{}"'\x60“”~=]+)`)

// matchers are those of all queries.
func (c Config) matchers() []string {
	if c.Selector == "" {
		return nil
	}
	return []string{c.Selector}
}
