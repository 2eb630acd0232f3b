package rules

import (
	"bytes"
	"fmt"

	yamlv2 "go.yaml.in/yaml/v2"
	"go.yaml.in/yaml/v3"
)

// maxOperatorSpec is the size of the largest PrometheusRule spec that the Prometheus Operator accepts.
const maxOperatorSpec = 512 << 10

// prometheusRule is the Prometheus Operator's PrometheusRule resource.
type prometheusRule struct {
	APIVersion string   `yaml:"apiVersion"`
	Kind       string   `yaml:"kind"`
	Metadata   metadata `yaml:"metadata"`
	Spec       ruleFile `yaml:"spec"`
}

type metadata struct {
	Name      string            `yaml:"name"`
	Namespace string            `yaml:"namespace,omitempty"`
	Labels    map[string]string `yaml:"labels,omitempty"`
}

// writeOperatorFile writes the groups as PrometheusRule objects.
func (w *fileWriter) writeOperatorFile(cfg Config, groups []group) error {
	objects, err := operatorObjects(cfg, groups)
	if err != nil {
		return err
	}
	w.yaml(operatorFile, fmt.Sprintf(generatedHeader, "../prometheus/"), objects...)
	return nil
}

// operatorObjects returns a PrometheusRule with the groups, or several if the Operator would reject a single object as too large.
func operatorObjects(cfg Config, groups []group) (objects []any, err error) {
	var current *prometheusRule
	free := 0
	for _, g := range groups {
		size, err := operatorSize(g)
		if err != nil {
			return nil, err
		}
		if size > free {
			current = &prometheusRule{
				APIVersion: "monitoring.coreos.com/v1", Kind: "PrometheusRule",
				Metadata: metadata{Name: "bot-exporter", Namespace: cfg.Namespace, Labels: cfg.Labels},
			}
			objects = append(objects, current)
			if len(objects) > 1 {
				current.Metadata.Name += fmt.Sprintf("-%d", len(objects))
			}
			free = maxOperatorSpec - len("groups:\n")
		}
		current.Spec.Groups = append(current.Spec.Groups, g)
		free -= size
	}
	return objects, nil
}

// operatorSize returns the size of a group after the Operator has encoded it with yaml/v2, which folds long lines.
// Our own folding makes the templates longer.
func operatorSize(g group) (int, error) {
	text, err := yaml.Marshal([]group{g})
	if err != nil {
		return 0, err
	}
	var plain any
	if err := yamlv2.Unmarshal(foldAnnotations(text), &plain); err != nil {
		return 0, err
	}
	text, err = yamlv2.Marshal(plain)
	return len(text), err
}

// SizeWarnings returns a warning if the generated rules needed more than one PrometheusRule.
func SizeWarnings(files map[string][]byte) Warnings {
	objects := bytes.Count(files[operatorFile], []byte("\nkind: PrometheusRule\n"))
	if objects <= 1 {
		return nil
	}
	return Warnings{fmt.Sprintf("%s has %d objects, because the Prometheus Operator limits each to %d KiB; "+
		"apply it with kubectl instead of as a kustomize patch, and delete the numbered objects once the file no longer has them",
		operatorFile, objects, maxOperatorSpec>>10)}
}
