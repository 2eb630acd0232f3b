package promql

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Copies says which targets count the same stream, so that a report counts that stream once. Targets that differ
// only in instance and pod are always copies.
type Copies struct {
	Labels  []string     // the other target labels that tell targets apart
	Streams [][][]string // for each stream whose targets differ in these labels, the values of each target
	// Cuts divides a window into parts, each of which one target of every stream covers. A cut is a distance from
	// the start of the window. The last cut is the window's end, and a window with only one part needs no cuts.
	Cuts []time.Duration
}

// Temporary labels.
var (
	streamLabel = metric.Label{Name: "bot_stream"}
	partLabel   = metric.Label{Name: "bot_part"}
)

// Merging returns a scope that takes the highest value among the copies of each stream.
func (s Scope) Merging(c Copies) Scope {
	s.copies = c
	s.Replicas = []string{Instance.Name, Pod.Name}
	for i, name := range c.Labels {
		differs := func(targets [][]string) bool {
			return slices.ContainsFunc(targets, func(values []string) bool { return values[i] != targets[0][i] })
		}
		if slices.ContainsFunc(c.Streams, differs) {
			s.Replicas = append(s.Replicas, labelSyntax(name))
		}
	}
	return s
}

var plainLabelName = regexp.MustCompile(`^[A-Za-z_]\w*$`)

// labelSyntax returns a label name as aggregations and matchers need it. Only Prometheus 3 accepts quotes.
func labelSyntax(name string) string {
	if plainLabelName.MatchString(name) {
		return name
	}
	return quote(name)
}

// withStream adds a label that keeps different streams apart when the labels in which copies differ are removed.
func (c Copies) withStream(e Expr) Expr {
	if len(c.Streams) == 0 {
		return e
	}
	var from []metric.Label
	for _, name := range c.Labels {
		from = append(from, metric.Label{Name: name})
	}
	e = e.JoinLabels(streamLabel, from...)
	for _, targets := range c.Streams {
		var others []string
		for _, values := range targets[1:] {
			others = append(others, regexp.QuoteMeta(strings.Join(values, " ")))
		}
		first := strings.ReplaceAll(strings.Join(targets[0], " "), "$", "$$")
		e = e.ReplaceLabel(streamLabel, streamLabel, strings.Join(others, "|"), first)
	}
	return e
}

// overParts applies a function such as increase to each part of the window that [Copies.Cuts] describes.
func (s Selector) overParts(function string) Expr {
	cuts := s.scope.copies.Cuts
	var parts []Expr
	var start time.Duration
	for i, end := range cuts {
		part := s
		if rest := cuts[len(cuts)-1] - end; rest > 0 {
			part = s.Ago(For(rest))
		}
		parts = append(parts, part.changeOfEach(function, For(end-start)).WithLabel(partLabel, strconv.Itoa(i)))
		start = end
	}
	return Union(parts...)
}
