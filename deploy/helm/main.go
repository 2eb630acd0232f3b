// Command helm writes the dashboards and rules of the chart, which can only use files of its own.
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

// run replaces the directory to by the dashboards and rules of the chart. All merge replicas, also for an installation that has
// none: those of another one below the same Prometheus write the same series. Dashboards lose their white space, since a release
// must stay below the size that a cluster stores.
func run(to string) error {
	cfg := dashboards.Defaults()
	cfg.Rules.Replicas = []string{"instance"}
	boards, err := dashboards.Generate(cfg)
	if err != nil {
		return err
	}
	merged, err := rules.Generate(cfg.Rules)
	if err != nil {
		return err
	}
	files := map[string][]byte{"prometheusrule-replicas.yaml": merged["kubernetes/prometheusrule.yaml"]}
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
