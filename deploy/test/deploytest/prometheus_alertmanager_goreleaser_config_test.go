package deploytest

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/relabel"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestPrometheusConfiguration(t *testing.T) {
	out := succeeds(t, deploy, proctest.Tool(t, "PROMTOOL"), "check", "config", "prometheus/prometheus.yml")
	assert.NotContains(t, out, "0 rule files found")
}

// The relabeling rules must give DNS-discovered partitions a stable instance label, even if their
// addresses change.
func TestPartitionsKeepTheirNames(t *testing.T) {
	var config struct {
		Jobs []struct {
			Relabel []*relabel.Config `yaml:"relabel_configs"`
		} `yaml:"scrape_configs"`
	}
	decode(t, filepath.Join(deploy, "prometheus/prometheus.yml"), &config)
	for _, r := range config.Jobs[0].Relabel {
		require.NoError(t, r.Validate(model.UTF8Validation))
	}
	target := func(address ...string) string {
		b := labels.NewBuilder(labels.FromStrings(append(address, "job", "bot-exporter")...))
		require.True(t, relabel.ProcessBuilder(b, config.Jobs[0].Relabel...))
		return b.Labels().String()
	}
	assert.Equal(t, `{__address__="10.0.0.7:9850", __meta_dns_name="partition-2", instance="partition-2", job="bot-partitions"}`,
		target("__address__", "10.0.0.7:9850", "__meta_dns_name", "partition-2"))
	assert.Equal(t, `{__address__="bot-exporter:9850", job="bot-exporter"}`, target("__address__", "bot-exporter:9850"))
}

func TestAlertmanagerConfiguration(t *testing.T) {
	succeeds(t, filepath.Join(deploy, "alertmanager"), proctest.Tool(t, "AMTOOL"), "check-config", "alertmanager.yml", "email.yml")
}

// The Helm chart has no setting for the labels of its alerts, so its users keep their routing with the manual's matcher.
func TestDocumentedMatcherKeepsAlertsOutOfRoutesByNamespace(t *testing.T) {
	amtool := proctest.Tool(t, "AMTOOL")
	require.Contains(t, read(t, filepath.Join(deploy, "prometheus/README.md")), "the first supplied route, with `!~` in place of `=~`")
	var supplied struct {
		Route struct{ Routes []struct{ Matchers []string } }
	}
	decode(t, filepath.Join(deploy, "alertmanager/alertmanager.yml"), &supplied)
	matcher := strings.Replace(supplied.Route.Routes[0].Matchers[0], "=~", "!~", 1)
	config := testutil.TempFile(t, "alertmanager.yml", `
receivers: [{name: default}, {name: platform}, {name: pager}]
route:
  receiver: default
  routes:
    - {receiver: platform, matchers: ['namespace="monitoring"', '`+matcher+`']}
    - {receiver: pager, matchers: ['severity="critical"']}
`)
	receiverOf := func(alert string) string {
		return strings.TrimSpace(succeeds(t, deploy, amtool, "config", "routes", "test", "--config.file="+config,
			"alertname="+alert, "namespace=monitoring", "severity=critical"))
	}
	for _, foreign := range []string{"KubePodCrashLooping", "BotApiErrorsHigh", "BotHandoverQueueFull"} {
		assert.Equal(t, "platform", receiverOf(foreign), foreign)
	}

	rules := read(t, filepath.Join(deploy, "helm/bot-exporter/files/prometheusrule.yaml"))
	alerts := regexp.MustCompile(`- alert: (\w+)`).FindAllStringSubmatch(rules, -1)
	require.NotEmpty(t, alerts)
	for _, alert := range alerts {
		assert.Equal(t, "pager", receiverOf(alert[1]), alert[1])
	}
}

// Alertmanager cannot include one file in another, so email.yml has a copy of the route and the
// inhibit rules. The routing tests read only alertmanager.yml.
func TestEmailConfigurationRoutesLikeTheExample(t *testing.T) {
	var example, email map[string]any
	decode(t, filepath.Join(deploy, "alertmanager/alertmanager.yml"), &example)
	decode(t, filepath.Join(deploy, "alertmanager/email.yml"), &email)
	for _, key := range []string{"route", "inhibit_rules"} {
		require.NotEmpty(t, example[key], key)
		assert.Equal(t, example[key], email[key], "copy %s from alertmanager.yml to email.yml", key)
	}
}

func TestReleaseConfiguration(t *testing.T) {
	succeeds(t, root, proctest.Tool(t, "GORELEASER_CHECK"), ".goreleaser.yaml")
}
