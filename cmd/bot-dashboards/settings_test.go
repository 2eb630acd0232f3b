package main

import (
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/prometheus/prometheus/template"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// Paths of the generated files that the test cases inspect.
const (
	rulesManifest     = "kubernetes/prometheusrule.yaml"
	chatsDashboard    = "grafana/dashboards/bot-chats.json"
	qualityDashboard  = "grafana/dashboards/bot-quality.json"
	dashboardProvider = "grafana/provisioning/dashboards/virtual-assistant.yaml"
)

// acceptedSettings are unusual configuration files that are valid.
var acceptedSettings = []struct {
	name, config string
	warning      string // substring of the only expected warning; empty if none is expected
	file         string // generated file to inspect; defaults to rulesManifest
	has          string
}{
	{name: "fixed cost threshold", config: "rules: {alerts: {BotModelCostHigh: {factor: 0, above: 50}}}", has: ") > 50\n"},
	{name: "rate threshold of zero", config: "rules: {alerts: {BotFallbackRateHigh: {above: 0}}}", has: "(threshold 0%)."},
	{name: "raised threshold", config: "rules: {alerts: {BotHandoverRateHigh: {above: 0.6}}}", has: "the chat handover rate is higher than usual"},
	{name: "point between thousands", config: "rules: {alerts: {BotCSATLow: {min_count: 7.000}}}",
		warning: `min_count is "7.000"; it is read as 7; write 7000`, has: ") >= 7\n"},
	{name: "alerts without a value", config: "rules:\n  alerts:\n  overrides: [{bot: shop, alerts: {BotCSATLow: {below: 2.25}}}]", has: "or 2.25 * group"},

	{name: "runbooks with hash routing", config: "rules: {runbook_url: 'https://docs.example.com/#/runbooks'}",
		has: "https://docs.example.com/#/runbooks/BotSilent.md"},
	{name: "runbooks in a query", config: "rules: {runbook_url: 'https://git.example.com/?path=/runbooks'}",
		has: "https://git.example.com/?path=/runbooks/BotSilent.md"},
	{name: "runbooks with an anchor", config: "rules: {runbook_url: 'https://git.example.com/runbooks#readme'}",
		warning: "remove #readme", has: "https://git.example.com/runbooks#readme/BotSilent.md"},
	{name: "Grafana with a query", config: "rules: {grafana_url: 'https://grafana.example.com/?orgId=1'}",
		warning: `rules.grafana_url is "https://grafana.example.com/?orgId=1"`, has: "https://grafana.example.com/?orgId=1/d/bot-"},
	{name: "Grafana without a scheme", config: "rules: {grafana_url: grafana.example.com}",
		warning: "use a URL that starts with https://", has: "dashboard_url: grafana.example.com/d/bot-"},
	{name: "Grafana with a template as host", config: "rules: {grafana_url: 'https://{{ $externalLabels.cluster }}.example.com'}",
		has: "https://{{ $externalLabels.cluster }}.example.com/d/bot-"},
	{name: "unknown placeholder", config: "rules: {conversations_url: 'https://chat.example.com/{user}'}",
		warning: "{user} is not replaced", has: "https://chat.example.com/{user}"},

	{name: "name like a pattern", config: "rules:\n  overrides:\n  - channel: Shop | Web\n    alerts: {BotCSATLow: {below: 2}}",
		warning: `rules.overrides[0].channel is "Shop | Web"`, has: `channel="Shop | Web"`},
	{name: "empty name", config: "rules: {overrides: [{bot: '', channel: web, alerts: {BotCSATLow: {below: 2}}}]}",
		warning: `rules.overrides[0].bot is ""`, has: `{channel="web"}`},
	{name: "blank name", config: "rules: {overrides: [{bot: ' ', channel: web, alerts: {BotCSATLow: {below: 2}}}]}",
		warning: `rules.overrides[0].bot is " "`, has: `{bot=" ",channel="web"}`},
	{name: "evaluation like a list", config: "verified:\n  label: yes, fully",
		warning: `verified.label is "yes, fully"`, file: qualityDashboard, has: `=\"yes, fully\"`},

	{name: "variable as namespace", config: "rules: {namespace: $NAMESPACE}", has: "namespace: $NAMESPACE"},
	{name: "more than 1000 labels", config: "rules:\n  labels:\n" + numberedLabels(1001), has: "label1000: a"},

	{name: "job as replica label", config: "rules: {replica_labels: [job]}",
		warning: `rules.replica_labels[0] is "job"`, has: "max without (instance, pod, job)"},
	{name: "metric label as replica label", config: "rules: {replica_labels: [model]}",
		warning: `rules.replica_labels[0] is "model"`, has: "max without (instance, pod, model)"},
}

func numberedLabels(n int) string {
	var lines strings.Builder
	for i := range n {
		fmt.Fprintf(&lines, "    label%d: a\n", i)
	}
	return lines.String()
}

func TestUnusualSettingsReachTheGeneratedFiles(t *testing.T) {
	for i, c := range testutil.Sample(1, acceptedSettings) {
		t.Run(c.name, func(t *testing.T) {
			if i%32 != 0 { // every test case generates all files, so -short runs only a sample
				testutil.Slow(t)
			}
			dir := t.TempDir()
			var stderr strings.Builder
			require.NoError(t, run(t.Context(), []string{"generate", "--config", configFile(t, c.config), "--out", dir}, io.Discard, &stderr))

			warnings := stderr.String()
			if c.warning == "" {
				assert.Empty(t, warnings)
			} else {
				assert.Contains(t, warnings, c.warning)
				assert.Equal(t, 1, strings.Count(warnings, "\n"), "number of warnings in %q", warnings)
			}
			file := c.file
			if file == "" {
				file = rulesManifest
			}
			text := testutil.ReadText(t, filepath.Join(dir, file))
			// Avoid assert.Contains, which would print the whole file on failure.
			assert.True(t, strings.Contains(text, c.has), "%s must contain %q", file, c.has)
			requireValidAnnotations(t, filepath.Join(dir, rulesManifest))
		})
	}
}

func TestInvalidSettingsFailAndWriteNothing(t *testing.T) {
	for config, want := range map[string]string{
		"selector: namespace:bots":                            "namespace:bots",
		"selector: namespace=bots":                            "namespace=bots",
		"folder: First\n---\nfolder: Second":                  "line 3 begins another YAML document",
		"thresholds: {least_count: {a: 1}}":                   "unknown setting",
		"thresholds: {containment: {warning: 61}}":            "must be between 0 and 1",
		"rules: {held_above: 1000}":                           "unknown setting",
		"rules: {runbook_url: 'https://wiki.example.com/{{'}": "expected a valid Prometheus template",
		"rules: {replica_labels: ['node, zone']}":             `replica_labels[0]: invalid value "node, zone"`,
		"rules: {replica_labels: [node, '']}":                 `replica_labels[1]: invalid value ""`,

		"rules: {alerts: {BotCSATLow: {below: 70}}}":                   "expected a number between 1 and 5",
		"rules: {alerts: {BotModelCostHigh: {factor: 0.75}}}":          "expected a number between 1 and 20, or 0",
		"rules: {alerts: {BotFallbackRateHigh: {sensitivity: auto}}}":  "expected normal, low or off",
		"rules: {alerts: {BotSegmentUnhealthy: {sensitivity: off}}}":   "this alert has no fixed threshold",
		"rules: {alerts: {BotHandoverFell: {factor: 0.33}}}":           "unknown setting",
		"rules: {alerts: {BotCSATDropped: {points: 0.6}}}":             "unknown setting",
		"rules: {alerts: {BotHandoverRateAboveLastWeek: {factor: 2}}}": "BotHandoverRateAboveLastWeek",
	} {
		t.Run(config, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "generated")
			err := run(t.Context(), []string{"generate", "--config.file", configFile(t, config), "--output", dir}, io.Discard, io.Discard)
			require.ErrorContains(t, err, want)
			require.NoDirExists(t, dir)
		})
	}
}

