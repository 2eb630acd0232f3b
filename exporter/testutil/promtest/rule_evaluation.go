package promtest

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/value"
	"github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/require"
)

// Limits on the number of steps in one range query.
const (
	minSteps = 32
	maxSteps = 2048
)

var stale = math.Float64frombits(value.StaleNaN)

// Server describes the Prometheus server that evaluates rules.
type Server struct {
	// From and Until are the times of the first and the last evaluation. Nothing was recorded before From.
	From, Until time.Time
	// Interval applies to all groups. The default is the longest interval of any group. A longer interval
	// is a faster approximation, in which for is rounded to the nearest number of evaluations.
	Interval time.Duration
	// Retention, if set, is the age at which samples are deleted.
	Retention time.Duration
	// Down, if set, reports whether the server is stopped. A restart resets for and keep_firing_for,
	// although a real server restores a for of ten minutes or more.
	Down func(time.Time) bool
}

// Evaluation holds the results of rules in a period.
type Evaluation struct {
	rules   *Rules
	history History
	server  Server
	times   []int64 // of each step, in Unix milliseconds
	outputs map[*rule][]*output
}

// An output holds a rule's results for one set of labels. Its series have a sample for every step, which
// is a staleness marker if the rule wrote nothing. A step can therefore be repeated by overwriting it.
type output struct {
	result promql.Series // of the expression, with the rule's labels
	alert  *alertOutput  // nil for a recording rule
}

// A span is a range of steps that excludes the end.
type span struct{ start, end int }

// Evaluate runs the rules on scraped series, in the order of their files. A rule sees the current results
// of the rules before it, and the previous results of itself and the rules after it.
func (rs *Rules) Evaluate(t testing.TB, history History, server Server) *Evaluation {
	t.Helper()
	if server.Interval == 0 {
		for _, r := range rs.list {
			server.Interval = max(server.Interval, r.interval())
		}
	}
	e := &Evaluation{rules: rs, history: history, server: server, outputs: map[*rule][]*output{}}
	for at := server.From; !at.After(server.Until); at = at.Add(server.Interval) {
		if server.Down == nil || !server.Down(at) {
			e.times = append(e.times, at.UnixMilli())
		}
	}
	for _, stage := range rs.stages {
		e.evaluateStage(t, stage)
	}
	return e
}

// History returns the scraped series, the recorded series and ALERTS.
func (e *Evaluation) History() History {
	history := slices.Clone(e.history)
	for _, r := range e.rules.list {
		history = append(history, e.written(r)...)
	}
	return history
}

// SamplesPerMinute returns the rate at which the rules' expressions read samples at the end of the period.
func (e *Evaluation) SamplesPerMinute(t testing.TB) (total float64) {
	t.Helper()
	history := e.History()
	for _, r := range e.rules.list {
		total += float64(history.SamplesRead(t, r.Expr, e.server.Until)) / r.interval().Minutes()
	}
	return total
}

// evaluateStage uses range queries, because they are much faster than a query for each step. If results
// feed back into the stage, it assumes that they stay the same, and starts again after their first change.
func (e *Evaluation) evaluateStage(t testing.TB, stage []*rule) {
	var feedback []*rule
	for i, r := range stage {
		if slices.ContainsFunc(stage[:i+1], func(reader *rule) bool { return reader.reads(r) }) {
			feedback = append(feedback, r)
		}
	}
	length := maxSteps
	if len(feedback) > 0 {
		length = minSteps
	}
	for start := 0; start < len(e.times); {
		steps := e.nextSpan(start, length)
		for _, series := range e.written(feedback...) {
			fill(series, steps, valueBefore(series, start))
		}
		for _, r := range stage {
			e.evaluateRule(t, r, steps)
		}
		for _, series := range e.written(feedback...) {
			steps = untilFirstChange(series, steps)
		}
		if steps.end == start+length {
			length = min(2*length, maxSteps)
		} else if len(feedback) > 0 {
			length = minSteps
		}
		start = steps.end
	}
}

// nextSpan returns up to length steps in which the server neither restarts nor deletes samples.
func (e *Evaluation) nextSpan(start, length int) span {
	const deletionInterval = 2 * time.Hour
	if e.server.Retention > 0 {
		length = min(length, int(deletionInterval/e.server.Interval))
	}
	end := start + 1
	for end < min(start+length, len(e.times)) && !e.startsAt(end) {
		end++
	}
	return span{start, end}
}

