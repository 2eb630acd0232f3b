package rules

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/collectors/configfile"
	"github.com/bot-exporter/bot-exporter/collectors/event/spelling"
)

// Decode reads settings over the defaults that to holds: what is absent keeps its default, what is unknown is an error.
// Errors name the setting and what it may be, without types of Go. Doubtful values that can be read are added to the warnings.
func Decode(text string, to any, w *Warnings) error {
	file, parseErr := configfile.Parse([]byte(text))
	if parseErr != nil {
		// The first releases read only the first YAML document, without the checks of Parse.
		if file = new(yaml.Node); yaml.Unmarshal([]byte(text), file) != nil {
			return parseErr
		}
	}
	if err := keys(file); err != nil {
		return err
	}
	d := yaml.NewDecoder(strings.NewReader(text))
	d.KnownFields(true)
	err := d.Decode(to)
	var wrong *yaml.TypeError
	switch {
	case err == nil, errors.Is(err, io.EOF):
		if parseErr != nil {
			*w = append(*w, "only the first YAML document is used, exactly as written: "+parseErr.Error())
		}
		warnAboutNames(file, w)
		return thousands(file, w)
	case parseErr != nil:
		return parseErr
	case !errors.As(err, &wrong):
		wrong = &yaml.TypeError{Errors: []string{err.Error()}}
	}
	var errs []error
	for i, e := range wrong.Errors {
		if i == maxErrors {
			errs = append(errs, fmt.Errorf("and %d more", len(wrong.Errors)-i))
			break
		}
		errs = append(errs, errors.New(inWords(e, file, reflect.TypeOf(to))))
	}
	return errors.Join(errs...)
}

// keys refuses duplicate keys. The YAML library does so too, but it returns an error for every pair of duplicates.
func keys(n *yaml.Node) error {
	seen := map[string]bool{}
	for i, item := range n.Content {
		if n.Kind == yaml.MappingNode && i%2 == 0 {
			if seen[item.Value] {
				return fmt.Errorf("line %d: %s is set twice", item.Line, item.Value)
			}
			seen[item.Value] = true
		}
		if err := keys(item); err != nil {
			return err
		}
	}
	return nil
}

// maxErrors is how many errors are told of a file, which is looked through for each.
const maxErrors = 20

// Messages of the library, and of unfitFor.
var (
	unknown = regexp.MustCompile(`(?s)^line (\d+): field (.*?) not found in type .*$`)
	unfit   = regexp.MustCompile("(?s)^line (\\d+): cannot unmarshal (!!\\w+)(?: `(.*?)(?:\\.\\.\\.)?`)? into (.+)$")
)

// unfitFor is the error of a value that a type of ours refuses, as the library writes those of its own.
func unfitFor(n *yaml.Node, kind string) error {
	return &yaml.TypeError{Errors: []string{fmt.Sprintf("line %d: cannot unmarshal %s `%s` into %s", n.Line, n.ShortTag(), n.Value, kind)}}
}

// thousands reports numbers such as 1.000, which YAML reads as 1. They are an error only in amounts of money, where no release accepted
// them.
func thousands(file *yaml.Node, w *Warnings) (err error) {
	find(file, "", func(path string, n *yaml.Node) bool {
		if !thousand.MatchString(n.Value) {
			return false
		}
		whole, decimal := strings.ReplaceAll(n.Value, ".", ""), strings.TrimRight(strings.TrimRight(n.Value, "0"), ".")
		switch {
		case moneySetting.MatchString(path):
			err = fmt.Errorf("line %d: %s is %s; write %s or %s", n.Line, path, n.Value, whole, decimal)
		case counted.MatchString(path):
			w.Add(path, n.Value, fmt.Sprintf("it is read as %s; write %s if the point separates thousands", decimal, whole))
		}
		return err != nil
	})
	return err
}

var (
	counted      = regexp.MustCompile(`(_count|above)$`)
	moneySetting = regexp.MustCompile(`(budgets\[\d+\]|^value)\.amount$`)
	thousand     = regexp.MustCompile(`^[1-9][0-9]{0,2}(\.[0-9]{3})+$`)
	nameSetting  = regexp.MustCompile(`overrides\[\d+\]\.(bot|channel)$|^verified\.(evaluator|label)$`)
)

