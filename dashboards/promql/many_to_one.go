package promql

import "strings"

// AddToEach adds each series of o to all series of e that match it. The labels of o must be a
// subset of the labels of e. Series of e without a match are dropped.
func (e Expr) AddToEach(o Expr) Expr {
	return e.match("+ on ("+strings.Join(o.labels, ", ")+") group_left ()", o, precAdd, o.labels)
}
