package rules

import (
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// The numbers in this file trade delay against false alarms, so run "make check-alerts" after you change one.

// usualWindow is a period in which a KPI is compared with its usual value.
type usualWindow struct {
	length Duration
	step   Duration // a long window reads only one sample per step
	// A short window has more chances to fire by accident, and in a long window good and bad hours even out.
	// These factors for the variance and the tolerance make up for that.
	variance, tolerance float64
}

var usualWindows = []usualWindow{
	{length: 20 * minute, variance: 1.3, tolerance: 1.2},
	{length: hour, variance: 1.3, tolerance: 1.2},
	{length: 3 * hour, variance: 1, tolerance: 1},
	{length: 8 * hour, step: 10 * minute, variance: 0.9, tolerance: 1},
	{length: day, step: 30 * minute, variance: 0.7, tolerance: 0.9},
	{length: severalDays, step: hour, variance: 0.4, tolerance: 0.75},
	{length: week, step: 2 * hour, variance: 0.3, tolerance: 0.75},
}

// severalDays is how old the counters must be before the factors of the two longest windows are justified.
const severalDays = 3 * day

const (
	// chanceFactor is the number of standard deviations that chance can explain.
	chanceFactor = 4
	// Chance explains more than that in a small sample, so these failures and rating points are always allowed.
	spareFailures, sparePoints = 3, 5
	// A user who starts several chats dominates a small segment.
	spareSegmentChats = 9
	// calmDeviation is the deviation below which a KPI is close to its usual value.
	calmDeviation = 0.5
	// recoveryFactor is the number of standard deviations by which a window must be better than the incident. It is high,
	// because the variance rises in an incident, and a long incident has many chances to look recovered.
	// It is also the number of failures or points that are added to a small sample.
	recoveryFactor = 5
	// wholeWindow is the share of a window in which an alert must have fired before that window can end the alert.
	// A window that reaches further back would mistake the time before the incident for a recovery.
	wholeWindow = 0.9
)

// Series that the alerts' own recording rules write, besides those of [increaseOf].
var (
	deviationSeries = baselineSeries("window:bot_baseline:deviation")
	firedSeries     = baselineSeries("window:bot_alert:fired_ratio")
	sizeSeries      = baselineSeries("kpi:bot_incident:size")
	ongoingSeries   = baselineSeries("kpi:bot_incident:ongoing")
)

func baselineSeries(name string) *metric.Def {
	return &metric.Def{Name: name, Type: metric.TypeGauge, Labels: slices.Concat(alertSeries.Labels, []metric.Label{collectors.BaselineKPI})}
}

// increaseOf returns the recorded series that holds a counter's increase in each window, such as window:bot_baseline:observed.
func increaseOf(counter *metric.Def) *metric.Def {
	words := strings.Split(counter.Name, "_")
	return baselineSeries("window:bot_baseline:" + words[len(words)-2])
}

// sums holds the queries for the increases of a baseline's counters.
type sums struct{ observations, observed, expected, variance, tolerance promql.Expr }

func sumsOf(increase func(counter *metric.Def) promql.Expr) sums {
	return sums{
		observations: increase(collectors.BaselineObservations),
		observed:     increase(collectors.BaselineObserved),
		expected:     increase(collectors.BaselineExpected),
		variance:     increase(collectors.BaselineVariance),
		tolerance:    increase(collectors.BaselineTolerance),
	}
}

// comparison builds the queries that compare one KPI with its usual value.
type comparison struct {
	selection
	baseline *collectors.Baseline
}

// forAllBots returns the comparison without an override's matchers. All overrides share the recording rules.
func (c comparison) forAllBots() comparison {
	c.scope.BotChannel = nil
	return c
}

// subject returns the labels for which the alert fires separately, followed by the given labels.
func (c comparison) subject(more ...metric.Label) []metric.Label {
	return slices.Concat(c.perBot(), c.baseline.Per, more)
}

func (c comparison) isRating() bool { return c.baseline.Scale.Best > c.baseline.Scale.Worst }

// increase returns a counter's increase in a window for each exporter.
func (c comparison) increase(counter *metric.Def, w usualWindow) promql.Expr {
	window := w.length.window()
	if w.step > 0 {
		window += ":" + w.step.window()
	}
	e := c.scope.Of(counter).Is(collectors.BaselineKPI, c.baseline.Name).MeanIncrease(window)
	factors := map[*metric.Def]float64{collectors.BaselineVariance: w.variance, collectors.BaselineTolerance: w.tolerance}
	if factor, ok := factors[counter]; ok && factor != 1 {
		return promql.Number(factor).Mul(e)
	}
	return e
}

// olderThan selects the counters that existed the given time ago.
func (c comparison) olderThan(age Duration) promql.Selector {
	return c.scope.Of(collectors.BaselineObservations).Is(collectors.BaselineKPI, c.baseline.Name).Ago(age.window())
}

// inlined returns the sums in one window, for queries that cannot read recorded series.
func (c comparison) inlined(w usualWindow) sums {
	return sumsOf(func(counter *metric.Def) promql.Expr { return c.increase(counter, w).Sum(c.subject()...) })
}

// recorded returns the recorded sums in the given windows, or in all windows if none are given.
func (c comparison) recorded(windows ...Duration) sums {
	return sumsOf(func(counter *metric.Def) promql.Expr { return c.series(increaseOf(counter), windows...).Each() })
}

// series selects the KPI's part of a recorded series.
func (c comparison) series(d *metric.Def, windows ...Duration) promql.Selector {
	series := c.ruleOutput(d).Is(collectors.BaselineKPI, c.baseline.Name)
	if len(windows) == 0 {
		return series
	}
	var names []string
	for _, w := range windows {
		names = append(names, w.String())
	}
	return series.Is(alertWindow, names...)
}

// fired returns the share of each window in which the given alerts fired. A window in which they did not fire has no result.
func (c comparison) fired(kind string, names ...string) promql.Expr {
	return c.series(firedSeries).Is(alertName, names...).Is(alertBaseline, kind).Each()
}

// duringAlert keeps the windows that began after a rule of the alert started firing.
func (c comparison) duringAlert(windows promql.Expr, kind string) promql.Expr {
	return windows.And(c.fired(kind, c.spec.key).Where(">", wholeWindow), c.subject(alertWindow)...)
}

// excess returns how much worse than expected the observations were in total.
func (c comparison) excess(s sums) promql.Expr {
	if c.isRating() {
		return s.expected.Sub(s.observed)
	}
	return s.observed.Sub(s.expected)
}

func (c comparison) spare() float64 {
	switch {
	case c.isRating():
		return sparePoints
	case c.baseline == collectors.SegmentBaseline:
		return spareSegmentChats
	}
	return spareFailures
}

// deviation returns the excess as a multiple of what chance and an ordinary bad day can explain.
func (c comparison) deviation(s sums) promql.Expr {
	chance := promql.Number(chanceFactor).Squared().Mul(s.variance)
	return c.excess(s).Div(promql.Number(c.spare()).Add(chance.Add(s.tolerance.Squared()).Func("sqrt")))
}
