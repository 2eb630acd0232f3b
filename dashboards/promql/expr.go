// Package promql builds readable PromQL from metric definitions. Dashboards, rules and reports all
// use it. An unknown label or enum value causes an error at generation time, and a reference to a
// removed metric does not compile. The package knows nothing about thresholds, panels or rules, and
// does no I/O.
//
// Counters are read with increase, which extrapolates and is accurate to about 0.1% over a day.
// Queries sum over all exporters, after they have merged the replicas that [Scope.Replicas] describes.
package promql

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Expr is a PromQL expression. If any subexpression is invalid, the error propagates and is
// returned by [Expr.PromQL].
type Expr struct {
	text   string
	prec   precedence
	labels []string // label names of the result, sorted
	extra  []string // further labels that only some series of a union have
	scalar bool
	defs   []*metric.Def
	err    error
}

// precedence is the precedence of an expression's outermost operator.
type precedence int

const (
	precOr precedence = iota
	precAnd
	precCompare
	precAdd
	precMul
	precPower
	precAtom
)

// PromQL returns the text of the expression, or the error that occurred while building it.
func (e Expr) PromQL() (string, error) { return e.text, e.err }

// Labels returns the labels of the result.
func (e Expr) Labels() []string { return e.labels }

// Defs returns the metrics that the expression reads.
func (e Expr) Defs() []*metric.Def { return e.defs }

// Number returns a scalar constant.
func Number(v float64) Expr { return Expr{text: fmt.Sprint(v), prec: precAtom, scalar: true} }

// Time returns the evaluation time in Unix seconds.
func Time() Expr { return Expr{text: "time()", prec: precAtom, scalar: true} }

// Timestamp returns a constant time in Unix seconds, written without an exponent.
func Timestamp(t time.Time) Expr {
	return Expr{text: fmt.Sprint(t.Unix()), prec: precAtom, scalar: true}
}

// NotInFuture limits Unix times in seconds to the evaluation time.
func (e Expr) NotInFuture() Expr { return e.wrap("clamp_max(", ", time())") }

// DayOfMonth returns the day of the month at the evaluation time in UTC, starting at 1.
func DayOfMonth() Expr { return Expr{text: "day_of_month()", prec: precAtom} }

// DaysLeftInMonth returns the number of days from the evaluation time to the end of the month in
// UTC.
func DaysLeftInMonth() Expr {
	return Expr{text: "scalar(days_in_month() + 1 - day_of_month() - hour() / 24)", prec: precAtom, scalar: true}
}

func fail(format string, args ...any) Expr { return Expr{err: fmt.Errorf(format, args...)} }

// Sum returns the sum, grouped by the given labels.
func (e Expr) Sum(by ...metric.Label) Expr { return e.Aggregate("sum", by...) }

// Max returns the maximum, grouped by the given labels.
func (e Expr) Max(by ...metric.Label) Expr { return e.Aggregate("max", by...) }

// Min returns the minimum, grouped by the given labels.
func (e Expr) Min(by ...metric.Label) Expr { return e.Aggregate("min", by...) }

// Aggregate applies an aggregation operator such as count, grouped by the given labels.
func (e Expr) Aggregate(op string, by ...metric.Label) Expr {
	if e.err != nil {
		return e
	}
	names := make([]string, len(by))
	for i, l := range by {
		names[i] = l.Name
		if !slices.Contains(e.labels, l.Name) {
			return fail("%s by: unknown label %q; available labels are %v", op, l.Name, e.labels)
		}
	}
	switch {
	case slices.Contains(names, OtherTargetLabels.Name):
		op += " without (" + labelsOtherThan(names, e) + ") "
	case len(names) > 0:
		op += " by (" + strings.Join(names, ", ") + ") "
	}
	e = e.wrap(op+"(", ")")
	e.labels = slices.Sorted(slices.Values(names))
	e.extra = nil
	return e
}

// labelsOtherThan lists the labels that the series of the expressions can have, apart from the given labels.
func labelsOtherThan(names []string, list ...Expr) string {
	var others []string
	for _, e := range list {
		others = slices.Concat(others, e.labels, e.extra)
	}
	others = slices.DeleteFunc(others, func(l string) bool { return slices.Contains(names, l) })
	slices.Sort(others)
	return strings.Join(slices.Compact(others), ", ")
}

// MostEqual returns the largest number of series in each group that have the same value.
func (e Expr) MostEqual(by ...metric.Label) Expr {
	return e.CountValues(metric.Label{Name: "value"}, by...).Max(by...)
}

// CountValues counts the series in each group that have the same value, and puts that value in a label.
func (e Expr) CountValues(value metric.Label, by ...metric.Label) Expr {
	e = e.wrap("count_values by ("+strings.Join(labelNames(by), ", ")+") ("+quote(value.Name)+", ", ")")
	e.labels = slices.Sorted(slices.Values(append(labelNames(by), value.Name)))
	return e
}

