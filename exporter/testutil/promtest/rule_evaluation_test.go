package promtest

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
)

const exampleRules = `
groups:
  - name: first
    rules:
      - {record: high, expr: 'level{kpi="a"} > 5'}
      - {record: recent, expr: 'sum by (bot) (count_over_time(ALERTS{alertname="Held"}[10m]))'}
      - {record: earlier, expr: 'count by (bot) (ALERTS{alertname="Held"} offset 3m)'}
      - {record: holding, expr: 'recent < 7 and on (bot) ALERTS{alertname="Held"}'}
      - alert: Plain
        expr: high{kpi="a"}
        for: 2m
        keep_firing_for: 3m
      - alert: Held
        expr: |-
          max by (bot) (high{kpi="a"} > 7 unless on (bot) ALERTS{alertname="Plain", alertstate="firing"}) unless earlier
          or holding
        for: 1m
        keep_firing_for: 2m
        labels: {team: '{{ $labels.bot }}-team'}
        annotations: {summary: '{{ $labels.bot }}: {{ $value }} after {{ query "sum(recent)" | first | value }}'}
  - name: second
    rules:
      - {record: high, expr: 'level{kpi="b"} > 5'}
      - {alert: Old, expr: level offset 1d}
`

var exampleFiles = map[string][]byte{"prometheus/rules/example.yml": []byte(exampleRules)}

func minute(n int) time.Time { return time.Unix(int64(n)*60, 0).UTC() }

type object = map[string]any

func TestEvaluationAgreesWithPromtool(t *testing.T) {
	promtool := os.Getenv("PROMTOOL")
	if promtool == "" {
		t.Skip("PROMTOOL is not set")
	}
	const minutes = 400
	random := rand.New(rand.NewPCG(1, 1))
	var history History
	var inputs, queries, alerts []object
	for _, series := range []string{`level{kpi="a",bot="shop"}`, `level{kpi="a",bot="bank"}`} {
		values := ""
		for range minutes {
			values += fmt.Sprintf(" %dx%d", random.IntN(10), random.IntN(5))
		}
		history.Load(t, time.Minute, series+values)
		inputs = append(inputs, object{"series": series, "values": values})
	}
	evaluation := LoadRules(t, exampleFiles, "Plain|Held").Evaluate(t, history, Server{From: minute(0), Until: minute(minutes)})
	require.Greater(t, len(evaluation.Alerts()), 30)

	for n := range minutes {
		const everything = `{__name__=~".+", __name__!="ALERTS_FOR_STATE"}`
		var samples, firing []object
		for _, s := range evaluation.History().At(t, everything, minute(n)) {
			samples = append(samples, object{"labels": s.Metric.String(), "value": s.F})
		}
		for _, a := range evaluation.Alerts() {
			if a.Name == "Held" && !a.From.After(minute(n)) && a.Until.After(minute(n)) {
				annotations := object{"summary": a.Annotation(t, "summary", minute(n))}
				firing = append(firing, object{"exp_labels": a.Labels.Map(), "exp_annotations": annotations})
			}
		}
		queries = append(queries, object{"eval_time": fmt.Sprint(n, "m"), "expr": everything, "exp_samples": samples})
		alerts = append(alerts, object{"eval_time": fmt.Sprint(n, "m"), "alertname": "Held", "exp_alerts": firing})
	}
	test, err := yaml.Marshal(object{
		"rule_files": []string{"rules.yml"},
		"tests":      []object{{"input_series": inputs, "promql_expr_test": queries, "alert_rule_test": alerts}},
	})
	require.NoError(t, err)
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "rules.yml"), []byte(exampleRules), 0o600))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "test.yml"), test, 0o600))
	out, err := exec.CommandContext(t.Context(), promtool, "test", "rules", filepath.Join(dir, "test.yml")).CombinedOutput()
	require.NoError(t, err, "%s", out)
}

func TestOnlyTheInputsOfTheSelectedAlertsAreRead(t *testing.T) {
	level := labels.FromStrings("__name__", "level", "kpi", "a")
	assert.True(t, LoadRules(t, exampleFiles, "Plain").Reads(level), "a recording rule reads it for the alert")
	assert.False(t, LoadRules(t, exampleFiles, "Old").Reads(labels.FromStrings("__name__", "high")))
}

func TestAlertExpiresDuringDowntimeAndIsPendingAfterIt(t *testing.T) {
	var history History
	history.Load(t, time.Minute, `level{kpi="a"} 9x39 0x20`)
	down := func(at time.Time) bool { return at.After(minute(10)) && at.Before(minute(20)) }
	server := Server{From: minute(0), Until: minute(60), Down: down}
	var periods [][2]int
	for _, a := range LoadRules(t, exampleFiles, "Plain").Evaluate(t, history, server).Alerts() {
		periods = append(periods, [2]int{a.From.Minute(), a.Until.Minute()})
	}
	assert.Equal(t, [][2]int{{2, 14}, {22, 43}}, periods)
}

func TestRulesDoNotSeeSamplesBeyondTheRetention(t *testing.T) {
	var history History
	history.Load(t, time.Minute, `level 1x2000`)
	rules := LoadRules(t, exampleFiles, "Old")
	server := Server{From: minute(0), Until: minute(2000)}
	assert.Len(t, rules.Evaluate(t, history, server).Alerts(), 1)
	server.Retention = 12 * time.Hour
	assert.Empty(t, rules.Evaluate(t, history, server).Alerts())
}

func TestAlertIsActiveSinceItLastBecamePending(t *testing.T) {
	var history History
	history.Load(t, time.Minute, `level{kpi="a"} 9 9 0 9 9 9 0 9 0x4`)
	since := LoadRules(t, exampleFiles, "Plain").Evaluate(t, history, Server{From: minute(0), Until: minute(12)}).ActiveSince()
	require.InDelta(t, minute(3).Unix(), since.At(t, "ALERTS_FOR_STATE", minute(10))[0].F, 0)
	require.Empty(t, since.At(t, "ALERTS_FOR_STATE", minute(11)))
}

func TestAlertHoldsItselfAtAnyInterval(t *testing.T) {
	files := map[string][]byte{"prometheus/rules/held.yml": []byte(`groups: [{rules: [{alert: Held, expr: 'group(level > 5 or ALERTS)'}]}]`)}
	var history History
	history.Load(t, time.Minute, "level 9 0x60")
	for _, interval := range []time.Duration{time.Minute, 5 * time.Minute, 10 * time.Minute} {
		alerts := LoadRules(t, files, "Held").Evaluate(t, history, Server{From: minute(0), Until: minute(60), Interval: interval}).Alerts()
		require.Len(t, alerts, 1)
		require.Greater(t, alerts[0].Until, minute(60), "interval %s", interval)
	}
}
