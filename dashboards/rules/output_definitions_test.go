package rules

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

// definitions returns the rules and limits of a configuration. Each line starts with the name of its
// rule, so that a difference shows where it belongs.
func definitions(t *testing.T, cfg Config) (lines []string) {
	t.Helper()
	add := func(format string, args ...any) {
		lines = append(lines, strings.ReplaceAll(fmt.Sprintf(format, args...), "\n", " ")+"\n")
	}
	records, alerts, err := Rules(cfg)
	require.NoError(t, err)
	for _, a := range alerts {
		r := a.prometheusRule(cfg)
		uid := a.uid()
		add("%s: %s", uid, r.Expr)
		add("%s: %s %v, for %q, keeps firing %q, on error %s",
			uid, r.Alert, r.Labels, r.For, r.KeepFiringFor, a.grafanaRule(cfg).ExecErrState)
		add("%s fires if %s", uid, a.Threshold)
		for _, name := range slices.Sorted(maps.Keys(r.Annotations)) {
			add("%s %s: %s", uid, name, r.Annotations[name])
		}
	}
	for _, r := range records {
		add("%s (%s, slow %v): %s", r.Name, r.Module, r.Slow, r.Expr)
	}
	limits := Limits(cfg)
	for _, kpi := range slices.Sorted(maps.Keys(limits)) {
		add("limit of %q: %+v", kpi, limits[kpi])
	}
	return lines
}

// tunedConfig gives each number and duration of an alert its own value, so that no setting can stand
// in for another or for a constant.
func tunedConfig(sensitivity string) Config {
	cfg := Defaults()
	for key, s := range cfg.Alerts {
		for i, f := range reflect.VisibleFields(reflect.TypeOf(s)) {
			switch value := reflect.ValueOf(s).FieldByIndex(f.Index).Interface().(type) {
			case float64:
				cfg.Alerts.set(key, f.Name, round(0.9*value+float64(i)/1000))
			case Duration:
				unit := minute
				if value >= day {
					unit = day
				}
				cfg.Alerts.set(key, f.Name, value+Duration(i)*unit)
			}
		}
		_, hasThreshold := s.(Rate)
		if hasThreshold || sensitivityOf(s) != "" && sensitivity != sensitivityOff {
			cfg.Alerts.set(key, "Sensitivity", sensitivity)
		}
	}
	return cfg
}

// Unlike the shipped rules, these golden files do not follow "make generate". The file of each
// configuration has only the lines that the earlier files lack.
func TestRuleDefinitionsMatchGoldenFiles(t *testing.T) {
	custom, err := decodeConfig(`
windows: [2h]
confidence: 0.8
budgets:
- {bot: shop, amount: 500}
- {bot: bank, amount: 70.5, currency: EUR}
- {match: 'provider="openai"', amount: 900, currency: CHF}
- {amount: 2000}
alerts:
  BotModelCostHigh: {factor: 0, above: 55}
  BotFallbackRateHigh: {windows: [5h, 6h, 23h, 1d]}
  BotTrafficStopped: {mute_days: [2026-04-06, 12-25], time_zone: Europe/Rome}
overrides:
- {bot: shop, channel: web, alerts: {BotCSATLow: {below: 2.1}}}
- {channel: voice, alerts: {BotCSATLow: {severity: info}}}
- {bot: shop, alerts: {BotCSATLow: {below: 2.3}, BotToolErrorsHigh: {sensitivity: low}}}
`)
	require.NoError(t, err)
	replicas := tunedConfig(sensitivityLow)
	replicas.Selector = `env="a"`
	replicas.Replicas = []string{"pod", "node"}
	replicas.KeepFiring = 13 * minute
	replicas.Windows = []Duration{hour}
	seen := map[string]bool{}
	for _, c := range []struct {
		name string
		cfg  Config
	}{
		{"defaults", Defaults()}, {"sensitivity_off", withoutUsualValues()}, {"tuned", tunedConfig(sensitivityOff)},
		{"low_sensitivity_with_replicas", replicas.withExampleBudget()}, {"budgets_and_overrides", custom},
	} {
		lines := definitions(t, c.cfg)
		var text strings.Builder
		for _, line := range lines {
			if !seen[line] {
				text.WriteString(line)
			}
			seen[line] = true
		}
		fmt.Fprintln(&text, len(lines), "lines, including those in earlier files")
		golden.File(t, "testdata/definitions/"+c.name+".txt", text.String())
	}
}

func TestRuleDefinitionsAreGroupedByModuleAndInterval(t *testing.T) {
	files, err := allFiles()
	require.NoError(t, err)
	var text strings.Builder
	for _, path := range slices.Sorted(maps.Keys(files)) {
		header, _, _ := strings.Cut(string(files[path]), "\n")
		fmt.Fprintln(&text, path, header)
		if !strings.HasPrefix(path, rulesDir) {
			continue
		}
		var file ruleFile
		require.NoError(t, yaml.Unmarshal(files[path], &file))
		for _, g := range file.Groups {
			fmt.Fprintf(&text, "\t%s: %d rules every %s\n", g.Name, len(g.Rules), g.Interval)
		}
	}
	metadata, _, _ := strings.Cut(string(files[operatorFile]), "spec:")
	golden.File(t, "testdata/definitions/files.txt", text.String()+metadata)
}

// The names of the two bots give the same UID, and contain the syntax of variables and templates.
func TestRuleDefinitionsForGrafana(t *testing.T) {
	alerts := rulesNamed(t, "BotCSATLow", `overrides:
- {bot: "a$b", alerts: {BotCSATLow: {below: 2}}}
- {bot: "a{{b", alerts: {BotCSATLow: {below: 3}}}`)
	cfg := Defaults()
	cfg.Folder = "Bots"
	cfg.Datasource = "mimir"
	cfg.RunbookURL = "https://wiki.example.com/"
	cfg.Panels = map[string]Panel{"BotCSATLow satisfaction": {Dashboard: "bot-satisfaction", ID: 17}}
	cfg.ProvisionedUIDs = []string{"bot-a2", "bot-a1", "bot-a2"}
	file := grafanaProvisioning(cfg, alerts)
	file.DeleteRules = file.DeleteRules[:3]
	text, err := yaml.Marshal(file)
	require.NoError(t, err)
	golden.File(t, "testdata/definitions/grafana.txt", string(text))
}
