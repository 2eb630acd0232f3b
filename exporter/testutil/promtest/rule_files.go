package promtest

import (
	"cmp"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
)

const alertsMetric = "ALERTS"

// Rules holds alerting rules and the recording rules that they need. Parallel tests can share it.
type Rules struct {
	list   []*rule
	stages [][]*rule
}

type ruleGroup struct {
	Interval model.Duration
	Rules    []*rule
}

type rule struct {
	Record, Alert, Expr string
	For                 model.Duration
	KeepFiringFor       model.Duration `yaml:"keep_firing_for"`
	Labels, Annotations map[string]string

	group     *ruleGroup
	position  int // in the order of evaluation
	parsed    parser.Expr
	selectors [][]*labels.Matcher
}

// LoadRules selects the alerts whose whole names match a regular expression. It takes file contents by
// path, as rules.Generate returns them, and reads the files in prometheus/rules. Other alerts never
// fire, even if a selected rule looks for them in ALERTS.
func LoadRules(t testing.TB, files map[string][]byte, alertNames string) *Rules {
	t.Helper()
	wanted, err := regexp.Compile("^(?:" + alertNames + ")$")
	require.NoError(t, err)
	var alerts, records []*rule
	for _, r := range parseRules(t, files) {
		if r.Record != "" {
			records = append(records, r)
		} else if wanted.MatchString(r.Alert) {
			alerts = append(alerts, r)
		}
	}
	require.NotEmpty(t, alerts, "alerts that match %s", alertNames)
	list := withInputs(alerts, records)
	return &Rules{list: list, stages: stages(list)}
}

// LoadAllRules is like [LoadRules], but selects every alerting rule and every recording rule.
func LoadAllRules(t testing.TB, files map[string][]byte) *Rules {
	t.Helper()
	list := parseRules(t, files)
	return &Rules{list: list, stages: stages(list)}
}

// Reads reports whether the expression of any rule selects the series.
func (rs *Rules) Reads(series labels.Labels) bool {
	for _, r := range rs.list {
		for _, selector := range r.selectors {
			if labels.Selector(selector).Matches(series) {
				return true
			}
		}
	}
	return false
}

func parseRules(t testing.TB, files map[string][]byte) (list []*rule) {
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if path.Dir(name) != "prometheus/rules" {
			continue
		}
		var file struct{ Groups []*ruleGroup }
		require.NoError(t, yaml.Unmarshal(files[name], &file), name)
		for _, group := range file.Groups {
			for _, r := range group.Rules {
				expr, err := queryParser.ParseExpr(r.Expr)
				require.NoError(t, err, r.Expr)
				r.parsed = expr
				r.group = group
				r.position = len(list)
				r.selectors = parser.ExtractSelectors(expr)
				list = append(list, r)
			}
		}
	}
	return list
}

// withInputs returns the rules and the candidates that they need directly or indirectly, in the order of evaluation.
func withInputs(rules, candidates []*rule) []*rule {
	list := slices.Clone(rules)
	for i := 0; i < len(list); i++ {
		for _, candidate := range candidates {
			if list[i].reads(candidate) && !slices.Contains(list, candidate) {
				list = append(list, candidate)
			}
		}
	}
	slices.SortFunc(list, func(a, b *rule) int { return cmp.Compare(a.position, b.position) })
	return list
}

// stages splits rules into stages that need no later stage. Rules share a stage only if they need each other.
func stages(rules []*rule) (list [][]*rule) {
	inputs := map[*rule][]*rule{}
	for _, r := range rules {
		inputs[r] = withInputs([]*rule{r}, rules)
		i := slices.IndexFunc(list, func(stage []*rule) bool { return slices.Equal(inputs[stage[0]], inputs[r]) })
		if i < 0 {
			list = append(list, []*rule{r})
		} else {
			list[i] = append(list[i], r)
		}
	}
	// A stage has more inputs than any stage that it needs.
	slices.SortStableFunc(list, func(a, b []*rule) int { return cmp.Compare(len(inputs[a[0]]), len(inputs[b[0]])) })
	return list
}

func (r *rule) interval() time.Duration { return cmp.Or(time.Duration(r.group.Interval), time.Minute) }

// reads reports whether r's expression may select a series that the other rule writes.
func (r *rule) reads(other *rule) bool { return slices.ContainsFunc(r.selectors, other.mayWrite) }

func (r *rule) mayWrite(selector []*labels.Matcher) bool {
	for _, m := range slices.Backward(selector) { // the metric name is last, and rules out most rules
		values := r.labelValues(m.Name)
		if values != nil && !slices.ContainsFunc(values, m.Matches) {
			return false
		}
	}
	return true
}

// labelValues returns the values that a label can have in the series that r writes, or nil if they are unknown.
func (r *rule) labelValues(name string) []string {
	text, isSet := r.Labels[name]
	switch {
	case name == model.MetricNameLabel:
		return []string{cmp.Or(r.Record, alertsMetric)}
	case name == labels.AlertName && r.Alert != "":
		return []string{r.Alert}
	case isSet && !isTemplate(text):
		return []string{text}
	}
	return nil
}

func isTemplate(text string) bool { return strings.Contains(text, "{{") }
