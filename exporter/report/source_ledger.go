package report

import (
	"math"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// ledger computes KPIs for time spans while events are replayed. It takes a snapshot of the metrics
// at the start and end of each span, and derives the KPIs from those snapshots.
type ledger struct {
	clock   func() int64 // returns the time that the replay has reached, in Unix nanoseconds
	q       *Query
	terms   []term
	senders collectors.Senders // must be set before KPIs are evaluated
	// parts holds two lists for each KPI: the operands of its numerator and the operands of its
	// denominator. Each operand is an index into terms.
	parts          [][2][]int
	unrecorded     [][]int // for each KPI, the terms that make it unknown if they grow; see term.unrecorded
	aggregators    []*aggregator
	boundaries     []int64    // start and end times of the spans in Unix nanoseconds, sorted
	listBoundaries []int64    // the boundaries at which the KPIs that are lists are read too, sorted
	snapshots      []snapshot // one snapshot for each element of boundaries that the replay has passed
	// startsIncluded makes an event at the exact start of a span count in that span. Otherwise, it
	// counts in the preceding span, as a sample does in Prometheus. Chat logs need this, because their
	// times are often rounded to the minute or hour.
	startsIncluded bool
	err            error // set once the report has turned out to be too large; all later snapshots are empty
}

// snapshot holds metric values at one moment. For each operand of a KPI formula (see ledger.terms), it has the sums
// that existed at that moment (see term.slots). An operand that is not needed at that moment has no sums.
type snapshot [][]float64

func newLedger(families []metric.Family, q *Query) *ledger {
	l := &ledger{q: q, parts: make([][2][]int, len(q.KPIs)), unrecorded: make([][]int, len(q.KPIs))}
	for i := range q.KPIs {
		k := &q.KPIs[i]
		for side, c := range []collectors.Count{k.Numerator, k.Denominator} {
			for _, s := range c.Series {
				l.parts[i][side] = append(l.parts[i][side], len(l.terms))
				t := newTerm(s, q.Labels(k), q.UserWindow)
				t.isList = !hasChartValues(k)
				t.requires = slices.Concat(k.RequiredPerBot(), s.Requires)
				l.terms = append(l.terms, t)
				if s.UpTo > 0 {
					t.unrecorded = true
					t.slots = map[string][]slot{}
					l.unrecorded[i] = append(l.unrecorded[i], len(l.terms))
					l.terms = append(l.terms, t)
				}
			}
		}
	}
	for _, f := range families {
		t := &aggregator{family: f}
		for i := range l.terms {
			if l.terms[i].series.Metric == f.Def() {
				t.terms = append(t.terms, i)
			}
		}
		if t.terms != nil {
			l.aggregators = append(l.aggregators, t)
		}
	}
	l.boundaries = boundariesOf(q.Spans)
	l.listBoundaries = boundariesOf(q.tableSpans())
	return l
}

// boundariesOf returns the different start and end times of the spans, sorted.
func boundariesOf(spans []timetext.TimeRange) (list []int64) {
	for _, s := range spans {
		list = append(list, boundaryAt(s.From), boundaryAt(s.To))
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// boundaryAt returns t in Unix nanoseconds, limited to the times that events can have. Time.UnixNano
// would overflow for a time such as the year 1.
func boundaryAt(t time.Time) int64 { return max(0, int64(t.Sub(epoch))) }

// snapshotUntil takes the snapshots that are due before the given time. It is called just before
// the replay advances to that time.
func (l *ledger) snapshotUntil(next int64) {
	for _, boundary := range l.boundaries[len(l.snapshots):] {
		awaitsEventsAtBoundary := boundary == next && !l.startsIncluded
		if boundary > next || awaitsEventsAtBoundary {
			break
		}
		l.snapshots = append(l.snapshots, l.readBefore(boundary))
	}
}

// remainingSnapshots returns the snapshots for the boundaries that the replay has not passed.
func (l *ledger) remainingSnapshots() (list []snapshot) {
	for _, boundary := range l.boundaries[len(l.snapshots):] {
		list = append(list, l.readBefore(boundary))
	}
	return list
}

// readBefore returns the snapshot 1 ns before a span starts or ends, because midnight already belongs
// to the next day.
func (l *ledger) readBefore(boundary int64) snapshot {
	if l.err != nil {
		return make(snapshot, len(l.terms))
	}
	_, withLists := slices.BinarySearch(l.listBoundaries, boundary)
	s := l.readTerms(max(l.clock(), boundary-1), withLists)
	l.err = l.q.CheckSize(func(kpi int) int { return len(l.terms[l.leadingTerm(kpi)].groups) })
	return s
}

// updateTotals replaces the cumulative values in the snapshots with the current ones. It keeps the
// gauge readings, such as unique users, because they describe the time of each snapshot.
func (l *ledger) updateTotals(list []snapshot) {
	for i, totals := range l.read(l.clock()) {
		if !l.terms[i].series.AtEnd() {
			for _, s := range list {
				s[i] = totals
			}
		}
	}
}

// read returns a snapshot of the metric values that the KPIs need, evaluated at the given time.
func (l *ledger) read(at int64) snapshot { return l.readTerms(at, true) }

// readTerms is like read, but can leave out the KPIs that are lists, which make up most of a snapshot.
func (l *ledger) readTerms(at int64, withLists bool) snapshot {
	sums := make(snapshot, len(l.terms))
	for _, a := range l.aggregators {
		a.read(l.terms, at, withLists, sums)
	}
	return sums
}

func (l *ledger) at(t time.Time) snapshot {
	i, _ := slices.BinarySearch(l.boundaries, boundaryAt(t))
	return l.snapshots[i]
}

// evaluateAll computes every KPI for every time span and stores the values in the given Result.
func (l *ledger) evaluateAll(result *Result) {
	for kpi := range l.q.KPIs {
		for i, s := range l.q.SpansOf(&l.q.KPIs[kpi]) {
			isInGap := result.fromHistory && !result.hasData(s) // such a span has no values, rather than 0
			if s.From.Before(s.To) && !isInGap {
				l.evaluate(kpi, i, l.at(s.From), l.at(s.To), result)
			}
		}
	}
}

// evaluate computes one KPI for one time span and stores it in the given Result. It uses the
// snapshots taken at the span's start and end. A nil start snapshot means that the span starts when
// counting began.
func (l *ledger) evaluate(kpi, span int, from, to snapshot, result *Result) {
	k := &l.q.KPIs[kpi]
	if k.AtEnd() {
		from = nil
	}
	part := l.parts[kpi][0]
	whole := l.parts[kpi][1]
	lead := l.leadingTerm(kpi)
	groups := l.terms[lead].groups
	for _, group := range groups[:min(len(groups), len(to[lead]))] {
		if n, _ := l.sum(l.unrecorded[kpi], group, from, to); n > 0 {
			result.markUnrecorded(cell{kpi, span, group}, unrecordedBucket)
			continue
		}
		v, ok := l.sum(part, group, from, to)
		if whole != nil {
			n, known := l.sum(whole, group, from, to)
			hasNumerator := ok || k.MissingIsZero
			if !known || n <= 0 || !hasNumerator {
				continue
			}
			v /= n
			ok = true
		}
		if k.UnknownAbove > 0 && v > k.UnknownAbove {
			result.markUnrecorded(cell{kpi, span, group}, unrecordedOffers)
			continue
		}
		if k.Bounds != nil {
			v = min(max(v, k.Bounds[0]), k.Bounds[1])
		}
		if ok {
			result.put(cell{kpi, span, group}, v)
		}
	}
}

// leadingTerm returns the term whose groups are the groups of a KPI.
func (l *ledger) leadingTerm(kpi int) int {
	if denominator := l.parts[kpi][1]; denominator != nil {
		return denominator[0]
	}
	return l.parts[kpi][0][0]
}

// sum evaluates the numerator or denominator of a KPI for one group, such as a bot. It adds or
// subtracts the change in each operand between two snapshots, and raises a negative result to 0. It
// returns false if an operand has no series for the group.
func (l *ledger) sum(terms []int, group string, from, to snapshot) (sum float64, ok bool) {
	for _, i := range terms {
		v, ok := l.change(i, group, from, to)
		if !ok && !l.terms[i].series.Optional {
			return 0, false
		}
		if l.terms[i].series.Minus {
			v = -v
		}
		sum += v
	}
	return max(0, toBillionths(sum)), true
}

// change returns the change in one operand, without the channels that lack a required signal. It returns false if no series is left.
func (l *ledger) change(i int, group string, from, to snapshot) (v float64, ok bool) {
	t := &l.terms[i]
	for _, s := range t.slots[group] {
		if s.index >= len(to[i]) || l.senders.Lacks(s.pair.Bot, s.pair.Channel, t.requires) != nil {
			continue
		}
		ok = true
		v += to[i][s.index]
		if from != nil && s.index < len(from[i]) {
			v -= from[i][s.index]
		}
	}
	return v, ok
}

// toBillionths removes the rounding error from a difference of two totals, which are counted in billionths. That
// error depends on the totals, and would decide in which direction a value such as 0.0000015 is rounded for output.
func toBillionths(v float64) float64 {
	const scale = 1e9
	if math.Abs(v) > 1<<53/scale {
		return v
	}
	return math.Round(v*scale) / scale
}