// warnAboutNames warns about names that are empty, or that look like a list or a pattern.
func warnAboutNames(file *yaml.Node, w *Warnings) {
	find(file, "", func(path string, n *yaml.Node) bool {
		n = cmp.Or(n.Alias, n)
		if !nameSetting.MatchString(path) || n.ShortTag() == "!!null" {
			return false
		}
		switch name, ok := configfile.Name(n); {
		case name == "":
			w.Add(path, n.Value, "no event has such a name; write a name or remove the setting")
		case !ok:
			w.Add(path, n.Value, `it matches only this exact name, not a list or a pattern; if that is intended, put it in "straight quotes"`)
		}
		return false
	})
}

func inWords(text string, file *yaml.Node, settings reflect.Type) string {
	if m := unknown.FindStringSubmatch(text); m != nil {
		hint := "thresholds.yml has those of rules"
		if to := meant(m[1], m[2], file, settings); to != "" {
			hint = "did you mean " + to + "?"
		}
		return fmt.Sprintf("line %s: there is no setting %s here; %s", m[1], m[2], hint)
	}
	m := unfit.FindStringSubmatch(text)
	if m == nil {
		return text
	}
	line, tag, value, to := m[1], m[2], m[3], m[4]
	must := "hold settings, such as {above: 0.3}"
	switch {
	case to == "duration":
		must = "be a duration, such as 30m or 1d"
	case to == "bool":
		must = "be true or false"
	case to == "string":
		must = "be a text"
	case to == "name":
		must = "be one name " + configfile.NameForm
	case to == "int" || to == "float64":
		must = "be a number, such as 0.3 or 100"
	case strings.HasPrefix(to, "[]"):
		must = "be a list, such as [1h, 1d]"
	}
	name := ""
	find(file, "", func(path string, n *yaml.Node) bool {
		found := fmt.Sprint(n.Line) == line && strings.HasPrefix(n.Value, value) && (tag == "" || n.ShortTag() == tag)
		if found {
			name, value = path, n.Value
		}
		return found
	})
	if value != "" {
		value = " is " + value + "; it"
	}
	return fmt.Sprintf("line %s: %s%s must %s", line, cmp.Or(name, "the file"), value, must)
}

// alertsType has a field for each alert.
var alertsType = sync.OnceValue(func() reflect.Type { return Defaults().Alerts.file().Type() })

// meant returns what an unknown setting in a line may be a misspelling of, among those that a type has in its place.
func meant(line, name string, n *yaml.Node, t reflect.Type) string {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	if t == reflect.TypeFor[Alerts]() {
		t = alertsType()
	}
	fields := map[string]reflect.Type{}
	if t.Kind() == reflect.Struct {
		for _, f := range reflect.VisibleFields(t) {
			tag, _, _ := strings.Cut(f.Tag.Get("yaml"), ",")
			fields[tag] = f.Type
		}
	}
	for i, item := range n.Content {
		of := t
		if n.Kind == yaml.MappingNode {
			if i%2 == 0 {
				if item.Value == name && strconv.Itoa(item.Line) == line {
					return spelling.Meant(name, slices.Sorted(maps.Keys(fields)))
				}
				continue
			}
			if of = fields[n.Content[i-1].Value]; of == nil {
				continue
			}
		}
		if to := meant(line, name, item, of); to != "" {
			return to
		}
	}
	return ""
}

// find calls f with the values below a node and their names, until it returns true.
func find(n *yaml.Node, path string, f func(path string, n *yaml.Node) bool) bool {
	if n.Kind != yaml.DocumentNode && f(path, n) {
		return true
	}
	for i, item := range n.Content {
		to := path
		switch n.Kind {
		case yaml.MappingNode:
			if i%2 == 0 {
				continue
			}
			to = strings.TrimPrefix(path+"."+n.Content[i-1].Value, ".")
		case yaml.SequenceNode:
			to = fmt.Sprintf("%s[%d]", path, i)
		}
		if find(item, to, f) {
			return true
		}
	}
	return false
}
