package rules

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/baseline"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	queries "github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

func afterEpoch(d time.Duration) time.Time { return time.Unix(0, 0).Add(d) }

// withBaselines adds the counters that an exporter learns from the history's KPIs, which have a sample at every step.
func (h history) withBaselines(t *testing.T, step, until time.Duration) history {
	t.Helper()
	result := history{slices.Clone(h.History)}
	for _, module := range catalog() {
		for _, b := range module.Baselines {
			for _, m := range b.Measures {
				by := slices.Concat(perBot, []metric.Label{queries.Instance}, b.Per[:min(len(b.Per), 1)])
				counts := queries.Rules().Series(m.KPI.Denominator.Series[0]).Each().Sum(by...)
				sums := queries.Rules().Series(m.KPI.Numerator.Series[0]).Each().Sum(by...).Or(queries.Number(0).Mul(counts)).And(counts)
				allSums := h.Over(t, mustPromQL(sums), afterEpoch(0), afterEpoch(until), step)
				for i, s := range h.Over(t, mustPromQL(counts), afterEpoch(0), afterEpoch(until), step) {
					if s.Metric.Get("segment") != metric.Other {
						subject := labels.NewBuilder(s.Metric).Set("kpi", b.Name).Set("outcome", m.Outcome)
						result.History = append(result.History, learn(b.Scale, subject, s.Floats, allSums[i].Floats)...)
					}
				}
			}
		}
	}
	return result
}

func learn(scale baseline.Scale, subject *labels.Builder, counts, sums []promql.FPoint) (list []promql.Series) {
	for _, def := range collectors.BaselineMetrics {
		list = append(list, promql.Series{Metric: subject.Set("__name__", def.Name).Labels()})
	}
	profile := baseline.NewProfile(scale)
	for i, point := range counts {
		increase := func(total []promql.FPoint) uint32 {
			return uint32(max(math.Round(total[i].F)-math.Round(total[max(i-1, 0)].F), 0))
		}
		profile.Observe(time.UnixMilli(point.T-1).UnixNano(), increase(counts), increase(sums))
		s := profile.Totals()
		for k, total := range []float64{s.Observations, s.Observed, s.Expected, s.Variance, s.Tolerance} {
			list[k].Floats = append(list[k].Floats, promql.FPoint{T: point.T, F: total})
		}
	}
	return list
}

// evaluate runs alerts with their recording rules, and returns the periods in which they fire.
func (h history) evaluate(t *testing.T, alerts []*Alert, from, until, every time.Duration) []promtest.Alert {
	t.Helper()
	return h.evaluateFile(t, fileOf(alerts), from, until, every)
}

func fileOf(alerts []*Alert) (file ruleFile) {
	for _, module := range modules(alerts) {
		file.Groups = append(file.Groups, alertGroups(Defaults(), module, alerts)...)
	}
	return file
}

func (h history) evaluateFile(t *testing.T, file ruleFile, from, until, every time.Duration) []promtest.Alert {
	t.Helper()
	text, err := yaml.Marshal(file)
	require.NoError(t, err)
	rules := promtest.LoadRules(t, map[string][]byte{rulesDir + "test.yml": text}, ".+")
	return rules.Evaluate(t, h.History, promtest.Server{From: afterEpoch(from), Until: afterEpoch(until), Interval: every}).Alerts()
}

// transitions lists when each rule fires and resolves.
func (h history) transitions(t *testing.T, alerts []*Alert, from, until, every Duration) (list []string) {
	t.Helper()
	for _, a := range h.evaluateWithBothRulers(t, alerts, time.Duration(from), time.Duration(until), time.Duration(every)) {
		list = append(list, a.Labels.Get("severity")+" at "+a.From.Sub(afterEpoch(0)).String())
		if end := a.Until.Sub(afterEpoch(0)); end <= time.Duration(until) {
			list = append(list, "resolved at "+end.String())
		}
	}
	return list
}
