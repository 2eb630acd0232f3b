package promql

import (
	"errors"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Add returns e + o. The operands must have the same labels unless one of them is a scalar. The
// same holds for Sub, Mul and Div.
func (e Expr) Add(o Expr) Expr { return binary(e, "+", o, precAdd) }

// Sub returns e - o.
func (e Expr) Sub(o Expr) Expr { return binary(e, "-", o, precAdd) }

// Mul returns e * o.
func (e Expr) Mul(o Expr) Expr { return binary(e, "*", o, precMul) }

// Div returns e / o. Use [Expr.Per] if the divisor can be 0.
func (e Expr) Div(o Expr) Expr { return binary(e, "/", o, precMul) }

// Mod returns the remainder of e divided by o.
func (e Expr) Mod(o Expr) Expr { return binary(e, "%", o, precMul) }

// Squared returns e ^ 2.
func (e Expr) Squared() Expr { return e.Power(Number(2)) }

// Power returns e ^ o.
func (e Expr) Power(o Expr) Expr { return binary(e, "^", o, precPower) }

// Per returns e / o, with no result if the divisor is 0. The divisor may have fewer labels than e,
// for example when the cost per currency is divided by the number of chats.
func (e Expr) Per(o Expr) Expr { return e.per(o, 0) }

func (e Expr) per(o Expr, minDivisor float64) Expr {
	if minDivisor > 0 {
		o = o.Where(">=", minDivisor)
	} else {
		o = o.Where(">", 0)
	}
	if e.err != nil || o.err != nil || slices.Equal(e.labels, o.labels) {
		return binary(e, "/", o, precMul)
	}
	return e.match("/"+e.on(o.labels, o)+" group_left ()", o, precMul, o.labels)
}

// Where filters the series by comparing their values with v, using an operator such as ">" or "<=".
func (e Expr) Where(op string, v float64) Expr { return e.Compare(op, Number(v)) }

// Compare keeps the series whose values satisfy a comparison with the matching series in o.
func (e Expr) Compare(op string, o Expr) Expr { return binary(e, op, o, precCompare) }

// Or returns the series of e, and the series of o that have no match in e. The operands may have
// different labels.
func (e Expr) Or(o Expr) Expr { return e.match("or", o, precOr, nil) }

// OrIgnoring is like [Expr.Or], but series also match if they differ in the label l.
func (e Expr) OrIgnoring(l metric.Label, o Expr) Expr {
	return e.match("or ignoring ("+l.Name+")", o, precOr, nil)
}

// OrOn is like [Expr.Or], but matches series only on the given labels.
func (e Expr) OrOn(o Expr, on ...metric.Label) Expr {
	names := labelNames(on)
	return e.match("or"+e.on(names, o), o, precOr, names)
}

// Union joins one or more expressions with [Expr.Or].
func Union(list ...Expr) Expr {
	e := list[0]
	for _, o := range list[1:] {
		e = e.Or(o)
	}
	return e
}

// OrElse returns e if it has any series, and o otherwise.
func (e Expr) OrElse(o Expr) Expr { return e.match("or on ()", o, precOr, nil) }

// And keeps the series that have a match in o. It matches on the given labels, or on all labels if
// none are given.
func (e Expr) And(o Expr, on ...metric.Label) Expr { return e.filter("and", o, on) }

// Unless keeps the series that have no match in o. It matches like [Expr.And].
func (e Expr) Unless(o Expr, on ...metric.Label) Expr { return e.filter("unless", o, on) }

// AndAny returns e if o has any series, and no series otherwise.
func (e Expr) AndAny(o Expr) Expr { return e.match("and on ()", o, precAnd, nil) }

// UnlessAny returns e if o is empty, and no series otherwise.
func (e Expr) UnlessAny(o Expr) Expr { return e.match("unless on ()", o, precAnd, nil) }

func (e Expr) filter(op string, o Expr, on []metric.Label) Expr {
	if len(on) == 0 {
		return binary(e, op, o, precAnd)
	}
	names := labelNames(on)
	return e.match(op+e.on(names, o), o, precAnd, names)
}

// match combines two expressions whose labels may differ. It returns an invalid expression if
// either operand lacks one of the labels to match on.
func (e Expr) match(op string, o Expr, prec precedence, on []string) Expr {
	if err := errors.Join(e.err, o.err); err != nil {
		return Expr{err: err}
	}
	for _, l := range on {
		if !slices.Contains(e.labels, l) || !slices.Contains(o.labels, l) {
			return fail("%s: incompatible label sets %v and %v", op, e.labels, o.labels)
		}
	}
	return join(e, op, o, prec)
}

func binary(a Expr, op string, b Expr, prec precedence) Expr {
	if err := errors.Join(a.err, b.err); err != nil {
		return Expr{err: err}
	}
	if !a.scalar && !b.scalar && !slices.Equal(a.labels, b.labels) {
		return fail("%s: label sets %v and %v differ:\n%s\n%s", op, a.labels, b.labels, a.text, b.text)
	}
	e := join(a, op, b, prec)
	if a.scalar {
		e.labels = b.labels
		e.extra = b.extra
		e.scalar = b.scalar
	}
	return e
}

// join writes a binary expression. It puts long operands on separate lines.
func join(a Expr, op string, b Expr, prec precedence) Expr {
	const maxLineLength = 100
	left := a.operand(prec, false)
	right := b.operand(prec, true)
	space := " "
	if !a.scalar && !b.scalar && len(left+right) >= maxLineLength {
		space = "\n"
	}
	defs := slices.Clone(a.defs)
	for _, d := range b.defs {
		if !slices.Contains(defs, d) {
			defs = append(defs, d)
		}
	}
	e := Expr{text: left + space + op + " " + right, prec: prec, labels: a.labels, extra: a.extra, defs: defs}
	if prec == precOr {
		e.extra = slices.Concat(a.extra, b.labels, b.extra)
	}
	return e
}

// operand returns the text of e, in parentheses if the outer operator's precedence requires them.
func (e Expr) operand(outer precedence, right bool) string {
	associates := e.prec == outer && !right
	if e.prec > outer || associates {
		return e.text
	}
	return "(" + e.text + ")"
}

// on returns the clause that matches the series of e and o on the given labels.
func (e Expr) on(names []string, o Expr) string {
	if slices.Contains(names, OtherTargetLabels.Name) {
		return " ignoring (" + labelsOtherThan(names, e, o) + ")"
	}
	return " on (" + strings.Join(names, ", ") + ")"
}
