package rules

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

type route struct {
	Receiver string
	Matchers matchers
	Continue bool
	GroupBy  []string       `yaml:"group_by"`
	Wait     model.Duration `yaml:"group_wait"`
	Interval model.Duration `yaml:"group_interval"`
	Repeat   model.Duration `yaml:"repeat_interval"`
	Routes   []route
}

// matchers is a list of Alertmanager matchers, which use PromQL syntax.
type matchers []*labels.Matcher

func (m *matchers) UnmarshalYAML(node *yaml.Node) (err error) {
	var texts []string
	if err := node.Decode(&texts); err != nil {
		return err
	}
	*m, err = parser.NewParser(parser.Options{}).ParseMetricSelector("{" + strings.Join(texts, ",") + "}")
	return err
}

func (m matchers) match(labelSet map[string]string) bool {
	return !slices.ContainsFunc(m, func(m *labels.Matcher) bool { return !m.Matches(labelSet[m.Name]) })
}

// deliveries returns the routes that handle an alert, with the settings that they inherit.
func (r route) deliveries(labelSet map[string]string) (list []route) {
	for _, child := range r.Routes {
		if !child.Matchers.match(labelSet) {
			continue
		}
		child.Receiver = cmp.Or(child.Receiver, r.Receiver)
		child.Wait = cmp.Or(child.Wait, r.Wait)
		child.Interval = cmp.Or(child.Interval, r.Interval)
		child.Repeat = cmp.Or(child.Repeat, r.Repeat)
		if child.GroupBy == nil {
			child.GroupBy = r.GroupBy
		}
		list = append(list, child.deliveries(labelSet)...)
		if !child.Continue {
			break
		}
	}
	if len(list) == 0 {
		return []route{r}
	}
	return list
}

type alertmanagerConfig struct {
	Route   route
	Inhibit []struct {
		Source matchers `yaml:"source_matchers"`
		Target matchers `yaml:"target_matchers"`
		Equal  []string
	} `yaml:"inhibit_rules"`
}

func shippedAlertmanagerConfig(t *testing.T) alertmanagerConfig {
	t.Helper()
	return readAlertmanagerConfig(t, deploy+"/alertmanager/alertmanager.yml")
}

func readAlertmanagerConfig(t *testing.T, path string) (c alertmanagerConfig) {
	t.Helper()
	b, err := os.ReadFile(path)
	require.NoError(t, err)
	require.NoError(t, yaml.Unmarshal(b, &c))
	return c
}

func (c alertmanagerConfig) inhibits(source, target map[string]string) bool {
	for _, r := range c.Inhibit {
		if !r.Source.match(source) || !r.Target.match(target) {
			continue
		}
		// Alertmanager ignores a rule if both alerts match both of its sides.
		if r.Source.match(target) && r.Target.match(source) {
			continue
		}
		if !slices.ContainsFunc(r.Equal, func(l string) bool { return source[l] != target[l] }) {
			return true
		}
	}
	return false
}

// firingLabels returns the labels with which a rule fires. Each label from the query has the value "one".
func firingLabels(a *Alert) map[string]string {
	labelSet := a.labels()
	labelSet["alertname"] = a.Name
	for _, label := range a.Expr.Labels() {
		labelSet[label] = "one"
	}
	if labelSet[promql.OtherTargetLabels.Name] != "" {
		for _, label := range namedLabels {
			labelSet[label] = "one"
		}
	}
	delete(labelSet, promql.OtherTargetLabels.Name)
	delete(labelSet, "worsened")
	return labelSet
}

// windowClass classifies an alert's window as the present (0), a few minutes (1), up to an hour (2),
// hours (3) or days (4).
func windowClass(window string) int {
	d, _ := model.ParseDuration(window)
	switch {
	case window == "now":
		return 0
	case d > 0 && time.Duration(d) < 20*time.Minute:
		return 1
	case time.Duration(d) <= time.Hour:
		return 2
	case time.Duration(d) < 24*time.Hour:
		return 3
	default:
		return 4
	}
}

// pagingAlerts lists the Grafana UIDs of the alerts that page the on-call engineer.
const pagingAlerts = `bot-events-all-rejected bot-events-lost bot-exporter-down bot-exporter-not-ready bot-partition-missing bot-receiver-down bot-silent-10m
	bot-silent-45m bot-stream-identity-broken bot-stream-unread bot-traffic-stopped-50m bot-traffic-stopped-8m`

