package promql

import (
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Increase returns a counter's increase over a window.
func (s Selector) Increase(w Window) Expr {
	if s.def.Type == metric.TypeGauge {
		s = s.fail("cannot use Increase on a gauge; use Delta")
	}
	return s.over("increase", w)
}

// Delta returns a gauge's change over a window.
func (s Selector) Delta(w Window) Expr { return s.over("delta", w) }

// over applies increase or delta to a window, and counts each event once, whichever targets have counted it.
//
// The highest value of any target is exact if one target covers the whole window. If a target has disappeared, as after
// a change of address, the sum over short parts of the window can be higher, and then takes its place.
//
// That sum alone would lose the events that an exporter catches up on after an outage, and would estimate small counts.
// Merging the counters before taking their increase would turn a failover to a replica with lower totals into a reset.
func (s Selector) over(function string, w Window) Expr {
	if len(s.scope.copies.Cuts) > 0 {
		return s.mergeReplicas("max", s.overParts(function))
	}
	e := s.changeOfEach(function, w)
	if s.scope.sumsTargets {
		return e
	}
	if part := s.partOf(w); part != "" {
		e = e.Or(s.sumOfParts(function, w, part).AndIgnoring(s.disappeared(w, part), s.replicaLabels()...))
	}
	return s.mergeReplicas("max", e)
}

// change applies increase or delta to a window of each target.
func (s Selector) change(function string, w Window) Expr {
	anchored := ""
	if s.scope.Anchored && !w.isSampled() {
		anchored = " anchored"
	}
	return s.toExpr(function + "(" + s.series() + "[" + string(w) + "]" + anchored + s.modifier(w) + ")")
}

// changeOfEach is like change. For a count of new users, it keeps only the lowest of the replicas that cover the window.
func (s Selector) changeOfEach(function string, w Window) Expr {
	e := s.change(function, w)
	if !s.countsNewUsers || len(s.scope.Replicas) == 0 {
		return e
	}
	const nearlyAll = 0.9
	replicas := strings.Join(s.scope.Replicas, ", ")
	samples := s.withoutVariables().EachOver("count_over_time", w)
	most := Number(nearlyAll).Mul(samples.Without("max", s.replicaLabels()...))
	covering := samples.match("> ignoring ("+replicas+") group_left ()", most, precCompare, nil)
	return e.And(covering).wrap("bottomk without ("+replicas+") (1, ", ")")
}

const shortPart, longPart Window = "5m", "15m"

// partOf returns the length of the parts into which a window is divided, or "" if the window is not divided. A change of address
// loses at most half a part. Prometheus holds a sample for each part of each series, so long windows and free-form labels need
// long parts. Windows of less than an hour would gain little.
func (s Selector) partOf(w Window) Window {
	length, err := model.ParseDuration(string(w))
	switch {
	case len(s.scope.Replicas) == 0, s.scope.Historical, s.scope.Undivided, w.isSampled():
		return ""
	case w == Interval && !s.def.HasFreeFormLabel():
		return shortPart
	case err != nil, time.Duration(length) >= 24*time.Hour:
		return longPart
	case time.Duration(length) >= time.Hour:
		return shortPart
	}
	return ""
}

// sumOfParts adds up the changes in the parts of a window. It takes the average of the replicas, because they can see one event
// in different parts.
func (s Selector) sumOfParts(function string, w, part Window) Expr {
	modifier := s.modifier(w)
	s.offset = ""
	merge := "avg"
	if s.countsNewUsers {
		merge = "min"
	}
	return s.mergeReplicas(merge, s.changeInPart(function, part)).subquery("sum_over_time", w, part, modifier)
}

// changeInPart is like change, but reads only the ends of the part if the scope asks for that.
func (s Selector) changeInPart(function string, part Window) Expr {
	if !s.scope.SamplesParts {
		return s.change(function, part)
	}
	difference := s.Each().Sub(s.withoutMatchers().Ago(part).Each())
	if function == "increase" {
		return difference.Where(">=", 0) // drops a part with a reset
	}
	return difference
}

// disappeared returns the series that have samples in a window, but not at its end.
func (s Selector) disappeared(w, part Window) Expr {
	s = s.withoutVariables()
	present := s.EachOver("present_over_time", w)
	if s.scope.SamplesParts {
		step := part
		if part == longPart {
			step = "1h"
		}
		present = s.EachOver("present_over_time", w+":"+step)
	}
	return present.Unless(s.toExpr(s.withoutMatchers().series() + s.modifier(w)))
}

// withoutMatchers shortens a selector whose series only need to match those of another.
func (s Selector) withoutMatchers() Selector {
	s.matchers = nil
	return s
}

func (s Selector) withoutVariables() Selector {
	s.scope = s.scope.withoutVariables()
	return s
}

// Summed returns a scope whose increases add up all targets. That is enough for a ratio or a ranking, because a replica
// raises all of their terms by the same factor.
func (s Scope) Summed() Scope {
	s.sumsTargets = true
	return s
}

// Summed is like [Scope.Summed].
func (s Selector) Summed() Selector {
	s.scope = s.scope.Summed()
	return s
}

// mergeValues merges the replicas' values of a gauge or a counter. The highest value is from the most advanced replica.
func (s Selector) mergeValues(e Expr) Expr {
	if s.countsNewUsers {
		return s.mergeReplicas("min", e)
	}
	return s.mergeReplicas("max", e)
}

// mergeReplicas counts replicas once by applying an aggregation operator to their series.
func (s Selector) mergeReplicas(op string, e Expr) Expr {
	if e.err != nil || len(s.scope.Replicas) == 0 {
		return e
	}
	e = s.scope.copies.withStream(e)
	e = e.Without(op, s.replicaLabels()...)
	// If a user wrongly listed a label such as job or bot as a replica label, keep it in the list of result labels.
	// Otherwise building a query that groups by that label would fail.
	grouped := append(s.def.LabelNames(), Job.Name, LE.Name)
	e.labels = slices.DeleteFunc(s.labelNames(), func(l string) bool {
		return slices.Contains(s.scope.Replicas, l) && !slices.Contains(grouped, l)
	})
	return e
}

func (s Selector) replicaLabels() (list []metric.Label) {
	for _, name := range s.scope.Replicas {
		list = append(list, metric.Label{Name: name})
	}
	return list
}
