package promtest

import (
	"context"
	"net/url"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/template"
	"github.com/stretchr/testify/require"
)

// alertLifetime is how long Alertmanager keeps an alert that a server no longer sends, with an interval of a minute.
const alertLifetime = 4 * time.Minute

// Alert is a period in which a rule fires for one set of labels.
type Alert struct {
	Name   string
	Labels labels.Labels // as Alertmanager receives them
	From   time.Time
	// Until is when the alert resolves. If the server stops first, it is when the alert expires in Alertmanager.
	Until time.Time

	evaluation *Evaluation
	rule       *rule
	output     *output
	steps      span
}

type alertOutput struct {
	returned        labels.Labels // by the expression
	states          []alertState  // after each step
	pending, firing promql.Series // of ALERTS
}

type alertState struct {
	active, firing bool
	first, last    int // steps in which the expression returned the series
}

// Alerts returns the alerts that fired, ordered by their start.
func (e *Evaluation) Alerts() (list []Alert) {
	for _, r := range e.rules.list {
		if r.Alert == "" {
			continue
		}
		for _, out := range e.outputs[r] {
			for step := 0; step < len(e.times); step++ {
				if out.alert.states[step].firing {
					alert := e.alertFrom(r, out, step)
					list = append(list, alert)
					step = alert.steps.end - 1
				}
			}
		}
	}
	slices.SortStableFunc(list, func(a, b Alert) int { return a.From.Compare(b.From) })
	return list
}

// ActiveSince returns the series ALERTS_FOR_STATE, whose value is the Unix time at which an alert became pending.
func (e *Evaluation) ActiveSince() (history History) {
	for _, r := range e.rules.list {
		if r.Alert == "" {
			continue
		}
		for _, out := range e.outputs[r] {
			series := e.newSeries(labels.NewBuilder(out.result.Metric).Set(model.MetricNameLabel, "ALERTS_FOR_STATE").Labels())
			for step, state := range out.alert.states {
				if state.active {
					series.Floats[step].F = float64(e.timeOf(state.first).Unix())
				}
			}
			history = append(history, series)
		}
	}
	return history
}

// Annotation expands an annotation as it was at the given time, or at the nearest time at which the alert fired.
func (a Alert) Annotation(t testing.TB, name string, at time.Time) string {
	t.Helper()
	step := a.steps.start
	for step+1 < a.steps.end && !a.evaluation.timeOf(step+1).After(at) {
		step++
	}
	step = a.output.alert.states[step].last
	sample := promql.Sample{Metric: a.output.alert.returned, F: a.output.result.Floats[step].F}
	return a.evaluation.expand(t, a.rule, a.rule.Annotations[name], sample, step)
}

func (e *Evaluation) alertFrom(r *rule, out *output, start int) Alert {
	isRunning := func(step int) bool { return step < len(e.times) && !e.startsAt(step) }
	end := start + 1
	for isRunning(end) && out.alert.states[end].firing {
		end++
	}
	until := e.timeOf(end - 1).Add(max(alertLifetime, e.server.Interval))
	if isRunning(end) {
		until = e.timeOf(end)
	}
	return Alert{Name: r.Alert, Labels: out.result.Metric, From: e.timeOf(start), Until: until,
		evaluation: e, rule: r, output: out, steps: span{start, end}}
}

func (e *Evaluation) newAlertOutput(metric, returned labels.Labels) *alertOutput {
	builder := labels.NewBuilder(metric).Set(model.MetricNameLabel, alertsMetric)
	return &alertOutput{
		returned: returned,
		states:   make([]alertState, len(e.times)),
		pending:  e.newSeries(builder.Set("alertstate", "pending").Labels()),
		firing:   e.newSeries(builder.Set("alertstate", "firing").Labels()),
	}
}

// updateAlert derives the states and ALERTS from the results of the rule's expression.
func (e *Evaluation) updateAlert(r *rule, out *output, steps span) {
	alert := out.alert
	fill(alert.pending, steps, stale)
	fill(alert.firing, steps, stale)
	var state alertState
	if !e.startsAt(steps.start) {
		state = alert.states[steps.start-1]
	}
	for step := steps.start; step < steps.end; step++ {
		state = e.nextState(r, state, step, hasValue(out.result, step))
		alert.states[step] = state
		if state.firing {
			alert.firing.Floats[step].F = 1
		} else if state.active {
			alert.pending.Floats[step].F = 1
		}
	}
}

// nextState applies the rule's for and keep_firing_for.
func (e *Evaluation) nextState(r *rule, state alertState, step int, holds bool) alertState {
	if !holds {
		if state.firing && e.elapsed(state.last+1, step) < time.Duration(r.KeepFiringFor) {
			return state
		}
		return alertState{}
	}
	if !state.active {
		state = alertState{active: true, first: step}
	}
	wait := time.Duration(r.For)
	if e.server.Interval > r.interval() {
		wait = wait.Round(e.server.Interval)
	}
	state.last = step
	state.firing = e.elapsed(state.first, step) >= wait
	return state
}

// expand expands the template in a label or an annotation.
func (e *Evaluation) expand(t testing.TB, r *rule, text string, sample promql.Sample, step int) string {
	if !isTemplate(text) {
		return text
	}
	const variables = "{{ $labels := .Labels }}{{ $value := .Value }}"
	query := func(_ context.Context, expr string, at time.Time) (promql.Vector, error) {
		return instantQuery(t, view{e, r, span{step, step + 1}}, expr, at), nil
	}
	data := template.AlertTemplateData(sample.Metric.Map(), nil, "", sample)
	expander := template.NewTemplateExpander(t.Context(), variables+text, r.Alert, data, model.Time(e.times[step]), query, &url.URL{}, nil)
	expanded, err := expander.Expand()
	require.NoError(t, err, text)
	return expanded
}
