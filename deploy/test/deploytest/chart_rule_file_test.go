package deploytest

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

// generatedRuleFile returns the PrometheusRule for some settings under "rules".
func generatedRuleFile(t *testing.T, settings string) string {
	t.Helper()
	cfg := rules.Defaults()
	require.NoError(t, rules.Decode(settings, &cfg, new(rules.Warnings)))
	files, err := rules.Generate(cfg)
	require.NoError(t, err)
	return string(files["kubernetes/prometheusrule.yaml"])
}

func ruleFileValues(t *testing.T, file string) string {
	t.Helper()
	values, err := json.Marshal(manifest{"prometheusRule": manifest{"enabled": true, "grafanaUrl": "https://grafana.example.com", "file": file}})
	require.NoError(t, err)
	return string(values)
}

func TestChartAppliesItsValuesToAGeneratedRuleFile(t *testing.T) {
	const settings = "alerts: {BotFallbackRateHigh: {above: 0.15}}\n"
	for name, c := range map[string]struct{ more, lineEnd string }{
		"with the optional rules":    {"optional_recording_rules: true\n", "\n"},
		"without the optional rules": {"", "\n"},
		"saved on Windows":           {"optional_recording_rules: true\n", "\r\n"},
	} {
		t.Run(name, func(t *testing.T) {
			file := strings.ReplaceAll(generatedRuleFile(t, settings+c.more), "\n", c.lineEnd)
			want := manifests(t, generatedRuleFile(t, settings+c.more+"grafana_url: https://grafana.example.com"))[0]

			text := render(t, ruleFileValues(t, file))
			assert.ElementsMatch(t, at(want, "spec", "groups"), chartRules(t, text)["groups"])
		})
	}
}

func TestChartRefusesAnUnsuitableRuleFile(t *testing.T) {
	defaults := read(t, chart+"/files/prometheusrule.yaml")
	for name, c := range map[string]struct{ file, want string }{
		"a path instead of the file": {"generated/kubernetes/prometheusrule.yaml", "use --set-file"},
		"a plain rule file":          {"groups: []\n", "is not a PrometheusRule"},
		"several objects":            {defaults + "---\n" + defaults, "has several objects"},
	} {
		t.Run(name, func(t *testing.T) {
			output, err := rendered(t, ruleFileValues(t, c.file))
			require.Error(t, err)
			assert.Contains(t, output+err.Error(), c.want)
		})
	}
}
