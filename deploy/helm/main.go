// Command helm generates the chart's own copies of the dashboards and rules, because a chart can
// only use files inside its directory.
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

//go:generate go run .

const files = "bot-exporter/files"

func main() {
	if err := run(files); err != nil {
		fmt.Fprintln(os.Stderr, "helm:", err)
		os.Exit(1)
	}
}

// run writes the chart's dashboards and rules to the given directory, replacing its contents.
// The dashboards are minified to keep the Helm release below the size that Kubernetes can store.
func run(to string) error {
	cfg := dashboards.Defaults()
	cfg.Rules.OptionalRecords = true // the chart cuts them off unless the user asks for them
	boards, err := dashboards.Generate(cfg)
	if err != nil {
		return err
	}
	ruleFiles, err := rules.Generate(cfg.Rules)
	if err != nil {
		return err
	}
	files := map[string][]byte{"prometheusrule.yaml": ruleFiles["kubernetes/prometheusrule.yaml"]}
	for path, b := range boards {
		if name, ok := strings.CutPrefix(path, "grafana/dashboards/"); ok {
			var compact bytes.Buffer
			if err := json.Compact(&compact, b); err != nil {
				return fmt.Errorf("%s: %w", path, err)
			}
			files["dashboards/"+name] = compact.Bytes()
		}
	}
	if err := os.RemoveAll(to); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Join(to, "dashboards"), 0o755); err != nil { //nolint:gosec // generated files are public
		return err
	}
	for name, b := range files {
		if err := os.WriteFile(filepath.Join(to, filepath.FromSlash(name)), b, 0o644); err != nil { //nolint:gosec // generated files are public
			return err
		}
	}
	return nil
}
