package rules

import (
	"bytes"
	_ "embed" // for readme.tmpl
	"fmt"
	"reflect"
	"strings"
	"text/template"

	"go.yaml.in/yaml/v3"
)

//go:embed readme.tmpl
var readmeText string

// mergeByKey returns one alert per settings key. It merges consecutive rules with the same key into
// the first, which is the most severe, and joins their threshold descriptions.
func mergeByKey(alerts []*Alert) (seen []*Alert) {
	for _, a := range alerts {
		if len(seen) > 0 && seen[len(seen)-1].Key == a.Key {
			or := "; or "
			if a.Severity != seen[len(seen)-1].Severity {
				or += "as " + a.Severity + ": "
			}
			seen[len(seen)-1].Threshold += or + a.Threshold
			continue
		}
		merged := *a
		seen = append(seen, &merged)
	}
	return seen
}

// readme renders the README that lists all alerts.
func readme(cfg Config, alerts []*Alert) (*bytes.Buffer, error) {
	t, err := template.New("").Funcs(template.FuncMap{"percent": formatPercent}).Parse(readmeText)
	if err != nil {
		return &bytes.Buffer{}, err
	}
	var b bytes.Buffer
	err = t.Execute(&b, struct {
		Config
		List []*Alert
	}{cfg, mergeByKey(alerts)})
	return &b, err
}

// documentedConfig returns the configuration as commented YAML. Each setting has a line comment,
// and the comment above each alert explains what it means and when it fires.
func documentedConfig(cfg Config, alerts []*Alert) (*yaml.Node, error) {
	var n yaml.Node
	if err := n.Encode(cfg); err != nil {
		return nil, err
	}
	if err := addDocComments(&n, reflect.TypeOf(cfg)); err != nil {
		return nil, err
	}
	meaning := map[string]string{}
	for _, a := range mergeByKey(alerts) {
		meaning[a.Key] = a.Meaning + "\nFires when: " + a.Threshold
	}
	settings := mappingValue(&n, "alerts")
	if err := addDocComments(settings, cfg.Alerts.asStruct().Type()); err != nil {
		return nil, err
	}
	for i := 0; i < len(settings.Content); i += 2 {
		settings.Content[i].HeadComment = meaning[settings.Content[i].Value]
	}
	root := &yaml.Node{Kind: yaml.MappingNode, Content: []*yaml.Node{{Kind: yaml.ScalarNode, Value: "rules"}, &n}}
	return root, nil
}

// addDocComments copies the "doc" tags of the struct type t into line comments on the mapping n.
func addDocComments(n *yaml.Node, t reflect.Type) error {
	for i := range t.NumField() {
		f := t.Field(i)
		if f.Anonymous {
			if err := addDocComments(n, f.Type); err != nil {
				return err
			}
			continue
		}
		name, option, _ := strings.Cut(f.Tag.Get("yaml"), ",")
		if name == "-" || option == "omitempty" { // omitempty marks alerts that only earlier releases had
			continue
		}
		v := mappingValue(n, name)
		if v == nil {
			return fmt.Errorf("no setting %q", name)
		}
		switch {
		case v.Kind == yaml.SequenceNode, v.Kind == yaml.ScalarNode:
			v.LineComment = f.Tag.Get("doc")
			if since := f.Tag.Get("deprecated"); since != "" {
				v.LineComment = strings.TrimSuffix("deprecated since "+since+", has no effect: "+v.LineComment, ": ")
			}
			if v.Kind == yaml.SequenceNode {
				v.Style = yaml.FlowStyle
			}
		case f.Type.Kind() == reflect.Struct:
			if err := addDocComments(v, f.Type); err != nil {
				return err
			}
		}
	}
	return nil
}

// mappingValue returns the value of a key in a YAML mapping, or nil if the key is missing.
func mappingValue(n *yaml.Node, key string) *yaml.Node {
	for i := 0; i+1 < len(n.Content); i += 2 {
		if n.Content[i].Value == key {
			return n.Content[i+1]
		}
	}
	return nil
}
