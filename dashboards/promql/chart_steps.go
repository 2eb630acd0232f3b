package promql

import (
	"strings"
	"time"
)

// Grafana rounds the end of a chart's time range down to a multiple of the step. A window that ended
// at each point would therefore omit up to one step of the newest data, which is 30 minutes for a
// range of a day and 12 hours for a month. A window of one [Interval] therefore starts at its point.
// The last window is still in progress, and holds the samples up to the latest scrape. The function
// increase does not extrapolate such a window to its full length, so the last count is the count so
// far.
//
// PromQL allows one offset per selector, so a window in the comparison period still ends at its
// point. [Expr.LooksBack] tells a panel to draw such a series before its points.
//
// A line would seem to drop in an incomplete step, so line charts use [Expr.Trailing] and query the newest data separately.

// NextStep is the modifier that makes a window of one [Interval] start at the evaluation time.
const NextStep = " offset -" + string(Interval)

// modifier returns the offset or @ modifier that follows the window w.
func (s Selector) modifier(w Window) string {
	if w == Interval && s.offset == "" {
		return NextStep
	}
	return s.offset
}

// LooksBack reports whether each point of the query summarizes the step before it.
func (e Expr) LooksBack() bool {
	return strings.Contains(e.text, "["+string(Interval)) && !strings.Contains(e.text, NextStep)
}

// LooksAhead reports whether each point of the query summarizes the step after it.
func (e Expr) LooksAhead() bool { return strings.Contains(e.text, NextStep) }

// Trailing makes each point of the query summarize the step before it.
func (e Expr) Trailing() Expr {
	e.text = strings.ReplaceAll(e.text, NextStep, "")
	return e
}

// RangeLength returns the length of the selected time range in seconds.
func RangeLength() Expr { return Expr{text: RangeSeconds, prec: precAtom, scalar: true} }

// InRangesUpTo returns e if the selected time range is no longer than the limit, and no series otherwise.
func (e Expr) InRangesUpTo(limit time.Duration) Expr {
	length := Expr{text: "vector(" + RangeSeconds + ")", prec: precAtom}
	return e.AndAny(length.Where("<=", limit.Seconds()))
}

// ChangeInStep returns how much a counter grew in each step of a chart. Unlike [Selector.Increase],
// it includes the growth between the last sample of one step and the first sample of the next, so it
// never misses a single event.
func (s Selector) ChangeInStep() Expr {
	return s.EachOver("max_over_time", Interval).Sub(s.Each().Or(s.EachOver("min_over_time", Interval)))
}
