// Package metric defines metrics as Go values and stores their series in typed families of
// counters, gauges and histograms.
//
// Each KPI module declares its metrics once as Def values, and the exposition code, documentation,
// dashboards and rules all refer to those values. The package does not depend on Prometheus and
// uses no clock, lock or I/O.
//
// Every KPI has the labels bot and channel, which are interned together as a Pair. Any other label
// is called an extra label. An enum label has a fixed list of values. A free-form label takes its
// values from events, so it has a cardinality limit, beyond which values become Other. Admission
// must depend only on stream order and stream time, and so must the removal of series. Otherwise, a
// replay would produce different metrics.
package metric

import (
	"fmt"
	"slices"
	"strings"
)

// Type is the type of a metric.
type Type uint8

// Metric types.
const (
	TypeCounter Type = iota + 1
	TypeGauge
	TypeHistogram
)

func (t Type) String() string { return [...]string{"", "counter", "gauge", "histogram"}[t] }

// Label describes a metric label. An enum label has a fixed list of values. A free-form label takes
// its values from events, up to a cardinality limit. It keeps the first distinct values that it
// sees, and replaces all later values with "__other__".
type Label struct {
	Name   string
	Values []string // values of an enum label in index order; nil for a free-form label
	Limit  int      // default cardinality limit of a free-form label
	Scope  string   // human-readable scope of the limit, such as PerExporter
	None   bool     // if true, an empty value means "none" and does not count against the limit
}

// Scopes for the limits of free-form labels.
const (
	PerExporter      = "exporter"
	PerBotAndChannel = "bot and channel"
)

// Other replaces label values that exceed a limit.
const Other = "__other__"

// Def is the definition of one metric.
type Def struct {
	Name    string
	Help    string // states what is counted and when, and ends in a period
	Type    Type
	Labels  []Label
	Buckets []float64 // upper bounds of a histogram's classic buckets, without +Inf
}

// Enum is the constraint for the types of enum labels. Values start at 1, and the zero value means
// absent.
type Enum interface {
	~uint8
	fmt.Stringer
}

// EnumLabel returns an enum label with the values of T.
func EnumLabel[T Enum](name string) Label {
	l := Label{Name: name}
	for v := T(1); v.String() != ""; v++ {
		l.Values = append(l.Values, v.String())
	}
	return l
}

// OneOf returns an enum label with the given values.
func OneOf(name string, values ...string) Label { return Label{Name: name, Values: values} }

// FreeFormLabel returns a label whose values come from events. The limit is its default maximum
// number of distinct values, and the scope is where that limit applies, such as PerExporter.
func FreeFormLabel(name string, limit int, scope string) Label {
	return Label{Name: name, Limit: limit, Scope: scope}
}

// OrNone returns a copy of the free-form label l in which the empty value means "none" and is
// exempt from the limit.
func (l Label) OrNone() Label {
	l.None = true
	return l
}

// Bot and Channel are the first labels of every KPI.
var (
	Bot     = FreeFormLabel("bot", 100, PerExporter)
	Channel = FreeFormLabel("channel", 20, PerExporter)
)

// Counter defines a counter for each bot and channel.
func Counter(name, help string, labels ...Label) *Def {
	return &Def{Name: name, Help: help, Type: TypeCounter, Labels: perPair(labels)}
}

// Gauge defines a gauge for each bot and channel.
func Gauge(name, help string, labels ...Label) *Def {
	return &Def{Name: name, Help: help, Type: TypeGauge, Labels: perPair(labels)}
}

// Histogram defines a histogram for each bot and channel.
func Histogram(name, help string, buckets []float64, labels ...Label) *Def {
	return &Def{Name: name, Help: help, Type: TypeHistogram, Labels: perPair(labels), Buckets: buckets}
}

// StreamCounter defines a counter for the whole stream, without the labels bot and channel.
func StreamCounter(name, help string, labels ...Label) *Def {
	return &Def{Name: name, Help: help, Type: TypeCounter, Labels: labels}
}

// StreamGauge is like StreamCounter, but defines a gauge.
func StreamGauge(name, help string) *Def { return &Def{Name: name, Help: help, Type: TypeGauge} }

func perPair(labels []Label) []Label { return append([]Label{Bot, Channel}, labels...) }

// extraLabels returns the labels other than bot and channel.
func (d *Def) extraLabels() []Label {
	if d.PerPair() {
		return d.Labels[2:]
	}
	return d.Labels
}

// HasFreeFormLabel reports whether the metric has a free-form label besides bot and channel.
func (d *Def) HasFreeFormLabel() bool {
	return slices.ContainsFunc(d.extraLabels(), func(l Label) bool { return l.Values == nil })
}

// PerPair reports whether the metric has the labels bot and channel.
func (d *Def) PerPair() bool {
	return len(d.Labels) >= 2 && d.Labels[0].Name == Bot.Name && d.Labels[1].Name == Channel.Name
}

// Label returns the label with the given name. It panics if the metric has no such label.
func (d *Def) Label(name string) Label {
	for _, l := range d.Labels {
		if l.Name == name {
			return l
		}
	}
	panic("BUG: " + d.String() + " has no label " + name)
}

// LabelNames returns the label names in order.
func (d *Def) LabelNames() []string {
	names := make([]string, len(d.Labels))
	for i, l := range d.Labels {
		names[i] = l.Name
	}
	return names
}

func (d *Def) String() string { return d.Name + "{" + strings.Join(d.LabelNames(), ",") + "}" }

// combinations returns the number of series that the metric has per bot and channel. The arguments
// are the expected number of values of each enum label, and it panics if the definition disagrees.
func (d *Def) combinations(want ...int) int {
	own := d.extraLabels()
	n := 1
	if len(own) != len(want) {
		panic(fmt.Sprintf("BUG: %s has %d labels beyond bot and channel, its family has %d", d, len(own), len(want)))
	}
	for i, l := range own {
		if len(l.Values) != want[i] {
			panic(fmt.Sprintf("BUG: label %s of %s has %d values, its family has %d", l.Name, d, len(l.Values), want[i]))
		}
		n *= want[i]
	}
	return n
}

func enumSize[T Enum]() int {
	n := 0
	for v := T(1); v.String() != ""; v++ {
		n++
	}
	return n
}