// Top keeps the n series with the largest values.
func (e Expr) Top(n int) Expr { return e.wrap(fmt.Sprintf("topk(%d, ", n), ")") }

// Lowest keeps the series with the smallest value in each group.
func (e Expr) Lowest(by ...metric.Label) Expr {
	return e.wrap("bottomk by ("+strings.Join(labelNames(by), ", ")+") (1, ", ")")
}

// Func calls a function such as clamp_min with e and any further scalar arguments.
func (e Expr) Func(function string, args ...float64) Expr {
	end := ""
	for _, a := range args {
		end += fmt.Sprintf(", %v", a)
	}
	return e.wrap(function+"(", end+")")
}

// Over applies a function such as max_over_time to a subquery with the given window and step.
func (e Expr) Over(function string, w, step Window) Expr {
	return e.subquery(function, w, step, Selector{}.modifier(w))
}

// OverAgo is like [Expr.Over], but shifts the subquery into the past by the given offset.
func (e Expr) OverAgo(function string, w, step, ago Window) Expr {
	return e.subquery(function, w, step, " offset "+string(ago))
}

func (e Expr) subquery(function string, w, step Window, modifier string) Expr {
	end := "[" + string(w) + ":" + string(step) + "]" + modifier + ")"
	if e.prec == precAtom && strings.HasSuffix(e.text, ")") {
		return e.wrap(function+"(", end)
	}
	return e.wrap(function+"((", ")"+end)
}

// Without applies an aggregation operator that removes the given labels and keeps all others.
func (e Expr) Without(op string, labels ...metric.Label) Expr {
	names := labelNames(labels)
	e = e.wrap(op+" without ("+strings.Join(names, ", ")+") (", ")")
	isRemoved := func(l string) bool { return slices.Contains(names, l) }
	e.labels = slices.DeleteFunc(slices.Clone(e.labels), isRemoved)
	e.extra = slices.DeleteFunc(slices.Clone(e.extra), isRemoved)
	return e
}

func (e Expr) wrap(before, after string) Expr {
	e.text = before + e.text + after
	e.prec = precAtom
	return e
}

// Quantile estimates a quantile from histogram buckets. The expression must have the label [LE].
func (e Expr) Quantile(q float64) Expr {
	i := slices.Index(e.labels, LE.Name)
	if e.err == nil && i < 0 {
		return fail("quantile: missing label %q; available labels are %v", LE.Name, e.labels)
	}
	e = e.wrap(fmt.Sprintf("histogram_quantile(%v, ", q), ")")
	if e.err == nil {
		e.labels = slices.Delete(slices.Clone(e.labels), i, i+1)
	}
	return e
}

// WithLabel adds a label with a fixed value.
func (e Expr) WithLabel(l metric.Label, value string) Expr {
	value = strings.ReplaceAll(value, "$", "$$") // label_replace would treat $ as a group reference
	e = e.wrap("label_replace(", fmt.Sprintf(`, %s, %s, "", "")`, quote(l.Name), quote(value)))
	e.labels = slices.Sorted(slices.Values(append(slices.Clone(e.labels), l.Name)))
	return e
}

// JoinLabels sets a label to the values of others, separated by spaces.
func (e Expr) JoinLabels(to metric.Label, from ...metric.Label) Expr {
	sources := ""
	for _, l := range from {
		sources += ", " + quote(l.Name)
	}
	e = e.wrap("label_join(", fmt.Sprintf(`, %s, " "%s)`, quote(to.Name), sources))
	e.labels = slices.Sorted(slices.Values(append(slices.Clone(e.labels), to.Name)))
	return e
}

// ReplaceLabel wraps the expression in label_replace. If the pattern matches the entire value of
// the source label, the destination label is set to the given text. The text may refer to capture
// groups, such as $1.
func (e Expr) ReplaceLabel(from, to metric.Label, pattern, text string) Expr {
	e = e.wrap("label_replace(", fmt.Sprintf(`, %s, %s, %s, %s)`, quote(to.Name), quote(text), quote(from.Name), quote(pattern)))
	if !slices.Contains(e.labels, to.Name) {
		e.labels = slices.Sorted(slices.Values(append(slices.Clone(e.labels), to.Name)))
	}
	return e
}

// DefaultLabel sets a label to value in the series where it is empty.
func (e Expr) DefaultLabel(l metric.Label, value string) Expr {
	return e.wrap("label_replace(", fmt.Sprintf(`, %s, %s, %[1]s, "")`, quote(l.Name), quote(value)))
}

func labelNames(labels []metric.Label) []string {
	names := make([]string, len(labels))
	for i, l := range labels {
		names[i] = l.Name
	}
	return names
}
