package rules

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// labeled returns the history with another target label.
func (h history) labeled(name, value string) history {
	h.History = slices.Clone(h.History)
	for i, s := range h.History {
		h.History[i].Metric = labels.NewBuilder(s.Metric).Set(name, value).Labels()
	}
	return h
}

func TestEveryAlertKeepsTheTargetLabels(t *testing.T) {
	for config, want := range map[string][]string{"{}": {"cluster", "namespace"}, "replica_labels: [cluster]": {"namespace"}} {
		cfg, err := decodeConfig(config)
		require.NoError(t, err)
		thresholdsOnly := cfg
		thresholdsOnly.Alerts = withoutUsualValues().Alerts
		alerts := slices.Concat(AlertRules(cfg.withExampleBudget()), AlertRules(thresholdsOnly))
		for _, a := range alerts {
			assert.Subset(t, a.Expr.Labels(), want, "%s with %s", a.uid(), config)
			if !slices.Contains(a.Expr.Labels(), "instance") {
				assert.Equal(t, len(want) == 2, slices.Contains(a.Expr.Labels(), "cluster"), "%s with %s", a.uid(), config)
			}
			if a.Name != "BotCountedTwice" && a.Labels["budget"] == "" {
				assert.Contains(t, a.Expr.Labels(), promql.OtherTargetLabels.Name, a.uid())
			}
			if !slices.Contains([]string{"BotPartitionMissing", "BotPartitionsMixed", "BotReplicasDiverged"}, a.Name) {
				assert.NotContains(t, a.expr, " (job", "%s combines installations", a.uid())
			}
		}
		records, _, err := Rules(cfg)
		require.NoError(t, err)
		assert.NotContains(t, fmt.Sprint(records), "namespace", "released recorded series keep their labels")
	}
}

func TestNotificationHasTheFiguresOfItsOwnInstallation(t *testing.T) {
	small := handoverBot(t, "a", 40, 0.1, phase{6, 40, 0.5}).withExporter().labeled("site", `a.c\E"`)
	large := handoverBot(t, "a", 400, 0.1, phase{6, 400, 0.5}).withExporter().labeled("site", `abc\E"`)

	var summaries []string
	for _, alert := range (history{slices.Concat(small.History, large.History)}).afterOnset(t, "{}", 6) {
		summaries = append(summaries, alert.Labels.Get("site")+alert.Annotation(t, "summary", afterEpoch(onset+5*time.Hour)))
	}

	require.Len(t, summaries, 2)
	slices.Sort(summaries)
	assert.Contains(t, summaries[0], ": 100 of 200 chats")
	assert.Contains(t, summaries[1], ": 1000 of 2000 chats")
}

func TestExporterDownFiresForEachInstallationUnlessItWasRelabeled(t *testing.T) {
	const stops, runs, starts = "1x30 stale", "1x90", "_x32 1x58"
	ready := func(labels, values string) string { return fmt.Sprintf("bot_exporter_ready{%s} %s;", labels, values) }
	receiver := func(labels, values string) string {
		return fmt.Sprintf("bot_exporter_receive_events_total{%s} %s;", labels, values)
	}
	for name, c := range map[string]struct {
		alert, series string
		want          []string
	}{
		"production stops":   {"BotExporterDown", ready(`env="prod"`, stops) + ready(`env="staging"`, runs), []string{"prod"}},
		"one replica stops":  {"BotExporterDown", ready(`pod="a"`, stops) + ready(`pod="b"`, runs), nil},
		"new node":           {"BotExporterDown", ready(`node="a"`, stops) + ready(`node="b"`, starts), nil},
		"overlapping update": {"BotExporterDown", ready(`version="1"`, stops) + ready(`version="2"`, "_x27 1x63"), nil},
		"new node beside staging": {"BotExporterDown",
			ready(`env="prod",node="a"`, stops) + ready(`env="prod",node="b"`, starts) + ready(`env="staging"`, runs), nil},
		"production's receiver stops": {"BotReceiverDown", receiver(`env="prod"`, stops) + receiver(`env="staging"`, runs), []string{"prod"}},
		"receivers scale down":        {"BotReceiverDown", receiver(`node="a"`, stops) + receiver(`node="b"`, runs), nil},
	} {
		h := firingCase{interval: "1m", series: c.series}.history(t)
		var got []string
		for _, alert := range h.evaluate(t, rulesNamed(t, c.alert, "{}"), 0, 90*time.Minute, time.Minute) {
			got = append(got, alert.Labels.Get("env"))
		}
		assert.Equal(t, c.want, got, name)
	}
}

func TestBusyInstallationDoesNotHideTheIncidentOfAnother(t *testing.T) {
	for _, label := range []string{"cluster", "namespace", "env", "site"} {
		broken := handoverBot(t, "a", 40, 0.1, phase{6, 40, 0.5}).withExporter().labeled(label, "one")
		healthy := handoverBot(t, "a", 4000, 0.1).labeled(label, "another")

		alerts := history{slices.Concat(broken.History, healthy.History)}.afterOnset(t, "{}", 6)

		require.Len(t, alerts, 1, label)
		assert.Equal(t, "one", alerts[0].Labels.Get(label))
		assert.Contains(t, alerts[0].Annotation(t, "summary", afterEpoch(onset+5*time.Hour)), "100 of 200 chats")
		if label != "site" {
			assert.Contains(t, strings.ToLower(alerts[0].Annotation(t, "description", alerts[0].From)), " "+label+": one.")
		}
	}
}

