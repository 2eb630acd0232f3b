package rules

import (
	"math"
	"slices"
	"strings"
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

// withBaselines adds the gauges that an exporter derives from the history's KPIs, which have a sample at every step.
func (h history) withBaselines(t *testing.T, step, until time.Duration) history {
	t.Helper()
	var monitor baseline.Monitor
	var subjects []*monitored
	for _, module := range catalog() {
		for _, b := range module.Baselines {
			for _, m := range b.Measures {
				if m.KPI.Denominator.Series == nil { // only events can feed this baseline
					continue
				}
				by := slices.Concat(perBot, []metric.Label{queries.Instance}, b.Per[:min(len(b.Per), 1)])
				total := func(c collectors.Count) queries.Expr { return queries.Rules().Series(c.Series[0]).Each().Sum(by...) }
				counts := total(m.KPI.Denominator)
				sums := queries.Number(0).Mul(counts)
				if !b.Volume {
					sums = total(m.KPI.Numerator).Or(sums).And(counts)
				}
				if b.Scale == baseline.Score {
					sums = queries.Number(100).Mul(sums)
				}
				allSums := h.Over(t, mustPromQL(sums), afterEpoch(0), afterEpoch(until), step)
				for i, s := range h.Over(t, mustPromQL(counts), afterEpoch(0), afterEpoch(until), step) {
					if s.Metric.Get("segment") != metric.Other {
						subjects = append(subjects, &monitored{
							Subject: monitor.Add(&b.Spec, s.Metric.Get("bot"), s.Metric.Get("channel")), baseline: b,
							labels: labels.NewBuilder(s.Metric).Set("kpi", b.Name).Set("outcome", m.Outcome).Labels(),
							counts: s.Floats, sums: allSums[i].Floats, gauges: map[gauge][]promql.FPoint{},
						})
					}
				}
			}
		}
	}
	for now := int64(0); now <= int64(until); now += int64(step) {
		monitor.Advance(now - 1)
		for _, s := range subjects {
			s.observeUntil(now)
		}
		monitor.Advance(now)
		for _, s := range subjects {
			s.scrape(now)
		}
	}
	result := history{slices.Clone(h.History)}
	for _, s := range subjects {
		if s.labels.Has("segment") && !s.HasHadIncident(0) {
			continue // it cannot fire, and evaluating hundreds of such segments is slow
		}
		for g, points := range s.gauges {
			id := labels.NewBuilder(s.labels).Set("__name__", g.def.Name).Set(g.label, g.value).Labels()
			if !slices.Contains(g.def.LabelNames(), "kpi") {
				id = labels.NewBuilder(id).Del("kpi").Labels()
			}
			result.History = append(result.History, promql.Series{Metric: id, Floats: points})
		}
	}
	return result
}

// monitored feeds the samples of two counters to a subject, and collects the samples of its gauges.
type monitored struct {
	*baseline.Subject
	baseline     *collectors.Baseline
	labels       labels.Labels
	counts, sums []promql.FPoint
	next         int
	gauges       map[gauge][]promql.FPoint
}

type gauge struct {
	def          *metric.Def
	label, value string
}

func (s *monitored) observeUntil(now int64) {
	for ; s.next < len(s.counts) && s.counts[s.next].T <= now/1e6; s.next++ {
		increase := func(total []promql.FPoint) uint32 {
			return uint32(max(math.Round(total[s.next].F)-math.Round(total[max(s.next-1, 0)].F), 0))
		}
		if count, sum := increase(s.counts), increase(s.sums); count+sum > 0 {
			s.Observe(now-1, count, sum)
		}
	}
}

func (s *monitored) scrape(now int64) {
	add := func(g gauge, value float64) { s.gauges[g] = append(s.gauges[g], promql.FPoint{T: now / 1e6, F: value}) }
	for i, test := range s.baseline.Tests {
		status := s.Status(i, now)
		direction := s.baseline.Direction(test)
		add(gauge{collectors.BaselineDeviation, "direction", direction}, status.Deviation)
		if s.HasHadIncident(i) {
			add(gauge{collectors.IncidentExplained, "direction", direction}, status.Explained)
			add(gauge{collectors.IncidentStart, "direction", direction}, float64(status.Start/1e9))
			add(gauge{collectors.IncidentObservations, "direction", direction}, status.Observations)
			add(gauge{collectors.IncidentObserved, "direction", direction}, status.Observed)
			add(gauge{collectors.IncidentExpected, "direction", direction}, status.Expected)
		}
	}
	for i, times := range collectors.Worsened.Values {
		if s.HasWorsened(i) {
			add(gauge{collectors.IncidentWorsening, "worsened", times}, s.Status(0, now).Worsened[i])
		}
	}
	if !s.baseline.GaugesOnly {
		add(gauge{def: collectors.BaselineObserved}, s.Totals().Observed)
		add(gauge{def: collectors.BaselineExpected}, s.Totals().Expected)
	}
	if s.baseline.Threshold.Value > 0 {
		add(gauge{def: collectors.RecentRate}, s.Recent(now))
		add(gauge{def: collectors.ThresholdApplies}, map[bool]float64{true: 1}[s.ThresholdApplies(now)])
	}
	if s.baseline.Volume {
		silence := s.Silence(now)
		add(gauge{def: collectors.Silence}, silence.Length.Truncate(time.Second).Seconds())
		add(gauge{collectors.SilenceUsual, "onset", collectors.AnyOnset}, silence.Usual)
		add(gauge{collectors.SilenceUsual, "onset", collectors.SuddenOnset}, silence.Interrupted)
		add(gauge{collectors.SilenceUsual, "onset", collectors.BusyOnset}, silence.Initial)
	}
}

// evaluate runs alerts, and returns the periods in which they fire.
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

// notifications returns the severity of each alert, followed by "resolved" if it has ended.
func (h history) notifications(t *testing.T, alerts []*Alert, from, until, every Duration) string {
	t.Helper()
	var words []string
	for _, a := range h.evaluateWithBothRulers(t, alerts, time.Duration(from), time.Duration(until), time.Duration(every)) {
		words = append(words, a.Labels.Get("severity"))
		if !a.Until.After(afterEpoch(time.Duration(until))) {
			words = append(words, "resolved")
		}
	}
	return strings.Join(words, " ")
}
