package rules

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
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

// windowClass classifies an alert's window as a few minutes (0), up to an hour (1), hours (2) or
// days (3).
func windowClass(window string) int {
	d, err := model.ParseDuration(window)
	switch {
	case window == "last week":
		return 3
	case window == "now" || err == nil && time.Duration(d) < 20*time.Minute:
		return 0
	case time.Duration(d) <= time.Hour:
		return 1
	case time.Duration(d) < 24*time.Hour:
		return 2
	default:
		return 3
	}
}

// pagingAlerts lists the Grafana UIDs of the alerts that page the on-call engineer.
const pagingAlerts = `bot-events-all-rejected bot-events-lost bot-exporter-down bot-exporter-not-ready bot-partition-missing bot-receiver-down bot-silent-10m
	bot-silent-45m bot-stream-identity-broken bot-stream-unread bot-traffic-stopped-50m bot-traffic-stopped-8m`

// Alerts on the exporter, the stream, missing traffic, LLMs and tools go to the operations team,
// and the other KPI alerts go to the bot's team. Critical alerts also go to the pager. The test
// also checks which alerts inhibit each other.
func TestAlertmanagerRoutesAndInhibitsAlerts(t *testing.T) {
	b, err := os.ReadFile(deploy + "/alertmanager/alertmanager.yml")
	require.NoError(t, err)
	var file struct {
		Route   route
		Inhibit []struct {
			Source matchers `yaml:"source_matchers"`
			Target matchers `yaml:"target_matchers"`
			Equal  []string
		} `yaml:"inhibit_rules"`
	}
	require.NoError(t, yaml.Unmarshal(b, &file))
	require.Equal(t, []string{"alertname", "job", "bot"}, file.Route.GroupBy)
	require.Positive(t, file.Route.Wait)
	require.Less(t, file.Route.Wait, file.Route.Interval)
	require.Less(t, file.Route.Interval, file.Route.Repeat)
	inhibits := func(source, target map[string]string) bool {
		for _, r := range file.Inhibit {
			if r.Source.match(source) && r.Target.match(target) && !slices.ContainsFunc(r.Equal, func(l string) bool { return source[l] != target[l] }) {
				return true
			}
		}
		return false
	}

	_, alerts, err := Rules(Defaults())
	require.NoError(t, err)
	var all []map[string]string
	for _, a := range alerts {
		labelSet := maps.Clone(a.prometheusRule(Defaults()).Labels)
		labelSet["alertname"] = a.Name
		for _, label := range a.Expr.Labels() {
			labelSet[label] = "one"
		}
		if labelSet["outcome"] != "" { // the segment alert fires separately for each of its two rates
			labelSet["outcome"] = "abandoned"
			all = append(all, maps.Clone(labelSet))
			labelSet["outcome"] = "escalated"
		}
		all = append(all, labelSet)

		var receivers, want []string
		for _, r := range file.Route.Routes {
			if r.Matchers.match(labelSet) {
				receivers = append(receivers, r.Receiver)
				if !r.Continue {
					break
				}
			}
		}
		if slices.Contains(strings.Fields(pagingAlerts), a.uid()) {
			want = append(want, "pager")
		}
		operations := slices.Contains([]string{"exporter", "stream", "traffic", "llm", "tools"}, a.Module)
		want = append(want, map[bool]string{true: "operations", false: "assistant"}[operations])
		require.Equal(t, want, receivers, a.Name)
	}
	exporterOutages := []string{"BotExporterDown", "BotExporterNotReady", "BotExporterLagging", "BotStreamIdentityBroken"}
	botWide := map[string][]string{"escalated": {"BotHandoverRateHigh"}, "abandoned": {"BotChatsAbandoned", "BotSilent"}}
	for _, source := range all {
		for _, target := range all {
			want := slices.Contains(exporterOutages, source["alertname"]) && target["module"] != "exporter" ||
				slices.Contains(botWide[target["outcome"]], source["alertname"]) ||
				source["alertname"] == target["alertname"] && source["outcome"] == target["outcome"] &&
					source["window"] != "" && windowClass(source["window"]) < windowClass(target["window"])
			require.Equal(t, want, inhibits(source, target), "%s inhibits %s", source, target)
			for label, value := range target {
				if value == "one" && source[label] == "one" { // both alerts have this label
					other := maps.Clone(target)
					other[label] = "another"
					require.Equal(t, want && label != "job" && slices.Contains(exporterOutages, source["alertname"]), inhibits(source, other), "%s inhibits %s", source, other)
				}
			}
		}
	}
}
