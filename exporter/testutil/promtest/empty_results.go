package promtest

import "github.com/prometheus/prometheus/promql/parser"

// isEmpty reports whether an expression certainly returns nothing, because it needs alerts that do not exist
// in the view. Skipping such queries saves much time, because many rules have results only while an alert fires.
func (v view) isEmpty(expr parser.Expr) bool {
	switch e := expr.(type) {
	case *parser.VectorSelector:
		return v.lacksAlerts(e)
	case *parser.ParenExpr:
		return v.isEmpty(e.Expr)
	case *parser.AggregateExpr:
		return v.isEmpty(e.Expr)
	case *parser.BinaryExpr:
		switch e.Op {
		case parser.LOR:
			return v.isEmpty(e.LHS) && v.isEmpty(e.RHS)
		case parser.LUNLESS:
			return v.isEmpty(e.LHS)
		default:
			return v.isEmpty(e.LHS) || v.isEmpty(e.RHS)
		}
	}
	return false
}

// lacksAlerts reports whether the selector asks for current alerts, and there are none.
func (v view) lacksAlerts(selector *parser.VectorSelector) bool {
	isCurrent := selector.OriginalOffset == 0 && selector.Timestamp == nil
	if selector.Name != alertsMetric || !isCurrent {
		return false
	}
	from := v.times[v.steps.start] - v.lookback().Milliseconds()
	for _, series := range v.History().matching(selector.LabelMatchers, from, v.times[v.steps.end-1]) {
		for i := range series.Floats {
			if hasValue(series, i) {
				return false
			}
		}
	}
	return true
}