// routingConfigs returns the default settings, and settings that change the severities or the number of rules.
func routingConfigs() map[string]Config {
	configs := map[string]Config{"default": Defaults(), "critical": Defaults(), "sensitivity off": withoutUsualValues()}
	for key, s := range Defaults().Alerts {
		if sensitivityOf(s) != "" {
			configs["critical"].Alerts.set(key, "Severity", critical)
		}
	}
	configs["critical"].Alerts.set("BotCSATLow", "Severity", critical)
	configs["mixed"] = Defaults()
	for _, key := range []string{"BotHandoverWaitLong", "BotSegmentUnhealthy"} {
		configs["mixed"].Alerts.set(key, "Severity", critical)
	}
	configs["mixed"].Alerts.set("BotHandoverWaitingNow", "Severity", info)
	return configs
}

// Alerts on the exporter, the stream, missing traffic, LLMs and tools go to the operations team,
// and the other KPI alerts go to the bot's team. Critical alerts also go to the pager.
func TestAlertmanagerRoutesAlerts(t *testing.T) {
	root := shippedAlertmanagerConfig(t).Route
	require.Equal(t, []string{"alertname", "cluster", "env", "environment", "namespace", "region", "job", "bot"}, root.GroupBy)
	require.Positive(t, root.Wait)
	require.Less(t, root.Wait, root.Interval)
	require.Less(t, root.Interval, root.Repeat)
	for name, cfg := range routingConfigs() {
		for _, a := range AlertRules(cfg) {
			var receivers, want []string
			for _, r := range root.deliveries(firingLabels(a)) {
				receivers = append(receivers, r.Receiver)
			}
			raised := a.Severity == critical && cfg.Alerts[a.Key].common().Severity != Defaults().Alerts[a.Key].common().Severity
			if raised || slices.Contains(strings.Fields(pagingAlerts), a.uid()) {
				want = append(want, "pager")
			}
			operations := slices.Contains([]string{"exporter", "stream", "traffic", "llm", "tools"}, a.Module)
			want = append(want, map[bool]string{true: "operations", false: "assistant"}[operations])
			require.Equal(t, want, receivers, "%s with the settings %q", a.uid(), name)
		}
	}
}

var answerQualityAlerts = []string{"BotCSATDropped", "BotNegativeFeedbackHigh", "BotEvaluationScoreDropped"}

func TestAlertmanagerGroupsRelatedWarningsAndRepeatsThemDaily(t *testing.T) {
	root := shippedAlertmanagerConfig(t).Route
	deskAndSurveyAlerts := []string{"BotEventsMissing", "BotHandoverWaitLong", "BotHandoverUnanswered", "BotCSATResponseCollapsed"}
	for _, cfg := range routingConfigs() {
		for _, a := range AlertRules(cfg) {
			for _, r := range root.deliveries(firingLabels(a)) {
				groupBy, repeat := root.GroupBy, "1d"
				switch {
				case a.Severity == critical:
					repeat = "12h"
				case slices.Contains(answerQualityAlerts, a.Name):
					groupBy = []string{"cluster", "env", "environment", "namespace", "region", "job", "bot"}
				case slices.Contains(deskAndSurveyAlerts, a.Name) && r.Receiver == "assistant":
					groupBy = []string{"module", "cluster", "env", "environment", "namespace", "region", "job", "bot"}
				}
				require.Equal(t, groupBy, r.GroupBy, "group_by of %s to %s", a.uid(), r.Receiver)
				require.Equal(t, repeat, r.Repeat.String(), "repeat_interval of %s to %s", a.uid(), r.Receiver)
			}
		}
	}
}

func TestAlertmanagerDelaysOnlyWarningsOnKPIs(t *testing.T) {
	root := shippedAlertmanagerConfig(t).Route
	for _, cfg := range routingConfigs() {
		for _, a := range AlertRules(cfg) {
			labelSet := firingLabels(a)
			for _, r := range root.deliveries(labelSet) {
				want := "3m 30m"
				switch {
				case a.Severity == critical, labelSet["channel"] == "":
					want = "30s 5m"
				case a.Name == "BotSegmentUnhealthy":
					want = "5m 1h"
				case r.Receiver == "operations":
					want = "30s 30m"
				}
				require.Equal(t, want, r.Wait.String()+" "+r.Interval.String(), "group_wait and group_interval of %s to %s", a.uid(), r.Receiver)
			}
		}
	}
}