func TestAlertsOnTargetsFireForTheRightNamespaces(t *testing.T) {
	const (
		a, b   = `namespace="a"`, `namespace="b"`
		budget = "budgets: [{amount: 10}]"
	)
	exporter := func(labels string, firstEvent, partitions int) string {
		return fmt.Sprintf("bot_exporter_ready{%s} 1x40; bot_exporter_first_event_timestamp_seconds{%[1]s} %dx40; "+
			"bot_exporter_partitions{%[1]s} %[3]dx40;", labels, firstEvent, partitions)
	}
	spends := func(labels string, cost int) string {
		return fmt.Sprintf(`bot_llm_calls_total{%s} 1x40; %s{%[1]s,currency="USD"} %[3]dx40;`, labels, collectors.LLMMonthCost.Name, cost)
	}
	digest := func(labels, basis string, hash int) string {
		return fmt.Sprintf("bot_exporter_state_digest{%s,basis=%q} %dx40; bot_exporter_state_digest_sequence{%[1]s,basis=%[2]q} 9x40;",
			labels, basis, hash)
	}
	reads := func(instance, ready, positions string) string {
		return fmt.Sprintf("bot_exporter_ready{%s,instance=%q} %s; bot_exporter_applied_sequence{%[1]s,instance=%[2]q} %[4]s;",
			a, instance, ready, positions)
	}
	busy := reads("0", "1x40", "500+9x40")
	half := exporter(a+`,partition="0"`, 5, 2)
	pair := exporter(a+`,replica="0"`, 5, 1) + exporter(a+`,replica="1"`, 5, 1)
	for name, c := range map[string]struct {
		alert, config, series string
		want                  []string
	}{
		"one is down":        {"BotExporterDown", "{}", exporter(a, 5, 1) + "bot_exporter_ready{" + b + "} 1x10", []string{"b"}},
		"spread partitions":  {"BotPartitionMissing", "{}", exporter(a+`,partition="0"`, 5, 2) + exporter(b+`,partition="1"`, 6, 2), nil},
		"missing partition":  {"BotPartitionMissing", "{}", exporter(a+`,partition="0"`, 5, 2), []string{"a"}},
		"mixed partitions":   {"BotPartitionsMixed", "{}", half + exporter(a, 5, 1), []string{"a"}},
		"spread and mixed":   {"BotPartitionsMixed", "{}", half + exporter(b+`,partition="1"`, 6, 4), []string{"b"}},
		"smaller staging":    {"BotPartitionsMixed", "{}", half + exporter(b, 6, 1), nil},
		"spread replicas":    {"BotReplicasDiverged", "{}", digest(a, "x", 1) + digest(b, "x", 2), []string{"a", "b"}},
		"other basis":        {"BotReplicasDiverged", "{}", digest(a, "x", 1) + digest(b, "y", 2), nil},
		"two streams":        {"BotReplicasDiverged", "{}", busy + reads("1", "1x40", "7+9x40"), []string{"a"}},
		"other first event":  {"BotReplicasDiverged", "{}", exporter(a+`,pod="0"`, 5, 1) + exporter(a+`,pod="1"`, 6, 1), []string{"a"}},
		"labeled streams":    {"BotReplicasDiverged", "{}", exporter(a+`,site="0"`, 5, 1) + exporter(a+`,site="1"`, 6, 1), nil},
		"staging by label":   {"BotPartitionsMixed", "{}", half + exporter(a+`,env="staging"`, 6, 1), nil},
		"later scrapes":      {"BotReplicasDiverged", "{}", busy + reads("1", "1x40", "508+9x40"), nil},
		"catching up":        {"BotReplicasDiverged", "{}", busy + reads("1", "0x40", "7+9x40"), nil},
		"new replica":        {"BotReplicasDiverged", "{}", busy + reads("1", "_x38 1x2", "_x38 850+9x2"), nil},
		"replaced stream":    {"BotReplicasDiverged", "{}", reads("0", "1x40", "500x35 1+1x4") + reads("1", "1x40", "500x36 2+1x3"), nil},
		"Prometheus pair":    {"BotCountedTwice", "{}", pair, []string{"a"}},
		"partly merged pair": {"BotCountedTwice", "replica_labels: [instance]", pair, []string{"a"}},
		"merged pair":        {"BotCountedTwice", "replica_labels: [replica]", pair, nil},
		"replicas":           {"BotCountedTwice", "{}", exporter(a+`,x="1",pod="0"`, 5, 1) + exporter(a+`,x="1",pod="1"`, 5, 1), nil},
		"separate copies":    {"BotCountedTwice", "{}", exporter(a, 5, 1) + exporter(b, 5, 1), nil},
		"other streams":      {"BotCountedTwice", "{}", exporter(`team="x"`, 5, 1) + exporter(`team="y"`, 6, 1), nil},
		"empty streams":      {"BotCountedTwice", "{}", exporter(`team="x"`, 0, 1) + exporter(`team="y"`, 0, 1), nil},
		"equal partitions":   {"BotCountedTwice", "{}", exporter(`partition="0"`, 5, 2) + exporter(`partition="1"`, 5, 2), nil},
		"budget of one":      {"BotBudgetExceeded", budget, spends(a, 12), []string{"a"}},
		"budget of both":     {"BotBudgetExceeded", budget, spends(a, 6) + spends(b, 6), []string{""}},
		"no classic histogram": {"BotSeriesNearLimit", "{}", "bot_questions_total{" + a + "} 0x40; bot_questions_total{" + b + "} 0x40; " +
			"bot_response_seconds_count{" + a + "} 0x40", []string{"b"}},
	} {
		h := firingCase{interval: "1m", series: c.series}.history(t)
		var got []string
		for _, alert := range h.evaluate(t, rulesNamed(t, c.alert, c.config), 0, 40*time.Minute, time.Minute) {
			got = append(got, alert.Labels.Get("namespace"))
		}
		assert.ElementsMatch(t, c.want, got, name)
	}
}
