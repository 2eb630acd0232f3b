package main

import (
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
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

// releasedSettings are configuration files that at least one release accepted.
var releasedSettings = []struct {
	name, config string
	warning      string // substring of the only expected warning; empty if none is expected
	file         string // generated file to inspect; defaults to rulesManifest
	has, lacks   string
	tuned        bool // a further warning says that the setting switches the comparison with usual values off
	sideEffect   bool // a further warning says that the setting selects another kind of rule, or makes other alerts fire
}{
	{name: "fixed cost threshold", config: "rules: {alerts: {BotModelCostHigh: {factor: 0, above: 50}}}", has: "(increase(bot_llm_cost_total[1d])) > 50\n"},
	{name: "cost factor below 1", config: "rules: {alerts: {BotModelCostHigh: {factor: 0.75}}}",
		warning: "rules.alerts.BotModelCostHigh.factor is 0.75; it is used as written", has: "> 0.75 * sum"},
	{name: "rise in percent", tuned: true, sideEffect: true, config: "rules: {alerts: {BotHandoverRateAboveLastWeek: {factor: 150}}}",
		warning: "use a value between 1 and 20", has: "> 150 * sum"},
	{name: "fall in percent", sideEffect: true, config: "rules: {alerts: {BotHandoverFell: {factor: 33}}}",
		warning: "use a value between 0 and 1, such as 0.3 for 30%", has: "< 33 * ("},
	{name: "response rate in percent", config: "rules: {alerts: {BotCSATResponseCollapsed: {factor: 50}}}",
		warning: "BotCSATResponseCollapsed.factor is 50", has: "< 50 * sum"},
	{name: "score in percent", config: "rules: {alerts: {BotCSATLow: {below: 70}}}", warning: "BotCSATLow.below is 70", has: "or 70 * group"},
	{name: "points in percent", tuned: true, sideEffect: true, config: "rules: {alerts: {BotCSATDropped: {points: 41}}}", warning: "BotCSATDropped.points is 41", has: "> 41"},
	{name: "number in an override", config: "rules: {overrides: [{bot: shop, alerts: {BotCSATLow: {below: 0.5}}}]}",
		warning: "rules.overrides[0].alerts.BotCSATLow.below is 0.5", has: "or 0.5 * group"},
	{name: "inherited number", config: "rules: {alerts: {BotCSATLow: {below: 70}}, overrides: [{bot: shop, alerts: {BotCSATLow: {for: 2h}}}]}",
		warning: "rules.alerts.BotCSATLow.below is 70", has: "override: shop"},
	{name: "not a number", tuned: true, config: "rules: {alerts: {BotFallbackRateHigh: {above: .nan}}}", warning: "above is NaN", has: "> NaN"},
	{name: "rate threshold of zero", tuned: true, config: "rules: {alerts: {BotFallbackRateHigh: {above: 0}}}", has: "in the last hour (threshold 0%)."},
	{name: "point between thousands", config: "rules: {alerts: {BotCSATLow: {min_count: 7.000}}}",
		warning: `min_count is "7.000"; it is read as 7; write 7000`, has: "[7d])) >= 7)"},
	{name: "alerts without a value", config: "rules:\n  alerts:\n  overrides: [{bot: shop, alerts: {BotCSATLow: {below: 2.25}}}]", has: "or 2.25 * group"},
	{name: "any value for a removed alert", config: "rules: {alerts: {BotMemoryNearLimit: false, BotModelLatencyHigh: {for: soon}}}",
		lacks: "BotMemoryNearLimit"},

	{name: "colors in percent", config: "thresholds: {containment: {warning: 61, critical: 0.4}}",
		warning: "thresholds.containment.warning is 61", file: chatsDashboard, has: `"value": 61`},
	{name: "colors in reverse", config: "thresholds: {containment: {warning: 0.41, critical: 0.61}}",
		warning: "thresholds.containment.critical is 0.61", file: chatsDashboard, has: `"value": 0.61`},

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
	{name: "invalid template", config: "rules: {runbook_url: 'https://wiki.example.com/{{'}",
		warning: "its braces are escaped", has: "https://wiki.example.com/%7B%7B/BotSilent.md"},
	{name: "invalid template next to a placeholder", config: `rules: {conversations_url: 'https://chat.example.com/{bot}?q={{"a":1}}'}`,
		warning: "its braces are escaped", has: `/{{ $labels.bot | urlquery }}?q=%7B%7B"a":1%7D%7D`},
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

	{name: "invalid Kubernetes label", config: "rules: {labels: {team: Shop bots, release: main}}",
		warning: `"team: Shop bots"; it is left out`, has: "release: main", lacks: "Shop bots"},
	{name: "invalid namespace", config: "rules: {namespace: My bots}", warning: `rules.namespace is "My bots"; it is left out`, lacks: "My bots"},
	{name: "variable as namespace", config: "rules: {namespace: $NAMESPACE}", warning: "replace the variable", has: "namespace: $NAMESPACE"},
	{name: "more than 1000 labels", config: "rules:\n  labels:\n" + numberedLabels(1001), has: "label1000: a"},

	{name: "replica labels in one entry", config: "rules: {replica_labels: ['node, zone']}",
		warning: "it is read as several labels", has: "max without (instance, pod, node, zone)"},
	{name: "invalid replica label", config: "rules: {replica_labels: [node name]}",
		warning: `rules.replica_labels[0] is "node name"; it is ignored`, has: "max without (instance, pod) ("},
	{name: "job as replica label", config: "rules: {replica_labels: [job]}",
		warning: `rules.replica_labels[0] is "job"`, has: "max without (instance, pod, job)"},
	{name: "metric label as replica label", config: "rules: {replica_labels: [model]}",
		warning: `rules.replica_labels[0] is "model"`, has: "max without (instance, pod, model)"},

	{name: "selector without quotes", config: "selector: namespace=bots,env=~a|b",
		warning: `it is read as namespace="bots",env=~"a|b"`, has: `{namespace="bots",env=~"a|b"`},
	{name: "invalid selector", config: "selector: my bots", warning: `selector is "my bots"; it is ignored`, lacks: "my bots"},

	{name: "second YAML document", config: "folder: First\n---\nfolder: Second",
		warning: "only the first YAML document is used", file: dashboardProvider, has: `"First"`},
}

func numberedLabels(n int) string {
	var lines strings.Builder
	for i := range n {
		fmt.Fprintf(&lines, "    label%d: a\n", i)
	}
	return lines.String()
}

func TestSettingsThatAReleaseAcceptedStillWork(t *testing.T) {
	for i, c := range testutil.Sample(1, releasedSettings) {
		t.Run(c.name, func(t *testing.T) {
			if i%32 != 0 { // every test case generates all files, so -short runs only a sample
				testutil.Slow(t)
			}
			dir := t.TempDir()
			var stderr strings.Builder
			require.NoError(t, run(t.Context(), []string{"generate", "--config", configFile(t, c.config), "--out", dir}, io.Discard, &stderr))

			switchedOff := regexp.MustCompile(`.*switch the comparison with usual values off.*\n`)
			assert.Equal(t, c.tuned, switchedOff.MatchString(stderr.String()), stderr.String())
			warnings := switchedOff.ReplaceAllString(stderr.String(), "")
			sideEffect := regexp.MustCompile(`.*(therefore also fire on changes|therefore compares with yesterday).*\n`)
			assert.Equal(t, c.sideEffect, sideEffect.MatchString(warnings), warnings)
			warnings = sideEffect.ReplaceAllString(warnings, "")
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
			if c.lacks != "" {
				assert.False(t, strings.Contains(text, c.lacks), "%s must not contain %q", file, c.lacks)
			}
			requireValidAnnotations(t, filepath.Join(dir, rulesManifest))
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
	cmd := proctest.Self(asProgram+"=1", "generate", "--selector=namespace=bots", "--out", t.TempDir())
	var stderr strings.Builder
	cmd.Stderr = &stderr
	require.NoError(t, cmd.Run())
	require.Contains(t, stderr.String(), `bot-dashboards: warning: selector is "namespace=bots"`)
}
