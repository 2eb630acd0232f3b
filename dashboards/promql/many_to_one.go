package promql

import (
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// AndIgnoring keeps the series of e that have a match in o, apart from the given labels.
func (e Expr) AndIgnoring(o Expr, ignored ...metric.Label) Expr {
	return e.match("and ignoring ("+strings.Join(labelNames(ignored), ", ")+")", o, precAnd, nil)
}

// CompareOn is like [Expr.Compare], but compares each series of o with all series of e that agree with it in the given labels.
func (e Expr) CompareOn(op string, o Expr, on ...metric.Label) Expr {
	names := labelNames(on)
	return e.match(op+e.on(names, o)+" group_left ()", o, precCompare, names)
}

// DivIgnoring returns e / o, where e has the label l and o does not. Each series of o divides all
// series of e that differ from it only in l.
func (e Expr) DivIgnoring(l metric.Label, o Expr) Expr {
	return e.match("/ ignoring ("+l.Name+") group_left ()", o, precMul, o.labels)
}

// MulCopying returns e * o for the series that match on the given labels. The result takes the copied labels from o.
func (e Expr) MulCopying(copied []metric.Label, o Expr, on ...metric.Label) Expr {
	names := labelNames(on)
	e = e.match("*"+e.on(names, o)+" group_left ("+strings.Join(labelNames(copied), ", ")+")", o, precMul, names)
	e.labels = slices.Concat(e.labels, labelNames(copied))
	slices.Sort(e.labels)
	e.labels = slices.Compact(e.labels)
	return e
}
