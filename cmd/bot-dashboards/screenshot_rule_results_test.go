package main

import (
	"bytes"
	"cmp"
	"maps"
	"path"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promserver"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// scenarioRule is a recording rule or an alerting rule from a generated rule file.
type scenarioRule struct {
	Record, Alert, Expr string
	For                 model.Duration
	KeepFiringFor       model.Duration `yaml:"keep_firing_for"`
	Labels              map[string]string
}

// writeRuleResults evaluates the generated rules over the scrapes in a data directory, and adds
// their results to it. Alerts are evaluated only during the recent part of the history.
func (s scenario) writeRuleResults(t *testing.T, program, data string, cfg dashboards.Config) {
	t.Helper()
	records, alerts := scenarioRules(t, cfg)
	periods := s.periods()
	for _, r := range records {
		addResults(t, r.Record, program, data, func(t *testing.T, api v1.API, results seriesSet) {
			for _, p := range periods {
				for from := p.From; !from.After(p.Until); from = from.Add(oneWeek) { // Prometheus limits the steps of a query
					until := slices.MinFunc([]time.Time{from.Add(oneWeek - p.Step), p.Until}, time.Time.Compare)
					for _, series := range r.evaluate(t, api, v1.Range{Start: from, End: until, Step: p.Step}) {
						name := r.labelsOf(series.Metric, model.MetricNameLabel, r.Record)
						for _, sample := range series.Values {
							results.add(name, sample.Timestamp.Time(), float64(sample.Value))
						}
					}
				}
			}
		})
	}
	addResults(t, "alerts", program, data, func(t *testing.T, api v1.API, results seriesSet) {
		recent := periods[len(periods)-1]
		steps := v1.Range{Start: recent.From, End: recent.Until, Step: recent.Step}
		var firing []string
		for _, r := range alerts {
			for _, series := range r.evaluate(t, api, steps) {
				if r.addAlertStates(results, series, steps) == "firing" {
					firing = append(firing, r.Alert)
				}
			}
		}
		if s.alert != "" {
			require.Contains(t, firing, s.alert, "the scenario must cause its alert")
		}
	})
}

// scenarioRules returns all alerting rules, and the recording rules that the alerts or dashboards
// depend on. The other recording rules would take long to evaluate and change no screenshot.
func scenarioRules(t *testing.T, cfg dashboards.Config) (records, alerts []scenarioRule) {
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
			if r.Record != "" && !added[i] && bytes.Contains(queries, []byte(r.Record)) {
				added[i] = true
				addDependencies([]byte(r.Expr))
				records = append(records, r)
			}
		}
	}
	for _, r := range all {
		if r.Alert != "" {
			alerts, queries = append(alerts, r), append(queries, r.Expr...)
		}
	}
	addDependencies(queries)
	return records, alerts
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

// labelsOf returns the labels that the rule gives to a result of its query, plus one more label.
func (r scenarioRule) labelsOf(result model.Metric, name, value string) labels.Labels {
	b := labels.NewBuilder(labels.EmptyLabels())
	for name, value := range result {
		b.Set(string(name), string(value))
	}
	for name, value := range r.Labels {
		b.Set(name, value)
	}
	return b.Set(name, value).Labels()
}

// addAlertStates adds the series ALERTS and ALERTS_FOR_STATE that Prometheus would have written for
// one result of the rule's query. It returns the last state, which is empty for an inactive alert.
func (r scenarioRule) addAlertStates(results seriesSet, result *model.SampleStream, steps v1.Range) (state string) {
	alert := r.labelsOf(result.Metric, model.AlertNameLabel, r.Alert)
	forState := labels.NewBuilder(alert).Set(model.MetricNameLabel, "ALERTS_FOR_STATE").Labels()
	inState := func(state string) labels.Labels {
		return labels.NewBuilder(alert).Set(model.MetricNameLabel, "ALERTS").Set("alertstate", state).Labels()
	}
	var active, cleared time.Time // when the condition became true, and when it last became false
	for at, samples := steps.Start, result.Values; !at.After(steps.End); at = at.Add(steps.Step) {
		previous := state
		if len(samples) > 0 && samples[0].Timestamp.Time().Equal(at) {
			samples, cleared = samples[1:], at.Add(steps.Step)
			if state == "" {
				state, active = "pending", at
			}
			if at.Sub(active) >= time.Duration(r.For) {
				state = "firing"
			}
		} else if state == "pending" || at.Sub(cleared) >= time.Duration(r.KeepFiringFor) {
			state = ""
		}
		if previous != "" && previous != state {
			results.markStale(inState(previous), at)
		}
		if state != "" {
			results.add(inState(state), at, 1)
			results.add(forState, at, float64(active.Unix()))
		} else if previous != "" {
			results.markStale(forState, at)
		}
	}
	return state
}

func TestScenarioAlertsWaitAndKeepFiring(t *testing.T) {
	const (
		condition = "xx.xxx.x...." // one evaluation per minute; x means that the query has a result
		expected  = "pp.ppfffff.." // pending, firing or inactive
	)
	steps := v1.Range{Start: scenarioEnd, End: scenarioEnd.Add(time.Duration(len(condition)-1) * time.Minute), Step: time.Minute}
	minute := func(i int) time.Time { return steps.Start.Add(time.Duration(i) * time.Minute) }
	result := &model.SampleStream{}
	for i, c := range condition {
		if c == 'x' {
			result.Values = append(result.Values, model.SamplePair{Timestamp: model.TimeFromUnix(minute(i).Unix())})
		}
	}
	results := seriesSet{}
	rule := scenarioRule{Alert: "A", For: model.Duration(2 * time.Minute), KeepFiringFor: model.Duration(2 * time.Minute)}
	rule.addAlertStates(results, result, steps)
	var history promtest.History
	for _, s := range results {
		history = append(history, *s)
	}
	states := ""
	for i := range condition {
		state := ""
		for _, s := range history.At(t, "ALERTS", minute(i)) {
			state += s.Metric.Get("alertstate")[:1]
		}
		states += cmp.Or(state, ".")
	}
	require.Equal(t, expected, states)
	require.InDelta(t, minute(3).Unix(), history.At(t, "ALERTS_FOR_STATE", minute(9))[0].F, 0, "the time at which the alert became pending")
}
