package report

import (
	"math"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// term is one operand in a KPI's formula. It corresponds to the PromQL expression sum by (labels)
// (metric{matchers}).
type term struct {
	series   collectors.Series
	matchers []matcher
	by       []int // indexes of the labels to group by
	isList   bool  // the KPI is a list that charts do not need; see hasChartValues
	requires []*collectors.Signal
	// unrecorded makes the term count the observations of a histogram whose bucket is unknown. See history.RecordedBucket.
	unrecorded bool

	groups []string          // the values of the labels to group by, encoded by joinLabels, in the order in which they appeared
	slots  map[string][]slot // by group
	size   int               // the number of slots
}

// slot is the position of a sum in a snapshot. A group has one slot, unless the term requires signals. It then has a slot for each
// bot and channel, because only the end of the input shows which of them count.
type slot struct {
	pair  Pair
	index int
}

type matcher struct {
	label  int
	not    bool
	values []string
}

func newTerm(s collectors.Series, by []metric.Label, users string) term {
	index := func(l metric.Label) int { return slices.Index(s.Metric.LabelNames(), l.Name) }
	t := term{series: s, slots: map[string][]slot{}}
	for _, l := range by {
		t.by = append(t.by, index(l))
	}
	for _, m := range s.Where {
		t.matchers = append(t.matchers, matcher{index(m.Label), m.Not, m.Values})
	}
	if s.Windowed() && !countsPeriod(s) {
		t.matchers = append(t.matchers, matcher{index(collectors.Window), false, []string{users}})
	}
	return t
}

// group reports whether a series with the given label values passes the term's matchers. If so, it
// also returns the values of the labels that the term groups by, encoded by joinLabels.
func (t *term) group(labels []string) (group string, matches bool) {
	for _, m := range t.matchers {
		if slices.Contains(m.values, labels[m.label]) == m.not {
			return "", false
		}
	}
	by := make([]string, len(t.by))
	for i, k := range t.by {
		by[i] = labels[k]
	}
	return joinLabels(by), true
}

// indexOf returns the index of the slot for a series in a group. It adds the slot and the group if necessary.
func (t *term) indexOf(group string, labels []string) int {
	var pair Pair
	if t.requires != nil {
		pair = Pair{labels[0], labels[1]}
	}
	slots := t.slots[group]
	if i := slices.IndexFunc(slots, func(s slot) bool { return s.pair == pair }); i >= 0 {
		return slots[i].index
	}
	if slots == nil {
		t.groups = append(t.groups, group)
	}
	t.slots[group] = append(slots, slot{pair, t.size})
	t.size++
	return t.size - 1
}

// aggregator reads the series of one metric and adds their values to every term (operand of a KPI
// formula) that uses the metric.
type aggregator struct {
	family metric.Family
	terms  []int
	series [][]termSlot // for each series of the metric, the sums that its value is added to
}

type termSlot struct {
	term int
	slot int
}

// indexNewSeries finds the metric's series that were created since the last call, and records which
// sums each of them contributes to.
func (a *aggregator) indexNewSeries(terms []term) {
	for i := len(a.series); i < a.family.Len(); i++ {
		labels := a.family.Labels(nil, i)
		var places []termSlot
		for _, k := range a.terms {
			if group, matches := terms[k].group(labels); matches {
				places = append(places, termSlot{k, terms[k].indexOf(group, labels)})
			}
		}
		a.series = append(a.series, places)
	}
}

// read adds the values of all series at the given time to a snapshot. It skips the terms of lists unless withLists is set.
func (a *aggregator) read(terms []term, at int64, withLists bool, to snapshot) {
	isNeeded := func(i int) bool { return withLists || !terms[i].isList }
	if !slices.ContainsFunc(a.terms, isNeeded) {
		return
	}
	a.indexNewSeries(terms)
	for _, i := range a.terms {
		if isNeeded(i) { // Another family of the same metric, with its retired series, may have added sums already.
			to[i] = padded(to[i], terms[i].size)
		}
	}
	switch f := a.family.(type) {
	case metric.Scalars:
		for i, v := range f.Read(nil, at) {
			for _, p := range a.series[i] {
				if sums := to[p.term]; sums != nil {
					sums[p.slot] += v
				}
			}
		}
	case metric.Histograms:
		var h metric.HistogramValue
		for i, places := range a.series {
			f.Read(i, &h)
			for _, p := range places {
				if sums := to[p.term]; sums != nil {
					sums[p.slot] += terms[p.term].histogramValue(&h)
				}
			}
		}
	}
}

// histogramValue returns the number that the term reads from the histogram h.
func (t *term) histogramValue(h *metric.HistogramValue) float64 {
	switch {
	case t.unrecorded:
		return float64(h.Count) - float64(h.CountUpTo(t.series.Metric, math.Inf(1)))
	case t.series.UpTo > 0:
		return float64(h.CountUpTo(t.series.Metric, t.series.UpTo))
	case t.series.Read == collectors.ReadSum:
		return h.Sum
	default:
		return float64(h.Count)
	}
}
