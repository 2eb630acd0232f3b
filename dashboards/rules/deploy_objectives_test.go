package rules

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestExampleObjectivesPassTheirPromtoolTests(t *testing.T) {
	promtool := exec.Command(proctest.Tool(t, "PROMTOOL"), "test", "rules", deploy+"/prometheus/objectives_test.yml")
	assert.Contains(t, proctest.Run(t, promtool), "SUCCESS")
}

// withBotRoute returns the supplied Alertmanager configuration after the manual's steps for a route by bot.
func withBotRoute(t *testing.T) string {
	t.Helper()
	_, section, _ := strings.Cut(testutil.ReadText(t, deploy+"/prometheus/README.md"), "### Send one bot's alerts to its team")
	snippet := regexp.MustCompile("(?s)```yaml\n(.*?) *```").FindStringSubmatch(section)[1]
	indented := regexp.MustCompile(`(?m)^ `).ReplaceAllString(snippet, "      ")

	text := testutil.ReadText(t, deploy+"/alertmanager/alertmanager.yml")
	for _, step := range []struct{ before, insert string }{
		{"  - name: pager\n", "  - name: billing\n"},
		{"]\n          repeat_interval: 24h\n          routes: &warnings", `, 'bot!="billing"'`},
		{"        - receiver: assistant   #", indented},
	} {
		require.Equal(t, 1, strings.Count(text, step.before), step.before)
		text = strings.Replace(text, step.before, step.insert+step.before, 1)
	}
	return text
}

func TestRouteByBotChangesOnlyTheReceiver(t *testing.T) {
	var changed alertmanagerConfig
	require.NoError(t, yaml.Unmarshal([]byte(withBotRoute(t)), &changed))
	shipped := shippedAlertmanagerConfig(t)
	settings := func(root route, labelSet map[string]string) (list []route) {
		for _, r := range root.deliveries(labelSet) {
			list = append(list, route{Receiver: r.Receiver, GroupBy: r.GroupBy, Wait: r.Wait, Interval: r.Interval, Repeat: r.Repeat})
		}
		return list
	}
	for _, a := range AlertRules(routingConfigs()["mixed"]) {
		for bot, team := range map[string]string{"billing": "billing", "shop": "assistant"} {
			labelSet := firingLabels(a)
			labelSet["bot"] = bot
			want := settings(shipped.Route, labelSet)
			for i := range want {
				want[i].Receiver = strings.Replace(want[i].Receiver, "assistant", team, 1)
			}
			assert.Equal(t, want, settings(changed.Route, labelSet), labelSet)
		}
	}
}

func TestAlertmanagerAcceptsTheRouteByBot(t *testing.T) {
	amtool := proctest.Tool(t, "AMTOOL")
	path := t.TempDir() + "/alertmanager.yml"
	require.NoError(t, os.WriteFile(path, []byte(withBotRoute(t)), 0o600))
	routed := exec.Command(amtool, "config", "routes", "test", "--config.file="+path,
		"alertname=BotCSATDropped", "severity=warning", "bot=billing", "channel=web")
	assert.Equal(t, "billing", strings.TrimSpace(proctest.Run(t, routed)))
}