// A new alert waits for group_wait in a new group, and for up to group_interval in a group that any other alert has created.
func TestAlertmanagerAnnouncesEveryAlertWithin35MinutesExceptOnSegments(t *testing.T) {
	paths, err := filepath.Glob(deploy + "/alertmanager/*.yml")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	var alerts []map[string]string
	for _, cfg := range routingConfigs() {
		for _, a := range AlertRules(cfg) {
			if a.Name != "BotSegmentUnhealthy" {
				alerts = append(alerts, firingLabels(a))
			}
		}
	}
	for _, path := range paths {
		root := readAlertmanagerConfig(t, path).Route
		for _, alert := range alerts {
			for _, severity := range []string{info, warning, critical} {
				for _, worsened := range []string{"", "once", "twice"} {
					alert["severity"] = severity
					alert["worsened"] = worsened
					for _, r := range root.deliveries(alert) {
						require.LessOrEqual(t, time.Duration(max(r.Wait, r.Interval)), 35*time.Minute, "%s: %v to %s", path, alert, r.Receiver)
					}
				}
			}
		}
	}
}

var llmOutageEffects = strings.Fields(`BotAnswersSlow BotChatsAbandoned BotFallbackRateHigh BotHandoverRateHigh BotHandoverUnanswered
	BotHandoverWaitLong BotNegativeFeedbackHigh BotSilent`)

var exporterOutages = []string{"BotExporterDown", "BotExporterNotReady", "BotExporterLagging", "BotStreamIdentityBroken"}

// shouldInhibit reports whether one alert makes the notification for another alert on the same subject redundant.
func shouldInhibit(source, target map[string]string) bool {
	botWide := map[string][]string{"escalated": {"BotHandoverRateHigh"}, "abandoned": {"BotChatsAbandoned", "BotSilent"}}
	causes := map[string][]string{
		"BotCSATLow": {"BotCSATDropped"}, "BotChatsAbandoned": {"BotSilent"}, "BotEventsMissing": {"BotSilent", "BotTrafficStopped"},
		"BotEventsRejectedHigh": {"BotEventsAllRejected"},
	}
	isIdleDesk := func(alert map[string]string) bool {
		return alert["alertname"] == "BotHandoverWaitLong" && alert["window"] == "now"
	}
	switch name := source["alertname"]; {
	case target["severity"] == critical && source["severity"] != critical:
		return false
	case slices.Contains(exporterOutages, name):
		return target["module"] != "exporter"
	case slices.Contains(botWide[target["outcome"]], name):
		return target["severity"] == critical || name == "BotSilent"
	case name == "BotModelErrorsHigh" && slices.Contains(llmOutageEffects, target["alertname"]):
		return target["severity"] != critical && target["baseline"] != learned && !isIdleDesk(target)
	case slices.Contains(causes[target["alertname"]], name):
		return target["severity"] != critical
	case isIdleDesk(source) && target["alertname"] == "BotEventsMissing":
		return source["module"] == target["module"] && source["severity"] != info
	case name == "BotEventsMissing" && target["alertname"] == unanswered:
		return source["module"] == "handover" && target["severity"] != critical
	case source["state"] != "", name != target["alertname"]:
		return false
	case source["outcome"] != target["outcome"], source["instance"] != target["instance"]:
		return false
	case source["severity"] != target["severity"]:
		return source["severity"] != info
	case source["worsened"] != "":
		return target["worsened"] == "" && target["baseline"] == learned
	case source["window"] == "":
		return false
	default:
		return windowClass(source["window"]) < windowClass(target["window"])
	}
}

func TestAlertmanagerInhibitsRedundantAlerts(t *testing.T) {
	config := shippedAlertmanagerConfig(t)
	for name, cfg := range testutil.SampleMap(1, routingConfigs()) {
		t.Run(name, func(t *testing.T) {
			var all []map[string]string
			for _, a := range AlertRules(cfg) {
				labelSet := firingLabels(a)
				if labelSet["outcome"] != "" { // the segment alert fires separately for each of its two rates
					labelSet["outcome"] = "abandoned"
					all = append(all, maps.Clone(labelSet))
					labelSet["outcome"] = "escalated"
				}
				all = append(all, labelSet)
				if slices.Contains(a.Expr.Labels(), "worsened") {
					worsened := maps.Clone(labelSet)
					worsened["worsened"] = "once"
					all = append(all, worsened)
				}
			}
			for _, source := range all {
				wholeJob := slices.Contains(exporterOutages, source["alertname"])
				for _, target := range all {
					want := shouldInhibit(source, target)
					require.Equal(t, want, config.inhibits(source, target), "%s inhibits %s", source, target)
					for label, value := range target {
						if value == "one" && source[label] == "one" { // both alerts have this label
							other := maps.Clone(target)
							other[label] = "another"
							ignored := wholeJob && label != "job" && !slices.Contains(namedLabels, label)
							require.Equal(t, want && ignored, config.inhibits(source, other), "%s inhibits %s", source, other)
						}
					}
				}
			}
		})
	}
}
