package rules

import (
	"bytes"
	"cmp"
	_ "embed" // for readme.tmpl
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"text/template"

	"go.yaml.in/yaml/v3"
)

//go:embed readme.tmpl
var readmeText string

// readme renders the README, which explains how to load the rules and route their notifications.
func readme(cfg Config) (*bytes.Buffer, error) {
	var b bytes.Buffer
	t, err := template.New("").Parse(readmeText)
	if err != nil {
		return &b, err
	}
	return &b, t.Execute(&b, cfg)
}

// documentedRules returns the rules that the documentation describes. Besides the configured rules,
// these are the rules for a budget, and those that apply only if an alert's sensitivity is off.
func documentedRules(cfg Config) ([]*Alert, error) {
	cfg = cfg.withExampleBudget()
	_, alerts, err := Rules(cfg)
	if err != nil {
		return nil, err
	}
	cfg.Alerts = maps.Clone(cfg.Alerts)
	for key, s := range cfg.Alerts {
		if _, ok := s.(adaptiveSettings); ok {
			cfg.Alerts.set(key, "Sensitivity", sensitivityOff)
		}
	}
	b := newBuilder(cfg)
	b.asIfTuned = true
	for _, spec := range alertSpecs() {
		spec.addRules(b, spec)
	}
	for _, a := range b.alerts {
		if slices.ContainsFunc(alerts, func(other *Alert) bool { return a.Key == other.Key && a.Threshold == other.Threshold }) {
			continue
		}
		condition := "the sensitivity of " + a.Name + " is off and "
		if sensitivityOf(cfg.Alerts[a.Name]) == "" {
			condition = "you have changed a threshold or window, and "
		}
		a.Threshold = condition + a.Threshold
		alerts = append(alerts, a)
	}
	return alerts, nil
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
	for _, a := range alerts {
		meaning[a.Key] = cmp.Or(meaning[a.Key], a.Meaning) + "\nFires as " + a.Severity + " if " + a.Threshold + "."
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
			return fmt.Errorf("unknown setting %q", name)
		}
		switch {
		case v.Kind == yaml.SequenceNode, v.Kind == yaml.ScalarNode:
			v.LineComment = f.Tag.Get("doc")
			if since := f.Tag.Get("deprecated"); since != "" {
				v.LineComment = strings.TrimSpace("Deprecated since " + since + " and has no effect. " + v.LineComment)
			}
			if v.Kind == yaml.SequenceNode {
				v.Style = yaml.FlowStyle
			}
		case f.Type.Kind() == reflect.Map && f.Tag.Get("doc") != "":
			v.LineComment = f.Tag.Get("doc")
			v.Style = yaml.FlowStyle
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
