package rules

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"go.yaml.in/yaml/v3"
)

// Paths of the generated files, relative to the output directory.
const (
	rulesDir       = "prometheus/rules/"
	thresholdsFile = "prometheus/thresholds.yml"
	readmeFile     = "prometheus/README.md"
	operatorFile   = "kubernetes/prometheusrule.yaml"
	grafanaFile    = "grafana/provisioning/alerting/bot-exporter.yaml"
)

// OptionalFile is the path of the optional recording rules, which are generated only on request.
const OptionalFile = rulesDir + "bot-recorded.yml"

// Header lines of the generated files.
const (
	generatedHeader  = "# Generated from the metric definitions; do not edit. For settings, see %sREADME.md.\n"
	thresholdsHeader = "# All settings for rules and alerts, with the values that were used to generate the files in this directory.\n" +
		"# This file is generated; do not edit. To change a setting, copy it into your dashboards.yml,\n" +
		"# and pass that file to \"bot-dashboards generate --config.file\". README.md links to the steps and to the alert conditions.\n" +
		"# Copy only the settings that you change, because a threshold in your file selects another rule even if it equals the default.\n"
)

// Rules builds all recording rules and alerts.
func Rules(cfg Config) ([]Record, []*Alert, error) {
	if err := cfg.validate(); err != nil {
		return nil, nil, err
	}
	b := buildAlerts(cfg)
	if err := errors.Join(b.errs...); err != nil {
		return nil, nil, err
	}
	return buildRecords(cfg), b.alerts, nil
}

// modules returns the modules of the alerts in order of first appearance.
func modules(alerts []*Alert) []string {
	var list []string
	for _, a := range alerts {
		if !slices.Contains(list, a.Module) {
			list = append(list, a.Module)
		}
	}
	return list
}

// Generate returns the contents of all rule files, keyed by their paths relative to the output
// directory. Recording rules on KPIs go into a separate, optional file. Those on the exporter's
// health go with its alerts, because dashboards use one of them to detect that the alerts are
// loaded. Those on budgets go with the LLM alerts, because a dashboard charts them.
func Generate(cfg Config) (map[string][]byte, error) {
	list, alerts, err := Rules(cfg)
	if err != nil {
		return nil, fmt.Errorf("rules: %w", err)
	}
	out := map[string][]byte{}
	w := fileWriter{out: out}
	var all []group
	add := func(path string, whole []group) {
		var groups []group
		for _, g := range whole {
			groups = append(groups, splitGroup(g)...)
		}
		w.yaml(path, fmt.Sprintf(generatedHeader, "../"), ruleFile{groups})
		all = append(all, groups...)
	}
	// A module whose alerts are all disabled still gets a file, so that it replaces an older copy.
	for _, m := range modules(slices.Concat(alerts, AlertRules(Defaults()))) {
		groups := alertGroups(cfg, m, alerts)
		switch m {
		case "exporter":
			groups = append(recordingGroups(m, list), groups...)
		case "llm":
			groups = append(recordingGroups(budgetModule, list), groups...)
		}
		add(rulesDir+"bot-"+m+".yml", groups)
	}
	// The optional groups come last, because the Helm chart splits the PrometheusRule where they begin.
	if cfg.OptionalRecords {
		optional, err := optionalGroups(list)
		if err != nil {
			return nil, fmt.Errorf("failed to describe the recording rules: %w", err)
		}
		add(OptionalFile, optional)
	}
	if err := w.writeOperatorFile(cfg, all); err != nil {
		return nil, fmt.Errorf("failed to generate %s: %w", operatorFile, err)
	}
	w.yaml(grafanaFile, fmt.Sprintf(generatedHeader, "../../../prometheus/"), grafanaProvisioning(cfg, alerts))
	settings, err := documentedConfig(cfg)
	if err != nil {
		return nil, fmt.Errorf("failed to generate %s: %w", thresholdsFile, err)
	}
	w.yaml(thresholdsFile, thresholdsHeader, settings)
	text, err := readme(cfg)
	w.put(readmeFile, text, err)
	return out, w.err
}

// optionalGroups returns the recording rules that exist only for users' own queries.
func optionalGroups(list []Record) ([]group, error) {
	var groups []group
	for _, m := range records {
		if m.module != "exporter" {
			groups = append(groups, recordingGroups(m.module, list)...)
		}
	}
	return groups, describeRecords(groups)
}

// fileWriter collects generated files and keeps the first error.
type fileWriter struct {
	out map[string][]byte
	err error
}

func (w *fileWriter) yaml(path, head string, documents ...any) {
	b := bytes.NewBufferString(head)
	e := yaml.NewEncoder(b)
	e.SetIndent(2)
	for _, d := range documents {
		w.put(path, b, e.Encode(d))
	}
	w.out[path] = foldAnnotations(w.out[path])
}

func (w *fileWriter) put(path string, b *bytes.Buffer, err error) {
	if err != nil && w.err == nil {
		w.err = fmt.Errorf("failed to generate %s: %w", path, err)
	}
	w.out[path] = b.Bytes()
}
