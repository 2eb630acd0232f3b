package backfill

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Label is a target label, such as job or instance. Prometheus adds these labels to every series
// that it scrapes.
type Label = labels.Label

// labelPattern matches the first label in a list such as job=x,instance="y". Group 1 is the name.
// The value is in group 2 if double-quoted, group 3 if single-quoted, and group 4 if unquoted.
// Quoted values have no backslash escapes, unlike in PromQL. Group 5 is the "name=" of the next
// label, if any. An inner comma belongs to the value unless "name=" follows it. The match must stop
// at the next name, or parsing a long list would take quadratic time.
var labelPattern = regexp.MustCompile(`(?s)^([^=]+)=(?:"(.+?)"|'(.+?)'|([^"'].*?))(?:,\s*(\w+=)|(?:,\s*)?$)`)

// ParseLabels parses name=value arguments and merges them with the exporter's constant labels. An
// argument may be a comma-separated list with quoted values. If that fails, ParseLabels retries
// with one label per argument, whose value is everything after the first "=". It calls warn if the
// retry succeeds, and for suspicious values such as job=~x.
func ParseLabels(constant map[string]string, list []string, warn func(text string)) ([]Label, error) {
	given, warnings, err := splitLabels(list)
	var all []Label
	if err == nil {
		all, err = mergeLabels(constant, given)
	}
	if err != nil {
		var literal []Label
		for _, text := range list {
			name, value, _ := strings.Cut(text, "=")
			literal = append(literal, Label{Name: name, Value: value})
		}
		var invalid error
		all, invalid = mergeLabels(constant, literal)
		if invalid != nil {
			return nil, err
		}
		warnings = []string{fmt.Sprintf("failed to parse --label as a list of labels: %s; using everything after the first "+
			"= of each --label as the value, which gives %s; to avoid this, pass one name=value pair per --label",
			err, labels.New(literal...))}
	}
	for _, text := range warnings {
		warn(text)
	}
	return all, nil
}

// splitLabels reads arguments that each hold one or more comma-separated labels, whose values may be quoted.
func splitLabels(list []string) (all []Label, warnings []string, err error) {
	for rest := ""; rest != "" || len(list) > 0; {
		if rest == "" {
			rest = list[0]
			list = list[1:]
		}
		found := labelPattern.FindStringSubmatch(rest)
		if found == nil {
			return nil, nil, fmt.Errorf("expected name=value, such as job=bot-exporter, but got %q", rest)
		}
		name := strings.TrimSpace(found[1])
		value := found[2] + found[3]
		unquoted := found[4]
		if value == "" {
			value = strings.Trim(unquoted, " \t\u00a0“”„‟‘’‚‛«»‹›") // includes the quotes that word processors insert
		}
		rest = rest[len(found[0])-len(found[5]):]
		switch {
		case strings.IndexAny(unquoted, "=~!") == 0:
			warnings = append(warnings, fmt.Sprintf("--label %s=%s looks like a PromQL matcher, but it sets the label to "+
				"the literal value %q; use %s=%s, or quote the value if it is intended",
				name, unquoted, value, name, strings.TrimLeft(value, "=~! ")))
		case value == "":
			value = unquoted
			warnings = append(warnings, fmt.Sprintf("--label %s has the blank value %q; set a value or remove the label", name, value))
		}
		all = append(all, Label{Name: name, Value: value})
	}
	return all, warnings, nil
}

// mergeLabels validates the given labels, and returns them together with the constant ones, sorted by name.
func mergeLabels(constant map[string]string, given []Label) ([]Label, error) {
	var all []Label
	seen := map[string]bool{}
	for name, value := range constant {
		all = append(all, Label{Name: name, Value: value})
		seen[name] = true
	}
	for _, l := range given {
		switch {
		case l.Value == "":
			return nil, fmt.Errorf("label %s has an empty value; set a value or remove the label", l.Name)
		case !model.LegacyValidation.IsValidLabelName(l.Name):
			return nil, fmt.Errorf("%q is not a valid label name", l.Name)
		case l.Name == model.MetricNameLabel, l.Name == model.BucketLabel:
			return nil, fmt.Errorf("label name %s is reserved by Prometheus", l.Name)
		case seen[l.Name]:
			return nil, fmt.Errorf("label %s is set more than once", l.Name)
		}
		all = append(all, l)
		seen[l.Name] = true
	}
	sortLabels(all)
	return all, nil
}

// part identifies one of the Prometheus series that make up a recorded series. A counter or gauge
// has one part. A histogram has one part per bucket, plus its sum and its count.
type part struct{ name, bound string }

// partsOf returns the parts of a metric, in the order in which a window stores their values.
func partsOf(d *metric.Def) []part {
	if d.Type != metric.TypeHistogram {
		return []part{{name: d.Name}}
	}
	var list []part
	for _, b := range append(slices.Clone(d.Buckets), math.Inf(1)) {
		list = append(list, part{d.Name + "_bucket", formatBound(b)})
	}
	return append(list, part{name: d.Name + "_sum"}, part{name: d.Name + "_count"})
}

// formatBound formats a bucket bound as Prometheus stores it, which does not depend on the scrape
// format.
func formatBound(v float64) string {
	text := strconv.FormatFloat(v, 'g', -1, 64)
	if !strings.ContainsAny(text, ".eI") {
		text += ".0"
	}
	return text
}

// TargetLabelsOf returns the target labels that the series of a metric get. As in a scrape with honor_labels, the metric's own
// label wins even if its value is empty. Filling in an empty value could give two series the same labels.
func TargetLabelsOf(d *metric.Def, target []Label) []Label {
	own := d.LabelNames()
	return slices.DeleteFunc(slices.Clone(target), func(l Label) bool { return slices.Contains(own, l.Name) })
}

// labelsOf returns the sorted labels of a series, including the target labels but not __name__ and
// le.
func labelsOf(d *metric.Def, values []string, target []Label) []Label {
	list := TargetLabelsOf(d, target)
	for i, l := range d.Labels {
		if values[i] != "" { // an empty value is equivalent to a missing label
			list = append(list, Label{Name: l.Name, Value: values[i]})
		}
	}
	sortLabels(list)
	return list
}

// labels returns the complete label set of the Prometheus series. It adds __name__ and, for a
// histogram bucket, le to the given labels.
func (p part) labels(common []Label) labels.Labels {
	list := append([]Label{{Name: model.MetricNameLabel, Value: p.name}}, common...)
	if p.bound != "" {
		list = append(list, Label{Name: model.BucketLabel, Value: p.bound})
	}
	return labels.New(list...)
}

func sortLabels(list []Label) {
	slices.SortFunc(list, func(a, b Label) int { return cmp.Compare(a.Name, b.Name) })
}
