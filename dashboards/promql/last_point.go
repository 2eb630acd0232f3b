package promql

// AtEndOr returns a chart's query whose last point is e at the end of the time range, and whose other
// points come from earlier. Prometheus evaluates e only once, so e can be exact and earlier a cheap
// estimate.
func (e Expr) AtEndOr(earlier Expr) Expr {
	lastStep := Expr{text: "vector(time() + " + IntervalMillis + " / 1000) > " + End, prec: precCompare}
	return e.subquery("last_over_time", "1s", "1s", " @ "+End).AndAny(lastStep).Or(earlier)
}