func configFile(t *testing.T, text string) string {
	t.Helper()
	return testutil.TempFile(t, "dashboards.yml", text)
}

// requireValidAnnotations parses the annotations of a PrometheusRule as Prometheus does when it loads rules. The generate command
// parses the expressions itself.
func requireValidAnnotations(t *testing.T, path string) {
	t.Helper()
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	var manifest struct {
		Spec struct {
			Groups []struct {
				Rules []struct{ Annotations map[string]string }
			}
		}
	}
	require.NoError(t, yaml.Unmarshal(text, &manifest))
	require.NotEmpty(t, manifest.Spec.Groups)
	const variables = "{{ $labels := .Labels }}{{ $externalLabels := .ExternalLabels }}{{ $value := .Value }}"
	for _, group := range manifest.Spec.Groups {
		for _, rule := range group.Rules {
			for name, annotation := range rule.Annotations {
				require.NoError(t, template.NewTemplateExpander(t.Context(), variables+annotation, name, nil, 0, nil, &url.URL{}, nil).ParseTest())
			}
		}
	}
}

func TestWarningsGoToStandardErrorAndTheCommandSucceeds(t *testing.T) {
	cmd := proctest.Self(asProgram+"=1", "generate", "--config.file", configFile(t, "rules: {grafana_url: grafana}"), "--output", t.TempDir())
	var stderr strings.Builder
	cmd.Stderr = &stderr
	require.NoError(t, cmd.Run())
	require.Contains(t, stderr.String(), `bot-dashboards: warning: rules.grafana_url is "grafana"`)
}
