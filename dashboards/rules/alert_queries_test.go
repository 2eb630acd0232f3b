package rules

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// withExternalCluster adds a label to the output of every rule, as vmalert does with -external.label.
func withExternalCluster(file ruleFile) ruleFile {
	for _, group := range file.Groups {
		for i, r := range group.Rules {
			group.Rules[i].Labels = map[string]string{"cluster": "external"}
			maps.Copy(group.Rules[i].Labels, r.Labels)
		}
	}
	return file
}

// withExporter adds a ready exporter for the first series, unless the history has an exporter.
func (h history) withExporter() history {
	if slices.ContainsFunc(h.History, func(s promql.Series) bool { return s.Metric.Get("__name__") == self.Ready.Name }) {
		return h
	}
	target := h.History[0].Metric.MatchLabels(true, "cluster", "namespace", "job")
	ready := promql.Series{Metric: labels.NewBuilder(target).Set("__name__", self.Ready.Name).Labels()}
	for _, point := range h.History[0].Floats {
		ready.Floats = append(ready.Floats, promql.FPoint{T: point.T, F: 1})
	}
	return history{append(slices.Clone(h.History), ready)}
}

// evaluateWithBothRulers is like evaluate, and also checks that an external cluster label changes no alert.
func (h history) evaluateWithBothRulers(t *testing.T, alerts []*Alert, from, until, every time.Duration) []promtest.Alert {
	t.Helper()
	result := h.evaluate(t, alerts, from, until, every)
	if h.History[0].Metric.Has("cluster") {
		return result
	}
	describe := func(list []promtest.Alert) (lines []string) {
		for _, a := range list {
			lines = append(lines, fmt.Sprint(a.Labels.MatchLabels(false, "cluster"), a.From, a.Until))
		}
		return lines
	}
	external := h.withExporter().evaluateFile(t, withExternalCluster(fileOf(alerts)), from, until, every)
	assert.ElementsMatch(t, describe(result), describe(external), "with an external cluster label")
	return result
}

func TestAlertsAndTheirFactsSurviveAnExternalCluster(t *testing.T) {
	h := handoverBot(t, "a", 400, 0.1, phase{6, 400, 0.5}).withExporter()
	file := withExternalCluster(fileOf(rulesNamed(t, handoverAlert, forAllBots(handoverAlert, "severity: critical"))))

	alerts := h.evaluateFile(t, file, onset, onset+6*time.Hour, coarseStep)

	require.Equal(t, "learned critical", kindsOf(alerts))
	assert.Contains(t, alerts[0].Annotation(t, "summary", afterEpoch(onset+5*time.Hour)), "1000 of 2000 chats")
	assert.NotContains(t, alerts[0].Annotation(t, "dashboard_url", alerts[0].From), "from=now")
}

func TestAlertOfOneClusterDoesNotSpreadToUnlabeledSeries(t *testing.T) {
	broken := handoverBot(t, "a", 40, 0.5, phase{6, 40, 0.5}).withExporter().labeled("cluster", "remote")
	healthy := handoverBot(t, "a", 40, 0.1).withExporter()

	alerts := history{slices.Concat(broken.History, healthy.History)}.afterOnset(t, "alerts: {"+handoverAlert+": {severity: critical}}", 6)

	require.Equal(t, "fixed critical", kindsOf(alerts))
	for _, a := range alerts {
		assert.Equal(t, "remote", a.Labels.Get("cluster"))
	}
}
