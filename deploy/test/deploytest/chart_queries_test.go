package deploytest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// The chart's rules must count messages once, even if pods restart or have replicas. Each job below
// counts 20 messages a minute, with different target labels. The rules must record 1,200 messages
// an hour for every job.
func TestChartRulesCountRestartsAndReplicasOnce(t *testing.T) {
	// Samples are a minute apart, and the rules are evaluated at minute 90.
	const always, untilRestart, afterRestart = "10000+20x90", "10000+20x60", "_x61 11220+20x29"
	jobs := map[string]map[string]string{
		"stable names":     {`pod="a-0",instance="a-0"`: always, `pod="a-1",instance="a-1"`: always},
		"restart":          {`pod="a-0",instance="10.0.0.1:9850"`: untilRestart, `pod="a-0",instance="10.0.0.2:9850"`: afterRestart},
		"instance renamed": {`pod="a-0",instance="10.0.0.1:9850"`: untilRestart, `pod="a-0",instance="a-0"`: afterRestart},
		"restart of both replicas": {
			`pod="a-0",instance="10.0.0.1:9850"`: untilRestart, `pod="a-0",instance="10.0.0.2:9850"`: afterRestart,
			`pod="a-1",instance="10.0.0.3:9850"`: untilRestart, `pod="a-1",instance="10.0.0.4:9850"`: afterRestart,
		},
		"scaled up and down":         {`pod="a-0",instance="10.0.0.1:9850"`: always, `pod="a-1",instance="10.0.0.2:9850"`: "_x40 10800+20x30"},
		"replicas with one instance": {`pod="a-0",instance="shop"`: always, `pod="a-1",instance="shop"`: always},
		"named replicas without pod": {`instance="a-0"`: always, `instance="a-1"`: always},
		"restart without pod":        {`instance="10.0.0.1:9850"`: untilRestart, `instance="10.0.0.2:9850"`: afterRestart},
		"IPv6 restart without pod":   {`instance="[fd00::1]:9850"`: untilRestart, `instance="[fd00::2]:9850"`: afterRestart},
		"replicas without pod":       {`instance="10.0.0.1:9850"`: always, `instance="10.0.0.2:9850"`: always},
	}
	var input []manifest
	for job, targets := range jobs {
		for labels, samples := range targets {
			series := fmt.Sprintf(`bot_messages_total{job=%q,bot="shop",channel="web",sender="user",%s}`, job, labels)
			input = append(input, manifest{"series": series, "values": samples})
		}
	}
	var want []manifest
	for job := range jobs {
		want = append(want, manifest{"labels": fmt.Sprintf(`{job=%q,bot="shop",channel="web"}`, job), "value": 1200})
	}
	rules := chartRules(t, render(t, "{prometheusRule: {enabled: true, optionalRecordingRules: true}}"))
	check := manifest{"expr": "round(job_bot_channel:bot_messages_user:increase1h)", "eval_time": "90m", "exp_samples": want}
	test := manifest{
		"rule_files": []string{"rules.yml"}, "evaluation_interval": "30m",
		"tests": []manifest{{"interval": "1m", "input_series": input, "promql_expr_test": []manifest{check}}},
	}
	dir := t.TempDir()
	for name, content := range map[string]any{"rules.yml": rules, "test.yml": test} {
		text, err := yaml.Marshal(content)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), text, 0o600))
	}
	succeeds(t, dir, proctest.Tool(t, "PROMTOOL"), "test", "rules", "test.yml")
}

func TestChartInstallsTheGeneratedDashboardsUnchanged(t *testing.T) {
	dashboards := 0
	for _, m := range manifests(t, render(t, `{prometheusRule: {enabled: true}, dashboards: {configMaps: {enabled: true}}}`)) {
		data, _ := m["data"].(manifest)
		for name, content := range data {
			dashboards++
			text := strings.TrimSpace(content.(string))
			assert.True(t, read(t, filepath.Join(chart, "files/dashboards", name)) == text, "%s has changes", name)
		}
	}
	assert.Positive(t, dashboards)
}
