package main

import (
	"bytes"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/backfill"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promserver"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// scenarioRule is a recording rule from a generated rule file.
type scenarioRule struct {
	Record, Expr string
	Labels       map[string]string
}

// writeRuleResults evaluates the generated rules over the scrapes in a data directory, and adds
// their results to it. Alerts are evaluated only during the recent part of the history.
func (s scenario) writeRuleResults(t *testing.T, program, data string, cfg dashboards.Config) {
	t.Helper()
	periods := s.periods()
	s.writeAlerts(t, data, cfg.Rules, periods[len(periods)-1])
	for _, r := range scenarioRules(t, cfg) {
		addResults(t, r.Record, program, data, func(t *testing.T, api v1.API, results seriesSet) {
			for _, p := range periods {
				for from := p.From; !from.After(p.Until); from = from.Add(oneWeek) { // Prometheus limits the steps of a query
					until := slices.MinFunc([]time.Time{from.Add(oneWeek - p.Step), p.Until}, time.Time.Compare)
					for _, series := range r.evaluate(t, api, v1.Range{Start: from, End: until, Step: p.Step}) {
						name := r.labelsOf(series.Metric)
						for _, sample := range series.Values {
							results.add(name, sample.Timestamp.Time(), float64(sample.Value))
						}
					}
				}
			}
		})
	}
}

// isAlertState reports whether a metric is written by alerts or by their own recording rules.
var isAlertState = regexp.MustCompile(`^(ALERTS|window:|kpi:)`).MatchString

// writeAlerts adds the state of the alerts in a period to a data directory.
func (s scenario) writeAlerts(t *testing.T, data string, cfg rules.Config, period backfill.Range) {
	t.Helper()
	loaded := promtest.LoadRules(t, generatedRules(t, cfg), ".+")
	server := promtest.Server{From: period.From, Until: period.Until, Interval: period.Step}
	evaluation := loaded.Evaluate(t, readBlocks(t, data, loaded.Reads), server)
	results := seriesSet{}
	for _, series := range slices.Concat(evaluation.History(), evaluation.ActiveSince()) {
		if isAlertState(series.Metric.Get(model.MetricNameLabel)) {
			results[series.Metric.Hash()] = &series
		}
	}
	results.write(t, data)
	if s.alert != "" {
		firing := results.history().At(t, fmt.Sprintf(`ALERTS{alertname=%q,alertstate="firing"}`, s.alert), period.Until)
		require.NotEmpty(t, firing, "the scenario must cause %s", s.alert)
	}
}

// scenarioRules returns the recording rules that the dashboards depend on. The other recording rules
// would take long to evaluate and change no screenshot.
func scenarioRules(t *testing.T, cfg dashboards.Config) (records []scenarioRule) {
	t.Helper()
	files, err := generate(cfg)
	require.NoError(t, err)
	var (
		queries []byte
		all     []scenarioRule
	)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		switch path.Dir(name) {
		case "grafana/dashboards":
			queries = append(queries, files[name]...)
		case "prometheus/rules":
			var file struct {
				Groups []struct{ Rules []scenarioRule }
			}
			require.NoError(t, yaml.Unmarshal(files[name], &file))
			for _, g := range file.Groups {
				all = append(all, g.Rules...)
			}
		}
	}
	var addDependencies func(queries []byte)
	added := map[int]bool{}
	addDependencies = func(queries []byte) {
		for i, r := range all {
			if r.Record != "" && !isAlertState(r.Record) && !added[i] && bytes.Contains(queries, []byte(r.Record)) {
				added[i] = true
				addDependencies([]byte(r.Expr))
				records = append(records, r)
			}
		}
	}
	addDependencies(queries)
	return records
}

// addResults starts Prometheus on a data directory and calls compute. After Prometheus has stopped,
// it adds the computed series to the directory, so that the next rule can read them.
func addResults(t *testing.T, name, program, data string, compute func(*testing.T, v1.API, seriesSet)) {
	t.Helper()
	results := seriesSet{}
	require.True(t, t.Run(name, func(t *testing.T) {
		server := promServer{promserver.Start(t, promserver.Options{Program: program, DataDir: data, Flags: []string{
			"--storage.tsdb.retention.time=1y", "--query.timeout=1h",
			"--storage.tsdb.block-reload-interval=1d", // postpones compaction
		}})}
		compute(t, server.api(t), results)
	}))
	results.write(t, data)
}

func (r scenarioRule) evaluate(t *testing.T, api v1.API, steps v1.Range) model.Matrix {
	t.Helper()
	result, _, _, err := api.QueryRange(t.Context(), r.Expr, steps)
	require.NoError(t, err, r.Expr)
	return result.(model.Matrix)
}

// labelsOf returns the labels that the rule gives to a result of its query.
func (r scenarioRule) labelsOf(result model.Metric) labels.Labels {
	b := labels.NewBuilder(labels.EmptyLabels())
	for name, value := range result {
		b.Set(string(name), string(value))
	}
	for name, value := range r.Labels {
		b.Set(name, value)
	}
	return b.Set(model.MetricNameLabel, r.Record).Labels()
}