// startsAt reports whether the step is the first since the server started.
func (e *Evaluation) startsAt(step int) bool {
	return step == 0 || e.elapsed(step-1, step) > e.server.Interval
}

// lookback returns Prometheus's default, or longer if results would otherwise expire between evaluations.
func (e *Evaluation) lookback() time.Duration { return max(5*time.Minute, e.server.Interval) }

func (e *Evaluation) timeOf(step int) time.Time { return time.UnixMilli(e.times[step]).UTC() }

func (e *Evaluation) elapsed(from, to int) time.Duration {
	return time.Duration(e.times[to]-e.times[from]) * time.Millisecond
}

func (e *Evaluation) evaluateRule(t testing.TB, r *rule, steps span) {
	options := promql.NewPrometheusQueryOpts(false, e.lookback(), nil)
	from, until := e.timeOf(steps.start), e.timeOf(steps.end-1)
	query, err := engine.NewRangeQuery(t.Context(), view{e, r, steps}, options, r.Expr, from, until, e.server.Interval)
	require.NoError(t, err, r.Expr)
	defer query.Close()
	shortenAlertRanges(query)
	matrix, err := query.Exec(t.Context()).Matrix()
	require.NoError(t, err, r.Expr)
	e.store(t, r, steps, matrix)
}

// store replaces the rule's results in the steps.
func (e *Evaluation) store(t testing.TB, r *rule, steps span, matrix promql.Matrix) {
	for _, out := range e.outputs[r] {
		fill(out.result, steps, stale)
	}
	for _, series := range matrix {
		result := e.outputFor(t, r, series.Metric).result
		for _, point := range series.Floats {
			step := steps.start + int((point.T-e.times[steps.start])/e.server.Interval.Milliseconds())
			if hasValue(result, step) {
				t.Fatalf("several results of %s get the labels %s", r.Expr, result.Metric)
			}
			result.Floats[step] = point
		}
	}
	if r.Alert != "" {
		for _, out := range e.outputs[r] {
			e.updateAlert(r, out, steps)
		}
	}
}

// outputFor finds or adds the output for a series that the rule's expression returned.
func (e *Evaluation) outputFor(t testing.TB, r *rule, returned labels.Labels) *output {
	builder := labels.NewBuilder(returned).Set(model.MetricNameLabel, r.Record)
	for name, text := range r.Labels {
		if r.Alert != "" {
			text = e.expand(t, r, text, promql.Sample{Metric: returned}, 0)
		}
		builder.Set(name, text)
	}
	if r.Alert != "" {
		builder.Set(labels.AlertName, r.Alert)
	}
	metric := builder.Labels()
	for _, out := range e.outputs[r] {
		if labels.Equal(out.result.Metric, metric) {
			return out
		}
	}
	out := &output{result: e.newSeries(metric)}
	if r.Alert != "" {
		out.alert = e.newAlertOutput(metric, returned)
	}
	e.outputs[r] = append(e.outputs[r], out)
	return out
}

// written returns the series that the rules have stored.
func (e *Evaluation) written(rules ...*rule) (list []promql.Series) {
	for _, r := range rules {
		for _, out := range e.outputs[r] {
			if out.alert == nil {
				list = append(list, out.result)
			} else {
				list = append(list, out.alert.pending, out.alert.firing)
			}
		}
	}
	return list
}

func (e *Evaluation) newSeries(metric labels.Labels) promql.Series {
	points := make([]promql.FPoint, len(e.times))
	for step, at := range e.times {
		points[step] = promql.FPoint{T: at, F: stale}
	}
	return promql.Series{Metric: metric, Floats: points}
}

func hasValue(series promql.Series, step int) bool { return !value.IsStaleNaN(series.Floats[step].F) }

func valueBefore(series promql.Series, step int) float64 {
	if step == 0 {
		return stale
	}
	return series.Floats[step-1].F
}

func fill(series promql.Series, steps span, v float64) {
	for step := steps.start; step < steps.end; step++ {
		series.Floats[step].F = v
	}
}

// untilFirstChange returns the steps up to and including the first step in which the series changes.
func untilFirstChange(series promql.Series, steps span) span {
	before := math.Float64bits(valueBefore(series, steps.start))
	for step := steps.start; step < steps.end; step++ {
		if math.Float64bits(series.Floats[step].F) != before {
			return span{steps.start, step + 1}
		}
	}
	return steps
}
